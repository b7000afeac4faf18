"""dpkg unpacks no package on a node that runs a cluster which has not committed the last release.

The packages have one file, and the real script debian/*.preinst.  The daemons are stand-ins that hang."""
import re
import shutil
import sys

import pytest

from conftest import SOURCE

sys.path.insert(0, str(SOURCE / "tests/releases"))
import published  # noqa: E402

pytestmark = pytest.mark.skipif(not shutil.which("dpkg-deb"), reason="dpkg is not installed")
LAST = published.LAST
PACKAGES = re.findall(r"^Package: (.*)", (SOURCE / "debian/control").read_text(), re.M)
TABLE = "/etc/cluster/ccr/global/infrastructure"
DPKG = "dpkg --admindir=/run/dpkg --log=/dev/null"
BUILD_PACKAGE = """set -e; name=$0 version=$1; mkdir -p /run/$version /run/$name/DEBIAN /run/$name/opt/try
    cd /run/$name; echo $version >opt/try/$name
    printf '%s\\n' "Package: $name" "Version: $version" 'Architecture: all' 'Maintainer: nobody' \\
        'Description: a test' >DEBIAN/control
    [ $version = 1 ] || install /dev/stdin DEBIAN/preinst
    dpkg-deb -Znone -b . /run/$version"""
DAEMON = """import os, signal, sys
with open("/proc/self/comm", "w") as name:
    name.write(sys.argv[1])
os.chroot(sys.argv[2])
print(flush=True)
signal.pause()
"""


@pytest.fixture(scope="module")
def lab(make_lab):
    lab = make_lab(nodes=1, clients=0, boot_hook="")
    for name in PACKAGES:
        for version in "12":
            lab.exec("node1", "sh", "-c", BUILD_PACKAGE, name, version,
                     input=(SOURCE / f"debian/{name}.preinst").read_text() if version == "2" else None)
    return lab


def table_of(record):
    return (SOURCE / "tests/releases" / record / f"disks/node1{TABLE}").read_text()


def upgrades(lab, table, daemon="clusterd", root="/"):
    """Whether all packages were upgraded.  Otherwise none was, and each has said what to do."""
    lab.sh("node1", f"""set -e; rm -rf /run/dpkg; mkdir -p /run/dpkg/updates /etc/cluster/ccr/global
        touch /run/dpkg/status /etc/cluster/nodeid; cat >{TABLE}; {DPKG} -i /run/1/*""", input=table)
    with lab.popen("node1", "/usr/bin/python3", "-c", DAEMON, daemon, root, stdout=-1) as process:
        try:
            assert process.stdout.readline()
            done = lab.exec("node1", "sh", "-c", f"{DPKG} -i /run/2/*", check=False, timeout=60)
        finally:
            process.terminate()
    assert lab.sh("node1", "cat /opt/try/*").split() == ["1" if done.returncode else "2"] * len(PACKAGES)
    assert not lab.sh("node1", f"{DPKG} --audit | grep -i 'half\\|unpacked\\|mess'; :")
    cure = f'Upgrade to {LAST.version} node by node and run "scversions -c"; or run "cluster shutdown"'
    assert done.stderr.count(cure) == (len(PACKAGES) if done.returncode else 0), done
    return not done.returncode


@pytest.mark.parametrize("record", [*(release.commit for release in published.RELEASES[1:]),
                                    f"{LAST.commit}/upgraded/uncommitted"])
def test_an_old_cluster_must_be_stopped(lab, record):
    assert not upgrades(lab, table_of(record))


@pytest.mark.long
@pytest.mark.parametrize("daemon", ["pmfd", "failfastd"])
def test_each_daemon_counts(lab, daemon):
    assert not upgrades(lab, table_of(published.RELEASES[1].commit), daemon)


@pytest.mark.long
@pytest.mark.parametrize("table", ["", "cluster.properties.level\tfive\n"], ids=["empty", "damaged"])
def test_an_unknown_level_is_refused(lab, table):
    assert not upgrades(lab, table)


@pytest.mark.parametrize("level", [LAST.level, LAST.level + 1, 10])
def test_a_committed_cluster_may_run(lab, level):
    assert upgrades(lab, table_of(LAST.commit).replace(f".level\t{LAST.level}\n", f".level\t{level}\n"))


@pytest.mark.long
@pytest.mark.parametrize("daemon, root", [("other", "/"), ("clusterd", "/run")], ids=["none", "in-container"])
def test_a_stopped_node_may_have_any_release(lab, daemon, root):
    assert upgrades(lab, table_of(published.RELEASES[-1].commit), daemon, root)
