"""Measures how long the processors of this host stand still, for the report of a failed test.

One real-time process on each processor sleeps in short steps, and notes each step that ends late.  Load does
not delay it.  A hypervisor that takes the processor away does, and the daemons of the labs then wait as long.
"""
import os
import select
import subprocess
import sys
import tempfile
import time

STEP_S = 0.02
NOTED_S = 0.03
PRIORITY = 60           # above failfastd
PROCESSORS_MAX = 8
VARIABLE = "PARHELION_STALLS"       # the file with the notes; the workers of pytest inherit it


class Watch:
    def __init__(self):
        self.notes = tempfile.NamedTemporaryFile("a", dir="/dev/shm", prefix="stalls-")
        self.watchers = [
            subprocess.Popen([sys.executable, "-I", "-S", __file__, str(cpu), self.notes.name],
                             stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True)
            for cpu in sorted(os.sched_getaffinity(0))[:PROCESSORS_MAX]]
        self.works = all([watcher.stdout.readline() for watcher in self.watchers])

    def stop(self):
        for watcher in self.watchers:
            watcher.kill()
            watcher.communicate()
        self.notes.close()


def since(notes, began):
    """(end, seconds, processor) of each stall that ended after this time of day."""
    with open(notes) as lines:
        found = [(float(end), float(length), cpu) for end, length, cpu in map(str.split, lines)]
    return [stall for stall in found if stall[0] > began]


def describe(notes, began):
    load = f"The load is {os.getloadavg()[0]:.1f} on {os.cpu_count()} processors."
    if not notes:
        return f"Stalls were not measured, because that needs real-time priority.  {load}"
    found = since(notes, began)
    if not found:
        return f"No processor stood still for {NOTED_S * 1000:.0f} ms.  {load}"
    longest = sorted(sorted(found, key=lambda stall: stall[1])[-5:])
    return "\n".join([f"Stalls of {NOTED_S * 1000:.0f} ms or more: {len(found)}.  {load}"] + [
        f"processor {cpu} stood still for {length * 1000:.0f} ms, until "
        f"{time.strftime('%T', time.localtime(end))}.{int(end % 1 * 1000):03}"
        for end, length, cpu in longest])


def watch(cpu, notes):
    """Ends with its standard input."""
    try:
        os.sched_setaffinity(0, [cpu])
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(PRIORITY))
    except PermissionError:
        return
    with open(notes, "a", buffering=1) as out:
        last = time.monotonic()
        print("ready", flush=True)
        while not select.select([0], [], [], STEP_S)[0]:
            now = time.monotonic()
            if (late := now - last - STEP_S) >= NOTED_S:
                out.write(f"{time.time()} {late} {cpu}\n")
            last = now


if __name__ == "__main__":
    watch(int(sys.argv[1]), sys.argv[2])
