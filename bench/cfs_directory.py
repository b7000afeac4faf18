#!/usr/bin/python3
"""How long programs wait when two nodes change one directory of a cluster file system.

    cfs_directory.py BUILD [ROUNDS]

Two cfsd and a server run on this machine.  Each round has a new directory, with a name that the kernels keep.
Prints the longest call of a round: the median and the maximum of ROUNDS rounds (default 10).
"""
import os
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests/cluster"))

from cfs_tools import FileSystem  # type: ignore[import]  # noqa: E402

WRITE_S = 0.2
# the node of each writer; seconds after which those of node 2 begin
CASES = [([1, 2], 0.0), ([1, 1, 1, 1, 2], 1.5), ([1, 2] * 4, 0.0)]


def make_directory(folder: Path, name: str) -> None:
    (folder / name).mkdir()


def replace_file(folder: Path, name: str) -> None:
    (folder / name).touch()
    os.rename(folder / name, folder / "file")


def longest_call_ms(change: Callable[[Path, str], None], folder: Path, writer: int, begin: float,
                    end: float) -> float:
    time.sleep(max(begin - time.monotonic(), 0))
    pauses: list[float] = []
    while (began := time.monotonic()) < end or not pauses:
        (folder / "file").stat()
        change(folder, f"{writer}.{len(pauses)}")
        pauses.append(time.monotonic() - began)
    return max(pauses) * 1000


def run_round(fs: FileSystem, change: Callable[[Path, str], None], nodes: list[int], delay_s: float) -> float:
    name = Path(tempfile.mkdtemp(dir=fs.path(1))).name
    (fs.path(1) / name / "file").touch()
    for node in ([1] if delay_s else [1, 2]) * 3:
        (fs.path(node) / name / "file").stat()
    now = time.monotonic()
    with ThreadPoolExecutor(len(nodes)) as pool:
        runs = [pool.submit(longest_call_ms, change, fs.path(node) / name, n, now + (node - 1) * delay_s,
                            now + delay_s + WRITE_S) for n, node in enumerate(nodes)]
    return max(run.result() for run in runs)


def main() -> None:
    rounds = int(sys.argv[2]) if len(sys.argv) > 2 else 10
    fs = FileSystem(os.path.abspath(sys.argv[1]), megabytes=2000)
    try:
        fs.start()
        for nodes, delay_s in CASES:
            for change in (make_directory, replace_file):
                pauses = [run_round(fs, change, nodes, delay_s) for _ in range(rounds)]
                print(f"{change.__name__:15} {nodes.count(1)} + {nodes.count(2)} writers, {delay_s} s apart: "
                      f"median {statistics.median(pauses):5.0f} ms, longest {max(pauses):5.0f} ms",
                      flush=True)
    finally:
        fs.stop()


if __name__ == "__main__":
    main()
