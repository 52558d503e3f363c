"""The court of docs/install.md, which hands over its entry for the register and signs the guide's orders."""

import json
import re
import shutil
import subprocess
import time
from pathlib import Path

CONFIG = Path(__file__).resolve().parents[3] / "config"
HOUR, DAY = 3600, 86400
REGISTER = """[[authorities]]
name = "tribunal-paris"
forum = "FR"
kind = "court"
competences = ["subscriber", "traffic"]
status = "active"
keys = ["{keys[0]}"]
callback_contact = "+33 1 99 00 12 34"

[[authorities.officers]]
name = "officer-1"
key = "{keys[1]}"
status = "active"
valid_from = "{start}"
valid_until = "{end}"
"""


def from_now(seconds: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + seconds))


class Court:
    def __init__(self, program: Path, folder: Path) -> None:
        self.program, self.folder = program, folder
        # What the orders ask for, and how many hours they reach back.
        self.kind, self.purpose, self.hours = "phone", "identify", 1

    def run(self, *arguments: str | Path) -> str:
        return subprocess.check_output([self.program, *arguments], cwd=self.folder, text=True)

    def deliver(self, command: str, home: Path) -> None:
        """Puts the register or the order that a command of the guide reads into the reader's folder."""
        if "--register register.toml" in command:
            shutil.copy(self.register(), home)
        if order := re.search(r"order enter ((\d+)-(\d+)-(\S+)\.json)", command):
            self.sign(f"{order[2]}/{order[3]}", order[4], home / order[1])
            shutil.copy(CONFIG / "findings.json", home)

    def register(self) -> Path:
        file = self.folder / "register.toml"
        if not file.exists():
            self.folder.mkdir()
            output = "".join(self.run("key", "generate", "reviewer", "--out", key) for key in ["court.key", "officer.key"])
            file.write_text(REGISTER.format(keys=re.findall("[0-9a-f]{64}", output), start=from_now(-DAY), end=from_now(365 * DAY)))
        return file

    def sign(self, reference: str, account: str, file: Path) -> None:
        period = {"from": from_now(-self.hours * HOUR), "to": from_now(-300)}
        order = json.loads((CONFIG / "order.json").read_text()) | {
            "forum": "FR",
            "instrument": "requisition",
            "legal_basis": "CPP 60-1",
            "authority": "tribunal-paris",
            "officer": "officer-1",
            "reference": reference,
            "issued_at": from_now(0),
            "valid_from": from_now(-60),
            "valid_until": from_now(DAY),
            "scope": {"subjects": [account], "kinds": [self.kind], "purpose": self.purpose} | period,
        }
        (self.folder / "order.json").write_text(json.dumps(order))
        self.run("order", "sign", "order.json", "--key", "officer.key", "--out", file)
