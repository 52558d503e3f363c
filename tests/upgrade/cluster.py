"""A development cluster whose services run as separate processes, so that each can have its own release."""

import contextlib
import http.client
import json
import os
import socket
import ssl
import subprocess
import time
import tomllib

VAULTS = [f"vault-{number}" for number in range(1, 7)]
APPROVERS = [f"{committee}-{number}" for number in (1, 2, 3) for committee in ("workflow", "legal")]
# Each service in the order of docs/upgrading.md, with the command that runs it. `clerk` is the console's desk.
SERVICES = dict.fromkeys(VAULTS, "vault") | dict.fromkeys(APPROVERS, "approver") | {"edge-1": "edge", "intake-1": "desk", "clerk": "desk"}
PATIENCE_SECONDS = 180


class Failure(Exception):
    """The cluster did not do what it should."""


def require(condition, message):
    if not condition:
        raise Failure(message)


def wait_for(description, probe):
    """Calls `probe` until it returns a true value, and returns that value."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not (result := probe()):
        require(time.monotonic() < deadline, f"gave up waiting for {description}")
        time.sleep(0.3)
    return result


class Cluster:
    def __init__(self, folder, first_port):
        self.folder = folder
        self.data = folder / "dev"
        self.first_port = first_port
        self.processes = {}

    def create(self, program):
        """Has `bailiwick dev` set the cluster up, and then starts each service separately."""
        self.spawn("dev", [program, "dev", "--data", self.data, "--port", str(self.first_port)])
        wait_for("`bailiwick dev`", lambda: self.is_running("dev") and "services are ready" in self.log("dev").read_text())
        # Repeat the signal, because `dev` can miss one that comes just as it gets ready.
        dev = self.processes["dev"]
        for _ in range(6):
            dev.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                dev.wait(10)
        self.stop("dev")
        # `dev` has named its clerk's desk in the profiles, but the commands here must also work while that desk restarts.
        for profile in self.data.glob("profiles/*.toml"):
            lines = profile.read_text().splitlines(keepends=True)
            profile.write_text("".join(line for line in lines if not line.startswith("desk =")))
        for service in SERVICES:
            self.start(service, program)
        for service in SERVICES:
            self.wait_until_ready(service)

    def replace(self, service, program):
        """Restarts a service with another program, as an operator does."""
        if service in VAULTS:
            self.hand_over_groups(service, program)
        self.stop(service)
        self.start(service, program)
        self.wait_until_ready(service)

    def hand_over_groups(self, vault, program):
        for row in map(str.split, self.run(program, "operator-1", "status").stdout.splitlines()):
            if row[:1] == [vault] and row[3:4] == ["leader"]:
                jurisdiction, is_shard, _ = row[2].partition("/")
                # If this fails, the group elects a leader once the vault has stopped.
                self.run(program, "operator-1", "operator", "step-down", *(["--jurisdiction", jurisdiction] if is_shard else []))

    def configuration_file(self, service):
        return self.data / service / f"{service}.toml"

    def log(self, name):
        return self.folder / f"{name}.log"

    def spawn(self, name, command):
        # Fifteen services share the machine.
        environment = os.environ | {"TOKIO_WORKER_THREADS": "1"}
        with self.log(name).open("a") as log:
            self.processes[name] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment)

    def start(self, service, program):
        self.spawn(service, [program, SERVICES[service], "--config", self.configuration_file(service)])

    def stop(self, *names):
        processes = [self.processes.pop(name) for name in names]
        for process in processes:
            process.terminate()
        for process in processes:
            try:
                process.wait(60)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()

    def is_running(self, name):
        """Returns True, or fails with the end of the process's log."""
        if self.processes[name].poll() is not None:
            raise Failure(f"{name} has stopped: {self.log(name).read_text()[-800:]}")
        return True

    def wait_until_ready(self, service):
        address = tomllib.loads(self.configuration_file(service).read_text())["health"]

        def is_ready():
            status, _ = exchange(http.client.HTTPConnection(address, timeout=10), "GET", "/readyz")
            return self.is_running(service) and status == 200

        wait_for(f"{service} to be ready", is_ready)

    def run(self, program, person, *words):
        """Runs a command with a person's profile, or with none."""
        profile = ["--profile", self.data / "profiles" / f"{person}.toml"] if person else []
        return subprocess.run([program, *profile, *map(str, words)], cwd=self.folder, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=PATIENCE_SECONDS)

    def call(self, program, person, *words):
        """Runs a command that must succeed, and returns its output as JSON if it is a single document."""
        result = self.run(program, person, "--output", "json", *words)
        require(result.returncode == 0, f"{program} {' '.join(map(str, words))} failed: {result.stderr or result.stdout}")
        try:
            return json.loads(result.stdout)
        except ValueError:
            return result.stdout

    def put_records(self, records, path="/v1/records"):
        """Sends records or endings to the edge, and returns a result for each, or None if the edge did not answer."""
        tls = self.data / "tls"
        context = ssl.create_default_context(cafile=tls / "authority.pem")
        context.load_cert_chain(tls / "backend-1.pem", tls / "backend-1.key")
        connection = http.client.HTTPSConnection("127.0.0.1", self.first_port, context=context, timeout=90)
        status, body = exchange(connection, "POST", path, json.dumps({"records": records}))
        if status is None or status == 429 or status >= 500:
            return None
        require(status < 300, f"the edge answered {status}: {body}")
        return json.loads(body)["results"]

    def call_desk(self, path, body):
        """Makes a call as the console of the clerk Mila does, and returns the reply."""
        connection = http.client.HTTPConnection("desk")
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(PATIENCE_SECONDS)
        connection.sock.connect(str(self.data / "clerk/console.sock"))
        status, reply = exchange(connection, "POST", path, json.dumps(body), {"Bailiwick-Person": "mila"})
        require(status == 200, f"the desk answered {path} with {status}: {reply}")
        return json.loads(reply)


def exchange(connection, method, path, body=None, headers=None):
    """Returns the status and body of an HTTP response. Both are None if the connection fails."""
    try:
        connection.request(method, path, body, {"content-type": "application/json"} | (headers or {}))
        response = connection.getresponse()
        return response.status, response.read()
    except (OSError, http.client.HTTPException):
        return None, None
    finally:
        connection.close()
