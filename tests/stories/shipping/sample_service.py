"""Runs the sample service in the cluster's folder, with a clock that begins at START: SAMPLES EDGE START."""

import importlib
import sqlite3
import ssl
import sys
import time
from contextlib import suppress
from unittest import mock

sys.path[0] = sys.argv[1]
service = importlib.import_module("number_table")
edge, start = sys.argv[2], int(sys.argv[3])
tls = ssl.create_default_context(cafile="tls/authority.pem")
tls.load_cert_chain("tls/backend-1.pem", "tls/backend-1.key")
db, backup = sqlite3.connect(":memory:"), sqlite3.connect(":memory:")
db.execute(service.TABLE)
clock = mock.patch.object(time, "time_ns", return_value=start * 10**9).start()


def count_unsent() -> int:
    return int(db.execute("SELECT count(*) FROM numbers WHERE status IS NULL").fetchone()[0])


def deliver() -> None:
    service.send(db, edge, tls)
    assert count_unsent() == 0
    clock.return_value += 600 * 10**9


service.change(db, "table-1", "FR", "+33639980061")
service.change(db, "table-2", "US", "+12025550142")
service.change(db, "table-3", "DE", None)
with mock.patch("urllib.request.urlopen", side_effect=TimeoutError), suppress(OSError):
    service.send(db, edge, tls)
assert count_unsent() == 2
deliver()

service.change(db, "table-1", "FR", "+33639980062")
service.change(db, "table-2", "DE", None)
deliver()
db.backup(backup)

service.change(db, "table-1", "FR", "+33639980063")
deliver()
backup.backup(db)
service.after_restore(db)
deliver()
service.repeat(db)
assert count_unsent() == 2
deliver()

# The former jurisdiction does not hear of changes after the move.
service.change(db, "table-2", "DE", "+493023125022")
assert db.execute("SELECT former_custody FROM numbers").fetchall() == [(None,), (None,)]

# After a move to a country that the cluster does not serve, the number can be ended where it is.
service.change(db, "table-4", "FR", "+33639980064")
deliver()
query = "SELECT status, former_custody FROM numbers WHERE account = 'table-4'"
for residence, number, expected in [("BR", "+33639980064", ("refused", "FR")), ("FR", None, ("accepted", None))]:
    service.change(db, "table-4", residence, number)
    deliver()
    assert db.execute(query).fetchone() == expected
