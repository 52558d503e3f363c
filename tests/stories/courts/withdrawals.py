"""Checks what the audit log and the desk say about withdrawn orders, once a seed has been played."""

import re

from browser import Browser
from office import Office
from services import wait_for

from model import Case, Model, Stage

WARNING = "could not log the withdrawal of an order"


def check_not_refused(office: Office, case: Case) -> None:
    outline = office.services.ask(f"/v1/arrivals/{office.case_id(case)}/case")["outline"]
    assert "refused" not in outline.lower(), f"{case} was withdrawn, and its outline says {outline}"


def check_withdrawn_cases(model: Model, office: Office) -> None:
    """No part of a withdrawn order counts as refused, even if its records were released."""
    for case in model.cases:
        if case.is_withdrawn and case in office.requests and not case.corrections:
            check_not_refused(office, case)


def withdraw_as_earlier_desks_did(model: Model, office: Office) -> None:
    """A desk that starts states the withdrawals that it has only in its own files, as desks up to 1.6.0 left them.

    A desk without its signing key leaves the same files, because the vaults refuse its statement.
    """
    services = office.services
    case = next(case for case in model.cases if case.stage is Stage.ANSWERED)
    request = office.requests[case][-1]
    state = office.read_request(request)["state"]

    config = services.folder / "clerk/clerk.toml"
    with_key = config.read_text()
    config.write_text(re.sub(r"(?m)^signing_key = .*\n", "", with_key))
    services.restart_desk()
    page = office.clerk.post(office.mail_page(case.order), {"action": "withdraw"})
    assert page.status == 200, f"{case} was not withdrawn: {page}"
    wait_for("the desk's warning", lambda: WARNING in (services.folder / "logs/clerk.log").read_text())
    assert not office.is_stated_withdrawn(request), "the vaults have accepted a key that no trust file lists"

    config.write_text(with_key)
    services.restart_desk()
    wait_for(f"the withdrawal of {case}", lambda: office.is_stated_withdrawn(request))
    assert office.read_request(request)["state"] == state, "the answer must stand"
    check_not_refused(office, case)
    revoke_with_passkeys(office, request)


def revoke_with_passkeys(office: Office, request: str) -> None:
    """A clerk and a legal reviewer revoke a withdrawal in their consoles, each in her own name."""
    clerk, reviewer = office.colleague, Browser(office.clerk.origin, "dora")
    page = clerk.submit(clerk.load(f"/requests/DE/{request}"), "/state", {"what": "reinstated"}, "reinstated")
    clerk.sign(page, "/decide")
    page = reviewer.submit(reviewer.load(f"/cases/DE/{request}"), f"/cases/DE/{request}/reinstate", {})
    reviewer.sign(page, "/decide")

    statements = office.read_request(request)["case"]["statements"]
    assert [statement["by"] for statement in statements if statement["what"] == "reinstated"] == ["noah", "dora"]
