"""What the developer's guide says about resource types, on real nodes.  The registration file is from Agent
Builder.  Each method of it notes its call, and then runs the file /shared/METHOD, if a test has made one."""
import contextlib
import subprocess

import pytest

from conftest import BUILD, do

from cluster_lab import SHORT_HEARTBEAT_MS

pytestmark = pytest.mark.long

METHOD = """#!/bin/sh
method=${0##*/smpl_}
echo "$(hostname) $method" >>/shared/calls
[ ! -e /shared/$method ] || . /shared/$method
"""
METHODS = "svc_start svc_stop validate update monitor_start monitor_stop monitor_check prenet postnet".split()
# Binds the logical address, and returns when it listens.  It keeps all connections open.
SERVER = """
import os, socket
s = socket.create_server(("10.88.0.201", 7000))
if os.fork() == 0:
    os.closerange(0, 3)
    with open("/run/server.pid", "w") as file:
        print(os.getpid(), file=file)
    kept = []
    while True:
        kept.append(s.accept()[0])
        kept[-1].sendall(socket.gethostname().encode())
"""
IDLE_CLIENT = """
import socket
s = socket.create_connection(("10.88.0.201", 7000), 30)
s.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
for option, value in (socket.TCP_KEEPIDLE, 1), (socket.TCP_KEEPINTVL, 1), (socket.TCP_KEEPCNT, 100):
    s.setsockopt(socket.IPPROTO_TCP, option, value)
print(s.recv(9).decode(), flush=True)
try:
    print(s.recv(9))
except OSError as error:
    print(type(error).__name__)
"""


@pytest.fixture(scope="module")
def lab(make_cluster, tmp_path_factory):
    folder = tmp_path_factory.mktemp("smpl")
    create = BUILD / "stage/usr/cluster/bin/scdscreate"
    subprocess.run([create, "-V", "SUNW", "-T", "smpl", "-k", "-d", folder], check=True)
    cluster = make_cluster(nodes=3, heartbeat_ms=SHORT_HEARTBEAT_MS)
    cluster.shared = cluster.lab.disks / "shared"
    cluster.rtr = (folder / "SUNWsmpl/etc/SUNW.smpl").read_text().replace("/opt/SUNWsmpl/bin", "/shared")
    more = "Prenet_start = smpl_prenet; Postnet_stop = smpl_postnet; Init_nodes"
    (cluster.shared / "rtr").write_text(cluster.rtr.replace("Init_nodes", more))
    (cluster.shared / "server.py").write_text(SERVER)
    for method in METHODS:
        (cluster.shared / f"smpl_{method}").write_text(METHOD)
        (cluster.shared / f"smpl_{method}").chmod(0o755)
    for line in ("scrgadm -a -t SUNW.smpl -f /shared/rtr", "scrgadm -a -g rg -h node1,node2",
                 "scrgadm -a -L -g rg -l app1",
                 "scrgadm -a -j rs -g rg -t SUNW.smpl -y Port_list=7000/tcp -x Confdir_list=/shared",
                 "scswitch -Z -g rg", "scswitch -F -g rg"):
        do(cluster, line)
    return cluster


@pytest.fixture
def cluster(lab):
    """Each test begins with the group offline, and with methods that only note their call."""
    (lab.shared / "calls").write_text("")
    yield lab
    for method in METHODS:
        (lab.shared / method).unlink(missing_ok=True)
    do(lab, "scswitch -F -g rg")


def calls(cluster):
    return (cluster.shared / "calls").read_text().splitlines()


def refused(cluster, line):
    done = cluster.cmd("node1", *line.split())
    assert done.returncode != 0, line
    return done.stderr


def begin(cluster, line):
    name, *words = line.split()
    return cluster.lab.popen("node1", f"/usr/cluster/bin/{name}", *words, stderr=subprocess.PIPE, text=True)


def hold(cluster, method):
    """Returns a file: the method does not end while it exists."""
    (cluster.shared / method).write_text(f"while [ -e /shared/{method} ]; do sleep 0.05; done\n")
    return cluster.shared / method


def wait_call(cluster, call):
    cluster.wait_for(lambda _: call in calls(cluster), why=call)


def test_generated_properties(cluster):
    timeouts = "START STOP VALIDATE UPDATE MONITOR_START MONITOR_STOP MONITOR_CHECK".split()
    values = {**{f"{name}_TIMEOUT": "300" for name in timeouts}, "SCALABLE": "FALSE",
              "LOAD_BALANCING_POLICY": "LB_WEIGHTED", "LOAD_BALANCING_WEIGHTS": "", "PORT_LIST": "7000/tcp"}
    for tag, value in values.items():
        assert do(cluster, f"scha_resource_get -O {tag} -R rs").strip() == value, tag
    for name, value in [("Confdir_list", "/shared"), ("Monitor_retry_count", "4"),
                        ("Monitor_retry_interval", "2"), ("Child_mon_level", "-1")]:
        assert do(cluster, f"scha_resource_get -O EXTENSION -R rs {name}").split()[1] == value, name


def test_limits_of_properties(cluster):
    assert "below the minimum 60" in refused(cluster, "scrgadm -c -j rs -y Start_timeout=59")
    assert "creat" in refused(cluster, "scrgadm -c -j rs -y Port_list=80/tcp")
    do(cluster, "scswitch -z -g rg -h node1")
    do(cluster, "scrgadm -c -j rs -y start_TIMEOUT=60 -y Retry_count=3 -y Retry_interval=600 "
       "-y Thorough_probe_interval=9")
    assert do(cluster, "scha_resource_get -O START_TIMEOUT -R rs") == "60\n"
    do(cluster, "scrgadm -c -j rs -y Start_timeout=300")


def test_names_and_properties_of_types(cluster):
    assert "already" in refused(cluster, "scrgadm -a -t SUNW.smpl -f /shared/rtr")
    (cluster.shared / "long").write_text(cluster.rtr.replace('"smpl"', '"morethannine"'))
    do(cluster, "scrgadm -a -t SUNW.morethannine -f /shared/long")
    assert "Failover" in refused(cluster, "clresourcetype set -p Failover=FALSE SUNW.morethannine")
    do(cluster, "scrgadm -c -t morethannine -h node2")
    assert do(cluster, "scha_resourcetype_get -O INSTALLED_NODES -T SUNW.morethannine") == "node2\n"


def test_only_the_administrator_causes_validate(cluster):
    do(cluster, "scswitch -z -g rg -h node1")
    do(cluster, "scha_resource_setstatus -R rs -G rg -s DEGRADED -m slow")
    assert do(cluster, "scha_resource_get -O STATUS -R rs").split() == ["DEGRADED", "slow"]
    assert calls(cluster) == ["node1 prenet", "node1 svc_start", "node1 monitor_start"]
    (cluster.shared / "update").write_text("scha_resource_get -O RETRY_COUNT -R rs >>/shared/calls\n")
    do(cluster, "scrgadm -c -j rs -y Retry_count=1")
    assert sorted(calls(cluster)[3:5]) == ["node1 validate", "node2 validate"]
    assert calls(cluster)[5:] == ["node1 update", "1"]


def answers(cluster):
    """The node that answers a client; the name of the error if none does."""
    program = "import socket; print(socket.create_connection(('10.88.0.201', 7000), 1).recv(9).decode())"
    done = cluster.lab.exec("client1", "python3", "-c", program, check=False)
    return done.stdout.strip() or done.stderr.splitlines()[-1].split(":")[0]


def test_a_server_binds_the_plumbed_address(cluster):
    """A client never sees the address without the port."""
    silence = ("TimeoutError", "OSError")
    (cluster.shared / "prenet").write_text("python3 /shared/server.py || exit; echo bound >>/shared/calls\n"
                                           "while [ -e /shared/wait ]; do sleep 0.05; done\n")
    (cluster.shared / "wait").write_text("")
    switch = begin(cluster, "scswitch -z -g rg -h node1")
    wait_call(cluster, "bound")
    assert answers(cluster) in silence
    (cluster.shared / "wait").unlink()
    assert switch.communicate(timeout=60)[1] == "" and answers(cluster) == "node1"
    held = hold(cluster, "postnet")
    switch = begin(cluster, "scswitch -F -g rg")
    wait_call(cluster, "node1 postnet")
    assert answers(cluster) in silence and ":7000" in cluster.lab.sh("node1", "ss -Hltn")
    cluster.lab.exec("node1", "python3", "-c", "import socket; socket.socket().bind(('10.88.0.201', 0))")
    cluster.lab.sh("node1", "kill $(cat /run/server.pid)")
    held.unlink()
    assert switch.communicate(timeout=60)[1] == ""
    assert cluster.lab.sh("node1", "cat /proc/sys/net/ipv4/ip_nonlocal_bind") == "0\n"


def test_keep_alive_tells_an_idle_client_of_the_move(cluster):
    """The server ends after its address has gone, so the client hears nothing from it."""
    (cluster.shared / "svc_start").write_text("pmfadm -c server python3 /shared/server.py\n"
                                              "until ss -Hltn sport 7000 | grep -q .; do sleep 0.05; done\n")
    (cluster.shared / "postnet").write_text("pmfadm -s server -w 10 KILL\n")
    do(cluster, "scswitch -z -g rg -h node1")
    client = cluster.lab.popen("client1", "python3", "-c", IDLE_CLIENT, stdout=subprocess.PIPE, text=True)
    assert client.stdout.readline() == "node1\n"
    do(cluster, "clnode evacuate -T 0 node1")
    cluster.wait_online("rg", on="node2")
    assert client.communicate(timeout=60)[0] == "ConnectionResetError\n" and answers(cluster) == "node2"


@pytest.mark.parametrize("line", ["scswitch -z -g rg -h node2", "scha_control -O GIVEOVER -G rg -R rs"])
def test_a_start_that_blocks_keeps_its_group_busy(cluster, line):
    """The move is refused or waits.  The same line works afterwards, so only the Start was in its way."""
    held = hold(cluster, "svc_start")
    first = begin(cluster, "scswitch -z -g rg -h node1")
    wait_call(cluster, "node1 svc_start")
    second = begin(cluster, line)
    with contextlib.suppress(subprocess.TimeoutExpired):
        assert second.wait(3) != 0
    assert [each for each in calls(cluster) if "check" not in each] == ["node1 prenet", "node1 svc_start"]
    assert cluster.group_state(cluster.status(), "rg", "node1") == "PENDING_ONLINE"
    held.unlink()
    first.communicate(timeout=60)
    second.communicate(timeout=60)
    if second.returncode:
        do(cluster, line)
    wait_call(cluster, "node2 svc_start")


def test_a_method_cannot_wait_for_a_change_of_its_own_group(cluster):
    (cluster.shared / "admin").write_text("RESOURCE_TYPE = admin; START = /shared/smpl_svc_start; "
                                          "STOP = /bin/true; { PROPERTY = Start_timeout; DEFAULT = 1; }")
    (cluster.shared / "svc_start").write_text("scrgadm -c -j admin-rs -y R_description=x && "
                                              "echo changed >>/shared/calls\n")
    for line in ("scrgadm -a -t admin -f /shared/admin", "scrgadm -a -g admin-rg -h node1",
                 "scrgadm -a -j admin-rs -g admin-rg -t admin"):
        do(cluster, line)
    assert "failed to start" in refused(cluster, "scswitch -Z -g admin-rg")
    assert calls(cluster) == ["node1 svc_start"]


def test_stop_timeout_ends_a_stop(cluster):
    (cluster.shared / "slow").write_text("RESOURCE_TYPE = slow; START = /bin/true; "
                                         "STOP = /shared/smpl_svc_stop;")
    for line in ("scrgadm -a -t slow -f /shared/slow", "scrgadm -a -g slow-rg -h node1",
                 "scrgadm -a -j slow-rs -g slow-rg -t slow -y Stop_timeout=1", "scswitch -Z -g slow-rg"):
        do(cluster, line)
    hold(cluster, "svc_stop")
    assert "ERROR_STOP_FAILED" in refused(cluster, "scswitch -F -g slow-rg")
    assert "on resource <slow-rs>, resource group <slow-rg>: Timeout." in cluster.log("node1")


def test_the_rtr_file_can_fix_the_policy(cluster):
    do(cluster, "scrgadm -a -g policy-rg")
    for name, tunable in ("open", "AT_CREATION"), ("fixed", "NONE"):
        (cluster.shared / name).write_text(
            f"RESOURCE_TYPE = {name}; START = /bin/true; STOP = /bin/true; {{ PROPERTY = Scalable; }}"
            f"{{ PROPERTY = Load_balancing_policy; DEFAULT = LB_WEIGHTED; TUNABLE = {tunable}; }}")
        do(cluster, f"scrgadm -a -t {name} -f /shared/{name}")
    create = "scrgadm -a -j {0}-rs -g policy-rg -t {0} -y Load_balancing_policy=LB_STICKY"
    do(cluster, create.format("open"))
    assert "Load_balancing_policy" in refused(cluster, create.format("fixed"))
    assert "creat" in refused(cluster, "scrgadm -c -j open-rs -y Load_balancing_policy=LB_WEIGHTED")


def test_time_limits_stand_still_while_a_file_system_fails_over(cluster):
    """Two groups start with a limit of 4 s while the server is away.  Only one of them is frozen."""
    cluster.lab.disk_add("data", "32M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
    do(cluster, "cldevice populate")
    cluster.lab.exec("node1", "mkfs.ext4", "-q", "-b", "4096", cluster.lab.disk_device("node1", "data"))
    do(cluster, "cluster mount d1 /global/data")
    cluster.lab.sh("node3", "until mountpoint -q /global/data; do sleep 0.05; done; echo x >/global/data/x",
                   timeout=60)
    (cluster.shared / "reads").write_text("RESOURCE_TYPE = reads; START = /shared/smpl_svc_start; "
                                          "STOP = /bin/true; { PROPERTY = Start_timeout; DEFAULT = 4; }")
    (cluster.shared / "svc_start").write_text("echo y >>/global/data/x; sync /global/data/x\n")
    for line in ("scrgadm -a -t reads -f /shared/reads", "scrgadm -a -g frozen -h node3",
                 "scrgadm -a -g free -h node3 -y Global_resources_used=",
                 "scrgadm -a -j frozen-rs -g frozen -t reads", "scrgadm -a -j free-rs -g free -t reads"):
        do(cluster, line)
    (cluster.shared / "waits").write_text("RESOURCE_TYPE = waits; START = /shared/smpl_prenet; "
                                          "STOP = /bin/true;")
    server = do(cluster, "clrs list -g global-data-rg").strip()
    for line in ("clrt register -f /shared/waits waits", "clrs create -g global-data-rg -t waits waits-rs",
                 f"clrs set -p Resource_dependencies=waits-rs {server}"):
        do(cluster, line)
    held = hold(cluster, "prenet")
    move = begin(cluster, "clrg switch -n node2 global-data-rg")
    wait_call(cluster, "node2 prenet")
    assert [do(cluster, f"scha_resourcegroup_get -O RG_IS_FROZEN -G {g}") for g in ("frozen", "free")] == \
        ["TRUE\n", "FALSE\n"]
    frozen = begin(cluster, "scswitch -Z -g frozen")
    wait_call(cluster, "node3 svc_start")
    free = begin(cluster, "scswitch -Z -g free")
    cluster.wait_for(lambda _: "Start of free-rs" in cluster.log("node3", "pmfd"), why="the time-out")
    held.unlink()
    assert [p.communicate(timeout=60)[1] for p in (move, frozen)] == ["", ""]
    assert "failed to start" in free.communicate(timeout=60)[1]
    assert do(cluster, "scha_resource_get -O RESOURCE_STATE -R frozen-rs", node="node3") == \
        "ONLINE_NOT_MONITORED\n"
    assert do(cluster, "scha_resourcegroup_get -O RG_IS_FROZEN -G frozen") == "FALSE\n"
