"""Plays cases to one system, and counts what the visitors lose."""
import itertools
import time
from typing import NamedTuple

import peers
from database_lab import until
from proving_lab import prove

from ..losses import Users
from ..systems import NODES
from .cases import Case
from .systems import System

WARM_UP_S = 5       # half a probe interval of 10 s, so the fault comes about midway between two probes
CALM_S = 12         # longer than a probe interval, so a late reaction is counted
LIMIT_S = 100
USUAL_GAP_S = 0.1   # between two answers
LEAST_GAP_S = 1.0   # a server that is overloaded or sheds load has shorter gaps, and still serves
QUEUE = 10          # so many visitors come in a second


class Cost(NamedTuple):
    seconds: float
    failed: int
    kills: int


class Visitors(Users):
    longest_queue = 0

    def count_waiting(self) -> int:
        waiting = len(self.times["asked"]) - len(self.times["ok"]) - len(self.times["failed"])
        self.longest_queue = max(self.longest_queue, waiting)
        return waiting

    def gaps(self, since: float) -> list[float]:
        """The last gap may still be open."""
        times = [since, *(at for at in self.times["ok"] if at > since), time.monotonic()]
        return [b - a - USUAL_GAP_S for a, b in itertools.pairwise(times) if b - a >= LEAST_GAP_S]

    def count_failed(self, since: float) -> int:
        return sum(at > since for at in self.times["failed"])


class Player:
    def __init__(self, system: System) -> None:
        self.system, self.lab, self.web, self.backend = system, system.lab, system.web, system.backend
        system.install()
        self.web.install()
        self.backend.install()

    def exists(self, machine: str, path: str) -> bool:
        return not self.lab.exec(machine, "test", "-e", path, check=False).returncode

    def start_backend(self, case: Case) -> None:
        if not case.is_declared:        # else the cluster starts it
            self.lab.spawn("client1", self.backend.path)

    def strike(self, case: Case, server: str) -> None:
        self.lab.sh("client1", "rm -f /shared/failed-probe")
        if case.fault:
            for node in [server] if case.is_local else NODES:
                self.lab.sh(node, f"touch /run/faults/{case.fault}")
        if case.signal:
            prove(self.web.signal(case.signal, server), f"no server runs on {server}")
        if case.backend == "hangs":
            prove(self.backend.signal("STOP"), "no backend runs")
        if case.backend == "away":
            self.lab.sh("client1", "touch /shared/backend-away")
            prove(self.backend.signal("KILL"), "no backend runs")
            self.start_backend(case)
        if case.fault == "one-probe":
            until(lambda: self.exists("client1", "/shared/failed-probe"), lambda: "a probe")

    def repair(self, case: Case) -> None:
        """A cache stays, because the backend may not listen yet."""
        if case.backend == "away":
            self.lab.sh("client1", "rm /shared/backend-away")
        elif case.fault:
            for node in NODES:
                self.lab.sh(node, f"rm -f /run/faults/{case.fault}")
        else:
            (self.backend if case.backend else self.web).signal("CONT")

    def watch(self, case: Case, visitors: Visitors, began: float) -> int:
        """Ends the fault in time, and waits for calm.  Returns how many visitors still wait."""
        end = time.monotonic() + case.seconds
        while time.monotonic() < end:
            visitors.count_waiting()
            time.sleep(0.05)
        if case.seconds:
            self.repair(case)
        earliest = time.monotonic() + CALM_S
        while True:
            waiting, now = visitors.count_waiting(), time.monotonic()
            is_calm = not (waiting or visitors.gaps(now - CALM_S) or visitors.count_failed(now - CALM_S))
            if (is_calm and now >= earliest) or now >= began + LIMIT_S:
                return waiting
            time.sleep(0.13)    # not in step with the visitors

    def measure(self, case: Case, visitors: Visitors) -> Cost:
        time.sleep(WARM_UP_S)
        until(lambda: visitors.are_served(0), lambda: "an answer for the visitors")
        server = until(lambda: str(peers.serving(self.lab)), lambda: "an answer")
        prove(not visitors.count_failed(0) and not self.web.count_dead(), "the service fails without a fault")
        began = time.monotonic()
        self.strike(case, server)
        waiting = self.watch(case, visitors, began)
        cost = Cost(sum(visitors.gaps(began)), visitors.count_failed(began) + waiting, self.web.count_dead())
        prove(visitors.process.poll() is None, "the visitors have ended")
        symptoms = {"queue": visitors.longest_queue >= QUEUE, "errors": visitors.count_failed(began),
                    "failed probe": self.exists("client1", "/shared/failed-probe")}
        prove(symptoms[case.symptom], f"the server {case.title}, but there was no {case.symptom}")
        return cost

    def play(self, case: Case) -> Cost:
        for node in NODES:
            self.lab.sh(node, "rm -rf /run/faults; mkdir /run/faults")
        self.start_backend(case)
        self.system.add(case)
        until(lambda: peers.serving(self.lab) in NODES, lambda: "the start of the service")
        visitors = Visitors(self.lab, "visits", peers.ADDRESS, 80)
        cost = self.measure(case, visitors)
        visitors.process.kill()
        visitors.process.wait()
        self.system.remove(case)
        self.web.kill_and_forget()
        self.backend.kill_and_forget()
        return cost
