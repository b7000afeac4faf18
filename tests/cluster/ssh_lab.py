"""Bare machines in a lab that let each other in by ssh, with keys and known host keys."""

from clusterlab_lib import LabError
from polling import poll

KEY = "/root/.ssh/id_ed25519"

# For each server: a script that makes a host key and prints its public part, and the command that runs it.
# The sessions need LAB: in a lab, node-boot starts corosync without real-time priority.
SERVERS = {
    "dropbear": ("dropbearkey -t ed25519 -f /etc/lab-host-key | grep ^ssh-",
                 "exec dropbear -F -E -e -s -r /etc/lab-host-key"),
    "openssh": ("ssh-keygen -q -N '' -t ed25519 -f /etc/lab-host-key && cat /etc/lab-host-key.pub",
                "mkdir -p /run/sshd; exec /usr/sbin/sshd -D -e -f /dev/null -h /etc/lab-host-key "
                "-o SetEnv=LAB=$LAB -o UsePAM=yes -o PasswordAuthentication=no "
                "-o KbdInteractiveAuthentication=no"),
}


def nodes_of(lab):
    return [name for name in lab.names() if name.startswith("node")]


def wait_until(condition, what, seconds=30):
    if not poll(condition, seconds):
        raise LabError(f"waited {seconds} s for {what}")


def write(lab, node, path, text):
    lab.exec(node, "sh", "-c", 'umask 077; cat >"$0"', path, input=text)


def start_server(lab, node, server):
    lab.spawn(node, "sh", "-c", SERVERS[server][1])
    wait_until(lambda: lab.sh(node, "ss -Hltn sport = 22"), f"the ssh server of {node}")


def set_up_ssh(lab, server):
    """Root of each machine gets a new key, which opens all nodes.  Nothing of the host's ~/.ssh is used."""
    known = authorized = ""
    for name in lab.names():
        authorized += lab.sh(name, f"rm -rf /root/.ssh; mkdir -m 700 /root/.ssh; "
                                   f"ssh-keygen -q -N '' -t ed25519 -f {KEY}; cat {KEY}.pub")
    for node in nodes_of(lab):
        known += f"{node} {lab.sh(node, SERVERS[server][0])}"
    for name in lab.names():
        write(lab, name, "/root/.ssh/known_hosts", known)
    for node in nodes_of(lab):
        write(lab, node, "/root/.ssh/authorized_keys", authorized)
        start_server(lab, node, server)
