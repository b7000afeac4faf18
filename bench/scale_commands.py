#!/usr/bin/python3
"""How time and memory of each command grow with the number of groups, on three nodes with real daemons.

    scale_commands.py STAGE [GROUPS [WORD ...]]         2000 groups of two resources; WORD selects commands

Prints the ratios to a tenth of the groups.  The goal is at most 12.
"""
import os
import sys
from typing import NamedTuple

from scale_lab import INSTALL, NODES, RTR  # first: it adds the lab to the path

from cluster_lab import Cluster
from clusterlab_lib import Lab

GOAL = 12
ROUNDS = 3                      # of a command that changes nothing; the fastest one counts
READERS = [
    "scstat", "scstat --json", "scrgadm -pvv", "scconf -p", "hastat", "cluster status", "cluster show -v",
    "cluster export", "cluster export --text", "cluster apply --dry-run /tmp/groups", "cluster history",
    "cluster timeline", "cluster simulate --crash node3", "clnode check-stop",
    "cluster import --dry-run --from-pacemaker /tmp/cib",
    "clrt list -v", "clrg list -v", "clrg status", "clrg show -v", "clrg export", "clrg explain +",
    "clrs list -v", "clrs status", "clrs show -v", "clrs export",
]
CHANGES = [
    "cluster check", "clrg set -p RG_description=x +", "clrs set -p R_description=x +", "clrs unmonitor +",
    "clrs monitor +", "clrg suspend +", "clrg resume +", "clrg restart +", "clnode evacuate -T 0 node3",
    "clrg remaster +", "clrs disable +", "clrs enable +", "clrg offline +", "clrg delete -F +",
]
FIRST = ["cluster apply /tmp/groups", "clrg online -eM +"]
TIMED = """date +%s%N; /usr/bin/time -o /tmp/memory -f %M "$@" >/dev/null; echo $?
date +%s%N; tail -n1 /tmp/memory"""


class Cost(NamedTuple):
    seconds: float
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


def run(cluster: Cluster, line: str) -> Cost:
    done = cluster.cmd("node1", "sh", "-c", TIMED, "sh", *line.split(), timeout=3600)
    began, code, ended, kilobytes = map(int, done.stdout.split())
    if code and line != "cluster check":        # the lab has no watchdog, so that one has findings
        sys.exit(f"scale_commands: {line}: exit status {code}: {done.stderr[-500:]}")
    print(f"{line}: {(ended - began) / 1e9:.2f} s", file=sys.stderr, flush=True)
    return Cost((ended - began) / 1e9, kilobytes / 1024)


def measure(stage: str, groups: int, words: list[str]) -> dict[str, Cost]:
    cluster = Cluster(Lab(f"bench-{os.getpid()}"), stage)
    cluster.lab.variables["LAB_TAKEOVER_TIME"] = "2000"        # long timers cost the idle nodes less
    try:
        cluster.up(nodes=NODES, clients=0)
        for node in cluster.nodes():
            cluster.lab.exec(node, "sh", "-ec", INSTALL, input=RTR)
        cluster.lab.sh("node1", "scrgadm -a -t BENCH.nothing -f /opt/BENCHnothing/rtr")
        cluster.lab.exec("node1", "sh", "-c", "cat >/tmp/groups", input=tables(groups))
        cluster.lab.exec("node1", "sh", "-c", "cat >/tmp/cib", input=cib(groups))
        costs = {line: run(cluster, line) for line in FIRST}
        cluster.lab.sh("node1", "cluster export --text >/tmp/groups")
        for line in READERS + CHANGES:
            if not words or any(word in line for word in words):
                costs[line] = min(run(cluster, line) for _ in range(ROUNDS if line in READERS else 1))
        return costs
    finally:
        cluster.lab.down()


def main() -> None:
    stage, groups = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 2000
    few, many = (measure(stage, count, sys.argv[3:]) for count in (groups // 10, groups))
    print(f"{groups} groups; in brackets: ratio to {groups // 10} groups")
    for line, cost in many.items():
        time, memory = cost.seconds / few[line].seconds, cost.megabytes / few[line].megabytes
        print(f"{line:52}{cost.seconds:8.2f} s ({time:5.1f} x){cost.megabytes:7.0f} MB ({memory:4.1f} x)"
              f"{'   above the goal' if max(time, memory) > GOAL else ''}")


if __name__ == "__main__":
    main()
