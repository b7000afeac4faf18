"""The strips of days, and the way from a day to its incident."""
import json
import time

import pytest
from harbour import do, server

pytestmark = pytest.mark.long

NODES = 3
DAY_MS = 86400_000


def test_a_day_leads_to_its_incident(cluster, page, inspect):
    """node3 brings a record of earlier days along, which no journal has."""
    do(cluster, "cluster service add shop --address app1 --port 80 -n node2,node1 --run",
       server(cluster, "shop", 80))
    noon = int(time.mktime((*time.localtime()[:3], 12, 0, 0, 0, 0, -1))) * 1000
    lines = [(-20 * DAY_MS, "serving", "node1"), (-9 * DAY_MS, "planned", "switched by root"),
             (-9 * DAY_MS + 900, "serving", "node2"), (-5 * DAY_MS, "service_failure", "<b>it hangs</b>"),
             (-5 * DAY_MS + 42_000, "serving", "node1"), (-3 * DAY_MS - 6 * 3600_000, "unknown", ""),
             (-3 * DAY_MS + 11 * 3600_000, "serving", "node2")]
    cluster.lab.crash("node3")
    cluster.lab.disk_path("node3", "/var/cluster/availability").write_text(
        "parhelion availability 1\n"
        + "".join(f"{noon + at}\t{state}\tshop\tshop-rg\t{detail}\n" for at, state, detail in lines))
    cluster.mend()
    cluster.lab.crash("node2")
    cluster.wait_online("shop-rg", "node1")

    page.click("Availability")
    page.see("in 3 interruptions", "[aria-label=shop]")
    looks = page.script("return [...document.querySelectorAll('.strip .day')]"
                        ".map((day) => day.classList[1] ?? '')")
    assert len(looks) == 30 and looks[:9] == [""] * 9
    assert {i - 29: look for i, look in enumerate(looks[9:], 9) if look != "served"} == {
        -9: "planned", -5: "lost", -3: "unknown", 0: "lost"}
    percent = json.loads(do(cluster, "cluster availability --json"))["services"][0]["percent"]
    assert float(page.text("h1").split()[-2]) == pytest.approx(percent, abs=0.001)
    page.click("in 3 interruptions")
    page.see("The service failed: <b>it hangs</b>")
    inspect("availability")

    page.find(".strip a:last-child").click()
    page.see("node2 died. node1 took over.")
    page.find("time-chart svg")
    page.click("Availability")
    page.find(".strip a.lost").click()
    page.see("42.0 s without shop-rg", "h1")
    page.see("<b>it hangs</b>. Then it served on node1.")
    inspect("timeline-recorded")

    page.click("Availability")
    page.click("7 days")
    page.see("in 2 interruptions", "[aria-label=shop]")
    assert len(page.texts(".strip .day")) == 7
