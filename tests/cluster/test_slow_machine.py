"""A directory service or a disk needs seconds to answer.  The node must keep its lease and its services."""
import base64
import subprocess

import pytest

from conftest import BUILD

from clusterlab_lib import Lab
from cluster_lab import Cluster

pytestmark = pytest.mark.timers

GROUP = "web-rg"
DELAY_S = 2                     # several times the lease
# Loaded into every process of the nodes.  Files already in memory, like the daemon itself, are not slowed down.
SLOW = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <grp.h>
#include <pwd.h>
#include <string.h>
#include <unistd.h>
#define NEXT(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))
static void wait_if(const char *what) { if (access(what, F_OK) == 0) sleep(%d); }
struct passwd *getpwuid(uid_t uid)       { wait_if("/etc/slow-names"); return NEXT(getpwuid)(uid); }
struct group *getgrnam(const char *name) { wait_if("/etc/slow-names"); return NEXT(getgrnam)(name); }
int execv(const char *file, char *const argv[])  { wait_if("/etc/slow-programs"); return NEXT(execv)(file, argv); }
int execvp(const char *file, char *const argv[])
{
	if (strcmp(file, "/proc/self/exe") != 0)
		wait_if("/etc/slow-programs");
	return NEXT(execvp)(file, argv);
}
""" % DELAY_S


# Runs before the cluster software of a node starts for the first time.
SETUP = """#!/bin/sh
base64 -d >/opt/slow.so <<'EOT'
%sEOT
echo anna:x:4711:4711::/:/bin/sh >>/etc/passwd
printf 'cluster-admin:x:4712:anna\\ncluster-operate:x:4713:\\n' >>/etc/group
echo /opt/slow.so >/etc/ld.so.preload
exec /usr/cluster/lib/sc/lab-setup "$@"
"""


@pytest.fixture(scope="module")
def cluster(lab_name, tmp_path_factory):
    folder = tmp_path_factory.mktemp("slow")
    subprocess.run(["cc", "-shared", "-fPIC", "-o", folder / "slow.so", "-x", "c", "-"], input=SLOW, text=True, check=True)
    (folder / "setup").write_text(SETUP % base64.encodebytes((folder / "slow.so").read_bytes()).decode())
    (folder / "setup").chmod(0o755)
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3, setup=folder / "setup")
        cluster.web(GROUP, "app1")
        yield cluster
    finally:
        cluster.lab.down()


def test_an_operator_moves_services_and_changes_no_configuration(cluster):
    operator = ["setpriv", "--reuid=4714", "--regid=4714", "--groups=4713"]
    moved = cluster.cmd("node2", *operator, "/usr/cluster/bin/scswitch", "-z", "-g", GROUP, "-h", "node2")
    assert moved.returncode == 0, moved.stderr
    refused = cluster.cmd("node2", *operator, "/usr/cluster/bin/scrgadm", "-c", "-g", GROUP, "-y", "RG_description=x")
    assert refused.returncode != 0 and "members of the group cluster-admin may change the cluster" in refused.stderr
    stranger = cluster.cmd("node2", "setpriv", "--reuid=4714", "--regid=4714", "--clear-groups", "/usr/cluster/bin/scswitch", "-F", "-g", GROUP)
    assert stranger.returncode != 0 and "permission denied" in stranger.stderr
    assert cluster.wait_online(GROUP, timeout=15) == "node2"


@pytest.mark.long
def test_a_name_service_that_takes_seconds(cluster):
    """A member of the group cluster-admin changes a property.  The history must show the user, by name or by number."""
    change = ["setpriv", "--reuid=4711", "--regid=4711", "--groups=4712", "/usr/cluster/bin/scrgadm", "-c", "-g", GROUP, "-y"]
    for slow, by in ((False, "anna@node2"), (True, "uid 4711@node2")):
        if slow:
            cluster.lab.sh("node2", "touch /etc/slow-names")
        done = cluster.cmd("node2", *change, f"RG_description={by.split()[0]}")
        assert done.returncode == 0, done.stderr
        assert by in cluster.cmd("node1", "cluster", "history", check=True).stdout
    assert cluster.lab.status("node2").state == "up"


@pytest.mark.long
def test_a_fence_agent_on_a_slow_disk(cluster):
    """The remaining members must not lose their leases while they fence the crashed node."""
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-c", "mkdir -p /opt/cluster/lib/fence; cat >/opt/cluster/lib/fence/fence_slow; "
                         "chmod 755 /opt/cluster/lib/fence/fence_slow", input="#!/bin/sh\ncat >/dev/null\n")
    for node in cluster.nodes():
        cluster.cmd("node1", "clnode", "set", "-p", "fence.1.agent=fence_slow", "-p", "fence.1.port=x", node, check=True)
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=required", check=True)
    cluster.cmd("node1", "scswitch", "-z", "-g", GROUP, "-h", "node3", check=True)
    for node in ("node1", "node2"):
        cluster.lab.sh(node, "touch /etc/slow-programs")
    cluster.lab.crash("node3")
    cluster.wait_for(lambda s: "ONLINE" in [cluster.group_state(s, GROUP, n) for n in ("node1", "node2")], timeout=60)
    assert [cluster.lab.status(n).state for n in ("node1", "node2")] == ["up", "up"]
    node3 = next(n for n in cluster.status()["nodes"] if n["name"] == "node3")
    assert "fence_slow" in node3["fenced"]
