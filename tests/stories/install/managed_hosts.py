"""Lets real Ansible manage the hosts of follow.py, with stand-ins for ssh, sudo and systemd."""

import os
import pty
import re
import shutil
import subprocess
import threading
import time
from pathlib import Path

from follow import CODE, REPOSITORY, USERS, WORK, Host, require
from traffic import in_background

PLAYBOOKS = REPOSITORY / "deploy/ansible"
# ssh's last two arguments are the host and the command.
SSH = """#!/bin/bash
host=${@: -2:1}
exec sh "${0%/*}/logins/${host%%.*}" "${@: -1}"
"""
# Every login is root's already. Only the hosts have this stand-in, so a task fails if it wants root on the
# administrator's own machine.
SUDO = """#!/bin/sh
while [ "$1" != /bin/sh ]; do shift; done
exec "$@"
"""
SYSTEMCTL = """#!/bin/sh
case $1 in
show) cat "/run/$5.pid" 2>/dev/null || echo 0 ;;
is-enabled) test -e "/run/$3.enabled" ;;
*) mkfifo /run/$$.reply; echo "$@" >/run/$$.new; mv /run/$$.new /run/$$.job; ! grep . /run/$$.reply >&2 ;;
esac
"""


def prepare(host: Host) -> None:
    """Adds the stand-ins, and the files of Debian that the playbooks expect."""
    replace_program(host)
    for name, script in [("systemctl", SYSTEMCTL), ("sudo", SUDO)]:
        host.path(f"/home/bin/{name}").write_text(script)
        host.path(f"/home/bin/{name}").chmod(0o755)
    with host.path("/etc/passwd").open("a") as users:
        users.write(f"{host.name}:x:0:0::{host.home}:/bin/sh\n")
    host.path("/etc/group").write_text("".join(f"{name}:x:{number}:\n" for name, number in USERS.items()))
    host.path("/etc/tmpfiles.d").mkdir()


def replace_program(host: Host) -> None:
    """Replaces the program's file as a package does. The first call takes the place of follow.py's mount."""
    subprocess.run([*host.enter, "umount", "--quiet", "/home/bin/bailiwick"], check=False)
    host.path("/home/bin/bailiwick").unlink()
    os.link(WORK / "program", host.path("/home/bin/bailiwick"))
    host.replace_key_holder()


class Systemd(threading.Thread):
    """Does the jobs that the stand-in for systemctl asks for."""

    def __init__(self, hosts: list[Host]) -> None:
        super().__init__(daemon=True)
        self.hosts = hosts
        self.restarted: list[str] = []

    def run(self) -> None:
        while True:
            time.sleep(0.3)
            for host in self.hosts:
                for job in host.path("/run").glob("*.job"):
                    in_background(self.answer, host, job.read_text().split(), job.with_suffix(".reply"))
                    job.unlink()

    def answer(self, host: Host, words: list[str], reply: Path) -> None:
        with reply.open("w") as errors:
            try:
                for name in (word for word in words if word.startswith("bailiwick-")):
                    self.apply(host, words[0], name if "." in name else f"{name}.service")
            except Exception as error:
                errors.write(f"failed: {error}")
            if words[0] == "restart":
                self.restarted.append(host.name)
        reply.unlink()

    @staticmethod
    def apply(host: Host, verb: str, unit: str) -> None:
        if verb in ("disable", "restart") and unit in host.services:
            host.stop(unit)
        if verb == "disable":
            host.path(f"/run/{unit}.enabled").unlink(missing_ok=True)
            return
        host.start(unit)
        if verb == "enable":
            host.path(f"/run/{unit}.enabled").touch()
        if unit in host.services:
            host.path(f"/run/{unit}.pid").write_text(str(host.services[unit].pid))


class Administrator:
    """One organisation's administrator, who can log in only to the hosts of their own inventory."""

    def __init__(self, name: str, hosts: dict[str, Host]) -> None:
        self.name, self.folder, self.commands = name, WORK / f"{name}-laptop", 0
        self.digests: list[str] = []
        self.exchange = self.folder / f"{name}-exchange"
        shutil.copytree(PLAYBOOKS / "inventories", self.folder)
        (self.exchange / "cards").mkdir(parents=True)
        (self.folder / "logins").mkdir()
        (self.folder / "ssh").write_text(SSH)
        (self.folder / "ssh").chmod(0o755)
        # By default, Ansible looks for results a thousand times a second, which takes processor time from the cluster.
        (self.folder / "ansible.cfg").write_text("[defaults]\ninternal_poll_interval = 0.02\n")
        self.add_logins(hosts)

    def add_logins(self, hosts: dict[str, Host]) -> None:
        members = self.run("--list-hosts", "install.yml", is_counted=False).split()
        for host in (host for host in hosts.values() if host.name in members):
            variables = " ".join(f"{key}='{value}'" for key, value in host.environment().items())
            login = f'exec {" ".join(host.enter)} env -i {variables} sh -c "cd; $1"'
            (self.folder / "logins" / host.name).write_text(login)

    def environment(self) -> dict[str, str]:
        settings = {
            "SSH_EXECUTABLE": self.folder / "ssh",
            "SSH_ARGS": "",
            "SSH_TRANSFER_METHOD": "piped",
            "SSH_USETTY": "false",
            "NOCOLOR": "1",
            "PYTHON_INTERPRETER": "/usr/bin/python3",
            "HOME": self.folder / ".ansible",
            "DISPLAY_SKIPPED_HOSTS": "false",
            "BECOME_EXE": "/home/bin/sudo",
            "BECOME_ALLOW_SAME_USER": "true",
        }
        return os.environ | {f"ANSIBLE_{key}": str(value) for key, value in settings.items()}

    def run(self, *arguments: str, is_counted: bool = True, must_fail: bool = False) -> str:
        """Runs a playbook, answers its questions with yes, and returns its output."""
        self.commands += is_counted
        *options, playbook = arguments
        command = ["ansible-playbook", "--inventory", f"{self.name}.yml", "--extra-vars", "bailiwick_package=''"]
        process, terminal = pty.fork()
        if process == 0:
            os.chdir(self.folder)
            os.execvpe(command[0], [*command, *options, str(PLAYBOOKS / playbook)], self.environment())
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

    def send(self, other: "Administrator", file: str = "") -> None:
        """Sends a file, by default the roster."""
        shutil.copy(self.exchange / "out" / (file or f"{self.name}.roster"), other.exchange / "in")


def read(terminal: int) -> str:
    try:
        return os.read(terminal, 65536).decode(errors="replace")
    except OSError:
        return ""
