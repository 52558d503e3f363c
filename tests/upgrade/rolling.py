#!/usr/bin/env python3
"""Upgrades a filled cluster from the previous release, one service at a time, as docs/upgrading.md describes.

A backend stores records all the while, also without ids, and ends numbers by their digits. The upgrade is undone halfway and then completed, and requests with and without
records are answered in each mixed state. At the end, every acknowledged record must open with the content that was sent, open requests must go
on, holds must stand, and erased accounts must be empty. Letters must say what the backend has sent (letters.py), and
ended orders must stay stopped in every state (endings.py). A second, smaller cluster is then upgraded while both
organisations publish their bundles. A failure keeps the cluster's folder, with its logs.
"""

import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time

sys.dont_write_bytecode = True

import published
from cluster import APPROVERS, SERVICES, VAULTS, Cluster, Failure, require
from endings import Endings
from letters import Letters
from users import AUTHORITIES, HOUR, MAX_RECORDS_PER_REQUEST, REVIEWERS, Backend, Office, timestamp

ROOT = pathlib.Path(__file__).resolve().parents[2]
START = time.monotonic()
# The account that is disclosed in each mixed state.
PROBE_ACCOUNT = "fr-probe"
SEARCHED_NUMBER = "+496990009001"
SMALL_ACCOUNT_RECORDS = 20


def report(text):
    print(f"{time.monotonic() - START:4.0f} s  {text}", flush=True)


class Upgrade:
    def __init__(self, cluster, previous_program, new_program, samples):
        self.cluster = cluster
        self.backend = Backend(cluster)
        self.old = Office(cluster, self.backend, previous_program, samples)
        self.new = Office(cluster, self.backend, new_program, samples)
        # These two open their own accounts, so each has its own backend.
        self.letters = Letters(Backend(cluster))
        backend = Backend(cluster)
        self.endings = Endings(*(Office(cluster, backend, program, samples) for program in (previous_program, new_program)))
        self.holds = {}
        self.erased_accounts = []
        self.requests = {}
        self.search_order = None
        # A number that the previous edge stores without an id, and that the new one is told to end.
        self.unended_number = None
        # For each account whose number was ended by its digits, the field that must state that end, and its time.
        self.ends = {}
        questions = (samples / "checklist.txt").read_text().splitlines()
        (cluster.folder / "answers.txt").write_text("".join(f"{question} Yes.\n" for question in questions))

    def run(self, record_count):
        self.cluster.create(self.old.program)
        self.fill(record_count)
        self.letters.send_before()
        self.leave_work_open()
        self.endings.leave_orders()
        report("The previous release has ended, recalled and corrected orders.")
        states = self.request_states(self.old)
        stop = threading.Event()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            storing = pool.submit(self.backend.keep_storing, stop)
            try:
                self.go_halfway_and_back()
                self.upgrade_everything()
            finally:
                stop.set()
            storing.result()
        report(f"The backend waited at most {self.backend.longest_wait_seconds:.1f} s.")
        new_states = self.request_states(self.new)
        require(new_states == states, f"the requests were {states}, and are now {new_states}")
        self.finish_open_work()
        self.endings.check_after_upgrade()
        requests = sum(len(order.requests) for order in self.endings.ended)
        report(f"All {requests} requests of {len(self.endings.ended)} ended orders stayed stopped, and the lawful orders were answered.")
        report(f"All {self.letters.check(self.new)} results in the letters are true.")
        self.check_stored_data()

    def fill(self, record_count):
        # One request must be able to cover a whole account.
        accounts_per_jurisdiction = 1 + record_count // len(AUTHORITIES) // (MAX_RECORDS_PER_REQUEST // 2)
        accounts = [f"{name.lower()}-{index}" for name in AUTHORITIES for index in range(accounts_per_jurisdiction)]
        for account in accounts:
            self.backend.fill(account, max(1, record_count // len(accounts)))
        self.backend.fill(PROBE_ACCOUNT, SMALL_ACCOUNT_RECORDS)
        phone = {"number": SEARCHED_NUMBER, "confirmed_at": timestamp(time.time() - 2 * HOUR)}
        self.backend.store([{"account": "de-searched", "residence": "DE", "phone": phone}])
        self.end_by_digits(self.backend.store_number("fr-plain-before"), "until")
        self.unended_number = self.backend.store_number("fr-plain-across")
        report("The previous release has stored the records.")

    def end_by_digits(self, record, field):
        self.ends[record["account"]] = field, self.backend.end_by_digits(record)

    def leave_work_open(self):
        office, requests = self.old, self.requests
        for name, reviewers in ("undecided", []), ("half-approved", REVIEWERS[:2]), ("unopened", REVIEWERS):
            requests[name] = office.enter("fr-0")
            office.approve(requests[name], reviewers)
        requests["refused"] = office.enter("us-0")
        office.refuse(requests["refused"])
        requests["held"] = office.enter("de-0")
        office.approve(requests["held"])
        self.search_order = office.sign_order([SEARCHED_NUMBER], ["phone"], "identify")
        requests["search"] = office.enter_search("de-searched", self.search_order)
        office.approve(requests["search"])
        for name, state in ("unopened", "disclosed"), ("held", "held-for-authority"), ("search", "disclosed"):
            office.wait_for_state(requests[name], state)
        self.hold_and_erase(office, "before")
        report("The previous release has left requests open.")

    def request_states(self, office):
        return {name: office.state(request) for name, request in self.requests.items()}

    def hold_and_erase(self, office, stage):
        """Places a hold on one new account, and erases another."""
        held_account, erased_account = f"de-held-{stage}", f"de-erased-{stage}"
        for account in held_account, erased_account:
            self.backend.fill(account, SMALL_ACCOUNT_RECORDS)
        self.holds[held_account] = office.place_hold(held_account)
        require(office.erase(erased_account) == SMALL_ACCOUNT_RECORDS, f"{erased_account} was not erased in full")
        self.erased_accounts.append(erased_account)

    def replace(self, services, office):
        for service in services:
            self.cluster.replace(service, office.program)
        report(f"Now on the {'new' if office is self.new else 'previous'} release: {', '.join(services)}.")

    def deny_with_both(self):
        for office in self.old, self.new:
            office.deny(*office.enter_empty())

    def make_leader(self, vault):
        for jurisdiction in "FR", "DE":
            self.old.call("operator-1", "operator", "transfer", "--jurisdiction", jurisdiction, "--to", vault)

    def go_halfway_and_back(self):
        for service in SERVICES:
            self.new.call(None, "operator", "diagnose", "--config", self.cluster.configuration_file(service))
        # Europe's groups then have a majority of new vaults, and the American group has a minority.
        vaults = ["vault-1", "vault-2", "vault-4"]
        self.replace(vaults, self.new)
        self.make_leader("vault-1")
        self.old.disclose(PROBE_ACCOUNT)
        self.new.disclose(PROBE_ACCOUNT)
        self.deny_with_both()
        self.hold_and_erase(self.new, "halfway")
        self.letters.end("halfway")
        self.make_leader("vault-3")
        self.new.disclose(PROBE_ACCOUNT)
        self.old.call("operator-1", "operator", "replicas", "check")
        self.replace(vaults, self.old)
        self.make_leader("vault-1")
        self.old.disclose(PROBE_ACCOUNT)
        self.old.call("operator-1", "operator", "replicas", "check")

    def upgrade_everything(self):
        # Approvers of 1.7.0 cannot clear a denial, so these wait until the approvers are upgraded.
        denials = []
        for stage, services in ("vaults", VAULTS), ("some-approvers", APPROVERS[:2]), ("approvers", APPROVERS[2:]):
            if stage == "approvers":
                # The guide upgrades clerks last. If one comes early, her ending halts the approvers of 1.7.0 until
                # their upgrade, and no auditor of 1.7.0 can read the log any more.
                self.verify_logs(self.old)
                self.endings.withdraw(self.new, "withdrawn-by-new")
            self.replace(services, self.new)
            self.letters.end(stage)
            if services is VAULTS:
                self.endings.withdraw(self.old, "withdrawn-by-old")
            self.endings.check_stopped()
            self.old.disclose(PROBE_ACCOUNT)
            denials += [(office, office.enter_empty()) for office in (self.old, self.new)]
        for office, entered in denials:
            office.deny(*entered)
        self.hold_and_erase(self.old, "late")
        self.end_by_digits(self.backend.store_number("fr-plain-late"), "until")
        self.replace(["edge-1", "intake-1", "clerk"], self.new)
        self.letters.send_after()
        # The new edge passes no digits on, so the vaults cannot tell which number has ended.
        for record in self.unended_number, self.backend.store_number("fr-plain-after"):
            self.end_by_digits(record, "doubtful_end")
        # Let the backend store some records through the new edge.
        time.sleep(3)

    def finish_open_work(self):
        office, requests = self.new, self.requests
        office.approve(requests["undecided"])
        office.approve(requests["half-approved"], REVIEWERS[2:])
        office.call("desk-1", "disclose", "search", *office.arguments(requests["search"]), "--out", "found.json")
        requests["found"] = office.enter_order("de-searched", self.search_order, "--found", "found.json")
        office.approve(requests["found"])
        for name in "undecided", "half-approved", "unopened", "held", "found":
            office.open_and_compare(requests[name])
        report("The new release has finished the open requests.")

    @staticmethod
    def verify_logs(auditor):
        for jurisdiction in AUTHORITIES:
            auditor.call("auditor-1", "log", "verify", jurisdiction)

    def check_stored_data(self):
        office = self.new
        for account, hold in self.holds.items():
            state = office.call("intake-1", "hold", "show", hold, "--jurisdiction", "DE")["state"]
            require(state == "active" and office.erase(account) == 0, f"the hold on {account} is {state}, or kept nothing")
        for account in self.erased_accounts:
            require(not office.has_records(account), f"{account} has records again")
        accounts = sorted(self.backend.acknowledged.keys() - self.erased_accounts)
        for account in accounts:
            records = office.disclose(account)
            if account in self.ends:
                field, ended_at = self.ends[account]
                require([record.get(field) for record in records] == [ended_at], f"{field} is not {ended_at}: {records}")
        office.call("operator-1", "operator", "replicas", "check")
        self.verify_logs(office)
        record_count = sum(len(self.backend.acknowledged[account]) for account in accounts)
        report(f"All {record_count} acknowledged records opened unchanged. The replicas agree, and the logs verify.")


def build_commit(commit):
    """Builds a commit in a folder below `target`, which later runs use again. Returns that folder."""
    lookup = subprocess.run(["git", "rev-parse", "--verify", "--quiet", f"{commit}^{{commit}}"], cwd=ROOT, capture_output=True, text=True)
    if lookup.returncode != 0:
        sys.exit(f"{commit} is neither a program nor a commit of this repository")
    commit = lookup.stdout.strip()
    source = ROOT / "target" / "previous" / commit
    source.mkdir(parents=True, exist_ok=True)
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "-x", "-C", source], input=archive, check=True)
    build = [os.environ.get("CARGO", "cargo"), "build", "--locked", "--bin", "bailiwick", "--target-dir", "target"]
    subprocess.run(build, cwd=source, check=True)
    return source


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("previous", help="the previous release's program, or a commit from which to build it")
    parser.add_argument("--new", type=pathlib.Path, default=ROOT / "target/debug/bailiwick",
                        help="the new program (default: target/debug/bailiwick)")
    parser.add_argument("--records", type=int, default=30_000, help="how many records to store first (default: %(default)s)")
    parser.add_argument("--only", choices=["records", "bundles"], help="upgrade only the filled cluster, or only the one that publishes")
    parser.add_argument("--port", type=int, default=12_000, help="the first of 60 ports on 127.0.0.1 (default: %(default)s)")
    parser.add_argument("--samples", type=pathlib.Path,
                        help="the previous release's folder `config` (default: that of the commit, or else of this tree)")
    arguments = parser.parse_args()
    if not arguments.new.is_file():
        parser.error(f"there is no program {arguments.new}: run `cargo build`, or name it with --new")
    return arguments


@contextlib.contextmanager
def temporary(cluster_type, first_port):
    """Provides a cluster in a new folder, and stops it afterwards. A failure keeps the folder."""
    cluster = cluster_type(pathlib.Path(tempfile.mkdtemp(prefix="bailiwick-upgrade-")), first_port)
    try:
        yield cluster
    except (Failure, subprocess.TimeoutExpired) as failure:
        sys.exit(f"The upgrade failed: {failure}\nThe cluster and its logs are in {cluster.folder}.")
    finally:
        cluster.stop(*cluster.processes)
    shutil.rmtree(cluster.folder)


def main():
    arguments = parse_arguments()
    previous_program, source = pathlib.Path(arguments.previous), ROOT
    if not previous_program.is_file():
        source = build_commit(arguments.previous)
        previous_program = source / "target/debug/bailiwick"
    samples = (arguments.samples or source / "config").resolve()
    programs = previous_program.resolve(), arguments.new.resolve()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("The upgrade was stopped."))
    if arguments.only != "bundles":
        with temporary(Cluster, arguments.port) as cluster:
            Upgrade(cluster, *programs, samples).run(arguments.records)
    if arguments.only != "records":
        with temporary(published.PublishingCluster, arguments.port) as cluster:
            published.upgrade(cluster, *programs, samples, report)


if __name__ == "__main__":
    main()
