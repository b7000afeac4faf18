#!/usr/bin/python3
"""Commits numbered rows to PostgreSQL without a pause, and prints each one that was acknowledged.

    database_writer.py HOST[,HOST...] FIRST_NUMBER RETRY_MS [PAUSE_MS]

A line has: number, timeline, when the commit began and ended (CLOCK_MONOTONIC), and how many of the 100
numbers before it the server had.  A dead machine closes no connection, so after RETRY_MS without an answer
the writer opens another one.  Old connections stay open: a primary that should be dead may still answer.
Several hosts are tried at the same time, with target_session_attrs: libpq would wait 2 s for each dead one.
"""
import itertools
import select
import sys
import time
from typing import Any

import psycopg2  # type: ignore[import]
import psycopg2.extensions as pq  # type: ignore[import]

INSERT = ("insert into rows values (%(n)s) returning substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8),"
          " (select count(*) from rows where n between %(n)s - 100 and %(n)s - 1)")
SESSIONS_MAX = 30
PATIENCE_S = 0.3        # for a server that has taken the connection


class Session:
    def __init__(self, host: str, attrs: str) -> None:
        self.connection: Any = psycopg2.connect(host=host, user="writer", password="secret", async_=True,
                                                dbname="postgres", sslmode="disable", gssencmode="disable",
                                                target_session_attrs=attrs)
        self.host = host
        self.waits_for = pq.POLL_WRITE
        self.reached = False
        self.cursor: Any = None
        self.number, self.began = 0, 0.0

    def fileno(self) -> int:
        return int(self.connection.fileno())


class Writer:
    def __init__(self, host: str, first: int, retry_s: float, pause_s: float) -> None:
        self.numbers, self.retry_s, self.pause_s = itertools.count(first), retry_s, pause_s
        self.attrs = "read-write" if "," in host else "any"
        self.sessions: list[Session] = []
        self.retry_at = dict.fromkeys(host.split(","), 0.0)

    def drop(self, session: Session) -> None:
        self.sessions.remove(session)
        session.connection.close()

    def drop_attempts(self, host: str) -> None:
        """The cluster wakes all pending connections at once, and each SCRAM login takes 20 ms here."""
        for other in [s for s in self.sessions if s.host == host and not s.reached]:
            self.drop(other)

    def acknowledged(self, session: Session) -> None:
        now = time.monotonic()
        timeline, seen = session.cursor.fetchone()
        print(session.number, int(timeline, 16), session.began, now, seen, flush=True)
        self.retry_at = dict.fromkeys(self.retry_at, now + self.pause_s + 3 * self.retry_s)
        for other in [s for s in self.sessions if not s.cursor]:
            self.drop(other)
        time.sleep(self.pause_s)

    def advance(self, session: Session) -> None:
        session.waits_for = session.connection.poll()
        if not session.reached:
            session.reached, self.retry_at[session.host] = True, time.monotonic() + PATIENCE_S
            self.drop_attempts(session.host)
        if session.waits_for != pq.POLL_OK:
            return
        if session.cursor:
            self.acknowledged(session)
            if session is not self.sessions[-1]:
                self.drop(session)
                return
        session.cursor, session.number = session.connection.cursor(), next(self.numbers)
        session.began = time.monotonic()
        session.cursor.execute(INSERT, {"n": session.number})
        session.waits_for = pq.POLL_READ

    def connect(self, host: str) -> None:
        self.retry_at[host] = time.monotonic() + self.retry_s
        same = [s for s in self.sessions if s.host == host]
        if len(same) >= SESSIONS_MAX:
            self.drop(next((s for s in same if not s.cursor), same[0]))
        try:
            self.sessions.append(Session(host, self.attrs))
        except psycopg2.Error:
            pass

    def step(self) -> None:
        for host in [host for host, at in self.retry_at.items() if time.monotonic() >= at]:
            self.connect(host)
        ready = select.select([s for s in self.sessions if s.waits_for == pq.POLL_READ],
                              [s for s in self.sessions if s.waits_for == pq.POLL_WRITE], [],
                              max(0.0, min(self.retry_at.values()) - time.monotonic()))
        for session in ready[0] + ready[1]:
            try:
                if session in self.sessions:
                    self.advance(session)
            except psycopg2.Error:
                self.drop(session)
                soon = time.monotonic() + self.retry_s
                self.retry_at[session.host] = min(self.retry_at[session.host], soon)


def main() -> None:
    pause_ms = float(sys.argv[4]) if len(sys.argv) > 4 else 0.0
    writer = Writer(sys.argv[1], int(sys.argv[2]), float(sys.argv[3]) / 1000, pause_ms / 1000)
    while True:
        writer.step()


if __name__ == "__main__":
    main()
