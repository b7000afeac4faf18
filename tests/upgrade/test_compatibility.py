"""A group with the Compatibility 0.3.0 of the last release behaves like any other on this tree."""
from published import LAST


def test_the_property_stays_for_the_way_back_and_goes_with_the_commit(start):
    def state(node):
        cluster.do(node, f"clrg switch -n {node} app-rg")
        return cluster.do(node, "scha_resource_get -O RESOURCE_STATE -R app").strip()

    def is_stored():
        return "ompatibility" in cluster.lab.sh("node1", "cd /etc/cluster/ccr/global; cat infra* rgm_rg_*")

    cluster = start(LAST.commit, 3)
    cluster.lab.sh("node1", """set -e; cat >/shared/rtr; clrt register -f /shared/rtr app
        cluster set -p compatibility=0.3.0; clrg create -p Compatibility=0.3.0 app-rg
        clrs create -g app-rg -t app app; clrg online -M app-rg; cluster export --text /shared/export""",
                   input="RESOURCE_TYPE = app; RT_BASEDIR = /bin; START = true; STOP = true;")
    cluster.reboot_with("node2", "new")
    members = cluster.incarnations("node1")
    cluster.do("node2", "clrg set -p RG_description=mixed app-rg")
    assert (state("node2"), state("node1")) == ("ONLINE_NOT_MONITORED", "ONLINE")
    assert cluster.incarnations("node1") == members

    for node in "node1", "node3":
        cluster.reboot_with(node, "new")
    cluster.do("node2", "clrg set -p RG_description=new app-rg")
    cluster.reboot_with("node1", LAST.commit)
    assert is_stored() and state("node1") == "ONLINE"

    cluster.reboot_with("node1", "new")
    cluster.do("node1", "scversions -c")
    assert not is_stored() and state("node1") == "ONLINE_NOT_MONITORED"
    cluster.do("node1", "clrg delete -F app-rg")
    cluster.do("node1", "cluster restore /shared/export")
    assert not is_stored() and state("node1") == "ONLINE_NOT_MONITORED"
