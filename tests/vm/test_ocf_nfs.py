"""The OCF agent exportfs with the NFS server of the kernel, which runs on both nodes."""

import os

import pytest

from vm import each, wait

pytestmark = [pytest.mark.long, pytest.mark.skipif(not all(map(os.path.exists, ["/usr/lib/ocf/resource.d/heartbeat/exportfs", "/usr/sbin/exportfs"])),
                                                   reason="needs resource-agents and nfs-kernel-server")]
SERVER = """modprobe nfsd; mount -t nfsd nfsd /proc/fs/nfsd
mkdir -p /srv/share /run/rpcbind; mount -t tmpfs share /srv/share; hostname >/srv/share/who
rpcbind; rpc.mountd; rpc.nfsd -N 4 2"""
PROPERTIES = ["-p", "directory=/srv/share", "-p", "clientspec=10.88.0.0/24", "-p", "fsid=7", "-p", "options=ro,insecure,no_subtree_check"]


@pytest.fixture(scope="module")
def nodes(cluster):
    each(lambda node: node.sh(SERVER), cluster.nodes)
    return cluster.nodes


def serves(node):
    return node.exec("nfs-cat", f"nfs://{node.name}/srv/share/who", check=False).stdout.strip() == node.name


def test_start_stop_kill_switch_crash(nodes):
    one, two = nodes
    one.sh("clrt register ocf:heartbeat:exportfs; clrg create rg")
    one.exec("clrs", "create", "-g", "rg", "-t", "OCF.heartbeat.exportfs", *PROPERTIES, "rs")
    one.sh("clrg online -M rg")
    assert serves(one) and not serves(two)
    one.sh("exportfs -u 10.88.0.0/24:/srv/share")
    wait(lambda: serves(one) and "Service is online" in one.sh("clrs status rs"), 120, "the restart")
    assert one.sh("scha_resource_get -O NUM_RESOURCE_RESTARTS -R rs").strip() == "1"
    one.sh("clrg switch -n node2 rg")
    assert serves(two) and not serves(one)
    two.crash()
    wait(lambda: serves(one) and "Service is online" in one.sh("clrs status -n node1 rs"), 120, "the failover")
    one.sh("clrg offline rg")
    assert not serves(one)


def test_agentcheck(nodes):
    """An action takes seconds here, so this leaves out the checks that start many times, and those for daemons."""
    checks = "validate,monitor-check,stop-first,start-twice,stop-twice"
    assert " 0 failures" in nodes[0].exec("agentcheck", "ocf:heartbeat:exportfs", *PROPERTIES, "-p", "Probe_timeout=20", "-t", checks, timeout=600).stdout
