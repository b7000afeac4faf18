"""Does each node know what the clients have lost?"""
import collections
import itertools
import pathlib
import subprocess
import threading
import time

import availability_lab
import verdict
from clusterlab_lib import Lab

from whole import judge, services
from whole.report import Report

PROGRAM = (pathlib.Path(__file__).parent / "visitor_program.py").read_text()
TARGETS = {"shop": f"{services.SHOP_ADDRESS}:{services.SHOP_PORT}", "ocf-rg": "10.88.0.204:8080",
           "box": "10.88.0.203:80"}
INTERVAL_S = 0.2


class Visitors:
    """The other clients wait for each answer, so they cannot tell when an interruption has ended."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.began = lab, time.time()
        self.answers: dict[str, list[float]] = collections.defaultdict(lambda: [self.began])
        self.failures: dict[str, list[float]] = collections.defaultdict(list)       # when they were sent
        self.process = lab.popen("client1", "python3", "-SIc", PROGRAM, str(INTERVAL_S),
                                 *(f"{name}={address}" for name, address in TARGETS.items()),
                                 stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        for name, sent, ended, answered in (line.split() for line in self.process.stdout if line[-1] == "\n"):
            if answered == "1":
                self.answers[name].append(float(ended))
            if answered != "1" or float(ended) - float(sent) > judge.PATIENCE_S:
                self.failures[name].append(float(sent))

    def gaps(self, name: str) -> list[tuple[float, float]]:
        """The times between two answers in which a request has failed.  On a busy host many are only slow."""
        return [(a + INTERVAL_S / 2, b - INTERVAL_S / 2)
                for a, b in itertools.pairwise([*self.answers[name], time.time()])
                if b - a > INTERVAL_S and any(a < sent < b for sent in self.failures[name])]

    def check(self, report: Report) -> None:
        report.fault = "the end"
        for name in TARGETS:
            gaps = self.gaps(name)
            result = availability_lab.compare(self.lab, list(services.NODES), name, self.began,
                                              sum(b - a for a, b in gaps))
            report.say(str(result))
            if len(set(result.recorded_s.values())) > 1:
                report.violation(judge.WRONG_RECORD, str(result))
            if not result.agrees():
                report.violation(judge.WRONG_RECORD, f"{name}: the record differs from the clients")
                record = availability_lab.recorded(self.lab, "node1", self.began).get(name, [])
                for begin, end, who in sorted([(*gap, "clients") for gap in gaps]
                                              + [(*gap, "record") for gap in record]):
                    report.say(f"  from {verdict.clock(begin)}: {end - begin:.2f} s by the {who}")

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
