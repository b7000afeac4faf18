"""packaging/install-deps changes no installed package without permission.  apt-get and dpkg-query are scripts with prepared answers."""

import os
import shutil
import subprocess

import pytest

from conftest import SOURCE

PLAN_NEW = "Inst libfoo1 (1.0 Debian:12 [amd64])\nInst systemd-container (252 Debian:12 [amd64])\nConf libfoo1 (1.0)\n"
PLAN_UPGRADE = "Inst systemd [251] (252 Debian:12 [amd64]) []\nInst systemd-container (252 Debian:12 [amd64])\n"
PLAN_FITTING = "Inst libsystemd0 (251 Debian:12 [amd64])\nInst systemd-container (251 Debian:12 [amd64])\n"
PLAN_REMOVAL = "Remv sysvinit-core [3.06]\nInst systemd-container (252 Debian:12 [amd64])\n"


def install(tmp_path, plan, installed="", fitting="", upgrade="no"):
    """Run install-deps for "make live".  Returns the result and the calls of apt-get without simulations.
    plan: simulated actions of apt-get; fitting: the same for a request with a version, empty if that version does not exist."""
    programs = {"apt-get": f"""case " $* " in
        *' -s '*=*) grep . {tmp_path}/fitting ;;
        *' -s '*) cat {tmp_path}/plan ;;
        *) echo "$*" >>{tmp_path}/calls ;; esac""",
                "dpkg-query": f"printf %s '{installed}'", "id": "echo 0"}
    (tmp_path / "plan").write_text(plan)
    (tmp_path / "fitting").write_text(fitting)
    (tmp_path / "calls").touch()
    for name, text in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    done = subprocess.run([SOURCE / "packaging/install-deps", "live-packages"], capture_output=True, text=True, check=False,
                          env={**os.environ, "UPGRADE": upgrade, "PATH": f"{tmp_path}:{os.environ['PATH']}"})
    return done, [line for line in (tmp_path / "calls").read_text().splitlines() if not line.startswith("update")]


def test_missing_packages_are_installed_and_named(tmp_path):
    done, calls = install(tmp_path, PLAN_NEW)
    assert done.returncode == 0 and done.stdout == "Installing: libfoo1 systemd-container\n", done
    assert len(calls) == 1 and "--no-upgrade" in calls[0] and calls[0].endswith(" systemd-container")


@pytest.mark.parametrize("plan, changed", [(PLAN_UPGRADE, "systemd"), (PLAN_REMOVAL, "sysvinit-core")])
def test_installed_packages_are_never_changed(tmp_path, plan, changed):
    done, calls = install(tmp_path, plan)
    assert done.returncode == 1 and f"would change packages that are installed: {changed};" in done.stderr, done
    assert calls == []


def test_a_new_package_is_taken_in_the_version_that_fits(tmp_path):
    done, calls = install(tmp_path, PLAN_UPGRADE, fitting=PLAN_FITTING)
    assert done.returncode == 0 and done.stdout == "Installing: libsystemd0 systemd-container\n", done
    assert len(calls) == 1 and calls[0].endswith(" systemd-container systemd-container=251")


def test_upgrade_with_permission(tmp_path):
    done, calls = install(tmp_path, PLAN_UPGRADE, upgrade="yes")
    assert done.returncode == 0 and done.stdout == "Installing: systemd systemd-container\n", done
    assert len(calls) == 1 and calls[0].endswith(" systemd-container")


def test_nothing_is_done_when_nothing_is_missing(tmp_path):
    done, calls = install(tmp_path, PLAN_UPGRADE, installed="installed")
    assert (done.returncode, done.stdout, done.stderr, calls) == (0, "", "", [])


def test_without_apt_the_first_message_says_what_to_install(tmp_path):
    for name in "make", "dirname", "sed", "paste":
        (tmp_path / name).symlink_to(shutil.which(name))
    first, second, deb = (subprocess.run(["make", *words], cwd=SOURCE, capture_output=True, text=True, check=False, env={"PATH": str(tmp_path)})
                          for words in (["demo"], ["deps", "DEPS=installed"], ["deb", "DEPS=installed"]))
    assert first.returncode and all(word in first.stderr.splitlines()[0] for word in ("no apt", "DEPS=installed", " libuv1-dev ", " libpam0g-dev")), first
    assert (second.returncode, second.stderr) == (0, "")
    assert deb.returncode and "make-rpm" in first.stderr and "make-rpm" in deb.stderr
