"""The spare node has the same files: the comparison, and cluster service sync."""
import pytest
from drain_tools import nginx
from service_tools import attempt, each, refused, sh, until

pytestmark = pytest.mark.long

APP = """#!/bin/sh
trap 'echo reloaded with $(cat /etc/app/cert)' HUP
echo "starts with $(cat /etc/app/cert)"
while sleep 0.2; do :; done
"""
ADD = "cluster service add app --run /opt/run --reload HUP --env-file /etc/app.env --files /etc/app"
CHECK = "cluster check -C files"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3)


@pytest.fixture(autouse=True)
def service(cluster):
    each(
        cluster,
        "rm -rf /etc/app /var/cluster/logs/DS/app-rg /var/cluster/files/app-rg; "
        "mkdir /etc/app; echo one >/etc/app/cert; "
        "echo A=1 >/etc/app.env; hostname >/etc/app/own.conf; cat >/opt/run; chmod 755 /opt/run; "
        "touch -d 2020-01-01 /etc/app/* /etc/app /etc/app.env /opt/run",
        input=APP,
    )
    sh(cluster, f"{ADD} --exclude '/etc/app/own.*' -n node1,node2,node3")
    yield
    sh(cluster, "cluster service remove app")


def everywhere(cluster, script):
    return {sh(cluster, script, node) for node in cluster.nodes()}


def leave(cluster, node):
    cluster.lab.crash(node)
    cluster.wait_members([n for n in cluster.nodes() if n != node])


def test_files_that_the_server_refuses_are_not_spread(cluster):
    nginx(cluster, "site", 80)
    sh(cluster, "cluster service add web -t PARHELION.nginx -p Confdir_list=/etc/site "
                "--address app1 --port 80")
    sh(cluster, "echo 'typo;' >>/etc/site/nginx.conf")
    assert "would not start with" in refused(cluster, "cluster service sync --reload web >/dev/null")
    assert "typo" not in sh(cluster, "cat /etc/site/nginx.conf", "node2")
    sh(cluster, "cluster service sync --force web")
    assert "No other node can take web-rg" in attempt(cluster, "cluster status --short")[1]
    sh(cluster, "sed -i 's/typo;//' /etc/site/nginx.conf; cluster service sync --reload web")
    assert "No other node" not in attempt(cluster, "cluster status --short")[1]
    sh(cluster, "cluster service remove web")


@pytest.mark.parametrize(
    "change, path",
    [
        ("echo two >/etc/app/cert", "/etc/app"),
        ("chmod 600 /etc/app/cert", "/etc/app"),
        ("chown daemon /etc/app/cert", "/etc/app"),
        ("ln -s cert /etc/app/link", "/etc/app"),
        ("rm /etc/app/cert", "/etc/app"),
        ("echo A=2 >/etc/app.env", "/etc/app.env"),
        ("echo : >>/opt/run", "/opt/run"),
    ],
)
def test_a_difference_is_found_and_synced(cluster, change, path):
    listing = "cd /; find etc/app* opt/run -printf '%p %m %u %l\\n' | sort; cat etc/app.env opt/run"
    sh(cluster, f"{CHECK}; {change}")
    code, said = attempt(cluster, CHECK)
    assert code == 1 and path in said and "node2" in said and "node3" in said, said
    assert f"node2: {path}" in sh(cluster, "cluster service sync --dry-run app")
    assert attempt(cluster, CHECK)[0] == 1
    sh(cluster, "cluster service sync app")
    assert "app-rg" not in attempt(cluster, "cluster status --short | grep -i files")[1]
    sh(cluster, CHECK)
    assert len(everywhere(cluster, listing)) == 1
    assert len(everywhere(cluster, "cat /etc/app/own.conf")) == 3


def test_a_difference_that_lasts_is_a_problem_and_a_switch_warns(cluster):
    sh(cluster, "echo A=hunter2 >/etc/app.env")
    until(cluster, "cluster status --short", "/etc/app.env", timeout=120)
    assert "may serve other files" in sh(cluster, "cluster service move app -n node2")
    plain = sh(cluster, "sha256sum </etc/app.env")[:16]
    state = sh(cluster, "cluster status --json; cat /var/cluster/journal/* /var/log/cluster/* || :")
    assert "hunter2" not in state and plain not in state


def test_the_hook_of_a_certificate(cluster):
    sh(cluster, "echo two >/etc/app/cert", "node3")
    said = sh(cluster, "cluster service sync --reload app", "node3")
    until(cluster, "cluster service log app", "node1 reloaded with two")
    kept = next(line for line in said.splitlines() if line.startswith("node1") and "old versions" in line)
    assert sh(cluster, f"cat {kept.split()[-1]}/etc/app/cert") == "one\n"


def test_an_edit_is_not_replaced_in_silence(cluster):
    sh(cluster, "echo two >/etc/app/cert; cluster service sync app")
    sh(cluster, "echo edit >/etc/app/cert", "node2")
    said = refused(cluster, "echo three >/etc/app/cert; cluster service sync app")
    assert "node2: /etc/app/cert gets another content (it was edited there)" in said
    assert everywhere(cluster, "cat /etc/app/cert") == {"three\n", "edit\n", "two\n"}
    sh(cluster, "cluster service sync --force app")
    assert everywhere(cluster, "cat /etc/app/cert") == {"three\n"}


def test_a_node_that_was_away_gets_them_before_it_runs_the_service(cluster):
    leave(cluster, "node3")
    assert "node3: gets the files" in sh(cluster, "echo two >/etc/app/cert; cluster service sync app")
    sh(cluster, "clrg set -p Nodelist=node3,node1,node2 -p Failback=TRUE app-rg")
    cluster.lab.boot("node3")
    cluster.wait_online("app-rg", on="node3")
    until(cluster, "cluster service log -n node3 app", "starts with")
    assert "starts with one" not in sh(cluster, "cluster service log -n node3 app")


def test_a_new_service_does_not_get_the_files_of_an_old_one(cluster):
    leave(cluster, "node3")
    sh(cluster, "echo two >/etc/app/cert; cluster service sync app; cluster service remove app")
    cluster.lab.boot("node3")
    cluster.wait_members()
    sh(cluster, f"{ADD} -n node3,node1")
    until(cluster, "cluster service log -n node3 app", "starts with one")


def test_limits(cluster):
    assert "each node needs its own" in refused(cluster, "cluster service set app --files /etc")
    assert "full path" in refused(cluster, "cluster service set app --files etc/app")
    assert "4 MiB" in refused(cluster, "head -c 5M /dev/zero >/etc/app/big; cluster service sync app")
    assert "has no /etc/app" in refused(cluster, "rm -r /etc/app; cluster service sync app")
    sh(cluster, "test -e /etc/app/cert", "node2")


def test_alert_programs_are_compared(cluster):
    cluster.shorten_timer("files_differ", 1000)
    sh(cluster, "mkdir -p /etc/cluster/alerts.d; install /bin/true /etc/cluster/alerts.d/page")
    until(cluster, "cluster check -C alerts", "node1", timeout=120)
    sh(cluster, "rm /etc/cluster/alerts.d/page")
