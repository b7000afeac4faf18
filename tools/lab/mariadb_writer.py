#!/usr/bin/python3
"""Commits numbered rows to MariaDB, and prints each one that was acknowledged, as database_writer.py does.

    mariadb_writer.py HOST FIRST_NUMBER

Each row has a client of its own, and none is given up: a primary that should be dead may still answer.
"""
import itertools
import os
import subprocess
import sys
import threading
import time

PATIENCE_S = 1.0
PAUSE_S = 0.05


def commit(host: str, number: int) -> None:
    began = time.monotonic()
    sql = f"insert into numbers values ({number}) returning (select max(major) from mysql.parhelion_terms)"
    done = subprocess.run(["mariadb", "--no-defaults", "--connect-timeout=2", "-h", host, "-uwriter",
                           "-psecret", "shop", "-Ne", sql], capture_output=True, text=True, check=False)
    if done.returncode == 0:
        os.write(1, f"{number} {int(done.stdout)} {began} {time.monotonic()}\n".encode())


def main() -> None:
    for number in itertools.count(int(sys.argv[2])):
        client = threading.Thread(target=commit, args=(sys.argv[1], number), daemon=True)
        client.start()
        client.join(PATIENCE_S)
        time.sleep(PAUSE_S)


if __name__ == "__main__":
    main()
