#!/usr/bin/python3
"""Compiles each file of C with the oldest headers that meson.build accepts.  It links and runs nothing.

    oldest.py BUILD

The headers of glibc and Linux are those of RHEL 9, from conda-forge.  The libraries that are not listed here
have their least version in Debian 12.
"""
import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys

SOURCE = pathlib.Path(__file__).resolve().parents[2]
OF_DEBIAN_11 = """libblkid-dev libcfg-dev libcmap-dev libcorosync-common-dev libcpg-dev libfuse3-dev
    libcurl4-gnutls-dev
    libgmp-dev libgnutls28-dev libiscsi-dev libmariadb-dev libmicrohttpd-dev libmount-dev libpam0g-dev
    libpq-dev libqb-dev libsystemd-dev libuv1-dev libxml2-dev nettle-dev zlib1g-dev""".split()
PROOF = """#include <uv.h>
#include <linux/version.h>
__GLIBC_MINOR__ LINUX_VERSION_PATCHLEVEL UV_VERSION_MINOR"""


def output(*command, **more):
    return subprocess.check_output(command, text=True, **more).strip()


def main():
    libraries = output(SOURCE / "packaging/unpack-debian", "bullseye", *OF_DEBIAN_11)
    glibc = output(SOURCE / "tools/lab/conda-tree", "sysroot_linux-64=2.34")
    folders = [output("cc", "-print-file-name=include"),
               f"{glibc}/x86_64-conda-linux-gnu/sysroot/usr/include",
               f"{libraries}/usr/include", f"{libraries}/usr/include/x86_64-linux-gnu", "/usr/include"]
    compiler = ["cc", "-nostdinc", *(f"-isystem{folder}" for folder in folders)]
    assert output(*compiler, "-E", "-P", "-", input=PROOF).endswith("34 14 40")

    def older(flag):
        folder = re.sub("^-(I|isystem)", "", flag)
        is_listed = folder.startswith("/usr/include/") and os.path.isdir(libraries + folder)
        return f"-isystem{libraries}{folder}" if is_listed else flag

    def fails(entry):
        words = shlex.split(entry["command"].replace("-isystem ", "-isystem"))
        flags = [older(word) for word in words if re.match("-(I|D|W|std|isystem)", word)]
        return subprocess.call([*compiler, *flags, "-fsyntax-only", "-Werror", entry["file"]],
                               cwd=entry["directory"]) != 0

    entries = json.loads(pathlib.Path(sys.argv[1], "compile_commands.json").read_text())
    files = {entry["file"]: entry for entry in entries if entry["file"].endswith(".c")}
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        failed = sum(pool.map(fails, files.values()))
    print(f"{len(files) - failed} passed, {failed} failed")
    return failed != 0


if __name__ == "__main__":
    sys.exit(main())
