#!/usr/bin/python3
"""Where the time goes when tar makes a small file on the cluster file system.

    cfs_profile.py BUILD

Makes the calls of tar, and prints the time of each, relative to the time of a whole file on ext4.
The figures are medians of five rounds.
The last two rows are the cost of one request that does no work.
"""
import collections
import os
import statistics
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any, TypeVar

import cfs

FILES, ROUNDS = 500, 5
DATA = b"x" * 8192
Result = TypeVar("Result")


def measure(directory: str) -> dict[str, float]:
    spent: dict[str, float] = collections.defaultdict(float)

    def timed(name: str, call: Callable[..., Result], *arguments: Any) -> Result:
        began = time.perf_counter()
        result = call(*arguments)
        spent[name] += time.perf_counter() - began
        return result

    os.mkdir(directory)
    for n in range(FILES):
        fd = timed("create", os.open, f"{directory}/{n}", os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        timed("write", os.write, fd, DATA)
        timed("set the times", os.utime, fd, (1, 1))
        timed("set the owner", os.fchown, fd, 0, 0)
        timed("set the mode", os.fchmod, fd, 0o644)
        timed("close", os.close, fd)
    spent["the whole file"] = sum(spent[name] for name in list(spent)[:6])
    fd = os.open(directory, os.O_RDONLY)
    for _ in range(FILES):
        timed("a request that cfsd answers", os.fsync, fd)
    for _ in range(FILES):
        timed("a request that the server answers", os.fstatvfs, fd)
    os.close(fd)
    return spent


def main() -> None:
    ours = cfs.FileSystem(sys.argv[1])  # type: ignore[attr-defined]
    try:
        ours.start()
        plain = cfs.ext4("disk")
        if not os.path.ismount(ours.path(2)):
            sys.exit("cfs_profile.py: the cluster file system is not mounted")
        rounds = [(measure(f"{plain}/{n}"), measure(f"{ours.path(2)}/{n}")) for n in range(ROUNDS)]
    finally:
        ours.stop()
        subprocess.run(["sh", "-c", f"umount {cfs.FOLDER}/disk; rm -rf --one-file-system {cfs.FOLDER}"],
                       check=False)
    for name in rounds[0][1]:
        ratio = statistics.median(cluster[name] / disk["the whole file"] for disk, cluster in rounds)
        print(f"{name:36}{ratio:6.1f}")


if __name__ == "__main__":
    main()
