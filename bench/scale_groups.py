"""The groups of the scale benchmarks, and three nodes that run them.

Each group has an address and a server.  Their methods do nothing, so that they can also run without a
cluster.  Each four groups are a service; scale.c describes the links.
"""
import contextlib
import hashlib
import os
import re
import sys
import time
from collections.abc import Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent / os.environ.get("BUILD", "build") / "tools/lab"))

from cluster_lab import Cluster  # noqa: E402
from clusterlab_lib import Lab  # noqa: E402
from proving_lab import NoEffect, prove  # noqa: E402

NODES = ["node1", "node2", "node3"]
TAKEOVER_MS = 5000              # all nodes share the processors of one machine
CALM_S, CALM_TRIES = 0.2, 3000
CALM_SHARE = 0.25               # of a processor; an idle lab needs less
METHOD = "/opt/bench/method"
RTR = "API_VERSION = 2; FAILOVER = TRUE; RT_BASEDIR = /opt/bench; START = method; STOP = method;\n"
TYPES = {
    "SUNW.LogicalHostname:bench": f'RESOURCE_TYPE = LogicalHostname; VENDOR_ID = SUNW; RT_VERSION = "bench"; '
                                  f"{RTR}#$upgrade\n#$holds nothing\n"
                                  "{ PROPERTY = HostnameList; EXTENSION; STRINGARRAY; }\n",
    "BENCH.server": f"RESOURCE_TYPE = server; VENDOR_ID = BENCH; VALIDATE = method; {RTR}",
}
ROLES = [("-", 4), ("+", 1), ("++", 1), ("--", 3)]      # an affinity, and how many groups back its target is


def nodelist(turn: int) -> list[str]:
    return NODES[turn % len(NODES):] + NODES[:turn % len(NODES)]


def table(g: int, managed: bool) -> dict[str, str]:
    affinity, back = ROLES[g % 4]
    keys = {"rg.managed": "TRUE" if managed else "FALSE", "rg.prop.Nodelist": ",".join(nodelist(g // 4)),
            f"rs.g{g}-address.ext.HostnameList": f"host{g}"}
    for resource, kind in zip((f"g{g}-address", f"g{g}-server"), TYPES):
        keys |= {f"rs.{resource}.type": kind, f"rs.{resource}.enabled": "TRUE",
                 f"rs.{resource}.monitored": "TRUE"}
    if g:
        keys |= {"rg.prop.RG_affinities": f"{affinity}g{g - back}",
                 "rg.prop.RG_dependencies": f"g{g - back if g % 4 else 0}"}
    if g % 4:
        keys[f"rs.g{g}-server.prop.Resource_dependencies"] = f"g{g - g % 4}-server{{ANY_NODE}}"
    return keys


def write(cluster: Cluster, node: str, path: str, text: str, mode: str = "644") -> None:
    cluster.lab.exec(node, "install", "-D", "-m", mode, "/dev/stdin", path, input=text)


@contextlib.contextmanager
def empty_lab(stage: str) -> Iterator[Cluster]:
    cluster = Cluster(Lab(f"bench-{os.getpid()}"), stage)
    try:
        yield cluster
    finally:
        cluster.lab.down()


def prepare(cluster: Cluster, groups: int) -> None:
    """Forms the cluster and registers the types.  /tmp/groups of node1 has the groups, for cluster apply."""
    cluster.up(nodes=len(NODES), clients=0, takeover_ms=TAKEOVER_MS)
    for node in NODES:
        write(cluster, node, METHOD, "#!/bin/sh\nexit 0\n", "755")
    for name, text in TYPES.items():
        write(cluster, "node1", f"/opt/bench/{name}", text)
        cluster.lab.exec("node1", "clrt", "register", "-f", f"/opt/bench/{name}", name)
    write(cluster, "node1", "/tmp/groups", "".join(
        f"[rgm_rg_g{g}] new\n" + "".join(f"{key} = {value}\n" for key, value in table(g, False).items())
        for g in range(groups)))


def boot_with_groups(cluster: Cluster, groups: int) -> None:
    """Puts the tables on the disks and boots all nodes, for a release that would need too long for them."""
    for node in NODES:
        cluster.lab.crash(node)
    for node in NODES:
        folder = cluster.lab.disk_path(node, "/etc/cluster/ccr/global")
        for g in range(groups):
            first = "ccr_gennum\t1\n"
            body = "".join(f"{key}\t{value}\n" for key, value in sorted(table(g, True).items()))
            checksum = hashlib.md5((first + body).encode()).hexdigest().upper()
            (folder / f"rgm_rg_g{g}").write_text(f"{first}ccr_checksum\t{checksum}\n{body}")
    for node in NODES:
        cluster.lab.boot(node)
    deadline = time.monotonic() + 60 + groups / 2
    while online(cluster) < groups:
        prove(time.monotonic() < deadline, "the groups have not started\n" + cluster.last_words())
        time.sleep(1 + groups / 500)    # a status of all groups slows the start
    cluster.wait_members()
    await_calm(cluster)


def online(cluster: Cluster) -> int:
    return sum(any(on["state"] == "ONLINE" for on in g["nodes"]) for g in cluster.status().get("groups", []))


def cpu_seconds(cluster: Cluster) -> float:
    """Of all processes of the lab."""
    if not cluster.lab.cgroup:
        sys.exit("this host has no cgroup2, which counts the processor time of the lab")
    stat = dict(line.split() for line in (cluster.lab.cgroup / "cpu.stat").read_text().splitlines())
    return int(stat["usage_usec"]) / 1e6


def await_calm(cluster: Cluster) -> None:
    """clusterd writes the events of a change after it has answered.  The next command must not pay for it."""
    for _ in range(CALM_TRIES):
        before = cpu_seconds(cluster)
        time.sleep(CALM_S)
        if cpu_seconds(cluster) - before < CALM_S * CALM_SHARE:
            return
    raise NoEffect("the cluster does not come to rest")


def clusterd_kb(cluster: Cluster) -> int:
    """The resident memory of the largest clusterd."""
    texts = "".join(cluster.lab.sh(node, "cat /proc/$(pgrep -x -o clusterd)/status") for node in NODES)
    return max(map(int, re.findall(r"VmRSS:\s+(\d+)", texts)))
