"""The module's settings, from its `config` in homeserver.yaml."""

import re
import ssl
from dataclasses import MISSING, dataclass, fields
from typing import Any

from .addresses import parse_network


@dataclass(frozen=True)
class Config:
    edge: str  # The edge's URL.
    authority: str  # The certificate of the authority that issued the edge's certificate.
    certificate: str  # This backend's certificate.
    key: str  # That certificate's private key.
    residence: str  # The country of all users. Synapse knows none, and without one a user's records could be split.
    queue: str  # The folder for the events that wait for the edge.
    bridges: tuple[str, ...] = ()  # The addresses and networks from which bridges act as users.

    @classmethod
    def parse(cls, settings: dict[str, Any]) -> "Config":
        """Raises a ValueError that names the first wrong setting."""
        # A configuration for release 1.7.0 can have `queue_limit`, which has no effect.
        settings = {name: value for name, value in settings.items() if name != "queue_limit"}
        known = {field.name: field for field in fields(cls)}
        for name, value in settings.items():
            if name not in known:
                raise ValueError(f"{name}: unknown setting; the settings are {', '.join(known)}")
            if name != "bridges" and not isinstance(value, str):
                # YAML reads Norway's code, NO, as false.
                raise ValueError(f"{name}: expected text, in quotes if necessary")
        for name, field in known.items():
            if name not in settings and field.default is MISSING:
                raise ValueError(f"{name}: this setting is missing")
        return cls(**{**settings, "bridges": _parse_bridges(settings.get("bridges", []))})

    def __post_init__(self) -> None:
        if not re.fullmatch(r"https://([\w.-]+|\[[\da-fA-F:]+\])(:\d{1,5})?/?", self.edge):
            raise ValueError("edge: expected a URL such as https://edge.example.org:7400")
        if not re.fullmatch("[A-Z]{2}", self.residence):
            raise ValueError("residence: expected a country code of two capital letters, such as DE")
        self.load_tls()

    def load_tls(self) -> ssl.SSLContext:
        """Reads the three files. The context accepts only a certificate with the edge's host name."""
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        try:
            tls.load_verify_locations(self.authority)
        except OSError as error:
            raise ValueError(f"authority: cannot load {self.authority}: {error}") from error
        try:
            tls.load_cert_chain(self.certificate, self.key)
        except OSError as error:
            raise ValueError(f"certificate, key: cannot load {self.certificate} with {self.key}: {error}") from error
        return tls


def _parse_bridges(setting: object) -> tuple[str, ...]:
    entries = setting.split() if isinstance(setting, str) else setting
    if not isinstance(entries, list) or not all(isinstance(entry, str) for entry in entries):
        raise ValueError("bridges: expected a list of IP addresses and networks, each in quotes if necessary")
    try:
        for entry in entries:
            parse_network(entry)
    except ValueError as error:
        raise ValueError(f"bridges: {error}") from error
    return tuple(entries)
