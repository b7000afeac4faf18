"""Clients that wait for a reply that never comes, for tests and benchmarks."""
import json
import subprocess

from clusterlab_lib import Lab

# A firewall that tracks connections, for the hook "input" of a client or "forward" of a router.
STATEFUL = """table inet stateful { chain c {
  type filter hook %s priority 0
  meta l4proto tcp ct state invalid drop
}
}
"""

# PORT COUNT HOST...: the server must send one line first, which names its node.
CLIENTS = r"""
import collections, json, resource, select, socket, sys, time
port, count, nodes, ended, last = int(sys.argv[1]), int(sys.argv[2]), {}, collections.Counter(), 0
resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
poll = select.epoll()
for host in sys.argv[3:] * count:
    s = socket.create_connection((host, port), 10)
    nodes[s.fileno()] = s, s.recv(100).decode().strip()
    poll.register(s, select.EPOLLIN)
print(json.dumps(collections.Counter(node for _, node in nodes.values())), flush=True)
for order in map(json.loads, sys.stdin):
    if order == "echo":
        print(sum(s.send(b"x") and s.recv(1) == b"x" for s, _ in nodes.values()), flush=True)
        continue
    end = time.monotonic() + order["timeout"]
    while ended.total() < order["count"] and time.monotonic() < end:
        for fd, _ in poll.poll(max(end - time.monotonic(), 0)):
            s, node = nodes.pop(fd)
            s.close()
            ended[node] += 1
            last = time.monotonic()
    print(json.dumps([ended, last]), flush=True)
"""


class WaitingClients:
    """`count` connections from client1 to each host.  opened: how many each node has got."""

    def __init__(self, lab: Lab, hosts: list[str], port: int, count: int) -> None:
        self.process = lab.popen("client1", "/usr/bin/python3", "-c", CLIENTS, str(port), str(count), *hosts,
                                 stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.opened: dict[str, int] = json.loads(self.process.stdout.readline())
        self.last_s = 0.0       # when the last connection ended, by time.monotonic()

    def begin_waiting(self, count: int, timeout: float) -> None:
        print(json.dumps({"count": count, "timeout": timeout}), file=self.process.stdin, flush=True)

    def end_waiting(self) -> dict[str, int]:
        ended, self.last_s = json.loads(self.process.stdout.readline())
        return dict(ended)

    def ended(self, count: int, timeout: float = 30) -> dict[str, int]:
        """Waits until so many connections have ended.  Returns those that have, by node."""
        self.begin_waiting(count, timeout)
        return self.end_waiting()

    def echo(self) -> int:
        """How many of the other connections still work."""
        print('"echo"', file=self.process.stdin, flush=True)
        return int(self.process.stdout.readline())

    def __enter__(self) -> "WaitingClients":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.communicate("")
