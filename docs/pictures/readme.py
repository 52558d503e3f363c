#!/usr/bin/env python3
"""Renews the README's two pictures, review.png and letter.png: readme.py PROGRAM FOLDER ADDRESS.

FOLDER and ADDRESS are the data folder and the start page of a new cluster that `bailiwick dev` is running. The
script takes an invented order through that cluster, and needs chromedriver and pdftoppm. The tests take the other
pictures, in which accounts have random ids.
"""

import base64
import json
import os
import re
import subprocess
import sys
import tempfile
import urllib.request
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any

PICTURES = Path(__file__).resolve().parent
SAMPLES = PICTURES.parents[1] / "config"
REFERENCE = "353 Gs 1184/26"
ACCOUNT = "ticket_trader"
# The Bundesnetzagentur reserves this number for films, and RFC 5737 reserves this address for documentation.
NUMBER, ADDRESS = "+491713920042", "203.0.113.42"
# The size of the browser's window, in pixels.
WIDTH, HEIGHT = 900, 1272
PATIENCE_SECONDS = 60
NOW = datetime.now(timezone.utc)


def ago(**duration: float) -> str:
    return (NOW - timedelta(**duration)).strftime("%Y-%m-%dT%H:%M:00Z")


def run(person: str, *arguments: str | Path) -> None:
    """Runs a command as one of the cluster's people or services."""
    profile = Path(sys.argv[2], "profiles", f"{person}.toml")
    subprocess.run([sys.argv[1], "--profile", profile, *arguments], check=True, stdout=subprocess.DEVNULL)


def enter_order(signed: Path) -> None:
    """Stores the account's records, and enters a court's order for them."""
    store = ["record", "put", "--account", ACCOUNT, "--residence", "DE"]
    run("backend-1", *store, "--phone", NUMBER, "--at", ago(days=140, minutes=217))
    run("backend-1", *store, "--address", ADDRESS, "--port", "51724", "--at", ago(minutes=95))
    order = {
        "forum": "DE",
        "instrument": "european-production-order",
        "legal_basis": "Regulation (EU) 2023/1543",
        "authority": "amtsgericht-berlin",
        "officer": "officer-amtsgericht-berlin",
        "issuer": "court",
        "reference": REFERENCE,
        "offence": {"code": "fraud", "label": "sold forged concert tickets", "maximum_years": 5},
        "case_type": "fraud",
        "subject_role": "suspect",
        "terms_violation": True,
        "priority": "routine",
        "issued_at": ago(minutes=10),
        "valid_from": ago(minutes=10),
        "valid_until": ago(days=-20),
        # The digest of no attachments.
        "documents": "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
        "scope": {
            "subjects": [ACCOUNT],
            "kinds": ["phone", "ip"],
            "purpose": "identify",
            "from": ago(minutes=120),
            "to": ago(minutes=60),
        },
    }
    unsigned, keys = signed.with_name("order.json"), Path(sys.argv[2], "keys")
    unsigned.write_text(json.dumps(order))
    run("intake-1", "order", "sign", unsigned, "--key", keys / "officer-amtsgericht-berlin.key", "--out", signed)
    recipient, findings = keys / "desk-1.card.toml", SAMPLES / "findings.json"
    run("intake-1", "order", "enter", signed, "--recipient", recipient, "--findings", findings)
    run("intake-1", "request", "watch", REFERENCE, "--until", "in-review")


def call(url: str, method: str = "POST", /, **body: object) -> Any:
    """Sends a command to chromedriver."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    request = urllib.request.Request(url, json.dumps(body).encode(), method=method)
    with opener.open(request, timeout=2 * PATIENCE_SECONDS) as response:
        return json.load(response)["value"]


def draw_review(driver: str) -> None:
    """Signs a reviewer in, and saves the top of the case's page."""
    arguments = ["--headless=new", "--hide-scrollbars", "--no-proxy-server", "--lang=en-US"]
    arguments += ["--disable-background-networking", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost"]
    # Chromium's sandbox does not work for root.
    arguments += ["--no-sandbox"] * (os.getuid() == 0)
    wanted = {"goog:chromeOptions": {"args": arguments}, "timeouts": {"implicit": PATIENCE_SECONDS * 1000}}
    session = f"{driver}/{call(driver, capabilities={'alwaysMatch': wanted})['sessionId']}"

    def find(selector: str) -> str:
        [element] = call(f"{session}/element", using="css selector", value=selector).values()
        return f"{session}/element/{element}"

    try:
        size = {"width": WIDTH, "height": HEIGHT, "deviceScaleFactor": 1, "mobile": False}
        call(f"{session}/goog/cdp/execute", cmd="Emulation.setDeviceMetricsOverride", params=size)
        call(f"{session}/url", url=f"{sys.argv[3]}/anna")
        call(find("button[data-development]") + "/click")
        call(find("table.cases th a") + "/click")
        find(".question")
        picture = call(f"{session}/goog/cdp/execute", cmd="Page.captureScreenshot", params={})
        (PICTURES / "review.png").write_bytes(base64.b64decode(picture["data"]))
    finally:
        call(session, "DELETE")


def draw_letter(signed: Path) -> None:
    """Has both committees approve the order, and saves the first page of the answer."""
    for reviewer in ("anna", "ben", "dora", "emil"):
        run(reviewer, "review", "approve", REFERENCE, "--checklist", SAMPLES / "example-answers.txt", "--yes")
    answer = signed.with_name("answer")
    run("desk-1", "disclose", "open", REFERENCE, "--order", signed, "--package", answer, "--language", "en")
    options = ["-png", "-singlefile", "-r", "96"]
    subprocess.run(["pdftoppm", *options, answer / "answer.pdf", PICTURES / "letter"], check=True)


def main() -> None:
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as folder:
        signed = Path(folder, "signed.json")
        enter_order(signed)
        with subprocess.Popen(["chromedriver", "--port=0"], stdout=subprocess.PIPE, text=True) as driver:
            try:
                matches = (re.search(r"successfully on port (\d+)", line) for line in driver.stdout or [])
                port = next(match[1] for match in matches if match)
                draw_review(f"http://127.0.0.1:{port}/session")
            finally:
                driver.terminate()
        draw_letter(signed)


if __name__ == "__main__":
    main()
