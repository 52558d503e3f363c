"""Backs up and restores a large store on nearly full disks: large_backup.py PROGRAM FOLDER [RECORDS]. Run it as root
in new network, mount and process namespaces. The vaults' disks are in memory.
"""

import contextlib
import json
import re
import select
import socket
import ssl
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import follow
from bucket import Bucket
from follow import STORAGE, VAULTS, Host, Reader, address, ip, order_steps, read_guide, require, wait_for
from incidents import VAULT_UNIT, Incidents
from recoveries import ALICE, BY_HAND, lose_all_vaults, renamed
from traffic import BATCH, OWN_ADDRESS, Traffic, in_background, metric

DATA = "/var/lib/bailiwick/data"
OUTAGE_SECONDS = 60
# The outage begins in a base's third part.
OUTAGE_AFTER_BYTES = 20 << 20
# A fifth of this is well above a vault's smallest reserve.
SMALLEST_DISK = 400 << 20


class Relay:
    """Passes connections on to the bucket, or answers 503 in its place."""

    def __init__(self, bucket: Bucket) -> None:
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(bucket.folder / "tls.pem", bucket.folder / "tls-key.pem")
        # The bucket takes nothing at first, so that the first base has all records.
        self.busy_until = self.bytes_until_outage = float("inf")
        self.refused: list[str] = []
        ip(f"address replace {OWN_ADDRESS}/24 dev hub")
        in_background(self.accept, socket.create_server((OWN_ADDRESS, 443)))

    def accept(self, listener: socket.socket) -> None:
        while True:
            client = listener.accept()[0]
            in_background(self.refuse if time.monotonic() < self.busy_until else self.forward, client)

    def refuse(self, client: socket.socket) -> None:
        with contextlib.suppress(OSError), self.tls.wrap_socket(client, server_side=True) as secure:
            request, head = secure.makefile("rb"), ""
            while line := request.readline().decode().strip():
                head += line + "\n"
            length = re.search(r"(?im)^content-length: (\d+)", head)
            request.read(int(length[1]) if length else 0)
            secure.sendall(b"HTTP/1.1 503 Slow Down\r\ncontent-length: 0\r\nconnection: close\r\n\r\n")
            self.refused.append(head.split("\n")[0])

    def forward(self, client: socket.socket) -> None:
        with contextlib.suppress(OSError), client, socket.create_connection((address(STORAGE), 443)) as server:
            while time.monotonic() >= self.busy_until:
                for source in select.select([client, server], [], [], 1)[0]:
                    if not (data := source.recv(1 << 18)):
                        return
                    (server if source is client else client).sendall(data)
                    self.bytes_until_outage -= len(data)
                if self.bytes_until_outage < 0:
                    self.busy_until, self.bytes_until_outage = time.monotonic() + OUTAGE_SECONDS, float("inf")


def shrink_disk(cluster: Incidents, name: str) -> None:
    """Moves a stopped vault's data to a disk that is 80 % full."""
    cluster.run(name, f"mv {DATA} {DATA}.old; mkdir {DATA} /run/disk; mount -t tmpfs tmpfs /run/disk")
    cluster.run(name, f"mv {DATA}.old /run/disk/data; mount --bind /run/disk/data {DATA}")
    used = int(cluster.hosts[name].run(f"df -B1 --output=used {DATA}")[1].split()[1])
    size = max(used * 5 // 4, SMALLEST_DISK)
    cluster.run(name, f"head -c {size * 4 // 5 - used} /dev/zero > /run/disk/other")
    cluster.run(name, f"mount -o remount,size={size} /run/disk")


def bases(bucket: Bucket) -> dict[str, int]:
    """Returns the size of each object that ends a base or is one of its parts."""
    listing = bucket.call(bucket.user, "GET", "?list-type=2")[1]
    require("<IsTruncated>false" in listing, f"the listing is incomplete: {listing[:300]}")
    return {name: int(size) for name, size in re.findall(r"<Key>([^<]*\.base(?:\.\d+)?)</Key>.*?<Size>(\d+)", listing)}


def upload_base(cluster: Incidents, relay: Relay) -> None:
    """Starts the vaults, and interrupts the first base of FR."""
    began, hosts = time.time(), cluster.hosts
    relay.busy_until, relay.bytes_until_outage, relay.refused = 0, OUTAGE_AFTER_BYTES, []
    for name in VAULTS:
        hosts[name].start(VAULT_UNIT)
    wait_for(lambda: relay.refused, "no base is uploaded")
    disks = [hosts[name].run(f"df -B1 --output=avail,pcent {DATA}")[1].split()[2:] for name in VAULTS]
    wait_for(lambda: follow.backups_reach(hosts["olga"], began), "the base does not complete")
    refused = [found[1] for line in relay.refused if (found := re.search(r"^PUT .*(/FR/\S*\.base)", line))]
    require(len(set(refused)) == 1, f"the outage has met these bases: {set(refused)}")
    parts = {name: size for name, size in bases(cluster.bucket).items() if refused[0] in name}
    require(any(name.endswith(".base") for name in parts), "the interrupted base was given up")
    size = sum(parts.values())
    print(f"== a base of {size >> 20} MiB took {time.time() - began:.0f} s and {len(refused)} refusals; disks: {disks}")
    require(all(int(free) < size for free, _ in disks), "a copy of the base would have fitted: use more records")


def restart_in_turn(cluster: Incidents, traffic: Traffic) -> None:
    """Restarts each vault as an upgrade does. The leader of FR comes last, and BE is idle."""
    before, hosts = bases(cluster.bucket), cluster.hosts
    wait_for(lambda: all(map(cluster.bucket.increments, ["FR", "BE"])), "no increment follows the bases")
    known = {code: {increment.chain for increment in cluster.bucket.increments(code)} for code in ["FR", "BE"]}
    steps = [step for step in cluster.sections["Maintenance of the leader"] if step.hosts == ["vault-1"]]
    cluster.run("olga", f"bailiwick operator transfer --jurisdiction FR --to {VAULTS[-1]}")
    for name in VAULTS:
        cluster.follow_steps(renamed(steps, {"vault-1": name}))
        traffic.load(BATCH)
    moment = time.time()
    wait_for(lambda: follow.backups_reach(hosts["olga"], moment), "the backups do not catch up")
    for code in ["FR", "BE"]:
        chains = {increment.chain for increment in cluster.bucket.increments(code)}
        require(chains == known[code], f"{code} has begun another chain")
    require(bases(cluster.bucket) == before, "the restarts have caused a new base")
    print("== the rolling restart has caused no new base")


def check_restore(cluster: Incidents, traffic: Traffic) -> None:
    """Checks the number of restored records, the id of each, and the plain text of one account."""
    stored = metric("vault-1", "group_records", "FR")
    lose_all_vaults(cluster)
    cluster.follow_steps(BY_HAND)
    restored = metric("vault-1", "group_records", "FR")
    require(restored == stored > traffic.loaded, f"{restored} of {stored} records were restored")
    with ThreadPoolExecutor(8) as pool:
        batches = (range(first, first + BATCH) for first in range(0, traffic.loaded, BATCH))
        statuses = set().union(*pool.map(lambda batch: traffic.send("bulk", batch), batches))
    require(statuses == {"duplicate"}, f"the records are {statuses} when they are sent again")
    follow.COURT.kind, follow.COURT.purpose, follow.COURT.hours = "ip", "history", 12
    cluster.follow_steps(order_steps(("bulk-0", ALICE[1]), "2027/4")[:-1])
    lines = cluster.hosts["answers"].path("/home/answers/restored.ndjson").read_text().splitlines()
    opened = sorted((record["value"], record["port"]) for record in map(json.loads, lines))
    require(opened == [("9.9.9.9", 1024 + n) for n in range(100)], f"the answer has {opened}")
    print(f"== all {restored:.0f} records were restored")


def main(hosts: dict[str, Host]) -> None:
    records = int(sys.argv[3]) if sys.argv[3:] else 5_000_000
    follow.PATIENCE += OUTAGE_SECONDS + records // 2000
    Bucket.volumes += records // 50_000
    bucket, reader = follow.create_hosts(hosts), Reader(hosts)
    relay = Relay(bucket)
    for file in (hosts[name].path("/etc/hosts") for name in VAULTS):
        file.write_text(file.read_text().replace(address(STORAGE), OWN_ADDRESS))
    for step in read_guide("install.md"):
        reader.follow(step)
    cluster, traffic = Incidents(reader, bucket), Traffic(hosts)
    traffic.load(records)
    for name in VAULTS:
        hosts[name].stop(VAULT_UNIT)
        shrink_disk(cluster, name)
    upload_base(cluster, relay)
    restart_in_turn(cluster, traffic)
    check_restore(cluster, traffic)


if __name__ == "__main__":
    follow.run_story(main)
