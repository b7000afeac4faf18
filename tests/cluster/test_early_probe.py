"""clusterd asks early whether an address is in use.  That must not hide a machine that answers slowly."""
import subprocess

import pytest

pytestmark = pytest.mark.long

# Prints a line for each ARP probe for the address of app1.  With a delay in ms, it answers them.
NEIGHBOUR = r"""
import socket, sys, time
address, s = socket.inet_aton("10.88.0.201"), socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
s.bind(("eth0", 0x806))
print("listening", flush=True)
while frame := s.recv(100):
    if frame[6:8] == b"\0\1" and frame[14:18] == bytes(4) and frame[24:28] == address:
        print("probe", flush=True)
        if sys.argv[1:]:
            time.sleep(int(sys.argv[1]) / 1000)
            reply = frame[:6] + b"\0\2" + s.getsockname()[4] + address + frame[8:18]
            s.sendto(reply, ("eth0", 0x806, 0, 0, frame[8:14]))
"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    made = make_cluster(nodes=3, clients=1)
    made.web()
    return made


def switch_beside_neighbour(cluster, node, *delay):
    """The result of the command, and the number of probes."""
    neighbour = cluster.lab.popen("client1", "chrt", "-f", "50", "/usr/bin/python3", "-c", NEIGHBOUR, *delay,
                                  stdout=subprocess.PIPE, text=True)
    try:
        assert neighbour.stdout.readline() == "listening\n"
        done = cluster.cmd("node1", "clrg", "switch", "-n", node, "web-rg")
    finally:
        neighbour.terminate()
    return done, neighbour.communicate()[0].count("probe")


def test_clusterd_and_the_method_both_ask(cluster):
    done, probes = switch_beside_neighbour(cluster, "node2")
    assert done.returncode == 0 and probes >= 2


def test_a_slow_answer_still_stops_the_start(cluster):
    done, _ = switch_beside_neighbour(cluster, "node3", "8")
    assert done.returncode != 0 and "10.88.0.201 is in use by" in done.stderr
    assert "10.88.0.201" not in cluster.lab.sh("node3", "ip address")
