"""A program that writes on a node while a test kills and moves its server."""

PROGRAM = """
import itertools, os, sys
fd = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | os.O_TRUNC | (os.O_APPEND if sys.argv[2] == "True" else 0))
for i in itertools.count():
    os.write(fd, b"%d\\n" % i)
    if i % 8 == 0:
        os.fsync(fd)
    print(i, flush=True)
    if os.path.exists("/tmp/stop"):
        break
os.close(fd)
open("/tmp/done", "w").close()
"""


class Writer:
    """Writes numbers, one write() each.  None may be lost or doubled, whatever happens to the server.  append=False: for a disk."""

    def __init__(self, cluster, node, path="/global/web/lines", append=True):
        self.cluster, self.node, self.path, self.append = cluster, node, path, append
        cluster.lab.sh(node, "rm -f /tmp/stop /tmp/done; : >/tmp/written; : >/tmp/error")
        if not append:          # the numbers of an earlier writer would hide lost writes
            cluster.lab.sh(node, f"dd if=/dev/zero of={path} bs=1M count=4")
        cluster.lab.exec(node, "sh", "-c", "cat >/tmp/writer.py", input=PROGRAM)
        cluster.lab.sh(node, f"setsid python3 /tmp/writer.py {path} {append} >/tmp/written 2>/tmp/error </dev/null &")
        self.wait_for_more()

    def last(self):
        assert self.cluster.lab.sh(self.node, "cat /tmp/error") == ""
        lines = self.cluster.lab.sh(self.node, "tail -n 1 /tmp/written").split()
        return int(lines[0]) if lines else -1

    def wait_for_more(self):
        before = self.last()
        self.cluster.wait_for(lambda _: self.last() > before + 20, node=self.node, why="more lines")

    def check(self):
        lab = self.cluster.lab
        lab.sh(self.node, "touch /tmp/stop")
        self.cluster.wait_for(lambda _: lab.exec(self.node, "test", "-e", "/tmp/done", check=False).returncode == 0, node=self.node, why="its end")
        count = self.last() + 1
        lines = lab.sh(self.node, f"cat {self.path}" if self.append else f"head -n {count} {self.path}").split()
        assert lines == [str(i) for i in range(count)]
