"""Types the pages of docs/ on the machines of a site.

The blocks are those of tests/cluster/pages.py.  In addition, "text" blocks run here.  Each of them must name
its machine, so no block is left out by mistake.
"""
import json
import re

from machines import ROOT, Failure, each, wait
from pages import PART


def expect(text, output):
    """Ignores the widths of columns."""
    for line in text.splitlines():
        if " ".join(line.split()) not in " ".join(output.split()):
            raise Failure(f"{line}\nis not in\n{output}")


def sections(page):
    """{heading: [(kind, argument, text)]}; a test comment has the kind "test"."""
    found, text = {}, (ROOT / page).read_text()
    for part in PART.finditer(text):
        heading = (["", *re.findall(r"^## (.*)", text[:part.start()], re.M)])[-1]
        kind, argument, lines, remark = part.groups("")
        found.setdefault(heading, []).append(("test", remark, "") if remark else (kind, argument, lines))
    return found


def installs(page):
    """The operands of each "apt install" of the page."""
    return [found.split() for blocks in sections(page).values() for _, _, text in blocks
            for found in re.findall(r"\bapt install ([^;&|#\n]+)", text)]


def members(node):
    status, output = node.attempt("/usr/cluster/bin/clnode status --json 2>/dev/null")
    return set() if status else {n["name"] for n in json.loads(output)
                                 if n["member"] and ":" not in n["name"]}


def wait_members(site):
    """Until each node that is up sees exactly these nodes."""
    names = {node.name for node in site.nodes()}
    wait(lambda: all(members(node) == names for node in site.nodes()), f"the members are {sorted(names)}")


def wait_online(site, group):
    """Returns the node that has the group."""
    def holder():
        return next((node for node in site.nodes() if node.says(
            f"/usr/cluster/bin/scha_resourcegroup_get -O RG_STATE -G {group}") == "ONLINE\n"), None)
    return wait(holder, f"{group} is online")


def act(site, verb, *words):
    if verb == "crash":
        site[words[0]].cut_power()
    elif verb == "boot":
        site[words[0]].boot()
        wait_members(site)
    elif verb == "until":
        wait(lambda: site[words[0]].works(" ".join(words[1:])), " ".join(words[1:]))
    elif verb == "wait":
        wait_online(site, words[0])
    else:
        raise Failure(f"unknown test comment: {verb}")


def targets(site, where):
    if where == "each":
        return site.nodes()
    return [site[{"witness": "client"}.get(where, where)] if where else site.nodes()[0]]


def type_blocks(site, blocks):
    said = ""
    for kind, argument, text in blocks:
        if kind == "test":
            act(site, *argument.split())
        elif kind == "output":
            expect(text, said)
        elif argument.startswith("/"):
            each(site.nodes(), lambda node: node.sh(f"cat >{argument} <<'END'\n{text}END"))
        elif text == "reboot\n":
            site[argument].attempt(text)        # the shutdown may end the shell
            site[argument].wait_end()
        elif kind == "sh" or (kind == "text" and argument):
            said = "".join(each(targets(site, argument), lambda machine: machine.sh(text)))
        else:
            raise Failure(f"this block does not say where it runs:\n{text}")
