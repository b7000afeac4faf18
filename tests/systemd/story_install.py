"""Fresh machines become a cluster by the quickstart, and are then used as an administrator uses them."""
import json

import firewalls
import unit_resource
from machines import Failure, each, wait
from manual import expect, installs, members, sections, type_blocks, wait_members, wait_online

UNITS = ("failfastd", "pmfd", "corosync", "clusterd", "webd")
PACKAGES = "./parhelion_*.deb ./parhelion-agents_*.deb"
# It has the power switches of three nodes, and writes down what it was told.
FENCE_AGENT = """#!/bin/sh
tee -a /shared/ipmi | grep -qx 'ip=10.0.0.2[123]'
"""


def downloads():
    more = ("postgresql-client", "needrestart", "firewalld", "ufw", "corosync",
            "./parhelion_*.deb ./parhelion-dev_*.deb")
    return [*installs("docs/quickstart.md"), *installs("docs/operate.md"), *map(str.split, more)]


def ask_web(site, node):
    wait(lambda: node.name in site["client"].says("curl -sm1 http://app1/"), f"nginx on {node.name} answers")


def daemons(node):
    return node.sh("systemctl show -P MainPID " + " ".join(f"parhelion-{unit}" for unit in UNITS)).split()


def delete_groups(site):
    site.nodes()[0].sh("clrg offline +; clrg delete -F +")


def quickstart(site):
    """the quickstart, word for word"""
    site["client"].sh("apt install postgresql-client")
    for blocks in sections("docs/quickstart.md").values():
        type_blocks(site, blocks)
    for node in site.nodes():
        node.sh("for unit in parhelion.target " + " ".join(f"parhelion-{unit}" for unit in UNITS) +
                "; do systemctl is-active $unit; done")
        expect("disabled\ninactive", node.says("systemctl is-enabled nginx || systemctl is-active nginx"))
    create = next(text for blocks in sections("docs/quickstart.md").values() for _, _, text in blocks
                  if text.startswith("cluster create"))
    if json.loads(site["node1"].sh(create.replace("create", "create --json 2>/dev/null", 1)))["changed"]:
        raise Failure("the same cluster create has changed something")


def commands(site):
    """sudo and ssh find the commands, and mount is that of the system"""
    one = site["node1"]
    each(site.nodes(), lambda node: node.sh("useradd -m -G sudo anna"))
    one.write("/etc/sudoers.d/anna", "anna ALL=(ALL) NOPASSWD: ALL\n", 0o440)
    for way in ("runuser -u anna -- sudo", "ssh node2"):
        expect("3 of 3 nodes online", one.sh(f"{way} cluster status --short"))
        expect("util-linux", one.sh(f"{way} mount --version"))


def agent_builder(site):
    """parhelion-dev installs from its file, and has Agent Builder"""
    site["node1"].sh("apt install ./parhelion-dev_*.deb; scdscreate --help; agentcheck --help")


def manager(site):
    """a user logs in to the manager, also after webd was killed"""
    one = site["node1"]
    login = ("curl -s --cacert /etc/cluster/web/authority.crt https://localhost:3000/api/v1/session -d " +
             repr(json.dumps({"user": "rita", "password": "secret"})))
    one.sh("useradd -G cluster-read rita; echo rita:secret | chpasswd")
    wait(lambda: '"role":"read"' in one.says(login), "rita has logged in")
    one.sh("pkill -KILL -x webd")
    wait(lambda: '"role":"read"' in one.says(login), "rita has logged in again")


def stock_corosync(site):
    """the target starts beside Debian's corosync, and without its folder; it says when it cannot start"""
    three = site["node3"]
    three.sh("/usr/cluster/lib/sc/node-service stop; rm /etc/cluster/off")
    three.sh("apt install --reinstall -o Dpkg::Options::=--force-confask,confnew corosync")
    three.sh("systemctl start corosync; systemctl start parhelion.target; ! systemctl is-active corosync")
    wait_members(site)
    three.sh("/usr/cluster/lib/sc/node-service stop; rm /etc/cluster/off; chmod -x /usr/sbin/corosync")
    started = three.works("systemctl start parhelion.target")
    three.sh("chmod +x /usr/sbin/corosync; rm -r /var/lib/corosync; systemctl start parhelion.target")
    if started:
        raise Failure("systemctl start has exited with 0, though corosync could not run")


def restarts(site):
    """systemctl restart of each unit, and of two nodes at once, panics no node"""
    for unit in (*(f"parhelion-{unit}" for unit in UNITS), "parhelion.target"):
        holder = wait_online(site, "web-rg")
        holder.sh(f"systemctl restart {unit}")
        wait_members(site)
        ask_web(site, wait_online(site, "web-rg"))
    holder = wait_online(site, "web-rg")
    each([node for node in site.nodes() if node is not holder],
         lambda node: node.sh("systemctl restart parhelion-clusterd parhelion-corosync parhelion-pmfd"))
    wait_members(site)


def library_update(site):
    """new libraries and a new corosync: needrestart lists the units, and restarts none"""
    holder = wait_online(site, "web-rg")
    before = daemons(holder)
    holder.sh("apt install needrestart; apt install --reinstall corosync " + PACKAGES)
    holder.sh('for lib in /usr/lib/*/libjansson.so.4.*; do cp "$lib" /tmp/new; mv /tmp/new "$lib"; done')
    expect("NEEDRESTART-SVC: parhelion-clusterd.service", holder.sh("needrestart -b -l"))
    holder.sh("needrestart -l -r a")
    if daemons(holder) != before:
        raise Failure("a daemon was restarted")
    ask_web(site, holder)


def panic(site):
    """clusterd is killed: the node panics; the status and the report tell why"""
    one, two = site["node1"], site["node2"]
    two.attempt("systemctl kill --kill-who=main -s KILL parhelion-clusterd")
    two.wait_end()
    two.boot()
    wait_members(site)
    reason = two.panics()[-1].split(" ", 1)[1]
    expect("clusterd", reason)
    for command in ("cluster status", "runuser -u anna -- cluster status --short"):
        expect(f"This node panicked at\n{reason}", two.sh(command))
    expect(reason, one.sh("cluster report /root/r.tgz; tar -xzOf /root/r.tgz ./node2/failfast.log"))
    two.sh(": >/var/cluster/logs/failfast.log")


def boot_outside(site):
    """with cluster=off a node boots outside the cluster"""
    three = site["node3"]
    three.attempt("poweroff")
    three.wait_end()
    three.boot("cluster=off")
    three.sh("! pgrep -x 'clusterd|corosync|pmfd|failfastd'")
    three.cut_power()
    three.boot()


def operate(site):
    """docs/operate.md, word for word"""
    one, two = site["node1"], site["node2"]

    def mock_power_switch():
        for node in site.nodes():
            node.write("/usr/sbin/fence_ipmilan", FENCE_AGENT, 0o755)
            node.write("/etc/cluster/ipmi", "sesame\n", 0o600)

    def fence():
        two.sh("clrg switch -n node1 web-rg")
        one.cut_power()
        ask_web(site, wait_online(site, "web-rg"))
        expect("username=admin\n=sesame", two.sh("cat /shared/ipmi"))
        one.boot()
        wait_members(site)
        two.sh("cluster set -p fencing_policy=lease")

    def new_machine():
        site["node3"].attempt("poweroff")
        site["node3"].wait_end()
        wait_members(site)
        four = site.add("node4")
        four.sh(f"apt install {PACKAGES} nginx")

    before = {"Fence lost machines": mock_power_switch, "Replace or add a machine": new_machine}
    after = {"Two machines need a quorum device":
             lambda: expect("Online", two.sh("clquorum status qs1; clquorum remove qs1")),
             "Fence lost machines": fence, "Replace or add a machine": lambda: wait_members(site)}
    delete_groups(site)
    for heading, blocks in sections("docs/operate.md").items():
        before.pop(heading, lambda: None)()
        type_blocks(site, blocks)
        after.pop(heading, lambda: None)()
    if before or after:
        raise Failure(f"the page lacks these sections: {[*before, *after]}")


def removal(site):
    """apt remove stops a live node in order, and refuses if that would cost the quorum"""
    one, two, other = site.nodes()
    one.sh("clrg switch -n node1 web-rg")
    one.sh("apt remove parhelion; ! pgrep -x 'clusterd|corosync|pmfd|failfastd|webd|nginx'")
    one.sh("test ! -L /usr/bin/clrg")
    wait(lambda: members(two) == {two.name, other.name}, "node1 has left")
    ask_web(site, wait_online(site, "web-rg"))
    status, output = two.attempt("apt remove parhelion")
    expect("the cluster needs this node", output if status else "it has succeeded")
    two.sh("clrg switch -n node2 web-rg")
    ask_web(site, two)
    one.sh(f"apt install {PACKAGES}; systemctl start parhelion.target")


STEPS = (quickstart, commands, agent_builder, manager, stock_corosync, restarts, library_update, panic,
         boot_outside, unit_resource.refusals, unit_resource.failures, unit_resource.power,
         firewalls.shipped, firewalls.printed, operate, removal)
