"""Two services of each kind on one node.  Both are made as the manual says, each with its own group, disk and
address."""
import re
import shlex

import pytest

from conftest import SOURCE
from database_lab import HOST_VERSION, NO_DEBIAN_SERVER, SMALL
from mariadb_lab import ADD_USER, SMALL as SMALL_MARIADB
from pages import PART
from service_tools import UNSEAL

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]

# In all scripts, # stands for the number of the service: 1 or 2.
RENAMED = {r"/ha\b": "/ha#", "app1": "app#", r"10\.88\.0\.201": "10.88.0.20#", "app-rg": "app#-rg",
           r"\bd1\b": "d#", r"\bdisk\b": "disk#", r"dfstab\.nfs": "dfstab.nfs#", r"clrt register .*": "",
           r" (postgresql|mariadb|nfs|samba|dns|apache)\n\Z": r" \1#\n"}
KILL = "pmfadm -k {group},{name},0.svc KILL"
STOP = "clrs disable {name}"
MOVES = ("clrg switch -n node2 {group}", "clrg switch -n node1 {group}")
CURL = "curl -sS -m 5 http://10.88.0.21#/"
FILL_POSTGRESQL = "-c \"create user shop password 'example'\" -c 'create database data#'"
FILL_MARIADB = "-e \"create database data#; grant all on *.* to shop identified by 'example'\""
# resource: its section of the page, a script that gives it the word data#, a client that reads the word
SERVERS = {
    "postgresql": ("PostgreSQL",
                   "runuser -u postgres -- psql -h $(sed -n 5p /ha#/pg/postmaster.pid) " + FILL_POSTGRESQL,
                   "PGPASSWORD=example psql -h app# -U shop -l"),
    "mariadb": ("MariaDB",
                "mariadb -S $(ls /run/mysqld/mysqld.sock.mariadb# || echo /run/mysqld/mysqld.sock) "
                + FILL_MARIADB,
                "MYSQL_PWD=example mariadb -h app# -u shop -e 'show databases'"),
    "samba": ("Samba", "touch /ha#/samba/public/data#", "smbclient -U guest% //app#/public -c ls"),
    "dns": ("DNS", "echo '@ 60 TXT data#' >>/ha#/dns/example.org; clrg restart app#-rg",
            "dig +short @10.88.0.20# example.org txt"),
    "apache": ("Apache", "echo data# >/ha#/www/index.html", "curl -4 -sS http://app#/"),
    "nfs": ("NFS", "touch /ha#/home/data#", "nfs-ls 'nfs://app#/ha#/home?version=4'"),
}
# engine: its settings, a script that prints the id of its server, and the two scripts as above
ENGINES = {
    "postgresql": (SMALL, "head -1 /var/lib/postgresql/cluster/postgresql#/postmaster.pid",
                   f"runuser -u postgres -- psql -p 550# {FILL_POSTGRESQL}",
                   "PGPASSWORD=example psql -h 10.88.0.21# -p 550# -U shop -l"),
    "mariadb": (SMALL_MARIADB, r"ss -Hltnp sport 550# | grep -oPm1 'pid=\K\d+'",
                f"mariadb -S /run/mysqld/mysqld-550#.sock {FILL_MARIADB}",
                "MYSQL_PWD=example mariadb -h 10.88.0.21# -P 550# -u shop -e 'show databases'"),
}
SAMPLES = "/usr/cluster/lib/rgm/types/sample"
COUNTER = """
clrg create -S counters#
clrs create -g counters# -t SAMPLE.ticket -p Role=desk# counter#
clrg create -p RG_affinities=++counters# desk#-rg
clrs create -g desk#-rg -t SAMPLE.ticket_primary -p Instance=counter# desk#
clrg online -M counters#
clrg online -M -n node1 desk#-rg
"""
LOGICAL_HOST = r"""
cd /host#
mkdir -p nginx dns nfs/export/data#
echo 'events {} http { server { listen 10.88.0.21#:80; return 200 data#; } }' >nginx/nginx.conf
echo 'options { directory "/host#/dns"; listen-on { 10.88.0.21#; }; listen-on-v6 { none; };
    recursion no; dnssec-validation no; version "data#"; };' >dns/named.conf
echo 'NFS_CORE_PARAM { Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Bind_addr = 10.88.0.21#; }
    NFSv4 { RecoveryRoot = /host#/nfs; }
    EXPORT { Export_Id = 1; Path = /host#/nfs/export; Pseudo = /x; Access_Type = RO; Protocols = 4;
    SecType = sys; FSAL { Name = VFS; } }' >nfs/ganesha.conf
install -d -o postgres postgresql
runuser -u postgres -- /usr/lib/postgresql/15/bin/initdb -D postgresql -A trust --no-sync
echo 'host all all samenet trust' >>postgresql/pg_hba.conf
printf "listen_addresses = host#\ncluster_name = data#\n" >>postgresql/postgresql.conf
"""
CLIENTS_2X = {"nginx": CURL, "dns": "dig +short @10.88.0.21# version.bind txt ch",
              "nfs": "nfs-ls 'nfs://10.88.0.21#/x?version=4'",
              "postgresql": "psql -h 10.88.0.21# -U postgres -c 'show cluster_name'"}


def blocks(heading):
    section = (SOURCE / "docs/applications.md").read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [text for kind, _, text, _ in PART.findall(section) if kind in ("sh", "conf")]


def renamed(script):
    for old, new in RENAMED.items():
        script = re.sub(old, new, script)
    return script


def run(cluster, script, n=0, node="node1"):
    script = script.replace("#", str(n))
    return cluster.cmd(node, "bash", "-ec", f"exec 2>&1; PATH=/usr/cluster/bin:$PATH\n{script}", timeout=200)


def sh(cluster, script, n=0, node="node1"):
    done = run(cluster, script, n, node)
    assert done.returncode == 0, f"{script}\n{done.stdout}"
    return done.stdout


def until(cluster, script, n=0, node="node1"):
    cluster.wait_for(lambda _: run(cluster, script, n, node).returncode == 0, "node1", 60, f"{n}: {script}")


@pytest.fixture(scope="module")
def installed(make_cluster):
    cluster = make_cluster(nodes=2)
    sh(cluster, "clrt register SUNW.HAStoragePlus SUNW.nfs SUNW.dns SUNW.apache PARHELION.postgresql "
                "PARHELION.mariadb PARHELION.samba PARHELION.nginx")
    for node in cluster.nodes():        # the page is written for Debian 12
        cluster.lab.sh(node, f"cd /usr/lib/postgresql; [ -e 15 ] || ln -s {HOST_VERSION} 15; {ADD_USER}")
        cluster.lab.sh(node, NO_DEBIAN_SERVER)
    populate, fstab, group = map(renamed, blocks("A disk and an address"))
    for n in (1, 2):
        cluster.lab.disk_add(f"apps{n}", "500M", kind="scsi", wwid=f"naa.600140500000000{n}")
        sh(cluster, populate)
        for node in cluster.nodes():
            until(cluster, "test -e /dev/did/dsk/d#", n, node)
            sh(cluster, fstab, n, node)
        sh(cluster, group, n)
    return cluster


@pytest.fixture
def cluster(installed):
    """Both groups are on node1, with only their disks and addresses."""
    sh(installed, "clrg switch -n node1 app1-rg app2-rg")
    yield installed
    sh(installed, r"""
        clrg list | grep -v '^app.-rg$' | xargs -r clrg delete -F
        clrs list | grep -Ev '^(app|disk).$' | xargs -r clrs delete -F
        clrg set -p RG_affinities= app2-rg
        clrg online app1-rg app2-rg""")
    for node in installed.nodes():
        sh(installed, "rm -rf /ha[12]/*", node=node)


def findings(cluster):
    return run(cluster, "cluster check -E watchdog,parking").stdout


def wait_data(cluster, client, n):
    words = f"{client} | grep -o 'data[12]' | sort -u"
    until(cluster, f'test "$({words})" = data#', n, "client1")


def check_independence(cluster, name, group, client, faults=(KILL, STOP, *MOVES)):
    """Each service suffers each fault.  The other one must serve, and keep its first process."""
    pids = f"pmfadm -l {group},{name},0.svc | sed -n 's/.*pids: *//p'"
    for n, other in ((1, 2), (2, 1)):
        wait_data(cluster, client, n)
        first = min(map(int, sh(cluster, pids, other).split()))
        for fault in faults:
            sh(cluster, fault.format(name=name, group=group), n)
            wait_data(cluster, client, other)
            if fault == STOP:
                sh(cluster, f"clrs enable {name}", n)
            wait_data(cluster, client, n)
            until(cluster, f"! clrs status {name} | grep -Ei 'starting|stopping|not.monitored'", n)
        assert str(first) in sh(cluster, pids, other).split()
    assert findings(cluster) == "No findings.\n"


def make_server(cluster, name, n, node="node1", without="^$"):
    heading, store, _ = SERVERS[name]
    script = re.sub(without, "", renamed(blocks(heading)[0]))
    said = sh(cluster, script, n, node)
    sh(cluster, store, n, node)
    return said


@pytest.mark.parametrize("name", SERVERS)
def test_two_servers(cluster, name):
    for n in (1, 2):
        assert "share" not in make_server(cluster, name, n)
    if name == "dns":           # two of them can bind one address, and then both answer there
        assert "fd88::20" not in sh(cluster, "ss -Hlun sport 53")
    check_independence(cluster, f"{name}#", "app#-rg", SERVERS[name][2])
    sh(cluster, "clrg switch -n node2 app1-rg app2-rg")         # both start at the same time
    for n in (1, 2):
        wait_data(cluster, SERVERS[name][2], n)


@pytest.mark.parametrize("name, setting, client", [
    ("postgresql", "echo \"unix_socket_directories = '/tmp'\" >>/ha1/pg/postgresql.conf",
     "runuser -u postgres -- psql -l"),
    ("mariadb", "echo socket=/tmp/own.sock >>/ha1/mariadb/my.cnf", "mariadb -e 'show databases'"),
], ids=["postgresql", "mariadb"])
def test_a_database_with_its_own_socket_leaves_the_usual_one(cluster, name, setting, client):
    make_server(cluster, name, 1)
    sh(cluster, f"{setting}; clrg restart app1-rg")
    make_server(cluster, name, 2)
    assert "data2" in sh(cluster, client)


@pytest.mark.parametrize("name, without, cause", [
    ("samba", "bind interfaces only = yes", "bind interfaces only"),
    ("dns", "listen-on-v6 { none; };", "listen-on-v6"),
], ids=["samba", "dns"])
def test_servers_that_cannot_share_a_node_are_named(cluster, name, without, cause):
    assert "share" not in make_server(cluster, name, 1, without=without)
    sh(cluster, "clrg switch -n node2 app2-rg")
    for said in (make_server(cluster, name, 2, "node2"), findings(cluster)):
        assert "cannot share a node" in said and cause in said and "RG_affinities" in said, said
    sh(cluster, "clrg set -p RG_affinities+=--app1-rg app2-rg")
    assert findings(cluster) == "No findings.\n"
    for n in (1, 2):
        wait_data(cluster, SERVERS[name][2], n)


@pytest.mark.parametrize("sample, name, place", [("bind", "dns", "Confdir_list=/shared/dns#"),
                                                 ("postgresql", "postgresql", "Data_dir=/ha#/pg")],
                         ids=["bind", "postgresql"])
def test_two_samples(cluster, sample, name, place):
    for node in cluster.nodes():
        sh(cluster, f"cp -r /usr/cluster/lib/rgm/types/sample/{sample} /var/tmp\n"
                    f"make -C /var/tmp/{sample} install", node=node)
    sh(cluster, f"clrt register -f /opt/SAMPLE*/etc/SAMPLE.{sample} SAMPLE.{sample}")
    for n in (1, 2):
        make_server(cluster, name, n)           # for its files
        if sample == "bind":                    # it needs them on each node
            sh(cluster, "cp -a /ha#/dns /shared/dns#; sed -i s,/ha./dns,/shared/dns#, /shared/dns#/*.conf", n)
        sh(cluster, f"clrs delete -F {name}#; clrs create -g app#-rg -t SAMPLE.{sample} -p {place} "
                    "-p Resource_dependencies=app# -p Resource_dependencies_offline_restart=disk# sample#", n)
    check_independence(cluster, "sample#", "app#-rg", SERVERS[name][2])


def test_two_glyph_servers(cluster):
    """glyphd listens on all addresses, so each needs its own port."""
    page = [text for _, _, text, _ in PART.findall((SOURCE / "docs/agents.md").read_text())]
    for node in cluster.nodes():
        sh(cluster, "".join(text for text in page if "mkdir -p /opt/SAMPLEglyph" in text), node=node)
    client = "(exec 3<>/dev/tcp/10.88.0.21#/710#; echo PING >&3; timeout 5 head -1 <&3) | sed s/PONG/data#/"
    for folder, kind in ("dsdl", "SAMPLE.glyph"), ("rmapi", "SAMPLE.glyphsh"):
        sh(cluster, f"clrt register -f {SAMPLES}/{folder}/{kind} {kind}")
        add = f"cluster service add glyph# -t {kind} --address 10.88.0.21# -p Confdir_list={SAMPLES} --port"
        assert "share" not in sh(cluster, f"{add} 7101", 1)
        assert "has the same port as glyph1" in sh(cluster, f"{add} 7101", 2)
        assert "share" not in sh(cluster, f"cluster service remove glyph2; {add} 7102", 2)
        sh(cluster, "clrg switch -n node1 glyph1-rg glyph2-rg")
        check_independence(cluster, "glyph#", "glyph#-rg", client, (STOP, *MOVES))
        sh(cluster, "cluster service remove glyph1; cluster service remove glyph2")


def test_two_counters(cluster):
    for kind in "SAMPLE.ticket", "SAMPLE.ticket_primary":
        sh(cluster, f"clrt register -f {SAMPLES}/ticket/{kind} {kind}")
    ticket = f"{SAMPLES}/ticket/ticket -R desk#"
    for n in (1, 2):
        sh(cluster, COUNTER, n)
        assert sh(cluster, ticket, n) == "1\n"
    assert sh(cluster, f"clrg switch -n node2 desk#-rg; {ticket}", 1, "node2") == "2\n"
    assert sh(cluster, f"clrg offline desk1-rg; clrg offline counters1; {ticket}", 2) == "2\n"


@pytest.mark.parametrize("name, port", [("postgresql", "5432"), ("mariadb", "3306"), ("samba", "445"),
                                        ("dns", "53/udp,53/tcp"), ("apache", "80")])
def test_two_servers_by_service_add(cluster, name, port):
    """Their files are on the disks of the other groups, so they cannot move."""
    def own(script):
        return script.replace("app#-rg", f"{name}#-rg").replace(".20#", ".21#").replace("app#", "10.88.0.21#")

    heading, store, client = SERVERS[name]
    script = re.sub(r" \w+#\n\Z", "", renamed(blocks(heading)[0]))
    script = re.sub(r"-p (Resource_dep|Port_list)\S+", "", script).replace("= app#", "= name#")
    add = f"cluster service add {name}# -n node1 --address app# --port {port}"
    for n in (1, 2):
        assert "share" not in sh(cluster, own(script.replace("clrs create -g app#-rg", add)), n)
        sh(cluster, own(store), n)
    check_independence(cluster, f"{name}#", f"{name}#-rg", own(client), (KILL, STOP))


@pytest.mark.parametrize("options", ["PARHELION.nginx -p Confdir_list=/etc/nginx", "SUNW.apache"],
                         ids=["nginx", "apache"])
def test_web_servers_with_the_configuration_of_debian_are_named(cluster, options):
    add = f"cluster service add web# --address 10.88.0.21# --port 80 -t {options}"
    assert "share" not in sh(cluster, f"{add} -n node1,node2", 1)
    for said in sh(cluster, f"{add} -n node2,node1", 2), findings(cluster):
        assert "cannot share a node" in said and "name its own address" in said, said
    sh(cluster, "clrg set -p RG_affinities+=--web1-rg web2-rg")
    assert findings(cluster) == "No findings.\n"
    assert "web2-rg" in sh(cluster, "! clnode check-stop node2")


def test_a_second_nfs_server_with_version_3_leaves_the_first_alone(cluster):
    sh(cluster, "clrg switch -n node2 app2-rg")
    script = renamed(blocks("NFS")[0]).replace("-p Grace", "-p Version_3=TRUE -p Grace") + SERVERS["nfs"][1]
    assert "share" not in sh(cluster, script, 1)
    assert "only one NFS server" in sh(cluster, script, 2, "node2")
    daemons = "pgrep -x 'ganesha.nfsd|rpc.statd|rpcbind'"
    before = sh(cluster, daemons)
    sh(cluster, "! clrg switch -n node1 app2-rg")
    for n in (1, 2):
        wait_data(cluster, "nfs-ls 'nfs://10.88.0.20#/ha#/home?version=3'", n)
    assert sh(cluster, daemons) == before


def test_two_proxies(cluster):
    def own(script):
        script = re.sub("proxy_pass [^;]*", "return 200 data#", script).replace(".202", ".21#")
        script = script.replace("-rg app2", "-rg -h 10.88.0.21# app2").replace("app2", "shared#")
        return re.sub(r"(/etc/proxy|proxy(?=-rg)|address(?=-rg)| nginx)", r"\1#", renamed(script))

    files, commands, _ = map(own, blocks("A reverse proxy on all nodes"))
    for n in (1, 2):
        for node in cluster.nodes():
            sh(cluster, files, n, node)
        sh(cluster, commands, n)
    check_independence(cluster, "nginx#", "proxy#-rg", CURL, (KILL, STOP))


def add_service(cluster, n, options, bind="10.88.0.21# 80"):
    for node in cluster.nodes():
        sh(cluster, f"{UNSEAL}; mkdir -p /srv/web#; echo data# >/srv/web#/index.html", n, node)
    return sh(cluster, f"cluster service add web# -n node1,node2 {options} "
                       f"--run 'python3 -m http.server -d /srv/web# -b {bind}'", n)


@pytest.mark.parametrize("kind", ["failover", "data", "scalable"])
def test_two_programs(cluster, kind):
    options = {"failover": "--probe http://10.88.0.21#/", "scalable": "--scalable",
               "data": "--data /srv/web# --disk d$((# + 2))"}[kind]
    for n in (1, 2):
        if kind == "data":
            cluster.lab.disk_add(f"web{n}", "64M", kind="scsi", wwid=f"naa.600140500000001{n}")
            until(cluster, "cldevice list -v d$((# + 2)) | grep -c node | grep -x 2", n)
        add_service(cluster, n, f"--address 10.88.0.21# --port 80 {options}")
    moves = () if kind == "scalable" else MOVES
    check_independence(cluster, "web#", "web#-rg", CURL, (KILL, STOP, *moves))


def test_two_programs_behind_a_load_balancer(cluster):
    for n in (1, 2):
        assert "share" not in add_service(cluster, n, "--port 8# --health-port 800#", "0.0.0.0 8#")
    client = "for n in 1 2; do curl -4sf -m 5 http://node$n:800#/ && curl -4s -m 5 http://node$n:8#/; done"
    check_independence(cluster, "web#", "web#-rg", client)


def test_programs_with_one_port_on_all_addresses_are_named(cluster):
    first, second = (add_service(cluster, n, "--address 10.88.0.21# --port 80", "0.0.0.0 80") for n in (1, 2))
    assert "share" not in first and "only if each listens on its own address" in second
    assert "listens on port 80/tcp of all addresses" in findings(cluster)


def test_two_logical_hosts_of_the_2x_api(cluster):
    name = cluster.status()["cluster"]
    for n in (1, 2):
        cluster.lab.disk_add(f"host{n}", "200M")
        for node in cluster.nodes():
            sh(cluster, "echo 10.88.0.21# host# >>/etc/hosts", n, node)
        sh(cluster, f"scconf {name} -L host# -n node1,node2 -g /shared/host# -i eth0,eth0,host# -m\n"
                    f"scconf {name} -F host#\n{LOGICAL_HOST}", n)
    sh(cluster, f"for service in {' '.join(CLIENTS_2X)}; do hareg -s -r $service; done; hareg -Y")
    for move in ("node1 host1", "node2 host1", "node2 host2"):
        sh(cluster, f"haswitch {move}")
        for client in CLIENTS_2X.values():
            for n in (1, 2):
                wait_data(cluster, client, n)
        assert sh(cluster, "haget -f master host2").strip() == ("node2" if "host2" in move else "node1")
    sh(cluster, f"hareg -N; for service in {' '.join(CLIENTS_2X)}; do hareg -u $service; done")


@pytest.mark.parametrize("engine", ENGINES)
def test_two_replicated_databases(cluster, engine):
    small, process, store, client = ENGINES[engine]
    create = f"cluster database create -t {engine} {shlex.join(small)} --address 10.88.0.21# {engine}#"
    ready = f"cluster database status {engine}# | grep 'commits wait for'"
    sh(cluster, f"{create} --port 5501", 1)
    assert "choose another port" in run(cluster, f"{create} --port 5501", 2).stdout
    sh(cluster, f"{create} --port 5502", 2)
    for n in (1, 2):
        until(cluster, ready, n)
        sh(cluster, f"clrg switch -n node1 {engine}#-rg; {store}", n)
    first = sh(cluster, process, 2)
    for fault in (f"clrg switch -n node2 {engine}#-rg", f"clrg switch -n node1 {engine}#-rg",
                  f"kill -KILL $({process})"):
        until(cluster, ready, 1)
        sh(cluster, fault, 1)
        for n in (2, 1):
            wait_data(cluster, client, n)
    until(cluster, ready, 1)
    assert findings(cluster) == "No findings.\n"
    sh(cluster, f"clrg offline {engine}1-rg; clrg offline {engine}1-instances-rg")
    wait_data(cluster, client, 2)
    assert sh(cluster, process, 2) == first
    for said in (sh(cluster, f"{create} --port 5501", 3), findings(cluster)):         # the port is free now
        assert "cannot share a node" in said and "another port" in said, said


def test_two_cluster_file_systems_and_their_users(cluster):
    write = "cd /global/fs#; test $(cat name) = data#; date >time; sync time"
    sh(cluster, "clrt register SUNW.HAStorage")
    for n in (3, 4):
        cluster.lab.disk_add(f"files{n}", "100M", kind="scsi", wwid=f"naa.600140500000000{n}")
        sh(cluster, "cldevice populate")
        for node in cluster.nodes():
            until(cluster, "mkdir -p /global/fs#; test -e /dev/did/dsk/d#", n, node)
        sh(cluster, """mkfs.ext4 -q -b 4096 /dev/did/dsk/d#; cluster mount d# /global/fs#
            echo data# >/global/fs#/name; clrg switch -n node1 global-fs#-rg; clrg create user#-rg
            clrs create -g user#-rg -t SUNW.HAStorage -p ServicePaths=/global/fs# user#
            clrg online -M -n node1 user#-rg""", n)
    for n in (3, 4):
        for move in (*MOVES, "clrg restart user#-rg"):
            sh(cluster, move.format(group="global-fs#-rg"), n)
            for node in cluster.nodes():
                sh(cluster, write, 3, node)
                sh(cluster, write, 4, node)
    sh(cluster, "clrg delete -F user3-rg; cluster umount /global/fs3")
    sh(cluster, write, 4)
    sh(cluster, "clrg delete -F user4-rg; cluster umount /global/fs4")
