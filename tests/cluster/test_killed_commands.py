"""Each changing command is killed after each of its requests: the result is the old state or the new one.

The forms come from the tables of the commands, and each needs a line in changing_commands.py.  A line with
one request needs no kill, so it is only counted, and its request does not reach the cluster."""

import base64
import json
import re
import shlex
import subprocess
from xml.etree import ElementTree

import pytest
from changing_commands import KILLED, NOT_RUN, ONE_OPERATION, ONE_REQUEST
from database_lab import Database, until

from conftest import BUILD, needs_postgresql_15

pytestmark = [pytest.mark.long, needs_postgresql_15]
HELPERS = BUILD / "tests/conformance"
RTR = ("RESOURCE_TYPE = %s; VENDOR_ID = T; START = /bin/true; STOP = /bin/true;\n"
       "{ PROPERTY = Retry_count; DEFAULT = 2; }\n")
SCENE = """
cldevice populate
mkfs.ext4 -q -b 4096 /dev/did/dsk/d3
cldg create -t rawdisk -n node1,node2 -d d1 dg
clrt register -f /shared/idle.rtr T.idle
clrt register -n node1,node2 -f /shared/some.rtr T.some
clrt register SUNW.gds
mkdir -p /srv/files
echo 1 >/srv/files/a
clrg create -n node1,node2 on-rg off-rg empty-rg
clrs create -g on-rg -t T.idle on
clrslh create -g on-rg app2
clrssa create -g on-rg app4
clrg online -eM on-rg
clrs create -d -g off-rg -t T.idle off
clrslh create -d -g off-rg app3
clrssa create -d -g off-rg app5
clrs unmonitor off app3 app5
clrg manage off-rg
scconf {cluster} -L app7 -n node1,node2 -i eth0,eth0,app7
hareg -r old -m start=/bin/true
hareg -y old
cluster job add -s @yearly --run /bin/true job
cluster service add --run 'sleep 9999' --reload /bin/true --files /srv/files svc
clnode create-loadlimit -p limitname=a -p softlimit=1 node1
mkdir -p /etc/cluster/hads.d /srv/new
echo method.start=/bin/true >/etc/cluster/hads.d/own.conf
echo m node1:d1 >/shared/paths
cluster export --text >/shared/scene.conf

clrt register -f /shared/new.rtr T.new
clrg create new-rg
clrs create -g new-rg -t T.idle new
clrslh create -g new-rg -p R_description=x app6
clrssa create -g new-rg -p R_description=x app8
cldg create -t rawdisk -n node1,node2 -d d2 newdg
cluster export >/shared/new.xml
clquorum add d2
clquorum export >/shared/quorum.xml
clquorum remove d2
cldg export >/shared/dg.xml
clrt export T.new >/shared/type.xml
clnode set -p site=a node1
cluster export --text >/shared/exact.conf
printf '[rgm_rg_a] new\\nrg.managed = TRUE\\n[rgm_rg_b] new\\nrg.managed = TRUE\\n' >/shared/two.conf
"""


def form_of(line, forms):
    """The one whose needed options the line has; of several, that with the most, and then the first one."""
    words = shlex.split(line)

    def fits(form):
        command, options = form.split(" -")[0].split(), re.findall(r" (-\S+)", form)
        return words[:len(command)] == command and set(options) <= set(words)
    return max(filter(fits, forms), default=line,
               key=lambda form: (len(form.split()), -words.index(form.split()[-1])))


def test_each_form_has_a_line():
    listed = subprocess.run([HELPERS / "changing-forms"], capture_output=True, text=True, check=True).stdout
    forms = {row.split("\t")[0] for row in listed.splitlines()}
    run = {form_of(line, forms) for line in [*ONE_REQUEST, *ONE_OPERATION, *(case.line for case in KILLED)]}
    left_out = {form for group in NOT_RUN.values() for form in group}
    assert not forms - run - left_out, f"changing_commands.py lacks {sorted(forms - run - left_out)}"
    assert not (run | left_out) - forms and not run & left_out


class Scene:
    def __init__(self, cluster):
        self.cluster, self.lab = cluster, cluster.lab

    def shell(self, script):
        self.lab.exec("node1", "sh", "-exc", script.format(cluster=self.cluster.status()["cluster"]),
                      timeout=300)

    def run(self, line, *variables):
        """Returns how it has ended, and the names of its changing requests."""
        words = shlex.split(line.format(cluster=self.cluster.ask_status("node1")["cluster"]))
        script = """: >/run/requests; PATH=$PATH:/usr/cluster/lib/sc
            setsid -w env LD_PRELOAD=/shared/kill_after.so REQUEST_LOG=/run/requests \\
                ASAN_OPTIONS=$ASAN_OPTIONS:verify_asan_link_order=0 "$@" >&2
            code=$?; cat /run/requests; exit $code"""
        done = self.lab.exec("node1", "sh", "-c", script, "sh", *variables, *words, check=False, timeout=120)
        return done, [json.loads(text)["parameters"]["request"]["op"] for text in done.stdout.splitlines()]

    def places(self):
        """Where each group runs; None while something is under way."""
        status = self.cluster.ask_status("node1")
        states = {(group["name"], on["node"]): on["state"]
                  for group in status["groups"] + status["device_groups"]
                  for on in group["nodes"]}
        moves = any(state.startswith("PENDING") for state in states.values())
        is_busy = status.get("open_change") or moves or any(
            one["state"] in ("running", "undoing") for one in status.get("operations", []))
        return None if is_busy else {f"{group} is on {node}" for (group, node), state in states.items()
                                     if state.startswith("ONLINE")}

    def files(self):
        """None while they differ: a node fetches a recorded sync by itself."""
        texts = {self.lab.sh(node, "cat /srv/files/a || true") for node in ("node2", "node3")}
        return texts if len(texts) == 1 else None

    def state(self):
        places = until(self.places, lambda: "the cluster does not come to rest")
        table, keys = "", set()
        for line in self.lab.sh("node1", "cluster export --text").splitlines():
            if line.startswith("["):
                table = line.split()[0]
                keys.add(table)
            elif line and not line.startswith("#") and ".added_by = " not in line:
                keys.add(f"{table} {line}")
        return places | keys | until(self.files, lambda: "the files of the nodes stay different")

    def prepare(self, case):
        self.shell(f"""clnode unstandby node1
            cluster apply --exact /shared/scene.conf
            dd if=/dev/zero of=/dev/did/dsk/d2 bs=1M count=32 conv=fsync status=none
            cldg online -e -n node1 dg
            clrg switch -n node1 on-rg app7 svc-rg job-rg
            {case.before}""")
        return self.state()


@pytest.fixture(scope="module")
def scene(make_cluster):
    cluster = make_cluster(nodes=3, takeover_ms=2000)
    lab = cluster.lab
    for n in range(3):
        lab.disk_add(f"disk{n}", "32M", kind="scsi", wwid=f"naa.600140500000000{n}")
    lab.exec("node1", "sh", "-c", "base64 -d >/shared/kill_after.so",
             input=base64.b64encode((HELPERS / "kill_after.so").read_bytes()).decode())
    for name in ("idle", "some", "new"):
        lab.exec("node1", "sh", "-c", f"cat >/shared/{name}.rtr", input=RTR % name)
    made = Scene(cluster)
    made.shell(SCENE + "cluster apply --exact /shared/scene.conf")
    tree = ElementTree.fromstring(lab.sh("node1", "cat /shared/new.xml"))
    for properties in tree.iter("propertyList"):
        properties[:] = [one for one in properties if one.get("name") == "R_description"]
    lab.exec("node1", "sh", "-c", "cat >/shared/set.xml", input=ElementTree.tostring(tree, "unicode"))
    return made


@pytest.mark.parametrize("case", KILLED, ids=lambda case: case.line)
def test_old_state_or_new(scene, case):
    old = scene.prepare(case)
    done, requests = scene.run(case.line)
    assert done.returncode == 0 and requests, done.stderr
    new, halves = scene.state(), []
    for number in range(1, len(requests) + 1):
        assert scene.prepare(case) == old
        done, sent = scene.run(case.line, f"KILL_AFTER={number}")
        assert done.returncode == 128 + 9 and sent == requests[:number], (sent, requests, done.stderr)
        if (state := scene.state()) not in (old, new):
            halves.append(f"after {sent} of {requests}: {sorted(state ^ new)[:9]}")
            break
    assert bool(halves) == bool(case.gap), halves or "it is mended: remove its gap"


@pytest.fixture(scope="module")
def with_database(scene):
    scene.prepare(KILLED[0]._replace(before=""))
    database = Database(scene.cluster)
    database.settle = lambda: Database.settle(database, ["node1", "node2"])
    database.create("-n", "node1,node2")
    return scene


@pytest.mark.parametrize("line", ONE_REQUEST)
def test_one_request(with_database, line):
    """A command that fails might have sent more."""
    done, requests = with_database.run(line, "SWALLOW=1")
    assert done.returncode == 0 and len(requests) <= 1, (requests, done.stderr)


@pytest.mark.parametrize("line", ONE_OPERATION)
def test_one_operation(with_database, line):
    done, requests = with_database.run(line, "SWALLOW=1")
    assert requests == ["operation_begin"], done.stderr
