"""Follows the runbooks and recovery guides on the cluster that follow.py has installed and restored: incidents.py PROGRAM FOLDER.

Every `console` block of those pages runs on the machines that its prompts name, and people's commands run without root's rights. The
script causes the accident that a section describes, if the commands need one. Afterwards the cluster must work again.
"""

import re
import subprocess
import time
import tomllib

import follow
from follow import HAS_USERS, PEOPLE, SERVERS, SPARES, Host, address, check_owners, order_steps, read_guide, require, wait_for

# These guides need another set-up, or other tests follow them.
OTHER_GUIDES = [
    "desk-backup", "drill", "hand-written", "invitations", "lost-quorum", "mail", "passkey-reviewers", "publishing", "restore", "restore-by-hand", "sizing", "succession",
]
GUIDES = sorted(f"operators/{page.name}" for page in (follow.REPOSITORY / "docs/operators").iterdir() if page.stem not in OTHER_GUIDES)
PAGES = ["runbooks.md", "backup.md", "reference/signed-commands.md", *GUIDES]
# follow.py has followed these sections.
FOLLOWED = ["Rehearse a restore", "Rehearse every week"]
PERSON = 1000 if HAS_USERS else 0
# The pages' time of a theft, which stands for a recent one.
EXAMPLE_TIME = "2026-12-01T08:00:00Z"
VAULT_UNIT, APPROVER_UNIT = "bailiwick-vault.service", "bailiwick-approver@legal-review.service"


class Incidents:
    """The cluster, and the sections of the pages that were not followed yet."""

    def __init__(self, reader, bucket):
        self.reader, self.hosts, self.bucket, self.sections, self.stored = reader, reader.hosts, bucket, {}, 0
        for step in (step for page in PAGES for step in read_guide(page) if step.section not in FOLLOWED):
            self.sections.setdefault(step.section, []).append(step)
        self.began = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        # The pages number the vaults as a new installation does, but the restore has given them new numbers.
        nodes = tomllib.loads(self.hosts["vault-1"].path("/var/lib/bailiwick/bundle/nodes.toml").read_text())["nodes"]
        self.numbers = {node["name"].removeprefix("vault-"): str(node["id"]) for node in nodes}
        for host in (self.hosts[name] for name in PEOPLE):
            subprocess.run(["chown", "-R", f"{PERSON}:{PERSON}", host.path(host.home), host.path("/run")], check=True)
            host.login = PERSON

    def follow(self, section):
        self.follow_steps(self.sections.pop(section))

    def follow_steps(self, steps):
        for step in steps:
            command = re.sub(r"(--node|--lost) (\d)", lambda found: f"{found[1]} {self.numbers[found[2]]}", step.command)
            self.reader.follow(step._replace(command=command.replace(EXAMPLE_TIME, self.began)))

    def run(self, name, command):
        self.reader.follow(follow.Step("", [name], command, []))

    def replace_machine(self, old, new):
        """Destroys a machine, and sets up an empty one. It also gets the files that `hand_out` sends to the old name."""
        self.lose(old)
        self.hosts[old] = self.add_machine(new)

    def add_machine(self, new: str) -> Host:
        SPARES.append(new)
        for host in set(self.hosts.values()):
            if host.root.exists():
                with host.path("/etc/hosts").open("a") as file:
                    file.write(f"{address(new)} {new}.example.org\n")
        self.hosts[new] = Host(new, self.bucket.certificate)
        return self.hosts[new]

    def lose(self, name):
        """Destroys a machine. Files that are sent to it go to a machine that runs nothing."""
        if self.hosts[name].name == name:
            self.hosts[name].destroy()
            self.hosts[name] = self.hosts["gus"]

    def check_stores(self):
        self.stored += 1
        put = f"bailiwick record put --account incident-{self.stored} --residence FR --address 9.9.9.9 --at $(date -u +%FT%TZ)"
        wait_for(lambda: self.hosts["backend-1"].run(put)[0] == 0, "no record can be stored")

    def check_works(self):
        self.run("olga", "bailiwick status --check")
        self.check_stores()


def follow_runbooks(cluster):
    """No alert fires here. Only a replica that differs can be rebuilt, so the story `replicas` runs that command."""
    for section in [section for section in cluster.sections if section == "Runbooks" or section.startswith("alert-")]:
        commands = " ".join(step.command for step in cluster.sections[section])
        cluster.follow_steps(step for step in cluster.sections.pop(section) if "replicas rebuild" not in step.command)
        if "operator freeze" in commands:
            for code in set(re.findall(r"\b(?:FR|BE)\b", commands)):
                cluster.run("olga", f"bailiwick operator unfreeze {code} --reason harmless")
        if "systemctl stop" in commands:
            cluster.check_works()


def follow_routine_work(cluster):
    for section in ["Signed commands", "Where to look", "Keys, every day", "Keys that are due", "Revocation lists"]:
        cluster.follow(section)
    cluster.follow("Maintenance of the leader")
    cluster.follow("Certificate renewal")
    request = order_steps(("alice", "+33199001234"), "2027/9")[0]
    cluster.reader.follow(request)
    cluster.follow("Freeze")
    cluster.run("mila", "bailiwick request show 2027/9 | grep -E '^state +(recalled|withdrawn)'")
    cluster.check_works()


def follow_outages(cluster):
    cluster.hosts["vault-3"].stop(VAULT_UNIT)
    cluster.hosts["legal-3"].stop(APPROVER_UNIT)
    cluster.run("counsel", "bailiwick node init approver spare --dir /run/spare --out /run/spare.card")
    code, output = cluster.hosts["counsel"].run("bailiwick org admit /run/spare.card --replaces legal-4 --yes")
    require(code != 0 and "is connected to legal-3, so only 2" in " ".join(output.split()), f"legal-4 may leave while legal-3 is down: {output}")
    cluster.follow("A vault node is down")
    cluster.follow("An approver is down")
    cluster.check_works()

    cluster.replace_machine("legal-4", "legal-7")
    # The change needs no more than a quorum of the other committee.
    workflow_unit = APPROVER_UNIT.replace("legal-review", "workflow")
    cluster.hosts["workflow-4"].stop(workflow_unit)
    steps = cluster.sections.pop("An approver is replaced")
    joined = next(index for index, step in enumerate(steps) if "status --check" in step.command)
    cluster.follow_steps(steps[:joined])
    cluster.run("ops-1", "journalctl --unit bailiwick-operator --output cat --grep 'certified without workflow-4'")
    cluster.check_stores()
    cluster.run("olga", "bailiwick status | grep 'FR: the keys that workflow-4 has in reserve run out on'")
    cluster.hosts["workflow-4"].start(workflow_unit)
    cluster.follow_steps(steps[joined:])
    cluster.check_works()

    for code in ["FR", "BE"]:
        fetch = f"bailiwick operator snapshot checkpoint {code} --approver /etc/bailiwick/approver-*.toml --out {code}.checkpoint"
        wait_for(lambda: cluster.hosts["legal-7"].run(fetch)[0] == 0, f"the successor does not cosign the log of {code}")
    cluster.follow("Snapshot files")
    cluster.lose("vault-2")
    cluster.lose("vault-3")
    cluster.follow("Recover a group that lost its quorum")
    cluster.replace_machine("vault-3", "vault-4")
    steps = cluster.sections.pop("A vault node's disk is lost")
    # The last step waits until the new vault is ready, which takes the second one too.
    cluster.follow_steps(steps[:-1])
    cluster.replace_machine("vault-2", "vault-5")
    renamed = lambda text: text.replace("vault-3", "vault-2").replace("vault-4", "vault-5")
    cluster.follow_steps(step._replace(hosts=[*map(renamed, step.hosts)], command=renamed(step.command)) for step in steps)
    cluster.check_works()


def follow_thefts(cluster):
    provider = cluster.hosts["provider"]
    cluster.run("provider", "cp -a . /run/older")
    cluster.replace_machine("edge-1", "edge-3")
    cluster.follow("An edge is stolen")
    cluster.check_works()

    newest = provider.path(f"{provider.home}/provider.bundle").read_text()
    accepted = cluster.hosts["vault-1"].path("/var/lib/bailiwick/bundle/accepted.bundle")
    wait_for(lambda: accepted.read_text() == newest, "vault-1 does not accept the newest bundle")
    cluster.run("provider", "cp -a /run/older/. .")
    cluster.follow("An organisation's folder is restored")
    require("edge-3" in provider.run("bailiwick org show")[1], "the restored folder has not caught up")

    # The first record opens after all these changes.
    cluster.hosts["answers"].path("/home/answers/restored.ndjson").unlink()
    cluster.follow_steps(order_steps(("alice", "+33199001234"), "2027/10"))

    cluster.follow("Revoke an edge, an intake service or a recipient")
    # The second run shows that the first has left the revocation in force.
    for _ in range(2):
        cluster.run("olga", "set -o pipefail; bailiwick operator bootstrap 2>&1 | grep 'FR: skipped desk-1'")
    cluster.follow("A stolen certificate")
    cluster.check_stores()
    cluster.follow("A stolen backend or edge")
    cluster.run("olga", "bailiwick status | grep 'declared stolen in FR: backend backend-1'")
    # The timer's user can still work in the folder in which root has run all these commands.
    cluster.run("provider", "systemctl start bailiwick-revocations")


def follow_all(reader, bucket):
    began, cluster = time.monotonic(), Incidents(reader, bucket)
    for part in [follow_runbooks, follow_routine_work, follow_outages, follow_thefts]:
        part(cluster)
        print(f"== {part.__name__} was done after {time.monotonic() - began:.0f} s", flush=True)
    require(not cluster.sections, f"no test follows {list(cluster.sections)}")
    for host in {cluster.hosts[name] for name in SERVERS}:
        check_owners(host)
        for unit, process in host.services.items():
            require(process.poll() is None, f"{unit} on {host.name} has stopped")
    print(f"the runbooks and recovery guides took {time.monotonic() - began:.0f} s")


if __name__ == "__main__":
    follow.run_story(lambda hosts: follow_all(*follow.main(hosts)))
