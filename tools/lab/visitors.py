"""Clients that make one request on a new connection, and never repeat it.  Runs on the client of a lab:

    visitors.py http|postgresql|mariadb HOST PORT INTERVAL_S REQUEST

REQUEST is a path, or the seconds that a transaction stays open.  Ends with its input, and prints a line for
each request: BEGAN CONNECTED ENDED ok|ERROR.
"""
import http.client
import itertools
import select
import sys
import threading
import time
from typing import Any

GIVE_UP_S = 30
protocol, host, port, interval_s, request = sys.argv[1:]
numbers = itertools.count(time.time_ns())


def connect() -> Any:
    if protocol == "postgresql":
        import psycopg2  # type: ignore[import]
        return psycopg2.connect(host=host, port=port, user="writer", password="secret", dbname="postgres",
                                connect_timeout=GIVE_UP_S, sslmode="disable")
    if protocol == "mariadb":
        import pymysql  # type: ignore[import]
        return pymysql.connect(host=host, port=int(port), user="writer", password="secret",
                               connect_timeout=GIVE_UP_S)
    connection = http.client.HTTPConnection(host, int(port), timeout=GIVE_UP_S)
    connection.connect()
    return connection


def ask(connection: Any) -> None:
    if protocol == "http":
        connection.request("GET", request)
        answer = connection.getresponse()
        answer.read()       # fails if less comes than Content-Length says
        if answer.status != 200:
            raise OSError(f"status {answer.status}")
        return
    table = "rows" if protocol == "postgresql" else "shop.numbers"
    connection.cursor().execute(f"insert into {table} values ({next(numbers)})")
    time.sleep(float(request))
    connection.commit()


def visit() -> None:
    began = connected = time.monotonic()
    outcome = "ok"
    try:
        connection = connect()
        connected = time.monotonic()
        ask(connection)
        connection.close()
    except Exception as error:      # each library has its own
        outcome = " ".join(repr(error).split())
    sys.stdout.write(f"{began} {connected} {time.monotonic()} {outcome}\n")
    sys.stdout.flush()


while not select.select([sys.stdin], [], [], float(interval_s))[0]:
    threading.Thread(target=visit).start()
