"""Takes a scanned order to its answer: case_system.py FOLDER SEND_COMMAND..."""

import base64
import hashlib
import http.client
import json
import os
import ssl
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

FOLDER = Path(sys.argv[1])
# The duties that do not hold an answer back.
LAST_DUTIES = {"send", "letter", "validation", "notice", "tell-users", "chase-notice", "settle-notice"}


def call(path: str, body: object = None) -> Any:
    tls = ssl.create_default_context(cafile=os.environ["AUTHORITY"])
    tls.load_cert_chain(os.environ["CERTIFICATE"], os.environ["KEY"])
    desk = http.client.HTTPSConnection(os.environ["DESK"], context=tls, timeout=120)
    method, text = ("GET", None) if body is None else ("POST", json.dumps(body))
    desk.request(method, f"/v1/{path}", text, {"content-type": "application/json"})
    with desk.getresponse() as reply:
        if reply.status != 200:
            raise OSError(f"{path}: {reply.read().decode()}")
        return json.load(reply)


def disclose(*arguments: str | Path) -> None:
    subprocess.run(["bailiwick", "disclose", *arguments], check=True)


def read_case(arrival: str) -> tuple[Any, Any]:
    case = call(f"arrivals/{arrival}/case")
    return case, json.loads(case["outline"])["parts"]


def enter() -> str:
    scan = (FOLDER / "scan.pdf").read_bytes()
    order = json.loads((FOLDER / "order.json").read_bytes())
    order["documents"] = hashlib.sha256(hashlib.sha256(scan).digest()).hexdigest()
    text, findings = json.dumps(order), (FOLDER / "findings.json").read_text()
    body = {"package": {"order": text}, "findings": findings, "recipient": os.environ["RECIPIENT"]}
    kept = call("arrivals", {"title": order["reference"], "files": [base64.b64encode(scan).decode()]})
    arrival: str = kept["arrival"]

    def enter_in(place: str) -> None:
        reply = call(f"requests/{place}?arrival={arrival}&clerk={os.environ['CLERK']}", body)
        print(place, reply["id"], *reply.get("warnings", []), flush=True)
        for warning in reply.get("warnings", []):
            if warning["code"] == "lead_missing":
                enter_in(warning["jurisdiction"])

    entered = kept.get("entered_order")
    if not entered and not (FOLDER / "entered").exists():
        enter_in(os.environ.get("JURISDICTION", order["forum"]))
    elif entered != hashlib.sha256(text.encode()).hexdigest():
        return arrival  # A clerk has corrected the order.
    (FOLDER / "entered").touch()
    call(f"arrivals/{arrival}/missing", {"leave_out": []})  # Repeats failed look-ups.
    case, parts = read_case(arrival)
    for place in {part["jurisdiction"] for part in parts} - {it["jurisdiction"] for it in case["requests"]}:
        try:
            enter_in(place)
        except OSError as error:
            print(error, flush=True)
    return arrival


def open_records(request: str) -> None:
    records, copy = FOLDER / f"{request}.ndjson", FOLDER / f"{time.time_ns()}.tmp"
    if not records.exists():
        disclose("open", request, "--out", copy, "--no-acknowledgement")
        copy.replace(records)
    # This acknowledges the delivery, and the records never open again.
    disclose("open", request, "--out", copy)
    copy.unlink()


def wait_and_open(arrival: str) -> None:
    shown: set[str] = set()
    while True:
        tasks = call(f"arrivals/{arrival}/tasks")["tasks"]
        if any(task["duty"] == "letter" for task in tasks):
            # A delay would show the authority that its order has a further part.
            hidden = {part["request"] for part in read_case(arrival)[1] if part.get("is_unmentioned")}
            tasks = [task for task in tasks if (task.get("request") or {}).get("request") not in hidden]
        duties = {task["duty"] for task in tasks}
        if duties <= LAST_DUTIES:
            return
        if duties != shown:
            print("next:", *duties, flush=True)
            shown = duties
        for task in tasks:
            if task["duty"] == "open" and "read-message" not in duties:
                open_records(task["request"]["request"])
        time.sleep(1)


def write_answer(arrival: str, outline: str, parts: Any, answer: Path) -> None:
    if not parts or any(part["status"] == "open" for part in parts):
        sys.exit("the order is withdrawn or unfinished")
    opened = [part["request"] for part in parts if part["status"] == "opened"]
    if opened:
        file = answer.with_name("outline.json")
        file.write_text(outline, encoding="utf-8")
        first = [opened[0], f"--records={FOLDER}/{opened[0]}.ndjson"]
        others = [f"--part={request}={FOLDER}/{request}.ndjson" for request in opened[1:]]
        disclose("package", *first, *others, "--outline", file, "--out", answer)
        return
    answer.mkdir()
    for letter in call(f"arrivals/{arrival}/statement", {"kind": "letter"})["files"]:
        (answer / letter["name"]).write_text(letter["text"], encoding="utf-8")


def send(arrival: str) -> None:
    case, parts = read_case(arrival)
    later = {part["request"] for part in parts if part.get("is_unmentioned") and part["status"] == "open"}
    parts = [part for part in parts if not part.get("is_unmentioned")]
    due = [it for it in case["requests"] if it.get("unsent") is not False and it["id"] not in later]
    markers = [FOLDER / f"sent-{request['id']}" for request in due]
    if not all(marker.exists() for marker in markers):
        with tempfile.TemporaryDirectory(dir=FOLDER) as scratch:
            write_answer(arrival, case["outline"], parts, Path(scratch, "answer"))
            subprocess.run([*sys.argv[2:], Path(scratch, "answer")], check=True)
    for marker in markers:
        marker.touch()
    for request in due:
        if request.get("unsent"):
            call(f"letters/{request['jurisdiction']}/{request['id']}/sent", {})


arrival = enter()
wait_and_open(arrival)
send(arrival)
