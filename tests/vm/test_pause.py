"""The hypervisor stops a machine, as for a live migration.  Its clock stands still, and its kernel, too."""
import time

from vm import wait
from vm_cluster import LIMIT_S, NODES, TAKEOVER_MS, keys, status


def lives(node):
    return [each["incarnation"] for each in status(node)["nodes"]]


def test_a_stopped_machine_goes_on_with_its_service(cluster):
    one, two = cluster.nodes
    one.sh("cluster set -p heartbeat_timeout=120000 -p max_patience=60000 -p machines_pause=yes; "
           "cluster service add job --run 'sleep 9999'; clrg switch -n node2 job-rg; "
           "clrg set -p Takeover_after=Heartbeat_timeout job-rg")
    wait(lambda: keys(one) == set(NODES), LIMIT_S, "both keys are on the disk")
    before = lives(one), two.sh("pgrep -fx 'sleep 9999'")
    two.tell_hypervisor("stop")
    wait(lambda: status(one)["patience"]["waits"], LIMIT_S, "node1 waits")
    time.sleep(TAKEOVER_MS / 1000)
    two.tell_hypervisor("cont")
    wait(lambda: status(one)["nodes"][1]["pauses"]["longest_ms"] > TAKEOVER_MS, LIMIT_S, "the pause is known")
    wait(lambda: keys(one) == set(NODES), LIMIT_S, "both keys are on the disk again")
    assert (lives(one), two.sh("pgrep -fx 'sleep 9999'")) == before
