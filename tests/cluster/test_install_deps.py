"""packaging/install-deps removes nothing, and restarts no service.  apt-get and dpkg-query are scripts with prepared answers."""

import os
import shutil
import subprocess

import pytest

from conftest import SOURCE

PLAN_NEW = "Inst libfoo1 (1.0 Debian:12 [amd64])\nInst systemd-container (252 Debian:12 [amd64])\nConf libfoo1 (1.0)\n"
PLAN_UPGRADE = "Inst systemd [251] (252 Debian:12 [amd64]) []\nInst systemd-container (252 Debian:12 [amd64])\n"
OWN_POLICY = "#!/bin/sh\nexit 0\n"


def install(tmp_path, plan, installed="", exit_code=0):
    """Run install-deps for "make live", with tmp_path/sbin as /usr/sbin.  Returns the result and the calls of apt-get without simulations.
    plan: simulated actions of apt-get; empty if it would have to remove a package.  tmp_path/guards gets what would stop a restart."""
    programs = {"apt-get": f"""case " $* " in
        *' update '*) ;;
        *' --no-remove '*' -s '*) grep . {tmp_path}/plan || {{ echo 'E: Packages need to be removed but remove is disabled.'; exit 100; }} ;;
        *) echo "$*" >>{tmp_path}/calls
           /usr/sbin/policy-rc.d nginx restart
           echo $? $SYSTEMD_OFFLINE $NEEDRESTART_SUSPEND >{tmp_path}/guards
           exit {exit_code} ;; esac""",
                "dpkg-query": f"printf %s '{installed}'"}
    (tmp_path / "plan").write_text(plan)
    (tmp_path / "calls").touch()
    (tmp_path / "sbin").mkdir(exist_ok=True)
    for name, text in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    done = subprocess.run(["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /usr/sbin && exec "$1" live-packages', tmp_path / "sbin",
                           SOURCE / "packaging/install-deps"], capture_output=True, text=True, check=False,
                          env={**os.environ, "PATH": f"{tmp_path}:{os.environ['PATH']}"})
    return done, (tmp_path / "calls").read_text().splitlines()


def test_missing_packages_are_installed_and_named(tmp_path):
    done, calls = install(tmp_path, PLAN_NEW)
    assert done.returncode == 0 and done.stdout == "Installing: libfoo1 systemd-container\n", done
    assert len(calls) == 1 and "--no-upgrade" in calls[0] and calls[0].endswith(" systemd-container")


def test_needed_upgrades_are_made_and_named(tmp_path):
    done, calls = install(tmp_path, PLAN_UPGRADE)
    assert done.returncode == 0 and done.stdout == "Installing: systemd-container\nUpgrading, because these need it: systemd\n", done
    assert len(calls) == 1 and all(word in calls[0] for word in ("--no-remove", "--force-confold"))


def test_nothing_is_removed(tmp_path):
    done, calls = install(tmp_path, "")
    assert done.returncode == 1 and "need to be removed" in done.stderr and calls == [], done


@pytest.mark.parametrize("exit_code", [0, 100])
@pytest.mark.parametrize("before", [{}, {"policy-rc.d": OWN_POLICY}])
def test_no_service_restarts_and_the_policy_of_the_machine_returns(tmp_path, before, exit_code):
    (tmp_path / "sbin").mkdir()
    for name, text in before.items():
        (tmp_path / "sbin" / name).write_text(text)
        (tmp_path / "sbin" / name).chmod(0o755)
    done, _ = install(tmp_path, PLAN_UPGRADE, exit_code=exit_code)
    assert done.returncode == bool(exit_code) and (tmp_path / "guards").read_text() == "101 1 1\n", done
    assert {path.name: path.read_text() for path in (tmp_path / "sbin").iterdir()} == before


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
