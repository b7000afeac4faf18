"""A cgroup for each job.  The job sees it as the root, so its labs are inside: their processor time counts
for the job, and they end with it."""
import os
import pathlib
import re
import select
import sys

NAME = f"parhelion-jobs-{os.getpid()}"
EMPTY_MS = 20000
ENTER = 'echo 0 >"$0/cgroup.procs" && exec unshare --cgroup --mount "$@"'
REMOUNT = 'umount -l "$0" && mount -t cgroup2 cgroup2 "$0" && exec "$@"'


def mount_point():
    mounts = map(str.split, pathlib.Path("/proc/self/mounts").read_text().splitlines())
    found = next((words[1] for words in mounts if words[2] == "cgroup2"), None)
    return pathlib.Path(found or sys.exit("The long suites need cgroup2; mount it at /sys/fs/cgroup."))


class Cgroup:
    def __init__(self, name):
        self.name, self.path = name, mount_point() / NAME / name
        self.path.mkdir(parents=True)

    def command(self, *words):
        return ["sh", "-c", ENTER, self.path, "sh", "-c", REMOUNT, mount_point(), *words]

    def cpu_seconds(self):
        return int(re.search(r"usage_usec (\d+)", (self.path / "cpu.stat").read_text())[1]) / 1e6

    def remove(self):
        """Kills what is left.  The cgroup stays if a process hangs in the kernel."""
        (self.path / "cgroup.kill").write_text("1")
        with open(self.path / "cgroup.events", "rb") as events:
            changes = select.poll()
            changes.register(events, select.POLLPRI)
            while b"populated 1" in os.pread(events.fileno(), 100, 0):
                if not changes.poll(EMPTY_MS):
                    return
        for folder, _, _ in os.walk(self.path, topdown=False):
            os.rmdir(folder)
        if not any(other.is_dir() for other in self.path.parent.iterdir()):
            self.path.parent.rmdir()
