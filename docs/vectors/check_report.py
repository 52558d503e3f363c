#!/usr/bin/env python3
"""Counts a quarterly report again from the leaves that it opens, with Python's standard library.

Written from docs/explanation/cryptography.md section 13 and docs/auditors/reports.md; it shares no code with the project but the encoding of
check.py and the signatures of check_log.py beside it. Of each log it recomputes the commitments, the tree and every number
of `report.csv` and `short.csv`, and names the first cell that is another one.

    python3 docs/vectors/check_report.py FOLDER [POLICY ..]     a policy (`bailiwick log policy`) says whose signatures count

Kind 50 is in quarters that began before a log had totals. Where there are totals they alone are counted: the leaves before
them are closed, since where they stand would say when something happened. Rows whose numbers a policy hides are passed
over: their leaves are closed, too.
"""

import csv
import json
import pathlib
import struct
import sys

sys.dont_write_bytecode = True  # no cache folder beside the vectors

from check import E, H, run, sha256
from check_log import base64_read, believe, signatures

PERIOD, CARRIED, TALLY, STEP, TOTAL = 48, 49, 50, 70, 71
EVENTS = (
    "received authenticated returned_incomplete escalated approved approved_narrowed disclosed disclosed_partial "
    "no_data refused escalated_refused withdrawn lapsed recalled notices_sent deadline_missed preservation_received "
    "preservation_active preservation_ended"
).split()
OF_DISCLOSURE = ["disclosed", "disclosed_partial", "recalled", "notices_sent"]
CATEGORIES = ["", "subscriber", "identification", "traffic"]
PRIORITIES = ["", "routine", "high", "emergency"]
CODES = (
    "- authenticity invalid_issuing_authority incomplete manifest_errors insufficient_information service_not_covered "
    "offence_not_covered overbroad not_reachable_use_mla conflict_of_law immunity_or_privilege press_or_expression "
    "political_offence fundamental_rights ne_bis_in_idem not_suspect data_not_held expired de_facto_impossibility "
    "enforcing_authority duplicate"
).split()


def fields(data):
    found = []
    while data:
        length = struct.unpack(">I", data[:4])[0]
        assert len(data) >= 4 + length, "an encoding ends within a field"
        found.append(data[4 : 4 + length])
        data = data[4 + length :]
    return found


def number(data):
    return int.from_bytes(data, "big")


# --- the tree ---


def node(at, size, first, end, leaves, proof):
    """The subtree of `size` leaves from `at` on; those without a leaf of the quarter are in the proof."""
    if end <= at or at + size <= first:
        return proof.pop(0)
    if size == 1:
        return leaves[at - first]
    left = 1 << (size - 1).bit_length() - 1
    hashed = node(at, left, first, end, leaves, proof)
    return sha256(b"\x01" + hashed + node(at + left, size - left, first, end, leaves, proof))


def tree(heading, leaves):
    """The size and root that the report names, after all leaves were found in the checkpoint's tree."""
    text, _ = signatures(heading["checkpoint"])
    _, size, signed = text.splitlines()[:3]
    size, first, end = int(size), heading["first"], heading["first"] + len(leaves)
    proof = [bytes.fromhex(one) for one in heading["proof"]]
    rest = proof.copy()
    root = node(0, size, first, end, leaves, rest)
    assert root == base64_read(signed) and not rest, "the leaves are not those of the checkpoint"
    if heading["closed"]:
        size, root = end, node(0, end, first, end, leaves, proof[: first.bit_count()])
    return str(size), root.hex()


# --- the numbers ---


def class_of(data):
    forum, instrument, category, priority = fields(data)
    return (forum.decode(), instrument.decode(), CATEGORIES[number(category)], PRIORITIES[number(priority)])


def nothing():
    zeros = dict.fromkeys(EVENTS + ["pending", "untold", "preserved", "records", "users"], 0)
    return zeros | {"codes": {}, "tags": set(), "believed": {}, "decided": {}}


def happen(count, events, code, minutes, times=1):
    """Adds what happened to so many cases."""
    happened = {event for bit, event in enumerate(EVENTS) if number(events) >> bit & 1}
    for event in happened:
        count[event] += times
    if number(code):
        count["codes"][number(code)] = count["codes"].get(number(code), 0) + times
    if "authenticated" in happened:
        count["believed"][minutes] = count["believed"].get(minutes, 0) + times
    if happened & {"approved", "refused"}:
        count["decided"][minutes] = count["decided"].get(minutes, 0) + times
    return happened


def tally(count, data):
    _, _, events, code, records, minutes, users = fields(data)
    count["records"] += number(records)
    count["users"] += len(users) // 16
    count["tags"] |= {users[i : i + 16] for i in range(0, len(users), 16)}
    go_on(count, happen(count, events, code, number(minutes)))


def step(classes, data, times=1):
    """What a step says; whose records were disclosed it does not say."""
    of, events, code, tenths = fields(data)
    count = classes.setdefault(class_of(of), nothing())
    happened = happen(count, events, code, 6 * number(tenths), times)
    if "disclosed" in happened:
        count["records"] = count["users"] = count["tags"] = None
    return count, happened


def take_back(classes: dict[tuple[str, ...], dict], data: bytes) -> bool:
    """Takes an earlier step out of the counts if this one is its reversal, and returns whether it is."""
    of, events, code, tenths = fields(data)
    others = number(events) & ~sum(1 << EVENTS.index(event) for event in OF_DISCLOSURE)
    if not others or number(events) ^ others != 1 << EVENTS.index("recalled"):
        return False
    count = classes[class_of(of)]
    happen(count, others.to_bytes(4, "big"), code, 6 * number(tenths), -1)
    assert min(count[event] for event in EVENTS) >= 0, "a step is taken back that was never counted"
    for name in ("codes", "believed", "decided"):
        count[name] = {key: times for key, times in count[name].items() if times}
    return True


def total(classes, countries, data):
    form, *rest = fields(data)
    if number(form) == 2:
        step(classes, rest[0], number(rest[1]))
    elif number(form) == 3:
        count = classes.setdefault(class_of(rest[0]), nothing())
        count["pending"], count["untold"], count["preserved"] = map(number, rest[1:4])
        if rest[4]:
            count["users"], count["records"] = map(number, fields(fields(rest[4])[0]))
    else:
        assert number(form) == 4, "the totals begin twice, or say something unknown"
        countries[rest[0].decode()] = number(rest[1])


def go_on(count, happened):
    """How many cases are open after one more step."""
    for name, begins, ends in [
        ("pending", "received", {"disclosed", "no_data", "refused", "withdrawn", "lapsed"}),
        ("untold", "disclosed", {"notices_sent"}),
        ("preserved", "preservation_active", {"preservation_ended"}),
    ]:
        count[name] = max(0, count[name] + (begins in happened) - bool(ends & happened))


def hours(minutes, share):
    """The least that so many of a hundred cases did not exceed, to the tenth of an hour below."""
    rank, reached = max(1, -(-sum(minutes.values()) * share // 100)), 0
    for after in sorted(minutes):
        reached += minutes[after]
        if reached >= rank:
            return f"{after // 60}.{after // 6 % 10}"
    return ""


def said(count):
    return "" if count is None else str(count)


def cells(count):
    codes = count["codes"]
    return {name: str(count[name]) for name in EVENTS if name not in ("disclosed", "preservation_active", "preservation_ended")} | {
        "pending_end": str(count["pending"]),
        "disclosed_full": str(count["disclosed"] - count["disclosed_partial"]),
        "refused_by_code": " ".join(f"{CODES[code]}:{codes[code]}" for code in sorted(codes)),
        "referred_to_mla": str(codes.get(CODES.index("not_reachable_use_mla"), 0)),
        "fraud_detected": str(codes.get(CODES.index("authenticity"), 0)),
        "preservation_active_end": str(count["preserved"]),
        "affected_users_sum": said(count["users"]),
        "affected_users_distinct": "" if count["tags"] is None else str(len(count["tags"])),
        "records_disclosed": said(count["records"]),
        "median_hours_ack": hours(count["believed"], 50),
        "median_hours_decide": hours(count["decided"], 50),
        "p95_hours_decide": hours(count["decided"], 95),
        "gagged_end": str(count["untold"]),
    }


def country(code, classes, countries):
    """What a country got from one log, without drills and users' own requests: requests fulfilled, users affected."""
    own = [count for of, count in classes.items() if of[0] == code and of[1] not in ("drill", "subject-access")]
    users = countries.get(code)
    if users is None and all(count["tags"] is not None for count in own):
        users = len(set().union(*(count["tags"] for count in own)))
    return sum(count["disclosed"] for count in own), users


def counted(path, policies):
    """Every class of a log's quarter with its cells, what each country got, and the tree that they are of."""
    heading, *lines = [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines()]
    text, found = signatures(heading["checkpoint"])
    if policies:
        policy = [one for one in policies if f"log {heading['origin']}+" in one]
        assert policy, f"no policy for {heading['origin']}"
        believe(policy[0], text, found, published=False)
    assert text.splitlines()[0] == heading["origin"], "the checkpoint is of another log"
    leaves, classes, countries, quarters, left = [], {}, {}, [], None
    for place, line in enumerate(lines):
        assert line["leaf"] == heading["first"] + place, f"leaf {line['leaf']} stands where another one must"
        if "tuple" in line:
            data = bytes.fromhex(line["tuple"])
            report = H("commit", bytes.fromhex(line["salt"]), data)
            kind, _, _, *rest = fields(data)
        else:
            report, kind, rest = bytes.fromhex(line["report"]), b"\0", []
        leaves.append(sha256(b"\x00" + E(report, bytes.fromhex(line["private"]))))
        if left is not None:
            is_there = number(kind) == PERIOD if left == 0 else number(kind) in (TOTAL, 0)
            assert is_there, f"leaf {line['leaf']} stands where a total of the quarter must"
            left -= 1
        if number(kind) == PERIOD:
            quarters.append((place, number(rest[0])))
        elif number(kind) == CARRIED:
            of, *open_cases = fields(rest[0])
            count = classes.setdefault(class_of(of), nothing())
            count["pending"], count["untold"], count["preserved"] = map(number, open_cases)
            if count == nothing():
                del classes[class_of(of)]
        elif number(kind) == TALLY:
            tally(classes.setdefault(class_of(fields(rest[0])[1]), nothing()), rest[0])
        elif number(kind) == STEP:
            if not take_back(classes, rest[0]):
                go_on(*step(classes, rest[0]))
        elif number(kind) == TOTAL and left is None:
            form, following = fields(rest[0])[:2]
            assert number(form) == 1, "the totals have no beginning"
            classes, left = {}, number(following)
        elif number(kind) == TOTAL:
            total(classes, countries, rest[0])
    year, quarter = heading["period"].split("-Q")
    begins = [(0, 4 * int(year) + int(quarter) - 1)]
    is_over = len(quarters) == 2 and quarters[1][0] == len(lines) - 1 and quarters[1][1] > begins[0][1]
    assert quarters[:1] == begins and is_over == heading["closed"], "these are not the leaves of the quarter"
    custody = heading["jurisdiction"]
    if not any(of[0] == custody for of in classes):
        classes[(custody, "", "", "")] = nothing()
    got = {code: country(code, classes, countries) for code in {of[0] for of in classes}}
    return {(custody, *of): cells(count) for of, count in classes.items()}, got, tree(heading, leaves)


def compare_short(folder, logs):
    """The short table names countries in English: its numbers are compared, whichever country each is of."""
    expected = []
    for code in set().union(*logs):
        fulfilled, users = zip(*(got.get(code, (0, 0)) for got in logs))
        expected.append((str(sum(fulfilled)), "" if None in users else str(sum(users))))
    with open(folder / "short.csv", encoding="utf-8", newline="") as file:
        stated = [(row["fulfilled_requests"], row["affected_users"]) for row in csv.DictReader(file)]
    assert sorted(stated) == sorted(expected), f"short.csv says {sorted(stated)}, the log says {sorted(expected)}"
    return 2 * len(expected)


def main():
    folder = pathlib.Path(sys.argv[1])
    policies = [pathlib.Path(path).read_text(encoding="utf-8") for path in sys.argv[2:]]
    expected, trees, countries = {}, {}, []
    for path in sorted((folder / "openings").iterdir()):
        rows, got, trees[path.stem] = counted(path, policies)
        expected |= rows
        countries.append(got)
    compared, is_exact = 0, True
    with open(folder / "report.csv", encoding="utf-8", newline="") as file:
        for row in csv.DictReader(file):
            of = tuple(row[name] for name in ("custody", "forum", "instrument", "category", "priority"))
            assert (row["log_size"], row["log_root"]) == trees[of[0]], f"{of}: another log"
            right = expected.pop(of, None)
            if row["value_kind"] != "exact":
                is_exact = False
                continue
            assert right is not None, f"{of}: nothing of the kind was logged"
            for name, value in right.items():
                assert row[name] == value, f"{of}: {name} is {row[name]}, the log says {value}"
                compared += 1
    assert not expected, f"rows are missing: {sorted(expected)}"
    if is_exact:
        compared += compare_short(folder, countries)
    print(f"{len(trees)} logs: {compared} numbers are what the opened leaves say")


if __name__ == "__main__":
    run(main)
