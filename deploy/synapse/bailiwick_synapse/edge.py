"""Calls the edge's HTTPS API, and decides from its reply whether an event is finished or must be sent again."""

import json
from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass, replace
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

# These refusals are not the event's fault. They end with a new day, or when an operator has corrected something.
TEMPORARY_REFUSALS = {"over_budget", "shard_refused", "stolen", "unserved"}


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
        records = [{"account": event.account, "residence": self._config.residence, **event.fields} for event in events]
        status, reply = self._post("/v1/endings" if kind is Kind.ENDING else "/v1/records", {"records": records})
        if status != 200 or len(reply.get("results", [])) != len(events):
            raise EdgeError(f"the edge answered {status} ({_error_code(reply)})")
        outcomes = [_outcome(kind, result) for result in reply["results"]]
        # An earlier module has queued these endings with digits. It has also confirmed again any number that the
        # account kept, so they end the right one without.
        unusable = [
            index
            for index, event in enumerate(events)
            if outcomes[index] == Refused("concealed") and "number" in event.fields
        ]
        if unusable:
            unnamed = [
                replace(events[index], fields={"ended_at": events[index].fields["ended_at"]}) for index in unusable
            ]
            for index, outcome in zip(unusable, self.send(unnamed), strict=True):
                outcomes[index] = outcome
        return outcomes

    def conceals_numbers(self) -> bool:
        """Asks whether the edge recognises a repeated number only by its id. A dry run needs a record."""
        status, reply = self._post("/v1/records/check", {"records": [{"account": ""}]})
        if status != 200:
            raise EdgeError(f"the edge answered {status} ({_error_code(reply)})")
        return bool(reply.get("conceals_numbers"))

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


def _outcome(kind: Kind, result: dict[str, Any]) -> Outcome:
    if result["status"] in ("stored", "duplicate"):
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
