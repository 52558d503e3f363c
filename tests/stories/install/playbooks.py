"""Installs, upgrades and restores the cluster of docs/install.md with deploy/ansible: playbooks.py PROGRAM FOLDER [PART...]. Run it as root in
new network, mount and process namespaces, with ansible-playbook on the PATH. The parts `repeat`, `upgrade` and `restore` follow the
installation, by default all of them.

The hosts are those of follow.py, on which the package is already installed. A stand-in for ssh enters them, and lets each organisation
reach only its own.
"""

import json
import os
import pty
import re
import shutil
import subprocess
import sys
import threading
import time

import follow
from follow import CODE, PROGRAM, REPOSITORY, WORK, Reader, read_guide, require
from traffic import SLOW_RECORDS, Traffic, metric, slow_link

PLAYBOOKS = REPOSITORY / "deploy/ansible"
PARTS = {"repeat", "upgrade", "restore"}
# ssh's last two arguments are the host and the command.
SSH = """#!/bin/bash
host=${@: -2:1}
exec sh "$(dirname "$0")/logins/${host%%.*}" "${@: -1}"
"""
# Every login is root's already. Only the hosts have this stand-in, so a task fails if it wants root on the administrator's own machine.
SUDO = """#!/bin/sh
while [ "$1" != /bin/sh ]; do shift; done
exec "$@"
"""
# This stand-in also knows the verbs of an upgrade and a restore. Another thread reads its lists at any time, so each appears in one step.
OTHER_VERBS = follow.STAND_INS["systemctl"].replace(">>/run/units", ">/run/units.new && mv /run/units.new /run/units")
SYSTEMCTL = """#!/bin/sh
case $1 in
disable) echo "$3" >/run/stops.new; mv /run/stops.new /run/stops; while [ -e /run/stops ]; do sleep 0.1; done ;;
show) cat "/run/$5.pid" 2>/dev/null || echo 0 ;;
restart) shift; printf '%s\\n' "$@" >/run/restarts.new; mv /run/restarts.new /run/restarts; while [ -e /run/restarts ]; do sleep 0.1; done ;;
*) """ + OTHER_VERBS + """ ;;
esac
"""


class Systemd(threading.Thread):
    """Starts, stops and restarts the units that the stand-in for systemctl has asked for."""

    def __init__(self, hosts):
        super().__init__(daemon=True)
        self.hosts, self.restarted = hosts, []

    def run(self):
        while True:
            time.sleep(0.2)
            for host in self.hosts:
                stops, restarts = host.path("/run/stops"), host.path("/run/restarts")
                if stops.exists():
                    for unit in set(stops.read_text().split()) & set(host.services):
                        host.stop(unit)
                    stops.unlink()
                units = restarts.read_text().split() if restarts.exists() else []
                for unit in units:
                    host.stop(unit)
                for unit in [*units, *host.take("/run/units")]:
                    host.start(unit)
                    if unit in host.services:
                        host.path(f"/run/{unit}.pid").write_text(str(host.services[unit].pid))
                if units:
                    self.restarted.append(host.name)
                    restarts.unlink()


class Administrator:
    """One organisation's administrator, on their own machine."""

    def __init__(self, name, hosts):
        self.name, self.folder, self.commands, self.digests = name, WORK / f"{name}-laptop", 0, []
        self.exchange = self.folder / f"{name}-exchange"
        (self.folder / "logins").mkdir(parents=True)
        shutil.copy(PLAYBOOKS / f"inventories/{name}.yml", self.folder)
        (self.folder / "ssh").write_text(SSH)
        (self.folder / "ssh").chmod(0o755)
        # By default, Ansible looks for results a thousand times a second, which takes processor time from the cluster.
        (self.folder / "ansible.cfg").write_text("[defaults]\ninternal_poll_interval = 0.02\n")
        self.members = self.run("--list-hosts", "install.yml", is_counted=False).split()
        for host in (host for host in hosts.values() if host.name in self.members):
            variables = " ".join(f"{key}='{value}'" for key, value in host.environment().items())
            (self.folder / "logins" / host.name).write_text(f'exec {" ".join(host.enter)} env -i {variables} sh -c "cd; $1"')

    def run(self, *arguments: str, is_counted: bool = True, must_fail: bool = False) -> str:
        """Runs a playbook, answers its questions with yes, and returns its output."""
        self.commands += is_counted
        *options, playbook = arguments
        settings = {
            "SSH_EXECUTABLE": self.folder / "ssh", "SSH_ARGS": "", "SSH_TRANSFER_METHOD": "piped", "SSH_USETTY": "false", "NOCOLOR": "1",
            "PYTHON_INTERPRETER": "/usr/bin/python3", "HOME": self.folder / ".ansible", "DISPLAY_SKIPPED_HOSTS": "false",
            "BECOME_EXE": "/home/bin/sudo", "BECOME_ALLOW_SAME_USER": "true",
        }
        variables = "bailiwick_package=''"
        command = ["ansible-playbook", "--inventory", f"{self.name}.yml", "--extra-vars", variables, *options, str(PLAYBOOKS / playbook)]
        process, terminal = pty.fork()
        if process == 0:
            os.chdir(self.folder)
            os.execvpe(command[0], command, os.environ | {f"ANSIBLE_{key}": str(value) for key, value in settings.items()})
        output, answered = "", 0
        while text := read(terminal):
            output += text
            print(text, end="", flush=True)
            if output.count("Type yes to continue") > answered:
                # Ansible discards what was typed before it began to read.
                time.sleep(3)
                os.write(terminal, b"yes\r")
                answered += 1
        has_failed = os.waitpid(process, 0)[1] != 0
        require(has_failed == must_fail, f"{self.name}: {playbook} has {'failed' if has_failed else 'passed'}")
        self.digests += re.findall(f"have the digest ({CODE})", output)
        return output

    def send_roster(self, other):
        shutil.copy(self.exchange / f"out/{self.name}.roster", other.exchange / "in")


def read(terminal):
    try:
        return os.read(terminal, 65536).decode(errors="replace")
    except OSError:
        return ""


def check_unchanged(output):
    counts = re.findall(r"changed=(\d+)", output)
    require(counts and not any(map(int, counts)), "a second run has changed something")


def check_one_at_a_time(output):
    """Checks that each service is restarted, and found ready, before anything happens on the next one."""
    batches = output.split("PLAY [Upgrade the remaining machines]")[0].split("PLAY [Upgrade the services]")[1:]
    require(any("TASK [Restart the units]" in batch for batch in batches), "the output shows no restart")
    for batch in batches:
        names = set(re.findall(r"^(?:ok|changed): \[([\w-]+)", batch, re.M))
        require(len(names) == 1, f"{names} were upgraded together")
        is_awaited = "TASK [Wait until the service is ready]" in batch.split("TASK [Restart the units]")[-1]
        require(is_awaited or names == {"ops-1"}, f"the upgrade did not wait for {names}")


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


def install(provider, counsel):
    for sender, receiver in [(provider, counsel), (counsel, provider)]:
        require("Send " in sender.run("install.yml"), f"{sender.name} is not told to send its roster")
    provider.send_roster(counsel)
    counsel.send_roster(provider)
    require("Send " not in counsel.run("install.yml"), "counsel is told to send a roster that the provider does not need")
    require("Send " in provider.run("install.yml"), "the provider is not told to send the pseudonym keys")
    provider.send_roster(counsel)
    counsel.run("install.yml")
    require(len(provider.digests) == 1 and provider.digests == counsel.digests, "the digest was not compared exactly once")
    for administrator in [provider, counsel]:
        print(f"== {administrator.name} has typed {administrator.commands} commands")


def restore(provider: Administrator, counsel: Administrator, reader: Reader) -> None:
    """Follows docs/operators/restore.md, while a backend stores, with a slow backup that lacks the leaves of one request."""
    traffic = Traffic(reader.hosts)
    traffic.load(SLOW_RECORDS)
    traffic.start()
    hosts, moment, subject = reader.hosts, time.time(), ("alice", "+33199001234")
    follow.wait_for(lambda: follow.backups_reach(hosts["olga"], moment, groups=2), "the backups do not catch up")
    follow.ip(f"link set dev {follow.STORAGE} down")
    reader.follow(follow.order_steps(subject, "2027/2")[0])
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
            shutil.copy(sender.exchange / "out" / file, receiver.exchange / "in")
        counsel.run(*run)
        for step in [*read_guide("operators/restore.md"), *follow.order_steps(subject, "2027/3")]:
            reader.follow(step)
    typed = provider.commands + counsel.commands + len(read_guide("operators/restore.md"))
    print(f"== the restore took {typed} commands")
    losses = json.loads((counsel.exchange / "in/restore-test.loss").read_text())
    require([loss["jurisdiction"] for loss in losses] == ["FR"], f"the list of losses is {losses}")
    require(list(hosts["provider"].path("/var/lib/bailiwick-org/restore-test/old-logs").glob("FR-*")), "the old log was not kept")
    for host in (hosts[name] for name in follow.VAULTS):
        require(metric(host.name, "group_records", "FR") > traffic.loaded, f"{host.name} lacks records")
        require(host.path("/var/lib/bailiwick/restore-test/old/data/groups").exists(), f"{host.name} has lost its old data")
        require(not list(host.root.rglob("backup.key")), f"{host.name} has kept the backup's private key")
    changes = re.findall(r"vault-\d +: ok=\d+ +changed=(\d+)", provider.run(*run))
    require(changes == ["0"] * len(follow.VAULTS), "a further run has changed a restored vault")


def replace_program(host):
    """Replaces the program's file as a package does. The first call takes the place of follow.py's mount."""
    subprocess.run([*host.enter, "umount", "--quiet", "/home/bin/bailiwick"])
    host.path("/home/bin/bailiwick").unlink()
    os.link(WORK / "program", host.path("/home/bin/bailiwick"))
    host.replace_key_holder()


def upgrade(provider: Administrator, counsel: Administrator, reader: Reader, systemd: Systemd) -> None:
    for host in systemd.hosts:
        replace_program(host)
    for administrator, limit in [(provider, ["--limit", "vault:approver"]), (counsel, []), (provider, [])]:
        check_one_at_a_time(administrator.run(*limit, "upgrade.yml"))
    order = [name for kind in ["vault", "workflow", "legal", "edge", "desk", "ops"] for name in follow.SERVERS if name.startswith(kind)]
    require(systemd.restarted == order, f"the upgrade has restarted {systemd.restarted}")
    check_unchanged(counsel.run("upgrade.yml"))
    reader.follow(follow.Step("", ["olga"], "bailiwick status --check", []))


def main(hosts):
    parts = set(sys.argv[3:]) or PARTS
    require(parts <= PARTS, f"the parts are {sorted(PARTS)}")
    check_refuses_two_roles()
    follow.create_hosts(hosts)
    shutil.copy(PROGRAM, WORK / "program")
    machines = [hosts[name] for name in follow.NAMES]
    for host in machines:
        replace_program(host)
        host.path("/home/bin/systemctl").write_text(SYSTEMCTL)
        host.path("/home/bin/sudo").write_text(SUDO)
        host.path("/home/bin/sudo").chmod(0o755)
        with host.path("/etc/passwd").open("a") as users:
            users.write(f"{host.name}:x:0:0::{host.home}:/bin/sh\n")
    systemd, reader = Systemd(machines), Reader(hosts)
    systemd.start()
    provider, counsel = (Administrator(name, hosts) for name in follow.ADMINS)
    shutil.copy(REPOSITORY / "config/policies/minimal.toml", provider.folder / "FR.toml")
    (provider.folder / "bucket.credentials").write_text('access_key_id = "EXAMPLEID"\nsecret_access_key = "example-secret"\n')
    for step in read_guide("install.md"):
        if "console.pem console.key" in step.command:
            reader.follow(step)
    install(provider, counsel)
    reader.follow(follow.Step("", ["olga"], "bailiwick status --check", []))
    for step in (step for step in read_guide("install.md") if step.section == "Check the whole path"):
        reader.follow(step)
    if "repeat" in parts:
        for administrator in [provider, counsel]:
            check_unchanged(administrator.run("install.yml"))
    if "upgrade" in parts:
        upgrade(provider, counsel, reader, systemd)
    if "restore" in parts:
        restore(provider, counsel, reader)
    print(f"the playbooks have installed a cluster that answers an order, and these parts have passed: {', '.join(sorted(parts))}")


if __name__ == "__main__":
    follow.run_story(main)
