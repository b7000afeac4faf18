"""Two resources of one OCF agent on one node.  The commercial databases are the stand-ins of
test_database_agents.py.  In all scripts, # stands for the number of the resource."""
import os

import pytest

from mariadb_lab import ADD_USER
from ocf_servers import PG
from test_database_agents import COMMON, LOGIN, PROGRAMS, SETUP
from test_pairs import findings, sh, until

pytestmark = [pytest.mark.long, pytest.mark.timeout(600), pytest.mark.skipif(
    not os.path.exists("/usr/lib/ocf/resource.d/heartbeat/oracle"), reason="needs packaging/long-packages")]

# How a stand-in learns the name of its server, if not from the environment.
NAMES = {"bin/lsnrctl": "$2", "bin/tnsping": "${1/shop/ear}",
         "OCS/bin/isql": "$(grep -o 'shop[12]' <<<$*)", "ASE/install/RUN_shop": "shop#"}
FILES = r"""
mkdir -p /srv/# /run/apache2 /run/lock/apache2; cd /srv/#
echo 'pid /run/web#.pid;
    error_log /srv/#/log; events {} http { server { listen 808#; return 200; } }' >nginx.conf
printf 'pid file = /run/rsync#.pid\nport = 873#\nreverse lookup = no\n[srv]\npath = /srv\n' >rsyncd.conf
printf 'port 637#\ndir /tmp\nsave ""\n' >redis.conf
printf '[mariadbd]\nport = 330#\ninnodb_log_file_size = 16M\n' >my.cnf
printf '@ 60 SOA @ root 1 60 60 60 60\n@ 60 NS @\n@ 60 A 127.0.0.1\n' >zone
echo 'options { directory "/tmp"; pid-file "/var/run/named/#.pid"; listen-on port 530# { 127.0.0.1; };
    listen-on-v6 { none; }; recursion no; dnssec-validation no; };
    controls { inet 127.0.0.1 port 953# allow { localhost; }; };
    zone "localhost" { type primary; file "/srv/#/zone"; };' >named.conf
cp /etc/nginx/nginx.conf copy.conf
cp -a /etc/apache2 apache; cp apache/apache2.conf apache/copy.conf
echo Listen 809# >apache/ports.conf
sed -i 's,^PidFile.*,ServerRoot /srv/#/apache\nPidFile /run/apache#.pid,' apache/apache2.conf
"""
ORACLE = f"ORACLE_HOME=/opt/db {LOGIN}"
SYBASE = f"Environment_File=/opt/db/SYBASE.sh {LOGIN}"
INFORMIX = "INFORMIXDIR=/opt/db ONCONFIG=onconfig"
MYSQL = "binary=/usr/sbin/mariadbd config=/srv/#/my.cnf datadir=/srv/#/my log=/srv/#/my/log"
NAMED = "named_user=bind named_config=/srv/#/named.conf host_options=-p530#"
TOMCAT = "Start_timeout=180 java_home=/usr catalina_home=/usr/share/tomcat10 catalina_base=/srv/#/tomcat"
DATA = {
    "mysql": f"{ADD_USER}; mariadb-install-db --defaults-file=/srv/#/my.cnf --user=mysql --datadir=/srv/#/my",
    "pgsql": f"install -d -o postgres /srv/#/pg; runuser -u postgres -- {PG}/initdb -N -A trust /srv/#/pg; "
             "echo port=544# >>/srv/#/pg/postgresql.conf",
    "tomcat": "cp -rL /var/lib/tomcat10 /srv/#/tomcat; "
              "sed -i 's/8080/807#/; s/port=.-1./port=\"806#\"/' /srv/#/tomcat/conf/server.xml",
}


def stand_in(name):
    return f"ps -o pid= -p $(cat /tmp/db.{name}#.pid)"


def listener(port):
    return rf"ss -Hltnp sport {port}# | grep -oP 'pid=\K\d+' | sort -n | grep -m1 ."


# By type: its properties, and a script that identifies the running server
PAIRS = {
    "SUNW.oracle_server": (f"{ORACLE} ORACLE_SID=shop#", stand_in("shop")),
    "SUNW.oracle_listener": ("ORACLE_HOME=/opt/db LISTENER_NAME=ear#", stand_in("ear")),
    "SUNW.sybase": (f"{SYBASE} Adaptive_Server_Name=shop#", stand_in("shop")),
    "SUNW.informix": (f"{INFORMIX} INFORMIXSERVER=shop#", stand_in("shop")),
    "Dummy": ("", "stat -c %z /run/resource-agents/Dummy-rs#.state"),
    "IPaddr2": ("ip=10.88.0.20# cidr_netmask=24", "ip address | grep -o 10.88.0.20#"),
    "Route": ("destination=198.51.100.#/32 device=eth0", "ip route | grep 198.51.100.#"),
    "apache": ("configfile=/srv/#/apache/apache2.conf statusurl=http://127.0.0.1:809#/server-status",
               listener(809)),
    "mysql": (f"{MYSQL} pid=/run/mysqld/#.pid socket=/run/mysqld/#.sock", listener(330)),
    "named": (f"{NAMED} named_pidfile=/var/run/named/#.pid rndc_options=-p953#", listener(530)),
    "nginx": ("configfile=/srv/#/nginx.conf", listener(808)),
    "pgsql": (f"pgctl={PG}/pg_ctl pgdata=/srv/#/pg pgport=544# socketdir=/run/postgresql", listener(544)),
    "redis": ("config=/srv/#/redis.conf rundir=/run/redis# port=637#", listener(637)),
    "rsyncd": ("conffile=/srv/#/rsyncd.conf", listener(873)),
    "tomcat": (f"{TOMCAT} catalina_pid=/run/tomcat#.pid statusurl=http://127.0.0.1:807#", listener(807)),
}
# By type: properties with which the agent confuses the two, and the one to change.
# @: only the second has a prefix
TWINS = {
    "SUNW.oracle": (f"{ORACLE} ORACLE_SID=@shop", "ORACLE_SID"),
    "SUNW.oracle_listener": ("ORACLE_HOME=/opt/db ORACLE_SID=shop#", "LISTENER_NAME"),
    "SUNW.sybase": (f"{SYBASE} Adaptive_Server_Name=shop1", "Adaptive_Server_Name"),
    "SUNW.informix": (f"{INFORMIX} INFORMIXSERVER=shop", "INFORMIXSERVER"),
    "oracle": ("home=/opt/db sid=shop", "sid"),
    "oralsnr": ("home=/opt/db sid=shop#", "listener"),
    "apache": ("configfile=/srv/#/apache/copy.conf", "configfile"),
    "mysql": (MYSQL, "pid"),
    "named": (f"{NAMED} named_pidfile=/var/run/named/#.pid", "named_pidfile and rndc_options"),
    "nginx": ("configfile=/srv/#/copy.conf", "configfile"),
    "pgsql": ("pgport=544#", "pgdata"),
    "redis": ("config=/srv/#/redis.conf", "rundir"),
    "rsyncd": ("", "conffile"),
    "tomcat": (f"{TOMCAT} catalina_pid=/run/tomcat.pid", "catalina_pid"),
}


@pytest.fixture(scope="module")
def installed(make_cluster):
    cluster = make_cluster(nodes=2, clients=0)
    for node in cluster.nodes():
        for n in "12":
            sh(cluster, FILES, n, node)
            for path, text in PROGRAMS.items():
                name = NAMES.get(path, "$ORACLE_SID$INFORMIXSERVER").replace("#", n)
                text = f"{COMMON}me={name}\n{text}".replace("/db.", "/db.$me.").replace("shop.log", "$me.log")
                target = "/opt/db/" + path.replace("shop", f"shop{n}")
                cluster.lab.exec(node, "install", "-D", "/dev/stdin", target, input=text)
        sh(cluster, SETUP, node=node)
    return cluster


@pytest.fixture
def cluster(installed):
    yield installed
    sh(installed, "clrg delete -F +")


def create(cluster, kind, properties, n):
    kind = kind if "." in kind else f"OCF.heartbeat.{kind}"
    options = " ".join(f"-p {item}" for item in properties.split())
    return sh(cluster, f"clrt list {kind} || clrt register {kind}; clrg create rg#; "
                       f"clrs create -g rg# -t {kind} {options} rs#", n)


@pytest.mark.parametrize("kind", PAIRS)
def test_two_resources(cluster, kind):
    properties, server = PAIRS[kind]
    for n in (1, 2):
        for node in cluster.nodes():
            sh(cluster, DATA.get(kind, ""), n, node)
        assert "share a node" not in create(cluster, kind, properties, n)
        sh(cluster, "clrg online -M -n node1 rg#", n)
    for n, other in (1, 2), (2, 1):
        until(cluster, server, other)
        before = sh(cluster, server, other)
        for old, new in ("node1", "node2"), ("node2", "node1"):
            sh(cluster, f"clrg switch -n {new} rg#; ! {server}", n, old)
            until(cluster, server, n, new)
            assert sh(cluster, server, other) == before
    assert findings(cluster) == "No findings.\n"


@pytest.mark.parametrize("kind", TWINS)
def test_twins_are_named(cluster, kind):
    properties, key = TWINS[kind]
    first, second = (create(cluster, kind, f"{properties} Validate_all=FALSE".replace("@", prefix), n)
                     for n, prefix in ((1, ""), (2, "work")))
    assert "share a node" not in first
    sh(cluster, "clrg manage +")
    for said in second, findings(cluster):
        assert "cannot share a node" in said and f"its own {key}" in said, said
    sh(cluster, "clrg set -p RG_affinities+=--rg1 rg2")
    assert "share a node" not in findings(cluster)


def test_two_logical_hosts_with_oracle(cluster):
    name = cluster.status()["cluster"]
    for n in (1, 2):
        cluster.lab.disk_add(f"app{n}", "32M")
        sh(cluster, f"scconf {name} -L app# -n node1,node2 -g /shared/app# -i eth0,eth0,app# -m\n"
                    f"scconf {name} -F app#; haswitch node1 app#; mkdir /app#/oracle\n"
                    f"printf '%s\\n' {ORACLE} ORACLE_SID=shop# LISTENER_NAME=ear# "
                    ">/app#/oracle/oracle.conf", n)
    servers = f"{stand_in('shop')}; {stand_in('ear')}"
    sh(cluster, "hareg -s -r oracle; hareg -y oracle")
    before = sh(cluster, servers, 2)
    for node in "node2", "node1":
        sh(cluster, f"haswitch {node} app#; {servers}", 1, node)
        assert sh(cluster, servers, 2) == before
    sh(cluster, "hareg -n oracle; hareg -u oracle")
