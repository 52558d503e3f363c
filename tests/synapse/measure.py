"""Measures the time that the module adds to a login, the memory of a back-fill, and a busy user's answer."""

import argparse
import json
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack, closing
from pathlib import Path

from bailiwick_synapse.backfill import deliver
from bailiwick_synapse.config import Config
from bailiwick_synapse.edge import BATCH_SIZE, Edge
from bailiwick_synapse.sessions import session_event
from mock_edge import Json, MockEdge
from servers import Cluster, Synapse, free_ports, iso


def processor_seconds(synapse: Synapse) -> float:
    fields = Path(f"/proc/{synapse.processes[0].child.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure_logins(stack: ExitStack, folder: Path, edge: MockEdge, count: int) -> None:
    """Two servers take turns, so that other load on the machine affects both alike."""
    port, servers = free_ports(), {}
    for name, settings in {"without": None, "with": edge.settings}.items():
        (folder / name).mkdir()
        servers[name] = Synapse(stack, folder / name, port + len(servers), {})
        servers[name].start(settings)
        servers[name].register_admin()
    before = {name: processor_seconds(server) for name, server in servers.items()}
    seconds: dict[str, list[float]] = {name: [] for name in servers}
    for _ in range(count):
        for name in random.sample(sorted(servers), 2):
            began = time.perf_counter()
            servers[name].log_in("admin", "192.0.2.1")
            seconds[name].append(time.perf_counter() - began)
    for name, server in servers.items():
        used = (processor_seconds(server) - before[name]) / count
        print(f"{name} the module: median {statistics.median(seconds[name]):.4f} s, processor time {used:.4f} s")
    print(f"median ratio of a pair: {statistics.median(map(float.__truediv__, seconds['with'], seconds['without']))}")


def measure_backfill(folder: Path, edge: MockEdge, database: Json, rows: int) -> None:
    driver = __import__(database["name"])
    with closing(driver.connect(**database["args"])) as connection:
        cursor = connection.cursor()
        cursor.execute("CREATE TABLE bailiwick_numbers (user_id text, address text, confirmed_at bigint)")
        cursor.execute("CREATE TABLE devices (user_id text, device_id text, ip text, last_seen bigint)")
        cursor.execute("CREATE TABLE access_tokens (user_id text, device_id text, token text)")
        cursor.execute(f"""
            CREATE TABLE user_ips AS
            WITH RECURSIVE series(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM series WHERE n < {rows})
            SELECT '@user' || n || ':example.org' AS user_id, 'token' || n AS access_token, 'PHONE' AS device_id,
                '192.0.2.' || (n % 250) AS ip, 1700000000000 + n AS last_seen FROM series
        """)
        connection.commit()
        modules = [{"module": "bailiwick_synapse.Bailiwick", "config": edge.settings}]
        (folder / "homeserver.yaml").write_text(json.dumps({"database": database, "modules": modules}))
        child = subprocess.Popen([Path(sys.executable).with_name("bailiwick-synapse-backfill"), folder])
        _, status, usage = os.wait4(child.pid, 0)
        for table in ("user_ips", "devices", "access_tokens", "bailiwick_numbers"):
            cursor.execute(f"DROP TABLE {table}")
        connection.commit()
    assert status == 0
    print(f"{rows} rows: at most {usage.ru_maxrss / 1024:.1f} MiB, processor time {sum(usage[:2]):.1f} s", flush=True)


def store_history(cluster: Cluster, account: str, start: int, days: int) -> None:
    """Stores what three open clients cause. Two stay at home and at work, and a phone moves every six hours."""
    edge = Edge(Config.parse(cluster.settings))
    events = [
        session_event(account, f"token{device}", address, at * 1000 + device * 40_000 + random.randrange(30_000))
        for at in range(start, start + days * 86_400, 120)
        for device, address in enumerate(["192.0.2.1", "2001:db8::2", f"203.0.113.{at // 21_600 % 250}"])
    ]
    for first in range(0, len(events), BATCH_SIZE):
        assert not any(deliver(edge, events[first : first + BATCH_SIZE]))


def measure_history(cluster: Cluster, days: int) -> None:
    cluster.wait_and_add_edge()
    account, start = "@busy:example.org", (int(time.time()) // 86_400 - days) * 86_400
    store_history(cluster, account, start, days)
    began = time.monotonic()
    period = {"from": iso(start), "to": iso(start + days * 86_400 - 1)}
    cluster.approve_order("history-1", {"subjects": [account], "purpose": "history", **period}, cap=100_000)
    for reviewer in ("anna", "dora"):
        cluster.run(reviewer, "request", "state", "history-1", "enforcing-cleared", "--yes")
    rows = cluster.open_answer("history-1")
    assert len(rows) == days * 3 * 720
    print(f"{len(rows)} records: {time.monotonic() - began:.0f} s from the entry to the package")
    for file in sorted((cluster.folder / "history-1").iterdir()):
        print(f"{file.name}: {file.stat().st_size / 1e6:.2f} MB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("what", choices=["login", "backfill", "history"])
    parser.add_argument("--program", type=Path, default=Path("target/debug/bailiwick"))
    parser.add_argument("--days", type=int, default=45, help="the history's length; one request can have 46")
    parser.add_argument("--logins", type=int, default=100)
    parser.add_argument("--postgres", help="the connection string of an empty database, in place of SQLite")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name, ExitStack() as stack:
        folder = Path(name)
        if options.what == "history":
            measure_history(Cluster(stack, options.program.resolve(), folder, free_ports()), options.days)
            return
        edge = MockEdge(folder, keeps_calls=False)
        if options.what == "login":
            measure_logins(stack, folder, edge, options.logins)
            return
        database = {"name": "sqlite3", "args": {"database": str(folder / "homeserver.db")}}
        if options.postgres:
            database = {"name": "psycopg2", "args": {"dsn": options.postgres}}
        for rows in (100_000, 1_000_000):
            measure_backfill(folder, edge, database, rows)


if __name__ == "__main__":
    main()
