"""Does each node know what the clients have lost?"""
import bisect
import collections
import itertools
import pathlib
import re
import subprocess
import threading
import time
from typing import Iterable, NamedTuple

import availability_lab
import verdict

from whole import judge, services
from whole.scene import Scene

PROGRAM = (pathlib.Path(__file__).parent / "visitor_program.py").read_text()
# Address, port, and the seconds between two requests.  More visitors would fill the queue of a busy shop.
TARGETS = {"shop": f"{services.SHOP_ADDRESS}:{services.SHOP_PORT}:0.2", "ocf-rg": "10.88.0.204:8080:0.05",
           "box": "10.88.0.203:80:0.05"}
PROMPT_S = 0.1          # a server that is well has answered by then
LATE_S = 0.5            # a shorter gap is a late answer: no node of this lab notices so short a pause
SLOW_S = 0.5            # in an overload, the shop works so long on each request; see shop_program.py
SIGN_S = 2              # the three nodes take turns, and each writes a sign of life every 5 s
LOSES_ALL_DISKS = re.compile(" system-(fail|read-only)-all-")

Span = tuple[float, float]


class Answer(NamedTuple):
    at: float
    work_s: float = 0.0     # for so long before it, the server has served this client


def gaps(asked: list[float], answers: list[Answer]) -> list[Span]:
    """The times in which a request was not answered, and no other client was served either."""
    found = []
    for last, answer in itertools.pairwise(answers):
        i = bisect.bisect(asked, last.at)
        if i < len(asked) and answer.at - answer.work_s - asked[i] > PROMPT_S:
            found.append((asked[i], answer.at - answer.work_s))
    return found


def until_silence(span: Span, lost: list[Span]) -> Span:
    """The lab needs up to a second for a reset, and the node serves meanwhile."""
    began, reset = span
    return began, max(reset, next((a for a, b in lost if b > reset), reset))


def without(spans: list[Span], others: list[Span]) -> list[Span]:
    for c, d in others:
        spans = [(begin, end) for a, b in spans for begin, end in ((a, min(b, c)), (max(a, d), b))
                 if begin < end]
    return spans


def total_s(spans: Iterable[Span]) -> float:
    return sum(b - a for a, b in spans)


def lead(interruption: Span, lost: list[Span]) -> Span:
    """The first part of a recorded interruption, in which clients were still served.  The record begins at
    the last good probe, so this part lasts at most one probe interval."""
    a, b = interruption
    shared = [(max(a, c), min(b, d)) for c, d in lost if c < b and d > a]
    felt_at, _ = max(shared, key=lambda span: span[1] - span[0], default=(a, a))
    return a, min(felt_at, a + services.PROBE_INTERVAL_S)


def errors_s(lost: list[Span], record: list[Span]) -> tuple[float, float]:
    """The time that the record lacks, and the time that it has in excess.  A sum would let them cancel."""
    lacking = without([(a, b) for a, b in lost if b - a >= LATE_S], record)
    excess = without(record, lost + [lead(interruption, lost) for interruption in record])
    return total_s(lacking), total_s(excess)


def unwritten(faults: dict[str, Span], history: list[verdict.Event]) -> list[Span]:
    """If all system disks have failed, the test resets all nodes.  Each disk then is as after a power cut at
    the time of its failure, so no record can know what has happened between the two."""
    found = []
    for fault, (began, ended) in faults.items():
        resets = [event.at for event in history if event.kind == "crash" and began <= event.at <= ended]
        if resets and LOSES_ALL_DISKS.search(fault):
            found.append((began - SIGN_S, max(resets)))
    return found


class Visitors:
    """The other clients wait for each answer, so they cannot tell when an interruption has ended."""

    def __init__(self, scene: Scene) -> None:
        self.scene, self.lab, self.report = scene, scene.lab, scene.report
        self.asked: dict[str, list[float]] = collections.defaultdict(list)
        self.answers: dict[str, list[Answer]] = collections.defaultdict(list)
        self.faults: dict[str, Span] = {}       # each with its recovery
        self.process = self.lab.popen("client1", "python3", "-SIc", PROGRAM,
                                      *(f"{name}:{target}" for name, target in TARGETS.items()),
                                      stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
        threading.Thread(target=self.read, daemon=True).start()
        self.await_answers()
        self.began = time.time()

    def read(self) -> None:
        with open(self.report.folder / "visits", "w", encoding="utf-8") as copy:
            for line in self.process.stdout:
                copy.write(line)
                if line.endswith("\n"):
                    name, at, event = line.split()
                    self.note(name, float(at), event)

    def note(self, name: str, at: float, event: str) -> None:
        fault = self.report.fault
        self.faults[fault] = (self.faults.get(fault, [at])[0], at)
        if event == "asked":
            self.asked[name].append(at)
        else:
            is_slow = name == "shop" and fault.endswith(" overload")
            self.answers[name].append(Answer(at, SLOW_S if is_slow else 0))

    def await_answers(self) -> None:
        since = time.time()
        self.scene.wait(lambda: [f"{name} does not answer its visitors" for name in TARGETS
                                 if not self.answers[name] or self.answers[name][-1].at < since])

    def check(self) -> None:
        self.report.fault = "the end"
        self.await_answers()
        left_out = unwritten(dict(self.faults), self.scene.history)
        for begin, end in left_out:
            self.report.say(f"not compared: {end - begin:.2f} s from {verdict.clock(begin)}, "
                            "without a system disk until all nodes were reset")
        for name in TARGETS:
            self.compare(name, left_out)

    def compare(self, name: str, without_disks: list[Span]) -> None:
        lost = gaps(self.asked[name], self.answers[name])
        left_out = [until_silence(span, lost) for span in without_disks]
        lost = without(lost, left_out)
        result = availability_lab.compare(self.lab, list(services.NODES), name, self.began, total_s(lost))
        if len(set(result.recorded_s.values())) > 1:
            self.report.violation(judge.WRONG_RECORD, str(result))
        record = without(availability_lab.recorded(self.lab, "node1", self.began).get(name, []), left_out)
        lacking_s, excess_s = errors_s(lost, record)
        self.report.say(f"{name}: its clients lost {total_s(lost):.2f} s, and the record has "
                        f"{total_s(record):.2f} s; it lacks {lacking_s:.2f} s, "
                        f"and has {excess_s:.2f} s in excess")
        if max(lacking_s, excess_s) > result.allowed_s():
            self.report.violation(judge.WRONG_RECORD, f"{name}: the record differs from the clients")
            for begin, end, who in sorted([(*gap, "clients") for gap in lost]
                                          + [(*gap, "record") for gap in record]):
                self.report.say(f"  from {verdict.clock(begin)}: {end - begin:.2f} s by the {who}")

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
