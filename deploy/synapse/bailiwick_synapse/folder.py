"""Tells the workers' queues from other programs' files in the same folder, without changing or locking those."""

import os
import sqlite3
from contextlib import closing
from pathlib import Path

# The modules up to 1.5.0 did not mark their queues, which all have these indexes.
COUNT_QUEUE_INDEXES = """
    SELECT count(*) FROM sqlite_master WHERE sql IN (
        'CREATE INDEX events_by_due ON events (kind, due)', 'CREATE INDEX events_by_account ON events (account, kind)'
    )
"""


def mark_as_queue(path: Path) -> None:
    """Puts an empty file beside a queue, by which other workers know it even if they cannot read it."""
    _mark_of(path).touch(mode=0o600)


def may_have_events(path: Path) -> bool:
    """Returns whether the file is a worker's queue, and not an empty file. Raises OSError for a broken link to one."""
    if os.path.exists(_mark_of(path)):
        return path.stat().st_size > 0
    return os.path.isfile(path) and _has_queue_schema(path)


def _mark_of(path: Path) -> Path:
    return path.with_name(f"{path.name}.bailiwick")


def _has_queue_schema(path: Path) -> bool:
    # `immutable` ignores locks and journals. That is safe here, because a queue's schema is in its first page and
    # never changes. Only SQLite may open the file: closing it ourselves would release Synapse's own locks on it.
    try:
        with closing(sqlite3.connect(f"{path.resolve().as_uri()}?mode=ro&immutable=1", uri=True)) as database:
            # This lets SQLite read a file that is shorter than its header says, as it can be during a write.
            database.execute("PRAGMA writable_schema = ON")
            return database.execute(COUNT_QUEUE_INDEXES).fetchall() == [(2,)]
    except sqlite3.Error:
        return False
