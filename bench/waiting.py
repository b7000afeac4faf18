#!/usr/bin/python3
"""How long clients wait on the connections of a lost machine, and what it costs to wake them.

    waiting.py STAGE [ROUNDS [PART ...]]        PART: wait, cost, keepalived, pacemaker

The clients have their default settings, and a stateful firewall.  Parhelion runs a replicated PostgreSQL.
The peers move only the address, between servers that run on all nodes; they get one round.
"""
import concurrent.futures
import glob
import os
import statistics
import subprocess
import sys
import time
from typing import Any, Callable

BUILD = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", os.environ.get("BUILD", "build"))
sys.path.insert(0, os.path.join(BUILD, "tools/lab"))

import peers  # noqa: E402
from cluster_lab import Cluster  # noqa: E402
from clusterlab_lib import Lab, LabError  # noqa: E402
from database_lab import Database, client_sql, until  # noqa: E402
from waiting_clients import STATEFUL, WaitingClients  # noqa: E402

ADDRESS, CROWD = peers.ADDRESS, 5000
PATIENCE_S = 5          # after the address has moved
SLEEP = "select pg_sleep(3600)"
WAKED = "/usr/cluster/lib/sc/waked"
# Sends the name of its node on port 7000, and nothing on port 80.
SERVER = """
import os, resource, select, socket
resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
named, silent, held = socket.create_server(("", 7000)), socket.create_server(("", 80)), []
while True:
    for listener in select.select([named, silent], [], [])[0]:
        held.append(listener.accept()[0])
        if listener is named:
            held[-1].send(os.uname().nodename.encode())
"""
JAVA = f"""class Wait {{ public static void main(String[] a) throws Exception {{
  var c = java.sql.DriverManager.getConnection("jdbc:postgresql://{ADDRESS}/postgres", "writer", "secret");
  try {{ c.createStatement().execute("{SLEEP}"); }}
  catch (java.sql.SQLException e) {{ Runtime.getRuntime().halt(1); }} }} }}"""
CLIENTS = {
    "psql": ["env", "PGPASSWORD=secret", "psql", "-Xh", ADDRESS, "-U", "writer", "postgres", "-c", SLEEP],
    "JDBC": ["java", "-cp", "/usr/share/java/postgresql.jar", "/opt/Wait.java"],
    "curl": ["curl", f"http://{ADDRESS}/"],
}
Waits = dict[str, float | None]         # seconds from the crash to the error; None: it has not come


def prepare_client(lab: Lab) -> None:
    lab.exec("client1", "nft", "-f", "-", input=STATEFUL % "input")
    lab.sh("client1", "cat >/opt/Wait.java", input=JAVA)


def shell(lab: Lab, node: str, line: str) -> str:
    return str(lab.exec(node, "sh", "-c", line, check=False).stdout)


def owner(lab: Lab, but: str = "") -> str | None:
    return next((node for node in lab.names() if node.startswith("node") and node != but and
                 ADDRESS in shell(lab, node, "ip -4 -o address")), None)


def serve(lab: Lab, node: str) -> None:
    if ":7000" not in shell(lab, node, "ss -Htln"):
        lab.spawn(node, "/usr/bin/python3", "-c", SERVER)
    until(lambda: ":80 " in shell(lab, node, "ss -Htln"), lambda: "the server")


def end_of(process: Any) -> float:
    process.wait()
    return time.monotonic()


def crash_under_programs(lab: Lab, node: str) -> Waits:
    """Each program has sent its request, and the server has acknowledged it."""
    def all_wait() -> bool:
        sleeping = client_sql(lab, ADDRESS, f"select count(*) from pg_stat_activity where query = '{SLEEP}'")
        sockets = shell(lab, "client1", f"ss -Htni state established dst {ADDRESS}")
        return sleeping == "2" and sockets.count("bytes_sent") == len(CLIENTS) and "unacked" not in sockets

    running = {name: lab.popen("client1", *words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
               for name, words in CLIENTS.items()}
    with concurrent.futures.ThreadPoolExecutor() as pool:
        ends = {name: pool.submit(end_of, process) for name, process in running.items()}
        try:
            until(all_wait, lambda: "three waiting clients")
            began = time.monotonic()
            lab.crash(node)
            if concurrent.futures.wait(ends.values(), 2).not_done:
                until(lambda: owner(lab, but=node), lambda: "the takeover")
                concurrent.futures.wait(ends.values(), PATIENCE_S)
            return {name: end.result() - began if end.done() else None for name, end in ends.items()}
        finally:
            for process in running.values():
                process.terminate()


def crash_under_crowd(lab: Lab, node: str) -> Waits:
    with WaitingClients(lab, [ADDRESS], 7000, CROWD) as crowd:
        crowd.begin_waiting(CROWD, PATIENCE_S)
        time.sleep(0.1)         # a busy node reports its connections every 10 ms
        began = time.monotonic()
        lab.crash(node)
        return {f"last of {CROWD}": crowd.last_s - began if crowd.end_waiting() == {node: CROWD} else None}


def measure_waits(cluster: Cluster, rounds: int) -> None:
    lab, db = cluster.lab, Database(cluster)
    takeover_ms = cluster.status()["takeover_time_ms"]
    waits: dict[str, list[float | None]] = {}
    prepare_client(lab)
    db.create()
    crashes: list[Callable[[Lab, str], Waits]] = [crash_under_programs, crash_under_crowd]
    for crash in crashes * rounds:
        cluster.mend()
        primary = db.settle()
        until(lambda: owner(lab) == db.status().get("primary"), db.story)
        serve(lab, primary)
        for name, seconds in crash(lab, primary).items():
            waits.setdefault(name, []).append(seconds)
    for name, values in waits.items():
        if None in values:
            raise LabError(f"{name} was not woken: {values}")
        ms = statistics.median(value * 1000 for value in values if value)
        print(f"Parhelion, {name}: {ms:.0f} ms = takeover_time + {ms - takeover_ms:.0f} ms, "
              f"{ms / takeover_ms:.2f} x", flush=True)


def run_waked(cluster: Cluster, on: bool) -> None:
    """Off: clusterd starts a program in its place that only reads its input."""
    for node in cluster.nodes():
        change = f"umount -l {WAKED}" if on else f"mount --bind /opt/idle {WAKED}"
        cluster.lab.sh(node, f"rm -f /run/cluster/waked.sock /run/idle; {change}; kill $(pgrep -x waked)")
    for node in cluster.nodes():
        mark = "/run/cluster/waked.sock" if on else "/run/idle"
        cluster.lab.sh(node, f"until test -e {mark}; do sleep 0.05; done", timeout=30)


def measure_cost(cluster: Cluster, rounds: int) -> None:
    lab = cluster.lab
    with open(os.path.join(BUILD, "bench/net-load"), "rb") as file:
        program = file.read()
    for node in ("node1", "client1"):
        lab.popen(node, "install", "/dev/stdin", "/opt/net-load", stdin=subprocess.PIPE).communicate(program)
    for node in cluster.nodes():
        lab.sh(node, "install /dev/stdin /opt/idle",
               input="#!/bin/sh\n: >/run/idle; while read -r line; do :; done\n")
    lab.spawn("node1", "/opt/net-load", "serve", "9100")
    lab.sh("node1", "clrg create g && clrslh create -g g app1 && clrg online -eM g")

    def rate() -> float:
        lab.exec("client1", "/opt/net-load", "connect", ADDRESS, "9100", "0.2")  # past the burst of waked
        return float(lab.exec("client1", "/opt/net-load", "connect", ADDRESS, "9100", "1").stdout)

    pairs = []
    for _ in range(3 * rounds):
        with_waked = rate()
        run_waked(cluster, False)
        pairs.append((with_waked, rate()))
        run_waked(cluster, True)
    ratios = [a / b for a, b in pairs]
    print(f"connections a second: {statistics.median(a for a, _ in pairs):.0f}, "
          f"{statistics.median(ratios):.3f} x those without waked ({min(ratios):.3f} to {max(ratios):.3f})")


def measure_peer(lab: Lab, name: str) -> None:
    kind, timers = (peers.Keepalived, "0.1") if name == "keepalived" else (peers.Pacemaker, peers.TUNED)
    peer: Any = kind(lab, timers)
    lab.up(nodes=peer.NODES, clients=1, boot_hook="")
    prepare_client(lab)
    for node in (f"node{n}" for n in range(1, peer.NODES + 1)):
        lab.exec(node, "sh", "-c", "cat >/etc/nginx-web-rg.conf", input="pid /run/nginx.pid; events {}")
        peer.boot(node)
    if name == "pacemaker":
        peer.begin(peers.primitive("heartbeat", "IPaddr2", {"ip": ADDRESS, "cidr_netmask": 24}))
    node = until(lambda: owner(lab), lambda: "the address")
    serve(lab, node)
    lab.sh(node, f"""set -e; install -d -o postgres /run/postgresql; cd /tmp
        runuser -u postgres -- sh -ec 'PATH={max(glob.glob("/usr/lib/postgresql/*/bin"))}:$PATH
            initdb -N -U writer db; echo host all all samenet trust >>db/pg_hba.conf
            pg_ctl -D db -l log -o "-h 0.0.0.0" start'""")
    for client, seconds in crash_under_programs(lab, node).items():
        print(f"{name}, {client}: " + (f"{seconds * 1000:.0f} ms" if seconds else
                                       f"still waits {PATIENCE_S} s after the address has moved"), flush=True)


def main() -> None:
    stage, rounds = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 3
    for part in sys.argv[3:] or ["wait", "cost", "keepalived", "pacemaker"]:
        lab = Lab(f"waiting-{os.getpid()}")
        try:
            if part in ("keepalived", "pacemaker"):
                measure_peer(lab, part)
            else:
                cluster = Cluster(lab, stage)
                cluster.up(nodes=3)
                {"wait": measure_waits, "cost": measure_cost}[part](cluster, rounds)
        finally:
            lab.down()


if __name__ == "__main__":
    main()
