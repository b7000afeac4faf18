"""Machines that are so slow that a daemon or a keeper does not run for seconds."""
import pytest
from database_lab import Database

pytestmark = pytest.mark.long
TOOLS = "/usr/cluster/lib/rgm/types/replicas"
STALLS_THE_KEEPER = f"""#!/bin/bash
keeper=$(pgrep -f '^[^ ]*_replica_keeper') && kill -STOP $keeper && : >/run/stalled
(sleep 6; kill -CONT $keeper) >/dev/null 2>&1 &
sleep 3; exec -a "$0" {TOOLS}/primary "$@"
"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3, takeover_ms=5000)


def test_a_stalled_keeper_does_not_undo_a_new_database(cluster):
    cluster.lab.sh("node1", f"cp -aT {TOOLS} /srv/tools && mount --bind /srv/tools {TOOLS} && "
                            f"rm {TOOLS}/primary_position && install /dev/stdin {TOOLS}/primary_position",
                   input=STALLS_THE_KEEPER)
    Database(cluster).create()
    cluster.lab.sh("node1", "test -e /run/stalled")


def test_pmfd_may_hang_for_twice_a_long_lease(cluster):
    cluster.lab.sh("node3", "pid=$(pgrep -o -x pmfd); kill -STOP $pid; sleep 7; kill -CONT $pid; pmfadm -L")
    cluster.lab.sh("node3", "kill -STOP $(pgrep -o -x pmfd)")
    assert cluster.lab.wait_end("node3", 15).state == "panicked"
