"""The four things that a messenger tells Bailiwick. All times are milliseconds since 1970."""

import time
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone
from enum import Enum
from typing import Any, Literal
from uuid import UUID

# A client's header or an administrator can supply a value of any length, which could make a whole call too large.
# No valid address or number is this long, so the edge refuses just the one that was cut.
MAX_VALUE_LENGTH = 64


class Kind(Enum):
    ADDRESS = "address"
    NUMBER = "number"
    ENDING = "ending"
    DELETION = "deletion"


@dataclass(frozen=True)
class Event:
    kind: Kind
    account: str
    fields: dict[str, Any] = field(repr=False)
    """The JSON fields that the queue keeps. Every release of the module writes and reads the same ones."""


def address_used(account: str, address: str, at: int, use: Literal["login", "session"], record_id: UUID) -> Event:
    """The vaults see `record_id`, so it must not depend on the address. It makes a retry a duplicate."""
    # Synapse does not tell modules the client's port, and a wrong one could blame a stranger.
    ip = {"address": address[:MAX_VALUE_LENGTH], "event": use, "seen_at": _format_time(at)}
    return Event(Kind.ADDRESS, account, {"id": str(record_id), "ip": ip})


def number_confirmed(account: str, digits: str, at: int) -> Event:
    """The number replaces the account's previous one."""
    return Event(Kind.NUMBER, account, {"phone": {"number": _format_number(digits), "confirmed_at": _format_time(at)}})


def number_ended(account: str, at: int) -> Event:
    """Ends whichever number is on record."""
    return Event(Kind.ENDING, account, {"ended_at": _format_time(at)})


def account_deleted(account: str, at: int) -> Event:
    """The time keeps a late retry from erasing the records of an account that was reactivated."""
    return Event(Kind.DELETION, account, {"deleted_at": _format_time(at)})


def now() -> int:
    return time.time_ns() // 1_000_000


def _format_number(digits: str) -> str:
    return "+" + digits.removeprefix("+")[:MAX_VALUE_LENGTH]


def _format_time(at: int) -> str:
    epoch = datetime.fromtimestamp(0, timezone.utc)
    return (epoch + timedelta(milliseconds=at)).isoformat(timespec="milliseconds")
