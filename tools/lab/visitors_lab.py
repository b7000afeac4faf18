"""Runs visitors.py on the client of a lab."""
import pathlib
import subprocess
import threading
import time
from typing import NamedTuple

from clusterlab_lib import Lab
from database_lab import until


class Visit(NamedTuple):
    began: float
    connected: float
    ended: float
    outcome: str


class Visitors:
    """As a context, it waits for an answer before the block and after it, and then for all open requests."""

    def __init__(self, lab: Lab, protocol: str, host: str, port: int, interval_s: float,
                 request: str) -> None:
        self.visits: list[Visit] = []
        program = pathlib.Path(__file__).with_name("visitors.py").read_text()
        self.process = lab.popen("client1", "/usr/bin/python3", "-c", program, protocol, host, str(port),
                                 str(interval_s), request, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                 text=True)
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self) -> None:
        for words in (line.split(maxsplit=3) for line in self.process.stdout):
            self.visits.append(Visit(float(words[0]), float(words[1]), float(words[2]), words[3].strip()))

    def await_answer(self) -> None:
        since = time.monotonic()
        until(lambda: any(v.began > since and v.outcome == "ok" for v in self.visits),
              lambda: f"an answer; the last visit: {self.visits[-1:]}")

    def stop(self) -> None:
        self.process.stdin.close()
        self.process.wait()
        self.reader.join()

    def __enter__(self) -> "Visitors":
        self.await_answer()
        return self

    def __exit__(self, error: object, *_: object) -> None:
        try:
            if not error:
                self.await_answer()
        finally:
            self.stop()

    @property
    def failures(self) -> list[Visit]:
        return [visit for visit in self.visits if visit.outcome != "ok"]
