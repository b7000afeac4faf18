"""A change of a service proves itself, and the cluster finishes or undoes it without the terminal."""
import json
import time

import pytest
from drain_tools import fails_no_request, nginx
from service_tools import attempt, each, sh, until

pytestmark = pytest.mark.long

# The file of its argument says how it behaves.  It reads that again on SIGHUP.
APP = """#!/usr/bin/python3 -Su
import os, signal, socket, sys, threading, time
def load(*_):
    global version, fault
    version, fault = (open(sys.argv[1]).read().split() + [""])[:2]
    print(version, "loads with", fault or "no fault")
    if fault == "exits":
        os._exit(1)
    if fault == "crashes":
        threading.Timer(2, os.abort).start()
load()
signal.signal(signal.SIGHUP, load)
while fault == "deaf":
    time.sleep(1)
server = socket.create_server(("", int(os.environ.get("PORT", 8000))))
began = time.monotonic()
while True:
    with server.accept()[0] as client:
        is_ill = time.monotonic() > began + 2
        while is_ill and fault == "hangs":
            time.sleep(1)
        try:
            client.recv(999)
            code = 500 if is_ill and fault == "errs" else 200
            client.sendall(f"HTTP/1.0 {code} X\\r\\n\\r\\n{version}\\n".encode())
        except OSError:
            pass
"""
ADD = ("cluster service add web --address app1 --port 8000 --run '/opt/app /etc/app/conf' --reload HUP "
       "--probe http://localhost:8000/ --files /etc/app -n node1,node2,node3 -p Outage_limit=15")
SETTINGS = "clrs show -v web | grep -v '^ *$'"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    made = make_cluster(nodes=3)
    each(made, "cat >/opt/app; chmod 755 /opt/app", input=APP)
    each(made, "mkdir /opt/v2; for fault in well exits crashes deaf hangs errs; "
               "do echo v2 $fault >/opt/v2/$fault; done; echo PORT=8001 >/opt/v2/env")
    return made


@pytest.fixture
def web(cluster):
    each(cluster, "rm -rf /etc/app /var/cluster/files/web-rg /var/cluster/logs/DS/web-rg; "
                  "mkdir /etc/app; echo v1 >/etc/app/conf")
    yield
    for name in ("more", "web"):
        attempt(cluster, f"cluster operation wait {name} || :; cluster service remove {name}")
    assert sh(cluster, "clrg list") == ""


def version(cluster, host="app1"):
    return sh(cluster, f"curl -sm 10 http://{host}:8000/", "node2").strip()


def deploy(fault):
    return f"cluster service set web --run '/opt/app /opt/v2/{fault}'"


def sync(fault):
    return f"echo v2 {fault} >/etc/app/conf; cluster service sync --reload web"


BROKEN = {
    "exits": (deploy("exits"), "v2 loads with exits"),
    "crashes after 2 s": (deploy("crashes"), "v2 loads with crashes"),
    "never listens": (deploy("deaf"), "has not started within 15 s"),
    "hangs": (deploy("hangs"), "v2 loads with hangs"),
    "answers with errors": (deploy("errs"), "500"),
    "lacks its file": (deploy("typo"), "No such file"),
    "listens elsewhere": ("cluster service set web --env-file /opt/v2/env", "has not started within 15 s"),
    "may not read its file": (
        "chmod 600 /etc/app/conf; cluster service set web --user nobody -p Stop_signal=2",
        "Permission denied",
    ),
    "exits at the reload": (sync("exits"), "v2 loads with exits"),
    "errs after the reload": (sync("errs"), "500"),
}


def test_ten_broken_deployments_leave_the_old_version(cluster, web):
    sh(cluster, f"{ADD}; cluster service add more --with web --run 'sleep 9999'")
    settings, neighbour = sh(cluster, SETTINGS), sh(cluster, "pgrep -xf 'sleep 9999'")
    for name, (command, words) in BROKEN.items():
        began = time.monotonic()
        code, said = attempt(cluster, command)
        print(f"{name}: back after {time.monotonic() - began:.1f} s\n{said}")
        assert code and words in said and "again, and serves" in said, (name, said)
        assert (version(cluster), sh(cluster, SETTINGS)) == ("v1", settings), name
        assert {sh(cluster, "cat /etc/app/conf", node) for node in cluster.nodes()} == {"v1\n"}
        assert sh(cluster, "pgrep -xf 'sleep 9999'") == neighbour, name
        sh(cluster, "chmod 644 /etc/app/conf")


@pytest.mark.quick
def test_a_bad_version_is_taken_back(cluster, web):
    sh(cluster, f"{ADD}; cluster export --short >/tmp/before")
    code, said = attempt(cluster, deploy("crashes"))
    assert code and "v2 loads with crashes" in said and version(cluster) == "v1", said
    assert "Nothing to change" in sh(cluster, "cluster apply --exact --dry-run /tmp/before")


def test_a_good_version_stays_and_is_one_change_of_the_history(cluster, web):
    sh(cluster, ADD)
    assert "not both" in attempt(cluster, f"{deploy('well')} --keep --go-back")[1]
    sh(cluster, deploy("well"))
    assert version(cluster) == "v2" and "SOFT" in sh(cluster, "clrs show -p Failover_mode web")
    commits = json.loads(sh(cluster, "cluster history --json -n 3"))["entries"]
    assert len({(commit["run"], commit["cmd"]) for commit in commits}) == 1 and len(commits) == 3
    sh(cluster, f"{deploy('errs')} --keep")
    assert "/opt/v2/errs" in sh(cluster, SETTINGS)


def test_data_are_not_given_to_an_older_program_unasked(cluster, web):
    cluster.lab.disk_add("one", "32M", kind="scsi")
    until(cluster, "cldevice list -v d1 | grep -c node | sed s/3/ready/", "ready")
    each(cluster, "mkdir -p /srv/data")
    sh(cluster, f"{ADD} --data /srv/data --disk d1")
    assert attempt(cluster, f"{deploy('crashes')} --go-back")[0] and version(cluster) == "v1"
    code, said = attempt(cluster, deploy("crashes"))
    assert code and "may have converted its data" in said, said
    assert "/opt/v2/crashes" in sh(cluster, SETTINGS)
    assert "SOFT" in sh(cluster, "clrs show -p Failover_mode web")
    sh(cluster, f"{deploy('well')}; cluster service remove web; cldevicegroup delete web-data")


def test_only_one_instance_gets_a_bad_version(cluster, web):
    sh(cluster, f"{ADD} --scalable")
    code, said = attempt(cluster, deploy("crashes"))
    assert code and "again, and serves" in said, said
    assert sh(cluster, "cluster service log -l 200 web").count("v2 loads") == 1
    sh(cluster, deploy("well"))
    assert {version(cluster, node) for node in cluster.nodes()} == {"v2"}


@pytest.mark.parametrize("mishap", ["the command is killed", "the node crashes", "cancel"])
def test_the_cluster_goes_back_without_the_terminal(cluster, web, mishap):
    sh(cluster, ADD)
    settings = sh(cluster, SETTINGS)
    sh(cluster, f"{deploy('well' if mishap == 'cancel' else 'errs')} >/dev/null 2>&1 &")
    until(cluster, "curl -sm 1 http://app1:8000/", "v2")
    if mishap == "the node crashes":
        cluster.boot_again("node1")
        cluster.wait_members()
    elif mishap == "cancel":
        sh(cluster, "cluster operation cancel web")
    else:
        sh(cluster, "pkill -9 -f '^cluster service set'")
    assert attempt(cluster, "cluster operation wait web", "node2")[0]
    (last,) = [one for one in json.loads(sh(cluster, "cluster operation list --json"))["operations"]
               if one["database"] == "service:web"]
    assert (last["state"], version(cluster), sh(cluster, SETTINGS)) == ("undone", "v1", settings)


@pytest.mark.parametrize("shared", [False, True])
def test_a_start_that_hangs_does_not_block_its_cure(cluster, web, shared):
    def hang(options=""):
        each(cluster, "truncate -cs 0 /var/cluster/logs/DS/web-rg/web/output.txt")
        sh(cluster, f"{deploy('deaf')} {options} >/dev/null 2>&1 &")
        until(cluster, "cluster service log web", "v2 loads with deaf")

    sh(cluster, ADD.replace("=15", "=120"))
    if shared:
        sh(cluster, "cluster service add more --with web --run 'sleep 9999'")
    for options in ("", "--keep"):
        hang(options)
        sh(cluster, "timeout 20 cluster operation cancel web")
        until(cluster, "curl -sm 1 http://app1:8000/", "v1", timeout=10)
    hang()
    sh(cluster, "cluster operation cancel --force web; ! timeout 20 cluster operation wait web")
    assert "SOFT" in sh(cluster, "clrs show -p Failover_mode web") and "/deaf" in sh(cluster, SETTINGS)
    sh(cluster, f"timeout 30 {deploy('well')}")
    assert version(cluster) == "v2"


def test_the_status_says_how_to_end_the_hung_start_of_a_service_that_joins(cluster, web):
    sh(cluster, ADD)
    sh(cluster, "cluster service add more --with web --port 8001 --run 'sleep 9999' >/dev/null 2>&1 &")
    until(cluster, "cluster status --short", "cluster operation cancel more", timeout=20)
    sh(cluster, "timeout 20 cluster operation cancel more; timeout 20 cluster service move web")
    assert version(cluster) == "v1" and "more" not in sh(cluster, "clrs list")


def test_a_restart_in_a_shared_group_fails_no_request(cluster, web):
    sh(cluster, f"cluster service add web --address app1 --port 80 --run '{nginx(cluster, 'front', 80)}'")
    slow = f"sleep 1; {nginx(cluster, 'back', 81)}"
    sh(cluster, f"cluster service add more --with web --port 81 --run '{slow}'")
    front, back = (sh(cluster, f"cat /run/{name}.pid") for name in ("front", "back"))
    fails_no_request(cluster, ["cluster service restart more"] * 3, port=81)
    assert sh(cluster, "cat /run/front.pid") == front and sh(cluster, "cat /run/back.pid") != back


def test_stop_and_start(cluster, web):
    sh(cluster, f"{ADD}; cluster service add more --with web --run 'sleep 9999'")
    sh(cluster, "cluster service stop web; cluster service stop web; ! curl -s http://app1:8000/")
    sh(cluster, "pgrep -xf 'sleep 9999'; cluster service start web; cluster service start web")
    assert version(cluster) == "v1"
    sh(cluster, "cluster service stop web; cluster service stop more; clrg offline web-rg")
    sh(cluster, "cluster service start web")
    assert version(cluster) == "v1" and "more: offline" in sh(cluster, "cluster service status more")
