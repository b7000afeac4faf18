"""A lab for harnesses and benchmarks: it shows by experiment that its cables are whole or broken as asked.

Datagrams go to the broadcast address of a link, so they need no ARP; between sites they go to the
receiver.  The sockets belong to this process, so a frozen machine can be probed, too.
"""
import contextlib
import ctypes
import itertools
import os
import socket
import time
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import clusterlab_switch as switch
from clusterlab_lib import Lab, LabError

Path = tuple[str, str, str]     # sender, receiver, link
CLONE_NEWNET, SO_RCVBUFFORCE = 0x40000000, 33
SILENCE_S = 0.01                # a datagram that passes has usually arrived when sendto() returns
ARRIVAL_S = 5.0
SMALL = 32


class NoEffect(Exception):
    """A set-up or a fault did not take effect.  Not a LabError: harnesses expect those from dying nodes."""


def prove(held: object, otherwise: str) -> None:
    if not held:
        raise NoEffect(otherwise)


def socket_in(pid: int) -> socket.socket:
    def make() -> socket.socket:
        with open(f"/proc/{pid}/ns/net", "rb") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET):
                raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
        return socket.socket(socket.AF_INET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
    with ThreadPoolExecutor(1) as thread:       # it stays in that namespace until it ends
        made = thread.submit(make).result()
    made.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
    made.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 8 << 20)
    return made


def drain(receiver: socket.socket, sender: str) -> int:
    """Sockets of two machines may have the same port, and a broadcast also reaches its own machine."""
    count = 0
    with contextlib.suppress(BlockingIOError):
        while True:
            count += receiver.recv(SMALL).rstrip() == sender.encode()
    return count


def arrivals(lab: Lab, paths: Iterable[Path], count: int, size: int, wait_s: float) -> dict[Path, int]:
    """How many of `count` datagrams pass each path.  Paths of machines that are down are left out."""
    ears: dict[Path, socket.socket] = {}
    with contextlib.ExitStack() as sockets:
        for sender, receiver, link in paths:
            try:
                mouth, ear = (sockets.enter_context(socket_in(lab.pid(name))) for name in (sender, receiver))
                mouth.bind((lab.address(sender, link), 0))
                ear.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, switch.device(link).encode())
                ear.bind(("", 0))
                network, to = lab.address(sender, link).rpartition(".")[0], lab.address(receiver, link)
                to = network + ".255" if to.startswith(network + ".") else to
                for _ in range(count):
                    with contextlib.suppress(BlockingIOError):
                        mouth.sendto(sender.encode().ljust(size), (to, ear.getsockname()[1]))
            except (LabError, OSError):
                if lab.status(sender).pid and lab.status(receiver).pid and wait_s == ARRIVAL_S:
                    raise
                continue
            ears[sender, receiver, link] = ear
        heard, deadline = dict.fromkeys(ears, 0), time.monotonic() + wait_s
        while any(n < count for n in heard.values()) and time.monotonic() < deadline:
            time.sleep(0.002)
            heard = {path: n + drain(ears[path], path[0]) for path, n in heard.items()}
    return heard


class ProvingLab(Lab):
    """Each fault returns whether it was shown.  It is not if no two running machines are concerned."""

    def paths_of(self, name: str, link: str) -> list[Path]:
        """From and to that machine."""
        return [path for each in switch.expand_links(name, link) if each in switch.NETWORKS
                for other in self.names() if other != name and each in switch.links_of(other)
                for path in ((name, other, each), (other, name, each))]

    def prove_whole(self) -> None:
        paths = {path for name in self.names() for path in self.paths_of(name, "all")}
        heard = arrivals(self, paths, 1, 1400, ARRIVAL_S)
        broken = sorted(path for path in paths if not heard.get(path))
        prove(not broken, f"no datagram passes {broken}")

    def prove_lost(self, paths: Iterable[Path], size: int = SMALL, percent: int = 100) -> bool:
        count = 3 if percent == 100 else 2000 // percent        # all pass by chance once in 10^8 times
        heard = arrivals(self, paths, count, size, SILENCE_S + self.config()["round_trip_ms"] / 1000)
        passing = sorted(path for path, n in heard.items() if n >= (1 if percent == 100 else count))
        prove(not passing, f"datagrams of {size} bytes still pass {passing}")
        return bool(heard)

    def up(self, *args: Any, **options: Any) -> None:
        super().up(*args, **options)
        self.prove_whole()

    def cut(self, name: str, link: str = "all", silent: bool = False) -> bool:
        super().cut(name, link, silent)
        return self.prove_lost(self.paths_of(name, link))

    def partition(self, sides: str, links: tuple[str, ...] = ("priv0", "priv1")) -> bool:
        super().partition(sides, links)
        pairs = itertools.permutations(switch.parse_sides(sides, self.names()), 2)
        return self.prove_lost((a, b, link) for one, other in pairs for a in one for b in other
                               for link in links)

    def isolate(self, site: int, on: bool = True) -> bool:
        super().isolate(site, on)
        inside = self.nodes_of(site)
        return on and self.prove_lost(path for name in inside for path in self.paths_of(name, "all")
                                      if not {path[0], path[1]} <= set(inside))

    def drop(self, sender: str, receiver: str, link: str, on: bool = True) -> bool:
        super().drop(sender, receiver, link, on)
        return on and self.prove_lost(path for path in self.paths_of(sender, link) if path[1] == receiver)

    def loss(self, name: str, link: str, percent: int) -> bool:
        super().loss(name, link, percent)
        return percent > 0 and self.prove_lost(self.paths_of(name, link)[-2:], percent=percent)

    def mtu(self, name: str, link: str, size: int) -> bool:
        super().mtu(name, link, size)
        return size > 0 and self.prove_lost([p for p in self.paths_of(name, link) if p[1] == name], size + 1)
