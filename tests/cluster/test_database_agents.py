"""Debian's OCF agents for Oracle, Sybase and Informix, with stand-ins for the programs of the vendors.

This shows that the cluster drives the real agents: parameters, passwords, probes, restart and switch.
It shows nothing about the real servers."""
import os

import pytest

from conftest import do

pytestmark = [pytest.mark.long, pytest.mark.timeout(600), pytest.mark.skipif(
    not os.path.exists("/usr/lib/ocf/resource.d/heartbeat/oracle"), reason="needs packaging/long-packages")]

# The server is a process with the name that its agent looks for; /tmp/db.pid has its id.
COMMON = """#!/bin/bash
start() { (exec -a "$1" sleep 9999) </dev/null >/dev/null 2>&1 & echo $! >/tmp/db.pid; }
runs() { kill -0 "$(cat /tmp/db.pid)" 2>/dev/null; }
stop() { kill "$(cat /tmp/db.pid)"; while runs; do sleep 0.1; done; }
"""
PROGRAMS = {
    "bin/sqlplus": """while read -r line; do case $line in
        'startup mount') start "ora_pmon_$ORACLE_SID"; echo MOUNTED >/tmp/db.state;;
        'alter database open;') echo OPEN >/tmp/db.state;;
        shutdown*) stop;;
        'connect "OCFMON"/'*) [ "$line" = 'connect "OCFMON"/"sesame"' ] && touch /tmp/db.login;;
        'select status'*) runs && cat /tmp/db.state;;
        'select PROFILE'*) echo OCFMONPROFILE;;
        'select USERNAME'*) echo OCFMON OPEN;;
        esac; done""",
    "bin/lsnrctl": """case $1 in start) start "tnslsnr $2";; stop) stop;;
        status) runs && echo The command completed successfully;; esac""",
    "bin/tnsping": "runs && echo OK",
    "bin/oninit": 'start "oninit $INFORMIXSERVER"',
    "bin/onmode": "stop",
    "bin/onstat": "runs && echo On-Line || echo shared memory not initialized",
    "bin/dbaccess": "runs",
    "ASE/install/RUN_shop": """start dataserver
        echo "engine 0, os pid $(cat /tmp/db.pid) online"; echo Recovery complete.""",
    "OCS/bin/isql": """[[ $* == *-Psesame* ]] && touch /tmp/db.login && grep -q shutdown && stop &&
        echo ueshutdown: exiting >>/opt/db/ASE/install/shop.log""",
}
SETUP = """useradd -m -s /bin/sh dba; mkdir -p /opt/db/etc /opt/db/dbs; cd /opt/db
echo SERVERNUM 0 >etc/onconfig; touch interfaces; echo SYBASE=/opt/db SYBASE_OCS=OCS >SYBASE.sh
chmod -R +x .; chown -R dba .; install -m 600 /dev/null /etc/db.password; echo sesame >/etc/db.password
command -v ksh || ln -s /bin/bash /usr/bin/ksh"""
AGENTS = {
    "oracle": "sid=shop home=/opt/db monpassword_file=/etc/db.password ipcrm=none",
    "oralsnr": "sid=shop home=/opt/db",
    "sybaseASE": "server_name=shop sybase_home=/opt/db sybase_ase=ASE sybase_ocs=OCS sybase_user=dba "
                 "db_user=sa db_passwd_file=/etc/db.password",
    "ids": "informixdir=/opt/db informixserver=shop onconfig=onconfig",
}


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3, clients=0)
    for node in "node1", "node2":
        for path, text in PROGRAMS.items():
            cluster.lab.exec(node, "install", "-D", "/dev/stdin", f"/opt/db/{path}", input=COMMON + text)
        cluster.lab.exec(node, "sh", "-ec", SETUP)
    return cluster


def server(cluster, node):
    """The id of its process; "": it does not run."""
    return cluster.lab.sh(node, "p=$(cat /tmp/db.pid) && kill -0 $p && echo $p; true").strip()


@pytest.mark.parametrize("agent", AGENTS)
def test_start_kill_switch_stop(cluster, agent):
    for node in "node1", "node2":
        cluster.lab.sh(node, "rm -f /tmp/db.*")
    options = " ".join(f"-p {item}" for item in f"{AGENTS[agent]} Thorough_probe_interval=1".split())
    do(cluster, f"clrt register ocf:heartbeat:{agent}")
    do(cluster, f"clrg create -n node1,node2 {agent}-rg")
    do(cluster, f"clrs create -g {agent}-rg -t OCF.heartbeat.{agent} {options} {agent}")
    try:
        do(cluster, f"clrg online -M {agent}-rg")
        first = server(cluster, "node1")
        assert first and not server(cluster, "node2")
        cluster.lab.sh("node1", f"kill -9 {first}")
        cluster.wait_for(lambda s: server(cluster, "node1") not in ("", first) and
                         "Service is online" in do(cluster, f"clrs status -n node1 {agent}"),
                         timeout=90, why="a restart")
        do(cluster, f"clrg switch -n node2 {agent}-rg")
        assert server(cluster, "node2") and not server(cluster, "node1")
        do(cluster, f"clrg offline {agent}-rg")
        assert not server(cluster, "node2")
        if "password" in AGENTS[agent]:
            cluster.lab.sh("node2", "test -e /tmp/db.login")
    finally:
        cluster.cmd("node1", "clrg", "delete", "-F", f"{agent}-rg")
