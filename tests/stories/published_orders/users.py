"""Invents the users whom the orders concern. All numbers and addresses are reserved for fiction or documentation."""

import itertools
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any

NOW = datetime.now(timezone.utc).replace(microsecond=0)
NOON = NOW.replace(hour=12, minute=14, second=50)
PREFIXES = {"US": "+120255501", "FR": "+336399800", "DE": "+4917139200"}
# These states have no such range that we know of, so their users have British numbers.
PREFIXES |= {"IN": "+4420794600", "BR": "+4420794601", "NL": "+4420794602"}


def day(days_ago: int) -> datetime:
    return NOON - timedelta(days=days_ago)


# Every order is three days old, so the newest login came after it.
ISSUED = day(3)
# On this day, exchanging the day and the month gives another valid date.
AMBIGUOUS = next(age for age in itertools.count(10) if day(age).month != day(age).day <= 12)
LOGIN_AGES = [150, 70, AMBIGUOUS, 5, 1]


@dataclass(frozen=True)
class User:
    state: str
    index: int

    @property
    def account(self) -> str:
        return f"user-{self.state.lower()}-{self.index}"

    @property
    def number(self) -> str:
        return f"{PREFIXES[self.state]}{self.index:02}"

    def address(self, age: int) -> str:
        """Returns the address of a login. All users share it, and only their ports differ."""
        return f"203.0.113.{age}"

    @property
    def port(self) -> int:
        return 40000 + self.index

    def records(self, ages: list[int]) -> list[dict[str, Any]]:
        """Returns the user's number, and the logins of so many days ago."""
        number = {"phone": self.number, "confirmed_at": f"{day(160):%FT%TZ}"}
        logins = [{"address": self.address(age), "port": self.port, "seen_at": f"{day(age):%FT%TZ}"} for age in ages]
        return [{"account": self.account, "residence": self.state, **record} for record in [number, *logins]]
