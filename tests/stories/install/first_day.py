"""Follows deploy/ansible/README.md with the shipped inventories, from empty hosts to an answered order."""

import re
import shlex
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import follow
import mail_server
from bucket import Bucket
from consoles import Consoles, Order, court_order, european_order
from court import DAY, from_now
from follow import PROGRAM, WORK, Host, Reader, Step, require, wait_for
from guesses import Record
from managed_hosts import PLAYBOOKS, Administrator, Systemd, prepare
from traffic import OWN_ADDRESS, in_background

CARD_OWNERS = {
    "provider": ["anna", "ben", "chloe", "dan", "iris", "jules", "gina", "hugo"],
    "counsel": ["dora", "emil", "fay", "finn", "karim", "lea"],
}
SITES = {"desk.example.org": "desk-1"} | {
    f"{kind}-{number}.{domain}": f"{kind}-{number}"
    for kind, domain in [("workflow", "example.org"), ("legal", "counsel.example")]
    for number in range(1, 7)
}
COURT, COURT_ADDRESS = "tribunal-exemple", "greffe@tribunal.example"
DUTCH_COURT, DUTCH_ADDRESS = "rechtbank-voorbeeld", "griffie@rechtbank.example"
DUTCH_ENTRY = f"""
[[authorities]]
name = "{DUTCH_COURT}"
forum = "NL"
kind = "court"
competences = ["subscriber", "identification", "traffic"]
status = "active"
keys = []
callback_contact = "+31 20 555 0100, {DUTCH_ADDRESS}"
"""
INVITATION = r'"code +([^"]+)",\s+"person +([^"]+)",\s+"page +([^"]+)/enrol"'


def substitute(file: Path, pattern: str, new: str) -> None:
    text, count = re.subn(pattern, new, file.read_text(), flags=re.M)
    require(count, f"{file} lacks {pattern}")
    file.write_text(text)


def create_hosts(hosts: dict[str, Host], spares: list[str]) -> Bucket:
    """Makes the machines and services that the README asks for, and further empty machines."""
    follow.use_the_guides_committees()
    follow.SERVERS.remove("edge-2")
    people = [*CARD_OWNERS["provider"], *CARD_OWNERS["counsel"], "olga", "omar", "mila", "backend-1"]
    follow.NAMES[:] = follow.ADMINS + follow.SERVERS + people + spares
    bucket = follow.create_hosts(hosts)
    follow.ip("link set lo up")
    follow.ip(f"address add {OWN_ADDRESS}/24 dev hub")
    shutil.copy(PROGRAM, WORK / "program")
    for name in follow.NAMES:
        prepare(hosts[name])
    for site, name in SITES.items():
        hosts[name].issue_console_certificate(site)
    mail_server.start(hosts["desk-1"])
    return bucket


class FirstDay:
    def __init__(self, hosts: dict[str, Host], spares: list[str]) -> None:
        self.bucket = create_hosts(hosts, spares)
        self.hosts, self.reader, self.desk = hosts, Reader(hosts), hosts["desk-1"]
        self.systemd = Systemd([hosts[name] for name in follow.NAMES])
        self.systemd.start()
        self.provider, self.counsel = self.both = [Administrator(name, hosts) for name in follow.ADMINS]
        self.steps = follow.read_guide("../deploy/ansible/README.md")
        self.followed: list[Step] = []
        self.invitations: dict[str, list[tuple[str, str, str]]] = {}
        # The stored records, each with the id that the backend was told. An import prints no ids.
        self.records: dict[Record, bytes | None] = {}

    def step(self, words: str) -> list[Step]:
        """Returns the README's commands that have these words, and counts them as typed."""
        steps = [step for n, step in enumerate(self.steps) if words in step.command and step not in self.steps[:n]]
        require(steps, f"the README has no command with `{words}`")
        self.followed += steps
        return steps

    def type(self, words: str) -> None:
        for step in self.step(words):
            self.reader.follow(step)

    def check(self, host: str, command: str) -> None:
        self.reader.follow(Step("", [host], command, []))

    def install(self) -> None:
        self.write_inventories()
        self.collect_cards()
        self.swap_rosters()
        self.enter_authorities()
        self.enrol_passkeys()
        self.admit_passkeys()
        self.run_drill()
        self.finish()
        self.remove_drill()
        self.count()

    def write_inventories(self) -> None:
        credentials = 'access_key_id = "EXAMPLEID"\nsecret_access_key = "example-secret"\n'
        (self.provider.folder / "bucket.credentials").write_text(credentials)
        (self.provider.folder / "mail.password").write_text(f"{mail_server.PASSWORD}\n")
        for administrator in self.both:
            # This turns the commented example into an entry.
            substitute(administrator.folder / "register.toml", r"^# (?=\[\[|\w+ = )", "")
            with (administrator.folder / "register.toml").open("a") as register:
                register.write(DUTCH_ENTRY)
            # The story does not wait ten minutes after each signature.
            inventory = administrator.folder / f"{administrator.name}.yml"
            substitute(inventory, r"bailiwick_settings: \|\n", r"\g<0>      second_look = { minutes = 0 }\n")

    def collect_cards(self) -> None:
        self.type("node init")
        for administrator in self.both:
            for name in CARD_OWNERS[administrator.name]:
                shutil.copy(self.hosts[name].path(f"/home/{name}/{name}.card"), administrator.exchange / "cards")
            require("Send " in administrator.run("install.yml"), f"{administrator.name} is not told to send its roster")
        require("Send " in self.counsel.run("install.yml", is_counted=False), "a second run forgets the roster")
        self.type("console.pem")

    def swap_rosters(self) -> None:
        provider, counsel = self.both
        provider.send(counsel)
        provider.send(counsel, "drill.public")
        counsel.send(provider)
        require("Send " not in counsel.run("install.yml"), "counsel is told to send a roster that nobody needs")
        output = provider.run("install.yml")
        self.invitations["provider"] = re.findall(INVITATION, output)
        require("Send " in output, "the provider is not told to send the pseudonym keys")
        in_background(self.keep_fetching)

    def keep_fetching(self) -> None:
        while True:
            mail_server.fetch(self.desk)
            time.sleep(15)

    def change_register(self, verb: str, authority: str) -> None:
        [proposal], [confirmation] = self.step(f"authority {verb}"), self.step("authority confirm")
        _, output = self.hosts[proposal.hosts[0]].run(proposal.command.replace("drill", authority))
        change = re.search(r"^change +([0-9a-f]+)", output, re.M)
        require(change, output)
        self.reader.follow(confirmation._replace(command=confirmation.command.replace("CHANGE", change[1])))

    def enter_authorities(self) -> None:
        for authority in ["drill", COURT, DUTCH_COURT]:
            self.change_register("propose", authority)
        self.provider.send(self.counsel)
        self.invitations["counsel"] = re.findall(INVITATION, self.counsel.run("install.yml"))

    def enrol_passkeys(self) -> None:
        self.consoles = Consoles({site: self.hosts[name] for site, name in SITES.items()})
        for administrator in self.both:
            for code, person, origin in self.invitations[administrator.name]:
                arguments = shlex.split(self.consoles.enrol(person, origin, code))[1:]
                file = administrator.exchange / f"cards/{person}.passkey"
                subprocess.run([PROGRAM, *arguments, "--out", file], check=True)
                administrator.commands += 1

    def admit_passkeys(self) -> None:
        for sender, receiver in [self.both, self.both[::-1]]:
            output = sender.run("--limit", "administrator", "install.yml")
            require("Send " in output, f"{sender.name} is not told to send {receiver.name} its passkeys")
        self.provider.send(self.counsel)
        self.counsel.send(self.provider)
        for administrator in self.both:
            administrator.run("install.yml")
            for host in (self.hosts[name] for name in CARD_OWNERS[administrator.name]):
                shutil.copy(administrator.exchange / f"out/{administrator.name}.bundle", host.path(host.home))
        self.type("node join")
        digests = self.provider.digests
        require(len(digests) == 2 and digests == self.counsel.digests, "the two calls did not compare the same digests")
        require(not self.systemd.restarted, f"the installation has restarted {self.systemd.restarted}")

    def run_drill(self) -> None:
        self.type("status --check")
        log = self.desk.path("/run/bailiwick-drill.service.log")
        log.write_text("")
        with ThreadPoolExecutor() as pool:
            drill = pool.submit(self.type, "start bailiwick-drill")
            wait_for(lambda: drill.done() or "is waiting" in log.read_text(), "the drill enters no request")
            if not drill.done():
                self.consoles.approve("FR/" + re.findall(r"request (\S+) is waiting", log.read_text())[0])
            drill.result()
        require("without a fault" in log.read_text(), log.read_text())

    def finish(self) -> None:
        self.type("start bailiwick-rehearsal")
        self.check("provider", "systemctl is-enabled --quiet bailiwick-rehearsal@eu.timer")
        self.type("missing_for_production")
        self.change_register("suspend", "drill")
        code, output = self.desk.run("systemctl start bailiwick-drill")
        print(output)
        require(code != 0 and "invalid_issuing_authority" in output, "the suspended authority can still order")

    def remove_drill(self) -> None:
        for administrator in self.both:
            substitute(administrator.folder / f"{administrator.name}.yml", "^ *bailiwick_drill: .*", "")
        require("Send " in self.provider.run("install.yml"), "the provider is not told to send its roster")
        self.provider.send(self.counsel)
        self.counsel.run("install.yml")
        for name in follow.ADMINS:
            self.check(name, f"""grep {COURT} register.toml && ! grep '"drill"' register.toml""")
        self.check("provider", "bailiwick org show >shown && grep backend-1 shown && ! grep drill- shown")
        self.check("desk-1", "test ! -e /etc/bailiwick/officer-drill.key -a ! -e /var/lib/bailiwick-drill")
        self.check("olga", "bailiwick status --check")

    def count(self) -> None:
        require(all(step in self.followed for step in self.steps), "the story has left out a command of the README")
        commands = sum(len(step.hosts) for step in self.followed) + sum(it.commands for it in self.both)
        files = [PLAYBOOKS / "README.md", *(PLAYBOOKS / "inventories").iterdir()]
        words = sum(len(file.read_text().split()) for file in files)
        print(f"== all people together have typed {commands} commands, and had {words} words to read")

    def store_number(self, number: int) -> None:
        user = court_order(number).user
        self.put(Record(user.account, user.number, from_now(-30 * DAY)), f"--residence FR --phone {user.number}")

    def put(self, record: Record, options: str) -> None:
        command = f"bailiwick record put --account {record.account} {options} --at {record.time}"
        code, output = self.hosts["backend-1"].run(command)
        print(f"backend-1$ {command}\n{output}", end="")
        stored = re.search(r"^stored in FR: ([0-9a-f-]+)", output, re.M)
        require(code == 0 and stored, "the record is not stored")
        self.records[record] = bytes.fromhex(stored[1].replace("-", ""))

    def answer_order(self, number: int) -> None:
        self.answer(court_order(number), COURT_ADDRESS)

    def answer_dutch_order(self) -> None:
        """A user in a state without a policy has a row and a login, and that state's court asks for her number."""
        order = european_order()
        user = order.user
        number = Record(user.account, user.number, from_now(-30 * DAY))
        row = f"{user.account},{user.state},{user.number},{number.time}"
        self.check("backend-1", f"""printf '%s\\n' account,residence,number,since "{row}" >numbers.csv""")
        self.check("backend-1", "bailiwick record import numbers.csv --numbers")
        self.records[number] = None
        login = Record(user.account, "185.107.80.93", from_now(0), user.port)
        options = f"--address {login.value} --port {login.port} --transport tcp --event login"
        self.put(login, f"--residence {user.state} {options}")
        self.answer(order, DUTCH_ADDRESS)

    def answer(self, order: Order, court: str) -> None:
        """A court e-mails an order, and must find the user's number in the answer that it gets back."""
        before = len(answers(court))
        mail_server.deliver(court, f"Order {order.reference}", order.text.format(account=order.user.account))
        request = self.consoles.enter(order)
        self.consoles.approve(request)
        passphrase = self.consoles.send_answer(request)
        wait_for(lambda: len(answers(court)) > before, "the court gets no answer")
        pdf = subprocess.check_output(
            ["bsdtar", "--passphrase", passphrase, "-xOf", "-", "answer.pdf"], input=answers(court)[0]
        )
        letter = subprocess.check_output(["pdftotext", "-", "-"], input=pdf).decode()
        for text in [order.reference, order.user.number, "Example Messenger SAS", "Sam Example"]:
            require(text in letter, f"the answer lacks {text}: {letter}")
        print(f"== the court has the answer to its order {order.reference}")

    def check_desk(self) -> None:
        require(mail_server.sent_to("reviewers@counsel.example"), "counsel was not told of its work")
        require(self.desk.path("/etc/tmpfiles.d/bailiwick-mail.conf").exists(), "old e-mails would stay")
        rehearsal = "bailiwick operator restore-desk /mnt/backups/bailiwick-desk --backup-key desk-backup.key --dry-run"
        self.check("provider", rehearsal)


def answers(court: str) -> list[bytes]:
    return [file.get_content() for mail in mail_server.sent_to(court) for file in mail.iter_attachments()]
