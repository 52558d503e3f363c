"""Takes one order from the clerk's form to its letter, and compares the result with the right one."""

import io
import json
import re
import subprocess
import zipfile
from datetime import datetime
from typing import Any
from zoneinfo import ZoneInfo

from browser import PATIENCE_SECONDS, Browser, Page
from orders import Order
from services import Services, wait_for
from typist import Typist
from users import ISSUED, day

REVIEWERS = ["anna", "ben", "dora", "emil"]
PANEL = ["gina", "hugo"]
FINDINGS = {"dual": "both", "conflict": "none", "protected": "none"}


def assert_says(text: str, phrases: list[str]) -> None:
    for phrase in phrases:
        assert phrase in text, f"'{phrase}' is missing from: {text}"


class Case:
    def __init__(self, order: Order, services: Services, typist: Typist, colleague: Browser) -> None:
        self.order, self.services, self.typist = order, services, typist
        self.clerk, self.colleague = typist.browser, colleague
        self.requests: list[str] = []
        heading = 'Content-Disposition: form-data; name="files"; filename="order.txt"'
        body = f"--cut\r\n{heading}\r\n\r\n{order.original()}\r\n--cut--\r\n"
        page = self.clerk.load("/orders", body.encode(), "multipart/form-data; boundary=cut")
        self.arrival = re.findall(r'/orders/([0-9a-f]+)"', page.source)[0]
        self.path = f"/orders/{self.arrival}"

    @property
    def request_path(self) -> str:
        return f"/requests/{self.order.user.state}/{self.requests[-1]}"

    def play(self) -> None:
        page = self.typist.type_order(self.path, self.order)
        assert_says(" ".join(page.words), self.order.clerk_reads)
        if self.order.is_incomplete:
            self.check_question(page)
            return
        state = self.decide(page)
        if self.order.needs_search:
            self.clerk.send(self.offered(self.clerk, "/search"), {})
            state = self.decide(self.typist.open(self.path, self.order.name))
        assert state == ("refused" if self.order.logins is None else "disclosed"), f"the request is {state}"
        if "answer_by" in self.order.fields:
            self.check_deadline()
        if state == "disclosed":
            self.check_records()
        self.check_letter()

    def decide(self, page: Page) -> str:
        """Enters the request that the page offers, lets everybody act on it, and returns its last state."""
        page = self.typist.submit(page, "/enter", FINDINGS | self.order.entry)
        listed = self.services.ask(f"/v1/arrivals/{self.arrival}/case")["requests"]
        new = [request["id"] for request in listed if request["id"] not in self.requests]
        assert len(new) == 1, f"the order got the requests {new}, and the page with {page}"
        self.requests += new
        if self.state_after() == "incomplete":
            self.sign(self.clerk, "transcribed")
            self.sign(self.colleague, "confirmed")
            if "validator.authority" in self.order.fields:
                self.sign(self.colleague, "confirmed")
        state = self.state_after("incomplete")
        assert (state == "escalated") == bool(self.order.panel), f"the request is {state}"
        if self.order.panel:
            self.vote(PANEL, "panel", *self.order.panel)
        if self.state_after("escalated") == "in-review":
            self.vote(REVIEWERS, "review", "approve")
        return self.state_after("in-review", "approved", "releasing")

    def state_after(self, *passing: str) -> str:
        def attempt() -> str | None:
            state = self.services.ask(f"/v1{self.request_path}")["state"]
            return None if state in ("received", "triage", *passing) else state

        return wait_for(f"the request to leave {passing}", attempt)

    def offered(self, browser: Browser, action: str, button: str | None = None) -> dict[str, Any]:
        """Waits for a form. The request's page offers none while the approvers are at work."""
        return wait_for(f"the form {action} {button}", lambda: browser.load(self.request_path).form(action, button))

    def sign(self, browser: Browser, what: str) -> None:
        browser.sign(browser.send(self.offered(browser, "/state", what), {"what": what}), "/decide")

    def vote(self, people: list[str], *command: str) -> None:
        options = ["--jurisdiction", self.order.user.state, "--checklist", self.services.folder / "checklist.txt"]
        for person in people:
            self.services.run(person, *command, self.requests[-1], *options, "--yes")

    def download(self, path: str) -> bytes:
        with self.clerk.opener.open(self.clerk.origin + self.clerk.home + path, timeout=PATIENCE_SECONDS) as response:
            return response.read()

    def check_question(self, page: Page) -> None:
        assert not page.form("/enter") and f'{self.path}/question"' in page.source, page
        letter = dict(self.clerk.load(f"{self.path}/question").form("/letter.pdf")["fields"])["text"]
        assert_says(letter, [self.order.reference, *self.order.letter_says])

    def check_deadline(self) -> None:
        """Checks that the clerks' list has the order's own deadline, which is earlier than the policy's."""
        typed = self.order.typed()
        deadline = datetime.fromisoformat(typed["answer_by"]).replace(tzinfo=ZoneInfo(typed["zone"]))
        [row] = [row for row in self.services.ask("/v1/todo")["cases"] if row.get("arrival") == self.arrival]
        assert datetime.fromisoformat(row["due"]) == deadline, f"{row} is not due at {deadline}"

    def check_records(self) -> None:
        self.clerk.send(self.offered(self.clerk, f"{self.request_path}/answer"), {"files": ""})
        package = zipfile.ZipFile(io.BytesIO(self.download(f"/packages/{self.requests[-1]}")))
        cover = subprocess.check_output(["pdftotext", "-", "-"], input=package.read("answer.pdf")).decode()
        assert self.arrival[:8] in cover, f"the package's letter lacks the case number: {cover}"
        records = json.loads(package.read("records.json"))
        disclosed = sorted((row["at"], row["account"], row["value"], row.get("port")) for row in records)
        assert disclosed == self.order.records(), f"the answer has {disclosed} instead of {self.order.records()}"

    def read_letter(self) -> str:
        pdf = self.download(f"{self.path}/answer?language=en")
        text = subprocess.check_output(["pdftotext", "-raw", "-", "-"], input=pdf).decode()
        # A page's footer can interrupt a sentence.
        return " ".join(re.sub(rf"{self.order.reference}\s+\d+ / \d+", "", text).split())

    def check_letter(self) -> None:
        order, letter = self.order, self.read_letter()
        assert_says(letter, [order.reference, f"issued on {ISSUED:%-d %B %Y}", order.fields["legal_basis"]])
        assert_says(letter, order.letter_says)
        addresses = set(re.findall(r"203\.0\.113\.\d+", letter))
        assert addresses == {order.user.address(age) for age in order.logins or []}, letter
        if order.logins:
            assert_says(letter, [f"{day(order.logins[-1]):%F %T} UTC, port {order.user.port}"])
        assert (order.user.number in letter) == (order.logins is not None), letter
