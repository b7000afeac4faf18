"""A tag that starts just before a restart of pmfd stays monitored."""
import os
import signal

from test_pmf import ENV, Client, alive, pid_in, pids, pytestmark, read_proc, until  # noqa: F401
from test_pmf_trees import free  # noqa: F401


def server(node):
    return ["/bin/sh", "-c", f"echo $$ >{node.root}/pid; exec sleep 600"]


def start_with_signal(node, sig):
    """Deliver a Start call and sig to pmfd in the same iteration of its event loop."""
    client = Client(node.root)
    client.call("Status")
    node.pmfd.send_signal(signal.SIGSTOP)
    until(lambda: "T (stopped)" in read_proc(node.pmfd.pid, "status"))
    client.send("Start", tag="t", argv=server(node), env=ENV, retries=1)
    node.pmfd.send_signal(sig)
    node.pmfd.send_signal(signal.SIGCONT)
    return client


def check_that_a_double_crash_restarts_the_server(node):
    node.pmfd.kill()
    node.pmfd.wait(5)
    first = pid_in(node.root / "pid")
    os.kill(first, signal.SIGKILL)
    until(lambda: not alive(first))
    node.pmfd = node.daemon("pmfd", "pmfd.sock")
    until(lambda: pids(node, "t") not in ([], [first]))


def test_a_start_during_a_reload_succeeds(free):  # noqa: F811
    assert start_with_signal(free, signal.SIGHUP).recv() == {}
    until(lambda: (free.root / "pmfd.log").read_text().count("ready\n") == 2)
    check_that_a_double_crash_restarts_the_server(free)


def test_a_tag_whose_start_got_no_answer_is_monitored(free):  # noqa: F811
    start_with_signal(free, signal.SIGTERM)
    free.pmfd.wait(5)
    pid_in(free.root / "pid")
    free.pmfd = free.daemon("pmfd", "pmfd.sock")
    until(lambda: Client(free.root).call("Status", tag="t")["tags"][0]["state"] == "running")
    check_that_a_double_crash_restarts_the_server(free)


def test_a_start_is_stored_before_it_is_confirmed(free):  # noqa: F811
    slow_to_store = ["x" * 50000] * 4
    Client(free.root).call("Start", tag="t", argv=server(free) + slow_to_store, env=ENV, retries=1)
    check_that_a_double_crash_restarts_the_server(free)
