"""Rules, tickets, tags, times and fence devices in "cluster import", by dry runs without a cluster."""
import pytest

from test_import import AB, ABC, CLUSTER, RESTART, cib, device, options, pairs, run, settings, unit

FENCE = "cluster.nodes.{}.fence.{}".format
PING = ('<clone id="pings"><primitive id="p" class="ocf" provider="pacemaker" type="ping">'
        '<instance_attributes><nvpair name="host_list" value="r1 r2 r3"/>'
        '<nvpair name="multiplier" value="10"/></instance_attributes>'
        '<operations><op name="monitor" interval="7s"/></operations></primitive></clone>')
TAG = '<tags><tag id="t"><obj_ref id="a"/><obj_ref id="b"/></tag></tags>'
TICKET = '<rsc_ticket rsc="a" ticket="site"/>'


@pytest.fixture(autouse=True)
def types_of_the_stage(tmp_path, monkeypatch):
    (tmp_path / "opt/cluster/lib/rgm").mkdir(parents=True)
    (tmp_path / "opt/cluster/lib/rgm/rtreg").symlink_to(CLUSTER.parent.parent / "lib/rgm/rtreg")
    monkeypatch.setenv("PARHELION_ROOT", str(tmp_path))


def nodes(text, *attributes):
    for n, given in enumerate(attributes, 1):
        text = text.replace(f'<node uname="n{n}"/>', f'<node uname="n{n}">{pairs("instance", given)}</node>')
    return text


def rule(*expressions, score='score="-INFINITY"', rsc="a"):
    """An expression is "ATTRIBUTE OPERATION [VALUE [TYPE]]".  One of them must hold."""
    inside = "".join("<expression " + " ".join(f'{key}="{word}"' for key, word in zip(
        ("attribute", "operation", "value", "type"), text.split())) + "/>" for text in expressions)
    return f'<rsc_location rsc="{rsc}"><rule boolean-op="or" {score}>{inside}</rule></rsc_location>'


def agent(kind, parameters=""):
    return device("d", parameters).replace("fence_d", kind)


def levels(*attributes):
    return f'<fencing-topology>{"".join(f"<fencing-level {a}/>" for a in attributes)}</fencing-topology>'


def check(text, expected):
    done = run(text)
    assert done.returncode == 0, done.stdout + done.stderr
    assert {key: settings(done.stdout).get(key) for key in expected} == expected


@pytest.mark.parametrize("expression, allowed", [
    ("x eq 9", "n2,n3"), ("x ne 9", "n1"), ("x lt 10", "n2,n3"), ("x lte 10", "n3"), ("x gt 9", "n1,n3"),
    ("x gte 9.5", "n1,n3"), ("x lt 9 string", "n1,n3"), ("x gt 9.0.1 version", "n1,n3"), ("x defined", "n3"),
    ("x not_defined", "n1,n2"), ("#uname gt N1", "n1"), ("#kind ne cluster", "n1,n2,n3")])
def test_rule(expression, allowed):
    check(nodes(cib(unit("a"), rule(expression)), "x=9", "x=10"), {"a-rg.Nodelist": allowed})


@pytest.mark.parametrize("text, seconds", [
    ("30 s", "30"), (" 30s ", "30"), ("2 minutes", "120"), ("1 H", "3600"), ("1500 ms", "2"), ("1.5m", "60"),
    ("1m30s", "60"), ("3000000us", "3"), ("+30", "30"), ("P1DT1S", "86401"), ("30 days", None), ("-3s", None),
    ("PT", None), ("99999999999h", None)])
def test_time(text, seconds):
    done = run(cib(unit("a", "", f'<operations><op name="start" timeout="{text}"/></operations>')))
    assert settings(done.stdout).get("rs.a.prop.Start_timeout") == seconds
    assert done.returncode == (0 if seconds else 37)


WHOLE = {
    "score-attribute": (nodes(cib(AB, rule("x defined", score='score-attribute="x"')), "x=1", "x=-1", "x=5"),
                        {"a-rg.Nodelist": "n3,n1"}),
    "standby": (nodes(cib(AB), "standby=on", "standby=off"),
                {"cluster.nodes.1.properties.standby": "strict", "cluster.nodes.2.properties.standby": None}),
    "ping": (cib(AB + PING, rule("pingd not_defined", "pingd lt 20") + '<rsc_order first="pings" then="a"/>'),
             {"rs.a-rg-pingd.ext.Hosts": "r1,r2,r3", "rs.a-rg-pingd.ext.Hosts_needed": "2",
              "rs.a-rg-pingd.prop.Thorough_probe_interval": "7", "a-rg.Nodelist": "n1,n2,n3",
              "rs.b-rg-pingd.type": None, "rs.p.type": None}),
    "the best ping": (cib(AB + PING, rule("pingd defined", score='score-attribute="pingd"')),
                      {"rs.a-rg-pingd.ext.Hosts_needed": "3"}),
    "tags": (cib(ABC, '<rsc_order first="t" then="c"/><rsc_location rsc="t" node="n1" score=" -5"/>', TAG),
             {f"rs.c.{RESTART}": "a{ANY_NODE},b{ANY_NODE}", "b-rg.Nodelist": "n3,n2"}),
    "a tag in a set": (cib(ABC, '<rsc_order><resource_set><resource_ref id="t"/><resource_ref id="c"/>'
                           "</resource_set></rsc_order>", TAG),
                       {f"rs.b.{RESTART}": "a{ANY_NODE}", f"rs.c.{RESTART}": "b{ANY_NODE}"}),
    "with several": (cib(ABC, '<rsc_colocation rsc="c" with-rsc="t" score="INFINITY"/>', TAG),
                     {"a-rg.Nodelist": "n1,n2,n3", "b-rg.Nodelist": "n1,n2,n3"}),
    "priority": (cib(unit("a", "priority=2.0") + unit("b", "priority=#default")),
                 {"a-rg.Priority": "502", "b-rg.Priority": None}),
    "meta attributes as parameters": (cib(unit("a", "", pairs("instance", "target_role=Stopped"))),
                                      {"rs.a.enabled": "TRUE"}),
    "lsb": (cib('<primitive id="a" class="lsb" type="exim4"/>'), {"rs.a.type": "systemd.exim4"}),
    "on-fail=ignore": (cib(unit("a", "", '<operations><op name="monitor" interval="9" on-fail="ignore"/>'
                                "</operations>")), {"rs.a.prop.Failover_mode": "LOG_ONLY"}),
    "a device for all nodes": (cib(f'<clone id="x">{pairs("meta", "priority=1 target-role=Started")}'
                                   + agent("fence_xvm", "pcmk_host_map=N1:vm1 pcmk_host_check=status")
                                   + "</clone>"),
                               {FENCE(1, "1.port"): "vm1", FENCE(3, "1.port"): "n3"}),
    "external/ipmi": (cib(agent("external/ipmi", "hostname=n2 ipaddr=bmc passwd=hunter2 interface=lanplus")),
                      {FENCE(2, "1.agent"): "fence_ipmilan", FENCE(2, "1.ip"): "bmc",
                       FENCE(2, "1.lanplus"): "1",
                       FENCE(2, "1.password_file"): "/etc/cluster/secrets/d.passwd", FENCE(2, "1.port"): None,
                       FENCE(1, "1.agent"): None}),
    "ssh": (cib(agent("external/ssh", "hostlist=n1")), {FENCE(1, "1.agent"): None}),
    "two devices in a level": (nodes(cib(device("apc", "") + device("wti", ""), "", levels(
        'target-pattern="[12]$" index="1" devices="apc,wti"',
        'target-attribute="rack" target-value="1" index="2" devices="wti"')), "rack=1"),
        {FENCE(2, "1.agent"): "fence_apc", FENCE(2, "1.2.agent"): "fence_wti",
         FENCE(1, "2.agent"): "fence_wti", FENCE(2, "2.agent"): None, FENCE(3, "1.agent"): None}),
    "blanks in a map": (cib(device("apc", "pcmk_host_map=MAP").replace("MAP", r"n1:VM\ one n2:VM\ two")),
                        {FENCE(1, "1.port"): "VM one", FENCE(2, "1.port"): "VM two"}),
}
STATUS = f'</configuration><status><node_state>{pairs("instance", "x=2")}</node_state></status>'
PARTIAL = {
    "can change while the cluster runs": cib(AB, rule("x lt 1")),
    "set it under <nodes> only": nodes(cib(AB, rule("x lt 1")), "x=1").replace("</configuration>", STATUS),
    "no node is the DC": cib(AB, rule("#is_dc eq true")),
    "reach fewer hosts": cib(AB + PING, rule("pingd gt 0")),
    "a scalable group cannot move": cib(f'<clone id="x">{unit("a")}</clone>{PING}', rule("pingd lt 1")),
    "pinged from all nodes": cib(AB + PING, '<rsc_location rsc="pings" node="n1" score="-1"/>'),
    "this form of ping": cib(AB + PING, "", options("symmetric-cluster=false")),
    "no node uses it": cib(agent("fence_ipmilan", "ip=bmc")),
    "name its nodes": cib(agent("fence_xvm", "port=vm1")),
    "all of them imported": cib(device("apc", ""), "", levels('target="n1" index="1" devices="apc,none"')),
    "a fence level needs": cib(device("apc", "") + device("sbd", ""), "",
                               levels('target="n1" index="1" devices="apc,sbd"')),
    "fencing-level: a heuristic": cib(device("heuristics_ping", ""), "",
                                      levels('target="n1" index="1" devices="heuristics_ping"')),
    "a heuristic alone": cib(device("heuristics_ping", "pcmk_host_list=n1")),
}


@pytest.mark.parametrize("case", WHOLE)
def test_translated(case):
    check(*WHOLE[case])


def test_a_ticket_is_left_out_and_disables_all_that_needs_it():
    text = cib(ABC, TICKET + '<rsc_colocation rsc="b" with-rsc="a" score="INFINITY"/>')
    assert run(text).returncode == 37
    said = run(text, "--partial").stdout
    assert "there are no tickets" in said.partition("Left out:")[2]
    assert [f'rs.{name}.enabled: (not set) -> "TRUE"' in said for name in "abc"] == [False, False, True]


@pytest.mark.parametrize("report", PARTIAL)
def test_left_out(report):
    done = run(PARTIAL[report])
    assert done.returncode == 37 and report in done.stdout.partition("Left out:")[2]
    assert ".agent" not in done.stdout
