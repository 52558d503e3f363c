"""What a desk must make of the courts' e-mails. The model knows nothing about the product's files or routes.

Each method of `Model` is one thing that can happen, and `Office` has a method of the same name that does it for real.
"""

import collections
import dataclasses
import datetime
import enum

# The registered authorities, by their e-mail address.
COURTS = {"poststelle@sta.example.org": "staatsanwaltschaft-berlin", "poststelle@ag.example.org": "amtsgericht-potsdam"}
STRANGER = "post@stranger.example"
# The deadlines of a European production order.
ROUTINE = datetime.timedelta(days=10)
EMERGENCY = datetime.timedelta(hours=8)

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
    EMERGENCY_DID_NOT_WAIT AUTOMATIC_REPLY_AFTER_APPROVAL
""")


@dataclasses.dataclass(eq=False)
class Mail:
    name: str
    kind: Kind
    sender: str
    is_verified: bool
    arrived_at: datetime.datetime
    # Whether the court of `about` has really written it. A clerk finds that out by calling.
    is_genuine: bool = True
    about: "Case | None" = None
    link: Link = Link.NONE
    # The account that an order or a correction asks for.
    account: str = ""
    place: Place = Place.MAILDIR
    # The case in which the desk must show it.
    case: "Case | None" = None
    # Whether it is marked as an automatic reply, such as a note of absence.
    is_automatic: bool = False
    was_moved: bool = False
    is_called_new_order: bool = False
    # The cases out of which a clerk has taken it.
    left: "set[Case]" = dataclasses.field(default_factory=set)

    def __str__(self):
        return self.name

    @property
    def may_change_order(self) -> bool:
        return self.was_moved or not self.is_automatic

    @property
    def is_unexplained(self) -> bool:
        """Whether no clerk has said what it is."""
        if self.place is Place.ORDER:
            return self.case.is_open and not self.case.was_entered and not self.is_called_new_order
        return self.place in (Place.UNSORTED, Place.SUGGESTED, Place.UNREAD)

    def describe(self):
        about = f" about {self.about} (link: {self.link.name})" if self.about else ""
        return f"{self.name}: {self.kind.name} of {self.sender}{'' if self.is_verified else ' (unverified)'}{about}"


@dataclasses.dataclass(eq=False)
class Case:
    order: Mail
    # The order, or the correction that has replaced it.
    version: Mail
    due: datetime.datetime
    stage: Stage = Stage.WAITING
    was_entered: bool = False
    # Whether a clerk has been shown the form that sends the answer, and so may still have it in a tab.
    has_old_form: bool = False

    def __str__(self):
        return self.order.name

    @property
    def is_emergency(self):
        return self.order.kind is Kind.EMERGENCY and self.order.is_verified

    @property
    def is_open(self):
        return self.stage not in (Stage.ANSWERED, Stage.WITHDRAWN)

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
        return [mail for mail in self.mails if mail.case is case and mail.place in (Place.UNREAD, Place.SUGGESTED) and mail.may_change_order]

    def later(self, case: Case) -> list[Mail]:
        """Returns the court's e-mails outside an entered case, whose scans could be about it."""
        if case.stage in (Stage.WAITING, Stage.WITHDRAWN):
            return []
        from_court = (mail for mail in self.mails if mail.is_verified and mail.sender == case.order.sender and mail.may_change_order)
        return [
            mail for mail in from_court
            if mail.arrived_at > case.order.arrived_at and mail.is_unexplained and mail.case is not case and case not in mail.left
        ]

    def waits_for_later(self, case: Case) -> bool:
        return bool(self.later(case)) and not case.is_emergency

    def is_held(self, case: Case) -> bool:
        return bool(self.unread(case)) or self.waits_for_later(case)

    def yearly_figures(self, year):
        """Returns the number of orders in a year's sheet, and the number that the sheet says it may lack."""
        cases = [case for case in self.cases if case.order.arrived_at.year == year]
        return sum(case.was_entered for case in cases), sum(case.is_open and not case.was_entered for case in cases)

    def write(self, mail):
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
                case.stage = Stage.ANSWERED
                self.answers.append((case, case.version.account))
                self._note(Situation.ANSWERED)

    def enter(self, case):
        case.stage, case.was_entered = Stage.ENTERED, True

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

    def read(self, mail):
        mail.place = Place.READ

    def correct(self, mail):
        case = mail.case
        self._note(Situation.CORRECTED_AFTER_APPROVAL, case.stage in (Stage.APPROVED, Stage.OPENED))
        # A correction gives us no more time, unless the first version has been answered.
        if case.stage is Stage.ANSWERED:
            case.due = mail.arrived_at + case.time_allowed
        mail.place, case.version, case.stage = Place.READ, mail, Stage.WAITING

    def withdraw(self, mail):
        self._note(Situation.WITHDRAWN_AFTER_ENTRY, mail.case.was_entered)
        mail.place, mail.case.stage = Place.READ, Stage.WITHDRAWN

    def call_new_order(self, mail: Mail, case: Case) -> None:
        self._note(Situation.CALLED_NEW_ORDER)
        mail.is_called_new_order = True

    def file_later(self, mail: Mail, treatment: str) -> None:
        """A clerk opens a later e-mail from the page of the case that it is about, and says what it means."""
        self._note(Situation.WITHDRAWN_BY_LATER_MAIL, treatment == "withdraw")
        self._take_out(mail)
        mail.case, mail.was_moved = mail.about, True
        getattr(self, treatment)(mail)

    def move_in(self, mail):
        self._note(Situation.MOVED_IN)
        self._take_out(mail)
        mail.was_moved = True
        self._attach(mail, mail.about, Place.UNREAD)

    def move_out(self, mail):
        mail.left.add(mail.case)
        self._take_out(mail)
        mail.place = Place.UNSORTED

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
        elif mail.sender in COURTS:
            case = Case(order=mail, version=mail, due=mail.arrived_at)
            case.due += case.time_allowed
            is_behind_others = any(other.stage is Stage.WAITING and not other.is_emergency for other in self.cases)
            self._note(Situation.EMERGENCY_FIRST, case.is_emergency and is_behind_others)
            mail.place, mail.case = Place.ORDER, case
            self.cases.append(case)
        else:
            mail.place = Place.UNSORTED

    def _attach(self, mail, case, place):
        mail.place, mail.case = place, case
        self._note(Situation.AUTOMATIC_REPLY_AFTER_APPROVAL, not mail.may_change_order and case.stage in (Stage.APPROVED, Stage.OPENED, Stage.QUEUED))
        if case.stage is Stage.QUEUED and mail.may_change_order:
            self._note(Situation.ANSWER_OVERTAKEN)
            case.stage = Stage.OPENED

    def _take_out(self, mail):
        if mail.place is Place.ORDER:
            self.cases.remove(mail.case)
        mail.case = None

    def _note(self, situation, has_happened=True):
        if has_happened:
            self.situations[situation] += 1
