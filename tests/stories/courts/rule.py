"""The rule that decides which e-mails hold a case back although they are not in it.

Its functions are pure. They read only what the desk knows, and never what a scan really says.
"""

from __future__ import annotations

import typing

if typing.TYPE_CHECKING:
    from model import Case, Mail


def is_of_sender(mail: Mail, case: Case) -> bool:
    """Whether the e-mail counts as one of the order's authority, or of an address that sent the order."""
    from_same_address = [version for version in (case.order, *case.corrections) if version.sender == mail.sender]
    if mail.is_verified or mail.is_called_change:
        return bool(from_same_address) or mail.sender == case.known_court
    return any(not version.is_verified for version in from_same_address)


def precedes(mail: Mail, case: Case) -> bool:
    """Whether the e-mail arrived before the order was issued, and so cannot be about it."""
    return case.is_dated and mail.sequence < min(case.order.sequence, *(version.issued for version in case.entered))


def was_missed(mail: Mail, case: Case) -> bool:
    """Whether the order existed when a change arrived, but its present text was entered only after Done."""
    if mail.seen is None or not case.is_entered:
        return False
    return mail.seen.get(case) != case.texts and not precedes(mail, case)


def meets(mail: Mail, case: Case) -> bool:
    """Whether a clerk must say if the e-mail is about the order, before the answer leaves."""
    if not (mail.is_open or was_missed(mail, case)) or not is_of_sender(mail, case) or case.is_withdrawn:
        return False
    if mail is case.order or case in mail.changed or case in mail.unread_in:
        return False
    if not case.is_entered:
        return True
    is_unproven = not mail.is_verified and mail.quoted != case.order.reference
    is_skipped = not mail.is_called_change and case.is_emergency and (precedes(mail, case) or is_unproven)
    return not is_skipped and case.clearance not in mail.cleared


def rank(change: Mail, case: Case) -> tuple[bool, int]:
    """A change's page begins with the orders that its text names, and then has the newest."""
    return not change.names(case), -case.order.sequence


def listed(change: Mail, cases: list[Case]) -> list[Case]:
    """Returns the orders that the page of an open change lists, in their sequence."""

    def is_listed(case: Case) -> bool:
        if case.is_withdrawn or case.order is change or case in change.changed:
            return False
        is_in_question = is_of_sender(change, case) or case in change.unread_in
        return is_in_question and (case.is_open or case.owes_passphrase or change.names(case))

    return sorted(filter(is_listed, cases), key=lambda case: rank(change, case))
