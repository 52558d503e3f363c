"""Sends the numbers and addresses that Synapse already has. It sends no deletion, and is safe to repeat."""

import argparse
import sqlite3
import sys
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import closing
from itertools import islice
from pathlib import Path
from typing import Any

import yaml

from .addresses import AddressFilter
from .config import Config
from .edge import BATCH_SIZE, SHORT_WAIT_SECONDS, Edge, EdgeError, Postponed, Refused
from .events import Event, Kind, number_confirmed
from .numbers import SELECT_CONFIRMATIONS
from .sessions import SELECT_DEVICES, SELECT_SESSIONS, session_event

MODULE = "bailiwick_synapse.Bailiwick"
ATTEMPTS = 6


class SetupError(Exception):
    """Synapse's configuration or database cannot be used."""


def main() -> int:
    """Returns the exit codes of `bailiwick record import`."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("paths", nargs="+", type=Path, metavar="CONFIG", help="Synapse's configuration file or folder")
    paths = parser.parse_args().paths
    has_refusals = False
    try:
        config, database = read_configuration(paths)
        addresses = AddressFilter(config.bridges)
        for name, source in read_sources(config, database).items():
            totals = Counter(accepted=0)
            while batch := list(islice(source, BATCH_SIZE)):
                events = []
                for event, has_device in batch:
                    if event.kind is Kind.ADDRESS and (reason := addresses.reason_to_skip(event, has_device)):
                        totals[f"skipped ({reason})"] += 1
                    else:
                        events.append(event)
                for code in deliver(Edge(config), events) if events else ():
                    totals[f"refused ({code})" if code else "accepted"] += 1
                    # Most servers have devices that were last used years ago.
                    has_refusals |= code is not None and (name, code) != ("devices", "past_retention")
            print(f"{name}:", ", ".join(f"{count} {result}" for result, count in totals.items()), flush=True)
    except SetupError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    except EdgeError as error:
        print(f"error: {error}. Run the same command again: nothing is stored twice.", file=sys.stderr)
        return 4
    return 1 if has_refusals else 0


def read_configuration(paths: list[Path]) -> tuple[Config, dict[str, Any]]:
    """Returns the module's settings and the section `database`. As in Synapse, a later file replaces whole sections."""
    sections: dict[str, Any] = {}
    try:
        for path in paths:
            for file in sorted(path.glob("*.yaml")) if path.is_dir() else [path]:
                sections.update(yaml.safe_load(file.read_text()) or {})
        modules = [entry for entry in sections.get("modules") or [] if entry.get("module") == MODULE]
        if not modules or "database" not in sections:
            raise ValueError(f"it needs the section `database`, and {MODULE} in `modules`")
        return Config.parse(modules[0].get("config") or {}), sections["database"]
    except (OSError, TypeError, ValueError, yaml.YAMLError) as error:
        raise SetupError(f"cannot use the configuration: {error}") from error


def read_sources(config: Config, database: dict[str, Any]) -> dict[str, Iterator[tuple[Event, bool]]]:
    """Returns each table's events. The flag is false for a session without a device of the user."""
    # Synapse has no tokens if it delegates logins. Another secret must then keep an id from revealing its account.
    secret = Path(config.key).read_bytes().hex()
    return {
        "numbers": ((number_confirmed(*row), True) for row in read_rows(database, SELECT_CONFIRMATIONS)),
        "addresses": ((session_event(*row), has_device) for *row, has_device in read_rows(database, SELECT_SESSIONS)),
        "devices": (
            (session_event(user_id, token or secret + device_id, address, last_seen), True)
            for user_id, device_id, address, last_seen, token in read_rows(database, SELECT_DEVICES)
        ),
    }


def read_rows(database: dict[str, Any], query: str) -> Iterator[Any]:
    """Runs a query, and keeps only one batch of its rows in memory."""
    # Arguments that begin with `cp_` are for Synapse's pool of connections.
    arguments = {name: value for name, value in database.get("args", {}).items() if not name.startswith("cp_")}
    try:
        if database.get("name") == "psycopg2":
            import psycopg2

            connection = psycopg2.connect(**arguments)
            # Without a name, the cursor would fetch all rows at once.
            cursor = connection.cursor(name="bailiwick_backfill")
        else:
            connection = sqlite3.connect(Path(arguments["database"]).resolve().as_uri() + "?mode=ro", uri=True)
            cursor = connection.cursor()
        with closing(connection):
            cursor.execute(query)
            while rows := cursor.fetchmany(BATCH_SIZE):
                yield from rows
    except Exception as error:
        hint = " (start Synapse with the module first)" if "bailiwick_number" in str(error) else ""
        raise SetupError(f"cannot read Synapse's database{hint}: {error}") from error


def deliver(edge: Edge, events: list[Event]) -> Iterator[str | None]:
    """Sends events until each has a final result, and yields the code of its refusal, or None."""
    for attempt in range(ATTEMPTS):
        time.sleep(SHORT_WAIT_SECONDS if attempt else 0)
        postponed = []
        for event, outcome in zip(events, edge.send(events), strict=True):
            if isinstance(outcome, Postponed):
                postponed.append(event)
                code = outcome.code
            else:
                yield outcome.code if isinstance(outcome, Refused) else None
        if not postponed:
            return
        events = postponed
    raise EdgeError(f"the edge keeps postponing records with the code {code}")
