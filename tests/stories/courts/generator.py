"""Invents what the courts, the strangers and the clerks do next. It looks only at the model, so a seed always gives the same steps."""

import datetime
import random

from model import COURTS, STRANGER, Kind, Link, Mail, Place, Stage

ORDERS = 4
OTHER_MAILS = 14
MINUTES_APART = 15
LATER_MAILS_WITH_BUTTONS = 3
# How likely an e-mail about a case is, by the case's stage. Most come when records are about to leave.
FOLLOW_UP_WEIGHTS = {
    Stage.WAITING: 0.5, Stage.ENTERED: 1, Stage.APPROVED: 4, Stage.OPENED: 4, Stage.QUEUED: 8, Stage.ANSWERED: 0.3, Stage.WITHDRAWN: 0.1,
}
NEXT_STEPS = {Stage.WAITING: ["enter"], Stage.ENTERED: ["approve"], Stage.APPROVED: ["open_records", "open_and_send"], Stage.OPENED: ["send"]}


class Generator:
    def __init__(self, seed, model, now):
        self.seed, self.model, self.random = seed, model, random.Random(seed)
        self.first_arrival = now - datetime.timedelta(minutes=MINUTES_APART * (ORDERS + OTHER_MAILS))
        self.orders_left, self.others_left = ORDERS, OTHER_MAILS

    def steps(self):
        """Yields each step as a method's name and its arguments, until all e-mails are written and no work remains."""
        while needed := [*self.writing(), *self.mail_service(), *self.casework(), *self.sorting()]:
            name, *arguments = self.pick(needed + list(self.mishaps()))
            if name == "write":
                invent, *details = arguments
                arguments = [invent(*details)]
            yield name, arguments

    def pick(self, choices):
        """Returns one of these choices, each of which comes after its weight."""
        weights, values = zip(*choices)
        return self.random.choices(values, weights)[0]

    def pick_evenly(self, values):
        return self.pick([(1, value) for value in values])

    def real_cases(self):
        return [case for case in self.model.cases if case.order.is_genuine and case.order.about is None]

    def is_held_back(self, case):
        return case.stage in (Stage.APPROVED, Stage.OPENED) and self.model.is_held(case)

    def writing(self):
        if self.orders_left:
            yield 4, ("write", self.order)
        if self.others_left:
            yield 0.4, ("write", self.junk)
            for case in self.real_cases():
                yield FOLLOW_UP_WEIGHTS[case.stage], ("write", self.follow_up, case)

    def mail_service(self):
        if any(mail.place is Place.MAILDIR for mail in self.model.mails):
            yield 10, ("exchange_mail",)
        elif any(case.stage is Stage.QUEUED and not self.model.is_held(case) for case in self.model.cases):
            yield 5, ("exchange_mail",)

    def casework(self):
        for case in self.real_cases():
            if case.stage in NEXT_STEPS and not self.is_held_back(case):
                yield from ((3, (step, case)) for step in NEXT_STEPS[case.stage])

    def sorting(self):
        for mail in self.model.mails:
            if mail.place in (Place.UNREAD, Place.SUGGESTED):
                yield 2, (self.treatment(mail, mail.case), mail)
            elif mail.place in (Place.ORDER, Place.UNSORTED) and not mail.is_genuine:
                yield 1, ("discard", mail)
            elif mail.place in (Place.ORDER, Place.UNSORTED) and mail.about:
                yield 2, ("move_in", mail)
            elif mail.place is Place.DISCARDED and mail.is_genuine:
                yield 2, ("restore", mail)
        for case in self.real_cases():
            for position, mail in enumerate(self.model.later(case)):
                if mail.is_genuine and mail.about is case:
                    yield 3, ("file_later", mail, self.treatment(mail, case))
                elif mail.is_genuine and not mail.about and position < LATER_MAILS_WITH_BUTTONS:
                    yield 1, ("call_new_order", mail, case)

    def treatment(self, mail, case):
        """Returns what a careful clerk does with an e-mail that is shown in a case."""
        if not mail.is_genuine:
            return "move_out"
        # A correction that asks for a number which the court already has needs no second answer.
        is_answered = (case, mail.account) in self.model.answers
        if mail.kind is Kind.CORRECTION and case.stage is not Stage.WITHDRAWN and not is_answered:
            return "correct"
        return "withdraw" if mail.kind is Kind.WITHDRAWAL and case.is_open else "read"

    def mishaps(self):
        """Yields the steps that no case needs: crashes, the clerks' mistakes, and attempts that must fail."""
        is_anything_unread = any(map(self.model.unread, self.model.cases))
        yield (0.8 if is_anything_unread else 0.3), ("restart",)
        for case in self.real_cases():
            is_held_back = self.is_held_back(case)
            if is_held_back and case.stage is Stage.APPROVED:
                yield 1, ("open_in_vain", case)
            if case.has_old_form and (is_held_back or case.stage in (Stage.WAITING, Stage.ENTERED, Stage.WITHDRAWN)):
                yield (2 if is_held_back else 0.5), ("send_in_vain", case)
        for mail in self.model.mails:
            if mail.place is not Place.MAILDIR:
                yield 0.02, ("deliver_again", mail)
            if mail.place is Place.UNREAD:
                yield 0.3, ("move_out", mail)
            elif mail.place is Place.UNSORTED and mail.is_genuine:
                yield 2, ("discard", mail)

    def mail(self, kind, sender, is_verified, **details):
        number = len(self.model.mails)
        arrived_at = self.first_arrival + datetime.timedelta(minutes=MINUTES_APART * number)
        name = f"mail-{self.seed}-{number}"
        return Mail(name, kind, sender, is_verified, arrived_at, **{"account": f"account-{self.seed}-{number}", **details})

    def order(self):
        self.orders_left -= 1
        return self.mail(self.pick([(2, Kind.ORDER), (1, Kind.EMERGENCY)]), self.pick_evenly(COURTS), True)

    def junk(self):
        """Invents a stranger's emergency, or a forged one in a court's name."""
        self.others_left -= 1
        sender = self.pick_evenly([STRANGER, *COURTS])
        return self.mail(Kind.EMERGENCY, sender, sender == STRANGER, is_genuine=False)

    def follow_up(self, case):
        self.others_left -= 1
        court = case.order.sender
        if self.random.random() < 0.1:
            return self.mail(Kind.REMINDER, court, True, about=case, link=Link.REPLY, is_automatic=True)
        other_court = next(address for address in COURTS if address != court)
        kind = self.pick([(3, Kind.REMINDER), (3, Kind.CORRECTION), (1, Kind.WITHDRAWAL)])
        sender, is_verified, is_genuine = self.pick([
            (10, (court, True, True)),
            (1, (court, False, True)),
            (1, (court, False, False)),
            (1, (other_court, True, False)),
            (1, (STRANGER, True, False)),
        ])
        mail = self.mail(kind, sender, is_verified, is_genuine=is_genuine, about=case, link=self.pick_evenly(Link))
        # A withdrawal often has the case number only in its scan.
        if kind is Kind.WITHDRAWAL and self.random.random() < 0.5:
            mail.link = Link.NONE
        # A correction that keeps the account must be approved anew too.
        if self.random.random() < 0.3:
            mail.account = case.version.account
        return mail
