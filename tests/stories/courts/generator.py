"""Invents what the courts, the strangers and the clerks do next.

It looks only at the model, so a seed always gives the same steps.
"""

import random
from collections.abc import Iterable, Iterator
from typing import Any

import clerk
import rule
from clerk import Mention

from model import COURTS, STRANGER, Case, Kind, Link, Mail, Model, Place, Reading, Stage

# A weight, and a step with its arguments.
Choice = tuple[float, tuple]

# The seeds that a real desk plays. Together they lead to every situation, which keeps that run short.
USUAL_SEEDS = [96, 247, 254]
ORDERS = 5
OTHER_MAILS = 11
MAILS_A_DAY = 6
FIRST_COURT = next(iter(COURTS))
# How likely an e-mail about a case is, by the case's stage. Most come when records are about to leave.
FOLLOW_UP_WEIGHTS = {
    Stage.WAITING: 0.5,
    Stage.ENTERED: 1,
    Stage.APPROVED: 4,
    Stage.OPENED: 4,
    Stage.QUEUED: 8,
    Stage.ANSWERED: 0.3,
    Stage.WITHDRAWN: 0.1,
}
NEXT_STEPS = {
    Stage.WAITING: ["enter"],
    Stage.ENTERED: ["approve"],
    Stage.APPROVED: ["open_records", "open_and_send"],
    Stage.OPENED: ["send"],
}
# The answer to an e-mail's question, by whether it has an order and whether it has a change.
CONTENTS = {(True, False): "new-order", (False, True): "change", (True, True): "both", (False, False): "neither"}


class Generator:
    def __init__(self, seed: int, model: Model) -> None:
        self.seed, self.model, self.random = seed, model, random.Random(seed)
        self.invented = 0
        self.meant: set[Case] = set()
        # The orders that an e-mail has overtaken, and that have yet to arrive.
        self.delayed: list[Mail] = []
        self.orders_left, self.others_left = ORDERS, OTHER_MAILS
        # An address of the first court that the register does not have.
        self.department = f"abteilung-{seed}@{FIRST_COURT.split('@')[1]}"
        # The addresses whose domain has no DMARC record, so that none of their e-mails is verified.
        self.without_dmarc = {FIRST_COURT, self.department} if seed % 3 == 0 else set()

    def steps(self) -> Iterator[tuple[str, list]]:
        """Yields each step as a method's name and its arguments, until all e-mails are written and no work remains."""
        while needed := [*self.writing(), *self.mail_service(), *self.casework(), *self.reading(), *self.sorting()]:
            name, *arguments = self.pick(needed + list(self.mishaps()))
            if name == "write":
                invent, *details = arguments
                arguments = [invent(*details)]
                arguments[0].sequence = len(self.model.mails)
            yield name, arguments

    def pick(self, choices: Iterable[tuple[float, Any]]) -> Any:
        """Returns one of these choices, each of which comes after its weight."""
        weights, values = zip(*choices, strict=True)
        return self.random.choices(values, weights)[0]

    def pick_evenly(self, values: Iterable) -> Any:
        return self.pick([(1, value) for value in values])

    def real_cases(self) -> list[Case]:
        return [case for case in self.model.cases if case.order.has_order]

    def is_held_back(self, case: Case) -> bool:
        return case.stage in (Stage.APPROVED, Stage.OPENED) and self.model.is_held(case)

    def writing(self) -> Iterator[Choice]:
        if self.orders_left or self.delayed:
            yield (3 if self.orders_left > 1 else 0.4), ("write", self.order)
        if self.others_left and self.orders_left and not self.delayed:
            yield 1, ("write", self.early_change)
        if self.others_left:
            yield 0.4, ("write", self.junk)
            for case in self.real_cases():
                yield FOLLOW_UP_WEIGHTS[case.stage], ("write", self.follow_up, case)

    def mail_service(self) -> Iterator[Choice]:
        if any(mail.place is Place.MAILDIR for mail in self.model.mails):
            yield 10, ("exchange_mail",)
        elif any(case.stage is Stage.QUEUED and not self.model.is_held(case) for case in self.model.cases):
            yield 5, ("exchange_mail",)

    def casework(self) -> Iterator[Choice]:
        for case in self.real_cases():
            # An order that another e-mail changes often stays untyped for a while, unless it is an emergency.
            weight = 6 if case.is_emergency else 0.4 if not case.was_entered and case in self.meant else 3
            if case.stage in NEXT_STEPS and not case.order.is_unread and not self.is_held_back(case):
                yield from ((weight, (step, case)) for step in NEXT_STEPS[case.stage])
            if case.owes_passphrase and case.stage is Stage.ANSWERED and not self.model.is_held(case):
                yield 2, ("give_passphrase", case)
            if case.is_entered and (case.is_open or case.owes_passphrase):
                yield from self.comparisons(case)

    def comparisons(self, case: Case) -> Iterator[Choice]:
        """Yields the answers to "Is it about this order?". The question is folded until the e-mail is in the way."""
        for mail in self.model.later(case, clerk.ASKED_AT_ONCE):
            is_about = clerk.may_be_about(list(mail.mentions), case.row)
            yield (0.2 if case.stage is Stage.ENTERED else 2), ("say_yes" if is_about else "say_no", mail, case)

    def reading(self) -> Iterator[Choice]:
        """Yields the answer to each e-mail's question, and the work on the changes."""
        for mail in self.model.mails:
            if asks_question(mail):
                is_change = bool(mail.mentions) or self.is_unsure()
                # A change that has overtaken its order is often read only after that order.
                weight = 0.3 if any(case.order.issued == mail.sequence for case in mail.meanings) else 2
                yield weight, ("answer", mail, CONTENTS[mail.has_order, is_change])
            elif mail.reading is Reading.CHANGE:
                yield from self.work_on_change(mail)

    def is_unsure(self) -> bool:
        """A clerk may doubt an e-mail that changes nothing, and then calls it a change."""
        return self.random.random() < 0.1

    def work_on_change(self, mail: Mail) -> Iterator[Choice]:
        """A clerk looks among the listed orders, and is done as soon as she has dealt with all that she can find."""
        cases = rule.listed(mail, self.model.cases)
        if mail.is_explained:
            # The list has no answered orders. She searches for one only once the court has named it.
            cases += [case for case in self.model.cases if case.stage is Stage.ANSWERED]
        typed = {case: case.row for case in cases if case.was_entered}
        found, is_clear = list(mail.unread_in), True
        for mention, meant in mail.mentions.items():
            rows = clerk.find(mention, list(typed.values()))
            # Once she has recognised one order, she has the right reference, and finds those that share it.
            is_known = mail.is_explained or any(case in mail.settled for case in meant)
            # With the order's own scan beside the e-mail, she knows whether it is meant.
            fitting = [case for case in meant if case in typed and (is_known or typed[case] in rows)]
            found += fitting
            is_clear &= is_known or bool(fitting)
        to_change = [case for case in dict.fromkeys(found) if self.model.effect(mail, case) != "read"]
        for case in to_change:
            if case not in mail.unread_in:
                yield 2, (self.model.effect(mail, case), mail, case)
        if not is_clear:
            yield 0.5, ("ask_court", mail)
        elif not to_change:
            yield 4, ("finish", mail)

    def sorting(self) -> Iterator[Choice]:
        """Yields the other buttons whose texts are true. A clerk presses them in any sequence."""
        for mail in (mail for mail in self.model.mails if not asks_question(mail)):
            for case in mail.unread_in:
                yield 2, (self.model.effect(mail, case), mail, case)
                if case not in mail.meanings:
                    yield 2, ("dismiss", mail, case)
            if mail.place is Place.ORDER and not mail.has_order and not mail.is_open:
                yield 1, ("move_in", mail, mail.about) if mail.is_genuine else ("discard", mail)
            elif mail.place is Place.DISCARDED and mail.has_order:
                yield 2, ("restore", mail)

    def mishaps(self) -> Iterator[Choice]:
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
                yield 0.04, ("deliver_again", mail)
            yield from self.mistakes(mail)

    def mistakes(self, mail: Mail) -> Iterator[Choice]:
        """The rule cannot make up for a change that a clerk overlooks, so she errs only in other ways."""
        # An e-mail cannot leave a case that it has changed.
        if mail.reading is Reading.CHANGE and mail.place is Place.UNREAD and mail.case not in mail.changed:
            yield 0.3, ("dismiss", mail, mail.case)
        if mail.is_unread and not mail.mentions and not mail.has_order:
            yield 0.5, ("answer", mail, "new-order")
        elif mail.is_unread and not mail.mentions and mail.place is Place.UNSORTED:
            yield 1, ("answer", mail, "neither")

    def mail(self, kind: Kind, sender: str, is_verified: bool, **details: Any) -> Mail:
        self.invented += 1
        number = f"{self.seed}-{self.invented}"
        court = FIRST_COURT if sender == self.department else sender
        is_verified &= sender not in self.without_dmarc
        details |= {"account": f"account-{number}", "day": self.invented // MAILS_A_DAY}
        return Mail(f"mail-{number}", kind, sender, is_verified, court, len(self.model.mails), **details)

    def plan_order(self, kind: Kind, sender: str) -> Mail:
        """Invents an order, which may share its reference with another one of the same investigation."""
        mail = self.mail(kind, sender, True)
        mail.planned = Case(order=mail, version=mail)
        earlier = self.open_cases(mail.court)
        is_shared = earlier and self.random.random() < 0.3
        mail.reference = self.pick_evenly(earlier).order.reference if is_shared else f"1 Js {mail}"
        return mail

    def new_order(self) -> Mail:
        self.orders_left -= 1
        if self.random.random() < 0.15:
            return self.plan_order(Kind.ORDER, self.department)
        kind = self.pick([(2, Kind.ORDER), (1, Kind.EMERGENCY)])
        return self.plan_order(kind, self.pick(zip((4, 1), COURTS, strict=True)))

    def delay(self, order: Mail) -> Case:
        self.delayed.append(order)
        return order.planned

    def early_change(self) -> Mail:
        """Invents a withdrawal or a correction that arrives before one of the orders that it means."""
        self.others_left -= 1
        case = self.delay(self.new_order())
        mail = self.mail(self.pick([(3, Kind.WITHDRAWAL), (1, Kind.CORRECTION)]), case.order.sender, True)
        sharing = [other for other in self.open_cases(mail.sender) if other.order.reference == case.order.reference]
        self.mean(mail, next(iter(sharing), case), mail.kind)
        return mail

    def order(self) -> Mail:
        if self.delayed and (not self.orders_left or self.random.random() < 0.2):
            return self.delayed.pop(0)
        return self.add_to_order(self.new_order())

    def add_to_order(self, mail: Mail) -> Mail:
        if mail.kind is Kind.ORDER and (earlier := self.open_cases(mail.sender)):
            self.add_meanings(mail, 0.4)
            # A court may send a new order in the thread of an old one.
            if self.random.random() < 0.5:
                mail.about, mail.link = self.pick_evenly(earlier), Link.THREAD
        return mail

    def open_cases(self, sender: str) -> list[Case]:
        """Returns the cases about which an address writes. A court also writes about those of its department."""
        return [case for case in self.real_cases() if case.is_open and sender in (case.order.sender, case.order.court)]

    def add_meanings(self, mail: Mail, chance: float) -> None:
        """Lets an e-mail's scans also correct or withdraw other orders of its sender."""
        for case in self.open_cases(mail.sender):
            if self.random.random() < chance:
                self.mean(mail, case, self.pick_evenly([Kind.CORRECTION, Kind.WITHDRAWAL]))

    def mean(self, mail: Mail, case: Case, kind: Kind) -> None:
        """Lets an e-mail's scan say something about an order, which it describes as carelessly as courts do."""
        if case in mail.meanings:
            return
        mail.meanings[case] = kind
        if kind is Kind.REMINDER:
            return
        right, account, day = case.order.reference, case.version.account, case.version.day
        others = self.open_cases(mail.sender) + [order.planned for order in self.delayed]
        sharing = [other for other in others if other.order.reference == right and other not in mail.meanings]
        mistyped, anothers = clerk.mistype(right), self.pick_evenly([*others, case]).order.reference
        is_whole = kind is Kind.WITHDRAWAL and bool(sharing) and self.random.random() < 0.7
        details = [(3, (right,)), (2, (right, account)), (2, (mistyped, account)), (1, (mistyped,))]
        details += [(1, (anothers, account)), (1, (None, account))] + [(1, (None, None, day))] * (not is_whole)
        meant = [case, *sharing] if is_whole else [case]
        self.meant.update(meant)
        mail.meanings.update(dict.fromkeys(meant, kind))
        mention = Mention(*self.pick(details), is_whole=is_whole)
        mail.mentions[mention] = meant
        if not mail.is_verified and self.random.random() < 0.5:
            mail.quoted = mention.reference

    def junk(self) -> Mail:
        """Invents a stranger's emergency, or a forged one in a court's name."""
        self.others_left -= 1
        sender = self.pick_evenly([STRANGER, *COURTS])
        return self.mail(Kind.EMERGENCY, sender, sender == STRANGER, is_genuine=False)

    def follow_up(self, case: Case) -> Mail:
        self.others_left -= 1
        own, court = case.order.sender, case.order.court
        links = list(Link) if case.has_number else [Link.NONE, Link.THREAD]
        if self.random.random() < 0.15:
            meanings = {case: Kind.REMINDER}
            return self.mail(Kind.REMINDER, own, True, about=case, link=links[-1], is_automatic=True, meanings=meanings)
        other_court = next(address for address in COURTS if address != court)
        kind = self.pick([(3, Kind.REMINDER), (3, Kind.CORRECTION), (1 if own == court else 4, Kind.WITHDRAWAL)])
        genuine = [(7, (own, True, True)), (3, (court, True, True)), (1, (own, False, True))]
        forged = [(1, (own, False, False)), (1, (other_court, True, False)), (1, (STRANGER, True, False))]
        sender, is_verified, is_genuine = self.pick(genuine + forged)
        mail = self.mail(kind, sender, is_verified, is_genuine=is_genuine, about=case, link=self.pick_evenly(links))
        if is_genuine:
            self.mean(mail, case, kind)
            self.add_meanings(mail, 0.25)
        # A withdrawal often has the case number only in its scan.
        if kind is Kind.WITHDRAWAL and self.random.random() < 0.5:
            mail.link = Link.NONE
        # A correction that keeps the account must be approved anew too.
        if self.random.random() < 0.3:
            mail.account = case.version.account
        return mail


def asks_question(mail: Mail) -> bool:
    """Whether the e-mail's page has nothing but its question."""
    return mail.is_unread or (mail.reading is Reading.CLOSED and mail.place is Place.UNSORTED)
