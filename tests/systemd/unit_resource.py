"""A unit of systemd runs as a resource.  The steps build on each other."""
from machines import Failure, wait
from manual import expect, wait_members

# Files in /run make it fail.
UNIT = """[Service]
ExecStartPre=sh -c 'if [ -e /run/broken ]; then echo the licence has expired; exit 1; fi'
ExecStart=sh -c '[ ! -e /run/deaf ] || trap "" TERM; echo ready for work; exec sleep infinity'
Restart=always
[Install]
WantedBy=multi-user.target
"""
CREATE = "clrs create -g app-rg -t systemd.app@a -p Retry_count=1 -p Stop_timeout=8 app"
RESTARTS = "scha_resource_get -O NUM_RESOURCE_RESTARTS -R app"


def pid(node):
    return int(node.says("systemctl show -P MainPID app@a"))


def runs(node, but=0):
    return pid(node) not in (0, but) and "Service is online" in node.says(f"clrs status -n {node.name} app")


def kill(node):
    old = pid(node)
    node.sh("systemctl kill -s KILL app@a")
    return old


def refusals(site):
    """a unit is refused as a resource if it is missing, enabled, or needed by the boot"""
    one, two, _ = site.nodes()
    for node in site.nodes():
        node.write("/etc/systemd/system/app@.service", UNIT)
    one.sh("clrt register systemd:app@a systemd:none systemd:systemd-sysctl; clrg create app-rg")
    expect("there is no unit none.service", one.says("clrs create -g app-rg -t systemd.none x"))
    expect("sysinit.target starts", one.says("clrs create -g app-rg -t systemd.systemd-sysctl x"))
    two.sh("systemctl enable app@a")
    expect("systemctl disable --now app@a.service", one.says(CREATE))
    two.sh("systemctl disable app@a")


def failures(site):
    """a unit is restarted by the cluster, fails over, is killed at its stop, and shows why it failed"""
    one, two, three = site.nodes()
    one.sh(f"{CREATE}; clrg online -M -n node1 app-rg")
    wait(lambda: runs(one), "the unit runs")
    one.sh("systemctl restart app@a; systemctl daemon-reexec")
    wait(lambda: runs(one), "the unit runs after systemctl restart")
    one.sh(f"test $({RESTARTS}) = 0")
    old = kill(one)
    wait(lambda: runs(one, but=old), "the unit runs again")
    one.sh(f"test $({RESTARTS}) = 1")
    expect("is failed (signal); it logged: ready for work", one.sh("journalctl -b -p err"))
    for node in (two, three):
        node.sh("touch /run/deaf")
    kill(one)
    wait(lambda: (runs(two) or runs(three)) and not pid(one), "the unit has failed over")
    one.sh("clrg offline app-rg")
    if pid(two) or pid(three) or "Online" in one.sh("clrg status app-rg"):
        raise Failure("Stop has not killed a unit that ignores SIGTERM")
    two.sh("rm /run/deaf")
    three.sh("rm /run/deaf; touch /run/broken")
    expect("the licence has expired", one.says("clrg online -n node3 app-rg"))
    three.sh("rm /run/broken")
    wait(lambda: runs(one) or runs(two), "the unit runs elsewhere")
    one.sh("clrg switch -n node3 app-rg")
    wait(lambda: runs(three) and not pid(one) and not pid(two), "the unit was switched")


def power(site):
    """poweroff leaves in order; after a power cut the unit fails over"""
    one, two, three = site.nodes()
    three.attempt("systemctl poweroff")
    three.wait_end()
    wait_members(site)
    expect("node3\nleft", one.sh("cluster timeline --since 30"))
    three.boot()
    wait_members(site)
    log = three.sh("journalctl -b -1 -n 300")
    if "unit_stop" not in log or "killing its processes" in log.split("asked to stop")[-1]:
        raise Failure(f"the cluster has not stopped the unit in order:\n{log}")
    one.sh("clrg switch -n node2 app-rg")
    wait(lambda: runs(two), "the unit runs on node2")
    two.cut_power()
    wait(lambda: runs(one) or runs(three), "the unit has failed over")
    one.sh("clrg delete -F app-rg")
    for node in (one, three):
        wait(lambda: node.says("systemctl show -P Restart app@a") == "always\n", "the unit is as before")
    two.boot()
