"""Starts a development cluster and real Synapse on loopback, and calls them."""

import csv
import hashlib
import hmac
import json
import random
import socket
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from datetime import datetime, timezone
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

REPOSITORY = Path(__file__).resolve().parents[2]
PASSWORD = "correct horse"
Json = dict[str, Any]


def wait_until(what: str, condition: Callable[[], object], pause: float = 0.2) -> None:
    deadline = time.monotonic() + 240
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited in vain until {what}")
        time.sleep(pause)


def free_ports() -> int:
    """Returns the first of 70 free ports. They are below those of the Rust tests and of outgoing connections."""
    for first in random.sample(range(10_000, 11_900, 100), 19):
        with ExitStack() as sockets:
            try:
                for port in range(first, first + 70):
                    sockets.enter_context(socket.create_server(("127.0.0.1", port)))
            except OSError:
                continue
            return first
    raise OSError("no free ports")


def fetch(port: int, path: str) -> str | None:
    """Returns a page, or None while its server is not ready."""
    try:
        with closing(HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
            connection.request("GET", path)
            response = connection.getresponse()
            return response.read().decode() if response.status == 200 else None
    except OSError:
        return None


def iso(seconds: float) -> str:
    return datetime.fromtimestamp(int(seconds), timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


class Process:
    """A server that can be started again, and is stopped when `stack` closes."""

    def __init__(self, stack: ExitStack, log: Path, *command: object) -> None:
        self.log = log
        self.command = [str(word) for word in command]
        self.child: subprocess.Popen[bytes] | None = None
        stack.callback(self.stop)

    def start(self) -> None:
        with self.log.open("a") as log:
            self.child = subprocess.Popen(self.command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def wait_until(self, condition: Callable[[], object]) -> None:
        def is_ready() -> object:
            assert self.child and self.child.poll() is None, f"{self.log.stem} has ended: {self.log.read_text()}"
            return condition()

        wait_until(f"{self.log.stem} is ready", is_ready)

    def stop(self, at_once: bool = False) -> None:
        if self.child:
            self.child.kill() if at_once else self.child.terminate()
            self.child.wait()


class Cluster:
    """`bailiwick dev`, and a copy of its edge that the test can stop."""

    def __init__(self, stack: ExitStack, program: Path, folder: Path, port: int) -> None:
        self.program, self.folder, self.port = program, folder, port
        self.data = folder / "dev"
        self.dev = Process(stack, folder / "dev.log", program, "dev", "--data", self.data, "--port", port)
        self.edge = Process(stack, folder / "edge.log", program, "edge", "--config", self.data / "edge-2/edge.toml")
        self.settings = {
            "edge": f"https://127.0.0.1:{port + 60}",
            "authority": str(self.data / "tls/authority.pem"),
            "certificate": str(self.data / "tls/backend-1.pem"),
            "key": str(self.data / "tls/backend-1.key"),
            "residence": "DE",
            "queue": str(folder / "queue"),
        }
        self.dev.start()

    def wait_and_add_edge(self) -> None:
        self.dev.wait_until(lambda: "is running in" in self.dev.log.read_text())
        first, second = self.data / "edge-1", self.data / "edge-2"
        (second / "data").mkdir(parents=True)
        (second / "trust.toml").write_text((first / "trust.toml").read_text())
        config = (first / "edge-1.toml").read_text()
        for port in (self.port, self.port + 1):
            config = config.replace(f':{port}"', f':{port + 60}"')
        (second / "edge.toml").write_text(config)
        self.edge.start()
        self.edge.wait_until(lambda: fetch(self.port + 61, "/readyz") is not None)

    def run(self, person: str, *arguments: object) -> str:
        command = [self.program, "--profile", self.data / f"profiles/{person}.toml", *map(str, arguments)]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, stdin=subprocess.DEVNULL)
        assert done.returncode == 0, f"{arguments}: {done.stdout}{done.stderr}"
        return done.stdout

    def count_addresses(self, account: str) -> int:
        options = ["--subject", account, "--jurisdiction", "DE", "--case", "test"]
        records = json.loads(self.run("intake-1", "--output", "json", "record", "list", *options))
        return sum(record["kind"] == "ip" for record in records)

    def approve_order(self, reference: str, scope: Json, cap: int = 1000) -> None:
        """Takes an order that is issued now through both committees."""
        now = time.time()
        order = json.loads((REPOSITORY / "config/order.json").read_text())
        order.update(reference=reference, issued_at=iso(now), valid_from=iso(now), valid_until=iso(now + 86_400))
        order["scope"] = {"kinds": ["phone", "ip"], "purpose": "identify", **scope}
        unsigned, signed, answers = (self.folder / f"{reference}.{end}" for end in ("json", "signed.json", "txt"))
        unsigned.write_text(json.dumps(order))
        answers.write_text((REPOSITORY / "config/checklist.txt").read_text().replace("\n", " yes\n"))
        officer, recipient = self.data / "keys/officer-amtsgericht-berlin.key", self.data / "keys/desk-1.card.toml"
        self.run("intake-1", "order", "sign", unsigned, "--key", officer, "--out", signed)
        options = ["--recipient", recipient, "--findings", REPOSITORY / "config/findings.json", "--cap", cap]
        self.run("intake-1", "order", "enter", signed, *options)
        self.run("intake-1", "request", "watch", reference, "--until", "in-review")
        for reviewer in ("anna", "ben", "dora", "emil"):
            self.run(reviewer, "review", "approve", reference, "--checklist", answers, "--yes")

    def open_answer(self, reference: str) -> list[Json]:
        """Writes an approved order's package into the folder `reference`, and returns its rows."""
        self.run("desk-1", "disclose", "open", reference, "--package", reference, "--wait-seconds", 240)
        with (self.folder / reference / "records.csv").open(encoding="utf-8-sig") as file:
            return [{name: cell.removeprefix("'") for name, cell in row.items()} for row in csv.DictReader(file)]


class Synapse:
    """Synapse's main process on `port`. A worker, if there is one, serves the users and runs the background tasks."""

    def __init__(self, stack: ExitStack, folder: Path, port: int, extra: Json, has_worker: bool = False) -> None:
        self.file = folder / "homeserver.yaml"
        self.ports = [port, port + 1] if has_worker else [port]
        unlimited = {"per_second": 1000, "burst_count": 1000}
        self.config = {
            "server_name": "example.org",
            "report_stats": False,
            "signing_key": "ed25519 a_test " + "A" * 43,
            "macaroon_secret_key": "test",
            "registration_shared_secret": "test",
            "trusted_key_servers": [],
            "media_store_path": str(folder / "media"),
            "database": {"name": "sqlite3", "args": {"database": str(folder / "homeserver.db")}},
            "listeners": [self._listener(port, "client", "metrics")],
            "background_updates": {"sleep_enabled": False},
            "enable_metrics": True,
            "track_puppeted_user_ips": True,
            "rc_login": {"address": unlimited, "account": unlimited, "failed_attempts": unlimited},
            **extra,
        }
        python = [sys.executable, "-m"]
        self.processes = [Process(stack, folder / "synapse.log", *python, "synapse.app.homeserver", "-c", self.file)]
        if has_worker:
            self.config["listeners"].append(self._listener(port + 2, "replication"))
            self.config["instance_map"] = {"main": {"host": "127.0.0.1", "port": port + 2}}
            self.config["run_background_tasks_on"] = "worker"
            worker = {"worker_app": "synapse.app.generic_worker", "worker_name": "worker"}
            worker["worker_listeners"] = [self._listener(port + 1, "client", "metrics")]
            (folder / "worker.yaml").write_text(json.dumps(worker))
            command = [*python, worker["worker_app"], "-c", self.file, "-c", folder / "worker.yaml"]
            self.processes.append(Process(stack, folder / "worker.log", *command))

    @staticmethod
    def _listener(port: int, *names: str) -> Json:
        address = {"port": port, "bind_addresses": ["127.0.0.1"]}
        return {**address, "type": "http", "x_forwarded": True, "resources": [{"names": names}]}

    def start(self, settings: Json | None) -> None:
        """Starts Synapse, with the module if it has settings."""
        modules = [{"module": "bailiwick_synapse.Bailiwick", "config": settings}] if settings else []
        self.file.write_text(json.dumps({**self.config, "modules": modules}))
        for process, port in zip(self.processes, self.ports, strict=True):
            process.start()
            process.wait_until(lambda port=port: fetch(port, "/health"))
        # A new database lacks some indexes until then.
        main = self.processes[0]
        main.wait_until(lambda: "No more background updates" in main.log.read_text())

    def stop(self) -> None:
        for process in self.processes:
            process.stop()

    def execute(self, statement: str) -> None:
        """Changes the database while Synapse is stopped."""
        database = self.config["database"]
        arguments = {name: value for name, value in database["args"].items() if not name.startswith("cp_")}
        with closing(__import__(database["name"]).connect(**arguments)) as connection, connection:
            connection.cursor().execute(statement)

    def call(
        self, method: str, path: str, body: Json | None, token: str = "", address: str = "", status: int = 200
    ) -> Json:
        """Makes a request as a proxy would pass it on from `address`."""
        headers = {"X-Forwarded-For": address or "127.0.0.1", "X-Forwarded-Proto": "https"}
        headers |= {"Authorization": f"Bearer {token}"} if token else {}
        port = self.ports[0 if "/admin/" in path or "/3pid" in path else -1]
        with closing(HTTPConnection("127.0.0.1", port, timeout=120)) as connection:
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            reply = json.load(response)
        assert response.status == status, f"{method} {path}: {response.status} {reply}"
        return reply

    def register_admin(self) -> str:
        """Returns the access token of the new user `admin`."""
        nonce = self.call("GET", "/_synapse/admin/v1/register", None)["nonce"]
        mac = hmac.new(b"test", f"{nonce}\0admin\0{PASSWORD}\0admin".encode(), hashlib.sha1).hexdigest()
        body = {"nonce": nonce, "username": "admin", "password": PASSWORD, "admin": True, "mac": mac}
        return self.call("POST", "/_synapse/admin/v1/register", body)["access_token"]

    def log_in(self, user: str, address: str, password: str = PASSWORD) -> Json:
        body = {"type": "m.login.password", "identifier": {"type": "m.id.user", "user": user}, "password": password}
        return self.call("POST", "/_matrix/client/v3/login", body, "", address, 200 if password == PASSWORD else 403)

    def metric(self, prefix: str) -> float:
        """Adds up the module's samples that begin with `prefix`, over all processes."""
        pages = [fetch(port, "/_synapse/metrics") for port in self.ports]
        assert all(page and "bailiwick_synapse_queue_length" in page for page in pages), "the metrics are missing"
        lines = [line for page in pages for line in str(page).splitlines()]
        return sum(float(line.split()[-1]) for line in lines if line.startswith("bailiwick_synapse_" + prefix))
