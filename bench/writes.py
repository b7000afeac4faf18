#!/usr/bin/python3
"""Measures the processor time of a busy nginx and of write_watcher, relative to that of an unwatched nginx.

    writes.py STAGE [SECONDS]

Two labs run at the same time, so that other load on the host affects both equally.  They swap their roles,
so that the ratio does not depend on the lab.
"""
import concurrent.futures
import os
import sys

import idle     # noqa: F401 (it finds the modules of the lab)

from cluster_lab import Cluster
from clusterlab_lib import Lab
from proving_lab import prove

NGINX = """user www-data; pid /run/site.pid; events {}
http { access_log /var/log/site; keepalive_requests 100000000;
       server { listen 80; root /srv/site; dav_methods PUT; create_full_put_path on; } }"""
WARM_UP_S = 3       # the watcher first spends the budget that it has saved
START = "/usr/sbin/nginx -c /etc/site.conf"
CLIENT = """import socket, sys, time
method, directories, end = sys.argv[1], int(sys.argv[2]), time.monotonic() + float(sys.argv[3])
server, count = socket.create_connection(("127.0.0.1", 80)), 0
while time.monotonic() < end:
    server.send(f"{method} /{count % directories}/file HTTP/1.1\\r\\nHost: a\\r\\n"
                "Content-Length: 1\\r\\n\\r\\nx".encode())
    assert server.recv(4096).startswith(b"HTTP/1.1 20")
    count += 1
print(count)"""
LOADS = {"a file for each request, in one directory": ("PUT", 1), "in 1,000 directories": ("PUT", 1000),
         "reads, with a log": ("HEAD", 1)}


def cpu_ns(lab: Lab, name: str) -> int:
    return sum(map(int, lab.sh("node1", f"for p in $(pgrep -x {name}); do cut -d' ' -f1 /proc/$p/schedstat; "
                                        "done").split()))


def ask(lab: Lab, load: tuple[str, int], seconds: float) -> int:
    return int(lab.sh("node1", f"python3 - {load[0]} {load[1]} {seconds}", input=CLIENT,
                      timeout=seconds + 30))


def measure(lab: Lab, load: tuple[str, int], seconds: float) -> tuple[float, float]:
    """Nanoseconds for each request: of nginx, and of the watcher."""
    ask(lab, load, WARM_UP_S)
    before = [cpu_ns(lab, name) for name in ("nginx", "write_watcher")]
    count = ask(lab, load, seconds)
    return (cpu_ns(lab, "nginx") - before[0]) / count, (cpu_ns(lab, "write_watcher") - before[1]) / count


def run(watched: Lab, plain: Lab, seconds: float) -> list[list[tuple[float, float]]]:
    watched.sh("node1", f"cluster service add site --run '{START}'")
    plain.sh("node1", f"{START} </dev/null >/dev/null 2>&1")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        results = [list(pool.map(measure, (watched, plain), [load] * 2, [seconds] * 2))
                   for load in LOADS.values()]
    prove("/srv/site" in watched.sh("node1", "cluster service status site"), "the writes were not seen")
    watched.sh("node1", "cluster service remove site")
    plain.sh("node1", f"{START} -s stop; while test -e /run/site.pid; do sleep 0.1; done")
    return results


def main() -> None:
    seconds = float(sys.argv[2]) if len(sys.argv) > 2 else 20
    one, two = labs = [Lab(f"writes{number}-{os.getpid()}") for number in (1, 2)]
    try:
        for lab in labs:
            Cluster(lab, sys.argv[1]).up(nodes=1, takeover_ms=4000)
            lab.sh("node1", "install -d -o www-data /srv/site; cat >/etc/site.conf", input=NGINX)
        rounds = [run(one, two, seconds), run(two, one, seconds)]
    finally:
        for lab in labs:
            lab.down()
    print(f"{'':<45}{'us for a request':>18}{'watched / plain':>18}{'watcher / nginx':>18}")
    for name, *pairs in zip(LOADS, *rounds):
        nginx, watcher = (sum(pair[0][part] for pair in pairs) for part in (0, 1))
        plain = sum(pair[1][0] for pair in pairs)
        print(f"{name:<45}{plain / 2000:>18.1f}{(nginx + watcher) / plain:>18.3f}{watcher / nginx:>18.4f}")


if __name__ == "__main__":
    main()
