#!/usr/bin/python3
"""Commits numbered rows to MariaDB, and prints each one that was acknowledged, as database_writer.py does.

    mariadb_writer.py HOST[,HOST...] FIRST_NUMBER

It tries the hosts in turn; a replica refuses the row.
A session that does not answer is not given up: a primary that should be dead may still answer.
"""
import itertools
import os
import re
import sys
import threading
import time

import pymysql  # type: ignore[import]

INSERT = "insert into numbers (n) values (%s) returning @@gtid_binlog_pos"
SEEN = "select count(*) from numbers where n between %(n)s - 100 and %(n)s - 1"
PATIENCE_S = 1.0
PAUSE_S = 0.05
SESSIONS_MAX = 10


class Writer:
    def __init__(self, host: str, first: int) -> None:
        self.hosts, self.numbers = itertools.cycle(host.split(",")), itertools.count(first)
        self.newest: threading.Thread | None = None
        self.alive_at = 0.0

    def commit_all_the_time(self) -> None:
        connection = pymysql.connect(host=next(self.hosts), user="writer", password="secret", database="shop",
                                     autocommit=True, connect_timeout=2, read_timeout=60)
        with connection, connection.cursor() as cursor:
            while self.newest is threading.current_thread():
                number, began = next(self.numbers), time.monotonic()
                cursor.execute(SEEN, {"n": number})
                seen = cursor.fetchone()[0]
                cursor.execute(INSERT, (number,))
                gtids = cursor.fetchone()[0]
                term = re.findall(r"\b2000000000-\d+-(\d+)", gtids)[0]
                self.alive_at = time.monotonic()
                os.write(1, f"{number} {term} {began} {self.alive_at} {seen}\n".encode())
                time.sleep(PAUSE_S)

    def session(self) -> None:
        try:
            self.commit_all_the_time()
        except pymysql.Error:
            pass

    def run(self) -> None:
        while True:
            stuck = time.monotonic() > self.alive_at + PATIENCE_S and threading.active_count() <= SESSIONS_MAX
            if not self.newest or not self.newest.is_alive() or stuck:
                self.newest, self.alive_at = threading.Thread(target=self.session), time.monotonic()
                self.newest.start()
            time.sleep(4 * PAUSE_S)


if __name__ == "__main__":
    Writer(sys.argv[1], int(sys.argv[2])).run()
