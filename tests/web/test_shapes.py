"""Other clusters: an empty one, which then gets a scalable service, a container, a device group, a quorum device and long names."""
import json

import harbour
import pytest
from harbour import do

pytestmark = pytest.mark.long

LONG_NAME = "Donaudampfschifffahrtsgesellschaftskapitaenspatentverwaltung"

NODES = 3


def fill(page, **values):
    for name, value in values.items():
        page.type(f"#field-{name}", value)


def test_empty_cluster(page, inspect):
    page.see("Ready for the first service", "h1")
    inspect("empty")
    for view, words in (("groups", "No groups yet"), ("groups/gone", "There is no group gone"), ("whatif/node1", "No group would be interrupted"),
                        ("timeline", "Replay on the overview"), ("timeline/5", "has none at that time"), ("configuration", "History")):
        page.go(view)
        page.see(words, "main")


def test_wizard_with_a_command(cluster, page, inspect):
    page.click("Add a service")
    fill(page, name=LONG_NAME, command=harbour.server(cluster, "long", 81), address="app1", port="81")
    page.click("node3", "form")
    page.click("node2", "form")
    inspect("wizard")
    page.click("Show the steps")
    page.confirm(f"clresourcegroup create -p Drain_timeout=3 -n node3,node2 {LONG_NAME}-rg")
    page.see(f"{LONG_NAME}-rg runs on node3", "h1")
    inspect("long-group")
    page.go("whatif/node3")
    page.card(f"{LONG_NAME}-rg", "node2")
    inspect("long-whatif")


def test_wizard_with_a_type_on_all_nodes(page):
    page.go("new")
    page.click("A resource type")
    page.click("On all its nodes at once")
    fill(page, name="front", type="PARHELION.nginx", properties="Confdir_list=/etc/nginx\nResource_dependencies=front-ip", address="app2", port="80")
    page.click("Show the steps")
    page.confirm("clresourcetype register PARHELION.nginx")
    page.see("front-rg runs on node1, node2 and node3", "h1")
    page.see("in front-sa-rg", ".graph")
    page.click("Stop on node2")
    page.confirm()
    page.see("front-rg runs on node1 and node3", "h1")
    page.click("Start on node2")
    page.confirm()
    page.go("overview")
    page.see("still runs on node1 and node3", "[data-group=front-rg][data-node=node2]")


def test_device_group(cluster, page, inspect):
    cluster.lab.disk_add("shared", "32M", kind="scsi")
    for line in ("cldevice populate", "cldevicegroup create -t rawdisk -n node1,node2 -d d1 data", "cldevicegroup online data"):
        do(cluster, line)
    page.see("If node1 dies: node2", "[data-group=data]")
    page.card("data", "node1").click()
    for button, dry_run, result in (("Take offline", "data goes offline", "data is offline"), ("Bring online", "data goes online", "data runs on node1"),
                                    ("Move to node2", "data goes online on node2", "data runs on node2")):
        page.click(button)
        page.confirm(dry_run)
        page.see(result, "h1")
    inspect("device-group")


def test_container(cluster, page, inspect):
    do(cluster, "clresourcegroup create -n node1:box,node2 boxed-rg")
    page.see("Container node1:box down")
    cluster.lab.spawn("node1", "/usr/cluster/lib/sc/lab-container", "box")
    page.see("Container node1:box up")
    do(cluster, "clresourcegroup online -M boxed-rg")
    page.card("boxed-rg", "node1:box")
    page.see("If node1 dies: node2", "[data-group=boxed-rg]")
    assert json.loads(do(cluster, "cluster simulate --crash node1:box --json"))["groups"][0]["after"] == ["node2"]
    inspect("mixed")


def test_loss_of_a_site(cluster, page, inspect):
    do(cluster, "clnode set -p site=north node1 node2")
    do(cluster, "clnode set -p site=south node3")
    page.go("whatif")
    page.click("site north is lost")
    page.see("The whole cluster would stop", "h1")
    page.click("site south is lost")
    page.see("cluster simulate --site south")
    page.card(f"{LONG_NAME}-rg", "node2")
    inspect("site")
    do(cluster, "clnode set -p site= +")


def test_quorum_device(cluster, page, inspect):
    do(cluster, "clquorum add d1")
    page.see("5 votes present")
    page.go("whatif/node2,node3")
    page.see("3 votes present 2 missing Quorum holds")
    page.see(f"{LONG_NAME}-rg would stay down", "h1")
    inspect("quorum-device")
