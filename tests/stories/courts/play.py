"""Plays seeded conversations against a development cluster whose desk and mail service are stopped.

Usage: play.py PROGRAM CLUSTER_FOLDER CONSOLE_URL
"""

import datetime
import os
import pathlib
import sys

from checks import Checks
from generator import USUAL_SEEDS, Generator
from office import Office
from services import Services
from withdrawals import check_withdrawn_cases, withdraw_as_earlier_desks_did

from model import Model


def play(seed: int, office: Office) -> tuple[Model, int]:
    """Plays one seed to the end of all its cases. Returns the model, and the number of steps."""
    now = datetime.datetime.now(datetime.UTC).replace(second=0, microsecond=0)
    model, history = Model(), []
    checks = Checks(model, office, now)
    try:
        for name, arguments in Generator(seed, model).steps():
            history.append(arguments[0].describe() if name == "write" else " ".join([name, *map(str, arguments)]))
            getattr(office, name)(*arguments)
            getattr(model, name)(*arguments)
            model.note_holds()
            # The desk sees an e-mail only when the mail service runs.
            if name not in ("write", "deliver_again"):
                checks.check_all()
        model.check_end()
        check_withdrawn_cases(model, office)
    except Exception:
        history.append(f"The last of these steps has failed. Repeat them with BAILIWICK_COURTS_SEED={seed}.")
        print(*history, sep="\n", file=sys.stderr)
        raise
    return model, len(history)


def main(program: str, folder: str, origin: str) -> None:
    first, count = os.environ.get("BAILIWICK_COURTS_SEED"), os.environ.get("BAILIWICK_COURTS_SEEDS")
    seeds = range(int(first or 0), int(first or 0) + int(count or 1)) if first or count else USUAL_SEEDS
    services = Services(program, pathlib.Path(folder))
    try:
        services.restart_desk()
        office = Office(services, origin.rstrip("/"))
        for seed in seeds:
            model, steps = play(seed, office)
            figures = f"{len(model.mails)} e-mails, {len(model.cases)} cases, {len(model.answers)} answers"
            print(f"seed {seed}: {steps} steps, {figures}", flush=True)
        withdraw_as_earlier_desks_did(model, office)
    finally:
        services.kill_desk()


if __name__ == "__main__":
    main(*sys.argv[1:])
