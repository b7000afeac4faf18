"""A cluster in a lab whose nodes run the manager, for the demo, tests and benchmarks.

    manager = Manager(cluster)
    manager.up(nodes=3)                     # instead of cluster.up()
    manager.urls["node1"]                   # https://127.0.0.1:PORT, for a browser on the host
    USERS["admin"], manager.password        # the users exist only in the nodes
    manager.login("admin").get("status")    # the HTTP interface

The sockets on the loopback of the host belong to a relay in client1, so they end with the lab.  The relay uses the public network, so a
crashed node is silent, as it would be for a real browser.
"""
import asyncio
import contextlib
import http.client
import json
import os
import secrets
import socket
import ssl
import subprocess
import sys
import tempfile
import time

from clusterlab_lib import LabError

USERS = {"read": "rita", "operate": "otto", "admin": "anna"}
PORT = 3000
RELAY_CONNECT_S = 3

# The groups must exist before clusterd starts.  In a lab, node-boot starts webd only if it has settings.
SETUP = """#!/bin/sh
set -eu
case $LAB_NODE in node*) ;; *) exit 0 ;; esac
add_user() {
	getent group $2 >/dev/null || groupadd --system $2
	if getent passwd $1 >/dev/null; then usermod -g $2 -G '' $1; else useradd --system --no-log-init -g $2 -s /usr/sbin/nologin $1; fi
}
add_user cluster-web cluster-web
for pair in %(users)s; do
	add_user ${pair#*=} cluster-${pair%%=*}
	echo "${pair#*=}:%(password)s" | chpasswd -c SHA512
done
mkdir -p /etc/cluster/web
echo '%(settings)s' >/etc/cluster/web/settings.json
/usr/cluster/lib/sc/lab-setup
[ -z "${LAB_LEVEL:-}" ] || /usr/cluster/lib/sc/ccradm changekey -k cluster.properties.level -v "$LAB_LEVEL" infrastructure
"""


class Session:
    """A client of the HTTP interface of one node.  It verifies the certificate."""

    def __init__(self, manager, node):
        self.manager, self.node, self.headers = manager, node, {}

    def open(self, method, path, body=None, headers=None):
        """Returns the unread HTTPResponse.  A path without a leading "/" is below /api/v1/.  body: bytes, or data for JSON."""
        connection = http.client.HTTPSConnection("127.0.0.1", self.manager.ports[self.node], context=self.manager.tls, timeout=60)
        with contextlib.closing(connection):
            connection.request(method, path if path.startswith("/") else f"/api/v1/{path}",
                               body if body is None or isinstance(body, bytes) else json.dumps(body),
                               {"Connection": "close", **self.headers, **(headers or {})})
            return connection.getresponse()

    def call(self, method, path, body=None, headers=None):
        """Returns the status and the JSON answer.  Keeps the cookie and the CSRF token of a login."""
        with self.open(method, path, body, headers) as response:
            answer = json.load(response)
        if "csrf" in answer and response.getheader("Set-Cookie"):
            self.headers = {"Cookie": response.getheader("Set-Cookie").split(";")[0], "X-CSRF-Token": answer["csrf"]}
        return response.status, answer

    def get(self, path):
        return self._succeed("GET", path)

    def post(self, path, **body):
        return self._succeed("POST", path, body)

    def _succeed(self, method, path, body=None):
        status, answer = self.call(method, path, body)
        if status != 200:
            raise LabError(f"{self.node}: {method} {path}: {status} {answer['error']}")
        return answer


class Manager:
    def __init__(self, cluster):
        self.cluster, self.lab = cluster, cluster.lab
        self.password = secrets.token_hex(6)    # random, because every user of the host can reach the ports
        self.ports, self.urls, self.authority, self.tls = {}, {}, None, None

    def up(self, nodes=3):
        """Returns when the cluster has formed, and the manager of each node answers."""
        with contextlib.ExitStack() as stack:
            listeners = {f"node{i + 1}": stack.enter_context(socket.create_server(("127.0.0.1", 0))) for i in range(nodes)}
            self.ports = {node: listener.getsockname()[1] for node, listener in listeners.items()}
            self.urls = {node: f"https://127.0.0.1:{port}" for node, port in self.ports.items()}
            setup = os.path.join(stack.enter_context(tempfile.TemporaryDirectory()), "setup")
            with open(setup, "w") as script:
                script.write(SETUP % {"users": " ".join(f"{role}={user}" for role, user in USERS.items()), "password": self.password,
                                      "settings": json.dumps({"listen": "all", "urls": self.urls})})
            os.chmod(setup, 0o700)
            self.cluster.up(nodes=nodes, setup=setup)
            self._start_relay({node: listener.fileno() for node, listener in listeners.items()})
        self.authority = self.lab.disk_path("node1", "/etc/cluster/web/authority.crt")
        self.tls = ssl.create_default_context(cafile=self.authority)
        for node in self.urls:
            self.wait_alive(node)

    def _start_relay(self, fds):
        process = self.lab.popen("client1", "/usr/bin/python3", "-B", "/usr/cluster/lib/sc/manager_lab.py", json.dumps(fds),
                                 pass_fds=list(fds.values()), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        if process.wait():
            raise LabError("client1: the relay to the manager did not start")

    def wait_alive(self, node, timeout=60.0):
        deadline = time.monotonic() + timeout
        while True:
            try:
                Session(self, node).get("alive")
                return
            except (OSError, http.client.HTTPException) as error:
                if time.monotonic() > deadline:
                    raise LabError(f"the manager of {node} does not answer: {error}\n{self.cluster.log(node, 'webd')}") from error
                time.sleep(0.05)

    def has_visitors(self):
        """Whether a connection through the relay is open."""
        return bool(self.lab.sh("client1", f"ss -Htn state established dport = {PORT}"))

    def login(self, role, node="node1"):
        session = Session(self, node)
        session.post("session", user=USERS[role], password=self.password)
        return session


# ---- the relay, in client1 ----

async def copy_stream(reader, writer):
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(65536):
            writer.write(data)
            await writer.drain()


async def relay_node(node, fd):
    connections = set()         # asyncio itself keeps no reference to a waiting task

    async def serve(reader, writer):
        connections.add(asyncio.current_task())
        with contextlib.closing(writer), contextlib.suppress(OSError):
            writer.get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            node_reader, node_writer = await asyncio.wait_for(asyncio.open_connection(node, PORT, family=socket.AF_INET), RELAY_CONNECT_S)
            await asyncio.gather(copy_stream(reader, node_writer), copy_stream(node_reader, writer))
        connections.remove(asyncio.current_task())

    server = await asyncio.start_server(serve, sock=socket.socket(fileno=fd))
    await server.serve_forever()


async def relay(fds):
    await asyncio.gather(*(relay_node(node, fd) for node, fd in fds.items()))


if __name__ == "__main__" and os.fork() == 0:
    os.setsid()
    asyncio.run(relay(json.loads(sys.argv[1])))
