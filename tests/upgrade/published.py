"""Upgrades a cluster whose organisations publish their bundles. Both publish a new one after each service's upgrade."""

import json
import time

from cluster import Cluster, require, wait_for
from users import timestamp

NUMBERS = (1, 2, 3)
VAULTS = [f"vault-{number}" for number in NUMBERS]
# Each service in the order of docs/upgrading.md, with its organisation and its command.
SERVICES = (
    {name: ("provider", "vault") for name in VAULTS}
    | {f"workflow-{number}": ("provider", "approver") for number in NUMBERS}
    | {f"legal-{number}": ("counsel", "approver") for number in NUMBERS}
    | {"edge-1": ("provider", "edge")}
)
REVIEWERS = {f"{name}-reviewer": name for name, (_, command) in SERVICES.items() if command == "approver"}
PEOPLE = {name: SERVICES[approver][0] for name, approver in REVIEWERS.items()} | {"operator-1": "provider"}
COMMITTEES = {"provider": "workflow", "counsel": "legal-review"}


class PublishingCluster(Cluster):
    """A cluster that is set up with cards and bundles."""

    def __init__(self, folder, first_port):
        super().__init__(folder, first_port)
        self.record_count = 0

    def org(self, program, organisation, *words):
        return self.call(program, None, "org", "--dir", organisation, *words)

    def create(self, program, policy):
        for organisation, committee in COMMITTEES.items():
            self.org(program, organisation, "init", organisation, "--committee", committee, "--domain", "example.org")
            with (self.folder / organisation / "settings.toml").open("a") as settings:
                settings.write('[publishing]\nconfirm_within = "3d"\n')
        members = {name: (organisation, command, []) for name, (organisation, command) in SERVICES.items()}
        for port, name in enumerate(["edge-1", *VAULTS], self.first_port):
            members[name][2].extend(["--address", f"127.0.0.1:{port}", *["--region", "eu"] * (name in VAULTS)])
        members |= {name: (PEOPLE[name], "reviewer", ["--for", approver]) for name, approver in REVIEWERS.items()}
        members |= {"operator-1": ("provider", "operator", []), "backend-1": ("provider", "backend", [])}
        for name, (organisation, role, options) in members.items():
            self.call(program, None, "node", "init", role, name, "--dir", self.data / name, "--out", f"{organisation}/{name}.card", *options)
        self.org(program, "provider", "admit", *self.folder.glob("provider/*.card"), "--policy", policy, "--yes")
        self.org(program, "counsel", "admit", *self.folder.glob("counsel/*.card"), "--yes")
        self.exchange_rosters(program)
        (self.data / "profiles").mkdir()
        for name, (organisation, _, _) in members.items():
            self.call(program, None, "node", "join", self.bundle(organisation), "--yes", "--dir", self.data / name)
            (self.data / "profiles" / f"{name}.toml").write_text(f'bundle = "{self.data / name}/organisation.bundle"\n')
        for port, name in enumerate(SERVICES, self.first_port + 10):
            profile = (self.data / "profiles" / f"{name}.toml").read_text()
            self.configuration_file(name).write_text(f'{profile}health = "127.0.0.1:{port}"\n')
            self.start(name, program)
        wait_for("`operator bootstrap`", lambda: self.run(program, "operator-1", "operator", "bootstrap").returncode == 0)
        for name in SERVICES:
            self.wait_until_ready(name)

    def start(self, service, program):
        self.spawn(service, [program, SERVICES[service][1], "--config", self.configuration_file(service)])

    def exchange_rosters(self, program):
        for receiver, sender in [("provider", "counsel"), ("counsel", "provider"), ("provider", "counsel")]:
            self.org(program, receiver, "trust", f"{sender}/{sender}.roster", "--yes")

    def bundle(self, organisation):
        return self.folder / organisation / f"{organisation}.bundle"

    def is_current(self, name, organisation):
        return (self.data / name / "bundle/accepted.bundle").read_text() == self.bundle(organisation).read_text()

    def is_encrypted(self, organisation):
        return b"records_per_day" not in (self.data / "vault-1/bundle" / f"published-{COMMITTEES[organisation]}").read_bytes()

    def publish(self, program):
        """Publishes a new bundle of each organisation, waits until all services have fetched it, and stores a record."""
        for organisation in COMMITTEES:
            self.org(program, organisation, "renew")
            self.org(program, organisation, "publish")
        for name, (organisation, _) in SERVICES.items():
            wait_for(f"{name} to fetch its bundle", lambda: self.is_running(name) and self.is_current(name, organisation))
        self.record_count += 1
        record = ["--account", f"user-{self.record_count}", "--residence", "FR", "--phone", "+33199001234", "--at", timestamp(time.time() - 60)]
        wait_for("a record to be stored", lambda: self.run(program, "backend-1", "record", "put", *record).returncode == 0)

    def people_behind(self, program):
        """Has each person run a command, which fetches, and returns those who still lack the newest bundle."""
        for name in PEOPLE:
            self.run(program, name, "request", "list", "--jurisdiction", "FR")
        return {name for name, organisation in PEOPLE.items() if not self.is_current(name, organisation)}


def lacks_only_backup(cluster, program):
    """The cluster began with committees of 2 of 3 and without a backup. It goes on, but the backup fails the check."""
    result = cluster.run(program, "operator-1", "--output", "json", "status", "--check")
    problems = json.JSONDecoder().raw_decode(result.stdout or "{}")[0].get("problems", [])
    return result.returncode == 1 and [problem.split(";")[0] for problem in problems] == ["the vaults in eu have no backup"]


def upgrade(cluster, previous, new, samples, report):
    cluster.create(previous, samples / "policies/minimal.toml")
    cluster.publish(previous)
    cluster.publish(new)
    report("The previous release's services have fetched the new release's bundles.")
    for name in SERVICES:
        cluster.replace(name, new)
        cluster.publish(previous)
    require(not cluster.people_behind(new), "a person's new program cannot read the previous release's bundle")
    report("After each service's upgrade, all services have fetched the previous release's bundles.")

    cluster.exchange_rosters(new)
    cluster.publish(new)
    require(all(map(cluster.is_encrypted, COMMITTEES)), "a bundle is published without encryption")
    require(not cluster.people_behind(new), "a person cannot read the new release's bundle")
    wait_for("`status --check`", lambda: lacks_only_backup(cluster, new))
    report("Everybody has fetched the new release's bundles, which are encrypted.")
