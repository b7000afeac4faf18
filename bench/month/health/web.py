#!/usr/bin/python3
"""A web server of four workers that needs 8 s to start.  Runs on the nodes of a lab:  web.py BACKEND

Each request asks the backend, also the probe /health.  A file in /run/faults switches a fault on.
SIGUSR1 deadlocks this process; SIGTERM still ends it.
"""
import contextlib
import os
import pathlib
import random
import signal
import socket
import sys
import threading
import time

START_S, WORKERS, BACKLOG = 8, 4, 4096
BACKEND = (sys.argv[1], 7000)
COSTLY_S = 0.6      # the workers then answer two thirds of the visitors, and the queue grows by the rest
SHED_SHARE = 0.4
FAULTS = pathlib.Path("/run/faults")
NODE = socket.gethostname()
lock, dice = threading.Lock(), random.Random(1)


def has_fault(name: str) -> bool:
    return (FAULTS / name).exists()


def ask_backend() -> bool:
    with contextlib.suppress(OSError), socket.create_connection(BACKEND) as backend:
        backend.sendall(b"?")
        return bool(backend.recv(1))
    return False


def serve(is_probe: bool) -> bool:
    with lock:
        if is_probe and has_fault("one-probe"):
            (FAULTS / "one-probe").unlink()
            return False
    if has_fault("broken") or (has_fault("shed") and dice.random() < SHED_SHARE):
        return False
    if has_fault("costly"):
        time.sleep(COSTLY_S)        # it burns no processor, because all machines of a lab share those
    return ask_backend() or (has_fault("cache") and not is_probe)


def work(listener: socket.socket) -> None:
    while True:
        with contextlib.suppress(OSError), listener.accept()[0] as client:
            if request := client.recv(4096):
                is_probe = request.startswith(b"GET /health ")
                status = "200 OK" if serve(is_probe) else "503 Service Unavailable"
                if is_probe and status != "200 OK":
                    pathlib.Path("/shared/failed-probe").touch()
                client.sendall(f"HTTP/1.1 {status}\r\nContent-Length: {len(NODE) + 1}\r\n"
                               f"Connection: close\r\n\r\n{NODE}\n".encode())


def main() -> None:
    with open("/shared/web.pids", "a") as pids:
        print(NODE, os.getpid(), file=pids)
    time.sleep(START_S)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    listener = socket.create_server(("", 80), backlog=BACKLOG)
    for _ in range(WORKERS):
        threading.Thread(target=work, args=[listener]).start()
    signal.sigwait([signal.SIGUSR1])
    with lock, lock:
        pass


main()
