"""No command ignores an operand.  The test takes every form of every command table from --help."""

import os
import pathlib
import re
import subprocess
import sys

import pytest
from abi import PREFIX
from clusterd_double import ClusterdDouble
from membership_samples import answers
from rgm_samples import ANSWERS as GROUPS
from test_history_commands import ANSWERS as TABLES

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "releases"))
import interface  # noqa: E402

STRAY = "stray"
ANSWERS = {**TABLES, **answers(), "Config": GROUPS["Config"]}
# These would work on this machine or on others.  They get only too many operands.
NOT_RUN = ("cluster create", "cluster report", "cluster check-removal", "scinstall", "clnode add",
           "cluster rotate-key", "clnode copy-key")
OWN_SYNTAX = ["pmfadm -q tag", "pmfadm -l tag", "pmfadm -L", "pmfadm -m tag -n 1", "pmfadm -s tag KILL",
              "pmfadm -k tag KILL"]
OTHERS = sorted(program.name for program in (PREFIX / "bin").iterdir()
                if program.resolve().name == "parhelion"
                and program.name not in ("parhelion", "cluster", "pmfadm", "halockrun", "hatimerun"))


def forms(programs):
    """(words up to the operands, what --help says about the operands)"""
    for name in (fact for program in programs for fact in interface.command_facts(PREFIX, [program])):
        words = name.split()
        if " -" in name:
            continue
        text = interface.help_of(PREFIX, *words)
        takes_argument = set(re.findall(r"^  (-[^\s,]+)(?:, --\S+)? \S", text, re.M))
        for usage in re.findall(rf"^(?:usage:)? +{name}( .*|)\n {{12}}(?!.*not built yet)", text, re.M):
            yield split_usage(words, usage, takes_argument)


def split_usage(words, usage, takes_argument):
    rest, given = usage.split(), list(words)
    while rest and (rest[0].startswith(("-", "[-")) or rest[0] == "..." or given == ["scconf"] == words
                    and rest[0].islower()):
        word = rest.pop(0)
        if word.startswith("["):
            while word.count("[") > word.count("]"):
                word += rest.pop(0)
        elif word in takes_argument:
            given += [word, "1"]
            rest.pop(0)
        elif word != "...":
            given.append(word)
    return given, " ".join(rest)


@pytest.mark.parametrize("programs", [["cluster"], pytest.param(OTHERS, marks=pytest.mark.long)],
                         ids=["cluster", "others"])
def test_no_operand_is_ignored(programs, tmp_path):
    """An operand that names nothing must make the command fail, reach the cluster, or become a file."""
    ignored, tried = [], 0
    cases = [*forms(programs), *((line.split(), "") for line in OWN_SYNTAX)]
    with ClusterdDouble(tmp_path, ANSWERS) as clusterd:
        for words, operands in cases:
            lines = [] if "..." in operands else [[STRAY] * 4 if operands else [STRAY]]
            if operands and not " ".join(words).startswith(NOT_RUN):
                lines += [[STRAY]] + [["+", STRAY]] * ("+" in operands)
            for more in lines:
                clusterd.calls.clear()
                done = subprocess.run([PREFIX / "bin" / words[0], *words[1:], *more], capture_output=True,
                                      text=True, cwd=tmp_path, stdin=subprocess.DEVNULL, timeout=60,
                                      env={**os.environ, "PARHELION_ROOT": str(tmp_path)})
                used = more == [STRAY] and operands and (STRAY in str([call[1].get("request", call[1])
                                                                       for call in clusterd.calls])
                                                         or (tmp_path / STRAY).exists())
                (tmp_path / STRAY).unlink(missing_ok=True)
                tried += 1
                if done.returncode == 0 and not used:
                    ignored.append(" ".join(words + more))
    assert tried > 70 and not ignored, "\n".join(ignored)
