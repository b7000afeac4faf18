"""Relays a TCP port to a local one, as if that were far away: far_port.py PORT LOCAL_PORT ROUND_TRIP_MS.

It delays the connection and all data, but has no slow start.
"""
import asyncio
import contextlib
import sys

PORT, LOCAL_PORT, ROUND_TRIP_MS = map(int, sys.argv[1:])


async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    loop = asyncio.get_running_loop()
    with contextlib.suppress(OSError):
        while data := await reader.read(1 << 20):
            loop.call_later(ROUND_TRIP_MS / 2000, writer.write, data)
    await asyncio.sleep(ROUND_TRIP_MS / 2000)
    writer.close()


async def main() -> None:
    connections = set()     # asyncio keeps no reference to a waiting task

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        connections.add(asyncio.current_task())
        await asyncio.sleep(ROUND_TRIP_MS / 1000)
        local_reader, local_writer = await asyncio.open_connection("127.0.0.1", LOCAL_PORT)
        await asyncio.gather(copy(reader, local_writer), copy(local_reader, writer))
        connections.remove(asyncio.current_task())
    await (await asyncio.start_server(serve, port=PORT)).serve_forever()


asyncio.run(main())
