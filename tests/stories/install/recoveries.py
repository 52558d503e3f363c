"""Follows each recovery of vaults in the manual while a backend stores and the copy takes a minute:
recoveries.py PROGRAM FOLDER [RECOVERY...]. Run it as root in new network, mount and process namespaces.
"""

import copy
import json
import re
import sys
import time
from collections.abc import Iterable

import follow
from follow import STORAGE, VAULTS, Host, Reader, Step, ip, order_steps, read_guide, wait_for
from incidents import VAULT_UNIT, Incidents
from traffic import SLOW_RECORDS, Traffic, metric, slow_link

ALICE = ("alice", "+33199001234")
BY_HAND = read_guide("operators/restore-by-hand.md")
REPLACEMENT = read_guide("operators/replace-a-vault.md")
FETCH_CHECKPOINTS = [step for step in BY_HAND if "snapshot checkpoint" in step.command]


def renamed(steps: Iterable[Step], names: dict[str, str]) -> list[Step]:
    def rename(text: str) -> str:
        return re.sub("|".join(map(re.escape, names)), lambda found: names[found[0]], text)

    return [step._replace(hosts=[*map(rename, step.hosts)], command=rename(step.command)) for step in steps]


def add_cosigned_leaf(cluster: Incidents, vault: str, code: str) -> None:
    """Makes a look-up, and waits until an approver's checkpoint has its leaf."""
    # The clerk may not have fetched the bundle with this jurisdiction yet.
    cluster.run("provider", "hand_out")
    before = metric(vault, "jurisdiction_log_leaves", code)
    cluster.run("mila", f"bailiwick record list --subject bulk-0 --jurisdiction {code} --case routine > /dev/null")
    fetch = (
        f"rm -f /run/last; bailiwick operator snapshot checkpoint {code} --approver /etc/bailiwick/approver-*.toml"
        f" --out /run/last; test $(sed -n 2p /run/last) -gt {before:.0f}"
    )
    wait_for(lambda: cluster.hosts["legal-1"].run(fetch)[0] == 0, f"the log of {code} is not cosigned")


def lose_all_vaults(cluster: Incidents) -> None:
    """Puts empty machines in place of the vaults. The backup lacks the last leaves of both logs, as in the guide."""
    hosts, moment = cluster.hosts, time.time()
    wait_for(lambda: follow.backups_reach(hosts["olga"], moment), "the backups do not catch up")
    ip(f"link set dev {STORAGE} down")
    for code in ["FR", "BE"]:
        add_cosigned_leaf(cluster, "vault-1", code)
    for name in VAULTS:
        hosts[name].destroy()
        hosts[name] = Host(name, cluster.bucket.certificate)
    ip(f"link set dev {STORAGE} up")


def restore(cluster: Incidents, traffic: Traffic) -> None:
    lose_all_vaults(cluster)
    with traffic.watch("all vaults are restored", "vault-1"), slow_link("vault-1"):
        cluster.follow_steps(BY_HAND)
    for name in VAULTS:
        log = cluster.hosts[name].path(f"/run/{VAULT_UNIT}.log").read_text()
        follow.require("does not verify" not in log, f"{name} has tried to back up a group without a log")


def down(cluster: Incidents, traffic: Traffic) -> None:
    cluster.hosts["vault-3"].stop(VAULT_UNIT)
    traffic.load(SLOW_RECORDS)
    with traffic.watch("a vault catches up", "vault-1"), slow_link("vault-3"):
        cluster.follow("A vault node is down")
        # A vault is ready while it still lacks up to 1,000 entries.
        wait_for(lambda: metric("vault-3", "group_records", "FR") > traffic.loaded, "vault-3 does not catch up")


def quorum(cluster: Incidents, traffic: Traffic) -> None:
    # An erasure purges the Raft log, so that the new vaults need a snapshot, as they do at real size.
    cluster.run("mila", "bailiwick erase request --subject bulk-1 --jurisdiction FR --yes")
    cluster.run("vault-1", "journalctl --unit bailiwick-vault --output cat --grep 'deleted records are gone'")
    cluster.run("olga", "bailiwick operator transfer --jurisdiction FR --to vault-2")
    cluster.replace_machine("vault-2", "vault-5")
    cluster.replace_machine("vault-3", "vault-4")
    cluster.follow_steps(FETCH_CHECKPOINTS)
    steps = cluster.sections["Recover a group that lost its quorum"]
    # Until it is stopped, the survivor may still name the lost leader.
    cluster.follow_steps(steps[:-2])
    with traffic.watch("a survivor takes over", "vault-1"), slow_link("vault-4"), slow_link("vault-5"):
        cluster.follow_steps([*steps[-2:], *REPLACEMENT[:-1]])
        cluster.follow_steps(renamed(REPLACEMENT, {"vault-3": "vault-2", "vault-4": "vault-5"}))


def disk(cluster: Incidents, traffic: Traffic) -> None:
    old = cluster.hosts["vault-3"].name
    cluster.run("olga", f"bailiwick operator transfer --jurisdiction FR --to {old}")
    cluster.replace_machine(old, "vault-6")
    cluster.hosts["vault-3"] = cluster.hosts["vault-6"]
    with traffic.watch("the leader's disk is lost", "vault-1"), slow_link("vault-6"):
        cluster.follow_steps(renamed(REPLACEMENT, {"vault-3": old, "vault-4": "vault-6"}))


def add_swiss_backup(cluster: Incidents) -> None:
    bucket = copy.copy(cluster.bucket)
    bucket.name, bucket.policy = "bailiwick-ch", json.loads(json.dumps(bucket.policy).replace("-eu", "-ch"))
    bucket.create(follow.PATIENCE)
    for command in [
        "bailiwick key generate backup --from backup.key --region ch --out backup-ch.key",
        r"sed -n '/^\[backup.eu/,/^bucket/p' settings.toml > table",
        "sed 's/eu/ch/; s/backup.writer/backup-ch.writer/' table >> settings.toml",
    ]:
        cluster.run("provider", command)


def add_swiss_vault(cluster: Incidents, name: str, options: str = "") -> None:
    cluster.add_machine(name)
    names = {"vault-4": name, "--region eu": "--region ch", "--replaces vault-3 --departure lost": options}
    *admission, start = renamed(REPLACEMENT[:-2], names | {"backup.writer": "backup-ch.writer"})
    cluster.follow_steps(admission)
    cluster.run("olga", f"bailiwick operator join {name} --region ch --address {name}.example.org:7411")
    cluster.follow_steps([start])
    cluster.run("provider", "bailiwick org publish")


def group(cluster: Incidents, _: Traffic) -> None:
    """Adds a jurisdiction in a region of its own, and loses that region."""
    hosts, old, new = cluster.hosts, ["ch-1", "ch-2", "ch-3"], ["ch-4", "ch-5", "ch-6"]
    add_swiss_backup(cluster)
    for name in old:
        add_swiss_vault(cluster, name)
    steps = [step._replace(output=[]) for step in read_guide("install.md") if step.section == "Add a jurisdiction"]
    # Switzerland answers no European orders, so its policy starts from the national sample.
    national = "/usr/share/bailiwick/config/policies/FR.toml"
    cluster.follow_steps(renamed(steps[:6], {"--policy": "--region ch --policy", "BE": "CH", "FR.toml": national}))
    # Until the edge has the new bundle, France would keep these records.
    put = "bailiwick record put --account swiss --residence CH --address 9.9.9.9 --at $(date -u +%FT%TZ)"
    wait_for(lambda: "stored in CH" in hosts["backend-1"].run(put)[1], "the edge does not serve CH")
    traffic = Traffic(hosts, "CH")
    traffic.load(SLOW_RECORDS)
    traffic.start()
    moment = time.time()
    wait_for(lambda: follow.backups_reach(hosts["olga"], moment, groups=4), "the backups do not catch up")
    ip(f"link set dev {STORAGE} down")
    add_cosigned_leaf(cluster, old[0], "CH")
    for name in old:
        cluster.lose(name)
    ip(f"link set dev {STORAGE} up")

    for lost, name in zip(old, new, strict=True):
        add_swiss_vault(cluster, name, f"--replaces {lost} --departure lost")
    cluster.run("olga", "bailiwick operator autopilot config --dead-server-last-contact-threshold 30 --yes")
    explain = "bailiwick operator placement explain --jurisdiction CH"
    wait_for(lambda: all(name in hosts["olga"].run(explain)[1] for name in new), "the group stays on the lost vaults")
    for name in new:
        cluster.run(name, "systemctl stop bailiwick-vault")
        cluster.run("provider", f"scp backup.key {name}:/run")
    cluster.run("provider", "rm -rf old-logs")
    names = dict(zip(VAULTS, new, strict=True)) | {
        "vault-{1..3}": " ".join(new),
        "--nodes /var/lib/bailiwick/bundle/nodes.toml": "",
        "FR --new-origin BE": "CH",
        "FR BE": "CH",
        "--out old-logs": "--out old-logs &> said || grep 'why: CH: its backup ends' said; ls old-logs/CH-*",
        "backup-eu.toml": "backup-ch.toml --also-from backup-eu.toml",
        "verify FR": "verify CH",
    }
    with traffic.watch("one group is restored", new[0]), slow_link(new[0]):
        cluster.follow_steps(renamed(BY_HAND[BY_HAND.index(FETCH_CHECKPOINTS[0]) : -1], names))
        # The guide's `hand_out` does not know these vaults.
        cluster.run("provider", "bailiwick org publish")
        for name in old:
            cluster.run("olga", f"bailiwick operator remove {name}")


def main(hosts: dict[str, Host]) -> None:
    recoveries = {recovery.__name__: recovery for recovery in [restore, down, quorum, disk, group]}
    # Each recovery expects the vaults' names that the earlier ones leave.
    chosen = [recoveries[name] for name in sorted(sys.argv[3:] or recoveries, key=list(recoveries).index)]
    bucket, reader = follow.create_hosts(hosts), Reader(hosts)
    for step in read_guide("install.md"):
        reader.follow(step)
    traffic = Traffic(hosts)
    traffic.load(SLOW_RECORDS)
    traffic.start()
    for recovery in chosen:
        recovery(Incidents(reader, bucket), traffic)
    for step in order_steps(ALICE, "2027/4"):
        reader.follow(step)
    print("== the first record still opens")


if __name__ == "__main__":
    follow.run_story(main)
