"""Finds the names of reference.names that the installation in BUILD/stage lacks, for test_conformance.py.

Present: the command accepts the form, or the RGM accepts the value.  statements.py tests what the names do.
"""
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
TESTS = HERE.parent
sys.path.insert(0, str(HERE))

from clusterd_double import ClusterdDouble                                      # noqa: E402
from command_samples import CONFIG, STATUS                                      # noqa: E402
from hads_samples import ANSWERS as HADS                                        # noqa: E402
from membership_samples import TABLE, WELL                                      # noqa: E402
from rmapi_samples import ANSWERS as RMAPI                                      # noqa: E402

ANSWERS = {**RMAPI, "Status": STATUS, "Config": CONFIG, "GetTable": {"table": "infrastructure", "generation": 1, "data": TABLE}}
HADS_COMMANDS = ("hactl", "haget", "hareg", "hastat", "haswitch", "scadmin")
MARKS = ("S", "V", "K", "K?", "D")


class Item:
    def __init__(self, kind, subject, mark, name):
        self.kind, self.subject, self.mark, self.name = kind, subject, mark, name
        self.why = None         # the reason why it is not present

    @property
    def id(self):
        return f"{self.kind} {self.subject} {self.name}"


# ---- the names ----

def read_names():
    items = []
    for line in (HERE / "reference.names").read_text().splitlines():
        if not line.strip() or line.startswith("#"):
            continue
        kind, subject, mark, text = line.split(None, 3)
        assert mark in MARKS, line
        if kind == "form":
            items += [Item(kind, subject, mark, form.strip()) for form in text.split(" | ")]
        else:
            items += [Item(kind, subject, mark, name) for name in text.split()]
    ids = [i.id for i in items]
    assert len(set(ids)) == len(ids), [i for i in ids if ids.count(i) > 1]
    return items


# ---- which names are present ----

class Build:
    def __init__(self, build):
        self.build = pathlib.Path(build).resolve()
        self.prefix = self.build / "stage/usr/cluster"
        self.folder = tempfile.TemporaryDirectory(prefix="conformance.")
        self.tmp = pathlib.Path(self.folder.name)

    def ask(self, questions):
        """Sends the questions to facts.c, and returns its answers."""
        done = subprocess.run([self.build / "tests/conformance/conformance-facts"], input="\n".join(questions) + "\n",
                              capture_output=True, text=True, check=False)
        answers = [line[2:] for line in done.stdout.splitlines() if line.startswith("= ")]
        if len(answers) != len(questions):
            sys.exit(f"conformance-facts: {len(questions)} questions, {len(answers)} answers\n{done.stdout[-2000:]}{done.stderr}")
        return answers

    def command(self, name):
        return self.prefix / name if "/" in name else self.prefix / "bin" / name


def present_library(build, items):
    for i in items:
        if not (build.prefix / "lib" / i.name).exists():
            i.why = "is not installed"


def present_tag(build, items):
    header = dict(re.findall(r'^#define SCHA_(\w+) +"(\w+)"', (build.prefix / "include/scha_tags.h").read_text(), re.M))
    for i, answer in zip(items, build.ask([f"tag {i.subject.split(':')[0]} {i.name}" for i in items])):
        want = i.subject.split(":")[1]
        if header.get(i.name) != i.name:
            i.why = f"scha_tags.h has no SCHA_{i.name}"
        elif answer == want + "?":
            i.why = "no component can answer it: SCHA_ERR_TAG"
        elif answer != want:
            i.why = f"is {answer}, not {want}"


def present_control(build, items):
    header = (build.prefix / "include/scha_tags.h").read_text()
    for i, answer in zip(items, build.ask([f"control {i.name}" for i in items])):
        if not re.search(rf'^#define SCHA_{i.name} +"{i.name}"', header, re.M):
            i.why = f"scha_tags.h has no SCHA_{i.name}"
        elif answer != "ok":
            i.why = f"the RGM: {answer}"


def present_property(build, items):
    for i, answer in zip(items, build.ask([f"property {i.subject} {i.name.split(':')[0]}" for i in items])):
        _, *want = i.name.split(":")
        if answer.startswith("no such"):
            i.why = answer
            continue
        type_, _, rest = answer.partition(" ")
        default, _, tunable = rest.rpartition(" ")
        for what, is_, wanted in zip(("type", "default", "tunable"), (type_, default, tunable), want):
            if wanted not in ("*", is_) and not (wanted == "*" == is_):
                i.why = f"{what} is {is_ or 'empty'}, not {wanted or 'empty'}"


def asked(prefix):
    def present(build, items):
        for i, answer in zip(items, build.ask([f"{prefix} {i.subject} {i.name}" if prefix != "callback" else f"callback {i.name}"
                                               for i in items])):
            if answer != "ok":
                i.why = answer
    return present


RTR = "RESOURCE_TYPE = x; START = /s; STOP = /t; RT_VERSION = 2;"
IN_FILE = {             # an example of each attribute in an RTR file
    "PROPERTY": "{ PROPERTY = P; EXTENSION; INT; DEFAULT = 1; }", "EXTENSION": "{ PROPERTY = P; EXTENSION; INT; }",
    "PER_NODE": "{ PROPERTY = P; EXTENSION; PER_NODE; INT; }", "DEFAULT": "{ PROPERTY = P; EXTENSION; STRING; DEFAULT = a; }",
    "ENUM": "{ PROPERTY = P; EXTENSION; ENUM { a, b }; DEFAULT = a; }", "MIN": "{ PROPERTY = P; EXTENSION; INT; MIN = 1; }",
    "MAX": "{ PROPERTY = P; EXTENSION; INT; MAX = 1; }", "MINLENGTH": "{ PROPERTY = P; EXTENSION; STRING; MINLENGTH = 1; }",
    "MAXLENGTH": "{ PROPERTY = P; EXTENSION; STRING; MAXLENGTH = 1; }",
    "ARRAY_MINSIZE": "{ PROPERTY = P; EXTENSION; STRINGARRAY; ARRAY_MINSIZE = 1; }",
    "ARRAY_MAXSIZE": "{ PROPERTY = P; EXTENSION; STRINGARRAY; ARRAY_MAXSIZE = 1; }",
    "TUNABLE": "{ PROPERTY = P; EXTENSION; INT; TUNABLE = ANYTIME; }",
    "DESCRIPTION": '{ PROPERTY = P; EXTENSION; INT; DESCRIPTION = "d"; }',
    "#$upgrade": "\\n#$upgrade\\n", "#$upgrade_from": '\\n#$upgrade\\n#$upgrade_from "1" ANYTIME\\n',
}


def rtr_text(i):
    if i.kind == "tunable":
        return f"{RTR} {{ PROPERTY = P; EXTENSION; INT; DEFAULT = 1; TUNABLE = {i.name}; }}"
    if i.kind == "condition":
        return f'{RTR}\\n#$upgrade\\n#$upgrade_from "1" {i.name}\\n'
    return f"{RTR} {IN_FILE.get(i.name, f'{{ PROPERTY = P; EXTENSION; {i.name}; }}')}"


def present_rtr(build, items):
    for i, answer in zip(items, build.ask([f"rtr {rtr_text(i)}" for i in items])):
        if answer != "ok":
            i.why = answer


def present_form(build, items):
    registered = build.tmp / "opt/cluster/lib/rgm/rtreg"
    registered.mkdir(parents=True, exist_ok=True)
    for name in ("ACME.reg", "SUNW.LogicalHostname", "SUNW.SharedAddress"):
        (registered / name).write_text("RESOURCE_TYPE = x;\n")
    agents = build.tmp / "agents"           # for Agent Builder: a form may need the files of the previous one
    agents.mkdir(exist_ok=True)
    with open(agents / "disk", "wb") as disk:
        disk.truncate(2 << 20)
    supplied = build.tmp / "etc/cluster/hads.d"
    supplied.mkdir(parents=True, exist_ok=True)
    (supplied / "nginx.conf").write_text("method.start_net=/x\n")
    rtr = build.tmp / "T.rtr"
    rtr.write_text("RESOURCE_TYPE = x;\n")
    old = [i for i in items if i.subject in HADS_COMMANDS or i.name.startswith("demo ")]
    disks = [i for i in items if i.subject in ("scdidadm", "scdpm") or (i not in old and re.search("-D |autoconfig", i.name))]
    for answers, part in ((ANSWERS, [i for i in items if i not in old + disks]), (HADS, old)):
        run_forms(build, part, answers, rtr, agents)
    run_disk_forms(build, disks, rtr, agents)


def run_disk_forms(build, items, rtr, agents):
    """The device group "new" exists once it has been added."""
    def group(name):
        return {"name": name, "managed": True, "nodes": [{"node": "alpha", "state": "OFFLINE"}], "resources": [{"name": f"{name}-devices"}]}
    groups = [group("nfs-dg")]
    disk = {"name": "d4", "identity": "naa.1", "nodes": ["alpha"], "paths": [{"node": "alpha", "path": "/dev/sdb", "status": "Ok"}]}

    def request(parameters):
        for step in parameters["request"].get("steps", [parameters["request"]]):
            if step["op"] == "group_add":
                groups.append(group(step["rg"]))
        return {}
    table = {**ANSWERS["GetTable"], "data": {**TABLE, "cluster.properties.level": "6"}}
    run_forms(build, items, {**ANSWERS, "CheckDisks": {"notes": []}, "Request": request, "GetType": {"name": "DCS.devicegroup"}, "GetTable": table,
                             "Status": lambda _: {**WELL, "disks": [disk], "device_groups": groups}}, rtr, agents)


def run_forms(build, items, answers, rtr, agents):
    with ClusterdDouble(build.tmp, answers):
        for i in items:
            path = build.command(i.subject)
            if not path.exists():
                i.why = "the command does not exist"
                continue
            done = subprocess.run([path, *shlex.split(i.name.format(rtr=rtr, dir=agents))], capture_output=True, text=True, timeout=60, check=False,
                                  env={**os.environ, "PARHELION_ROOT": str(build.tmp), "LC_ALL": "C"})
            if done.returncode:
                i.why = (done.stderr.splitlines() or [f"exit {done.returncode}"])[0]


def present_operation(build, items):
    """Operations that stop a node are not tried here: the command lists those that it knows."""
    for i in items:
        known = subprocess.run([build.command(i.subject), "no-such-operation"], capture_output=True, text=True, check=False).stderr
        if not re.search(rf"\b{i.name}\b", known):
            i.why = "the command does not have this operation"


def present_command(build, items):
    for i in items:
        if not build.command(i.name).exists():
            i.why = "the command does not exist"


def present_extension(build, items):
    for i in items:
        path = build.prefix / "lib/rgm/rtreg" / i.subject
        if not path.exists():
            i.why = "the type is not installed"
        elif not re.search(rf"PROPERTY *= *{i.name} *;", path.read_text()):
            i.why = "its RTR file does not declare it"


PRESENT = {
    "library": present_library, "tag": present_tag,
    "control": present_control, "property": present_property, "value": asked("value"), "state": asked("state"),
    "callback": asked("callback"), "attribute": present_rtr, "tunable": present_rtr, "directive": present_rtr,
    "condition": present_rtr, "form": present_form, "command": present_command,
    "extension": present_extension, "operation": present_operation,
}


def check(build):
    items = read_names()
    for kind, present in PRESENT.items():
        present(build, [i for i in items if i.kind == kind])
    return items
