"""The rule that decides which e-mails hold a case back although they are not in it.

Its functions are pure. They read only what the desk knows, and never what a scan really says.
"""

from __future__ import annotations

import typing
from collections.abc import Iterator

if typing.TYPE_CHECKING:
    from model import Case, Mail


def is_of_sender(mail: Mail, case: Case) -> bool:
    """Whether the e-mail verifiably comes from the order's authority, or from the address that sent the order."""
    is_same_address = mail.is_verified and case.order.is_verified and mail.sender == case.order.sender
    return is_same_address or mail.is_from_court_of(case)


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
    is_skipped = mail.is_unread and case.is_emergency and precedes(mail, case)
    return not is_skipped and case.clearance not in mail.cleared


def untyped(change: Mail, mails: list[Mail], cases: list[Case]) -> Iterator[Mail]:
    """Yields the arrivals that must be read or typed before a clerk can be done with a change."""
    if not change.is_verified:
        return
    recognised = [change, *(case.order for case in change.changed)]
    unread = [mail for mail in mails if mail.is_unread and mail.is_verified and mail.sender == change.sender]
    waiting = [case for case in cases if case.is_waiting and (is_of_sender(change, case) or not case.known_court)]
    yield from (mail for mail in unread + [case.order for case in waiting] if mail not in recognised)
