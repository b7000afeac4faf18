"""A cluster over the years, run by a user with sudo.  Root cannot log in, and the nodes use one adapter."""
import re

from machines import Failure, each, wait
from manual import expect, members, wait_members, wait_online

PACKAGES = "./parhelion_*.deb ./parhelion-agents_*.deb nginx postgresql"
WITNESS = "./parhelion-quorum-server_*.deb"
SERVICE = "/usr/cluster/lib/sc/node-service"
ANNA = """useradd -m anna; echo 'anna ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/anna
mv /root/.ssh /home/anna/; chown -R anna: /home/anna/.ssh; chmod -R go= /home/anna/.ssh"""
SECRET = f"umask 077; mkdir -p /etc/scqsd; echo demo:{'5a' * 32} >/etc/scqsd/secret"
NGINX = 'events {} http { server { listen 80; return 200 "$hostname"; } }'
KERNEL = """ip -4 -o address | cut -d' ' -f2-7; ip route; ip rule
for a in $(ls /sys/class/net); do tc filter show dev $a egress; tc filter show dev $a ingress; done"""
METRICS = ('curl -sSf -o /dev/null --cacert {0}/authority.crt '
           '-H "Authorization: Bearer $(cat {1}/metrics-token)" https://localhost:3000/metrics')
WEB = "/etc/cluster/web"


def downloads():
    return [PACKAGES.split(), [WITNESS]]


def anna(node, line):
    return node.sh(f"runuser -l anna -c '{line}'")


def join_lan(node):
    node.sh(f"ip address add 172.16.5.{node.number}/24 dev priv0")


def create(site):
    """two nodes beside 172.16.5.0/24 get a free private network, and the printed quorum command works"""
    def prepare(machine):
        if machine.name == "client":
            machine.sh(f"apt install {WITNESS}; {SECRET}; systemctl enable --now parhelion-quorum-server")
            return
        machine.write("/etc/nginx/web.conf", NGINX)
        machine.sh(f"apt install {PACKAGES}; {ANNA}; cp /etc/nsswitch.conf /root/; {SECRET}")
        machine.sh("systemctl stop postgresql; echo disabled | tee /etc/postgresql/*/main/start.conf")
        join_lan(machine)

    each(site.machines.values(), prepare)
    site["node3"].attempt("poweroff")
    said = anna(site["node1"], "cluster create --nodes node1,node2 --networks 10.88.0.0/24 "
                               "--disable nginx demo")
    expect("private host names are in 10.254.0.0/16", said)
    printed = re.search(r"clquorum add -t quorum_server .*", said)[0]
    site["node1"].sh("cluster set -p takeover_time=2000")
    site["node1"].sh(printed.replace("HOST", "witness").replace("NAME", "qs1"))
    expect("Online", site["node2"].sh("clquorum status qs1; cluster check -C networks"))
    site["node3"].wait_end()


def add_node(site):
    """clnode add and cluster report work by sudo, and without it; the new node's groups are named"""
    one, three = site["node1"], site["node3"]
    one.sh("cluster service add web --address app1 --port 80 "
           "--run \"/usr/sbin/nginx -c /etc/nginx/web.conf -g 'daemon off;'\"")
    three.boot()
    three.sh(f"({KERNEL}) >/root/kernel")
    if one.works("ssh -oBatchMode=yes node3 true"):
        raise Failure("root can log in")
    one.sh("usermod -aG cluster-admin anna")
    anna(one, "clnode add --dry-run node3")
    expect("may now run on node3: web-rg", anna(one, "sudo clnode add --disable nginx node3"))
    for way, file in ("sudo", "a.tgz"), ("", "b.tgz"):
        anna(one, f"{way} cluster report {file}")
        for node in site.nodes():
            expect("Started", one.sh(f"tar -xzOf /home/anna/{file} ./{node.name}/system-log.txt"))


def firewall(site):
    """cluster check finds a firewall that blocks replication"""
    one, three = site["node1"], site["node3"]
    one.sh("cluster database create --address app2 db; cluster check -C peers")
    three.sh("nft 'add table inet t; add chain inet t c { type filter hook input priority 0; }; "
             "add rule inet t c tcp dport 5432 ct state new drop'")
    expect("node1 cannot replicate db-instances-rg\nto node3", one.sh("! cluster check -C peers"))
    three.sh("nft flush ruleset; cluster check -C peers")


def servers(site):
    return [node.says("pgrep -ox nginx; pgrep -ox postgres; pgrep -ox corosync") for node in site.nodes()]


def rotation(site):
    """a new key stops no service, and replaces the authority and the token of the manager"""
    one, client = site["node1"], site["client"]
    one.sh(f"cp -r {WEB} /root/old; {METRICS.format(WEB, WEB)}")
    before = servers(site)
    client.sh("systemd-run -u asker sh -c 'while sleep 0.05; do curl -sfm2 http://app1/ || exit 1; done'")
    anna(one, "sudo cluster rotate-key")
    client.sh("systemctl is-active asker; systemctl stop asker")
    if servers(site) != before:
        raise Failure("a server was restarted")
    one.sh(METRICS.format(WEB, WEB))
    expect("certificate", one.says(METRICS.format("/root/old", WEB)))
    expect("401", one.says(METRICS.format(WEB, "/root/old")))
    files = f"cat {WEB}/metrics-token /etc/corosync/authkey* | cksum"
    if len({node.sh(files) for node in site.nodes()}) != 1:
        raise Failure("the nodes differ")


def leave(site, node):
    node.sh(f"{SERVICE} stop")
    wait(lambda: node.name not in members(site["node1"]), f"{node.name} has left")


def absent_node(site):
    """a node that has missed a rotation is told so, and gets the key by the printed command"""
    one, three = site["node1"], site["node3"]
    leave(site, three)
    anna(one, "cluster rotate-key --force")
    three.sh(f"{SERVICE} start")
    wait(lambda: "has another key" in three.says("cluster status --short"), "node3 knows")
    said = three.says("cluster status --short")
    if "force-quorum" in said:
        raise Failure(said)
    anna(one, re.search(r"clnode\s+copy-key\s+node3", said)[0].replace("\n", " "))


def new_address(site):
    """a node with one adapter gets another address, while the others go on"""
    one, three = site["node1"], site["node3"]
    leave(site, three)
    steps = re.findall(r"^    (.*)", one.sh("clnode set-address -e 10.88.0.33 node3"), re.M)
    three.sh("ip address del 10.88.0.3/24 dev eth0; ip address add 10.88.0.33/24 dev eth0")
    three.sh("sed -i 's/10.88.0.3\\b/10.88.0.33/' /root/kernel")
    each(site.machines.values(), lambda machine: machine.sh("sed -i 's/^10.88.0.3 /10.88.0.33 /' /etc/hosts"))
    three.sh("\n".join(steps))
    wait_members(site)
    one.sh("clrg switch -n node3 web-rg")
    expect("node3", site["client"].sh("curl -sm5 http://app1/"))
    wait(lambda: one.works("cluster database switch -n node3 db"), "the replica on node3 can take over")


def stock_unit(site):
    """systemctl restart corosync leaves the node in the cluster"""
    holder = wait_online(site, "web-rg")
    before = servers(site)
    for verb in "restart", "start", "stop":
        holder.sh(f"systemctl {verb} corosync; systemctl is-active parhelion-corosync parhelion-clusterd")
    if servers(site) != before:
        raise Failure("a server was restarted")


def purge(site):
    """a purge leaves nothing in nsswitch.conf or in the kernel"""
    three = site["node3"]
    three.sh("apt purge parhelion parhelion-agents")
    three.sh(f"diff /root/nsswitch.conf /etc/nsswitch.conf; ({KERNEL}) | sort | diff - <(sort /root/kernel)")
    three.attempt("poweroff")
    three.wait_end()


STEPS = (create, add_node, firewall, rotation, absent_node, new_address, stock_unit, purge)
