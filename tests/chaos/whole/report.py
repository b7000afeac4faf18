"""Prints what happens, counts the violations, and keeps the evidence in a folder."""
import collections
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
        self.offsets, self.kept = collections.Counter(), collections.defaultdict(set)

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

    def follow_logs(self, lab, node):
        """Copies the new lines, because the end of a node loses what was not synced.  Reports those that no
        log may have."""
        boot = lab.status(node).pid
        (self.folder / node / "log").mkdir(parents=True, exist_ok=True)
        with contextlib.suppress(OSError):      # the disk has failed, or is being mounted again
            for path in lab.disk_path(node, "/var/log/cluster").glob("*.log"):
                with open(path, "rb") as file:
                    file.seek(self.offsets[boot, path])
                    text = b"".join(line for line in file if line.endswith(b"\n"))
                self.offsets[boot, path] += len(text)
                self._keep_lines(node, path.name, text.decode(errors="replace").splitlines())

    def _keep_lines(self, node, name, lines):
        """After a boot each log is read from its beginning."""
        lines = [line for line in lines if line not in self.kept[node, name]]
        self.kept[node, name].update(lines)
        with open(self.folder / node / "log" / name, "a") as copy:
            copy.writelines(f"{line}\n" for line in lines)
        for line in filter(verdict.NEVER.search, lines):
            self.violation(judge.OTHER, f"{node} {name}: {line}")

    def keep_logs(self, lab):
        lab.release_system_disks()
        for node in services.NODES:
            self.follow_logs(lab, node)
            with contextlib.suppress(OSError, shutil.Error):        # sockets cannot be copied
                shutil.copytree(lab.disk_path(node, "/var/cluster"), self.folder / node / "var")
