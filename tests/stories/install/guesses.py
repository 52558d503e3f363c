"""Tests guesses of a number or an address against a vault's disk and the edges' record key.

The guesser derives the id and the tags that 1.7.0 stored (docs/explanation/cryptography.md, sections 6 and 15), and
searches the disk for them. It knows everything about a record except the end of its value. It finds no leak that has
another form.
"""

import hashlib
import hmac
import ipaddress
import re
from dataclasses import dataclass, replace
from datetime import datetime, timedelta, timezone
from pathlib import Path

TCP, LOGIN = b"\x06", b"\x01"


@dataclass(frozen=True)
class Record:
    """A phone number, or a login over TCP from an IPv4 address."""

    account: str
    value: str
    time: str
    port: int = 0

    @property
    def is_phone(self) -> bool:
        return self.value.startswith("+")

    @property
    def identifier(self) -> bytes:
        return self.value[1:].encode() if self.is_phone else ipaddress.IPv4Address(self.value).packed

    @property
    def microseconds(self) -> bytes:
        since_epoch = datetime.fromisoformat(self.time) - datetime.fromtimestamp(0, timezone.utc)
        return (since_epoch // timedelta(microseconds=1)).to_bytes(8, "big")

    def guesses(self) -> list["Record"]:
        """Returns the records that differ at most in a number's last two digits, or in an address's last byte."""
        if self.is_phone:
            return [replace(self, value=f"{self.value[:-2]}{end:02}") for end in range(100)]
        return [replace(self, value=f"{self.value.rpartition('.')[0]}.{end}") for end in range(256)]


class RecordKey:
    def __init__(self, secret: bytes) -> None:
        self.secret = secret

    def mac(self, tag: str, *fields: bytes) -> bytes:
        """Computes `mac(e, record, H(tag, fields))`."""
        message = b"".join(len(field).to_bytes(4, "big") + field for field in [f"bailiwick/v1/{tag}".encode(), *fields])
        return hmac.digest(self.secret, b"record\0\0" + hashlib.sha256(message).digest(), "sha256")

    def row_id(self, row: Record, jurisdiction: str) -> bytes:
        return self.mac("record", row.account.encode(), b"since", jurisdiction.encode(), row.microseconds)[:16]

    def old_marks(self, record: Record) -> dict[str, bytes]:
        """Returns the values that 1.7.0 derived from a record's number or address, by their names."""
        account, short_hash = record.account.encode(), self.mac("identifier", record.identifier)[:2]
        if record.is_phone:
            fields = [b"phone", record.microseconds]
        else:
            fields = [b"ip", b"\x04", record.port.to_bytes(2, "big"), TCP, LOGIN, record.microseconds, bytes(4)]
        derived_id = self.mac("record", account, *fields, short_hash)[:16]
        marks = {"id": derived_id, "content tag": derived_id[:4]}
        if record.is_phone:
            pad = self.mac("record", account, b"number")[:2]
            padded = bytes(left ^ right for left, right in zip(short_hash, pad, strict=True))
            marks["number tag"] = self.mac("record", b"", b"key")[:2] + padded
        return marks


class Guesser:
    def __init__(self, key: RecordKey, files: dict[Path, bytes]) -> None:
        # A vault's file `spare` reserves space with 8 MiB of noise, which would often contain a tag by chance.
        disk = b"".join(content for path, content in files.items() if path.name != "spare")
        # Long runs of zeros would only slow the search.
        self.key, self.disk = key, re.sub(rb"\0{64,}", bytes(16), disk)

    def marks_on_disk(self, record: Record) -> set[str]:
        return {name for name, mark in self.key.old_marks(record).items() if mark in self.disk}

    def confirmed(self, record: Record) -> dict[str, set[str]]:
        """Returns the guessed values that the disk confirms, each with the names of its marks."""
        return {guess.value: marks for guess in record.guesses() if (marks := self.marks_on_disk(guess))}
