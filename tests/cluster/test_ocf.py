"""OCF agents as resource types, with an agent whose actions the test controls.  Its monitor interval is an hour."""
import json

import pytest

from conftest import SOURCE, do

AGENTS = "/usr/lib/ocf/resource.d/test"
NODES = ("node1", "node2")


def write(cluster, path, text, nodes=NODES, mode="700"):
    for node in nodes:
        cluster.lab.exec(node, "install", "-D", "-m", mode, "/dev/stdin", path, input=text)


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=2)
    for name in ("scripted", "drbd"):
        write(cluster, f"{AGENTS}/{name}", (SOURCE / "tests/cluster/agent/scripted.ocf").read_text())
    do(cluster, "clrt register ocf:test:scripted")
    return cluster


def create(cluster, name, more="", code=0, group=""):
    do(cluster, f"clrg create {group} {name}-rg")
    return do(cluster, f"clrs create -g {name}-rg -t ocf:test:scripted -p text=a,b {more} {name}", code)


def online(cluster, name, more="", group=""):
    create(cluster, name, more, group=group)
    do(cluster, f"clrg online -M {name}-rg")


def refused(cluster, line):
    done = cluster.cmd("node1", *line.split())
    assert done.returncode != 0, line
    return done.stderr


def environment(cluster, name, action, node="node1"):
    return dict(line.split("=", 1) for line in do(cluster, f"cat /run/{name}.{action}.env", node=node).splitlines())


def wait_status(cluster, name, text):
    cluster.wait_for(lambda _: text in do(cluster, f"clrs status {name}"), why=text)


def wait_online(cluster, name, node):
    cluster.wait_for(lambda status: cluster.group_state(status, f"{name}-rg", node) == "ONLINE", why=f"{name} on {node}")


def test_metadata_and_environment(cluster):
    online(cluster, "env", "-p fast=true -p ocf_type=A -p colour=blue -p Check_level=10")
    shown = " ".join(do(cluster, "clrs show -v env").split())
    for text in ("OCF.test.scripted", "Start_timeout: 120", "Stop_timeout: 90", "Thorough_probe_interval: 3600", "Probe_timeout: 45", "mode: 0644"):
        assert text in shown
    assert "Any [text], in two lines" in do(cluster, "clrs list-props -v env")
    start = environment(cluster, "env", "start")
    assert {k[11:]: v for k, v in start.items() if k.startswith("OCF_RESKEY_") and "CRM" not in k} == {
        "text": "a,b", "fast": "yes", "type": "A", "colour": "blue"}
    assert 100000 < int(start["OCF_RESKEY_CRM_meta_timeout"]) < 120000 and "OCF_RESKEY_CRM_meta_clone_max" not in start
    monitor = environment(cluster, "env", "monitor")
    assert (monitor["OCF_CHECK_LEVEL"], monitor["OCF_RESKEY_CRM_meta_interval"]) == ("10", "3600000")
    for wrong in ("port=x", "fast=x", "colour=green"):
        assert wrong.split("=")[0] in refused(cluster, f"clrs create -g env-rg -t OCF.test.scripted -p text=a -p {wrong} other")
    assert "text has no default" in refused(cluster, "clrs create -g env-rg -t OCF.test.scripted other")


@pytest.mark.long
def test_su_in_an_agent_opens_no_login_session(cluster):
    do(cluster, "mkdir -p /run/systemd/system")
    try:
        online(cluster, "su", group="-n node1")
        wait_status(cluster, "su", "Service is online")
        do(cluster, "clrg offline su-rg")
    finally:
        do(cluster, "rmdir /run/systemd/system")
    for action in ("start", "monitor", "stop"):
        assert environment(cluster, "su", action).get("XDG_SESSION_CLASS") == "none", action


def test_wrong_names_and_agents(cluster):
    write(cluster, f"{AGENTS}/garbage", "#!/bin/sh\necho '<a'\n", ["node1"])
    for name, text in (("ocf:test:none", "there is no program"), ("ocf:test", "ocf:PROVIDER:AGENT"), ("ocf:test:../x", "ocf:PROVIDER:AGENT"),
                       ("ocf:test:garbage", "does not print an XML"), ("ocf:test:scripted", "already registered"),
                       ("systemd:a/b", "systemd:UNIT"), ("systemd:getty@", "is a template")):
        assert text in refused(cluster, f"clrt register {name}")
    assert "cldg create -t drbd" in do(cluster, "clrt register ocf:test:drbd", node="node2")
    do(cluster, "clrg create wrong-rg")
    assert "cldg create -t drbd" in refused(cluster, "clrs create -g wrong-rg -t OCF.test.drbd -p text=a wrong")
    write(cluster, "/run/wrong.validate-all", "fail 6 'no such thing'", ["node2"])
    assert "no such thing (exit code 6, not configured)" in refused(cluster, "clrs create -g wrong-rg -t OCF.test.scripted -p text=a wrong")
    do(cluster, "clrs create -g wrong-rg -t OCF.test.scripted -p text=a -p Validate_all=false wrong")


def test_death_is_noticed_without_a_probe(cluster):
    online(cluster, "dies")
    wait_status(cluster, "dies", "Service is online")
    old = do(cluster, "cat /run/dies.pid")
    cluster.wait_for(lambda _: cluster.cmd("node1", "pgrep", "-P", old.strip()).stdout, why="the worker")
    worker = do(cluster, f"pgrep -P {old}")
    do(cluster, f"kill -9 {old}")
    cluster.wait_for(lambda _: cluster.cmd("node1", "cat", "/run/dies.pid").stdout not in ("", old), why="a restart")
    do(cluster, f"kill -0 {worker}", 1)


def test_secrets(cluster):
    write(cluster, "/etc/pw", "hunter2\n", mode="600")
    write(cluster, "/run/pw.monitor", '[ ! -e $my.pid ] || fail 190 "slow login with $OCF_RESKEY_password"')
    online(cluster, "pw", "-p password_file=/etc/pw")
    assert environment(cluster, "pw", "start")["OCF_RESKEY_password"] == "hunter2"
    wait_status(cluster, "pw", "Degraded - scripted monitor: slow login with (hidden)")
    other = "clrs create -g pw-rg -t OCF.test.scripted -p text=a"
    assert "password_file=FILE" in refused(cluster, f"{other} -p password=hunter2 other")
    assert "password_file=FILE" in refused(cluster, "clrs set -p password=hunter2 pw")
    assert "mode 0600" in refused(cluster, f"{other} -p password_file=/etc/passwd other")
    for line in ("cluster timeline", "cluster history", "clrs show -v", "ps axww", "pmfadm -l pw-rg,pw,0.svc"):
        assert "hunter2" not in do(cluster, line)
    assert cluster.cmd("node1", "grep", "-rl", "hunter2", "/var/cluster", "/etc/cluster", "/var/log/cluster").stdout == ""


def test_scalable_group(cluster):
    online(cluster, "many", group="-S")
    for number, node in enumerate(NODES):
        wait_online(cluster, "many", node)
        start = environment(cluster, "many", "start", node)
        assert [start[f"OCF_RESKEY_CRM_meta_{k}"] for k in ("clone", "clone_max", "on_node")] == [str(number), "2", node]


@pytest.mark.long
@pytest.mark.parametrize("name, actions, script, reason", [
    ("lacks", "start stop monitor", "fail 5 'no server here'", "no server here"),
    ("lies", "start", "exit 0", "the service does not work"),
    ("hangs", "start", "sleep 7002", "did not end"),
])
def test_failed_start_fails_over(cluster, name, actions, script, reason):
    create(cluster, name, "-p Start_timeout=8")
    for action in actions.split():
        write(cluster, f"/run/{name}.{action}", script, ["node1"])
    cluster.cmd("node1", "clrg", "online", "-M", f"{name}-rg")
    wait_online(cluster, name, "node2")
    assert reason in do(cluster, f"clrg explain {name}-rg")
    do(cluster, "pgrep -f sleep.7002$", 1)


@pytest.mark.long
def test_hard_error_fails_over_without_a_restart(cluster):
    online(cluster, "hard", "-p Thorough_probe_interval=1")
    do(cluster, "rm /run/hard.start.env")
    write(cluster, "/run/hard.monitor", "fail 5 'server was removed'", ["node1"])
    wait_online(cluster, "hard", "node2")
    do(cluster, "test ! -e /run/hard.start.env")


@pytest.mark.long
def test_failed_stop_is_not_hidden(cluster):
    online(cluster, "stuck")
    write(cluster, "/run/stuck.stop", "fail 5 'cannot unmount'", ["node1"])
    assert "ERROR_STOP_FAILED" in refused(cluster, "clrg switch -n node2 stuck-rg")
    assert "cannot unmount" in do(cluster, "clrs status stuck")
    do(cluster, "test ! -e /run/stuck.pid", node="node2")


@pytest.mark.long
def test_validate_counts_where_the_files_are(cluster):
    online(cluster, "disk")
    line = "clrs create -g disk-rg -t OCF.test.scripted -p text=a -p Resource_dependencies=disk user"
    write(cluster, "/run/user.validate-all", "fail 5 'no data'")
    assert "no data" in refused(cluster, line)
    do(cluster, "rm /run/user.validate-all")
    do(cluster, line)


@pytest.mark.long
def test_export_and_import(cluster):
    do(cluster, "clrt register systemd:getty@tty9.service")
    do(cluster, "clrt export -o /tmp/type.xml systemd.getty@tty9.service")
    do(cluster, "clrt unregister systemd:getty@tty9.service")
    do(cluster, "clrt register -i /tmp/type.xml +")
    assert "systemd.getty@tty9.service" in [t["name"] for t in json.loads(do(cluster, "clrt list --json"))]


@pytest.mark.long
def test_saved_configuration(cluster):
    create(cluster, "saved", "-p fast=true -p ocf_type=x")
    cluster.lab.sh("node1", "/usr/cluster/bin/cluster export --text >/tmp/all")
    do(cluster, "cluster apply /tmp/all")
    do(cluster, "clrs export -o /tmp/rs.xml saved")
    do(cluster, "clrs delete -F saved")
    do(cluster, "clrs create -i /tmp/rs.xml saved")
    assert "ocf_type: x" in " ".join(do(cluster, "clrs show -v saved").split())


@pytest.mark.long
def test_a_parameter_that_is_set_to_its_default_is_passed(cluster):
    def passed(action="start"):
        do(cluster, "clrs enable same")
        do(cluster, "clrs disable same")
        return {k[11:]: v for k, v in environment(cluster, "same", action).items() if k.startswith("OCF_RESKEY_") and "CRM" not in k}

    def create_from_export(edit):
        cluster.lab.sh("node1", f"/usr/cluster/bin/clrs export same | sed '{edit}' >/tmp/same.xml")
        do(cluster, "clrs delete same")
        do(cluster, "clrs create -i /tmp/same.xml same")

    online(cluster, "same", "-p port=80 -p ocf_type=")
    assert passed() == passed("validate-all") == {"text": "a,b", "port": "80"}
    do(cluster, "clrs set -p fast=false same")
    assert passed() == {"text": "a,b", "port": "80", "fast": "no"}
    do(cluster, "clrs set -p Pass_defaults-=port same")
    assert "no parameter prot" in refused(cluster, "clrs set -p Pass_defaults+=prot same")
    create_from_export("")
    assert passed() == {"text": "a,b", "fast": "no"}
    create_from_export("/name=.Pass_defaults/d")        # as release 0.1.0 has written it
    assert passed() == {"text": "a,b"}


@pytest.mark.long
def test_restart_here_if_no_other_node_can(cluster):
    online(cluster, "alone", "-p Retry_count=0", group="-n node1")
    wait_status(cluster, "alone", "Service is online")
    old = do(cluster, "cat /run/alone.pid")
    do(cluster, f"kill -9 {old}")
    cluster.wait_for(lambda _: cluster.cmd("node1", "cat", "/run/alone.pid").stdout not in ("", old), why="a restart")
