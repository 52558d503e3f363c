"""Answers a Dutch court under the installation guide's defaults, today and 400 days later: defaults.py PROGRAM FOLDER.
Run it as root in new network, mount and process namespaces.

The committees, the policy and the budgets are the guide's. The backups go to a folder, and bundles are published.
"""

import hashlib
import json
import re
import shutil
from pathlib import Path

import follow
from follow import REPOSITORY, require
from installation import COMMITTEES, DAY, HOUR, PATIENCE, Installation, prepare_machine
from procedures import YEAR, Procedures

ACCOUNT, NUMBER, ADDRESS = "sanne", "+31612345678", "185.107.80.93"
CONTACT = "+31 20 555 0100"
REGISTER = f"""[[authorities]]
name = "rechtbank-amsterdam"
forum = "NL"
kind = "court"
competences = ["subscriber", "identification", "traffic"]
status = "active"
keys = []
callback_contact = "{CONTACT}"
"""
SCAN = b"An invented order\n"


def read_files(folder: Path) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def check_disks(cluster: Installation, ids: list[bytes], secrets: list[bytes]) -> dict[Path, bytes]:
    """Stops one vault at a time, and checks that its disk has all ids and no secret. Returns all files."""
    all_files = {}
    for name in cluster.office("vault"):
        units = cluster.stop(name)
        files = read_files(cluster.hosts[name].path("/var/lib/bailiwick"))
        disk = b"".join(files.values())
        require(all(record in disk for record in ids), f"the search does not see the records on {name}")
        require(not any(secret in disk for secret in secrets), f"{name} has a value in the clear")
        for unit in units:
            cluster.start(name, unit)
        cluster.wait_until_healthy()
        all_files |= files
    return all_files


class Defaults(Procedures):
    quorum = 4

    def __init__(self) -> None:
        follow.use_the_guides_committees()
        super().__init__()
        for side, prefix, reviewers in [("provider", "workflow", "iris jules"), ("counsel", "legal", "karim lea")]:
            self.office("approver", side).extend(f"{prefix}-{slot}" for slot in (5, 6))
            self.office("reviewer", side).extend(reviewers.split())

    def admit_second_clerk(self) -> None:
        name = self.add_host("clerk")
        self.run(name, f"bailiwick node init clerk {name}")
        self.copy(name, f"{name}.card", "provider")
        self.run("provider", f"bailiwick org admit {name}.card")
        self.office("clerk").append(name)
        self.complete_change("provider", None, name)

    def register_dutch_court(self) -> None:
        first, second, _ = self.office("operator")
        for name in [*COMMITTEES, first]:
            self.file(name, "court.toml").write_text(REGISTER)
        for name in COMMITTEES:
            self.run(name, "bailiwick org admit --register court.toml")
        self.hand_out_both()

        options = "--name rechtbank-amsterdam --called-back 'the registrar'"
        proposal = self.run(first, f"bailiwick authority propose FR court.toml {options}")
        change = re.findall(r"^change +([0-9a-f]+)", proposal, re.M)[0]
        self.run(second, f"bailiwick authority confirm FR {change}")
        self.pass_day()

    def store_row_and_login(self) -> None:
        backend = self.holder("backend")
        row = f"{ACCOUNT},NL,{NUMBER},{self.time(-DAY)}"
        self.file(backend, "numbers.csv").write_text(f"account,residence,number,since\n{row}\n")
        self.repeat(backend, "bailiwick record import numbers.csv --numbers")
        login = f"--address {ADDRESS} --port 51234 --transport tcp --event login --at {self.time(-HOUR // 2)}"
        self.run(backend, f"bailiwick record put --account {ACCOUNT} --residence NL {login}")

    def check_vaults_disks(self) -> None:
        """Checks that each vault has the ids of both records, and neither their values nor their account."""
        listing = f"bailiwick --output json record list --subject {ACCOUNT} --case routine 2> /dev/null"
        records = json.loads(self.run(self.holder("clerk"), listing))
        ids = [bytes.fromhex(record["record"].replace("-", "")) for record in records]
        require(len(ids) == 2, f"the account has {records}")

        check_disks(self, ids, [ACCOUNT.encode(), NUMBER[1:].encode(), ADDRESS.encode()])

    def answer_paper_order(self, reference: str) -> list[str]:
        """Takes an order for the last hour from its transcription to its answer, and returns the opened values."""
        clerk, caller = self.office("clerk")
        recipient = self.holder("recipient")
        order = json.loads((REPOSITORY / "config/order.json").read_text()) | {
            "forum": "NL",
            "instrument": "european-production-order",
            "legal_basis": "Regulation (EU) 2023/1543",
            "authority": "rechtbank-amsterdam",
            "officer": "not-listed",
            "reference": reference,
            "issued_at": self.time(-60),
            "valid_from": self.time(-60),
            "valid_until": self.time(20 * DAY),
            "documents": hashlib.sha256(hashlib.sha256(SCAN).digest()).hexdigest(),
            "scope": {
                "subjects": [ACCOUNT],
                "kinds": ["phone", "ip"],
                "purpose": "identify",
                "from": self.time(-HOUR),
                "to": self.time(-120),
            },
        }
        self.file(clerk, "order.json").write_text(json.dumps(order))
        self.file(clerk, "scan.pdf").write_bytes(SCAN)
        shutil.copy(REPOSITORY / "config/findings.json", self.file(clerk, ""))

        options = f"--findings findings.json --recipient ~/.config/bailiwick/bundle/keys/{recipient}.card.toml"
        self.run(clerk, f"bailiwick order enter order.json --attachment scan.pdf {options}")
        self.repeat(clerk, f"bailiwick request show {reference} | grep -E '^state +incomplete'")
        self.run(clerk, f"bailiwick request state {reference} transcribed")
        self.run(caller, f"bailiwick request state {reference} called-back --contact '{CONTACT}'")
        self.repeat(clerk, f"bailiwick request show {reference} | grep -E '^state +in-review'")
        for organisation in COMMITTEES:
            self.approve(organisation, reference)

        answer = f"{reference.replace('/', '-')}.ndjson"
        self.run(recipient, f"bailiwick disclose open {reference} --out {answer} --wait-seconds {PATIENCE}")
        return sorted(json.loads(line)["value"] for line in self.file(recipient, answer).read_text().splitlines())


def main() -> None:
    prepare_machine()
    cluster = Defaults()
    try:
        cluster.install()
        cluster.admit_second_clerk()
        cluster.register_dutch_court()
        cluster.store_row_and_login()
        cluster.check_vaults_disks()
        opened = cluster.answer_paper_order("2027/1")
        require(opened == [NUMBER, ADDRESS], f"the first answer has {opened}")

        cluster.pass_year()
        cluster.pass_time(401 * DAY - YEAR)
        # The vaults wait for a day before they destroy the keys that a jump of the clocks has made due.
        cluster.pass_day()
        cluster.wait_until_healthy()
        opened = cluster.answer_paper_order("2028/1")
        require(opened == [NUMBER], f"after 400 days, the answer has {opened}")
    except BaseException:
        cluster.describe_failure()
        raise
    finally:
        cluster.kill()


if __name__ == "__main__":
    main()
