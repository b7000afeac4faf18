"""Runs the commands of a page of docs/, block by block, on the machines of a lab.

    ```sh [each | client | nodeN]     runs there (default: the first node that is up); every command must succeed
    ```output                         the output of the last block must contain these lines
    ```conf PATH, ```json PATH        this file is written on all nodes
    <!-- test: ... -->                a manual action of the text: crash N, boot N, disk NAME SIZE [NODES],
                                       wait GROUP, file NODE PATH (wait until it is there), until NODE COMMAND (wait until it succeeds)
Blocks of other kinds (text) are ignored.
"""
import re

PART = re.compile(r"^```(\w+)(?: ([^\n]+))?\n(.*?)^```$|^<!-- test: (.*?) -->$", re.M | re.S)


def parts(page):
    """(kind, argument, text) for each block, and ("test", words, "") for each test comment."""
    for kind, argument, text, remark in PART.findall(page.read_text()):
        yield ("test", remark, "") if remark else (kind, argument, text)


class Reader:
    def __init__(self, cluster):
        self.cluster, self.said, self.ran = cluster, "", 0

    def up(self):
        return [n for n in self.cluster.nodes() if self.cluster.lab.status(n).state == "up"]

    def act(self, verb, *words):
        lab = self.cluster.lab
        if verb == "crash":
            lab.crash(words[0])
        elif verb == "boot":
            lab.boot(words[0])
            self.cluster.wait_members(node=next(n for n in self.up() if n != words[0]))
        elif verb == "disk":
            lab.disk_add(*words, kind="scsi", wwid=f"naa.6001405{words[0].encode().hex():0<9.9}")
        elif verb == "file":
            self.cluster.wait_for(lambda _: lab.exec(words[0], "test", "-e", words[1], check=False).returncode == 0, words[0], why=words[1])
        elif verb == "until":
            script = " ".join(("PATH=/usr/cluster/bin:$PATH;", *words[1:]))
            self.cluster.wait_for(lambda _: lab.exec(words[0], "sh", "-c", script, check=False).returncode == 0, words[0], why=script)
        elif verb == "wait":
            up = self.up()      # after a crash, the others may still believe for a moment that the group is online there
            self.cluster.wait_for(lambda s: any(self.cluster.group_state(s, words[0], n) == "ONLINE" for n in up), up[0], 60, f"{words[0]} online")
        else:
            raise ValueError(verb)

    def run(self, where, text):
        self.said = ""
        nodes = self.up() if where == "each" else ["client1"] if where == "client" else [where or self.up()[0]]
        for node in nodes:
            # -e, so that each failed command fails the test.
            done = self.cluster.cmd(node, "bash", "-ec", f"PATH=/usr/cluster/bin:$PATH\n{text}", timeout=150)
            self.said += done.stdout + done.stderr
            assert done.returncode == 0 and "warning:" not in self.said, f"{text}\n{self.said}"
            self.ran += 1

    def read(self, page):
        """Run the page and return the number of blocks run."""
        for kind, argument, text in parts(page):
            if kind == "test":
                self.act(*argument.split())
            elif kind == "sh":
                self.run(argument, text)
            elif kind == "output":
                said = " ".join(self.said.split())      # ignore column widths
                for line in text.splitlines():
                    assert " ".join(line.split()) in said, f"{line}\nis not in\n{self.said}"
            elif argument.startswith("/"):
                for node in self.up():
                    self.cluster.lab.exec(node, "sh", "-c", f"mkdir -p $(dirname {argument}); cat >{argument}", input=text)
        return self.ran
