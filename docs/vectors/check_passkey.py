#!/usr/bin/env python3
"""Checks what passkeys signed, with Python's standard library.

Written from docs/explanation/cryptography.md section 7 and Web Authentication Level 3; it shares no code with the project but the
encoding and the signatures of check.py and check_log.py beside it. check_receipt.py calls it for decisions and statements.

    python3 docs/vectors/check_passkey.py [docs/vectors/passkey.json]
"""

import base64
import json
import pathlib
import sys

sys.dont_write_bytecode = True  # no cache folder beside the vectors

from check import H, run, sha256
from check_log import ed25519
from check_report import fields, number

# --- ECDSA on P-256 (FIPS 186-5 section 6.4.2) ---

P = 2**256 - 2**224 + 2**192 + 2**96 - 1
N = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551
B = 0x5AC635D8AA3A93E7B3EBBD55769886BC651D06B0CC53B0F63BCE3C3E27D2604B
G = (
    0x6B17D1F2E12C4247F8BCE6E563A440F277037D812DEB33A0F4A13945D898C296,
    0x4FE342E2FE1A7F9B8EE7EB4A7C0F9E162BCE33576B315ECECBB6406837BF51F5,
)


def plus(one, other):
    """The sum of two points; None is the point at infinity."""
    if one is None or other is None:
        return one or other
    (x1, y1), (x2, y2) = one, other
    if x1 == x2 and (y1 + y2) % P == 0:
        return None
    if one == other:
        slope = (3 * x1 * x1 - 3) * pow(2 * y1, -1, P)
    else:
        slope = (y2 - y1) * pow(x2 - x1, -1, P)
    x = (slope * slope - x1 - x2) % P
    return x, (slope * (x1 - x) - y1) % P


def times(scalar, point):
    total = None
    while scalar:
        if scalar & 1:
            total = plus(total, point)
        point, scalar = plus(point, point), scalar >> 1
    return total


def es256(public, message, signature):
    """`public` is 4 || x || y, `signature` r || s."""
    x, y = (int.from_bytes(public[at : at + 32], "big") for at in (1, 33))
    r, s = (int.from_bytes(signature[at : at + 32], "big") for at in (0, 32))
    on_curve = max(x, y) < P and (y * y - x * x * x + 3 * x - B) % P == 0
    if len(public) != 65 or public[0] != 4 or len(signature) != 64 or not on_curve:
        return False
    if not (0 < r < N and 0 < s < N):
        return False
    e, w = int.from_bytes(sha256(message), "big"), pow(s, -1, N)
    point = plus(times(e * w % N, G), times(r * w % N, (x, y)))
    return point is not None and point[0] % N == r


def rs256(public, message, signature):
    """RSASSA-PKCS1-v1_5 with SHA-256 (RFC 8017 section 8.2.2). `public` is the modulus."""
    modulus, value = (int.from_bytes(one, "big") for one in (public, signature))
    if not 256 <= len(signature) == len(public) <= 512 or public[0] < 0x80 or value >= modulus:
        return False
    digest = bytes.fromhex("003031300d060960864801650304020105000420") + sha256(message)
    return pow(value, 65537, modulus).to_bytes(len(public), "big") == b"\0\1" + digest.rjust(len(public) - 2, b"\xff")


# --- what a passkey signed ---

VERIFIERS = {1: es256, 2: ed25519, 3: rs256}


def once(pairs):
    """A field that stands twice could be read in two ways."""
    found = dict(pairs)
    assert len(found) == len(pairs), "a field stands twice"
    return found


def challenge(tag, *signed):
    return H("challenge", H("sig/" + tag, *signed))


def identity(credential):
    """How certificates and trust files name the passkey."""
    return H("credential", *fields(credential))


def is_answer(asked, assertion):
    """Whether an assertion, `E([credential], authenticator data, client data, signature)`, answers a challenge."""
    credential, authenticator, client, signature = fields(assertion)
    relying_party, origin, algorithm, public = fields(credential)
    said = json.loads(client.decode("utf-8-sig"), object_pairs_hook=once)
    expected = base64.urlsafe_b64encode(asked).rstrip(b"=").decode()
    flags = authenticator[32]
    backed_up, may_be, extended = flags & 0x10, flags & 0x08, flags & 0x80
    return (
        len(client) <= 1024
        and (said.get("type"), said.get("challenge")) == ("webauthn.get", expected)
        and said.get("origin") == origin.decode()
        and (said.get("crossOrigin") is None or said["crossOrigin"] is False)
        and said.get("topOrigin") is None
        and 37 <= len(authenticator) <= 256
        and authenticator[:32] == sha256(relying_party)
        and flags & 0x45 == 0x05  # somebody was there and was verified; no new key comes with it
        and bool(extended) == (len(authenticator) > 37)
        and not (backed_up and not may_be)
        and VERIFIERS[number(algorithm)](public, authenticator + sha256(client), signature)
    )


def main():
    default = pathlib.Path(__file__).with_name("passkey.json")
    file = pathlib.Path(sys.argv[1]) if len(sys.argv) > 1 else default
    vectors = json.loads(file.read_text(encoding="utf-8"))
    for vector in vectors["assertions"]:
        asked, assertion = (bytes.fromhex(vector[name]) for name in ("challenge", "assertion"))
        assert is_answer(asked, assertion) == vector["holds"], vector["name"]
    decision = vectors["decision"]
    statement, reviewer, assertion = fields(bytes.fromhex(decision["approval"]))
    asked = challenge("approve", *fields(statement))
    assert asked.hex() == decision["challenge"], "the challenge"
    assert reviewer == identity(fields(assertion)[0]) == bytes.fromhex(decision["reviewer"]), "the reviewer"
    assert is_answer(asked, assertion), "the decision"
    print(f"{len(vectors['assertions'])} assertions and a decision are as they should be")


if __name__ == "__main__":
    run(main)
