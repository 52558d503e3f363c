"""Plays the model alone, which is quick enough for many conversations and for a court's busy day.

Usage: busy_day.py
"""

import collections
import contextlib
import io
import os
import sys
from collections.abc import Callable, Iterator
from unittest import mock

import rule
from generator import FIRST_COURT, USUAL_SEEDS, Choice, Generator

from model import Case, Kind, Link, Mail, Model, Situation, Stage

CONVERSATIONS = 40
MAILS = 100
MAX_STEPS_PER_MAIL = 60
CHANGES = [Kind.WITHDRAWAL, Kind.CORRECTION] * 5
# The steps that take a click for an e-mail, in addition to those for its order.
STATEMENTS = {"answer", "say_yes", "say_no", "finish", "read", "correct", "withdraw", "move_in", "dismiss"}


class BusyDay(Generator):
    """One court sends orders faster than the clerks type them, and changes ten of them."""

    def __init__(self, seed: int, model: Model, mails: int = MAILS, changes: list[Kind] = CHANGES) -> None:
        super().__init__(seed, model)
        self.orders_left, self.changes = mails - len(changes), list(changes)

    def writing(self) -> Iterator[Choice]:
        if self.orders_left or self.delayed:
            yield 3 * (self.orders_left + len(self.delayed)) ** 0.5 + 20, ("write", self.order)
        if self.changes and (self.orders_left or self.open_cases(FIRST_COURT)):
            yield 3 + 40 * len(self.changes) / (self.orders_left + 1), ("write", self.change)

    def new_order(self) -> Mail:
        self.orders_left -= 1
        return self.plan_order(self.pick([(19, Kind.ORDER), (1, Kind.EMERGENCY)]), FIRST_COURT)

    def add_to_order(self, mail: Mail) -> Mail:
        return mail

    def change(self) -> Mail:
        mail = self.mail(self.changes.pop(), FIRST_COURT, True)
        cases = self.open_cases(FIRST_COURT)
        if not cases or (self.orders_left and self.random.random() < 0.2):
            cases = [self.delay(self.new_order())]
        self.mean(mail, self.pick_evenly(cases), mail.kind)
        if cases[0].order.sequence is not None and self.random.random() < 0.2:
            mail.about, mail.link = next(iter(mail.meanings)), Link.THREAD
        return mail

    def comparisons(self, case: Case) -> Iterator[Choice]:
        """The clerks leave the folded question alone, and read an unread e-mail when they meet it."""
        if case.stage is not Stage.ENTERED:
            yield from ((weight, step) for weight, step in super().comparisons(case) if not step[1].is_unread)

    def mishaps(self) -> Iterator[Choice]:
        yield from ()

    def is_unsure(self) -> bool:
        return False


def play(generator: Generator) -> collections.Counter[Mail]:
    """Plays until no work remains. Returns the number of statements about each e-mail."""
    model, history, statements = generator.model, [], collections.Counter()
    try:
        for name, arguments in generator.steps():
            history.append(arguments[0].describe() if name == "write" else " ".join([name, *map(str, arguments)]))
            getattr(model, name)(*arguments)
            assert len(history) < MAX_STEPS_PER_MAIL * (len(model.mails) + 1), "the clerks' work never ends"
            if not isinstance(generator, BusyDay):
                model.note_holds()
            if name in STATEMENTS:
                statements[arguments[0]] += 1
        model.check_end()
    except AssertionError:
        print(
            *history, f"The last of these steps has failed, with the seed {generator.seed}.", sep="\n", file=sys.stderr
        )
        raise
    return statements


def play_busy_day(seed: int) -> None:
    model = Model()
    statements = play(BusyDay(seed, model))
    ordinary = [mail for mail in model.mails if not mail.meanings]
    assert (len(model.mails), len(ordinary)) == (MAILS, MAILS - len(CHANGES))
    assert {statements[mail] for mail in ordinary} == {1}, "an ordinary e-mail has not taken exactly one click"
    stages = collections.Counter(case.stage for case in model.cases)
    others = statements.total() - len(ordinary)
    ends = f"{stages[Stage.ANSWERED]} answered, {stages[Stage.WITHDRAWN]} withdrawn"
    print(f"busy day {seed}: {ends}, {others} statements for {len(CHANGES)} changes")


def check_leak(name: str, replacement: Callable, generator: type[Generator]) -> None:
    """The model must notice if this function of its rule works as it did in release 1.6.0."""
    with mock.patch.object(rule, name, replacement), contextlib.redirect_stderr(io.StringIO()):
        for seed in range(CONVERSATIONS):
            try:
                play(generator(seed, Model()))
            except AssertionError as fault:
                assert "is answered, although" in str(fault), fault
                return
    raise AssertionError(f"no changed order is answered with the former {name}")


def check_former_rules() -> None:
    listed, is_of_sender = rule.listed, rule.is_of_sender
    check_leak("listed", lambda change, cases: listed(change, cases)[:20], BusyDay)
    check_leak("is_of_sender", lambda mail, case: mail.is_verified and is_of_sender(mail, case), Generator)


def main() -> None:
    factor = int(os.environ.get("BAILIWICK_COURTS_SEEDS", 1))
    missing = set(Situation)
    for seed in USUAL_SEEDS:
        model = Model()
        play(Generator(seed, model))
        missing -= set(model.situations)
    assert not missing, f"the usual seeds no longer lead to {missing}: choose others"
    for seed in range(CONVERSATIONS * factor):
        play(Generator(seed, Model()))
    # The court lacks DMARC on the first day.
    for seed in range(factor + 1):
        play_busy_day(seed)
    check_former_rules()


if __name__ == "__main__":
    main()
