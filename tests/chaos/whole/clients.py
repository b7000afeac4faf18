"""Runs the clients, and keeps what they were told."""
import pathlib
import subprocess
import threading
import time

from whole import judge

PROGRAM = (pathlib.Path(__file__).parent / "client_program.py").read_text()


class Client:
    def __init__(self, lab, name):
        self.lab, self.name = lab, name
        self.service, _, self.node = name.partition("@")
        self.process, self.runs = None, 0
        self.experience = judge.Experience(time.time())
        self.acknowledged, self.failed = [], 0          # [(id, when)]

    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def start(self):
        """A writer ends with its node, and needs a new start after the boot."""
        if self.is_running():
            return
        self.runs += 1
        self.experience = judge.Experience(time.time())
        self.process = self.lab.popen(self.node or "client1", "python3", "-SIc", PROGRAM, self.service,
                                      f"{self.name}.{self.runs}", stdin=subprocess.DEVNULL,
                                      stdout=subprocess.PIPE, text=True)
        threading.Thread(target=self._read, args=(self.process.stdout,), daemon=True).start()

    def _read(self, lines):
        with lines:
            for line in lines:
                name, sent, ended, ok = line.split()
                self.experience = self.experience.after(float(sent), float(ended), ok == "1")
                if ok == "1":
                    self.acknowledged.append((name, float(ended)))
                else:
                    self.failed += 1

    def longest_wait(self, since):
        return judge.longest_wait([when for _, when in self.acknowledged], since, time.time())

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.wait()
