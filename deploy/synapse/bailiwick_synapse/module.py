"""The class that Synapse loads in each of its processes. Its callbacks only write to the queue."""

import logging
import sqlite3
from collections.abc import Awaitable, Callable, Collection
from pathlib import Path
from typing import Any, Literal
from uuid import uuid4

from synapse.module_api import NOT_SPAM, LoggingTransaction, ModuleApi
from synapse.module_api.errors import ConfigError

from . import metrics, numbers
from .addresses import AddressFilter
from .config import Config
from .edge import Edge
from .events import Kind, account_deleted, address_used, now
from .internals import SELECT_RESTRICTED, inspect_server
from .queue import Queue
from .sender import Sender
from .sessions import Sessions

logger = logging.getLogger(__name__)

SESSIONS_EVERY_SECONDS = 5
MISSED_NUMBERS_EVERY_SECONDS = 3600
# A deletion waits until the account's last addresses have passed through `user_ips`, because a hold may keep them.
DELETION_DELAY_SECONDS = 20


class Bailiwick:
    @staticmethod
    def parse_config(settings: dict[str, Any]) -> Config:
        try:
            return Config.parse(settings)
        except ValueError as error:
            raise ConfigError(str(error)) from None

    def __init__(self, config: Config, api: ModuleApi) -> None:
        self._server = inspect_server(api)
        if self._server.delegates_logins:
            logger.warning(
                "With Matrix Authentication Service, the module stores sessions but no logins. It sends no deletion, "
                "because it cannot tell a ban from leaving. A clerk must erase the records of a user who has left."
            )
        if self._server.has_application_services and not config.bridges:
            raise ConfigError("bridges: list your application services' IP addresses, or they would count as users'.")
        self._api = api
        self._addresses = AddressFilter(config.bridges)
        self._queue = _open_queue(config, api.worker_name or "master")
        self._sessions = Sessions(self._queue, self._addresses)

        api.register_spam_checker_callbacks(check_login_for_spam=self._on_login)
        api.register_third_party_rules_callbacks(
            on_add_user_third_party_identifier=self._on_identifier_changed,
            on_remove_user_third_party_identifier=self._on_identifier_changed,
            on_user_deactivation_status_changed=self._on_deactivation_changed,
        )
        if api.should_run_background_tasks():
            self._repeat(self._read_sessions, SESSIONS_EVERY_SECONDS)
        if api.worker_name is None:
            self._repeat(self._check_numbers, MISSED_NUMBERS_EVERY_SECONDS)
        for kind in Kind:
            Sender(kind, self._queue, Edge(config)).start()

    async def _on_login(
        self,
        user_id: str,
        device_id: str | None,
        initial_display_name: str | None,
        request_info: Collection[tuple[str | None, str]],
        auth_provider_id: str | None = None,
    ) -> Literal["NOT_SPAM"]:
        """Synapse calls this once the credentials are accepted. No other callback has the address of a login."""
        logins = [address_used(user_id, address, now(), "login", uuid4()) for _, address in request_info]
        try:
            await self._api.defer_to_thread(self._queue.put, filter(self._addresses.admit, logins))
        except sqlite3.Error as error:
            # A full disk must not lock users out.
            metrics.DROPPED.inc(len(logins))
            logger.error("The address of a login was dropped, because the queue cannot be written: %s", error)
        return NOT_SPAM

    async def _on_identifier_changed(self, user_id: str, medium: str, address: str) -> None:
        if medium == "msisdn":
            await self._api.run_db_interaction("bailiwick_number", numbers.report_change, self._queue, user_id, address)

    async def _on_deactivation_changed(self, user_id: str, deactivated: bool, by_admin: bool) -> None:
        if not deactivated:
            return
        # A court may well ask about a banned user, so nothing that can be a ban deletes records.
        is_banned = by_admin or await self._api.run_db_interaction("bailiwick_ban", _is_restricted, user_id)
        if is_banned or self._server.delegates_logins:
            metrics.SKIPPED.labels(Kind.DELETION.value, "banned" if is_banned else "authentication_service").inc()
            return
        try:
            await self._api.defer_to_thread(self._queue.put, [account_deleted(user_id, now())], DELETION_DELAY_SECONDS)
        except sqlite3.Error as error:
            logger.error("Erase the records of %s yourself, because the queue cannot be written: %s", user_id, error)

    async def _read_sessions(self) -> None:
        while await self._api.run_db_interaction("bailiwick_sessions", self._sessions.queue_new_rows):
            pass

    async def _check_numbers(self) -> None:
        await self._api.run_db_interaction("bailiwick_create_table", numbers.create_table)
        await self._api.run_db_interaction("bailiwick_missed_numbers", numbers.report_missed_changes, self._queue)

    def _repeat(self, task: Callable[[], Awaitable[None]], seconds: int) -> None:
        """Runs a task in this process, now and then at intervals."""
        self._api.delayed_background_call(0, task)
        self._api.looping_background_call(task, seconds * 1000, run_on_all_instances=True)


def _is_restricted(txn: LoggingTransaction, user_id: str) -> bool:
    """Reads the table, because this process's cache may not yet have a ban that another process has made."""
    txn.execute(f"{SELECT_RESTRICTED} AND name = ?", (user_id,))
    return txn.fetchone() is not None


def _open_queue(config: Config, process_name: str) -> Queue:
    path = Path(config.queue, f"{process_name}.sqlite3")
    try:
        return Queue(path)
    except (OSError, sqlite3.Error) as error:
        raise ConfigError(f"The Bailiwick module cannot open its queue {path}: {error}") from None
