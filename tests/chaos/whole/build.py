"""Builds the cluster of services.py in a lab."""
import pathlib

import stranger
import test_containers
import workload

from whole import job, replicated, services

# As the server of the upgrade test, but it answers a probe without the file.
SERVER = workload.SERVER.replace("        if line:\n", """\
        if line == b"probe\\n":
            self.wfile.write(line)
        elif line:
""")
PROBE = """#!/bin/bash
exec 3<>/dev/tcp/127.0.0.1/7000 && echo probe >&3 && read -r -u 3 || exit 100
"""
NGINX = """pid /run/nginx-ocf.pid;
error_log /var/log/nginx-ocf.log;
events {}
http { access_log off; server { listen 8080; return 200 served; } }
"""
# One process: workers whose master was killed in a suspended group would serve on for good.
BOX = test_containers.SERVER.replace("events {}", "master_process off; events {}")
FILES = {"/opt/probe": PROBE, "/opt/box": BOX, "/etc/nginx-ocf.conf": NGINX,
         "/opt/minutely": job.PROGRAM}

OFTEN = f"-p Thorough_probe_interval={services.PROBE_INTERVAL_S} -p Retry_interval={services.MEMORY_S}"
SERVERS = f"{OFTEN} -p Probe_timeout={services.PROBE_TIMEOUT_S}"
DISKS = f"{OFTEN} -p IOTimeout={services.PROBE_TIMEOUT_S} -p RebootOnFailure=TRUE"
COMMANDS = f"""set -e; exec 2>&1
    sync -f /ha
    clrs set {DISKS} disk global-web
    clrs set {SERVERS} -p Stop_timeout=30 postgresql

    clrs disable web
    clrs create -g web-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/global/web {OFTEN} web-files
    clrs set {SERVERS} -p Stop_timeout=30 -p Probe_command=/opt/probe \
        -p Resource_dependencies_offline_restart=web-files web
    clrs enable web

    clrslh create -g box-rg -h 10.88.0.203 app3
    clrs create -g box-rg -t SUNW.gds {SERVERS} -p Stop_timeout=10 -p Port_list=80/tcp \
        -p Start_command=/opt/box \
        -p Probe_command="wget -q -t1 -O/dev/null http://10.88.0.203/ || exit 100" box

    clrt register ocf:heartbeat:nginx
    clrg create ocf-rg
    clrslh create -g ocf-rg app4
    clrs create -g ocf-rg -t OCF.heartbeat.nginx {SERVERS} -p Stop_timeout=30 -p Check_level=10 \
        -p configfile=/etc/nginx-ocf.conf -p status10url=http://127.0.0.1:8080/ -p status10regex=served www

    clrg set -p Pingpong_interval={services.MEMORY_S} {" ".join(services.GROUPS)}
    clrg online -eM box-rg ocf-rg ledger-rg
    cluster check -E watchdog,parking"""


def start_container(cluster, container):
    test_containers.boot(cluster, container.partition(":")[2])


def signal_container(cluster, container, signal):
    machine, _, name = container.partition(":")
    cluster.lab.sh(machine, f"kill -{signal} {test_containers.init(name)}")


def sql(lab, query):
    return lab.exec("client1", f"{workload.PG_BIN}/psql", "-h", "app2", "-U", "postgres", "-qAtc", query,
                    timeout=60).stdout


def add_ledger(cluster):
    """The logical host takes the group away from a node without a public network."""
    cluster.lab.disk_add("ledger", "32M", kind="scsi", wwid="naa.6001405000000777")
    cluster.lab.sh("node1", "set -e; cldevice populate; clrg create ledger-rg;"
                   "clrslh create -g ledger-rg app6")
    disk = next(d["name"] for d in cluster.status()["disks"] if d["identity"] == "naa.6001405000000777")
    cluster.lab.exec("node1", "mkfs.ext4", "-q", f"/dev/did/dsk/{disk}")
    stranger.install(cluster)
    start, stop = stranger.ledger(f"/dev/did/dsk/{disk}", services.LEDGER_POINT, services.LEDGER_ADDRESS,
                                  services.LEDGER_PORT)
    hook = "if test -e {0}; then mv {0} {0}.used; . {0}.used; fi\n"
    stranger.create(cluster, "ledger-rg", "ledger", hook.format(services.START_HOOK) + start,
                    hook.format(services.STOP_HOOK) + stop)


def add_shop(lab):
    port, program = services.SHOP_PORT, (pathlib.Path(__file__).parent / "shop_program.py").read_text()
    run = f"python3 {services.SHOP.word} {port} {services.SHOP_CONDITION} http://client1:{port}/"
    for machine in (*services.NODES, "client1"):
        lab.exec(machine, "install", "/dev/stdin", services.SHOP.word, input=program)
    lab.spawn("client1", *run.split())
    lab.sh("node1", f"cluster service add shop --address {services.SHOP_ADDRESS} --port {port} --run '{run}' "
                    f"--probe http://localhost:{port}/health -p Retry_interval={services.MEMORY_S}",
           timeout=300)


def build(cluster):
    lab = cluster.lab
    lab.variables["LAB_TAKEOVER_TIME"] = str(services.TAKEOVER_MS)
    cluster.up(nodes=len(services.NODES), heartbeat_ms=services.HEARTBEAT_MS, system_disks=True)
    for node in services.NODES:
        for path, text in FILES.items():
            lab.exec(node, "install", "/dev/stdin", path, input=text)
    workload.set_up(cluster, SERVER)
    sql(lab, "create table t (id text)")
    lab.exec("node1", "clrg", "create", "-n", ",".join(services.CONTAINERS), services.CONTAINER_GROUP)
    for container in services.CONTAINERS:
        start_container(cluster, container)
    add_ledger(cluster)
    add_shop(lab)
    lab.sh("node1", COMMANDS, timeout=300)
    lab.sh("node1", job.COMMAND, timeout=300)
    replicated.create(cluster)
    for node in services.NODES:         # a crash loses what was not synced
        lab.exec(node, "sync", "--file-system", "/etc")
