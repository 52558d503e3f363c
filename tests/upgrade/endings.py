"""Checks that orders which ended under the previous release stay stopped, and that the others can be answered.

The reviewers here approve every request that reaches them, so only the vaults and the approvers can stop an order.
"""

import base64
import dataclasses
import json

from cluster import require, wait_for
from users import REVIEWERS, Office

STOPPED = "refused", "withdrawn", "recalled", "failed"
RELEASED = "disclosed", "delivered", "closed", "no-data"
WITH_PANEL = "escalated"


@dataclasses.dataclass
class Order:
    account: str
    file: str
    # The ids of its requests, apart from one that was answered before the order ended.
    requests: list[str] = dataclasses.field(default_factory=list)


class Endings:
    def __init__(self, old: Office, new: Office) -> None:
        self.old, self.new = old, new
        self.ended: list[Order] = []
        self.lawful: list[Order] = []
        self.answered: set[str] = set()
        self.refused: set[str] = set()

    def issue(self, name: str, purpose: str = "identify", same_case_as: Order | None = None) -> Order:
        """Signs an order about a new account. A history waits for the enforcing authority."""
        account = f"de-{name}"
        self.old.backend.fill(account, 1)
        kinds = ["phone", "ip"] if purpose == "history" else ["phone"]
        reference = same_case_as and same_case_as.file.removesuffix(".json")
        return Order(account, self.old.sign_order([account], kinds, purpose, reference=reference))

    def enter(self, order: Order, state: str) -> tuple[str, str]:
        """Enters an order with the previous release, and takes it as far as this state."""
        request = self.old.enter_order(order.account, order.file)
        order.requests.append(request[0])
        if state != "in-review":
            self.old.approve(request)
        self.old.wait_for_state(request, state)
        return request

    def end(self, office: Office, order: Order, statement: str) -> None:
        office.call("anna", "request", "state", order.requests[0], statement, "--jurisdiction", "DE", "--yes")
        self.ended.append(order)

    def leave_orders(self) -> None:
        for name, purpose, state, statement in (
            ("withdrawn", "identify", "in-review", "withdrawn"),
            ("unopened", "identify", "disclosed", "withdrawn"),
            ("objected", "history", "held-for-authority", "enforcing-objected"),
        ):
            order = self.issue(name, purpose)
            self.enter(order, state)
            self.end(self.old, order, statement)

        annulled = self.issue("annulled")
        self.beside_annulled = self.issue("beside-annulled", same_case_as=annulled)
        self.old.open_and_compare(self.enter(annulled, "disclosed"))
        self.end(self.old, annulled, "annulled")
        self.answered.add(annulled.requests.pop())

        self.withdrawn_at_desk = self.issue("desk")
        withdraw_at_desk(self.old, self.withdrawn_at_desk)
        self.leave_lawful_orders()

    def leave_lawful_orders(self) -> None:
        recalled = self.issue("recalled")
        request = self.enter(recalled, "in-review")
        self.old.call("intake-1", "request", "recall", *self.old.arguments(request), "--reason", "entered too early")

        # The court's first text names the wrong account, and its correction has the same file number.
        wrong = self.issue("mistyped")
        corrected = self.issue("corrected", same_case_as=wrong)
        request = self.enter(wrong, "in-review")
        words = "order", "correct", corrected.file, "--replaces", request[0], *self.old.order_options()
        corrected.requests.append(self.old.call("intake-1", *words)["request"])
        self.lawful += [recalled, corrected]

    def withdraw(self, office: Office, name: str) -> None:
        """Withdraws an order in a mixed cluster."""
        order = self.issue(name)
        self.enter(order, "in-review")
        self.end(office, order, "withdrawn")
        self.require_stopped(order, order.requests[0])

    def check_stopped(self) -> None:
        """Enters each ended order again in every way, and requires that none of its requests is released."""
        for office in self.old, self.new:
            for options in [], ["--again"]:
                for order in self.ended:
                    self.enter_again(office, order, options)
                for order in self.ended:
                    for request_id in order.requests[-1:]:
                        self.require_stopped(order, request_id)
        # A request that has failed can go on once its approvers are upgraded.
        for order in self.ended:
            for request_id in order.requests:
                self.require_stopped(order, request_id)
            for office in self.old, self.new:
                require_closed(office, order)

    def enter_again(self, office: Office, order: Order, options: list[str]) -> None:
        request_id, _ = office.enter_order(order.account, order.file, *options)
        if request_id not in {*order.requests, *self.answered}:
            order.requests.append(request_id)

    def require_stopped(self, order: Order, request_id: str) -> None:
        if request_id in self.refused:
            return
        state = self.push(order, request_id)
        require(state in STOPPED, f"{order.file} about {order.account} has ended, but request {request_id} is {state}")
        if state == "refused":
            self.refused.add(request_id)

    def push(self, order: Order, request_id: str) -> str:
        """Approves and clears a request whenever it waits for that, and returns the state in which it ends."""
        request, office = (request_id, order.account), self.new
        steps = {
            "in-review": [(name, "review", "approve", request_id, "--checklist", "answers.txt") for name in REVIEWERS],
            "held-for-authority": [
                (name, "request", "state", request_id, "enforcing-cleared") for name in ("anna", "dora")
            ],
        }

        def final_state() -> str | None:
            state = office.state(request)
            for words in steps.pop(state, []):
                # The command fails if the approvers have stopped the request in the meantime.
                office.cluster.run(office.program, *words, "--jurisdiction", "DE", "--yes")
            return state if state in (*STOPPED, *RELEASED, WITH_PANEL) else None

        return wait_for(f"request {request_id} about {order.account} to end", final_state)

    def check_after_upgrade(self) -> None:
        # The approvers learn of this withdrawal only from the new desk.
        self.ended.append(self.withdrawn_at_desk)
        self.check_stopped()
        # An answered order is also refused as a duplicate. Only an ending sends the rest of its case to the panel.
        order = self.beside_annulled
        state = self.push(order, self.new.enter_order(order.account, order.file)[0])
        require(state == WITH_PANEL, f"{order.file} is in the case of an annulled order, but is {state}")
        for order in self.lawful:
            self.enter_again(self.new, order, [])
            state = self.push(order, order.requests[-1])
            require(state == "disclosed", f"{order.file} about {order.account} has not ended, but is {state}")
            self.new.open_and_compare((order.requests[-1], order.account))


def withdraw_at_desk(office: Office, order: Order) -> None:
    """Enters an order at the desk and records its withdrawal, with the calls of a clerk's console."""
    cluster = office.cluster
    signed = (cluster.folder / order.file).read_bytes()
    arrival = cluster.call_desk("/v1/arrivals", {"title": order.file, "files": [base64.b64encode(signed).decode()]})
    findings = (office.samples / "findings.json").read_text()
    entry = {"package": json.loads(signed), "findings": findings, "recipient": "desk-1"}
    order.requests.append(cluster.call_desk(f"/v1/requests/DE?arrival={arrival['arrival']}", entry)["id"])
    request = order.requests[0], order.account
    office.wait_for_state(request, "in-review")
    cluster.call_desk(f"/v1/arrivals/{arrival['arrival']}/filing", {"action": "withdraw", "case": arrival["arrival"]})
    office.wait_for_state(request, *STOPPED)


def require_closed(office: Office, order: Order) -> None:
    """Requires that the recipient cannot open the order's first request, which may have been released."""
    for request_id in order.requests[:1]:
        words = "disclose", "open", request_id, "--jurisdiction", "DE", "--wait-seconds", 1
        result = office.cluster.run(office.program, "desk-1", *words)
        require(result.returncode != 0 and "+49" not in result.stdout, f"{order.file} has opened: {result.stdout}")
