"""Keeps events in an SQLite file until the edge has given its final answer.

The file is not Synapse's database, whose backups and replicas would keep every address. Only one process writes it.
"""

import json
import sqlite3
import threading
from collections import Counter
from collections.abc import Iterable, Mapping
from contextlib import closing
from pathlib import Path

from . import folder
from .events import Event, Kind, now

FORMAT_VERSION = 1

# `secure_delete` overwrites erased events. The default journal is kept, because a write-ahead log would retain them.
SCHEMA = f"""
    PRAGMA secure_delete = ON;
    PRAGMA auto_vacuum = FULL;
    CREATE TABLE IF NOT EXISTS events (
        id INTEGER PRIMARY KEY AUTOINCREMENT, kind TEXT, account TEXT, fields TEXT, due INTEGER
    );
    CREATE INDEX IF NOT EXISTS events_by_due ON events (kind, due);
    CREATE INDEX IF NOT EXISTS events_by_account ON events (account, kind);
    CREATE TABLE IF NOT EXISTS bookmarks (name TEXT PRIMARY KEY, value INTEGER);
    PRAGMA user_version = {FORMAT_VERSION};
"""

# After a deletion the vaults refuse the account's earlier records, even those that a hold would have kept.
# A deletion therefore lets them go first.
SELECT_RECORDS = "SELECT 1 FROM events INDEXED BY events_by_account WHERE kind IN ('address', 'number')"
SELECT_DUE = f"""
    SELECT id, account, fields FROM events AS event
    WHERE kind = ? AND due <= ? AND NOT (kind = 'deletion' AND EXISTS ({SELECT_RECORDS} AND account = event.account))
    ORDER BY due LIMIT ?
"""


class Queue:
    """Any thread may call the methods. A change is on disk when they return."""

    def __init__(self, path: Path) -> None:
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        path.touch(mode=0o600)
        folder.mark_as_queue(path)
        self._path = path
        self._lock = threading.Lock()
        self._database = sqlite3.connect(path, check_same_thread=False)
        (version,) = self._database.execute("PRAGMA user_version").fetchone()
        if version > FORMAT_VERSION:
            raise sqlite3.DatabaseError(f"the file has format version {version}: install the newer module again")
        self._database.executescript(SCHEMA)
        counts = self._database.execute("SELECT kind, count(*) FROM events GROUP BY kind")
        self._lengths = Counter({Kind(kind): count for kind, count in counts})

    def length(self, kind: Kind) -> int:
        return self._lengths[kind]

    def put(self, events: Iterable[Event], delay_seconds: int = 0) -> None:
        """Adds events. Only the disk limits their number, because no answer would mention a dropped one."""
        due = now() + delay_seconds * 1000
        with self._lock:
            lengths = self._lengths.copy()
            with self._database:
                for event in events:
                    row = (event.kind.value, event.account, json.dumps(event.fields), due)
                    self._database.execute("INSERT INTO events VALUES (NULL, ?, ?, ?, ?)", row)
                    lengths[event.kind] += 1
            self._lengths = lengths

    def due(self, kind: Kind, limit: int) -> dict[int, Event]:
        """Returns the events that should be sent next, by their ids. They stay in the queue."""
        with self._lock:
            rows = self._database.execute(SELECT_DUE, (kind.value, now(), limit)).fetchall()
        return {event_id: Event(kind, account, json.loads(fields)) for event_id, account, fields in rows}

    def other_queue_with(self, account: str) -> str | None:
        """Returns the name of another worker's queue in the folder that has, or may have, the account's records."""
        for path in sorted(set(self._path.parent.glob("*.sqlite3")) - {self._path}):
            try:
                if not folder.may_have_events(path):
                    continue
                # Only a connection that may write can roll back what a crashed worker has left unfinished.
                with closing(sqlite3.connect(f"{path.resolve().as_uri()}?mode=rw", uri=True)) as other:
                    if other.execute(f"{SELECT_RECORDS} AND account = ? LIMIT 1", (account,)).fetchall():
                        return path.name
            except (OSError, sqlite3.Error) as error:
                return f"{path.name}, which cannot be read ({error})"
        return None

    def settle(self, kind: Kind, finished: list[int], delays_seconds: Mapping[int, int]) -> None:
        """Erases the finished events, and sets the others aside, so that they hold nothing back."""
        later = [(now() + seconds * 1000, event_id) for event_id, seconds in delays_seconds.items()]
        with self._lock:
            with self._database:
                self._database.executemany("DELETE FROM events WHERE id = ?", [(event_id,) for event_id in finished])
                self._database.executemany("UPDATE events SET due = ? WHERE id = ?", later)
            self._lengths[kind] -= len(finished)

    def bookmark(self, name: str) -> int | None:
        """Returns how far a source of events had been read before the last restart."""
        with self._lock:
            row = self._database.execute("SELECT value FROM bookmarks WHERE name = ?", (name,)).fetchone()
        return int(row[0]) if row else None

    def set_bookmark(self, name: str, value: int) -> None:
        with self._lock, self._database:
            self._database.execute("REPLACE INTO bookmarks VALUES (?, ?)", (name, value))
