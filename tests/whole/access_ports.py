"""Access ports of the switch, for a host whose kernel has no VLANs: access_ports.py VLAN...

Frames from the tap "vlanN" get the tag N and go to the tap "trunk", and the other way round.
"""
import fcntl
import os
import select
import struct
import sys

TUNSETIFF, TAP_WITHOUT_HEADER = 0x400454ca, 0x1002


def tap(name):
    fd = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(fd, TUNSETIFF, struct.pack("16sH22x", name.encode(), TAP_WITHOUT_HEADER))
    return fd


trunk = tap("trunk")
ports = {struct.pack("!HH", 0x8100, int(vlan)): tap(f"vlan{vlan}") for vlan in sys.argv[1:]}
tags = {fd: tag for tag, fd in ports.items()}
while True:
    for ready in select.select([trunk, *tags], [], [])[0]:
        frame = os.read(ready, 65536)
        if ready != trunk:
            os.write(trunk, frame[:12] + tags[ready] + frame[12:])
        elif frame[12:16] in ports:
            os.write(ports[frame[12:16]], frame[:12] + frame[16:])
