"""Does each of the model's steps for real.

Courts write into the Maildir, clerks use their pages, and reviewers use the command line.
"""

import datetime
import email
import email.policy
import email.utils
import functools
import itertools
import pathlib
import re
import secrets
import string
import subprocess
import time
from email.message import EmailMessage

from browser import Browser, Form, Page
from services import CLERK, MAIL_SERVER, Json, Services, wait_for

from model import COURTS, Case, Kind, Link, Mail

REVIEWERS = ["anna", "ben", "dora", "emil"]
PASSPHRASE = r"\d{5}(-\d{5}){5}"
PANEL = ["gina", "hugo"]
CHECKLIST = pathlib.Path(__file__).parents[3] / "config/checklist.txt"
# These numbers are reserved for films.
PHONE_PREFIX = "+493023125"
# The text of each button on an e-mail's page. The generator knows when each of them is true.
BUTTONS = {
    "new-order": "A new order",
    "change": "A change to an order",
    "both": "Both",
    "neither": "Neither",
    "read": "It changes nothing in the order",
    "correct": "Use as the corrected order",
    "withdraw": "The authority has withdrawn the order",
    "dismiss": "Dismiss from the case",
    "move": "It contains no new order: move it into that case",
    "restore": "Put back on the list",
    "done": "Done",
}
CONTENTS = ["new-order", "change", "both", "neither"]


class Office:
    def __init__(self, services: Services, origin: str) -> None:
        self.services = services
        self.clerk, self.colleague = Browser(origin, CLERK), Browser(origin, "noah")
        self.checklist = services.folder / "checklist.txt"
        self.checklist.write_text("".join(f"{question} yes\n" for question in CHECKLIST.read_text().splitlines()))
        self.deliveries = itertools.count()
        # The desk's id for each e-mail, by the e-mail's name.
        self.ids: dict[str, str] = {}
        self.phones: dict[str, str] = {}
        # For each case, its requests and the passphrases of its answers, oldest first.
        self.requests: dict[Case, list[str]] = {}
        self.passphrases: dict[Case, list[str]] = {}
        # For each case, the form for its answer in a tab that the clerk has left open.
        self.old_forms: dict[Case, Form] = {}
        self.sent_mails: dict[pathlib.Path, EmailMessage] = {}
        self.has_opened_by_command = False
        # The latest time of arrival for each sequence number, and the time at which the last e-mail was written.
        self.arrivals: dict[int, datetime.datetime] = {}
        self.last_written = 0.0

    def sent(self) -> list[EmailMessage]:
        """Returns the e-mails that have left, oldest first."""
        for file in sorted(self.services.outbox.glob("*.eml"), key=lambda file: file.stat().st_mtime_ns):
            if file not in self.sent_mails:
                self.sent_mails[file] = email.message_from_bytes(file.read_bytes(), policy=email.policy.default)
        return list(self.sent_mails.values())

    def acknowledgements(self, mail: Mail) -> list[EmailMessage]:
        return [sent for sent in self.sent() if sent["In-Reply-To"] == message_id(mail)]

    def case_number(self, case: Case) -> str:
        """Returns the number that the court was given, or will find in its first letter."""
        if not case.has_number:
            return self.case_id(case)[:8]
        return re.search(r"\b[0-9a-f]{8}\b", self.acknowledgements(case.order)[0]["Subject"])[0]

    def case_id(self, case: Case) -> str:
        return self.ids[case.order.name]

    def order_page(self, case: Case) -> str:
        return f"/orders/{self.case_id(case)}"

    def case_page(self, case: Case) -> Page:
        return self.clerk.load(f"{self.order_page(case)}/case")

    def request_page(self, case: Case) -> str:
        return f"/requests/DE/{self.requests[case][-1]}"

    def mail_page(self, mail: Mail, case: Case | None = None) -> str:
        """Returns the path of an e-mail's page, for a clerk who may come from a case."""
        return f"/mail/{self.ids[mail.name]}" + (f"?case={self.case_id(case)}" if case else "")

    def read_request(self, request: str) -> Json:
        return self.services.ask(f"/v1/requests/DE/{request}")

    def state_after(self, case: Case, *passing: str) -> str:
        """Waits until a case's latest request is in none of these states, and returns its state."""

        def attempt() -> str | bool:
            state = self.read_request(self.requests[case][-1])["state"]
            return state not in passing and state

        return wait_for(f"{case} to leave {passing}", attempt)

    def write(self, mail: Mail) -> None:
        # An e-mail's time has whole seconds, and must come after that of the last one.
        time.sleep(max(0, int(self.last_written) + 1.01 - time.time()))
        self.last_written = time.time()
        mail.arrived_at = datetime.datetime.fromtimestamp(int(self.last_written), datetime.UTC)
        self.arrivals[mail.sequence] = mail.arrived_at
        self.deliver_again(mail)

    def deliver_again(self, mail: Mail) -> None:
        domain = mail.sender.split("@")[1]
        subject = f"{'NOTFALL' if mail.kind is Kind.EMERGENCY else 'Schreiben'} {mail}"
        if mail.link is Link.NUMBER:
            subject += f", Ihr Zeichen {self.case_number(mail.about)}"
        verdict = "pass" if mail.is_verified else "fail"
        headers = {
            "Authentication-Results": f"{MAIL_SERVER}; dmarc={verdict} header.from={domain}",
            "Received": f"from {domain} by {MAIL_SERVER}; {email.utils.format_datetime(mail.arrived_at)}",
            "From": mail.sender,
            "Message-ID": message_id(mail),
            "Subject": subject,
        }
        if mail.is_automatic:
            headers["Auto-Submitted"] = "auto-replied"
        if mail.link is Link.THREAD:
            headers["In-Reply-To"] = message_id(mail.about.order)
        elif mail.link is Link.REPLY:
            headers["In-Reply-To"] = self.acknowledgements(mail.about.order)[0]["Message-ID"]
        lines = [f"{name}: {value}" for name, value in headers.items()]
        lines += ["", f"An invented {mail.kind.name.lower()}: {mail.account}.", mail.quoted or "", ""]
        (self.services.maildir / f"new/{next(self.deliveries):06}").write_text("\n".join(lines))

    def restart(self) -> None:
        self.services.restart_desk()

    def exchange_mail(self) -> None:
        self.services.exchange_mail()

    def typed_order(self, case: Case) -> dict[str, str]:
        """Returns what a clerk types from the present version of an order, once she has chosen its authority."""
        version = case.version
        typed = {
            "officer": "not-listed",
            "reference": case.order.reference,
            "legal_basis": "Regulation (EU) 2023/1543",
            "issued_at": f"{self.arrivals[version.issued]:%Y-%m-%dT%H:%M:%S}",
            "zone": "",
            "scope.subjects": target(case, version.account),
            "scope.kinds": "phone",
            "scope.purpose": "identify",
        }
        if case.is_about_victim:
            typed |= {"offence.label": f"missing, as {version} says", "offence.code": "missing-person"}
            typed |= {"subject_role": "victim", "terms_violation": "false"}
        else:
            typed |= {"offence.label": f"sold tickets that never existed, as {version} says", "offence.code": "fraud"}
            typed |= {"subject_role": "suspect", "offence.maximum_years": "5", "terms_violation": "true"}
        if case.is_urgent:
            typed |= {"threat.victim": "child", "threat.statement": "An invented danger."}
        return typed

    def enter(self, case: Case) -> None:
        path = self.order_page(case)
        self.store_number(target(case, case.version.account))
        first = {"authority": COURTS[case.order.court], "priority": "emergency" if case.is_urgent else "routine"}
        page = self.clerk.submit(self.clerk.load(path), path, first)
        page = self.clerk.submit(page, path, self.typed_order(case))
        page = self.clerk.submit(page, "/enter", {"dual": "both", "conflict": "none", "protected": "none"})
        known = self.requests.setdefault(case, [])
        listed = self.services.ask(f"/v1/arrivals/{self.case_id(case)}/case")["requests"]
        new = {request["id"] for request in listed} - set(known)
        assert len(new) == 1, f"{case} got the requests {new}, and the page with {page}"
        known += new
        state = self.state_after(case, "received", "triage")
        assert state == "incomplete", f"{case} is {state} before its call-back"
        if not case.is_dated:
            self.clear_earlier_seeds(case)

    def clear_earlier_seeds(self, case: Case) -> None:
        """Says No to the changes of the seeds before this one, which the desk still has and the model does not."""
        own, path = case.order.name.rstrip(string.digits), f"/v1/arrivals/{self.case_id(case)}/messages"
        while earlier := [mail for mail in self.services.ask(path)["later"] if own not in mail["title"]]:
            self.press_beside("not-about-", self.case_page(case), f"/mail/{earlier[0]['id']}?case={self.case_id(case)}")

    def store_number(self, account: str) -> None:
        if account not in self.phones:
            self.phones[account] = f"{PHONE_PREFIX}{len(self.phones) % 1000:03}"
            yesterday = datetime.datetime.now(datetime.UTC) - datetime.timedelta(days=1)
            record = ["--account", account, "--residence", "DE", "--phone", self.phones[account]]
            self.services.run("backend-1", "record", "put", *record, "--at", f"{yesterday:%Y-%m-%dT%H:%M:00Z}")

    def approve(self, case: Case) -> None:
        self.state(self.clerk, case, "transcribed")
        self.state(self.colleague, case, "confirmed")
        request = [self.requests[case][-1], "--jurisdiction", "DE", "--checklist", self.checklist, "--yes"]
        state = self.state_after(case, "incomplete", "triage")
        assert state == "escalated" or not case.is_about_victim, f"{case} is {state}, and has missed the rights panel"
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

    def state(self, browser: Browser, case: Case, what: str) -> None:
        """Signs a statement. The page offers none while the approvers are at work."""
        form = wait_for(f"the button '{what}'", lambda: browser.load(self.request_page(case)).form("/state", what))
        browser.sign(browser.send(form, {"what": what}), "/decide")

    def open_by_command(self, case: Case) -> subprocess.CompletedProcess[str]:
        """Opens the records as the recipient, whose profile names the desk, and leaves them to be opened again."""
        request = [self.requests[case][-1], "--jurisdiction", "DE", "--no-acknowledgement"]
        return self.services.attempt("desk-1", "disclose", "open", *request)

    def open_with_and_without_desk(self, case: Case) -> None:
        """A command opens records that are not held back. While the desk is down, a caseworker must vouch first."""
        with_desk = self.open_by_command(case)
        self.services.kill_desk()
        without_desk = self.open_by_command(case)
        request = self.requests[case][-1]
        self.services.run("anna", "request", "state", request, "mailbox-checked", "--jurisdiction", "DE", "--yes")
        overridden = self.open_by_command(case)
        self.services.restart_desk()
        for done, opens, is_silent in [(with_desk, True, False), (without_desk, False, True), (overridden, True, True)]:
            phone = self.phones[target(case, case.version.account)]
            assert (phone in done.stdout) == opens, f"{case} should open: {opens}; {done.stderr}"
            assert ("could not ask the desk" in " ".join(done.stderr.split())) == is_silent, done.stderr

    def open_records(self, case: Case) -> None:
        if not self.has_opened_by_command:
            self.has_opened_by_command = True
            self.open_with_and_without_desk(case)
        page = self.clerk.post_multipart(f"{self.request_page(case)}/answer", [("files", "")])
        assert page.status == 200, f"the records of {case} were not opened: {page}"
        self.old_forms[case] = self.answer_form(case, f"{self.order_page(case)}/mail")

    def open_in_vain(self, case: Case) -> None:
        done = self.open_by_command(case)
        is_refused = done.returncode != 0 and "held back" in done.stderr and not done.stdout
        assert is_refused, f"the command has ignored the mail about {case}: {done}"
        self.clerk.post_multipart(f"{self.request_page(case)}/answer", [("files", "")])

    def answer_form(self, case: Case, action: str) -> Form:
        page = self.clerk.load(self.order_page(case))
        form = page.form(action)
        assert form, f"{case} cannot be answered on the page with {page}"
        return form

    def send(self, case: Case) -> None:
        self.send_answer(case, f"{self.order_page(case)}/mail")

    def open_and_send(self, case: Case) -> None:
        self.send_answer(case, "/send")

    def send_answer(self, case: Case, action: str) -> None:
        self.old_forms[case] = self.answer_form(case, action)
        page = self.clerk.send(self.old_forms[case], {})
        passphrase = re.search(PASSPHRASE, page.source)
        assert passphrase, f"the answer of {case} was not taken: {page}"
        self.passphrases.setdefault(case, []).append(passphrase[0])

    def send_in_vain(self, case: Case) -> None:
        # A form whose id was used before would be refused for that reason alone.
        page = self.clerk.send(self.old_forms[case], {"id": secrets.token_hex(32)})
        assert not re.search(PASSPHRASE, page.source), f"the desk has taken an answer for {case}"

    def give_passphrase(self, case: Case) -> None:
        self.clerk.submit(self.case_page(case), "/passphrase", {})

    def press(self, button: str, mail: Mail, shown_in: Case | None = None, **typed: str) -> None:
        """Presses a button on an e-mail's page, which must say what the model takes it to say."""
        page = self.clerk.load(self.mail_page(mail, shown_in))
        assert page.labels.get(button) == BUTTONS[button], f"{mail} has the buttons {page.labels}"
        self.clerk.press(page, button, typed)

    def answer(self, mail: Mail, content: str) -> None:
        page = self.clerk.load(self.mail_page(mail))
        buttons = [button for button in page.labels if button != "add-comment"]
        assert buttons == CONTENTS, f"{mail} must only ask its question, but has the buttons {buttons}"
        self.press(content, mail)

    def compare(self, answer: str, mail: Mail, case: Case) -> None:
        """Answers "Is it about this order?", on a page that shows all that the model's clerk has relied on."""
        page = self.case_page(case)
        order = re.search(r'(?s)id="later-order">(.*?)</p>', page.source)
        facts = [case.row.reference, *(target(case, account) for account in case.row.accounts)]
        assert order and all(fact in order[1] for fact in facts), f"{case} does not show {facts}: {page}"
        self.press_beside(answer, page, self.mail_page(mail, case))

    def press_beside(self, answer: str, page: Page, mail_page: str) -> None:
        form = page.form(mail_page)
        assert form, f"there is no question about {mail_page} on the page with {page}"
        assert form["fields"] == [["changes", "mark"]], f"the question has a default: {form}"
        [button] = [button for button in form["presses"] if button.startswith(answer)]
        self.clerk.press(page, button, {})

    def say_yes(self, mail: Mail, case: Case) -> None:
        self.compare("about-", mail, case)

    def say_no(self, mail: Mail, case: Case) -> None:
        self.compare("not-about-", mail, case)

    def ask_court(self, mail: Mail) -> None:
        comment = f"The court has said which orders {mail} means."
        page = self.clerk.press(self.clerk.load(self.mail_page(mail)), "add-comment", {"text": comment})
        assert comment in page.source, f"{mail} does not show its comment: {page}"

    def finish(self, mail: Mail) -> None:
        self.press("done", mail, **{"changes-note": "" if mail.changed else "It changes none of our orders."})

    def read(self, mail: Mail, case: Case) -> None:
        self.press("read", mail, case)

    def correct(self, mail: Mail, case: Case) -> None:
        self.change("correct", mail, case)

    def withdraw(self, mail: Mail, case: Case) -> None:
        self.change("withdraw", mail, case)
        for request in self.requests.get(case, []):
            wait_for(f"the withdrawal of {case} in the log", functools.partial(self.is_stated_withdrawn, request))

    def is_stated_withdrawn(self, request: str) -> bool:
        statements = self.read_request(request)["case"]["statements"]
        return any(statement["what"] == "withdrawn" for statement in statements)

    def change(self, action: str, mail: Mail, case: Case) -> None:
        """Changes the order in whose case an e-mail is unread, or else one that is listed, or else an answered one."""
        if case in mail.unread_in:
            self.press(action, mail, case)
        else:
            page = self.clerk.load(self.mail_page(mail))
            if line := re.search(rf'id="order-(\d+)" href="[^"]*/{self.case_id(case)}/case"', page.source):
                self.clerk.press(page, f"{action}-{line[1]}", {})
            else:
                assert not case.is_open, f"{mail} does not list {case}: {page}"
                self.clerk.press(page, f"{action}-other", {"case": self.case_number(case)})
        # The desk stops the old requests in the background if the vaults are slow, and says when it has.
        path = f"/v1/arrivals/{self.case_id(case)}/messages"
        wait_for(f"the requests of {case} to stop", lambda: not self.services.ask(path)["is_withdrawing"])

    def to_do(self) -> list[Json]:
        """Returns the rows of the clerks' list, once it does not say that a jurisdiction has failed to answer."""

        def attempt() -> Json:
            listed = self.services.ask("/v1/todo")
            return not listed["missing"] and listed

        return wait_for("a complete list", attempt)["cases"]

    def move_in(self, mail: Mail, case: Case) -> None:
        self.press("move", mail, case=self.case_number(case))

    def dismiss(self, mail: Mail, case: Case) -> None:
        self.press("dismiss", mail, case)

    def discard(self, mail: Mail) -> None:
        page = self.clerk.post(self.mail_page(mail), {"action": "discard"})
        assert page.status == 200, f"{mail} was not discarded: {page}"

    def restore(self, mail: Mail) -> None:
        self.press("restore", mail)


def target(case: Case, account: str) -> str:
    """Returns the account's name at the desk, for which one reference and one target make one order."""
    return f"{account}-{case.order.sequence}"


def message_id(mail: Mail) -> str:
    return f"<{mail}@{mail.sender.split('@')[1]}>"
