"""The limits of size in docs/limits.md, at the default timers and beside a load: the ring must hold."""

import os
import random

import pytest

import host_stalls
from conftest import do

pytestmark = [pytest.mark.long, pytest.mark.timers]

MIB = 1 << 20


@pytest.fixture(scope="module")
def cluster(make_cluster):
    made = make_cluster(nodes=3, clients=0)
    load = made.lab.popen("node3", "stress-ng", "--cpu", str(os.cpu_count()), "--quiet")
    yield made
    load.kill()
    load.wait()


def rings(cluster):
    lines = cluster.log("node1", "corosync").splitlines()
    return sum("A new membership" in line and not host_stalls.explain(line) for line in lines)


def register(cluster, name, size, lines, code=0):
    """Registers an RTR file of this size, which is filled with comments."""
    text = f"RESOURCE_TYPE = {name}; VENDOR_ID = T; RT_BASEDIR = /bin; START = true; STOP = true;\n"
    text += "".join(f"# {line}\n" for line in lines)
    assert len(text) >= size
    cluster.lab.exec("node2", "sh", "-c", "cat >/tmp/rtr", input=text[:size - 1] + "\n")
    before = rings(cluster)
    said = do(cluster, f"clrt register -f /tmp/rtr T.{name}", code, "node2")
    assert rings(cluster) == before
    assert (f"T.{name}" in do(cluster, "clrt list", node="node3").split()) == (code == 0)
    return said


def test_a_value(cluster):
    do(cluster, "clrg create -p RG_description=VALUE g")
    do(cluster, "cluster export --text /tmp/small")
    export = cluster.lab.sh("node1", "cat /tmp/small")
    for size, fits in ((4 * MIB, False), (4 * MIB - 1, True)):
        cluster.lab.exec("node1", "sh", "-c", "cat >/tmp/export", input=export.replace("VALUE", "v" * size))
        before = rings(cluster)
        done = cluster.cmd("node1", "cluster", "apply", "/tmp/export")
        assert (done.returncode == 0) == fits and rings(cluster) == before, done.stderr[:300]
        assert ("v" * size in do(cluster, "clrg show g", node="node3")) == fits


def test_an_rtr_file(cluster):
    lines = [f"line {n} of a long comment, which says nothing but {n * n}" for n in range(150000)]
    register(cluster, "most", 8 * MIB, lines)
    said = register(cluster, "more", 8 * MIB + 1, lines, 37)
    assert said.count("\n") == 1 and str(8 * MIB) in said


def test_a_request(cluster):
    """A quotation mark has two bytes in a request, and a control character has six."""
    lines = ['"' * 99999] * 90
    said = register(cluster, "over", 8 * MIB, ["\1" * 1000, *lines], 37)
    assert said.count("\n") == 1 and "the limit is 16 MiB: make the change in smaller parts" in said
    register(cluster, "fits", 8 * MIB - 2000, lines)


def test_a_message_that_cannot_be_compressed(cluster):
    bytes_of = random.Random(1).randbytes
    register(cluster, "noise", 4 * MIB, [bytes_of(40).hex() for _ in range(60000)])


def test_the_journal_keeps_no_large_message(cluster):
    assert any(entry.get("msg", {}).get("op") == "type_add" for entry in cluster.journal("node1"))
    assert os.path.getsize(cluster.lab.disk_path("node1", "/var/cluster/journal/journal")) < MIB


def test_a_node_joins_with_these_tables(cluster):
    types = set(do(cluster, "clrt list").split())
    cluster.boot_again("node2")
    cluster.wait_for(lambda status: status.get("ready"), "node2")
    assert "T.fits" in types and set(do(cluster, "clrt list", node="node2").split()) == types
    assert all(cluster.lab.status(node).state == "up" for node in cluster.nodes())
    assert "damaged" not in cluster.log("node2")


def test_the_tables_stay_small_enough_for_a_join(cluster):
    text = "RESOURCE_TYPE = %s; VENDOR_ID = T; RT_BASEDIR = /bin; START = true; STOP = true;\n"
    for n in range(7):
        filled = text % f"full{n}" + ("#" * 99 + "\n") * 80000
        script = f"cat >/tmp/rtr; clrt register -f /tmp/rtr T.full{n}"
        done = cluster.lab.exec("node2", "sh", "-c", script, input=filled, check=False)
        if done.returncode:
            break
    assert "it would exceed 48 MiB" in done.stderr
    do(cluster, "clrt unregister T.fits")
