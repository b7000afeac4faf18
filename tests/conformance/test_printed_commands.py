"""Each command line in a message of the product is run, and must get past its parser.

Without clusterd none has an effect.  tests/cluster/test_cures.py runs cures on a real cluster.
"""
import functools
import os
import re
import shlex
import subprocess

import pytest
from test_commands import PARHELION, SOURCE

LITERALS = re.compile(r'/\*.*?\*/|\'(?:\\.|[^\'\\])\'|((?:"(?:\\.|[^"\\\n])*"\s*)+)', re.S)
VALUE = re.compile(r"%[-.*\d]*l*z?[sdug]|\{\w+\}")
# These say in their own words what is missing, or hold whole tables of commands.
NOT_MESSAGES = ("src/cmd/commands.inc", "src/cmd/setup/setup_menus.c")
PARSER_SAYS = re.compile(
    r"no (option|subcommand)|does not go with|is not expected|is given twice|do not say what"
)


@functools.cache
def run(*words):
    """As nobody, without a network: some commands would set up this machine."""
    drop = ["unshare", "--net", "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
    with open(PARHELION, "rb") as program:
        done = subprocess.run(
            [
                *(drop if os.geteuid() == 0 else []),
                "bash",
                "-c",
                f'exec -a "$0" /proc/self/fd/{program.fileno()} "$@"',
                *words,
            ],
            pass_fds=[program.fileno()],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=60,
            cwd="/",
            env={"PARHELION_ROOT": "/nonexistent", "PATH": "/usr/bin:/bin:/usr/sbin"},
        )
    return done.stdout + done.stderr


def messages():
    for folder in ("src", "types"):
        for path in sorted((SOURCE / folder).rglob("*")):
            name = str(path.relative_to(SOURCE))
            if path.suffix in (".c", ".h", ".inc") and name not in NOT_MESSAGES:
                for found in filter(None, LITERALS.findall(path.read_text())):
                    yield name, "".join(re.findall(r'"((?:\\.|[^"\\])*)"', found)).replace('\\"', '"')


def command_lines(text, names):
    """A command ends at the first word that is prose: no subcommand, option, argument or placeholder."""
    for found in re.finditer(rf"(?<![\w/.%-])({'|'.join(names)}) (?=[a-z-])", text):
        rest = re.split(r'[;,.:](?: |$)|\.?\\n|"|\)', text[found.end():])[0]
        if not re.search(r"--[a-z]*%s", rest):  # the name of an option is not known here
            yield found[1], VALUE.sub("1", re.sub(r"'[^']*'", "A=1", rest)).split()


def take_command(family, words):
    help_text = run(family, "--help")
    taken = [family]
    for count in (2, 1):
        if (
            re.search(rf"^\s+{re.escape(' '.join(words[:count]))}\s\s", help_text, re.M)
            and len(words) >= count
        ):
            taken, words = [family, *words[:count]], words[count:]
            break
    if len(taken) == 1 and not words[0].startswith("-"):
        return None
    for before, word in zip(["", *words], words):
        if not (
            word.startswith("-")
            and len(word) > 1
            or before.startswith("-")
            and takes_value(taken, before)
            or re.fullmatch(r"[A-Z\d+/][A-Z\d:/,_-]*|1-\w+", word)
        ):
            break
        taken.append(word)
    return taken


def is_whole(taken, words):
    """A message may also only name a command."""
    return taken[1:] == words and words[-1][0] == "1" and not words[-2].startswith("-")


def takes_value(taken, option):
    head = [word for word in taken[:3] if re.fullmatch(r"[a-z][a-z-]*", word)]
    return re.search(
        rf"^\s+(-\w, )?{re.escape(option)}(, --[\w-]+)?[ =][A-Za-z{{]\S*", run(*head, "--help"), re.M
    )


@pytest.mark.long
def test_each_printed_command_is_understood():
    names = re.findall(
        r"^\w+\((cl[a-z]+|sc(?:conf|switch|rgadm|stat|versions|install|didadm|dpm)|ha(?:reg|switch)|"
        r"ccradm|pmfadm|pnmset),",
        (SOURCE / "src/cmd/commands.inc").read_text(),
        re.M,
    )
    lines = {}
    for path, text in messages():
        for family, words in command_lines(text, names):
            if words and (taken := take_command(family, words)):
                lines[tuple(taken)] = path, len(words) > 1 and is_whole(taken, words)
    assert len(lines) > 150
    assert PARSER_SAYS.search(run("clnode", "set", "--no-such-option")) and PARSER_SAYS.search(
        run("clnode", "nix")
    )
    wrong = {
        f"{path}: {shlex.join(words)}": said
        for words, (path, whole) in lines.items()
        if PARSER_SAYS.search(said := run(*words)) or whole and re.search("is missing|must be given", said)
    }
    assert not wrong, "\n".join(f"{line}\n    {said.splitlines()[0]}" for line, said in wrong.items())
