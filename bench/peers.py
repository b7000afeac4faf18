#!/usr/bin/python3
"""The same three interruptions for Pacemaker and keepalived, on the same simulated machines, with the same nginx and the same client.

    peers.py STAGE [RUNS [PART ...]]     PART: switch, kill, crash; pacemaker, keepalived.  None of a kind: all of it

Prints how long a client got no answer (the median), and the ratio to Parhelion's time in the same run.

Pacemaker: three nodes, a group of IPaddr2 and the server, monitored every second, no fencing.  Measured twice: with the timers that Debian
installs, and with the shortest ones that cause no false alarms.
keepalived: two nodes.  The server runs on both all the time, so only the address moves.  Measured twice: with an advertisement every
second, which is the default, and with ten a second.
"""
import os
import re
import shutil
import statistics
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", os.environ.get("BUILD", "build"), "tools/lab"))

import failover
from clusterlab_lib import Lab, LabError
from cluster_lab import Cluster

BLOWS = {"crash": "machine lost", "kill": "server killed", "switch": "planned move"}
PEERS = ("pacemaker", "keepalived")
ADDRESS = "10.88.0.201"                 # address of app1 in a lab
NGINX = "/usr/sbin/nginx"
PACKAGES = {"pacemakerd": "pacemaker", "crm_resource": "pacemaker-cli-utils", "keepalived": "keepalived"}

COROSYNC = """totem {
  version: 2
  cluster_name: bench
  transport: knet
  crypto_cipher: aes256
  crypto_hash: sha256
%s
}
quorum {
  provider: corosync_votequorum
}
nodelist {
%s}
"""
# With a token below 500 ms, knet declares healthy links dead unless its own timeout is longer.
TUNED = "  token: 300\n  token_coefficient: 0\n  link_mode: active\n" + "".join(
    f"  interface {{\n    linknumber: {link}\n    knet_ping_interval: 250\n    knet_ping_timeout: 1000\n  }}\n" for link in (0, 1))

# A separate agent for nginx, because the one of Debian sleeps for whole seconds when it stops nginx.
AGENT = """#!/bin/sh
alive() { kill -0 "$(cat /run/nginx-web-rg.pid 2>/dev/null)" 2>/dev/null; }
case $1 in
meta-data) echo '<?xml version="1.0"?><resource-agent name="web" version="1"><version>1.1</version><longdesc lang="en">web</longdesc>
<shortdesc lang="en">web</shortdesc><parameters/><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="1s"/><action name="meta-data" timeout="5s"/></actions></resource-agent>' ;;
start)   alive || /usr/sbin/nginx -c /etc/nginx-web-rg.conf ;;
stop)    while alive; do kill "$(cat /run/nginx-web-rg.pid)"; sleep 0.01; done; exit 0 ;;
monitor) alive || exit 7 ;;
*)       exit 3 ;;
esac
"""

CIB = """<configuration><crm_config><cluster_property_set id="options">
<nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config><nodes/>
<resources><group id="g">%s</group></resources><constraints/><rsc_defaults><meta_attributes id="defaults">
<nvpair id="d1" name="resource-stickiness" value="100"/><nvpair id="d2" name="migration-threshold" value="0"/></meta_attributes></rsc_defaults>
</configuration>"""

KEEPALIVED = """global_defs {
  vrrp_version 3
  enable_script_security
  script_user root
}
vrrp_script alive {
  script "/usr/bin/pgrep -x nginx"
  interval 1
  fall 1
  rise 1
}
vrrp_instance web {
  interface eth0
  state BACKUP
  nopreempt
  virtual_router_id 51
  priority %d
  advert_int %s
  virtual_ipaddress {
    %s/24 dev eth0
  }
  track_script {
    alive
  }
}
"""


def wait_until(what, why, timeout=90):
    deadline = time.monotonic() + timeout
    while not what():
        if time.monotonic() > deadline:
            sys.exit(f"{why} did not happen within {timeout} s")
        time.sleep(0.2)


def primitive(provider, agent, parameters, monitor_s=1):
    """A resource of Pacemaker, as XML."""
    pairs = "".join(f'<nvpair id="{agent}-{name}" name="{name}" value="{value}"/>' for name, value in parameters.items())
    return (f'<primitive id="{agent}" class="ocf" provider="{provider}" type="{agent}">'
            f'<instance_attributes id="{agent}-parameters">{pairs}</instance_attributes>'
            f'<operations><op id="{agent}-monitor" name="monitor" interval="{monitor_s}s" timeout="20s"/></operations></primitive>')


WEB = primitive("heartbeat", "IPaddr2", {"ip": ADDRESS, "cidr_netmask": 24, "nic": "eth0"}) + primitive("bench", "web", {})


class Pacemaker:
    NODES = 3

    def __init__(self, lab, totem, agent=AGENT):
        self.lab, self.totem, self.agent = lab, totem, agent

    def boot(self, node):
        ring = "".join(f"  node {{\n    name: node{n}\n    nodeid: {n}\n    ring0_addr: 10.88.1.{n}\n    ring1_addr: 10.88.2.{n}\n  }}\n"
                       for n in range(1, self.NODES + 1))
        self.lab.exec(node, "sh", "-ec", "mkdir -p /run/crm /run/resource-agents; chown hacluster:haclient /run/crm; "
                      "printf %0256d 7 >/etc/corosync/authkey; cat >/etc/corosync/corosync.conf", input=COROSYNC % (self.totem, ring))
        self.lab.exec(node, "sh", "-ec", "mkdir -p /usr/lib/ocf/resource.d/bench; cd /usr/lib/ocf/resource.d/bench; cat >web; chmod 755 web",
                      input=self.agent)
        self.lab.spawn(node, "sh", "-c", "corosync -f & until corosync-cpgtool >/dev/null 2>&1; do sleep 0.1; done; exec pacemakerd")

    def online(self, node="node1"):
        said = self.lab.exec(node, "timeout", "5", "crm_mon", "-1", "--output-as=xml", check=False).stdout
        return len(re.findall(r'<node name=.* online="true".* pending="false"', said))

    def settled(self, node="node1"):
        leader = self.lab.exec(node, "timeout", "5", "crmadmin", "-D", check=False).stdout.split()
        return bool(leader) and "S_IDLE" in self.lab.exec(node, "timeout", "5", "crmadmin", "-S", leader[-1], check=False).stdout

    def begin(self, primitives=WEB, cib=CIB):
        wait_until(lambda: self.online() == self.NODES, "the start of Pacemaker")
        self.lab.exec("node1", "cibadmin", "--replace", "--scope", "configuration", "--xml-text", cib % primitives)

    def ready(self):
        wait_until(lambda: self.online() == self.NODES and self.settled(), "an idle Pacemaker")

    def move(self, there):
        self.lab.exec("node1", "crm_resource", "-r", "g", "--move", "--node", there)

    def moved(self):
        self.lab.exec("node1", "crm_resource", "-r", "g", "--clear")
        self.ready()


class Keepalived:
    NODES = 2

    def __init__(self, lab, advert_int):
        self.lab, self.advert_int = lab, advert_int

    def start(self, node):
        self.lab.spawn(node, "keepalived", "-n", "-f", "/run/keepalived.conf", "-p", "/run/k.pid", "-r", "/run/kv.pid")

    def boot(self, node):
        text = KEEPALIVED % (100 + int(node[-1]), self.advert_int, ADDRESS)
        self.lab.exec(node, "sh", "-c", "cat >/run/keepalived.conf", input=text)
        self.serve(node)
        self.start(node)

    def serve(self, node):
        self.lab.spawn(node, NGINX, "-c", "/etc/nginx-web-rg.conf", "-g", "daemon off;")

    def begin(self): pass

    def ready(self):
        for node in (f"node{n}" for n in range(1, self.NODES + 1)):
            if self.lab.exec(node, "pgrep", "-x", "nginx", check=False).returncode:
                self.serve(node)
            if self.lab.exec(node, "pgrep", "-x", "keepalived", check=False).returncode:
                self.start(node)
        time.sleep(4 * max(1.0, float(self.advert_int)))        # a backup first waits for some advertisements

    def move(self, there):
        """Stops keepalived on the node that has the address; the other node takes it over."""
        self.lab.exec("node1" if there == "node2" else "node2", "sh", "-c", "kill $(cat /run/k.pid)")

    def moved(self):
        self.ready()


def serving(lab):
    """The name of the node that answers at the address; empty: none."""
    return lab.exec("client1", "timeout", "1", "bash", "-c", f"exec 3<>/dev/tcp/{ADDRESS}/80; printf 'GET / HTTP/1.0\\r\\n\\r\\n' >&3; tail -1 <&3",
                    check=False).stdout.strip()


def measure(kind, setting, stage, runs, blows=tuple(BLOWS)):
    """interruption -> gaps in ms."""
    lab = Lab(f"peer-{os.getpid()}")
    peer, gaps = kind(lab, setting), {blow: [] for blow in blows}
    try:
        lab.up(nodes=kind.NODES, clients=1, boot_hook="")
        Cluster(lab, stage).web_files("web-rg")
        nodes = [f"node{n}" for n in range(1, kind.NODES + 1)]
        for node in nodes:
            peer.boot(node)
        peer.begin()
        wait_until(lambda: serving(lab) in nodes, "an answer of the service")
        peer.ready()
        client = failover.served_client(lab, f"{ADDRESS}:80")

        def blow(name, act, after=lambda: None):
            began = time.monotonic()
            act()
            # A move may cause a short gap before the real one; only a kill is over with the first gap.
            gap = (client.gap_after if name == "kill" else client.moved_after)(began, 60)
            if not gap:
                raise LabError(f"{BLOWS[name]}: the client noticed no interruption")
            gaps[name].append(gap["ms"])
            time.sleep(1)
            after()

        for _ in range(runs):
            if serving(lab) == "node2":
                peer.move("node1")
                wait_until(lambda: serving(lab) == "node1", "the way back to node1")
                peer.moved()
            if "switch" in blows:
                blow("switch", lambda: peer.move("node2"), peer.moved)
            if "kill" in blows:
                blow("kill", lambda: lab.exec(serving(lab), "pkill", "-9", "-x", "nginx"), peer.ready)
            if "crash" in blows:
                lost = serving(lab)
                blow("crash", lambda: lab.crash(lost))
                lab.boot(lost)
                peer.boot(lost)
                peer.ready()
        client.stop()
        return gaps
    finally:
        lab.down()


def measure_hot_standby(stage, runs, blows):
    """interruption -> gaps in ms."""
    cluster, gaps = Cluster(Lab(f"standby-{os.getpid()}"), stage), {blow: [] for blow in blows}
    acts = {"switch": lambda node: cluster.cmd("node1", "cluster", "service", "move", "web", check=True),
            "kill": lambda node: cluster.cmd(node, "pkill", "-9", "-x", "nginx", check=True), "crash": cluster.lab.crash}
    try:
        failover.up_three(cluster)
        cluster.web_files("web-rg")
        cluster.cmd("node1", "cluster", "service", "add", "web", "--hot-standby", "--address", ADDRESS, "--port", "80",
                    "--run", f"{NGINX} -c /etc/nginx-web-rg.conf", check=True)
        client = failover.served_client(cluster.lab, f"{ADDRESS}:80")
        for blow in blows * runs:
            node = serving(cluster.lab)
            began = time.monotonic()
            acts[blow](node)
            gap = client.moved_after(began, 60)
            if not gap:
                raise LabError(f"{BLOWS[blow]}: the client noticed no move")
            gaps[blow].append(gap["ms"])
            cluster.mend()
            time.sleep(3)
        client.stop()
        return gaps
    finally:
        cluster.lab.down()


def main():
    stage, runs = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 5
    parts = set(sys.argv[3:])
    if parts - {*BLOWS, *PEERS}:
        sys.exit(f"there is no part {min(parts - {*BLOWS, *PEERS})}; choose from {', '.join([*BLOWS, *PEERS])}")
    blows, peers = [blow for blow in BLOWS if blow in parts] or list(BLOWS), parts & set(PEERS) or PEERS
    missing = [package for program, package in PACKAGES.items() if not shutil.which(program, path="/usr/sbin:/usr/bin")]
    if missing or not os.path.exists("/usr/lib/ocf/resource.d/heartbeat/IPaddr2"):
        sys.exit("install first: apt-get install --no-install-recommends pacemaker pacemaker-cli-utils resource-agents keepalived")
    ours = {blow: statistics.median(gap for gap, _ in pairs) for blow, pairs in failover.three_blows(stage, runs, blows)[0].items()}
    print(f"median gap of a client, {runs} runs" + "".join(f"{BLOWS[blow]:>24}" for blow in blows))
    print(f"{'Parhelion':<32}" + "".join(f"{ours[blow]:>15.0f} ms      " for blow in blows), flush=True)
    hot = {blow: statistics.median(values) for blow, values in measure_hot_standby(stage, runs, blows).items()}
    print(f"{'Parhelion, hot standby':<32}" + "".join(f"{hot[blow]:>9.0f} ms = {hot[blow] / ours[blow]:>4.1f} x" for blow in blows), flush=True)
    for name, kind, setting in (("Pacemaker, timers tuned", Pacemaker, TUNED), ("Pacemaker, defaults", Pacemaker, "  token: 3000"),
                                ("keepalived, 10 a second", Keepalived, "0.1"), ("keepalived, defaults", Keepalived, "1")):
        if kind.__name__.lower() not in peers:
            continue
        gaps = {blow: statistics.median(values) for blow, values in measure(kind, setting, stage, runs, blows).items()}
        print(f"{name:<32}" + "".join(f"{gaps[blow]:>9.0f} ms = {gaps[blow] / ours[blow]:>4.1f} x" for blow in blows), flush=True)


if __name__ == "__main__":
    main()
