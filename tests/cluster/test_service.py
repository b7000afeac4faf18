"""Commands for complete services: create one with a single command, remove it, restore it from a file or from the history.  Also standby nodes."""
import json
import re

import pytest
import standby_tools
from drain_tools import fails_no_request, nginx
from job_tools import Jobs

SAMPLE = "/usr/cluster/lib/rgm/types/sample"
SERVER = f"{SAMPLE}/glyphd -config {SAMPLE}/glyphd.cfg -port 7100"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3)


def ok(cluster, *command, node="node1"):
    done = cluster.cmd(node, *command, timeout=120)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def refused(cluster, *command):
    done = cluster.cmd("node1", *command, timeout=120)
    assert done.returncode != 0, done.stdout
    return done.stderr


def answers(cluster):
    return cluster.cmd("client1", "timeout", "3", "bash", "-c", "exec 3<>/dev/tcp/app1/7100; echo PING >&3; head -1 <&3").stdout != ""


def add(cluster, *more):
    return ok(cluster, "cluster", "service", "add", "glyph", "--address", "app1", "--port", "7100", "--run", SERVER, *more)


def test_one_line_makes_a_service(cluster):
    shown = add(cluster, "--dry-run")
    assert shown == add(cluster) and "clresource create -g glyph-rg -t SUNW.gds" in shown
    cluster.wait_online("glyph-rg")
    assert answers(cluster)
    assert "there is already a resource group glyph-rg" in refused(cluster, "cluster", "service", "add", "glyph", "--run", "x")


def test_a_file_that_differs_is_found_and_synced(cluster):
    cluster.lab.sh("node1", "echo new >/etc/glyph.pem")
    ok(cluster, "cluster", "service", "set", "glyph", "--files", "/etc/glyph.pem")
    assert "/etc/glyph.pem" in cluster.cmd("node1", "cluster", "check", "-C", "files").stdout
    assert "node3: /etc/glyph.pem is added" in ok(cluster, "cluster", "service", "sync", "glyph")
    assert cluster.lab.sh("node3", "cat /etc/glyph.pem") == "new\n"
    assert "glyph: online on" in ok(cluster, "cluster", "service", "status")


def test_what_is_refused_leaves_nothing(cluster):
    before = ok(cluster, "cluster", "export", "--text")
    said = refused(cluster, "cluster", "service", "add", "bad", "--run", "/no/such/program")
    assert "/no/such/program cannot be executed on this node.\n" in said and "daemon.error" not in said
    assert ok(cluster, "cluster", "export", "--text") == before


def test_removed_and_put_back_from_a_file_and_from_the_history(cluster):
    ok(cluster, "cluster", "export", "--text", "/root/all")
    ok(cluster, "cluster", "service", "remove", "glyph")
    assert not answers(cluster)
    ok(cluster, "cluster", "apply", "/root/all")
    cluster.wait_online("glyph-rg")
    assert answers(cluster)
    ok(cluster, "clrg", "delete", "-F", "glyph-rg")         # one command with several commits
    newest = re.match(r"\s+(\d+)", ok(cluster, "cluster", "history", "-n", "1")).group(1)
    ok(cluster, "cluster", "undo", newest)
    cluster.wait_online("glyph-rg")
    assert answers(cluster)


def test_a_new_group_that_is_refused_is_taken_away_again(cluster):
    text = ok(cluster, "cluster", "export", "--text") + "\n"
    table = re.search(r"\[rgm_rg_glyph-rg\] generation.*?\n\n", text, re.S).group(0)
    table = re.sub("generation .*", "new", table).replace("glyph", "other").replace("app1", "app2")
    cluster.lab.exec("node1", "sh", "-c", "cat >/root/other", input=table)      # the table now names the program otherd
    assert "otherd cannot be executed" in refused(cluster, "cluster", "apply", "/root/other")
    assert "other" not in ok(cluster, "clrg", "list")


def test_a_job_runs_once_wherever_it_moves(cluster):
    jobs = Jobs(cluster)
    jobs.add("-n node2,node3")
    jobs.do("clrg offline report-rg")
    jobs.set_day(1)
    jobs.do("clrg online -n node3 report-rg")
    jobs.wait(2, outcome="ok")
    jobs.do("clrg switch -n node2 report-rg")
    cluster.wait_for(lambda _: re.search(r"report +Last run: .* on node3, succeeded .* Next run: ",
                                         jobs.do("cluster status --short")))
    assert jobs.runs() == ["1 node3"]
    jobs.do("cluster job remove report")
    jobs.close()


def test_a_node_on_standby_stays_empty(cluster):
    there = cluster.wait_online("glyph-rg")
    ask = next(n for n in cluster.nodes() if n != there)
    ok(cluster, "clnode", "standby", there, node=ask)
    assert cluster.wait_online("glyph-rg", node=ask) != there
    cluster.boot_again(there)
    cluster.wait_members(node=ask)
    done = cluster.cmd(ask, "clnode", "status")
    assert f"Node {there} is on standby" in done.stderr
    done = cluster.cmd(ask, "clrg", "switch", "-n", there, "glyph-rg")
    assert f"clnode unstandby {there} first" in done.stderr
    ok(cluster, "clnode", "unstandby", there, node=ask)
    ok(cluster, "clrg", "switch", "-n", there, "glyph-rg", node=ask)
    cluster.wait_online("glyph-rg", on=there, node=ask)


def test_a_name_that_has_become_another_address_is_told(cluster):
    there = cluster.wait_online("glyph-rg")
    other = next(n for n in cluster.nodes() if n != there)
    ok(cluster, "sh", "-c", "sed -i '/app1/d' /etc/hosts; echo 10.88.0.207 app1 >>/etc/hosts", node=other)
    ok(cluster, "clrg", "switch", "--force", "-n", other, "glyph-rg")       # a check may have seen the name already
    status = ok(cluster, "clrs", "status", "-v")
    assert f"On {other} host name app1 is 10.88.0.207; at its last start, on {there}, host name app1 is" in status


def test_a_report_has_what_one_asks_for(cluster):
    done = cluster.cmd("node1", "cluster", "report", "/root/report.tar.gz")
    assert done.returncode == 0 and done.stdout == "/root/report.tar.gz\n" and "Node node2 is missing in the archive" in done.stderr
    names = ok(cluster, "tar", "-tzf", "/root/report.tar.gz").split()
    for name in ("status.json", "configuration.txt", "history.txt", "timeline.txt", "journal", "clusterd.log", "failfast.log", "corosync.conf"):
        assert f"./node1/{name}" in names
    assert json.loads(ok(cluster, "tar", "-xOzf", "/root/report.tar.gz", "./node1/status.json"))["cluster"]
    assert ok(cluster, "stat", "-c", "%a", "/root/report.tar.gz") == "600\n"


@pytest.mark.long
def test_undo_points_to_service_remove(cluster):
    ok(cluster, "cluster", "service", "add", "nap", "--run", "sleep 999")
    last = re.search(r'"n": ?(\d+)', ok(cluster, "cluster", "history", "--json"))[1]
    assert "cluster service remove nap" in refused(cluster, "cluster", "undo", last)
    ok(cluster, "cluster", "service", "remove", "nap")


def test_a_switch_fails_no_request(cluster):
    cluster.mend(60)
    ok(cluster, "cluster", "service", "add", "site", "--address", "app5", "--port", "85", "-n", "node1,node2",
       "--run", nginx(cluster, "site", 85))
    other = "node1" if cluster.wait_online("site-rg") == "node2" else "node2"
    fails_no_request(cluster, [f"clrg switch -n {other} site-rg"], "app5", 85)
    ok(cluster, "cluster", "service", "remove", "site")


def test_the_address_goes_to_a_hot_standby(cluster):
    standby_tools.install(cluster)
    cluster.lab.sh("node1", standby_tools.ADD.replace("app1", "app3").replace(" web ", " hot "))
    before = standby_tools.pids(cluster)
    cluster.lab.sh("node1", "pkill -KILL -x app")
    standby_tools.await_answer(cluster, "v1 node2", "http://app3:8000/")
    assert standby_tools.pids(cluster)["node2"] == before["node2"]
    ok(cluster, "cluster", "service", "remove", "hot")
