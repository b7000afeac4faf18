"""A plugin of pytest.  The report of a failed test gets the stalls of the host, and the end of what each log
has gained during the test.  The whole logs are kept in $BUILD/failures."""
import contextlib
import os
import re
import shutil
import time

import pytest

from harness import stalls
from harness.places import BUILD

FAILURES = BUILD / "failures"
NODE_LOGS = {"/var/log": ["boot.log", "spawn.log", "pmf-output", "cluster/*.log"],
             "/var/cluster/logs": ["*", "DS/*/*/output.txt"]}
LINES = {"clusterd.log": 30, "corosync.log": 4}
LINES_DEFAULT = 10
LINE_MAX = 300
KEPT_BYTES = 1 << 20


def name_of(log):
    return f"{log.parent.name}/{log.name}" if log.name == "output.txt" else log.name


def files_in(folder, pattern):
    with contextlib.suppress(OSError):      # a system disk that fails
        return sorted(path for path in folder.glob(pattern) if path.is_file())
    return []


def logs_of(lab):
    """{title: path on the host}"""
    return {f"{lab.name} {node} ({lab.status(node).state}) {name_of(path)}": path
            for node in lab.names() for folder, patterns in NODE_LOGS.items() for pattern in patterns
            for path in files_in(lab.disk_path(node, folder), pattern)}


def read_end(path, offset):
    with path.open("rb") as file:
        file.seek(max(offset, path.stat().st_size - KEPT_BYTES))
        return file.read().decode(errors="replace")


class Evidence:
    def __init__(self):
        self.labs = {}      # by name: those that this process has started
        self.begin()

    def running_labs(self):
        return [lab for lab in self.labs.values() if (lab.run / "lab.json").exists()]

    def begin(self):
        self.began, self.offsets = time.time(), {}
        self.logs = {}      # title: (the log, its lines since the test began)
        for lab in self.running_labs():
            for path in logs_of(lab).values():
                with contextlib.suppress(OSError):
                    self.offsets[path] = path.stat().st_size

    def collect(self, paths):
        for title, path in paths.items():
            with contextlib.suppress(OSError):
                self.logs[title] = read_end(path, 0), read_end(path, self.offsets.get(path, 0)).splitlines()

    def lab_begins(self, lab):
        self.labs[lab.name] = lab

    def lab_ends(self, lab):
        """A fixture that fails removes its lab before the report is made."""
        if self.labs.pop(lab.name, None) and (lab.run / "lab.json").exists():
            self.collect(logs_of(lab))

    def keep(self, test):
        folder = FAILURES / re.sub(r"[^\w.-]+", "-", test)[-150:]
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        for title, (whole, _) in self.logs.items():
            (folder / re.sub(r"[^\w.-]+", "-", title)).write_text(whole)
        return folder

    def excerpts(self):
        for title, (_, lines) in self.logs.items():
            if lines:
                yield f"--- {title}"
                yield from (line[:LINE_MAX] for line in lines[-LINES.get(title.split()[-1], LINES_DEFAULT):])

    def pytest_sessionstart(self, session):
        if stalls.VARIABLE not in os.environ:
            watch = stalls.Watch()
            session.config.add_cleanup(watch.stop)
            os.environ[stalls.VARIABLE] = watch.notes.name if watch.works else ""

    def pytest_runtest_logstart(self):
        self.begin()

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_makereport(self, item):
        report = (yield).get_result()
        if not report.failed:
            return
        for lab in self.running_labs():
            lab.release_system_disks()
            self.collect(logs_of(lab))
        if folder := (item.funcargs or {}).get("tmp_path"):       # daemons without a lab
            self.collect({name: folder / name for name in os.listdir(folder) if name.endswith("log")
                          and (folder / name).is_file()})
        if self.logs:
            report.sections.append((f"logs, whole in {self.keep(item.nodeid)}", "\n".join(self.excerpts())))
        report.sections.append(("the host", stalls.describe(os.environ[stalls.VARIABLE], self.began)))
