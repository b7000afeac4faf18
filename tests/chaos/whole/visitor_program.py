"""Asks web servers at a fixed rate.  Runs on a machine of the lab: python3 -c TEXT NAME:HOST:PORT:SECONDS...

A request does not wait for the one before it, so the end of an interruption is seen at once.
Prints "NAME TIME asked" for each request, and "NAME TIME answered" for each answer of that server to any
client on this machine.  A server that sheds a request with 503 has answered.
"""
import asyncio
import contextlib
import socket
import struct
import sys
import time

GIVE_UP_S = 5
SO_TIMESTAMP, TIMEVAL = 29, struct.Struct("ll")


def say(name: str, event: str, at: float) -> None:
    print(name, at, event, flush=True)


def note_answer(name: str, port: int, copies: socket.socket) -> None:
    """The kernel says when the packet came, because this process may have waited for a processor."""
    packet, [(_, _, stamp)], _, _ = copies.recvmsg(256, socket.CMSG_SPACE(TIMEVAL.size))
    segment = packet[4 * (packet[0] & 15):]
    if int.from_bytes(segment[:2], "big") == port and segment.startswith(b"HTTP/", 4 * (segment[12] >> 4)):
        seconds, microseconds = TIMEVAL.unpack(stamp)
        say(name, "answered", seconds + microseconds / 1e6)


def listen(name: str, host: str, port: int) -> None:
    """A raw socket gets a copy of each TCP packet that comes from its peer."""
    copies = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP)
    copies.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMP, 1)
    copies.connect((host, 0))
    asyncio.get_running_loop().add_reader(copies, note_answer, name, port, copies)


async def ask(host: str, port: int) -> None:
    reader, writer = await asyncio.open_connection(host, port)
    try:
        writer.write(b"GET / HTTP/1.0\r\n\r\n")
        await reader.readline()
    finally:
        writer.close()


async def visit(name: str, host: str, port: int) -> None:
    say(name, "asked", time.time())
    with contextlib.suppress(OSError, asyncio.TimeoutError):
        await asyncio.wait_for(ask(host, port), GIVE_UP_S)


async def keep_visiting(name: str, host: str, port: str, interval_s: str) -> None:
    listen(name, host, int(port))
    async with asyncio.TaskGroup() as visits:
        while True:
            visits.create_task(visit(name, host, int(port)))
            await asyncio.sleep(float(interval_s))


async def main() -> None:
    await asyncio.gather(*(keep_visiting(*target.split(":")) for target in sys.argv[1:]))


asyncio.run(main())
