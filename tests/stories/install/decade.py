"""Replaces every person, key and machine of the installation guide's cluster: decade.py PROGRAM FOLDER FORM [OPTIONS].
Run it as root in new network, mount and process namespaces. tests/README.md describes the forms.
"""

import argparse
import itertools
import random
import sys
import time

from follow import WORK, require
from installation import COMMITTEES, DAY, Backend, prepare_machine
from procedures import Procedures

LONGEST_PAUSE = 60
# A step is the name of a method of `Procedures`, and its arguments.
# The court's entry in the register takes effect after a day.
FIRST_DAY = [("install",), ("keep_backup_files",), ("register_court",), ("pass_day",), ("answer_first_order",)]
SHORT = [
    ("replace_vault", 0, "lost"),
    ("replace_organisation_key", "counsel", "kept"),
    ("restore", True),
    ("replace_approver", "counsel", 0, "lost"),
    ("replace_reviewer", "counsel", 0),
    ("replace_service", "edge"),
    ("replace_pseudonym_key",),
    ("pass_year",),
    # The first certificates end meanwhile.
    ("pass_time", 7 * DAY),
]
ABSENCE = [("outlast_absence",)]


def full_story():
    """Returns the steps of ten years. In the first two, a new law firm takes over."""
    def slot(n):
        changes = [("replace_approver", side, n, "retired" if n % 2 else "lost") for side in COMMITTEES]
        return changes + [("replace_reviewer", side, n) for side in COMMITTEES]

    years = [
        [("replace_organisation_key", "counsel", "kept"), *slot(0), *slot(1)],
        [("restore", True), *slot(2), *slot(3)],
        [("replace_service", "edge"), ("replace_operators_machine",), ("replace_pseudonym_key",)],
        [("replace_vault", n, "retired" if n else "lost") for n in range(3)],
        [("replace_organisation_key", "provider", "lost")],
        [("replace_person", "operator", 0), ("replace_person", "operator", 1)],
        [("replace_organisation_key", "counsel", "found")],
        [("replace_person", "clerk"), ("replace_person", "recipient"), ("replace_service", "desk")],
        [("replace_organisation_key", "provider", "kept")],
    ]
    return [step for changes in years for step in [*changes, ("store_number",), ("pass_year",)]] + [("pass_year",)] * 2


def random_steps(seed, count):
    rng = random.Random(seed)
    side, slot, departure, flag = (
        lambda values=values: rng.choice(values) for values in [list(COMMITTEES), range(4), ["lost", "retired"], [False, True]]
    )
    choices = [
        lambda: ("replace_vault", rng.randrange(3), departure()),
        lambda: ("replace_approver", side(), slot(), departure()),
        lambda: ("replace_approver", side(), slot(), departure()),
        lambda: ("replace_reviewer", side(), slot()),
        lambda: ("replace_reviewer", side(), slot()),
        lambda: ("replace_service", rng.choice(["edge", "desk"])),
        lambda: rng.choice([("replace_person", "operator", rng.randrange(2)), ("replace_operators_machine",)]),
        lambda: ("replace_person", rng.choice(["clerk", "recipient"])),
        lambda: ("replace_organisation_key", side(), rng.choice(["kept", "lost", "found"])),
        lambda: ("restore", flag()),
        lambda: ("replace_pseudonym_key",),
        lambda: ("pass_year",),
    ]
    return [choice() for choice in rng.sample(choices, count)]


def check_status(cluster):
    """Checks that `status --check` ends with 0 only if a record can be stored and the oldest one disclosed."""
    until = time.monotonic() + 20
    while (status := cluster.status())[0] != 0 and time.monotonic() < until:
        time.sleep(0.5)
    print(f"== status --check ends with {status[0]}: {status[1]['problems']}", flush=True)
    if status[0] == 0:
        cluster.store_number(LONGEST_PAUSE)
        cluster.disclose()


def take_steps(cluster, steps, after_step, is_saving):
    while (number := cluster.state["steps"]) < len(steps):
        name, *arguments = step = steps[number]
        print(f"== step {number + 1} of {len(steps)}: {step}", flush=True)
        getattr(cluster, name)(*arguments)
        after_step(step)
        cluster.check_services()
        cluster.state["steps"] += 1
        if is_saving:
            cluster.save(WORK / "saved/last")


def tell_story(cluster, steps, is_saving):
    backend, pauses = Backend(cluster), {}
    backend.start()
    backend.take_longest_pause()

    def note_pause(step):
        pause = backend.take_longest_pause()
        print(f"== storing paused for at most {pause:.0f} s", flush=True)
        pauses[step] = max(pause, pauses.get(step, 0))

    take_steps(cluster, FIRST_DAY + steps, note_pause, is_saving)
    cluster.answer_last_order()
    note_pause(("answer_last_order",))
    backend.done.set()
    backend.join()
    pause, step = max((pause, step) for step, pause in pauses.items() if step[0] != "restore")
    print(f"== {backend.count} records in {cluster.state['ahead'] // DAY} days; the longest pause was {pause:.0f} s, in {step}")
    require(pause <= LONGEST_PAUSE, "storing has paused for too long")


def run_sequences(cluster, options):
    """Runs one sequence for each seed, each on a copy of the first day's cluster."""
    until = time.monotonic() + 60 * options.minutes
    for seed in itertools.count(options.seed):
        steps = random_steps(seed, options.steps)
        print(f"== seed {seed}: {steps}", flush=True)
        take_steps(cluster, FIRST_DAY + steps, lambda step: check_status(cluster), options.resume)
        cluster.answer_last_order()
        print(f"== seed {seed} has passed", flush=True)
        if time.monotonic() > until:
            return
        cluster.load(WORK / "saved/first")
        cluster.wait_until_healthy()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("form", choices=["short", "full", "absence", "random"])
    parser.add_argument("--seed", type=int, default=1, help="the seed of the first random sequence")
    parser.add_argument("--steps", type=int, default=6, choices=range(1, 13), help="the length of a random sequence")
    parser.add_argument("--minutes", type=int, default=20, help="start no random sequence after this time")
    parser.add_argument("--resume", action="store_true", help="save the disks after each step, and go on from the last such copy")
    options, began = parser.parse_args(sys.argv[3:]), time.monotonic()
    prepare_machine()
    cluster = Procedures()
    try:
        if options.resume and (WORK / "saved/last/state.json").exists():
            cluster.load(WORK / "saved/last")
            cluster.wait_for_cosignatures()
        take_steps(cluster, FIRST_DAY, lambda step: None, options.resume)
        if cluster.state["steps"] == len(FIRST_DAY) and options.form == "random":
            cluster.save(WORK / "saved/first")
        if options.form == "random":
            run_sequences(cluster, options)
        else:
            tell_story(cluster, {"short": SHORT, "full": full_story(), "absence": ABSENCE}[options.form], options.resume)
    except BaseException:
        cluster.describe_failure()
        raise
    finally:
        cluster.kill()
    print(f"== the run took {time.monotonic() - began:.0f} s")


if __name__ == "__main__":
    main()
