"""Runs the desk and the mail service of a development cluster, and calls the desk on its sockets."""

import http.client
import json
import pathlib
import socket
import subprocess
import time
from collections.abc import Callable
from typing import Any

from browser import PATIENCE_SECONDS

MAIL_SERVER = "mx.example.org"
CLERK = "mila"

Json = Any


def wait_for(what: str, attempt: Callable[[], Any]) -> Any:
    """Repeats `attempt` until it returns a value."""
    start = time.monotonic()
    while not (value := attempt()):
        waited = time.monotonic() - start
        assert waited < PATIENCE_SECONDS, f"timed out waiting for {what}"
        time.sleep(min(0.02 + waited / 4, 1))
    return value


class Services:
    def __init__(self, program: str, folder: pathlib.Path) -> None:
        self.program, self.folder = program, folder
        self.maildir, self.outbox = folder / "mail/Maildir", folder / "mail/outbox"
        self.desk = None

    def attempt(self, person: str, *arguments: object) -> subprocess.CompletedProcess[str]:
        command = [self.program, "--profile", self.folder / f"profiles/{person}.toml", *arguments]
        return subprocess.run(
            command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE_SECONDS
        )

    def run(self, person: str, *arguments: object) -> None:
        done = self.attempt(person, *arguments)
        assert done.returncode == 0, f"{arguments} failed for {person}: {done.stderr}"

    def start(self, log: str, *arguments: object) -> subprocess.Popen[bytes]:
        """Starts a service, which ends with this script."""
        with open(self.folder / f"logs/{log}.log", "a") as output:
            return subprocess.Popen(
                [self.program, *arguments, "--exit-with-parent"], stdin=subprocess.PIPE, stdout=output, stderr=output
            )

    def call(self, socket_name: str, path: str, body: Json = None) -> Json:
        """Returns the desk's reply, and raises `ConnectionError` if the desk does not accept the call."""
        connection = http.client.HTTPConnection("desk")
        with socket.socket(socket.AF_UNIX) as connection.sock:
            connection.sock.settimeout(PATIENCE_SECONDS)
            connection.sock.connect(str(self.folder / "clerk" / socket_name))
            headers = {"Bailiwick-Person": CLERK, "Content-Type": "application/json"}
            connection.request(
                "GET" if body is None else "POST", path, None if body is None else json.dumps(body), headers
            )
            response = connection.getresponse()
            text = response.read().decode()
        if response.status != 200:
            raise ConnectionError(f"{path} answered {response.status}: {text}")
        return json.loads(text)

    def ask(self, path: str, body: Json = None) -> Json:
        """Calls the desk as the clerk's console does."""
        return self.call("console.sock", path, body)

    def next_outgoing(self) -> Json:
        """Returns the e-mail that the desk would give the mail service next. The desk keeps it."""
        return self.call("mail.sock", "/mail/exchange", {"attempt": None, "faults": []})

    def kill_desk(self) -> None:
        if self.desk:
            self.desk.kill()
            self.desk.communicate()
            self.desk = None

    def restart_desk(self) -> None:
        self.kill_desk()
        self.desk = self.start("clerk", "desk", "--config", self.folder / "clerk/clerk.toml")
        wait_for("the desk", self.is_desk_up)

    def is_desk_up(self) -> Json:
        assert self.desk.poll() is None, "the desk has stopped: see logs/clerk.log"
        try:
            self.next_outgoing()
            return self.ask("/v1/office")
        except OSError:
            return False

    def exchange_mail(self) -> None:
        """Runs the mail service until it has nothing left to do. At other times, no e-mail comes in or goes out."""
        service = self.start(
            "mail",
            "mail",
            f"--socket={self.folder}/clerk/mail.sock",
            f"--maildir={self.maildir}",
            f"--outbox={self.outbox}",
            "--from=legal@example.org",
            f"--authserv-id={MAIL_SERVER}",
        )
        try:
            wait_for(
                "the mail service", lambda: not any((self.maildir / "new").iterdir()) and self.next_outgoing() is None
            )
        finally:
            service.terminate()
            service.communicate()
