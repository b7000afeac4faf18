"""The power switch of a lab: a process on the host that switches nodes off and on for their fence agent.

    clusterlab_power.start(lab)         # it runs until the lab is removed

The agent (fence.c) sends "ACTION NODE" to the socket /shared/.power.  The answer is "on", "off", or the text
of an error.  Requests are carried out one after the other.
"""
import os
import select
import socket
import subprocess
import sys
import threading
import time
from concurrent.futures import Future, ThreadPoolExecutor, wait

from clusterlab_lib import Lab, LabError

AGENT = "fence_clusterlab"
SOCKET = "shared/.power"
BOOT_S = 1.0        # from a reset to the boot; corosync on the other nodes must first notice the death
CLIENT_S = 1.0      # time for an agent to send its request; its node may be frozen
REQUEST_MAX = 256


class Switch:
    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.boots: dict[str, float] = {}       # node: when it boots after a reset
        self.threads = ThreadPoolExecutor()
        self.crashes: dict[str, Future[int]] = {}       # the last one of each node

    def is_on(self, node: str) -> bool:
        dying = node in self.crashes and not self.crashes[node].done()
        return not dying and bool(self.lab.status(node).pid)

    def crash(self, node: str) -> None:
        """Returns when the node is harmless.  A thread waits for its end, with a Lab of its own."""
        harmless = threading.Event()
        crash = self.crashes[node] = self.threads.submit(Lab(self.lab.name).crash, node, harmless.set)
        crash.add_done_callback(lambda _: harmless.set())
        harmless.wait()
        if crash.done():
            crash.result()

    def boot(self, node: str) -> None:
        if node in self.crashes:
            wait([self.crashes.pop(node)])
        self.lab.boot(node)

    def set_power(self, node: str, on: bool) -> None:
        """A node that has this state already is no error: it may panic, or be booted, at any time."""
        self.boots.pop(node, None)
        try:
            if self.is_on(node) != on:
                (self.boot if on else self.crash)(node)
        except LabError:
            if self.is_on(node) != on:
                raise

    def carry_out(self, action: str, node: str) -> str:
        if action == "monitor":
            return "on"
        if action not in ("on", "off", "reboot", "status"):
            raise LabError(f"{action}: no such action")
        if not node:
            raise LabError("the parameter plug is missing")
        if action != "status":
            self.set_power(node, action == "on")
        if action == "reboot":
            self.boots[node] = time.monotonic() + BOOT_S
        return "on" if self.is_on(node) else "off"

    def answer(self, client: socket.socket) -> None:
        client.settimeout(CLIENT_S)
        action, _, node = client.recv(REQUEST_MAX).decode(errors="replace").partition(" ")
        try:
            text = self.carry_out(action, node)
        except LabError as error:
            text = str(error)
        client.send(text.encode())

    def turn(self, listener: socket.socket) -> None:
        wait_s = max(0.0, min(self.boots.values()) - time.monotonic()) if self.boots else None
        if select.select([listener], [], [], wait_s)[0]:
            with listener.accept()[0] as client:
                self.answer(client)
        for node in [node for node, due in self.boots.items() if due <= time.monotonic()]:
            self.set_power(node, True)


def start(lab: Lab) -> None:
    """Does nothing if the lab has its switch.  Lab.down() finds the process by its name, and ends it."""
    if (lab.disks / SOCKET).exists():
        return
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as listener:
        listener.bind(str(lab.disks / SOCKET))
        (lab.disks / SOCKET).chmod(0o600)
        listener.listen()
        with open(lab.run / "power.log", "wb") as log:
            # Python finds its library by argv[0], so it needs PYTHONHOME here.
            subprocess.run([f"labnode: {lab.name} power", "-B", __file__, lab.name],
                           executable=sys.executable, env={**os.environ, "PYTHONHOME": sys.base_prefix},
                           stdin=listener.fileno(), stdout=log, stderr=log, start_new_session=True,
                           check=True)


def main() -> None:
    switch, listener = Switch(Lab(sys.argv[1])), socket.socket(fileno=sys.stdin.fileno())
    if os.fork():
        return
    while True:
        try:
            switch.turn(listener)
        except (OSError, LabError) as error:    # an agent has gone, or a node does not boot
            print(error, flush=True)


if __name__ == "__main__":
    main()
