"""Retells published orders, with what a clerk types for each and the right result. README.md names the sources."""

from dataclasses import dataclass, field
from datetime import datetime
from zoneinfo import ZoneInfo

from users import AMBIGUOUS, ISSUED, User, day

Fields = dict[str, str | list[str]]
ZONES = {
    "US": "America/New_York",
    "FR": "Europe/Paris",
    "DE": "Europe/Berlin",
    "NL": "Europe/Amsterdam",
    "IN": "Asia/Kolkata",
    "BR": "America/Sao_Paulo",
}
BEFORE_ISSUE = [150, 70, AMBIGUOUS, 5]


@dataclass
class Order:
    name: str
    user: User
    # The demand, in which {account} and {number} stand for the user's.
    text: str
    fields: Fields
    # The clerk's findings, and any part to which the clerk limits the request.
    entry: Fields = field(default_factory=dict)
    # What the clerk types once the form has said that it cannot express the order.
    instead: Fields = field(default_factory=dict)
    # Whether the order lacks a required fact, so that its letter is a question.
    is_incomplete: bool = False
    needs_search: bool = False
    # The rights panel's command, if the case must reach the panel.
    panel: list[str] = field(default_factory=list)
    # The ages of the logins that are disclosed with the number, or `None` if nothing is disclosed.
    logins: list[int] | None = None
    clerk_reads: list[str] = field(default_factory=list)
    letter_says: list[str] = field(default_factory=list)

    @property
    def reference(self) -> str:
        return f"{self.user.index}/{ISSUED.year}"

    def original(self) -> str:
        demand = self.text.format(account=self.user.account, number=self.user.number)
        return f"{self.fields['authority']}\nFile {self.reference}, {ISSUED:%d %B %Y}\n\n{demand}\n"

    def typed(self) -> Fields:
        usual: Fields = {
            "reference": self.reference,
            "zone": ZONES[self.user.state],
            "issued_at": start(ISSUED),
            "scope.subjects": self.user.account,
            "subject_role": "suspect",
            "terms_violation": "true",
        }
        return usual | self.fields

    def records(self) -> list[tuple[str, str, str, int | None]]:
        """Returns the time, account, value and port of each record that an answer must have, oldest first."""
        number, *logins = self.user.records(self.logins or [])
        rows = [(login["seen_at"], login["account"], login["address"], login["port"]) for login in logins]
        return [(number["confirmed_at"], number["account"], number["phone"], None), *rows]


def start(date: datetime) -> str:
    return f"{date:%F}T00:00"


def end(date: datetime) -> str:
    return f"{date:%F}T23:59"


def offence(code: str, label: str) -> Fields:
    return {"offence.code": code, "offence.label": label}


NUMBER: Fields = {"asked": "number"}
HISTORY: Fields = {"asked": "number-history"}
EVERYTHING = HISTORY | {"scope.extent": "all"}
SUBPOENA: Fields = {
    "authority": "grand-jury-sdny",
    "instrument": "subpoena",
    "legal_basis": "18 U.S.C. § 2703(c)(2)",
    "law": "18 USC 2703(c)(2)",
}
REQUISITION: Fields = {
    "authority": "police-judiciaire",
    "validator.authority": "parquet-paris",
    "legal_basis": "article 77-1-1 du Code de procédure pénale",
    "law": "CPP 77-1-1",
}
SUBSCRIBER_REQUEST: Fields = {
    "authority": "polizei-berlin",
    "instrument": "subscriber-request",
    "legal_basis": "§ 100j Abs. 1 StPO",
    "law": "StPO 100j",
    **offence("fraud", "Betrug"),
}
INDIAN, GERMAN = User("IN", 2), User("DE", 3)
CONNECTION = (
    f"{GERMAN.address(AMBIGUOUS)}, port {GERMAN.port}, "
    f"{day(AMBIGUOUS).astimezone(ZoneInfo(ZONES['DE'])):%d/%m/%Y %T %Z}"
)

ORDERS = [
    Order(
        "us-subpoena",
        User("US", 1),
        "Under 18 U.S.C. § 2703(c)(2), produce for {account} the names, postal addresses, means of payment and "
        "telephone numbers, and the time and network address of each session.",
        SUBPOENA | EVERYTHING | {"subject_role": "unstated", "terms_violation": []},
        is_incomplete=True,
        clerk_reads=["do not guess"],
        letter_says=["offence are you investigating", "role in the case"],
    ),
    Order(
        "us-subpoena-explained",
        User("US", 2),
        "Under 18 U.S.C. § 2703(c)(2), produce for {account} the telephone numbers, and the time and network address "
        f"of each session, by {day(-6):%B %d, %Y}. The user is suspected of wire fraud.",
        SUBPOENA | EVERYTHING | offence("fraud", "wire fraud") | {"answer_by": end(day(-6))},
        logins=BEFORE_ISSUE,
        letter_says=["did not search the time before"],
    ),
    Order(
        "us-court-order",
        User("US", 3),
        "Under 18 U.S.C. § 2703(d), the court orders the subscriber details of {account}, and each IP address that it "
        f"used from {day(411):%B %d, %Y} until the present. The user, who sits in a foreign parliament, is suspected "
        "of passing on stolen documents.",
        {
            "authority": "district-court-sdny",
            "instrument": "court-order-2703d",
            "legal_basis": "18 U.S.C. § 2703(d)",
            "law": "18 USC 2703(d)",
            "scope.extent": "to-date",
            "scope.from": start(day(411)),
            **HISTORY,
            **offence("theft", "passing on stolen documents"),
        },
        entry={"protected": "member-of-parliament", "from": start(day(365))},
        panel=["clear"],
        logins=BEFORE_ISSUE,
        clerk_reads=["the limit is 367 days"],
        letter_says=["Not searched"],
    ),
    Order(
        "fr-thirty-connections",
        User("FR", 1),
        "Vu l'article 77-1-1 du Code de procédure pénale et l'accord du parquet, veuillez donner l'identité et le "
        "téléphone de {account}, soupçonné d'escroquerie, et l'adresse IP de ses 30 connexions les plus récentes.",
        REQUISITION
        | offence("fraud", "escroquerie")
        | {"asked": "number-period", "scope.extent": "other"},
        instead={"asked": "number-last"},
        logins=[5],
        letter_says=["last on record in FR", "We give only the last address"],
    ),
    Order(
        "fr-past-year",
        User("FR", 2),
        "Vu l'article 77-1-1 du Code de procédure pénale et l'accord du parquet, veuillez identifier {account}, "
        "soupçonné d'importer des produits interdits, et donner ses connexions depuis un an.",
        REQUISITION
        | HISTORY
        | offence("drugs", "importer des produits interdits")
        | {"scope.extent": "to-date", "scope.from": start(day(368))},
        clerk_reads=["such as a court, must issue or validate", "does not state the maximum sentence"],
        letter_says=["Refused", "Please have your order validated"],
    ),
    Order(
        "de-subscriber",
        User("DE", 1),
        "Wir ermitteln wegen Betrugs gegen den Nutzer {account}. Bitte nennen Sie nach § 100j Abs. 1 StPO seine "
        "Bestandsdaten.",
        SUBSCRIBER_REQUEST | NUMBER,
        logins=[],
        letter_says=["only for phone numbers and IP addresses"],
    ),
    Order(
        "de-subscriber-and-traffic",
        User("DE", 2),
        "Wir ermitteln wegen Betrugs gegen den Nutzer {account}. Bitte nennen Sie nach § 100j Abs. 1 StPO seine "
        "Bestandsdaten und alle gespeicherten IP-Adressen.",
        SUBSCRIBER_REQUEST | EVERYTHING,
        clerk_reads=["These records need another kind of order"],
        letter_says=["Refused", "This type of order cannot be used", "everything on record"],
    ),
    Order(
        "eu-certificate",
        GERMAN,
        f"Certificate under Verordnung (EU) 2023/1543\nSection E, the suspect's address: {CONNECTION}\n"
        "Section F: [x] subscriber data\nOffence: Betrug",
        {
            "authority": "staatsanwaltschaft-berlin",
            "instrument": "european-production-order",
            "legal_basis": "Verordnung (EU) 2023/1543",
            "law": "Regulation (EU) 2023/1543",
            "scope.subjects": CONNECTION,
            "date_order": "day-first",
            **NUMBER,
            **offence("fraud", "Betrug"),
        },
        needs_search=True,
        logins=[AMBIGUOUS],
    ),
    Order(
        "in-journalist",
        User("IN", 1),
        "Notice under Section 91 Cr.P.C. The journalist {account} is accused under the law against unlawful "
        "activities, for posts about a riot. Remove the posts, and give the mobile number and the IP addresses from "
        f"{day(55):%d/%m/%Y} to {day(18):%d/%m/%Y}.",
        {
            "authority": "cyber-police-delhi",
            "legal_basis": "Section 91 Cr.P.C.",
            "law": "CrPC 91",
            "subject_role": "accused",
            "scope.from": start(day(55)),
            "scope.to": end(day(18)),
            **HISTORY,
            **offence("terrorism", "posts about a riot"),
        },
        entry={"protected": "journalist"},
        panel=["refuse", "--code=press_or_expression"],
        clerk_reads=["The rights panel decides cases of this kind"],
        letter_says=["Refused", "freedom of the press"],
    ),
    Order(
        "in-cheating",
        INDIAN,
        "Notice u/s 94 BNSS. A person accused of cheating and conspiracy uses the number {number}. Give the details "
        f"of its account, with the IP addresses from {day(51):%d/%m/%Y} till date.",
        {
            "authority": "cyber-police-delhi",
            "legal_basis": "u/s 94 BNSS",
            "law": "BNSS 94",
            "subject_role": "accused",
            "scope.subjects": INDIAN.number,
            "scope.extent": "to-date",
            "scope.from": start(day(51)),
            **HISTORY,
            **offence("fraud", "cheating and conspiracy"),
        },
        needs_search=True,
        logins=[AMBIGUOUS, 5],
    ),
    Order(
        "br-court-order",
        User("BR", 1),
        "Conforme o art. 22 do Marco Civil da Internet, entregue em dez dias o cadastro de {account}, suspeito de "
        "difamar um candidato, e todos os seus acessos, com IP e horário.",
        {
            "authority": "vara-criminal-sao-paulo",
            "instrument": "court-order",
            "legal_basis": "art. 22 do Marco Civil da Internet",
            "law": "Lei 12.965/2014 art. 22",
            "answer_by": end(day(-7)),
            **EVERYTHING,
            **offence("defamation", "difamar um candidato"),
        },
        panel=["clear"],
        logins=BEFORE_ISSUE,
        clerk_reads=["The offence concerns speech"],
        letter_says=["did not search the time before"],
    ),
]
