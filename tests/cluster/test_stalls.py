"""Machines that stall all the time, with the timers that users get."""
import os
import random
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from database_lab import Database, Writer
from patience_tools import lives, node_of, paused

pytestmark = [pytest.mark.long, pytest.mark.timers]
SECONDS = int(os.environ.get("STALL_SECONDS", 600))


def stall(lab, node):
    dice, end = random.Random(node), time.monotonic() + SECONDS
    while time.monotonic() < end:
        time.sleep(dice.uniform(2, 8))
        lab.freeze(node, wait=False)
        time.sleep(dice.uniform(0.05, 0.5))
        lab.thaw(node)


def test_after_the_first_false_alarm_nothing_moves(make_cluster):
    cluster = make_cluster(nodes=3)
    db = Database(cluster)
    db.create()
    with paused(cluster, db.settle()):
        time.sleep(0.5)
    cluster.web_files("slow")
    cluster.lab.sh("node1", "cluster service add slow --address 10.88.0.202 --port 80 "
                            "--probe http://127.0.0.1/ --run 'sleep 8; exec nginx -c /etc/nginx-slow.conf'")
    primary, slow, before = db.settle(), cluster.wait_online("slow-rg"), lives(cluster)
    writer = Writer(cluster.lab, db.address, pause_ms=50)
    with ThreadPoolExecutor() as threads:
        list(threads.map(lambda node: stall(cluster.lab, node), cluster.nodes()))
    writer.commit_after(time.monotonic())
    writer.stop()
    status = cluster.wait_members()
    assert all(node_of(status, node)["pauses"]["count"] > SECONDS / 30 for node in cluster.nodes())
    assert (db.settle(), cluster.wait_online("slow-rg"), lives(cluster)) == (primary, slow, before)
    assert len({commit.timeline for commit in writer.commits}) == 1 and not db.lost(writer)
