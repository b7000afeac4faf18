#!/usr/bin/python3
"""The switch-over of the same service, run by the same OCF agents, under Pacemaker and under Parhelion.

    agents.py STAGE [RUNS]

The service is an address, PostgreSQL with its data on shared storage, and nginx, which stops first and starts last.  The agents are those
of Debian's resource-agents.  Prints how long a client of nginx got no answer, and the ratio.  A row is added after each switch, and the
rows are counted.  Much of the time is spent in the agents, which sleep for whole seconds.
"""
import os
import shutil
import statistics
import sys
import time

import failover
import peers
from clusterlab_lib import Lab
from cluster_lab import Cluster

PG = "/usr/lib/postgresql/15/bin"
AGENTS = {      # in the order of their start
    "IPaddr2": {"ip": peers.ADDRESS, "cidr_netmask": "24", "nic": "eth0"},
    "pgsql": {"pgctl": f"{PG}/pg_ctl", "pgdata": "/shared/pg", "socketdir": "/run/postgresql"},
    "nginx": {"configfile": "/etc/nginx-web-rg.conf"},
}
MONITOR_S = 10


def install_service(cluster):
    cluster.web_files("web-rg")
    for node in cluster.nodes():        # the agent finds the PID file only if it has a line of its own
        cluster.lab.exec(node, "sed", "-i", r"s/; /;\n/g", AGENTS["nginx"]["configfile"])
    cluster.lab.sh("node1", f"install -d -o postgres /shared/pg && runuser -u postgres -- {PG}/initdb -N -A trust /shared/pg")


def parhelion(cluster):
    """Starts the service.  Returns the function that switches it to a node and waits for the end."""
    def do(*command):
        cluster.cmd("node1", *command, check=True)

    cluster.up(nodes=3)
    install_service(cluster)
    do("clrg", "create", "g")
    before = []
    for agent, parameters in AGENTS.items():
        do("clrt", "register", f"ocf:heartbeat:{agent}")
        do("clrs", "create", "-g", "g", "-t", f"OCF.heartbeat.{agent}", "-p", f"Thorough_probe_interval={MONITOR_S}", *before,
           *(word for item in parameters.items() for word in ("-p", "=".join(item))), agent)
        before = ["-p", f"Resource_dependencies={agent}"]
    do("clrg", "online", "-M", "g")
    return lambda node: do("clrg", "switch", "-n", node, "g")


def pacemaker(cluster):
    """The same as parhelion()."""
    def switch(node):
        peer.move(node)
        peers.wait_until(lambda: peers.serving(cluster.lab) == node, f"the switch to {node}")
        peer.moved()

    peer = peers.Pacemaker(cluster.lab, "  token: 3000")
    cluster.lab.up(nodes=peer.NODES, clients=1, boot_hook="")
    install_service(cluster)
    for node in cluster.nodes():
        peer.boot(node)
    peer.begin("".join(peers.primitive("heartbeat", agent, parameters, MONITOR_S) for agent, parameters in AGENTS.items()))
    peers.wait_until(lambda: peers.serving(cluster.lab), "an answer of the service")
    peer.ready()
    return switch


def measure(start, stage, runs):
    """The gaps in ms."""
    lab, gaps = Lab(f"agents-{os.getpid()}"), []
    try:
        switch = start(Cluster(lab, stage))
        client = failover.served_client(lab, f"{peers.ADDRESS}:80")
        for run in range(1, runs + 1):
            node = "node1" if peers.serving(lab) == "node2" else "node2"
            began = time.monotonic()
            switch(node)
            gaps.append(client.moved_after(began, 60)["ms"])
            rows = lab.exec(node, "psql", "-qtA", "-h", "127.0.0.1", "-U", "postgres", "-c",
                            "create table if not exists t (); insert into t default values; select count(*) from t").stdout
            if int(rows) != run:
                sys.exit(f"PostgreSQL has {int(rows)} rows after {run} were added")
        client.stop()
        return gaps
    finally:
        lab.down()


def main():
    stage, runs = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 7
    if not all(map(shutil.which, ("/usr/sbin/pacemakerd", "/usr/sbin/crm_resource", f"{PG}/initdb", "/usr/lib/ocf/resource.d/heartbeat/pgsql"))):
        sys.exit("install first: apt-get install --no-install-recommends pacemaker pacemaker-cli-utils resource-agents postgresql-15")
    results = {"Parhelion": measure(parhelion, stage, runs), "Pacemaker": measure(pacemaker, stage, runs)}
    print(f"{f'client gap, {runs} switches':<26}   min median    max")
    for name, gaps in results.items():
        median = statistics.median(gaps)
        print(f"{name:<26}{min(gaps):6.0f} {median:6.0f} {max(gaps):6.0f} ms   {median / statistics.median(results['Parhelion']):.2f} x")


if __name__ == "__main__":
    main()
