#!/usr/bin/python3
"""Measures the cost of an idle node: all daemons of Parhelion with corosync, relative to corosync alone with the same token, consensus
and ping timeouts, and defaults for all other settings.

    idle.py STAGE [SECONDS]

Both run at the same time, each on three simulated machines, so that other load on the host affects both equally.  CPU time is the value of the
scheduler (schedstat), for all threads.  Prints the medians of five rounds, which take SECONDS together.
"""
import os
import re
import statistics
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", os.environ.get("BUILD", "build"), "tools/lab"))

from clusterlab_lib import Lab
from cluster_lab import Cluster
from proving_lab import prove

NODES = 3
ROUNDS = 5
DAEMONS = ("corosync", "clusterd", "failfastd", "pmfd", "quorumd")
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


def cpu_ns(lab, node, daemons=DAEMONS):
    """CPU time of each daemon on the node so far: name -> ns."""
    script = "for p in /proc/[0-9]*; do for t in $p/task/*/schedstat; do echo $(cat $p/comm) $(cut -d' ' -f1 $t); done; done 2>/dev/null"
    times = {}
    for line in lab.sh(node, script, check=False).splitlines():
        name, _, ns = line.partition(" ")
        if name in daemons and ns.isdigit():
            times[name] = times.get(name, 0) + int(ns)
    return times


def total(lab):
    return {node: cpu_ns(lab, node) for node in lab.names() if node.startswith("node")}


def share(before, after, seconds):
    """Percentage of a processor per node, for each daemon."""
    return {name: sum(after[n].get(name, 0) - before[n].get(name, 0) for n in after) / len(after) / seconds / 1e7 for name in DAEMONS}


def one_round(labs, seconds):
    before = [(total(lab), time.monotonic()) for lab in labs]
    time.sleep(seconds)
    return [share(times, total(lab), time.monotonic() - began) for lab, (times, began) in zip(labs, before)]


def prove_rings(cluster, bare):
    cluster.wait_members(timeout=1)
    joined = bare.sh("node1", "corosync-cmapctl runtime.members").count("= joined")
    prove(joined == NODES, f"corosync alone has {joined} members")


def main():
    stage, seconds = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 30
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
        time.sleep(5)                   # wait until both are idle
        prove_rings(cluster, bare)
        rounds = [one_round((cluster.lab, bare), seconds / ROUNDS) for _ in range(ROUNDS)]
        prove_rings(cluster, bare)
    finally:
        cluster.lab.down()
        bare.down()
    ours, theirs = ({name: statistics.median(each[name] for each in side) for name in DAEMONS} for side in zip(*rounds))
    print(f"CPU of an idle node, {NODES} nodes, {seconds} s: " + ", ".join(f"{n} {v:.2f} %" for n, v in ours.items() if v))
    print(f"corosync alone, same token, consensus and pings: {theirs['corosync']:.2f} %")
    print(f"Parhelion with corosync: {sum(ours.values()):.2f} % = {sum(ours.values()) / theirs['corosync']:.2f} x corosync alone")


if __name__ == "__main__":
    main()
