"""Places for the backups of a database in a lab: a shared directory, and an S3 server."""
import glob
import json
import os
import subprocess
from typing import Any

from clusterlab_lib import Lab
from database_lab import Database, conda_tree, until

KEY_ID, SECRET = "labkey", "lab/secret+0123456789"
S3_HOST, S3_PORT = "client1", 8333


def shared_directory(db: Database, name: str) -> list[str]:
    """Makes it, and returns the options of cluster database set."""
    user = "postgres" if db.engine == "postgresql" else "mysql"
    db.lab.sh(db.member(), f"chmod 755 /shared; install -d -o {user} /shared/{name}")
    return ["-p", f"Backup=/shared/{name}"]


def install_pgbackrest(db: Database, tree: str) -> None:
    """Gives the nodes the pgBackRest of another Debian."""
    libraries = glob.glob(f"{tree}/usr/lib/*-linux-gnu")[0]
    loader = glob.glob(f"{libraries}/ld-linux*")[0]
    script = (f"#!/bin/bash\nexec -a /usr/bin/pgbackrest {loader} --library-path {libraries}"
              f' --argv0 /usr/bin/pgbackrest {tree}/usr/bin/pgbackrest "$@"\n')
    for node in db.cluster.nodes():
        db.lab.sh(node, "install /dev/stdin /usr/bin/pgbackrest", input=script)


class S3Server:
    """SeaweedFS on the client of the lab, which has no route to the outside."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.weed = lab, os.path.join(conda_tree("seaweedfs"), "bin/weed")
        self.process: Any = None
        identity = {"name": "lab", "credentials": [{"accessKey": KEY_ID, "secretKey": SECRET}],
                    "actions": ["Admin", "Read", "Write", "List"]}
        lab.exec(S3_HOST, "sh", "-c", "mkdir -p /var/s3; cat >/var/s3/users.json",
                 input=json.dumps({"identities": [identity]}))
        lab.sh(S3_HOST, "chmod 755 /shared; openssl req -x509 -newkey rsa:2048 -nodes -keyout /var/s3/key.pem"
               f" -out /var/s3/s3.pem -subj /CN={S3_HOST} -addext subjectAltName=DNS:{S3_HOST};"
               "install -m 644 /var/s3/s3.pem /shared")

    def request(self, *options: str) -> bool:
        done = self.lab.exec(S3_HOST, "curl", "-sf", "--noproxy", "*", "--cacert", "/shared/s3.pem",
                             "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", f"{KEY_ID}:{SECRET}",
                             "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", *options, check=False)
        return bool(done.returncode == 0)

    def start(self) -> None:
        self.process = self.lab.popen(
            S3_HOST, self.weed, "server", "-dir=/var/s3", "-ip=127.0.0.1", "-master.telemetry=false",
            "-master.volumeSizeLimitMB=256", "-volume.max=30", "-volume.minFreeSpace=0", "-s3",
            "-s3.ip.bind=0.0.0.0", f"-s3.port={S3_PORT}", "-s3.port.iceberg=0",
            "-s3.config=/var/s3/users.json", "-s3.cert.file=/var/s3/s3.pem", "-s3.key.file=/var/s3/key.pem",
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        bucket = f"https://{S3_HOST}:{S3_PORT}/backups"
        until(lambda: self.request("-X", "PUT", bucket), lambda: "the S3 server makes a bucket")
        until(lambda: self.request("-X", "PUT", "-d", "x", f"{bucket}/probe"), lambda: "the S3 server stores")

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()

    def key_file(self, node: str, secret: str = SECRET) -> str:
        self.lab.exec(node, "sh", "-c", "umask 077; cat >/root/s3.key", input=f"{KEY_ID}:{secret}\n")
        return "/root/s3.key"

    def options(self, db: Database, path: str, secret: str = SECRET) -> list[str]:
        """For cluster database set."""
        return ["-p", f"Backup=s3://backups/{path}", "-p", f"Backup_endpoint={S3_HOST}:{S3_PORT}",
                "-p", "Backup_ca_file=/shared/s3.pem", "--backup-key", self.key_file(db.member(), secret)]
