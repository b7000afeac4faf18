"""What the developer's guide of the 2.x API says about logical hosts, on real nodes.
The logical host app1 has two device groups: one with its administrative file system, and a raw disk."""
import re
import subprocess

import pytest

from conftest import do

from cluster_lab import SHORT_HEARTBEAT_MS

pytestmark = pytest.mark.long

RECORDER = """#!/bin/sh
[ -z "$1$2" ] || echo "$(hostname) ${0##*/} [$1]" >>/shared/calls
"""
# A method that asks the library instead of reading its arguments.
ASKS = r"""
#include <hads.h>
#include <stdio.h>

int main(int argc, char **argv)
{
    FILE *log = fopen("/shared/calls", "a");
    ha_lhost_dyn_t **hosts;
    ha_config_t *config;
    ha_handle_t h;

    if (ha_open(&h) != HA_OK || ha_getconfig(h, &config) != HA_OK || ha_getmastered(h, &hosts) != HA_OK)
        return 1;
    fprintf(log, "%s %s [%s] [%s]\n", config->this_host->neth.node_name, argv[0], argv[1],
            *hosts ? (*hosts)->lhost->neth.node_name : "");
    return ha_close(h) != HA_OK;
}
"""
LINKED_WITH = {
    "ha_get_calls": "-lhads -lintl -ldl -lnsl -lccd -lclustm -lcdb -lcluster",
    "ha_open": "-lthread -lhads -lintl -ldl",
    "hads": "-lpthread -lhads -lccd -lcdb -lcluster -lclustm",
}


@pytest.fixture(scope="module")
def lab(make_cluster):
    cluster = make_cluster(nodes=3, heartbeat_ms=SHORT_HEARTBEAT_MS)
    cluster.name = cluster.status()["cluster"]
    cluster.shared = cluster.lab.disks / "shared"
    (cluster.shared / "asks.c").write_text(ASKS)
    for number, letter in enumerate("ab", 1):
        cluster.lab.disk_add(letter, "32M", kind="scsi", wwid="naa.6001405" + letter * 9)
        do(cluster, "cldevice populate")
        do(cluster, f"cldevicegroup create -t rawdisk -n node2,node1 -d d{number} set{number}")
    do(cluster, "cldevicegroup online set1")
    do(cluster, f"scconf {cluster.name} -L app1 -n node1,node2 -g set1,set2 -i eth0,eth0,app1")
    assert "haswitch node2 app1 first" in do(cluster, f"scconf {cluster.name} -F app1", 2, "node2")
    do(cluster, f"scconf {cluster.name} -F app1")
    return cluster


@pytest.fixture
def cluster(lab):
    """Each test begins without services, and with app1 on node1."""
    yield lab
    do(lab, "hareg -N")
    for name in reversed(do(lab, "hareg").split()[::2]):
        do(lab, f"hareg -u {name}")
    do(lab, "haswitch node1 app1")
    (lab.shared / "calls").write_text("")


def service(cluster, name, methods, more="", text=RECORDER):
    for method in methods:
        (cluster.shared / f"{name}.{method}").write_text(text)
        (cluster.shared / f"{name}.{method}").chmod(0o755)
    do(cluster, f"hareg -r {name} -b /shared -m {','.join(f'{m}={name}.{m}' for m in methods)} {more}")


def calls(cluster, node):
    lines = (cluster.shared / "calls").read_text().splitlines()
    return [line.split(" ", 1)[1] for line in lines if line.startswith(node + " ")]


def forget(cluster):
    (cluster.shared / "calls").write_text("")


def primaries(cluster, node="node3"):
    sets = [g for g in cluster.status(node)["device_groups"] if g["name"] in ("set1", "set2")]
    return [n["node"] for g in sets for n in g["nodes"] if n["state"] == "ONLINE"]


def test_disk_sets_move_with_the_logical_host(cluster):
    assert primaries(cluster) == ["node1", "node1"]
    cluster.lab.sh("node1", "echo file >/app1/x; printf raw | dd of=/dev/did/dsk/d2 conv=sync oflag=direct")
    do(cluster, "haswitch node2 app1")
    assert primaries(cluster) == ["node2", "node2"]
    read = "cat /app1/x; dd if=/dev/did/dsk/d2 count=1 iflag=direct | head -c3"
    assert cluster.lab.sh("node2", read) == "file\nraw"
    assert " /app1 " not in cluster.lab.sh("node1", "cat /proc/mounts")


def test_maintenance_releases_the_disk_sets(cluster):
    do(cluster, "haswitch -m app1")
    assert primaries(cluster) == []
    do(cluster, "haswitch node2 app1")
    assert primaries(cluster) == ["node2", "node2"]


def test_refused_disk_sets(cluster):
    create = f"scconf {cluster.name} -L app2 -i eth0,eth0,app2"
    for line, text in [(f"{create} -n node1,node2 -g set2", "set2 belongs to logical host app1 already"),
                       (f"{create} -n node1,node3 -g set2", "device group set2 cannot be on node3"),
                       ("cldevicegroup delete set2", "resource app1-disks of group app1 uses it")]:
        done = cluster.cmd("node1", *line.split())
        assert done.returncode != 0 and text in done.stderr, done.stderr
    assert do(cluster, "haget -f all_logical_hosts") == "app1\n"


@pytest.mark.parametrize("page", LINKED_WITH)
def test_the_documented_link_lines(cluster, page):
    cluster.lab.sh("node1", "cc -I/opt/SUNWcluster/include /shared/asks.c -o /tmp/asks "
                   f"-L /opt/SUNWcluster/lib {LINKED_WITH[page]}; env -i /tmp/asks x", timeout=60)
    assert calls(cluster, "node1") == ["/tmp/asks [x] [app1]"]


def test_the_library_agrees_with_the_arguments(cluster):
    cluster.lab.sh("node1", "cd /shared; cc -I/opt/SUNWcluster/include asks.c -o start_net "
                   "-L/opt/SUNWcluster/lib -lhads; cp start_net stop_net", timeout=60)
    do(cluster, "hareg -r c -b /shared -m start_net=start_net,stop_net=stop_net")
    do(cluster, "hareg -y c")
    for old, new in [("node1", "node2"), ("node2", "node1")] * 4:
        forget(cluster)
        do(cluster, f"haswitch {new} app1")
        assert calls(cluster, old)[0] == "/shared/stop_net [] []"
        assert calls(cluster, new)[-1] == "/shared/start_net [app1] [app1]"


def test_all_networks_move(cluster):
    for n, machine in enumerate(("node1", "node2", "client1"), 1):
        adapter = "eth0" if machine == "client1" else "eth1"
        cluster.lab.sh(machine, f"ip address add 10.88.9.{n}/24 dev {adapter}; "
                       "echo 10.88.9.202 app2-b >>/etc/hosts")
    do(cluster, f"scconf {cluster.name} -L app2 -n node1,node2 -i eth0,eth0,app2 -i eth1,eth1,app2-b")
    assert do(cluster, "haget -S -f names_on_subnets -h app2") == "app2 app2-b\n"
    for here, there in ("node2", "node1"), ("node1", "node2"):
        do(cluster, f"haswitch {here} app2")
        for adapter, address in ("eth0", "10.88.0.202"), ("eth1", "10.88.9.202"):
            assert f" {address}/" in cluster.lab.sh(here, f"ip address show dev {adapter}")
            assert f" {address}/" not in cluster.lab.sh(there, "ip address")
            cluster.lab.sh("client1", f"ping -n -c1 -w10 {address}")
    do(cluster, f"scconf {cluster.name} -L app2 -r")
    for n, node in enumerate(("node1", "node2"), 1):
        cluster.lab.sh(node, f"ip address del 10.88.9.{n}/24 dev eth1")


def test_dependencies_order_the_methods(cluster):
    """The database is slow to start, and the front end slow to stop: without -d the order is the opposite."""
    slow = RECORDER.replace("\n", "\ncase $0 in */db.start_net | */front.stop_net) sleep 0.3 ;; esac\n", 1)
    service(cluster, "db", ["start_net", "stop_net"], text=slow)
    service(cluster, "front", ["start_net", "stop_net"], "-d db", text=slow)
    do(cluster, "hareg -Y")
    forget(cluster)
    do(cluster, "haswitch node2 app1")
    assert calls(cluster, "node1")[:2] == ["front.stop_net []", "db.stop_net []"]
    started = [call for call in calls(cluster, "node2") if "[app1]" in call]
    assert started == ["db.start_net [app1]", "front.start_net [app1]"]


def test_a_method_ends_at_its_time_limit(cluster):
    service(cluster, "slow", ["start_net"], "-t start_net=1", '#!/bin/sh\n[ -z "$1" ] || sleep 50\n')
    assert "Start timed out after 1 s" in cluster.cmd("node1", "hareg", "-y", "slow").stderr


def test_nslookup_has_its_path_of_solaris(cluster):
    assert "nslookup" in cluster.lab.sh("node1", "/usr/sbin/nslookup -version 2>&1")


MONITOR = """#!/bin/sh
case $0 in
*start_net) ;;
*fm_stop) pmfadm -s watch -w 5 TERM; exit 0 ;;
*) [ -z "$1" ] || pmfadm -q watch || pmfadm -c watch /bin/sh -c 'sleep 999; :' "watches $1." ;;
esac
"""


def test_one_fault_monitor_watches_all_logical_hosts_of_its_node(cluster):
    """As in the sample of the guide, fm_stop always ends it."""
    def watches(hosts):
        text = f"watches {hosts}."
        cluster.wait_for(lambda _: text in cluster.cmd("node1", "pmfadm", "-l", "watch").stdout, why=text)
    do(cluster, f"scconf {cluster.name} -L app2 -n node1,node2 -i eth0,eth0,app2")
    service(cluster, "svc", ["start_net", "fm_start", "fm_stop"], text=MONITOR)
    do(cluster, "hareg -y svc")
    watches("app1,app2")
    do(cluster, "haswitch node2 app2")
    watches("app1")
    do(cluster, "haswitch node1 app2")
    watches("app1,app2")
    for line in "hareg -n svc", "hareg -u svc", f"scconf {cluster.name} -L app2 -r":
        do(cluster, line)


def test_a_takeover_gives_fm_check_its_time_limit(cluster):
    """node2 masters app2, and asks for app1."""
    do(cluster, f"scconf {cluster.name} -L app2 -n node2,node1 -i eth0,eth0,app2")
    service(cluster, "slow", ["fm_check"], "-t fm_check=1 -h app2",
            '#!/bin/sh\necho "node2 $1 $3" >>/shared/calls; sleep 30\n')
    do(cluster, "hareg -y slow")
    assert "does not pass its own check" in do(cluster, "hactl -n -t -L severe -s slow -l app1", 2, "node2")
    assert calls(cluster, "node2") == ["app2 1"]
    for line in "hareg -n slow", "hareg -u slow", f"scconf {cluster.name} -L app2 -r":
        do(cluster, line)


def test_stopnode_stops_the_services_and_startnode_switches_back(cluster):
    service(cluster, "rec", ["start", "stop_net", "stop"])
    do(cluster, "hareg -y rec")
    forget(cluster)
    do(cluster, "scadmin stopnode")
    cluster.wait_online("app1", on="node2", node="node3")
    assert calls(cluster, "node1")[:2] == ["rec.stop_net []", "rec.stop []"]
    assert "rec.start [app1]" in calls(cluster, "node2")
    do(cluster, f"scadmin startnode {cluster.name}")
    cluster.wait_online("app1", on="node1", node="node3")
    assert primaries(cluster) == ["node1", "node1"]


def test_takeover_after_a_crash(cluster):
    service(cluster, "rec", ["start", "start_net"])
    do(cluster, "hareg -y rec")
    cluster.lab.sh("node1", "mkdir /app1/rec; echo kept >/app1/rec/log; sync")
    forget(cluster)
    cluster.lab.crash("node1")
    cluster.wait_online("app1", on="node2", node="node3")
    assert calls(cluster, "node2")[-2:] == ["rec.start [app1]", "rec.start_net [app1]"]
    assert cluster.lab.sh("node2", "cat /app1/rec/log") == "kept\n" and primaries(cluster) == ["node2"] * 2
    cluster.lab.sh("client1", "ping -n -c1 -w10 app1")
    cluster.lab.boot("node1")
    cluster.wait_members(node="node3")
    cluster.wait_online("app1", on="node1", node="node3")
    assert do(cluster, "hareg") == "rec\ton\n"


def test_the_process_monitor_runs_under_its_old_name(cluster):
    cluster.lab.sh("node3", """export PARHELION_ROOT=/run/old PARHELION_NO_FAILFAST=1 PARHELION_NO_CGROUP=1
        PATH=$PATH:/usr/cluster/bin; mkdir /run/old
        PMF_LISTEN=none /usr/cluster/lib/sc/rpc.pmfd >/dev/null 2>&1 & daemon=$!
        until pmfadm -c old sleep 100; do sleep 0.05; done
        set -e; pmfadm -q old; pmfadm -s old -w 10 TERM; kill $daemon; wait $daemon""", timeout=30)


def test_a_stop_does_not_wait_for_clients(cluster):
    """The client is in the middle of its work, and never ends it."""
    (cluster.shared / "server.py").write_text(
        "import socket\nserver = socket.create_server(('', 7000))\n"
        "while True:\n    client = server.accept()[0]\n    client.send(b'hi\\n')\n    client.recv(1)\n")
    service(cluster, "srv", ["start_net", "stop_net"], text="""#!/bin/sh
        case $0:$1 in
        *start_net:app1) pmfadm -c srv python3 /shared/server.py
                         until ss -Hltn sport 7000 | grep -q .; do sleep 0.05; done ;;
        *stop_net:) echo "$(hostname) $(ss -Htn state established sport 7000 | wc -l)" >>/shared/calls
                    ! pmfadm -q srv || pmfadm -s srv -w 10 TERM ;;
        esac""")
    do(cluster, "hareg -y srv")
    script = "exec 3<>/dev/tcp/10.88.0.201/7000; head -n1 <&3; exec sleep 1000"
    client = cluster.lab.popen("client1", "bash", "-c", script, stdout=subprocess.PIPE, text=True)
    try:
        assert client.stdout.readline() == "hi\n"
        forget(cluster)
        cluster.cmd("node1", "haswitch", "node2", "app1", check=True, timeout=30)
        assert calls(cluster, "node1")[0] == "1" and client.poll() is None
        assert do(cluster, "haget -f master app1") == "node2\n"
    finally:
        client.kill()
        client.wait()


def test_manual_mode_keeps_a_logical_host_from_its_first_node(cluster):
    """app1 and app2 both prefer node1.  Only app2 is in manual mode."""
    do(cluster, f"scconf {cluster.name} -L app2 -n node1,node2 -i eth0,eth0,app2 -m")
    service(cluster, "rec", ["start_net"], "-h app2")
    do(cluster, "hareg -y rec")
    assert do(cluster, "haget -S -f mastered") == "app1 app2\n"
    do(cluster, "scadmin stopnode")
    for host in "app1", "app2":
        cluster.wait_online(host, on="node2", node="node3")
    forget(cluster)
    do(cluster, f"scadmin startnode {cluster.name}")
    cluster.wait_online("app1", on="node1", node="node3")
    cluster.wait_for(lambda _: calls(cluster, "node1"), why="the reconfiguration on node1")
    do(cluster, "hareg -n rec")         # it waits for what is under way in app2
    assert do(cluster, "haget -f master app2") == "node2\n"
    assert not [call for call in calls(cluster, "node1") if "app2" in call]
    for line in "hareg -u rec", f"scconf {cluster.name} -L app2 -r":
        do(cluster, line)


def test_hactl_moves_all_logical_hosts_of_a_node_and_hastat_shows_them(cluster):
    def masters():
        found = re.findall(r"Logical Hosts Mastered on (\w+):\n(.*)", do(cluster, "hastat"))
        return {node: re.findall(r"app\d", hosts) for node, hosts in found}

    do(cluster, f"scconf {cluster.name} -L app2 -n node1,node2 -i eth0,eth0,app2")
    service(cluster, "rec", ["start_net"])
    do(cluster, "hareg -y rec")
    assert masters() == {"node1": ["app1", "app2"], "node2": [], "node3": []}
    do(cluster, "hactl -g -s rec -p node1 -L severe")
    assert masters() == {"node1": [], "node2": ["app1", "app2"], "node3": []}
    for line in "hareg -n rec", "hareg -u rec", f"scconf {cluster.name} -L app2 -r":
        do(cluster, line)


def test_scconf_raises_the_limit_of_the_methods(cluster):
    do(cluster, "hareg -r longest -m start=/bin/true -t start=90")
    register = "hareg -r long -m start=/bin/true -t start=91"
    assert "more than half of the logical host timeout" in do(cluster, register, 2)
    do(cluster, f"scconf {cluster.name} -l 200")
    for line in register, "hareg -u long", f"scconf {cluster.name} -l 180":
        do(cluster, line)


def test_a_method_finds_the_programs_beside_it(cluster):
    service(cluster, "near", ["start_net"], text='#!/bin/sh\ncd /; near.helper "$@"\n')
    (cluster.shared / "near.helper").write_text(RECORDER)
    (cluster.shared / "near.helper").chmod(0o755)
    do(cluster, "hareg -y near")
    assert "near.helper [app1]" in calls(cluster, "node1")


def test_one_program_is_stop_net_and_abort_net(cluster):
    (cluster.shared / "both").write_text(RECORDER)
    (cluster.shared / "both").chmod(0o755)
    do(cluster, "hareg -r both -b /shared -m stop_net=both,abort_net=both")
    do(cluster, "hareg -y both")
    forget(cluster)
    do(cluster, "haswitch node2 app1")
    assert calls(cluster, "node1")[0] == "both []"
    cluster.wait_online("app1", on="node2")
    forget(cluster)
    cluster.lab.cut("node2", "pub0")
    assert cluster.lab.wait_end("node2", 60).state == "panicked"
    assert calls(cluster, "node2")[-1] == "both []"
    cluster.mend(60)
    cluster.wait_online("app1", on="node1")
