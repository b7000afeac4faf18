"""Clusters whose nodes run different releases.

Old ones are built once, in $RELEASES, else in $PARHELION_CACHE/releases."""
import os
import pathlib
import subprocess
import sys

import pytest
from harness.places import BUILD, CACHE

HERE = pathlib.Path(__file__).resolve().parent

sys.path += [str(HERE.parent / "releases"), str(HERE.parent / "cluster")]


@pytest.fixture(scope="session")
def stages():
    """stages(commit) is the staged installation of that release; stages("new") that of this tree."""
    def stage(commit):
        if commit == "new":
            return str(BUILD / "stage")
        releases = os.environ.get("RELEASES", f"{CACHE}/releases")
        subprocess.run(["nice", HERE / "build-release", commit, releases], check=True)
        return f"{releases}/{commit}/build/stage"
    return stage


@pytest.fixture
def start(stages):
    """start(commit, nodes) returns a running cluster of that release.  With a level, it is uncommitted."""
    from clusterlab_lib import Lab
    from mixed_cluster import MixedCluster
    lab = Lab(f"upgrade-{os.getpid()}")

    def make(commit, nodes, level=""):
        lab.variables["LAB_LEVEL"] = str(level)
        cluster = MixedCluster(lab, stages, commit)
        cluster.up(nodes=nodes, takeover_ms=2000, setup=str(HERE / "lab-setup"))
        return cluster

    yield make
    lab.down()
