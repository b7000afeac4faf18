"""The services of "hareg -s", with the servers of Debian."""
import time

import pytest
from polling import poll
from supplied_services import (SERVERS, await_restart, hang, kill_until_it_moves, master, need_servers,
                               register_all, server, serves)

from conftest import do

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]


@pytest.fixture(scope="module")
def cluster(make_cluster):
    need_servers()
    cluster = make_cluster(nodes=3)
    register_all(cluster)
    do(cluster, "clrg set -p Pingpong_interval=0 app1")
    # An old lock of PostgreSQL names a process of its user.
    cluster.lab.sh("node1", """cd /app1/postgresql
        setpriv --reuid=postgres sleep 100 >/dev/null 2>&1 </dev/null &
        echo $! >postmaster.pid; chown postgres postmaster.pid""")
    assert cluster.cmd("node1", "hareg", "-Y", check=True).stderr == ""
    return cluster


def test_they_move_with_the_logical_host(cluster):
    for node in "node1", "node2":
        do(cluster, f"haswitch {node} app1")
        assert all(serves(cluster, service) for service in SERVERS)
    assert not any(server(cluster, "node1", service) for service in SERVERS)
    assert "app1" not in do(cluster, "pmfadm -L")
    assert "0.0.0.0:8080" in cluster.lab.sh("node2", "ss -Hltn")


def test_a_second_start_restarts_nothing(cluster):
    node = master(cluster)
    before = [server(cluster, node, service) for service in SERVERS]
    for service in SERVERS:
        cluster.lab.sh(node, f"/usr/cluster/lib/hads/{service}_start_net app1 '' 90 && "
                             f"/usr/cluster/lib/hads/{service}_fm_check app1 '' 60")
    assert [server(cluster, node, service) for service in SERVERS] == before


@pytest.mark.parametrize("service", SERVERS)
def test_a_hung_server_is_restarted(cluster, service):
    began = time.monotonic()
    hang(cluster, service)
    print(f"\n{service} served again after {time.monotonic() - began:.0f} s")


@pytest.mark.parametrize("service", SERVERS)
def test_repeated_failures_move_the_logical_host(cluster, service):
    node = master(cluster)
    earlier = int(do(cluster, f"scha_resource_get -O NUM_RESOURCE_RESTARTS -R {service}-app1", node=node))
    assert earlier + kill_until_it_moves(cluster, service) == 5
    assert all(serves(cluster, each) for each in SERVERS)


def test_the_probe_follows_a_reload_to_another_port(cluster):
    node = master(cluster)
    old = server(cluster, node, "nginx")
    notes = "tail -n 1 /run/cluster/listeners/nginx-app1"
    for before, after in ("8080", "8081"), ("8081", "8080"):
        cluster.lab.sh(node, f"sed -i s/{before}/{after}/ /app1/nginx/nginx.conf; kill -HUP {old}")
        assert poll(lambda: f"+{after} " in cluster.lab.sh(node, notes), 30)
    assert server(cluster, node, "nginx") == old


def test_unmonitor_leaves_a_hung_server_alone(cluster):
    node = master(cluster)
    old = server(cluster, node, "nginx")
    do(cluster, "clrs unmonitor nginx-app1")
    cluster.lab.sh(node, "pkill -STOP -x nginx")
    assert not poll(lambda: server(cluster, node, "nginx") != old, 45)
    assert cluster.cmd(node, "/usr/cluster/lib/hads/nginx_fm_check", "app1", "", "60").returncode == 1
    do(cluster, "clrs monitor nginx-app1")
    await_restart(cluster, node, "nginx", old, 120)


def with_nginx_conf(cluster, text):
    do(cluster, "hareg -n nginx")
    cluster.lab.sh(master(cluster), "cat >/app1/nginx/nginx.conf", input="pid /run/w.pid; events {} " + text)
    return cluster.cmd("node1", "hareg", "-y", "nginx", timeout=120)


def test_a_server_without_a_port_for_the_probe_keeps_running(cluster):
    assert with_nginx_conf(cluster, "http { server { listen unix:/run/w.sock; } }").returncode == 0
    node = master(cluster)
    old = server(cluster, node, "nginx")
    assert old and not poll(lambda: server(cluster, node, "nginx") != old, 20)
    cluster.lab.sh(node, f"kill -9 {old}")
    assert poll(lambda: server(cluster, node, "nginx") not in ("", old), 30)


def test_a_server_that_cannot_start_moves_but_does_not_end_the_logical_host(cluster):
    node = master(cluster)
    with_nginx_conf(cluster, "misspelt;")
    assert poll(lambda: master(cluster) not in ("", node), 120)
    assert "misspelt" in cluster.log(node)
    assert serves(cluster, "dns")
    assert poll(lambda: cluster.cmd("node1", "hareg", "-n", "nginx", timeout=120).returncode == 0, 120)


def test_nfs_with_a_dfstab_is_the_type_of_sun(cluster):
    do(cluster, "hareg -N")
    cluster.lab.sh(master(cluster), """set -e; cd /app1; rm nfs/ganesha.conf; mkdir SUNW.nfs
        echo share -F nfs -o rw /app1/nfs/export >SUNW.nfs/dfstab.nfs-app1""")
    do(cluster, "hareg -y nfs")
    read = "timeout 5 nfs-ls 'nfs://10.88.0.201/app1/nfs/export?version=4' | sed 's/.* x$/from-nfs/'"
    assert serves(cluster, "nfs", read)
    old = master(cluster)
    new = "node1" if old != "node1" else "node2"
    do(cluster, f"haswitch {new} app1")
    assert serves(cluster, "nfs", read) and not server(cluster, old, "nfs")
    first = server(cluster, new, "nfs")
    cluster.lab.sh(new, f"kill -STOP {first}")
    assert poll(lambda: server(cluster, new, "nfs") not in ("", first), 120) and serves(cluster, "nfs", read)


def test_two_logical_hosts_on_a_node_and_its_end(cluster):
    """Each has its own servers and fault monitors.  At last the node loses the public network."""
    def pid(host):
        return cluster.lab.sh("node2", f"cat /run/{host}.pid; true").strip()

    def both_serve():
        clients = "curl -s -m 2 http://{0}/", "timeout 5 nfs-ls 'nfs://{0}/{0}/share?version=4'"
        return all(serves(cluster, host, line.format(host)) for host in ("app1", "app2") for line in clients)

    name = cluster.status()["cluster"]
    cluster.lab.sh("node2", f"""set -e; hareg -N; haswitch node2 app1; truncate -s 32M /shared/disk2
        scconf {name} -L app2 -n node2,node1 -g /shared/disk2 -i eth0,eth0,app2 -m; scconf {name} -F app2
        scconf {name} -s nginx app2; scconf {name} -s nfs app2; rm -f /app1/nfs/ganesha.conf
        for host in app1 app2; do
            mkdir -p /$host/nginx /$host/SUNW.nfs /$host/share; touch /$host/share/from-$host
            echo share -F nfs -o rw /$host/share >/$host/SUNW.nfs/dfstab.nfs-$host
            echo "pid /run/$host.pid; events {{}} http {{ server {{ listen $host:80;
                  return 200 from-$host; }} }}" >/$host/nginx/nginx.conf
        done; hareg -y nginx,nfs""", timeout=120)
    first, second = pid("app1"), pid("app2")
    cluster.lab.sh("node2", f"kill -9 {second}")
    assert poll(lambda: pid("app2") not in ("", second), 30) and both_serve() and pid("app1") == first
    do(cluster, "haswitch node1 app2")
    cluster.lab.sh("node2", f"pkill -STOP -P {first}")
    assert poll(lambda: pid("app1") not in ("", first), 120) and both_serve()
    cluster.lab.cut("node2", "pub0")
    assert cluster.lab.wait_end("node2", 60).state == "panicked"
    assert both_serve()
