"""Services that share a node, a group or a port with others."""
import shutil

import pytest

from conftest import do

pytestmark = [pytest.mark.long,
              pytest.mark.skipif(not shutil.which("apache2", path="/usr/sbin"), reason="needs apache2")]

APACHE = """
cp -a /etc/apache2 /etc/{name}
mkdir /etc/{name}/www
echo {name} >/etc/{name}/www/index.html
echo Listen {address}:80 >/etc/{name}/ports.conf
cat >/etc/{name}/sites-available/000-default.conf <<END
ServerName {name}
DocumentRoot /etc/{name}/www
<Directory /etc/{name}/www>
Require all granted
</Directory>
END
"""


@pytest.fixture(scope="module")
def installed(make_cluster):
    cluster = make_cluster(nodes=2)
    do(cluster, "clrt register SUNW.apache SUNW.gds")
    for node in cluster.nodes():
        for name, address in (("one", "10.88.0.201"), ("two", "10.88.0.202")):
            cluster.lab.sh(node, APACHE.format(name=name, address=address))
    return cluster


@pytest.fixture
def cluster(installed):
    yield installed
    for group in sorted(do(installed, "clrg list").split(), key=lambda name: "-sa-" in name):
        do(installed, f"clrg delete -F {group}")


def group(cluster, name, *addresses):
    do(cluster, f"clrg create {name}-rg")
    for address in addresses:
        do(cluster, f"clrslh create -g {name}-rg {address}")


def apache(name, more=""):
    return (f"clrs create -g {name}-rg -t SUNW.apache -p Confdir_list=/etc/{name} "
            f"-p Thorough_probe_interval=1 {more} {name}")


def page(cluster, address):
    return cluster.lab.sh("client1", f"curl -4 -sS -m 5 http://{address}/").strip()


def wait_text(cluster, line, text):
    cluster.wait_for(lambda _: text in do(cluster, line), why=f"{line}: {text}")


def test_two_apache_groups_share_a_node(cluster):
    for name, address in (("one", "app1"), ("two", "app2")):
        group(cluster, name, address)
        do(cluster, apache(name))
        do(cluster, f"clrg online -M -n node1 {name}-rg")
    assert [cluster.wait_online(name) for name in ("one-rg", "two-rg")] == ["node1", "node1"]
    assert [page(cluster, address) for address in ("app1", "app2")] == ["one", "two"]
    do(cluster, "clrg switch -n node2 two-rg")
    # apachectl and logrotate find the first server by the file that its configuration names.
    assert "/etc/one" in cluster.lab.sh("node1", "ps -o args= -p $(cat /run/apache2/apache2.pid)")


def test_a_server_need_not_listen_on_each_address_of_its_group(cluster):
    group(cluster, "one", "app3", "app1", "app4")
    do(cluster, apache("one"))
    do(cluster, "clrg online -M -n node1 one-rg")
    first = do(cluster, "pgrep -ox apache2")
    log = "cat /var/log/apache2/other_vhosts_access.log"
    before = do(cluster, log).count(" 400 ")
    cluster.wait_for(lambda _: do(cluster, log).count(" 400 ") > before + 2, why="three probes")
    assert "Service is online" in do(cluster, "clrs status one") and do(cluster, "pgrep -ox apache2") == first


def test_a_server_must_listen_on_each_address_that_it_names(cluster):
    group(cluster, "one", "app1", "app3")
    do(cluster, apache("one", "-p Resource_dependencies=app1,app3 -p Failover_mode=NONE -p Start_timeout=8"))
    cluster.cmd("node1", "clrg", "online", "-M", "one-rg")
    assert "port 80 of app3: Connection refused" in do(cluster, "clrs status one")


def test_gds_names_the_address_that_does_not_answer(cluster):
    group(cluster, "one", "app3", "app1")
    create = "clrs create -g one-rg -t SUNW.gds -p Port_list=80/tcp -p Start_timeout=8 -p Failover_mode=NONE"
    command = "Start_command=/usr/bin/python3 -m http.server -b 10.88.0.201 80"
    cluster.cmd("node1", *create.split(), "-p", command, "one", check=True)
    cluster.cmd("node1", "clrg", "online", "-M", "one-rg")
    assert "Port 80 answers on app1, but not on app3" in do(cluster, "clrs status one")


def test_a_scalable_service_does_not_take_the_answers_of_a_failover_service(cluster):
    """Both listen on all addresses.  The second one needs a moment until it finds the port taken."""
    def add(name, address, *more):
        return cluster.cmd("node1", "cluster", "service", "add", name, "--address", address, "--port", "80",
                           *more, "--run", f"sleep 1; exec python3 -m http.server -d /etc/{name}/www 80")

    assert add("one", "app1", "-n", "node1").returncode == 0
    add("two", "app2", "--scalable")
    cluster.wait_for(lambda status: cluster.group_state(status, "two-rg", "node2") == "ONLINE")
    assert {page(cluster, "app2") for _ in range(20)} == {"two"}
    wait_text(cluster, "clrg explain two-rg", "is used by a program that this resource has not started")
    assert page(cluster, "app1") == "one"


@pytest.mark.skipif(not shutil.which("/usr/lib/ocf/resource.d/heartbeat/IPaddr2"), reason="needs IPaddr2")
def test_the_address_of_an_ocf_agent(cluster):
    do(cluster, "clrt register ocf:heartbeat:IPaddr2")
    group(cluster, "one")
    do(cluster, "clrs create -g one-rg -t OCF.heartbeat.IPaddr2 -p ip=10.88.0.201 -p cidr_netmask=24 ip")
    refused = cluster.cmd("node1", *apache("one").split())             # nothing would start the address first
    assert refused.returncode != 0 and "Resource_dependencies" in refused.stderr
    do(cluster, apache("one", "-p Resource_dependencies=ip"))
    do(cluster, "clrg online -M -n node1 one-rg")
    assert page(cluster, "10.88.0.201") == "one"
    do(cluster, "clrg switch -n node2 one-rg")
    assert page(cluster, "10.88.0.201") == "one"
