"""Runs on a node.  Reads the frames of its interconnects until its input ends, and prints how many bytes they
had, and how often the text of its argument."""
import select
import socket
import sys

ETH_P_ALL, SO_RCVBUFFORCE = 3, 33

taps, size, count = [], 0, 0
for link in ("priv0", "priv1"):
    taps.append(socket.socket(socket.AF_PACKET, socket.SOCK_RAW))
    taps[-1].setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 256 << 20)
    taps[-1].bind((link, ETH_P_ALL))
print("listens", flush=True)
while ready := set(select.select([*taps, sys.stdin], [], [])[0]) - {sys.stdin}:
    frame = ready.pop().recv(1 << 17)
    size, count = size + len(frame), count + frame.count(sys.argv[1].encode())
print(size, count)
