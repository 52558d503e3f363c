"""Installs, changes, upgrades and restores a cluster with deploy/ansible: playbooks.py PROGRAM FOLDER [PART...].
Run it as root in new network, mount and process namespaces, with ansible-playbook on the PATH. The parts in `PARTS`
follow the installation, by default all of them.
"""

import copy
import json
import re
import subprocess
import sys
import time

import follow
from first_day import FirstDay, substitute
from follow import WORK, Host, read_guide, require
from managed_hosts import PLAYBOOKS, replace_program
from traffic import SLOW_RECORDS, Traffic, metric, slow_link
from upkeep import check_disks_and_key, outlast_400_days


def check_unchanged(output: str) -> None:
    counts = re.findall(r"changed=(\d+)", output)
    require(counts and not any(map(int, counts)), "a second run has changed something")


def check_one_at_a_time(output: str, play: str) -> None:
    """Checks that each service is restarted, and found ready, before anything happens on the next one."""
    batches = [batch for batch in output.split("PLAY [") if batch.startswith(play)]
    require(any("TASK [Restart the units]" in batch for batch in batches), "the output shows no restart")
    for batch in batches:
        names = set(re.findall(r"^(?:ok|changed): \[([\w-]+)", batch, re.M))
        require(len(names) == 1, f"{names} were restarted together")
        is_awaited = "TASK [Wait until the service is ready]" in batch.split("TASK [Restart the units]")[-1]
        require(is_awaited or names == {"ops-1"}, f"the playbook did not wait for {names}")


def check_refuses_two_roles() -> None:
    """Checks that the playbook stops before it logs in to a machine that has two roles."""
    for inventory, reason in [
        ("[vault]\none\n[edge]\none\n", "one is in the groups edge and vault"),
        ("[vault]\none ansible_host=127.0.0.1\n[edge]\ntwo ansible_host=127.0.0.1\n", "have the same address"),
    ]:
        WORK.mkdir(parents=True, exist_ok=True)
        (WORK / "shared.ini").write_text(inventory)
        command = ["ansible-playbook", "--inventory", WORK / "shared.ini", PLAYBOOKS / "install.yml"]
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True)
        is_refused = done.returncode != 0 and reason in done.stdout and "Make the keys" not in done.stdout
        require(is_refused, f"two roles are not refused: {done.stdout}{done.stderr}")


def servers(*kinds: str) -> list[str]:
    return [name for kind in kinds for name in follow.SERVERS if name.startswith(kind)]


def repeat(day: FirstDay) -> None:
    for administrator in day.both:
        output = administrator.run("install.yml")
        check_unchanged(output)
        require(administrator is day.provider or "Send " not in output, "counsel is told to send an accepted roster")


def change_setting(day: FirstDay) -> None:
    """A wrong bucket fails the run that names it, and the next run repairs the backups."""
    inventory, right, wrong = day.provider.folder / "provider.yml", "bailiwick-eu", "misspelt"
    substitute(inventory, right, wrong)
    require("The backups fail" in day.provider.run("install.yml", must_fail=True), "the wrong bucket is not noticed")
    substitute(inventory, wrong, right)
    day.systemd.restarted.clear()
    check_one_at_a_time(day.provider.run("install.yml"), "Bring changed settings into force")
    restarted, moment = day.systemd.restarted, time.time()
    require(restarted == servers("vault", "workflow", "edge", "desk"), f"the run has restarted {restarted}")
    follow.wait_for(lambda: follow.backups_reach(day.hosts["olga"], moment, groups=2), "the backups do not go on")


def restore(day: FirstDay) -> None:
    """Follows docs/operators/restore.md, while a backend stores, with a slow backup that lacks the last leaves."""
    provider, counsel, reader = day.provider, day.counsel, day.reader
    traffic = Traffic(reader.hosts)
    traffic.load(SLOW_RECORDS)
    day.store_number(2)
    day.store_number(3)
    traffic.start()
    hosts, moment = reader.hosts, time.time()
    follow.wait_for(lambda: follow.backups_reach(hosts["olga"], moment, groups=2), "the backups do not catch up")
    follow.ip(f"link set dev {follow.STORAGE} down")
    day.answer_order(2)
    reader.follow(follow.Step("", ["olga"], "bailiwick log verify FR", []))
    for name in follow.VAULTS:
        hosts[name].services["bailiwick-vault.service"].kill()
    follow.ip(f"link set dev {follow.STORAGE} up")

    run = ("--extra-vars", "restore=test", "restore.yml")
    require("Put the new roster" in counsel.run(*run, must_fail=True), "counsel is not told that it lacks the roster")
    provider.commands = counsel.commands = 0
    with traffic.watch("the playbook restores all vaults", "vault-1"), slow_link("vault-1"):
        for sender, receiver, file in [
            (provider, counsel, "provider.roster"),
            (counsel, provider, "restore-test.checkpoints"),
            (provider, counsel, "restore-test.loss"),
        ]:
            require(f"out/{file} to the" in sender.run(*run), f"{sender.name} is not told to send {file}")
            sender.send(receiver, file)
        counsel.run(*run)
        for step in read_guide("operators/restore.md"):
            reader.follow(step)
    day.answer_order(3)
    typed = provider.commands + counsel.commands + len(read_guide("operators/restore.md"))
    print(f"== the restore took {typed} commands")
    losses = json.loads((counsel.exchange / "in/restore-test.loss").read_text())
    require([loss["jurisdiction"] for loss in losses] == ["FR"], f"the list of losses is {losses}")
    require(
        list(hosts["provider"].path("/var/lib/bailiwick-org/restore-test/old-logs").glob("FR-*")),
        "the old log was not kept",
    )
    for host in (hosts[name] for name in follow.VAULTS):
        require(metric(host.name, "group_records", "FR") > traffic.loaded, f"{host.name} lacks records")
        require(
            host.path("/var/lib/bailiwick/restore-test/old/data/groups").exists(), f"{host.name} has lost its old data"
        )
        require(not list(host.root.rglob("backup.key")), f"{host.name} has kept the backup's private key")
    changes = re.findall(r"vault-\d +: ok=\d+ +changed=(\d+)", provider.run(*run))
    require(changes == ["0"] * len(follow.VAULTS), "a further run has changed a restored vault")


def upgrade(day: FirstDay) -> None:
    day.systemd.restarted.clear()
    for host in day.systemd.hosts:
        replace_program(host)
    for administrator, limit in [(day.provider, ["--limit", "vault:approver"]), (day.counsel, []), (day.provider, [])]:
        check_one_at_a_time(administrator.run(*limit, "upgrade.yml"), "Upgrade the services")
    order = servers("vault", "workflow", "legal", "edge", "desk", "ops")
    require(day.systemd.restarted == order, f"the upgrade has restarted {day.systemd.restarted}")
    check_unchanged(day.counsel.run("upgrade.yml"))
    day.check("olga", "bailiwick status --check")


def agree(day: FirstDay) -> None:
    require("Send " in day.provider.run("install.yml"), "the provider is not told to send its roster")
    day.provider.send(day.counsel)
    day.counsel.run("install.yml")


def add_region(day: FirstDay) -> None:
    """Follows the manual's sections on a second region, for Brazil. France has kept a Brazilian number until then."""
    folder, inventory = day.provider.folder, day.provider.folder / "provider.yml"
    put = "bailiwick record put --account ana --residence BR --phone +5511961234567 --at $(date -u +%FT%TZ)"
    day.check("backend-1", f"{put} | grep 'stored in FR'")

    bucket = copy.copy(day.bucket)
    bucket.name, bucket.policy = "bailiwick-sa", json.loads(json.dumps(bucket.policy).replace("-eu", "-sa"))
    bucket.create(follow.PATIENCE)
    (folder / "bucket-sa.credentials").write_text((folder / "bucket.credentials").read_text())
    manual = (PLAYBOOKS / "README.md").read_text() + (follow.REPOSITORY / "docs/reference/ansible.md").read_text()

    def shown(pattern: str) -> str:
        found = re.search(pattern, manual, re.MULTILINE)
        require(found, f"the manual lacks {pattern}")
        return found[0]

    substitute(inventory, r"^ +\[edge]\n", shown(r"^ +\[backup.sa]\n.*\n.*\n") + r"\g<0>")
    substitute(inventory, r"^ +vault-\[1:3]:\n", r"\g<0>" + shown(r"^ +vault-\[4:6]: .*\n"))
    day.provider.add_logins(day.hosts)
    agree(day)
    for name in SECOND_REGION:
        day.check("olga", shown("bailiwick operator join [^`]*").replace("vault-4", name))

    (folder / "BR.toml").write_text((folder / "FR.toml").read_text().replace('"FR"', '"BR"'))
    for variable in ["policies", "regions", "rehearsal"]:
        substitute(inventory, f"bailiwick_{variable}: .*", shown(f"bailiwick_{variable}: .*"))
    agree(day)
    backend, operator = day.hosts["backend-1"], day.hosts["olga"]
    follow.wait_for(lambda: "stored in BR" in backend.run(put)[1], "Brazil stores no record")
    moment = time.time()
    follow.wait_for(lambda: follow.backups_reach(operator, moment), "the second region makes no backups")

    def says(words: str) -> bool:
        return words in " ".join(operator.run("bailiwick status")[1].split())

    for words in ["default jurisdiction: FR", "FR may have numbers of users in BR", "the region sa"]:
        require(says(words), f"status does not say `{words}`")
    for region in ["eu", "sa"]:
        unit = f"bailiwick-rehearsal@{region}"
        day.check("provider", f"systemctl is-enabled --quiet {unit}.timer && systemctl start {unit}")
    follow.wait_for(lambda: says("the last rehearsal passed"), "status does not show both rehearsals")
    check_unchanged(day.provider.run("install.yml"))


SECOND_REGION = ["vault-4", "vault-5", "vault-6"]
PARTS = {
    # This part comes first, because the restore's many records would contain a tag of four bytes by chance.
    "disks": check_disks_and_key,
    "repeat": repeat,
    "setting": change_setting,
    "upgrade": upgrade,
    "restore": restore,
    "region": add_region,
    # This part comes last, because the clocks cannot go back.
    "year": outlast_400_days,
}


def main(hosts: dict[str, Host]) -> None:
    chosen = sys.argv[3:] or list(PARTS)
    require(set(chosen) <= set(PARTS), f"the parts are {list(PARTS)}")
    check_refuses_two_roles()
    day = FirstDay(hosts, SECOND_REGION if "region" in chosen else [])
    day.install()
    day.store_number(1)
    day.answer_order(1)
    day.answer_dutch_order()
    day.check_desk()
    day.check("olga", "bailiwick status | grep 'the last rehearsal passed'")
    for name in (name for name in PARTS if name in chosen):
        PARTS[name](day)
        print(f"== the part {name} has passed", flush=True)


if __name__ == "__main__":
    follow.run_story(main)
