"""Fixtures for tests of the manager's page.  Each module gets a cluster of its own, with NODES nodes."""
import os
import pathlib
import sys

import pytest

BUILD = pathlib.Path(__file__).resolve().parents[2] / os.environ.get("BUILD", "build")
sys.path.insert(0, str(BUILD / "tools/lab"))

import harbour
from browser import DESKTOP, PHONE, Browser
from cluster_lab import Cluster
from clusterlab_lib import Lab
from manager_lab import Manager

AXE = """return axe.run({resultTypes: ['violations']}).then(({violations}) =>
    violations.flatMap(({id, impact, nodes}) => nodes.map((node) => `${impact} ${id}: ${node.target} ${node.failureSummary}`)))"""


@pytest.fixture(scope="module")
def manager(request):
    manager = Manager(Cluster(Lab(f"page-{os.getpid()}"), str(BUILD / "stage")))
    request.addfinalizer(manager.lab.down)
    manager.lab.variables.update(getattr(request.module, "LAB_VARIABLES", {}))
    manager.up(request.module.NODES)
    harbour.do(manager.cluster, "cluster rename -c harbour")
    return manager


@pytest.fixture(scope="module")
def cluster(manager):
    return manager.cluster


@pytest.fixture(scope="module")
def browser(manager):
    browser = Browser(manager)
    yield browser
    browser.close()


@pytest.fixture
def page(cluster, browser):
    """The overview of node1 for an administrator.  All nodes and cables work."""
    cluster.mend(timeout=60)
    browser.visit("admin")
    yield browser
    assert browser.errors() == []


@pytest.fixture
def inspect(browser):
    """inspect(name) checks the present view, dark, light and on a phone: axe-core finds nothing, and the page is not wider than the window.
    It keeps a screenshot of each."""
    def check(name):
        (BUILD / "screenshots").mkdir(exist_ok=True)
        if not browser.script("return 'axe' in window"):
            browser.script((BUILD / "axe-core/axe.min.js").read_text())
        findings = []
        for suffix, size, scheme in (("-phone", PHONE, "dark"), ("-light", DESKTOP, "light"), ("", DESKTOP, "dark")):
            browser.resize(size)
            browser.prefer(scheme)
            browser.settle()
            browser.screenshot(BUILD / "screenshots" / f"{name}{suffix}.png")
            findings += [f"{name}{suffix}: {finding}" for finding in browser.script(AXE)]
            if browser.script("return document.documentElement.scrollWidth") > size[0]:
                findings.append(f"{name}{suffix}: wider than the window")
        assert not findings, "\n".join(findings)

    return check
