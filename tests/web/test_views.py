"""Each view and its actions, on three nodes with three services."""
import json
import tarfile
from xml.etree import ElementTree

import harbour
import pytest
from harbour import do
from selenium.webdriver import ActionChains, Keys

pytestmark = pytest.mark.long

NODES = 3


@pytest.fixture(scope="module", autouse=True)
def services(cluster):
    harbour.add_services(cluster)


@pytest.fixture(autouse=True)
def groups_at_home(cluster, page):
    do(cluster, "clresourcegroup remaster +")


def test_login_and_logout(page, inspect):
    page.script("window.isOld = true")
    page.click("Log out")
    page.wait(lambda: not page.script("return window.isOld"), "the reloaded page")      # the old one may show a form, too
    page.log_in("admin", "wrong")
    page.see("password", "[role=alert]")
    inspect("login")
    page.log_in("admin")
    page.see("anna (admin)")


def test_overview(page, inspect):
    page.see("Everything runs", "h1")
    assert page.text(".lane h3") == "node1 up node2 up node3 up"
    page.see("If node2 dies: node3 in", "[data-group=shop-rg]")
    page.see("If node3 dies: node2 in", "[data-group=wiki-rg]")
    page.see("ms · MTU", ".links")
    page.see("Quorum holds, also with 1 vote fewer")
    page.click("6 links")
    inspect("calm")
    page.click("Light")
    page.driver.refresh()
    page.find("html[data-theme=light] .card")
    page.script("localStorage.clear()")


def test_move_a_group_by_click(cluster, page, inspect):
    page.card("shop-rg", "node2").click()
    page.see("shop-ip shop-cache shop-api shop", ".graph h3")
    page.click("See its output on node2")
    page.see("start worker process", ".last-output")
    inspect("group")
    page.click("Move to node1")
    page.see("shop-rg goes online on node1", "dialog")
    assert "clresourcegroup switch -n node1 shop-rg" in page.text("dialog") and cluster.wait_online("shop-rg") == "node2"
    inspect("dry-run")
    page.confirm()
    page.see("shop-rg runs on node1", "h1")
    page.see("switched by anna@node2")


def test_actions_on_groups_and_resources(page):
    page.go("groups/web-rg?resource=web")
    for button, dry_run, result in (("Restart", "Stop of web", "web-rg runs on node1"), ("Take offline", "Stop of web", "web-rg is offline"),
                                    ("Bring online", "Start of web", "web-rg runs on node1"), ("Disable web", "Stop of web", "disabled"),
                                    ("Enable web", "Start of web", "Disable web"), ("Suspend recovery", "", "Resume recovery"),
                                    ("Resume recovery", "", "Suspend recovery")):
        page.click(button)
        page.confirm(dry_run)
        page.see(result, "main")


def test_without_a_mouse(page):
    def tab_to(text):
        page.wait(lambda: text in page.text(":is(a, button):focus-visible") or page.press(Keys.TAB), f"the focus on {text}")
        page.press(Keys.ENTER)

    page.press("2")
    page.see("shop-rg runs on node2", "h1")
    tab_to("Move to node3")
    tab_to("Run it")
    page.see("Done.", "dialog")
    page.press(Keys.ESCAPE, "1")
    page.card("shop-rg", "node3")


def test_more_tabs_than_connections(page):
    first = page.driver.current_window_handle
    for _ in range(7):
        page.driver.switch_to.new_window("tab")
        page.driver.get(page.manager.urls["node1"])
        page.see("Live from node1")
    # Not by page.visit(): it clears the cookie, and a tab that asks the server meanwhile loses its login.
    assert page.script("return fetch('/api/v1/session', {method: 'POST', body: JSON.stringify(arguments[0])}).then((reply) => reply.ok)",
                       {"user": "otto", "password": page.manager.password})
    for tab in set(page.driver.window_handles) - {first}:
        page.driver.switch_to.window(tab)
        page.driver.close()
    page.driver.switch_to.window(first)
    page.see("otto (operate)")
    page.go("groups/web-rg")
    page.click("Move to node2")
    page.confirm("web-rg goes offline")


def test_a_pulled_cable(cluster, page):
    cluster.lab.cut("node3", "priv1")
    page.see("priv1 to node1 and node2 lost", ".links")
    page.see("node3 has lost link 2", ".spoken[role=status]")
    cluster.lab.heal()
    page.see("Everything runs", "h1")


def test_wrong_role(cluster, page):
    page.visit("read")
    page.go("groups/shop-rg")
    page.find("#field-Nodelist[readonly]")
    page.see("Move to node1", 'button:disabled[title="This needs the role operate. rita has the role read."]')
    around_the_page = page.script("""return fetch('/api/v1/session').then((reply) => reply.json()).then(({ csrf }) => fetch('/api/v1/commands', {
        method: 'POST', headers: { 'X-CSRF-Token': csrf }, body: JSON.stringify({ argv: ['clrg', 'switch', '-n', 'node1', 'shop-rg'] }),
      })).then((reply) => reply.json())""")
    assert around_the_page["exit"] and cluster.wait_online("shop-rg") == "node2"
    page.visit("operate")
    page.go("groups/shop-rg")
    page.click("Move to node1")
    page.confirm()
    page.click("Configuration")
    page.see("Undo", 'button:disabled[title^="This needs the role admin"]')


def test_validate_answers_beside_the_field(cluster, page, inspect):
    do(cluster, "clresource disable web")
    page.go("groups/web-rg?resource=web")
    page.type("#field-Start_command", "/no/such/program" + Keys.ENTER)
    page.see("/no/such/program cannot be executed", ".property:has(#field-Start_command[aria-invalid=true])")
    do(cluster, "clresource enable web")
    inspect("properties")
    page.click("Discard")
    assert "nginx" in page.find("#field-Start_command").get_property("value")
    page.type("[type=search]", "restarts tried")
    page.type("#field-Retry_count", "1" + Keys.ENTER)
    page.see("Saved.", ".property")
    assert do(cluster, "scha_resource_get -O RETRY_COUNT -R web") == "1\n"


def test_history_undo_and_export(cluster, page, inspect):
    markup = "<img src=x onerror=alert(1)>"
    page.go("groups/web-rg")
    page.type("#field-RG_description", markup + Keys.ENTER)
    page.see("Saved.")
    page.click("Configuration")
    page.click("RG_description", ".menu")
    page.see(markup, "ins")
    inspect("configuration")
    page.click("Undo")
    page.confirm("RG_description")
    page.click("Show all changes since")
    page.see("rgm_rg_web-rg", "main .output")
    page.click("Export as text")
    exported = page.downloaded("harbour.txt").read_text()
    assert "rgm_rg_web-rg" in exported and markup not in exported
    page.click("Export as XML")
    assert ElementTree.parse(page.downloaded("harbour.xml")).getroot().get("name") == "harbour"


def test_what_if(cluster, page, inspect):
    page.click("What if", ".top")
    page.click("node2", ".map")
    page.card("shop-rg", "node3")
    page.see("is the longest interruption", "h1")
    fate = json.loads(do(cluster, "cluster simulate --crash node2 --json"))["groups"][0]
    assert_headline_is(page, fate["interrupted_ms"])
    inspect("whatif")
    page.click("is shut down")
    page.see("Stop on node2", "time-chart")
    page.click("is cut off")
    page.see("cluster simulate --cut node2")
    page.click("dies")
    page.click("node3", ".question")
    page.see("The whole cluster would stop", "h1")
    page.card("web-rg", "", "down")
    inspect("whatif-no-quorum")
    assert cluster.wait_online("shop-rg") == "node2"


def assert_headline_is(page, ms):
    number, unit = page.text("h1").split()[:2]
    assert float(number) * {"ms": 1, "s": 1000}[unit] == pytest.approx(ms, rel=0.01)


def test_timeline_and_replay_of_a_crash(cluster, page, inspect):
    cluster.lab.crash("node2")
    page.card("shop-rg", "node3")
    page.click("shop-rg went to node3")
    page.see("node2 died. node3 took over.")
    incidents = json.loads(do(cluster, "cluster timeline --short --json"))["incidents"]
    assert_headline_is(page, [gap for incident in incidents for gap in incident["interruptions"]][-1]["ms"])
    for words in ("to notice", "for the lease", "shop-api: Start on node3", "address up", "first answer"):
        page.see(words, "time-chart ol")
    inspect("timeline")

    page.click("Save as SVG")
    picture = ElementTree.parse(page.downloaded("timeline.svg")).getroot()
    assert "node2 died" in "".join(picture.itertext()) and picture.find(".//*[@class='method start']").get("fill").startswith("rgb")

    chart = page.find("time-chart svg")
    whole, detection = chart.rect, page.find(".phase.detection").rect
    begin = int(detection["x"] + detection["width"] + 10 - whole["x"] - whole["width"] / 2)     # from the middle of the chart
    width = int(whole["width"] / 2 - begin - 10)
    ActionChains(page.driver).move_to_element_with_offset(chart, begin, 0).click_and_hold().move_by_offset(width, 0).release().perform()
    page.see("s to ", ".tools small")
    zoom, address = page.text(".tools small"), page.driver.current_url
    assert not page.texts(".phase.detection")
    page.click("Copy link")
    page.see("Copied")
    page.open_login("node3")
    page.go(address.split("#/")[1])
    page.log_in("read")
    page.see(zoom, ".tools small")
    page.click("Show all")
    page.find(".phase.detection")

    page.click("Replay on the overview")
    page.card("shop-rg", "node2")
    for node, word in (("node2", "no answer"), ("node3", "starting")):
        page.wait(lambda: word in page.text(f"[data-group=shop-rg][data-node={node}]") or page.find("[type=range]").send_keys(Keys.RIGHT), word)
    inspect("replay")
    page.click("Play")
    page.card("shop-rg", "node3")
    page.card("web-rg", "node1")


def test_a_problem_and_its_cure(cluster, page, inspect):
    for node in cluster.nodes():
        cluster.lab.sh(node, "sed -i s/access_log/acces_log/ /etc/wiki.conf")
    cluster.cmd("node1", "clresourcegroup", "restart", "wiki-rg")
    cluster.lab.cut("node3", "priv1")
    page.see("wiki-rg is down", "h1")
    page.see('unknown directive "acces_log"')
    page.see("node3 has lost link 2")
    page.see("If node2 dies")
    inspect("overview")
    for _ in range(3):      # during a retry by the cluster, the command has nothing to decide
        page.click("Dry run")
        page.see("What would happen", "dialog[open]")
        if "wiki-rg goes online" in page.text("dialog"):
            break
        page.click("Cancel", "dialog")
    page.see("wiki-rg goes online", "dialog[open]")
    harbour.server(cluster, "wiki", 82)     # not earlier: a retry by the cluster would take the button away
    page.confirm("wiki-rg goes online")
    page.find(".card.run[data-group=wiki-rg]")
    page.click("wiki-rg", ".recent")
    page.see("without wiki-rg", "h1")
    page.find(".method.failed")
    inspect("timeline-failed")


def test_agent_builder(page, inspect):
    page.click("Agent Builder")
    for name, value in (("RT_VENDOR", "ACME"), ("RT_NAME", "no good"), ("START_CMD", "/usr/sbin/nginx")):
        page.type(f"#field-{name}", value)
    page.click("Generate and check")
    page.see("no good", ".result .refusal")
    page.type("#field-RT_NAME", "shop")
    page.click("ksh")
    page.click("Generate and check")
    page.see("agentcheck found no fault")
    inspect("builder")
    page.click("Download")
    with tarfile.open(page.downloaded("ACMEshop.tar.gz")) as archive:
        assert "ACMEshop/etc/ACME.shop" in archive.getnames()


def test_the_page_goes_on_at_another_node(cluster, page):
    page.go("groups/web-rg")
    page.see("web-rg runs on node1", "h1")
    page.wait(lambda: page.script("return performance.getEntries().some(({name}) => name.endsWith('/ticket'))"), "a ticket")
    cluster.lab.crash("node1")
    page.see("Live from node2")
    page.see("web-rg runs on node3", "h1")
    assert page.driver.current_url == page.manager.urls["node2"] + "/#/groups/web-rg"
    page.click("Move to node2")
    page.confirm()


def test_a_refused_ticket_is_explained(page):
    page.open_login()
    page.driver.get(page.manager.urls["node2"] + "/#ticket=old&view=/groups/web-rg")
    page.see("Your login could not follow", "[role=alert]")
    page.log_in("read")
    page.see("web-rg runs on", "h1")


def test_old_data_are_marked(cluster, page, inspect):
    cluster.lab.cut("client1", "pub0", silent=True)
    page.see("Old data: node1 last knew this at", "[role=alert]")
    page.see("The present state is not known", "h1")
    inspect("old-data")
    cluster.lab.heal()
    page.see("Live from node")


def test_a_fault_that_a_monitor_finds(cluster, page, inspect):
    cluster.lab.sh("node1", "pkill -KILL -x nginx")
    page.click("asked for a restart", ".recent")
    page.see("at least", "h1")
    inspect("timeline-at-least")


def test_a_node_without_quorum(cluster, page, inspect):
    for node in cluster.nodes():
        cluster.lab.crash(node)
    page.see("does not answer")
    cluster.lab.boot("node1")
    page.log_in("admin")
    page.see("This node is not a member")
    page.see("Old data: node1 last knew this at", "[role=alert]")
    inspect("no-quorum")
    page.click("Groups")
    page.see("is here", ".reasons")
    cluster.mend(timeout=60)
    page.see("Live from node1")
    page.go("timeline")
    page.click("All groups", ".menu")
    page.see("The whole cluster was down from some time after")
    inspect("timeline-outage")
