#!/usr/bin/python3
"""The same CIB and the same OCF agent under Pacemaker and under Parhelion, on three nodes.

    scale_pacemaker.py STAGE [GROUPS [ROUNDS]]          200 groups of two resources, one round

Each step lasts from its command until the agent has started the last resource.  After the loss of a node, it
begins when the configured time for the detection is over.  The agent only makes and removes a file.
"""
import os
import shutil
import statistics
import sys
import time
from collections.abc import Callable

import scale_groups as groups  # first: it adds the lab to the path

import peers
from cluster_lab import Cluster
from proving_lab import prove

STATE = "/var/lib/bench"
TOKEN_MS, CONSENSUS_MS = 3000, 3600     # the defaults of corosync
AGENT = f"""#!/bin/sh
case $1 in
meta-data) echo '<?xml version="1.0"?><resource-agent name="file" version="1"><version>1.1</version>
<longdesc lang="en">file</longdesc><shortdesc lang="en">file</shortdesc><parameters/><actions>
<action name="start" timeout="120s"/><action name="stop" timeout="120s"/>
<action name="monitor" timeout="120s" interval="60s"/><action name="meta-data" timeout="5s"/></actions>
</resource-agent>' ;;
start)   echo up >{STATE}/$OCF_RESOURCE_INSTANCE ;;
stop)    : >{STATE}/$OCF_RESOURCE_INSTANCE ;;
monitor) [ -s {STATE}/$OCF_RESOURCE_INSTANCE ] || exit 7 ;;
*)       exit 3 ;;
esac
"""
STEPS = ["load and start", "empty a node", "lose a node"]


def configuration(count: int) -> str:
    """The groups prefer different nodes in turn."""
    def primitive(name: str) -> str:
        return (f'<primitive id="{name}" class="ocf" provider="bench" type="file"><operations>'
                f'<op id="{name}-monitor" name="monitor" interval="60s" timeout="120s"/>'
                "</operations></primitive>")

    nodes = "".join(f'<node id="{node[-1]}" uname="{node}"/>' for node in groups.NODES)
    resources = "".join(f'<group id="g{g}">{primitive(f"a{g}")}{primitive(f"b{g}")}</group>'
                        for g in range(count))
    locations = "".join(f'<rsc_location id="l{g}" rsc="g{g}" node="{groups.nodelist(g)[0]}" score="50"/>'
                        for g in range(count))
    return ('<configuration><crm_config><cluster_property_set id="options">'
            '<nvpair id="fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>'
            f"<nodes>{nodes}</nodes><resources>{resources}</resources><constraints>{locations}</constraints>"
            '<rsc_defaults><meta_attributes id="defaults"><nvpair id="stay" name="resource-stickiness" '
            'value="100"/></meta_attributes></rsc_defaults></configuration>')


def running(cluster: Cluster, nodes: list[str]) -> dict[str, float]:
    """When each resource on these nodes was started."""
    files = (entry for node in nodes for entry in os.scandir(cluster.lab.disk_path(node, STATE)))
    return {entry.name: entry.stat().st_mtime for entry in files if entry.stat().st_size}


def measure(cluster: Cluster, count: int, commands: list[str], detection_s: float,
            rest: Callable[[], None]) -> list[float]:
    """commands: to load and start; to empty node3; to open it again."""
    def step(act: Callable[[], object], nodes: list[str]) -> float:
        rest()
        before, began = running(cluster, nodes), time.time()
        prove(len(before) < 2 * count, "the node has no resources")
        act()
        peers.wait_until(lambda: len(running(cluster, nodes)) == 2 * count, "the last start", 1800)
        seconds = max(running(cluster, nodes).values()) - began
        print(f"a step took {seconds:.2f} s", file=sys.stderr, flush=True)
        return seconds

    for node in groups.NODES:
        groups.write(cluster, node, "/usr/lib/ocf/resource.d/bench/file", AGENT, "755")
        cluster.lab.exec(node, "mkdir", STATE)
    groups.write(cluster, "node1", "/tmp/configuration", configuration(count))
    groups.write(cluster, "node1", "/tmp/cib", f"<cib>{configuration(count)}</cib>")
    load = step(lambda: cluster.lab.sh("node1", commands[0]), groups.NODES)
    empty = step(lambda: cluster.lab.sh("node1", commands[1]), ["node1", "node2"])
    rest()
    cluster.lab.sh("node1", commands[2])
    return [load, empty, step(lambda: cluster.lab.crash("node2"), ["node1", "node3"]) - detection_s]


def parhelion(stage: str, count: int) -> list[float]:
    with groups.empty_lab(stage) as cluster:
        cluster.up(nodes=len(groups.NODES), clients=0, takeover_ms=groups.TAKEOVER_MS)
        commands = ["cluster import --from-pacemaker /tmp/cib && clrg online -M +", "clnode standby node3",
                    "clnode unstandby node3"]
        return measure(cluster, count, commands, groups.TAKEOVER_MS / 1000,
                       lambda: groups.await_calm(cluster))


def pacemaker(stage: str, count: int) -> list[float]:
    with groups.empty_lab(stage) as cluster:
        peer = peers.Pacemaker(cluster.lab, f"  token: {TOKEN_MS}\n  token_coefficient: 0")
        cluster.lab.up(nodes=len(groups.NODES), clients=0, boot_hook="")
        for node in groups.NODES:
            peer.boot(node)

        def rest() -> None:
            groups.await_calm(cluster)
            peer.ready()

        commands = ["cibadmin --replace --scope configuration --xml-file /tmp/configuration",
                    "crm_standby --node node3 --update on", "crm_standby --node node3 --delete"]
        return measure(cluster, count, commands, (TOKEN_MS + CONSENSUS_MS) / 1000, rest)


def main() -> None:
    stage = os.path.abspath(sys.argv[1])
    count, rounds = map(int, [*sys.argv[2:], *["200", "1"][len(sys.argv) - 2:]])
    if not shutil.which("/usr/sbin/pacemakerd"):
        sys.exit("install first: apt-get install --no-install-recommends pacemaker pacemaker-cli-utils")
    print("three steps with Parhelion, then with Pacemaker, which slows down on a busy machine", flush=True)
    results = [(parhelion(stage, count), pacemaker(stage, count)) for _ in range(rounds)]
    ours, theirs = ([statistics.median(step) for step in zip(*side)] for side in zip(*results))
    print(f"{count} groups of two OCF resources, {rounds} round(s)")
    for name, own, other in zip(STEPS, ours, theirs):
        print(f"{name:16}we {own:6.2f} s, Pacemaker {other:6.2f} s: we are {other / own:.1f} x as fast")


if __name__ == "__main__":
    main()
