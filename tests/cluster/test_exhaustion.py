"""A node that runs out of something is not reset, and a service that still answers there stays."""
import contextlib
import os
import pathlib
import resource
import signal
import time

import pytest
from conftest import do
from polling import poll
from test_self_test import MIB, THRASH, await_impairment, await_recovery, full_conntrack, limited

pytestmark = [pytest.mark.long, pytest.mark.timeout(300)]

WATCH_S = 25    # longer than the Outage_limit of the service
NGINX = "pid /run/w.pid; events {} http { access_log off; server { listen 80; return 200 %s; } }"


@pytest.fixture(scope="module")
def made(make_cluster):
    cluster = make_cluster(nodes=3, programs=True, takeover_ms=2000, heartbeat_ms=20000)
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-c", "cat >/etc/web.conf; sync /etc/web.conf /etc", input=NGINX % node)
    cluster.cmd("node1", "cluster", "service", "add", "web", "--address", "app1", "--port", "80",
                "--probe", "http://app1/", "--run", "/usr/sbin/nginx -c /etc/web.conf",
                "-n", "node2,node3", check=True)
    return cluster


@pytest.fixture
def cluster(made):
    made.mend(60)
    await_recovery(made)
    do(made, "clrg switch -n node2 web-rg")
    return made


def pids_of(cluster, name):
    pids = []
    for folder, _, _ in os.walk(cluster.lab.cgroup / "node2"):
        with contextlib.suppress(OSError):      # the cgroup of a probe comes and goes
            pids += pathlib.Path(folder, "cgroup.procs").read_text().split()
    return sorted(pid for pid in pids if comm(pid) == name)


def comm(pid):
    with contextlib.suppress(OSError):
        return pathlib.Path(f"/proc/{pid}/comm").read_text().strip()


def served(cluster):
    return cluster.lab.sh("client1", "curl -sm5 --noproxy '*' http://app1/", check=False)


@contextlib.contextmanager
def no_process_ids(cluster):
    with limited(cluster, "pids") as group:
        (group / "pids.max").write_text("1")
        try:
            await_impairment(cluster, "pids", "pids.max")
            yield
        finally:
            (group / "pids.max").write_text("max")


@contextlib.contextmanager
def no_descriptors(cluster):
    daemons = [int(pid) for name in ("clusterd", "pmfd") for pid in pids_of(cluster, name)]
    before = {pid: resource.prlimit(pid, resource.RLIMIT_NOFILE) for pid in daemons}
    for pid, (_, hard) in before.items():
        used = {int(fd.name) for fd in pathlib.Path(f"/proc/{pid}/fd").iterdir()}
        resource.prlimit(pid, resource.RLIMIT_NOFILE, (min(set(range(len(used) + 1)) - used), hard))
    try:
        yield
    finally:
        for pid, limits in before.items():
            with contextlib.suppress(ProcessLookupError):
                resource.prlimit(pid, resource.RLIMIT_NOFILE, limits)


@contextlib.contextmanager
def thrashing(cluster):
    with limited(cluster, "memory") as group, contextlib.ExitStack() as undo:
        (group / "memory.limit_in_bytes").write_text(str(1000 * MIB))
        hog = cluster.lab.popen("node2", "sh", "-c", 'echo $$ >/sys/fs/cgroup/memory/cgroup.procs; exec "$@"',
                                "sh", "/usr/bin/python3", "-c", THRASH, str(920 * MIB))
        undo.callback(hog.wait)
        undo.callback(cluster.lab.sh, "node2", "fuser -k /var/tmp/pages", check=False)
        await_impairment(cluster, "memory", "memory.max", 60)
        yield


@contextlib.contextmanager
def no_conntrack(cluster):
    with full_conntrack(cluster, "node2"):
        yield


@contextlib.contextmanager
def cold_hung_disk(cluster):
    cluster.lab.evict("node2")
    cluster.lab.system_disk("node2", "hang")
    try:
        yield
    finally:
        cluster.lab.system_disk("node2", "ok")


SHORTAGES = [no_process_ids, no_descriptors, thrashing, no_conntrack, cold_hung_disk]


@pytest.mark.parametrize("shortage", SHORTAGES)
def test_the_node_and_its_service_stay(cluster, shortage):
    servers, incarnation = pids_of(cluster, "nginx"), cluster.lab.sh("node2", "cat /run/cluster/incarnation")
    with shortage(cluster):
        began, epoch = time.monotonic(), cluster.status()["epoch"]
        cluster.lab.crash("node3")
        cluster.lab.boot("node3")
        cluster.wait_for(lambda status: status["epoch"] > epoch)
        cluster.wait_members(timeout=30)
        asked = time.monotonic()
        do(cluster, f"clrg set -p RG_description={shortage.__name__} web-rg")
        assert time.monotonic() - asked < 5 or shortage is no_descriptors
        while time.monotonic() < began + WATCH_S:
            assert served(cluster) == "node2"
            time.sleep(1)
    cluster.wait_online("web-rg", "node2")
    assert pids_of(cluster, "nginx") == servers
    assert cluster.lab.sh("node2", "cat /run/cluster/incarnation") == incarnation


@pytest.mark.parametrize("shortage", SHORTAGES)
def test_a_service_that_dies_meanwhile_comes_back_without_an_administrator(cluster, shortage):
    with shortage(cluster):
        for pid in pids_of(cluster, "nginx"):
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(pid), signal.SIGKILL)
        is_back = poll(lambda: served(cluster), 15)
        assert is_back or shortage not in (thrashing, no_conntrack)     # else no Stop method can run yet
    assert poll(lambda: served(cluster), 15)
    assert cluster.lab.status("node2").state == "up"
