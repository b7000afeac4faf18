#!/usr/bin/python3
"""How time and memory of each command grow with the number of groups, on three nodes with real daemons.

    scale_commands.py STAGE [GROUPS [WORD ...]]         2000 groups of two resources; WORD selects commands

Prints the duration, the processor time of all processes of the lab, and the memory of the command.  Each has
its ratio to a tenth of the groups; the goal is at most 12.  The speed of a shared machine drifts from
minute to minute.  So there are three clusters: each command runs with a tenth, with all, and with a tenth
again, and the mean of the two counts.  The small clusters repeat a reading command, ten times in all.
Every command gets three such rounds, and all figures are their medians.  A change is undone between rounds,
and the run ends if a change has changed nothing.
"""
import contextlib
import os
import statistics
import sys
import time
from collections.abc import Iterable
from typing import NamedTuple

from scale_lab import INSTALL, NODES, RTR, runs  # first: it adds the lab to the path

from cluster_lab import Cluster
from clusterlab_lib import Lab
from proving_lab import NoEffect, prove

GOAL = 12
ROUNDS = 3
REPEATS = 5                     # of a reading command in each of the two small clusters
CALM_S, CALM_TRIES = 0.2, 100
CALM_SHARE = 0.2                # of a processor; an idle lab needs less
READERS = [
    "scstat", "scstat --json", "scrgadm -pvv", "scconf -p", "hastat", "cluster status", "cluster show -v",
    "cluster export", "cluster export --text", "cluster apply --dry-run /tmp/groups", "cluster history",
    "cluster timeline", "cluster simulate --crash node3", "clnode check-stop",
    "cluster import --dry-run --from-pacemaker /tmp/cib",
    "clrt list -v", "clrg list -v", "clrg status", "clrg show -v", "clrg export", "clrg explain +",
    "clrs list -v", "clrs status", "clrs show -v", "clrs export",
]
CREATE, DELETE, EVACUATE = "cluster apply /tmp/groups", "clrg delete -F +", "clnode evacuate node3"
ONLINE, CHECK = "clrg online -eM +", "cluster check"
CHANGES = [
    CHECK, "clrg set -p RG_description=x +", "clrs set -p R_description=x +", "clrs unmonitor +",
    "clrs monitor +", "clrg suspend +", "clrg resume +", "clrg restart +", EVACUATE,
    "clrg remaster +", "clrs disable +", "clrs enable +", "clrg offline +", DELETE,
]
OPPOSITES = [("clrs unmonitor +", "clrs monitor +"), ("clrg suspend +", "clrg resume +"),
             (EVACUATE, "clrg remaster +"), ("clrs disable +", "clrs enable +"), (CREATE, DELETE)]
UNDO = dict(OPPOSITES) | {b: a for a, b in OPPOSITES} | {"clrg offline +": "clrg online +"}
UNDO |= {line: line.replace("=x", "=y") for line in CHANGES if "=x" in line}
UNDO[DELETE] = "cluster apply --exact /tmp/groups; clrg offline +"
UNDO[ONLINE] = "clrg offline +; clrs disable +; clrg unmanage +"
FIRST = [CREATE, ONLINE]
FINDINGS = 1                    # the exit status of cluster check; the lab has no watchdog
TIMED = """date +%s%N; /usr/bin/time -o /tmp/memory -f %M "$@" >/dev/null; echo $?
date +%s%N; tail -n1 /tmp/memory"""


class Cost(NamedTuple):
    seconds: float
    cpu_seconds: float
    megabytes: float


def tables(groups: int) -> str:
    text = ""
    for g in range(groups):
        nodes = ",".join(f"node{(g + i) % NODES + 1}" for i in range(NODES))
        keys = {"rg.managed": "FALSE", "rg.prop.Nodelist": nodes,
                f"rs.g{g}-b.prop.Resource_dependencies": f"g{g}-a"}
        for rs in f"g{g}-a", f"g{g}-b":
            keys |= {f"rs.{rs}.type": "BENCH.nothing", f"rs.{rs}.enabled": "FALSE",
                     f"rs.{rs}.monitored": "TRUE"}
        text += f"[rgm_rg_g{g}] new\n" + "".join(f"{key} = {value}\n" for key, value in keys.items())
    return text


def cib(groups: int) -> str:
    nodes = "".join(f'<node id="{n}" uname="node{n}"/>' for n in range(1, NODES + 1))
    primitives = "".join(f'<primitive id="p{g}" class="systemd" type="p{g}"/>' for g in range(groups))
    return ('<cib><configuration><crm_config><cluster_property_set id="s">'
            '<nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>'
            f"<nodes>{nodes}</nodes><resources>{primitives}</resources><constraints/></configuration></cib>")


def lab_cpu_seconds(cluster: Cluster) -> float:
    if not cluster.lab.cgroup:
        sys.exit("scale_commands: this host has no cgroup2, which counts the processor time of the lab")
    stat = dict(line.split() for line in (cluster.lab.cgroup / "cpu.stat").read_text().splitlines())
    return int(stat["usage_usec"]) / 1e6


def end_evacuation(cluster: Cluster) -> None:
    status = cluster.status()
    if any(on["node"] == "node3" and on["state"] != "OFFLINE" for g in status["groups"] for on in g["nodes"]):
        sys.exit(f"scale_commands: {EVACUATE}: node3 still has groups")
    cluster.lab.sh("node1", "clnode evacuate -T 0 node3")
    cluster.wait_for(lambda s: not any(node["held_until"] for node in s["nodes"]), why="the end of the hold")


def await_calm(cluster: Cluster) -> None:
    """clusterd writes the events of a change after it has answered.  The next command must not pay for it."""
    for _ in range(CALM_TRIES):
        before = lab_cpu_seconds(cluster)
        time.sleep(CALM_S)
        if lab_cpu_seconds(cluster) - before < CALM_S * CALM_SHARE:
            return
    raise NoEffect("the cluster does not come to rest")


def run(cluster: Cluster, line: str) -> Cost:
    cpu = lab_cpu_seconds(cluster)
    done = cluster.cmd("node1", "sh", "-c", TIMED, "sh", *line.split(), timeout=3600)
    if line not in READERS:
        await_calm(cluster)
    cpu = lab_cpu_seconds(cluster) - cpu
    began, code, ended, kilobytes = map(int, done.stdout.split())
    if code and (line, code, done.stderr) != (CHECK, FINDINGS, ""):
        sys.exit(f"scale_commands: {line}: exit status {code}: {done.stderr[-500:]}")
    if line == EVACUATE:
        end_evacuation(cluster)
        await_calm(cluster)
    return Cost((ended - began) / 1e9, cpu, kilobytes / 1024)


def footprint(cluster: Cluster) -> tuple[str, int]:
    """Changes with each commit, and with each method that runs."""
    newest = max((at for at, _ in runs(cluster, 0)), default=0)
    return cluster.lab.sh("node1", "cat /etc/cluster/ccr/global/* | cksum"), newest


def measure(cluster: Cluster, line: str, undo: bool) -> Cost:
    if line in READERS:
        return run(cluster, line)
    for step in UNDO[line].split("; ") if undo and line in UNDO else []:
        run(cluster, step)
    before, cost = footprint(cluster), run(cluster, line)
    prove(line == CHECK or footprint(cluster) != before, f"{line} has changed nothing")
    return cost


def prepare(cluster: Cluster, groups: int) -> None:
    cluster.lab.variables["LAB_TAKEOVER_TIME"] = "2000"        # long timers cost the idle nodes less
    cluster.up(nodes=NODES, clients=0)
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-ec", INSTALL, input=RTR)
    cluster.lab.sh("node1", "scrgadm -a -t BENCH.nothing -f /opt/BENCHnothing/rtr")
    cluster.lab.exec("node1", "sh", "-c", "cat >/tmp/groups", input=tables(groups))
    cluster.lab.exec("node1", "sh", "-c", "cat >/tmp/cib", input=cib(groups))


def run_round(clusters: list[Cluster], line: str, undo: bool) -> tuple[Cost, Cost]:
    """The cost with all groups, and the mean cost with a tenth."""
    before, large, after = clusters
    repeats = range(REPEATS if line in READERS else 1)
    tenths = [measure(before, line, undo) for _ in repeats]
    whole = measure(large, line, undo)
    tenths += [measure(after, line, undo) for _ in repeats]
    return whole, Cost(*(statistics.mean(part) for part in zip(*tenths)))


def medians(costs: Iterable[Iterable[float]]) -> Cost:
    return Cost(*(statistics.median(part) for part in zip(*costs)))


def compare(clusters: list[Cluster], line: str) -> None:
    rounds = [run_round(clusters, line, undo=number > 0 or line not in FIRST) for number in range(ROUNDS)]
    cost = medians(whole for whole, _ in rounds)
    ratio = medians((a / b for a, b in zip(whole, tenth)) for whole, tenth in rounds)
    print(f"{line:52}{cost.seconds:8.2f} s ({ratio.seconds:4.1f} x)"
          f"{cost.cpu_seconds:8.2f} s ({ratio.cpu_seconds:4.1f} x)"
          f"{cost.megabytes:6.0f} MB ({ratio.megabytes:4.1f} x)"
          f"{'   above the goal' if max(ratio) > GOAL else ''}", flush=True)


def main() -> None:
    stage, groups = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 2000
    words = sys.argv[3:]
    clusters = [Cluster(Lab(f"bench-{os.getpid()}-{i}"), stage) for i in range(3)]
    print(f"{groups} groups: duration, processor time, memory; in brackets: ratio to {groups // 10} groups")
    print(f"medians of {ROUNDS} rounds")
    with contextlib.ExitStack() as labs:
        for cluster, count in zip(clusters, (groups // 10, groups, groups // 10)):
            labs.callback(cluster.lab.down)
            prepare(cluster, count)
        for line in FIRST:
            compare(clusters, line)
        for cluster in clusters:
            cluster.lab.sh("node1", "cluster export --text >/tmp/groups")
        for line in READERS + CHANGES:
            if not words or any(word in line for word in words):
                compare(clusters, line)


if __name__ == "__main__":
    main()
