"""Makes the interconnect of a lab slow, without netem.

    with Delay(lab, round_trip_ms=130) as delay:
        delay.set(40)

The bridges of the interconnect then forward nothing.  A relay in the namespace of the switch reads each frame
that arrives at a port, and gives it to the bridge after half the round trip.  These frames do not pass the
rules for faults; of those only an unplugged cable has an effect.
"""
import collections
import os
import select
import socket
import subprocess
import sys
import time

from clusterlab_lib import Lab, LabError

LINKS = ("priv0", "priv1")
ETH_P_ALL, SOL_PACKET, SO_RCVBUFFORCE = 3, 263, 33
PACKET_VNET_HDR = 15            # keeps the note that the checksum of a frame is not filled in yet
PACKET_IGNORE_OUTGOING = 23
FRAME_MAX = 70000
BUFFER_BYTES = 8 << 20
HELD_MAX = 100000               # further frames are lost
RULES = "table bridge delay { chain forward { type filter hook forward priority 1; %s }; }" % " ".join(
    f'iifname "node{n}-{link}" drop;' for n in range(1, 9) for link in LINKS)


class Delay:
    def __init__(self, lab: Lab, round_trip_ms: float) -> None:
        command = [lab.helper, "net", str(lab.config()["switch"]), sys.executable, "-B", __file__]
        self.relay = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
        self.set(round_trip_ms)

    def set(self, round_trip_ms: float) -> None:
        """Returns when the new round trip is in force."""
        assert self.relay.stdin and self.relay.stdout
        self.relay.stdin.write(f"{round_trip_ms}\n".encode())
        if not self.relay.stdout.readline():
            raise LabError("the relay that delays the interconnect has ended")

    def __enter__(self) -> "Delay":
        return self

    def __exit__(self, *_: object) -> None:
        self.relay.communicate()


def relay(wire: socket.socket) -> None:
    """Each line of the standard input is a new round trip.  Returns at its end."""
    held: collections.deque[tuple[float, str, bytes]] = collections.deque()
    delay_s = 0.0
    while True:
        wait_s = max(0.0, held[0][0] - time.monotonic()) if held else None
        ready = select.select([wire.fileno(), 0], [], [], wait_s)[0]
        if 0 in ready:
            line = os.read(0, 64)
            if not line:
                return
            delay_s = float(line) / 2000
            print(flush=True)
        if wire.fileno() in ready:
            frame, (port, *_) = wire.recvfrom(FRAME_MAX)
            link = port.partition("-")[2]
            if link in LINKS and len(held) < HELD_MAX:
                held.append((time.monotonic() + delay_s, link, frame))
        while held and held[0][0] <= time.monotonic():
            _, link, frame = held.popleft()
            wire.sendto(frame, (link, 0))


def main() -> None:
    os.nice(-20)        # else a load on the host would add to the delay
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL)) as wire:
        wire.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)
        wire.setsockopt(SOL_PACKET, PACKET_IGNORE_OUTGOING, 1)
        wire.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER_BYTES)
        # nft takes a while.  Meanwhile the relay must run, so frames arrive twice and none is lost.
        with subprocess.Popen(["nft", RULES]):
            relay(wire)
        subprocess.run(["nft", "delete table bridge delay"], check=True)


if __name__ == "__main__":
    main()
