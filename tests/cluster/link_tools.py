"""Captures on the interconnect of a lab.  Each node needs /tmp/data, with SIZE bytes of "telltale"."""
import subprocess

CAPTURE = """import select, socket, sys
s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
s.setsockopt(socket.SOL_SOCKET, 33, 256 << 20)      # SO_RCVBUFFORCE
print(flush=True)
sys.stdin.read()
while select.select([s], [], [], 0)[0]:
    frame, (adapter, *_) = s.recvfrom(1 << 17)
    if adapter.startswith("priv"):
        sys.stdout.buffer.write(frame)
"""
START_TLS, SIZE = b"parhelion starts TLS 1", 3 << 20
TRANSFER = "/usr/cluster/lib/rgm/types/replicas/mariadb_transfer"
WRITER = """import os, select, sys
fd, n = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_SYNC), 0
print(flush=True)
while not select.select([0], [], [], 0.005)[0]:
    n += os.write(fd, b"x")
print(n + os.write(fd, b"x"))
"""


def beside(cluster, node, program, action, *words):
    """The output of a program that runs until the action has ended."""
    process = cluster.lab.popen(node, "/usr/bin/python3", "-c", program, *words,
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    process.stdout.readline()
    try:
        action()
    finally:
        output = process.communicate(timeout=60)[0]
    assert process.returncode == 0
    return output


def capture(cluster, node, script):
    return beside(cluster, node, CAPTURE, lambda: cluster.lab.sh(node, f"set -e; {script}", timeout=120))


def shows_files(cluster, node, top="/global/web"):
    seen = capture(cluster, node, f"""dd if=/tmp/data of={top}/{node} bs=1M conv=fsync status=none
        dd if={top}/{node} bs=1M iflag=direct status=none | cmp - /tmp/data""")
    assert len(seen) > 2 * SIZE
    return b"telltale" in seen


def write_during(cluster, line):
    written = beside(cluster, "node3", WRITER, lambda: cluster.lab.sh("node1", line), "/global/web/open")
    assert int(cluster.lab.sh("node2", "wc -c </global/web/open")) == int(written)
