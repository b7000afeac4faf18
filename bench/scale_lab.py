#!/usr/bin/python3
"""What commands cost with many linked groups, on three nodes with real daemons.

A round creates the groups, runs the commands, and deletes the groups.  Each figure is the median of the
rounds, with its ratio to a tenth of the groups, and where there is a goal, to a release or to the bare
methods.  The bare methods are the same number of runs of the same program, by a loop of the shell.
"""
import argparse
import os
import statistics
import subprocess
import sys
import time
from typing import NamedTuple

import scale_groups as groups  # first: it adds the lab to the path

from cluster_lab import Cluster
from proving_lab import prove

APPLY, SET, DISABLE, DELETE = ("cluster apply /tmp/groups", "clrg set -p RG_description=x +",
                               "clrs disable +", "clrg delete -F +")
MANAGE, OFFLINE, ONLINE, CHECK = "clrg online -M +", "clrg offline +", "clrg online +", "cluster check"
ENABLE = "clrs enable +"
TABLE = [APPLY, MANAGE, OFFLINE, ONLINE, CHECK, SET, DISABLE]
MORE = [
    ENABLE, "scstat", "scstat --json", "scrgadm -pvv", "scconf -p", "hastat", "cluster status",
    "cluster show -v", "cluster export", "cluster export --text", "cluster history", "cluster timeline",
    "cluster simulate --crash node3", "clnode check-stop", "clrt list -v", "clrg list -v", "clrg status",
    "clrg show -v", "clrg export", "clrg explain +", "clrs list -v", "clrs status", "clrs show -v",
    "clrs export", "clrs set -p R_description=x +", "clrs unmonitor +", "clrs monitor +", "clrg suspend +",
    "clrg resume +", "clnode evacuate -T 0 node3", "clrg remaster +",
]
METHODS = {ONLINE: 2, CHECK: len(groups.NODES)}         # runs for each group
FINDINGS, CUT_OFF = 1, 124      # exit status of cluster check, because a lab has no watchdog; of timeout
TIMED = """limit=$1; shift; date +%s%N; /usr/bin/time -o /tmp/memory -f %M timeout $limit "$@" >/dev/null
echo $?; date +%s%N; tail -n1 /tmp/memory"""
BARE_RUNS = 500


class Cost(NamedTuple):
    seconds: float
    cpu_seconds: float
    megabytes: float


class Figures(NamedTuple):
    costs: dict[str, Cost]
    bare_s: float               # of one method
    empty_kb: float             # clusterd without groups
    full_kb: float


def run(cluster: Cluster, line: str, limit_s: float = 0) -> Cost:
    cpu = groups.cpu_seconds(cluster)
    done = cluster.lab.exec("node1", "sh", "-c", TIMED, "sh", str(limit_s), *line.split())
    began, code, ended, kilobytes = map(int, done.stdout.split())
    if code and not (limit_s and code == CUT_OFF) and (line, code, done.stderr) != (CHECK, FINDINGS, ""):
        sys.exit(f"scale_lab: {line}: exit status {code}: {done.stderr[-500:]}")
    groups.await_calm(cluster)
    return Cost((ended - began) / 1e9, groups.cpu_seconds(cluster) - cpu, kilobytes / 1024)


def check_effect(cluster: Cluster, line: str, count: int) -> None:
    if line in (MANAGE, OFFLINE, ONLINE):
        prove(groups.online(cluster) == (0 if line == OFFLINE else count), f"{line} has left groups out")
    tables = {APPLY: ("^rg.managed", count), SET: ("RG_description.x", count),
              DISABLE: ("enabled.TRUE", 0), DELETE: ("^rg.managed", 0)}
    if line in tables:
        found = cluster.lab.sh("node1", f"grep -rl '{tables[line][0]}' /etc/cluster/ccr/global | wc -l")
        prove(int(found) == tables[line][1], f"{line} has left groups out")


def bare_method(cluster: Cluster) -> float:
    began = time.monotonic()
    cluster.lab.sh("node1", f"i=0; while [ $i -lt {BARE_RUNS} ]; do {groups.METHOD}; i=$((i + 1)); done")
    return (time.monotonic() - began) / BARE_RUNS


def one_round(stage: str, count: int, lines: list[str]) -> Figures:
    with groups.empty_lab(stage) as cluster:
        groups.prepare(cluster, count)
        costs, empty_kb, full_kb, bare = {}, groups.clusterd_kb(cluster), 0, []
        for line in lines:
            costs[line] = run(cluster, line)
            full_kb = max(full_kb, groups.clusterd_kb(cluster))
            check_effect(cluster, line, count)
            bare += [bare_method(cluster)] if line in (OFFLINE, ONLINE, CHECK) else []
            if line == DISABLE and ENABLE not in lines:
                run(cluster, ENABLE)
        return Figures(costs, statistics.median(bare), empty_kb, full_kb)


def medians(rounds: list[Figures]) -> Figures:
    costs = {line: Cost(*map(statistics.median, zip(*(one.costs[line] for one in rounds))))
             for line in rounds[0].costs}
    return Figures(costs, *map(statistics.median, zip(*(one[1:] for one in rounds))))


def print_figures(whole: Figures, tenth: Figures, count: int) -> None:
    print(f"{'':34}{'duration':>19}{'processors':>19}{'its memory':>18}")
    for line, cost in whole.costs.items():
        ratio = Cost(*(a / b for a, b in zip(cost, tenth.costs[line])))
        bare = f"   {cost.seconds / (METHODS[line] * count * whole.bare_s):.1f} x the bare methods" \
            if line in METHODS else ""
        print(f"{line:34}{cost.seconds:8.2f} s ({ratio.seconds:4.1f} x){cost.cpu_seconds:8.2f} s "
              f"({ratio.cpu_seconds:4.1f} x){cost.megabytes:6.0f} MB ({ratio.megabytes:4.1f} x){bare}")
    growth = statistics.median(cost.seconds / tenth.costs[line].seconds for line, cost in whole.costs.items())
    print(f"median of the durations: {growth:.1f} x; a bare method takes {whole.bare_s * 1000:.2f} ms")
    print(f"clusterd has {whole.full_kb / 1024:.0f} MB ({whole.full_kb / tenth.full_kb:.1f} x): "
          f"{whole.empty_kb / 1024:.0f} MB and {(whole.full_kb - whole.empty_kb) / count:.0f} kB a group",
          flush=True)


def compare_release(stage: str, count: int, ours: dict[str, Cost], factor: float) -> None:
    """A command that is cut off leaves the next one less to do, so "more than" stays true."""
    print(f"the release, cut off after {factor:g} times our duration")
    for lines in [APPLY], [SET, DELETE], [DISABLE]:
        with groups.empty_lab(stage) as cluster:
            groups.prepare(cluster, count)
            if APPLY not in lines:
                groups.boot_with_groups(cluster, count)
            for line in lines:
                limit_s = factor * ours[line].seconds
                seconds = run(cluster, line, limit_s).seconds
                if seconds < limit_s:
                    check_effect(cluster, line, count)
                print(f"{line:34}{seconds:8.2f} s: we are {'more than ' if seconds >= limit_s else ''}"
                      f"{min(seconds, limit_s) / ours[line].seconds:.1f} x as fast", flush=True)


def build_release(commit: str) -> str:
    cache = os.environ.get("PARHELION_CACHE", "/var/cache/parhelion-tests")
    releases = os.environ.get("RELEASES", f"{cache}/releases")
    script = os.path.join(os.path.dirname(__file__), "../tests/upgrade/build-release")
    subprocess.run([script, commit, releases], check=True)
    return os.path.abspath(f"{releases}/{commit}/build/stage")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("stage", type=os.path.abspath)
    parser.add_argument("--groups", type=int, default=2000, help="at least 20")
    parser.add_argument("--rounds", type=int, default=1, help="with all groups; a tenth gets two more")
    parser.add_argument("--release", metavar="COMMIT", help="also run the changes with this release")
    parser.add_argument("--cut-off", type=float, default=11, metavar="FACTOR",
                        help="end a command of the release after so many times our duration")
    parser.add_argument("--all", action="store_true", help="also the commands that have no goal of their own")
    args = parser.parse_args()
    if args.groups < 20 or args.rounds < 1 or args.cut_off <= 0:
        parser.error("use at least 20 groups, at least one round, and a positive factor")
    lines = TABLE + (MORE if args.all else []) + [DELETE]
    release = args.release and build_release(args.release)
    print(f"{args.groups} linked groups, {args.rounds} round(s); "
          f"in brackets: ratio to {args.groups // 10} groups", flush=True)
    tenths, wholes = [one_round(args.stage, args.groups // 10, lines)], []
    for _ in range(args.rounds):        # in turns, because the speed of a shared machine drifts
        wholes.append(one_round(args.stage, args.groups, lines))
        tenths.append(one_round(args.stage, args.groups // 10, lines))
    tenths.append(one_round(args.stage, args.groups // 10, lines))
    print_figures(medians(wholes), medians(tenths), args.groups)
    if release:
        compare_release(release, args.groups, medians(wholes).costs, args.cut_off)


if __name__ == "__main__":
    main()
