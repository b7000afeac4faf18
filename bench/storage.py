#!/usr/bin/python3
"""What SUNW.HAStoragePlus costs a database: pgbench on a file system that a running cluster has mounted and monitors, relative to a copy of that
file system on a machine without a cluster.

    storage.py STAGE [ROUNDS [SECONDS]]

The speed of a host drifts by far more than the difference that is measured.  So both databases run at the same time, and their clients take turns,
for a tenth of a second each.  Each round starts from new copies of the same data.

The daemons of the cluster cannot be paused, so they slow down both databases alike.  Their processor time is measured, and subtracted at the end.
"""
import math
import os
import signal
import statistics
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", os.environ.get("BUILD", "build"), "tools/lab"))

from clusterlab_lib import Lab
from cluster_lab import Cluster

OURS, PLAIN = "node1", "client1"
TURN_S = 0.1
BIN = "/usr/lib/postgresql/15/bin"
AS_POSTGRES = f"setpriv --reuid=postgres --regid=postgres --init-groups {BIN}"
START = f"{AS_POSTGRES}/pg_ctl -s -D /pgdata/data -l /tmp/postgres.log -o '-k /tmp -c listen_addresses= -c autovacuum=off' start"
STOP = f"{AS_POSTGRES}/pg_ctl -s -D /pgdata/data stop"
PGBENCH = f"{AS_POSTGRES}/pgbench -h /tmp -U postgres"
SETUP = f"""
truncate -s 400M /shared/original
mkfs.ext4 -q -b 4096 -E lazy_itable_init=0,lazy_journal_init=0 /shared/original
mount /shared/original /pgdata
install -d -o postgres -m 700 /pgdata/data
{AS_POSTGRES}/initdb -D /pgdata/data -A trust --no-sync
{START}
{PGBENCH} -i -q -s 2
{STOP}
umount /pgdata
cp /shared/original /shared/{OURS}
clrt register SUNW.HAStoragePlus
clrg create db
clrs create -g db -t SUNW.HAStoragePlus -p FilesystemMountPoints=/pgdata disk
"""
MOUNT = {OURS: f"clrg online -eM -n {OURS} db", PLAIN: f"mount /shared/{PLAIN} /pgdata"}
UNMOUNT = {OURS: "clrg offline db", PLAIN: "until umount /pgdata; do sleep 0.1; done"}       # pg_ctl returns just before the server ends


def run(lab, machine, script):
    return lab.exec(machine, "sh", "-ec", f"cd /; PATH=/usr/cluster/bin:$PATH\n{script}", timeout=120).stdout


def threads_ns(lab):
    """The processor time of each thread of the cluster node so far."""
    return dict(line.split()[0].split(":") for line in run(lab, OURS, "grep -s . /proc/[0-9]*/task/*/schedstat || true").splitlines())


def log_of(machine):
    return f"/tmp/transactions-{os.getpid()}-{machine}"


def take_turns(machines, seconds):
    """Returns the times in which the client of each machine ran alone: {machine: [(begin, end)]}."""
    pid = {machine: int(subprocess.check_output(["pgrep", "-f", f"^{BIN}/pgbench .*{log_of(machine)}"])) for machine in machines}
    turns = {machine: [] for machine in machines}
    running, paused = machines
    until = time.time() + seconds
    while time.time() < until:
        os.kill(pid[paused], signal.SIGSTOP)
        os.kill(pid[running], signal.SIGCONT)
        begin = time.time()
        time.sleep(TURN_S)
        turns[running].append((begin, time.time()))
        running, paused = paused, running
    os.kill(pid[running], signal.SIGCONT)
    return turns


def start_client(lab, machine, seconds):
    log = log_of(machine)
    script = f"cd /; {PGBENCH} -n -c 2 -T {seconds} -l --log-prefix={log} >/dev/null; cat {log}.*; rm {log}.*"
    return lab.popen(machine, "sh", "-ec", script, stdout=subprocess.PIPE, text=True)


def one_round(lab, machines, seconds):
    """Transactions per second of each machine; and the share of all processors that the daemons of one node have used."""
    for machine in machines:
        run(lab, machine, f"cp --sparse=never /shared/original /shared/{machine}\n{MOUNT[machine]}\nmountpoint /pgdata")
    before, began_ns = threads_ns(lab), time.monotonic_ns()
    for machine in machines:
        run(lab, machine, START)
    programs = {machine: start_client(lab, machine, seconds + 1) for machine in machines}
    time.sleep(0.5)                     # the caches fill
    all_turns = take_turns(machines, seconds)
    used_ns = sum(int(ns) - int(before[thread]) for thread, ns in threads_ns(lab).items() if thread in before)
    share = used_ns / (time.monotonic_ns() - began_ns) / os.cpu_count()
    tps = {}
    for machine, turns in all_turns.items():
        rows = map(str.split, programs[machine].communicate(timeout=60)[0].splitlines())
        ended = [int(row[4]) + int(row[5]) / 1e6 for row in rows]
        tps[machine] = sum(begin <= moment < end for moment in ended for begin, end in turns) / sum(end - begin for begin, end in turns)
        run(lab, machine, f"{STOP}\n{UNMOUNT[machine]}")
    return tps, share


def measure(cluster, rounds, seconds):
    for node in cluster.nodes():
        run(cluster.lab, node, f"mkdir /pgdata; echo /shared/{OURS} /pgdata ext4 noauto 0 0 >>/etc/fstab")
    run(cluster.lab, PLAIN, "mkdir /pgdata")
    run(cluster.lab, OURS, SETUP)
    results, shares = zip(*(one_round(cluster.lab, (OURS, PLAIN) if i % 2 else (PLAIN, OURS), seconds) for i in range(rounds)))
    print(f"{'transactions/s':<20} {'min':>7} {'median':>7} {'max':>7}")
    for name, machine in (("without a cluster", PLAIN), ("SUNW.HAStoragePlus", OURS)):
        values = [tps[machine] for tps in results]
        print(f"{name:<20} {min(values):7.0f} {statistics.median(values):7.0f} {max(values):7.0f}")
    logs = [math.log(tps[OURS] / tps[PLAIN]) for tps in results]
    mean, error = statistics.mean(logs), 2 * statistics.stdev(logs) / math.sqrt(rounds)
    print(f"median ratio of the pairs: {math.exp(statistics.median(logs)):.3f}; their mean with two standard errors: {math.exp(mean - error):.3f} to {math.exp(mean + error):.3f}")
    share = statistics.median(shares)
    print(f"the daemons of the node use {share:.1%} of {os.cpu_count()} processors; if all of that is lost: {math.exp(statistics.median(logs)) * (1 - share):.3f}")


def main(stage, rounds=20, seconds=8):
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
