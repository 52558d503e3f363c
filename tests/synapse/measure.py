"""Measures the time that the module adds to a login, and the memory of a back-fill. The edge is a mock."""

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

from mock_edge import Json, MockEdge
from servers import Synapse, free_ports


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
        cursor.execute("CREATE TABLE devices (user_id text, device_id text)")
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
        cursor.execute("DROP TABLE user_ips")
        cursor.execute("DROP TABLE devices")
        cursor.execute("DROP TABLE bailiwick_numbers")
        connection.commit()
    assert status == 0
    print(f"{rows} rows: at most {usage.ru_maxrss / 1024:.1f} MiB, processor time {sum(usage[:2]):.1f} s", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("what", choices=["login", "backfill"])
    parser.add_argument("--logins", type=int, default=100)
    parser.add_argument("--postgres", help="the connection string of an empty database, in place of SQLite")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name, ExitStack() as stack:
        folder = Path(name)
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
