"""Checks the effects of the clerks', reviewers' and backends' options that no usual order needs."""

import datetime
import json
import os
import pathlib
import subprocess
import time

from services import Json, Services, wait_for

SAMPLES = pathlib.Path(__file__).parents[3] / "config"
OFFICER = "officer-amtsgericht-berlin"
TWO_PARTS = """form = "epoc"
authority = { state = "DE", issuing = "Amtsgericht Berlin", issuing_file = "rare-10" }
identifiers = { users = ["zoe"], from = DAYT10:00:00Z, to = DAYT11:00:00Z }
data = { subscriber = true, traffic = true }
issuing = { kind = "court", date = DAY }
case = { offence = "Fraud" }
[order]
officer = "not-listed"
subject_role = "suspect"
terms_violation = true
offence = { code = "fraud", maximum_years = 5 }
"""


def days_ago(days: int) -> str:
    return f"{datetime.datetime.now(datetime.UTC) - datetime.timedelta(days=days):%Y-%m-%dT%H:%M:00Z}"


def shown(services: Services, person: str, *arguments: object) -> Json:
    """Runs a command that must succeed, and returns its output."""
    done = services.attempt(person, "--output", "json", *arguments)
    assert done.returncode == 0, f"{arguments} failed for {person}: {done.stderr}"
    return json.loads(done.stdout)


def store_number(services: Services, account: str, number: str) -> None:
    record = ["--account", account, "--residence", "DE", "--phone", number, "--at", days_ago(1)]
    services.run("backend-1", "record", "put", *record)


def sign(services: Services, reference: str, subject: str) -> pathlib.Path:
    """Returns the file of a court's signed order for a subject's number."""
    order = json.loads((SAMPLES / "order.json").read_text())
    order |= {"reference": reference, "issued_at": days_ago(0), "valid_from": days_ago(1), "valid_until": days_ago(-9)}
    period = {"from": days_ago(2), "to": days_ago(0)}
    order["scope"] = {"subjects": [subject], "kinds": ["phone"], "purpose": "identify", **period}

    plain, signed = (services.folder / f"{subject}.{ending}" for ending in ("json", "signed.json"))
    plain.write_text(json.dumps(order))
    services.run("intake-1", "order", "sign", plain, "--key", services.folder / f"keys/{OFFICER}.key", "--out", signed)
    return signed


def entering(services: Services) -> list[object]:
    return ["--recipient", services.folder / "keys/desk-1.card.toml", "--findings", SAMPLES / "findings.json"]


def check_import(services: Services) -> None:
    """A spreadsheet's export needs its encoding, its order of dates and its time zone, and has a further column."""
    day = datetime.date.fromisoformat(days_ago(45)[:8] + "03")
    rows = [f"Zoë,DE,192.0.2.{host},4000,{day:%d/%m/%Y} 00:30,a remark" for host in (1, 2)]
    file = services.folder / "export.csv"
    file.write_text("\n".join(["account,residence,address,port,seen_at,remark", *rows]), encoding="windows-1252")

    options = [["--encoding", "windows-1252"], ["--time-zone", "+02:00"], ["--ignore-unknown"]]
    command = ["record", "import", file, "--dates", "day-first"]
    for missing in options:
        given = [word for option in options if option != missing for word in option]
        done = services.attempt("backend-1", *command, *given)
        assert done.returncode != 0 and missing[0] in done.stderr, f"{missing}: {done.stderr}"
    assert shown(services, "backend-1", *command, *(word for option in options for word in option))["stored"] == 2

    listing = ["record", "list", "--subject", "Zoë", "--jurisdiction", "DE"]
    eve = str(day - datetime.timedelta(days=1))
    assert [line["day"] for line in shown(services, "intake-1", *listing)] == [eve, eve]
    assert len(shown(services, "intake-1", *listing, "--limit", "1")) == 1


def check_doubtful_import(services: Services) -> None:
    """An export with apostrophes, a failed login and addresses that end in zero stops until each is explained."""
    events = [("192.0.2.0", "LOGIN"), ("198.51.100.0", "LOGIN"), ("203.0.113.0", "LOGIN"), ("192.0.2.9", "LOGIN_ERROR")]
    rows = [f"'sms|marked,'DE,'{address},{days_ago(45)},'{event}" for address, event in events]
    file = services.folder / "events.csv"
    file.write_text("\n".join(["account,residence,address,seen_at,type", *rows]))

    options = [["--apostrophes", "all"], ["--skip-check", "address"], ["--only", "type=LOGIN"]]
    command = ["record", "import", file, "--ignore-unknown"]
    for missing in options:
        given = [word for option in options if option != missing for word in option]
        done = services.attempt("backend-1", *command, *given)
        assert done.returncode == 2 and missing[0] in done.stderr, f"{missing}: {done.stderr}"
    assert shown(services, "backend-1", *command, *(word for option in options for word in option))["stored"] == 3
    assert len(shown(services, "intake-1", "record", "list", "--subject", "sms|marked", "--jurisdiction", "DE")) == 3


def check_retraction_limits(services: Services) -> None:
    """The kinds and dates of a retraction limit the records that it counts."""
    store_number(services, "limited", "+496990009011")
    login = ["--account", "limited", "--residence", "DE", "--address", "192.0.2.3", "--at", days_ago(5)]
    services.run("backend-1", "record", "put", *login)
    accounts = services.folder / "limited.txt"
    accounts.write_text("limited\n")

    stored = ["--stored-from", days_ago(1), "--stored-until", datetime.datetime.now(datetime.UTC).isoformat()]
    enter = ["retraction", "enter", *stored, "--accounts", accounts, "--jurisdiction", "DE", "--reason", "a trial"]
    for limits, records in [
        ([], "2"),
        (["--kind", "ip"], "1"),
        (["--kind", "ip", "--from", days_ago(3)], "0"),
        (["--kind", "phone", "--to", days_ago(3)], "0"),
    ]:
        entered = shown(services, "intake-1", *enter, *limits)
        assert entered["records"] == records, f"{limits}: {entered}"
        services.run("anna", "retraction", "refuse", entered["retraction"], "--jurisdiction", "DE", "--yes")


def check_conversion(services: Services) -> None:
    """Each part of a form becomes an order of its own, and is checked against the given policy."""
    form, scan = services.folder / "two-parts.toml", services.folder / "two-parts.pdf"
    form.write_text(TWO_PARTS.replace("DAY", days_ago(2)[:10]))
    scan.write_text("%PDF-1.7")

    for part, kind, policy in [("1", "phone", "DE"), ("2", "ip", "US")]:
        out = services.folder / f"part-{part}.json"
        options = ["--part", part, "--policy", services.folder / f"policies/{policy}.toml"]
        said = shown(services, "intake-1", "order", "convert", form, "--attachment", scan, "--out", out, *options)
        assert json.loads(out.read_text())["scope"]["kinds"] == [kind]
        assert ("not_reachable_use_mla" in json.dumps(said)) == (policy == "US"), said


def check_unpacking(services: Services) -> None:
    """The document inside a signed file is written out."""
    folder = services.folder
    (folder / "inner.txt").write_text("An order")
    for command in [
        "req -x509 -newkey rsa:2048 -nodes -subj /CN=Judge -keyout judge.key -out judge.pem"
        " -addext basicConstraints=CA:FALSE",
        "cms -sign -binary -nodetach -in inner.txt -signer judge.pem -inkey judge.key -outform DER -out inner.p7m",
    ]:
        subprocess.run(["openssl", *command.split()], cwd=folder, check=True, capture_output=True)

    out = folder / "unpacked.txt"
    services.run("intake-1", "order", "verify", folder / "inner.p7m", "--trusted", folder / "judge.pem", "--out", out)
    assert out.read_text() == "An order"


def check_replacements(services: Services) -> None:
    """A correction, a later generation and a narrowing each end the request before them."""
    store_number(services, "wrong-one", "+496990009012")
    store_number(services, "right-one", "+496990009013")
    options = [*entering(services), "--jurisdiction", "DE"]
    earlier = shown(services, "intake-1", "order", "enter", sign(services, "rare-11", "wrong-one"), *options)
    right = sign(services, "rare-11", "right-one")

    for command in [
        ["order", "correct", right, "--replaces", "EARLIER"],
        ["order", "enter", right, "--generation", "2"],
        ["request", "narrow", "EARLIER", right, "--cap", "5"],
    ]:
        words = [earlier["request"] if word == "EARLIER" else word for word in command]
        later = shown(services, "intake-1", *words, *options)
        ended = shown(services, "intake-1", "request", "show", earlier["request"])
        assert later["request"] != ended["request"] and ended["state"] in ("withdrawn", "recalled"), f"{words}: {ended}"
        earlier = later

    abroad = ["request", "narrow", later["request"][:8], right, "--cap", "4", "--jurisdiction", "FR"]
    said = services.attempt("intake-1", *abroad, *entering(services)).stderr
    assert "does not exist in FR" in said, said

    question = "Which of the two spellings is meant?"
    written = shown(services, "intake-1", "request", "letter", later["request"], "--question", question)
    assert question in written["letter"], written


def check_second_request(services: Services) -> None:
    """The same request is entered a second time only on demand."""
    login = ["--account", "twice", "--residence", "FR", "--address", "192.0.2.4", "--at", days_ago(2)]
    services.run("backend-1", "record", "put", *login)
    new = ["request", "new", "--subject", "twice", "--kind", "ip", "--from", days_ago(3), "--to", days_ago(1)]
    new += ["--purpose", "identify", "--legal-basis", "CPP 60-1", "--authority", "tribunal-paris"]
    new += ["--reference", "rare-12", "--recipient", services.folder / "keys/desk-1.card.toml"]

    first, same, second = (shown(services, "intake-1", *new, *more)["request"] for more in ([], [], ["--again"]))
    assert first == same != second


def check_days(services: Services) -> None:
    """A search lapses after the given days, and a reviewer's list of decisions goes back as far as she asks."""
    order = sign(services, "rare-13", "+496990009013")
    search = shown(services, "intake-1", "request", "search", "--order", order, *entering(services), "--days", "3")
    assert days_ago(-2) < search["lapses"] < days_ago(-4), search

    decisions = ["review", "decisions", "--jurisdiction", "DE"]
    wait_for("a decision in the log", lambda: shown(services, "anna", *decisions))
    assert shown(services, "anna", *decisions, "--days", "0") == []


def check_kept_days(services: Services) -> None:
    """The recipient's service deletes only the packages that are older than it was told."""
    folder = services.folder / "kept-answers"
    old, recent = (folder / (digit * 64) for digit in "ab")
    for package, days in [(old, 4), (recent, 2)]:
        package.mkdir(parents=True)
        (package / "manifest.json").write_text("{}")
        os.utime(package / "manifest.json", (time.time() - days * 86400,) * 2)

    options = ["--socket", folder / "socket", "--folder", folder, "--keep-days", "3"]
    profile = services.folder / "profiles/desk-1.toml"
    service = services.start("kept", "--profile", profile, "disclose", "serve", *options)
    try:
        wait_for("the old package's deletion", lambda: not old.exists())
    finally:
        service.terminate()
        service.communicate()
    assert recent.exists()


def check_options(services: Services) -> None:
    check_import(services)
    check_doubtful_import(services)
    check_retraction_limits(services)
    check_conversion(services)
    check_unpacking(services)
    check_replacements(services)
    check_second_request(services)
    check_days(services)
    check_kept_days(services)
