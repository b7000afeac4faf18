"""restrict_output: users without a role do not see what a failed application has written."""

import json

import pytest

from conftest import do
from manager_lab import USERS

WORDS = "the-password-is-swordfish"
HIDDEN = "(hidden: "
CALL = """
import json, socket, sys
peer = socket.socket(socket.AF_UNIX)
peer.connect("/run/cluster/clusterd.sock")
method, parameters = sys.argv[1], json.loads(sys.argv[2])
request = {"method": "org.parhelion.Cluster." + method, "parameters": parameters, "more": method == "Watch"}
peer.sendall(json.dumps(request).encode() + b"\\0")
text = b""
while not text.endswith(b"\\0") or method == "Watch" and sys.argv[3].encode() not in text:
    text += peer.recv(1 << 20)
print(json.dumps([json.loads(reply) for reply in text.split(b"\\0")[:-1]]))
"""
QUERIES = {"Status": {}, "GetResource": {"resource": "stuck"}, "Explain": {"group": "app-rg"},
           "Snapshot": {}, "Journal": {"since_ms": 0}, "Watch": {}}
COMMANDS = ["cluster status --short", "clrs status -v", "scstat -g", "clrg explain app-rg",
            "cluster timeline", "scha_resource_get -O STATUS_NODE -R stuck node1"]


@pytest.fixture(scope="module")
def failed(manager):
    """An application has written WORDS and ended.  So app-rg is offline, and the resource "stuck" is
    START_FAILED.  Returns where the events begin."""
    cluster = manager.cluster
    begin = call(manager, "root", "Watch", {})[0]["parameters"]
    cluster.lab.sh("node1", "umask 077; cat >/opt/app; chmod u+x /opt/app",
                   input=f"#!/bin/sh\necho {WORDS}; exit 1\n")
    for name, mode in ("app", "SOFT"), ("stuck", "NONE"):
        cluster.cmd("node1", "cluster", "service", "add", name, "-n", "node1", "--run", "/opt/app",
                    "-p", f"Failover_mode={mode}", "-p", "Log_level=INFO")
    cluster.wait_for(lambda status: status["groups"][0]["reason"].get("offline"))
    do(cluster, "clrg create last-rg")          # marks the end of the events
    return {"stream": begin["stream"], "after": begin["n"]}


def run_as(manager, user, *words):
    group = manager.lab.sh("node1", f"id -g {user}").strip()
    result = manager.cluster.cmd("node1", "setpriv", f"--reuid={user}", f"--regid={group}",
                                 "--clear-groups", *words)
    return result.stdout + result.stderr


def call(manager, user, method, parameters, last_words='"complete"'):
    arguments = method, json.dumps(parameters), last_words
    return json.loads(run_as(manager, user, "/usr/bin/python3", "-c", CALL, *arguments))


def questions(manager, user, begin):
    """All ways in which clusterd tells the user about the failure, by name."""
    def ask(*arguments):
        return lambda: json.dumps(call(manager, user, *arguments))

    return {**{method: ask(method, parameters) for method, parameters in QUERIES.items()},
            "events": ask("Watch", begin, "last-rg")}


def expect(manager, name, ask, shown, never):
    """While the cluster tries app-rg again, its reason has no output for a moment."""
    def is_shown(_):
        text = ask()
        assert never not in text, name
        return shown in text

    manager.cluster.wait_for(is_shown, timeout=10, why=f"{shown} in {name}")


def test_a_new_cluster_hides_the_output_from_users_without_a_role(manager, failed):
    for name, ask in questions(manager, "nobody", failed).items():
        expect(manager, name, ask, HIDDEN, WORDS)
    for command in COMMANDS:
        expect(manager, command, lambda: run_as(manager, "nobody", *command.split()), HIDDEN, WORDS)
    expect(manager, "explain", lambda: run_as(manager, "nobody", "clrg", "explain", "app-rg"),
           "stays offline", WORDS)
    assert "would" in run_as(manager, "nobody", "cluster", "simulate", "--crash", "node2").lower()


def test_no_file_shows_it_to_them(manager, failed):
    state = manager.lab.disk_path("node1", "/var/cluster/web/state.json")
    manager.cluster.wait_for(lambda _: state.exists() and WORDS in state.read_text())
    places = "/var/cluster", "/var/log", "/run/cluster", "/etc/cluster"
    assert run_as(manager, "nobody", "grep", "-r", "-l", "-s", WORDS, *places) == ""


def test_users_with_a_role_see_it(manager, failed):
    for name, ask in questions(manager, USERS["read"], failed).items():
        expect(manager, name, ask, WORDS, HIDDEN)
    for user in "root", USERS["operate"], USERS["admin"]:
        assert WORDS in run_as(manager, user, "cluster", "status", "--short")
    reader = manager.login("read")
    for headers in {}, {"X-Shared": "yes"}:
        assert WORDS in json.dumps(reader.call("GET", "status", headers=headers))
    assert WORDS in json.dumps(reader.get("state")["problems"])


def test_the_setting_can_be_switched(manager, failed):
    assert "enabled or disabled" in do(manager.cluster, "cluster set -p restrict_output=yes", 3)
    for value, shown in ("disabled", True), ("enabled", False):
        do(manager.cluster, f"cluster set -p restrict_output={value}")
        assert (WORDS in run_as(manager, "nobody", "cluster", "status", "--short")) == shown
