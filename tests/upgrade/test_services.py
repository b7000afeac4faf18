"""Services of earlier releases stay services, whatever their descriptions say later."""
import json
import pathlib

import pytest
from published import LAST

from polling import poll

SLEEP = "-t SUNW.gds -p Network_aware=FALSE -p Start_command='sleep 9997'"
MOODY = pathlib.Path(__file__).parent.parent / "cluster/agent/moody.py"


@pytest.mark.parametrize("way", ["stopped", "through-the-last-release"])
def test_the_services_of_0_4_are_recognised(start, way):
    def listed(node="node1"):
        return {service["name"]: (service["group"], service["address"])
                for service in json.loads(cluster.do(node, "cluster service list --json"))}

    def run(script, node="node1"):
        return cluster.lab.sh(node, f"set -e; {script}", timeout=120)

    cluster = start("1a9f64a3", 3)
    run(f"""cluster service add web --address app1 --port 8000 --run 'python3 -m http.server 8000'
        cluster service add app --with web --run 'sleep 9999'; clrs create -g web-rg {SLEEP} plain
        clrg create own-rg; clrs create -g own-rg {SLEEP} own; cluster export --text >/shared/export""")
    wanted = listed()
    assert wanted == {"web": ("web-rg", "app1"), "app": ("web-rg", "app1"), "own": ("own-rg", "")}

    if way == "stopped":
        cluster.upgrade_stopped()
    else:       # the commit of that release has left the groups as they were
        for node in cluster.nodes():
            cluster.reboot_with(node, LAST.commit)
        run("scversions -c")
        cluster.reboot_with("node2", "new")
        cluster.wait_online("web-rg")
        run("cluster service add late --with web --run 'sleep 9998'", "node2")
        assert listed("node1") == listed("node2") == wanted | {"late": ("web-rg", "app1")}
        for node in ("node1", "node3"):
            cluster.reboot_with(node, "new")
        cluster.wait_online("web-rg")
        run("cluster service remove late; scversions -c")
    cluster.wait_online("web-rg")
    assert listed() == wanted
    run("clrs set -p R_description=service-with:web plain; clrs set -p R_description=Shop app")
    assert listed() == wanted
    assert "rs.app.service_part = joined" in run("cluster export --text")
    assert "cluster service remove app" in run("! cluster service remove web 2>&1")

    run("cluster service remove app; cluster service remove web; cluster service remove own")
    assert listed() == {}
    run("cluster restore /shared/export")
    assert listed() == wanted


def test_the_services_of_0_4_get_the_judge_of_health(start):
    def starts():
        return cluster.lab.sh("node1", "cat /shared/starts-80").split()

    cluster = start("1a9f64a3", 3)
    cluster.lab.sh("node1", "cat >/shared/moody.py", input=MOODY.read_text())
    cluster.lab.sh("node1", "clrt register ocf:heartbeat:Dummy")
    cluster.lab.sh("node1", """set -e; clrg create old; clrs create -g old -t ocf:heartbeat:Dummy dummy
        cluster service add web --address app1 --port 80 --run 'python3 /shared/moody.py 80' \\
            --probe http://localhost/ -p Thorough_probe_interval=1""")
    cluster.upgrade_stopped()
    cluster.wait_online("web-rg")
    before = starts()
    cluster.lab.sh(before[-1], "echo once >/run/mood; while test -e /run/mood; do sleep 0.1; done")
    assert not poll(lambda: starts() != before, 6)
    cluster.do("node1", "clrs set -p Outage_limit=45 dummy")
    cluster.lab.sh(before[-1], "echo broken >/run/mood")
    assert poll(lambda: starts() != before, 15)


def test_a_bad_version_is_taken_back_before_the_commit(start):
    def run(script):
        return cluster.lab.sh("node2", f"set -e; {script}", timeout=120)

    cluster = start(LAST.commit, 3)
    cluster.lab.sh("node1", """set -e
        cluster service add web --address app1 --port 8000 --run 'python3 -m http.server 8000'
        cluster service add app --with web --run 'sleep 9999'""", timeout=120)
    cluster.reboot_with("node2", "new")
    cluster.wait_online("web-rg")
    said = run("! cluster service set web --run 'python3 -m http.servr 8000' 2>&1")
    assert "No module named" in said and "again, and serves" in said, said
    run("cluster service restart app; cluster service stop app; cluster service start app")
    assert "SOFT" in run("curl -sf http://app1:8000/ >/dev/null; clrs show -p Failover_mode web")
