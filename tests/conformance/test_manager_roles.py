"""What the manager may run follows from the tables of the commands.  A new subcommand shows up here."""
import re
import subprocess

from test_commands import PARHELION, SOURCE

EXPECTED = SOURCE / "tests/conformance/manager_roles.txt"


def output(*argv):
    return subprocess.run(argv, executable=PARHELION, capture_output=True, text=True, check=False).stdout


def role(*words):
    return output("cluster", "--manager-role", *words) or "never"


def test_each_subcommand_needs_the_known_role():
    lines = []
    for family in re.findall(r"^FAMILY\((\w+)", (SOURCE / "src/cmd/commands.inc").read_text(), re.M):
        names = re.findall(r"^  ((?:database |job |operation |service )?[a-z-]+) ", output(family, "--help"),
                           re.M)
        roles = {name: role(family, *name.split()) for name in names}
        for wanted in ("read", "admin"):
            if wanted in roles.values():
                lines.append(f"{family}, {wanted}: " + ", ".join(n for n in names if roles[n] == wanted))
    assert lines == EXPECTED.read_text().splitlines()


def test_other_commands_are_never_run():
    names = re.findall(r"^(?:COMMAND|OWN|WITH_OLDER)\((\w+)", (SOURCE / "src/cmd/commands.inc").read_text(),
                       re.M)
    allowed = {(name, word): role(name, word) for name in [*names, "sh", "/bin/sh", "parhelion", ""]
               for word in ("-c", "-v", "status")}
    assert {line: r for line, r in allowed.items() if r != "never"} == {
        ("scversions", "-c"): "admin", ("scversions", "-v"): "read"}
