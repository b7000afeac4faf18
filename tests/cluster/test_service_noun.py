"""A service is changed with the noun that made it: list, status, set, restart, move.  Also containers."""
import json
import shlex
import shutil

import pytest
from service_tools import PODMAN, attempt, each, refused, sh, until

pytestmark = pytest.mark.long

WEB = "python3 -m http.server"
ADD = f"cluster service add web --address app1 --port 8000 --run '{WEB} 8000' -n node1,node2,node3"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3)


@pytest.fixture(autouse=True)
def no_service_left(cluster):
    yield
    for name in ("more", "web"):
        attempt(cluster, f"cluster service remove {name}")
    assert sh(cluster, "clrg list") == ""


def service(cluster, name="web"):
    return json.loads(sh(cluster, f"cluster service status --json {name}"))[0]


def process(cluster, port=8000):
    return sh(cluster, f"pgrep -f '^{WEB} {port}'")


def test_list_status_move_restart(cluster):
    assert "no service yet" in sh(cluster, "cluster service list")
    sh(cluster, ADD)
    assert ["web", "online", "node1", "app1", "8000/tcp"] in [
        line.split() for line in sh(cluster, "cluster service list").splitlines()
    ]
    before = process(cluster)
    sh(cluster, "cluster service restart web")
    assert process(cluster) != before
    sh(cluster, "clnode standby node2; cluster service move web; clnode unstandby node2")
    assert "web: online on node3" in sh(cluster, "cluster service status")
    sh(cluster, "cluster service move -n node2 web")
    assert service(cluster)["nodes"] == ["node2"]
    sh(cluster, "clrg offline web-rg")
    assert "it runs on no node" in refused(cluster, "cluster service restart web")
    assert "--address, --port, --run, -c" in refused(cluster, "cluster service set web")
    for verb in ("move", "restart", "status", "set --port 1"):
        assert "there is no service web-ip" in refused(cluster, f"cluster service {verb} web-ip")


def test_set_restarts_only_if_it_must(cluster):
    sh(cluster, ADD)
    before = process(cluster)
    sh(cluster, "cluster service set web --probe 'touch /run/probed' -p Thorough_probe_interval=1")
    until(cluster, "ls /run", "probed")
    assert "45" in sh(cluster, "clrs show -p Outage_limit web")
    sh(cluster, "cluster service set web --port 8000,8001/udp --probe '' --reload HUP -n node1,node3")
    assert "already" in sh(cluster, f"cluster service set web --run '{WEB} 8000'")
    assert "restart web-rg" in sh(cluster, "cluster service set web --dir /etc --dry-run")
    assert "has no user nobody-here" in refused(cluster, "cluster service set web --user nobody-here")
    assert process(cluster) == before
    now = service(cluster)
    assert (now["ports"], now["probe"], now["nodelist"]) == ("8000/tcp,8001/udp", "", "node1,node3")
    sh(cluster, f"cluster service set web --run '{WEB} 8002' --port 8002 --dir /etc")
    assert "passwd" in sh(cluster, "curl -s http://app1:8002/")
    sh(cluster, "cluster service set web --address app2 -p Stop_signal=2")
    assert "passwd" in sh(cluster, "curl -s http://app2:8002/")
    before = process(cluster, 8002)
    for mistake, told in (
        ("--address no-such-host", "no-such-host"),
        ("--address no-such-host --dry-run", "no-such-host"),
        ("--port 8002,8443", "does not listen on port 8443"),
        ("--probe http://localhost:8002/helth", "with an error"),
    ):
        assert told in refused(cluster, f"cluster service set web {mistake}", "node2")
    assert process(cluster, 8002) == before
    assert "passwd" in sh(cluster, "curl -s http://app2:8002/")


def test_a_new_port_that_needs_a_restart(cluster):
    each(cluster, "echo PORT=8000 >/etc/web.env")
    sh(cluster, ADD.replace(f"{WEB} 8000", f"{WEB} $PORT") + " --env-file /etc/web.env")
    each(cluster, "echo PORT=8001 >/etc/web.env")
    assert "add --restart" in refused(cluster, "cluster service set web --port 8001")
    sh(cluster, "cluster service set web --port 8001 --restart; curl -sf http://app1:8001/")
    assert service(cluster)["nodes"] == ["node1"]


def test_set_mends_a_start_that_hangs_or_has_failed(cluster):
    assert attempt(cluster, f"{ADD.replace('--port 8000', '--port 8009')} --deadline 5")[0]
    assert attempt(cluster, "timeout 30 cluster service move web --deadline 2")[0] not in (0, 124)
    sh(cluster, "cluster service set web --port 8000 --deadline 30; curl -sf http://app1:8000/")
    assert attempt(cluster, "cluster service set web --run 'exit 1' --keep")[0]
    until(cluster, "clrg status web-rg | grep -ci online", "0")
    sh(cluster, f"cluster service set web --run '{WEB} 8000'; curl -sf http://app1:8000/")


def test_set_adds_an_address_a_health_port_and_data(cluster):
    cluster.lab.disk_add("one", "32M", kind="scsi")
    until(cluster, "cldevice list -v d1 | grep -c node | sed s/3/ready/", "ready")
    each(cluster, "mkdir -p /srv/site; hostname >/srv/site/index.html")
    sh(cluster, f"cluster service add web --run '{WEB} 8000' --dir /srv/site --port 8000 -n node1,node2")
    before = process(cluster)
    sh(cluster, "cluster service set web --address app1 --port 8000 --health-port 8008")
    assert sh(cluster, "curl -s http://app1:8000/") == "node1\n" and process(cluster) == before
    data = "cluster service set web --data /srv/site --disk d1 -n node1,node3"
    assert "run the command there" in refused(cluster, data, "node2")
    sh(cluster, f"{data}; cluster service move web")
    assert sh(cluster, "curl -s http://app1:8000/") == "node1\n" and service(cluster)["nodes"] == ["node3"]
    until(cluster, "curl -sw '%{http_code}' http://node3:8008/", "200")
    sh(cluster, "cluster service remove web; cldevicegroup delete web-data")


def test_a_service_joins_another(cluster):
    sh(cluster, ADD)
    before = process(cluster)
    add = f"cluster service add more --with web --port 8001 --run '{WEB} 8001'"
    assert "leave out --address" in refused(cluster, f"{add} --address app2")
    typo = "--port 8001 --run 'python3 /opt/tpyo.py' --probe http://localhost:8001/"
    code, said = attempt(cluster, f"cluster service add more --with web {typo}")
    assert code and "No such file" in said and "removed again" in said, said
    assert "SOFT" in sh(cluster, f"{add} >/dev/null; clrs show -p Failover_mode more")
    sh(cluster, "cluster service restart more; curl -sf http://app1:8001/")
    assert process(cluster) == before
    sh(cluster, "clrs set -p Resource_dependencies+=more web; cluster service restart more")
    assert process(cluster) != before
    sh(cluster, "cluster service move more; curl -sf http://app1:8000/ http://app1:8001/")
    assert service(cluster)["nodes"] == service(cluster, "more")["nodes"] == ["node2"]
    assert "cluster service remove more" in refused(cluster, "cluster service remove web")
    sh(cluster, "cluster service remove more; curl -sf http://app1:8000/; ! curl -s http://app1:8001/")


def test_a_description_neither_makes_nor_unmakes_a_service(cluster):
    def names():
        return [each_one["name"] for each_one in json.loads(sh(cluster, "cluster service list --json"))]

    sh(cluster, f"""{ADD}; cluster service add more --with web --run 'sleep 9999'
        clrs create -g web-rg -t SUNW.gds -p Network_aware=FALSE -p Start_command='sleep 9998' plain
        cluster export --text | grep -v '[.]service' >/root/old
        clrs set -p R_description=Shop more; clrs set -p R_description=service-with:web plain""")
    assert names() == ["more", "web"]
    assert "cluster service remove more" in refused(cluster, "cluster service remove web")
    sh(cluster, "cluster export --text >/root/text; cluster export >/root/xml")
    for command in ("apply /root/text", "restore /root/xml", "apply /root/old"):
        sh(cluster, f"clrg delete -F web-rg; cluster {command}")
        cluster.wait_online("web-rg")
        assert names() == ["more", "web"], command
    before = sh(cluster, "cluster export --text")
    assert "rs.web-ip.service_part = address" in before
    sh(cluster, "cluster export --text | grep -v '[.]service' | cluster apply -")
    assert sh(cluster, "cluster export --text") == before


def test_a_file_names_the_parts_of_a_service(cluster):
    sh(cluster, f"""{ADD}; cluster export --text | sed 's/web-rg/shop/; s/web-ip/door/' >/root/text
        cluster service remove web""")
    assert "must have that name" in refused(
        cluster, "sed '/rs.web.service =/s/web$/other/' /root/text | cluster apply -")
    sh(cluster, "cluster apply /root/text")
    cluster.wait_online("shop")
    assert (service(cluster)["group"], service(cluster)["address"]) == ("shop", "app1")


def test_the_short_export_brings_a_service_back(cluster):
    sh(cluster, f"{ADD}; cluster export --short /root/short; cluster export --text /root/long")
    short, whole = (len(sh(cluster, f"cat /root/{name}").splitlines()) for name in ("short", "long"))
    assert short * 3 < whole
    sh(cluster, "cluster apply /root/short; cluster export --text | cmp - /root/long")
    sh(cluster, "cluster service remove web; clrt unregister SUNW.gds")
    sh(cluster, r"sed -i '/Nodelist/s/,/, /g; /Start_command/s/= /=\xc2\xa0/' /root/short")
    sh(cluster, "cluster apply /root/short")
    cluster.wait_online("web-rg")
    assert (service(cluster)["run"], service(cluster)["nodelist"]) == (f"{WEB} 8000", "node1,node2,node3")


RECIPES = [
    f"web --run '{WEB} 8000' --address app1 --port 8000 --probe http://app1:8000/ -n node2,node1",
    f"web --run '{WEB} 8000' --port 8000 --health-port 8008 --user nobody --dir /tmp --files /etc/hosts",
    f"web --run '{WEB} 8000' --address app1 --port 8000 --scalable",
    "web --run 'sleep 9999' -p Outage_limit=0 -p Retry_count=7\n"
    "more --with web --run 'sleep 9998' --needs web",
]


@pytest.mark.parametrize("recipe", RECIPES, ids=["address", "health", "scalable", "joined"])
def test_the_short_export_names_the_commands_that_give_the_same_groups(cluster, recipe):
    def export():
        lines = sh(cluster, "cluster export --short").splitlines()
        return ([line.removeprefix("# the same as: ") for line in lines if "the same as" in line],
                [line.partition(" generation")[0] for line in lines])

    sh(cluster, "; ".join(f"cluster service add {line}" for line in recipe.splitlines()))
    commands, before = export()
    assert [shlex.split(line)[3] for line in commands] == [line.split()[0] for line in recipe.splitlines()]
    attempt(cluster, "cluster service remove more")
    sh(cluster, "; ".join(["cluster service remove web", *commands]))
    assert export() == (commands, before)
    sh(cluster, "clrg set -p Failback=TRUE web-rg")
    assert export()[0] == []


def test_a_container(cluster):
    assert shutil.which("podman"), "install packaging/long-packages"
    add = "cluster service add web --address app1 --port 8000 -n node1,node2,node3 --container"
    run = f"--ulimit=host -v /usr:/usr:ro localhost/site {WEB} 8000"
    each(cluster, PODMAN)
    assert "leave out -p" in refused(cluster, f"{add} 'podman run -p 80:8000 {run}'")
    assert "has no image localhost/none" in refused(cluster, f"{add} 'podman run localhost/none' >/dev/null")
    sh(cluster, f"{add} 'podman run -d --name x {run}'; curl -sf http://app1:8000/")
    assert "/pmf-" in sh(cluster, f"cat /proc/{process(cluster).strip()}/cgroup")  # so it parks
    sh(cluster, "cluster service move -n node2 --deadline 30 web; curl -sf http://app1:8000/")
    assert sh(cluster, "podman ps -aq") == ""
    sh(cluster, "podman rmi localhost/site", "node3")
    assert "has no image" in attempt(cluster, "cluster check")[1]
    assert attempt(cluster, "cluster service move -n node3 web")[0]
    cluster.boot_again("node2")
    cluster.wait_online("web-rg", on="node1")
    cluster.wait_members()
    sh(cluster, "cluster service move -n node2 web; curl -sf http://app1:8000/")  # its name was still taken
    sh(cluster, "cluster service set -n node2,node1 web; cluster service set --hot-standby web")
    until(cluster, "cluster service status web", "Hot standby       node1")
    standby = process(cluster)
    sh(cluster, "cluster service move web; curl -sf http://app1:8000/")
    assert process(cluster) == standby


def test_a_service_that_others_need_is_not_stopped(cluster):
    sh(cluster, f"{ADD}; cluster service add more --run 'sleep 1000' --needs web")
    for option in ("--dry-run", ""):
        code, said = attempt(cluster, f"cluster service stop {option} web")
        assert code == 37 and "it is needed by more; first run: cluster service stop more" in said, said
    sh(cluster, "cluster service stop more; cluster service stop web")
