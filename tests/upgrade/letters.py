"""Compares the letters of an upgraded cluster with what a backend has sent in the old way.

That backend gives its records no ids, and ends a number by its digits. The model knows only the backend's messages.
"""

import dataclasses
import re
import subprocess

from cluster import require
from users import HOUR, Backend, Office, this_minute, timestamp

TIME = r"\d{4}-\d\d-\d\d \d\d:\d\d"
# The stages before the edge's upgrade. One number is ended in each of them.
OLD_EDGE_STAGES = "before", "halfway", "vaults", "some-approvers", "approvers"
NO_END = "no end was reported in this jurisdiction"


def printed(seconds: float) -> str:
    """Returns a minute as letters print it."""
    return timestamp(seconds)[:16].replace("T", " ")


@dataclasses.dataclass
class Number:
    """The time for which an account really had a number."""

    digits: str
    start: float
    end: float | None = None
    # The time of an ending that the vaults cannot match, because they do not see the digits.
    doubt: float | None = None

    def true_ends(self) -> list[str]:
        """Returns all that a letter may say about the end."""
        certain = f"on record in DE until {printed(self.end)}" if self.end else NO_END
        if not self.doubt:
            return [certain]
        return [certain, f"possible end reported for {printed(self.doubt)} (may concern another number)"]

    def is_held(self, start: float, end: float) -> bool:
        return self.start < end and (self.end is None or start < self.end)


class Letters:
    def __init__(self, backend: Backend) -> None:
        self.backend = backend
        self.now = this_minute()
        self.numbers: dict[str, list[Number]] = {}
        self.login = backend.invent("de-plain-resent", self.now - 4 * HOUR)

    def confirm(self, name: str, hours_ago: int = 6) -> None:
        """Gives an account a new number, which replaces its last one."""
        number = Number(f"+4930231251{sum(map(len, self.numbers.values())):02}", self.now - hours_ago * HOUR)
        history = self.numbers.setdefault(f"de-plain-{name}", [])
        if history and not history[-1].end:
            history[-1].end = number.start
        history.append(number)
        self.backend.store([self.record(name, -1)])

    def record(self, name: str, index: int = 0) -> dict:
        account = f"de-plain-{name}"
        number = self.numbers[account][index]
        phone = {"number": number.digits, "confirmed_at": timestamp(number.start)}
        return {"account": account, "residence": "DE", "phone": phone}

    def end(self, name: str, is_concealed: bool = False) -> None:
        """Ends an account's first number three hours ago, by its digits."""
        history, ended_at = self.numbers[f"de-plain-{name}"], self.now - 3 * HOUR
        self.backend.end_by_digits(self.record(name), ended_at)
        history[0].end = history[0].end or ended_at
        for number in history:
            if is_concealed and number.start < ended_at <= (number.end or self.now):
                number.doubt = ended_at

    def send_before(self) -> None:
        for name in *OLD_EDGE_STAGES, "across", "in-use", "resent", "revived", "replaced", "renewed", "stale":
            self.confirm(name)
        self.backend.store([self.login])
        self.confirm("stale", hours_ago=5)
        self.end("before")
        self.end("revived")

    def send_after(self) -> None:
        self.confirm("after")
        self.confirm("replaced", hours_ago=5)
        self.confirm("renewed", hours_ago=2)
        # The last two endings arrive late, and must not end the account's next number.
        for name in "across", "after", "renewed", "stale":
            self.end(name, is_concealed=True)
        self.backend.store([self.record("resent"), self.login, self.record("revived")])
        # The earlier ending has named only the first copy.
        revived = self.numbers["de-plain-revived"][0]
        revived.doubt = revived.end

    def check(self, office: Office) -> int:
        """Answers orders, compares their letters with the model, and returns the number of compared results."""
        accounts = sorted(self.numbers)
        periods = (self.now - 7 * HOUR, self.now), (self.now - HOUR, self.now), None
        for period in periods:
            self.check_numbers(office, accounts, period)
        self.check_login(office)
        denied = "de-plain-before", "de-plain-unknown"
        for account in denied:
            check_denial(office, account)
        return len(accounts) * len(periods) + 1 + len(denied)

    def check_numbers(self, office: Office, accounts: list[str], period: tuple[float, float] | None) -> None:
        """An order without a period asks for the current number."""
        order = office.sign_order(accounts, ["phone"], "identify", period)
        rows = results(read_answer(office, order, accounts[0]), accounts)
        start, end = period or (self.now, self.now + 1)
        for account, row in rows.items():
            problem = f"the letter about {order} says of {account}: {row!r}, but the truth is {self.numbers[account]}"
            listed = re.findall(rf"Phone number: (\+\d+) Reported for ({TIME}); ([^.]*)\.", row)
            require(len(listed) == len(re.findall(r"\+\d+", row)), problem)
            require(bool(listed) == row.startswith("Disclosed"), problem)
            require(listed or row.startswith("Not held"), problem)
            for number in self.numbers[account]:
                statements = [(number.digits, printed(number.start), text) for text in number.true_ends()]
                found = [statement for statement in listed if statement in statements]
                if number.is_held(start, end):
                    require(len(found) == 1, problem)
                else:
                    # A former number may appear only with the doubt.
                    require(found in ([], statements[1:]), problem)
                listed = [statement for statement in listed if statement not in found]
            require(not listed, problem)

    def check_login(self, office: Office) -> None:
        account, login = self.login["account"], self.login["ip"]
        text = read_answer(office, office.sign_order([account], ["phone", "ip"], "history"), account)
        row = results(text, [account])[account]
        use = f"Last used in this annex: {printed(self.now - 4 * HOUR)}:00 UTC, port {login['port']}."
        require(row.count(f"IP address: {login['address']} {use}") == 1, f"the letter misstates {login}: {row}")
        require("Records kept in DE: 2." in row, f"the letter does not count one number and one login: {row}")
        annex = text.partition("Annex 1:")[2]
        for value in login["address"], self.numbers[account][0].digits:
            require(annex.count(value) == 1, f"the annex does not list {value} once: {annex}")


def read_answer(office: Office, order: str, account: str) -> str:
    """Answers an order, and returns the text of its PDF."""
    request = office.enter_order(account, order)
    office.approve(request)
    office.release(request)
    package = office.cluster.folder / f"answer-{order.removesuffix('.json')}"
    office.call("desk-1", "disclose", "open", *office.arguments(request), "--package", package, "--language", "en")
    return subprocess.check_output(["pdftotext", "-raw", package / "answer.pdf", "-"], text=True)


def results(text: str, accounts: list[str]) -> dict[str, str]:
    """Returns each account's row in the letter's table of results."""
    body = re.sub(r"case-\d+ \d+ / \d+|Target Result Details", "", text)
    table = " ".join(body.split()).partition("We answer here only for")[0]
    _, *cells = re.split(r"(?<!Account: )(de-plain-[a-z-]+) ", table)
    require(sorted(cells[::2]) == accounts, f"the letter lacks one row for each of {accounts}: {table}")
    return dict(zip(cells[::2], cells[1::2], strict=True))


def check_denial(office: Office, account: str) -> None:
    """Requires a denial of the account's current number."""
    order = office.sign_order([account], ["phone"], "identify", None)
    request = office.enter_order(account, order)
    office.approve(request)
    letter = " ".join(office.deny(request, order).split())
    is_denial = "found no data of the requested kind" in letter and f"in your order: {account}." in letter
    require(is_denial and "+49" not in letter, f"the denial about {account} says: {letter}")
