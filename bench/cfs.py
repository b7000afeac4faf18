#!/usr/bin/python3
"""How fast the cluster file system is on a node that does not have the disk, relative to GlusterFS with two copies, and to the disk itself.

    cfs.py BUILD [ROUNDS] [--rows WORD,...] [--no-gluster]

Everything runs on this machine, in namespaces of its own, on ext4 in memory.  Prints the median ratios of ROUNDS (default 3).
--rows measures only the rows whose names have one of the words: --rows unpack,warm.
"""
import argparse
import collections
import os
import random
import shutil
import statistics
import subprocess
import sys
import time
from collections.abc import Callable
from typing import NamedTuple

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "tests", "cluster"))

from cfs_tools import FileSystem

FOLDER = f"/dev/shm/bench-cfs.{os.getpid()}"
SOURCE = f"{FOLDER}/source"
GIT = ("env GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1 git -c user.name=bench -c user.email=bench@localhost "
       "-c gc.auto=0")
OURS = "cluster file system"
PAGE = b"x" * 4096
BRICKS = ("10.77.0.1", "10.77.0.2")


def sh(command):
    subprocess.run(["sh", "-ec", command], check=True, stdout=subprocess.DEVNULL)


# ---- the source tree ----

def generate_tree() -> None:
    sizes = random.Random(1)
    for i in range(1500):
        directory = f"{SOURCE}/part{i % 10}/module{i // 10 % 10}"
        os.makedirs(directory, exist_ok=True)
        with open(f"{directory}/file{i}.c", "w") as f:
            f.write(f"int line_of_{i};\n" * sizes.randrange(10, 600))


def pack_source() -> None:
    """Makes SOURCE.tar and SOURCE/.git: of this project if it is a repository, else of generated files."""
    os.makedirs(SOURCE)
    project = os.path.dirname(HERE)
    if os.path.exists(f"{project}/.git"):
        subprocess.run(["git", "-c", f"safe.directory={project}", "archive", "-o", f"{SOURCE}.tar", "HEAD"],
                       cwd=project, check=True)
        sh(f"tar xf {SOURCE}.tar -C {SOURCE}")
    else:
        generate_tree()
        sh(f"tar cf {SOURCE}.tar --mtime=2020-01-01 -C {SOURCE} .")
    sh(f"cd {SOURCE}; {GIT} init -q --template=; {GIT} add -f .; {GIT} commit -qm tree; {GIT} gc -q")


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


def unpack(path: str) -> int:
    sh(f"mkdir {path}/tree; tar xf {SOURCE}.tar -C {path}/tree")
    return 1


def git_status(path: str, n: int = 5) -> int:
    sh(f"cd {path}/tree;" + f"{GIT} status --porcelain;" * n)
    return n


def list_tree(path: str, n: int = 3) -> int:
    sh(f"cd {path}/tree;" + "ls -lR;" * n)
    return n


def need_files(path: str) -> None:
    if not os.path.exists(f"{path}/file0"):
        create(path)


def need_repository(path: str) -> None:
    if not os.path.exists(f"{path}/tree"):
        unpack(path)
    if not os.path.exists(f"{path}/tree/.git"):
        sh(f"cp -r {SOURCE}/.git {path}/tree; cd {path}/tree; {GIT} update-index --refresh")


class Row(NamedTuple):
    work: Callable[[str], int]
    repeats: int = 1                                    # measurements in a round
    prepare: Callable[[str], None] | None = None
    warm: bool = False                                  # the work runs once before, to fill the caches


ROWS = {
    "create and write 4 KiB": Row(create),
    "write 4 KiB, fsync": Row(sync, 9),
    "write 125 MiB in pieces of 128 KiB": Row(write, 5),
    "stat of 1000 new files": Row(stat_all, 1, need_files),
    "stat of one cached file": Row(stat_one, 3, need_files, warm=True),
    "stat of 1000 cached files": Row(stat_all_often, 3, need_files, warm=True),
    "unpack a source tree": Row(unpack),
    "warm git status": Row(git_status, 1, need_repository, warm=True),
    "warm ls -lR": Row(list_tree, 1, need_repository, warm=True),
}


def measure(rows, places, ratios):
    """One round.  The speed of a machine drifts, so all places do the same work directly after each other."""
    for name, row in rows.items():
        for _ in range(row.repeats):
            speed = {}
            for place, path in places.items():
                if row.prepare:
                    row.prepare(path)
                if row.warm:
                    row.work(path)
                began = time.monotonic()
                speed[place] = row.work(path) / (time.monotonic() - began)
                sh(f"rm -f {path}/big {path}/log")
            for place in places:
                ratios[name, place].append(speed[OURS] / speed[place])
    for path in places.values():
        sh(f"rm -rf {path}/file* {path}/tree")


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


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build")
    parser.add_argument("rounds", nargs="?", type=int, default=3)
    parser.add_argument("--rows", default="")
    parser.add_argument("--no-gluster", action="store_true")
    args = parser.parse_intermixed_args()
    words = args.rows.split(",")
    for word in words:
        if not any(word in name for name in ROWS):
            parser.error(f'no row has "{word}" in its name; the rows are: {"; ".join(ROWS)}')
    args.rows = {name: row for name, row in ROWS.items() if any(word in name for word in words)}
    return args


def report(rows: dict[str, Row], others: list[str], ratios: dict[tuple[str, str], list[float]]) -> None:
    print(f"{'the cluster file system is ... times as fast as':48}" + "".join(f"{place:>14}" for place in others)
          + f"{'its time / disk':>20}")
    for name in rows:
        median = {place: statistics.median(ratios[name, place]) for place in others}
        print(f"  {name:46}" + "".join(f"{median[place]:14.2f}" for place in others) + f"{1 / median['disk']:20.1f}")


def main():
    args = arguments()
    sh("ip link set lo up")
    ours = FileSystem(args.build)
    try:
        ours.start()
        places = {"disk": ext4("disk"), OURS: str(ours.path(2))}
        pack_source()
        if not args.no_gluster and shutil.which("glusterd"):
            places["GlusterFS"] = gluster()
        elif not args.no_gluster:
            print("Install the package glusterfs-server to compare with it.")
        for place, path in places.items():
            if not os.path.ismount(path):
                sys.exit(f"cfs.py: {place} is not mounted at {path}")
        ratios = collections.defaultdict(list)
        for _ in range(args.rounds):
            measure(args.rows, places, ratios)
    finally:
        ours.stop()
        subprocess.run(["sh", "-c", f"umount {FOLDER}/gluster; umount {FOLDER}/*; rm -rf --one-file-system {FOLDER}"], check=False, capture_output=True)
    report(args.rows, [place for place in places if place != OURS], ratios)


if __name__ == "__main__":
    if os.environ.get("BENCH_CFS_INSIDE"):
        main()
    else:           # all daemons, mounts and addresses end with the namespaces
        sys.exit(subprocess.run(["unshare", "-mnpf", "--mount-proc", sys.executable] + sys.argv, env=dict(os.environ, BENCH_CFS_INSIDE="1")).returncode)
