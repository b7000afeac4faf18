"""Waiting clients are woken when an address moves between the last release and this tree."""
from published import LAST

SERVER = ("import socket; s = socket.create_server(('', 7001)); held = []\n"
          "while True: held.append(s.accept()[0]); held[-1].send(b'server')")


def test_new_nodes_wake_clients_beside_an_old_president(start):
    from waiting_clients import WaitingClients
    cluster = start(LAST.commit, 3)
    for line in ("clrg create g", "clrslh create -g g app1", "clrg online -eM g"):
        cluster.do("node1", line)
    for node in ("node2", "node3"):
        cluster.power_off(node)
        cluster.boot(node, "new")
        cluster.wait_members(node=node)
        cluster.lab.sh(node, "grep -v app1 /etc/hosts >/run/hosts; cat /run/hosts >/etc/hosts")
    cluster.lab.spawn("node2", "/usr/bin/python3", "-c", SERVER)
    cluster.do("node1", "clrg switch --force -n node2 g")
    cluster.lab.sh("node2", "until ss -Htln | grep -q :7001; do sleep 0.05; done", timeout=30)
    with WaitingClients(cluster.lab, ["10.88.0.201"], 7001, 10) as clients:
        cluster.do("node1", "clrg switch --force -n node3 g")
        assert clients.ended(10) == {"server": 10}
    cluster.do("node1", "clrg switch -n node1 g")
