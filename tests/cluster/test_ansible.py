"""The role in packaging/ansible, run by Debian's Ansible on a client against bare machines."""
import re

import pytest

from conftest import BUILD, SOURCE
from ssh_lab import set_up_ssh, write

from cluster_lab import Cluster

pytestmark = pytest.mark.long


def test_the_role(make_lab):
    cluster = Cluster(make_lab(nodes=3, clients=1, stage=str(BUILD / "stage")), str(BUILD / "stage"))
    lab = cluster.lab
    set_up_ssh(lab, "openssh")
    write(lab, "client1", "/root/inventory", "[cluster]\nnode[1:3]\n[cluster:vars]\nparhelion_name=demo\n"
          "ansible_python_interpreter=/usr/bin/python3\nansible_pipelining=true\n")

    def play(*options):
        return lab.exec("client1", "env", "HOME=/root", "LC_ALL=C.UTF-8", "ansible-playbook", "-i",
                        "/root/inventory", SOURCE / "packaging/ansible/site.yml", *options, check=False)

    def changes(*options):
        done = play(*options)
        assert done.returncode == 0, done.stdout + done.stderr
        return int(re.search(r"^node1 .* changed=(\d+)", done.stdout, re.M).group(1))

    def export():
        return lab.sh("node2", "cluster export --text")

    with_file = ["-e", "parhelion_configuration=/root/cluster.txt"]
    assert changes("--check", *with_file) == 1
    assert lab.sh("node1", "find /etc -path '/etc/cluster/*' -type f") == ""
    assert changes() == 1 and changes() == 0

    lab.sh("node1", "cluster service add web --address app1 --port 80 -t PARHELION.nginx "
                    "-p Confdir_list=/etc/nginx; clrg set -p 'RG_description={{ 1 + 1 }} $HOME' web-rg")
    write(lab, "client1", "/root/cluster.txt", export())
    assert changes(*with_file) == 0

    lab.sh("node1", "cluster service remove web && clrg create stray-rg")
    drifted = export()
    assert changes("--check", *with_file) == 1 and export() == drifted
    assert changes(*with_file) == 1
    cluster.wait_online("web-rg")
    assert lab.sh("node1", "clrg list") == "web-rg\n" and "{{ 1 + 1 }} $HOME" in export()
    assert changes(*with_file) == 0 and changes("--check", *with_file) == 0

    refused = play("-e", "parhelion_name=other")
    assert refused.returncode != 0 and "the name of the cluster is demo, not other" in refused.stdout
