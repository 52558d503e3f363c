"""The users of a cluster during an upgrade: a backend that stores records, and the people who work on requests."""

import datetime
import itertools
import json
import time
import uuid

from cluster import require, wait_for

AUTHORITIES = {"FR": "tribunal-paris", "DE": "amtsgericht-berlin", "US": "court-northern-california"}
# These ranges are reserved for examples. Each has at least 100 numbers.
PHONE_PREFIXES = {"FR": "+331990012", "DE": "+4930231250", "US": "+141555501"}
REVIEWERS = ["anna", "ben", "dora", "emil"]
RECIPIENT = ["--recipient", "dev/keys/desk-1.card.toml"]
MAX_RECORDS_PER_REQUEST = 10_000
HOUR = 3600
# The period of most orders: the last eleven hours.
RECENT = object()
NO_DATA = "Answer to your order: no data"


def timestamp(seconds):
    return datetime.datetime.fromtimestamp(int(seconds), datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def this_minute():
    return time.time() // 60 * 60


def jurisdiction_of(account):
    """Every account's id begins with its jurisdiction, as in `fr-1`."""
    return account[:2].upper()


def has_ids(account):
    """The other accounts' backend leaves ids out, as 1.7.0 allows. Its edge derives them from the values."""
    return "-plain" not in account


def in_jurisdiction(account):
    return "--jurisdiction", jurisdiction_of(account)


class Backend:
    """Stores invented records, and remembers each one that the edge has acknowledged."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.serial_numbers = itertools.count()
        # For each account, the value, port and time of its records by their id.
        self.acknowledged = {}
        self.longest_wait_seconds = 0

    def invent(self, account, seconds, has_phone=False):
        serial = next(self.serial_numbers)
        # Only its id lets an edge recognise a retry, also one that reaches the other release.
        record = {"account": account, "residence": jurisdiction_of(account)}
        if has_ids(account):
            record["id"] = str(uuid.uuid4())
        if has_phone:
            number = f"{PHONE_PREFIXES[record['residence']]}{serial % 97:02}"
            return record | {"phone": {"number": number, "confirmed_at": timestamp(seconds)}}
        address = f"198.51.100.{serial % 250 + 1}" if serial % 2 else f"2001:db8::{serial % 0xFFFF + 1:x}"
        login = {"address": address, "port": 1024 + serial % 64_000, "seen_at": timestamp(seconds)}
        # Releases before 1.0.0 require the transport and the event.
        return record | {"ip": login | {"transport": "tcp", "event": "login"}}

    def fill(self, account, count):
        """Stores records from ten hours ago to one hour ago. One in 25 is a phone number."""
        start = time.time() - 10 * HOUR
        records = [self.invent(account, start + 9 * HOUR * index / count, index % 25 == 0) for index in range(count)]
        for index in range(0, count, 1000):
            self.store(records[index:index + 1000])

    def store(self, records):
        """Sends records until the edge has acknowledged them all."""
        pending = list(records)

        def send_pending():
            for record, result in zip(list(pending), self.cluster.put_records(pending) or []):
                require(result["status"] != "refused", f"the edge refused {record}: {result}")
                if result["status"] in ("stored", "duplicate"):
                    pending.remove(record)
                    self.acknowledged.setdefault(record["account"], {})[result["id"].replace("-", "")] = content(record)
            return not pending

        wait_for("the edge to acknowledge records", send_pending)

    def store_number(self, account):
        record = self.invent(account, this_minute() - 3 * HOUR, has_phone=True)
        self.store([record])
        return record

    def end_by_digits(self, record, seconds=None):
        """Ends a record's number by naming only its digits, and returns the time of the end."""
        ending = {"account": record["account"], "residence": record["residence"], "number": record["phone"]["number"],
                  "ended_at": timestamp(seconds or this_minute() - 2 * HOUR)}

        def send():
            results = self.cluster.put_records([ending], "/v1/endings") or [{"status": "unknown"}]
            require(results[0]["status"] != "refused", f"the edge refused {ending}: {results}")
            return results[0]["status"] != "unknown"

        wait_for("the edge to acknowledge an ending", send)
        return ending["ended_at"]

    def keep_storing(self, stop):
        """Stores a few records in every jurisdiction twice a second, until the event `stop` is set."""
        while not stop.wait(0.5):
            start = time.monotonic()
            # A request's period ends at a whole minute, and the last request must cover these records.
            self.store([self.invent(f"{name.lower()}-{kind}", time.time() - 120) for name in AUTHORITIES for kind in ("live", "plain")])
            self.longest_wait_seconds = max(self.longest_wait_seconds, time.monotonic() - start)


def content(record):
    if phone := record.get("phone"):
        return phone["number"], None, phone["confirmed_at"]
    return record["ip"]["address"], record["ip"]["port"], record["ip"]["seen_at"]


class Office:
    """Works on requests with one release's command line. A request is a pair of its id and its account."""

    references = (f"case-{number}" for number in itertools.count(1))

    def __init__(self, cluster, backend, program, samples):
        self.cluster = cluster
        self.backend = backend
        self.program = program
        self.samples = samples

    def call(self, person, *words):
        return self.cluster.call(self.program, person, *words)

    def enter(self, account):
        """Enters a request for all of an account's records. Germany's policy needs a signed order."""
        jurisdiction = jurisdiction_of(account)
        if jurisdiction == "DE":
            return self.enter_order(account, self.sign_order([account], ["phone", "ip"], "history"))
        entered = self.call(
            "intake-1", "request", "new", *in_jurisdiction(account), "--authority", AUTHORITIES[jurisdiction],
            "--reference", next(self.references), "--subject", account, "--kind", "phone", "--kind", "ip",
            "--purpose", "history", "--from", timestamp(this_minute() - 11 * HOUR), "--to", timestamp(this_minute()),
            "--cap", MAX_RECORDS_PER_REQUEST, "--legal-basis", "an example", *RECIPIENT)
        return entered["request"], account

    def sign_order(self, subjects, kinds, purpose, period=RECENT, reference=None):
        """Signs a German order, and returns the name of its file. The period is a pair of times, `RECENT` or None."""
        name, now = next(self.references), this_minute()
        scope = {"subjects": subjects, "kinds": kinds, "purpose": purpose}
        if period:
            start, end = (now - 11 * HOUR, now) if period is RECENT else period
            scope |= {"from": timestamp(start), "to": timestamp(end)}
        order = json.loads((self.samples / "order.json").read_text()) | {
            "reference": reference or name, "scope": scope, "issued_at": timestamp(now), "valid_from": timestamp(now - HOUR),
            "valid_until": timestamp(now + 240 * HOUR)}
        (self.cluster.folder / "unsigned.json").write_text(json.dumps(order))
        key = "dev/keys/officer-amtsgericht-berlin.key"
        self.call(None, "order", "sign", "unsigned.json", "--key", key, "--out", f"{name}.json")
        return f"{name}.json"

    def order_options(self):
        return "--jurisdiction", "DE", "--findings", self.samples / "findings.json", *RECIPIENT

    def enter_order(self, account, order, *options):
        entered = self.call("intake-1", "order", "enter", order, "--cap", MAX_RECORDS_PER_REQUEST, *self.order_options(), *options)
        return entered["request"], account

    def enter_search(self, account, order):
        return self.call("intake-1", "request", "search", "--order", order, *self.order_options())["request"], account

    @staticmethod
    def arguments(request):
        request_id, account = request
        return request_id, *in_jurisdiction(account)

    def state(self, request):
        return self.call("auditor-1", "request", "show", *self.arguments(request))["state"]

    def wait_for_state(self, request, *states):
        wait_for(f"{request} to be {' or '.join(states)}", lambda: self.state(request) in states)

    def approve(self, request, reviewers=REVIEWERS):
        self.wait_for_state(request, "in-review")
        for reviewer in reviewers:
            self.call(reviewer, "review", "approve", *self.arguments(request), "--checklist", "answers.txt", "--yes")

    def refuse(self, request):
        self.wait_for_state(request, "in-review")
        for reviewer in REVIEWERS[2:]:
            self.call(reviewer, "review", "refuse", *self.arguments(request), "--code", "overbroad", "--yes")

    def release(self, request):
        """Waits for an approved request's release, and clears it if it waits for the enforcing authority."""
        request_id, account = request
        self.wait_for_state(request, "held-for-authority", "disclosed")
        if self.state(request) == "held-for-authority":
            for reviewer in ("anna", "dora"):
                self.call(reviewer, "request", "state", request_id, "enforcing-cleared", *in_jurisdiction(account), "--yes")

    def open_and_compare(self, request):
        """Opens an approved request, requires exactly the acknowledged records of its account, and returns them."""
        request_id, account = request
        self.release(request)
        file = self.cluster.folder / f"{request_id}.ndjson"
        self.call("desk-1", "disclose", "open", *self.arguments(request), "--out", file, "--wait-seconds", 120)
        lines = [json.loads(line) for line in file.read_text().splitlines()]
        opened = sorted((line["record"], (line["value"], line.get("port"), line["at"])) for line in lines)
        expected = sorted(self.backend.acknowledged[account].items())
        if not has_ids(account):
            # A retry without an id can store a copy, whose first id the backend has never learnt.
            opened, expected = ({content for _, content in records} for records in (opened, expected))
        require(opened == expected, f"{account} has {len(expected)} records, {len(opened)} were opened, and "
                                    f"{len(set(opened) & set(expected))} are the same; see {file}")
        return lines

    def disclose(self, account):
        request = self.enter(account)
        self.approve(request)
        return self.open_and_compare(request)

    def enter_empty(self):
        """Enters a signed order about an account without records, and has it approved if the vaults ask for that."""
        account = f"de-unknown-{next(self.references)}"
        order = self.sign_order([account], ["phone"], "identify")
        request = self.enter_order(account, order)
        self.wait_for_state(request, "no-data", "in-review")
        if self.state(request) == "in-review":
            self.approve(request)
        return request, order

    def deny(self, request, order):
        """Requires the letter about an order without records, and returns it."""
        self.wait_for_state(request, "no-data")
        letter = self.call("intake-1", "request", "letter", *self.arguments(request), "--order", order, "--language", "en")["letter"]
        require(NO_DATA in letter, f"the letter about {request} denies no records: {letter}")
        return letter

    def place_hold(self, account):
        hold = self.call("intake-1", "hold", "place", *in_jurisdiction(account), "--subject", account,
                         "--basis", "an example", "--case", next(self.references), "--yes")["hold"]
        self.call("anna", "hold", "agree", hold, *in_jurisdiction(account), "--yes")
        return hold

    def erase(self, account):
        """Asks for an account's erasure, and returns the number of erased records."""
        return self.call("intake-1", "erase", "request", *in_jurisdiction(account), "--subject", account, "--yes")[0]["erased"]

    def has_records(self, account):
        return bool(self.call("intake-1", "record", "list", *in_jurisdiction(account), "--subject", account))
