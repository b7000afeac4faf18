"""Containers as nodes, with real daemons: node1 has the containers one and two, node2 has three.  They are made of plain namespaces."""
import shutil
import subprocess

import pytest
from conftest import BUILD, do

SC = "/usr/cluster/lib/sc"
CONTAINERS = {"one": ("node1", "10.88.0.51/24"), "two": ("node1", "10.88.0.52/24"), "three": ("node2", "")}

# Each method notes where it runs.  Stop fails if the container has the file /tmp/stuck.
METHOD = """#!/bin/sh
echo "$(basename $0) $2 $(hostname) $(scha_cluster_get -O ZONE_LOCAL)${8:+ $7 $8}" >>/var/log/methods
[ "$(basename $0)" != stop ] || [ ! -e /tmp/stuck ]
"""
RTR = """RESOURCE_TYPE = %s; VENDOR_ID = TEST; RT_BASEDIR = /opt/test; GLOBAL_ZONE = %s; START = start; STOP = stop; BOOT = boot;
{ PROPERTY = Failover_mode; DEFAULT = HARD; }
"""
SERVER = """#!/bin/sh
echo "pid /run/nginx.pid; events {} http { access_log off; server { listen 80; return 200 $(hostname); } }" >/tmp/nginx.conf
exec /usr/sbin/nginx -c /tmp/nginx.conf
"""


def wait_joined(cluster, node, joined=True):
    cluster.wait_for(lambda s: joined == any(c["name"] == node and c["member"] for c in s["containers"]), why=f"the change of {node}")


def boot(cluster, name):
    machine, address = CONTAINERS[name]
    cluster.lab.sh(machine, f"setsid {SC}/lab-container {name} {address} >>/var/log/{name}.log 2>&1 </dev/null & echo $! >/tmp/{name}.pid")
    wait_joined(cluster, f"{machine}:{name}")


def init(name):
    return f"$(pgrep -P $(cat /tmp/{name}.pid))"


def inside(cluster, name, line, check=True):
    return cluster.lab.exec(CONTAINERS[name][0], "sh", "-c", f"nsenter -t {init(name)} -m -u -p -n {line}", check=check)


def wait_on(cluster, node, group="web-rg"):
    cluster.wait_for(lambda s: cluster.group_state(s, group, node) == "ONLINE", why=f"{group} on {node}")


def server(cluster):
    code = "import http.client as h; c = h.HTTPConnection('10.88.0.201', timeout=30); c.request('GET', '/'); print(c.getresponse().read().decode())"
    return cluster.lab.exec("client1", "/usr/bin/python3", "-c", code).stdout.strip()


def methods(cluster):
    """Those that have run on node1 since the last call."""
    return cluster.lab.sh("node1", "cat /var/log/methods; : >/var/log/methods").splitlines()


@pytest.fixture(scope="module")
def prepared(make_cluster):
    cluster = make_cluster(nodes=3)
    for node in ("node1", "node2"):
        cluster.lab.sh(node, "mkdir /opt/test; cd /opt/test; tee start stop >boot; : >server; chmod 755 *", input=METHOD)
        cluster.lab.sh(node, "cat >/opt/test/server; install -m 666 /dev/null /var/log/methods", input=SERVER)
    for name, on_machine in (("inside", "FALSE"), ("outside", "TRUE")):
        cluster.lab.sh("node1", f"cat >/tmp/rtr; clrt register -f /tmp/rtr TEST.{name}", input=RTR % (name, on_machine))
    assert "node1:one is a new container" in do(cluster, "clrg create -n node1:one,node1:two,node2:three web-rg", node="node3")
    for name in CONTAINERS:
        boot(cluster, name)
    for line in ("clrslh create -g web-rg app1", "clrt register SUNW.gds", "clrs create -g web-rg -t TEST.outside out",
                 "clrs create -g web-rg -t TEST.inside -p Resource_dependencies=out in",
                 "clrs create -g web-rg -t SUNW.gds -p Port_list=80/tcp -p Start_command=/opt/test/server web", "clrg online -eM web-rg"):
        do(cluster, line)
    return cluster


@pytest.fixture
def cluster(prepared):
    do(prepared, "clrg switch -n node1:one web-rg")
    methods(prepared)
    return prepared


@pytest.mark.long
def test_the_clients_of_a_container_are_woken(cluster):
    code = ("import socket; s = socket.create_connection(('10.88.0.201', 7001), 30); print(flush=True)\n"
            "try: s.recv(1)\nexcept ConnectionResetError: print('reset')")
    listen = "import socket; s = socket.create_server(('', 7001)); print(flush=True); input()"
    listener = cluster.lab.popen("node1", "sh", "-c", f'nsenter -t {init("one")} -n /usr/bin/python3 -c "{listen}"',
                                 stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    listener.stdout.readline()
    client = cluster.lab.popen("client1", "/usr/bin/python3", "-c", code, stdout=subprocess.PIPE, text=True)
    client.stdout.readline()
    do(cluster, "clrg switch -n node1:two web-rg")
    assert client.stdout.read() == "reset\n"
    listener.communicate(b"\n")


def test_switch(cluster):
    assert server(cluster) == "one"
    assert "node1:two" in do(cluster, "clrg switch --dry-run -n node1:two web-rg")
    assert "node1:two" in do(cluster, "cluster simulate --crash node1:one")
    do(cluster, "scswitch -z -g web-rg -h node1:two")
    assert methods(cluster) == ["stop in one one", "stop out node1 global -Z one", "start out node1 global -Z two", "start in two two"]
    assert server(cluster) == "two"
    for listing in ("clnode status", "scstat -n", "cluster status -t node"):
        assert "node1:two Online" in " ".join(do(cluster, listing, node="node2").split())


def test_a_killed_container(cluster):
    cluster.lab.sh("node1", f"kill -9 {init('one')}")
    wait_on(cluster, "node1:two")
    assert methods(cluster) == ["stop out node1 global -Z one", "start out node1 global -Z two", "start in two two"]
    assert server(cluster) == "two"
    assert "online on node1:two: container node1:one stopped" in do(cluster, "clrg explain web-rg")
    assert "container node1:one has stopped" in do(cluster, "cluster timeline")
    assert "container node1:one does not run" in cluster.cmd("node1", "clrg", "switch", "-n", "node1:one", "web-rg").stderr
    do(cluster, "clrg set -p Failback=TRUE web-rg")
    boot(cluster, "one")
    wait_on(cluster, "node1:one")
    assert sorted(methods(cluster)[:2]) == ["boot in one one", "boot out node1 global -Z one"]
    do(cluster, "clrg set -p Failback=FALSE web-rg")


@pytest.mark.long
def test_a_container_that_shuts_down(cluster):
    cluster.lab.sh("node1", f"kill {init('one')}")
    wait_on(cluster, "node1:two")
    assert methods(cluster)[0] == "stop in one one"
    wait_joined(cluster, "node1:one", False)
    boot(cluster, "one")


@pytest.mark.long
def test_agents_know_where_they_are(cluster):
    rows = [("NODENAME_LOCAL", "node1"), ("ALL_NODENAMES", "node1 node2 node3"), ("ALL_NONGLOBAL_ZONES", "node1:one node1:two node2:three"),
            ("ALL_ZONES_NODEID 2", "node2:global node2:three"), ("NODESTATE_NODE node2:three", "UP")]
    for tag, want in rows:
        assert inside(cluster, "one", f"scha_cluster_get -O {tag}").stdout.split() == want.split(), tag
    for name, state in (("one", "ONLINE\n"), ("two", "OFFLINE\n")):
        assert inside(cluster, name, "scha_resourcegroup_get -O RG_STATE -G web-rg").stdout == state
        assert do(cluster, f"scha_resourcegroup_get -O RG_STATE -G web-rg -Z {name}") == state
    do(cluster, "scha_resource_setstatus -R in -G web-rg -s DEGRADED -m tired -Z one")
    do(cluster, "scha_resource_setstatus -R in -G web-rg -s OK -Z nowhere", code=11)
    do(cluster, "scha_control -O RESTART -R in -G web-rg -Z nowhere", code=11)
    assert inside(cluster, "one", "scha_resource_get -O STATUS -R in").stdout == "DEGRADED\ntired\n"
    inside(cluster, "one", "pkill -9 nginx")
    cluster.wait_for(lambda _: do(cluster, "scha_resource_get -O NUM_RESOURCE_RESTARTS_ZONE -R web one") == "1\n", why="the restart")
    cluster.wait_for(lambda _: inside(cluster, "one", "scha_resource_get -O RESOURCE_STATE -R web").stdout == "ONLINE\n", why="its end")


def test_a_container_cannot_do_harm(cluster):
    nobody, restart = "setpriv --reuid=65534", "scha_control -O RESTART -G web-rg -R in"
    rows = [("one", "clrg offline web-rg", "run the command on a machine"), ("two", restart, "not online on node1:two"),
            ("two", f"{restart} -Z one", "only for itself"), ("one", f"{nobody} {restart}", "root"),
            ("one", f"{SC}/sc_ng_zones", "a pmfd runs here already")]
    for name, line, why in rows:
        done = inside(cluster, name, line, check=False)
        assert done.returncode != 0 and why in done.stderr, line
    assert methods(cluster) == []
    assert cluster.cmd("node1", *nobody.split(), "ls", "/var/cluster/containers/one").returncode != 0


@pytest.mark.long
def test_wrong_configurations(cluster):
    rows = [("clrg create -n node1:new,node9:x g", "node node9 is not in the configuration"), ("clrg create -n node1:../x g", "not a valid container"),
            ("clrg create -n node1:new -p Failback=perhaps g", "Failback"), ("clnode add-container web", "write NODE:NAME"),
            ("clnode remove-container node1:one", "is in the Nodelist of resource group web-rg"),
            ("clrssa create -g web-rg app2", "works only on machines")]
    for line, why in rows:
        done = cluster.cmd("node2", *line.split())
        assert done.returncode != 0 and why in done.stderr, line
    assert len(cluster.status()["containers"]) == len(CONTAINERS)


@pytest.mark.long
@pytest.mark.parametrize("fault", [f"pkill -9 -o -x -P {init('one')} pmfd", f"pkill -STOP -o -x -P {init('one')} pmfd", "pkill -9 -o sc_zonesd",
                                   f"touch /proc/{init('one')}/root/tmp/stuck; clrg switch -n node1:two web-rg"])
def test_a_container_whose_services_cannot_be_stopped_is_killed(cluster, fault):
    first = cluster.lab.sh("node1", f"echo {init('one')}").strip()
    cluster.lab.sh("node1", fault)
    wait_on(cluster, "node1:two")
    assert cluster.cmd("node1", "test", "-e", f"/proc/{first}/root").returncode != 0
    assert server(cluster) == "two"
    boot(cluster, "one")


@pytest.mark.long
def test_a_container_in_the_network_of_its_machine(cluster):
    for end in (lambda: cluster.lab.sh("node2", f"kill -9 {init('three')}"), lambda: cluster.lab.crash("node2")):
        do(cluster, "clrg switch -n node2:three web-rg")
        assert server(cluster) == "three"
        end()
        wait_on(cluster, "node1:one")
        assert server(cluster) == "one"
        cluster.mend()
        boot(cluster, "three")


@pytest.mark.long
def test_a_file_system_follows(cluster):
    cluster.lab.sh("node1", "truncate -s 30M /shared/data; mkfs.ext4 -q /shared/data")
    for node in ("node1", "node2"):
        cluster.lab.sh(node, "echo /shared/data /data ext4 noauto 0 0 >>/etc/fstab")
    do(cluster, "clrt register SUNW.HAStoragePlus")
    do(cluster, "clrs create -g web-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data data")
    inside(cluster, "one", "touch /data/file")
    do(cluster, "clrg switch -n node2:three web-rg")
    inside(cluster, "three", "ls /data/file")
    assert inside(cluster, "one", "ls /data").stdout == ""


@pytest.mark.long
def test_ocf_agents(cluster):
    do(cluster, "clrt register ocf:heartbeat:IPaddr2 ocf:heartbeat:Dummy")
    line = "clrs create -g web-rg -t OCF.heartbeat.IPaddr2 -p ip=10.88.0.203 ip"
    assert "use clreslogicalhostname" in cluster.cmd("node1", *line.split()).stderr
    do(cluster, "clrs create -g web-rg -t OCF.heartbeat.Dummy -p state=/run/dummy dummy")
    inside(cluster, "one", "test -e /run/dummy")
    do(cluster, "clrs delete -F dummy")


NSPAWN = "systemd-nspawn -q --register=no --keep-unit --pipe -D /srv/root --bind-ro=$D:/run/cluster-machine -M real"
MANAGERS = {
    "nspawn": f"{NSPAWN} {SC}/sc_ng_zones",
    "nspawn with private users": f"{NSPAWN} --private-users=1000000 --private-users-ownership=off --private-network {SC}/sc_ng_zones",
    "nspawn with systemd": f"SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 {NSPAWN} --private-network --boot -- systemd.hostname=real "
                           "systemd.unit=parhelion-container.service",
    "podman": "podman --root=/tmp/podman --storage-driver=vfs --cgroup-manager=cgroupfs "
              "run --rm --cgroups=disabled --network=host --ulimit=host --tmpfs /run "
              f"--hostname=real -v $D:/run/cluster-machine:ro --rootfs /srv/root {SC}/sc_ng_zones",
}


@pytest.mark.long
@pytest.mark.parametrize("manager", MANAGERS)
def test_real_container_managers(cluster, manager):
    assert shutil.which("podman" if manager == "podman" else "systemd-nspawn"), "install packaging/long-packages"
    do(cluster, "clrg create -n node1:real,node1 real-rg")
    do(cluster, "clrs create -g real-rg -t TEST.inside real")
    root = "mount --mkdir --bind / /srv/root && mount --bind /usr/cluster /srv/root/usr/cluster"
    unit = (BUILD / "stage/usr/lib/systemd/system/parhelion-container.service").read_text()
    cluster.lab.exec("node1", "tee", "/etc/systemd/system/parhelion-container.service", input=unit)
    root += " && mount -t sysfs sysfs /mnt"     # a user namespace may mount sysfs only if one is fully visible
    cluster.lab.spawn("node1", "unshare", "-m", "sh", "-c", f"D=/var/cluster/containers/real; exec >/tmp/real.log 2>&1; {root} && {MANAGERS[manager]}")
    try:
        wait_joined(cluster, "node1:real")
        do(cluster, "clrg online -eM real-rg")
        cluster.lab.sh("node1", "pkill -n -x sc_ng_zones")
        wait_on(cluster, "node1", "real-rg")
        assert methods(cluster) == ["start real real real", "stop real real real", "start real node1 global"]
    finally:
        print(cluster.lab.sh("node1", "cat /tmp/real.log"))
        do(cluster, "clrg delete -F real-rg")
        do(cluster, "clnode remove-container node1:real")
