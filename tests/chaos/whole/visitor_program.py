"""Asks web servers at a fixed rate.  Runs on a machine of the lab: python3 -c TEXT SECONDS NAME=HOST:PORT...

A request does not wait for the one before it, so the end of an interruption is seen at once.
Prints "NAME TIME" for each answer.
"""
import asyncio
import sys
import time

GIVE_UP_S = 5


async def ask(name: str, host: str, port: str) -> None:
    reader, writer = await asyncio.open_connection(host, port)
    try:
        writer.write(b"GET / HTTP/1.0\r\n\r\n")
        if b" 200 " in await reader.readline():
            print(name, time.time(), flush=True)
    finally:
        writer.close()


async def visit(target: str) -> None:
    name, _, address = target.partition("=")
    try:
        await asyncio.wait_for(ask(name, *address.split(":")), GIVE_UP_S)
    except (OSError, asyncio.TimeoutError):
        pass


async def main() -> None:
    async with asyncio.TaskGroup() as visits:
        while True:
            for target in sys.argv[2:]:
                visits.create_task(visit(target))
            await asyncio.sleep(float(sys.argv[1]))


asyncio.run(main())
