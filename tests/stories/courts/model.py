"""What a desk must make of the courts' e-mails. The model knows nothing about the product's files or routes.

Each step of `Model` is one thing that can happen, and `Office` has a method of the same name that does it for real.
"""

from __future__ import annotations

import collections
import dataclasses
import datetime
import enum
import itertools

import rule
from clerk import Mention, Row

# The registered authorities, by their e-mail address.
COURTS = {"poststelle@sta.example.org": "staatsanwaltschaft-berlin", "poststelle@ag.example.org": "amtsgericht-potsdam"}
STRANGER = "post@stranger.example"
# The deadlines of a European production order, and the time for reading an e-mail.
ROUTINE = datetime.timedelta(days=10)
EMERGENCY = datetime.timedelta(hours=8)
READING = datetime.timedelta(hours=4)
# The times of arrival when no real desk takes part.
START, APART = datetime.datetime(2026, 1, 5, tzinfo=datetime.UTC), datetime.timedelta(seconds=5)

Kind = enum.Enum("Kind", "ORDER EMERGENCY REMINDER CORRECTION WITHDRAWAL")
# How an e-mail names its case: by our number, as a reply to the order, or as a reply to our acknowledgement.
Link = enum.Enum("Link", "NONE NUMBER THREAD REPLY")
Place = enum.Enum("Place", "MAILDIR ORDER UNSORTED UNREAD READ DISCARDED")
# How far the clerks have come with an e-mail, whatever its place.
Reading = enum.Enum("Reading", "UNREAD CHANGE CLOSED")
# The answer of a queued case is at the desk, and waits for the mail service.
Stage = enum.Enum("Stage", "WAITING ENTERED APPROVED OPENED QUEUED ANSWERED WITHDRAWN")
# The situations in which a desk can go wrong. The usual run meets them all.
Situation = enum.Enum(
    "Situation",
    """
    ANSWERED EMERGENCY_FIRST OPENING_HELD SENDING_HELD ANSWER_OVERTAKEN OLD_FORM_SENT CORRECTED_AFTER_APPROVAL
    WITHDRAWN_AFTER_ENTRY JOINED_BY_NUMBER JOINED_BY_THREAD JOINED_BY_REPLY SUGGESTED MOVED_IN RESTORED
    DELIVERED_TWICE RESTARTED_WITH_UNREAD HELD_BY_LATER_MAIL ORDER_IN_THREAD WITHDRAWN_BY_LATER_MAIL
    AUTOMATIC_REPLY_AFTER_APPROVAL NEW_ORDER_CHANGED_ANOTHER CHANGED_TWO_ORDERS CHANGED_BEFORE_ARRIVAL
    CHANGED_DESPITE_WRONG_REFERENCE CHANGED_SHARED_REFERENCE ANSWERED_FOR_VICTIM SAID_YES SAID_NO ASKED_AGAIN
    EMERGENCY_DID_NOT_WAIT EMERGENCY_OVERTAKEN HELD_BY_DEPARTMENT HELD_AFTER_DONE DONE_BEFORE_ENTRY DONE_WITH_REASON
    HELD_WITHOUT_DATE HELD_WITHOUT_DMARC HELD_BY_UNVERIFIED_CHANGE EMERGENCY_IGNORED_UNVERIFIED
    """,
)


@dataclasses.dataclass(eq=False)
class Mail:
    name: str
    kind: Kind
    sender: str
    is_verified: bool
    # The registered address of the authority in whose name it is written.
    court: str
    # The sequence number of the first e-mail that arrives after this one has been written.
    issued: int
    arrived_at: datetime.datetime | None = None
    sequence: int | None = None
    # Whether the court has really written it. A clerk finds that out by calling.
    is_genuine: bool = True
    about: Case | None = None
    link: Link = Link.NONE
    # The authority's reference in the text of an unverified e-mail.
    quoted: str | None = None
    # What its scans really say about other orders. The desk cannot read them.
    meanings: dict[Case, Kind] = dataclasses.field(default_factory=dict)
    # How its scans describe those orders, and the orders that each description really means.
    mentions: dict[Mention, list[Case]] = dataclasses.field(default_factory=dict)
    # Whether the court has told a clerk which orders it means.
    is_explained: bool = False
    # An order's reference and day of issue, and the case that it gets once it has arrived.
    reference: str = ""
    day: int = 0
    planned: Case | None = None
    # The account that an order or a correction asks for.
    account: str = ""
    place: Place = Place.MAILDIR
    reading: Reading | None = None
    # The case in which the desk must show it.
    case: Case | None = None
    # Whether it is marked as an automatic reply, such as a note of absence.
    is_automatic: bool = False
    # The further cases in which the desk must show it, and whether it has been read there.
    also_in: dict[Case, bool] = dataclasses.field(default_factory=dict)
    # Whether a clerk has moved it into a case, by its number or by being done with it.
    was_moved: bool = False
    # The cases that it is about according to a clerk, and those for which a clerk has said what it means.
    marked: set[Case] = dataclasses.field(default_factory=set)
    settled: set[Case] = dataclasses.field(default_factory=set)
    # The cases that a clerk has corrected or withdrawn because of it.
    changed: list[Case] = dataclasses.field(default_factory=list)
    # The versions of orders that a clerk has said it is not about.
    cleared: set[tuple[Case, int]] = dataclasses.field(default_factory=set)
    # The number of texts that had been entered for each case when a clerk was first done with it.
    seen: dict[Case, int] | None = None
    # The cases from which a clerk has dismissed it by mistake.
    left: set[Case] = dataclasses.field(default_factory=set)

    def __repr__(self) -> str:
        return self.name

    @property
    def is_unread(self) -> bool:
        return self.reading is Reading.UNREAD

    @property
    def is_open(self) -> bool:
        return self.reading in (Reading.UNREAD, Reading.CHANGE)

    @property
    def is_called_change(self) -> bool:
        return self.reading is Reading.CHANGE or self.seen is not None

    @property
    def has_order(self) -> bool:
        return self.is_genuine and self.kind in (Kind.ORDER, Kind.EMERGENCY)

    @property
    def unread_in(self) -> list[Case]:
        own = [self.case] if self.place is Place.UNREAD else []
        return own + [case for case, is_read in self.also_in.items() if not is_read]

    def is_from_court_of(self, case: Case) -> bool:
        return self.is_verified and self.sender == case.known_court

    def names(self, case: Case) -> bool:
        """Whether its text has the case's number, or its reference as a clerk has typed it."""
        has_number = self.about is case and self.link is Link.NUMBER
        return has_number or (case.was_entered and self.quoted == case.order.reference)

    def describe(self) -> str:
        about = f" about {self.about} (link: {self.link.name})" if self.about else ""
        about += "".join(f", {kind.name} for {case}" for case, kind in self.meanings.items())
        about += "".join(f", naming {mention}" for mention in self.mentions)
        sender = self.sender + " (unverified)" * (not self.is_verified) + " (forged)" * (not self.is_genuine)
        return f"{self.name}: {self.kind.name} {self.reference} of {sender}{about}"


@dataclasses.dataclass(eq=False)
class Case:
    order: Mail
    # The order, or the correction that has replaced it.
    version: Mail
    due: datetime.datetime | None = None
    stage: Stage = Stage.WAITING
    corrections: list[Mail] = dataclasses.field(default_factory=list)
    entered: list[Mail] = dataclasses.field(default_factory=list)
    # How many of those versions differ from the one before.
    texts: int = 0
    # Whether a version was replaced before it had been entered.
    has_skipped_version: bool = False
    # Whether a clerk has been shown the form that sends the answer, and so may still have it in a tab.
    has_old_form: bool = False
    # Whether a clerk has yet to give the court the passphrase of an answer that has left.
    owes_passphrase: bool = False

    def __repr__(self) -> str:
        return self.order.name

    @property
    def is_urgent(self) -> bool:
        return self.order.kind is Kind.EMERGENCY and self.order.sender in COURTS

    @property
    def is_emergency(self) -> bool:
        """The desk believes an unverified emergency only once a clerk has typed it."""
        return self.is_urgent and (self.order.is_verified or self.was_entered)

    @property
    def is_about_victim(self) -> bool:
        """Whether it looks for a missing person, and names no offence. That is so for half of the emergencies."""
        return self.is_urgent and self.order.sequence % 4 < 2

    @property
    def known_court(self) -> str | None:
        """The desk learns the authority of an unregistered address only when the order is typed."""
        return self.order.court if self.was_entered or self.order.sender in COURTS else None

    @property
    def has_number(self) -> bool:
        """Whether the court has an acknowledgement to quote or answer. An unregistered address may get none."""
        return self.order.is_verified and self.order.sender in COURTS and not self.order.about

    @property
    def is_open(self) -> bool:
        return self.stage not in (Stage.ANSWERED, Stage.WITHDRAWN)

    @property
    def was_entered(self) -> bool:
        return bool(self.entered)

    @property
    def is_waiting(self) -> bool:
        return self.stage is Stage.WAITING

    @property
    def is_withdrawn(self) -> bool:
        return self.stage is Stage.WITHDRAWN

    @property
    def is_entered(self) -> bool:
        return self.stage not in (Stage.WAITING, Stage.WITHDRAWN)

    @property
    def is_dated(self) -> bool:
        """Whether the first version's date of issue gets typed. Otherwise the order counts as weeks old."""
        return self.version is self.order or self.order in self.entered

    @property
    def clearance(self) -> tuple[Case, int]:
        """What a clerk's No covers: the entered order, until it is corrected."""
        return self, len(self.entered)

    @property
    def row(self) -> Row:
        accounts, days = zip(*((version.account, version.day) for version in self.entered), strict=True)
        return Row(self.order.reference, accounts, days, self.has_skipped_version)

    @property
    def time_allowed(self) -> datetime.timedelta:
        return EMERGENCY if self.is_emergency else ROUTINE


class Model:
    def __init__(self) -> None:
        self.mails: list[Mail] = []
        self.cases: list[Case] = []
        # Each answer that has left, as its case and the account whose number it has.
        self.answers: list[tuple[Case, str]] = []
        self.situations: collections.Counter[Situation] = collections.Counter()

    def unread(self, case: Case) -> list[Mail]:
        """Returns the e-mails in a case that hold its records back."""
        return [mail for mail in self.mails if case in mail.unread_in]

    def later(self, case: Case, limit: int | None = None) -> list[Mail]:
        """Returns the e-mails that a case's page shows beside the order. Above a form, those are only changes."""
        shown = (mail for mail in self.mails if rule.meets(mail, case) and (case.is_entered or not mail.is_unread))
        return list(itertools.islice(shown, limit))

    def is_held(self, case: Case) -> bool:
        return any(rule.meets(mail, case) for mail in self.mails) or bool(self.unread(case))

    def effect(self, mail: Mail, case: Case) -> str:
        """Returns the step that says truthfully what an e-mail still means for a case."""
        meaning = None if case in mail.settled else mail.meanings.get(case)
        # A correction that asks for a number which the court already has needs no second answer.
        is_news = case in mail.changed or (case, mail.account) not in self.answers
        if meaning is Kind.CORRECTION and not case.is_withdrawn and is_news:
            return "correct"
        return "withdraw" if meaning is Kind.WITHDRAWAL and case.is_open else "read"

    def yearly_figures(self, year: int) -> tuple[int, int]:
        """Returns the number of orders in a year's sheet, and the number that the sheet says it may lack."""
        cases = [case for case in self.cases if case.order.arrived_at.year == year]
        return sum(case.was_entered for case in cases), sum(case.is_open and not case.was_entered for case in cases)

    def note_holds(self) -> None:
        """Counts the hard reasons for which an entered case waits. The checks compare them after each step."""
        for case in (case for case in self.cases if case.is_open and case.is_entered):
            for mail in self.later(case):
                is_earlier = mail.sequence < case.order.sequence
                is_overtaken = is_earlier and mail.is_unread and case in mail.meanings
                self._note(Situation.EMERGENCY_OVERTAKEN, case.is_emergency and is_overtaken)
                self._note(Situation.HELD_BY_DEPARTMENT, mail.sender not in COURTS)
                self._note(Situation.HELD_WITHOUT_DMARC, mail.is_unread and not mail.is_verified)
                self._note(Situation.HELD_BY_UNVERIFIED_CHANGE, case.order.is_verified and not mail.is_verified)
                self._note(Situation.HELD_AFTER_DONE, not mail.is_open)
                self._note(Situation.HELD_WITHOUT_DATE, is_earlier and not mail.is_open and not case.is_dated)
                self._note(Situation.ASKED_AGAIN, any(case is cleared for cleared, _ in mail.cleared))

    def check_end(self) -> None:
        """Once the clerks have nothing left to do, every order has been answered, unless its court has withdrawn it."""
        lost = [mail for mail in self.mails if mail.has_order and mail.place is not Place.ORDER]
        assert not lost, f"the orders in {lost} never got a case"
        left = [mail for mail in self.mails if mail.is_open or mail.unread_in]
        assert not left, f"the clerks cannot finish {left}"
        for case in self.cases:
            assert not case.is_open, f"{case} is never answered"

    def write(self, mail: Mail) -> None:
        mail.arrived_at = mail.arrived_at or START + APART * mail.sequence
        self.mails.append(mail)

    def deliver_again(self, mail: Mail) -> None:
        self._note(Situation.DELIVERED_TWICE)

    def restart(self) -> None:
        self._note(Situation.RESTARTED_WITH_UNREAD, any(map(self.unread, self.cases)))

    def exchange_mail(self) -> None:
        for mail in self.mails:
            if mail.place is Place.MAILDIR:
                self._receive(mail)
        for case in self.cases:
            if case.stage is Stage.QUEUED and not self.is_held(case):
                skipped = [mail for mail in self.mails if mail.is_unread and rule.is_of_sender(mail, case)]
                self._note(Situation.EMERGENCY_DID_NOT_WAIT, any(not mail.cleared for mail in skipped))
                unproven = [mail for mail in skipped if not mail.is_verified and not rule.precedes(mail, case)]
                self._note(Situation.EMERGENCY_IGNORED_UNVERIFIED, any(not mail.cleared for mail in unproven))
                self._check_order_stands(case)
                case.stage, case.owes_passphrase = Stage.ANSWERED, True
                self.answers.append((case, case.version.account))
                self._note(Situation.ANSWERED)
                self._note(Situation.ANSWERED_FOR_VICTIM, case.is_about_victim)

    def enter(self, case: Case) -> None:
        case.stage = Stage.ENTERED
        case.texts += case.entered[-1:] != [case.version]
        case.entered.append(case.version)
        case.due = min(case.due, case.version.arrived_at + case.time_allowed)

    def approve(self, case: Case) -> None:
        case.stage = Stage.APPROVED
        case.has_old_form |= not self.is_held(case)

    def open_records(self, case: Case) -> None:
        case.stage, case.has_old_form = Stage.OPENED, True

    def send(self, case: Case) -> None:
        case.stage = Stage.QUEUED

    def open_and_send(self, case: Case) -> None:
        self.open_records(case)
        self.send(case)

    def give_passphrase(self, case: Case) -> None:
        case.owes_passphrase = False

    def open_in_vain(self, case: Case) -> None:
        self._note(Situation.OPENING_HELD)
        self._note(Situation.HELD_BY_LATER_MAIL, not self.unread(case))

    def send_in_vain(self, case: Case) -> None:
        """A clerk sends a form that was loaded before the latest e-mail or correction."""
        held = {Stage.APPROVED: Situation.OPENING_HELD, Stage.OPENED: Situation.SENDING_HELD}
        self._note(held.get(case.stage, Situation.OLD_FORM_SENT))

    def answer(self, mail: Mail, content: str) -> None:
        """A clerk says whether an e-mail is a new order, a change, both, or neither."""
        is_change = content in ("change", "both")
        mail.reading = Reading.CHANGE if is_change else Reading.CLOSED
        if content in ("new-order", "both") and mail.place is not Place.ORDER:
            self._note(Situation.ORDER_IN_THREAD, mail.place is Place.UNREAD)
            self._take_out(mail)
            self._start_case(mail)
        elif content == "change" and mail.place is Place.ORDER:
            self._take_out(mail)
        elif content == "neither" and mail.place not in (Place.UNREAD, Place.READ):
            self.discard(mail)
        if not is_change:
            self._end_matches(mail)

    def say_yes(self, mail: Mail, case: Case) -> None:
        """A clerk says on a case's page that an e-mail is about the order. An unread one still asks its question."""
        self._note(Situation.SAID_YES)
        if not mail.is_unread:
            mail.reading = Reading.CHANGE
        self._mark(mail, case)

    def say_no(self, mail: Mail, case: Case) -> None:
        self._note(Situation.SAID_NO)
        self._clear(mail, case)

    def ask_court(self, mail: Mail) -> None:
        mail.is_explained = True

    def finish(self, mail: Mail) -> None:
        """A clerk is done with a change."""
        self._note(Situation.DONE_WITH_REASON, not mail.changed)
        self._note(Situation.DONE_BEFORE_ENTRY, any(case.is_waiting for case in rule.listed(mail, self.cases)))
        mail.reading = Reading.CLOSED
        if mail.seen is None:
            mail.seen = {case: case.texts for case in self.cases}
        if not mail.case and mail.changed:
            self._move(mail, mail.changed[0])
        elif not mail.case:
            self.discard(mail)
        self._end_matches(mail)

    def read(self, mail: Mail, case: Case) -> None:
        self._clear(mail, case)
        mail.settled.add(case)
        self._mark_read(mail, case)

    def correct(self, mail: Mail, case: Case) -> None:
        self._note(Situation.CORRECTED_AFTER_APPROVAL, case.stage in (Stage.APPROVED, Stage.OPENED))
        # A correction gives us no more time, unless the first version has been answered.
        due = mail.arrived_at + case.time_allowed
        case.due = due if case.stage is Stage.ANSWERED else min(due, case.due)
        case.has_skipped_version |= case.version not in case.entered
        case.version = mail
        case.corrections.append(mail)
        self._stop_answer(case)
        for later in self._later_changes(case):
            later.settled.discard(case)
            self._mark(later, case)
        if mail.place is Place.ORDER:
            # A reply to the correction may already take it back.
            changes = [reply for reply in self.mails if reply is not mail and mail.case in reply.changed]
            for reply in self.unread(mail.case) + changes:
                if reply.case is not case and case not in reply.also_in and reply is not case.order:
                    self._mark(reply, case)
        self._change(mail, case, Stage.WAITING)

    def withdraw(self, mail: Mail, case: Case) -> None:
        self._note(Situation.WITHDRAWN_AFTER_ENTRY, case.was_entered)
        self._note(Situation.WITHDRAWN_BY_LATER_MAIL, case is not mail.case)
        case.owes_passphrase = False
        self._change(mail, case, Stage.WITHDRAWN)

    def move_in(self, mail: Mail, case: Case) -> None:
        self._note(Situation.MOVED_IN)
        self._move(mail, case)

    def dismiss(self, mail: Mail, case: Case) -> None:
        self._clear(mail, case)
        mail.left.add(case)
        mail.also_in.pop(case, None)
        if case is mail.case:
            mail.place, mail.case = Place.UNSORTED, None

    def discard(self, mail: Mail) -> None:
        self._take_out(mail)
        mail.place = Place.DISCARDED

    def restore(self, mail: Mail) -> None:
        self._note(Situation.RESTORED)
        mail.place, mail.reading = Place.UNSORTED, Reading.UNREAD

    def _receive(self, mail: Mail) -> None:
        mail.reading = Reading.CLOSED if mail.is_automatic else Reading.UNREAD
        if mail.link is not Link.NONE:
            has_joined = rule.is_of_sender(mail, mail.about)
            self._note(Situation[f"JOINED_BY_{mail.link.name}"] if has_joined else Situation.SUGGESTED)
            is_approved = mail.about.stage in (Stage.APPROVED, Stage.OPENED, Stage.QUEUED)
            self._note(Situation.AUTOMATIC_REPLY_AFTER_APPROVAL, mail.is_automatic and is_approved)
            # It may be about anything that the order's e-mail has said.
            matches = [mail.about, *mail.about.order.changed]
            mail.case = next((case for case in matches if mail.is_from_court_of(case)), mail.about)
            for case in matches:
                self._make_unread(mail, case)
                if mail.is_automatic:
                    self._mark_read(mail, case)
        elif mail.sender in COURTS:
            self._start_case(mail)
        else:
            mail.place = Place.UNSORTED

    def _start_case(self, mail: Mail) -> None:
        case = mail.planned or Case(order=mail, version=mail)
        case.due = mail.arrived_at + case.time_allowed
        is_behind_others = any(other.stage is Stage.WAITING and not other.is_emergency for other in self.cases)
        self._note(Situation.EMERGENCY_FIRST, case.is_emergency and is_behind_others)
        mail.place, mail.case = Place.ORDER, case
        self.cases.append(case)

    def _change(self, mail: Mail, case: Case, stage: Stage) -> None:
        mail.changed.append(case)
        mail.marked.add(case)
        mail.reading = Reading.CHANGE
        self._note(Situation.CHANGED_BEFORE_ARRIVAL, mail.sequence < case.order.sequence)
        for mention in (mention for mention, meant in mail.mentions.items() if case in meant):
            self._note(Situation.CHANGED_DESPITE_WRONG_REFERENCE, mention.reference != case.order.reference)
            self._note(Situation.CHANGED_SHARED_REFERENCE, len(mail.mentions[mention]) > 1)
        self._note(Situation.NEW_ORDER_CHANGED_ANOTHER, mail.has_order)
        self._note(Situation.CHANGED_TWO_ORDERS, len(set(mail.changed)) > 1)
        self.read(mail, case)
        case.stage = stage

    def _later_changes(self, case: Case) -> list[Mail]:
        """Returns the e-mails that have changed a case, and have arrived after its present version."""
        return [mail for mail in self.mails if case in mail.changed and mail.sequence > case.version.sequence]

    def _check_order_stands(self, case: Case) -> None:
        """Checks the rule itself against the scans: no true statement lets the answer to a changed order leave."""
        is_latest = case.version is case.order or not self._later_changes(case)
        assert is_latest, f"{case} is answered as {case.version} has it, which was replaced"
        for mail in self.mails:
            is_believed = mail.is_verified or mail.is_called_change
            is_of_sender = is_believed and mail.sender in (case.order.sender, case.order.court)
            # A court without DMARC is believed as far as its order was. A forger must not stall an emergency.
            is_like_order = mail.sender == case.order.sender and not case.order.is_verified
            is_like_order &= not case.is_urgent or mail.quoted == case.order.reference
            is_reply = mail.about is case and mail.link is not Link.NONE
            # A clerk who has dismissed the e-mail from this case has said something false.
            if (is_of_sender or is_like_order or is_reply) and case not in mail.left:
                assert self.effect(mail, case) == "read", f"{case} is answered, although {mail} has changed it"

    def _clear(self, mail: Mail, case: Case) -> None:
        if case.is_entered:
            mail.cleared.add(case.clearance)

    def _end_matches(self, mail: Mail) -> None:
        """A closed e-mail stays unread only in the cases that it is about according to a clerk."""
        mail.also_in = {case: is_read for case, is_read in mail.also_in.items() if is_read or case in mail.marked}
        if mail.place is Place.UNREAD and mail.case not in mail.marked:
            mail.place = Place.READ

    def _mark(self, mail: Mail, case: Case) -> None:
        mail.marked.add(case)
        self._make_unread(mail, case)

    def _mark_read(self, mail: Mail, case: Case) -> None:
        if case is mail.case:
            mail.place = Place.READ
        else:
            mail.also_in[case] = True

    def _move(self, mail: Mail, case: Case) -> None:
        self._take_out(mail)
        is_read = mail.also_in.pop(case, False)
        mail.place, mail.case, mail.was_moved = Place.READ, case, True
        if not is_read:
            self._make_unread(mail, case)

    def _make_unread(self, mail: Mail, case: Case) -> None:
        if case is mail.case:
            mail.place = Place.UNREAD
        else:
            mail.also_in[case] = False
        if not mail.is_automatic:
            self._stop_answer(case)

    def _stop_answer(self, case: Case) -> None:
        if case.stage is Stage.QUEUED:
            self._note(Situation.ANSWER_OVERTAKEN)
            case.stage = Stage.OPENED

    def _take_out(self, mail: Mail) -> None:
        if mail.place is Place.ORDER:
            self.cases.remove(mail.case)
        elif mail.case in mail.unread_in:
            mail.also_in[mail.case] = False
        mail.place, mail.case = Place.UNSORTED, None

    def _note(self, situation: Situation, has_happened: bool = True) -> None:
        if has_happened:
            self.situations[situation] += 1
