"""Attacks the daemons of a node as an ordinary user or from another machine, for a number of seconds.

    hostile.py sockets SECONDS          on a node: idle connections, half a request, long requests, on the sockets of clusterd and pmfd
    hostile.py network SECONDS HOST...  sends garbage to the ports of the beats (UDP 5404) and of pmfd (TCP 6487) on each host

Exits with 99 unless both sockets, or both ports on some host, had a listener.
"""
import contextlib
import os
import random
import socket
import sys
import threading
import time

SOCKETS = ("/run/cluster/clusterd.sock", "/run/cluster/pmfd.sock")
IDLE, HALF = 300, 20
HALF_REQUEST = b'{"method":"' + b"x" * 2_000_000
LONG_REQUEST = b'{"method":"org.parhelion.Cluster.GetGroup","parameters":{"group":[' + b'{"a":[]},' * 1_000_000 + b'0]}}\0'
BEAT_PORT, BEAT_BYTES, PMFD_PORT = 5404, 80, 6487
HIT_NOTHING = 99
ACCEPTED_S = 1.5                                    # a host reports a closed port at least once a second
reached = set()


def connect(path):
    connection = socket.socket(socket.AF_UNIX)
    connection.settimeout(1)
    connection.connect(path)
    reached.add(path)
    return connection


def hold(path, held):
    for number in range(IDLE + HALF):
        with contextlib.suppress(OSError):          # the daemon may refuse or close the connection
            held.append(connect(path))
            if number >= IDLE:
                held[-1].sendall(HALF_REQUEST)


def ask_long(path):
    while True:
        with contextlib.suppress(OSError), connect(path) as connection:
            connection.sendall(LONG_REQUEST)
            connection.recv(100)
        time.sleep(0.01)                            # without a pause, all time would go into refused connections


def send_garbage(host):
    """Send datagrams of all lengths; every second one is as long as a beat."""
    rng = random.Random(host)
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as s:
        refused_at = time.monotonic()
        while True:
            try:
                s.connect((host, BEAT_PORT))        # so that the kernel reports errors
                s.send(os.urandom(BEAT_BYTES))
                s.send(os.urandom(rng.randrange(1400)))
            except OSError:                         # the host is down, or the port is closed
                refused_at = time.monotonic()
            if time.monotonic() > refused_at + ACCEPTED_S:
                reached.add(BEAT_PORT)


def talk_garbage(host):
    while True:
        with contextlib.suppress(OSError), socket.create_connection((host, PMFD_PORT), 1) as connection:
            reached.add(PMFD_PORT)
            connection.sendall(os.urandom(100_000))
            connection.recv(100)
        time.sleep(0.01)


def main():
    what, seconds, hosts = sys.argv[1], float(sys.argv[2]), sys.argv[3:]
    held = []
    jobs = {"sockets": [(hold, path, held) for path in SOCKETS] + [(ask_long, path) for path in SOCKETS],
            "network": [(job, host) for host in hosts for job in (send_garbage, talk_garbage)]}[what]
    for job, *arguments in jobs:
        threading.Thread(target=job, args=arguments, daemon=True).start()
    time.sleep(seconds)
    sys.exit(0 if len(reached) == 2 else HIT_NOTHING)


main()
