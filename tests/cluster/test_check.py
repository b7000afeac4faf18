"""cluster check finds what would strike at the next failover, and the placement heeds it."""
import concurrent.futures
import json

import pytest

from conftest import do

pytestmark = pytest.mark.long

RTR = """RESOURCE_TYPE = shop; VENDOR_ID = TEST; RT_BASEDIR = /opt/shop;
START = run; STOP = run; VALIDATE = validate;
{ PROPERTY = Port_list; DEFAULT = "8080/tcp"; }
{ PROPERTY = User; EXTENSION; STRING; DEFAULT = "shop"; DESCRIPTION = "owns the files"; }
"""
INSTALL = r"""mkdir -p /opt/shop; cd /opt/shop
printf '#!/bin/sh\n' >run
printf '#!/bin/sh\necho same: db is $(cat /opt/shop/db)\n! cat /opt/shop/broken 2>/dev/null\n' >validate
echo 10.0.0.1 >db; rm -f broken; chmod +x run validate
grep -q ^shop: /etc/passwd || echo shop:x:700:700::/:/bin/false >>/etc/passwd
"""
SERVER = "import socket, time; s = socket.create_server(('', 8080)); print(flush=True); time.sleep(600)"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    made = make_cluster(nodes=3)
    for node in made.nodes():
        made.lab.sh(node, INSTALL)
    made.lab.exec("node1", "sh", "-c", "cat >/opt/shop/rtr", input=RTR)
    for line in ("clrt register -f /opt/shop/rtr TEST.shop", "clrg create shop-rg",
                 "clrs create -g shop-rg -t TEST.shop shop", "clrg online -M shop-rg"):
        do(made, line)
    return made


def findings(cluster):
    got = cluster.cmd("node3", "cluster", "check", "-E", "watchdog,parking", "--json")
    found = json.loads(got.stdout)
    assert got.returncode == (1 if found else 0), got.stderr
    return [(f["check"], f["node"], f["detail"]) for f in found]


def unfit(status):
    return [f["node"] for f in status["groups"][0].get("findings", []) if f["unfit"]]


@pytest.mark.parametrize("check, damage, cure, says, is_unfit", [
    ("validate", "echo no licence >/opt/shop/broken", "", "Validate fails: no licence", True),
    ("lookups", "echo 10.0.0.2 >/opt/shop/db", "", "on node2 db is 10.0.0.2, on node1 db is 10.0.0.1", True),
    ("programs", "chmod -x /opt/shop/run", "", "/opt/shop/run: Permission denied", True),
    ("users", "sed -i /^shop:/d /etc/passwd", "", "on node2 the user shop does not exist", True),
    ("users", "sed -i s/^shop:x:700/shop:x:701/ /etc/passwd", "sed -i /^shop:/d /etc/passwd",
     "has the ids 701:700, on node1 it has the ids 700:700", False),
    ("versions", "echo true >>/opt/shop/run", "", "on node2 /opt/shop/run has 15 bytes", False),
    ("ports", f'(python3 -c "{SERVER}" 2>&- & echo $! >/run/server) | head -1', "kill $(cat /run/server)",
     "python3 listens on port 8080/tcp of all addresses", True),
    ("firewall", "nft 'table inet t { chain c { type filter hook input priority 0; "
     "tcp dport { 81, 8000-8100 } counter reject; }; }'", "nft delete table inet t",
     "on node2 port 8080/tcp is closed by the firewall, on node1 it is open", True),
])
def test_each_check(cluster, check, damage, cure, says, is_unfit):
    cluster.lab.sh("node2", damage)
    try:
        [(name, node, detail)] = findings(cluster)
        assert (name, node) == (check, "node2") and says in detail
        assert unfit(cluster.status()) == (["node2"] if is_unfit else [])
    finally:
        cluster.lab.sh("node2", f"{cure}\n{INSTALL}")
    assert findings(cluster) == []


def test_the_shipped_types_take_part(cluster):
    """Their Validate skips what a change does not concern, but a check concerns everything."""
    lab = cluster.lab
    lab.disk_add("data", "16M", kind="scsi")
    lab.sh("node1", "cldevice populate; mkfs.ext4 -q /dev/did/dsk/d1")
    for node in cluster.nodes():
        lab.sh(node, "mkdir /data; echo /dev/did/dsk/d1 /data ext4 noauto 0 0 >>/etc/fstab; "
                     "printf '#!/bin/sh\\nexec sleep 1000' >/opt/run; chmod +x /opt/run; "
                     "cp /etc/hosts /run/hosts")
    lab.sh("node1", """set -e; clrt register SUNW.HAStoragePlus SUNW.gds; clrg create used-rg
        clrslh create -g used-rg app1
        clrs create -g used-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data data
        clrs create -g used-rg -t SUNW.gds -p Network_aware=FALSE -p Start_command=/opt/run run
        clrg online -M used-rg""")
    try:
        assert findings(cluster) == []
        lab.sh("node2", """(echo 10.88.0.209 app1; grep -v app1 /run/hosts) >/etc/hosts
            sed -i 's/ext4 noauto/ext4 noauto,ro/' /etc/fstab; chmod -x /opt/run""")
        said = " ".join(detail for _, node, detail in findings(cluster) if node == "node2")
        assert "10.88.0.209" in said and "noauto,ro" in said and "/opt/run is not executable" in said
    finally:
        lab.sh("node2", "cat /run/hosts >/etc/hosts; sed -i s/noauto,ro/noauto/ /etc/fstab")
        do(cluster, "clrg delete -F used-rg")


def test_options_and_rights(cluster):
    cluster.lab.sh("node2", r"printf 'bad \033[2J' >/opt/shop/broken")
    assert r"Resource shop: Validate fails: bad \x1b[2J." in do(cluster, "cluster check -C validate -n 2", 1)
    assert do(cluster, "cluster check -C validate -n node1,node3") == "No findings.\n"
    refusal = "node2 is not fit for resource group shop-rg"
    assert refusal in do(cluster, "clrg switch --dry-run -n node2 shop-rg", 9)
    do(cluster, "clrg switch --force -n node2 shop-rg")
    do(cluster, "clrg switch -n node1 shop-rg")
    assert "list-checks" in do(cluster, "cluster check -C valid", 3)
    assert "exclude every check" in do(cluster, "cluster check -C ports -E ports", 3)
    assert "node9" in do(cluster, "cluster check -n node9", 36)
    assert "firewall" in do(cluster, "cluster list-checks")
    cluster.lab.sh("node2", INSTALL)
    said = cluster.lab.sh("node1", "setpriv --reuid=65534 --regid=65534 --clear-groups "
                                   "/usr/cluster/bin/cluster check -C validate 2>&1 || true")
    assert "those of the last check" in said and "node2 is not fit for shop-rg" in said
    assert findings(cluster) == []
    assert "check" not in do(cluster, "cluster timeline")


def test_a_validate_that_hangs_delays_no_switch(cluster):
    cluster.lab.sh("node2", "mkfifo /opt/shop/broken")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        check = pool.submit(findings, cluster)
        cluster.wait_for(lambda _: cluster.lab.exec("node2", "pgrep", "-f", "^cat /opt/shop/broken",
                                                    check=False).returncode == 0)
        cluster.lab.sh("node2", "rm /opt/shop/broken")
        do(cluster, "clrg switch --deadline 30 -n node2 shop-rg")
        assert check.result() == []
    do(cluster, "clrg switch -n node1 shop-rg")


def test_a_node_that_joins_is_checked_and_comes_last(cluster):
    cluster.lab.sh("node2", "rm -r /opt/shop")
    cluster.lab.crash("node2")
    cluster.wait_members(["node1", "node3"])
    assert "node2 is not a member and was not checked" in do(cluster, "cluster check -C clocks")
    cluster.lab.boot("node2")
    cluster.wait_members()
    cluster.wait_for(lambda status: set(unfit(status)) == {"node2"})
    assert "node2 is not fit for shop-rg" in do(cluster, "cluster status --short")
    do(cluster, "clnode evacuate node1")
    cluster.wait_online("shop-rg", "node3")
    assert "not fit" in do(cluster, "clrg explain shop-rg")
    cluster.lab.sh("node2", INSTALL)
    cluster.wait_for(lambda status: not unfit(status))
