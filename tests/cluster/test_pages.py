"""The commands in the pages of docs/ must work exactly as printed."""
import pytest

from conftest import BUILD, SOURCE
from pages import Reader
from ssh_lab import set_up_ssh

from clusterlab_lib import PATIENT_TAKEOVER_MS, Lab
from cluster_lab import Cluster


@pytest.fixture
def lab(lab_name):
    lab = Lab(lab_name)
    yield lab
    lab.down()


class PatientReader(Reader):
    """Gives the cluster that a page creates the timers of the other labs."""

    def run(self, where, text):
        super().run(where, text)
        if "cluster create" in text:
            self.cluster.cmd("node1", "cluster", "set", "-p", f"takeover_time={PATIENT_TAKEOVER_MS}", check=True)


def test_quickstart(lab):
    cluster = Cluster(lab, str(BUILD / "stage"))
    lab.up(nodes=3, clients=1, stage=cluster.stage)         # machines without a cluster, because the page creates it
    set_up_ssh(lab, "dropbear")
    assert PatientReader(cluster).read(SOURCE / "docs/quickstart.md") > 12


@pytest.mark.parametrize("page", ["operate", "placement", pytest.param("storage", marks=pytest.mark.long), "from-pacemaker", "from-sun-cluster",
                                  pytest.param("disks", marks=pytest.mark.long), pytest.param("containers", marks=pytest.mark.long),
                                  pytest.param("services", marks=pytest.mark.long), pytest.param("hot-standby", marks=pytest.mark.long)])
def test_page(lab, page):
    cluster = Cluster(lab, str(BUILD / "stage"))
    cluster.up(nodes=3)
    assert Reader(cluster).read(SOURCE / f"docs/{page}.md") > 2
