"""Generated users act on real Synapse while it and the edge restart. A court's answer must equal what they did."""

import argparse
import json
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from datetime import datetime
from pathlib import Path

from model import Account, Period, Span, Use
from servers import PASSWORD, Cluster, Json, Synapse, free_ports, iso, wait_until

USERS = [f"@user{number}:example.org" for number in range(10)]
CLIENT, ADMIN = "/_matrix/client/v3", "/_synapse/admin"
RESTRICTIONS = ["suspend", "lock", "shadow_ban"]
BRIDGE = {
    **dict.fromkeys(["id", "as_token", "hs_token", "sender_localpart"], "bridge"),
    "url": None,
    "rate_limited": False,
    "namespaces": {"users": [{"regex": "@user.*", "exclusive": False}]},
}
BRIDGE_NETWORKS = ["192.0.2.0/28", "2001:db8:b::/48"]
BRIDGE_ADDRESSES = ["192.0.2.7", "192.0.2.8:40312", "::ffff:192.0.2.9", "[2001:db8:b::1]:40313"]


class Users:
    """Acts on Synapse, and keeps the model. An action returns False if it is not possible for this user."""

    def __init__(self, synapse: Synapse, rng: random.Random) -> None:
        self.synapse, self.rng = synapse, rng
        self.accounts = {user: Account() for user in USERS}
        self.tokens: dict[str, list[str]] = {user: [] for user in USERS}
        self.deactivated: set[str] = set()
        self.deleted: set[str] = set()
        self.restricted: set[str] = set()
        self.quiet: set[str] = set()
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
            active = [user for user in active if user not in self.quiet]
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
        address, token = self.new_address(), self.rng.choice(self.tokens[user])
        self.synapse.call(method, CLIENT + path, body, token, address)
        self.accounts[user].uses.append(Use(address, "session", self.span(), token))

    def keep_clients_open(self) -> None:
        """Each user's oldest session goes on at its address. Synapse renews its row at once only after a restart."""
        for user in sorted({*USERS} - self.quiet):
            uses = self.accounts[user].uses
            for use in [use for use in uses if use.kind == "session" and use.token in self.tokens[user]][:1]:
                self.began = time.time()
                self.synapse.call("GET", f"{CLIENT}/account/whoami", None, use.token, use.address)
                uses.append(Use(use.address, "session", self.span(), use.token))

    def fall_quiet(self, user: str) -> None:
        self.log_in(user)
        self.bind(user)
        self.move(user)
        self.quiet.add(user)

    def let_weeks_pass(self) -> None:
        """Gives the quiet users the rows that Synapse would have after it has pruned `user_ips`."""
        for user in sorted(self.quiet):
            age = self.rng.randint(5, 20) * 7 * 86_400
            self.synapse.execute(f"DELETE FROM user_ips WHERE user_id = '{user}'")
            self.synapse.execute(f"UPDATE devices SET last_seen = last_seen - {age * 1000} WHERE user_id = '{user}'")
            self.accounts[user].age(age)

    def use_bridge(self, user: str) -> None:
        body = {"type": "m.login.application_service", "identifier": {"type": "m.id.user", "user": user}}
        first, second = self.rng.sample(BRIDGE_ADDRESSES, 2)
        token = self.synapse.call("POST", f"{CLIENT}/login", body, "bridge", first)["access_token"]
        self.synapse.call("GET", f"{CLIENT}/account/whoami", None, token, second)

    def log_in(self, user: str) -> None:
        address = self.new_address()
        typed = self.rng.choice([user, user[1:6].upper()])
        self.tokens[user].append(self.synapse.log_in(typed, address)["access_token"])
        if self.has_module:
            self.accounts[user].uses.append(Use(address, "login", self.span(), self.tokens[user][-1]))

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
        self.bind(self.rng.choice(sorted({*USERS} - self.deactivated - self.quiet - {user})), number)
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

    def deactivate(self, user: str, by: str) -> None:
        # Synapse removes the numbers one by one, in the order in which it lists them.
        listed = self.synapse.call("GET", f"{ADMIN}/v2/users/{user}", None, self.admin)["threepids"]
        auth = {"type": "m.login.password", "identifier": {"type": "m.id.user", "user": user}, "password": PASSWORD}
        if by == "administrator":
            self.synapse.call("POST", f"{ADMIN}/v1/deactivate/{user}", {"erase": True}, self.admin)
        elif by == "bridge":
            self.synapse.call("POST", f"{CLIENT}/account/deactivate?user_id={user}", {}, "bridge", BRIDGE_ADDRESSES[0])
        else:
            self.request(user, "POST", "/account/deactivate", {"auth": auth})
        for number in (entry["address"] for entry in listed if entry["medium"] == "msisdn"):
            self.accounts[user].unbind(number, self.span())
        if by != "administrator" and user not in self.restricted:
            self.accounts[user] = Account()
            self.deleted.add(user)
        self.deactivated.add(user)
        self.tokens[user] = []

    def restrict(self, user: str, way: str, is_on: bool = True) -> None:
        if way == "suspend":
            self.synapse.call("PUT", f"{ADMIN}/v1/suspend/{user}", {"suspend": is_on}, self.admin)
        elif way == "lock":
            self.edit(user, {"locked": is_on})
        else:
            self.synapse.call("POST" if is_on else "DELETE", f"{ADMIN}/v1/users/{user}/shadow_ban", {}, self.admin)
        (self.restricted.add if is_on else self.restricted.discard)(user)

    def ban(self, way: str | None, deactivated_by: str | None) -> Callable[[str], bool]:
        """Returns an action that restricts a user with a session and a number, deactivates that user, or does both."""

        def action(user: str) -> bool:
            if not (self.tokens[user] and self.accounts[user].numbers):
                return False
            if way:
                self.restrict(user, way)
            if deactivated_by:
                self.deactivate(user, deactivated_by)
            else:
                self.quiet.add(user)
            return True

        action.__name__ = f"ban({way}, {deactivated_by})"
        return action

    def leave(self, user: str) -> bool:
        if not self.tokens[user]:
            return False
        self.deactivate(user, "user")
        return True

    def leave_after_pardon(self, user: str) -> bool:
        for is_on in (True, False):
            self.restrict(user, "suspend", is_on)
        return self.leave(user)

    def come_back(self, user: str) -> None:
        for way in RESTRICTIONS:
            self.restrict(user, way, is_on=False)
        self.edit(user, {"deactivated": False, "password": PASSWORD})
        self.deactivated.remove(user)
        self.began = time.time()
        self.log_in(user)


def back_fill(synapse: Synapse, exit_code: int) -> None:
    program = Path(sys.executable).with_name("bailiwick-synapse-backfill")
    done = subprocess.run([program, synapse.file], capture_output=True, text=True)
    # The administrator works on Synapse's host.
    assert done.returncode == exit_code and "skipped (local)" in done.stdout, done


def seconds(cell: str) -> float:
    # Python 3.10 reads neither `Z` nor a fraction without its last zeros.
    return datetime.fromisoformat(
        re.sub(r"\.\d+", lambda part: part[0].ljust(7, "0"), cell).replace("Z", "+00:00")
    ).timestamp()


def compare_addresses(rows: list[Json], uses: list[Use]) -> None:
    """The rows must be exactly these uses, in the order of time."""
    told = [(row["value"], row["event"], row["port"]) for row in rows]
    assert told == [(use.address, use.kind, "") for use in uses], f"the user had {uses}, but the answer has {told}"
    for row, use in zip(rows, uses, strict=True):
        assert use.when.overlaps(seconds(row["at"]), seconds(row["at"])), f"{row} happened in {use.when}"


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


def rows_of(rows: list[Json], user: str, kind: str) -> list[Json]:
    assert {row["account"] for row in rows} <= {*USERS}
    return [row for row in rows if (row["account"], row["kind"]) == (user, kind)]


def compare_period(rows: list[Json], user: str, account: Account, start: float) -> None:
    compare_addresses(rows_of(rows, user, "ip"), [use for use in account.uses if use.when.end >= start])
    compare_numbers(rows_of(rows, user, "phone"), account)


def compare_last(rows: list[Json], user: str, account: Account, asked_at: float) -> None:
    """The answer has the last minute with a use, and the numbers of the minute in which the order was entered."""
    addresses, numbers = rows_of(rows, user, "ip"), rows_of(rows, user, "phone")
    count = max(len(addresses), 1)
    compare_addresses(addresses, account.uses[-count:])
    if addresses:
        [minute] = {seconds(row["at"]) // 60 for row in addresses}
        assert all(use.when.start < minute * 60 for use in account.uses[:-count]), f"{addresses} lacks a use"
    current = [row["value"] for row in numbers if not row["until"]]
    assert current == ["+" + number for number in account.numbers[-1:]], f"{numbers} is not {account.numbers}"
    recent = [period for period in account.periods if not period.ended or period.ended.end + 1 >= asked_at // 60 * 60]
    assert {row["value"] for row in numbers} <= {"+" + period.number for period in recent}, f"{numbers} has an old one"


def tell_story(stack: ExitStack, folder: Path, options: argparse.Namespace) -> None:
    began, port = time.time(), options.port or free_ports()

    def step(name: str) -> None:
        print(f"{time.time() - began:4.0f} s  {name}", flush=True)

    step("Synapse runs without the module")
    cluster = Cluster(stack, options.program.resolve(), folder, port)
    cluster.settings["bridges"] = BRIDGE_NETWORKS
    (folder / "bridge.yaml").write_text(json.dumps(BRIDGE))
    config = {"bcrypt_rounds": 4, "app_service_config_files": [str(folder / "bridge.yaml")]}
    synapse = Synapse(stack, folder, port + 62, config | json.loads(options.config), options.worker)
    synapse.start(None)
    users = Users(synapse, random.Random(options.seed))
    stack.callback(lambda: (folder / "history.txt").write_text("\n".join(users.history)))
    users.play(*[users.log_in, users.move, users.bind] * 5, *[users.use_bridge] * 2)
    users.play(users.fall_quiet, users.fall_quiet)
    synapse.stop()
    users.let_weeks_pass()

    step("The module is turned on")
    cluster.wait_and_add_edge()
    synapse.start(cluster.settings)
    users.has_module = True
    back_fill(synapse, exit_code=0)
    # One of the quiet users returns.
    users.quiet.remove(min(users.quiet))
    users.keep_clients_open()
    changes = [users.bind, users.bind, users.unbind, users.give_away, users.unbind_strangers_number]
    daily = [users.log_in, users.log_in, users.move, users.move, users.guess_password, users.impersonate, *changes] * 3
    daily.append(users.use_bridge)
    ban = users.ban(None, "administrator")
    users.play(*daily, ban, users.ban("suspend", "user"), users.leave)

    step("The edge is down, and Synapse restarts")
    cluster.edge.stop(at_once=True)
    # A locked user can make no request, but a bridge can for that user.
    users.play(*daily, users.ban("shadow_ban", "user"), users.ban("lock", "bridge"), users.leave_after_pardon)
    users.play(*[users.come_back] * 3)
    assert synapse.metric('skipped_total{kind="deletion",reason="banned"}') == 4
    wait_until("a failed call is counted", lambda: synapse.metric("failed_calls_total"))
    assert synapse.metric('queue_length{kind="deletion"}') >= 1
    synapse.stop()
    cluster.edge.start()
    synapse.start(cluster.settings)
    users.keep_clients_open()
    users.play(*daily, ban, *[users.ban(way, None) for way in RESTRICTIONS])

    step("The queue drains")
    # The module reads sessions in the order of time, so it has all of them once the edge has refused this one.
    synapse.call("GET", f"{CLIENT}/account/whoami", None, users.admin, "240.0.0.1")
    wait_until("the last session is read", lambda: synapse.metric('refused_total{code="reserved"'), pause=1)
    wait_until("the queue is empty", lambda: synapse.metric("queue_length") == 0, pause=1)
    assert not synapse.metric('refused_total{code="loopback"'), "the local administrator would raise an alert"
    for reason in ("bridge", "local", "no_device"):
        assert synapse.metric(f'skipped_total{{kind="address",reason="{reason}"}}'), reason

    step("The back-fill is repeated")
    back_fill(synapse, exit_code=1)
    synapse.stop()
    logs = [line for process in synapse.processes for line in process.log.read_text().splitlines()]
    own_log = "\n".join(line for line in logs if " - bailiwick_synapse." in line)
    assert "with the code reserved" in own_log and "in the queue" in own_log, own_log
    assert not [line for line in logs if "Failed to run module API callback" in line]
    kept = own_log + "".join(file.read_text("latin-1") for file in (folder / "queue").iterdir())
    assert not [value for value in ("203.0.113.", "2001:db8:", "240.0.0.1", "491511234", "3361234") if value in kept]

    step("A court asks about all users")
    wait_until(
        "the vaults have erased the deleted accounts",
        lambda: all(cluster.count_addresses(user) <= len(users.accounts[user].uses) for user in users.deleted),
        pause=2,
    )
    asked_at = time.time()
    cluster.approve_order("period-1", {"subjects": USERS, "from": iso(began), "to": iso(asked_at)})
    cluster.approve_order("last-1", {"subjects": USERS, "last_address": True})
    period, last = cluster.open_answer("period-1"), cluster.open_answer("last-1")
    for user, account in users.accounts.items():
        compare_period(period, user, account, began)
        compare_last(last, user, account, asked_at)
    step(f"The answers' {len(period)} and {len(last)} rows equal the model, after {len(users.history)} actions")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the program bailiwick")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--port", type=int, help="the first of 70 ports; by default, free ones")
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
