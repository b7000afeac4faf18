#!/usr/bin/python3
"""Measures the page of the manager in Chromium on a lab, relative to its budgets.

    page.py STAGE [ROUNDS]

first view       from the navigation until the cards are painted; the user is logged in, the cache is empty, and the host is at rest
event to pixel   from the time of an event in clusterd until its result is painted
cable to pixel   from pulling a cable of the interconnect until the lost link is painted

Then the same with 500 more groups, without resources.  The browser and the nodes share the clock and the processors of the host.
"""
import contextlib
import os
import pathlib
import statistics
import sys
import time
import zlib

SOURCE = pathlib.Path(__file__).resolve().parents[1]
sys.path[:0] = [str(SOURCE / os.environ.get("BUILD", "build") / "tools/lab"), str(SOURCE / "tests/web")]

import harbour
from browser import Browser
from cluster_lab import Cluster
from clusterlab_lib import Lab
from manager_lab import Manager
from proving_lab import NoEffect

MANY = 500
# painted(selector) gives the time after the first frame that has such an element.
PAINTED = """
window.painted = (selector) => new Promise((done) => {
  new MutationObserver((changes, observer) => {
    if (!document.querySelector(selector)) return;
    observer.disconnect();
    requestAnimationFrame(() => setTimeout(() => done(Date.now())));
  }).observe(document, { subtree: true, childList: true, attributes: true });
});
window.result = painted('.card');
"""
# A second stream gives the first state, and the time of the first event after it.
LISTEN = """
window.stream?.close();
window.stream = new EventSource('/api/v1/events?encoding=gzip');
window.eventTime = new Promise((done) => stream.addEventListener('change', ({ data }) => done(JSON.parse(data).at)));
return new Promise((done) => stream.addEventListener('state', ({ data }) => done(data)));
"""


def idle_share(seconds=0.2):
    def idle():
        return float(pathlib.Path("/proc/uptime").read_text().split()[1])
    before = idle()
    time.sleep(seconds)
    return (idle() - before) / seconds / os.cpu_count()


def await_rest():
    """The last page and its queries must not take processor time from the next one."""
    for _ in range(100):
        if idle_share() > 0.75:
            return
    raise NoEffect("the host does not come to rest")


def first_view_ms(cluster, browser):
    address = browser.driver.current_url
    browser.driver.get("about:blank")
    browser.devtools("Network.clearBrowserCache")
    await_rest()
    browser.driver.get(address)
    return browser.script("return result.then((at) => at - performance.timeOrigin)")


def first_view_kb(cluster, browser):
    first_view_ms(cluster, browser)
    browser.see("If node3 dies")
    state = len(zlib.compress(browser.script(LISTEN).encode(), zlib.Z_BEST_SPEED))     # as the server does it
    return (browser.script("return performance.getEntries().reduce((sum, e) => sum + (e.transferSize ?? 0), 0)") + state) / 1000


def event_ms(cluster, browser):
    browser.script(LISTEN)
    browser.script("result = painted('.card .tag')")
    harbour.do(cluster, "clresourcegroup suspend web-rg")
    ms = browser.script("return result") - browser.script("return eventTime")
    harbour.do(cluster, "clresourcegroup resume web-rg")
    return ms


def cable_ms(cluster, browser):
    browser.script("result = painted('.arcs .lost')")
    pulled = time.time() * 1000
    cluster.lab.cut("node3", "priv1")
    ms = browser.script("return result") - pulled
    cluster.lab.heal()
    return ms


BUDGETS = [("first view", first_view_kb, 200, "kB"), ("first view", first_view_ms, 300, "ms"), ("event to pixel", event_ms, 200, "ms"),
           ("cable to pixel", cable_ms, 1000, "ms")]


def report(cluster, browser, rounds):
    browser.visit("admin")
    for name, measure, budget, unit in BUDGETS:
        values = []
        for _ in range(rounds):
            browser.see("Everything runs", "h1")
            browser.see("If node3 dies")
            values.append(measure(cluster, browser))
        median = statistics.median(values)
        print(f"{name:15} {median / budget:5.2f} of the budget of {budget} {unit}: median {median:.0f} {unit}, worst {max(values):.0f} {unit}", flush=True)


def add_groups(cluster):
    groups = [f"x{i}-rg" for i in range(MANY)]
    for i, nodes in enumerate(["node1,node2", "node2,node3", "node3,node1"]):
        cluster.cmd("node1", "clresourcegroup", "create", "-n", nodes, *groups[i::3], check=True, timeout=300)
    cluster.cmd("node1", "clresourcegroup", "online", "-M", *groups, check=True, timeout=300)


def main(stage, rounds=9):
    cluster = Cluster(Lab(f"bench-page-{os.getpid()}"), stage)
    try:
        manager = Manager(cluster)
        manager.up(3)
        harbour.add_services(cluster)
        with contextlib.closing(Browser(manager)) as browser:
            browser.devtools("Page.addScriptToEvaluateOnNewDocument", source=PAINTED)
            report(cluster, browser, int(rounds))
            add_groups(cluster)
            print(f"with {MANY} more groups:")
            report(cluster, browser, int(rounds))
            print("the overview is", browser.script("return document.documentElement.scrollHeight"), "px high")
    finally:
        cluster.lab.down()


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) in (2, 3) else __doc__)
