"""Clusters whose nodes run different releases.  Old ones are built in $RELEASES, else in BUILD/releases."""
import os
import pathlib
import subprocess
import sys

import pytest

HERE = pathlib.Path(__file__).resolve().parent
BUILD = HERE.parents[1] / os.environ.get("BUILD", "build")

sys.path.insert(0, str(BUILD / "tools/lab"))


@pytest.fixture(scope="session")
def stages():
    """stages(commit) is the staged installation of that release; stages("new") that of this tree."""
    def stage(commit):
        if commit == "new":
            return str(BUILD / "stage")
        releases = os.environ.get("RELEASES", BUILD / "releases")
        subprocess.run([HERE / "build-release", commit, releases], check=True)
        return f"{releases}/{commit}/build/stage"
    return stage


@pytest.fixture
def start(stages):
    """start(commit, nodes) returns a running cluster of that release."""
    from clusterlab_lib import Lab
    from mixed_cluster import MixedCluster
    lab = Lab(f"upgrade-{os.getpid()}")

    def make(commit, nodes):
        cluster = MixedCluster(lab, stages, commit)
        cluster.up(nodes=nodes)
        return cluster

    yield make
    lab.down()
