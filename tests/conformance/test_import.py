"""The translation of "cluster import", by dry runs without a cluster.  The resources are systemd units, which need not be installed."""
import os
import re
import subprocess
from pathlib import Path

import pytest

CLUSTER = Path(__file__).resolve().parents[2] / os.environ.get("BUILD", "build") / "stage/usr/cluster/bin/cluster"
RESTART = "prop.Resource_dependencies_offline_restart"


def pairs(kind, text):
    return f"<{kind}_attributes>" + "".join('<nvpair name="{}" value="{}"/>'.format(*p.split("=", 1)) for p in text.split()) + f"</{kind}_attributes>"


def unit(name, meta="", inside=""):
    return f'<primitive id="{name}" class="systemd" type="{name}">{pairs("meta", meta)}{inside}</primitive>'


def device(name, parameters):
    return f'<primitive id="{name}" class="stonith" type="fence_{name}">{pairs("instance", parameters)}</primitive>'


def cib(resources, constraints="", more=""):
    """The three parts are in the lines 2, 3 and 4."""
    return ('<cib><configuration><nodes><node uname="n1"/><node uname="n2"/><node uname="n3"/></nodes>\n'
            f"<resources>{resources}</resources>\n<constraints>{constraints}</constraints>\n{more}</configuration></cib>")


def run(text, *more):
    done = subprocess.run([CLUSTER, "import", "--from-pacemaker", "-", "--dry-run", *more], input=text, capture_output=True, text=True)
    assert "hunter2" not in done.stdout + done.stderr
    return done


def settings(output):
    """Keys of a group begin with its name instead of "rg.prop"."""
    return {key.replace("rg.prop", table.split()[0].removeprefix("rgm_rg_")): value for table in re.split("^table ", output, flags=re.M)[1:]
            for key, value in re.findall(r'  (\S+): \(not set\) -> "(.*)"', table)}


def options(text):
    return "<crm_config>" + pairs("x", text).replace("x_attributes", "cluster_property_set") + "</crm_config>"


AB = unit("a") + unit("b")
ABC = AB + unit("c")
SET = '<resource_set><resource_ref id="a"/><resource_ref id="b"/><resource_ref id="c"/></resource_set>'
PREFER = '<rsc_location rsc="a" node="n3" score="50"/>'
WHOLE = {
    "group": (cib(f'<group id="g">{unit("a")}{unit("b", "target-role=Stopped")}{unit("c")}</group>'),
              {f"rs.c.{RESTART}": "b", "rs.a.enabled": "TRUE", "rs.b.enabled": "FALSE", "rs.c.enabled": "FALSE"}),
    "unmanaged": (cib(unit("a", "is-managed=false")), {"rs.a.enabled": "FALSE"}),
    "clones": (cib(f'<clone id="x">{unit("a")}</clone><clone id="y">{pairs("meta", "clone-max=2 interleave=true")}{unit("b")}</clone>',
                   '<rsc_order first="x" then="y"/>'), {"x.Desired_primaries": "3", "y.Maximum_primaries": "2", f"rs.b.{RESTART}": "a{LOCAL_NODE}"}),
    "mandatory wins": (cib(ABC, f'<rsc_order kind="Optional">{SET}</rsc_order><rsc_order first="a" then="b"/>'),
                       {f"rs.b.{RESTART}": "a{ANY_NODE}", "rs.c.prop.Resource_dependencies_weak": "b{ANY_NODE}"}),
    "apart": (cib(ABC, f'<rsc_colocation score="-INFINITY">{SET}</rsc_colocation>'), {"c-rg.RG_affinities": "--a-rg,--b-rg"}),
    "follower": (cib(AB, PREFER + '<rsc_colocation rsc="a" with-rsc="b" score="INFINITY"/>'),
                 {"a-rg.RG_affinities": "+++b-rg", "b-rg.Nodelist": "n3,n1,n2", "b-rg.Failback": "TRUE"}),
    "sticky": (cib(AB, PREFER, f'<rsc_defaults>{pairs("meta", "resource-stickiness=100")}</rsc_defaults>'),
               {"a-rg.Nodelist": "n3,n1,n2", "a-rg.Failback": None}),
    "ban": (cib(AB, '<rsc_location rsc="a"><rule score="-INFINITY"><expression attribute="#uname" operation="ne" value="n2"/></rule></rsc_location>'),
            {"a-rg.Nodelist": "n2"}),
    "times": (cib(unit("a", "migration-threshold=3", '<operations><op name="start" timeout="PT1M30S"/></operations>'), "",
                  f'<op_defaults>{pairs("meta", "timeout=1500ms")}</op_defaults>'),
              {"rs.a.prop.Start_timeout": "90", "rs.a.prop.Stop_timeout": "2", "rs.a.prop.Retry_count": "2", "rs.a.monitored": "FALSE"}),
    "a time without T": (cib(unit("a", "", '<operations><op name="start" timeout="P40S"/></operations>')), {"rs.a.prop.Start_timeout": "40"}),
    "restarts of a fence device": (cib(device("ilo", "pcmk_host_list=n1").replace("</primitive>", pairs("meta", "migration-threshold=5") + "</primitive>"),
                                       "", options("maintenance-mode=false")), {"cluster.nodes.1.fence.1.agent": "fence_ilo"}),
    "UTF-8": (cib(f'<group id="g" description="Bücher">{AB}</group>'), {"g.RG_description": "Bücher"}),
    "fencing-enabled": (cib(AB + device("ilo", "pcmk_host_list=n1"), "", options("stonith-enabled=true fencing-enabled=false fencing-timeout=9")),
                        {"rs.a.prop.Failover_mode": None, "cluster.nodes.1.fence.1.agent": None}),
    "Pacemaker 3": (cib(AB + device("ilo", "pcmk_host_list=n1"), "",
                        options("fencing-enabled=true fencing-timeout=2min stonith-timeout=9 fencing-action=off fencing-reaction=panic "
                                "fencing-max-attempts=5 fencing-watchdog-timeout=9 stop-removed-resources=true cancel-removed-actions=true")),
                    {"rs.a.prop.Failover_mode": "HARD", "cluster.nodes.1.fence.1.timeout": "120"}),
    "on-fail=fence": (cib(unit("a", "migration-threshold=3", '<operations><op name="monitor" interval="9" on-fail="fence"/></operations>') +
                          unit("b", "", '<operations><op name="start" on-fail="fence"/></operations>')),
                      {"rs.a.prop.Retry_count": "0", "rs.a.prop.Failover_mode": "HARD", "rs.b.prop.Retry_count": None}),
    "sbd": (cib(AB + device("sbd", "pcmk_delay_max=30").replace("fence_sbd", "external/sbd") + device("ilo", ""), "",
                '<fencing-topology><fencing-level target="n1" index="1" devices="sbd"/><fencing-level target="n1" index="2" devices="ilo"/>'
                '</fencing-topology>'), {"cluster.nodes.1.fence.1.agent": "fence_ilo", "rs.a.enabled": "TRUE"}),
    "names": (cib(unit("a_b") + unit("a.b")), {"rs.a_b-2.type": "systemd.a.b"}),
    "fencing": (cib(device("apc", "pcmk_host_map=n1:7;n2:8 passwd=hunter2") + device("ilo", "pcmk_host_list=n1"), "",
                    '<fencing-topology><fencing-level target="n1" index="5" devices="apc"/><fencing-level target="n1" index="2" devices="ilo"/>'
                    '</fencing-topology>'),
                {"cluster.nodes.1.fence.1.agent": "fence_ilo", "cluster.nodes.1.fence.2.port": "7", "cluster.nodes.3.fence.1.agent": None,
                 "cluster.nodes.2.fence.1.passwd_file": "/etc/cluster/secrets/apc.passwd"}),
}
PARTIAL = {     # the report, and whether the resource b is enabled
    "line 4: future": (cib(AB, "", "<future/>"), "TRUE"),
    "line 3: rsc_order: future": (cib(AB, '<rsc_order first="a" then="b" future="1"/>'), "TRUE"),
    "line 2: op": (cib(unit("b", "", '<operations><op name="monitor" interval="P1M"/></operations>')), "TRUE"),
    "line 2: priority": (cib(unit("b", "priority=high")), "TRUE"),
    "line 2: master m: only an OCF agent": (cib(f'<master id="m">{unit("a")}</master>{unit("b")}', '<rsc_order first="m" then="b"/>'), "FALSE"),
    'line 2: primitive a: the class "nagios"': (cib(f'<group id="g"><primitive id="a" class="nagios" type="a"/>{unit("b")}</group>'), "FALSE"),
    "line 3: rsc_order: dependencies must not": (cib(AB, '<rsc_order first="b" then="a"/><rsc_order first="a" then="b"/>'), "FALSE"),
    "line 3: rsc_ticket": (cib(AB, '<rsc_ticket rsc="b" ticket="t" loss-policy="future"/>'), "FALSE"),
    "line 2: url": (cib(AB + device("x", "pcmk_host_list=n1 url=https://me:hunter2@host")), "TRUE"),
}
REFUSED = {
    "line 1 is not well-formed": ("<cib passwd=hunter2>",),
    "no DOCTYPE": ('<!DOCTYPE cib [<!ENTITY e SYSTEM "/etc/passwd">]>' + cib("&e;"),),
    "no <cib>": ("<html/>",),
    "more than 2000": (cib(unit("a") * 2001),),
    "no node n9": (cib(AB), "--node", "n9=x"),
    "two nodes would become n2": (cib(AB), "--node", "n1=n2"),
    "OLD=NEW": (cib(AB), "--node", "n1"),
}


@pytest.mark.parametrize("case", WHOLE)
def test_translated(case):
    text, expected = WHOLE[case]
    done = run(text)
    assert done.returncode == 0, done.stdout + done.stderr
    assert {key: settings(done.stdout).get(key) for key in expected} == expected


@pytest.mark.parametrize("report", PARTIAL)
def test_left_out(report):
    text, enabled = PARTIAL[report]
    assert run(text).returncode == 37
    done = run(text, "--partial")
    assert done.returncode == 0 and report in done.stdout.partition("Left out:")[2]
    assert settings(done.stdout)["rs.b.enabled"] == enabled


@pytest.mark.parametrize("reason", REFUSED)
def test_refused(reason):
    done = run(*REFUSED[reason])
    assert done.returncode == 3 and reason in done.stderr and not done.stdout
