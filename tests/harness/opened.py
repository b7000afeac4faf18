"""Notes which files and directories each job opens.

The kernel reports each open in the watched folders (fanotify), also from inside a simulated machine.  It
holds the caller until the watcher has read its cgroup, so even the shortest process is attributed to its job.
"""
import contextlib
import ctypes
import json
import os
import re
import select
import struct
import subprocess
import sys

FAN_CLASS_CONTENT, FAN_UNLIMITED_QUEUE, FAN_MARK_ADD, FAN_ALLOW, AT_FDCWD = 0x4, 0x10, 0x1, 0x1, -100
FAN_OPEN_PERM, FAN_EVENT_ON_CHILD, FAN_ONDIR = 0x10000, 0x8000000, 0x40000000
EVENT = struct.Struct("16xii")      # of struct fanotify_event_metadata: fd, pid
PRIORITY = 1                        # real-time, because the jobs wait for the watcher


def inode_of(file):
    """A file has other paths in a simulated machine, but the same inode."""
    status = os.stat(file)
    return status.st_dev, status.st_ino


class Watch:
    def __init__(self, cgroup_name):
        """Each job has a cgroup below the one with this name."""
        self.paths = {}     # by inode
        self.watcher = subprocess.Popen([sys.executable, "-I", "-S", __file__, cgroup_name], text=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True)

    def ask(self, verb, operand):
        with contextlib.suppress(BrokenPipeError):
            print(json.dumps([verb, operand]), file=self.watcher.stdin, flush=True)
        return json.loads(self.watcher.stdout.readline() or sys.exit("The watcher of the files has ended."))

    def add(self, folders):
        """Watches these folders and the files that they have now."""
        for folder in folders:
            for path in folder, *folder.iterdir():
                if not path.is_symlink():
                    self.paths[inode_of(path)] = path
        self.ask("add", list(map(str, folders)))

    def take(self, job):
        """What the processes in the cgroup of this name have opened.  None stands for newer files."""
        return {self.paths.get(tuple(inode)) for inode in self.ask("take", job)}

    def close(self):
        self.watcher.communicate()


def call(function, *arguments):
    result = getattr(ctypes.CDLL(None, use_errno=True), function)(*arguments)
    if result < 0:
        sys.exit(f"{function}: {os.strerror(ctypes.get_errno())}; the long suites need root, and a kernel "
                 "with CONFIG_FANOTIFY_ACCESS_PERMISSIONS.")
    return result


def note_events(events, job_pattern, opened):
    for file, pid in EVENT.iter_unpack(os.read(events, EVENT.size * 64)):
        with contextlib.suppress(OSError), open(f"/proc/{pid}/cgroup", "rb", buffering=0) as cgroups:
            if job := job_pattern.search(cgroups.read()):
                opened.setdefault(job[1].decode(), set()).add(inode_of(file))
        with contextlib.suppress(FileNotFoundError):        # the caller was killed meanwhile
            os.write(events, struct.pack("iI", file, FAN_ALLOW))
        os.close(file)


def watch(cgroup_name):
    """Ends with its standard input.  It must open no watched file, because it would wait for itself."""
    events = call("fanotify_init", FAN_CLASS_CONTENT | FAN_UNLIMITED_QUEUE, os.O_RDONLY | os.O_NONBLOCK)
    os.set_blocking(events, False)
    with contextlib.suppress(PermissionError):
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(PRIORITY))
    job_pattern, opened = re.compile(rf"/{cgroup_name}/([^/\n]+)".encode()), {}
    mask = ctypes.c_uint64(FAN_OPEN_PERM | FAN_EVENT_ON_CHILD | FAN_ONDIR)
    while True:
        ready = select.select([events, sys.stdin], [], [])[0]
        with contextlib.suppress(BlockingIOError):
            note_events(events, job_pattern, opened)
        if sys.stdin in ready:
            verb, operand = json.loads(sys.stdin.readline() or sys.exit())
            if verb == "add":
                for folder in operand:
                    call("fanotify_mark", events, FAN_MARK_ADD, mask, AT_FDCWD, os.fsencode(folder))
            print(json.dumps(list(opened.pop(operand, ())) if verb == "take" else []), flush=True)


if __name__ == "__main__":
    watch(sys.argv[1])
