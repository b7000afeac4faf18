"""The sites of a lab: the router, its round trip, and faults between sites."""

import re

import pytest
from clusterlab_lib import Lab, LabError
from proving_lab import ProvingLab

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def lab(lab_name):
    made = ProvingLab(lab_name)
    try:
        made.up(nodes=3, sites=(2, 1), round_trip_ms=20, boot_hook="")
        yield made
    finally:
        made.down()


def round_trip(lab, name, *target):
    """The shortest one in ms; None if there is no answer."""
    said = lab.exec(name, "ping", "-n", "-c3", "-i0.05", "-W1", *target, check=False).stdout
    found = re.search(r" = ([0-9.]+)/", said)
    return found and float(found[1])


@pytest.mark.parametrize("family", ["-4", "-6"])
def test_only_routed_packets_are_delayed(lab, family):
    assert round_trip(lab, "node1", family, "node2-priv0") < 20
    for name, target in (("node1", "node3-priv1"), ("node3", "node2"), ("client1", "node1")):
        assert 20 <= round_trip(lab, name, family, target) < 40


def test_faults_of_cables_hold_between_sites(lab):
    assert lab.partition("1|3") and lab.cut("node2", "pub0", silent=True)
    assert round_trip(lab, "node3", "node2-priv0") and round_trip(lab, "node3", "node1")
    lab.heal()
    lab.prove_whole()


def test_an_isolated_site_reaches_only_itself(lab):
    assert lab.isolate(1) and round_trip(lab, "node1", "node2") and round_trip(lab, "client1", "node3")
    lab.heal()
    lab.crash_site(1)
    assert [lab.status(node).state for node in lab.sites()] == ["crashed", "crashed", "up"]
    for node in lab.nodes_of(1):
        lab.boot(node)
    lab.prove_whole()


def test_bad_requests(lab):
    with pytest.raises(LabError, match="no site 3"):
        lab.isolate(3)
    with pytest.raises(LabError, match="must share the 4 nodes"):
        Lab("never").up(nodes=4, sites=(2, 1))
    with pytest.raises(LabError, match="needs --sites"):
        Lab("never").up(round_trip_ms=2)
