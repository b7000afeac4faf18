"""cluster create --nodes, clnode add and scinstall, on bare machines with real ssh servers.

The quick suite uses Dropbear as the server.  The long one repeats the tests with OpenSSH."""
import json
import signal
import subprocess

import pytest

from conftest import BUILD
from ssh_lab import nodes_of, set_up_ssh, start_server, wait_until, write

from cluster_lab import Cluster
from clusterlab_lib import Lab

CREATE = "cluster create --nodes node1,node2,node3"
REFUSED, USAGE, DEADLINE = 37, 3, 31
long = pytest.mark.long


class Machines(Cluster):
    def run(self, line, code=0, node="node1", **options):
        done = self.lab.exec(node, "sh", "-c", line, check=False, timeout=120, **options)
        assert done.returncode == code, f"{line}\n{done.stdout}{done.stderr}"
        return done

    def refused(self, line, *texts, node="node1"):
        """The command fails with these texts, and leaves all machines as they were."""
        before = self.files()
        said = self.run(line, REFUSED, node).stderr
        assert [text for text in texts if text not in said] == [], said
        assert self.files() == before

    def changed(self, line, node="node1"):
        return json.loads(self.run(f"{line} --json", node=node).stdout)["changed"]

    def files(self):
        script = "find /etc/cluster /etc/corosync /etc/nsswitch.conf /etc/chrony -type f | sort | xargs cksum"
        return {node: self.lab.sh(node, script) for node in nodes_of(self.lab)}

    def members(self, node="node1"):
        return [n["name"] for n in self.status(node)["nodes"] if n["member"]]

    def replace(self, node, path, script):
        """Until the next boot, the program at this path is the script."""
        write(self.lab, node, "/run/replaced", f"#!/bin/sh\n{script}\n")
        self.run(f"chmod 755 /run/replaced; mount --bind /run/replaced {path}", node=node)

    def exists(self, node, path):
        return self.cmd(node, "test", "-e", path).returncode == 0


@pytest.fixture(params=["dropbear", pytest.param("openssh", marks=long)])
def machines(request, lab_name):
    machines = Machines(Lab(lab_name), str(BUILD / "stage"))
    machines.server = request.param
    try:
        machines.lab.up(nodes=4, clients=1, stage=machines.stage)
        set_up_ssh(machines.lab, request.param)
        yield machines
    finally:
        machines.lab.down()


@pytest.mark.long
def test_create_repeat_and_add(machines):
    bare = machines.files()
    plan = machines.run(f"{CREATE} --dry-run demo").stdout
    assert "  node3  priv0=10.88.1.3  priv1=10.88.2.3\n" in plan and machines.files() == bare
    assert machines.changed(f"{CREATE} demo")
    assert machines.members("node3") == ["node1", "node2", "node3"]
    keys = {machines.lab.sh(f"node{n}", "stat -c '%a %s' /etc/corosync/authkey") for n in (1, 2, 3)}
    assert keys == {"400 128\n"}

    created = machines.files()
    assert not machines.changed("cluster create --nodes node3,node1,node2 demo", node="node2")
    assert not machines.changed(f"{CREATE} --networks 10.88.1.0/24,10.88.2.0/24 --dry-run")
    assert machines.files() == created
    machines.refused("cluster create --nodes node1,node2,node4 --networks 10.88.2.0/24 other",
                     "the name of the cluster is demo, not other", "the cluster has no node node4",
                     "the cluster also has node node3", "link 0 of node1 is 10.88.1.1, not in 10.88.2.0/24")

    assert "node4  priv0=10.88.1.4" in machines.run("clnode add --dry-run node4", node="node2").stdout
    assert machines.files() == created
    machines.run("clnode add node4", node="node2")
    assert machines.members("node4") == ["node1", "node2", "node3", "node4"]
    assert not machines.changed(f"{CREATE} demo")
    assert not machines.changed(f"{CREATE},node4 demo")


def test_all_problems_are_reported_before_any_change(machines):
    machines.run("rm /root/.ssh/authorized_keys", node="node2")
    machines.run("sed -i /^node3/d /root/.ssh/known_hosts")
    machines.run("umount -l /usr/cluster", node="node4")
    machines.refused(f"{CREATE},node4,client1", "node2: ssh cannot log in", "Permission denied",
                     "node3: ssh cannot log in (Host key verification failed)",
                     "node4: Parhelion is not installed", "client1: ssh cannot log in", "Connection refused")


@pytest.mark.parametrize("arguments, text", [
    ("--nodes node1,node1", "names node1 twice"),
    ("--nodes node1,,node2", "a name is empty"),
    ("--nodes ''", "takes 1 to 64 names"),
    ("--nodes=-oProxyCommand=x", "is not a valid node name"),
    ("--nodes root@node1", "name the user in ~/.ssh/config"),
    ("--nodes node1 node2 node3", "is not expected here"),
    ("--nodes node2 node1", "separate the nodes by commas"),
    ("--nodes node1 'my cluster'", "is not a valid cluster name"),
    ("--nodes node1 --networks eth0", "is not an IPv4 network"),
    ("--nodes node1 --networks 10.88.1.0/33", "is not an IPv4 network"),
    ("--nodes node1 --networks 10.88.1.0/24,10.88.1.1/24", "names 10.88.1.0/24 twice"),
])
def test_wrong_command_line(one_machine, arguments, text):
    done = one_machine.exec("node1", "sh", "-c", f"cluster create {arguments}", check=False)
    assert done.returncode == USAGE and text in done.stderr


@pytest.fixture(scope="module")
def one_machine(make_lab):
    return make_lab("-1", nodes=1, clients=0, stage=str(BUILD / "stage"))


def test_repeat_with_a_description(one_machine):
    def create(text, *options):
        return one_machine.exec("node1", "cluster", "create", "-i", "-", *options, input=text, check=False)

    nodes = [{"name": "node1", "links": ["10.88.1.1"]}, {"name": "node2", "links": ["10.88.1.2"]}]
    text = json.dumps({"name": "demo", "nodes": nodes}, indent=1)
    assert json.loads(create(text, "--json", "--dry-run").stdout)["changed"]
    assert json.loads(create(text, "--json").stdout) == {"changed": True, "cluster": "demo", "node": "node1"}
    assert json.loads(create("\ufeff" + text.replace("\n", "\r\n"), "--json").stdout)["changed"] is False
    assert "Nothing was changed" in create(text).stdout
    for done, difference in [
        (create(text.replace("1.2", "1.9")), "link 0 of node2 is 10.88.1.2, not 10.88.1.9"),
        (create(text.replace("{", '{"takeover_time_ms": 5000,', 1)), ", not 5000"),
        (create(text.replace("{", '{"cluster_id": "0x1",', 1)), ", not 0x00000001"),
        (create(text.replace("{", '{"authkey": "%s",' % ("0" * 256), 1)), "authkey exists with other"),
        (create(text.replace("{", '{"cluster_id": 7,', 1)), '"cluster_id" must be a text'),
        (create(text, "-n", "node2"), "nodeid exists with other content"),
    ]:
        assert done.returncode == REFUSED and difference in done.stderr


def test_the_default_of_the_last_release_is_no_difference(one_machine):
    def create(**more):
        nodes = [{"name": f"node{n}", "links": [f"10.88.1.{n}"]} for n in (1, 2, 3)]
        text = json.dumps({"name": "demo", "nodes": nodes, **more})
        return one_machine.exec("node1", "cluster", "create", "-i", "-", input=text, check=False)

    one_machine.sh("node1", "rm -rf /etc/cluster/*")
    assert create(takeover_time_ms=340).returncode == 0
    assert "Nothing was changed" in create().stdout
    assert "takeover_time_ms is 340, not 230" in create(takeover_time_ms=230).stderr
    one_machine.sh("node1", "rm -rf /etc/cluster/*")


def test_a_failed_step_is_undone_on_all_machines(machines):
    machines.run("mkdir -p /etc/cluster/ccr; touch /etc/cluster/ccr/global", node="node3")
    machines.refused(CREATE, "node3: ", "ccr/global", "The changes are undone on all machines")


@long
def test_checks_of_the_machines(machines):
    write(machines.lab, "node1", "/root/.ssh/config", "Host alias\nHostName node2\n")
    machines.refused("cluster create --nodes node1,node2,alias", "two of the names lead to it")
    machines.run("echo old >/etc/corosync/authkey", node="node2")
    machines.run("echo 'cluster_name: theirs' >/etc/corosync/corosync.conf", node="node3")
    machines.replace("node4", "/usr/sbin/corosync", "")
    machines.run("chmod 644 /run/replaced", node="node4")
    machines.refused(f"{CREATE},node4", "node2: /etc/corosync/authkey exists with other content",
                     "node3: corosync is configured for another cluster", "install corosync")
    machines.replace("node2", "/usr/cluster/bin/parhelion", """echo '{"parhelion":"9.9"}'""")
    machines.replace("node3", "/usr/cluster/bin/parhelion", "exit 3")
    machines.lab.crash("node4")
    said = machines.run(f"{CREATE},node4", REFUSED).stderr
    assert "node2: it has release 9.9" in said and "node3: it has an older release" in said
    assert "node4: ssh cannot log in" in said


@long
def test_the_same_protocol_is_not_enough_to_make_a_node(machines):
    for op in "check", "install":       # without a release
        said = machines.run("cluster create --serve", input=json.dumps({"op": op}) + "\n").stdout
        assert "install the same release" in json.loads(said.splitlines()[-1])["error"]
    machines.replace("node2", "/usr/cluster/bin/parhelion",
                     """echo '{"parhelion":"0.3.0","release":"0.4.0"}'""")
    machines.replace("node3", "/usr/cluster/bin/parhelion",
                     """echo '{"parhelion":"0.5.0","version":"9.9"}'""")
    machines.refused(CREATE, "node2: it has release 0.4.0", "node3: it has release 9.9")


@long
def test_checks_of_the_links(machines):
    machines.lab.cut("node3", "priv1", silent=True)
    machines.refused(CREATE, "node3 hears nothing from node1, node2 at 10.88.2.3 (priv1)")
    machines.lab.heal()
    machines.run("nft 'add table inet f; add chain inet f in { type filter hook input priority 0; }; "
                 "add rule inet f in udp dport 5404 drop'", node="node2")
    machines.refused(CREATE, "node2 hears nothing from node1, node3", "UDP port 5404")
    machines.refused(f"{CREATE} --networks 10.99.0.0/16", "node1 has no address in 10.99.0.0/16")
    machines.run("ip addr flush priv0; ip addr add 10.88.1.1/24 dev priv0", node="node2")
    machines.refused(f"{CREATE} --networks 10.88.1.0/24", "node1 and node2 both have the address 10.88.1.1")
    plan = machines.run("ip link set priv1 down; cluster create --nodes node1,node3 --dry-run")
    assert "node3  priv0=10.88.1.3  eth0=10.88.0.3 (public)\n" in plan.stdout
    assert "clquorum add" in plan.stdout


@long
def test_one_network_is_enough(machines):
    for node in nodes_of(machines.lab):
        machines.run("ip link set priv0 down; ip link set priv1 down; hostname >/var/www/html/index.html; "
                     "sed -i '1i printf Welcome' /root/.bashrc", node=node)
    said = machines.run(CREATE, node="client1").stderr
    assert "only one network, 10.88.0.0/24, and shares it with the clients" in said
    machines.run("cluster service add web --address app1 --port 80 -t PARHELION.nginx "
                 "-p Confdir_list=/etc/nginx")
    machines.run("clnode add node4")         # this node also has the address of the service
    machines.lab.crash("node1")
    assert machines.run("curl -s --retry 9 --retry-all-errors app1", node="client1").stdout == "node2\n"


def start_and_hold(machines, line, held, op="install"):
    """Starts the command on node1, and returns when that request waits on the other node.  A line in
    /run/go lets it pass, unless the line is "lost"."""
    machines.run("mkdir /run/real; cp /usr/cluster/bin/parhelion /run/real/cluster; mkfifo /run/go",
                 node=held)
    machines.replace(held, "/usr/cluster/bin/parhelion", f"""
        while read -r line; do
            case $line in *'"op":"{op}"'*) touch /run/held; if grep -q lost /run/go; then exit; fi ;; esac
            printf '%s\\n' "$line"
        done | /run/real/cluster "$@" """)
    command = machines.lab.popen("node1", "setsid", "-w", "sh", "-c", f"echo $$ >/run/pid; exec {line}",
                                 stderr=subprocess.PIPE, text=True)
    wait_until(lambda: machines.exists(held, "/run/held"), f"the request {op}")
    return command


@long
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGHUP, signal.SIGKILL])
def test_an_interruption_leaves_nothing(machines, number):
    bare = machines.files()
    command = start_and_hold(machines, CREATE, "node3")
    for node in ("node1", "node2"):
        wait_until(lambda: machines.exists(node, "/etc/cluster/ccr/global/infrastructure"), "the table")
    machines.run(f"kill -{int(number)} -$(cat /run/pid)")        # the whole group, as a terminal does it
    machines.run(": >/run/go", node="node3")
    said = command.communicate(timeout=60)[1]
    if number == signal.SIGINT:
        assert "interrupted" in said and "undone on all machines" in said and machines.files() == bare
    for node in ("node1", "node2", "node3"):
        machines.run("flock -w 30 /run/cluster-create.lock true", node=node)
    assert machines.files() == bare


@long
@pytest.mark.parametrize("machines", ["openssh"], indirect=True)
def test_a_machine_that_is_cut_off_undoes_its_changes(machines):
    bare, table = machines.files(), "/etc/cluster/ccr/global/infrastructure"
    command = start_and_hold(machines, CREATE, "node3")
    wait_until(lambda: machines.exists("node2", table), "the table")
    machines.lab.cut("node2", "pub0", silent=True)
    machines.run(": >/run/go", node="node3")
    said = command.communicate(timeout=90)[1]
    assert "node2: the connection was lost" in said and "undone on the other machines" in said
    machines.run("flock -w 90 /run/cluster-create.lock true", node="node2")
    assert machines.files() == bare


@long
def test_an_interrupted_addition_is_taken_back(machines):
    machines.run(CREATE)
    bare = machines.files()["node4"]
    command = start_and_hold(machines, "clnode add node4", "node4")
    machines.run("kill -INT -$(cat /run/pid)")
    machines.run(": >/run/go", node="node4")
    assert "removed from the configuration again" in command.communicate(timeout=60)[1]
    assert machines.run("clnode list").stdout.split() == ["node1", "node2", "node3"]
    assert machines.files()["node4"] == bare


@long
@pytest.mark.timeout(400)
@pytest.mark.parametrize("machines", ["openssh"], indirect=True)
@pytest.mark.parametrize("op, fate, joins", [("install", "late", False), ("keep", "late", True),
                                             ("keep", "lost", False), ("start", "lost", True)])
def test_a_killed_addition_is_whole_or_taken_back(machines, op, fate, joins):
    machines.run(CREATE + "; cluster set -p takeover_time=2000")
    bare = machines.files()["node4"]
    command = start_and_hold(machines, "clnode add node4", "node4", op)
    machines.run("kill -KILL -$(cat /run/pid)")
    command.communicate(timeout=60)
    machines.run(f"echo {fate} >/run/go", node="node4")
    for node in ("node4", "node1"):
        machines.lab.sh(node, "flock -w 150 /run/cluster-create.lock true", timeout=160)
    if not joins:
        assert machines.run("clnode list").stdout.split() == ["node1", "node2", "node3"]
        assert machines.files()["node4"] == bare
        machines.run("umount /usr/cluster/bin/parhelion", node="node4")
        machines.run("clnode add node4")
    machines.wait_members(["node1", "node2", "node3", "node4"])


@long
def test_a_repetition_finishes_a_failed_start_and_respects_maintenance(machines):
    machines.replace("node3", "/usr/cluster/lib/sc/node-boot", "echo no room >&2; exit 1")
    said = machines.run(CREATE, REFUSED).stderr
    assert "node3: cannot start the cluster software: no room" in said and "The same command" in said
    machines.replace("node3", "/usr/cluster/lib/sc/node-boot", "exit 0")
    said = machines.run(f"{CREATE} --deadline 25", DEADLINE).stderr     # the logins count, too
    assert "node3: it is not a member after 25 s" in said
    machines.run("umount /usr/cluster/lib/sc/node-boot; umount /usr/cluster/lib/sc/node-boot", node="node3")
    assert machines.changed(CREATE) and machines.members() == ["node1", "node2", "node3"]
    machines.run("/usr/cluster/lib/sc/node-service stop", node="node3")
    assert not machines.changed(CREATE) and not machines.status("node3")
    machines.refused("clnode add node4", "node node3 is not a member now")


@long
def test_replace_the_first_machine(machines):
    machines.run(CREATE)
    machines.run("/usr/cluster/lib/sc/node-service stop")
    machines.wait_for(lambda s: s["nodes"][0]["state"] == "DOWN", "node2")
    machines.run("clnode remove node1", node="node2")
    machines.refused("clnode add node1", "node1 already is a node of cluster", "delete /etc/", node="node2")
    machines.run("rm -r /etc/cluster /etc/corosync/authkey /var/cluster")
    machines.lab.reboot("node1")
    start_server(machines.lab, "node1", machines.server)
    machines.refused(CREATE, "node1 is not set up", node="node2")
    machines.run("clnode add node1", node="node2")
    assert machines.members() == ["node1", "node2", "node3"]


@long
def test_one_node_gets_a_second(machines):
    machines.run("cluster create --nodes node1")
    assert "cluster set -p installmode=enabled" in machines.run("clnode add node2", 9).stderr
    machines.run("cluster set -p installmode=enabled")
    assert "restart the cluster software" in machines.run("clnode add node2").stdout
    machines.run("/usr/cluster/lib/sc/node-service stop && /usr/cluster/lib/sc/node-service start")
    machines.wait_members(["node1", "node2"])
    machines.wait_for(lambda status: status["ready"], "node2")
    machines.run("cluster set -p installmode=disabled")
    assert machines.status()["quorum"]["present"] == 2


@long
def test_scinstall(machines):
    bare = machines.files()
    answers = "\nnode1 node2, node3\n\n\ndemo\n"
    assert "priv0=10.88.1.3" in machines.run("scinstall", 1, input=answers + "no\n").stdout
    assert "the input has ended" in machines.run("scinstall", 1, input="node1\n").stderr
    assert machines.files() == bare
    assert f"\n{CREATE} demo\n" in machines.run("scinstall", input=answers + "yes\n").stdout
    assert "\nclnode add node4\n" in machines.run("scinstall", input="\nnode4\ny\n", node="node3").stdout
    assert machines.members() == ["node1", "node2", "node3", "node4"]


@long
@pytest.mark.parametrize("round_trip_ms, is_slow", [(2, False), (20, True)])
def test_machines_in_several_subnets(lab_name, round_trip_ms, is_slow):
    machines = Machines(Lab(lab_name), str(BUILD / "stage"))
    create = "cluster create --nodes node1,node2,node3,node4"
    try:
        machines.lab.up(nodes=5, stage=machines.stage, sites=(2, 2, 1), round_trip_ms=round_trip_ms)
        set_up_ssh(machines.lab, "dropbear")
        plan = json.loads(machines.run(f"{create},node5 --dry-run --json").stdout)
        assert [link["address"] for link in plan["nodes"][4]["links"]] == ["10.91.1.5", "10.91.2.5"]
        assert (plan["takeover_time_ms"] > 220) == is_slow
        first, second = "10.89.1.0/24+10.90.1.0/24", "10.89.2.0/24+10.90.2.0/24"
        assert "node3  priv1=10.90.2.3\n" in machines.run(f"{create} --dry-run --networks {second}").stdout
        machines.run(f"{create} --networks 10.89.2.0/24+", USAGE)
        machines.run(f"{create} --sites a,a,b", USAGE)
        machines.run(f"{create} --sites a,a,b,b")
        nodes = json.loads(machines.run("clnode list --json").stdout)
        assert [node["site"] for node in nodes] == list("aabb")
        assert not machines.changed(f"{create} --networks {first},{second} --sites a,a,b,b")
        refusal = machines.cmd("node1", *f"{create} --sites a,a,b,c".split()).stderr
        assert "the site of node4 is b, not c" in refusal
        machines.run("clnode add node5")
        wait_until(lambda: not machines.cmd("node5", "ping", "-c1", "-W1", "172.16.193.1").returncode,
                   "the private address of node1", 15)
    finally:
        machines.lab.down()
