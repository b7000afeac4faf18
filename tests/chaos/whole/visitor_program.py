"""Asks web servers at a fixed rate.  Runs on a machine of the lab: python3 -c TEXT SECONDS NAME=HOST:PORT...

A request does not wait for the one before it, so the end of an interruption is seen at once.
Prints "NAME SENT ENDED ANSWERED" for each.  A server that sheds a request with 503 has answered.
"""
import asyncio
import sys
import time

GIVE_UP_S = 5


async def ask(host: str, port: str) -> bool:
    reader, writer = await asyncio.open_connection(host, port)
    try:
        writer.write(b"GET / HTTP/1.0\r\n\r\n")
        return bool(await reader.readline())
    finally:
        writer.close()


async def visit(target: str) -> None:
    name, _, address = target.partition("=")
    sent = time.time()
    try:
        answered = await asyncio.wait_for(ask(*address.split(":")), GIVE_UP_S)
    except (OSError, asyncio.TimeoutError):
        answered = False
    print(name, sent, time.time(), int(answered), flush=True)


async def main() -> None:
    async with asyncio.TaskGroup() as visits:
        while True:
            for target in sys.argv[2:]:
                visits.create_task(visit(target))
            await asyncio.sleep(float(sys.argv[1]))


asyncio.run(main())
