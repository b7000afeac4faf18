"""The users of a service.  Runs on the client of a lab:  users.py http|visits|sql|mariadb HOST PORT

Visitors make one request on a new connection, and come at a fixed rate, however many others still wait.
Regulars keep their connections.  No request is repeated.
Prints a line for each outcome: TIME ok|failed|broken.
"visits" is HTTP without regulars.  It also prints TIME asked, so the reader knows how many visitors wait.
"""
import asyncio
import base64
import concurrent.futures
import hashlib
import hmac
import itertools
import resource
import sys
import time

import psycopg2  # type: ignore[import]
import pymysql  # type: ignore[import]

REGULARS, REGULAR_S = 10, 0.1
VISITOR_S = {"http": 0.02, "visits": 0.1, "sql": 0.1, "mariadb": 0.1}
FAILURES = (OSError, EOFError, asyncio.TimeoutError, psycopg2.Error, pymysql.Error)
protocol, host, port = sys.argv[1:]
GIVE_UP_S = 35 if protocol == "visits" else 30      # visits outlast a backend that hangs for 30 s
row_numbers = itertools.count(time.time_ns())


def connect(**options: bool) -> psycopg2.extensions.connection:
    return psycopg2.connect(host=host, port=port, user="writer", password="secret", dbname="postgres",
                            **options)


def make_logins_cheap() -> None:
    """With the usual 4096 rounds of SCRAM, each visitor would hold up all other users of this process."""
    key = hashlib.pbkdf2_hmac("sha256", b"secret", b"salt", 1)
    client, server = (hmac.digest(key, name, "sha256") for name in (b"Client Key", b"Server Key"))
    parts = (base64.b64encode(part).decode() for part in (b"salt", hashlib.sha256(client).digest(), server))
    with connect() as connection:
        connection.cursor().execute("alter role writer password 'SCRAM-SHA-256$1:{}${}:{}'".format(*parts))


def say(outcome: str) -> None:
    print(f"{time.monotonic():.4f} {outcome}", flush=True)


class Http:
    def __init__(self) -> None:
        self.streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None
        self.is_established = False

    async def request(self) -> bool:
        if self.streams and (self.streams[0].at_eof() or self.streams[0].exception()):
            say("broken")       # a browser notices that before it sends, so no request fails
            self.close()
        reader, writer = self.streams = self.streams or await asyncio.open_connection(host, port)
        writer.write(b"GET / HTTP/1.1\r\nHost: app\r\n\r\n")
        head = await reader.readuntil(b"\r\n\r\n")
        await reader.readline()
        self.is_established = True
        if b"Connection: close" in head:
            self.close()
        return head.split()[1] == b"200"

    def close(self) -> None:
        if self.streams:
            self.streams[1].close()
        self.streams, self.is_established = None, False


class Sql:
    def __init__(self) -> None:
        self.connection: psycopg2.extensions.connection = None
        self.is_established = False

    async def complete(self) -> None:
        loop = asyncio.get_running_loop()
        while (wanted := self.connection.poll()) != psycopg2.extensions.POLL_OK:
            fd, ready = self.connection.fileno(), asyncio.Event()
            (loop.add_reader if wanted == psycopg2.extensions.POLL_READ else loop.add_writer)(fd, ready.set)
            try:
                await ready.wait()
            finally:
                loop.remove_reader(fd)
                loop.remove_writer(fd)

    async def request(self) -> bool:
        if not self.connection:
            self.connection = connect(async_=True)
            await self.complete()
        cursor = self.connection.cursor()
        cursor.execute("insert into rows values (%s)", [next(row_numbers)])
        await self.complete()
        self.is_established = True
        return True

    def close(self) -> None:
        if self.connection:
            self.connection.close()
        self.connection, self.is_established = None, False


class Maria:
    """The driver blocks, so each request has a thread."""
    threads = concurrent.futures.ThreadPoolExecutor(REGULARS + round(GIVE_UP_S / VISITOR_S["mariadb"]))

    def __init__(self) -> None:
        self.connection: pymysql.Connection = None
        self.is_established = False

    def insert(self, number: int) -> bool:
        self.connection = self.connection or pymysql.connect(
            host=host, port=int(port), user="writer", password="secret", autocommit=True,
            connect_timeout=GIVE_UP_S, read_timeout=GIVE_UP_S)
        self.connection.cursor().execute("insert into shop.numbers values (%s)", [number])
        self.is_established = True
        return True

    async def request(self) -> bool:
        return await asyncio.get_running_loop().run_in_executor(self.threads, self.insert, next(row_numbers))

    def close(self) -> None:
        if self.connection and self.connection.open:
            self.connection.close()
        self.connection, self.is_established = None, False


def new_session() -> Http | Sql | Maria:
    return Http() if protocol in ("http", "visits") else Sql() if protocol == "sql" else Maria()


async def ask(session: Http | Sql | Maria) -> None:
    try:
        say("ok" if await asyncio.wait_for(session.request(), GIVE_UP_S) else "failed")
    except FAILURES:
        say("failed")
        if session.is_established:
            say("broken")
        session.close()


async def next_turn(interval_s: float, phase_s: float = 0.0) -> None:
    await asyncio.sleep(interval_s - (time.monotonic() - phase_s) % interval_s)


async def regular(number: int) -> None:
    session = new_session()
    while True:
        await next_turn(REGULAR_S, number * REGULAR_S / REGULARS)
        await ask(session)


async def visitor() -> None:
    if protocol == "visits":
        say("asked")
    session = new_session()
    await ask(session)
    session.close()


async def main() -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    if protocol == "sql":
        make_logins_cheap()
    async with asyncio.TaskGroup() as users:
        for number in range(0 if protocol == "visits" else REGULARS):
            users.create_task(regular(number))
        while True:
            await next_turn(VISITOR_S[protocol])
            users.create_task(visitor())


asyncio.run(main())
