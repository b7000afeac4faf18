"""Servers that su starts, units and containers stop and park like any other service.

Each service is a beacon: it tells the client 50 times a second that it runs, and on which machine.
"""
import contextlib
import json
import time

from machines import Failure, each, wait
from manual import expect, wait_members, wait_online
from story_install import PACKAGES

TAKEOVER_S = 1      # the host may be busy
AWAY_S = 2.5
SC = "/usr/cluster/lib/sc"
BEACON = """#!/usr/bin/perl
use IO::Socket::INET;
use Sys::Hostname;
my $out = IO::Socket::INET->new(PeerAddr => "10.88.0.101:9", Proto => "udp");
$out->send("$ARGV[0] " . hostname), select undef, undef, undef, 0.02 while 1;
"""
LISTENER = """#!/usr/bin/perl
use IO::Socket::INET;
use Time::HiRes "time";
my $in = IO::Socket::INET->new(LocalPort => 9, Proto => "udp");
$| = 1;
print time, " $text\\n" while $in->recv($text, 99);
"""
WAYS = {"su": "su app -c '%s'", "su-login": "su - app -c '%s'", "runuser": "runuser -l app -c '%s'",
        "sudo": "sudo -u app %s", "sudo-login": "sudo -i -u app %s", "env": "env -i /bin/su app -c '%s'"}
IN_SESSIONS = {"env", "plain-env"}      # they lose the environment of pmfd
# An agent without pmfadm.  Its Stop ends nothing, so the cluster has to.
RTR = "RESOURCE_TYPE = plain; VENDOR_ID = TEST; RT_BASEDIR = /opt/plain; START = start; STOP = /bin/true;\n"
PLAIN = '#!/bin/sh\nif [ "$2" = plain-env ]; then clear="env -i"; fi\n' \
        '$clear /bin/su app -c "/opt/beacon $2 >/dev/null 2>&1 &"\n'
SERVERS = {*WAYS, "plain", "plain-env"}
UNIT = "[Service]\nSlice=limited.slice\nExecStart=/bin/su app -c '/opt/beacon unit-%i'\n"
ONESHOT = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n"
CONTAINER = f"""[Service]
Delegate=yes
PrivateMounts=yes
Restart=always
ExecStart=sh -ec 'mount --mkdir --bind / /srv/root; exec systemd-nspawn -q --register=no --keep-unit \\
    --pipe -D /srv/root -M box --bind-ro=/var/cluster/containers/box:/run/cluster-machine {SC}/sc_ng_zones'
"""
CGROUP_OF = "nsenter -t 1 -C sed -n s/^0:://p /proc/%s/cgroup"
MORE = "libpam-systemd systemd-container perl"


def downloads():
    return [[*PACKAGES.split(), *MORE.split()]]


def heard(site, since, until=float("inf")):
    """{(service, machine)} of the beacons that have reached the client in that time."""
    lines = (line.split() for line in (site["client"].root / "root/heard").read_text().split("\n")[:-1])
    return {(service, machine) for when, service, machine in lines if since < float(when) < until}


def wait_heard(site, services, machine):
    since, wanted = time.time(), {(service, machine) for service in services}
    wait(lambda: wanted <= heard(site, since), f"the client hears {sorted(wanted)}")


def beacons(node):
    return node.says("pgrep -f '^/usr/bin/perl /opt/beacon'").split()


def frozen(node, pid):
    return node.works(f"grep -x 'frozen 1' /sys/fs/cgroup$({CGROUP_OF % pid})/cgroup.events")


def rejoins(node):
    return node.says("cat /var/cluster/logs/rejoin.log 2>/dev/null").count("\n")


def why_unparkable(node):
    said = " ".join(node.says("cluster status --short").split())
    return said if "cannot pause" in said else ""


@contextlib.contextmanager
def away(site, nodes):
    """Cuts the nodes off for AWAY_S at least.  Their beacons must be frozen and silent."""
    running = {node: beacons(node) for node in nodes}
    names = {node.name for node in nodes} | {"box"}
    if problems := [text for node in nodes if (text := why_unparkable(node))]:
        raise Failure(problems[0])
    each(nodes, lambda node: site.connect(node, False))
    began = time.time()
    try:
        for node, pids in running.items():
            wait(lambda: all(frozen(node, pid) for pid in pids), f"the services of {node.name} are frozen", 5)
        yield
        time.sleep(max(0, began + AWAY_S - time.time()))    # the length of the fault
        if late := {pair for pair in heard(site, began + TAKEOVER_S, time.time()) if pair[1] in names}:
            raise Failure(f"heard after the end of the lease: {sorted(late)}")
    finally:
        each(nodes, lambda node: site.connect(node, True))


def all_go_on(site, expected):
    """expected: {machine: its services}."""
    def state():
        return [(node.init(), beacons(node), rejoins(node)) for node in site.nodes()]
    before = state()
    with away(site, site.nodes()):
        pass
    for machine, services in expected.items():
        wait_heard(site, services, machine)
    wait_members(site)
    if state() != before:
        raise Failure(f"a machine, service or node was started again: {before} -> {state()}")


def one_joins_again(site, node, services):
    """Another node takes the services over."""
    init, done, old = node.init(), rejoins(node), set(beacons(node))
    with away(site, [node]):
        since = time.time() + TAKEOVER_S
        wait(lambda: services <= {service for service, _ in heard(site, since)}, "the takeover")
    wait(lambda: rejoins(node) > done or not node.is_up(), f"{node.name} has joined again")
    if node.init() != init or old & set(beacons(node)):
        raise Failure(f"{node.name} has rebooted, or a service has survived its rejoin")
    wait_members(site)


def set_up(site):
    """on these machines su moves its process into a login session"""
    one, client = site["node1"], site["client"]
    client.sh("apt install perl")
    each(site.nodes(), lambda node: node.sh(f"apt install {PACKAGES} {MORE}"))
    for node in site.nodes():
        node.write("/opt/beacon", BEACON, 0o755)
        node.sh("useradd -m app; systemctl start dbus systemd-logind")
        expect("/session-", node.sh("systemd-run --wait --pipe -q su app -c 'cat /proc/self/cgroup'"))
    client.write("/opt/listen", LISTENER, 0o755)
    client.sh(": >/root/heard; systemd-run -p StandardOutput=append:/root/heard /opt/listen")
    one.sh("cluster create --nodes node1,node2,node3 demo; "
           f"cluster set -p takeover_time={TAKEOVER_S * 1000}; clrt register SUNW.gds")


def su_stops(site):
    """servers that su, runuser and sudo have started stop, also those of an agent without pmfadm"""
    one = site["node1"]
    for node in site.nodes():
        node.write("/opt/plain/start", PLAIN, 0o755)
        for name, way in WAYS.items():
            node.write(f"/opt/{name}", f"#!/bin/sh\n{way % f'/opt/beacon {name}'} &\n", 0o755)
    one.write("/root/rtr", RTR)
    one.sh("clrg create su-rg; clrt register -f /root/rtr TEST.plain; "
           "for name in plain plain-env; do clrs create -g su-rg -t TEST.plain $name; done")
    for name in WAYS:
        one.sh(f"clrs create -g su-rg -t SUNW.gds -p Network_aware=FALSE -p Start_command=/opt/{name} {name}")
    one.sh("clrg online -eM -n node1 su-rg")
    wait_heard(site, SERVERS, "node1")
    for name in SERVERS:
        cgroup = one.sh(f"grep ^0:: /proc/$(pgrep -fx '/usr/bin/perl /opt/beacon {name}')/cgroup")
        expect("/session-" if name in IN_SESSIONS else "/parhelion-pmfd.service/", cgroup)
    began = time.monotonic()
    one.sh("clrg switch -n node2 su-rg")
    took = time.monotonic() - began
    if beacons(one) or took > 30:
        raise Failure(f"after {took:.0f} s these still run on node1: {beacons(one)}")
    wait_heard(site, SERVERS, "node2")
    return f"switch {took:.1f} s"


def pmfadm_kills(site):
    """pmfadm -s TAG KILL ends each process that pmfd lists"""
    three = site["node3"]
    for name in WAYS:
        three.sh(f"pmfadm -c test /opt/{name}")
        wait_heard(site, {name}, "node3")
        expect(beacons(three)[0], three.sh("pmfadm -l test"))
        three.sh("pmfadm -s test -w 10 KILL; ! pgrep -f '^/usr/bin/perl /opt/beacon'")


def probes(site):
    """a probe under su that exceeds its time limit leaves nothing"""
    three = site["node3"]
    for way in WAYS.values():
        probe = way % "setsid -f sleep 7007"
        three.write("/opt/probe", f"#!/bin/sh\n{probe}\nuntil pgrep -fx 'sleep 7007'; do :; done; sleep 60\n",
                    0o755)
        status, output = three.attempt("hatimerun -t 3 /opt/probe")
        if status != 99 or not output.split()[-1].isdigit():
            raise Failure(f"{probe}: exit status {status}: {output}")
        wait(lambda: not three.works("pgrep -fx 'sleep 7007'"), f"the end of {probe}", 5)


def su_parks(site):
    """these servers park: they go on after 2.5 s without network, and are killed if another node took over"""
    all_go_on(site, {"node2": SERVERS})
    one_joins_again(site, site["node2"], SERVERS)
    wait(lambda: "session-" not in site["node2"].sh("systemctl --state=active,deactivating -t scope"),
         "systemd has removed the sessions", 10)
    site["node1"].sh("clrg delete -F su-rg")


def units_go_on(site):
    """with a unit on each node, 2.5 s without network reset no machine"""
    one = site["node1"]
    each(site.nodes(), lambda node: node.write("/etc/systemd/system/beacon@.service", UNIT))
    for n in (1, 2, 3):
        said = one.sh(f"clrt register systemd:beacon@{n}; clrg create unit{n}-rg; "
                      f"clrs create -g unit{n}-rg -t systemd.beacon@{n} unit{n}; "
                      f"clrg online -eM -n node{n} unit{n}-rg")
        if "cannot be frozen" in said:
            raise Failure(said)
        wait_heard(site, {f"unit-{n}"}, f"node{n}")
    expect("/limited.slice/limited-parhelion_beacon_401.slice/", one.sh(CGROUP_OF % beacons(one)[0]))
    one.sh("systemctl restart beacon@1")
    site["node2"].sh("systemctl reload parhelion-pmfd; systemctl daemon-reexec")
    wait_heard(site, {"unit-1"}, "node1")
    all_go_on(site, {f"node{n}": {f"unit-{n}"} for n in (1, 2, 3)})


def unit_is_killed(site):
    """a node that joins again kills its unit, and can run and park it later"""
    one = site["node1"]
    one_joins_again(site, one, {"unit-1"})
    wait(lambda: one.says("systemctl is-active beacon@1") in ("failed\n", "inactive\n"),
         "the end of the unit", 10)
    one.sh("clrg switch -n node1 unit1-rg")
    wait_heard(site, {"unit-1"}, "node1")
    all_go_on(site, {"node1": {"unit-1"}})


def start_is_cancelled(site):
    """a unit whose start waits for another one does not start after its node has joined again"""
    one = site["node1"]
    one.sh("clrg offline unit1-rg; mkfifo /run/go")
    one.write("/etc/systemd/system/slow.service", "[Service]\nType=oneshot\nExecStart=cat /run/go\n")
    one.write("/etc/systemd/system/beacon@1.service.d/slow.conf",
              "[Unit]\nWants=slow.service\nAfter=slow.service\n")
    one.sh("systemctl daemon-reload; systemd-run /usr/cluster/bin/clrg online -n node1 unit1-rg")
    wait(lambda: "beacon@1" in one.sh("systemctl list-jobs"), "the start waits")
    one_joins_again(site, one, {"unit-1"})
    one.sh("timeout 10 sh -c 'echo >/run/go'")
    wait(lambda: "No jobs" in one.sh("systemctl list-jobs"), "the end of all jobs")
    if beacons(one):
        raise Failure("the unit runs on two nodes")
    one.sh("clrg delete -F unit1-rg unit2-rg unit3-rg")


def unit_is_named(site):
    """a unit that cannot park is named when it is created, and in the status while it runs"""
    one = site["node1"]
    each(site.nodes(), lambda node: node.write("/etc/systemd/system/once.service", ONESHOT))
    reason = "unit once.service cannot be frozen: it has RemainAfterExit=yes"
    one.sh("clrt register systemd:once; clrg create once-rg")
    expect(reason, one.sh("clrs create -g once-rg -t systemd.once once"))
    one.sh("clrg online -eM -n node1 once-rg")
    wait(lambda: reason in why_unparkable(one), "the status names the unit")
    one.sh("clrg delete -F once-rg")
    wait(lambda: not why_unparkable(one), "node1 can park again")


def container(site):
    """a container of systemd-nspawn parks with its machine, and is killed when that joins again"""
    one = site["node1"]

    def joined():
        return any(c["member"] for c in json.loads(one.sh("cluster status --json"))["containers"])
    one.write("/etc/systemd/system/box.service", CONTAINER)
    one.sh("clrg create -n node1:box,node2 box-rg; systemctl start box")
    wait(joined, "the container has joined")
    one.sh("clrs create -g box-rg -t SUNW.gds -p Network_aware=FALSE "
           "-p Start_command='/opt/beacon boxed' boxed; clrg online -eM box-rg")
    wait_heard(site, {"boxed"}, "box")
    all_go_on(site, {"box": {"boxed"}})
    one_joins_again(site, one, {"boxed"})
    if wait_online(site, "box-rg").name != "node2":
        raise Failure("node2 does not have the group")
    wait(joined, "systemd has started the container again")
    one.sh("clrg switch -n node1:box box-rg")
    wait_heard(site, {"boxed"}, "box")


STEPS = (set_up, su_stops, pmfadm_kills, probes, su_parks, units_go_on, unit_is_killed,
         start_is_cancelled, unit_is_named, container)
