"""Takes scanned orders through a desk, with the client that openapi-python-client makes of its document.

Every reply is also checked against that document, in which no undescribed field is allowed.
"""

import base64
import datetime
import hashlib
import json
import os
import pathlib
import re
import ssl
import subprocess
import time
from typing import Any

import httpx
import jsonschema
from bailiwick_desk_client import Client, models
from bailiwick_desk_client.api import default

for call in (
    "add_arrival check_order enter_request list_open_cases note_letter_sent prepare_request read_case_tasks read_history "
    "read_order_case read_order_file read_request read_unread_mail search_cases settle_missing_parts "
    "withdraw_request write_letter"
).split():
    __import__(f"{default.__name__}.{call}")

DEV = pathlib.Path(os.environ["DEV"])
ANSWERS = str(pathlib.Path(__file__).parents[3] / "config/example-answers.txt")
DOCUMENT = json.loads(pathlib.Path("desk.json").read_text())
for described in DOCUMENT["components"]["schemas"].values():
    if "properties" in described:
        described["additionalProperties"] = False
FINDINGS = json.dumps(
    {"dual_criminality": {"custody": True, "establishment": True}, "conflict": "none", "protected": []}
)


def check_reply(reply: httpx.Response) -> None:
    """Validates a reply against the schema of its route and status."""
    reply.read()
    patterns = {re.sub(r"\{\w+\}", "[^/]+", path): methods for path, methods in DOCUMENT["paths"].items()}
    methods = next(methods for pattern, methods in patterns.items() if re.fullmatch(pattern, reply.url.path))
    replies = methods[reply.request.method.lower()]["responses"]
    schema = replies.get(str(reply.status_code), replies["4XX"])["content"]["application/json"]["schema"]
    jsonschema.Draft202012Validator({**schema, "components": DOCUMENT["components"]}).validate(reply.json())


tls = ssl.create_default_context(cafile=DEV / "tls/authority.pem")
tls.load_cert_chain(DEV / "tls/backend-1.pem", DEV / "tls/backend-1.key")
desk = Client(base_url=os.environ["DESK"], verify_ssl=tls, httpx_args={"event_hooks": {"response": [check_reply]}})


def command(person: str, *words: str) -> subprocess.CompletedProcess[str]:
    profile = DEV / f"profiles/{person}.toml"
    return subprocess.run([os.environ["BIN"], "--profile", profile, *words], capture_output=True, text=True)


def states(person: str, request: str, *what: str) -> subprocess.CompletedProcess[str]:
    return command(person, "request", "state", request, *what, "--jurisdiction", "DE", "--yes")


def scan(reference: str, account: str, size: int = 1) -> tuple[str, dict[str, Any]]:
    """Posts a scan, and returns its arrival with the order that it shows."""
    file = base64.b64encode(reference.encode() * size).decode()
    arrival = default.add_arrival.sync(client=desk, body=models.NewArrival(title=reference, files=[file]))
    now = datetime.datetime.now(datetime.timezone.utc)
    hour = datetime.timedelta(hours=1)
    order = models.Order(
        forum="DE",
        instrument="european-production-order",
        legal_basis="Regulation (EU) 2023/1543",
        authority="amtsgericht-berlin",
        officer="not-listed",
        issuer=models.OrderIssuer.COURT,
        reference=reference,
        offence=models.OrderOffence(code="fraud", label="sold goods that never existed", maximum_years=5),
        case_type=models.OrderCaseType.FRAUD,
        subject_role=models.OrderSubjectRole.SUSPECT,
        terms_violation=True,
        priority=models.OrderPriority.ROUTINE,
        issued_at=now - hour,
        valid_from=now - hour,
        valid_until=now + 240 * hour,
        documents=hashlib.sha256(bytes.fromhex("".join(arrival.files))).hexdigest(),
        scope=models.OrderScope(
            subjects=[account],
            kinds=[models.OrderScopeKindsItem.PHONE],
            purpose=models.OrderPurpose.IDENTIFY,
            from_=now - 2 * hour,
            to=now - hour,
        ),
    )
    return arrival.arrival, order.to_dict()


def enter(arrival: str, order: dict[str, Any], findings: str = FINDINGS, call: Any = None, **query: Any) -> Any:
    package = models.OrderPackage(order=json.dumps(order))
    body = models.EnterRequest(package=package, recipient="desk-1", findings=findings)
    return (call or default.enter_request).sync("DE", client=desk, body=body, arrival=arrival, **query)


def warnings(reply: Any) -> list[str]:
    return [warning.code for warning in reply.warnings or []]


def refusal(reply: Any) -> tuple[str, str]:
    return reply.error.field, reply.error.code


def wait(request: str, words: str) -> Any:
    """Returns the request once its state or its next step has these words."""
    deadline = time.monotonic() + 120
    while True:
        detail = default.read_request.sync("DE", request, client=desk)
        if words in " ".join([detail.state, *detail.waits_for]):
            return detail
        assert time.monotonic() < deadline, (words, detail.state, detail.waits_for)
        time.sleep(0.25)


def vouch(request: str) -> None:
    """Only the named clerk signs the transcription, and only somebody else calls back."""
    contact = wait(request, "chloe to sign the transcription").contact
    assert states("chloe", request, "transcribed").returncode == 0
    assert "entered or reviews" in states("chloe", request, "called-back", "--contact", contact).stderr
    assert states("fay", request, "called-back", "--contact", contact).returncode == 0


def wrong_entries() -> None:
    arrival, order = scan("2026/211", "nobody")
    assert default.check_order.sync(client=desk, body=models.OrderPackage(order=json.dumps(order))).signed is False
    assert isinstance(enter(arrival, order, call=default.prepare_request), models.EntryPreparation)
    unnamed = order | {"documents": "0" * 64}
    assert warnings(enter(arrival, unnamed, call=default.prepare_request)) == ["attachments_missing"]
    assert refusal(enter(arrival, unnamed, clerk="chloe")) == ("clerk", "no_transcription")
    assert refusal(enter(arrival, order, clerk="zoe")) == ("clerk", "not_a_caseworker")
    assert refusal(enter(arrival, order | {"officer": "Erika M"})) == ("order.officer", "manifest_errors")
    assert refusal(enter(arrival, order, '{"conflict": "no"}')) == ("order.findings.conflict", "manifest_errors")


def an_order_with_records() -> None:
    arrival, order = scan("2026/212", os.environ["ACCOUNT"], size=420_000)
    alone = enter(arrival, order)
    assert "clerk_missing" in warnings(alone), alone
    assert "not_applied" in warnings(enter(arrival, order, clerk="chloe"))
    default.withdraw_request.sync("DE", alone.id, client=desk, body=models.Withdrawal(reason="no clerk"))
    ended = enter(arrival, order)
    assert (ended.id, ended.state, ended.entered_before) == (alone.id, "withdrawn", True), ended

    entered = enter(arrival, order, clerk="chloe")
    assert (entered.entered_by, entered.count, entered.entered_before) == ("chloe", 1, False), entered
    assert warnings(entered) == [], entered
    assert enter(arrival, order, clerk="chloe").id == entered.id
    wait(entered.id, "incomplete")
    assert default.read_case_tasks.sync(arrival, client=desk).tasks[0].duty == "transcription"
    assert default.read_order_file.sync("DE", entered.id, 0, client=desk).count == 1
    assert "must come from the person who entered" in states("fay", entered.id, "transcribed").stderr
    vouch(entered.id)
    wait(entered.id, "in-review")
    own = command("chloe", "review", "refuse", entered.id, "--jurisdiction", "DE", "--code", "overbroad", "--yes")
    assert "entered" in own.stderr, own
    events = default.read_history.sync("DE", entered.id, client=desk).events
    assert [(event.what, event.by) for event in events[1:3]] == [("typed", "backend-1"), ("entered", "chloe")], events
    assert default.search_cases.sync(client=desk, q="2026/212", states="in-review").total == 1
    assert default.list_open_cases.sync(client=desk).cases
    assert not default.read_unread_mail.sync("DE", entered.id, client=desk).has_unread_mail


def an_order_without_records() -> None:
    arrival, order = scan("2026/213", "nobody")
    first = enter(arrival, order, "{}", clerk="chloe")
    vouch(first.id)
    wait(first.id, "the clerk to enter the order again with complete findings")
    entered = enter(arrival, order, clerk="chloe")
    vouch(entered.id)
    wait(entered.id, "in-review")
    for reviewer in ["anna", "ben", "dora", "emil"]:
        approved = command(reviewer, "review", "approve", entered.id, "--jurisdiction", "DE", "--checklist", ANSWERS, "--yes")
        assert approved.returncode == 0, approved.stderr
    wait(entered.id, "no-data")
    default.settle_missing_parts.sync(arrival, client=desk, body=models.MissingChoice(leave_out=[]))
    assert "nobody" in default.read_order_case.sync(arrival, client=desk).outline
    part = models.LetterPart(kind=models.LetterPartKind.LETTER, language="en")
    assert "no data" in default.write_letter.sync("DE", entered.id, client=desk, body=part).subject
    default.note_letter_sent.sync("DE", entered.id, client=desk, body=models.Nothing())


wrong_entries()
an_order_with_records()
an_order_without_records()
print("done")
