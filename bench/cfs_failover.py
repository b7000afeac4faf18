#!/usr/bin/python3
"""What programs notice when the primary of a cluster file system loses its power.

    cfs_failover.py STAGE [CRASHES]

Three simulated machines; programs on two of them write, append, and make and remove directories, without a rest.  The third one is the primary and
crashes, CRASHES times (default 10).  Prints the pauses of the programs relative to takeover_time.  Fails if an operation was lost or doubled.
"""
import os
import statistics
import subprocess
import sys

SOURCE = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path.insert(0, os.path.join(SOURCE, os.environ.get("BUILD", "build"), "tools/lab"))

from clusterlab_lib import Lab
from cluster_lab import NO_PARKING, Cluster
from proving_lab import prove

PATH, GROUP = "/global/bench", "global-bench-rg"


def set_up(cluster):
    cluster.up(nodes=3, clients=0, heartbeat_ms=NO_PARKING)      # the disk is not fenced, so the takeover waits for heartbeat_timeout
    cluster.lab.disk_add("shared", "200M", kind="scsi")       # a nearly full disk has no write-behind
    cluster.lab.sh("node1", f"cldevice populate && mkfs.ext4 -q -b 4096 /dev/did/dsk/d1 && cluster mount d1 {PATH}")


def start_writer(cluster, node):
    cluster.wait_for(lambda _: f" {PATH} " in cluster.lab.sh(node, "cat /proc/mounts"), node, why="the mount")
    with open(os.path.join(SOURCE, "tests/cluster/cfs_writer.py")) as program:
        writer = cluster.lab.popen(node, "/usr/bin/python3", "-c", program.read(), PATH, node, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    assert writer.stdout.readline() == "ready\n"
    cluster.wait_for(lambda _: f"{node} 10\n" in cluster.lab.sh(node, f"cat {PATH}/log"), node, why="the first writes")
    return writer


def check_writer(cluster, node, writer, reader):
    """Ends the program, and compares its files on the node `reader`.  Returns its rounds, and its longest pause in ms."""
    rounds, pause_s = writer.communicate("\n", timeout=60)[0].split()
    numbers = [str(i) for i in range(int(rounds) + 1)]
    assert cluster.lab.sh(reader, f"sed -n 's/^{node} //p' {PATH}/log").split() == numbers[:-1], "appends were lost or doubled"
    assert cluster.lab.sh(reader, f"od -An -v -tu8 {PATH}/records{node}").split() == numbers[1:], "writes were lost"
    return int(rounds), float(pause_s) * 1000


def crash_primary(cluster):
    primary = cluster.wait_online(GROUP)
    one, two = (node for node in cluster.nodes() if node != primary)
    writers = {node: start_writer(cluster, node) for node in (one, two)}
    prove(cluster.wait_online(GROUP) == primary and all(w.poll() is None for w in writers.values()), "the crash would hit no writing program")
    cluster.lab.crash(primary)
    cluster.lab.sh(one, f"touch {PATH}/back", timeout=60)
    found = [check_writer(cluster, one, writers[one], two), check_writer(cluster, two, writers[two], one)]
    cluster.lab.sh(one, f"rm {PATH}/log {PATH}/records*")
    cluster.mend()
    return found


def main():
    crashes = int(sys.argv[2]) if len(sys.argv) > 2 else 10
    cluster = Cluster(Lab(f"bench-cfs-{os.getpid()}"), os.path.abspath(sys.argv[1]))
    try:
        set_up(cluster)
        takeover = cluster.status()["takeover_time_ms"]
        rounds, pauses = zip(*(found for _ in range(crashes) for found in crash_primary(cluster)))
    finally:
        cluster.lab.down()
    print(f"{crashes} power cuts of the primary, {sum(rounds)} rounds of five operations: none lost, none doubled")
    for name, ms in (("median", statistics.median(pauses)), ("longest", max(pauses))):
        print(f"  {name + ' pause':14}{ms:6.0f} ms = takeover_time {ms - takeover:+.0f} ms = {ms / takeover:.2f} x takeover_time")


if __name__ == "__main__":
    main()
