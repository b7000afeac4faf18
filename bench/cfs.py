#!/usr/bin/python3
"""How fast the cluster file system is on a node that does not have the disk, relative to GlusterFS with two copies, and to the disk itself.

    cfs.py BUILD [ROUNDS]

Everything runs on this machine, in namespaces of its own, on ext4 in memory.  Prints the median ratios of ROUNDS (default 3).
"""
import collections
import os
import shutil
import statistics
import subprocess
import sys
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "tests", "cluster"))

from cfs_tools import FileSystem

FOLDER = f"/dev/shm/bench-cfs.{os.getpid()}"
OURS = "cluster file system"
PAGE = b"x" * 4096
BRICKS = ("10.77.0.1", "10.77.0.2")


def sh(command):
    subprocess.run(["sh", "-ec", command], check=True, stdout=subprocess.DEVNULL)


# ---- what is measured: operations a second ----

def create(path, n=1000):
    for i in range(n):
        with open(f"{path}/file{i}", "wb", buffering=0) as f:
            f.write(PAGE)
    return n


def sync(path, n=300):
    with open(f"{path}/log", "wb", buffering=0) as f:
        for _ in range(n):
            f.write(PAGE)
            os.fsync(f.fileno())
    return n


def write(path, n=1000):
    with open(f"{path}/big", "wb", buffering=0) as f:
        for _ in range(n):
            f.write(PAGE * 32)
        os.fsync(f.fileno())
    return n


def stat_one(path, n=100000):
    for _ in range(n):
        os.stat(f"{path}/file1")
    return n


def stat_all(path, n=1000):
    for i in range(n):
        os.stat(f"{path}/file{i % 1000}")
    return n


def stat_all_often(path):
    return stat_all(path, 300000)


# name: (work, runs before the measurement to fill the caches, measurements in a round)
WORK = {"create and write 4 KiB": (create, None, 1), "write 4 KiB, fsync": (sync, None, 9), "write 125 MiB in pieces of 128 KiB": (write, None, 5),
        "stat of 1000 new files": (stat_all, None, 1), "stat of one cached file": (stat_one, stat_one, 3),
        "stat of 1000 cached files": (stat_all_often, stat_all_often, 3)}


def measure(places, ratios):
    """One round.  The speed of a machine drifts, so all places do the same work directly after each other."""
    for name, (work, warm_up, repeats) in WORK.items():
        for _ in range(repeats):
            speed = {}
            for place, path in places.items():
                if warm_up:
                    warm_up(path)
                began = time.monotonic()
                speed[place] = work(path) / (time.monotonic() - began)
                sh(f"rm -f {path}/big {path}/log")
            for place in places:
                ratios[name, place].append(speed[OURS] / speed[place])
    for path in places.values():
        sh(f"rm -f {path}/file*")


# ---- the file systems ----

def ext4(name):
    sh(f"mkdir -p {FOLDER}/{name}; truncate -s 400M {FOLDER}/{name}.img; mkfs.ext4 -q -b 4096 {FOLDER}/{name}.img")
    sh(f"mount -o loop {FOLDER}/{name}.img {FOLDER}/{name}")
    return f"{FOLDER}/{name}"


def gluster():
    bricks = [f"{address}:{ext4(address)}/brick" for address in BRICKS]
    sh("ip link set lo up;" + "".join(f"ip addr add {a}/32 dev lo;" for a in BRICKS))
    sh("for d in /var/lib/glusterd /var/log/glusterfs /run; do mount -t tmpfs x $d; done; mkdir /run/gluster; glusterd")
    sh("i=0; until gluster --mode=script pool list 2>/dev/null; do i=$((i + 1)); [ $i -lt 300 ]; sleep 0.1; done")
    sh(f"gluster --mode=script volume create v replica 2 {' '.join(bricks)} force; gluster --mode=script volume start v")
    sh(f"mkdir {FOLDER}/gluster; mount -t glusterfs {BRICKS[0]}:/v {FOLDER}/gluster")
    return f"{FOLDER}/gluster"


def main():
    build, rounds = sys.argv[1], int(sys.argv[2]) if len(sys.argv) > 2 else 3
    sh("ip link set lo up")
    ours = FileSystem(build)
    try:
        ours.start()
        places = {"disk": ext4("disk"), OURS: str(ours.path(2))}
        if shutil.which("glusterd"):
            places["GlusterFS"] = gluster()
        else:
            print("Install the package glusterfs-server to compare with it.")
        ratios = collections.defaultdict(list)
        for _ in range(rounds):
            measure(places, ratios)
    finally:
        ours.stop()
        subprocess.run(["sh", "-c", f"umount {FOLDER}/gluster; umount {FOLDER}/*; rm -rf --one-file-system {FOLDER}"], check=False, capture_output=True)
    others = [place for place in places if place != OURS]
    print(f"{'the cluster file system is ... times as fast as':48}" + "".join(f"{place:>14}" for place in others))
    for work in WORK:
        print(f"  {work:46}" + "".join(f"{statistics.median(ratios[work, place]):14.2f}" for place in others))


if __name__ == "__main__":
    if os.environ.get("BENCH_CFS_INSIDE"):
        main()
    else:           # all daemons, mounts and addresses end with the namespaces
        sys.exit(subprocess.run(["unshare", "-mnpf", "--mount-proc", sys.executable] + sys.argv, env=dict(os.environ, BENCH_CFS_INSIDE="1")).returncode)
