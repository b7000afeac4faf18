"""The role in packaging/ansible creates a cluster.  test_ansible.py tests repeated runs and drift."""
import shutil

from cluster_lab import Cluster
from conftest import BUILD, SOURCE
from ssh_lab import set_up_ssh, write

INVENTORY = """[cluster]
node[1:3]
[cluster:vars]
parhelion_name=demo
ansible_python_interpreter=/usr/bin/python3
ansible_pipelining=true
"""


def test_the_role_creates_a_cluster(make_lab):
    lab = make_lab(nodes=3, clients=1, stage=str(BUILD / "stage"))
    set_up_ssh(lab, "dropbear")
    write(lab, "client1", "/root/inventory", INVENTORY)
    shutil.copytree(SOURCE / "packaging/ansible", lab.disks / "shared/ansible")
    lab.sh("client1", "HOME=/root LC_ALL=C.UTF-8 "
                      "ansible-playbook -i /root/inventory /shared/ansible/site.yml")
    Cluster(lab, str(BUILD / "stage")).wait_members()
    assert lab.sh("node3", "cluster list") == "demo\n"
