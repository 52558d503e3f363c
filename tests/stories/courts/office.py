"""Does each of the model's steps for real: courts write into the Maildir, clerks use their pages, and reviewers the command line."""

import datetime
import email
import email.policy
import email.utils
import itertools
import pathlib
import re
import secrets
import subprocess
import time

from browser import Browser, Page
from clerk import Mention
from model import COURTS, Case, Kind, Link, Mail
from services import CLERK, MAIL_SERVER, wait_for

REVIEWERS = ["anna", "ben", "dora", "emil"]
PASSPHRASE = r"\d{5}(-\d{5}){5}"
PANEL = ["gina", "hugo"]
CHECKLIST = pathlib.Path(__file__).parents[3] / "config/checklist.txt"
# These numbers are reserved for films.
PHONE_PREFIX = "+493023125"
# The text of each button on an e-mail's page. The generator knows when each of them is true.
BUTTONS = {
    "read": "It changes nothing in the order",
    "correct": "Use as the corrected order",
    "withdraw": "The authority has withdrawn the order",
    "new-order": "This is a new order",
    "further-order": "Start a case for a further order in these files",
    "dismiss": "Dismiss from the case",
    "move": "It contains no new order: move it into that case",
    "discard": "Discard",
    "restore": "Put back on the list",
    "no": "No, it changes none",
    "yes": "Yes, or I am not sure",
    "mark": "Save the marks, and clear the other entered orders",
    "close": "All its orders are found or explained",
    "give-up": "The authority does not explain it (two clerks must agree)",
}
NO_NEW_ORDER = ". It contains no new order."


class Office:
    def __init__(self, services, origin):
        self.services = services
        self.clerk, self.colleague = Browser(origin, CLERK), Browser(origin, "noah")
        self.checklist = services.folder / "checklist.txt"
        self.checklist.write_text("".join(f"{question} yes\n" for question in CHECKLIST.read_text().splitlines()))
        self.deliveries = itertools.count()
        # The desk's id for each e-mail, by the e-mail's name.
        self.ids = {}
        self.phones = {}
        # For each case, its requests and the passphrases of its answers, oldest first.
        self.requests, self.passphrases = {}, {}
        # For each case, the form for its answer in a tab that the clerk has left open.
        self.old_forms = {}
        self.sent_mails = {}
        self.has_opened_by_command = False
        # The time at which the last e-mail was written, or the last note was closed.
        self.last_event = 0.0

    def sent(self):
        """Returns the e-mails that have left, oldest first."""
        for file in sorted(self.services.outbox.glob("*.eml"), key=lambda file: file.stat().st_mtime_ns):
            if file not in self.sent_mails:
                self.sent_mails[file] = email.message_from_bytes(file.read_bytes(), policy=email.policy.default)
        return list(self.sent_mails.values())

    def acknowledgements(self, mail):
        return [sent for sent in self.sent() if sent["In-Reply-To"] == message_id(mail)]

    def case_number(self, case):
        """Returns the number that the court was given, or will find in its first letter."""
        if case.order.about:
            return self.ids[case.order.name][:8]
        return re.search(r"\b[0-9a-f]{8}\b", self.acknowledgements(case.order)[0]["Subject"])[0]

    def order_page(self, case):
        return f"/orders/{self.ids[case.order.name]}"

    def request_page(self, case):
        return f"/requests/DE/{self.requests[case][-1]}"

    def read_request(self, request):
        return self.services.ask(f"/v1/requests/DE/{request}")

    def state_after(self, case, *passing):
        """Waits until a case's latest request is in none of these states, and returns its state."""
        def attempt():
            state = self.read_request(self.requests[case][-1])["state"]
            return state not in passing and state
        return wait_for(f"{case} to leave {passing}", attempt)

    def write(self, mail: Mail) -> None:
        # An e-mail's time has whole seconds, and must come after all that has happened.
        time.sleep(max(0, int(self.last_event) + 1.01 - time.time()))
        self.last_event = time.time()
        mail.arrived_at = datetime.datetime.fromtimestamp(int(self.last_event), datetime.UTC)
        self.deliver_again(mail)

    def deliver_again(self, mail):
        domain = mail.sender.split("@")[1]
        subject = f"{'NOTFALL' if mail.kind is Kind.EMERGENCY else 'Schreiben'} {mail}"
        headers = {
            "Authentication-Results": f"{MAIL_SERVER}; dmarc={'pass' if mail.is_verified else 'fail'} header.from={domain}",
            "Received": f"from {domain} by {MAIL_SERVER}; {email.utils.format_datetime(mail.arrived_at)}",
            "From": mail.sender,
            "Message-ID": message_id(mail),
            "Subject": f"{subject}, Ihr Zeichen {self.case_number(mail.about)}" if mail.link is Link.NUMBER else subject,
        }
        if mail.is_automatic:
            headers["Auto-Submitted"] = "auto-replied"
        if mail.link is Link.THREAD:
            headers["In-Reply-To"] = message_id(mail.about.order)
        elif mail.link is Link.REPLY:
            headers["In-Reply-To"] = self.acknowledgements(mail.about.order)[0]["Message-ID"]
        lines = [f"{name}: {value}" for name, value in headers.items()] + ["", f"An invented {mail.kind.name.lower()}: {mail.account}.", ""]
        (self.services.maildir / f"new/{next(self.deliveries):06}").write_text("\n".join(lines))

    def restart(self):
        self.services.restart_desk()

    def exchange_mail(self):
        self.services.exchange_mail()

    def enter_and_answer(self, case: Case, mentions: list[Mention]) -> None:
        page = self.clerk.load(self.order_page(case))
        assert 'id="changes-no"' in page.source, f"the form of {case} does not ask: {page}"
        assert all(name != "changes" for form in page.forms for name, _ in form["fields"]), "the question has a default"
        self.enter(case, {"changes": "yes" if mentions else "no", "changes-note": text_of(mentions)})

    def enter(self, case, answer=None):
        version, path = case.version, self.order_page(case)
        self.store_number(target(case, version.account))
        first = {"authority": COURTS[case.order.sender], "priority": "emergency" if case.is_emergency else "routine"}
        rest = {
            "officer": "not-listed", "reference": case.order.reference, "legal_basis": "Regulation (EU) 2023/1543",
            "issued_at": f"{version.arrived_at:%Y-%m-%dT%H:%M}", "zone": "", "scope.subjects": target(case, version.account), "scope.kinds": "phone",
            "scope.purpose": "identify", "subject_role": "victim" if case.is_about_victim else "suspect",
        }
        if case.is_about_victim:
            rest |= {"offence.label": f"missing, as {version} says", "offence.code": "missing-person", "terms_violation": "false"}
        else:
            label = f"sold tickets that never existed, as {version} says"
            rest |= {"offence.label": label, "offence.code": "fraud", "offence.maximum_years": "5", "terms_violation": "true"}
        if case.is_emergency:
            rest |= {"threat.victim": "child", "threat.statement": "An invented danger."}
        page = self.clerk.submit(self.clerk.submit(self.clerk.load(path), path, first), path, rest | (answer or {}))
        page = self.clerk.submit(page, "/enter", {"dual": "both", "conflict": "none", "protected": "none"})
        known = self.requests.setdefault(case, [])
        new = {request["id"] for request in self.services.ask(f"/v1/arrivals/{self.ids[case.order.name]}/case")["requests"]} - set(known)
        assert len(new) == 1, f"{case} got the requests {new}, and the page with {page}"
        known += new
        state = self.state_after(case, "received", "triage")
        assert state == "incomplete", f"{case} is {state} before its call-back"

    def store_number(self, account):
        if account not in self.phones:
            self.phones[account] = f"{PHONE_PREFIX}{len(self.phones) % 1000:03}"
            yesterday = datetime.datetime.now(datetime.UTC) - datetime.timedelta(days=1)
            record = ["--account", account, "--residence", "DE", "--phone", self.phones[account], "--at", f"{yesterday:%Y-%m-%dT%H:%M:00Z}"]
            self.services.run("backend-1", "record", "put", *record)

    def approve(self, case):
        self.state(self.clerk, case, "transcribed")
        self.state(self.colleague, case, "confirmed")
        request = [self.requests[case][-1], "--jurisdiction", "DE", "--checklist", self.checklist, "--yes"]
        state = self.state_after(case, "incomplete", "triage")
        assert state == "escalated" or not case.is_about_victim, f"{case} is {state}, and has not reached the rights panel"
        if state == "escalated":
            for person in PANEL:
                self.services.run(person, "panel", "clear", *request)
            self.state_after(case, "escalated")
        for person in REVIEWERS:
            self.services.run(person, "review", "approve", *request)
        state = self.state_after(case, "in-review", "approved", "releasing")
        assert state == "disclosed", f"{case} is {state} after its approvals"
        if form := self.clerk.load(self.request_page(case)).form("/send"):
            self.old_forms[case] = form

    def state(self, browser, case, what):
        """Signs a statement. The page offers none while the approvers are at work."""
        form = wait_for(f"the button '{what}'", lambda: browser.load(self.request_page(case)).form("/state", what))
        browser.sign(browser.send(form, {"what": what}), "/decide")

    def open_by_command(self, case: Case) -> subprocess.CompletedProcess[str]:
        """Opens the records as a recipient whose profile names the desk, and leaves them to be opened again."""
        request = [self.requests[case][-1], "--jurisdiction", "DE", "--no-acknowledgement"]
        return self.services.attempt(self.services.recipient_with_desk(), "disclose", "open", *request)

    def open_with_and_without_desk(self, case: Case) -> None:
        """A command opens records that are not held back, and warns only while the desk is down."""
        with_desk = self.open_by_command(case)
        self.services.kill_desk()
        without_desk = self.open_by_command(case)
        self.services.restart_desk()
        for done, is_warned in [(with_desk, False), (without_desk, True)]:
            assert self.phones[target(case, case.version.account)] in done.stdout, f"the command has not opened {case}: {done.stderr}"
            assert ("could not ask the desk" in done.stderr) == is_warned, done.stderr

    def open_records(self, case):
        if not self.has_opened_by_command:
            self.has_opened_by_command = True
            self.open_with_and_without_desk(case)
        page = self.clerk.post_multipart(f"{self.request_page(case)}/answer", [("files", "")])
        assert page.status == 200, f"the records of {case} were not opened: {page}"
        self.old_forms[case] = self.answer_form(case, f"{self.order_page(case)}/mail")

    def open_in_vain(self, case):
        done = self.open_by_command(case)
        assert done.returncode != 0 and "held back" in done.stderr and not done.stdout, f"the command has ignored the mail about {case}: {done}"
        self.clerk.post_multipart(f"{self.request_page(case)}/answer", [("files", "")])

    def answer_form(self, case, action):
        page = self.clerk.load(self.order_page(case))
        form = page.form(action)
        assert form, f"{case} cannot be answered on the page with {page}"
        return form

    def send(self, case):
        self.send_answer(case, f"{self.order_page(case)}/mail")

    def open_and_send(self, case):
        self.send_answer(case, "/send")

    def send_answer(self, case, action):
        page = self.clerk.send(self.answer_form(case, action), {})
        passphrase = re.search(PASSPHRASE, page.source)
        assert passphrase, f"the answer of {case} was not taken: {page}"
        self.passphrases.setdefault(case, []).append(passphrase[0])

    def send_in_vain(self, case):
        # A form whose id was used before would be refused for that reason alone.
        page = self.clerk.send(self.old_forms[case], {"id": secrets.token_hex(32)})
        assert not re.search(PASSPHRASE, page.source), f"the desk has taken an answer for {case}"

    def page_with(self, action: str, mail: Mail, case: Case | None = None) -> Page:
        """Opens an e-mail's page from a case, and checks that a button says what the model takes it to say."""
        page = self.clerk.load(f"/mail/{self.ids[mail.name]}" + (f"?case={self.ids[case.order.name]}" if case else ""))
        buttons = dict(re.findall(r'<button (?:class="quiet" )?id="([^"]+)"[^>]*>([^<]*)', page.source))
        assert buttons.keys() <= BUTTONS.keys(), f"the model does not know all of {buttons}"
        rules_out_order = action in ("read", "correct", "withdraw") and case is mail.case
        assert buttons.get(action) == BUTTONS[action] + NO_NEW_ORDER * rules_out_order, f"{mail} has the buttons {buttons}"
        return page

    def press(self, action: str, mail: Mail, shown_in: Case | None = None, **typed: str) -> None:
        form = next(form for form in self.page_with(action, mail, shown_in).forms if ["action", action] in form["fields"])
        page = self.clerk.send(form, typed)
        assert page.status == 200, f"'{action}' was refused for {mail} with {page}"

    def state_changes(self, button: str, mail: Mail, note: str = "", changed: tuple[Case, ...] = ()) -> None:
        page = self.page_with(button, mail)
        for case in changed:
            page.form("", button)["fields"].append(["changed", self.ids[case.order.name]])
        self.clerk.submit(page, "", {"changes": button, "changes-note": note}, button)

    def answer(self, mail: Mail, mentions: list[Mention]) -> None:
        assert 'name="changed"' not in self.page_with("no", mail).source, f"{mail} has a list of cases before a Yes"
        self.state_changes("yes" if mentions else "no", mail, text_of(mentions))

    def mark(self, mail: Mail, held: list[Case], changed: list[Case]) -> None:
        """Checks that the list shows what the model's clerk has relied on, and clears only the entered cases."""
        page = self.page_with("mark", mail)
        rows = dict(re.findall(r'(?s)name="changed" value="(\w+)"(.*?)</label>', page.source))
        assert str(mail.note.mentions[0] if mail.note.mentions else "") in page.source, f"{mail} does not show its note"
        for case in held + changed:
            row = rows[self.ids[case.order.name]]
            facts = [case.row.reference, *case.row.accounts] * case.was_entered
            assert all(fact in row for fact in facts) and ("Not entered yet" not in row) == case.is_entered, f"{case} is listed as {row}"
        cleared = page.form("", "mark")["fields"]
        assert len(cleared) == sum(case.is_entered for case in held), f"{mail} holds {held}, but has the page with {page}"
        self.state_changes("mark", mail, changed=tuple(changed))

    def explain(self, mail: Mail, mentions: list[Mention]) -> None:
        self.close_note(mail, f"The court means: {text_of(mentions)}")

    def close_note(self, mail: Mail, explanation: str = "") -> None:
        self.state_changes("close", mail, explanation)
        self.last_event = time.time()

    def give_up(self, mail: Mail) -> None:
        """One clerk cannot close the note, however often she tries."""
        for _ in range(2):
            self.state_changes("give-up", mail)
        self.colleague.submit(self.colleague.load(f"/mail/{self.ids[mail.name]}"), "", {"changes": "give-up"}, "give-up")
        self.last_event = time.time()

    def compare(self, mail: Mail, shown: list[Case], changed: list[Case]) -> None:
        shown_ids, changed_ids = ([self.ids[case.order.name] for case in cases] for cases in (shown, changed))
        self.services.ask(f"/v1/arrivals/{self.ids[mail.name]}/filing", {"action": "compare", "shown": shown_ids, "changed": changed_ids})

    def read(self, mail: Mail, case: Case) -> None:
        self.press("read", mail, case)

    def correct(self, mail: Mail, case: Case) -> None:
        self.press("correct", mail, case)
        self.wait_until_stopped(case)

    def withdraw(self, mail: Mail, case: Case) -> None:
        self.press("withdraw", mail, case)
        self.wait_until_stopped(case)

    def wait_until_stopped(self, case: Case) -> None:
        """The desk stops the old requests in the background if the vaults are slow, and says when it has."""
        path = f"/v1/arrivals/{self.ids[case.order.name]}/messages"
        wait_for(f"the requests of {case} to stop", lambda: not self.services.ask(path)["is_withdrawing"])

    def call_new_order(self, mail: Mail) -> None:
        self.press("new-order", mail)

    def to_do(self):
        """Returns the rows of the clerks' list, once it does not say that a jurisdiction has failed to answer."""
        def attempt():
            listed = self.services.ask("/v1/todo")
            return not listed["missing"] and listed
        return wait_for("a complete list", attempt)["cases"]

    def move_in(self, mail: Mail, case: Case) -> None:
        self.press("move", mail, case=self.case_number(case))

    def move_out(self, mail: Mail, case: Case) -> None:
        self.press("dismiss", mail, case)

    def discard(self, mail):
        page = self.clerk.post(f"/mail/{self.ids[mail.name]}", {"action": "discard"})
        assert page.status == 200, f"{mail} was not discarded: {page}"

    def restore(self, mail):
        self.press("restore", mail)


def target(case: Case, account: str) -> str:
    """Returns the account's name at the desk, which takes two orders with one reference and one target for the same order."""
    return f"{account}-{case.order.sequence}"


def text_of(mentions: list[Mention]) -> str:
    return "; ".join(map(str, mentions))


def message_id(mail):
    return f"<{mail}@{mail.sender.split('@')[1]}>"
