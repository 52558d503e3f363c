#!/usr/bin/env python3
"""Verifies a receipt (`bailiwick receipt create`) or an opened request (`bailiwick log open`) with Python's standard library.

Written from docs/explanation/cryptography.md; it shares no code with the project but the encoding and the signatures of check.py and
check_log.py beside it. Each leaf must lead to its two commitments and those to the cosigned checkpoint, the request's
excerpt to the request's id, and each signature to the key that stands beside it, or of a member that the policy knows. A
subject's receipt has neither excerpt nor releases: they tell of the recipient.

    python3 docs/vectors/check_receipt.py FILE POLICY          the policy is what `bailiwick log policy` writes
"""

import json
import pathlib
import struct
import sys

sys.dont_write_bytecode = True  # no cache folder beside the vectors

from check import E, H, run, sha256
from check_log import base64_read, believe, ed25519, signatures, verifier
from check_passkey import challenge, identity, is_answer
from check_report import fields, number

ROLES = ["", "workflow", "legal-review"]

# --- SHA-256 from a state after whole blocks (FIPS 180-4 section 6.2.2) ---


def primes(count):
    found, at = [], 2
    while len(found) < count:
        if all(at % known for known in found):
            found.append(at)
        at += 1
    return found


def cube_root_bits(prime):
    """The first 32 bits of the fractional part of the cube root."""
    low, high = 0, prime << 32
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (middle, high) if middle**3 <= prime << 96 else (low, middle)
    return low & 0xFFFFFFFF


K = [cube_root_bits(prime) for prime in primes(64)]


def rotated(word, bits):
    return (word >> bits | word << 32 - bits) & 0xFFFFFFFF


def compressed(state, block):
    w = list(struct.unpack(">16I", block))
    for t in range(16, 64):
        one, two = w[t - 15], w[t - 2]
        low = rotated(one, 7) ^ rotated(one, 18) ^ one >> 3
        high = rotated(two, 17) ^ rotated(two, 19) ^ two >> 10
        w.append((w[t - 16] + low + w[t - 7] + high) & 0xFFFFFFFF)
    a, b, c, d, e, f, g, h = state
    for t in range(64):
        mixed = rotated(e, 6) ^ rotated(e, 11) ^ rotated(e, 25)
        first = h + mixed + (e & f ^ ~e & g) + K[t] + w[t]
        second = (rotated(a, 2) ^ rotated(a, 13) ^ rotated(a, 22)) + (a & b ^ a & c ^ b & c)
        a, b, c, d, e, f, g, h = (first + second) & 0xFFFFFFFF, a, b, c, (d + first) & 0xFFFFFFFF, e, f, g
    return [(old + new) & 0xFFFFFFFF for old, new in zip(state, (a, b, c, d, e, f, g, h))]


def request_id(excerpt):
    rest, hidden = bytes.fromhex(excerpt["rest"]), excerpt["hidden"]
    assert hidden > 0 and hidden % 64 == 0, "whole blocks are hidden"
    state = list(struct.unpack(">8I", bytes.fromhex(excerpt["scope"])))
    message = rest + b"\x80" + bytes(-(len(rest) + 9) % 64) + struct.pack(">Q", 8 * (hidden + len(rest)))
    for at in range(0, len(message), 64):
        state = compressed(state, message[at : at + 64])
    return struct.pack(">8I", *state)


# --- leaves ---


def included(hashed, index, size, root, proof):
    """RFC 9162 section 2.1.3.2."""
    node, last = index, size - 1
    assert node <= last, "the leaf is outside the tree"
    for sibling in proof:
        assert last > 0, "the proof is too long"
        if node & 1 or node == last:
            hashed = sha256(b"\x01" + sibling + hashed)
            while not node & 1 and node:
                node, last = node >> 1, last >> 1
        else:
            hashed = sha256(b"\x01" + hashed + sibling)
        node, last = node >> 1, last >> 1
    assert last == 0 and hashed == root, f"leaf {index} is not under the checkpoint"


def entry(leaf):
    """What the log has of an opened leaf, with the time and the fields of its content."""
    logged_at, content, report_salt, private_salt = fields(leaf)
    kind, *rest = fields(content)
    day = number(logged_at) // 86_400_000_000
    code = rest[1] if number(kind) == REFUSAL else b"\0"
    # Leaves that the quarterly report counts say more here; none of them names a request.
    report = H("commit", report_salt, E(kind, struct.pack(">I", day), code))
    private = H("commit", private_salt, logged_at, content)
    return E(report, private), number(logged_at), number(kind), rest


CERTIFICATE, REQUEST, SELECTION, DECISION, RELEASE, REFUSAL, DELIVERY, STATEMENT, ORDER = 3, 4, 5, 6, 7, 8, 10, 26, 45
WITH_EXCERPT, OF_SUBJECT, OPENED = "bailiwick-receipt-1", "bailiwick-receipt-2", "bailiwick-opened-1"
STATED = (
    "called-back notified enforcing-cleared enforcing-objected validated annulled notice-settled withdrawn "
    "transcribed reinstated mailbox-checked"
).split()


def is_signed(tag, key, signature, *signed):
    return ed25519(key, H("sig/" + tag, *signed), signature)


def release(content, selection, members):
    """A member states under its own key how many records it is about to release, and to whom."""
    request, selected, role, slot, count, recipient, signature = fields(content)
    assert selected == H("selection", *selection) and count == selection[1], "a release of another selection"
    signed = (b"intent", request, selected, role, slot, count, recipient)
    signer = [name for name, key in members if is_signed("rel", key, signature, *signed)]
    assert signer, "a release that no member of the policy signed"
    return request, f"{ROLES[number(role)]} {number(slot)} ({signer[0]}) releases {number(count)} records"


def is_by(tag, person, signature, *said):
    """Whether a person's key has signed it, or their passkey."""
    if len(signature) == 64:
        return is_signed(tag, person, signature, *said)
    return person == identity(fields(signature)[0]) and is_answer(challenge(tag, *said), signature)


def decision(content):
    statement, reviewer, signature = fields(content)
    said = fields(statement)
    assert is_by("approve", reviewer, signature, *said), "a decision that its reviewer did not sign"
    word = "approves" if number(said[5]) == 1 else f"refuses with code {number(said[6])}"
    return said[0], f"{ROLES[number(said[2])]} {number(said[3])} {word}, key {reviewer.hex()[:16]}"


def order(content):
    request, subjects, ticket = fields(content)
    *clear, signature = fields(ticket)
    for signed in fields(signature):
        key, at, signature = fields(signed)
        assert is_signed("order", key, signature, *clear, at), "an order that its officer did not sign"
    return request, f"order of {clear[3].decode()} at {clear[2].decode()} about {number(subjects)} subjects"


def statement(content):
    request, what, by, at, key, signature = fields(content)
    assert is_by("statement", key, signature, request, what, by, at), "a statement that its author did not sign"
    return request, f"{by.decode()} states {STATED[number(fields(what)[0]) - 1]}"


def said(kind, content, selection, members):
    """Which request a leaf is about, and what it says, as far as receipts have such leaves."""
    if kind == CERTIFICATE:
        return None, f"key certificate {content[0].hex()[:16]}"
    if kind == REQUEST:
        return content[0], "request accepted"
    if kind == SELECTION:
        request, count, phones, _ = fields(content[0])
        return request, f"{number(count)} records frozen, {number(phones)} of them phone numbers"
    if kind == RELEASE:
        return release(content[0], selection, members)
    if kind == REFUSAL:
        return content[0], f"refused with code {number(content[1])}"
    if kind == DELIVERY:
        return content[0], f"{number(content[1])} records delivered"
    if kind in (DECISION, ORDER, STATEMENT):
        return {DECISION: decision, ORDER: order, STATEMENT: statement}[kind](content[0])
    return None, f"leaf of kind {kind}"


def main():
    file, policy = (pathlib.Path(argument).read_text(encoding="utf-8") for argument in sys.argv[1:3])
    document = json.loads(file)
    text, found = signatures(document["checkpoint"])
    believe(policy, text, found, published=False)
    _, size, root = text.split("\n")[:3]
    size, root = int(size), base64_read(root)
    lines = [line.split() for line in policy.splitlines()]
    members = [verifier(words[2])[::3] for words in lines if words[:1] == ["witness"]]
    form, request = document["format"], document["request"]
    assert form in (WITH_EXCERPT, OF_SUBJECT, OPENED), f"a file of the form {form}"
    wanted = request_id(request) if form == WITH_EXCERPT else bytes.fromhex(request)
    selection, last = None, -1
    for proven in document["leaves"]:
        index, proof = proven["index"], [bytes.fromhex(node) for node in proven["proof"]]
        assert index > last, "the leaves are out of order"
        last = index
        data, at, kind, content = entry(bytes.fromhex(proven["leaf"]))
        included(sha256(b"\0" + data), index, size, root, proof)
        if kind == SELECTION:
            selection = fields(content[0])
        assert form != OF_SUBJECT or kind in (REQUEST, SELECTION, DELIVERY), f"leaf {index} is not the subject's to see"
        request, words = said(kind, content, selection, members)
        assert request in (None, wanted), f"leaf {index} is about another request"
        print(f"leaf {index:4} at {at // 1_000_000}: {words}")
    print(f"request {wanted.hex()}: {len(document['leaves'])} leaves hold under {size} of the log")


if __name__ == "__main__":
    run(main)
