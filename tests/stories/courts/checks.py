"""Compares a real desk, and the e-mails that it has sent, with the model."""

import csv
import datetime
import functools
import re
import subprocess
from collections.abc import Iterable

import rule
from clerk import ASKED_AT_ONCE
from office import PHONE_PREFIX, Office, target
from services import Json

from model import COURTS, READING, Case, Link, Mail, Model, Place, Reading, Stage

# The task that a case must have at each stage at which it waits for a clerk.
DUTIES = {Stage.WAITING: "enter", Stage.APPROVED: "open", Stage.OPENED: "send"}
# The states that a case's present request may have.
STATES = {
    Stage.ENTERED: {"incomplete"},
    Stage.APPROVED: {"disclosed"},
    **{stage: {"delivered", "closed"} for stage in (Stage.OPENED, Stage.QUEUED, Stage.ANSWERED)},
}
# The states of a request for which nothing more can be approved or opened.
ENDED = {"withdrawn", "recalled", "delivered", "closed"}
# How the desk says how far the clerks have come with an e-mail. A finished change has a closed note instead of "no".
ANSWERS = {Reading.UNREAD: "open", Reading.CHANGE: "an open note", Reading.CLOSED: "no"}
YEARLY_COLUMN = "Number of orders to provide information"


def compare(what: str, found: object, expected: object) -> None:
    assert found == expected, f"{what}: the desk has {found}, and the model {expected}"


class Checks:
    """The checks for one seed. The desk still has the finished cases of the seeds before it."""

    def __init__(self, model: Model, office: Office, now: datetime.datetime) -> None:
        self.model, self.office, self.ask = model, office, office.services.ask
        # The cases whose pages have been checked, each with its stage at that time.
        self.seen_pages: set[tuple[Case, Stage]] = set()
        self.earlier_mails = len(office.sent())
        years = {(now - datetime.timedelta(days=1)).year, now.year}
        self.earlier_figures = {year: self.yearly_figures(year) for year in years}

    def check_all(self) -> None:
        self.check_answers()
        self.find_ids()
        for mail in self.received():
            self.check_mail(mail)
            self.check_acknowledgements(mail)
        self.check_requests()
        rows = self.office.to_do()
        for case in self.model.cases:
            self.check_tasks(case, rows)
        self.check_open_mail(rows)
        self.check_sequence(rows)
        self.check_case_pages()
        self.check_yearly_sheet()

    def received(self) -> list[Mail]:
        return [mail for mail in self.model.mails if mail.place is not Place.MAILDIR]

    def ids(self, mails: Iterable[Mail]) -> list[str]:
        return [self.office.ids[mail.name] for mail in mails]

    def case_ids(self, cases: Iterable[Case]) -> set[str]:
        return set(map(self.office.case_id, cases))

    def check_answers(self) -> None:
        """Exactly the expected answers have left, each to its court and with the number that it has last asked for."""
        office, found = self.office, []
        cases = {office.case_number(case): case for case, _ in self.model.answers}
        for sent in office.sent()[self.earlier_mails :]:
            for archive in sent.iter_attachments():
                case = cases.get(sent["Subject"].split()[-1])
                assert case, f"records have left that the model holds back: {sent['Subject']}"
                numbers = numbers_in(archive.get_content(), tuple(office.passphrases[case]))
                found.append((str(case), sent["To"], numbers))
        answers = self.model.answers
        expected = [(str(case), case.order.court, [office.phones[target(case, account)]]) for case, account in answers]
        compare("the answers", sorted(found), sorted(expected))

    def find_ids(self) -> None:
        """The desk has each e-mail once."""
        ids = self.office.ids
        items = self.ask("/v1/mail")["items"] + self.ask("/v1/arrivals")["arrivals"]
        for mail in self.received():
            if mail.is_automatic and mail.name not in ids:
                # An automatic reply is on no list, and only in the history of its case.
                history = self.ask(f"/v1/arrivals/{self.office.case_id(mail.about)}/messages")["messages"]
                items += [{"title": message["title"], "arrival": message["id"]} for message in history]
        for item in items:
            if name := re.search(r"mail-\d+-\d+", item["title"]):
                assert ids.setdefault(name[0], item["arrival"]) == item["arrival"], f"the desk has {name[0]} twice"
        for mail in self.received():
            assert mail.name in ids, f"{mail} is lost"

    def check_mail(self, mail: Mail) -> None:
        """An e-mail is where it belongs, and is as open as the model says."""
        conversation = self.ask(f"/v1/arrivals/{self.office.ids[mail.name]}/messages")
        message, answer = conversation["own"], conversation["answer"]
        if "yes" in answer:
            answer = "a closed note" if answer["yes"].get("closed_at") else "an open note"
        is_finished = mail.reading is Reading.CLOSED and mail.seen is not None
        compare(f"the reading of {mail}", answer, "a closed note" if is_finished else ANSWERS[mail.reading])
        compare(f"the cases that {mail} has changed", set(conversation["changed"]), self.case_ids(mail.changed))
        waiting = self.case_ids(mail.unread_in)
        compare(f"the cases that wait for {mail}", set(conversation["unread_in"]), waiting)
        if mail.reading is Reading.CHANGE:
            listed = [self.office.case_id(case) for case in rule.listed(mail, self.model.cases)]
            compare(f"the orders that {mail} lists", [case["id"] for case in conversation["earlier"]], listed)
        if mail.place is Place.ORDER:
            later = [other["id"] for other in conversation["later"]]
            compare(f"the later e-mails of {mail}", later, self.ids(self.model.later(mail.case)))
        elif mail.was_moved and mail.case in mail.changed and len(set(mail.changed)) > 1:
            # Done may have filed it into any of the cases that it has changed.
            assert message.get("case") in self.case_ids(mail.changed), f"{mail} is in a case that it has not changed"
            return
        else:
            compare(f"the case of {mail}", message.get("case"), mail.case and self.office.case_id(mail.case))
        compare(f"the place of {mail}", message["state"], state_of(mail))

    def check_acknowledgements(self, mail: Mail) -> None:
        """A court gets one number for its order, and no other sender learns that number."""
        subjects = [sent["Subject"] for sent in self.office.acknowledgements(mail)]
        if not mail.is_verified:
            compare(f"the acknowledgements of {mail}", subjects, [])
        elif mail.is_genuine and not mail.about and mail.sender in COURTS:
            compare(f"the number of acknowledgements of {mail}", len(subjects), 1)
        elif mail.about and not mail.is_genuine:
            number = self.office.case_number(mail.about)
            assert all(number not in subject for subject in subjects), f"{mail} was told about {mail.about}"
        elif mail.about and mail.link is not Link.NONE and mail.about.order.sender in COURTS:
            number = self.office.case_number(mail.about)
            assert all(number in subject for subject in subjects), f"{mail} got a second case number: {subjects}"

    def check_requests(self) -> None:
        """Only the latest version of an order has an open request, and that request has inherited no approval."""
        for case in self.model.cases:
            requests = [self.office.read_request(request) for request in self.office.requests.get(case, [])]
            if case.stage in STATES:
                present = requests.pop()
                assert present["state"] in STATES[case.stage], f"{case} is {case.stage.name}, not {present['state']}"
                if case.stage is Stage.ENTERED:
                    signed = present["decisions"] + present["case"]["statements"]
                    compare(f"the decisions and statements of {case}", signed, [])
            for replaced in requests:
                assert replaced["state"] in ENDED, f"a replaced or withdrawn request of {case} is {replaced['state']}"

    def check_tasks(self, case: Case, rows: list[Json]) -> None:
        """An open case has one row, with its first number, its deadline and its next step."""
        arrival = self.office.case_id(case)
        own = [row for row in rows if row.get("arrival") == arrival]
        duties = [task["duty"] for row in own for task in row["tasks"] if task.get("message") != arrival]
        needs_call = case.owes_passphrase or case.stage is Stage.QUEUED
        compare(f"whether {case} needs its passphrase", "give-passphrase" in duties, needs_call)
        is_ready = needs_call or case.stage in (Stage.APPROVED, Stage.OPENED)
        must_read = bool(self.model.unread(case) or (is_ready and self.model.later(case)))
        compare(f"whether {case} has unread mail", "read-message" in duties, must_read)
        if not case.is_open:
            compare(f"the work on the finished {case}", [duty for duty in duties if duty in DUTIES.values()], [])
            return
        compare(f"the number of rows for {case}", len(own), 1)
        compare(f"the deadline of {case}", datetime.datetime.fromisoformat(own[0]["due"]), case.due)
        compare(f"whether {case} is an emergency", own[0]["urgency"] == "emergency", case.is_emergency)
        if self.office.acknowledgements(case.order):
            compare(f"the number of {case}", own[0]["number"], self.office.case_number(case))
        if must_read:
            compare(f"the next step of {case}", duties[0], "read-message")
        elif case.stage in DUTIES:
            assert DUTIES[case.stage] in duties, f"{case} is {case.stage.name}, but its tasks are {duties}"

    def check_open_mail(self, rows: list[Json]) -> None:
        """Each open e-mail is somebody's task, and an unread order or a change is due within hours."""
        tasks = [(row.get("arrival"), task) for row in rows for task in row["tasks"]]
        unsorted = {item["arrival"] for item in self.ask("/v1/mail")["items"]}
        for mail in self.received():
            arrival = self.office.ids[mail.name]
            own = [task for row, task in tasks if row == arrival == task.get("message")]
            if mail.reading is Reading.CLOSED:
                compare(f"the reading tasks of the closed {mail}", own, [])
            elif mail.reading is Reading.CHANGE:
                deadlines = [(task["duty"], datetime.datetime.fromisoformat(task["due"])) for task in own]
                compare(f"the tasks of the change {mail}", deadlines, [("read-message", mail.arrived_at + READING)])
            elif mail.place is Place.ORDER:
                deadlines = [datetime.datetime.fromisoformat(task["due"]) for task in own]
                compare(f"the time for reading {mail}", deadlines, [mail.arrived_at + READING])
            else:
                is_task = any(task.get("message") == arrival for _, task in tasks)
                assert is_task or arrival in unsorted, f"the unread {mail} is on no list"

    def check_sequence(self, rows: list[Json]) -> None:
        """Emergencies come first, and the orders to enter follow their deadlines."""
        cases = {self.office.case_id(case): case for case in self.model.cases}
        listed = [cases.get(row.get("arrival")) for row in rows]
        for position, case in enumerate(listed):
            if case and case.is_emergency and case.is_waiting:
                above = zip(rows[:position], listed, strict=False)
                others = [row["title"] for row, other in above if not (other and other.is_emergency)]
                compare(f"the other rows above the emergency {case}", others, [])
        waiting = [case for case in listed if case and case.is_waiting and case.order.is_genuine]
        to_enter = [case for case in waiting if not (case.order.is_open or case.owes_passphrase)]
        to_enter = [case for case in to_enter if not self.model.unread(case)]
        by_urgency = sorted(to_enter, key=lambda case: (not case.is_emergency, not case.is_urgent, case.due))
        compare("the sequence of the orders to enter", list(map(str, to_enter)), list(map(str, by_urgency)))

    def check_case_pages(self) -> None:
        """A page shows the later e-mails, asks about them once the order is entered, and holds back only records."""
        for case in self.model.cases:
            is_new = case.stage in (Stage.WAITING, Stage.ENTERED, Stage.APPROVED)
            is_new &= (case, case.stage) not in self.seen_pages and not case.order.is_unread
            if not is_new or not self.model.later(case) or self.model.unread(case):
                continue
            self.seen_pages.add((case, case.stage))
            page = self.office.clerk.load(self.office.order_page(case))
            for position, mail in enumerate(self.model.later(case)):
                path = self.office.mail_page(mail, case)
                assert path in page.source, f"{case} does not show {mail}: {page}"
                is_asked = case.is_entered and position < ASKED_AT_ONCE
                compare(f"whether {case} asks about {mail}", bool(page.form(path)), is_asked)
            if case.is_entered:
                compare(f"whether {case} shows its next step", 'id="next"' in page.source, case.stage is Stage.ENTERED)

    def yearly_figures(self, year: int) -> tuple[int, int]:
        report = self.ask("/v1/yearly-reports", {"year": year, "service": "Example"})
        total = next(csv.DictReader(report["csv"].splitlines()))
        return int(total[YEARLY_COLUMN]), report["waiting"]

    def check_yearly_sheet(self) -> None:
        for year, earlier in self.earlier_figures.items():
            added = tuple(now - before for now, before in zip(self.yearly_figures(year), earlier, strict=True))
            compare(f"the counted and the waiting orders of {year}", added, self.model.yearly_figures(year))


def state_of(mail: Mail) -> str:
    """Returns the desk's word for an e-mail's place. It only suggests a match that nobody vouches for."""
    if mail.place is Place.UNREAD and not (mail.was_moved or mail.case in mail.marked):
        return "unread" if mail.is_from_court_of(mail.case) else "suggested"
    return mail.place.name.lower()


@functools.cache
def numbers_in(archive: bytes, passphrases: tuple[str, ...]) -> list[str]:
    """Opens an answer as its court does, and returns the phone numbers in its data files, which are not compressed."""
    for passphrase in passphrases:
        command = ["bsdtar", "-xOf", "-", "--passphrase", passphrase, "records-*.zip"]
        opened = subprocess.run(command, input=archive, capture_output=True)
        if opened.returncode == 0:
            return sorted(set(re.findall(re.escape(PHONE_PREFIX) + r"\d{3}", opened.stdout.decode(errors="replace"))))
    raise AssertionError("none of the case's passphrases opens its answer")
