"""The views of nodes, storage, networks and databases, and making and deleting resources."""
import ctypes

import harbour
import pytest
from database_lab import NO_DEBIAN_SERVER, Database
from forms import run_it, submit
from harbour import do
from operation_lab import Terminal, await_end, await_step, operation, signal_runner

pytestmark = pytest.mark.long

NODES = 3
CAP_SYS_RESOURCE = 24
EXT4_CAN_GROW = ctypes.CDLL(None).prctl(23, CAP_SYS_RESOURCE, 0, 0, 0) == 1    # PR_CAPBSET_READ


def test_standby_and_back(page):
    page.click("Nodes", "nav")
    page.see("All 3 nodes are members", "h1")
    page.click("Standby", "tr:nth-child(2)")
    page.confirm()
    page.see("node2 up standby", "tr")
    page.click("End standby")
    run_it(page)
    page.wait(lambda: "End standby" not in page.text("main"), "the end of the standby")


def test_fitness_and_the_last_panic(cluster, page, inspect):
    entry = "2026-03-01T10:15:00.123Z <b>the lease has ended"
    cluster.lab.sh("node1", f"echo '{entry}' >>/var/cluster/logs/failfast.log")
    page.visit("admin")
    page.go("nodes")
    page.see("<b>the lease has ended", "td")
    page.see("has no watchdog", "td")
    page.see(f"takeover_time is {cluster.status()['takeover_time_ms'] / 1000:.2f} s")
    page.click("Check now")
    run_it(page)
    inspect("nodes")


def test_a_dead_quorum_device_is_missing(cluster, page, inspect):
    cluster.lab.disk_add("vote", "32M", kind="scsi")
    page.go("storage")
    page.click("Claim all disks")
    run_it(page)
    page.see("1 disk, and no path fails", "h1")
    page.go("nodes")
    submit(page, "quorum", name="d1")
    run_it(page)
    page.see("5 votes present 0 missing")
    for node in cluster.nodes():
        cluster.lab.disk_cable(node, "vote", "pulled")
    try:
        page.see("3 votes present 2 missing Quorum holds, with no vote to spare")
        inspect("dead-quorum-device")
        page.go("storage")
        page.see("A path to d1 fails", "h1")
    finally:
        for node in cluster.nodes():
            cluster.lab.disk_cable(node, "vote", "ok")
    page.go("nodes")
    page.see("5 votes present")
    page.click("Remove", "section:has(#form-quorum)")
    run_it(page)
    page.see("3 votes present 0 missing")


def test_a_fence_agent_is_tested(cluster, page):
    cluster.fence_agents()
    page.go("nodes")
    page.click("Test fencing", "tr:nth-child(2)")
    run_it(page)
    for node in cluster.nodes():
        do(cluster, f"clnode set -p fence.1.agent= {node}")


def test_an_absent_node_can_be_confirmed_off(cluster, page):
    cluster.lab.crash("node3")
    page.go("nodes")
    page.see("node3 is not a member", "h1")
    page.click("Confirm that it is off")
    run_it(page)


def test_device_groups_and_file_systems(cluster, page, inspect):
    for name in "raw", "files":
        cluster.lab.disk_add(name, "64M", kind="scsi")
    do(cluster, "cldevice populate")
    raw, files = do(cluster, "cldevice list").split()[-2:]
    do(cluster, f"mkfs.ext4 -q -b 4096 /dev/did/dsk/{files}")
    page.go("storage")
    submit(page, "devices", name="data", devices=raw, nodes="node1,node2")
    run_it(page)
    page.click("Move to node2")
    page.confirm("data goes online on node2")
    page.see("data running node2", "tr")
    submit(page, "mount", device=files, path="/global/web")
    page.confirm("clresourcegroup create")
    page.see("MiB free", "tr")
    page.see("Takeover after", "tr")
    inspect("storage")
    page.click("Grow")
    page.click("Run it", "dialog[open]")
    page.see("Done." if EXT4_CAN_GROW else "with the capability CAP_SYS_RESOURCE", "dialog")
    page.click("Close", "dialog")
    page.click("Unmount")
    page.confirm()
    page.wait(lambda: "/global/web" not in page.text("table"), "the end of the file system")


def test_addresses_and_weights(cluster, page, inspect):
    do(cluster, "cluster service add front --scalable --address app2 --port 81",
       "-p", "Load_balancing_weights=3@node2", "--run", harbour.server(cluster, "front", 81))
    page.see("app2", "[data-group=front-sa-rg] .address")
    page.click("Networks", "nav")
    page.see("app2 online node", "tr")
    page.see("node2 online 3", "tr")
    page.see("node3 online 1 0", "tr")
    cluster.lab.cut("node3", "priv1")
    page.see("The interconnect has lost 2 links", "h1")
    inspect("networks")


def test_add_and_delete_a_resource_and_its_group(cluster, page):
    do(cluster, "clresourcegroup create short-rg")
    do(cluster, "clresourcegroup online -M short-rg")
    page.go("groups/short-rg")
    submit(page, "resource", name="short-ip", type="SUNW.LogicalHostname", lines="HostnameList=app3")
    run_it(page)
    page.go("groups/short-rg?resource=short-ip")
    page.click("Disable short-ip")
    page.confirm()
    page.click("Delete short-ip")
    page.confirm()
    page.see("The group has no resources")
    page.click("Delete")
    page.confirm()
    assert "short-rg" not in do(cluster, "clresourcegroup list")


def test_make_and_switch_a_database(cluster, page, inspect):
    for node in cluster.nodes():
        cluster.lab.sh(node, NO_DEBIAN_SERVER)
    page.click("Databases", "nav")
    page.see("No databases yet", "h1")
    submit(page, "database", name="shop", address="app1", nodes="node1,node2,node3",
           settings="shared_buffers=32MB\ncluster_name=<i>a;b</i>")
    page.confirm("clresource create")
    page.see("If node1 failed now, a replica would take over, and nothing would be lost.")
    page.click("Make node3 the primary")
    page.confirm()
    page.see("If node3 failed now, a replica would take over")
    page.wait(lambda: len(page.texts(".arcs .up")) == 2, "two replicas")
    for fact in ("app1", "5432", "AUTO", "shared_buffers=32MB", "cluster_name=<i>a;b</i>"):
        page.see(fact, "table")
    cluster.lab.sh("node2", "echo '<b>only on node2</b>' >>/var/cluster/logs/shop.log")
    page.click("Log of node2")
    page.see("<b>only on node2</b>", "pre")
    cluster.lab.exec("node3", "runuser", "-u", "postgres", "--", "env", "-C", "/", "psql", "-c",
                     "select pg_create_physical_replication_slot('feed', true)")
    page.see("1 replication slot, all safe", "h3")
    cluster.lab.sh("node1", "chmod 755 /shared; install -d -o postgres /shared/backups")
    cluster.lab.sh("node1", "umask 077; printf %040d 7 >/root/peer")
    do(cluster, "cluster database set -p Backup=/shared/backups --peer-password-file /root/peer shop")
    page.see("The log is NOT archived until the servers restart.", "p")
    page.see("Hand over to the peer", "button")
    page.see("feed physical away", "tr")
    inspect("databases")
    page.click("Compare the copies")
    page.see("This command has no dry run.", "dialog")
    page.click("Run it", "dialog")
    page.see("tables are equal", "dialog")
    page.click("Close", "dialog")
    page.visit("operate")
    page.go("databases")
    page.click("Log of node2")
    page.see("This needs the role admin")
    assert page.texts("main pre") == []


def test_a_database_without_an_address(cluster, page):
    for node in cluster.nodes():
        cluster.lab.sh(node, NO_DEBIAN_SERVER)
    if "shop-rg" in do(cluster, "clresourcegroup list"):
        do(cluster, "cluster database remove shop")
    page.click("Databases", "nav")
    page.see("No databases yet", "h1")
    submit(page, "database", name="plain", health="8008", nodes="node1,node2", settings="shared_buffers=32MB")
    page.confirm("PARHELION.health_check")
    page.see("host=node1,node2 port=5432 target_session_attrs=read-write", "table")


def test_an_operation_is_shown_and_cancelled(cluster, page):
    """It uses the database of the test before."""
    db = Database(cluster, "plain", None)
    terminal = Terminal(db, "node1", "restart")
    await_step(db, "replicas")
    signal_runner(db, "STOP")
    page.click("Databases", "nav")
    page.see("The operation restart of root", "p")
    page.click("Cancel the operation")
    page.click("Run it", "dialog")
    page.wait(lambda: operation(db).get("cancelled_by"), "the cancellation in the record")
    signal_runner(db, "CONT")
    assert await_end(db) == "undone" and terminal.wait()
    page.wait(lambda: "The operation restart" not in page.text("main"), "the end of the notice")


@pytest.mark.parametrize("view", "overview groups databases nodes storage configuration new".split())
def test_a_reader_has_no_enabled_action(page, view):
    page.visit("read")
    page.go(view)
    page.find("main :is([aria-haspopup], form .primary)")
    page.settle()
    assert page.texts("main :is([aria-haspopup], form .primary):enabled") == []
