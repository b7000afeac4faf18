#!/usr/bin/python3
"""How fast the cluster file system is on a node that does not have the disk, relative to GlusterFS with two copies, and to the disk itself.

    cfs.py BUILD [ROUNDS]

Everything runs on this machine, in namespaces of its own, on ext4 in memory.  Prints medians of ROUNDS (default 3), all in one run.
"""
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


# name: (work, runs before the measurement to fill the caches)
WORK = {"create and write 4 KiB": (create, None), "write 4 KiB, fsync": (sync, None), "write 125 MiB in pieces of 128 KiB": (write, None),
        "stat of 1000 new files": (stat_all, None), "stat of one cached file": (stat_one, stat_one),
        "stat of 1000 cached files": (stat_all_often, stat_all_often)}


def measure(path):
    speed = {}
    for name, (work, warm_up) in WORK.items():
        if warm_up:
            warm_up(path)
        began = time.monotonic()
        speed[name] = work(path) / (time.monotonic() - began)
    sh(f"rm -rf {path}/file* {path}/big {path}/log")
    return speed


# ---- the file systems ----

def ext4(name):
    sh(f"mkdir -p {FOLDER}/{name}; truncate -s 400M {FOLDER}/{name}.img; mkfs.ext4 -q {FOLDER}/{name}.img; mount -o loop {FOLDER}/{name}.img {FOLDER}/{name}")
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
        places = {"disk": ext4("disk"), "cluster file system": str(ours.path(2))}
        if shutil.which("glusterd"):
            places["GlusterFS"] = gluster()
        else:
            print("Install the package glusterfs-server to compare with it.")
        found = {place: [] for place in places}
        for _ in range(rounds):
            for place, path in places.items():
                found[place].append(measure(path))
    finally:
        ours.stop()
        subprocess.run(["sh", "-c", f"umount {FOLDER}/gluster; umount {FOLDER}/*; rm -rf --one-file-system {FOLDER}"], check=False, capture_output=True)
    median = {place: {work: statistics.median(r[work] for r in runs) for work in WORK} for place, runs in found.items()}
    print(f"{'the cluster file system is ... times as fast as':48}" + "".join(f"{p:>14}" for p in places if p != "cluster file system"))
    for work in WORK:
        ratios = [median["cluster file system"][work] / median[p][work] for p in places if p != "cluster file system"]
        print(f"  {work:46}" + "".join(f"{r:14.2f}" for r in ratios))


if __name__ == "__main__":
    if os.environ.get("BENCH_CFS_INSIDE"):
        main()
    else:           # all daemons, mounts and addresses end with the namespaces
        sys.exit(subprocess.run(["unshare", "-mnpf", "--mount-proc", sys.executable] + sys.argv, env=dict(os.environ, BENCH_CFS_INSIDE="1")).returncode)
