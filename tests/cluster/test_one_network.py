"""Nodes whose only network is that of the clients."""
import pytest
from conftest import BUILD
from service_tools import sh

pytestmark = pytest.mark.long
CAPTURE = """import os, socket, sys, threading
wire, frames = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3)), []
wire.bind(("eth0", 0))
def read():
    while b"the end" not in (frame := wire.recv(70000)):
        frames.append(frame)
reader = threading.Thread(target=read)
reader.start()
with open("/global/web/key", "wb", buffering=0) as file:
    file.write(b"telltale" * 1000)
    os.fsync(file.fileno())
socket.socket(type=socket.SOCK_DGRAM).sendto(b"the end", ("10.88.0.1", 9))
reader.join()
print(sum(map(len, frames)) > 8000, any(b"telltale" in frame for frame in frames))
"""


def test_a_cluster_file_system_is_encrypted(make_cluster, tmp_path):
    script = (BUILD / "stage/usr/cluster/lib/sc/lab-setup").read_text()
    setup = tmp_path / "setup"
    setup.write_text(script.replace('["%s", "%s"]', '["%.0s%s"]').replace("$net.2.", "$net.0."))
    setup.chmod(0o755)
    cluster = make_cluster(nodes=2, setup=str(setup))
    cluster.lab.disk_add("one", "64M", kind="scsi")
    sh(cluster, "cldevice populate; mkfs.ext4 -q -b 4096 /dev/did/dsk/d1; cluster mount d1 /global/web; "
                "clrg switch -n node1 global-web-rg")
    assert cluster.lab.exec("node2", "python3", "-c", CAPTURE).stdout.split() == ["True", "False"]
