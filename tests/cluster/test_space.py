"""A full file system is a problem.  Forecasts know the wait for a cluster file system."""
import json
import subprocess
import time

import pytest

from conftest import do
from test_unfit import INSTALL, RTR

pytestmark = pytest.mark.long

HEARTBEAT_MS = 8000


@pytest.fixture(scope="module")
def cluster(make_cluster):
    """node2 runs app-rg with /global/web, which it also serves, and next-rg, which depends on app-rg.
    node3 runs far-rg with the same files, and local-rg with /data."""
    made = make_cluster(nodes=3, heartbeat_ms=HEARTBEAT_MS)
    made.lab.disk_add("files", "32M", kind="scsi")
    made.lab.disk_add("data", "32M", kind="scsi")
    do(made, "cldevice populate")
    for node in made.nodes():
        made.lab.sh(node, "mkdir /data; echo /dev/did/dsk/d2 /data ext4 noauto 0 0 >>/etc/fstab")
        made.lab.sh(node, INSTALL + "; echo 'date >/global/web/up; sync /global/web/up' >/run/start")
    made.lab.sh("node1", "cat >/opt/picky/rtr; clrt register -f /opt/picky/rtr TEST.picky", input=RTR)
    made.lab.sh("node1", """set -e; mkfs.ext4 -q -b 4096 /dev/did/dsk/d1; mkfs.ext4 -q -N 100 /dev/did/dsk/d2
        cluster mount d1 /global/web; clrg switch -n node2 global-web-rg
        clrt register SUNW.HAStoragePlus SUNW.gds
        clrg create -n node2,node1 app-rg; clrg create -n node2,node1 -p RG_dependencies=app-rg next-rg
        clrg create -n node3 far-rg; clrg create -n node3 local-rg
        clrs create -g app-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/global/web files
        clrs create -g app-rg -t TEST.picky -p Resource_dependencies=files app
        clrs create -g far-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/global/web far
        clrs create -g local-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data data
        clrs create -g next-rg -t SUNW.gds -p Network_aware=FALSE -p 'Start_command=/bin/sleep 9999' next
        clrg online -M app-rg far-rg local-rg next-rg""")
    return made


def low(status):
    return [(node["name"], each["path"], each["lacks"], each["full"])
            for node in status["nodes"] for each in node.get("low_space", [])]


@pytest.mark.parametrize("node, directory, fill, found, title", [
    ("node3", "/data", "cat /dev/zero >big", ("node3", "/data", "blocks", True), "/data on node3 is full"),
    ("node3", "/data", "seq 200 | xargs touch", ("node3", "/data", "inodes", True),
     "/data on node3 has no inode left"),
    ("node1", "/global/web", "cat /dev/zero >big", ("node2", "/global/web", "blocks", True),
     "/global/web on node2 is full"),
    ("node3", "/etc/cluster", "head -c $(($(stat -f -c '%a*%S' .) - 200000)) /dev/zero >big",
     ("node3", "/etc/cluster", "blocks", False), "/etc/cluster on node3 is nearly full"),
], ids=["blocks", "inodes", "cluster-file-system", "nearly"])
def test_it_is_a_problem_until_there_is_room(cluster, node, directory, fill, found, title):
    if directory == "/etc/cluster":
        cluster.lab.small_disk(node, directory, "8M")
    watch = cluster.lab.popen("node1", "cluster", "watch", "--json", stdout=subprocess.PIPE, text=True)
    events = (line for line in map(json.loads, watch.stdout) if line["kind"] in ("state", "space"))
    try:
        assert low(next(events)["status"]) == []
        cluster.lab.sh(node, f"mkdir {directory}/fill; cd {directory}/fill; {fill}; sync -f .; true")
        cluster.wait_for(lambda status: low(status) == [found])
        assert title in do(cluster, "cluster status --short")
        assert f"{found[1]} on {found[0]} has" in cluster.cmd("node1", "scstat").stderr
        event = next(events)
        assert (event["node"], event["name"]) == found[:2] and event["severity"] in ("warning", "error")
        cluster.lab.sh(node, f"rm -r {directory}/fill; sync -f {directory}")
        assert "OK" in (event["to"] for event in events)
        assert low(cluster.status()) == []
    finally:
        watch.kill()


def test_the_forecast_has_the_wait_for_the_file_system(cluster):
    for group in "app-rg", "next-rg", "far-rg":
        assert "after 8 s" in do(cluster, f"clrg explain {group}")
    forecast = json.loads(do(cluster, "cluster simulate --crash node2 --json"))
    predicted = {group["group"]: group["interrupted_ms"] for group in forecast["groups"]}
    assert min(predicted[group] for group in ("app-rg", "next-rg", "far-rg")) >= HEARTBEAT_MS
    assert json.loads(do(cluster, "cluster simulate --crash node1 --json"))["groups"] == []
    began = time.monotonic()
    cluster.lab.crash("node2")
    cluster.wait_online("next-rg", "node1")
    real_ms = (time.monotonic() - began) * 1000
    print(f"predicted {predicted}, real {real_ms:.0f} ms")
    assert real_ms > HEARTBEAT_MS - 1000
