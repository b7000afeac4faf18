"""Services that use a cluster file system keep its server online, and stop before it."""
import pytest

from conftest import do

STOP = "#!/bin/sh\nsleep 1; echo bye >>/global/web/last; sync /global/web/last; pkill -x sleep\n"


@pytest.mark.long
def test_the_server_outlasts_its_users(make_cluster):
    cluster = make_cluster(nodes=3)
    lab = cluster.lab
    lab.disk_add("shared", "64M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
    do(cluster, "cldevice populate")
    lab.exec("node1", "mkfs.ext4", "-q", "-b", "4096", lab.disk_device("node1", "shared"))
    for line in ("cluster mount d1 /global/web", "clrt register SUNW.HAStoragePlus SUNW.gds",
                 "clrg create -n node3 user", "clrg online -M user",
                 "clrs create -g user -t SUNW.HAStoragePlus -p FilesystemMountPoints=/global/web files"):
        do(cluster, line)
    lab.exec("node3", "sh", "-c", "cat >/opt/stop; chmod +x /opt/stop", input=STOP)
    cluster.cmd("node1", "clrs", "create", "-g", "user", "-t", "SUNW.gds", "-p", "Network_aware=FALSE",
                "-p", "Resource_dependencies=files", "-p", "Start_command=/bin/sleep 1000",
                "-p", "Probe_command=/bin/true",
                "-p", "Stop_command=/opt/stop", "writer", check=True)
    refused = cluster.cmd("node1", "clrg", "offline", "global-web-rg")
    assert refused.returncode and "user is online and uses the cluster file system" in refused.stderr

    do(cluster, "clrg offline +")
    assert "/global/web has no server" in do(cluster, "cluster status --short")
    do(cluster, "clrg online +")
    assert lab.sh("node2", "cat /global/web/last") == "bye\n"

    cluster.cmd("node1", "cluster", "shutdown", "-y", "-g", "0")
    for node in cluster.nodes():
        assert lab.wait_end(node, 30).state == "off", cluster.last_words()
    for node in cluster.nodes():
        lab.boot(node)
    cluster.wait_members()
    cluster.wait_online("user")
    assert lab.sh("node3", "cat /global/web/last") == "bye\nbye\n"
