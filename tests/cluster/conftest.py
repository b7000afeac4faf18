"""Fixtures for tests on simulated machines.  The build tree is $BUILD, else build/ in the source tree."""

import os
import pathlib

import pytest

SOURCE = pathlib.Path(__file__).resolve().parents[2]
BUILD = SOURCE / os.environ.get("BUILD", "build")      # an absolute $BUILD is not changed
LAB_DIR = BUILD / "tools/lab"
needs_postgresql_15 = pytest.mark.skipif(not os.path.exists("/usr/lib/postgresql/15/bin/initdb"),
                                         reason="PostgreSQL 15 is not installed")


def pytest_collection_modifyitems(items):
    if os.geteuid() != 0:
        for item in items:
            item.add_marker(pytest.mark.skip(reason="simulated machines need root"))


@pytest.fixture(scope="module")
def lab_name(request):
    """A unique name, so that parallel test runs do not conflict."""
    return f"{request.module.__name__.replace('_', '-')}-{os.getpid()}"[-31:].strip("-")


@pytest.fixture(scope="module")
def make_lab(lab_name):
    """make_lab(nodes=3, ...) returns a running Lab.  A second argument creates a second one.  All are removed at the end."""
    from clusterlab_lib import Lab
    labs = []

    def make(suffix="", **options):
        lab = Lab(lab_name[:28] + suffix)
        labs.append(lab)
        lab.up(**options)
        return lab

    yield make
    for lab in labs:
        lab.down()


@pytest.fixture(scope="module")
def make_cluster(lab_name):
    """make_cluster(nodes=3, ...) starts the cluster of a test module and returns it.  The cluster is removed after the last test."""
    from cluster_lab import Cluster
    from clusterlab_lib import Lab
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))

    def make(**options):
        cluster.up(**options)
        return cluster

    yield make
    cluster.lab.down()


@pytest.fixture(scope="module")
def manager(lab_name):
    """Three nodes that run the manager, with a user for each role (tools/lab/manager_lab.py)."""
    from cluster_lab import Cluster
    from clusterlab_lib import Lab
    from manager_lab import Manager
    made = Manager(Cluster(Lab(lab_name), str(BUILD / "stage")))
    try:
        made.up()
        yield made
    finally:
        made.lab.down()


@pytest.fixture
def fs(tmp_path, request):
    """A cluster file system without a cluster.  An indirect parameter has the options of FileSystem."""
    from cfs_tools import FileSystem
    made = FileSystem(BUILD, folder=tmp_path, **getattr(request, "param", {}))
    try:
        made.start()
        yield made
    finally:
        made.stop()


def do(cluster, line, code=0, node="node1"):
    """Run a command line on a node, check its exit code, and return its output."""
    got = cluster.cmd(node, *line.split())
    assert got.returncode == code, f"{line}: {got.returncode} {got.stdout}{got.stderr}"
    return got.stdout + got.stderr
