"""Tests the module's parts with a mock edge, for the cases that story.py cannot arrange in a real cluster."""

import asyncio
import io
import json
import sqlite3
import tempfile
import unittest
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path
from typing import Any
from unittest import mock
from uuid import uuid4

from prometheus_client import REGISTRY
from synapse.api.auth.internal import InternalAuth
from synapse.module_api.errors import ConfigError

from bailiwick_synapse import Bailiwick, backfill, numbers
from bailiwick_synapse.addresses import AddressFilter
from bailiwick_synapse.config import Config
from bailiwick_synapse.edge import Accepted, Edge, EdgeError, Postponed, Refused
from bailiwick_synapse.events import Event, Kind, account_deleted, address_used, now, number_confirmed, number_ended
from bailiwick_synapse.queue import Queue
from bailiwick_synapse.sender import Sender
from bailiwick_synapse.sessions import Sessions, session_event
from mock_edge import Json, MockEdge, store_all

ADDRESS, DIGITS, OTHER_DIGITS = "203.0.113.7", "4915112345678", "4915187654321"


def login(account: str = "@a:x", address: str = ADDRESS) -> Event:
    return address_used(account, address, 1_700_000_000_001, "login", uuid4())


def result(status: str, code: str) -> Json:
    return {"status": status, "error": {"code": code, "message": f"{ADDRESS} {DIGITS}"}}


def metric(name: str, **labels: str) -> float:
    return REGISTRY.get_sample_value(f"bailiwick_synapse_{name}", labels) or 0


def later(seconds: int) -> Any:
    return mock.patch("time.time_ns", return_value=(now() + seconds * 1000) * 1_000_000)


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.edge = MockEdge(self.folder)
        self.addCleanup(self.edge.stop)
        self.config = Config.parse(self.edge.settings)
        self.file = self.folder / "queue/master.sqlite3"
        self.queue = Queue(self.file)
        self.database = sqlite3.connect(self.folder / "homeserver.db", isolation_level=None)
        self.addCleanup(self.database.close)
        self.txn: Any = self.database.cursor()
        self.txn.execute("CREATE TABLE user_ips (user_id, access_token, device_id, ip, last_seen)")
        self.txn.execute("CREATE TABLE devices (user_id, device_id, ip, last_seen)")
        self.txn.execute("CREATE TABLE access_tokens (user_id, device_id, token)")
        self.txn.execute("CREATE TABLE users (name, suspended, locked, shadow_banned)")
        self.txn.execute("CREATE TABLE user_threepids (user_id, medium, address UNIQUE, added_at)")

    def send(self, *kinds: Kind) -> None:
        for kind in kinds or Kind:
            Sender(kind, self.queue, Edge(self.config)).send_due()

    def bind(self, account: str, digits: str, at: int) -> None:
        self.txn.execute("REPLACE INTO user_threepids VALUES (?, 'msisdn', ?, ?)", (account, digits, at))

    def use(self, address: str, at: int, device: str | None = "PHONE") -> None:
        self.txn.execute("INSERT INTO user_ips VALUES ('@a:x', 'secret', ?, ?, ?)", (device, address, at))


class Delivery(Case):
    def test_events_outlast_a_restart_and_then_leave_no_trace(self) -> None:
        self.queue.put([login(), number_confirmed("@a:x", DIGITS, 1_700_000_000_001)])
        self.assertEqual((self.file.stat().st_mode & 0o777, self.file.parent.stat().st_mode & 0o777), (0o600, 0o700))
        self.queue = Queue(self.file)
        self.assertEqual(self.queue.length(Kind.NUMBER), 1)
        self.send()
        address, number = self.edge.records()
        self.assertEqual(
            address["ip"], {"address": ADDRESS, "event": "login", "seen_at": "2023-11-14T22:13:20.001+00:00"}
        )
        self.assertEqual((number["residence"], number["number"]), ("DE", "+" + DIGITS))
        self.assertNotRegex(b"".join(map(Path.read_bytes, self.file.parent.iterdir())), b"203.0.113|49151|@a:x")

    def test_a_refusal_is_erased_counted_and_logged_without_its_value(self) -> None:
        refused = metric("refused_total", kind="address", code="private")
        self.edge.answer = lambda *_: (200, {"results": [result("refused", "private"), result("unknown", "frozen")]})
        self.queue.put([login(), login()])
        with self.assertLogs() as logs:
            self.send()
        self.assertEqual(metric("refused_total", kind="address", code="private") - refused, 1)
        self.assertEqual(metric("queue_length", kind="address"), 1)
        self.assertRegex(logs.output[0], r"refused 1 with the code private \(1 in the queue\)")
        self.assertNotRegex("".join(logs.output), "203.0.113|49151|@a:x")

    def test_an_event_that_must_wait_holds_no_other_back(self) -> None:
        def answer(path: str, body: Json) -> tuple[int, Json]:
            return (429, {}) if body.get("account") == "@waits:x" else store_all(path, body)

        self.edge.answer = answer
        self.queue.put([account_deleted("@waits:x", 1), account_deleted("@b:x", 1), login()])
        with self.assertLogs():
            self.send()
            self.send()
        self.assertEqual([self.queue.length(kind) for kind in Kind], [0, 0, 0, 1])
        self.edge.answer = store_all
        with later(601):
            self.send()
        self.assertEqual(self.queue.length(Kind.DELETION), 0)

    def test_a_deletion_lets_its_accounts_records_go_first(self) -> None:
        self.queue.put([login(), account_deleted("@a:x", 1), account_deleted("@b:x", 1)])
        self.send(Kind.DELETION, Kind.ADDRESS, Kind.DELETION)
        self.assertEqual([body.get("account") for _, body in self.edge.calls], ["@b:x", None, "@a:x"])

    def test_a_deletion_waits_for_its_accounts_records_in_other_workers_queues(self) -> None:
        for record in login(), number_confirmed("@a:x", DIGITS, 1):
            self.edge.calls.clear()
            other = Queue(self.file.with_name("worker 1?.sqlite3"))
            other.put([record, account_deleted("@b:x", 1)])
            self.queue.put([account_deleted("@a:x", 1), account_deleted("@b:x", 1)])
            with self.assertLogs() as logs:
                self.send()
            self.assertRegex(logs.output[0], r"waits for its account's records in worker 1\?.sqlite3")
            Sender(record.kind, other, Edge(self.config)).send_due()
            with later(21):
                self.send()
            self.assertEqual([body.get("account") for _, body in self.edge.calls], ["@b:x", None, "@a:x"])

    def test_the_events_that_earlier_modules_have_queued_are_delivered(self) -> None:
        at, record_id = "2026-12-01T09:30:00Z", str(uuid4())
        phone = {"number": "+" + DIGITS, "confirmed_at": at}
        self.queue.put(Event(Kind.NUMBER, "@a:x", {"phone": phone} | more) for more in ({"id": record_id}, {}))
        names = [{"number": "+" + DIGITS}, {"id": record_id}, {}]
        self.queue.put(Event(Kind.ENDING, "@a:x", {"ended_at": at} | name) for name in names)
        self.edge.answer = lambda path, body: (
            (200, {"results": [result("unknown", "frozen")]}) if path == "/v1/records" else store_all(path, body)
        )
        with self.assertLogs():
            self.send()
        account = {"account": "@a:x", "residence": "DE"}
        expected = [
            ("/v1/numbers", {"numbers": [account | {"number": "+" + DIGITS, "since": at}]}),
            ("/v1/records", {"records": [account | {"phone": phone, "id": record_id}]}),
            ("/v1/numbers", {"numbers": [account | {"number": None, "since": at}] * 3}),
        ]
        self.assertEqual(self.edge.calls, expected)
        with later(6):
            [waiting] = self.queue.due(Kind.NUMBER, 9).values()
        self.assertEqual(waiting.fields["id"], record_id)

    def test_only_a_final_reply_finishes_an_event(self) -> None:
        ending, deletion = number_ended("@a:x", 1), account_deleted("@a:x", 1)
        for event, status, reply, outcome in [
            (login(), 200, {"results": [{"status": "duplicate"}]}, Accepted()),
            (login(), 200, {"results": [{"status": "unknown", "error": None}]}, Postponed("unknown", 5)),
            (login(), 200, {"results": [result("refused", "unserved")]}, Postponed("unserved", 600)),
            (login(), 200, {"results": [result("refused", "future")]}, Refused("future")),
            (login(), 200, {"results": [result("unknown", "clock")]}, Postponed("clock", 5)),
            (ending, 200, {"results": [result("refused", "future")]}, Postponed("future", 600)),
            (ending, 200, {"results": [result("unknown", "over_budget")]}, Postponed("over_budget", 5)),
            (deletion, 400, result("", "too_long"), Refused("too_long")),
            (deletion, 409, {}, Postponed("unserved", 600)),
            (deletion, 503, result("", "not_reached"), Postponed("not_reached", 5)),
        ]:
            self.edge.answer = mock.Mock(return_value=(status, reply))
            self.assertEqual(Edge(self.config).send([event]), [outcome])
        for event in (login(), ending, deletion):
            for status in (200, 400, 403, 404, 500):
                self.edge.answer = mock.Mock(return_value=(status, {}))
                self.assertRaisesRegex(EdgeError, str(status), Edge(self.config).send, [event])

    def test_the_edges_name_is_checked(self) -> None:
        config = Config.parse({**self.edge.settings, "edge": f"https://localhost:{self.edge.server_port}"})
        self.assertRaisesRegex(EdgeError, "not valid for 'localhost'", Edge(config).send, [login()])

    def test_a_forged_header_cannot_make_a_call_too_large(self) -> None:
        self.assertLess(len(json.dumps(login(address="\x01" * 16_000).fields)), 1000)


class Numbers(Case):
    def changes(self) -> list[tuple[str, str | None]]:
        """Returns the account and the digits of each row since the last call, with the endings first."""
        self.edge.calls.clear()
        self.send(Kind.ENDING, Kind.NUMBER)
        self.assertLessEqual({path for path, _ in self.edge.calls}, {"/v1/numbers"})
        self.times = [row["since"] for row in self.edge.records()]
        return [(row["account"], row["number"] and row["number"][1:]) for row in self.edge.records()]

    def test_a_number_that_is_given_away_ends_and_the_other_one_returns(self) -> None:
        self.bind("@a:x", OTHER_DIGITS, 1)
        self.bind("@a:x", DIGITS, 2)
        numbers.create_table(self.txn)
        self.bind("@b:x", DIGITS, 3)
        numbers.report_change(self.txn, self.queue, "@b:x", DIGITS)
        self.assertEqual(self.changes(), [("@a:x", None), ("@a:x", OTHER_DIGITS), ("@b:x", DIGITS)])
        self.assertEqual(len(set(self.times)), 1)

    def test_removing_a_strangers_number_reports_nothing(self) -> None:
        self.bind("@a:x", DIGITS, 1)
        numbers.create_table(self.txn)
        numbers.report_change(self.txn, self.queue, "@b:x", DIGITS)
        self.assertEqual(self.changes(), [])

    def test_changes_in_one_millisecond_keep_their_order(self) -> None:
        numbers.create_table(self.txn)
        with later(0):
            self.bind("@a:x", DIGITS, 1)
            numbers.report_change(self.txn, self.queue, "@a:x", DIGITS)
            self.txn.execute("DELETE FROM user_threepids")
            numbers.report_change(self.txn, self.queue, "@a:x", DIGITS)
        self.assertEqual(self.changes(), [("@a:x", None), ("@a:x", DIGITS)])
        self.assertGreater(*self.times)
        self.assertEqual(self.txn.execute("SELECT * FROM bailiwick_numbers").fetchall(), [])

    def test_only_the_number_on_record_is_ended(self) -> None:
        def change(statement: str) -> list[tuple[str, str | None]]:
            self.txn.execute(statement)
            numbers.report_change(self.txn, self.queue, "@a:x", DIGITS)
            return self.changes()

        self.bind("@a:x", OTHER_DIGITS, 1)
        self.bind("@a:x", DIGITS, 2)
        numbers.create_table(self.txn)
        self.assertEqual(change("DELETE FROM user_threepids WHERE added_at = 1"), [("@a:x", DIGITS)])
        self.assertEqual(change("DELETE FROM user_threepids"), [("@a:x", None)])

    def test_a_change_without_a_callback_is_reported_once(self) -> None:
        self.bind("@a:x", DIGITS, 1)
        numbers.create_table(self.txn)
        self.bind("@b:x", DIGITS, 2)
        with self.assertLogs():
            for _ in range(2):
                numbers.create_table(self.txn)
                numbers.report_missed_changes(self.txn, self.queue)
        self.assertEqual(self.changes(), [("@a:x", None), ("@b:x", DIGITS)])


class Addresses(Case):
    def test_an_id_depends_on_the_session_and_the_time_but_not_on_the_address(self) -> None:
        rows = [("t", ADDRESS, 1), ("t", "2001:db8::1", 1), ("u", ADDRESS, 1), ("t", ADDRESS, 2)]
        first, *others = [session_event("@a:x", *row).fields["id"] for row in rows]
        self.assertEqual([other == first for other in others], [True, False, False])

    def test_late_rows_and_rows_from_a_long_pause_are_queued_once(self) -> None:
        sessions = Sessions(self.queue, AddressFilter([]))
        skipped = metric("skipped_total", kind="address", reason="no_device")
        self.use("192.0.2.1", now())
        self.use("192.0.2.8", now(), device=None)
        self.use("192.0.2.9", now(), device="dummy-device")
        sessions.queue_new_rows(self.txn)
        self.use("192.0.2.2", now() - 30_000)
        sessions.queue_new_rows(self.txn)
        self.send()
        self.assertEqual([record["ip"]["address"] for record in self.edge.records()], ["192.0.2.1", "192.0.2.2"])
        self.assertEqual(metric("skipped_total", kind="address", reason="no_device") - skipped, 2)
        self.use("192.0.2.3", now() + 1_000_000)
        with later(3600):
            sessions = Sessions(Queue(self.file), AddressFilter([]))
            while sessions.queue_new_rows(self.txn):
                pass
            self.send()
        self.assertEqual(self.edge.records()[-1]["ip"]["address"], "192.0.2.3")

    def test_a_device_with_the_name_of_a_bridge_hides_nothing_but_a_bridges_address_is_left_out(self) -> None:
        config = Config.parse({**self.edge.settings, "bridges": "192.0.2.8 2001:db8::8"})
        sessions = Sessions(self.queue, AddressFilter(config.bridges))
        self.txn.execute("INSERT INTO devices VALUES ('@a:x', 'dummy-device', NULL, NULL)")
        self.use("192.0.2.1", now() - 1, device="dummy-device")
        self.use("192.0.2.8", now() - 2)
        sessions.queue_new_rows(self.txn)
        self.send()
        self.assertEqual([record["ip"]["address"] for record in self.edge.records()], ["192.0.2.1"])

    def test_every_renewal_of_an_open_client_is_sent(self) -> None:
        sessions = Sessions(self.queue, AddressFilter([]))
        self.use(ADDRESS, 0)
        for minutes in range(2, 22, 2):
            with later(minutes * 60):
                self.txn.execute("UPDATE user_ips SET last_seen = ?", (now(),))
                sessions.queue_new_rows(self.txn)
                self.send(Kind.ADDRESS)
        self.assertEqual(len({record["id"] for record in self.edge.records()}), 10)

    def test_a_bridge_is_recognised_in_every_spelling_that_the_edge_accepts(self) -> None:
        bridges = ["192.0.2.8/30", "2001:db8:b::/48", "198.51.100.1:29318", "::ffff:198.51.100.8/126"]
        addresses = AddressFilter(Config.parse({**self.edge.settings, "bridges": bridges}).bridges)
        skipped = ["192.0.2.11", "192.0.2.8:443", "/192.0.2.8", "192.0.2.8/32", "[::ffff:192.0.2.9]:1", "198.51.100.1"]
        skipped += ["64:ff9b::192.0.2.8", "2001:DB8:B::7", "[2001:db8:b::7]", "[2001:db8:b::7]:443", "198.51.100.9"]
        sent = ["192.0.2.7", "192.0.2.12:443", "2001:db8:c::1", "::192.0.2.8", "unknown", ""]
        self.assertEqual([text for text in skipped + sent if addresses.admit(login(address=text))], sent)

    def test_the_edge_sees_a_broken_proxy_but_no_local_bot(self) -> None:
        for local in ("127.0.0.1", "172.17.0.1:4711", "unix_socket"):
            addresses = AddressFilter([])
            with self.assertLogs() as logs:
                self.assertFalse(any(addresses.admit(login("@bot:x", local)) for _ in range(200)))
                admitted = [addresses.admit(login(f"@{name}:x", local)) for name in "abcdda"]
                with later(3601):
                    self.assertFalse(addresses.admit(login("@bot:x", local)))
            self.assertEqual((admitted, len(logs.output)), ([False, False, True, True, True, True], 2))

    def test_the_log_warns_if_every_address_is_a_bridges(self) -> None:
        addresses = AddressFilter(["127.0.0.1"])
        with self.assertNoLogs():
            for address in [ADDRESS, *["127.0.0.1"] * 99] * 2:
                addresses.admit(login(address=address))
        with self.assertLogs(level="WARNING"):
            addresses.admit(login(address="127.0.0.1"))


class Backfill(Case):
    def run_backfill(self) -> tuple[int, str]:
        database = {"name": "sqlite3", "args": {"database": str(self.folder / "homeserver.db")}}
        modules = [{"module": "bailiwick_synapse.Bailiwick", "config": self.edge.settings}]
        (self.folder / "a.yaml").write_text(json.dumps({"database": database, "modules": []}))
        (self.folder / "b.yaml").write_text(json.dumps({"modules": modules}))
        output = io.StringIO()
        with mock.patch("sys.argv", ["backfill", str(self.folder)]), mock.patch("time.sleep"):  # noqa: SIM117
            with redirect_stdout(output), redirect_stderr(output):
                return backfill.main(), output.getvalue()

    def test_a_repetition_sends_the_same_records(self) -> None:
        self.bind("@a:x", DIGITS, 1)
        for at in range(501):
            self.use(ADDRESS, at)
        code, output = self.run_backfill()
        self.assertEqual((code, "start Synapse with the module first" in output), (2, True))
        numbers.create_table(self.txn)
        for _ in range(2):
            self.assertEqual(
                self.run_backfill(), (0, "numbers: 1 accepted\naddresses: 501 accepted\ndevices: 0 accepted\n")
            )
        calls = self.edge.calls
        self.assertEqual(calls[:3], calls[3:])
        self.assertEqual([path for path, _ in calls[:3]], ["/v1/numbers", "/v1/records", "/v1/records"])

    def test_a_number_that_the_module_has_sent_is_repeated_as_the_same_row(self) -> None:
        numbers.create_table(self.txn)
        self.bind("@b:x", OTHER_DIGITS, 2)
        numbers.report_change(self.txn, self.queue, "@b:x", OTHER_DIGITS)
        self.send()
        self.run_backfill()
        first, second = self.edge.records()
        self.assertEqual(first, second)

    def test_a_devices_last_use_has_one_id_before_and_after_it_is_pruned(self) -> None:
        numbers.create_table(self.txn)
        self.edge.settings["bridges"] = ["192.0.2.8"]
        self.use(ADDRESS, 1)
        self.txn.execute("INSERT INTO access_tokens VALUES ('@a:x', 'PHONE', 'secret')")
        devices = [("PHONE", ADDRESS, 1), ("NO_TOKEN", "192.0.2.1", 2), ("BRIDGE", "192.0.2.8", 3), ("NEW", None, None)]
        self.txn.executemany("INSERT INTO devices VALUES ('@a:x', ?, ?, ?)", devices)
        self.assertIn("addresses: 1 accepted\ndevices: 1 accepted, 1 skipped (bridge)", self.run_backfill()[1])
        self.txn.execute("DELETE FROM user_ips")
        self.assertIn("addresses: 0 accepted\ndevices: 2 accepted", self.run_backfill()[1])
        self.assertEqual(self.edge.records()[:2], self.edge.records()[2:])
        self.edge.answer = lambda *_: (200, {"results": [result("refused", "past_retention")] * 2})
        code, output = self.run_backfill()
        self.assertEqual((code, "2 refused (past_retention)" in output), (0, True))

    def test_the_exit_code_tells_refusals_from_unknown_outcomes(self) -> None:
        numbers.create_table(self.txn)
        self.use(ADDRESS, 1)
        self.edge.answer = lambda *_: (200, {"results": [result("refused", "private")]})
        self.assertEqual(
            self.run_backfill(),
            (1, "numbers: 0 accepted\naddresses: 0 accepted, 1 refused (private)\ndevices: 0 accepted\n"),
        )
        self.edge.answer = lambda *_: (200, {"results": [result("unknown", "no_session")]})
        code, output = self.run_backfill()
        self.assertEqual((code, "no_session" in output), (4, True))


class Callbacks(Case):
    def load(self, auth: object, *application_services: str) -> dict[str, Any]:
        """Loads the module without its senders, and returns the callbacks that it registers."""
        api = mock.Mock(worker_name=None, defer_to_thread=asyncio.to_thread)
        api.run_db_interaction = mock.AsyncMock(side_effect=lambda _, work, *arguments: work(self.txn, *arguments))
        api._store.db_pool._db_pool.connect.return_value = self.database
        api._hs.get_auth.return_value = auth
        api._hs.config.appservice.app_service_config_files = application_services
        with mock.patch.object(Sender, "start"):
            Bailiwick(self.config, api)
        return {name: value for call in api.method_calls for name, value in call.kwargs.items()}

    def test_nothing_is_deleted_with_matrix_authentication_service(self) -> None:
        with self.assertLogs(level="WARNING") as logs:
            changed = self.load(object())["on_user_deactivation_status_changed"]
        self.assertIn("sends no deletion", logs.output[0])
        asyncio.run(changed("@left:x", True, False))
        self.assertEqual(Queue(self.file).length(Kind.DELETION), 0)

    def test_a_missing_part_of_synapse_is_named_at_the_start(self) -> None:
        with mock.patch("synapse.__version__", "1.99.0"):
            self.assertRaisesRegex(ConfigError, "needs 1.122", self.load, mock.Mock(InternalAuth))
        with mock.patch.dict("sys.modules", {"synapse.api.auth.internal": None}):
            self.assertRaisesRegex(ConfigError, "auth.internal", self.load, mock.Mock(InternalAuth))
        self.txn.execute("ALTER TABLE users RENAME suspended TO paused")
        self.assertRaisesRegex(ConfigError, "no such column: suspended", self.load, mock.Mock(InternalAuth))

    def test_a_bridges_login_is_not_the_users(self) -> None:
        self.assertRaisesRegex(ConfigError, "bridges: list", self.load, mock.Mock(InternalAuth), "irc.yaml")
        self.config = Config.parse({**self.edge.settings, "bridges": "192.0.2.8 2001:0DB8::8"})
        self.queue = Queue(Path(self.config.queue, "master.sqlite3"))
        on_login = self.load(mock.Mock(InternalAuth), "irc.yaml")["check_login_for_spam"]
        for address in "192.0.2.8", "::ffff:192.0.2.8", "2001:db8::8", "192.0.2.1":
            asyncio.run(on_login("@a:x", None, None, [(None, address)]))
        self.send()
        self.assertEqual([record["ip"]["address"] for record in self.edge.records()], ["192.0.2.1"])

    def test_only_a_users_own_deactivation_is_a_deletion(self) -> None:
        changed = self.load(mock.Mock(InternalAuth))["on_user_deactivation_status_changed"]
        restricted = [("@suspended:x", 1, 0, None), ("@locked:x", 0, 1, 0), ("@shadowed:x", 0, 0, 1)]
        self.txn.executemany("INSERT INTO users VALUES (?, ?, ?, ?)", [*restricted, ("@left:x", 0, 0, None)])
        for user, *_ in restricted:
            asyncio.run(changed(user, True, False))
        for arguments in [("@banned:x", True, True), ("@back:x", False, False), ("@left:x", True, False)]:
            asyncio.run(changed(*arguments))
        self.assertEqual(self.queue.due(Kind.DELETION, 9), {})
        with later(21):
            [deletion] = self.queue.due(Kind.DELETION, 9).values()
        self.assertEqual((deletion.account, list(deletion.fields)), ("@left:x", ["deleted_at"]))

    def test_a_login_succeeds_although_the_disk_is_full(self) -> None:
        check = self.load(mock.Mock(InternalAuth))["check_login_for_spam"]
        full = sqlite3.OperationalError("database or disk is full")
        dropped = metric("dropped_total")
        with mock.patch.object(Queue, "put", side_effect=full), self.assertLogs(level="ERROR"):
            self.assertEqual(asyncio.run(check("@a:x", None, None, [(None, ADDRESS)])), "NOT_SPAM")
        self.assertEqual(metric("dropped_total") - dropped, 1)

    def test_a_former_limit_of_the_queue_is_ignored(self) -> None:
        limited = Bailiwick.parse_config(self.edge.settings | {"queue_limit": 1})
        self.assertEqual(limited, Bailiwick.parse_config(self.edge.settings))

    def test_a_wrong_setting_is_named(self) -> None:
        self.assertRaisesRegex(ConfigError, "edge: this setting is missing", Bailiwick.parse_config, {})
        wrong = [("edge", "http://e"), ("residence", False), ("residence", "de"), ("port", 1)]
        wrong += [("bridges", value) for value in (None, [1], ["irc.example.org"], "192.0.2.10/24")]
        for name, value in [*wrong, ("authority", str(self.folder / "none")), ("key", str(self.folder / "none"))]:
            self.assertRaisesRegex(ConfigError, f"{name}: ", Bailiwick.parse_config, self.edge.settings | {name: value})

    def test_a_newer_queue_is_refused(self) -> None:
        sqlite3.connect(self.file).execute("PRAGMA user_version = 2").connection.close()
        self.assertRaisesRegex(ConfigError, "has format version 2", self.load, mock.Mock(InternalAuth))
