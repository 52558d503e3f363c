"""Checks the effects of the desk's forms that no usual conversation needs."""

import base64
import datetime
import re
from email.message import EmailMessage

from browser import Browser, Page
from office import PANEL, Office
from rare_options import days_ago, shown, store_number
from services import CLERK, wait_for

PROSECUTOR = "staatsanwaltschaft-berlin"
PROSECUTORS_ADDRESS = "poststelle@sta.example.org"
NEW_COURT = "amtsgericht-cottbus"
NEW_COURTS_ADDRESS = "poststelle@cottbus.example.org"
NEW_COURTS_ENTRY = f"""
[[authorities]]
name = "{NEW_COURT}"
forum = "DE"
kind = "court"
competences = ["subscriber", "identification"]
status = "active"
keys = []
callback_contact = "+49 355 6370 000, {NEW_COURTS_ADDRESS}"
"""


def scan(reference: str) -> str:
    return f"%PDF-1.7 {reference}"


def arrive_on_paper(office: Office, reference: str, first: dict[str, str]) -> tuple[str, Page]:
    """Gives the desk a scan, and types its first fields. Returns its case and its page."""
    file = base64.b64encode(scan(reference).encode()).decode()
    case = office.services.ask("/v1/arrivals", {"title": reference, "files": [file]})["arrival"]
    path = f"/orders/{case}"
    return case, office.clerk.submit(office.clerk.load(path), path, first)


def sent_to(office: Office, address: str) -> list[EmailMessage]:
    office.exchange_mail()
    return [sent for sent in office.sent() if sent["To"] == address]


def mail_letter(office: Office, page: Page, path: str, address: str) -> Page:
    """Edits and e-mails the letter on a page. Exactly that letter must leave, once, for this address."""
    form = page.form("/letter.pdf")
    assert form and f'formaction="{office.clerk.home}{path}"' in page.source, f"{path} is not offered: {page}"
    fields = dict(form["fields"])
    fields["text"] += "\nThe clerk has added this line."

    before = len(sent_to(office, address))
    reply = office.clerk.post(path, fields)
    assert reply.status == 200, f"{path} was refused with {reply}"

    [sent] = sent_to(office, address)[before:]
    [letter] = sent.iter_attachments()
    assert letter.get_content().decode(errors="replace") == office.clerk.post("/letter.pdf", fields).source
    return reply


def check_time_of_arrival(office: Office, case: str, page: Page) -> None:
    earlier = days_ago(2)
    office.clerk.submit(page, f"/orders/{case}/arrived", {"received_at": earlier[:16]})
    assert office.services.ask(f"/v1/arrivals/{case}")["received_at"] == earlier


def check_handover(office: Office, case: str) -> None:
    """A clerk gives a case to a colleague, but not to a reviewer, and the colleague gives it up."""
    path, action = f"/orders/{case}", f"/orders/{case}/hand-over"

    def assignee() -> str | None:
        return office.services.ask(f"/v1/arrivals/{case}/assignment").get("assignee")

    office.clerk.submit(office.clerk.load(path), action, {"to": CLERK})
    assert assignee() == CLERK
    office.clerk.submit(office.clerk.load(path), action, {"to": "noah"})
    assert assignee() == "noah"

    refused = office.colleague.post(action, {"from": "noah", "to": "anna", "back": path})
    assert refused.status != 200 and assignee() == "noah", refused
    office.colleague.submit(office.colleague.load(path), action, {"to": ""})
    assert assignee() is None


def check_question(office: Office, case: str) -> None:
    page = office.clerk.load(f"/orders/{case}/question")
    page = mail_letter(office, page, f"/orders/{case}/question/mail", PROSECUTORS_ADDRESS)
    assert case[:8] in sent_to(office, PROSECUTORS_ADDRESS)[-1]["Subject"]
    assert " ".join(page.words).count(PROSECUTORS_ADDRESS) == 2, f"the sent letter is not listed: {page}"


def check_interim_letter(office: Office) -> None:
    """A new court gets no letter until two people have logged its entry."""
    services = office.services
    register = services.folder / "register.toml"
    register.write_text(register.read_text() + NEW_COURTS_ENTRY)
    services.restart_desk()
    entry = ["DE", register, "--name", NEW_COURT, "--called-back", "The registrar has confirmed it.", "--yes"]
    change = shown(services, "operator-1", "authority", "propose", *entry)["change"]

    case, _ = arrive_on_paper(office, "rare-21", {"authority": NEW_COURT})
    waiting, send = f"/orders/{case}/waiting", f"/orders/{case}/waiting/mail"
    assert NEW_COURTS_ADDRESS not in office.clerk.load(waiting).source
    refused = office.clerk.post(send, {"text": "A letter", "id": "21" * 32, "to": NEW_COURTS_ADDRESS})
    assert refused.status == 409 and not sent_to(office, NEW_COURTS_ADDRESS), refused

    services.run("operator-2", "authority", "confirm", "DE", change, "--yes")
    refused = office.clerk.post(send, {"text": "A letter", "id": "22" * 32, "to": "somebody@example.org"})
    assert refused.status == 409 and not sent_to(office, "somebody@example.org"), refused
    mail_letter(office, office.clerk.load(waiting), send, NEW_COURTS_ADDRESS)


def typed_order(reference: str, account: str) -> dict[str, str]:
    typed = {"officer": "not-listed", "reference": reference, "legal_basis": "Regulation (EU) 2023/1543"}
    return typed | {"scope.subjects": account, "scope.kinds": "phone"}


def check_confirmation(office: Office, account: str) -> str:
    """The e-mail that confirms a preservation ends its task. Returns the hold."""
    services = office.services
    case, page = arrive_on_paper(office, "rare-22", {"aim": "preserve", "authority": PROSECUTOR})
    page = office.clerk.submit(page, f"/orders/{case}", typed_order("rare-22", account))
    page = office.clerk.submit(page, "/preserve", {})
    hold = re.search(r"/holds/DE/([0-9a-f]{64})", page.source)[1]
    assert f"/holds/DE/{hold}" in Browser(office.clerk.origin, "anna").load("/holds").source
    services.run("anna", "hold", "agree", hold, "--jurisdiction", "DE", "--yes")

    def has_task() -> bool:
        return f"/orders/{case}/confirmation" in office.clerk.load("/").source

    wait_for("the task to confirm the hold", has_task)
    page = office.clerk.load(f"/orders/{case}/confirmation")
    mail_letter(office, page, f"/orders/{case}/confirmation/mail", PROSECUTORS_ADDRESS)
    assert not has_task()
    return hold


def type_in(office: Office, reference: str, account: str, offence: dict[str, str]) -> tuple[str, Page]:
    """Types an order in, and returns its case and the page on which the clerk enters it."""
    case, page = arrive_on_paper(office, reference, {"authority": PROSECUTOR, "priority": "routine"})
    typed = typed_order(reference, account) | {"issued_at": days_ago(0)[:19], "zone": "", "scope.purpose": "identify"}
    typed |= {"offence.label": "spread lies about a neighbour"} | offence
    typed |= {"subject_role": "suspect", "offence.maximum_years": "5", "terms_violation": "true"}
    return case, office.clerk.submit(page, f"/orders/{case}", typed)


def enter(office: Office, reference: str, account: str) -> tuple[str, str]:
    """Enters an order about defamation, which must go before the rights panel, and returns its case and its request."""
    case, page = type_in(office, reference, account, {"offence.code": "defamation"})
    return case, enter_typed(office, case, page)


def check_number_of_refused_case(office: Office) -> None:
    """A reviewer sees the case's number, although a rule has refused the order at once."""
    case, page = type_in(office, "rare-25", "preserved", {"offence.code": "apostasy", "case_type": "other"})
    office.clerk.submit(page, "/enter", {"dual": "both", "conflict": "none", "protected": "none"})
    [request] = office.services.ask(f"/v1/arrivals/{case}/case")["requests"]
    wait_for("the refusal", lambda: office.read_request(request["id"])["state"] == "refused")

    reviewer = Browser(office.clerk.origin, "anna")
    wait_for("the case's number", lambda: case[:8] in reviewer.load("/cases").source)


def enter_typed(office: Office, case: str, page: Page) -> str:
    """Enters the order that a page shows, and returns the one request of its case that is not withdrawn."""
    office.clerk.submit(page, "/enter", {"dual": "both", "conflict": "none", "protected": "none"})

    requests = office.services.ask(f"/v1/arrivals/{case}/case")["requests"]
    [request] = [request["id"] for request in requests if request["state"] != "withdrawn"]
    wait_for("the triage", lambda: office.read_request(request)["state"] == "incomplete")
    return str(request)


def check_link(office: Office, hold: str, request: str) -> None:
    assert office.services.ask(f"/v1/holds/DE/{hold}").get("request") is None
    office.clerk.submit(office.clerk.load(f"/holds/DE/{hold}"), "/link", {"request": request})
    assert office.services.ask(f"/v1/holds/DE/{hold}")["request"] == request


def check_withdrawal(office: Office, case: str, request: str) -> str:
    """Both lists have a request's task, until the clerk withdraws it. Returns the one that she then enters."""
    services, path = office.services, f"/requests/DE/{request}"

    def listed() -> list[str]:
        return [task["kind"] for task in services.ask("/v1/tasks")["tasks"] if task["request"] == request]

    def duties() -> list[str]:
        return [task["duty"] for task in services.ask(f"/v1/requests/DE/{request}/tasks")["tasks"]]

    wait_for("the task", listed)
    assert listed() == duties() == ["transcription"]

    office.clerk.submit(office.clerk.load(path), "/withdraw", {"reason": "It was entered by mistake."})
    assert office.read_request(request)["state"] == "withdrawn"
    wait_for("the task's end", lambda: not listed())
    assert duties() == ["enter"]
    return enter_typed(office, case, office.clerk.load(f"/orders/{case}"))


def state(browser: Browser, request: str, what: str) -> None:
    form = wait_for(f"the button '{what}'", lambda: browser.load(f"/requests/DE/{request}").form("/state", what))
    browser.sign(browser.send(form, {"what": what}), "/decide")


def check_panel(office: Office, request: str) -> None:
    """The panel reads why it is asked, keeps a draft of its answers, and downloads those that it has signed."""
    state(office.clerk, request, "transcribed")
    state(office.colleague, request, "confirmed")
    wait_for("the rights panel", lambda: office.read_request(request)["state"] == "escalated")

    path, note = f"/requests/DE/{request}", "The post is an opinion."
    for person in PANEL:
        member = Browser(office.clerk.origin, person)
        page = member.load(path)
        assert "concerns speech or is political. The order describes it as" in page.source, page
        page = member.post(f"{path}/answers", {"n1": note})
        assert dict(page.form("/review")["fields"])["n1"].strip() == note, page

        member.sign(member.submit(page, "/review", {"decision": "refuse", "reason": "overbroad"}), "/decide")
        assert note in member.load(f"{path}/answers").source
    wait_for("the refusal", lambda: office.read_request(request)["state"] == "refused")


def check_letter_about_request(office: Office, request: str) -> None:
    page = office.clerk.submit(office.clerk.load(f"/requests/DE/{request}"), "/letter", {})
    mail_letter(office, page, f"/requests/DE/{request}/mail", PROSECUTORS_ADDRESS)


def check_retraction_pages(office: Office, account: str) -> None:
    """A clerk and a reviewer find a retraction in their lists. The clerk cannot decide on it."""
    services = office.services
    accounts = services.folder / "retracted.txt"
    accounts.write_text(f"{account}\n")
    stored = ["--stored-from", days_ago(1), "--stored-until", datetime.datetime.now(datetime.UTC).isoformat()]
    options = [*stored, "--accounts", accounts, "--jurisdiction", "DE", "--reason", "A join was wrong"]
    retraction = shown(services, "intake-1", "retraction", "enter", *options)["retraction"]

    path = f"/retractions/DE/{retraction}"
    for browser in (office.clerk, Browser(office.clerk.origin, "anna")):
        assert f'{path}">A join was wrong<' in browser.load("/retractions").source

    page = office.clerk.load(path)
    assert "A join was wrong" in " ".join(page.words) and not page.form("/review"), page
    assert services.ask(f"/v1/retractions/DE/{retraction}")["records"] == 1
    assert office.clerk.load(f"/retractions/DE/{'0a' * 32}").status == 404
    services.run("anna", "retraction", "refuse", retraction, "--jurisdiction", "DE", "--yes")


def check_forms(office: Office) -> None:
    case, page = arrive_on_paper(office, "rare-20", {"authority": PROSECUTOR})
    check_time_of_arrival(office, case, page)
    check_handover(office, case)
    check_question(office, case)
    check_interim_letter(office)

    store_number(office.services, "preserved", "+496990009020")
    check_retraction_pages(office, "preserved")
    hold = check_confirmation(office, "preserved")
    _, request = enter(office, "rare-23", "preserved")
    check_link(office, hold, request)
    check_panel(office, request)
    check_letter_about_request(office, request)

    case, request = enter(office, "rare-24", "preserved")
    for _ in range(2):
        request = check_withdrawal(office, case, request)
    check_number_of_refused_case(office)
