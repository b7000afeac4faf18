#!/usr/bin/python3
"""Measures the cost of an idle node: all daemons of Parhelion with corosync, relative to corosync alone with the same token, consensus
and ping timeouts, and defaults for all other settings.

    idle.py STAGE [SECONDS]

Both run at the same time, each on three simulated machines, so that other load on the host affects both equally.  Then the cluster gets a replicated
PostgreSQL, and at last the short token.  The total is the CPU time of all processes of a node, in the mean of the three nodes.  Each row is the
mean over SECONDS (60), so that rare work counts, too.
"""
import collections
import contextlib
import os
import pathlib
import re
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", os.environ.get("BUILD", "build"), "tools/lab"))

from clusterlab_lib import Lab
from cluster_lab import Cluster
from database_lab import Database
from proving_lab import prove

NODES = 3
ALL = "all"
SETTLE_S, DATABASE_SETTLE_S = 5, 20
CONF = "/etc/corosync/corosync.conf"
RETRANSMITS = 4                         # default of corosync: retransmits per token timeout.  The pause between them has a minimum,
RETRANSMIT_LEAST_MS = 30                # so with a short token, corosync alone gets the largest number that it accepts


def bare_conf(ours):
    """The same nodes, links, key, encryption, token, consensus and pings; with its default pings knet drops healthy links at such a
    short token.  All other settings have the defaults of corosync."""
    keep = re.compile(r"\s*(version|cluster_name|transport|crypto_cipher|crypto_hash|keyfile|token|token_coefficient|consensus):")
    totem = ours[:ours.index("nodelist {")]
    lines = [line for line in totem.splitlines() if keep.match(line)]
    lines += re.findall(r"\tinterface \{.*?\}", totem, re.S)
    token = int(re.search(r"^\s*token: (\d+)", totem, re.M)[1])
    retransmits = int(token / RETRANSMIT_LEAST_MS - 0.2)
    if retransmits < RETRANSMITS:
        lines.append(f"\ttoken_retransmits_before_loss_const: {retransmits}")
    return "totem {\n" + "\n".join(lines) + "\n}\n\n" + ours[ours.index("nodelist {"):]


def cpu_ns(lab, nodes=tuple(f"node{n}" for n in range(1, NODES + 1))):
    """CPU time of the nodes so far: program -> ns.  Under ALL it is that of their cgroups, which also count the processes that have ended."""
    times = collections.Counter()
    for node in nodes:
        cgroup = lab.cgroup / node
        times[ALL] += int(re.search(r"usage_usec (\d+)", (cgroup / "cpu.stat").read_text())[1]) * 1000
        for thread in (tid for threads in cgroup.rglob("cgroup.threads") for tid in threads.read_text().split()):
            with contextlib.suppress(OSError):
                task = pathlib.Path("/proc", thread, "task", thread)
                times[os.path.basename(os.readlink(task / "exe"))] += int((task / "schedstat").read_text().split()[0])
    return times


def measure(labs, seconds):
    """For each lab: program -> percentage of a processor per node."""
    before = [(cpu_ns(lab), time.monotonic()) for lab in labs]
    time.sleep(seconds)
    return [{name: ns / NODES / (time.monotonic() - began) / 1e7 for name, ns in (cpu_ns(lab) - times).items()}
            for lab, (times, began) in zip(labs, before)]


def report(title, shares):
    parts = sorted(((share, name) for name, share in shares.items() if name != ALL and share >= 0.01), reverse=True)
    print(f"{title}: {shares[ALL]:.2f} % of a core; " + ", ".join(f"{name} {share:.2f}" for share, name in parts), flush=True)


def prove_rings(cluster, bare):
    cluster.wait_members(timeout=1)
    joined = bare.sh("node1", "corosync-cmapctl runtime.members").count("= joined")
    prove(joined == NODES, f"corosync alone has {joined} members")


def main():
    stage, seconds = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 60
    cluster, bare = Cluster(Lab(f"idle-{os.getpid()}"), stage), Lab(f"bare-{os.getpid()}")
    try:
        cluster.up(nodes=NODES)
        conf = bare_conf(cluster.cmd("node1", "cat", CONF, check=True).stdout)
        key = cluster.cmd("node1", "od", "-An", "-vtx1", "/etc/corosync/authkey", check=True).stdout.split()
        bare.up(nodes=NODES, clients=0, boot_hook=None)
        for n in range(1, NODES + 1):
            text = "".join("\\x" + byte for byte in key)
            bare.sh(f"node{n}", f"set -e; mkdir -p /etc/corosync /var/lib/corosync; printf '{text}' >/etc/corosync/authkey; "
                                f"cat >{CONF} <<'EOT'\n{conf}\nEOT", check=True)
            bare.spawn(f"node{n}", "nice", "-n", "-15", "corosync", "-f")
        time.sleep(SETTLE_S)
        prove_rings(cluster, bare)
        ours, theirs = measure((cluster.lab, bare), seconds)
        prove_rings(cluster, bare)
        bare.down()
        report("corosync alone, same token, consensus and pings", theirs)
        report("an idle node", ours)
        print(f"    = {ours[ALL] / theirs[ALL]:.2f} x corosync alone")
        database = Database(cluster)
        database.create()
        time.sleep(DATABASE_SETTLE_S)
        calm, = measure([cluster.lab], seconds)
        report("with a replicated PostgreSQL", calm)
        cluster.cmd("node1", "cluster", "set", "-p", "calm_ring=disabled", check=True)
        time.sleep(SETTLE_S)
        prove(" = 70" in cluster.lab.sh("node1", "corosync-cmapctl -g runtime.config.totem.token"), "the token is not short")
        short, = measure([cluster.lab], seconds)
        database.settle()
        report("the same with calm_ring=disabled", short)
        print(f"    = {short[ALL] / calm[ALL]:.2f} x the calm ring")
    finally:
        cluster.lab.down()
        bare.down()


if __name__ == "__main__":
    main()
