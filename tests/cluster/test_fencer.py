"""The program fencer, with agents that record their input, and with those of the package fence-agents."""

import json
import os
import signal
import subprocess

import pytest

from conftest import BUILD

FENCER = BUILD / "src/node/fence/fencer"
REAL = [pytest.mark.long,
        pytest.mark.skipif(not os.path.exists("/usr/sbin/fence_dummy"),
                           reason="needs packaging/long-packages")]
POWER = '<action name="on"/><action name="off"/><action name="reboot"/><action name="status"/>'
FABRIC = '<action name="on" automatic="1"/><action name="off"/><action name="status"/>'
# As in the FenceAgentAPI, the last value of a name counts.
AGENT = """#!/bin/sh
cd {root}
cat >input
while IFS== read -r name value; do
    case $name in action|option) action=$value ;; plug) plug=$value ;; esac
done <input
[ $action = metadata ] && exec echo '<resource-agent>{parameters}{actions}</resource-agent>'
echo $action $plug >>calls
{before}
case $action in
off) touch off.$plug ;;
on) rm -f off.$plug ;;
status) [ -e off.$plug ] && exit 2 ;;
esac
exit 0
"""


class Bench:
    def __init__(self, root):
        self.root, self.env = root, {**os.environ, "PARHELION_ROOT": str(root)}

    def agent(self, name="fence_a", actions=POWER, parameters="", before=""):
        path = self.root / "opt/cluster/lib/fence" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(AGENT.format(root=self.root, actions=actions, parameters=parameters, before=before))
        path.chmod(0o755)

    def secret(self, text):
        path = self.root / "secret"
        path.write_text(text)
        path.chmod(0o600)
        return str(path)

    def order(self, op, settings, action="off"):
        table = {f"cluster.nodes.2.fence.{key}": value for key, value in settings.items()}
        table |= {"cluster.nodes.2.name": "beta", "cluster.properties.fencing_action": action}
        return json.dumps({"op": op, "node": 2, "table": table})

    def run(self, *order, **more):
        return json.loads(subprocess.run([FENCER], input=self.order(*order, **more), env=self.env, text=True,
                                         capture_output=True, check=True).stdout)

    def lines(self, name):
        return (self.root / name).read_text().splitlines() if (self.root / name).exists() else []


@pytest.fixture
def bench(tmp_path):
    return Bench(tmp_path)


def declare(*names, required=()):
    return "".join(f'<parameter name="{n}" required="{int(n in required)}"/>' for n in names)


@pytest.mark.parametrize("stored", [{"1.action": "off"}, {"1.option": "off"}, {"1. action": "off"},
                                    {"1.ip": "x\naction=off"}])
def test_a_status_switches_nothing(bench, stored):
    bench.agent()
    bench.run("status", {"1.agent": "fence_a", **stored})
    assert set(bench.lines("calls")) <= {"status"}


def test_a_heuristic_counts_only_beside_a_real_device(bench):
    bench.agent()
    bench.agent("fence_heuristics_a")
    alone = {"1.agent": "fence_heuristics_a"}
    assert "a heuristic alone fences nothing" in str(bench.run("fence", alone)) and not bench.lines("calls")
    assert "fence_heuristics_a and fence_a" in str(bench.run("fence", alone | {"1.2.agent": "fence_a"}))


@pytest.mark.parametrize("action, stored, actions, calls", [
    ("off", {}, POWER, ["off", "status"]),
    ("off", {"1.action": "monitor"}, POWER, ["off", "status"]),
    ("reboot", {}, POWER, ["reboot"]),
    ("reboot", {"1.action": "off"}, POWER, ["off", "status"]),
    ("off", {"1.action": "reboot"}, POWER, ["reboot"]),
    ("reboot", {}, '<action name="on"/><action name="status"/>', ["off", "status", "on"]),
    ("reboot", {}, FABRIC, ["off", "status"]),
    ("reboot", {}, "", ["off"]),
])
def test_actions(bench, action, stored, actions, calls):
    bench.agent(actions=actions)
    assert bench.run("fence", {"1.agent": "fence_a", **stored}, action=action) == {"by": "fence_a"}
    assert bench.lines("calls") == calls
    assert "nodename=beta" in bench.lines("input")


def test_two_power_supplies_are_off_together(bench):
    bench.agent()
    both = {"1.agent": "fence_a", "1.plug": "x", "1.2.agent": "fence_a", "1.2.plug": "y"}
    assert bench.run("fence", both, action="reboot") == {"by": "fence_a and fence_a"}
    assert bench.lines("calls") == ["off x", "status x", "off y", "status y", "on x", "on y"]
    bench.agent(before="[ $plug = y ] && { echo no route; exit 1; }")
    assert bench.run("fence", both) == {"error": "fence_a (fence.1.2): no route"}
    assert bench.run("fence", {**both, "3.agent": "fence_a", "3.plug": "z"}) == {"by": "fence_a"}


@pytest.mark.parametrize("before, error", [
    ("[ $action = status ] && exit 0", "the agent says that the node is still on"),
    ("[ $action = status ] && { echo gone >&2; exit 1; }", "it is not known whether the node is off: gone"),
    ("exit 1", "no output"),
    ("kill -9 $$", "no output"),
    ("printf 'a\\033b\\n\\n'; exit 1", "a\\x1bb"),
    ("grep passwd input; exit 1", "passwd=(hidden)"),
    ("sleep 100", "no answer within 1 s"),
    ("exec yes", "no answer within 1 s"),
])
def test_failures(bench, before, error):
    bench.agent(before=before)
    settings = {"1.agent": "fence_a", "1.passwd_file": bench.secret("hunter2\n"),
                "1.timeout": "1" if "1 s" in error else "60"}
    assert bench.run("fence", settings) == {"error": f"fence_a (fence.1): {error}"}


def test_parameters(bench):
    bench.agent(parameters=declare("plug", "passwd", "token_file", "ssl-insecure", required=["plug"]))
    settings = {"1.agent": "fence_a", "1.passwd_file": bench.secret("one two\r\n"),
                "1.token_file": "/run/own", "1.ssl_insecure": "1", "1.nodename": "beta.example"}
    assert bench.run("status", settings)["devices"] == [dict(name="fence.1", agent="fence_a", power="on")]
    assert sorted(bench.lines("input")) == ["action=status", "nodename=beta.example", "passwd=one two",
                                            "plug=beta", "ssl_insecure=1", "token_file=/run/own"]
    settings["1.secret_file"] = settings["1.passwd_file"]
    assert bench.run("status", settings)["devices"][0]["unknown"] == "secret_file"
    assert bench.run("fence", settings) == {"by": "fence_a"}
    assert not [line for line in bench.lines("input") if line.startswith("secret")]


def test_an_agent_that_needs_its_password_for_every_action(bench):
    bench.agent()
    (bench.root / "opt/cluster/lib/fence/fence_a").write_text("#!/bin/sh\ngrep -qx passwd=sesame\n")
    settings = {"1.agent": "fence_a", "1.passwd_file": bench.secret("sesame")}
    assert bench.run("fence", settings) == {"by": "fence_a"}


def test_the_agent_gets_the_bytes_of_the_password(bench):
    bench.agent()
    settings = {"1.agent": "fence_a", "1.passwd_file": bench.secret("")}
    for saved, given in (b"p\xe4ss\n", b"p\xe4ss"), ("päss\r\n".encode("utf-16"), "päss".encode()):
        (bench.root / "secret").write_bytes(saved)
        assert bench.run("fence", settings) == {"by": "fence_a"}
        assert b"passwd=" + given in (bench.root / "input").read_bytes().split(b"\n")


def test_only_fabric_devices_unfence(bench):
    bench.agent()
    bench.agent("fence_b", actions=FABRIC)
    settings = {"1.agent": "fence_a", "2.agent": "fence_b", "2.plug": "7", "3.agent": "fence_missing"}
    assert "by" in bench.run("unfence", settings)
    assert bench.lines("calls") == ["on 7"]
    bench.agent("fence_b", actions=FABRIC, before="echo locked; exit 1")
    assert bench.run("unfence", settings) == {"error": "fence_b (fence.2): locked"}


def test_a_cancelled_order_leaves_no_process(bench):
    os.mkfifo(bench.root / "alive")
    bench.agent(before="sleep 1000 >alive & wait")
    with subprocess.Popen([FENCER], stdin=subprocess.PIPE, env=bench.env, text=True) as fencer:
        fencer.stdin.write(bench.order("fence", {"1.agent": "fence_a"}))
        fencer.stdin.close()
        with open(bench.root / "alive") as alive:
            fencer.send_signal(signal.SIGTERM)
            assert alive.read() == ""       # returns when the child of the agent has ended
    assert fencer.returncode == 128 + signal.SIGTERM


class TestRealAgents:
    pytestmark = REAL

    def test_dummy(self, bench):
        power = bench.root / "power"
        settings = {"1.agent": "fence_dummy", "1.status_file": str(power)}
        power.write_text("on")
        assert bench.run("status", {**settings, "1.action": "off"})["devices"][0]["power"] == "on"
        assert power.read_text() == "on"
        assert bench.run("fence", {**settings, "1.action": "monitor"}) == {"by": "fence_dummy"}
        assert power.read_text() == "off"
        assert bench.run("fence", settings, action="reboot") == {"by": "fence_dummy"}
        assert power.read_text() == "on"

    def test_kdump_gets_the_name_of_the_node(self, bench):
        """It listens for the crash kernel of that node; here in a network of its own."""
        order = bench.order("fence", {"1.agent": "fence_kdump"}, action="reboot").replace("beta", "127.0.0.1")
        send = "/usr/libexec/fence-agents/fence_kdump_send -i 1 -c 30 127.0.0.1"
        script = f"ip link set lo up; {send} & {FENCER}"
        done = subprocess.run(["unshare", "--net", "--pid", "--kill-child", "sh", "-c", script], input=order,
                              text=True, capture_output=True, check=True)
        assert json.loads(done.stdout) == {"by": "fence_kdump"}

    @pytest.mark.parametrize("settings, error", [
        ({"1.agent": "fence_apc", "1.username": "u"}, "it needs a parameter; set fence.1.ip"),
        ({"1.agent": "fence_apc", "1.ipaddr": "127.0.0.1"}, "it needs a parameter; set fence.1.username"),
        ({"1.agent": "fence_dummy", "1.delay": "soon"}, "for --delay is not a valid time in seconds"),
    ])
    def test_errors(self, bench, settings, error):
        assert bench.run("status", settings)["devices"][0]["error"].endswith(error)

    def test_an_unknown_parameter_is_no_error(self, bench):
        [device] = bench.run("status", {"1.agent": "fence_dummy", "1.status_fiel": "x"})["devices"]
        assert device["unknown"] == "status_fiel" and "error" not in device
