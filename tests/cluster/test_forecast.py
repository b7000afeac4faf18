"""What "cluster simulate" says before a crash is what happens."""
import json

import pytest

from conftest import do


@pytest.mark.long
def test_a_quorum_server_that_is_offline(make_cluster):
    cluster = make_cluster(nodes=3)
    lab = cluster.lab
    for machine in ("client1", *cluster.nodes()):
        lab.exec(machine, "sh", "-c", "mkdir -p /etc/scqsd; umask 077; cat >/etc/scqsd/secret",
                 input=f"{lab.name}:{'5a' * 32}\n")
    lab.spawn("client1", "sh", "-c", "echo $$ >/run/scqsd; exec /usr/cluster/lib/sc/scqsd")
    lab.sh("client1", "for i in $(seq 200); do ss -ltn | grep -q :9000 && break; sleep 0.05; done")
    do(cluster, "clquorum add -t quorum_server -p qshost=client1 -p secret_file=/etc/scqsd/secret qs")
    cluster.web()
    do(cluster, "clrg switch -n node1 web-rg")

    def forecast():
        return json.loads(do(cluster, "cluster simulate --crash node3 --json"))

    assert forecast()["groups"] == [] and forecast()["sides"][0]["survives"]
    lab.sh("client1", "kill $(cat /run/scqsd)")
    cluster.wait_for(lambda status: status["quorum"]["devices"][0]["status"] != "Online")
    [web] = forecast()["groups"]
    assert web["interrupted"] and not web["back"] and not forecast()["sides"][0]["survives"]
    lab.crash("node3")
    cluster.wait_for(lambda status: status.get("parked"))
