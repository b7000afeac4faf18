"""Runs users.py, and counts what its users lose."""
import itertools
import pathlib
import subprocess
import threading
import time
from typing import NamedTuple

from clusterlab_lib import Lab
from proving_lab import prove

USUAL_GAP_S = 0.01      # between two answers
LEAST_GAP_S = 0.06      # a shorter one is the noise of the host


class Loss(NamedTuple):
    seconds: float = 0.0
    failed: int = 0
    broken: int = 0
    resets: int = 0
    least_seconds: float = 0.0
    repairs: int = 0        # outages that only a person has ended


def total(losses: list[Loss]) -> Loss:
    return Loss(*map(sum, zip(*losses)))


def ratio(ours: float, theirs: float) -> str:
    return f"{ours / theirs:.2f} x" if theirs else f"{ours:.3g} against 0 for"


class Users:
    def __init__(self, lab: Lab, protocol: str, host: str, port: int) -> None:
        self.times: dict[str, list[float]] = {"asked": [], "ok": [], "failed": [], "broken": []}
        program = pathlib.Path(__file__).with_name("users.py").read_text()
        self.process = lab.popen("client1", "/usr/bin/python3", "-c", program, protocol, host, str(port),
                                 stdout=subprocess.PIPE, text=True)
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        for at, outcome in (line.split() for line in self.process.stdout if line.endswith("\n")):
            self.times[outcome].append(float(at))

    def are_served(self, since: float) -> bool:
        prove(self.process.poll() is None, "the users have ended")
        return max(self.times["ok"][-1:], default=0) > max(since, time.monotonic() - 0.5)

    def loss(self, began: float, ended: float) -> Loss:
        gaps = (b - a for a, b in itertools.pairwise(self.times["ok"]) if began <= b < ended)
        failed, broken = (sum(began <= at < ended for at in self.times[o]) for o in ("failed", "broken"))
        return Loss(sum(gap - USUAL_GAP_S for gap in gaps if gap >= LEAST_GAP_S), failed, broken)
