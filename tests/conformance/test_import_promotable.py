"""The translation of promotable clones by "cluster import", by dry runs without a cluster."""
import os

import pytest

from test_import import RESTART, cib, options, pairs, run, settings, unit

needs_agents = pytest.mark.skipif(not os.path.exists("/usr/lib/ocf/resource.d/heartbeat/Stateful"),
                                  reason="needs packaging/long-packages")


def agent(name: str = "heartbeat:Stateful", operations: str = "") -> str:
    provider, _, kind = name.partition(":")
    return (f'<primitive id="a" class="ocf" provider="{provider}" type="{kind}">'
            f"<operations>{operations}</operations></primitive>")


def clone(meta: str = "", inside: str = agent()) -> str:
    """It is followed by the resource b."""
    return f'<clone id="c">{pairs("meta", "promotable=true " + meta)}{inside}</clone>{unit("b")}'


WITH = '<rsc_colocation rsc="b" with-rsc="c" with-rsc-role="Promoted" score="INFINITY"/>'
AFTER = '<rsc_order first="c" first-action="promote" then="b" then-action="start"/>'
OPERATIONS = ('<op name="monitor" interval="3" role="Promoted" timeout="9"/><op name="notify" timeout="13"/>'
              '<op name="monitor" interval="4" role="Unpromoted" timeout="8"/>'
              '<op name="promote" timeout="11"/><op name="demote" timeout="12"/>')
WHOLE: dict[str, tuple[str, dict[str, str | None]]] = {
    "usual": (cib(clone("promoted-max=1 clone-max=2"), WITH + AFTER), {
        "c.Desired_primaries": "2", "rs.a.ext.Promoted_by": "a-promoted", "c-promoted.RG_affinities": "++c",
        "rs.a-promoted.type": "OCF.promoted", f"rs.a-promoted.{RESTART}": "a", "rs.b.enabled": "TRUE",
        "b-rg.RG_affinities": "+++c-promoted", f"rs.b.{RESTART}": "a-promoted"}),
    "master": (cib(f'<master id="c">{pairs("meta", "master-max=1 master-node-max=1")}{agent()}</master>'
                   + unit("b"), WITH.replace("Promoted", "Master")), {"b-rg.RG_affinities": "+++c-promoted"}),
    "any instance": (cib(clone(), '<rsc_order first="c" then="b"/>'), {f"rs.b.{RESTART}": "a{ANY_NODE}"}),
    "in reverse": (cib(clone(), '<rsc_order first="b" first-action="stop" then="c" then-action="demote"/>'),
                   {f"rs.b.{RESTART}": "a-promoted{ANY_NODE}"}),
    "sets": (cib(clone(), '<rsc_order><resource_set action="promote"><resource_ref id="c"/></resource_set>'
                 '<resource_set><resource_ref id="b"/></resource_set></rsc_order>'),
             {f"rs.b.{RESTART}": "a-promoted{ANY_NODE}"}),
    "locations": (cib(clone(), '<rsc_location rsc="c" node="n1" score="-INFINITY"/>'
                      '<rsc_location rsc="c" role="Promoted" node="n3" score="50"/>'),
                  {"c.Nodelist": "n2,n3", "c-promoted.Nodelist": "n3,n2", "c-promoted.Failback": None}),
    "opt-in": (cib(clone(), '<rsc_location rsc="c" node="n2" score="0"/>',
                   options("symmetric-cluster=false")),
               {"c-promoted.Nodelist": "n2", "rs.a-promoted.enabled": "TRUE"}),
    "not promoted": (cib(clone("target-role=Unpromoted"), WITH),
                     {"rs.a.enabled": "TRUE", "rs.a-promoted.enabled": "FALSE", "rs.b.enabled": "FALSE"}),
    "operations": (cib(clone("notify=true", agent("heartbeat:redis", OPERATIONS))), {
        "rs.a.ext.Promoted_probe_interval": "3", "rs.a.prop.Thorough_probe_interval": "4",
        "rs.a.ext.Probe_timeout": "8", "rs.a-promoted.prop.Start_timeout": "11",
        "rs.a-promoted.prop.Stop_timeout": "12", "rs.a.ext.Clone_notify_timeout": "13",
        "rs.a.ext.Clone_notify": "TRUE"}),
    "no notifications": (cib(clone("", agent("heartbeat:redis"))), {"rs.a.ext.Clone_notify": "FALSE"}),
}
DATABASE = "cluster database create --adopt NODE --data-dir DIR --address HOST NAME"
PARTIAL = [
    pytest.param(clone("", agent("heartbeat:pgsql")), WITH, DATABASE, id="pgsql"),
    pytest.param(clone("", agent("heartbeat:pgsqlms")), AFTER, DATABASE, id="pgsqlms"),
    pytest.param(clone("", agent("linbit:drbd")), WITH, "cldevicegroup create -t drbd", id="drbd"),
    pytest.param(clone("promoted-max=2"), WITH, "exactly one instance", id="two promoted"),
    pytest.param(clone("", f'<group id="g">{agent()}</group>'), WITH, "clone of one primitive", id="group"),
    pytest.param(clone("", agent("heartbeat:Dummy")), WITH, "cannot be promoted", id="no promote",
                 marks=needs_agents),
    pytest.param(clone(), WITH.replace("Promoted", "Unpromoted"), "the only role", id="unpromoted",
                 marks=needs_agents),
]


@needs_agents
@pytest.mark.parametrize("case", WHOLE)
def test_translated(case: str) -> None:
    text, expected = WHOLE[case]
    done = run(text)
    assert done.returncode == 0, done.stdout + done.stderr
    assert {key: settings(done.stdout).get(key) for key in expected} == expected


@pytest.mark.parametrize("resources, constraints, report", PARTIAL)
def test_left_out(resources: str, constraints: str, report: str) -> None:
    done = run(cib(resources, constraints), "--partial")
    assert done.returncode == 0 and report in done.stdout.partition("Left out:")[2]
    assert settings(done.stdout)["rs.b.enabled"] == "FALSE"
