"""A logout from the manager ends its tickets on all nodes."""

import pytest

from manager_lab import Session

pytestmark = pytest.mark.long


def arrive(manager, node, ticket):
    """The status of a login with the ticket."""
    return Session(manager, node).call("POST", "session", {"ticket": ticket})[0]


def log_out(session):
    assert session.call("DELETE", "session")[0] == 200


def test_a_logout_ends_only_the_tickets_of_its_session(manager):
    leaving, staying = manager.login("read"), manager.login("read")
    ended, kept = [leaving.post("ticket")["ticket"] for _ in range(2)], staying.post("ticket")["ticket"]
    log_out(leaving)
    assert {arrive(manager, node, ticket) for node in manager.urls for ticket in ended} == {401}
    assert {arrive(manager, node, kept) for node in manager.urls} == {200}


@pytest.mark.parametrize("leaving", [0, 1], ids=["first", "moved"])
def test_a_logout_ends_the_login_on_all_nodes(manager, leaving):
    sessions = first, moved = manager.login("read"), Session(manager, "node2")
    ticket = first.post("ticket")["ticket"]
    moved.post("session", ticket=ticket)
    assert [session.call("GET", "state")[0] for session in sessions] == [200, 200]
    log_out(sessions[leaving])
    assert [session.call("GET", "state")[0] for session in sessions] == [401, 401]
    assert {arrive(manager, node, ticket) for node in manager.urls} == {401}


def test_the_ticket_stays_ended_after_a_restart_of_webd(manager):
    session, before = manager.login("read"), manager.lab.sh("node3", "pgrep -x webd-http")
    ticket = session.post("ticket")["ticket"]
    log_out(session)
    listed = manager.lab.sh("node3", "ls /run/cluster/logouts")
    manager.lab.sh("node3", "kill -9 $(pgrep -o -x webd)")
    manager.cluster.wait_for(lambda _: manager.lab.sh("node3", "pgrep -x webd-http || :") not in ("", before))
    manager.wait_alive("node3")
    assert arrive(manager, "node3", ticket) == 401
    assert listed and manager.lab.sh("node3", "ls /run/cluster/logouts") == listed


def test_a_node_that_has_missed_a_logout_is_told_again(manager):
    session, before = manager.login("read"), manager.lab.sh("node2", "ls /run/cluster/logouts")
    ticket = session.post("ticket")["ticket"]
    manager.lab.sh("node2", "nft 'add table inet deaf;"
                            "add chain inet deaf in { type filter hook input priority 0; };"
                            "add rule inet deaf in tcp dport 6487 drop'")
    log_out(session)
    assert arrive(manager, "node1", ticket) == 401
    assert manager.lab.sh("node2", "ls /run/cluster/logouts") == before
    manager.lab.sh("node2", "nft delete table inet deaf")
    manager.cluster.wait_for(lambda _: manager.lab.sh("node2", "ls /run/cluster/logouts") != before)
    assert arrive(manager, "node2", ticket) == 401
