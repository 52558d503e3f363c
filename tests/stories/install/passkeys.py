"""Sets up a cluster in which no reviewer of counsel has a key file, and takes a request to its answer.

Usage: passkeys.py PROGRAM FOLDER, in a network namespace of its own. OpenSSL stands in for the passkeys.
"""

import base64
import hashlib
import http.client
import itertools
import json
import re
import socket
import subprocess
import sys
import time
import urllib.parse
from collections.abc import Callable
from pathlib import Path

PROGRAM, WORK = sys.argv[1], Path(sys.argv[2])
CONFIG = Path(__file__).resolve().parents[3] / "config"
PATIENCE = 180
NUMBER = "+33199001234"
PORTS = itertools.count(9000)
LAWYERS = {"dora": "legal-1", "emil": "legal-2", "fay": "legal-3"}
services: list[subprocess.Popen[bytes]] = []


def run(line: str) -> str:
    done = subprocess.run(
        [PROGRAM, *line.split()], cwd=WORK, capture_output=True, text=True, timeout=PATIENCE, check=False
    )
    output = done.stdout + done.stderr
    assert done.returncode == 0, f"`{line}` ended with {done.returncode}:\n{output}"
    return output


def start(service: str, config: str) -> None:
    with (WORK / config).with_suffix(".log").open("w") as log:
        services.append(subprocess.Popen([PROGRAM, service, "--config", config], cwd=WORK, stdout=log, stderr=log))


def find(pattern: str, text: str) -> str:
    found = re.search(pattern, text, re.MULTILINE)
    assert found, f"{pattern} is not in:\n{text}"
    return found[1]


def wait_for(condition: Callable[[], bool], message: str) -> None:
    until = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < until, message
        assert all(service.poll() is None for service in services), "a service has stopped"
        time.sleep(0.2)


def wait_for_port(port: int) -> None:
    def is_open() -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    wait_for(is_open, f"nothing listens on port {port}")


def is_ready(port: int) -> bool:
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)
    connection.request("GET", "/readyz")
    return connection.getresponse().status == 200


def openssl(line: str, data: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *line.split()], cwd=WORK, input=data, capture_output=True, check=True).stdout


def encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def minutes_ago(minutes: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 60 * minutes))


class Lawyer:
    """A reviewer who uses only a console's pages. The requests are those that a proxy with TLS would pass on."""

    def __init__(self, name: str, approver: str) -> None:
        self.name, self.approver, self.port = name, approver, next(PORTS)
        self.host = f"{approver}.example.org"
        self.origin = f"https://{self.host}"
        self.cookies: dict[str, str] = {}

    def load(self, path: str, fields: dict[str, str] | None = None) -> str:
        headers = {"Host": self.host, "Origin": self.origin, "Cookie": "; ".join(self.cookies.values())}
        headers["Content-Type"] = "application/x-www-form-urlencoded"
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)
        connection.request("POST" if fields else "GET", path, urllib.parse.urlencode(fields or {}), headers)
        response = connection.getresponse()
        page = response.read().decode()
        assert response.status < 400, f"{path} was answered with {response.status}:\n{page}"
        for cookie in response.headers.get_all("Set-Cookie", []):
            self.cookies[cookie.split("=")[0]] = cookie.split(";")[0]
        return page

    def submit(self, page: str, path: str, fields: dict[str, str]) -> str:
        form = find(rf'(?s)action="{path}[#"](.*?)</form>', page)
        return self.load(path, dict(re.findall(r'type="hidden" name="(\w+)" value="([^"]*)"', form)) | fields)

    def sign(self, page: str, path: str, passkey: str) -> str:
        challenge = find('data-challenge="([^"]+)"', page)
        client = json.dumps(
            {"type": "webauthn.get", "challenge": challenge, "origin": self.origin}, separators=(",", ":")
        ).encode()
        # The flags say that the user was present and verified.
        data = hashlib.sha256(self.host.encode()).digest() + b"\x05" + bytes(4)
        signature = openssl(f"dgst -sha256 -sign {self.name}-{passkey}.pem", data + hashlib.sha256(client).digest())
        parts = {
            "credential": passkey.encode(),
            "authenticator_data": data,
            "client_data": client,
            "signature": signature,
        }
        return self.submit(page, path, {name: encode(value) for name, value in parts.items()})

    def enrol(self, code: str) -> str:
        page = self.load("/enrol", {"code": code})
        for passkey in ["sign-in", "decide"]:
            openssl(f"ecparam -name prime256v1 -genkey -out {self.name}-{passkey}.pem")
            key = openssl(f"pkey -in {self.name}-{passkey}.pem -pubout -outform DER")
            page = self.submit(page, "/enrol/made", {"credential": encode(passkey.encode()), "public_key": encode(key)})
            page = self.sign(page, "/enrol/tried", passkey)
        return page

    def approve(self) -> None:
        self.sign(self.load("/sign-in"), "/sign-in", "sign-in")
        wait_for(lambda: "/cases/FR/" in self.load("/"), f"{self.name} sees no request")
        case = find("(/cases/FR/[0-9a-f]+)", self.load("/"))
        page = self.load(case)
        answers = dict.fromkeys(re.findall('name="([^"]+)" value="yes"', page), "yes")
        self.sign(self.submit(page, f"{case}/review", answers | {"decision": "approve"}), f"{case}/decide", "decide")


def admit(lawyer: Lawyer) -> None:
    """Follows docs/operators/passkey-reviewers.md."""
    name, approver = lawyer.name, lawyer.approver
    (WORK / "settings.toml").write_text(f'[console]\nlisten = "127.0.0.1:{lawyer.port}"\n')
    config = find(
        r"^console +(\S+)",
        run(f"node init approver {approver} --dir {approver} --console {lawyer.origin} --settings settings.toml"),
    )
    assert f"a reviewer for {approver}" in run(f"org admit {approver}.card --yes --dir counsel")
    start("console", config)
    wait_for_port(lawyer.port)
    page = lawyer.enrol(find(r"^code +(\S+)", run(f"console invite {name} --config {config}")))
    run(find("bailiwick (review enrol [^<]+)", page) + f" --out {name}.passkey")
    code = find('class="digits">([^<]+)', page).replace(" ", "")
    assert "second look" in run(
        f"org admit {name}.passkey --passkey-only {name}={approver} --code {code} --dir counsel"
    )


def admit_provider() -> dict[str, str]:
    """Returns the role of each of the provider's members."""
    members = [
        f"edge edge-1 --address 127.0.0.1:{next(PORTS)}",
        "operator olga",
        "clerk mila",
        "recipient answers",
        "backend backend-1",
    ]
    for number, person in enumerate(["anna", "ben", "chloe"], 1):
        members.append(f"vault vault-{number} --region eu --address 127.0.0.1:{next(PORTS)}")
        members += [f"approver workflow-{number}", f"reviewer {person} --for workflow-{number}"]
    roles = {member.split()[1]: member.split()[0] for member in members}
    for name, member in zip(roles, members, strict=True):
        run(f"node init {member} --dir {name}")
    (WORK / "FR.toml").write_text((CONFIG / "policies/minimal.toml").read_text())
    run(f"org admit {' '.join(f'{name}.card' for name in roles)} --policy FR.toml --yes --dir provider")
    return roles


def join(organisation: str, name: str, role: str, options: str = "") -> int:
    """Joins a member. A service is started, with its health checks on the returned port."""
    output, port = run(f"node join {organisation}/{organisation}.bundle --yes --dir {name} {options}"), next(PORTS)
    if role in ("vault", "approver", "edge"):
        config = Path(find(r"^config +(\S+)", output))
        config.write_text(f'health = "127.0.0.1:{port}"\n{config.read_text()}')
        start(role, str(config))
        wait_for_port(port)
    return port


def refusal(line: str) -> str:
    done = subprocess.run([PROGRAM, *line.split()], cwd=WORK, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode != 0, f"`{line}` has succeeded"
    return " ".join(done.stderr.split())


def check_needs_backup(vaults: list[str]) -> None:
    """Neither command starts a cluster whose vaults have no backup. The provider then adds a folder."""
    join("provider", "olga", "operator")
    for name in vaults:
        join("provider", name, "vault")
    operator = "--profile olga/profile.toml operator"
    assert "the vaults in eu have no backup" in refusal(f"{operator} bootstrap")
    nodes = f"--nodes {vaults[0]}/bundle/nodes.toml"
    assert "needs 2 of 3 approvers" in refusal(f"{operator} init {nodes}")
    line = f"--profile olga/profile.toml operator init {nodes} --accept small-committee"
    assert "a new cluster needs a backup" in refusal(line)

    for name in vaults:
        service = services.pop()
        service.kill()
        service.wait()
        (WORK / name / "vault.toml").unlink()
    (WORK / "backups").mkdir()
    run("key generate backup --region eu --out backup.key")
    with (WORK / "provider/settings.toml").open("a") as settings:
        settings.write(f'[backup.eu]\nkey = "{WORK}/backup.writer"\nfolder = "{WORK}/backups"\n')
    run("org renew --dir provider")


def install(lawyers: list[Lawyer]) -> None:
    for name, committee in [("provider", "workflow"), ("counsel", "legal-review")]:
        run(f"org init {name} --committee {committee} --domain example.org --dir {name}")
        settings = WORK / name / "settings.toml"
        settings.write_text(settings.read_text().replace("minutes = 10", "minutes = 0"))
    for lawyer in lawyers:
        admit(lawyer)
    roles = admit_provider()
    assert not list(WORK.glob("*/*.bundle"))
    shown = run("org trust counsel/counsel.roster --yes --accept small-committee --dir provider")
    assert (
        "+ reviewer dora for legal-1, with passkeys only" in shown and "dora, emil, fay will have no key file" in shown
    ), shown
    run("org trust provider/provider.roster --yes --accept small-committee --dir counsel")
    check_needs_backup([name for name, role in roles.items() if role == "vault"])
    ports = {name: join("provider", name, role) for name, role in roles.items()}
    for lawyer in lawyers:
        join("counsel", lawyer.approver, "approver", f"--console {lawyer.origin}")
    run("--profile olga/profile.toml operator bootstrap")
    wait_for(lambda: is_ready(ports["edge-1"]), "the edge is not ready")


def disclose(lawyers: list[Lawyer]) -> None:
    def state() -> str:
        return find(r"^state +(\S+)", run("--profile mila/profile.toml request show 2027/1"))

    run(
        f"--profile backend-1/profile.toml record put --account alice --residence FR "
        f"--phone {NUMBER} --at {minutes_ago(10)}"
    )
    run(
        "--profile mila/profile.toml request new --subject alice --reference 2027/1 --kind phone --purpose history "
        f"--legal-basis test --from {minutes_ago(60)} --to {minutes_ago(5)} --authority tribunal-paris "
        "--recipient mila/bundle/keys/answers.card.toml"
    )
    wait_for(lambda: state() == "in-review", "the request does not reach the reviewers")
    (WORK / "checklist.txt").write_text((CONFIG / "checklist.txt").read_text().replace("\n", " yes\n"))
    for person in ["anna", "ben"]:
        run(f"--profile {person}/profile.toml review approve 2027/1 --checklist checklist.txt --yes")
    for lawyer in lawyers[:2]:
        assert state() == "in-review"
        lawyer.approve()
    run(f"--profile answers/profile.toml disclose open 2027/1 --out answer.ndjson --wait-seconds {PATIENCE}")
    assert json.loads((WORK / "answer.ndjson").read_text())["value"] == NUMBER


def main() -> None:
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    lawyers = [Lawyer(name, approver) for name, approver in LAWYERS.items()]
    try:
        install(lawyers)
        disclose(lawyers)
    except Exception:
        for log in sorted(WORK.glob("*/*.log")):
            print(f"--- {log}", *log.read_text().splitlines()[-3:], sep="\n")
        raise
    finally:
        for service in services:
            service.kill()
            service.wait()


if __name__ == "__main__":
    main()
