"""Tests which files in the queue's folder hold a deletion back: those of other workers do, and no others."""

import functools
import os
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from unittest import mock

import test_module
from bailiwick_synapse.events import Kind, account_deleted
from bailiwick_synapse.queue import Queue

NOBODY = 65534


class Folder(test_module.Case):
    def setUp(self) -> None:
        super().setUp()
        self.other = self.file.with_name("other.sqlite3")
        self.enterContext(mock.patch("sqlite3.connect", functools.partial(sqlite3.connect, timeout=0)))

    def run_in_other(self, script: str) -> sqlite3.Connection:
        database = self.enterContext(closing(sqlite3.connect(self.other, isolation_level=None)))
        database.executescript(script)
        return database

    def add_worker(self, is_marked: bool = True) -> None:
        """Creates a worker's queue with a record. The modules up to 1.5.0 did not mark their files."""
        Queue(self.other).put([test_module.login()])
        if not is_marked:
            self.other.with_name("other.sqlite3.bailiwick").unlink(missing_ok=True)

    @contextmanager
    def without_permission(self) -> Iterator[None]:
        self.other.chmod(0)
        for folder in self.folder, self.file.parent:
            folder.chmod(0o755)
        user = os.geteuid()
        os.seteuid(user or NOBODY)  # Root can read every file.
        try:
            self.assertRaises(PermissionError, self.other.read_bytes)
            yield
        finally:
            os.seteuid(user)

    def assert_sent(self) -> None:
        self.edge.calls.clear()
        self.queue.put([account_deleted("@a:x", 1)])
        self.send(Kind.DELETION)
        self.assertEqual([body["account"] for _, body in self.edge.calls], ["@a:x"])

    def assert_waits(self, reason: str) -> None:
        self.queue.put([account_deleted("@a:x", 1)])
        with self.assertLogs() as logs:
            self.send(Kind.DELETION)
        self.assertIn(f"waits for its account's records in other.sqlite3{reason}", logs.output[0])
        self.assertEqual((self.edge.calls, self.queue.length(Kind.DELETION)), ([], 1))


class OtherPrograms(Folder):
    def test_a_database_is_ignored(self) -> None:
        self.run_in_other("CREATE TABLE portals (id)")
        self.assert_sent()

    def test_a_database_with_the_same_names_is_ignored(self) -> None:
        self.run_in_other("""
            CREATE TABLE events (account, kind);
            CREATE INDEX events_by_account ON events (account);
            INSERT INTO events VALUES ('@a:x', 'address');
        """)
        self.assert_sent()

    def test_a_locked_database_is_ignored_and_keeps_its_lock(self) -> None:
        # Synapse's own database may be in the folder, and closing a file can release all of the process's locks on it.
        self.run_in_other("CREATE TABLE portals (id); BEGIN EXCLUSIVE")
        self.assert_sent()
        read = "import sqlite3, sys; sqlite3.connect(sys.argv[1], timeout=0).execute('SELECT * FROM portals')"
        reader = subprocess.run([sys.executable, "-c", read, self.other], capture_output=True, text=True)
        self.assertIn("database is locked", reader.stderr)

    def test_a_crashed_programs_files_stay_as_they_are(self) -> None:
        crash_in(self.other, "PRAGMA journal_mode = WAL; CREATE TABLE portals (id)")
        before = {file: file.read_bytes() for file in self.other.parent.glob("other.*")}
        self.assert_sent()
        self.assertEqual({file: file.read_bytes() for file in self.other.parent.glob("other.*")}, before)

    def test_an_empty_damaged_or_encrypted_file_is_ignored(self) -> None:
        self.run_in_other("CREATE TABLE portals (id)").close()
        whole = self.other.read_bytes()
        for content in b"", whole[:200], whole.replace(b"CREATE", b"\xff" * 6), bytes(range(256)) * 16:
            with self.subTest(length=len(content)):
                self.other.write_bytes(content)
                self.assert_sent()

    def test_a_file_of_another_user_is_ignored(self) -> None:
        self.run_in_other("CREATE TABLE portals (id)").close()
        with self.without_permission():
            self.assertIsNone(self.queue.other_queue_with("@a:x"))

    def test_folders_pipes_and_broken_links_are_ignored(self) -> None:
        self.file.with_name("folder.sqlite3").mkdir()
        os.mkfifo(self.file.with_name("pipe.sqlite3"))
        self.file.with_name("link.sqlite3").symlink_to("missing")
        self.file.with_name("loop.sqlite3").symlink_to("loop.sqlite3")
        self.file.with_name(f"{'n' * 247}.sqlite3").touch()
        self.assert_sent()

    def test_a_workers_queue_is_found_behind_another_file(self) -> None:
        self.file.with_name("bridge.sqlite3").write_text("text")
        self.add_worker()
        self.assert_waits(" (")


class OtherWorkers(Folder):
    def test_an_empty_file_has_no_records(self) -> None:
        self.add_worker()
        self.other.write_bytes(b"")
        self.assert_sent()

    def test_a_deletion_waits_for_a_damaged_queue(self) -> None:
        self.add_worker()
        self.other.write_text("damaged" * 100)
        self.assert_waits(", which cannot be read (file is not a database)")

    def test_a_deletion_waits_for_a_queue_of_another_user(self) -> None:
        self.add_worker()
        with self.without_permission():
            self.assertRegex(self.queue.other_queue_with("@a:x") or "", "other.sqlite3, which cannot be read")

    def test_a_deletion_waits_for_an_earlier_modules_queue(self) -> None:
        self.add_worker(is_marked=False)
        self.assert_waits(" (")

    def test_a_deletion_waits_for_an_earlier_modules_locked_queue(self) -> None:
        self.add_worker(is_marked=False)
        self.run_in_other("BEGIN EXCLUSIVE")
        self.assert_waits(", which cannot be read (database is locked)")

    def test_a_deletion_waits_for_an_earlier_modules_queue_that_is_shorter_than_its_header_says(self) -> None:
        self.add_worker(is_marked=False)
        os.truncate(self.other, 8192)
        self.assert_waits(", which cannot be read (database disk image is malformed)")

    def test_a_deletion_waits_for_a_record_that_a_crashed_worker_had_begun_to_erase(self) -> None:
        self.add_worker(is_marked=False)
        # The large row does not fit in the cache, so the unfinished changes reach the file.
        erase = "DELETE FROM events; INSERT INTO bookmarks VALUES ('large', zeroblob(1000000))"
        crash_in(self.other, f"PRAGMA cache_size = 1; BEGIN; {erase}")
        self.assert_waits(" (")


def crash_in(file: Path, script: str) -> None:
    """Runs SQL statements in a process that ends without closing the database."""
    run = "import os, sqlite3, sys; (db := sqlite3.connect(sys.argv[1])).executescript(sys.argv[2]); os._exit(0)"
    subprocess.run([sys.executable, "-c", run, file, script], check=True)
