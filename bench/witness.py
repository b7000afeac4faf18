#!/usr/bin/python3
"""Programs that hiccups.py runs inside the simulated machines.

    witness.py watch ADDRESS MAC    in a client: provokes the machine with this MAC address, and listens to it
    witness.py hold ADDRESS         in a client: keeps a connection to the web server open
    witness.py beacon ADDRESS       a service: sends datagrams from the address of its node
    witness.py write FILE RECEIPTS  a service: appends numbers to FILE, and to RECEIPTS when they are on disk

The first two print "ready", and their result as JSON when their standard input ends.
"""
import http.client
import json
import os
import select
import socket
import struct
import sys
import time

PERIOD_S = 0.005
BEACON_PORT = 7009
ETH_P_ALL, SO_TIMESTAMPNS = 3, 35
IP, ARP = b"\x08\x00", b"\x08\x06"
KINDS = {"arp", "address", "beacon"}
HELD_TIMEOUT_S = 30


def kind_of(frame: bytes, address: bytes) -> str | None:
    port = BEACON_PORT.to_bytes(2, "big")
    if frame[12:14] == ARP and frame[28:32] == address:
        return "arp"
    if frame[12:14] == IP and frame[26:30] == address:
        return "address"
    if frame[12:14] == IP and frame[23] == socket.IPPROTO_UDP and frame[36:38] == port:
        return "beacon"
    return None


def questions(own_mac: bytes, mac: bytes, address: bytes) -> list[bytes]:
    """An ARP request and a ping.  They go to that machine, also when another one has taken the address."""
    own = socket.inet_aton(socket.gethostbyname(socket.gethostname()))
    header = struct.pack("!BBHIBBH4s4s", 0x45, 0, 28, 0, 64, socket.IPPROTO_ICMP, 0, own, address)
    checksum = 0xffff - sum(struct.unpack("!10H", header)) % 0xffff
    ping = header[:10] + checksum.to_bytes(2, "big") + header[12:] + bytes.fromhex("0800f7ff00000000")
    arp = bytes.fromhex("0001080006040001") + own_mac + own + bytes(6) + address
    return [mac + own_mac + ARP + arp, mac + own_mac + IP + ping]


def watch(address_text: str, mac_text: str) -> None:
    """Is ready when it has seen all kinds of packets.  The result has the time of the last one of each."""
    address, mac = socket.inet_aton(address_text), bytes.fromhex(mac_text.replace(":", ""))
    wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL))
    wire.bind(("eth0", ETH_P_ALL))
    wire.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
    frames, due, ready = questions(wire.getsockname()[4], mac, address), 0.0, False
    last: dict[str, float] = {}
    while (readable := select.select([wire.fileno(), 0], [], [], PERIOD_S)[0]) != [0]:
        if time.monotonic() >= due:
            due = time.monotonic() + PERIOD_S
            for frame in frames:
                wire.send(frame)
        if not readable:
            continue
        frame, control, _, _ = wire.recvmsg(64, 64)
        if frame[6:12] == mac and (kind := kind_of(frame, address)):
            seconds, nanoseconds = struct.unpack("ll", control[0][2])
            last[kind] = seconds + nanoseconds / 1e9
        if not ready and set(last) == KINDS:
            ready = True
            print("ready", flush=True)
    print(json.dumps(last))


def hold(address: str) -> None:
    """The result says whether the connection still works."""
    connection = http.client.HTTPConnection(address, timeout=HELD_TIMEOUT_S)
    connection.connect()
    connection.auto_open = 0

    def ask() -> bytes:
        connection.request("GET", "/")
        return connection.getresponse().read()
    server = ask()
    print("ready", flush=True)
    sys.stdin.read()
    try:
        print(json.dumps(ask() == server))
    except (OSError, http.client.HTTPException):
        print("false")


def beacon(address: str) -> None:
    sender = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    while True:
        try:
            sender.sendto(b"beacon", (address, BEACON_PORT))
        except OSError:         # the gate is closed
            pass
        time.sleep(PERIOD_S)


def write(path: str, receipts_path: str) -> None:
    data, receipts = (os.open(each, os.O_WRONLY | os.O_APPEND | os.O_CREAT) for each in (path, receipts_path))
    while True:
        line = f"\n{time.monotonic_ns()}\n".encode()
        os.write(data, line)
        os.fsync(data)
        os.write(receipts, line)
        time.sleep(PERIOD_S)


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
