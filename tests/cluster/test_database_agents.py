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
        'select '*'v$backup'*) touch /tmp/db.backup;;
        'select PROFILE'*) echo OCFMONPROFILE;;
        'select USERNAME'*) echo OCFMON OPEN;;
        esac; done""",
    "bin/lsnrctl": """case $1 in start) start "tnslsnr $2"; echo $2 $TNS_ADMIN >/tmp/db.ear;;
        stop) stop;;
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
echo SERVERNUM 0 >etc/onconfig; touch interfaces; echo SYBASE=/opt/db SYBASE_ASE=ASE SYBASE_OCS=OCS >SYBASE.sh
chmod -R +x .; chown -R dba .; install -m 600 /dev/null /etc/db.password; echo sesame >/etc/db.password
touch /etc/init.ora; ln -s /etc/init.ora dbs/initshop.ora; echo TNS_ADMIN=/etc/tns >/etc/db.env
command -v ksh || ln -s /bin/bash /usr/bin/ksh"""
AGENTS = {
    "oracle": "sid=shop home=/opt/db monpassword_file=/etc/db.password ipcrm=none",
    "oralsnr": "sid=shop home=/opt/db",
    "sybaseASE": "server_name=shop sybase_home=/opt/db sybase_ase=ASE sybase_ocs=OCS sybase_user=dba "
                 "db_user=sa db_passwd_file=/etc/db.password",
    "ids": "informixdir=/opt/db informixserver=shop onconfig=onconfig",
}
LOGIN = "Connect_string=ocfmon Password_file=/etc/db.password"
ORACLE = f"ORACLE_SID=shop ORACLE_HOME=/opt/db {LOGIN}"
SYBASE = f"Adaptive_Server_Name=shop Environment_File=/opt/db/SYBASE.sh {LOGIN}"
TYPES = {f"OCF.heartbeat.{agent}": properties for agent, properties in AGENTS.items()} | {
    "SUNW.oracle": ORACLE,
    "SUNW.oracle_server": f"{ORACLE} Auto_End_Bkp=TRUE Debug_level=9 Parameter_file=/etc/init.ora",
    "SUNW.oracle_listener": "ORACLE_HOME=/opt/db LISTENER_NAME=ear User_env=/etc/db.env",
    "SUNW.sybase": SYBASE,
    "SUNW.informix": "INFORMIXDIR=/opt/db INFORMIXSERVER=shop ONCONFIG=onconfig",
}


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3, clients=0)
    for node in cluster.nodes():
        for path, text in PROGRAMS.items():
            cluster.lab.exec(node, "install", "-D", "/dev/stdin", f"/opt/db/{path}", input=COMMON + text)
        cluster.lab.exec(node, "sh", "-ec", SETUP)
    return cluster


def server(cluster, node):
    """The id of its process; "": it does not run."""
    return cluster.lab.sh(node, "p=$(cat /tmp/db.pid) && kill -0 $p && echo $p; true").strip()


def create(cluster, kind, name, properties):
    if kind not in do(cluster, "clrt list").replace(":", " ").split():
        do(cluster, f"clrt register {kind}")
    do(cluster, f"clrg create -n node1,node2 {name}-rg")
    options = [f"-p{item}" for item in f"{properties} Thorough_probe_interval=1".split()]
    return cluster.cmd("node1", "clrs", "create", "-g", f"{name}-rg", "-t", kind, *options, name)


@pytest.mark.parametrize("kind", TYPES)
def test_start_kill_switch_stop(cluster, kind):
    agent = kind.split(".")[-1]
    for node in "node1", "node2":
        cluster.lab.sh(node, "rm -f /tmp/db.*")
    created = create(cluster, kind, agent, TYPES[kind])
    try:
        assert created.returncode == 0, created.stderr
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
        if "password" in TYPES[kind]:
            cluster.lab.sh("node2", "test -e /tmp/db.login")
        if "User_env" in TYPES[kind]:
            assert cluster.lab.sh("node2", "cat /tmp/db.ear") == "ear /etc/tns\n"
        assert ("db.backup" in cluster.lab.sh("node2", "ls /tmp")) == ("Auto_End_Bkp" in TYPES[kind])
    finally:
        cluster.cmd("node1", "clrg", "delete", "-F", f"{agent}-rg")


@pytest.mark.parametrize("kind, properties, text", [
    ("oracle", ORACLE.replace("ocfmon", "scott/tiger"), "write the password into Password_file"),
    ("sybase", SYBASE.replace("ocfmon", "sa/tiger"), "write the password into Password_file"),
    ("oracle", ORACLE.replace("shop", "a;b"), "ORACLE_SID may have only letters"),
    ("oracle", f"{ORACLE} Parameter_file=/etc/hosts", "would start with /opt/db/dbs/initshop.ora"),
    *(("oracle", f"{ORACLE} {setting}", f"{setting} is not built yet") for setting in (
        "Restart_type=RESOURCE_GROUP_RESTART", "Wait_for_online=FALSE", "Connect_cycle=5", "User_env=/x",
        "Custom_action_file=/x")),
    *(("sybase", f"{SYBASE} {name}=x", f"{name}=x is not built yet") for name in (
        "Backup_Server_Name", "Monitor_Server_Name", "Text_Server_Name", "Stop_File")),
    ("oracle_listener", "ORACLE_HOME=/opt/db User_env=/etc/passwd", "only the line TNS_ADMIN=DIRECTORY"),
])
def test_what_the_agent_cannot_do_is_refused(cluster, kind, properties, text):
    created = create(cluster, f"SUNW.{kind}", "bad", properties)
    do(cluster, "clrg delete -F bad-rg")
    assert created.returncode and text in created.stderr and "tiger" not in created.stderr
    assert cluster.lab.sh("node1", "grep -rl tiger /etc/cluster /var/cluster /var/log/cluster; :") == ""


def test_a_failure_shows_the_last_alert(cluster):
    cluster.lab.sh("node1", "rm -f /tmp/db.*; echo 'ORA-00600: private' >/tmp/db.alert")
    assert not create(cluster, "SUNW.oracle", "db", f"{ORACLE} Alert_log_file=/tmp/db.alert").returncode
    try:
        do(cluster, "clrg online -M db-rg")
        do(cluster, "clrg suspend db-rg")
        cluster.lab.sh("node1", f"kill -9 {server(cluster, 'node1')}")
        cluster.wait_for(lambda _: "/tmp/db.alert is ORA-00600 (" in do(cluster, "clrs status db"),
                         timeout=30)
    finally:
        cluster.cmd("node1", "clrg", "delete", "-F", "db-rg")


# Notes the state in which it finds the database.
CALENDAR = """#!/bin/sh
[ -z "$1" ] || { kill -0 $(cat /tmp/db.pid) && cat /tmp/db.state; } >/tmp/db.found
"""


def test_a_service_depends_on_the_supplied_oracle(cluster):
    cluster.lab.disk_add("admin", "32M", kind="scsi")
    for node in cluster.nodes():
        cluster.lab.sh(node, "rm -f /tmp/db.*; install /dev/stdin /opt/calendar", input=CALENDAR)
    name = do(cluster, "cluster list").strip()
    cluster.lab.sh("node1", f"""set -e; cldevice populate
        scconf {name} -L app1 -n node1,node2 -g /dev/did/dsk/d1 -i eth0,eth0,app1; scconf {name} -F app1
        haswitch node1 app1; mkdir /app1/oracle; printf '%s\\n' {ORACLE} >/app1/oracle/oracle.conf
        hareg -s -r oracle; hareg -r calendar -m start_net=/opt/calendar -d oracle
        hareg -y oracle,calendar""")
    assert cluster.lab.sh("node1", "cat /tmp/db.found") == "OPEN\n"
    first = server(cluster, "node1")
    cluster.lab.sh("node1", f"kill -9 {first}")
    cluster.wait_for(lambda _: server(cluster, "node1") not in ("", first), timeout=60, why="a restart")
    do(cluster, "haswitch node2 app1")
    assert cluster.lab.sh("node2", "cat /tmp/db.found; test -e /tmp/db.login") == "OPEN\n"
    assert not server(cluster, "node1") and cluster.lab.sh("node1", "pgrep -f 'oracle_[w]atch'; :") == ""
