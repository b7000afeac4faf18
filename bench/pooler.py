#!/usr/bin/python3
"""What the reset after each transaction costs the clients of the pooler.

    pooler.py STAGE [ROUNDS]

pgbench runs with and without it in turns.  Prints the median ratio of the throughput.
"""
import os
import statistics
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..",
                                os.environ.get("BUILD", "build"), "tools/lab"))

from cluster_lab import Cluster  # noqa: E402
from clusterlab_lib import Lab  # noqa: E402
from database_lab import HOST_BIN, Database  # noqa: E402
from pooler_lab import CONSOLE, ENVIRONMENT, Pgbench, await_login, pooler  # noqa: E402


def throughput(db: Database, script: str, resets: bool) -> float:
    db.lab.sh(pooler(db)["node"], f"{CONSOLE} -c 'set server_reset_query_always = {resets:d}'")
    said = db.lab.exec("client1", *ENVIRONMENT, f"{HOST_BIN}/pgbench", "-happ2", "-n", "-c8", "-T2",
                       "-b", script)
    return float(said.stdout.split("tps = ")[1].split()[0])


def main() -> None:
    db = Database(Cluster(Lab(f"bench-{os.getpid()}"), os.path.abspath(sys.argv[1])))
    try:
        db.cluster.up(nodes=2, takeover_ms=2000)
        db.create("--pooler", "app2")
        await_login(db)
        Pgbench.prepare(db)
        for script in "select-only", "simple-update":
            ratios = [throughput(db, script, True) / throughput(db, script, False)
                      for _ in range(int(sys.argv[2]) if len(sys.argv) > 2 else 7)]
            print(f"{script}: ratio {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})")
    finally:
        db.lab.down()


if __name__ == "__main__":
    main()
