"""The labels that Debian's policy of SELinux gives our files.  Nothing runs under that policy here."""
import pathlib
import re
import subprocess

import pytest

pytestmark = pytest.mark.long
PACKAGING = pathlib.Path(__file__).resolve().parents[2] / "packaging"
BEFORE_AND_AFTER = """mkdir upper work root
mount -t overlay -o lowerdir=$0,upperdir=upper,workdir=work none root
cp "$1" root/parhelion.cil; cp "$1" root/parhelion_quorum.cil; shift
chroot root matchpathcon -n -m file "$@"
chroot root semodule --noreload --install /parhelion.cil --install /parhelion_quorum.cil
chroot root matchpathcon -n -m file "$@"
"""


def test_the_programs_of_the_units_are_no_libraries(tmp_path):
    units = "".join(unit.read_text() for unit in PACKAGING.glob("systemd/*.in"))
    programs = [f"/usr/cluster/lib/sc/{name}"
                for name in re.findall(r"^Exec\w+=\W*@SC_DIR@/(\S+)", units, re.M)]
    assert len(programs) >= 5
    root = subprocess.check_output([PACKAGING / "fresh-debian", "bookworm", "selinux-policy-default"]).strip()
    said = subprocess.check_output(
        ["unshare", "-m", "sh", "-ec", BEFORE_AND_AFTER, root, PACKAGING / "parhelion.cil", *programs,
         "/usr/cluster/lib/sc/corosync_timers.so"], cwd=tmp_path, text=True)
    before, after = ([label] * len(programs) + ["lib_t"] for label in ("lib_t", "bin_t"))
    assert re.findall(r":(\w+_t)\b", said) == before + after
