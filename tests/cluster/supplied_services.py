"""Debian's servers as the supplied services of the 2.x API, on the logical host app1.

Their configurations are of kinds that release 0.4.0 ran: own ports, relative paths, files of root."""
import os
import shutil

import pytest
from polling import poll

NEEDED = {"named": "bind9", "dig": "bind9-dnsutils", "nginx": "nginx-light", "nfs-cat": "libnfs-utils",
          "ganesha.nfsd": "nfs-ganesha-vfs", "/usr/lib/postgresql/15/bin/postgres": "postgresql"}
SETUP = r"""set -e
mkdir -p /app1/dns /app1/nginx/logs /app1/nfs/export /app1/postgresql
cat >/app1/dns/named.conf <<X
options { directory "/app1/dns"; listen-on { 10.88.0.201; }; listen-on-v6 { none; }; recursion no;
    pid-file none; session-keyfile none; };
zone "app1" { type primary; file "zone"; };
X
printf '$TTL 60\n@ SOA a b 1 60 60 60 60\n@ NS @\n@ A 10.88.0.201\n@ TXT from-dns\n' >/app1/dns/zone
chmod 600 /app1/dns/zone
cat >/app1/nginx/nginx.conf <<X
worker_processes 1; pid /run/nginx-app1.pid; error_log logs/error.log;
events { worker_connections 64; }
http { access_log off; server { listen 8080; location / { root .; } } }
X
echo from-nginx >/app1/nginx/x
echo from-nfs >/app1/nfs/export/x
cat >/app1/nfs/ganesha.conf <<X
NFS_CORE_PARAM { Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; }
NFSv4 { Grace_Period = 5; Lease_Lifetime = 5; RecoveryBackend = fs; RecoveryRoot = /app1/nfs; }
EXPORT { Export_Id = 1; Path = /app1/nfs/export; Pseudo = /data; Access_Type = RW; Squash = none;
    Protocols = 4; SecType = sys; FSAL { Name = VFS; } }
X
chown postgres /app1/postgresql
cd /app1
setpriv --reuid=postgres --regid=postgres --init-groups /usr/lib/postgresql/15/bin/initdb -D postgresql \
    -A trust --no-sync >/dev/null
echo 'host all all 10.88.0.0/24 trust' >>postgresql/pg_hba.conf
printf '%s\n' "listen_addresses = '*'" port=5433 fsync=off >>postgresql/postgresql.conf
"""
# The name of the processes, and a client that prints from-SERVICE.
SERVERS = {
    "dns": ("named", "dig +short +time=1 +tries=1 @10.88.0.201 app1 TXT"),
    "nfs": ("ganesha.nfsd", "timeout 5 nfs-cat 'nfs://10.88.0.201/data/x?version=4'"),
    "nginx": ("nginx", "curl -s -m 2 http://10.88.0.201:8080/x"),
    "postgresql": ("postgres", "timeout 5 psql -h 10.88.0.201 -p 5433 -U postgres -Atc "
                               "\"select 'from-postgresql'\""),
}


def need_servers():
    path = os.environ["PATH"] + ":/usr/sbin:/sbin"
    missing = {package for program, package in NEEDED.items() if not shutil.which(program, path=path)}
    if missing:
        pytest.skip(f"not installed: {', '.join(sorted(missing))}")
    if not os.path.exists("/dev/loop-control"):
        pytest.skip("this machine has no loop devices")


def register_all(cluster):
    """The services are still off."""
    name = cluster.status()["cluster"]
    cluster.lab.sh("node1", f"""set -e; truncate -s 200M /shared/disk1
        scconf {name} -L app1 -n node1,node2,node3 -g /shared/disk1 -i eth0,eth0,eth0,app1 -m
        scconf {name} -F app1; cluster set -p min_probe_timeout=5
        for service in {' '.join(SERVERS)}; do hareg -s -r $service; done""", timeout=120)
    cluster.lab.sh("node1", SETUP, timeout=120)


def serves(cluster, service, command=None, seconds=60):
    command = command or SERVERS[service][1]
    return poll(lambda: f"from-{service}" in cluster.lab.sh("client1", f"{command}; true"), seconds)


def master(cluster):
    return cluster.lab.sh("node1", "haget -f master app1").strip()


def server(cluster, node, service):
    """The id of its main process; "": none runs."""
    return cluster.lab.sh(node, f"pgrep -o -x {SERVERS[service][0]}; true").strip()


def await_restart(cluster, node, service, old, seconds=60):
    assert poll(lambda: server(cluster, node, service) not in ("", old), seconds), service
    assert serves(cluster, service)
    status = f"clrs status -n {node} {service}-app1"
    assert poll(lambda: "Service is online" in cluster.lab.sh(node, status), 30)


def hang(cluster, service):
    """It must be restarted on its node."""
    node = master(cluster)
    old = server(cluster, node, service)
    cluster.lab.sh(node, f"pkill -STOP -x {SERVERS[service][0]}")
    await_restart(cluster, node, service, old, 120)
    assert master(cluster) == node


def kill_until_it_moves(cluster, service):
    """Returns the number of the kill that has moved the logical host."""
    node = master(cluster)
    for number in range(1, 8):
        old = server(cluster, node, service)
        ended = ["", *cluster.lab.sh(node, f"pgrep -x {SERVERS[service][0]}; kill -9 {old}").split()]
        assert poll(lambda: server(cluster, node, service) not in ended or master(cluster) != node, 60)
        if master(cluster) != node:
            assert poll(lambda: master(cluster) not in ("", node), 120)
            return number
        await_restart(cluster, node, service, old)
    return 0
