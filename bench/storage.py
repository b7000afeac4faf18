#!/usr/bin/python3
"""What SUNW.HAStoragePlus costs a database: pgbench on a file system that a running cluster has mounted and monitors, relative to the same file
system mounted by hand.

    storage.py STAGE [ROUNDS [SECONDS]]

For the runs by hand the machines boot without the cluster.  In the other runs, the daemons of both nodes share the processors with the database.
Each run starts from the same data.  The two kinds of runs alternate, and take turns in going first.
"""
import math
import os
import re
import statistics
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", os.environ.get("BUILD", "build"), "lab"))

from clusterlab_lib import Lab
from cluster_lab import Cluster

NODE = "node1"
BIN = "/usr/lib/postgresql/15/bin"
AS_POSTGRES = f"setpriv --reuid=postgres --regid=postgres --init-groups {BIN}"
START = f"{AS_POSTGRES}/pg_ctl -s -D /pgdata/data -l /tmp/postgres.log -o '-k /tmp -c listen_addresses= -c autovacuum=off' start"
STOP = f"{AS_POSTGRES}/pg_ctl -s -D /pgdata/data stop"
SETUP = f"""
truncate -s 1G /shared/pg
mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 /shared/pg
mount /pgdata
install -d -o postgres -m 700 /pgdata/data
{AS_POSTGRES}/initdb -D /pgdata/data -A trust --no-sync
umount /pgdata
"""


def run(cluster, script, seconds=0):
    return cluster.lab.exec(NODE, "sh", "-ec", f"cd /; PATH=/usr/cluster/bin:$PATH\n{script}", timeout=120 + seconds).stdout


def pgbench(cluster, seconds):
    """Transactions per second, on new tables."""
    bench = f"{AS_POSTGRES}/pgbench -h /tmp -U postgres"
    said = run(cluster, f"{START}\n{bench} -i -q -s 2\n{bench} -c 2 -T {seconds}\n{STOP}", seconds)
    return float(re.search(r"^tps = ([\d.]+)", said, re.M)[1])


def restart_machines(cluster, with_cluster):
    for node in cluster.nodes():
        cluster.lab.sh(node, "rm -f /etc/cluster/off" if with_cluster else "touch /etc/cluster/off")
    for node in cluster.nodes():
        cluster.lab.crash(node)
    for node in cluster.nodes():
        cluster.lab.boot(node)


def by_hand(cluster, seconds):
    restart_machines(cluster, False)
    run(cluster, "mount /pgdata")
    tps = pgbench(cluster, seconds)
    run(cluster, "umount /pgdata")
    return tps


def by_cluster(cluster, seconds):
    restart_machines(cluster, True)
    cluster.wait_members()
    run(cluster, f"clrg online -eM -n {NODE} db")
    tps = pgbench(cluster, seconds)
    run(cluster, "clrg offline db")
    return tps


def measure(cluster, rounds, seconds):
    for node in cluster.nodes():
        cluster.lab.sh(node, "mkdir /pgdata; echo /shared/pg /pgdata ext4 noauto 0 0 >>/etc/fstab")
    run(cluster, SETUP)
    run(cluster, "clrt register SUNW.HAStoragePlus; clrg create db; clrs create -g db -t SUNW.HAStoragePlus -p FilesystemMountPoints=/pgdata disk")
    by_hand(cluster, seconds)           # not counted: the image gets its blocks
    tps = {by_hand: [], by_cluster: []}
    for i in range(rounds):
        for kind in (by_hand, by_cluster) if i % 2 else (by_cluster, by_hand):
            tps[kind].append(kind(cluster, seconds))
    print(f"{'transactions/s':<20} {'min':>7} {'median':>7} {'max':>7}")
    for name, values in (("mounted by hand", tps[by_hand]), ("SUNW.HAStoragePlus", tps[by_cluster])):
        print(f"{name:<20} {min(values):7.0f} {statistics.median(values):7.0f} {max(values):7.0f}")
    logs = [math.log(ours / plain) for ours, plain in zip(tps[by_cluster], tps[by_hand])]
    mean, error = statistics.mean(logs), 2 * statistics.stdev(logs) / math.sqrt(rounds)
    print(f"mean ratio of the pairs: {math.exp(mean):.3f}; with two standard errors: {math.exp(mean - error):.3f} to {math.exp(mean + error):.3f}")


def main(stage, rounds=7, seconds=4):
    if not os.path.exists(f"{BIN}/pgbench"):
        sys.exit("storage.py needs PostgreSQL: apt-get install postgresql-15")
    if int(rounds) < 2:
        sys.exit("storage.py needs at least 2 rounds")
    cluster = Cluster(Lab(f"bench-storage-{os.getpid()}"), stage)
    try:
        cluster.up(nodes=2)
        measure(cluster, int(rounds), int(seconds))
    finally:
        cluster.lab.down()


if __name__ == "__main__":
    if not 2 <= len(sys.argv) <= 4:
        sys.exit(__doc__)
    main(*sys.argv[1:])
