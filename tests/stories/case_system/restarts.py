"""Takes orders through a case system that dies after each step, and plays the people: restarts.py BAILIWICK.

DEV is the folder of a running `bailiwick dev --search-abroad`, and DESK is the address of its desk.
"""

import csv
import datetime
import http.client
import json
import os
import re
import shutil
import signal
import ssl
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

HERE = Path(__file__).parent
CONFIG = HERE.parents[2] / "config"
DEV = Path(os.environ["DEV"])
AUTHORITY, CERTIFICATE, KEY = (DEV / "tls" / name for name in ["authority.pem", "backend-1.pem", "backend-1.key"])
PATIENCE = 240


def command(person: str, *arguments: str | Path) -> None:
    profile = DEV / f"profiles/{person}.toml"
    line = ["bailiwick", "--profile", profile, *arguments]
    done = subprocess.run(line, capture_output=True, text=True, timeout=PATIENCE)
    assert done.returncode == 0, f"{person} {arguments}: {done.stderr}"


def read(path: str) -> Any:
    tls = ssl.create_default_context(cafile=AUTHORITY)
    tls.load_cert_chain(CERTIFICATE, KEY)
    desk = http.client.HTTPSConnection(os.environ["DESK"], context=tls)
    desk.request("GET", f"/v1/{path}")
    reply = desk.getresponse()
    assert reply.status == 200, reply.read()
    return json.load(reply)


class Order:
    """An order with its folder, and the program that works on it."""

    def __init__(self, work: Path, reference: str, accounts: list[str], skipped_death: str = "", **more: Any) -> None:
        self.reference, self.folder, self.outbox = reference, work / reference, work / f"{reference}-outbox"
        self.folder.mkdir()
        self.outbox.mkdir()
        (self.folder / "scan.pdf").write_text(f"An invented order, {reference}")
        (self.folder / "deaths").write_text(f"{skipped_death}\n")
        shutil.copy(CONFIG / "findings.json", self.folder)
        now = datetime.datetime.now(datetime.timezone.utc)
        order = json.loads((CONFIG / "order.json").read_text()) | {
            "reference": reference,
            "officer": "not-listed",
            "issued_at": now.isoformat(),
            "valid_from": now.isoformat(),
            "valid_until": (now + datetime.timedelta(days=20)).isoformat(),
            "scope": {"subjects": accounts, "kinds": ["phone"], "purpose": "identify"},
        }
        (self.folder / "order.json").write_text(json.dumps(order | more))
        (self.folder / "calls").touch()
        self.process = self.start()

    def __enter__(self) -> "Order":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()

    def start(self) -> subprocess.Popen[bytes]:
        send = ["sh", "-c", 'cp -r "$1" "$(mktemp -d -p "$0")"', self.outbox]
        return subprocess.Popen([sys.executable, HERE / "mortal.py", self.folder, *send], stdout=subprocess.DEVNULL)

    def keep_running_until(self, is_reached: Callable[[], bool]) -> None:
        end = time.monotonic() + PATIENCE
        while not is_reached():
            assert time.monotonic() < end, f"{self.reference} is stuck: {self.deaths()}"
            status = self.process.poll()
            if status == -signal.SIGKILL:
                self.process = self.start()
            else:
                assert status is None or is_reached(), f"{self.reference} has ended with {status}"
            time.sleep(0.05)

    def deaths(self) -> str:
        return (self.folder / "deaths").read_text()

    def check_waits(self) -> None:
        """Checks that the program reads its tasks three more times, and sends nothing."""
        calls = self.folder / "calls"
        before = calls.read_text().count("/tasks")
        self.keep_running_until(lambda: calls.read_text().count("/tasks") >= before + 3)
        assert not any(self.outbox.iterdir()), "an answer was sent too early"

    def requests(self, *places: str) -> dict[str, Any]:
        """Returns the request in each of the places, and checks that the vaults have no other."""
        found = [
            (place, request)
            for place in ["DE", "FR", "US"]
            for request in read(f"requests/{place}")["requests"]
            if request["reference"] == self.reference
        ]
        assert [place for place, _ in found] == list(places), found
        return {place: read(f"requests/{place}/{request['id']}") for place, request in found}

    def vouch(self, *places: str) -> dict[str, str]:
        """Has one clerk sign the entered order, and another call back."""
        requests = self.requests(*places)
        for request in requests.values():
            state = ["request", "state", request["id"]]
            command("chloe", *state, "transcribed", "--yes")
            command("fay", *state, "called-back", "--contact", request["contact"], "--yes")
        return {place: request["id"] for place, request in requests.items()}

    def finish(self, steps: list[str], *places: str) -> Path:
        """Runs the program to its end, checks that it has died at the steps, and returns the last answer."""
        self.keep_running_until(lambda: self.process.poll() == 0)
        for step in ["after POST /v1/arrivals\n", "after sending", *steps]:
            assert step in self.deaths(), f"{step} is not among {self.deaths()}"
        for place, request in self.requests(*places).items():
            assert request["unsent"] is False, request
            assert f"POST /v1/requests/{place}" in self.deaths()
            assert f"{request['id']}/sent" in self.deaths()
        # Only the death between sending and noting that repeats the answer.
        first, second = sorted(self.outbox.glob("*/answer"), key=lambda answer: answer.stat().st_mtime)
        assert numbers(first) == numbers(second)
        return second


def numbers(answer: Path) -> set[tuple[str, str]]:
    rows = [row for file in answer.glob("*/records.csv") for row in csv.reader(file.read_text().splitlines()[1:])]
    return {(row[0], row[2].lstrip("'")) for row in rows}


def store(account: str, number: str) -> tuple[str, str]:
    command("backend-1", "record", "put", "--account", account, "--phone", number, "--at", "2026-01-15T12:00:00Z")
    return account, number


def decide(request: str, people: list[str], verb: str, *options: str | Path) -> None:
    command("intake-1", "request", "watch", request, "--until", "in-review")
    for person in people:
        command(person, "review", verb, request, *options, "--yes")


def approve(order: Order, request: str) -> None:
    """Has both committees approve, and runs the program until it has acknowledged the delivery."""
    decide(request, ["anna", "ben", "dora", "emil"], "approve", "--checklist", CONFIG / "example-answers.txt")
    order.keep_running_until(lambda: f"after disclose open {request} last" in order.deaths())
    for step in ["during disclose open {} first", "after disclose open {} first", "during disclose open {} last"]:
        assert step.format(request) in order.deaths()


def two_jurisdictions(work: Path) -> None:
    stored = {store("berta", "+491713920011"), store("colette", "+33639980011")}
    with Order(work, "abroad-1", ["berta", "colette"]) as order:
        order.check_waits()
        requests = order.vouch("DE", "FR")
        approve(order, requests["DE"])
        order.check_waits()
        approve(order, requests["FR"])
        answer = order.finish(["after disclose package"], "DE", "FR")
    assert numbers(answer) == stored and (answer / "answer.pdf").exists()


def refusal(work: Path) -> None:
    """The program misses the reply to its entry, and stays dead until the request has ended."""
    store("rolf", "+491713920012")
    with Order(work, "refused-1", ["rolf"], skipped_death="during POST /v1/requests/DE") as order:
        order.keep_running_until(lambda: "after POST /v1/requests/DE" in order.deaths())
        request = order.vouch("DE")["DE"]
        decide(request, ["anna"], "refuse", "--code", "overbroad")
        for person in ["gina", "hugo"]:
            command(person, "panel", "refuse", request, "--code", "overbroad", "--yes")
        answer = order.finish([], "DE")
    assert [file.name for file in answer.iterdir()] == ["letter.txt"]
    letter = (answer / "letter.txt").read_text(encoding="utf-8")
    assert "refused-1" in letter and "mehr Daten" in letter, letter


def no_data(work: Path) -> None:
    with Order(work, "empty-1", ["nobody"]) as order:
        order.check_waits()
        request = order.vouch("DE")["DE"]
        order.check_waits()
        decide(request, ["anna", "ben", "dora", "emil"], "approve", "--checklist", CONFIG / "example-answers.txt")
        answer = order.finish([], "DE")
    letter = (answer / "letter.txt").read_text(encoding="utf-8")
    assert "empty-1" in letter and "Anordnung: keine Daten" in letter, letter


def withdrawal(work: Path) -> None:
    store("wanda", "+491713920013")
    with Order(work, "withdrawn-1", ["wanda"]) as order:
        order.check_waits()
        request = order.vouch("DE")["DE"]
        command("fay", "request", "state", request, "withdrawn", "--yes")
        order.keep_running_until(lambda: order.process.poll() == 1)
        assert not any(order.outbox.iterdir()), "a withdrawn order was answered"
        order.requests("DE")


def two_worlds(work: Path) -> None:
    """A rule refuses two orders. One account has a number in France, and the other does not exist."""
    store("fanny", "+33639980014")
    offence = {"code": "criticism-of-the-government", "label": "an article", "maximum_years": 5}
    folders = []
    for number, account, places in [(1, "fanny", ["DE", "FR"]), (2, "nina", ["DE"])]:
        with Order(work, f"world-{number}", [account], offence=offence) as order:
            order.keep_running_until(lambda: order.process.poll() == 0)
            order.requests(*places)
        files = order.outbox.glob("*/answer/*")
        folders.append({(file.name, re.sub(r"\w*\d\w*|\b[a-f]{8}\b", "", file.read_text("utf-8"))) for file in files})
    assert folders[0] == folders[1] and [name for name, _ in folders[0]] == ["letter.txt"], folders


def main() -> None:
    with tempfile.TemporaryDirectory() as scratch, ThreadPoolExecutor() as pool:
        work = Path(scratch)
        (work / "bailiwick").symlink_to(sys.argv[1])
        os.environ.update(
            PATH=f"{work}:{os.environ['PATH']}",
            AUTHORITY=str(AUTHORITY),
            CERTIFICATE=str(CERTIFICATE),
            KEY=str(KEY),
            CLERK="chloe",
            RECIPIENT="desk-1",
            BAILIWICK_PROFILE=str(DEV / "profiles/desk-1.toml"),
        )
        list(pool.map(lambda story: story(work), [two_jurisdictions, refusal, no_data, withdrawal, two_worlds]))


main()
