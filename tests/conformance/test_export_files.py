"""Where an export goes: pipes, links, devices and a standard output that is full."""

import os
import stat
import subprocess

import pytest
import rgm_samples
import test_history_commands as history
from clusterd_double import ClusterdDouble
from test_commands import PARHELION, root, run  # noqa: F401 (fixtures)

LARGE = {"table": "rgm_rg_web", "generation": 1, "data": {"rg.prop.RG_description": "x" * 20000}}


@pytest.fixture(params=["cluster export --text", "clrg export -o"])
def export(request, root):  # noqa: F811
    def export(path, stdout=subprocess.PIPE):
        return subprocess.run([PARHELION, *request.param.split(), path], stdout=stdout, text=True, timeout=60,
                              stderr=subprocess.PIPE, env={**os.environ, "PARHELION_ROOT": str(root)})
    with ClusterdDouble(root, {**rgm_samples.ANSWERS, **history.ANSWERS, "GetTable": LARGE}):
        export.text = export("-").stdout
        assert "web" in export.text
        yield export


def test_a_pipe_gets_the_export(export, tmp_path):
    os.mkfifo(tmp_path / "pipe")
    with open(os.open(tmp_path / "pipe", os.O_RDONLY | os.O_NONBLOCK)) as reader:
        assert export(tmp_path / "pipe").returncode == 0
        assert reader.read() == export.text
    assert (tmp_path / "pipe").is_fifo()


def test_a_link_is_followed(export, tmp_path):
    (tmp_path / "link").symlink_to("file")
    for _ in ("to nothing", "to a longer file"):
        assert export(tmp_path / "link").returncode == 0
        assert (tmp_path / "link").is_symlink() and (tmp_path / "file").read_text() == export.text
        (tmp_path / "file").write_text(export.text * 2)


def test_a_link_to_standard_output_appends(export, tmp_path):
    (tmp_path / "stdout").symlink_to("/proc/self/fd/1")
    assert export(tmp_path / "stdout").stdout == export.text
    (tmp_path / "log").write_text("first\n")
    with open(tmp_path / "log", "a") as log:
        assert export(tmp_path / "stdout", stdout=log).returncode == 0
    assert (tmp_path / "log").read_text() == "first\n" + export.text


def test_a_device_stays(export, tmp_path):
    try:
        os.mknod(tmp_path / "null", stat.S_IFCHR | 0o600, os.makedev(1, 3))
        (tmp_path / "null").write_text("")
    except PermissionError:
        pytest.skip("devices cannot be made or used here")
    assert export(tmp_path / "null").returncode == 0
    assert (tmp_path / "null").is_char_device()


def test_a_standard_output_that_takes_nothing(export, tmp_path):
    (tmp_path / "file").touch()
    with open(tmp_path / "file") as read_only:
        done = export("-", stdout=read_only)
    assert done.returncode == 35 and done.stderr.count("Failed to write the output") == 1


def test_lines_may_end_with_cr(root, run):  # noqa: F811
    with ClusterdDouble(root, history.ANSWERS):
        text = run("cluster", "export", "--text").stdout
        done = run("cluster", "apply", "--dry-run", "-", stdin=text.replace("\n", "\r"))
    assert done.returncode == 0 and "Nothing to change" in done.stdout, done.stderr
