"""The cluster of docs/install.md on hosts that share a movable clock, and the checks that it still does its job.

The procedures that change the cluster are in procedures.py.
"""

import json
import os
import re
import shutil
import signal
import subprocess
import threading
import time
from pathlib import Path

import follow
from court import REGISTER
from follow import REPOSITORY, UNITS, WORK, Host, Reader, ip, read_guide, require

HOUR, DAY = 3600, 86400
PATIENCE = 180
COMMITTEES = {"provider": "workflow", "counsel": "legal-review"}
# Every host sees this folder. It has the clock, the program and the disk for the backups.
SHARED = Path("/mnt")
BACKUPS = SHARED / "backups/bailiwick"


def copy_faketime(folder):
    roots = [REPOSITORY / "target/tools/libfaketime", Path("/")]
    libraries = [path for root in roots for path in root.glob("usr/lib/*/faketime/libfaketimeMT.so.1")]
    require(libraries, "libfaketime is missing: run `bash .ci/tools`")
    shutil.copy(libraries[0], folder / "faketime.so")


def write_wrapper(file, program, libraries=f"{SHARED}/faketime.so"):
    """Writes a script that runs a program under the moved clock."""
    file.write_text(
        f"#!/bin/sh\nexport LD_PRELOAD={libraries} FAKETIME_TIMESTAMP_FILE={SHARED}/clock FAKETIME_NO_CACHE=1\n"
        f'export FAKETIME_DONT_FAKE_MONOTONIC=1 NO_FAKE_STAT=1\nexec {program} "$@"\n'
    )
    file.chmod(0o755)


def prepare_machine():
    """Makes the network and the shared folder. Only the program runs under the moved clock."""
    os.umask(0o022)
    ip("link add hub type bridge")
    ip("link set hub up")
    (WORK / "shared").mkdir(parents=True, exist_ok=True)
    copy_faketime(WORK / "shared")
    (WORK / "shared/bailiwick").touch()
    write_wrapper(WORK / "shared/wrapper", SHARED / "bailiwick")
    for source, target in [(follow.PROGRAM, WORK / "shared/bailiwick"), (WORK / "shared", SHARED)]:
        subprocess.run(["mount", "--rbind", source, target], check=True)


def wait_for(condition, message, patience=PATIENCE):
    until = time.monotonic() + patience
    while not condition():
        require(time.monotonic() < until, message)
        time.sleep(0.5)


class Machine(Host):
    """A host that keeps its disks if it has some."""

    def __init__(self, name):
        super().__init__(name, program=("bailiwick", SHARED / "wrapper"))

    def install(self, *arguments):
        if not self.root.exists():
            super().install(*arguments)


class Backend(threading.Thread):
    """Stores a phone number every second, and measures the pauses between the acknowledgements."""

    def __init__(self, installation):
        super().__init__(daemon=True)
        self.installation, self.done, self.lock = installation, threading.Event(), threading.Lock()
        self.count, self.last, self.longest = 0, time.monotonic(), 0

    def run(self):
        while not self.done.wait(1):
            if self.installation.put(f"user-{self.count}", f"+3319900{5000 + self.count % 5000}"):
                with self.lock:
                    now = time.monotonic()
                    self.count, self.last, self.longest = self.count + 1, now, max(self.longest, now - self.last)

    def take_longest_pause(self):
        """Waits until a record is stored, and returns the longest pause since the last call."""
        count = self.count
        wait_for(lambda: self.count > count, "the backend can store no record")
        with self.lock:
            longest, self.longest = self.longest, 0
        return longest


class Installation:
    """The hosts, and who holds which office. All that a later run needs to go on is in `state` and on the hosts' disks."""

    quorum = 3

    def __init__(self):
        self.hosts = {}
        self.state = {
            "ahead": 0, "renewed_at": time.time(), "orders": 0, "numbers": {}, "handovers": {}, "steps": 0,
            "names": follow.NAMES, "admin_names": follow.ADMINS,
            "admins": {name: name for name in COMMITTEES},
            "offices": {
                "provider": {
                    "vault": list(follow.VAULTS), "approver": [f"workflow-{n}" for n in range(1, 5)],
                    "reviewer": ["anna", "ben", "chloe", "dan"], "operator": ["olga", "omar", "ops-1"], "edge": ["edge-1", "edge-2"],
                    "desk": ["desk-1"], "clerk": ["mila"], "recipient": ["answers"], "backend": ["backend-1"],
                },
                "counsel": {"approver": [f"legal-{n}" for n in range(1, 5)], "reviewer": ["dora", "emil", "fay", "finn"]},
            },
        }

    def install(self):
        """Follows the guide, with a folder for the backups and publishing, but without consoles and the register."""
        self.move_clock(0)
        BACKUPS.mkdir(parents=True)
        BACKUPS.with_name("bailiwick-desk").mkdir()
        os.chown(BACKUPS, follow.USERS["bailiwick"], follow.USERS["bailiwick"])
        self.hosts.update({name: Machine(name) for name in [*COMMITTEES, *self.members("provider"), *self.members("counsel")]})
        reader = Reader(self.hosts)
        changes = {
            r" --(console|register) \S+": "", r"(?m)^bucket = .*": f'folder = "{BACKUPS}"\nevery_seconds = 2',
        }
        changes[r"(?m)^\[metrics\]"] = '[publishing]\nconfirm_within = "3d"\n[metrics]'
        for step in (step for step in read_guide("install.md") if step.section == "Set up"):
            command = step.command
            for pattern, replacement in changes.items():
                command = re.sub(pattern, replacement, command)
            if "operator bootstrap" in command:
                # The guide says to run it again if it stops.
                self.repeat(step.hosts[0], command)
            else:
                reader.follow(follow.only_codes(step._replace(command=command)))

    def register_court(self):
        """Enters the court whose orders the checks use, and raises the budgets for its many orders."""
        output = self.run(self.holder("backend"), "for key in court officer; do bailiwick key generate reviewer --out $key.key; done")
        register = REGISTER.format(keys=re.findall("[0-9a-f]{64}", output), start=self.time(-DAY), end=self.time(30 * 365 * DAY))
        first, second, _ = self.office("operator")
        for name in [*COMMITTEES, first]:
            self.file(name, "court.toml").write_text(register)
        for name in COMMITTEES:
            self.run(name, r"sed -i -E 's/^(\w+_(authority|officer)_day) = .*/\1 = 1000/' settings.toml")
            self.run(name, "bailiwick org admit --register court.toml")
            self.hand_out(name)
        proposal = self.run(first, "bailiwick authority propose FR court.toml --name tribunal-paris --called-back 'the registrar'")
        self.run(second, f"bailiwick authority confirm FR {re.search(r'^change +([0-9a-f]+)', proposal, re.M)[1]}")

    def office(self, role, organisation="provider"):
        return self.state["offices"][organisation][role]

    def holder(self, role):
        return self.office(role)[0]

    def members(self, organisation):
        return [name for names in self.state["offices"][organisation].values() for name in names]

    def admin(self, organisation):
        return self.state["admins"][organisation]

    def add_host(self, prefix, is_admin=False):
        """Starts a host with the next free name, and returns that name."""
        name = next(name for n in range(2, 100) if (name := f"{prefix}-{n}") not in follow.NAMES)
        follow.NAMES.append(name)
        follow.ADMINS.extend([name] * is_admin)
        self.hosts[name] = Machine(name)
        for host in self.hosts.values():
            with host.path("/etc/hosts").open("a") as file:
                file.write(f"{follow.address(name)} {name}.example.org\n")
        return name

    def destroy(self, name):
        self.hosts.pop(name).destroy()

    def now(self):
        return time.time() + self.state["ahead"]

    def time(self, seconds=0):
        return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.now() + seconds))

    def move_clock(self, seconds):
        self.state["ahead"] += int(seconds)
        (SHARED / "clock.next").write_text(f"+{self.state['ahead']}\n")
        (SHARED / "clock.next").rename(SHARED / "clock")
        print(f"== the clocks show {self.time()}", flush=True)

    def file(self, name, path):
        host = self.hosts[name]
        return host.path(os.path.join(host.home, path))

    def copy(self, sender, path, receiver, target=""):
        """Copies a file as scp does. Relative paths start in each host's working folder."""
        shutil.copy(self.file(sender, path), self.file(receiver, target))

    def attempt(self, name, command):
        began, host = time.monotonic(), self.hosts[name]
        code, output = host.run(command)
        print(f"[{time.monotonic() - began:.1f} s, code {code}] {name}$ {command}\n{output}", end="", flush=True)
        for unit in dict.fromkeys(host.take("/run/units")):
            host.start(unit)
        return code, output

    def run(self, name, command):
        code, output = self.attempt(name, command)
        require(code == 0, f"the last command ended with {code}")
        return output

    def repeat(self, name, command, patience=PATIENCE):
        """Runs a command until it succeeds."""
        wait_for(lambda: self.attempt(name, command)[0] == 0, f"{name}: `{command}` keeps failing", patience)

    def fire(self, name, unit):
        """Runs a timer's command as its user, until it succeeds."""
        settings = dict(re.findall(r"^(\w+)=(.*)", (UNITS / f"{unit}.service").read_text(), re.M))
        user = follow.USERS[settings["User"]]
        prefix = f"setpriv --reuid={user} --regid={user} --clear-groups " if follow.HAS_USERS else ""
        self.repeat(name, prefix + settings["ExecStart"].removeprefix("/usr/bin/"))

    def start(self, name, unit):
        self.hosts[name].start(unit)

    def stop(self, name):
        """Stops a host's services, and returns their units."""
        services, self.hosts[name].services = self.hosts[name].services, {}
        for process in services.values():
            process.terminate()
            process.wait()
        return list(services)

    def log(self, name):
        return "".join(log.read_text() for log in self.hosts[name].path("/run").glob("*.log"))

    def folder(self, name):
        """Returns the folder of a member's keys and bundle."""
        return ".config/bailiwick" if self.file(name, ".config/bailiwick").exists() else "/etc/bailiwick"

    def hand_out(self, organisation, names=None):
        for name in names or self.members(organisation):
            if name in self.hosts:
                self.copy(self.admin(organisation), f"{organisation}.bundle", name, f"{self.folder(name)}/organisation.bundle")

    def publish(self, organisation):
        """operators/publishing.md, "Publish". Only the backend gets the bundle by hand."""
        self.repeat(self.admin(organisation), "bailiwick org publish")
        if organisation == "provider":
            self.hand_out(organisation, self.office("backend"))

    def status(self):
        """Returns the exit code of `status --check`, and its report."""
        code, output = self.hosts[self.holder("operator")].run("bailiwick status --check --output json")
        start = re.search(r"^\{", output, re.M)
        report = json.JSONDecoder().raw_decode(output, start.start())[0] if start else {}
        return code, {"problems": [output]} | report

    def wait_until_healthy(self):
        wait_for(lambda: self.status()[0] == 0, "`status --check` keeps failing")

    def put(self, account, number):
        """Returns whether a phone number was stored."""
        command = f"bailiwick record put --account {account} --residence FR --phone {number} --at {self.time(-600)}"
        code, output = self.hosts[self.holder("backend")].run(command)
        if code:
            print(f"the number of {account} was not stored:\n{output}", end="", flush=True)
        return code == 0

    def store_number(self, patience=PATIENCE):
        """Stores a phone number that every later order asks for."""
        numbers = self.state["numbers"]
        account, number = f"kept-{len(numbers)}", f"+3319900{1000 + len(numbers)}"
        wait_for(lambda: self.put(account, number), "no record can be stored", patience)
        numbers[account] = number

    def disclose(self):
        """Takes a court's order for the kept numbers to its answer, and returns its reference. The newest people decide."""
        self.state["orders"] += 1
        reference, numbers = f"2027/{self.state['orders']}", self.state["numbers"]
        # Ten accounts stay within the limits of the policy and the approvers.
        accounts = list(numbers)[:10]
        order = json.loads((REPOSITORY / "config/order.json").read_text()) | {
            "forum": "FR", "instrument": "requisition", "legal_basis": "CPP 60-1", "authority": "tribunal-paris",
            "officer": "officer-1", "reference": reference, "issued_at": self.time(-60), "valid_from": self.time(-60),
            "valid_until": self.time(DAY),
            "scope": {"subjects": accounts, "kinds": ["phone"], "purpose": "identify", "from": self.time(-HOUR), "to": self.time(-120)},
        }
        # The backend's host never changes, so it stands in for the court's.
        court, clerk, recipient, name = self.holder("backend"), self.holder("clerk"), self.holder("recipient"), reference.replace("/", "-")
        self.file(court, "order.json").write_text(json.dumps(order))
        self.run(court, f"bailiwick order sign order.json --key officer.key --out {name}.json")
        self.copy(court, f"{name}.json", clerk)
        shutil.copy(REPOSITORY / "config/findings.json", self.file(clerk, ""))
        card = f"~/.config/bailiwick/bundle/keys/{recipient}.card.toml"
        self.run(clerk, f"bailiwick order enter {name}.json --recipient {card} --findings findings.json")
        self.repeat(clerk, f"bailiwick request show {reference} | grep -E '^state +in-review'")
        for organisation in COMMITTEES:
            self.approve(organisation, reference)
        self.run(recipient, f"bailiwick disclose open {reference} --out {name}.ndjson --wait-seconds {PATIENCE}")
        opened = sorted(json.loads(line)["value"] for line in self.file(recipient, f"{name}.ndjson").read_text().splitlines())
        require(opened == [numbers[account] for account in accounts], f"the answer has {opened}")
        return reference

    def approve(self, organisation, reference):
        slots = zip(self.office("approver", organisation), self.office("reviewer", organisation))
        waiting = self.state["handovers"].get(organisation, {}).get("successor")
        approvals = 0
        for approver, reviewer in sorted(slots, key=lambda slot: (slot[0] == waiting, -max(map(follow.NAMES.index, slot)))):
            if approvals < self.quorum and self.hosts[approver].services:
                approvals += self.attempt(reviewer, f"set -o pipefail; bailiwick review approve {reference} 2>&1 | tail -n 4")[0] == 0
        require(approvals == self.quorum, f"only {approvals} reviewers of {organisation} can approve")

    def check_services(self):
        for host in self.hosts.values():
            for unit, process in host.services.items():
                require(process.poll() is None, f"{unit} on {host.name} has stopped")

    def save(self, folder):
        """Copies the state and all disks, as a power failure would leave them."""
        processes = [process for host in self.hosts.values() for process in host.services.values()]
        units = {name: list(host.services) for name, host in self.hosts.items()}
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        for process in processes:
            process.send_signal(signal.SIGSTOP)
        subprocess.run(["cp", "-a", *(host.root for host in self.hosts.values()), BACKUPS.parent, folder], check=True)
        for process in processes:
            process.send_signal(signal.SIGCONT)
        (folder / "state.json").write_text(json.dumps({"state": self.state, "units": units}))

    def load(self, folder):
        """Replaces all hosts with a copy that `save` has made, and starts their services."""
        for name in list(self.hosts):
            self.destroy(name)
        saved = json.loads((folder / "state.json").read_text())
        self.state = saved["state"]
        follow.NAMES[:], follow.ADMINS[:] = self.state["names"], self.state["admin_names"]
        self.state |= {"names": follow.NAMES, "admin_names": follow.ADMINS}
        for path in [BACKUPS.parent, *(WORK / name for name in follow.NAMES), *WORK.glob("*-[0-9]*")]:
            shutil.rmtree(path, ignore_errors=True)
        subprocess.run(["cp", "-a", folder / "backups", SHARED], check=True)
        subprocess.run(["cp", "-a", *(folder / name for name in saved["units"]), WORK], check=True)
        self.move_clock(0)
        self.hosts.update({name: Machine(name) for name in saved["units"]})
        for name, units in saved["units"].items():
            for unit in units:
                self.hosts[name].start(unit)

    def kill(self):
        for process in [process for host in self.hosts.values() for process in [*host.services.values(), host.holder]]:
            process.kill()
            process.wait()

    def describe_failure(self):
        for name in self.hosts:
            if log := self.log(name):
                print(f"--- {name}", *(line[:400] for line in log.splitlines()[-8:]), sep="\n")
        if self.hosts:
            self.attempt(self.holder("operator"), "bailiwick status")
