"""client.py psycopg2|psycopg|asyncpg HOST PORT [unprepared]; see README.md."""
import asyncio
import contextlib
import importlib
import sys

NAME, HOST, PORT, *UNPREPARED = sys.argv[1:]
URL = f"postgresql://writer:secret@{HOST}:{PORT}/postgres"
driver = importlib.import_module(NAME)


async def connect():
    if NAME == "asyncpg":
        return await driver.connect(URL, **({"statement_cache_size": 0} if UNPREPARED else {}))
    return driver.connect(URL, **({"prepare_threshold": None} if UNPREPARED and NAME == "psycopg" else {}))


async def run(connection, kind, number, sql):
    if NAME == "asyncpg":
        async with contextlib.nullcontext() if kind == "auto" else connection.transaction():
            return await connection.fetchval(sql.replace("?", "$1"), int(number))
    connection.autocommit = kind == "auto"
    cursor = connection.cursor()
    cursor.execute(sql.replace("?", "%s"), [int(number)])
    [value] = cursor.fetchone()
    connection.commit()
    return value


async def main():
    connection = None
    for line in sys.stdin:
        try:
            connection = connection or await connect()
            print(await run(connection, *line.strip().split("|")), flush=True)
        except Exception as error:
            if connection:
                (connection.terminate if NAME == "asyncpg" else connection.close)()
            connection = None
            print("error:", repr(error), flush=True)

asyncio.run(main())
