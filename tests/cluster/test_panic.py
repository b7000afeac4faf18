"""The end of a node whose kernel needs time to reboot."""
import pathlib

import pytest

from conftest import BUILD

from clusterlab_lib import Lab
from cluster_lab import Cluster

pytestmark = pytest.mark.timers


@pytest.mark.long
def test_no_process_runs_during_a_slow_reboot(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))

    def wait_true(line):
        cluster.wait_for(lambda _: cluster.cmd("node3", "sh", "-c", line).returncode == 0, timeout=20, why=line)

    try:
        cluster.up(nodes=3, clients=0)
        cluster.lab.spawn("node3", "sleep", "1000")
        cluster.lab.spawn("node3", "sh", "-c", "exec strace -e reboot -e inject=reboot:delay_enter=600s -p $(pgrep -x failfastd)")
        wait_true("pgrep -fx 'sleep 1000' && grep '^TracerPid:.[1-9]' /proc/$(pgrep -x failfastd)/status")
        # The host reads the state, because the panic would also stop a pgrep in the node.
        sleeper = int(cluster.lab.sh("node3", "pgrep -fx 'sleep 1000'"))
        status = pathlib.Path(f"/proc/{cluster.lab.pid('node3')}/root/proc/{sleeper}/status")
        assert "State:\tT" not in status.read_text()
        cluster.lab.spawn("node3", "pkill", "-9", "-x", "clusterd")
        cluster.wait_for(lambda _: "State:\tT" in status.read_text(), timeout=20, why="a stopped process")
    finally:
        cluster.lab.down()
