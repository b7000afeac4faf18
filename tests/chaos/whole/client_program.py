"""A client of one service.  Runs on a machine of the lab: python3 -c TEXT SERVICE PREFIX.

Sends one request after the other, and prints "ID SENT ENDED OK" for each.  A write stores its ID.
"""
import itertools
import os
import socket
import struct
import sys
import time

TIMEOUT_S = 2


def ask(address, request):
    with socket.create_connection(address, TIMEOUT_S) as connection:
        connection.sendall(request)
        return connection.makefile("rb").readline()


def lines(address):
    while True:
        line = f"{(yield)}\n".encode()
        if ask(address, line) != line:
            raise OSError("not stored")


def page(address):
    while True:
        yield
        if b" 200 " not in ask(address, b"GET / HTTP/1.0\r\n\r\n"):
            raise OSError("no page")


def database():
    """Speaks the simple query protocol, because a psql for each row would load the host."""
    with socket.create_connection(("10.88.0.202", 5432), TIMEOUT_S) as link, link.makefile("rb") as stream:
        kind, body = b"", struct.pack("!I", 3 << 16) + b"user\0postgres\0\0"
        while True:
            link.sendall(kind + struct.pack("!I", len(body) + 4) + body)
            while kind != b"Z":
                kind, length = struct.unpack("!cI", stream.read(5))
                stream.read(length - 4)
                if kind == b"E":
                    raise OSError("refused")
            kind, body = b"Q", f"insert into t values ('{(yield)}')\0".encode()


def files():
    """Keeps the file open while its server moves.  All nodes append to the same file."""
    with open("/global/web/log", "ab", buffering=0) as file:
        while True:
            file.write(f"{(yield)}\n".encode())
            os.fsync(file.fileno())


# A session is a generator that takes IDs, and the pause between two requests.
SESSIONS = {"web": (lambda: lines(("10.88.0.201", 7000)), 0.1),
            "ledger": (lambda: lines(("10.88.0.207", 7007)), 0.2),
            "database": (database, 0.2), "files": (files, 0.3),
            "container": (lambda: page(("10.88.0.203", 80)), 0.3),
            "ocf": (lambda: page(("10.88.0.204", 8080)), 0.3),
            "shop": (lambda: page(("10.88.0.205", 8100)), 0.3)}


def main():
    (begin, pause), session = SESSIONS[sys.argv[1]], None
    for number in itertools.count():
        name, sent = f"{sys.argv[2]}.{number}", time.time()
        try:
            if not session:
                session = begin()
                next(session)
            session.send(name)
        except (OSError, struct.error):
            session = None
        print(name, sent, time.time(), int(bool(session)), flush=True)
        time.sleep(pause)


main()
