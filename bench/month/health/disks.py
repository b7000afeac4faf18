"""The last rows of the table "health": system disks that stand still, together with a pause.

They take the systems of the month, because only the timers as installed notice a pause of half a second.
"""
import os
import time
from collections.abc import Iterable
from typing import Any, NamedTuple

import peers
from proving_lab import ProvingLab, prove

from .. import systems
from ..play import STRAGGLERS_S, Player
from ..services import NGINX, SERVICES

PAUSE_S = 0.5
FREEZE_S, FREEZE_BEFORE_PAUSE_S = 30, 1     # release 0.4.0 outlasts 15 s
STALL_S, STALL_BEFORE_PAUSE_S = 60, 10
CALM_S = 12                                 # longer than a probe interval, so a late reaction is counted
EVENTS = {"snapshot": "a snapshot of each node", "disks-hang": f"all disks hang for {STALL_S} s"}
LINE = "  {:<28}{:>10}{:>22}{:>17}{:>7}{:>16}{:>7}".format


class Cost(NamedTuple):
    seconds: float
    paused_s: float     # the node that served
    failed: int
    moves: int
    resets: int


class DiskLab(ProvingLab):
    def up(self, *args: Any, **options: Any) -> None:
        super().up(*args, system_disks=True, **options)


class Alone(systems.System):
    """Shows what the pauses and the stalls of the host cost."""

    def install(self) -> None:
        self.install_on_bare_machines()
        self.lab.sh("node1", f"ip address add {peers.ADDRESS}/24 dev eth0; {NGINX}")

    def stop(self, node: str) -> None:
        self.end_process(node, "nginx")


SYSTEMS: dict[str, type[systems.System]] = {"alone": Alone, **systems.SYSTEMS}
COLUMNS = {"nginx": ("alone", "parhelion", *SERVICES["nginx"].peers),
           "postgresql": ("parhelion", *SERVICES["postgresql"].peers)}


def total(costs: Iterable[Cost]) -> Cost:
    return Cost(*map(sum, zip(*costs)))


class DiskPlayer(Player):
    def pause(self, node: str) -> float:
        """Returns how long it has lasted."""
        self.lab.freeze(node, wait=False)
        began = time.monotonic()
        time.sleep(PAUSE_S)
        prove(self.lab.status(node).state == "frozen", f"{node} is not frozen")
        self.lab.thaw(node)
        return time.monotonic() - began

    def stall(self, disks: str, fault: str, node: str, before_pause_s: float, seconds: float) -> Cost:
        """node: the one that pauses; "": the one that serves."""
        server = self.system.settle()
        began, self.resets = time.monotonic(), 0
        self.lab.system_disk(disks, fault)
        end = time.monotonic() + seconds
        time.sleep(before_pause_s)
        paused_s = self.pause(node or server)
        time.sleep(max(0, end - time.monotonic()))
        self.lab.release_system_disks()
        time.sleep(CALM_S)
        self.boot_the_dead()
        prove(self.await_service(), "the service has not come back")
        has_moved = self.system.settle() != server
        time.sleep(min(self.users.loss(began, time.monotonic()).seconds, STRAGGLERS_S))
        self.boot_the_dead()
        loss = self.users.loss(began, time.monotonic())
        return Cost(loss.seconds, paused_s * (node in ("", server)), loss.failed, has_moved, self.resets)

    def play_event(self, event: str) -> list[Cost]:
        if event == "snapshot":
            return [self.stall(node, "freeze", node, FREEZE_BEFORE_PAUSE_S, FREEZE_S)
                    for node in systems.NODES]
        return [self.stall("all", "hang", "", STALL_BEFORE_PAUSE_S, STALL_S)]


def plan(services: list[str], wanted: list[str]) -> list[tuple[str, str]]:
    """Pairs of a service and a system."""
    return [(name, system) for name in services for system in COLUMNS.get(name, ()) if system in wanted]


def print_cost(title: str, cost: Cost) -> None:
    print(LINE(title, f"{cost.seconds:.2f}", f"{cost.paused_s:.2f}", cost.failed, cost.moves, cost.resets,
               f"{os.getloadavg()[0]:.1f}"), flush=True)


def print_column(name: str, system: str, events: list[str], stage: str, each: bool) -> None:
    service = SERVICES[name]
    print(f"\n{service.title} with stalled disks, {'alone' if system == 'alone' else f'under {system}'}")
    print(LINE("", "seconds", "pauses of the server", "failed requests", "moves", "machines reset", "load"))
    lab = DiskLab(f"disks-{os.getpid()}")
    try:
        player = DiskPlayer(SYSTEMS[system](lab, service, stage))
        for event in events:
            costs = player.play_event(event)
            if each and event == "snapshot":
                for node, cost in zip(systems.NODES, costs):
                    print_cost(f"a snapshot of {node}", cost)
            print_cost(EVENTS[event], total(costs))
    finally:
        lab.down()
