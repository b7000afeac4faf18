"""Lets a new database start from a stored image, instead of initdb or mariadb-install-db.

While the database is created, a script takes the place of that program.  If there is no image yet, it runs
the program and leaves one."""
import collections
import contextlib
import hashlib
import os
import pathlib
import shutil
from typing import Iterator

from cluster_lab import Cluster

# The arguments of the program are part of the name of an image.
SCRIPT = """#!/bin/sh -e
for word; do
    case $word in
    --pgdata=*/.copy/data | --datadir=*/.parhelion_copy/data) data=${word#*=} ;;
    --defaults-file=*) ;;
    *) others="$others $word" ;;
    esac
done
[ "$data" ] || exec "$0.real" "$@"
image=%(key)s-$(echo "$others" | md5sum | cut -c 1-8).tar
if [ -r "%(folder)s/$image" ]; then
    mkdir -p "$data"
    exec tar -xmf "%(folder)s/$image" -C "$data"
fi
"$0.real" "$@"
tar -cf "/shared/.images/$image" -C "$data" .
"""
folder: pathlib.Path | None = None      # of the images; None: each database is made anew
# The databases of a test file need different images, because an image has the system identifier.
created: collections.Counter[str] = collections.Counter()


@contextlib.contextmanager
def instead_of(program: str, cluster: Cluster, settings: list[str]) -> Iterator[None]:
    """settings: those that the program reads from a file."""
    if not folder or not os.path.exists(program):
        yield
        return
    lab, new = cluster.lab, cluster.lab.disks / "shared/.images"
    created[program] += 1
    key = hashlib.md5(repr((program, os.path.getmtime(program), settings, created[program])).encode())
    folder.mkdir(parents=True, exist_ok=True)
    new.mkdir()
    new.chmod(0o777)
    nodes = [node for node in cluster.nodes() if lab.status(node).state == "up"]
    for node in nodes:
        lab.sh(node, f"mv {program} {program}.real && install -m 755 /dev/stdin {program}",
               input=SCRIPT % {"folder": folder, "key": key.hexdigest()[:12]})
    try:
        yield
        for image in new.iterdir():
            image.chmod(0o644)
            os.replace(shutil.move(image, folder / f"{lab.name}.new"), folder / image.name)
    finally:
        shutil.rmtree(new)
        for node in nodes:
            lab.sh(node, f"mv {program}.real {program}")
