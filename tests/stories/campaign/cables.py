"""Long cables for the fault campaign, which cannot rely on the kernel having netem.

Usage: cables.py ROUND_TRIP_MS NUMBER...

For each number it joins the tap devices cableN and farN. A round trip between two vaults crosses a cable four times. Its
time varies by a fifth, and 1 % of the packets from one vault to another are lost. It ends when standard input closes.
"""
import fcntl
import heapq
import os
import random
import selectors
import struct
import sys
import time

TUNSETIFF = 0x400454CA
IFF_TAP = 0x0002
IFF_NO_PI = 0x1000
LOSS_PER_CABLE = 0.005


class End:
    """One end of a cable, and the time at which the last packet sent to it arrives."""

    def __init__(self, name):
        self.file = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(self.file, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TAP | IFF_NO_PI))
        self.last_arrival = 0.0


def main():
    crossing = int(sys.argv[1]) / 4000
    selector = selectors.DefaultSelector()
    selector.register(sys.stdin, selectors.EVENT_READ)
    for number in sys.argv[2:]:
        near, far = End(f"cable{number}"), End(f"far{number}")
        selector.register(near.file, selectors.EVENT_READ, far)
        selector.register(far.file, selectors.EVENT_READ, near)
    print("up", flush=True)
    under_way = []
    while True:
        for key, _ in selector.select(under_way[0][0] - time.monotonic() if under_way else None):
            if (target := key.data) is None:
                return
            try:
                packet = os.read(key.fd, 65536)
            except OSError:
                return  # The device has gone with its namespace: the campaign is over.
            if random.random() >= LOSS_PER_CABLE:
                # Packets do not overtake each other.
                arrival = time.monotonic() + crossing * random.uniform(0.8, 1.2)
                target.last_arrival = max(arrival, target.last_arrival + 1e-6)
                heapq.heappush(under_way, (target.last_arrival, target.file, packet))
        while under_way and under_way[0][0] <= time.monotonic():
            _, file, packet = heapq.heappop(under_way)
            try:
                os.write(file, packet)
            except OSError:
                pass  # The device is not up yet.


main()
