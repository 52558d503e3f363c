"""A backend that never stops, a slow link, and the checks that the cluster of follow.py stores records meanwhile."""

import contextlib
import http.client
import itertools
import json
import re
import ssl
import subprocess
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from follow import Host, address, ip, require, wait_for

# The test's own address in the hosts' network.
OWN_ADDRESS = "192.0.2.2"
RESUMES_WITHIN = 10
BATCH = 1000
# A link of this speed carries 3 MB in a minute, which is less than these records take.
SLOW_RATE, SLOW_SECONDS, SLOW_RECORDS = "400kbit", 60, 30_000
NO_ANSWER = (OSError, http.client.HTTPException)


def in_background(work: Callable[..., object], *arguments: object) -> threading.Thread:
    thread = threading.Thread(target=work, args=arguments, daemon=True)
    thread.start()
    return thread


def metric(vault: str, name: str, code: str) -> float:
    """Returns a vault's metric for a jurisdiction, or 0 if it does not give one."""
    connection = http.client.HTTPConnection(address(vault), 7421, timeout=5)
    with contextlib.suppress(*NO_ANSWER), contextlib.closing(connection):
        connection.request("GET", "/metrics")
        text = connection.getresponse().read().decode()
        if found := re.search(rf'^bailiwick_{name}{{.*jurisdiction="{code}".*}} (\S+)', text, re.M):
            return float(found[1])
    return 0


@contextlib.contextmanager
def slow_link(name: str) -> Iterator[None]:
    """Slows the traffic to a host until its link has been saturated for a minute, which must happen."""

    def tc(arguments: str) -> bytes:
        return subprocess.check_output(["tc", *arguments.split()])

    def lift() -> None:
        while json.loads(tc(f"-s -j qdisc show dev {name}"))[0]["backlog"] < 8000:
            time.sleep(0.5)
        time.sleep(SLOW_SECONDS)
        tc(f"qdisc delete dev {name} root")

    tc(f"qdisc add dev {name} root tbf rate {SLOW_RATE} burst 16k latency 400ms")
    lifter = in_background(lift)
    yield
    require(not lifter.is_alive(), f"the copy to {name} took less than a minute")


class Traffic:
    """Sends the logins of one jurisdiction to edge-1."""

    def __init__(self, hosts: dict[str, Host], code: str = "FR") -> None:
        ip(f"address replace {OWN_ADDRESS}/24 dev hub")
        self.hosts, self.code, self.loaded = hosts, code, 0
        folder = hosts["backend-1"].path("/home/backend-1/.config/bailiwick")
        self.tls = ssl.create_default_context(cafile=folder / "bundle/tls/workflow.pem")
        self.tls.check_hostname = False
        self.tls.load_cert_chain(folder / "bundle/tls/certificate.pem", folder / "tls/key.pem")
        self.seen_at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 600))
        # The start, the end and the success of each call of the steady backend.
        self.calls: list[tuple[float, float, bool]] = []
        self.done = threading.Event()

    def send(self, prefix: str, numbers: range) -> set[str]:
        """Sends one call, and returns the statuses in its answer. An account has up to 100 logins. Each has
        an id, because the edges would otherwise store a repeated login again."""
        records = [
            {
                "id": str(uuid.uuid5(uuid.NAMESPACE_OID, f"{prefix}-{n}")),
                "account": f"{prefix}-{n // 100}",
                "residence": self.code,
                "ip": {"address": "9.9.9.9", "port": 1024 + n % 100, "seen_at": self.seen_at},
            }
            for n in numbers
        ]
        connection = http.client.HTTPSConnection(address("edge-1"), 7400, timeout=60, context=self.tls)
        with contextlib.suppress(*NO_ANSWER), contextlib.closing(connection):
            body = json.dumps({"records": records})
            connection.request("POST", "/v1/records", body, {"content-type": "application/json"})
            if results := json.load(connection.getresponse()).get("results"):
                return {result["status"] for result in results}
        return {"unknown"}

    def load(self, count: int) -> None:
        """Stores further records, and repeats a call as a backend must."""

        def store(first: int) -> None:
            batch = range(first, first + BATCH)
            wait_for(lambda: self.send("bulk", batch) <= {"stored", "duplicate"}, "the records are not stored")

        began, batches = time.monotonic(), range(self.loaded, self.loaded + count, BATCH)
        with ThreadPoolExecutor(8) as pool:
            self.loaded += BATCH * len(list(pool.map(store, batches)))
        print(f"== {count} records were stored in {time.monotonic() - began:.0f} s", flush=True)

    def start(self) -> None:
        """Begins a call every second, whether or not the earlier ones have ended."""

        def call(number: int) -> None:
            began = time.monotonic()
            is_stored = self.send("steady", range(number, number + 1)) == {"stored"}
            self.calls.append((began, time.monotonic(), is_stored))

        def keep_calling() -> None:
            numbers = itertools.count()
            while not self.done.wait(1):
                in_background(call, next(numbers))

        in_background(keep_calling)

    def wait_after(self, moment: float) -> float:
        """Returns the seconds from a moment to the next acknowledgement."""
        waits = [ended - moment for _, ended, is_stored in self.calls if is_stored and ended >= moment]
        return min(waits, default=float("inf"))

    @contextlib.contextmanager
    def watch(self, title: str, vault: str) -> Iterator[None]:
        """Checks that records are stored soon after each moment at which `vault` knows a leader of the unfrozen
        group, and whenever `status --check` ends with 0."""
        led: list[float] = []
        healthy: list[tuple[float, float]] = []
        began, done = time.monotonic(), threading.Event()
        edge = self.hosts["edge-1"].services["bailiwick-edge.service"]

        def follow_leader() -> None:
            while not done.wait(1):
                if metric(vault, "group_has_leader", self.code) and not metric(vault, "jurisdiction_frozen", self.code):
                    led.append(time.monotonic())

        def follow_status() -> None:
            while not done.wait(2):
                asked = time.monotonic()
                if self.hosts["omar"].run("bailiwick status --check")[0] == 0:
                    healthy.append((asked, time.monotonic()))

        threads = [in_background(follow_leader), in_background(follow_status)]
        yield
        ended = time.monotonic()
        wait_for(lambda: led and healthy and healthy[-1][0] > ended, f"{title}: `status --check` keeps failing")
        done.set()
        for thread in threads:
            thread.join()
        time.sleep(RESUMES_WITHIN)
        worst = max(led, key=self.wait_after)
        pause = self.wait_after(worst)
        wrong = [
            asked
            for asked, answered in healthy
            if not any(is_stored and asked <= sent <= answered + 2 for sent, _, is_stored in self.calls)
        ]
        print(
            f"== {title}: {ended - began:.0f} s; longest wait with a leader {pause:.1f} s, at {worst - began:.0f} s;"
            f" `status --check` passed {len(healthy)} times, {len(wrong)} of them wrongly",
            flush=True,
        )
        require(pause <= RESUMES_WITHIN and not wrong, f"{title}: records were not stored")
        require(edge.poll() is None, f"{title}: the edge was restarted")
