"""A service whose own table is the queue for its users' phone numbers (docs/backends/connect.md)."""

import json
import logging
import sqlite3
import ssl
import time
import urllib.request

FIELDS = ("account", "residence", "number", "since", "former_custody")
# `status` is the edge's final answer, or NULL while the row is unsent.
TABLE = "CREATE TABLE numbers (account TEXT PRIMARY KEY, residence, number, since, former_custody, status)"


def change(db: sqlite3.Connection, account: str, residence: str, number: str | None) -> None:
    """Call this in the transaction that changes the account's number or residence."""
    query = "SELECT residence, since, former_custody, status FROM numbers WHERE account = ?"
    row = db.execute(query, (account,)).fetchone()
    if row is None and number is None:
        return
    old_residence, old_since, former, status = row or (residence, 0, None, None)
    if status == "accepted":
        former = None
    elif status == "refused" and former:
        # The edge has not recorded the move, so the number is still on record in the former country.
        old_residence, former = former, None
    if residence != old_residence:
        if former:
            raise RuntimeError("the edge must answer the account's previous move first")
        former = old_residence
    since = max(time.time_ns() // 1_000_000, old_since + 1)
    db.execute("REPLACE INTO numbers VALUES (?, ?, ?, ?, ?, NULL)", (account, residence, number, since, former))


def send(db: sqlite3.Connection, edge: str, tls: ssl.SSLContext) -> None:
    """Call this every few seconds. If it raises OSError, the rows that remain unsent go with the next call."""
    query = f"SELECT {', '.join(FIELDS)} FROM numbers WHERE status IS NULL AND account > ? ORDER BY account LIMIT 1000"
    last = ""
    while rows := [dict(zip(FIELDS, row, strict=True)) for row in db.execute(query, (last,))]:
        body = json.dumps({"numbers": rows}).encode()
        call = urllib.request.Request(f"{edge}/v1/numbers", body, {"content-type": "application/json"})
        with urllib.request.urlopen(call, context=tls, timeout=60) as reply:
            results = json.load(reply)["results"]
        with db:
            for row, result in zip(rows, results, strict=True):
                if result["status"] == "refused":
                    logging.error("The row of %s was refused: %s", row["account"], result["error"])
                if result["status"] != "unknown":
                    # If the account has changed during the call, its row has another `since`, and stays unsent.
                    done = "UPDATE numbers SET status = :status WHERE account = :account AND since = :since"
                    db.execute(done, row | result)
        last = rows[-1]["account"]


def repeat(db: sqlite3.Connection) -> None:
    """Call this once a week."""
    db.execute("UPDATE numbers SET status = NULL")


def after_restore(db: sqlite3.Connection) -> None:
    """Call this once after a restore of the database, so that its rows replace the changes that it has lost."""
    db.execute("UPDATE numbers SET since = max(?, since + 1), status = NULL", (time.time_ns() // 1_000_000,))
