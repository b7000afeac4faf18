"""What repeats a level of src/base/features.inc agrees with it.  REGOLD=1 rewrites docs/formats.md."""
import os
import pathlib
import re

SOURCE = pathlib.Path(__file__).resolve().parents[2]
TABLE = re.sub(r'"\s+"', "", (SOURCE / "src/base/features.inc").read_text())
ROWS = re.findall(r'^FEATURE\((\w+), (\d+),\s+"(.+?)",\s+"(.*)"\)$', TABLE, re.M)
LEVELS = {name: int(level) for name, level, _, _ in ROWS}
HEAD = "| level | feature | brings | details |\n|---|---|---|---|\n"


def test_each_row_has_the_level_of_this_software():
    highest = re.search(r"#define CMM_LEVEL +(\d+)", (SOURCE / "src/core/cmm/cmm.h").read_text())[1]
    assert len(ROWS) == TABLE.count("\nFEATURE(")
    assert set(LEVELS.values()) == {int(highest)}


def test_the_manual_lists_the_rows():
    page = SOURCE / "docs/formats.md"
    before, rest = page.read_text().split(HEAD)
    rows = "".join(f"| {level} | `{name}` | {text} | {details} |\n" for name, level, text, details in ROWS)
    wanted = before + HEAD + rows + re.sub(r"\A(\|.*\n)*", "", rest)
    if os.environ.get("REGOLD"):
        page.write_text(wanted)
    assert page.read_text() == wanted, "REGOLD=1 updates docs/formats.md"


def test_the_help_of_a_request_names_its_level():
    _, *requests = (SOURCE / "src/core/ops/table.c").read_text().split('\n\t{ { "')
    assert requests
    for row in requests:
        needed = [str(LEVELS[name]) for name in re.findall(r"FEATURE_(\w+)", row)]
        assert re.findall(r"needs level (\d+)", row) == needed, row
