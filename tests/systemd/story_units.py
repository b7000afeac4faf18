"""Units beside the habits of their administrators: systemctl, apt, and Debian's postfix.  On two nodes."""
import re
import time

from machines import Failure, each, wait
from manual import expect, wait_members, wait_online

PACKAGES = "./parhelion_*.deb ./parhelion-agents_*.deb postfix"
WORKER = "[Service]\nExecStart=sleep infinity\n"
WHOLE = """[Unit]
Wants=part@1.service part@2.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=true
"""
PART = f"[Unit]\nPartOf=whole.service\nBefore=whole.service\n{WORKER}ExecStop=sleep 4\n"
FORKING = "[Service]\nType=forking\nGuessMainPID=no\nExecStart=setsid -f /opt/daemon\n"
DAEMON = """#!/bin/sh
echo $$ >/run/daemon
trap 'setsid -f $0; kill $!; exit' HUP
sleep infinity &
wait
"""
# It has the file open only for a moment.
WRITER = """[Service]
ExecStart=sh -c 'while sleep 1; do echo x >/srv/{name}/upload; echo x >/var/tmp/scratch; done'
{more}
"""
WRITERS = {"plain": "",
           "sandboxed": "PrivateTmp=yes\nProtectSystem=strict\nReadWritePaths=/srv/sandboxed",
           "unparkable": "RemainAfterExit=yes"}
# A package whose script does not ignore a failed start, like those that dh_installinit writes.
PACKAGE = """mkdir -p p/DEBIAN
printf 'Package: worker\\nVersion: 1\\nArchitecture: all\\n' >p/DEBIAN/control
printf 'Maintainer: a\\nDescription: b\\n' >>p/DEBIAN/control
printf '#!/bin/sh -e\\nsystemctl restart worker@a\\n' >p/DEBIAN/postinst
chmod +x p/DEBIAN/postinst; dpkg-deb -b p worker.deb; apt install --reinstall ./worker.deb
"""
INIT_SCRIPT = """#!/bin/sh
### BEGIN INIT INFO
# Provides: old
# Default-Start: 2 3 4 5
# Default-Stop: 0 1 6
### END INIT INFO
case $1 in
start) start-stop-daemon --start --background --make-pidfile --pidfile /run/old --exec /bin/sleep infinity;;
stop) start-stop-daemon --stop --pidfile /run/old;;
esac
"""
# Holds apt between the unpacking and the configuration, until a line comes.
PAUSE = "if dpkg -s postfix | grep -q unpacked; then touch /run/unpacked; read line </run/go; fi"
MASTER = "/var/spool/postfix/pid/master.pid"
GREET = "exec 3</dev/tcp/app1/25; read -t 5 line <&3; echo $line"


def downloads():
    return [PACKAGES.split()]


def until(node, script, text, limit=60):
    wait(lambda: text in node.says(script), f"{script} says {text}", limit)


def runs(node, unit):
    return node.works(f"systemctl is-active {unit}")


def expect_off(node, unit):
    if runs(node, unit):
        raise Failure(f"{unit} runs on {node.name}")


def reloads(node):
    return int(node.sh("journalctl --sync; journalctl -b _PID=1 -o cat | grep -c '^Reloading[.]' || :"))


def start_init_script(node):
    node.write("/etc/init.d/old", INIT_SCRIPT, 0o755)
    node.sh("update-rc.d old defaults; update-rc.d old enable; systemctl daemon-reload; systemctl start old")


def install(site):
    """two nodes have postfix, and a unit of their own"""
    for name in set(site.machines) - {"node1", "node2"}:
        site[name].cut_power()
    for node in site.nodes():
        node.write("/etc/systemd/system/worker@.service", WORKER)
    each(site.nodes(), lambda node: node.sh(f"apt install {PACKAGES}"))
    each(site.nodes(), start_init_script)
    site["node1"].sh("cluster create --nodes node1,node2 --disable old demo; "
                     "cluster set -p takeover_time=3000 -p heartbeat_timeout=30000 "
                     "-p accept_unfenced_data=yes")
    for node in site.nodes():
        expect_off(node, "old")


def init_script(site):
    """a script of /etc/init.d that runs, or starts at boot, is refused with a cure that works"""
    one = site["node1"]
    for options in ("--data /srv/old --disk d1 --dry-run", ""):
        add = f"cluster service add old -t systemd:old {options}"
        each(site.nodes(), start_init_script)
        until(one, "cldevice list -v d1", "node2")
        said = one.says(add)
        if not (cure := re.search(r'run "(.*)" on each node', said)):
            raise Failure(f"no cure: {said}")
        for node in site.nodes():
            node.sh(cure[1])
            expect_off(node, "old")
        one.sh(add)
    one.sh("cluster service remove old")


def prepared(site):
    """systemd does not reload when units move to a node, neither after their creation nor after a boot"""
    one, two = site.nodes()
    one.sh("for s in a b; do cluster service add $s -t systemd:worker@$s -n node1,node2; done")
    for has_booted in (False, True):
        if has_booted:
            two.attempt("systemctl poweroff")
            two.wait_end()
            two.boot()
            wait_members(site)
            until(two, "journalctl -b | grep -c '<Boot>.*is prepared'", "2")
        before = reloads(two)
        one.sh("clrg switch -n node2 a-rg b-rg; clrg switch -n node1 a-rg b-rg")
        expect("reloads: 0", f"reloads: {reloads(two) - before}")


def spare(site):
    """the spare refuses systemctl restart, and says why; the serving node does not; apt succeeds on both"""
    one, two = site.nodes()
    if two.works("systemctl restart worker@a"):
        raise Failure("systemctl restart has succeeded on the spare")
    until(two, "systemctl status --full worker@a", "the cluster runs it on node1", 10)
    two.sh("systemctl try-restart worker@a")
    expect("0 loaded units", two.sh("systemctl --failed list-units 'worker*' 'parhelion*'"))
    two.sh(PACKAGE)
    expect_off(two, "worker@a")
    old = one.sh("systemctl show -P MainPID worker@a")
    one.sh(f"{PACKAGE}systemctl restart worker@a; test $(systemctl show -P MainPID worker@a) != {old}")
    one.sh("clrg switch -n node2 a-rg; clrg switch -n node1 a-rg")


def by_hand(site):
    """a unit may run by hand while the cluster leaves it alone, and is stopped when it would run twice"""
    one, two = site.nodes()
    for leave, resume in (("clrs disable a", "clrs enable a"),
                          ("cluster service stop a", "cluster service start a"),
                          ("clrg suspend a-rg", "clrg resume a-rg"),
                          ("clrs disable a; clrg offline a-rg; clrg unmanage a-rg",
                           "clrg online -eM -n node1 a-rg"),
                          ("cluster service remove a", "cluster service add a -t systemd:worker@a")):
        one.sh(leave)
        two.sh("systemctl start worker@a; sleep 3; systemctl is-active worker@a")  # longer than one look
        one.sh(resume)
        other = two if wait_online(site, "a-rg") is one else one
        wait(lambda: not runs(other, "worker@a"), f"the second instance has ended after {resume}", 20)
        one.sh("clrg switch -n node1 a-rg")
    expect("stopping it", two.sh("journalctl -u worker@a"))


def forced(site):
    """cluster check finds a unit that was forced to start on the spare"""
    one, two = site.nodes()
    two.sh("systemctl start --job-mode=ignore-dependencies worker@b")
    expect("b runs on node1, but is active on this node", one.says("cluster check"))
    two.sh("systemctl stop worker@b")
    one.sh("cluster service remove a; cluster service remove b")
    two.sh("test -z \"$(find /run/systemd/system -name '*parhelion*')\"")


def writers(site):
    """a unit is bound by the directory in which it has written, also from a sandbox"""
    one = site["node1"]
    for name, more in WRITERS.items():
        for node in site.nodes():
            node.write(f"/etc/systemd/system/{name}.service", WRITER.format(name=name, more=more))
            node.sh(f"mkdir -p /srv/{name}")
        one.sh(f"cluster service add {name} -t systemd:{name} -p Thorough_probe_interval=2")
    for name in WRITERS:
        until(one, f"cluster service status {name}", f"bound to its data in /srv/{name}", 40)
    one.sh("".join(f"cluster service remove {name}; " for name in WRITERS))


def parts(site):
    """a wrapper of two units gets a caution that names them; a move waits until both have stopped"""
    one, two = site.nodes()
    for node in site.nodes():
        node.write("/etc/systemd/system/whole.service", WHOLE)
        node.write("/etc/systemd/system/part@.service", PART)
    said = one.sh("cluster service add whole -t systemd:whole -n node1,node2")
    expect("only groups other units\npart@1.service\npart@2.service", said)
    one.sh("clrg switch -n node2 whole-rg")
    expect("inactive inactive", " ".join(one.says("systemctl is-active part@1 part@2").split()))
    two.sh("systemctl is-active part@1; systemctl is-active part@2; cluster service remove whole")


def successor(site):
    """a daemon that systemd does not know may replace itself; the death of its successor is a failure"""
    one = site["node1"]
    for node in site.nodes():
        node.write("/opt/daemon", DAEMON, 0o755)
        node.write("/etc/systemd/system/daemon.service", FORKING)
    one.sh("cluster service add daemon -t systemd:daemon -n node1,node2")
    look = "systemctl show -P InvocationID daemon"
    before = one.sh(look)
    one.sh("sleep 5; kill -HUP $(cat /run/daemon); sleep 9")  # it takes two looks to trust a daemon
    expect(before, one.sh(look))
    one.sh("kill -KILL $(cat /run/daemon)")
    wait(lambda: one.says(look) not in (before, "\n"), "the unit was restarted", 15)
    one.sh("cluster service remove daemon")


def real_unit(site):
    """postfix@- is refused while its wrapper starts at boot, with a cure that works"""
    one = site["node1"]
    add = "cluster service add mail -t systemd:postfix@- -n node1,node2 --address app1 --port 25"
    cure = "systemctl disable --now postfix.service"
    expect(cure, one.says(add))
    each(site.nodes(), lambda node: node.sh(cure))
    one.sh(add)
    expect("220 ", one.sh(GREET))
    one.sh("cluster service remove mail")


def wrapper(site):
    """systemd:postfix stands for the real unit: it can park, reloads, moves, and is refused on the spare"""
    one, two = site.nodes()
    said = one.sh("cluster service add mail -t systemd:postfix -n node1,node2 --address app1 --port 25")
    if "cannot be frozen" in said + one.says("cluster status"):
        raise Failure(f"the node cannot park: {said}")
    expect("parhelion_postfix", one.sh(f"systemctl reload postfix; cat /proc/$(($(cat {MASTER})))/cgroup"))
    one.sh("clrg switch -n node2 mail-rg; test -z $(pgrep -x master)")
    expect_off(one, "postfix")
    one.sh("clrg switch -n node1 mail-rg")
    if two.works("systemctl restart postfix"):
        raise Failure("systemctl restart has succeeded on the spare")
    expect_off(two, "postfix@-")


def killed(site):
    """a killed postfix is back within seconds, although its wrapper stays active"""
    one = site["node1"]
    until(one, "clrs status mail", "Service is online.")
    one.sh(f"kill -KILL $(cat {MASTER})")
    began = time.monotonic()
    until(one, GREET, "220 ", 20)
    return f"down for {time.monotonic() - began:.1f} s"


def killed_in_session(site):
    """a killed postfix is also back while the process of a client keeps the unit active"""
    one, two = site.nodes()
    until(one, "clrs status mail", "Service is online.")
    two.sh("systemd-run -u session bash -c 'exec 3</dev/tcp/app1/25; exec cat <&3'; sleep 4")  # two looks
    until(two, "journalctl -u session", "220 ")
    old = one.sh(f"cat {MASTER}; kill -KILL $(cat {MASTER})")
    began = time.monotonic()
    wait(lambda: one.says(f"cat {MASTER}") != old and "220 " in one.says(GREET), "postfix answers", 20)
    expect("its daemon has ended", one.sh("journalctl -b -p err"))
    expect("postfix@-.service", one.sh("cluster service log mail"))
    return f"down for {time.monotonic() - began:.1f} s"


def begin_upgrade(node):
    node.write("/root/pause", PAUSE)
    node.sh("rm -f /run/go /run/unpacked; mkfifo /run/go; "
            "systemd-run -u upgrade -r -p Type=oneshot --no-block -E DEBIAN_FRONTEND=noninteractive "
            "apt-get install --reinstall -o 'DPkg::Options::=--post-invoke=sh /root/pause' postfix")
    wait(lambda: node.works("test -e /run/unpacked"), "postfix is unpacked")


def end_upgrade(node):
    node.sh("echo >/run/go")
    until(node, "systemctl show -P SubState upgrade", "exited")
    node.sh("systemctl stop upgrade")


def upgrade(site):
    """postfix is not started before apt has configured it; it moves if that exceeds Outage_limit"""
    one, two = site.nodes()
    restarts = "scha_resource_get -O NUM_RESOURCE_RESTARTS -R mail"
    one.sh("clrg switch -n node1 mail-rg; clrs set -p Outage_limit=0 mail")
    before = one.sh(restarts)
    two.sh("apt install --reinstall postfix")
    expect_off(two, "postfix@-")
    begin_upgrade(one)
    until(one, "clrs status mail", "packages are being installed", 20)
    expect_off(one, "postfix@-")
    end_upgrade(one)
    until(one, GREET, "220 ", 30)
    one.sh(f"systemctl is-active postfix postfix@-; test $({restarts}) = {before}")
    one.sh("clrs set -p Outage_limit=15 mail")
    begin_upgrade(one)
    wait(lambda: runs(two, "postfix@-"), "postfix has moved", 60)
    end_upgrade(one)
    expect_off(one, "postfix@-")


STEPS = [install, init_script, prepared, spare, by_hand, forced, writers, parts, successor, real_unit,
         wrapper, killed, killed_in_session, upgrade]
