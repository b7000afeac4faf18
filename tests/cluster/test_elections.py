"""Elections on three real nodes, with the replicated counter that docs/agents.md sets up."""

import os
import re
import textwrap
from collections.abc import Iterator

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from conftest import BUILD, SOURCE

TICKET = "/usr/cluster/lib/rgm/types/sample/ticket/ticket"


@pytest.fixture
def cluster() -> Iterator[Cluster]:
    cluster = Cluster(Lab(f"elect-{os.getpid()}"), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3)
        yield cluster
    finally:
        cluster.lab.down()


def sh(cluster: Cluster, node: str, script: str) -> str:
    done = cluster.cmd(node, "sh", "-ec", script)
    assert done.returncode == 0, done.stdout + done.stderr
    return str(done.stdout)


def until(cluster: Cluster, node: str, condition: str) -> None:
    """The condition can use the variables of scha_election_get."""
    sh(cluster, node, f"""for _ in $(seq 300); do
        if e=$(scha_election_get -R desk) && eval "$e" && {condition}; then exit; fi; sleep 0.1
    done; echo "$e"; clrg explain desk-rg; exit 1""")


def refusal(cluster: Cluster, node: str, script: str) -> str:
    done = cluster.cmd(node, "sh", "-ec", script)
    assert done.returncode != 0, done.stdout
    return str(done.stdout + done.stderr)


@pytest.mark.long
def test_a_replicated_counter(cluster: Cluster) -> None:
    block = re.search(r"^    ticket=.*?\n\n", (SOURCE / "docs/agents.md").read_text(), re.S | re.M)
    assert block and sh(cluster, "node1", textwrap.dedent(block[0])).split()[-1] == "1"
    until(cluster, "node1", '[ "$record_holder $record_members $record_acks" = "node1 node2,node3 1" ]')
    assert "is not the primary" in refusal(cluster, "node2", f"{TICKET} -R desk")
    assert "node2 is not the primary" in refusal(
        cluster, "node2",
        'eval "$(scha_election_get -R desk)"; scha_record_set -R desk -t $term -s $record_serial -a 0')

    # The record is no part of the configuration.
    commit = sh(cluster, "node1", "cluster history | grep rgm_el_desk").split()[0]
    assert "keeps table rgm_el_desk itself" in refusal(cluster, "node1", f"cluster undo {commit}")
    export = sh(cluster, "node1", "cluster export --text | tee /tmp/export")
    assert "rgm_el_* are left out" in export and "rgm_el_desk" not in export
    sh(cluster, "node1", "scha_election_get -R desk >/tmp/was; cluster restore /tmp/export; "
       "scha_election_get -R desk | cmp - /tmp/was")
    assert "keeps table rgm_el_desk itself" in refusal(
        cluster, "node1",
        "sed 's/^# end of export/[rgm_el_desk] new\\nterm = 1\\n&/' /tmp/export | cluster restore -")
    assert "won the election" in sh(cluster, "node1", "cluster simulate --crash node1")

    # node2 falls behind, so node3 wins although it is the last of the Nodelist.
    sh(cluster, "node2", "pmfadm -s counters,counter,0.svc -w 10 KILL")
    assert sh(cluster, "node1", f"{TICKET} -R desk") == "2\n"
    cluster.lab.crash("node1")
    until(cluster, "node3",
          '[ "$primary" = node3 ] && [ $(scha_resourcegroup_get -O RG_STATE -G desk-rg) = ONLINE ]')
    assert "position number 1 of term 1" in sh(cluster, "node3", "clrg explain desk-rg")
    assert "decision: group desk-rg holds an election\n" in sh(cluster, "node3", "cluster timeline")
    sh(cluster, "node3", "clrg restart -n node2 counters")
    assert sh(cluster, "node3", f"{TICKET} -R desk") == "3\n"

    # The holder loses its data, and node1 may have commits that node2 lacks.
    sh(cluster, "node3", "clrg offline desk-rg; rm /var/lib/ticket/counter/count")
    assert "waits for node3, or for node1" in refusal(cluster, "node2", "clrg online desk-rg")
    said = refusal(cluster, "node2", "echo no | clrs accept-loss desk")
    assert "node2: position number 3 of term 2" in said and "node3: no position: its count is lost" in said
    sh(cluster, "node2", "clrs accept-loss -y desk")
    assert sh(cluster, "node2", f"{TICKET} -R desk") == "4\n"
    until(cluster, "node3", '[ "$record_forced $record_acks" = "3 1" ]')
