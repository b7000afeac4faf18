"""What release 0.4.0 took as a service stays one, and from the commit on no description changes that."""
import json

SLEEP = "-t SUNW.gds -p Network_aware=FALSE -p Start_command='sleep 9997'"


def test_the_services_of_0_4_are_recognised(start):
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

    cluster.reboot_with("node2", "new")
    cluster.wait_online("web-rg")
    run("cluster service add late --with web --run 'sleep 9998'", "node2")
    assert listed("node1") == listed("node2") == wanted | {"late": ("web-rg", "app1")}
    for node in ("node1", "node3"):
        cluster.reboot_with(node, "new")
    cluster.wait_online("web-rg")
    run("cluster service remove late")
    assert ".service" not in run("cluster export --text")

    run("scversions -c")
    assert listed() == wanted
    run("clrs set -p R_description=service-with:web plain; clrs set -p R_description=Shop app")
    assert listed() == wanted
    assert "rs.app.service_part = joined" in run("cluster export --text")
    assert "cluster service remove app" in run("! cluster service remove web 2>&1")

    run("cluster service remove app; cluster service remove web; cluster service remove own")
    assert listed() == {}
    run("cluster restore /shared/export")
    assert listed() == wanted


def test_a_bad_version_is_taken_back_before_the_commit(start):
    def run(script):
        return cluster.lab.sh("node2", f"set -e; {script}", timeout=120)

    cluster = start("1a9f64a3", 3)
    cluster.lab.sh("node1", """set -e
        cluster service add web --address app1 --port 8000 --run 'python3 -m http.server 8000'
        cluster service add app --with web --run 'sleep 9999'""", timeout=120)
    cluster.reboot_with("node2", "new")
    cluster.wait_online("web-rg")
    said = run("! cluster service set web --run 'python3 -m http.servr 8000' 2>&1")
    assert "No module named" in said and "again, and serves" in said, said
    run("cluster service restart app; cluster service stop app; cluster service start app")
    assert "SOFT" in run("curl -sf http://app1:8000/ >/dev/null; clrs show -p Failover_mode web")
    assert "There is no operation" in cluster.do("node1", "cluster operation list")
