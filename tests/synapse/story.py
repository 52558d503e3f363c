"""Generated users act on real Synapse while it and the edge restart. A court's answer must equal what they did."""

import argparse
import csv
import json
import random
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from datetime import datetime
from pathlib import Path

from model import Account, Period, Span
from servers import PASSWORD, Cluster, Json, Synapse, free_ports, wait_until

# An order can name ten accounts.
USERS = [f"@user{number}:example.org" for number in range(10)]
CLIENT, ADMIN = "/_matrix/client/v3", "/_synapse/admin"


class Users:
    """Acts on Synapse, and keeps the model. An action returns False if it is not possible for this user."""

    def __init__(self, synapse: Synapse, rng: random.Random) -> None:
        self.synapse, self.rng = synapse, rng
        self.accounts = {user: Account() for user in USERS}
        self.tokens: dict[str, list[str]] = {user: [] for user in USERS}
        self.deactivated: set[str] = set()
        self.deleted: set[str] = set()
        self.has_module = False
        self.history: list[str] = []
        self.counter = 0
        self.admin = synapse.register_admin()
        for user in USERS:
            self.edit(user, {"password": PASSWORD})

    def play(self, *actions: Callable[[str], bool | None]) -> None:
        """Does each action once, in a random order, each for a random user for whom it is possible."""
        pending = self.rng.sample(actions, len(actions))
        while pending:
            action = pending.pop(0)
            active = [user for user in USERS if (user in self.deactivated) == (action == self.come_back)]
            # The first users act more often, so that they have several numbers.
            for user in sorted(active, key=lambda user: self.rng.random() * (1 + USERS.index(user))):
                self.began = time.time()
                if action(user) is not False:
                    self.history.append(f"{self.began:.3f} {user} {action.__name__}")
                    break
            else:
                # Nobody has the session or the number that the action needs.
                pending = [self.log_in, self.bind, action, *pending]

    def span(self) -> Span:
        return Span(self.began, time.time())

    def new_address(self) -> str:
        self.counter += 1
        return f"203.0.113.{self.counter}" if self.counter % 2 and self.counter < 255 else f"2001:db8::{self.counter}"

    def edit(self, user: str, body: Json) -> None:
        status = 201 if list(body) == ["password"] else 200
        self.synapse.call("PUT", f"{ADMIN}/v2/users/{user}", body, self.admin, status=status)

    def request(self, user: str, method: str, path: str, body: Json | None = None) -> None:
        """Makes a request in one of the user's sessions, from a new address."""
        address = self.new_address()
        self.synapse.call(method, CLIENT + path, body, self.rng.choice(self.tokens[user]), address)
        self.accounts[user].addresses[address] = ("session", self.span())

    def log_in(self, user: str) -> None:
        address = self.new_address()
        typed = self.rng.choice([user, user[1:6].upper()])
        self.tokens[user].append(self.synapse.log_in(typed, address)["access_token"])
        if self.has_module:
            self.accounts[user].addresses[address] = ("login", self.span())

    def guess_password(self, user: str) -> None:
        self.synapse.log_in(user, self.new_address(), "wrong")

    def move(self, user: str) -> bool:
        if self.tokens[user]:
            self.request(user, "GET", "/account/whoami")
        return bool(self.tokens[user])

    def impersonate(self, user: str) -> None:
        token = self.synapse.call("POST", f"{ADMIN}/v1/users/{user}/login", {}, self.admin)["access_token"]
        self.synapse.call("GET", f"{CLIENT}/account/whoami", None, token, self.new_address())

    def bind(self, user: str, number: str = "") -> None:
        self.counter += 1
        number = number or f"{self.rng.choice(['491511234', '3361234'])}{self.counter:04}"
        identifiers = [{"medium": "msisdn", "address": digits} for digits in [*self.accounts[user].numbers, number]]
        self.edit(user, {"threepids": [*identifiers, {"medium": "email", "address": f"{self.counter}@example.org"}]})
        self.accounts[user].bind(number, self.span())

    def give_away(self, user: str) -> bool:
        if not self.accounts[user].numbers:
            return False
        number = self.rng.choice(self.accounts[user].numbers)
        self.bind(self.rng.choice(sorted({*USERS} - self.deactivated - {user})), number)
        self.accounts[user].unbind(number, self.span())
        return True

    def unbind(self, user: str) -> bool:
        if not (self.tokens[user] and self.accounts[user].numbers):
            return False
        number = self.rng.choice(self.accounts[user].numbers)
        self.request(user, "POST", "/account/3pid/delete", {"medium": "msisdn", "address": number})
        self.accounts[user].unbind(number, self.span())
        return True

    def unbind_strangers_number(self, user: str) -> bool:
        others = [number for other in USERS if other != user for number in self.accounts[other].numbers]
        if not (self.tokens[user] and others):
            return False
        self.request(user, "POST", "/account/3pid/delete", {"medium": "msisdn", "address": self.rng.choice(others)})
        return True

    def ban(self, user: str) -> bool:
        if not (self.tokens[user] and self.accounts[user].numbers):
            return False
        # Synapse removes the numbers one by one, in the order in which it lists them.
        listed = self.synapse.call("GET", f"{ADMIN}/v2/users/{user}", None, self.admin)["threepids"]
        self.synapse.call("POST", f"{ADMIN}/v1/deactivate/{user}", {"erase": True}, self.admin)
        for number in (entry["address"] for entry in listed if entry["medium"] == "msisdn"):
            self.accounts[user].unbind(number, self.span())
        self.deactivated.add(user)
        self.tokens[user] = []
        return True

    def leave(self, user: str) -> bool:
        if not self.tokens[user]:
            return False
        auth = {"type": "m.login.password", "identifier": {"type": "m.id.user", "user": user}, "password": PASSWORD}
        self.request(user, "POST", "/account/deactivate", {"auth": auth})
        self.accounts[user] = Account()
        self.deleted.add(user)
        self.deactivated.add(user)
        self.tokens[user] = []
        return True

    def come_back(self, user: str) -> None:
        self.edit(user, {"deactivated": False, "password": PASSWORD})
        self.deactivated.remove(user)
        self.began = time.time()
        self.log_in(user)


def back_fill(synapse: Synapse) -> None:
    program = Path(sys.executable).with_name("bailiwick-synapse-backfill")
    done = subprocess.run([program, synapse.file], capture_output=True, text=True)
    # The administrator's own address is refused.
    assert done.returncode == 1 and "refused (loopback)" in done.stdout, done


def seconds(cell: str) -> float:
    return datetime.fromisoformat(cell).timestamp()


def compare_addresses(rows: list[Json], account: Account) -> None:
    told = sorted((row["value"], row["event"], row["port"]) for row in rows)
    true = sorted((address, use, "") for address, (use, _) in account.addresses.items())
    assert told == true, f"the user had {true}, but the answer has {told}"
    for row in rows:
        _, span = account.addresses[row["value"]]
        assert span.overlaps(seconds(row["at"]), seconds(row["at"])), f"{row} happened in {span}"


def compare_numbers(rows: list[Json], account: Account) -> None:
    """An answer gives starts and ends in minutes. A number's periods share a row if those minutes are the same."""

    def is_minute_of(cell: str, span: Span | None) -> bool:
        return span.overlaps(seconds(cell), seconds(cell) + 60) if cell and span else not cell and not span

    def states(row: Json, period: Period, confirmed_until: str) -> bool:
        return (
            row["value"] == "+" + period.number
            and is_minute_of(row["from"], period.began)
            and is_minute_of(row["until"], period.ended)
            and period.began.overlaps(seconds(row["at"]), seconds(confirmed_until))
        )

    for row in rows:
        assert any(states(row, period, row["at"]) for period in account.periods), f"{row} is not in {account.periods}"
        assert not row["at_least_until"] and not row.get("doubtful_end"), f"{row} has a reservation"
    for period in account.periods:
        is_stated = any(states(row, period, row.get("last_confirmed_at") or row["at"]) for row in rows)
        assert is_stated, f"{period} is not in {rows}"
    assert len(rows) <= len(account.periods), f"a period is repeated in {rows}"


def compare(answer: Path, accounts: dict[str, Account]) -> int:
    """Fails unless the answer equals the model. Returns the number of its rows."""
    with (answer / "records.csv").open(encoding="utf-8-sig") as file:
        rows = [{name: cell.removeprefix("'") for name, cell in row.items()} for row in csv.DictReader(file)]
    assert rows and {row["account"] for row in rows} <= accounts.keys()
    for user, account in accounts.items():
        compare_addresses([row for row in rows if (row["account"], row["kind"]) == (user, "ip")], account)
        compare_numbers([row for row in rows if (row["account"], row["kind"]) == (user, "phone")], account)
    return len(rows)


def tell_story(stack: ExitStack, folder: Path, options: argparse.Namespace) -> None:
    began, port = time.time(), free_ports()

    def step(name: str) -> None:
        print(f"{time.time() - began:4.0f} s  {name}", flush=True)

    step("Synapse runs without the module")
    cluster = Cluster(stack, options.program.resolve(), folder, port)
    synapse = Synapse(stack, folder, port + 62, {"bcrypt_rounds": 4, **json.loads(options.config)}, options.worker)
    synapse.start(None)
    users = Users(synapse, random.Random(options.seed))
    stack.callback(lambda: (folder / "history.txt").write_text("\n".join(users.history)))
    users.play(*[users.log_in, users.move, users.bind] * 6)
    synapse.stop()

    step("The module is turned on")
    cluster.wait_and_add_edge()
    synapse.start(cluster.settings)
    users.has_module = True
    back_fill(synapse)
    changes = [users.bind, users.bind, users.unbind, users.give_away, users.unbind_strangers_number]
    daily = [users.log_in, users.log_in, users.move, users.move, users.guess_password, users.impersonate, *changes] * 3
    users.play(*daily, users.ban, users.leave)

    step("The edge is down, and Synapse restarts")
    cluster.edge.stop(at_once=True)
    users.play(*daily, users.ban, users.leave)
    users.play(users.come_back)
    wait_until("a failed call is counted", lambda: synapse.metric("failed_calls_total"))
    assert synapse.metric('queue_length{kind="deletion"}') >= 1
    synapse.stop()
    cluster.edge.start()
    synapse.start(cluster.settings)
    users.play(*daily, users.ban)

    step("The queue drains")
    # The module reads sessions in the order of time, so it has all of them once the edge has refused this one.
    synapse.call("GET", f"{CLIENT}/account/whoami", None, users.admin, "10.0.0.1")
    wait_until("the last session is read", lambda: synapse.metric('refused_total{code="private"'), pause=1)
    wait_until("the queue is empty", lambda: synapse.metric("queue_length") == 0, pause=1)

    step("The back-fill is repeated")
    back_fill(synapse)
    synapse.stop()
    logs = [line for process in synapse.processes for line in process.log.read_text().splitlines()]
    own_log = "\n".join(line for line in logs if " - bailiwick_synapse." in line)
    assert "with the code private" in own_log and "in the queue" in own_log, own_log
    assert not [line for line in logs if "Failed to run module API callback" in line]
    kept = own_log + "".join(file.read_text("latin-1") for file in (folder / "queue").iterdir())
    assert not [value for value in ("203.0.113.", "2001:db8:", "10.0.0.1", "491511234", "3361234") if value in kept]

    step("A court asks about all users")
    wait_until(
        "the vaults have erased the deleted accounts",
        lambda: all(cluster.count_addresses(user) <= len(users.accounts[user].addresses) for user in users.deleted),
        pause=2,
    )
    rows = compare(cluster.answer_order(USERS, began, time.time()), users.accounts)
    step(f"The answer's {rows} rows equal the model, after {len(users.history)} actions")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the program bailiwick")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--config", default="{}", help="further sections of homeserver.yaml, as JSON")
    parser.add_argument("--worker", action="store_true", help="add a worker; --config must give PostgreSQL and Redis")
    options = parser.parse_args()
    folder = Path(tempfile.mkdtemp(prefix="bailiwick-synapse-"))
    print(f"Seed {options.seed}. After a failure, the logs and the users' history stay in {folder}.", flush=True)
    with ExitStack() as stack:
        tell_story(stack, folder, options)
    shutil.rmtree(folder)


if __name__ == "__main__":
    main()
