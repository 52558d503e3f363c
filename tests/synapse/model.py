"""What a court must be told about one user. It follows the manual, and shares no code with the module."""

from dataclasses import dataclass, field
from typing import NamedTuple


class Span(NamedTuple):
    """The times just before and after a request to Synapse, in seconds since 1970."""

    start: float
    end: float

    def overlaps(self, start: float, end: float) -> bool:
        # Synapse counts whole milliseconds, and the module keeps changes one apart.
        return start <= self.end + 0.005 and self.start - 0.005 <= end


@dataclass
class Period:
    number: str
    began: Span
    ended: Span | None = None


@dataclass
class Account:
    addresses: dict[str, tuple[str, Span]] = field(default_factory=dict)
    """The kind and the time of each address's use. No address is used twice."""
    numbers: list[str] = field(default_factory=list)
    """The numbers that are bound now, oldest first."""
    periods: list[Period] = field(default_factory=list)

    def bind(self, number: str, when: Span) -> None:
        self.numbers.append(number)
        self._put_newest_on_record(when)

    def unbind(self, number: str, when: Span) -> None:
        self.numbers.remove(number)
        self._put_newest_on_record(when)

    def _put_newest_on_record(self, when: Span) -> None:
        if self.periods and not self.periods[-1].ended:
            if self.numbers[-1:] == [self.periods[-1].number]:
                return
            self.periods[-1].ended = when
        if self.numbers:
            self.periods.append(Period(self.numbers[-1], when))
