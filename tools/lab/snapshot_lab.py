"""Snapshots of the machines of a lab, as a hypervisor takes them."""
import pathlib
import shutil
import subprocess

from clusterlab_lib import Lab


def places(lab: Lab, node: str) -> list[pathlib.Path]:
    """Its root file system, and a disk that has its name."""
    return [lab.disk_path(node, "/"), *lab.disks.glob(f"disks/{node}.*")]


def copy(source: pathlib.Path, target: pathlib.Path) -> None:
    if target.is_dir():
        shutil.rmtree(target)
    subprocess.run(["cp", "-aT", "--sparse=always", source, target], check=True)


def take_snapshot(lab: Lab, node: str) -> None:
    """The machine must be off, or frozen."""
    for place in places(lab, node):
        copy(place, place.with_name(f"snapshot-{place.name}"))


def revert(lab: Lab, node: str) -> None:
    """The machine must be off."""
    for place in places(lab, node):
        copy(place.with_name(f"snapshot-{place.name}"), place)
