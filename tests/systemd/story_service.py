"""A small program with a data directory becomes highly available, by a command and as a unit."""
from machines import Failure, each, wait
from manual import expect, sections, type_blocks, wait_members, wait_online

PAGE = "docs/services.md"
PACKAGES = "./parhelion_*.deb ./parhelion-agents_*.deb python3-minimal libpython3-stdlib"
DROP_IN = "/run/systemd/system/counter.service.d/test.conf"
SLOW_UNIT = """[Service]
StateDirectory=slow
ExecStart=sh -c 'sleep 3; exec python3 -m http.server 8001'
"""
WEB_UNIT = """[Service]
ExecStart=python3 -m http.server -d /srv -b 10.88.0.20%i 80
"""


def downloads():
    return [PACKAGES.split()]


def type_sections(site, *headings):
    """The machines have their disk from the start."""
    for heading in headings:
        type_blocks(site, [block for block in sections(PAGE)[heading] if not block[1].startswith("disk ")])


def count(site):
    return int(site["client"].sh("curl -sm5 --retry 30 --retry-delay 1 --retry-all-errors "
                                 "http://10.88.0.201:8000/").split()[-1])


def until(node, script, text):
    wait(lambda: text in node.says(script), f"{script} says {text}")


def program(site):
    """a program with a user, variables, a probe and a data directory, in one command; reload and output"""
    each(site.nodes(), lambda node: node.sh(f"apt install {PACKAGES}"))
    site["node1"].sh("cluster create --nodes node1,node2,node3 demo; "
                     "cluster set -p takeover_time=2000 -p accept_unfenced_data=yes")
    type_sections(site, "A program with a data directory", "The same files on each node", "Change it",
                  "Output, reload, updates")
    until(site["node1"], "cluster service log counter", "node2 reloaded")
    expect("reloaded", site["node1"].sh("cluster report /root/r.tar.gz; "
                                        "tar -xOzf /root/r.tar.gz ./node2/output/counter.txt"))


def unit(site):
    """the same program as a unit finds its files again, is reloaded, and shows its journal"""
    type_sections(site, "Remove it", "A systemd unit")
    if count(site) != 44:
        raise Failure("the unit does not have the count of the program")
    holder = wait_online(site, "counter-rg")
    other = next(node for node in site.nodes() if node is not holder)
    other.sh("cluster service reload counter")
    until(other, "cluster service log counter | grep 'python3\\['", "reloaded")
    if "bound" in other.says("cluster status --short"):
        raise Failure("files on the shared disk have bound the unit")


def await_move(site, holder):
    wait(lambda: wait_online(site, "counter-rg") is not holder, "the unit has moved", 45)
    return wait_online(site, "counter-rg")


def await_restart(holder, signal):
    old = holder.sh(f"systemctl show -P MainPID counter; systemctl kill -s {signal} counter")
    wait(lambda: holder.says("systemctl show -P MainPID counter") not in (old, "0\n"), "the unit runs again")


def outage(site):
    """a unit is restarted after a crash; it moves if it hangs or its start stalls; a blind probe is told"""
    holder = wait_online(site, "counter-rg")
    await_restart(holder, "KILL")
    until(holder, "clrs status counter", "Service is online.")
    holder.sh("clrs set -p Probe_command='curl -sf http://localhost:8000/health || exit 100' counter; "
              "mv /usr/bin/curl /usr/bin/curl.away")
    until(holder, "cluster status --short", "It is not known whether counter")
    holder.sh(f"mv /usr/bin/curl.away /usr/bin/curl; printf '[Service]\\nKillSignal=SIGCHLD' >{DROP_IN}; "
              "systemctl daemon-reload; systemctl kill -s STOP counter")
    holder = await_move(site, holder)
    holder.sh(f"printf '[Service]\\nExecStartPre=sleep 999' >{DROP_IN}; "
              "systemctl daemon-reload; systemctl kill -s KILL counter")
    expect("is idle and does not answer", await_move(site, holder).sh("clrg explain counter-rg"))
    each(site.nodes(), lambda node: node.sh(f"rm -f {DROP_IN}; systemctl daemon-reload"))


def hang(site):
    """without Outage_limit, a unit that hangs is restarted; a replaced script is told"""
    holder = wait_online(site, "counter-rg")
    holder.sh("clrs set -p Outage_limit=0 -p Thorough_probe_interval=1 -p Probe_timeout=2 -p Stop_timeout=8 "
              "counter")
    await_restart(holder, "STOP")
    until(holder, "clrs status counter", "Service is online.")
    holder.sh("cp /opt/counter.py /opt/new; mv /opt/new /opt/counter.py")
    until(holder, "cluster status --short", "counter runs a program that was replaced")


def crash(site):
    """the count goes on after a power cut"""
    before, holder = count(site), wait_online(site, "counter-rg")
    holder.cut_power()
    if count(site) != before + 1:
        raise Failure("the count has not moved")
    holder.boot()
    wait_members(site)


def ports(site):
    """a unit needs no port; with one the command waits for it; its StateDirectory needs a choice"""
    one = site["node1"]
    for node in site.nodes():
        node.write("/etc/systemd/system/slow.service", SLOW_UNIT)
    add = "cluster service add slow -t systemd:slow --address app2"
    expect("in /var/lib/slow, which would not move", one.says(add))
    add += " --local /var/lib/slow"
    one.sh(f"{add}; cluster service remove slow; {add} --port 8001; curl -sf http://app2:8001/")


def pair(site):
    """two instances of a template share a node; a second resource for one unit is refused"""
    one = site["node1"]
    one.sh("cluster service remove slow; cluster service remove counter")
    for node in site.nodes():
        node.write("/etc/systemd/system/web@.service", WEB_UNIT)
    for n in (1, 2):
        one.sh(f"cluster service add web{n} -t systemd:web@{n} --address app{n} --port 80; "
               f"clrg switch -n node1 web{n}-rg")
    expect("one resource", one.says("cluster service add again -t systemd:web@1"))
    look = "curl -sfm5 http://10.88.0.202/ >/dev/null; systemctl show -p MainPID,Restart,Slice web@2"
    before = one.sh(look)
    for fault in ("systemctl kill -s KILL web@1", "clrg switch -n node2 web1-rg",
                  "clrg switch -n node1 web1-rg"):
        one.sh(fault)
        until(site["client"], "curl -sm1 http://10.88.0.201/", "Directory listing")
        expect(before, one.sh(look))
    one.sh("cluster service remove web1")
    expect(before, one.sh(look))


def standby(site):
    """a unit that binds its address gets a hot standby, which takes over from a killed instance"""
    one = site["node1"]
    one.sh("cluster service set web2 --hot-standby")
    until(one, "cluster service status web2", "node2,node3")
    look = "systemctl show -P MainPID web@2"
    before = site["node2"].sh(look)
    one.sh("systemctl kill -s KILL web@2")
    until(one, "cluster service status web2", "online on node2")
    until(site["client"], "curl -sm1 http://10.88.0.202/", "Directory listing")
    expect(before, site["node2"].sh(look))
    one.sh("cluster service restart web2; cluster service remove web2")


STEPS = [program, unit, outage, hang, crash, ports, pair, standby]
