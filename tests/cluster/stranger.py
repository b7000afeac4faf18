"""An agent that the cluster has never seen, written as many Sun Cluster agents are.  Its RTR file does not
say what it holds: Start runs the commands in /etc/stranger/RESOURCE.start, Stop those in RESOURCE.stop."""

RTR = """RESOURCE_TYPE = stranger; VENDOR_ID = ACME; RT_BASEDIR = /opt/stranger; FAILOVER = TRUE;
START = start; STOP = stop;
{ PROPERTY = Start_timeout; DEFAULT = 60; }
{ PROPERTY = Stop_timeout; DEFAULT = 60; }
{ PROPERTY = Failover_mode; DEFAULT = SOFT; }
"""
METHOD = """#!/bin/sh -e
. "/etc/stranger/$2.$(basename "$0")"
"""

# PORT FILE: appends each line that it gets to the file, and returns the line when it is on the disk.
LEDGER = r"""
import os, socket, sys
fd = os.open(sys.argv[2], os.O_WRONLY | os.O_CREAT | os.O_APPEND | os.O_SYNC, 0o644)
server = socket.create_server(("", int(sys.argv[1])))
while True:
    with server.accept()[0] as connection:
        try:
            connection.settimeout(1)
            line = connection.recv(200)
        except OSError:
            continue
        os.write(fd, line)
        try:
            connection.sendall(line)
        except OSError:
            pass
"""


def install(cluster):
    for node in cluster.nodes():
        for name, text in ("start", METHOD), ("stop", METHOD), ("rtr", RTR), ("ledger.py", LEDGER):
            cluster.lab.exec(node, "install", "-D", "/dev/stdin", f"/opt/stranger/{name}", input=text)
    cluster.cmd("node1", "clrt", "register", "-f", "/opt/stranger/rtr", "ACME.stranger", check=True)


def create(cluster, group, resource, start, stop):
    for node in cluster.nodes():
        for method, text in ("start", start), ("stop", stop):
            cluster.lab.exec(node, "install", "-D", "/dev/stdin", f"/etc/stranger/{resource}.{method}",
                             input=text)
    cluster.cmd("node1", "clrs", "create", "-g", group, "-t", "ACME.stranger", resource, check=True)


def ledger(device, point, address, port):
    """(start, stop) of a server that mounts its own disk, adds its own address, and runs by su."""
    return f"""mkdir -p {point}
        mount {device} {point}
        chown nobody {point}
        ip address add {address}/24 dev eth0
        pmfadm -c ledger su nobody -s /bin/sh -c "exec python3 /opt/stranger/ledger.py {port} {point}/lines"
        python3 -c 'import socket; s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW); \
s.bind(("eth0", 0)); mac = s.getsockname()[4]; ip = socket.inet_aton("{address}"); \
s.send(bytes([255] * 6) + mac + bytes.fromhex("08060001080006040001") + mac + ip + bytes(6) + ip)'
        """, f"""if pmfadm -q ledger; then pmfadm -s ledger -w 30 KILL; fi
        ip address delete {address}/24 dev eth0 || true
        if mountpoint -q {point}; then umount {point}; fi
        """
