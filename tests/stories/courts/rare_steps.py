"""Checks the desk's routes and the console's forms that no usual conversation needs, and then the rare options.

Usage: rare_steps.py PROGRAM CLUSTER_FOLDER CONSOLE_URL
"""

import base64
import http.client
import json
import pathlib
import re
import ssl
import sys

from browser import Browser
from office import REVIEWERS, Office
from rare_forms import check_forms
from rare_options import SAMPLES, check_options, days_ago, sign, store_number
from services import Json, Services, wait_for


def signed_order(services: Services, reference: str, subject: str) -> Json:
    return json.loads(sign(services, reference, subject).read_text())


def arrive(services: Services, reference: str, subject: str) -> tuple[str, Json]:
    """Gives the desk such an order. Returns its case, and the body that enters it."""
    package = signed_order(services, reference, subject)
    file = base64.b64encode(json.dumps(package).encode()).decode()
    case = services.ask("/v1/arrivals", {"title": reference, "files": [file]})["arrival"]
    return case, {"package": package, "recipient": "desk-1", "findings": (SAMPLES / "findings.json").read_text()}


def approve(office: Office, request: str) -> None:
    wait_for("the review", lambda: office.read_request(request)["state"] == "in-review")
    for person in REVIEWERS:
        office.services.run(person, "review", "approve", request, "--checklist", office.checklist, "--yes")
    wait_for("the release", lambda: office.read_request(request)["state"] == "disclosed")


def search(office: Office, case: str, body: Json) -> str:
    """Enters and approves a case's search, and returns its id."""
    request = office.services.ask(f"/v1/requests/DE?arrival={case}", body | {"search": True})["id"]
    approve(office, request)
    return request


def refusal(services: Services, path: str, body: Json) -> str:
    try:
        reply = services.ask(path, body)
    except ConnectionError as error:
        return str(error)
    raise AssertionError(f"{path} has accepted its body: {reply}")


def stored_requests(services: Services, reference: str) -> list[str]:
    """Returns the ids of the requests that the German vaults have for a reference."""
    done = services.attempt("intake-1", "--output", "json", "request", "list", "--jurisdiction", "DE")
    return [line["id"] for line in json.loads(done.stdout) if line["reference"] == reference]


def check_preparation(office: Office) -> tuple[str, str]:
    """A preparation enters nothing, but announcing a changed order stops its earlier request.

    Returns the case, and the request that is entered for the changed order.
    """
    services = office.services
    store_number(services, "prepared", "+496990009001")
    store_number(services, "mistyped", "+496990009005")
    case, mistyped = arrive(services, "rare-1", "mistyped")
    earlier = services.ask(f"/v1/requests/DE?arrival={case}", mistyped)["id"]
    wait_for("the review", lambda: office.read_request(earlier)["state"] == "in-review")

    body = mistyped | {"package": signed_order(services, "rare-1", "prepared")}
    path = f"/v1/preparations/DE?arrival={case}"
    assert "overbroad" in refusal(services, path, body | {"subjects": ["somebody-else"]})
    services.ask(path, body)
    assert "unknown parameter" in refusal(services, f"/v1/requests/DE?arrival={case}&only=check", body)
    assert office.read_request(earlier)["state"] == "in-review"

    services.ask(f"{path}&only=announce", body)
    assert office.read_request(earlier)["state"] in ("withdrawn", "recalled")
    assert stored_requests(services, "rare-1") == [earlier]
    return case, services.ask(f"/v1/requests/DE?arrival={case}", body)["id"]


def check_preparation_after_search(office: Office) -> str:
    """Preparing the request about a person whom a search has found enters nothing. Returns that search."""
    services = office.services
    store_number(services, "searched", "+496990009002")
    case, body = arrive(services, "rare-2", "+496990009002")
    request = search(office, case, body)
    found = services.folder / "rare-found.json"
    services.run("desk-1", "disclose", "search", request, "--out", found)

    path = f"/v1/found/DE/preparations?arrival={case}"
    assert "found" in refusal(services, path, {"enter": body, "found": ["{}"]})
    whole = {"enter": body, "found": [found.read_text()]}
    services.ask(path, whole)
    assert stored_requests(services, "rare-2") == [request]

    assert services.ask(f"/v1/found/DE/requests?arrival={case}", whole)["count"] == 1
    return request


def check_reading_at_once(services: Services, case: str, request: str, other: str) -> None:
    """One call reads several requests with their cases, and leaves out an unknown one."""
    wanted = [{"jurisdiction": "DE", "request": known} for known in (request, "0a" * 32, other)]
    read = services.ask("/v1/cases/read", {"requests": wanted})
    assert [(line["id"], line["reference"]) for line in read["requests"]] == [(request, "rare-1"), (other, "rare-2")]
    assert case in json.dumps(read["arrivals"]), read["arrivals"]
    assert "more than 400" in refusal(services, "/v1/cases/read", {"requests": wanted * 134})


def check_nobody_found(office: Office) -> None:
    """The result of a search that finds nobody leads to the letter which says so."""
    case, body = arrive(office.services, "rare-3", "+496990009003")
    page = f"/requests/DE/{search(office, case, body)}"
    result = office.clerk.submit(office.clerk.load(page), "/search", {})

    letter = office.clerk.submit(result, "/letter", {"language": "en"})
    text = dict(letter.form("/letter.pdf")["fields"])["text"]
    assert "did not find the requested data" in text and "in your order: +496990009003." in text, text


def restore_desk(services: Services) -> None:
    """Backs the desk up, and restores it after the loss of its data."""
    config, key, backup = (services.folder / name for name in ("clerk/clerk.toml", "desk.key", "desk-backup"))
    backup.mkdir()
    services.run("intake-1", "key", "generate", "backup", "--out", key)
    section = f'\n[backup]\nkey = "{key.with_suffix(".writer")}"\nfolder = "{backup}"\n'
    config.write_text(config.read_text() + section)
    services.restart_desk()

    restore = ["operator", "restore-desk", backup, "--backup-key", key]
    wait_for("the first backup", lambda: services.attempt("intake-1", *restore, "--dry-run").returncode == 0)
    services.kill_desk()
    config.with_name("data").rename(config.with_name("lost"))
    services.run("intake-1", *restore, "--config", config)
    services.restart_desk()


def check_restored_case(office: Office, case: str, request: str) -> None:
    """A restored case's records open only after a clerk has checked it."""
    approve(office, request)
    restore_desk(office.services)

    answer = f"/requests/DE/{request}/answer"
    held = office.clerk.post_multipart(answer, [("files", "")])
    assert held.status == 409 and "restored from the backup" in " ".join(held.words), held
    assert office.read_request(request)["state"] == "disclosed"

    page = office.clerk.submit(held, f"/orders/{case}/checked", {})
    assert not page.form("/checked"), page
    opened = office.clerk.post_multipart(answer, [("files", "")])
    assert opened.status == 200, opened
    wait_for("the delivery", lambda: office.read_request(request)["state"] == "delivered")


def delete_account(services: Services, account: str) -> None:
    """Reports an account's deletion as its backend does."""
    tls = ssl.create_default_context(cafile=services.folder / "tls/authority.pem")
    tls.load_cert_chain(services.folder / "tls/backend-1.pem", services.folder / "tls/backend-1.key")
    profile = (services.folder / "profiles/backend-1.toml").read_text()
    edge = http.client.HTTPSConnection(re.search(r'edge = "https://(.*)"', profile)[1], context=tls)

    body = json.dumps({"account": account, "deleted_at": days_ago(0)})
    edge.request("POST", "/v1/deletions", body, {"Content-Type": "application/json"})
    reply = edge.getresponse()
    assert reply.status == 200, reply.read()


def shown_on_erasure_page(clerk: Browser, account: str) -> str:
    page = clerk.submit(clerk.load("/erasure"), "/erasure", {"account": account, "verified": "yes"})
    return " ".join(page.words)


def listed_records(services: Services, account: str) -> int:
    command = ["record", "list", "--subject", account, "--jurisdiction", "DE"]
    return len(json.loads(services.attempt("intake-1", "--output", "json", *command).stdout))


def check_deletion(office: Office) -> None:
    """A clerk checks a deletion in both ways of docs/backends/connect.md, and neither erases anything."""
    store_number(office.services, "deleted", "+496990009004")
    assert "Has records in DE" in shown_on_erasure_page(office.clerk, "deleted")
    assert listed_records(office.services, "deleted") == 1

    delete_account(office.services, "deleted")
    wait_for("the deletion", lambda: listed_records(office.services, "deleted") == 0)
    shown = shown_on_erasure_page(office.clerk, "deleted")
    assert "No records were found" in shown and "Could not be checked" not in shown, shown


def main(program: str, folder: str, origin: str) -> None:
    services = Services(program, pathlib.Path(folder))
    try:
        services.restart_desk()
        office = Office(services, origin.rstrip("/"))
        case, request = check_preparation(office)
        other = check_preparation_after_search(office)
        check_reading_at_once(services, case, request, other)
        check_nobody_found(office)
        check_deletion(office)
        check_forms(office)
        check_restored_case(office, case, request)
        check_options(services)
    finally:
        services.kill_desk()


if __name__ == "__main__":
    main(*sys.argv[1:])
