"""An edge whose replies a test chooses. It speaks mutual TLS on loopback, and stores nothing."""

import json
import ssl
import subprocess
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

Json = dict[str, Any]


def store_all(path: str, body: Json) -> tuple[int, Json]:
    if path == "/v1/deletions":
        return 200, {"jurisdictions": [{"jurisdiction": "DE", "status": "accepted"}]}
    if path == "/v1/numbers":
        return 200, {"results": [{"status": "accepted"} for _ in body["numbers"]]}
    return 200, {"results": [{"status": "stored"} for _ in body["records"]]}


class Handler(BaseHTTPRequestHandler):
    server: "MockEdge"

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.server.keeps_calls:
            self.server.calls.append((self.path, body))
        status, reply = self.server.answer(self.path, body)
        text = json.dumps(reply).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_: Any) -> None:
        pass


class MockEdge(ThreadingHTTPServer):
    def __init__(self, folder: Path, keeps_calls: bool = True) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.keeps_calls = keeps_calls
        self.calls: list[tuple[str, Json]] = []
        self.answer: Callable[[str, Json], tuple[int, Json]] = store_all
        certificate, key = str(folder / "mock.pem"), str(folder / "mock.key")
        request = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=mock -addext subjectAltName=IP:127.0.0.1"
        subprocess.run([*request.split(), "-out", certificate, "-keyout", key], check=True, capture_output=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, key)
        tls.load_verify_locations(certificate)
        tls.verify_mode = ssl.CERT_REQUIRED
        self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.settings = {
            "edge": f"https://127.0.0.1:{self.server_port}",
            "authority": certificate,
            "certificate": certificate,
            "key": key,
            "residence": "DE",
            "queue": str(folder / "queue"),
        }
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def records(self) -> list[Json]:
        return [record for _, body in self.calls for record in body.get("records", body.get("numbers", []))]

    def stop(self) -> None:
        self.shutdown()
        self.server_close()
