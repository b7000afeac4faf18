"""The types of types/servers with their real servers.  docs/applications.md sets them up.  Then each test enables the resources that it needs.
tests/vm/test_nfs.py has the NFS server of the kernel, and locks."""
import itertools
import re
import shutil

import pytest

from conftest import SOURCE, do
from database_lab import HOST_VERSION
from mariadb_lab import ADD_USER
from pages import Reader

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]

PSQL = "PGPASSWORD=example psql -h app1 -U shop -qAtc"
MARIADB = "MYSQL_PWD=example mariadb -h app1 -u shop shop -Ne"
SMB = "smbclient -U guest% //app1/public -c"
# resource: name of its processes, a command that stores the number N, a command that succeeds if the server has it
SERVERS = {
    "postgresql": ("postgres", f"{PSQL} 'insert into orders values (N)'", f"{PSQL} 'select n from orders' | grep -x N"),
    "mariadb": ("mariadbd", f"{MARIADB} 'insert into orders values (N)'", f"{MARIADB} 'select n from orders' | grep -x N"),
    "nfs": ("ganesha.nfsd", "nfs-cp /etc/hostname 'nfs://app1/ha/home/N?version=4'", "nfs-cat 'nfs://app1/ha/home/N?version=4' | grep client1"),
    "samba": ("smbd", "true", f"{SMB} 'get greeting -' | grep client1"),
    "dns": ("named", "true", "dig +short @10.88.0.201 ns.example.org | grep -x 10.88.0.201"),
    "apache": ("apache2", "true", "curl -4 -s http://app1/ | grep Hello"),
}
NUMBERS = itertools.count(1)


@pytest.fixture(scope="module")
def installed(make_cluster):
    for program in ("apache2", "mariadbd", "smbd", "smbclient", "curl"):
        if not shutil.which(program, path="/usr/sbin:/usr/bin"):
            pytest.skip(f"there is no {program}; see packaging/check-packages")
    cluster = make_cluster(nodes=3)
    for node in cluster.nodes():        # the page is written for Debian 12
        cluster.lab.sh(node, f"cd /usr/lib/postgresql; [ -e 15 ] || ln -s {HOST_VERSION} 15; {ADD_USER}")
    assert Reader(cluster).read(SOURCE / "docs/applications.md") > 15
    do(cluster, "clrg set -p Pingpong_interval=1 app-rg")
    for name in (*SERVERS, "nginx"):
        do(cluster, f"clrs set -p Thorough_probe_interval=1 -p Probe_timeout=3 -p Stop_timeout=10 -p Retry_count=10 -p Failover_mode=NONE {name}")
    return cluster


@pytest.fixture
def cluster(installed):
    """The disk is on node1, and no server runs."""
    installed.mend()
    do(installed, f"clrs disable nginx {' '.join(SERVERS)}")
    do(installed, "clrg switch -n node1 app-rg")
    return installed


def sh(cluster, script, node="node1"):
    return cluster.lab.sh(node, script, timeout=60)


def until(cluster, script, node="node1"):
    cluster.wait_for(lambda _: cluster.cmd(node, "timeout", "5", "sh", "-c", script).returncode == 0, "node3", 90, script)


def wait_status(cluster, name, text, node="node1"):
    until(cluster, f"clrs status -n {node} {name} | grep -F '{text}'", node)


def break_and_wait(cluster, name, process, how, node="node1"):
    """Sends a signal, and waits until the monitor has replaced all processes."""
    wait_status(cluster, name, "Service is online", node)
    old = sh(cluster, f"pgrep -d, -x {process}; pkill {how} -x {process}", node).strip()
    until(cluster, f"! ps -p {old} && pgrep -x {process}", node)
    wait_status(cluster, name, "Service is online", node)


@pytest.mark.quick
def test_all_servers_of_the_page_move_with_their_data(installed):
    number = str(next(NUMBERS))
    do(installed, f"clrs enable {' '.join(SERVERS)}")
    for _, store, _ in SERVERS.values():
        until(installed, re.sub(r"\bN\b", number, store), "client1")
    assert installed.wait_online("app-rg") != "node3"
    do(installed, "clrg switch -n node3 app-rg")
    for _, _, fetch in SERVERS.values():
        until(installed, re.sub(r"\bN\b", number, fetch), "client1")


@pytest.mark.parametrize("name", SERVERS)
def test_start_kill_hang_switch_crash_stop(cluster, name):
    process, store, fetch = SERVERS[name]
    do(cluster, f"clrs enable {name}")
    for fault in (lambda: break_and_wait(cluster, name, process, "-KILL --oldest"),
                  lambda: break_and_wait(cluster, name, process, "-STOP"),
                  lambda: do(cluster, "clrg switch -n node2 app-rg"),
                  lambda: (cluster.lab.crash("node2"), cluster.wait_online("app-rg", on="node1"))):
        number = str(next(NUMBERS))
        until(cluster, re.sub(r"\bN\b", number, store), "client1")
        fault()
        until(cluster, re.sub(r"\bN\b", number, fetch), "client1")
    do(cluster, f"clrs disable {name}")
    assert cluster.cmd("node1", "pgrep", "-x", process).returncode == 1


def test_the_proxy_scales(cluster):
    def served_by(nodes):
        until(cluster, "test \"$(curl -4 -si -H 'Connection: close' 'http://app2/?[1-40]' | grep -o 'node[0-9]' | sort -u | xargs)\" = "
              f"'{nodes}'", "client1")

    do(cluster, "clrs enable nginx")                    # starts although its back end is down
    assert "502 Bad Gateway" in sh(cluster, "curl -4 -s http://app2/", "client1")
    do(cluster, "clrs enable apache")
    for how in ("-KILL --oldest", "-STOP"):
        break_and_wait(cluster, "nginx", "nginx", how, "node2")
        served_by("node1 node2 node3")
    do(cluster, "clrg switch -n node2 address-rg")
    served_by("node1 node2 node3")
    cluster.lab.crash("node2")
    served_by("node1 node3")
    assert "Hello" in sh(cluster, "curl -4 -s http://app2/", "client1")
    do(cluster, "clrs disable nginx")
    assert cluster.cmd("node1", "pgrep", "-x", "nginx").returncode == 1


@pytest.fixture
def damage(cluster):
    """damage(path, command) runs the command with $F set to the path.  The file is restored after the test."""
    paths = []

    def run(path, command):
        paths.append(path)
        sh(cluster, f"F={path}; [ ! -e $F ] || cp -a $F /ha/saved; {command}")
    yield run
    for path in paths:
        sh(cluster, f"rm -rf {path}; [ ! -e /ha/saved ] || mv /ha/saved {path}")


@pytest.mark.parametrize("name, path, command, reason", [
    ("apache", "/ha/apache/ports.conf", "echo Nonsense >>$F", "Invalid command"),
    ("apache", "/ha/apache/ports.conf", "echo Listen 192.0.2.1:80 >$F", "could not bind to address 192.0.2.1"),
    ("dns", "/ha/dns/named.conf", "echo 'nonsense;' >>$F", "named.conf:3: unknown option"),
    ("mariadb", "/ha/mariadb/my.cnf", "echo nonsense=1 >>$F", "unknown variable"),
    ("nfs", "/ha/SUNW.nfs/dfstab.nfs", "echo share /ha/none >>$F", "there is no directory /ha/none"),
    ("nfs", "/ha/SUNW.nfs/dfstab.nfs", "chmod 666 $F", "other users must not"),
    ("nfs", "/ha/SUNW.nfs/dfstab.nfs", "echo share /proc/sys >>$F", "the server reports CONFIG"),
    ("nfs", "/ha/SUNW.nfs/dfstab.nfs", "echo share /var/run >>$F", "write the real path /run"),
    ("nginx", "/etc/proxy/nginx.conf", "echo 'nonsense;' >>$F", "unknown directive"),
    ("samba", "/ha/samba/smb.conf", "echo 'writable = perhaps' >>$F", "value is not boolean"),
    ("postgresql", "/ha/pg/postgresql.conf", "echo nonsense=1 >>$F", "unrecognized configuration parameter"),
    ("postgresql", "/ha/pg/standby.signal", "touch $F", "is a standby"),
    ("postgresql", "/ha/pg/pg_tblspc/99", "ln -s /local/space $F", "points to /local/space"),
    ("postgresql", "/ha/pg/global/pg_control", "printf damage | dd of=$F conv=notrunc", "is damaged"),
    ("postgresql", "/ha/pg/pg_wal", "rm $F/0*", "could not locate a valid checkpoint"),
])
def test_the_status_has_the_reason_of_a_failed_start(cluster, damage, name, path, command, reason):
    damage(path, command)
    cluster.cmd("node1", "clrs", "enable", name)
    assert reason in do(cluster, f"clrs status {name}")


@pytest.mark.parametrize("name, path, command, reason", [
    ("postgresql", "/ha/pg/postgresql.conf", "echo fsync=off >>$F", "fsync is off"),
    ("mariadb", "/etc/passwd", "sed -i 's/^mysql:x:[0-9]*/mysql:x:777/' $F", "the user mysql has the id 777"),
    ("samba", "/ha/samba/smb.conf", "sed -i /private/d $F", 'set "private dir"'),
    ("samba", "/ha/samba/smb.conf", "sed -i /netbios/d $F", 'set "netbios name"'),
])
def test_validate_refuses_what_would_not_survive_a_failover(cluster, damage, name, path, command, reason):
    damage(path, command)
    done = cluster.cmd("node2", "clrs", "set", "-p", "Probe_timeout=4", name)
    assert done.returncode != 0 and reason in done.stderr, done.stderr


@pytest.mark.parametrize("arguments, reason", [
    ("SUNW.dns -p Confdir_list=/ha/dns -p DNS_mode=boot", "cannot read named.boot"),
    ("SUNW.dns -p Confdir_list=/ha/dns -p User=noone", "there is no user noone"),
    ("SUNW.dns -p Confdir_list=/a,/b", "one absolute path"),
    ("SUNW.dns -p Confdir_list=/ha/dns", "depend on its storage"),
    ("SUNW.apache -p Port_list=80/udp", "has no UDP"),
    ("SUNW.apache -p Monitor_Uri_List=http://node1/", "not a host name of the resource"),
    ("SUNW.nfs -p Port_list=1/tcp,2/tcp", "only one port"),
])
def test_validate_refuses_wrong_values(cluster, arguments, reason):
    done = cluster.cmd("node2", *f"clrs create -g app-rg -t {arguments} wrong".split())
    assert done.returncode != 0 and reason in done.stderr, done.stderr


def test_postgresql_starts_although_its_old_process_id_is_in_use(cluster):
    sh(cluster, "setpriv --reuid=postgres sleep 100 >/dev/null 2>&1 & echo $! >/ha/pg/postmaster.pid; chown postgres /ha/pg/postmaster.pid")
    do(cluster, "clrs enable postgresql")
    sh(cluster, f"{PSQL} 'select 1'", "client1")
    do(cluster, "clrs disable postgresql")
    assert " shut down\n" in sh(cluster, "/usr/lib/postgresql/15/bin/pg_controldata /ha/pg")


def test_postgresql_keeps_the_lock_of_a_server_that_was_started_by_hand(cluster):
    pg_ctl = "runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl -D /ha/pg -l /dev/null"
    sh(cluster, f"{pg_ctl} start")
    cluster.cmd("node1", "clrs", "enable", "postgresql")
    status = do(cluster, "clrs status postgresql")
    do(cluster, "clrs disable postgresql")
    sh(cluster, f"{pg_ctl} stop")
    assert "has not started uses /ha/pg" in status


def test_probes_do_not_make_mariadb_block_the_host(cluster):
    do(cluster, "clrs enable mariadb")
    sh(cluster, "mariadb -e 'set global max_connect_errors = 1'")
    until(cluster, "test $(mariadb -Ne \"show global status like 'Aborted_connects'\" | cut -f2) -gt 4")
    sh(cluster, MARIADB.replace("app1", "10.88.0.201") + " 'select 1'")


def test_probes_are_no_connect_errors_with_accounts_of_ed25519(cluster):
    """The server asks an unknown user for the login of one of its accounts, chosen by the name."""
    do(cluster, "clrs enable mariadb")
    sh(cluster, "mariadb -e \"install soname 'auth_ed25519'; set global max_connect_errors = 1\"")
    for n in range(40):
        sh(cluster, f"mariadb -e \"create user ed{n} identified via ed25519 using password('x')\"")
    sh(cluster, "mariadb -e 'flush status'")
    until(cluster, "test $(mariadb -Ne \"show global status like 'Access_denied_errors'\" | cut -f2) -gt 3")
    sh(cluster, MARIADB.replace("app1", "10.88.0.201") + " 'select 1'")


@pytest.mark.parametrize("kind", ["proxy_protocol", "http2", "http2 proxy_protocol"])
def test_nginx_starts_with_a_listener_that_is_no_plain_http(cluster, kind):
    def listen(words):
        for node in cluster.nodes():
            sh(cluster, f"sed -i 's/:80.*;/:80{words};/' /etc/proxy/nginx.conf", node)
    listen(f" {kind}")
    try:
        do(cluster, "clrs enable nginx")
        wait_status(cluster, "nginx", "Service is online")
    finally:
        listen("")


def test_a_page_degrades_apache_with_503_and_restarts_it_with_500(cluster, damage):
    damage("/ha/apache/ports.conf", "for n in 500 503; do printf '<If \"-f \\047/run/%s\\047\">\\nRedirect %s\\n</If>\\n' $n $n; done >>$F")
    do(cluster, "clrs enable apache")
    first = sh(cluster, "touch /run/503; pgrep -ox apache2").strip()
    wait_status(cluster, "apache", "HTTP/1.1 503")
    sh(cluster, "rm /run/503")
    wait_status(cluster, "apache", "Service is online")
    sh(cluster, f"ps -p {first} && touch /run/500")
    until(cluster, f"! ps -p {first} && rm /run/500")
    wait_status(cluster, "apache", "Service is online")


def test_nfs_clients_get_only_their_access(cluster):
    do(cluster, "clrs enable nfs")
    until(cluster, "nfs-cp /etc/hostname 'nfs://10.88.0.201/ha/home/mine?version=4'", "client1")
    assert "mine" in sh(cluster, "nfs-ls 'nfs://10.88.0.201/ha/home?version=4'", "node3")
    assert "ROFS" in sh(cluster, "! nfs-cp /etc/hostname 'nfs://10.88.0.201/ha/home/other?version=4' 2>&1", "node3")


# agentcheck has its own network, so the servers must not bind the addresses of the page.
@pytest.mark.parametrize("arguments, path, command", [
    ("PARHELION.postgresql -p Bin_dir=/usr/lib/postgresql/15/bin -p Data_dir=/ha/pg", None, None),
    ("PARHELION.mariadb -p Confdir_list=/ha/mariadb -p Data_dir=/ha/mariadb/data", None, None),
    ("PARHELION.samba -p Confdir_list=/ha/samba", "/ha/samba/smb.conf", "sed -i /interfaces/d $F"),
    ("PARHELION.nginx -p Confdir_list=/etc/proxy", "/etc/proxy/nginx.conf", "sed -i s/10.88.0.202:// $F"),
    ("SUNW.apache -p Confdir_list=/ha/apache", "/ha/apache/ports.conf", "echo Listen 80 >$F"),
    ("SUNW.dns -p Confdir_list=/ha/dns -p Port_list=53/tcp,53/udp", "/ha/dns/named.conf", "sed -i s/10.88.0.201/any/ $F"),
    ("SUNW.nfs -g Pathprefix=/ha -p Server=GANESHA", "/ha/SUNW.nfs/dfstab.check-rs", "echo share /ha/home >$F"),
], ids=["postgresql", "mariadb", "samba", "nginx", "apache", "dns", "nfs"])
def test_agentcheck(cluster, damage, arguments, path, command):
    if path:
        damage(path, command)
    done = cluster.cmd("node1", "agentcheck", *arguments.split(), timeout=400)
    assert done.returncode == 0 and not re.search("^warn", done.stdout, re.M), done.stdout + done.stderr
