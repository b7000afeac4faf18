"""Each node has another firewall that drops by default: nftables, firewalld and ufw."""
import json
import re

from machines import Failure, wait
from manual import expect, sections, type_blocks, wait_members

NFTABLES = """nft -f - <<'END'
flush ruleset
table inet filter { chain input { type filter hook input priority 0; policy drop
    iifname lo accept; ct state established,related accept; tcp dport { 22, 80 } accept; }; }
END"""
# A firewall that lets in only ssh, for each node.
CLOSE = {
    "node1": "systemctl disable --now nftables; nft flush ruleset",
    "node2": "apt install firewalld; rm -f /etc/firewalld/zones/*; systemctl restart firewalld",
    "node3": "apt install ufw; ufw --force reset; ufw logging off; ufw allow ssh; ufw --force enable",
}
OPEN_HTTP = {"node1": NFTABLES, "node2": "firewall-cmd --permanent --add-service=http",
             "node3": "ufw allow http"}
NGINX = 'events {{}} pid /run/{name}.pid; http {{ server {{ listen {at}; return 200 "$hostname "; }} }}'


def while_out(site, node, change):
    node.sh("/usr/cluster/lib/sc/node-service stop")
    node.sh(CLOSE[node.name])
    change()
    node.sh("/usr/cluster/lib/sc/node-service start")
    wait_members(site)


def carry_everything(site):
    nodes = site.nodes()
    one, client = nodes[0], site["client"]
    for node in nodes:
        node.write("/etc/nginx/many.conf", NGINX.format(name="many", at="app3:80"))
        node.write("/etc/nginx/private.conf", NGINX.format(name="private", at="8080"))
        node.sh("pgrep -F /run/private.pid || systemd-run -p Type=forking nginx -c /etc/nginx/private.conf")
    for node in nodes:
        if client.works(f"curl -sm1 http://{node.name}:8080/"):
            raise Failure(f"the firewall of {node.name} lets clients reach any port")
        for other in nodes:
            wait(lambda: node.works(f"curl -sm2 http://clusternode{other.number}-priv:8080/"), "an answer")
            node.sh(f"timeout 20 pmfadm -L -h {other.name}")
    one.sh("cluster set -p accept_unfenced_data=yes")
    one.sh("cldevice populate; mkfs.ext4 -qF -b 4096 /dev/did/dsk/d1; cluster mount d1 /global/web")
    for primary in (*nodes[1:], one):
        one.sh(f"clrg switch -n {primary.name} global-web-rg")
        for node in nodes:
            node.sh(f"timeout -s KILL 20 sh -c 'echo {primary.name} >>/global/web/log; sync /global/web/log'")
    expect("9", one.sh("wc -l </global/web/log; cluster umount /global/web"))
    one.sh("cldevicegroup delete disk-d1")
    # While web is enabled, each node checks it with "nginx -t", which listens on port 80 for a moment.
    one.sh("clrs disable web; cluster service add many --scalable --address app3 --port 80 "
           "--run \"/usr/sbin/nginx -c /etc/nginx/many.conf -g 'daemon off;'\"")
    ask = "for n in $(seq 60); do curl -sSm5 http://app3/; done"
    wait(lambda: set(client.sh(ask).split()) == {node.name for node in nodes}, "each instance answers")
    one.sh("cluster service remove many; clrs enable web")


def shipped(site):
    """the firewall rules of docs/networks.md carry the file system, scalable services and private names"""
    for block in sections("docs/networks.md")["Firewalls"]:
        while_out(site, site[block[1]], lambda: type_blocks(site, [block]))
    for node in site.nodes():
        if "firewall" in advice(node):
            raise Failure(f"cluster create does not recognize the shipped rules on {node.name}")
    carry_everything(site)


def advice(node):
    """What "cluster create" says on this machine, if it is not a node yet."""
    node.write("/root/fresh.json", json.dumps({"name": "x", "nodes": [
        {"name": node.name, "links": [f"10.88.{k}.{node.number}" for k in (1, 2)]}]}))
    return node.sh("unshare --mount sh -c 'mount -t tmpfs none /etc/cluster; "
                   "cluster create -i /root/fresh.json --dry-run'")


def printed(site):
    """so do the commands that cluster create prints"""
    def follow_advice(node):
        node.sh(OPEN_HTTP[node.name])
        node.sh(re.search("Let the other nodes in with: (.*)", advice(node))[1])

    for node in site.nodes():
        while_out(site, node, lambda: follow_advice(node))
    carry_everything(site)
