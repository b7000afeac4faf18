"""Shell scripts on the nodes of a lab, for the tests of cluster service."""
# The lab has no overlay file system, and may not raise limits.
PODMAN = """
mkdir -p /etc/containers /root/image/usr; cd /root/image; ln -sf usr/bin usr/lib usr/lib64 .
printf '[storage]\\ndriver="vfs"\\nrunroot="/run/containers"\\ngraphroot="/var/lib/containers/lab"\\n' \
    >/etc/containers/storage.conf
printf '[engine]\\ncgroup_manager="cgroupfs"\\nevents_logger="none"\\n' \
    >/etc/containers/containers.conf
tar -c . | podman import -q - localhost/site
"""
UNSEAL = "/usr/cluster/lib/sc/old_copies --open; rm -f /run/cluster-unsealed"


def each(cluster, script, **more):
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-ec", script, **more)


def attempt(cluster, script, node="node1"):
    done = cluster.cmd(node, "sh", "-ec", f"PATH=/usr/cluster/bin:$PATH\n{script}", timeout=120)
    return done.returncode, done.stdout + done.stderr


def sh(cluster, script, node="node1"):
    code, said = attempt(cluster, script, node)
    assert code == 0, said
    return said


def refused(cluster, script, node="node1"):
    before = sh(cluster, "cluster export --text | grep '^\\[rgm_rg' || :")
    code, said = attempt(cluster, script, node)
    assert code != 0, said
    assert sh(cluster, "cluster export --text | grep '^\\[rgm_rg' || :") == before
    return said


def until(cluster, script, text, node="node1", timeout=60):
    cluster.wait_for(
        lambda _: text in attempt(cluster, script, node)[1], node, timeout, f"{text} in {script}"
    )
