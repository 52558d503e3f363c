"""Calls the edge's HTTPS API, and decides from its reply whether an event is finished or must be sent again."""

import json
from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass
from http.client import HTTPException, HTTPSConnection
from typing import Any
from urllib.parse import urlsplit

from .config import Config
from .events import Event, Kind

# The edge takes 1,000 events and 2 MiB in a call. An event has at most 2 kB.
BATCH_SIZE = 500
TIMEOUT_SECONDS = 60
SHORT_WAIT_SECONDS = 5
LONG_WAIT_SECONDS = 600

# These refusals are not the event's fault. They end when an operator has corrected something.
TEMPORARY_REFUSALS = {"shard_refused", "stolen", "unserved"}


@dataclass(frozen=True)
class Accepted:
    """The vaults have the event."""


@dataclass(frozen=True)
class Refused:
    """The edge will never accept the event."""

    code: str


@dataclass(frozen=True)
class Postponed:
    """The same event must be sent again."""

    code: str
    seconds: int


Outcome = Accepted | Refused | Postponed


class EdgeError(Exception):
    """A whole call has failed, and must be repeated. The message has nothing about a user."""


class Edge:
    def __init__(self, config: Config) -> None:
        self._config = config
        self._host = urlsplit(config.edge).netloc

    def send(self, events: Sequence[Event]) -> list[Outcome]:
        """Sends up to BATCH_SIZE events of one kind, and returns their outcomes in the same order."""
        kind = events[0].kind
        if kind is Kind.DELETION:
            return [self._send_deletion(event) for event in events]
        rows = [event for event in events if _is_row(event)]
        records = [event for event in events if not _is_row(event)]
        of_rows = iter(self._send_list("numbers", rows))
        of_records = iter(self._send_list("records", records))
        return [next(of_rows if _is_row(event) else of_records) for event in events]

    def _send_list(self, route: str, events: list[Event]) -> list[Outcome]:
        if not events:
            return []
        entries = [
            {"account": event.account, "residence": self._config.residence, **_fields(event)} for event in events
        ]
        status, reply = self._post(f"/v1/{route}", {route: entries})
        if status != 200 or len(reply.get("results", [])) != len(events):
            raise EdgeError(f"the edge answered {status} ({_error_code(reply)})")
        return [_outcome(events[0].kind, result) for result in reply["results"]]

    def _send_deletion(self, event: Event) -> Outcome:
        status, reply = self._post("/v1/deletions", {"account": event.account, **event.fields})
        match status:
            case 200 if "jurisdictions" in reply:
                return Accepted()
            case 400 if "error" in reply:
                return _refusal(event.kind, _error_code(reply))
            case 409 | 429:
                return Postponed("unserved" if status == 409 else "over_budget", LONG_WAIT_SECONDS)
            case 503:
                return Postponed(_error_code(reply), SHORT_WAIT_SECONDS)
        raise EdgeError(f"the edge answered {status} ({_error_code(reply)})")

    def _post(self, path: str, body: dict[str, Any]) -> tuple[int, dict[str, Any]]:
        try:
            # Each call reads the certificate again, so that a renewed one needs no restart.
            with closing(HTTPSConnection(self._host, context=self._config.load_tls(), timeout=TIMEOUT_SECONDS)) as edge:
                edge.request("POST", path, json.dumps(body).encode(), {"Content-Type": "application/json"})
                response = edge.getresponse()
                is_json = response.headers.get_content_type() == "application/json"
                return response.status, json.load(response) if is_json else {}
        except (OSError, HTTPException, ValueError) as error:
            raise EdgeError(f"the call to the edge failed: {error}") from error


def _is_row(event: Event) -> bool:
    """A number that an earlier module has queued keeps its id, by which another worker may still end it."""
    return event.kind is Kind.ENDING or (event.kind is Kind.NUMBER and "id" not in event.fields)


def _fields(event: Event) -> dict[str, Any]:
    if not _is_row(event):
        return event.fields
    # An earlier module's ending may name a number or an id. That module has also confirmed again any number that the
    # account kept, so the ending ends the right one without.
    if event.kind is Kind.ENDING:
        return {"number": None, "since": event.fields["ended_at"]}
    return {"number": event.fields["phone"]["number"], "since": event.fields["phone"]["confirmed_at"]}


def _outcome(kind: Kind, result: dict[str, Any]) -> Outcome:
    if result["status"] in ("accepted", "stored", "duplicate"):
        return Accepted()
    if result["status"] == "refused":
        return _refusal(kind, _error_code(result))
    return Postponed(_error_code(result), SHORT_WAIT_SECONDS)


def _refusal(kind: Kind, code: str) -> Outcome:
    # `future` means that our clock is wrong. An address with a wrong time could blame a stranger, so it is given up.
    is_temporary = code in TEMPORARY_REFUSALS or (code == "future" and kind is not Kind.ADDRESS)
    return Postponed(code, LONG_WAIT_SECONDS) if is_temporary else Refused(code)


def _error_code(reply: dict[str, Any]) -> str:
    return str((reply.get("error") or {}).get("code", "unknown"))
