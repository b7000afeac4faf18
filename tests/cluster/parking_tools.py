"""Programs for test_parking.py.  They run on machines of the lab: python3 -c PROGRAM ARGUMENTS..."""

# Sends the name of its node to the client as UDP port 9, every 5 ms, from the node's own address.  It ends
# at the first error, as many programs do.
BEACON = r"""
import os, socket, time
out = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
while True:
    out.sendto(os.uname().nodename.encode(), ("10.88.0.101", 9))
    time.sleep(0.005)
"""

# IPV4 IPV6: provokes packets of all kinds from these addresses, until its input ends.  Then prints
# {MAC of the sender: {kind: time of its last packet}}.  The times are the kernel's, of the wall clock.
WATCH = r"""
import collections, json, select, socket, struct, sys, time
ip4, ip6 = socket.inet_pton(socket.AF_INET, sys.argv[1]), socket.inet_pton(socket.AF_INET6, sys.argv[2])
SO_TIMESTAMPNS, ALL_PROTOCOLS = 35, 3
wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ALL_PROTOCOLS))
wire.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
wire.bind(("eth0", ALL_PROTOCOLS))
mac = wire.getsockname()[4]
icmp4 = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
icmp6 = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
icmp6.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
group = socket.inet_ntop(socket.AF_INET6, bytes.fromhex("ff0200000000000000000001ff") + ip6[13:])
arp = (b"\xff" * 6 + mac + bytes.fromhex("0806 0001 0800 0604 0001") + mac + socket.inet_aton("10.88.0.101")
       + bytes(6) + ip4)
def provoke():
    for to, data, address in ((icmp4, bytes.fromhex("0800f7ff00000000"), (sys.argv[1], 0)),
                              (icmp6, b"\x80" + bytes(7), (sys.argv[2], 0)),
                              (icmp6, b"\x87" + bytes(7) + ip6 + b"\1\1" + mac,
                               (group, 0, 0, socket.if_nametoindex("eth0")))):
        try:
            to.sendto(data, socket.MSG_DONTWAIT, address)
        except OSError:
            pass
    wire.send(arp)
def kind(frame):
    protocol, body = frame[12:14].hex(), frame[14:]
    if protocol == "0806" and body[14:18] == ip4:
        return "arp"
    if protocol == "0800" and body[12:16] == ip4:
        return "ip4"
    if protocol == "0800" and body[9] == socket.IPPROTO_UDP and body[22:24] == b"\0\x09":
        return "beacon"
    if protocol == "86dd" and body[6] == socket.IPPROTO_ICMPV6 and body[40] == 136 and body[48:64] == ip6:
        return "nd"
    return "ip6" if protocol == "86dd" and body[8:24] == ip6 else None
last, kinds, due = collections.defaultdict(dict), set(), 0
while True:
    if time.monotonic() >= due:
        provoke()
        due = time.monotonic() + 0.01
    ready = select.select([wire, sys.stdin], [], [], 0.01)[0]
    if wire in ready:
        frame, stamps, _, _ = wire.recvmsg(200, 100)
        if (found := kind(frame)) and frame[6:12] != mac:
            seconds, ns = struct.unpack("qq", stamps[0][2])
            last[frame[6:12].hex(":")][found] = seconds + ns / 1e9
            if found not in kinds and len(kinds := kinds | {found}) == 5:
                print("ready", flush=True)
    elif ready:
        break
print(json.dumps(last))
"""

# HOST...: holds connections to port 7000 of each, and sends a request every 50 ms for 2 s.  When its input
# has a line, it opens new connections until each host has answered.  Prints {"served": when that was, "held":
# the number of old connections that then still work}.
CLIENT = r"""
import json, select, socket, sys, time
def connect(host, timeout):
    connection = socket.create_connection((host, 7000), timeout)
    connection.recv(100)
    return connection
def answers(host):
    try:
        connect(host, 0.05).close()
        return True
    except OSError:
        time.sleep(0.005)
        return False
def works(connection):
    try:
        connection.sendall(b"!")
        while (data := connection.recv(65536)) and not data.endswith(b"!"):
            pass
        return bool(data)
    except OSError:
        return False
held = [connect(host, 90) for host in sys.argv[1:] for _ in range(6)]
print("ready", flush=True)
for _ in range(40):
    if select.select([sys.stdin], [], [], 0.05)[0]:
        break
    for connection in held:
        connection.sendall(b"x")
input()
for host in sys.argv[1:]:
    while not answers(host):
        pass
print(json.dumps({"served": time.time(), "held": sum(map(works, held))}))
"""

# Appends numbers to a file, and prints each when it is on the disk.
WRITER = r"""
import itertools, os, sys, time
fd = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | os.O_APPEND | os.O_SYNC)
told = os.open(sys.argv[2], os.O_WRONLY | os.O_CREAT | os.O_APPEND)
for n in itertools.count():
    os.write(fd, b"%d\n" % n)
    os.write(told, b"%d\n" % n)
    time.sleep(0.01)
"""

# CALL: sends it to pmfd, and prints the answer.
CALL_PMFD = r"""
import socket, sys
pmfd = socket.socket(socket.AF_UNIX)
pmfd.connect("/run/cluster/pmfd.sock")
pmfd.sendall(sys.argv[1].encode() + b"\0")
print(pmfd.recv(65536)[:-1].decode())
"""
