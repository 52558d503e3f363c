"""Follows docs/operators/lost-quorum.md, from two destroyed approvers to an answered order:
lost_quorum.py PROGRAM FOLDER. Run it as root in new network, mount and process namespaces.
"""

import re
from collections.abc import Iterable

import follow
from follow import Host, Reader, Step, read_guide, require, wait_for

PAGE = "operators/lost-quorum.md"
LOST = ["legal-3", "legal-4"]
ALICE = ("alice", "+33199001234")
LOGIN = "--account bob --residence FR --address 9.9.9.9 --event login --at $(date -u +%FT%TZ)"
SENTENCE = r"we may have lost data that they stored between .*? \(UTC\)"


def section(page: str, title: str) -> list[Step]:
    steps = [step for step in read_guide(page) if step.section == title]
    require(steps, f"{page} has no commands under {title}")
    return steps


def follow_steps(reader: Reader, steps: Iterable[Step]) -> None:
    for step in steps:
        reader.follow(step)


def run(reader: Reader, host: str, command: str) -> None:
    reader.follow(Step("", [host], command, []))


def said(host: Host, command: str) -> str:
    """Returns a command's output as one line, whether it succeeds or not."""
    output = host.run(command)[1]
    print(f"{host.name}$ {command}\n{output}", end="", flush=True)
    return " ".join(output.split())


def check_no_copies(hosts: dict[str, Host]) -> None:
    """The way back must work without a copy of a lost approver's identity key."""
    keys = [(name, file.read_bytes()) for name, host in hosts.items() for file in host.root.rglob("*.key")]
    for name in LOST:
        identity = hosts[name].path("/etc/bailiwick/identity.key").read_bytes()
        owners = {owner for owner, key in keys if key == identity}
        require(owners == {name}, f"the identity key of {name} is on {owners}")


def check_departed_reviewers(reader: Reader) -> None:
    """Replaces the reviewers of two approvers, which closes older addresses for a day. The leader's
    metric must agree with `status`.
    """
    hosts = reader.hosts

    def metric() -> list[str]:
        scrapes = "".join(hosts[name].run("curl --silent http://127.0.0.1:7421/metrics")[1] for name in follow.VAULTS)
        return re.findall(r"^bailiwick_jurisdiction_answers_orders\S* (\d)", scrapes, re.MULTILINE)

    run(reader, "backend-1", f"bailiwick record put {LOGIN}")
    wait_for(lambda: metric() == ["1"], "the metric says that a sound cluster answers no orders")

    for person, approver in zip(["fay", "finn"], LOST, strict=True):
        card = f"bailiwick node init reviewer new-{person} --for {approver} --dir new"
        run(reader, person, f"{card} && scp new-{person}.card counsel:/var/lib/bailiwick-org")
        run(reader, "counsel", f"bailiwick org admit new-{person}.card --replaces {person}")
    run(reader, "counsel", "scp counsel.roster provider:/var/lib/bailiwick-org")
    run(reader, "provider", "bailiwick org trust counsel.roster")
    for name in follow.ADMINS:
        run(reader, name, "hand_out")

    cause = "can be opened only by requests entered from"
    wait_for(lambda: cause in said(hosts["olga"], "bailiwick status"), "status does not miss the reviewers")
    wait_for(lambda: metric() == ["0"], "the metric does not miss the reviewers")


def check_refusals(reader: Reader) -> None:
    """Tries to replace the lost approvers. Each refusal must lead to the page."""
    hosts = reader.hosts
    for name in LOST:
        hosts[name].destroy()
        hosts[name] = Host(name)
        run(reader, name, f"bailiwick node init approver {name} && scp {name}.card counsel:/var/lib/bailiwick-org")
    wait_for(lambda: "has no quorum" in hosts["olga"].run("bailiwick status")[1], "status does not notice the loss")

    for name in LOST:
        admit = f"bailiwick org admit {name}.card --replaces {name} --departure lost"
        refusal = said(hosts["counsel"], admit)
        require("nothing was admitted" in refusal and PAGE in refusal, f"the refusal of {name} does not name the page")
        run(reader, "counsel", f"{admit} --accept lost-keys")
    run(reader, "counsel", "scp counsel.roster provider:/var/lib/bailiwick-org")
    require(PAGE in said(hosts["provider"], "bailiwick org trust counsel.roster"), "`org trust` does not name the page")
    run(reader, "provider", "bailiwick org trust counsel.roster --accept lost-keys")
    for name in follow.ADMINS:
        run(reader, name, "hand_out")

    for command in ["bailiwick status", "bailiwick key certify FR --wait-seconds 5"]:
        require(PAGE in said(hosts["olga"], command), f"`{command}` does not name the page")


def replace_all_machines(hosts: dict[str, Host]) -> Reader:
    for host in hosts.values():
        host.destroy()
    hosts.clear()
    follow.ip("link delete hub")
    follow.use_the_guides_committees()
    follow.create_hosts(hosts)
    return Reader(hosts)


def letter_without_records(reader: Reader, account: str, reference: str) -> str:
    order, _ = follow.deny(reader, (account, ""), reference)
    return said(reader.hosts["mila"], f"bailiwick request letter {reference} --order {order} --language en")


def check_corrections(hosts: dict[str, Host]) -> None:
    """Corrects the time of the declared loss, which takes both operators."""
    command = "bailiwick operator lost --since 2026-12-02T08:00:00Z"
    for operator, state, since in [("olga", "waiting", "2026-12-01"), ("omar", "declared", "2026-12-02")]:
        require(f"state {state}" in said(hosts[operator], command), f"the correction by {operator} is not {state}")
        status = said(hosts["olga"], "bailiwick status")
        require(re.findall(r"those stored from ([\d-]+)", status) == [since], f"the loss does not begin on {since}")

    entry = "omar declares the records since 2026-12-02T08:00:00Z lost"
    wait_for(lambda: entry in said(hosts["olga"], "bailiwick log tail FR"), "the log lacks the correction")


def check_withdrawal(reader: Reader) -> None:
    """Withdraws the declaration. Letters keep their sentence until both operators have done so."""
    hosts = reader.hosts
    command = "bailiwick operator lost --withdraw"
    for operator, state, reference in [("olga", "waiting", "2027/4"), ("omar", "withdrawn", "2027/5")]:
        require(f"state {state}" in said(hosts[operator], command), f"the withdrawal by {operator} is not {state}")
        letter = letter_without_records(reader, "nobody", reference)
        require("Dear" in letter, f"this is no letter: {letter}")
        require(bool(re.search(SENTENCE, letter)) == (state == "waiting"), f"the withdrawal is {state}, but: {letter}")

    require("may have lost" not in said(hosts["olga"], "bailiwick status"), "status still shows the loss")


def main(hosts: dict[str, Host]) -> None:
    set_up, whole_path = section("install.md", "Set up"), section("install.md", "Check the whole path")
    follow.create_hosts(hosts)
    reader = Reader(hosts)
    # The guide's steps end here with a stored number, and an open order for it.
    follow_steps(reader, [*set_up, *whole_path[:6]])
    check_no_copies(hosts)

    check_departed_reviewers(reader)
    check_refusals(reader)
    follow_steps(reader, section(PAGE, "Close the old cluster"))
    run(reader, "olga", "grep 2027/1 FR-requests.txt && ls old-cluster/FR-*")

    # The new cluster takes every default of the guide.
    reader = replace_all_machines(hosts)
    set_up, whole_path = section("install.md", "Set up"), section("install.md", "Check the whole path")
    for step in set_up:
        reader.follow(step._replace(command=step.command.replace("--domain ", "--domain second.")))
    follow_steps(reader, [*section(PAGE, "Start a new cluster"), *whole_path[:2]])
    check_corrections(hosts)

    # Only the first account had a record in the old cluster.
    letters = [letter_without_records(reader, *order) for order in [(ALICE[0], "2027/2"), ("nobody", "2027/3")]]
    sentences = [re.findall(SENTENCE, letter) for letter in letters]
    require(sentences[0] and sentences[0] == sentences[1], f"the letters say {sentences}")
    require("between 2026-12-02 08:00" in sentences[0][0], f"the letters lack the corrected time: {sentences}")

    # The backend sends the number again, and the open order is answered under its old reference.
    follow_steps(reader, whole_path[2:])
    run(reader, "backend-1", f"bailiwick record put {LOGIN} | grep 'stored in FR'")
    run(reader, "olga", "bailiwick status --check")
    require("6 of 6, needs 4" in said(hosts["olga"], "bailiwick status"), "the guide's committees are not 4 of 6")
    print("== the new cluster has answered the open order")
    check_withdrawal(reader)


if __name__ == "__main__":
    follow.run_story(main)
