"""A replicated MariaDB in a lab, and a client that commits all the time."""
import os
import subprocess
import threading

import database_images
from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import Database, Writer

WRITER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "mariadb_writer.py")
SCHEMA = ("create database shop; create table shop.numbers (n bigint primary key);"
          "create user writer identified by 'secret'; grant all on shop.* to writer;"
          "grant select on mysql.* to writer")
SMALL = ("-s", "innodb_buffer_pool_size=16M", "-s", "innodb_log_file_size=8M", "-s", "key_buffer_size=1M",
         "-s", "aria_pagecache_buffer_size=4M")
WRITABLE = "set session transaction read write;"        # lets root write on a replica
# The host may have only mariadb-server-core, which makes no user.
ADD_USER = "getent passwd mysql || useradd --system --user-group mysql"


class MariaWriter(Writer):
    def __init__(self, lab: Lab, host: str, node: str = "client1") -> None:
        Writer.count += 1
        self.commits = []
        with open(WRITER, encoding="utf-8") as program:
            self.process = lab.popen(node, "/usr/bin/python3", "-c", program.read(), host,
                                     str(Writer.count * 10**9), stdout=subprocess.PIPE, text=True)
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()


class MariaDatabase(Database):
    engine = "mariadb"

    def __init__(self, cluster: Cluster, name: str = "db", address: str | None = "app1") -> None:
        super().__init__(cluster, name, address)
        self.data_dir = f"/var/lib/mariadb-cluster/{self.name}"

    def create(self, *options: str) -> str:
        for node in self.cluster.nodes():
            self.lab.sh(node, "rm -f /etc/systemd/system/multi-user.target.wants/mariadb.service")
        settings = [*SMALL, *(word for word in options if "=" in word)]
        with database_images.instead_of("/usr/bin/mariadb-install-db", self.cluster, settings):
            done = self.command("create", "-t", "mariadb", *self.address_options(), *SMALL, *options)
        return str(done.stdout)

    def sql(self, node: str, sql: str) -> str:
        done = self.lab.exec(node, "mariadb", "--skip-ssl-verify-server-cert", "-Ne", sql, check=True)
        return str(done.stdout).strip()

    def lost(self, *writers: Writer) -> set[int]:
        acknowledged = {commit.number for writer in writers for commit in list(writer.commits)}
        return acknowledged - set(map(int, self.sql(self.settle(), "select n from shop.numbers").split()))
