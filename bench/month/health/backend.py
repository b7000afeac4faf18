#!/usr/bin/python3
"""The backend of web.py: it returns one byte.  Its start lasts as long as /shared/backend-away exists."""
import contextlib
import os
import socket
import time

with open("/shared/backend.pids", "a") as pids:
    print(socket.gethostname(), os.getpid(), file=pids)
while os.path.exists("/shared/backend-away"):
    time.sleep(0.05)
listener = socket.create_server(("", 7000))
while True:
    with contextlib.suppress(OSError), listener.accept()[0] as client:
        client.sendall(client.recv(1))
