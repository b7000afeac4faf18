"""The packages of "make rpm": what they contain, and their life on simulated machines."""
import json
import os
import pathlib
import re
import subprocess
import sys

import pytest

SOURCE = pathlib.Path(__file__).resolve().parents[2]
BUILD = SOURCE / os.environ.get("BUILD", "build")
SPEC = SOURCE / "packaging/parhelion.spec"
sys.path.insert(0, str(BUILD / "tools/lab"))

from cluster_lab import Cluster  # noqa: E402
from clusterlab_lib import Lab  # noqa: E402

pytestmark = pytest.mark.long
# Debian's dynamic linker does not look in /usr/lib64.
SETUP = """#!/bin/sh -e
case $LAB_NODE in node*) ;; *) exit 0 ;; esac
rpm -i --nodeps {packages}
echo /usr/lib64 >/etc/ld.so.conf.d/lib64.conf
/usr/cluster/lib/sc/lab-setup
"""


def output(*words):
    return subprocess.run(words, check=True, capture_output=True, text=True).stdout


def packages():
    found = sorted(map(str, (BUILD / "rpm").glob("*.rpm")))
    assert len(found) == len(list(SOURCE.glob("debian/*.install"))), 'run "make rpm"'
    return found


def test_each_library_of_the_build_is_required():
    used = {library["name"] for library in
            json.loads((BUILD / "meson-info/intro-dependencies.json").read_text())}
    required = set(re.findall(r"pkgconfig\((.*)\)", output("rpmspec", "-q", "--buildrequires", SPEC)))
    assert used - {"threads"} == required


def test_the_compiler_optimizes():
    assert re.search(r"buildtype\s*: debugoptimized", (BUILD / "rpm/log").read_text())
    assert not re.search(r"\.[ch]:[\d:]+ warning: ", (BUILD / "rpm/log").read_text())


def test_no_file_has_two_owners_and_no_directory_of_the_system_has_one():
    listing = output("rpm", "-qp", "--qf", "[%{FILEMODES:perms} %{FILENAMES}\n]", *packages())
    entries = [line.split(" ", 1) for line in listing.splitlines()]
    files = [path for mode, path in entries if mode[0] != "d"]
    assert len(files) == len(set(files))
    assert not [path for mode, path in entries if mode[0] == "d" and "parhelion" not in path
                and not path.startswith(("/usr/cluster", "/usr/lib/.build-id", "/usr/xpg4", "/opt/SUNW"))]


@pytest.mark.parametrize("defines, stack", [((), "rhel"), (("--define", "suse_version 1500"), "suse")])
def test_each_system_gets_its_pam_stack(defines, stack):
    assert f"packaging/pam/{stack} " in output("rpmspec", "-P", *defines, SPEC)


def test_each_package_guards_a_running_cluster():
    guard = (SOURCE / "debian/parhelion.preinst").read_text().strip()
    assert [p for p in packages() if guard not in output("rpm", "-qp", "--scripts", p)] == []


def test_install_use_and_erase(tmp_path):
    setup = tmp_path / "setup"
    setup.write_text(SETUP.format(packages=" ".join(packages())))
    setup.chmod(0o700)
    cluster = Cluster(Lab(f"rpm{os.getpid()}"), None)
    lab = cluster.lab
    try:
        cluster.up(nodes=3, setup=str(setup), takeover_ms=2000)
        assert lab.sh("node1", "readlink /usr/bin/clrg /usr/bin/agentcheck").split() == [
            "/usr/cluster/bin/clrg", "/usr/cluster/bin/agentcheck"]
        lab.sh("node1", "set -e; getent passwd cluster-web; "
                        "test -e /usr/lib64/libscha.so.1; ls /usr/share/man/man1/cluster.1m*")
        lab.sh("node1", "cluster service add web --address app1 --port 80 "
                        "--run '/usr/bin/python3 -m http.server 80'", timeout=120)
        lab.crash("node1")
        lab.sh("client1", "curl -4sf --retry 30 --retry-all-errors --retry-delay 1 http://app1/", timeout=120)
        lab.sh("node2", "cluster service remove web", timeout=120)
        reinstall = ("rpm", "-U", "--nodeps", "--replacepkgs", *packages())
        lab.exec("node2", *reinstall)
        lab.sh("node2", "sed -i /^cluster.properties.level/d /etc/cluster/ccr/global/infrastructure")
        refused = lab.exec("node2", *reinstall, check=False)
        assert refused.returncode and refused.stderr.count("scversions -c") == len(packages()), refused
        lab.sh("client1", f"set -e; rpm -i --nodeps {' '.join(packages())}; "
                          "rpm -Va --nodeps; rpm -e --nodeps $(rpm -qa 'parhelion*')")
        assert not lab.sh("client1", "ls -d /usr/cluster /usr/bin/clrg 2>/dev/null; :")
    finally:
        lab.down()
