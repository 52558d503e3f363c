"""Turns changes of Synapse's phone numbers into confirmations and endings.

Synapse's callbacks cannot be passed on as they are. A removal is also announced for a number that the account never
had, and nothing is announced for an account whose number an administrator gives to another. The table
`bailiwick_numbers` therefore has the numbers as they were last reported, and the events are its differences from
Synapse's `user_threepids`. It is in Synapse's database, so that all workers share it, and it has only numbers that
Synapse has too.
"""

import logging

from synapse.module_api import LoggingTransaction

from .events import now, number_confirmed, number_ended
from .queue import Queue

logger = logging.getLogger(__name__)

BOUND = "SELECT user_id, address, added_at FROM user_threepids WHERE medium = 'msisdn'"
REPORTED = "SELECT user_id, address, added_at FROM bailiwick_numbers"
SELECT_CONFIRMATIONS = "SELECT user_id, address, confirmed_at FROM bailiwick_numbers"


def create_table(txn: LoggingTransaction) -> None:
    """The table begins with the numbers that Synapse already has, which the back-fill sends."""
    txn.execute(f"""
        CREATE TABLE IF NOT EXISTS bailiwick_numbers AS
        SELECT user_id, address, added_at, added_at AS confirmed_at FROM ({BOUND}) AS bound
    """)
    txn.execute("CREATE UNIQUE INDEX IF NOT EXISTS bailiwick_numbers_user ON bailiwick_numbers (user_id, address)")
    txn.execute("CREATE INDEX IF NOT EXISTS bailiwick_numbers_address ON bailiwick_numbers (address)")


def report_change(txn: LoggingTransaction, queue: Queue, user_id: str, digits: str) -> None:
    """Reports what has changed for an account, and for any other account that had this number."""
    txn.execute("SELECT user_id FROM bailiwick_numbers WHERE address = ?", (digits,))
    accounts = {user_id, *(holder for (holder,) in txn)}
    at = now()
    for account in sorted(accounts):
        _report_account(txn, queue, account, at)


def report_missed_changes(txn: LoggingTransaction, queue: Queue) -> None:
    """Reports the changes whose callback was lost, for example in a crash. They get the present time."""
    txn.execute(f"""
        SELECT user_id FROM ({BOUND} EXCEPT {REPORTED}) AS added
        UNION SELECT user_id FROM ({REPORTED} EXCEPT {BOUND}) AS removed
    """)
    accounts = txn.fetchall()
    for (account,) in accounts:
        _report_account(txn, queue, account, now())
    if accounts:
        logger.warning("Accounts whose change of number is reported late: %d", len(accounts))


def _report_account(txn: LoggingTransaction, queue: Queue, account: str, at: int) -> None:
    txn.execute(f"{BOUND} AND user_id = ?", (account,))
    bound = {digits: added_at for _, digits, added_at in txn}
    txn.execute("SELECT address, added_at, confirmed_at FROM bailiwick_numbers WHERE user_id = ?", (account,))
    rows = txn.fetchall()
    reported = {digits: added_at for digits, added_at, _ in rows}
    if bound == reported:
        return

    # Bailiwick orders events by their times, and two changes can fall into one millisecond.
    latest = max((confirmed_at for _, _, confirmed_at in rows), default=0)
    at = max(at, latest + 1)
    events = []
    for digits, _, confirmed_at in rows:
        if digits not in bound:
            txn.execute("DELETE FROM bailiwick_numbers WHERE user_id = ? AND address = ?", (account, digits))
            # An older number has already ended with the confirmation that followed it.
            if confirmed_at == latest:
                events.append(number_ended(account, at))

    # An account has one number on record at a time, so the one that was bound last is confirmed last.
    oldest_first = sorted(bound, key=lambda digits: (bound[digits], digits))
    new = [digits for digits in oldest_first[:-1] if bound[digits] != reported.get(digits)]
    for confirmed_at, digits in enumerate(new + oldest_first[-1:], start=at):
        txn.execute(
            """
            INSERT INTO bailiwick_numbers VALUES (?, ?, ?, ?) ON CONFLICT (user_id, address)
            DO UPDATE SET added_at = excluded.added_at, confirmed_at = excluded.confirmed_at
            """,
            (account, digits, bound[digits], confirmed_at),
        )
        events.append(number_confirmed(account, digits, confirmed_at))

    # The events are on disk before the transaction ends. A crash can then repeat a change, but cannot lose it.
    queue.put(events)
