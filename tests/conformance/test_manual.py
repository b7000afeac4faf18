"""The manual pages match the help of the commands: each form, subcommand and option, in the built pages."""

import re
import shlex
import subprocess

import pytest
from test_commands import BUILD, PARHELION, SOURCE, root, run  # noqa: F401

MANUAL = BUILD / "docs/man/manual"
OWN = {"halockrun", "hatimerun", "pmfadm"}      # their texts are not in tables: see test_commands.py


def parhelion(*args):
    return subprocess.run([PARHELION, *args], capture_output=True, text=True, timeout=20, check=True).stdout


LISTED = dict(re.findall(r"^  (\S+) +(.+)", parhelion("--help"), re.M))
SHORT = {name: text.removeprefix("short for ") for name, text in LISTED.items() if text.startswith("short for ")}
PAGES = {name: {"scsetup": "clsetup", "didadm": "scdidadm"}.get(name, name) for name in LISTED if name not in OWN and name not in SHORT}


def page_of(command):
    """The page of the command, as generated from the tables, without markup."""
    found = list((BUILD / "docs/man").glob(f"{PAGES[command]}.1*.scd"))
    assert len(found) == 1, found
    return found[0].read_text().replace("\\", "")


def plain(text):
    return " ".join(re.sub(r"[*_]", "", text).split())


def subcommands(command):
    text = parhelion(command, "--help")
    listed = re.findall(r"^  ([a-z][\w-]+(?: [a-z-]+(?=  ))?) +(.*)", text, re.M) if "SUBCOMMAND" in text else []
    return [word for word, what in listed if what != "(not built yet)"]


def test_each_command_is_listed_once():
    assert len(PAGES) > 25 and len(SHORT) == 10 and set(SHORT.values()) <= set(PAGES)
    for short, name in [*SHORT.items(), ("scsetup", "clsetup"), ("didadm", "scdidadm")]:
        assert re.search(rf"^{name}, {short} - ", page_of(name), re.M)
        assert (BUILD / f"stage/usr/cluster/share/man/man1m/{short}.1m").readlink().name == f"{name}.1m"


@pytest.mark.parametrize("command", sorted(PAGES))
def test_the_page_matches_the_help(command):
    page = page_of(command)
    synopsis, rest = page.split("# SYNOPSIS", 1)[1].split("# DESCRIPTION", 1)
    lines = {plain(line) for line in synopsis.splitlines()}
    words = subcommands(command)
    for line in [[command, *word.split()] for word in words] or [[command]]:
        text = parhelion(*line, "--help")
        for usage, what in re.findall(r"^(?:usage:|      ) (.*)\n {12}(.*)", text, re.M):
            assert "(not built yet)" in what or plain(usage) in lines, usage
        options = re.findall(r"^  (--?[\w-]+)", text, re.M)
        assert options
        for option in options:
            assert re.search(rf"^\*{option}\*[^\n]*\n\t", rest, re.M), f"{option} of {line}"
    for word in words:
        assert re.search(rf"^\*{word}\*\n\t", rest, re.M), word
    assert words or not re.search(r"^\*[a-z-]+\*\n\t", rest.split("# OPTIONS")[0], re.M)


@pytest.mark.parametrize("text, said", [
    ("@more destroy@\nAll of it.\n@subcommands clnode@\n", "@more destroy@"), ("@options clnothing@\n", "@options clnothing@"),
    ("@subcommands scstat@\n", "@subcommands scstat@"), ("@pictures clnode@\n", "@pictures clnode@")])
def test_references_to_unknown_commands_are_errors(text, said):
    done = subprocess.run([MANUAL], input=text, capture_output=True, text=True, timeout=20, check=False)
    assert done.returncode == 1 and said in done.stderr


def test_more_text_follows_the_text_of_the_table():
    done = subprocess.run([MANUAL], input="@more list@\nFirst.\n\nSecond,\nstill.\n@subcommands clnode@\n", capture_output=True, text=True,
                          timeout=20, check=True)
    assert "*list*\n\tList the nodes. First.\n\n\tSecond,\n\tstill.\n\n*remove*\n" in done.stdout


def test_every_page_is_built():
    sources = {path.name for path in (SOURCE / "docs/man").glob("*.scd")}
    assert {name.removesuffix(".scd") for name in sources} == {
        path.name for path in (BUILD / "docs/man").iterdir() if re.search(r"\.\d\w*$", path.name)}


NAMED_IN_THE_GUIDES = """hareg.1m haget.1m hactl.1m hatimerun.1m halockrun.1m haswitch.1m hastat.1m scconf.1m scadmin.1m pmfadm.1m rpc.pmfd.1m scrgadm.1m
    hads.3ha ha_open.3ha ha_close.3ha ha_get_calls.3ha scha_resource_get.1ha scha_resource_get.3ha scds_property_functions.3ha scds_get_ext_property.3ha
    r_properties.5 rt_properties.5""".split()


def test_the_pages_that_the_guides_name_are_installed():
    for page in NAMED_IN_THE_GUIDES:
        name, section = page.rsplit(".", 1)
        text = (BUILD / f"stage/usr/cluster/share/man/man{section}" / page).read_text().replace("\\&", "")
        assert name in text, page


def test_r_properties_describes_the_dependencies():
    page = (BUILD / "stage/usr/cluster/share/man/man5/r_properties.5").read_text().replace("\\&", "")
    for kind in "", "_weak", "_restart", "_offline_restart":
        assert re.search(rf"Resource_dependencies{kind}\b", page), kind


def test_the_page_of_property_functions_has_them_all():
    header = (SOURCE / "include/rgm/libdsdev.h").read_text()
    page = (SOURCE / "docs/man/scds_property_functions.3ha.scd").read_text()
    assert set(re.findall(r"\*(scds_get_\w+)\*\(handle\)", page)) == set(re.findall(r"(scds_get_(?:rs|rg|rt|ext)_\w+)\(scds_handle_t handle\)", header))


def test_the_dynamic_linker_finds_the_libraries():
    """Without a run path in the program.  /usr/lib is in its fixed search path."""
    for name in "libscha.so.1", "libdsdev.so.1", "libhads.so.1":
        assert (BUILD / "stage/usr/lib" / name).samefile(BUILD / "stage/usr/cluster/lib" / name)


WRITTEN = sorted((SOURCE / "docs/man").glob("*.scd"))
EXAMPLES = [(page.name, line) for page in WRITTEN
            for block in re.findall(r"^```\n(.*?)^```$", page.read_text().partition("# EXAMPLES")[2].partition("\n# ")[0], re.M | re.S)
            for line in re.sub(r"\\+\n", " ", block).splitlines() if re.match(r"(cl(?!setup|info)|sc(conf|rgadm|stat|switch|shutdown|ha_))", line)]


@pytest.mark.parametrize("page", WRITTEN, ids=lambda page: page.stem)
def test_every_page_has_an_example(page, tmp_path):
    """Examples in C must compile."""
    examples = re.findall(r"^```\n(.*?)^```$", page.read_text().partition("# EXAMPLES")[2].partition("\n# ")[0], re.M | re.S)
    assert examples
    for text in (text for text in examples if text.startswith("#include")):
        subprocess.run(["cc", "-Wall", "-Wextra", "-Werror", "-I", BUILD / "stage/usr/cluster/include", "-x", "c", "-", "-c", "-o", tmp_path / "o"],
                       input=text, text=True, check=True)


def test_commands_accept_the_examples(run):        # noqa: F811
    """Without a cluster, each command must say that there is none, and not print a hint at --help."""
    assert len(EXAMPLES) > 30
    for page, line in EXAMPLES:
        if line.startswith("cluster create"):
            continue
        got = run(*shlex.split(line))
        assert "--help" not in got.stderr and "There is no" not in got.stderr, f"{page}: {line}\n{got.stderr}"
