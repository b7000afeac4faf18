#!/usr/bin/python3
"""Clients that get in the way.  They run on a node, as the superuser, until they are killed.

    database_clients.py ENGINE hold STATEMENT...    runs the statements, and keeps the session
    database_clients.py ENGINE pool                 takes every connection that is or becomes free

Each prints one line when it has got there.
"""
import os
import pwd
import sys
import time
from typing import Any

MARIADB_TOO_MANY = 1040
PATIENCE_S = 90


def connect(engine: str) -> Any:
    if engine == "mariadb":
        import pymysql  # type: ignore[import]
        return pymysql.connect(unix_socket="/run/mysqld/mysqld.sock", user="root", autocommit=True)
    import psycopg2  # type: ignore[import]
    os.seteuid(pwd.getpwnam("postgres").pw_uid)
    connection = psycopg2.connect(dbname="postgres", user="postgres")
    connection.autocommit = True
    return connection


def take_pool(engine: str) -> None:
    """The server may be away for a new copy."""
    sessions, told, deadline = [], False, time.monotonic() + PATIENCE_S
    while True:
        try:
            sessions.append(connect(engine))
        except Exception as error:
            full = "too many" in str(error) or error.args[0] == MARIADB_TOO_MANY
            if not told and (full or time.monotonic() > deadline):
                print("full" if full else f"failed: {error}", flush=True)
                told = True
            time.sleep(0.1)


def main() -> None:
    engine, what, *statements = sys.argv[1:]
    if what == "pool":
        take_pool(engine)
    cursor = connect(engine).cursor()
    for statement in statements:
        cursor.execute(statement)
    print("holds", flush=True)
    time.sleep(3600)


if __name__ == "__main__":
    main()
