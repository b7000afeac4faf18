"""The last release is upgraded node by node, as docs/operate.md says, while nginx serves a client."""
import json
import re

from machines import Failure, each, wait
from manual import expect, installs, sections, type_blocks, wait_members, wait_online
from story_install import PACKAGES, ask_web, daemons

NGINX = 'events {} http { server { listen 80; return 200 "hello from $hostname\\n"; } }\n'
HELPERS = "quorumd|devd|alertd|cfsd|webd-http"
LONGEST_GAP_S = 10      # a switch takes less than a second, but on a busy machine some more
ASK = "while sleep 0.05; do curl -sfm1 -o /dev/null http://app1/ && date +%s.%N; done >/run/answers"


def downloads():
    return [*installs("docs/operate.md"), [*PACKAGES.split(), "nginx"]]


def last_release(site):
    """the packages of the last release, set up by its cluster create -i, run nginx and a file system"""
    one, two, three = nodes = site.nodes()
    for node in nodes:
        node.give_packages(site.last_release)
    each(nodes, lambda node: node.sh(f"apt install {PACKAGES} nginx; systemctl disable --now nginx"))
    one.write("/root/cluster.json", json.dumps({"name": "demo", "nodes": [
        {"name": n.name, "links": [f"10.88.1.{n.number}", f"10.88.2.{n.number}"]} for n in nodes]}))
    one.sh("cluster create -i /root/cluster.json -n node1")
    for node in (two, three):
        one.sh(f"scp /etc/cluster/description.json {node.name}:/root/")
        node.sh(f"cluster create -i /root/description.json -n {node.name}")
    # The units of that release do not wait for the end of Debian's corosync.
    each(nodes, lambda node: node.sh("systemctl stop corosync; systemctl start parhelion.target"))
    wait_members(site)
    for node in nodes:
        node.write("/etc/nginx/web.conf", NGINX)
    one.sh("cluster service add web --address app1 --port 80 "
           "--run \"/usr/sbin/nginx -c /etc/nginx/web.conf -g 'daemon off;'\"")
    for node in nodes:
        node.write("/etc/systemd/system/worker.service", "[Service]\nExecStart=sleep infinity\n")
    one.sh("clrt register systemd:worker; clrg create worker-rg; "
           "clrs create -g worker-rg -t systemd.worker worker; clrg online -eM worker-rg")
    one.sh("cldevice populate; mkfs.ext4 -q -b 4096 /dev/did/dsk/d1; cluster mount d1 /global/web")
    ask_web(site, wait_online(site, "web-rg"))
    site["client"].sh(f"systemd-run --unit=ask --property=StandardError=null sh -c '{ASK}'")


def share_a_file(site, word):
    for node in site.nodes():
        wait(lambda: node.works("mountpoint /global/web && ls /global/web"), f"{node.name} has mounted")
        node.sh(f"timeout -s KILL 60 sh -c 'echo {node.name} >>/global/web/{word}; sync /global/web/{word}'")
    for node in site.nodes():
        expect(" ".join(n.name for n in site.nodes()), node.sh(f"cat /global/web/{word}"))


def old_daemons_new_programs(site, node):
    """The packages are new, and the node has not rebooted yet."""
    node.sh("cluster status; cluster export --text; pmfadm -L")
    node.sh(f"clrg switch -n {node.name} web-rg global-web-rg")
    ask_web(site, node)
    share_a_file(site, f"old-cfsd-{node.name}")
    helpers = node.sh(f"pgrep -x '{HELPERS}'").split()
    node.sh(f"kill -KILL {' '.join(helpers)}")
    wait(lambda: len(set(node.says(f"pgrep -x '{HELPERS}'").split()) - set(helpers)) == len(helpers),
         "the helpers run again")
    share_a_file(site, f"new-cfsd-{node.name}")
    node.sh("clrs disable web; clrs enable web; cldevice status; curl -skf https://localhost:3000/")
    ask_web(site, node)


def old_daemons_new_unit_methods(node):
    """The old daemons freeze a unit of the new methods.  A new pmfd works with the old failfastd."""
    name = f"idle-{node.name}"
    node.write(f"/etc/systemd/system/{name}.service", "[Service]\nExecStart=sleep infinity\n")
    node.sh(f"clrt register systemd:{name}; clrg create -n {node.name} {name}-rg; "
            f"clrs create -g {name}-rg -t systemd.{name} {name}")
    for before in (":", "systemctl reload parhelion-pmfd"):
        node.sh(f"{before}; clrg online -eM {name}-rg; systemctl is-active {name}; clrg offline {name}-rg")
        status = node.says("cluster status --short")
        if "cannot freeze" in status:
            raise Failure(f"the old daemons do not freeze the unit: {status}")
    node.sh(f"clrg delete -F {name}-rg")


def unit_is_guarded(site, node, other):
    """A node with the new programs guards a unit of the old release once it has run it."""
    node.sh(f"clrg switch -n {other.name} worker-rg; clrg switch -n {node.name} worker-rg; "
            f"systemctl restart worker; clrg switch -n {other.name} worker-rg")
    if node.works("systemctl restart worker"):
        raise Failure(f"systemctl restart has succeeded on the spare {node.name}")
    active = [one.name for one in site.nodes() if one.works("systemctl is-active worker")]
    if active != [other.name]:
        raise Failure(f"the unit is active on {active}")
    node.sh(f"clrg switch -n {node.name} worker-rg; systemctl is-active worker")


def commits(node):
    """The command succeeds and does nothing if no daemon knows a higher level."""
    before = json.loads(node.sh("scversions --json"))["level"]
    node.attempt("scversions -c")
    return json.loads(node.sh("scversions --json"))["level"] != before


def node_by_node(site):
    """one node after the other is upgraded; the old daemons work with the new programs until the reboot"""
    install, *reboot, commit = sections("docs/operate.md")["Update one machine after the other"]
    nodes = site.nodes()
    for node, other in zip(nodes, (*nodes[1:], nodes[0])):
        def renamed(blocks):
            names = {"node1": node.name, "node2": other.name}
            return [[re.sub("node[12]", lambda m: names[m[0]], part) for part in block] for block in blocks]

        before = daemons(node)
        node.give_packages(site.packages)
        type_blocks(site, renamed([install]))
        old_daemons_new_programs(site, node)
        old_daemons_new_unit_methods(node)
        unit_is_guarded(site, node, other)
        if daemons(node) != before:
            raise Failure("the upgrade has restarted a daemon")
        if commits(node):
            raise Failure("the new level was committed while old daemons ran")
        type_blocks(site, renamed(reboot))
        share_a_file(site, f"rebooted-{node.name}")
        unit_is_guarded(site, node, other)
    type_blocks(site, [commit])
    share_a_file(site, "committed")


def no_long_gap(site):
    """the client got answers all the time"""
    times = [float(t) for t in site["client"].sh("systemctl stop ask; cat /run/answers; date +%s.%N").split()]
    gap = max(later - earlier for earlier, later in zip(times, times[1:]))
    if gap > LONGEST_GAP_S:
        raise Failure(f"no answer for {gap:.1f} s")
    return f"{len(times) - 1} answers, longest gap {gap:.1f} s"


def failover(site):
    """a power cut: nginx fails over"""
    lost = wait_online(site, "web-rg")
    lost.sh("cluster set -p accept_unfenced_data=yes")      # the step of the changelog for its disk
    lost.cut_power()
    ask_web(site, wait_online(site, "web-rg"))
    share_a_file(site, "failover")
    lost.boot()


STEPS = (last_release, node_by_node, no_long_gap, failover)
