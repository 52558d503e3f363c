"""Delivers the queue's events to the edge. Each kind has its own thread, so that no kind delays another."""

import logging
import threading
import time
from collections import Counter

from . import metrics
from .edge import BATCH_SIZE, Accepted, Edge, EdgeError, Outcome, Postponed, Refused
from .events import Event, Kind
from .queue import Queue

logger = logging.getLogger(__name__)

MIN_PAUSE_SECONDS = 1
MAX_PAUSE_SECONDS = 16
OTHER_QUEUE_WAIT_SECONDS = 20


class Sender:
    def __init__(self, kind: Kind, queue: Queue, edge: Edge) -> None:
        self._kind = kind
        self._queue = queue
        self._edge = edge
        self._batch_size = 1 if kind is Kind.DELETION else BATCH_SIZE  # Each deletion is a call of its own.
        metrics.QUEUE_LENGTH.labels(kind.value).set_function(lambda: queue.length(kind))

    def start(self) -> None:
        # The process may end at any moment: an event that is sent twice is stored once.
        threading.Thread(target=self._run, name=f"bailiwick-{self._kind.value}", daemon=True).start()

    def _run(self) -> None:
        pause = MIN_PAUSE_SECONDS
        while True:
            time.sleep(pause)
            try:
                self.send_due()
                pause = MIN_PAUSE_SECONDS
            except Exception as error:
                pause = min(2 * pause, MAX_PAUSE_SECONDS)
                metrics.FAILED_CALLS.inc()
                self._warn(f"Not sent, because {error}", has_traceback=not isinstance(error, EdgeError))

    def send_due(self) -> None:
        """Sends events until none is due, or the edge takes none. If a call fails, its events stay in the queue."""
        while events := self._queue.due(self._kind, self._batch_size):
            if self._kind is Kind.DELETION and self._wait_for_other_workers(events):
                continue
            outcomes = dict(zip(events, self._edge.send(list(events.values())), strict=True))
            delays = {key: outcome.seconds for key, outcome in outcomes.items() if isinstance(outcome, Postponed)}
            self._queue.settle(self._kind, [key for key in events if key not in delays], delays)
            for outcome, count in Counter(outcomes.values()).items():
                self._report(outcome, count)
            if len(delays) == len(events):
                return

    def _wait_for_other_workers(self, deletions: dict[int, Event]) -> bool:
        """Sets a deletion aside if it would overtake its account's records in another worker's queue."""
        [(key, deletion)] = deletions.items()
        if other := self._queue.other_queue_with(deletion.account):
            self._queue.settle(self._kind, [], {key: OTHER_QUEUE_WAIT_SECONDS})
            metrics.POSTPONED.labels(self._kind.value, "other_queue").inc()
            self._warn(f"One waits for its account's records in {other}")
        return other is not None

    def _report(self, outcome: Outcome, count: int) -> None:
        match outcome:
            case Accepted():
                metrics.ACCEPTED.labels(self._kind.value).inc(count)
            case Refused(code):
                metrics.REFUSED.labels(self._kind.value, code).inc(count)
                self._warn(f"The edge refused {count} with the code {code}")
            case Postponed(code, seconds):
                metrics.POSTPONED.labels(self._kind.value, code).inc(count)
                self._warn(f"The edge postponed {count} with the code {code}; next try in {seconds} s")

    def _warn(self, message: str, has_traceback: bool = False) -> None:
        length = self._queue.length(self._kind)
        logger.warning("%s events: %s (%d in the queue)", self._kind.value, message, length, exc_info=has_traceback)
