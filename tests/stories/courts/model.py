"""What a desk must make of the courts' e-mails. The model knows nothing about the product's files or routes.

Each method of `Model` is one thing that can happen, and `Office` has a method of the same name that does it for real.
"""

import collections
import dataclasses
import datetime
import enum

import rule
from clerk import Mention, Row

# The registered authorities, by their e-mail address.
COURTS = {"poststelle@sta.example.org": "staatsanwaltschaft-berlin", "poststelle@ag.example.org": "amtsgericht-potsdam"}
STRANGER = "post@stranger.example"
# The deadlines of a European production order.
ROUTINE = datetime.timedelta(days=10)
EMERGENCY = datetime.timedelta(hours=8)
# The times of arrival when no real desk takes part.
START, APART = datetime.datetime(2026, 1, 5, tzinfo=datetime.UTC), datetime.timedelta(seconds=5)

Kind = enum.Enum("Kind", "ORDER EMERGENCY REMINDER CORRECTION WITHDRAWAL")
# How an e-mail names its case: by our number, as a reply to the order, or as a reply to our acknowledgement.
Link = enum.Enum("Link", "NONE NUMBER THREAD REPLY")
Place = enum.Enum("Place", "MAILDIR ORDER UNSORTED SUGGESTED UNREAD READ DISCARDED")
# The answer of a queued case is at the desk, and waits for the mail service.
Stage = enum.Enum("Stage", "WAITING ENTERED APPROVED OPENED QUEUED ANSWERED WITHDRAWN")
# The situations in which a desk can go wrong. A run goes on until it has met them all.
Situation = enum.Enum("Situation", """
    ANSWERED EMERGENCY_FIRST OPENING_HELD SENDING_HELD ANSWER_OVERTAKEN OLD_FORM_SENT CORRECTED_AFTER_APPROVAL
    WITHDRAWN_AFTER_ENTRY JOINED_BY_NUMBER JOINED_BY_THREAD JOINED_BY_REPLY SUGGESTED MOVED_IN RESTORED
    DELIVERED_TWICE RESTARTED_WITH_UNREAD HELD_BY_LATER_MAIL CALLED_NEW_ORDER WITHDRAWN_BY_LATER_MAIL
    EMERGENCY_DID_NOT_WAIT AUTOMATIC_REPLY_AFTER_APPROVAL SEVERAL_CASES_LISTED
    HELD_AFTER_OTHER_STATEMENT HELD_BY_ENTERED_ORDER NEW_ORDER_CHANGED_ANOTHER CHANGED_TWO_ORDERS
    ANSWERED_IN_FORM HELD_BY_EARLIER_MAIL CHANGED_BEFORE_ARRIVAL CHANGED_DESPITE_WRONG_REFERENCE CHANGED_SHARED_REFERENCE
    UNTYPED_AT_MARKING UNTYPED_AT_OLD_STATEMENT HELD_BY_CLOSED_NOTE NAMED_BY_CLOSED_NOTE PASSED_CLOSED_NOTE
    EMERGENCY_NAMED_BY_NOTE EXPLAINED GIVEN_UP ANSWERED_FOR_VICTIM
""")


@dataclasses.dataclass
class Note:
    """What a clerk has written after a Yes."""

    mentions: list[Mention]
    # Every reference that has been written into it, and the number of times that it has been written to.
    references: list[str | None]
    revision: int = 1
    # The sequence number of the first e-mail that arrives after the note is closed.
    closed_before: int | None = None

    @property
    def is_open(self) -> bool:
        return self.closed_before is None


@dataclasses.dataclass(eq=False)
class Mail:
    name: str
    kind: Kind
    sender: str
    is_verified: bool
    arrived_at: datetime.datetime | None = None
    sequence: int | None = None
    # Whether the court of `about` has really written it. A clerk finds that out by calling.
    is_genuine: bool = True
    about: "Case | None" = None
    link: Link = Link.NONE
    # What its scans really say about earlier orders. The desk cannot read them.
    meanings: "dict[Case, Kind]" = dataclasses.field(default_factory=dict)
    # How its scans describe those orders, and the orders that each description really means.
    mentions: "dict[Mention, list[Case]]" = dataclasses.field(default_factory=dict)
    # An order's reference and day of issue, and the case that it gets once it has arrived.
    reference: str = ""
    day: int = 0
    planned: "Case | None" = None
    # The account that an order or a correction asks for.
    account: str = ""
    place: Place = Place.MAILDIR
    # The case in which the desk must show it.
    case: "Case | None" = None
    # Whether it is marked as an automatic reply, such as a note of absence.
    is_automatic: bool = False
    was_moved: bool = False
    # The further cases in which the desk must show it, and whether it has been read there.
    also_in: "dict[Case, bool]" = dataclasses.field(default_factory=dict)
    # The cases for which a clerk has said whether it changes them, and those for which a clerk has said how.
    compared: "set[Case]" = dataclasses.field(default_factory=set)
    settled: "set[Case]" = dataclasses.field(default_factory=set)
    # The cases that a clerk has corrected or withdrawn because of it.
    changed: "list[Case]" = dataclasses.field(default_factory=list)
    # What the list showed of those cases, if they had been entered.
    found: list[Row] = dataclasses.field(default_factory=list)
    # The answer to "Does this e-mail change or withdraw any order?", and the cases that are cleared of the note.
    is_answered_no: bool = False
    note: Note | None = None
    cleared: "set[tuple[Case, Mail, int]]" = dataclasses.field(default_factory=set)
    # Whether a clerk has said that it changes none of the answered cases.
    is_confirmed: bool = False
    # The cases out of which a clerk has taken it.
    left: "set[Case]" = dataclasses.field(default_factory=set)

    def __str__(self):
        return self.name

    @property
    def may_change_order(self) -> bool:
        return self.was_moved or not self.is_automatic

    @property
    def has_order(self) -> bool:
        return self.is_genuine and self.kind in (Kind.ORDER, Kind.EMERGENCY)

    @property
    def was_entered(self) -> bool:
        return self.place is Place.ORDER and self.case.was_entered

    @property
    def unread_in(self) -> "list[Case]":
        own = [self.case] if self.place in (Place.UNREAD, Place.SUGGESTED) else []
        return own + [case for case, is_read in self.also_in.items() if not is_read]

    @property
    def is_asked(self) -> bool:
        """Whether a clerk must say if it changes any order."""
        return self.is_verified and self.sender in COURTS and self.may_change_order and self.place is not Place.MAILDIR

    @property
    def awaits_answer(self) -> bool:
        return not self.is_answered_no and not self.note and self.is_asked

    def is_in(self, case: "Case") -> bool:
        return case is self.case or case in self.also_in

    def quotes_number_of(self, case: "Case") -> bool:
        return self.link is Link.NUMBER and self.about is case

    def describe(self):
        about = f" about {self.about} (link: {self.link.name})" if self.about else ""
        about += "".join(f", {kind.name} for {case}" for case, kind in self.meanings.items())
        about += "".join(f", naming {mention}" for mention in self.mentions)
        return f"{self.name}: {self.kind.name} {self.reference} of {self.sender}{'' if self.is_verified else ' (unverified)'}{about}"


@dataclasses.dataclass(eq=False)
class Case:
    order: Mail
    # The order, or the correction that has replaced it.
    version: Mail
    due: datetime.datetime | None = None
    stage: Stage = Stage.WAITING
    entered: list[Mail] = dataclasses.field(default_factory=list)
    # Whether a clerk has been shown the form that sends the answer, and so may still have it in a tab.
    has_old_form: bool = False

    def __repr__(self):
        return self.order.name

    @property
    def is_emergency(self):
        return self.order.kind is Kind.EMERGENCY and self.order.is_verified

    @property
    def is_about_victim(self) -> bool:
        """Whether it looks for a missing person, and names no offence. That is so for half of the emergencies."""
        return self.is_emergency and self.order.sequence % 4 < 2

    @property
    def is_open(self):
        return self.stage not in (Stage.ANSWERED, Stage.WITHDRAWN)

    @property
    def was_entered(self) -> bool:
        return bool(self.entered)

    @property
    def is_withdrawn(self) -> bool:
        return self.stage is Stage.WITHDRAWN

    @property
    def is_entered(self) -> bool:
        return self.stage not in (Stage.WAITING, Stage.WITHDRAWN)

    @property
    def row(self) -> Row:
        return Row(self.order.reference, tuple(it.account for it in self.entered), tuple(it.day for it in self.entered))

    @property
    def time_allowed(self):
        return EMERGENCY if self.is_emergency else ROUTINE


class Model:
    def __init__(self):
        self.mails = []
        self.cases = []
        # Each answer that has left, as its case and the account whose number it has.
        self.answers = []
        self.situations = collections.Counter()

    def unread(self, case):
        """Returns the e-mails in a case that hold its records back."""
        return [mail for mail in self.mails if case in mail.unread_in and mail.may_change_order]

    def later(self, case: Case) -> list[Mail]:
        """Returns the court's e-mails outside an entered case, whose scans could be about it."""
        return [mail for mail in self.mails if case.is_entered and rule.is_pending(mail, case)]

    def effect(self, mail: Mail, case: Case) -> str:
        """Returns the step that says truthfully what an e-mail still means for a case."""
        meaning = None if case in mail.settled else mail.meanings.get(case)
        # A correction that asks for a number which the court already has needs no second answer.
        if meaning is Kind.CORRECTION and case.stage is not Stage.WITHDRAWN and (case in mail.changed or (case, mail.account) not in self.answers):
            return "correct"
        return "withdraw" if meaning is Kind.WITHDRAWAL and case.is_open else "read"

    def waits_for_later(self, case: Case) -> bool:
        return case.is_entered and any(rule.holds(mail, case) for mail in self.mails)

    def is_held(self, case: Case) -> bool:
        return self.waits_for_later(case) or bool(self.unread(case))

    def yearly_figures(self, year):
        """Returns the number of orders in a year's sheet, and the number that the sheet says it may lack."""
        cases = [case for case in self.cases if case.order.arrived_at.year == year]
        return sum(case.was_entered for case in cases), sum(case.is_open and not case.was_entered for case in cases)

    def note_holds(self) -> None:
        """Counts the hard reasons for which an entered case waits. The checks compare them after each step."""
        for case in (case for case in self.cases if case.is_open):
            for mail in (mail for mail in self.later(case) if rule.holds(mail, case)):
                self._note(Situation.HELD_AFTER_OTHER_STATEMENT, bool(mail.settled))
                self._note(Situation.HELD_BY_ENTERED_ORDER, mail.was_entered)
                self._note(Situation.HELD_BY_EARLIER_MAIL, not mail.note and mail.sequence < case.order.sequence)
                self._note(Situation.HELD_BY_CLOSED_NOTE, bool(mail.note) and not mail.note.is_open)
                self._note(Situation.NAMED_BY_CLOSED_NOTE, self._is_closed_before(mail, case))
                self._note(Situation.EMERGENCY_NAMED_BY_NOTE, bool(mail.note) and case.is_emergency)

    def check_end(self) -> None:
        """Once the clerks have nothing left to do, every order has been answered, unless its court has withdrawn it."""
        lost = [str(mail) for mail in self.mails if mail.has_order and mail.place is not Place.ORDER]
        assert not lost, f"the orders in {lost} never got a case"
        for case in (case for case in self.cases if case.order.has_order and case.stage is not Stage.ANSWERED):
            assert case.is_withdrawn, f"{case} is never answered"

    def write(self, mail):
        mail.sequence = len(self.mails)
        mail.arrived_at = mail.arrived_at or START + APART * mail.sequence
        self.mails.append(mail)

    def deliver_again(self, mail):
        self._note(Situation.DELIVERED_TWICE)

    def restart(self):
        self._note(Situation.RESTARTED_WITH_UNREAD, any(map(self.unread, self.cases)))

    def exchange_mail(self):
        for mail in self.mails:
            if mail.place is Place.MAILDIR:
                self._receive(mail)
        for case in self.cases:
            if case.stage is Stage.QUEUED and not self.is_held(case):
                self._note(Situation.EMERGENCY_DID_NOT_WAIT, bool(self.later(case)))
                self._note(Situation.PASSED_CLOSED_NOTE, any(self._is_closed_before(mail, case) for mail in self.mails))
                self._check_order_stands(case)
                case.stage = Stage.ANSWERED
                self.answers.append((case, case.version.account))
                self._note(Situation.ANSWERED)
                self._note(Situation.ANSWERED_FOR_VICTIM, case.is_about_victim)

    def enter(self, case):
        for mail in self.mails:
            if not case.was_entered and not mail.is_in(case):
                mail.compared.discard(case)
        case.stage = Stage.ENTERED
        case.entered.append(case.version)

    def enter_and_answer(self, case: Case, mentions: list[Mention]) -> None:
        self._note(Situation.ANSWERED_IN_FORM)
        self.answer(case.order, mentions)
        self.enter(case)

    def approve(self, case):
        case.stage = Stage.APPROVED
        case.has_old_form |= not self.is_held(case)

    def open_records(self, case):
        case.stage, case.has_old_form = Stage.OPENED, True

    def send(self, case):
        case.stage = Stage.QUEUED

    def open_and_send(self, case):
        self.open_records(case)
        self.send(case)

    def open_in_vain(self, case):
        self._note(Situation.OPENING_HELD)
        self._note(Situation.HELD_BY_LATER_MAIL, not self.unread(case))

    def send_in_vain(self, case):
        """A clerk sends a form that was loaded before the latest e-mail or correction."""
        held = {Stage.APPROVED: Situation.OPENING_HELD, Stage.OPENED: Situation.SENDING_HELD}
        self._note(held.get(case.stage, Situation.OLD_FORM_SENT))

    def answer(self, mail: Mail, mentions: list[Mention]) -> None:
        """A clerk answers No, or answers Yes and writes down how the scans describe the orders."""
        mail.is_answered_no = mail.is_confirmed = not mentions
        if mentions:
            mail.note = Note(mentions, [mention.reference for mention in mentions])
        else:
            mail.also_in = {case: is_read for case, is_read in mail.also_in.items() if is_read or case in mail.compared}

    def explain(self, mail: Mail, mentions: list[Mention]) -> None:
        """A clerk asks the court which orders it means, and closes the note with the reply."""
        self._note(Situation.EXPLAINED)
        mail.note.mentions, mail.is_confirmed = mentions, False
        mail.note.references += [mention.reference for mention in mentions]
        mail.note.revision += 1
        self.close_note(mail)

    def close_note(self, mail: Mail) -> None:
        mail.note.closed_before = len(self.mails)

    def give_up(self, mail: Mail) -> None:
        self._note(Situation.GIVEN_UP)
        mail.note.mentions = []
        self.close_note(mail)

    def mark(self, mail: Mail, held: list[Case], changed: list[Case]) -> None:
        """A clerk marks the cases that a note may be about, and clears the other entered ones."""
        self._note(Situation.SEVERAL_CASES_LISTED, 0 < len(changed) < len(held))
        self._note(Situation.UNTYPED_AT_MARKING, any(not case.was_entered and case in mail.meanings for case in held))
        for case in held:
            self._clear(mail, case)
        self._mark(mail, changed)

    def compare(self, mail: Mail, shown: list[Case], changed: list[Case]) -> None:
        """A console of release 1.4.0 marks the cases that an e-mail changes, and says that it changes none of the others."""
        self._note(Situation.UNTYPED_AT_OLD_STATEMENT, any(self.effect(mail, case) != "read" for case in shown if case not in changed))
        mail.compared.update(shown)
        self._mark(mail, changed)

    def _mark(self, mail: Mail, changed: list[Case]) -> None:
        mail.is_confirmed = True
        mail.compared.update(changed)
        for case in changed:
            self._make_unread(mail, case)

    def _make_unread(self, mail: Mail, case: Case) -> None:
        if case is mail.case:
            mail.place = Place.UNREAD
        else:
            mail.also_in[case] = False
        self._stop_answer(case)

    def _later_changes(self, case: Case) -> list[Mail]:
        """Returns the e-mails that have changed a case, and have arrived after its present version."""
        return [mail for mail in self.mails if case in mail.changed and mail.sequence > case.version.sequence]

    def read(self, mail: Mail, case: Case) -> None:
        self._clear(mail, case)
        mail.compared.add(case)
        mail.settled.add(case)
        if case is mail.case:
            mail.place = Place.READ
        else:
            mail.also_in[case] = True

    def correct(self, mail: Mail, case: Case) -> None:
        self._note(Situation.CORRECTED_AFTER_APPROVAL, case.stage in (Stage.APPROVED, Stage.OPENED))
        # A correction gives us no more time, unless the first version has been answered.
        due = mail.arrived_at + case.time_allowed
        case.due = due if case.stage is Stage.ANSWERED else min(due, case.due)
        case.version = mail
        for later in self._later_changes(case):
            later.settled.discard(case)
            self._make_unread(later, case)
        changes = [reply for reply in self.mails if reply is not mail and mail.case in reply.changed]
        for reply in self.unread(mail.case) + changes if mail.place is Place.ORDER else []:
            if reply.case is not case:
                reply.also_in.setdefault(case, False)
        self._change(mail, case, Stage.WAITING)

    def withdraw(self, mail: Mail, case: Case) -> None:
        self._note(Situation.WITHDRAWN_AFTER_ENTRY, case.was_entered)
        self._note(Situation.WITHDRAWN_BY_LATER_MAIL, case is not mail.case)
        self._change(mail, case, Stage.WITHDRAWN)

    def call_new_order(self, mail: Mail) -> None:
        self._note(Situation.CALLED_NEW_ORDER)
        self._take_out(mail)
        self._start_case(mail)

    def move_in(self, mail: Mail, case: Case) -> None:
        self._note(Situation.MOVED_IN)
        self._take_out(mail)
        mail.was_moved = True
        if mail.also_in.pop(case, False):
            mail.place, mail.case = Place.READ, case
        else:
            self._attach(mail, case, Place.UNREAD)

    def move_out(self, mail: Mail, case: Case) -> None:
        self._clear(mail, case)
        mail.left.add(case)
        mail.compared.add(case)
        mail.also_in.pop(case, None)
        if case is mail.case:
            mail.place, mail.case = Place.UNSORTED, None

    def discard(self, mail):
        self._take_out(mail)
        mail.place = Place.DISCARDED

    def restore(self, mail):
        self._note(Situation.RESTORED)
        mail.place = Place.UNSORTED

    def _receive(self, mail):
        if mail.link is not Link.NONE:
            has_joined = mail.is_verified and mail.sender == mail.about.order.sender
            self._note(Situation[f"JOINED_BY_{mail.link.name}"] if has_joined else Situation.SUGGESTED)
            self._attach(mail, mail.about, Place.UNREAD if has_joined else Place.SUGGESTED)
            # It may be about anything that the order's e-mail has said.
            for case in dict.fromkeys(mail.about.order.changed):
                mail.also_in[case] = False
                if mail.may_change_order:
                    self._stop_answer(case)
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
        mail.found += [case.row] * case.was_entered
        self._note(Situation.CHANGED_BEFORE_ARRIVAL, mail.sequence < case.order.sequence)
        for mention in (mention for mention, meant in mail.mentions.items() if case in meant):
            self._note(Situation.CHANGED_DESPITE_WRONG_REFERENCE, mention.reference != case.order.reference)
            self._note(Situation.CHANGED_SHARED_REFERENCE, len(mail.mentions[mention]) > 1)
        self._note(Situation.NEW_ORDER_CHANGED_ANOTHER, mail.has_order)
        self._note(Situation.CHANGED_TWO_ORDERS, len(set(mail.changed)) > 1)
        self.read(mail, case)
        case.stage = stage

    def _check_order_stands(self, case: Case) -> None:
        """Checks the rules themselves against the scans: no true statement lets the answer to a changed order leave."""
        assert case.version is case.order or not self._later_changes(case), f"{case} is answered as {case.version} has it, which was replaced"
        for mail in self.mails:
            is_in_note = mail.note and case.order.reference in mail.note.references
            is_recognisable = (mail.is_verified and not case.is_emergency) or is_in_note or (mail.about is case and mail.link is not Link.NONE)
            # A clerk who has dismissed the e-mail from this case has said something false.
            if is_recognisable and case not in mail.left:
                assert self.effect(mail, case) == "read", f"{case} is answered, although {mail} has changed it"

    def _clear(self, mail: Mail, case: Case) -> None:
        if mail.note and case.is_entered:
            mail.cleared.add(rule.clearance(mail, case))

    def _is_closed_before(self, mail: Mail, case: Case) -> bool:
        return bool(mail.note) and not mail.note.is_open and mail.note.closed_before <= case.order.sequence and rule.lists(mail, case)

    def _attach(self, mail, case, place):
        mail.place, mail.case = place, case
        self._note(Situation.AUTOMATIC_REPLY_AFTER_APPROVAL, not mail.may_change_order and case.stage in (Stage.APPROVED, Stage.OPENED, Stage.QUEUED))
        if mail.may_change_order:
            self._stop_answer(case)

    def _stop_answer(self, case: Case) -> None:
        if case.stage is Stage.QUEUED:
            self._note(Situation.ANSWER_OVERTAKEN)
            case.stage = Stage.OPENED

    def _take_out(self, mail):
        if mail.place is Place.ORDER:
            self.cases.remove(mail.case)
        elif mail.case in mail.unread_in and mail.may_change_order and not mail.is_answered_no:
            mail.also_in[mail.case] = False
        mail.case = None

    def _note(self, situation, has_happened=True):
        if has_happened:
            self.situations[situation] += 1
