"""Services wait for a cluster file system that fails over.  No kind of fault monitor blames them for that."""
import collections
import contextlib
import subprocess

import pytest
from conftest import BUILD, do
from polling import poll

pytestmark = pytest.mark.long

FILES = {
    # The server does not start while /shared/away exists.
    "gate": "touch /shared/held; while [ -e /shared/away ]; do sleep 0.05; done",
    "gate.rtr": "RESOURCE_TYPE = gate; START = /shared/gate; STOP = /bin/true;",
    "read": "[ ! -e /shared/hung ] && timeout -s KILL 1 stat -f /global/data >/dev/null",
    "probe": "/shared/read && exit; echo $1 >>/shared/failed; exit 100",
    "serve": "echo $1 >>/shared/starts; echo $$ >/run/$1.pid; exec sleep 9999",
    "write": "exec python3 -c \"import os\nf = os.open('/global/data/log', os.O_CREAT | os.O_WRONLY | "
             "os.O_APPEND)\nwhile True: os.write(f, b'x')\"",
    "start": "echo $2 >>/shared/starts",
    "monitor_start": 'pmfadm -c $2.mon /shared/$2 "$@"',
    "monitor_stop": "! pmfadm -q $2.mon || pmfadm -s $2.mon -w 10 KILL",
    "shell": "while sleep 1; do /shared/probe $2 || scha_control -O RESOURCE_RESTART -R $2 -G $6; done",
    "own.rtr": "RESOURCE_TYPE = own; START = /shared/start; STOP = /bin/true; "
               "MONITOR_START = /shared/monitor_start; MONITOR_STOP = /shared/monitor_stop;"
               "{ PROPERTY = Retry_count; DEFAULT = 9; } { PROPERTY = Retry_interval; DEFAULT = 600; }",
    "agent": """me=$OCF_RESOURCE_INSTANCE
case $1 in
meta-data) echo '<resource-agent name="agent"><version>1</version><parameters/><actions/></resource-agent>' ;;
start) stat -f /global/data; echo $me >>/shared/starts; touch /run/$me.up ;;
stop) stat -f /global/data; rm -f /run/$me.up ;;
monitor) [ -e /run/$me.up ] || exit 7; /shared/probe $me || exit 1 ;;
esac""",
}
DSDL = """#include <rgm/libdsdev.h>
#include <stdlib.h>
int main(int argc, char **argv)
{
    scds_handle_t h;
    if (scds_initialize(&h, argc, argv) != SCHA_ERR_NOERR)
        return 1;
    for (;;) {
        scds_fm_sleep(h, 1);
        scds_fm_action(h, system("/shared/probe dsdl") ? 100 : 0, 0);
    }
}
"""
OFTEN = ["-p", "Thorough_probe_interval=1", "-p", "Probe_timeout=20"]


@pytest.fixture(scope="module")
def lab(make_cluster):
    cluster = make_cluster(nodes=3)
    shared = cluster.shared = cluster.lab.disks / "shared"
    for name, text in FILES.items():
        (shared / name).write_text(text if name.endswith(".rtr") else f"#!/bin/sh\n{text}\n")
        (shared / name).chmod(0o755)
    stage = BUILD / "stage/usr/cluster"
    subprocess.run(["gcc", f"-I{stage}/include", f"-L{stage}/lib", "-o", shared / "dsdl", "-xc", "-",
                    "-ldsdev"], input=DSDL, text=True, check=True)
    for node in cluster.nodes():
        do(cluster, "install -D /shared/agent /usr/lib/ocf/resource.d/test/agent", node=node)
    cluster.lab.disk_add("data", "32M", kind="scsi")
    cluster.lab.sh("node1", "cldevice populate && mkfs.ext4 -q -b 4096 /dev/did/dsk/d1 && "
                            "cluster mount d1 /global/data")
    cluster.server = do(cluster, "clrs list -g global-data-rg").strip()
    for line in ("clrt register -f /shared/gate.rtr gate", "clrt register -f /shared/own.rtr own",
                 "clrt register ocf:test:agent", "clrs create -g global-data-rg -t gate gate",
                 f"clrs set -p Resource_dependencies=gate {cluster.server}"):
        do(cluster, line)
    cluster.cmd("node1", "clrt", "register", "SUNW.gds")
    cluster.lab.sh("node3", "until mountpoint -q /global/data; do sleep 0.05; done", timeout=60)
    return cluster


@pytest.fixture
def cluster(lab):
    lab.groups = []
    for name in ("starts", "failed"):
        (lab.shared / name).write_text("")
    yield lab
    for name in ("away", "hung"):
        (lab.shared / name).unlink(missing_ok=True)
    do(lab, "clrg delete -F " + " ".join(lab.groups))


def create(cluster, name, *arguments, group="-n node3"):
    do(cluster, f"clrg create {group} {name}-rg")
    cluster.groups.append(f"{name}-rg")
    cluster.cmd("node1", "clrs", "create", "-g", f"{name}-rg", *arguments, name, check=True)


def gds(name, limit=45):
    return ["-t", "SUNW.gds", "-p", "Network_aware=false", "-p", f"Start_command=/shared/serve {name}",
            "-p", f"Probe_command=/shared/probe {name}", "-p", f"Outage_limit={limit}"]


def counts(cluster, file):
    return collections.Counter((cluster.shared / file).read_text().split())


def await_counts(cluster, file, names, least, timeout=60):
    assert poll(lambda: all(counts(cluster, file)[x] >= least for x in names), timeout), counts(cluster, file)


@contextlib.contextmanager
def failover(cluster):
    """The file system has no server until the block ends."""
    target = "node2" if cluster.wait_online("global-data-rg") == "node1" else "node1"
    (cluster.shared / "held").unlink(missing_ok=True)
    (cluster.shared / "away").touch()
    switch = cluster.lab.popen("node1", "clrg", "switch", "-n", target, "global-data-rg")
    assert poll((cluster.shared / "held").exists, 60)
    yield
    (cluster.shared / "away").unlink()
    assert switch.wait(60) == 0


def test_probes_do_not_count_while_a_file_system_fails_over(cluster):
    services = {"judged": gds("judged") + OFTEN, "sun": gds("sun", 0) + OFTEN,
                "ocf": ["-t", "OCF.test.agent", "-p", "Outage_limit=0", *OFTEN],
                "dependent": gds("dependent") + OFTEN + [f"-pResource_dependencies_weak={cluster.server}"],
                "dsdl": ["-t", "own"], "shell": ["-t", "own"]}
    for name, arguments in services.items():
        create(cluster, name, *arguments)
    create(cluster, "crashes", *gds("crashes", 0), *OFTEN)
    create(cluster, "free", *gds("free", 0), *OFTEN, group="-n node3 -p Global_resources_used=")
    do(cluster, "clrg online -M " + " ".join(cluster.groups))
    with failover(cluster):
        await_counts(cluster, "starts", ["free"], 2)
        cluster.lab.sh("node3", "kill -9 $(cat /run/crashes.pid)")
        await_counts(cluster, "starts", ["crashes"], 2)
        await_counts(cluster, "failed", services, 8)
        assert {x: counts(cluster, "starts")[x] for x in services} == dict.fromkeys(services, 1)
        assert "Faulted" not in do(cluster, "clrs status " + " ".join(services))
        assert "fails over" in do(cluster, "scha_control -O GIVEOVER -R shell -G shell-rg", 5, "node3")
    (cluster.shared / "hung").touch()
    await_counts(cluster, "starts", services, 2, timeout=90)


def test_a_start_waits_for_a_file_system_that_fails_over(cluster):
    """Both methods have a limit of their own, beside that of the cluster."""
    create(cluster, "ocf", "-t", "OCF.test.agent", "-p", "Start_timeout=5")
    create(cluster, "idle", *gds("idle", 10), "-p", "Failover_mode=SOFT", group="-n node3,node1")
    do(cluster, "clrg online -M ocf-rg idle-rg")      # the cluster learns how long a start takes
    do(cluster, "clrg offline ocf-rg idle-rg")
    with failover(cluster):
        starts = [cluster.lab.popen("node1", "clrg", "online", name) for name in cluster.groups]
        await_counts(cluster, "failed", ["idle"], 8)
    assert [start.wait(60) for start in starts] == [0, 0]
    assert counts(cluster, "starts") == {"ocf": 2, "idle": 2}
    assert [cluster.wait_online(name) for name in cluster.groups] == ["node3", "node3"]


def test_a_stop_waits_for_a_file_system_that_fails_over(cluster):
    """A process that changes the file system cannot be killed meanwhile."""
    create(cluster, "ocf", "-t", "OCF.test.agent", "-p", "Stop_timeout=4")
    create(cluster, "writes", "-t", "SUNW.gds", "-p", "Network_aware=false", "-p", "Stop_timeout=4",
           "-p", "Start_command=/shared/write")
    create(cluster, "clock", *gds("clock", 0), *OFTEN)
    do(cluster, "clrg online -M ocf-rg writes-rg clock-rg")
    with failover(cluster):
        stops = [cluster.lab.popen("node1", "clrg", "offline", name) for name in ("ocf-rg", "writes-rg")]
        await_counts(cluster, "failed", ["clock"], 4)     # two seconds each
    assert [stop.wait(60) for stop in stops] == [0, 0]


def test_the_primary_crashes_and_its_successor_is_slow(cluster):
    for name, limit in ("judged", 45), ("sun", 0):
        create(cluster, name, *gds(name, limit), *OFTEN)
    do(cluster, "clrg online -M judged-rg sun-rg")
    (cluster.shared / "away").touch()
    cluster.lab.crash(cluster.wait_online("global-data-rg"))
    await_counts(cluster, "failed", ["judged", "sun"], 8)
    (cluster.shared / "away").unlink()
    cluster.wait_online("global-data-rg", node="node3")
    cluster.mend()
    assert counts(cluster, "starts") == {"judged": 1, "sun": 1}
