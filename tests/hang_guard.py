"""Ends a test that pytest-timeout cannot end, such as one that waits in the kernel for a FUSE daemon.

conftest.py starts one guard for each process of pytest, and tells it of each test: "SECONDS NAME" on a line.
If the next line is overdue, the guard prints where that process and its descendants wait, and kills them.
"""
import collections
import contextlib
import os
import pathlib
import select
import signal
import sys


def read(path):
    try:
        return pathlib.Path(path).read_text(errors="replace")
    except OSError:
        return ""


def status(folder):
    """State, parent and so on of a process or thread.  Empty: it has ended."""
    return read(folder / "stat").rpartition(") ")[2].split()


def family(pid):
    """The process and its descendants, without the guard."""
    children = collections.defaultdict(list)
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        if fields := status(process):
            children[int(fields[1])].append(int(process.name))
    found = [pid]
    for parent in found:
        found += [child for child in children[parent] if child != os.getpid()]
    return found


def describe(pid):
    lines = [f"{pid} " + read(f"/proc/{pid}/cmdline").replace("\0", " ")[:100]]
    for task in sorted(pathlib.Path(f"/proc/{pid}/task").glob("*")):
        state = "".join(status(task)[:1])
        calls = [line.split()[-1].partition("+")[0] for line in read(task / "stack").splitlines()]
        lines.append(f"    {state} {' '.join(calls[:8])}")
    return "\n".join(lines)


def wait_for_overdue():
    """The name of the overdue test.  None: pytest has ended."""
    seconds, name = None, None
    while select.select([0], [], [], seconds)[0]:
        lines = os.read(0, 65536).decode(errors="replace").splitlines()
        if not lines:
            return None
        limit, _, name = lines[-1].partition(" ")
        seconds = float(limit) or None
    return name


def main():
    pytest = os.getppid()
    name = wait_for_overdue()
    if name is None:
        return
    processes = family(pytest)
    print(f"\nHUNG {name}", *map(describe, processes), sep="\n", file=sys.stderr, flush=True)
    for pid in processes:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)


if __name__ == "__main__":
    main()
