"""Prints what happens, counts the violations, and keeps the evidence in a folder."""
import contextlib
import json
import shutil
import threading
import time

import verdict
from whole import judge, services


class Report:
    def __init__(self, folder):
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
        self.folder, self.tally, self.violations = folder, judge.Tally(), []
        self.fault, self.lock = "set-up", threading.RLock()

    def say(self, text):
        line = f"{verdict.clock(time.time())} {text}"
        with self.lock, open(self.folder / "transcript", "a") as file:
            print(line, flush=True)
            print(line, file=file)

    def violation(self, count, text, evidence=None, number=1):
        with self.lock:
            self.tally.add(count, number)
            self.violations.append(f"{verdict.clock(time.time())} [{self.fault}] {count}: {text}")
            self.say(f"VIOLATION {len(self.violations)}: {count}: {text}")
            if evidence:
                (self.folder / f"violation-{len(self.violations)}.json").write_text(json.dumps(evidence))

    def keep_logs(self, lab):
        """Also reports the lines that no log may have."""
        lab.release_system_disks()
        for node in services.NODES:
            for name, inside in (("log", "/var/log/cluster"), ("var", "/var/cluster")):
                with contextlib.suppress(OSError, shutil.Error):        # sockets cannot be copied
                    shutil.copytree(lab.disk_path(node, inside), self.folder / node / name)
            for path in (self.folder / node / "log").glob("*.log"):
                for line in filter(verdict.NEVER.search, path.read_text(errors="replace").splitlines()):
                    self.violation(judge.OTHER, f"{node} {path.name}: {line}")
