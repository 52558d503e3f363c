"""How a clerk compares an e-mail with orders. She knows only its scans and what the pages show."""

import dataclasses

# A case's page asks about so many of its later e-mails, and only lists the others.
ASKED_AT_ONCE = 3


@dataclasses.dataclass(frozen=True)
class Row:
    """What a page shows of an entered order. It has the target and the day of each version that was entered."""

    reference: str
    accounts: tuple[str, ...]
    days: tuple[int, ...]
    # Whether the order has a version that was replaced before anybody had typed it.
    is_partial: bool


@dataclasses.dataclass(frozen=True, eq=False)
class Mention:
    """How a scan describes an order. The reference may be wrong, and any detail may be missing."""

    reference: str | None = None
    account: str | None = None
    day: int | None = None
    # Whether it means every order that shares the reference.
    is_whole: bool = False

    def __str__(self) -> str:
        day = self.day is not None and f"of day {self.day}"
        return " ".join(filter(None, [self.reference, self.account, day, self.is_whole and "and all others"]))


def mistype(reference: str) -> str:
    return f"9{reference}"


def may_be_about(mentions: list[Mention], row: Row) -> bool:
    """Answers "Is it about this order?" beside one order. She says Yes unless the page rules that out."""

    def may_fit(mention: Mention) -> bool:
        if mention.account:
            # This page does not show whether the account is in another order with the same reference.
            return mention.account in row.accounts or mention.is_whole or row.is_partial
        if mention.reference:
            return mention.reference in (row.reference, mistype(row.reference))
        return mention.day in row.days or row.is_partial

    return any(map(may_fit, mentions))


def find(mention: Mention, rows: list[Row]) -> list[Row]:
    """Returns the rows of a list that fit the most reliable detail."""
    if mention.account:
        found = [row for row in rows if mention.account in row.accounts]
    elif mention.reference:
        found = [row for row in rows if row.reference == mention.reference]
    else:
        found = [row for row in rows if mention.day in row.days]
    shared = {row.reference for row in found if mention.is_whole}
    return [row for row in rows if row in found or row.reference in shared]
