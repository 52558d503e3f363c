"""Follows docs/install.md, docs/backup.md and docs/operators/restore-by-hand.md: follow.py PROGRAM FOLDER. Run it as root in new
network, mount and process namespaces.

Each host in the guide's prompts gets its own network, /etc, /var/lib, /run and /home. Its commands run as written, and must print
what the guide shows. The guide's codes stand for the real ones, so a code that the guide shows twice must be the same twice.
scp, systemctl and journalctl are stand-ins: this script copies the files, and runs the units of deploy/systemd as their users.

The administrators accept committees of 3 of 4, unless a story calls `use_the_guides_committees`.
"""

import collections
import contextlib
import fnmatch
import json
import os
import pty
import re
import shlex
import shutil
import subprocess
import sys
import threading
import time
import traceback
from pathlib import Path

from bucket import Bucket
from court import Court
from publishing import check_publishing
from small_committees import ABSENT, shrink

REPOSITORY = Path(__file__).resolve().parents[3]
UNITS = REPOSITORY / "deploy/systemd"
PROGRAM, WORK = (Path(argument).resolve() for argument in sys.argv[1:3])
# A package has these programs beside the large one. The tests' own program contains them.
KEY_HOLDER = [PROGRAM.with_name(name) for name in ["bailiwick-keyholder", "bailiwick-sandbox"]] if PROGRAM.name == "bailiwick" else []
WEED = shutil.which("weed", path=f"{REPOSITORY}/target/tools/seaweedfs/bin:{os.environ['PATH']}")
COURT = Court(PROGRAM, WORK / "court")

ADMINS = ["provider", "counsel"]
SERVERS = [f"{kind}-{n}" for kind, count in [("vault", 3), ("legal", 4), ("workflow", 4)] for n in range(1, count + 1)]
SERVERS += ["edge-1", "edge-2", "desk-1", "ops-1"]
PEOPLE = "anna ben chloe dan dora emil fay finn gus olga omar mila answers backend-1".split()
NAMES = ADMINS + SERVERS + PEOPLE
VAULTS = SERVERS[:3]
STORAGE = "s3"
# The machines that were added after the installation.
SPARES = []
CODE = r"[0-9A-Z]{5}(?:-[0-9A-Z]{5}){3,5}"
# Ids and times differ in every run.
VARYING = r"[0-9a-f-]{36,64}|\d{4}-\d\d-\d\dT[\d:.]+Z"
PATIENCE = 120
# The reader repeats these commands until they succeed, and print what the guide shows. They change nothing.
REPEATED = ("journalctl", "bailiwick log verify", "bailiwick status", "bailiwick roster status")
# A user namespace has only root. Otherwise the services run as their own users, which tests the files' owners too.
HAS_USERS = int(Path("/proc/self/uid_map").read_text().split()[2]) > 1
USERS = {"root": 0} | {
    name: (900 + n if HAS_USERS else 0)
    for n, name in enumerate(re.findall(r"^u (\S+)", (UNITS / "bailiwick.sysusers").read_text(), re.M))
}
STAND_INS = {
    "scp": 'for word; do case $word in *:*) ;; /*) ;; *) word=$PWD/$word ;; esac; printf "%s " "$word"; done >>/run/copies; echo >>/run/copies',
    "systemctl": """units=$(printf '%s\\n' "$@" | grep ^bailiwick- | sed '/[.]/!s/$/.service/') && [ "$units" ] && case $1 in
        enable | start) echo "$units" | tee -a /run/enabled >>/run/units ;;
        stop) echo "$units" >>/run/stops ;;
        *) grep -Fx "$units" /run/enabled ;;
    esac""",
    "journalctl": 'exec grep -- "$6" "/run/$2.service.log"',
}

Step = collections.namedtuple("Step", "section hosts command output")


def require(condition, message):
    if not condition:
        raise AssertionError(message)


def pause(began):
    """Sleeps between two attempts. The pause grows, because each attempt takes processor time from the awaited work."""
    time.sleep(min(0.3 + (time.monotonic() - began) / 5, 2))


def wait_for(condition, message):
    began = time.monotonic()
    while not condition():
        require(time.monotonic() < began + PATIENCE, message)
        pause(began)


def ip(arguments, prefix=()):
    subprocess.run([*prefix, "ip", *arguments.split()], check=True)


def address(name):
    return f"192.0.2.{10 + [*NAMES, STORAGE, *SPARES].index(name)}"


class Host:
    """A machine on which the package is installed."""

    def __init__(self, name, authority="", program=("bailiwick", PROGRAM)):
        self.name, self.root, self.functions, self.services = name, WORK / name, "", {}
        # The number of the user who types the commands.
        self.login = 0
        self.home = "/var/lib/bailiwick-org" if name in ADMINS else f"/home/{name}"
        self.install(authority, program[0])
        self.has_key_holder = bool(KEY_HOLDER) and program[1] == PROGRAM and name.startswith(("legal-", "workflow-"))
        self.replace_key_holder()
        mounts = f"mount --bind \"$0\" home/bin/{program[0]} && for d in etc run var/lib home; do mount --rbind $d /$d || exit; done"
        self.holder = subprocess.Popen(
            ["unshare", "--net", "--mount", "sh", "-c", f"{mounts}; echo up; exec cat", program[1]],
            cwd=self.root, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
        )
        require(self.holder.stdout.readline() == b"up\n", f"cannot make the namespaces of {name}")
        self.enter = ["nsenter", "--net", "--mount", f"--target={self.holder.pid}", "--"]
        # A machine that replaces another has its hardware address, which the other machines still remember.
        ip(f"link add {name} type veth peer name eth0 address 02:00:00:00:00:{address(name)[-2:]} netns {self.holder.pid}")
        ip(f"link set dev {name} master hub up")
        for arguments in [f"address add {address(name)}/24 dev eth0", "link set eth0 up", "link set lo up"]:
            ip(arguments, ["nsenter", "--net", f"--target={self.holder.pid}", "--"])

    def install(self, authority, program):
        for folder in ["/etc/ssl/certs", "/run", "/home/bin", f"/home/{self.name}", "/var/lib"]:
            self.path(folder).mkdir(parents=True)
        hosts = "".join(f"{address(n)} {n}.example.org\n" for n in [*NAMES, STORAGE, *SPARES])
        self.path("/etc/hosts").write_text(f"127.0.0.1 localhost\n{address('desk-1')} desk.example.org\n" + hosts)
        self.path("/etc/ssl/certs/ca-certificates.crt").write_text(authority)
        self.path("/etc/nsswitch.conf").write_text("hosts: files\npasswd: files\ngroup: files\n")
        self.path("/etc/passwd").write_text("".join(f"{user}:x:{n}:{n}::/:/bin/sh\n" for user, n in USERS.items()))
        for folder, mode, user, group in re.findall(r"^d (\S+) +(\d+) (\S+) +(\S+)", (UNITS / "bailiwick.tmpfiles").read_text(), re.M):
            self.make_folder(folder, int(mode, 8), user, group)
        for name, script in (STAND_INS | {program: ""}).items():
            self.path(f"/home/bin/{name}").write_text(f"#!/bin/sh\n{script}\n")
            self.path(f"/home/bin/{name}").chmod(0o755)
        shutil.copytree(REPOSITORY / "config/policies", self.path("/home/config/policies"))
        if self.name.startswith(("legal-", "desk-")):
            self.issue_console_certificate("desk.example.org" if self.name == "desk-1" else f"{self.name}.counsel.example")

    def replace_key_holder(self):
        for source in KEY_HOLDER if self.has_key_holder else []:
            self.path(f"/home/bin/{source.name}").unlink(missing_ok=True)
            shutil.copy(source, self.path("/home/bin"))

    def issue_console_certificate(self, name):
        subprocess.run(
            f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={name} -keyout console.key -out console.pem"
            f" -addext subjectAltName=DNS:{name} -addext basicConstraints=CA:FALSE".split(),
            cwd=self.path(self.home), check=True, capture_output=True,
        )

    def path(self, path):
        return self.root / path.lstrip("/")

    def make_folder(self, folder, mode, user, group):
        self.path(folder).mkdir(exist_ok=True)
        os.chown(self.path(folder), USERS[user], USERS[group])
        self.path(folder).chmod(mode)

    def environment(self):
        return {"PATH": f"/home/bin:{os.environ['PATH']}", "HOME": self.home, "HOSTNAME": self.name, "USER": self.name}

    def enter_as(self, user, options=()):
        """Returns the prefix that runs a command on this machine as a user."""
        switch = [shutil.which("setpriv"), f"--reuid={user}", f"--regid={user}", "--clear-groups", *options]
        return self.enter + (switch if user else [])

    def run(self, command):
        """Runs a command as a person who answers yes to every question. Returns its exit code and output."""
        keyboard, terminal = pty.openpty()
        os.write(keyboard, b"yes\n" * 40)
        command = command.replace("/usr/share/bailiwick/config", "/home/config")
        done = subprocess.run(
            [*self.enter_as(self.login), "bash", "-ec", f"cd {self.home}\n{self.functions}\n{command}"], env=self.environment(),
            stdin=terminal, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=2 * PATIENCE,
        )
        os.close(keyboard)
        os.close(terminal)
        return done.returncode, done.stdout.replace("to continue: ", "to continue: yes\n")

    def destroy(self):
        """Ends the machine's processes, and removes its network and its disks."""
        for process in self.services.values():
            process.kill()
            process.wait()
        ip(f"link delete dev {self.name}")
        self.holder.kill()
        self.holder.wait()
        shutil.rmtree(self.root)

    def take(self, path):
        """Returns the lines that a stand-in has written since the last call."""
        lines = self.path(path).read_text().splitlines() if self.path(path).exists() else []
        self.path(path).unlink(missing_ok=True)
        return lines

    def start(self, unit):
        """Starts a unit as systemd would, without its sandbox."""
        instance = re.search(r"@(.*)\.", unit)
        text = (UNITS / re.sub(r"@.*\.", "@.", unit)).read_text()
        if unit.endswith(".timer") or (unit in self.services and self.services[unit].poll() is None):
            return
        if unit.startswith("bailiwick-approver@"):
            text += (UNITS / "bailiwick-approver-keyholder.conf").read_text()
        if not self.has_key_holder:
            # With the variable below, the tests' program runs the key holder in place of `bailiwick approver`.
            text = text.replace("/usr/bin/bailiwick-keyholder", "/usr/bin/bailiwick approver")
        text = text.replace("%i", instance[1] if instance else "").replace("/usr/bin/bailiwick", "/home/bin/bailiwick").replace("$$", "$")
        settings = dict(re.findall(r"^(\w+)=(.*)", text, re.M))
        if file := settings.get("EnvironmentFile"):
            for name, value in re.findall(r"^(\w+)=(.*)", self.path(file).read_text(), re.M):
                settings["ExecStart"] = settings["ExecStart"].replace(f"${{{name}}}", value)
        self.make_folder(f"/var/lib/{settings['StateDirectory']}", 0o700, settings["User"], settings["Group"])
        may_bind = settings.get("AmbientCapabilities") == "CAP_NET_BIND_SERVICE"
        prefix = self.enter_as(USERS[settings["User"]], ["--inh-caps=+net_bind_service", "--ambient-caps=+net_bind_service"] * may_bind)
        log = self.path(f"/run/{unit}.log")
        with log.open("a") as file:
            options = dict(env=self.environment() | {"HOME": "/", "BAILIWICK_TEST_KEY_HOLDERS": "1"}, stdin=subprocess.DEVNULL, stdout=file, stderr=file)
            if settings.get("ExecStartPre"):
                checked = subprocess.run(prefix + shlex.split(settings["ExecStartPre"]), **options)
                require(checked.returncode == 0, f"{self.name}: {unit} does not start:\n{log.read_text()}")
            self.services[unit] = subprocess.Popen(prefix + shlex.split(settings["ExecStart"]), **options)
        if settings["Type"] == "oneshot":
            require(self.services.pop(unit).wait() == 0, f"{self.name}: {unit} has failed:\n{log.read_text()}")

    def stop(self, unit):
        process = self.services.pop(unit)
        process.terminate()
        process.wait()


def read_guide(page):
    steps, headings, is_inside, indent = [], {}, False, ""
    for line in (REPOSITORY / "docs" / page).read_text().splitlines():
        if fence := re.match(r"( *)```", line):
            indent = fence[1]
        line = line.removeprefix(indent)
        prompt = re.match(r"([a-z][a-z0-9*,-]*)[#$] (.*)", line)
        if line.startswith("```"):
            is_inside, is_open = line.startswith("```console"), False
        elif not is_inside:
            if heading := re.match(r"(#+) (.*)", line):
                # The title names the steps that come before the first section.
                headings[max(2, len(heading[1]))] = heading[2]
        elif prompt:
            hosts = [name for pattern in prompt[1].split(",") for name in (fnmatch.filter(NAMES, pattern) if "*" in pattern else [pattern])]
            require(hosts, f"unknown hosts: {line}")
            steps.append(Step(headings[3] if headings[2] == "Changes" else headings[2], hosts, [prompt[2]], []))
            is_open = True
        elif is_open and line.startswith("> "):
            steps[-1].command.append(line[2:])
        elif is_open:
            steps[-1].output.append(line)
    steps = [step._replace(command="\n".join(step.command)) for step in steps]
    return steps if ABSENT[0] in NAMES else [step for step in map(shrink, steps) if step.hosts]


def use_the_guides_committees():
    """Adds the hosts and people of 4 of 6, so that the guides are followed as written. Call it before `create_hosts`."""
    for name in ABSENT:
        (SERVERS if "-" in name else PEOPLE).append(name)
    NAMES[:] = ADMINS + SERVERS + PEOPLE


def only_codes(step: Step) -> Step:
    """Returns a step that expects only the codes which later commands need, for a cluster that differs from the guide's."""
    if "org init" in step.command:
        return step
    digests = [line for line in step.output if line.startswith("digest ") and "org trust" in step.command]
    return step._replace(output=["...", digests[0], "..."] if digests else [])


class Reader:
    """A person who types the guide's commands, and remembers what they did."""

    def __init__(self, hosts):
        self.hosts, self.codes, self.copied, self.counts = hosts, {}, set(), collections.Counter()
        # The id of the change that was proposed last.
        self.change = "CHANGE"

    def follow(self, step):
        command = re.sub(CODE, lambda shown: self.codes[shown[0]], step.command).replace("CHANGE", self.change)
        for name in step.hosts:
            host = self.hosts[name]
            if re.match(r"\w+\(\) \{", command):
                host.functions += command + "\n"
                continue
            COURT.deliver(command, host.path(host.home))
            began, shown = time.monotonic(), step.output if name == step.hosts[0] else []
            code, output = host.run(command)
            while command.startswith(REPEATED) and (code or not self.match(shown, output)) and time.monotonic() < began + PATIENCE:
                pause(began)
                code, output = host.run(command)
            print(f"[{time.monotonic() - began:.1f} s] {name}$ {command}\n{output}", end="", flush=True)
            require(code == 0, f"{name}$ {command}\nended with {code}:\n{output[-2000:]}")
            self.compare(shown, output)
            if change := re.search(r"^change +([0-9a-f]+)", output, re.M):
                self.change = change[1]
            if re.match("bailiwick|systemctl", command):
                self.counts[step.section, "provider" if "operator bootstrap" in command else name] += 1
            for unit in host.take("/run/stops"):
                host.stop(unit)
            for unit in dict.fromkeys(host.take("/run/units")):
                host.start(unit)
            for line in host.take("/run/copies"):
                *sources, target = line.split()
                for source in sources:
                    self.copy(host, source, target)

    def copy(self, host, source, target):
        name, path = target.split(":")
        receiver = self.hosts[name]
        self.copied.add(host.path(source).read_text())
        copy = shutil.copy(host.path(source), receiver.path(os.path.join(receiver.home, path)))
        if receiver.login:
            os.chown(copy, receiver.login, receiver.login)

    @staticmethod
    def match(shown, output):
        """Matches the output against the guide, in which `...` stands for any lines. The groups are the real codes."""
        pattern = "" if shown else "(?s).*"
        for line in shown:
            parts = re.split(f"({CODE})", line)
            plain = (r"\S+".join(map(re.escape, re.split(VARYING, part))) for part in parts[::2])
            pattern += r"(?:.*\n)*?" if line == "..." else f"({CODE})".join(plain) + " *\n"
        return re.fullmatch(pattern, output)

    def compare(self, shown, output):
        found = self.match(shown, output)
        require(found, "the guide shows instead:\n" + "\n".join(shown))
        for code, real in zip(re.findall(CODE, "\n".join(shown)), found.groups()):
            require(self.codes.setdefault(code, real) == real, f"{code} was {self.codes[code]}, and is now {real}")


class Backend(threading.Thread):
    """Stores records without a pause, and keeps the time of each acknowledgement and the answer to each refusal."""

    def __init__(self, host):
        super().__init__(daemon=True)
        self.host, self.stored, self.refused, self.done = host, [], [], threading.Event()

    def run(self):
        while not self.done.wait(0.3):
            account, phone = self.subject(len(self.stored))
            code, output = self.host.run(
                f"bailiwick record put --account {account} --residence FR --phone {phone} --at $(date -u -d '10 minutes ago' +%FT%TZ)"
            )
            self.stored += [] if code else [time.time()]
            self.refused += [output] if code else []

    @staticmethod
    def subject(number):
        return f"user-{number}", f"+3319900{2000 + number}"


def check_counts(counts):
    for name in NAMES:
        count = counts["Set up", name]
        require(count <= {"provider": 7, "counsel": 6}.get(name, 2) and (count or name == "gus"), f"{name} ran {count} commands")
    for section in ["Add a reviewer", "Remove a reviewer", "Add a jurisdiction"]:
        require([counts[section, name] for name in ADMINS] == [2, 2], f"{section}: more than one change or acceptance, and its publication")
        require(not any(counts[section, name] for name in SERVERS + ["olga"]), f"{section}: a command on a server")


def check_keys(hosts, copied):
    """Checks that each private key is on one host only, and that no key of any kind was in a copied file."""
    owners, shared = collections.defaultdict(set), collections.defaultdict(set)
    for host in hosts.values():
        for path in [*host.root.rglob("*.key"), *host.root.rglob("key.pem")]:
            # An approver's keys for each period are binary files.
            secret = "".join(line for line in path.read_text("latin-1").splitlines() if "-----" not in line)
            (shared if path.match("bundle/keys/*") else owners)[secret].add(host.name)
    require(len(owners) >= 2 * len(NAMES) and len(shared) == 3, f"found {len(owners)} private and {len(shared)} shared keys")
    require(all(len(names) == 1 for names in owners.values()), "a private key is on two hosts")
    require(not any(name.startswith("vault") for names in shared.values() for name in names), "a vault has a shared key")
    travelled = "".join(copied).replace("\n", "")
    require("PRIVATE KEY" not in travelled and not any(key in travelled for key in [*owners, *shared]), "a key was copied")


def check_shut_out(host, colleague):
    wait_for(lambda: host.run("bailiwick request show 2027/2")[0], f"{host.name} can still read requests")
    require(colleague.run("bailiwick request show 2027/2")[0] == 0, f"{colleague.name} cannot read requests either")


def backups_reach(operator, moment, groups=3):
    """Returns whether `status` says that the backups of the directory and all jurisdictions cover a moment."""
    asked = time.time()
    status, _ = json.JSONDecoder().raw_decode(operator.run("bailiwick status --output json")[1])
    delays = [backup["behind_seconds"] for backup in status["backups"]]
    return len(delays) == groups and all(delay is not None and asked - delay - 1 > moment for delay in delays)


def check_paused_bucket(hosts, bucket, backend):
    """Checks that the vaults go on while their uploads hang, and that the backups then catch up."""
    wait_for(bucket.has_unread_request, "no vault has called the paused bucket")
    moment, count = time.time(), len(backend.stored)
    wait_for(lambda: len(backend.stored) >= count + 5, "no record is stored while the bucket is paused")
    for name in VAULTS:
        probe = "curl --silent --fail http://127.0.0.1:7421/readyz"
        wait_for(lambda: hosts[name].run(probe)[0] == 0, f"{name} is not ready while the bucket is paused")
    require(not backups_reach(hosts["olga"], moment), "status reports backups that the bucket has not taken")
    bucket.resume()
    wait_for(lambda: backups_reach(hosts["olga"], moment), "the backups do not catch up")
    bucket.check_vaults_cannot_delete()


def check_new_leader(hosts, bucket):
    """Checks that a new leader continues the chain even after its restart, and so writes no base."""
    operator, last = hosts["olga"], bucket.increments("FR")[-1]
    successor = hosts[VAULTS[last.node % len(VAULTS)]]
    successor.stop("bailiwick-vault.service")
    successor.start("bailiwick-vault.service")

    def has_moved():
        operator.run(f"bailiwick operator transfer --jurisdiction FR --to {last.node % len(VAULTS) + 1}")
        return any(increment.node != last.node for increment in bucket.increments("FR") if increment > last)

    wait_for(has_moved, "the new leader writes no increment")
    require(bucket.increments("FR")[-1].chain == last.chain, "the new leader has started another chain")


def check_replayed_object(admin, bucket, rehearsal):
    """Puts an old increment in place of the newest one. A rehearsal must notice that, unless it stops earlier."""
    oldest, *_, newest = bucket.increments("FR")
    bucket.download(oldest.name, "oldest")
    bucket.download(newest.name, "newest")
    bucket.overwrite(newest.name, "oldest")
    code, output = admin.run(rehearsal)
    require(code == 1 and f"{newest.name} is damaged" in output, f"the rehearsal ends with {code}: {output}")
    code, output = admin.run(f"{rehearsal} --until $(date -u -d @{newest.time - 1} +%FT%TZ)")
    require(code == 0, f"the rehearsal up to the damage ends with {code}: {output}")
    bucket.overwrite(newest.name, "newest")


def check_owners(host):
    for folder, folders, files in os.walk(host.path("/var/lib/bailiwick")):
        for path in (Path(folder, name) for name in folders + files):
            # A running service deletes files at any time.
            with contextlib.suppress(FileNotFoundError):
                require(path.lstat().st_uid == USERS["bailiwick"], f"root has left {path}")


def deny(reader, subject, reference):
    """Takes an order without records through its review. Returns the order's file, and what its entry printed."""
    clerk = reader.hosts["mila"]
    enter, watch, approve, *_ = order_steps(subject, reference)
    COURT.deliver(enter.command, clerk.path(clerk.home))
    code, output = clerk.run(enter.command)
    print(output, end="")
    require(code == 0, f"{reference} was not entered: {output}")
    reader.follow(watch)
    reader.follow(approve)
    wait_for(lambda: "no-data" in clerk.run(f"bailiwick request show {reference}")[1], f"{reference} is not denied")
    return order_file(enter.command), output


def check_lost_record(reader, subject):
    """Checks that neither the clerk nor the court is simply told that a lost record never existed."""
    clerk = reader.hosts["mila"]
    order, output = deny(reader, subject, "2027/5")
    require(re.search("^may be lost in .*FR", output, re.M), "the clerk is not warned")
    code, output = clerk.run(f"bailiwick record list --subject {subject[0]} --jurisdiction FR --case routine")
    require(code == 0 and "FR may have lost records" in " ".join(output.split()), f"the list does not mention the loss: {output}")
    code, output = clerk.run(f"bailiwick request letter 2027/5 --order {order} --language en")
    print(output, end="")
    require(code == 0 and "we may have lost data" in " ".join(output.split()), "the letter does not mention the loss")


def order_file(enter):
    """Returns the file that an `order enter` command enters."""
    return re.search(r"order enter (\S+)", enter)[1]


def order_steps(subject, reference):
    """Returns the installation guide's steps from an order to its opened record, for another account."""
    steps = [step for step in read_guide("install.md") if step.section == "Check the whole path"][4:]
    names = [("2027/1", reference), ("2027-1", reference.replace("/", "-")), ("first.ndjson", "restored.ndjson")]
    for old, new in [*zip(["alice", "+33199001234"], subject), *names]:
        steps = [
            step._replace(command=step.command.replace(old, new), output=[line.replace(old, new) for line in step.output])
            for step in steps
        ]
    return steps


def destroy_and_restore(hosts, reader, bucket, backend):
    steps = read_guide("backup.md")
    check_new_leader(hosts, bucket)
    [rehearsal] = (step for step in steps if step.section == "Rehearse a restore")
    reader.follow(rehearsal)
    for step in (step for step in steps if step.section == "Rehearse every week"):
        reader.follow(step)
    check_replayed_object(hosts["provider"], bucket, rehearsal.command)

    # The bucket is cut off first, so that the backup is sure to lack some records, and the leaves of one order.
    ip(f"link set dev {STORAGE} down")
    count = len(backend.stored)
    wait_for(lambda: len(backend.stored) >= count + 2, "no record is stored while the bucket is unreachable")
    for step in order_steps(backend.subject(0), "2027/3"):
        reader.follow(step)
    hosts["answers"].path("/home/answers/restored.ndjson").unlink()
    # One approver misses the last leaves, as any can when the vaults are lost, so its checkpoint alone is too short.
    ip("link set dev legal-1 down")
    reader.follow(order_steps(backend.subject(1), "2027/20")[0])
    wait_for(lambda: hosts["olga"].run("bailiwick log verify FR")[0] == 0, "the other approvers do not cosign the last leaves")
    require(not backend.refused, f"records were refused: {backend.refused}")
    lost_at = time.time()
    for name in VAULTS:
        hosts[name].services["bailiwick-vault.service"].kill()
    backend.done.set()
    stored = list(backend.stored)
    for name in VAULTS:
        hosts[name].destroy()
        hosts[name] = Host(name, bucket.certificate)
    for name in [STORAGE, "legal-1"]:
        ip(f"link set dev {name} up")

    for step in read_guide("operators/restore-by-hand.md"):
        reader.follow(step)
        if step.command.startswith("restore "):
            check_owners(hosts["vault-1"])
    restored_at = time.time()
    backend.join()
    require(not any(list(hosts[name].root.rglob("backup.key")) for name in VAULTS), "a vault has kept the backup's private key")

    # The guide itself stores two records in FR. The order proves that the newest record that the restore counts is really there.
    kept = int(re.search(r"FR: (\d+) records", hosts["vault-1"].path("/home/vault-1/restored.txt").read_text())[1]) - 2
    require(0 < kept < len(stored), f"{kept} of {len(stored)} records were restored")
    for step in order_steps(backend.subject(kept - 1), "2027/4"):
        reader.follow(step)
    check_lost_record(reader, backend.subject(kept))
    lost_seconds = lost_at - stored[kept - 1]
    print(f"the restore took {restored_at - lost_at:.0f} s, kept {kept} of {len(stored)} records, and lost {lost_seconds:.0f} s")
    require(lost_seconds <= 300, "more than five minutes were lost")
    for code in ["FR", "BE"]:
        put = f"bailiwick record put --account later --residence {code} --phone +33199009999 --at $(date -u +%FT%TZ)"
        wait_for(lambda: hosts["backend-1"].run(put)[0] == 0, f"{code} stores no record after the restore")
    wait_for(lambda: backups_reach(hosts["olga"], lost_at), "the new vaults make no backups")
    wait_for(lambda: "the last rehearsal passed at" in hosts["olga"].run("bailiwick status")[1], "status does not show the rehearsal")


def create_hosts(hosts):
    """Makes the guide's machines, and returns its bucket."""
    require(WEED, "SeaweedFS is missing: run `bash .ci/tools`")
    os.umask(0o022)
    ip("link add hub type bridge")
    ip("link set hub up")
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/mnt"], check=True)
    Path("/mnt/backups/bailiwick-desk").mkdir(parents=True)
    hosts[STORAGE] = Host(STORAGE, program=("weed", WEED))
    bucket = Bucket(hosts[STORAGE], REPOSITORY / "docs")
    hosts.update({name: Host(name, bucket.certificate) for name in NAMES})
    hosts["mila"].path("/etc/ssl/certs/ca-certificates.crt").write_text(hosts["desk-1"].path("/home/desk-1/console.pem").read_text())
    bucket.create(PATIENCE)
    return bucket


def main(hosts):
    bucket = create_hosts(hosts)
    reader, backend = Reader(hosts), Backend(hosts["backend-1"])
    for step in read_guide("install.md"):
        if step.section == "Add a reviewer" and not backend.is_alive():
            bucket.pause()
            backend.start()
        reader.follow(step)
    began, stored = time.monotonic(), len(backend.stored)
    require(stored >= 5 and not backend.refused, f"{stored} records were stored; refused: {backend.refused}")
    print(f"{stored} records were stored during the changes, with the bucket paused, and none was refused")
    check_paused_bucket(hosts, bucket, backend)
    check_shut_out(hosts["gus"], hosts["dora"])
    for admin in ADMINS:
        code, output = hosts[admin].run("bailiwick org revocations")
        require(code == 0, output)
    for host in hosts.values():
        require(bool(host.services) == (host.name in [*SERVERS, STORAGE]), f"{host.name} runs {list(host.services)}")
        for unit, process in host.services.items():
            require(process.poll() is None, f"{unit} on {host.name} has stopped")
    check_counts(reader.counts)
    check_keys(hosts, reader.copied)
    destroy_and_restore(hosts, reader, bucket, backend)
    print(f"the backups' part took {time.monotonic() - began:.0f} s")
    hosts["answers"].path("/home/answers/restored.ndjson").unlink()
    check_publishing(hosts, reader, order_steps(backend.subject(0), "2027/6"), require, wait_for)
    return reader, bucket


def run_story(story):
    """Runs a function that creates hosts. Prints their logs if it fails, and ends their processes."""
    all_hosts = {}
    try:
        story(all_hosts)
    except BaseException as error:
        for name in [STORAGE, *VAULTS, *SPARES, "legal-1", "workflow-1", "edge-1", "desk-1", "ops-1"]:
            for log in sorted((WORK / name / "run").glob("*.log")):
                print(f"--- {name} {log.name}", *log.read_text().splitlines()[-12:], sep="\n")
        # The cause comes last, because a test's report may show only the end of its output.
        print(*traceback.format_exception(error), sep="", flush=True)
        sys.exit(1)
    finally:
        for process in [one for host in all_hosts.values() for one in [*host.services.values(), host.holder]]:
            process.kill()
            process.wait()


if __name__ == "__main__":
    run_story(main)
