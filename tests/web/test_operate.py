"""Tasks of docs/operate.md in the browser, in their order.  The cluster begins before the commit."""
import os

import harbour
import pytest
from forms import run_it, submit
from harbour import do

pytestmark = pytest.mark.long

NODES = 3
LAB_VARIABLES = {"LAB_LEVEL": "5"}
PASSWORD = "s3same"
FENCE_AGENT = f"""#!/bin/sh
input=$(cat)
case "$* $input" in
*metadata*) echo '<resource-agent name="fence_mock"><actions><action name="off"/><action name="reboot"/>
    <action name="status"/></actions></resource-agent>' ;;
*passwd={PASSWORD}*) ;;
*) echo "wrong password" >&2; exit 1 ;;
esac
"""


def write(cluster, machines, path, text):
    for machine in machines:
        cluster.lab.sh(machine, f"install -D -m700 /dev/null {path}; cat >{path}", input=text)


def test_update_a_machine_and_commit(cluster, page, inspect):
    do(cluster, "cluster service add web --address app1 --port 80 -n node2,node3,node1 --run",
       harbour.server(cluster, "web", 80))
    page.go("nodes")
    page.click("May it stop?", "tr:nth-child(2)")
    run_it(page)
    page.click("Standby", "tr:nth-child(2)")
    page.confirm("web-rg goes online on node3")
    cluster.lab.crash("node2")
    page.see("node2 is not a member", "h1")
    assert "Commit the upgrade" not in page.text("main")
    cluster.mend(timeout=60)
    page.click("End standby")
    run_it(page)
    page.see("After the upgrade commit no node can go back")
    inspect("upgrade")
    page.click("Commit the upgrade")
    run_it(page)
    assert cluster.status()["level"] == 6
    page.wait(lambda: "Commit the upgrade" not in page.text("main"), "the end of the upgrade")
    page.go("groups/web-rg")
    page.click("Remaster")
    page.confirm("web-rg goes online on node2")
    page.see("web-rg runs on node2", "h1")


def apply_file(page, path, task):
    page.go("configuration")
    page.script("arguments[0].open = true", page.find("#form-apply"))
    page.find("#field-apply-file").send_keys(str(path))
    page.click(task, "#form-apply")
    page.click("Continue", "#form-apply")


def test_save_and_restore_the_configuration(cluster, page, inspect):
    page.go("configuration")
    page.click("Export as text")
    saved = page.downloaded("harbour.txt")
    page.go("groups/web-rg")
    page.click("Delete")
    page.confirm()
    apply_file(page, saved, "Apply my edits")
    page.see("cluster apply - <harbour.txt", "dialog[open]")
    page.see("table rgm_rg_web-rg", "dialog .output")
    assert "web-rg" not in do(cluster, "clresourcegroup list")
    inspect("apply")
    page.confirm()
    cluster.wait_online("web-rg", "node2")

    do(cluster, "clresourcegroup create later-rg")
    apply_file(page, saved, "Make the cluster equal to the file")
    page.see("table rgm_rg_later-rg is removed", "dialog[open] .output")
    do(cluster, "clresourcegroup create unseen-rg")
    page.click("Run it", "dialog")
    page.see("The cluster has changed", "dialog")
    page.see("table rgm_rg_unseen-rg is removed", "dialog .output")
    assert len(do(cluster, "clresourcegroup list").split()) == 3
    page.click("Run it", "dialog")
    page.see("Done.", "dialog")
    page.click("Close", "dialog")
    assert do(cluster, "clresourcegroup list").split() == ["web-rg"]

    do(cluster, "cluster service remove web")
    apply_file(page, saved, "Fill a new cluster")
    page.confirm("table rgm_rg_web-rg")
    cluster.wait_online("web-rg", "node2")


def test_the_export_of_500_groups_fits_into_a_request(cluster, page, tmp_path):
    head, table, rest = do(cluster, "cluster export --text").partition("[rgm_rg_web-rg]")
    group = table + rest.partition("\n\n")[0] + "\n\n"
    assert "Start_command" in group
    many = "".join(group.replace("web", os.urandom(4).hex()) for _ in range(500))
    (tmp_path / "many.txt").write_text(head + many + "last line\n")
    apply_file(page, tmp_path / "many.txt", "Apply my edits")
    page.see(f"line {len((head + many).splitlines()) + 1}", "dialog[open] .output")


@pytest.mark.parametrize("content, said", [
    (b"", "has no table"), (b"<b>bold</b>", "standard input"),
    (os.urandom(50000), "Run the command in a shell")], ids=["empty", "other XML", "too large"])
def test_a_wrong_file_is_refused(page, tmp_path, content, said):
    (tmp_path / "<i>my file").write_bytes(content)
    apply_file(page, tmp_path / "<i>my file", "Make the cluster equal to the file")
    page.see("The dry run failed", "dialog[open]")
    page.see("cluster apply --exact - <'<i>my file'", "dialog")
    page.see(said, "dialog .output")
    assert "Run it" not in page.text("dialog")


def test_take_a_node_out_of_a_group_and_add_it_again(page):
    page.go("groups/web-rg")
    for nodes, shown in (("node2,node1", "Not in the Nodelist: node3"),
                         ("node2,node3,node1", "node3 could take it")):
        page.type("#field-Nodelist", nodes)
        page.click("Validate and save")
        page.see(shown)


def test_add_a_quorum_server(cluster, page):
    write(cluster, ["client1", *cluster.nodes()], "/etc/scqsd/secret", f"harbour:{'5a' * 32}\n")
    cluster.lab.spawn("client1", "/usr/cluster/lib/sc/scqsd")
    page.wait(lambda: ":9000" in cluster.lab.sh("client1", "ss -ltn"), "the quorum server")
    page.go("nodes")
    page.click("Add a quorum device")
    page.click("quorum_server", "#form-quorum")
    submit(page, "quorum", name="qs1", host="client1", secret="/etc/scqsd/secret")
    run_it(page)
    page.see("qs1 online", "tr")
    page.click("Remove", "section:has(#form-quorum)")
    run_it(page)


def test_the_dry_run_of_the_wizard_asks_each_node(cluster, page):
    write(cluster, ["node1", "node2"], "/opt/shop", "#!/bin/sh\n")
    page.go("new")
    page.type("#field-name", "shop")
    page.type("#field-command", "/opt/shop")
    page.click("Show the steps")
    page.see("The dry run failed", "dialog")
    page.see("Validate refused the change on node3", "dialog")


def test_fence_lost_machines(cluster, page):
    write(cluster, cluster.nodes(), "/usr/sbin/fence_mock", FENCE_AGENT)
    write(cluster, cluster.nodes(), "/etc/cluster/ipmi", PASSWORD)
    page.go("nodes")
    page.click("Set a fence device")
    for node in cluster.nodes():
        page.click(node, "#form-fence")
        submit(page, "fence", agent="fence_mock", parameters="passwd_file=/etc/cluster/ipmi")
        run_it(page)
    page.click("Test fencing", "tr:nth-child(2)")
    run_it(page)
    for policy in "required", "lease":
        submit(page, "setting", name="fencing_policy", value=policy)
        run_it(page)
        page.see(f"fencing_policy: {policy}", "main")


def test_a_node_is_gone_for_good(cluster, page):
    cluster.lab.crash("node3")
    page.go("nodes")
    page.click("Remove by force")
    run_it(page)
    page.see("All 2 nodes are members", "h1")
    assert "node3" not in do(cluster, "clresourcegroup show web-rg")
