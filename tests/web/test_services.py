"""The commands of services and jobs, the output of a unit, and a roll."""
import subprocess

import pytest
from forms import run_it
from harbour import do

pytestmark = pytest.mark.long

NODES = 3
MARKUP = "<img src=x> <b>bold</b>"
PROGRAM = "trap 'echo reloaded with $(cat /etc/app.conf)' HUP; while :; do sleep 0.2 & wait; done"
# A lab has no systemd.  So the type only has the name of a unit, and root logs about that unit.
UNIT_TYPE = "RESOURCE_TYPE = mail; VENDOR_ID = systemd; RT_BASEDIR = /bin; START = true; STOP = true;"
JOURNALD = "[Journal]\nStorage=volatile\nReadKMsg=no\nAudit=no\n"


def test_a_service_is_synced_and_reloaded(cluster, page, inspect):
    for node in cluster.nodes():
        cluster.lab.sh(node, "echo one >/etc/app.conf; cat >/opt/app", input=PROGRAM)
    do(cluster, "cluster service add app -n node2,node1,node3 --files /etc/app.conf --run",
       "exec sh /opt/app", "--reload", "pkill -HUP -f '^sh /opt/app'")
    page.go("groups/app-rg")
    page.click("Reload")
    run_it(page)
    page.wait(lambda: "node2 reloaded with one" in do(cluster, "cluster service log app"), "the reload")
    cluster.lab.sh("node1", "echo two >/etc/app.conf")
    page.click("Sync from node1")
    page.confirm("node3: /etc/app.conf")
    assert cluster.lab.sh("node3", "cat /etc/app.conf") == "two\n"
    cluster.lab.sh("node1", "echo three >/etc/app.conf")
    page.click("Sync and reload")
    page.confirm("node2: /etc/app.conf")
    page.wait(lambda: "node2 reloaded with three" in do(cluster, "cluster service log app"), "the reload")
    inspect("service")


def test_a_job_is_run(cluster, page):
    do(cluster, "cluster job add report --schedule @yearly -n node1 --run", f"echo '{MARKUP}'; exit 3")
    page.go("groups/report-rg")
    page.click("Run now")
    page.click("Run it", "dialog")
    page.see("has not succeeded (exit status 3)", "dialog .output")
    page.click("Close", "dialog")
    page.see(MARKUP, ".last-output")
    do(cluster, "cluster job set report --run true")
    page.click("Run now")
    run_it(page)
    page.see("succeeded after", ".graph")


def test_the_output_of_a_unit_comes_from_the_journal(cluster, page):
    cluster.lab.sh("node1", "cat >/etc/systemd/journald.conf; echo 0123456789abcdef0123456789abcdef "
                            ">/etc/machine-id", input=JOURNALD)
    cluster.lab.sh("node1", "cat >/tmp/rtr; clrt register -f /tmp/rtr systemd.mail; clrg create mail-rg; "
                            "clrs create -g mail-rg -t systemd.mail mail", input=UNIT_TYPE)
    with cluster.lab.popen("node1", "/lib/systemd/systemd-journald") as journald:
        try:
            page.wait(lambda: cluster.lab.sh("node1", "ls /run/systemd/journal/socket || :"), "journald")
            for unit, text in (("mail", f"queue {MARKUP}"), ("other", "not of the mail")):
                cluster.lab.sh("node1", "logger --journald",
                               input=f"OBJECT_SYSTEMD_UNIT={unit}.service\nMESSAGE={text}\n")
            page.wait(lambda: "not of the mail" in do(cluster, "journalctl"), "the entries")
        finally:
            journald.kill()
    page.go("groups/mail-rg")
    page.see(f"queue {MARKUP}", ".last-output")
    log = do(cluster, "cluster service log mail")
    assert f"queue {MARKUP}" in log and "not of the mail" not in log + page.text("main")


def test_a_roll_is_watched(cluster, page, inspect):
    do(cluster, "clrg delete -F report-rg")
    do(cluster, "touch /shared/hold")
    script = f"while test -e /shared/hold; do sleep 0.1; done; echo '{MARKUP}'; exit 4"
    with cluster.lab.popen("node1", "cluster", "roll", "--", "sh", "-c", script, stdout=subprocess.DEVNULL):
        try:
            page.click("Watch the roll")
            page.see("running the command; its output goes to", ".roll .output")
            page.see("Not finished: node1, node2 and node3", ".roll")
            inspect("roll")
        finally:
            do(cluster, "rm /shared/hold")
    page.see(f"exit code 4: {MARKUP}", ".roll .output")
    page.see("has stopped at", ".roll")


def test_an_operator_has_only_the_rights_of_the_commands(manager, page):
    """It uses the service and the roll of the tests before."""
    page.visit("operate")
    page.go("nodes")
    page.see("This needs the role admin", ".roll")
    page.go("groups/app-rg")
    page.wait(lambda: {"Reload", "Sync from node1"} <= set(page.texts("button:disabled")), "disabled buttons")
    page.click("Stop app")
    page.confirm()
    assert "app: offline" in do(manager.cluster, "cluster service status app")
    page.click("Start app")
    page.confirm()
    assert "app: online" in do(manager.cluster, "cluster service status app")
    operator = manager.login("operate")
    for line in ("service reload app", "service sync app", "job run report"):
        assert operator.call("POST", "commands", {"argv": ["cluster", *line.split()]})[0] == 403
    listed = operator.post("commands", argv=["cluster", "operation", "list", "--json"])["stdout"]
    assert "cluster.roll" in listed and "exit code 4" not in listed
