"""The parts of playbooks.py that search the vaults' disks, and that let 400 days pass.

SeaweedFS cannot follow the moved clock, and refuses requests that are signed with another time. The vaults' backups
therefore move to a folder before the clocks do.
"""

import re
import shutil
import subprocess
import tarfile

import follow
from consoles import Order, european_order
from defaults import check_disks, read_files
from first_day import CARD_OWNERS, DUTCH_ADDRESS, SITES, FirstDay, substitute
from follow import REPOSITORY, UNITS, WORK, require
from guesses import Guesser, Record, RecordKey
from installation import BACKUPS, DAY, SHARED, copy_faketime, wait_for, write_wrapper
from managed_hosts import Systemd
from procedures import YEAR, Procedures
from traffic import metric

OLD_CLUSTER = REPOSITORY / "tests/fixtures/released/79d911d51.tar.xz"
# These records of that cluster's `records.ndjson` were stored by 1.7.0. The second came with an id of its own.
OLD_RECORDS = {
    Record("de-1", "+493023125000", "2027-01-08T16:59:35Z"): {"id", "content tag", "number tag"},
    Record("fr-1", "+33199000000", "2027-01-08T16:59:24.25Z"): {"content tag", "number tag"},
    Record("de-2", "192.0.2.5", "2027-01-08T17:00:08Z", 20004): {"id", "content tag"},
}
# The desk takes an e-mail's arrival and an answer's age from the times of files, which the kernel sets. Debian's
# libfaketime does not move them for `statx`, which Rust calls.
FILE_TIMES = """
#define _GNU_SOURCE
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int statx(int folder, const char *path, int flags, unsigned mask, struct statx *file) {
    struct timespec real, moved;
    if (syscall(SYS_statx, folder, path, flags, mask, file)) return -1;
    syscall(SYS_clock_gettime, CLOCK_REALTIME, &real);
    clock_gettime(CLOCK_REALTIME, &moved);
    /* The clocks move by whole hours. Rounding keeps a file's time the same from call to call. */
    file->stx_mtime.tv_sec += (moved.tv_sec - real.tv_sec + 1800) / 3600 * 3600;
    return 0;
}
"""


class LaterOrder(Order):
    @property
    def reference(self) -> str:
        return f"later-{super().reference}"


class ManagedCluster(Procedures):
    """Applies the movable clock and the checks of installation.py to the hosts that Ansible has set up."""

    def __init__(self, day: FirstDay) -> None:
        super().__init__()
        self.day, self.hosts = day, day.hosts

    def start(self, name: str, unit: str) -> None:
        Systemd.apply(self.hosts[name], "start", unit)

    def timers(self, pattern: str) -> list[tuple[str, str]]:
        """Returns the host and the service of each matching timer that the playbook has enabled."""
        timers = [
            (name, file.name.removesuffix(".timer.enabled"))
            for name in follow.NAMES
            for file in self.hosts[name].path("/run").glob(f"{pattern}.timer.enabled")
        ]
        require(timers, f"the playbook has not enabled {pattern}.timer")
        return timers

    def back_up_to_folders(self) -> None:
        inventory = self.day.provider.folder / "provider.yml"
        bucket = r'bucket = \{.* name = "([\w-]+)".*'
        for name in re.findall(bucket, inventory.read_text()):
            self.run("vault-1", f"install -d -o bailiwick {BACKUPS}/{name}")
        substitute(inventory, bucket, rf'folder = "{BACKUPS}/\1"')
        self.day.provider.run("install.yml")

    def use_movable_clock(self) -> None:
        """Puts each host's programs behind a wrapper, and restarts their services."""
        copy_faketime(SHARED)
        compiler = ["cc", "-shared", "-fPIC", "-x", "c", "-", "-o", str(SHARED / "file-times.so")]
        subprocess.run(compiler, input=FILE_TIMES, text=True, check=True)
        self.move_clock(0)
        for name in follow.NAMES:
            host = self.hosts[name]
            host.path("/home/programs").mkdir()
            for file in list(host.path("/home/bin").glob("bailiwick*")):
                file.rename(host.path(f"/home/programs/{file.name}"))
                write_wrapper(file, f"/home/programs/{file.name}", f"{SHARED}/file-times.so:{SHARED}/faketime.so")
            for unit in self.stop(name):
                self.start(name, unit)
        self.wait_until_healthy()

    def renew_console_certificates(self) -> None:
        """Keeps the keys, by which the browser knows the consoles."""
        for name in SITES.values():
            self.run(name, "openssl x509 -in console.pem -key console.key -days 730 -out next && mv next console.pem")
        self.day.type("console.pem")

    def pass_time(self, seconds: int) -> None:
        """Moves the clocks, and runs each daily timer once, as systemd does after a pause."""
        self.move_clock(seconds)
        for name, unit in self.timers("bailiwick-revocations") + self.timers("bailiwick-key-rotate"):
            self.fire(name, unit)

    def renew_certificates(self) -> None:
        """Follows the end of the section "Watch" in the operator's guide."""
        for administrator in self.day.both:
            self.run(administrator.name, "bailiwick org renew")
            administrator.run("install.yml")
            for person in CARD_OWNERS[administrator.name]:
                shutil.copy(administrator.exchange / f"out/{administrator.name}.bundle", self.file(person, ""))
        self.day.type("node join")

    def rehearse(self) -> None:
        """Runs the weekly timer's command as root, because its unit's user may not read a backup in a folder."""
        [command] = re.findall(r"^ExecStart=/usr/bin/(.*)", (UNITS / "bailiwick-rehearsal@.service").read_text(), re.M)
        for name, unit in self.timers("bailiwick-rehearsal@*"):
            self.run(name, command.replace("%i", unit.partition("@")[2]))


def check_guesser() -> None:
    """Checks that the guesser singles out the true values on a disk of 1.7.0, by each kind of mark."""
    with tarfile.open(OLD_CLUSTER) as archive:
        archive.extractall(WORK / "old-cluster", filter="data")
    cluster = WORK / "old-cluster/dev"
    # That edge had no record key in its settings, and derived one from its signing key.
    key = RecordKey(RecordKey(bytes.fromhex((cluster / "keys/edge-1.key").read_text())).mac("record", b"edge-1"))
    guesser = Guesser(key, read_files(cluster / "vault-1/data"))
    for record, marks in OLD_RECORDS.items():
        confirmed = guesser.confirmed(record)
        best = [value for value in confirmed if confirmed[value] == marks]
        require(best == [record.value], f"for {record}, the disk of 1.7.0 confirms {confirmed}")
    print(f"== on a disk of 1.7.0, the guesser singles out {len(OLD_RECORDS)} of {len(OLD_RECORDS)} values")


def check_disks_and_key(day: FirstDay) -> None:
    check_guesser()
    [file] = day.hosts["edge-1"].root.rglob("bundle/keys/record.key")
    key = RecordKey(bytes.fromhex(file.read_text()))
    # The row's id must be on every disk, which shows that the guesser has the edge's real key.
    ids = [known_id or key.row_id(record, "FR") for record, known_id in day.records.items()]
    secrets = [text.removeprefix("+").encode() for record in day.records for text in (record.account, record.value)]
    files = check_disks(ManagedCluster(day), ids, secrets)

    guesser = Guesser(key, files)
    for record in day.records:
        confirmed = guesser.confirmed(record)
        # The four bytes of a wrong guess's tag can be on a disk by chance, but not the 16 bytes of its id.
        has_id = any("id" in marks for marks in confirmed.values())
        require(record.value not in confirmed and not has_id, f"for {record}, the disks confirm {confirmed}")
        print(f"== the disks confirm {len(confirmed)} of {len(record.guesses())} guesses of {record.value}")


def outlast_400_days(day: FirstDay) -> None:
    cluster = ManagedCluster(day)
    cluster.back_up_to_folders()
    cluster.use_movable_clock()
    stored = metric("vault-1", "group_records", "FR")

    cluster.renew_console_certificates()
    cluster.pass_time(YEAR)
    cluster.renew_certificates()
    cluster.pass_time(400 * DAY - YEAR)
    # The vaults wait for a day before they destroy the keys that a jump of the clocks has made due.
    cluster.pass_day()
    # The login is kept for a year. Its deletion shows that the number has outlasted a retention that works.
    wait_for(lambda: 0 < metric("vault-1", "group_records", "FR") < stored, "the vaults have deleted no record")
    cluster.wait_until_healthy()
    cluster.rehearse()

    first = european_order()
    fields = first.fields | {"issued_at": f"{cluster.time(-3 * DAY)[:10]}T00:00"}
    day.answer(LaterOrder("later-dutch-order", first.user, first.text, fields), DUTCH_ADDRESS)
    cluster.check_services()
