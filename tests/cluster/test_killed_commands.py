"""Each changing command is killed after each of its requests: the result is the old state or the new one.

The forms come from the tables of the commands, and each needs a line in changing_commands.py.  A line with
one request needs no kill, so it is only counted, and its request does not reach the cluster."""

import base64
import contextlib
import json
import re
import shlex
import subprocess
from xml.etree import ElementTree

import pytest
from backup_lab import shared_directory
from backup_suite import await_sound, backups, mark
from changing_commands import (ADDED_MACHINE, KILLED, NOT_RUN, ONE_OPERATION, ONE_REQUEST, SHUTDOWNS,
                               WITH_DATABASE, WITH_DRBD, WITH_PEER)
from cluster_lab import Cluster
from clusterlab_lib import Lab, LabError
from database_lab import NO_DEBIAN_SERVER, SOCKETS, Database, until
from database_upgrade_lab import NEW, OLD, UpgradeDatabase
from drbd_lab import clean_up, set_up_drbd, traces
from peer_lab import PeerDatabase, start_sides
from polling import poll
from ssh_lab import set_up_ssh

from conftest import BUILD, needs_postgresql_15

pytestmark = [pytest.mark.long, pytest.mark.timeout(600), needs_postgresql_15]
HELPERS = BUILD / "tests/conformance"
RTR = ("RESOURCE_TYPE = %s; VENDOR_ID = T; START = /bin/true; STOP = /bin/true;\n"
       "{ PROPERTY = Retry_count; DEFAULT = 2; }\n")
FILES = {
    **{f"{name}.rtr": RTR % name for name in ("idle", "some", "new")},
    "held.rtr": (RTR % "held").replace("START", "VALIDATE = /shared/validate; START"),
    "validate": "#!/bin/sh\nwhile [ -e /shared/hold ]; do touch /shared/held; sleep 0.1; done\n"
                "[ ! -e /shared/refuse ]\n",
    "vfstab": "/dev/did/dsk/d3 - /global/a ext4 - yes global\n"
              "/dev/did/dsk/d4 - /global/b ext4 - yes global\n",
    "cib.xml": """<cib><configuration><nodes><node uname="node1"/><node uname="node2"/></nodes><resources>
        <primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/>
        <primitive id="b" class="ocf" provider="heartbeat" type="Dummy"/>
        </resources><constraints><rsc_order first="a" then="b"/></constraints></configuration></cib>""",
    # The lab has no overlay file system.
    "image.sh": """mkdir -p /etc/containers /root/image/usr; cd /root/image
        ln -sf usr/bin usr/lib usr/lib64 .
        printf '%s\\n' [storage] 'driver="vfs"' 'runroot="/run/containers"' \\
            'graphroot="/var/lib/containers/lab"' >/etc/containers/storage.conf
        printf '%s\\n' [engine] 'cgroup_manager="cgroupfs"' 'events_logger="none"' \\
            >/etc/containers/containers.conf
        tar -c . | podman import -q - localhost/idle""",
}
UNSEAL = "for d in /srv/new /srv/more; do if [ -d $d ]; then chattr -i $d; chmod 755 $d; fi; done"
SCENE = """
cldevice populate
mkfs.ext4 -q -b 4096 /dev/did/dsk/d3
mkfs.ext4 -q -b 4096 /dev/did/dsk/d4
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
cluster service sync svc
clnode create-loadlimit -p limitname=a -p softlimit=1 node1
mkdir -p /etc/cluster/hads.d /srv/new
echo method.start=/bin/true >/etc/cluster/hads.d/own.conf
echo m node1:d1 >/shared/paths
cluster export --text >/shared/scene.conf

clrg set -p RG_description=x empty-rg
cp /etc/cluster/ccr/global/rgm_rg_empty-rg /shared/table
clnode add -e 10.88.1.4,10.88.2.4 node4
cluster export >/shared/node.xml
clnode remove node4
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
printf '%s\\n' agent=fence_lab passwd=never-in-a-record | sed 's/^/cluster.nodes.1.fence.1./' >/shared/fence
sed '/^cluster.name =/r /shared/fence' /shared/exact.conf >/shared/password.conf
cluster set -p quarantine_deaths=3 -p takeover_time=2100
clnode add-container node1:box
cldevice unmonitor -n node1 d4
clquorum add -t shared_disk -p path=/shared/small -n node1,node2 q
cluster export --text >/shared/wide.conf
chmod +x /shared/validate
clrt register -f /shared/held.rtr T.held
clrs create -g new-rg -t T.held held
cluster export --text >/shared/held.conf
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
    killed = [case.line for case in (*KILLED, ADDED_MACHINE, *WITH_DRBD, *WITH_DATABASE, *WITH_PEER)]
    run = {form_of(line, forms) for line in [*ONE_REQUEST, *ONE_OPERATION, *SHUTDOWNS, *killed]}
    left_out = {form for group in NOT_RUN.values() for form in group}
    assert not forms - run - left_out, f"changing_commands.py lacks {sorted(forms - run - left_out)}"
    assert not (run | left_out) - forms and not run & left_out


class Scene:
    def __init__(self, cluster):
        self.cluster, self.lab, self.words = cluster, cluster.lab, {}
        self.lab.exec("node1", "sh", "-c", "base64 -d >/shared/kill_after.so",
                      input=base64.b64encode((HELPERS / "kill_after.so").read_bytes()).decode())

    def shell(self, script):
        self.lab.exec("node1", "sh", "-exc", script.format(cluster=self.cluster.status()["cluster"]),
                      timeout=300)

    def run(self, line, *variables):
        """Returns how it has ended, and the names of its changing requests."""
        words = shlex.split(line.format(cluster=self.cluster.ask_status("node1")["cluster"], **self.words))
        script = """: >/run/requests; PATH=$PATH:/usr/cluster/lib/sc
            setsid -w env LD_PRELOAD=/shared/kill_after.so REQUEST_LOG=/run/requests \\
                ASAN_OPTIONS=$ASAN_OPTIONS:verify_asan_link_order=0 "$@" >&2
            code=$?; cat /run/requests; exit $code"""
        done = self.lab.exec("node1", "sh", "-c", script, "sh", *variables, *words, check=False, timeout=300)
        calls = map(json.loads, done.stdout.splitlines())
        return done, [call["parameters"].get("request", {}).get("op", call["method"]) for call in calls]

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

    def configuration(self):
        table, keys = "", set()
        for line in self.lab.sh("node1", "cluster export --text").splitlines():
            if line.startswith("["):
                table = line.split()[0]
                keys.add(table)
            elif line and not line.startswith("#") and not re.search(r"\.added_by =|_highest =", line):
                keys.add(re.sub(r"(passwd_file =).*", r"\1", f"{table} {line}"))
        # "cluster service set" stores this default value, and "apply --exact" does not remove the key.
        return keys - {"[rgm_rg_svc-rg] rs.svc.prop.Failover_mode = SOFT"}

    def rest(self):
        return until(lambda: (places := self.places()) is not None and places | {"it is at rest"},
                     lambda: "the cluster does not come to rest", 240)

    def state(self):
        return self.rest() | self.configuration() | until(self.files, lambda: "the nodes have other files")

    def new_state(self):
        return self.state()

    def end_state(self, expected):
        """Between two requests of a sequel the cluster looks at rest for a moment."""
        return poll(lambda: (state := self.state()) in expected and state, 10) or self.state()

    def prepare(self, case):
        self.shell("""clnode unstandby node1
            rm -f /etc/vfstab /shared/hold /shared/held /shared/refuse
            if clnode list node4; then clnode remove -F node4; fi
            cluster apply --exact /shared/scene.conf
            dd if=/dev/zero of=/dev/did/dsk/d2 bs=1M count=32 conv=fsync status=none""")
        for node in self.cluster.nodes():
            self.lab.sh(node, UNSEAL)
        self.shell(f"""cldg online -e -n node1 dg
            clrg switch -n node1 on-rg app7 svc-rg job-rg
            {case.before}""")
        return self.state()


def check_kills(scene, case):
    def run(*variables):
        scene.shell(case.meanwhile)
        return scene.run(case.line, *variables)

    old = scene.prepare(case)
    done, requests = run()
    assert done.returncode == case.code and requests, done.stderr
    new = scene.new_state()
    for number in range(1, len(requests) + 1):
        assert scene.prepare(case) == old
        done, sent = run(f"KILL_AFTER={number}")
        assert done.returncode == 128 + 9 and sent == requests[:number], (sent, requests, done.stderr)
        state = scene.end_state((old, new))
        assert state in (old, new), f"after {sent} of {requests}: {sorted(state ^ new)[:9]}"


@contextlib.contextmanager
def own_lab(name):
    lab = Lab(name)
    try:
        yield lab
    finally:
        lab.down()


def start_cluster(lab):
    cluster = Cluster(lab, str(BUILD / "stage"))
    cluster.up(nodes=3, takeover_ms=2000)
    return cluster


def make_scene(lab):
    made = Scene(start_cluster(lab))
    for n in range(4):
        lab.disk_add(f"disk{n}", "32M", kind="scsi", wwid=f"naa.600140500000000{n}")
    lab.disk_add("small", "1M")
    for name, text in FILES.items():
        lab.exec("node1", "sh", "-c", f"cat >/shared/{name}", input=text)
    made.shell(SCENE + "cluster apply --exact /shared/scene.conf")
    tree = ElementTree.fromstring(lab.sh("node1", "cat /shared/new.xml"))
    for properties in tree.iter("propertyList"):
        properties[:] = [one for one in properties if one.get("name") == "R_description"]
    lab.exec("node1", "sh", "-c", "cat >/shared/set.xml", input=ElementTree.tostring(tree, "unicode"))
    return made


def for_cases(cases):
    return pytest.mark.parametrize("case", cases, ids=lambda case: case.line)


class TestCluster:
    @pytest.fixture(scope="class")
    def scene(self, lab_name):
        with own_lab(lab_name) as lab:
            yield make_scene(lab)

    @for_cases(KILLED)
    def test_old_state_or_new(self, scene, case):
        check_kills(scene, case)

    @pytest.mark.parametrize("victim", ["the node of the command", "the president"])
    @pytest.mark.parametrize("command", ["apply --exact", "restore"])
    def test_a_crash_in_the_middle_of_a_file(self, scene, command, victim):
        """Validate holds the change of the groups, which comes after the settings and the devices."""
        cluster, lab = scene.cluster, scene.lab
        case = KILLED[0]._replace(before="")
        old = scene.prepare(case)
        scene.shell(f"cluster {command} /shared/held.conf")
        new = scene.state()
        assert scene.prepare(case) == old
        president = cluster.ask_status("node1")["president"]
        other, watcher = (node for node in cluster.nodes() if node != president)
        scene.shell("touch /shared/hold")
        running = lab.popen(other, "cluster", *command.split(), "/shared/held.conf")
        until(lambda: "held" in lab.sh(watcher, "ls /shared").split(), lambda: "Validate does not run")
        assert "quarantine_deaths = 3" in lab.sh(watcher, "cluster export --text")
        crashed = president if victim == "the president" else other
        lab.crash(crashed)
        cluster.wait_members([node for node in cluster.nodes() if node != crashed], watcher)
        lab.sh(watcher, "rm /shared/hold")
        assert "is done" in lab.sh(watcher, "cluster operation wait cluster.apply", timeout=120)
        assert (running.wait(timeout=60) == 0) == (crashed != other)
        lab.boot(crashed)
        cluster.wait_members()
        assert not {key for key in scene.state() ^ new if key.startswith("[")}

    @pytest.mark.parametrize("slow, stage", [("node1", "disabled"), ("node2", "enabled")])
    def test_a_crash_in_the_middle_of_a_request(self, scene, slow, stage):
        """A new quorum device is stored disabled, prepared by node1, enabled, and gets its vote when both
        nodes have keys.  The president dies with the sender of that request."""
        cluster, lab = scene.cluster, scene.lab
        new = scene.prepare(KILLED[0]._replace(before="cluster apply --exact /shared/wide.conf"))
        scene.prepare(KILLED[0]._replace(before=""))
        president = cluster.ask_status("node1")["president"]
        watcher = "node3" if president != "node3" else "node1"
        quorumd = lab.sh(slow, "pidof quorumd").strip()
        lab.sh(slow, f"kill -STOP {quorumd}")
        scene.run("cluster apply --exact /shared/wide.conf", "KILL_AFTER=1")
        until(lambda: f"quorum_devices.1.state = {stage}" in lab.sh(watcher, "cluster export --text"),
              lambda: f"the device is not {stage}")
        lab.crash(president)
        cluster.wait_members([node for node in cluster.nodes() if node != president], watcher)
        if slow != president:
            lab.sh(slow, f"kill -CONT {quorumd} || true")
        lab.boot(president)
        cluster.wait_members(node=watcher)
        assert "is done" in lab.sh(watcher, "cluster operation wait cluster.apply", timeout=120)
        assert not {key for key in scene.state() ^ new if key.startswith("[")}

    def test_a_cancelled_file_is_taken_back(self, scene):
        old = scene.prepare(KILLED[0]._replace(before="touch /shared/hold"))
        assert scene.run("cluster apply --exact /shared/held.conf", "KILL_AFTER=1")[1] == ["operation_begin"]
        until(lambda: "held" in scene.lab.sh("node1", "ls /shared").split(), lambda: "Validate does not run")
        assert re.search(r"cluster.apply +apply +running", scene.lab.sh("node2", "cluster operation list"))
        scene.run("cluster operation cancel cluster.apply", "KILL_AFTER=1")
        scene.shell("rm /shared/hold")
        assert scene.state() == old

    def test_a_file_that_fails_late_is_taken_back(self, scene):
        old = scene.prepare(KILLED[0]._replace(before="touch /shared/refuse"))
        done, _ = scene.run("cluster apply --exact /shared/held.conf")
        assert done.returncode == 10 and done.stderr.endswith("The earlier steps were undone.\n"), done.stderr
        assert scene.state() == old
        scene.run("cluster apply --exact /shared/held.conf", "KILL_AFTER=1")
        told, _ = scene.run("cluster operation wait cluster.apply")
        assert told.returncode == 1 and re.search(r"Validate refused.*\n.* undone", told.stderr), told
        assert scene.state() == old

    def test_the_first_use_of_a_disk_starts_nothing(self, scene):
        new = scene.prepare(KILLED[0]._replace(before="cldg set -p numsecondaries=1 dsk/d2"))
        assert "[rgm_rg_disk-d2]" in new and not any(key.startswith("disk-d2 is on") for key in new)

    def test_no_record_has_the_password_of_a_file(self, scene):
        scene.prepare(KILLED[0]._replace(before="cluster apply --exact /shared/password.conf"))
        for node in scene.cluster.nodes():
            assert not scene.lab.sh(node, "grep -rl never-in-a-record /etc/cluster/ccr /var/cluster/ccr "
                                    "/var/cluster/journal || true")
        path = re.search(r"passwd_file = (.*)", scene.lab.sh("node1", "cluster export --text"))[1]
        assert "never-in-a-record" in scene.lab.sh("node1", f"cat {path}")

    @pytest.mark.parametrize("line", SHUTDOWNS)
    def test_all_nodes_stay_or_all_stop(self, scene, line):
        nodes, lab = scene.cluster.nodes(), scene.lab
        old = scene.prepare(KILLED[0]._replace(before=""))
        done, sent = scene.run(line, "KILL_AFTER=1")
        assert (done.returncode, sent) == (128 + 9, ["cluster_notice"]) and scene.state() == old
        assert scene.run(line, "SWALLOW=1")[1] == ["cluster_notice", "cluster_shutdown"]
        with contextlib.suppress(LabError):     # its node goes down
            scene.run(line, "KILL_AFTER=2")
        until(lambda: all(lab.status(node).state != "up" for node in nodes), lambda: "a node stays up")
        for node in nodes:
            lab.boot(node)
        scene.cluster.wait_members()
        scene.cluster.wait_online("on-rg")

    @pytest.fixture(scope="class")
    def with_database(self, scene):
        scene.prepare(KILLED[0]._replace(before=""))
        database = Database(scene.cluster)
        database.settle = lambda: Database.settle(database, ["node1", "node2"])
        database.create("-n", "node1,node2")
        scene.shell("clrg set -p RG_description=to-undo empty-rg")
        history = scene.lab.sh("node1", "cluster history")
        scene.words["commit"] = max(map(int, re.findall(r"^ *(\d+) .*rgm_rg_empty-rg", history, re.M)))
        return scene

    @pytest.mark.parametrize("line", ONE_REQUEST)
    def test_one_request(self, with_database, line):
        """A command that fails might have sent more."""
        done, requests = with_database.run(line, "SWALLOW=1")
        assert done.returncode == 0 and len(requests) <= 1, (requests, done.stderr)

    @pytest.mark.parametrize("line", ONE_OPERATION)
    def test_one_operation(self, with_database, line):
        done, requests = with_database.run(line, "SWALLOW=1")
        assert requests == ["operation_begin"], done.stderr


class MachineScene(Scene):
    """Three nodes, and a bare machine."""

    def run(self, line, *variables):
        """The removal is no request of the command, but of the server that outlives it."""
        done, requests = super().run(line, *variables)
        return done, [op for op in requests if op != "node_remove"]

    def state(self):
        nodes = self.cluster.ask_status("node1")["nodes"]
        return {f"{node['name']} is {'a' if node['member'] else 'no'} member" for node in nodes}

    def prepare(self, case):
        if "node4 is a member" in self.state():
            self.lab.sh("node4", "/usr/cluster/lib/sc/node-service stop; "
                        "rm -rf /etc/cluster/* /etc/corosync/authkey /var/cluster/*")
            self.cluster.wait_members(["node1", "node2", "node3"])
            self.shell("clnode remove -F node4")
        return self.state()


def test_the_addition_of_a_machine(lab_name):
    with own_lab(lab_name) as lab:
        cluster = Cluster(lab, str(BUILD / "stage"))
        lab.up(nodes=4, clients=1, stage=cluster.stage)
        set_up_ssh(lab, "dropbear")
        lab.exec("node1", "cluster", "create", "--nodes", "node1,node2,node3", timeout=120)
        check_kills(MachineScene(cluster), ADDED_MACHINE)


class PairScene(Scene):
    def state(self):
        return self.rest() | self.configuration() | traces(self.lab)

    def prepare(self, case):
        clean_up(self.lab)
        self.shell("mkdir /srv/a /srv/b; echo a >/srv/a/file; echo b >/srv/b/file\n" + case.before)
        return self.state()


class TestPair:
    @pytest.fixture(scope="class")
    def scene(self, lab_name):
        with own_lab(lab_name) as lab:
            made = PairScene(start_cluster(lab))
            set_up_drbd(lab)
            made.shell("clrt register DCS.devicegroup SUNW.HAStoragePlus SUNW.gds")
            yield made

    @for_cases(WITH_DRBD)
    def test_old_state_or_new(self, scene, case):
        check_kills(scene, case)


class DatabaseScene(Scene):
    """A case names the method that prepares it.  Each of them begins with whatever the last case has left."""
    # They differ from run to run, or stay from an earlier one.
    LEFT_OUT = re.compile(r"^\[rgm_rt_|\.ext\.\w+ =$|"
                          r"\.(Ticket|Promotion|Handover|Upgrade|Follows|Data_dir) =")

    def __init__(self, db):
        super().__init__(db.cluster)
        self.db, self.last_operation, self.known_backups = db, 0, None
        db.table = "rows"

    def operations(self):
        return self.cluster.ask_status("node1").get("operations", [])

    def facts(self, name):
        db = type(self.db)(self.cluster, name, None)
        status = db.status()
        if not status.get("primary"):
            return {f"{name} has no primary; election: {status.get('election', {}).get('open')}"}
        psql = f"runuser -u postgres -- psql -XAtq -h /run/postgresql -p {5433 if name == 'past' else 5432}"
        said = self.lab.exec(status["primary"], *psql.split(), check=False, input="show server_version; "
                             "select pg_is_in_recovery(); select n from rows order by n").stdout
        return {f"{name} says {said.split()}", f"upgrade: {status.get('upgrade', {}).get('phase')}",
                f"{name} archives: {status.get('backup', {}).get('archive') == 'ok'}"}

    def state(self):
        """A restore test begins by itself, too."""
        self.rest()
        state = {key for key in self.configuration() if not self.LEFT_OUT.search(key)}
        state |= {f"{one['kind']} is {one['state']}" for one in self.operations()
                  if one["id"] > self.last_operation and one["kind"] in self.words["line"].split()}
        if self.known_backups is not None:
            found = json.loads(self.db.command("backup", "--list", "--json", check=False).stdout or "{}")
            labels = {backup["label"] for backup in found.get("backups", [])}
            state.add(f"{len(labels - self.known_backups)} new backups")
        return state | self.facts("db") | self.facts("past")

    def new_state(self):
        if (status := self.db.status()).get("primary") and status.get("backup"):
            await_sound(self.db)
        return self.state()

    def end_state(self, expected):
        """The keepers may still be at work, and no operation shows that.  A half state stays."""
        return poll(lambda: (state := self.state()) in expected and state, 60) or self.state()

    def prepare(self, case):
        self.rest()
        self.known_backups, self.words["line"] = None, case.line
        getattr(self, case.before)()
        self.rest()
        self.last_operation = max((one["id"] for one in self.operations()), default=0)
        return self.state()

    def on_nodes(self, script):
        for node in self.cluster.nodes():
            self.lab.sh(node, script)

    def remove(self, name):
        self.shell(f"if clrs list {name}; then cluster database remove {name}; fi")

    def no_database(self):
        self.remove("past")
        self.remove("db")
        self.on_nodes("rm -rf /var/lib/postgresql/cluster/* /var/cluster/replicas/* /run/cluster/replicas/* "
                      f"/usr/lib/postgresql/{NEW}; {NO_DEBIAN_SERVER}")

    def database(self, *options):
        self.no_database()
        Database.create(self.db, *SOCKETS, *options)

    def restore_configuration(self, script):
        export = self.lab.sh("node1", "cluster export --text")
        self.remove("db")
        self.on_nodes(f"rm -rf /var/cluster/replicas/* /run/cluster/replicas/*; {script}")
        done = self.lab.exec("node1", "cluster", "restore", "-", input=export, check=False, timeout=200)
        assert done.returncode and self.db.status()["election"]["open"], done

    def no_copy(self):
        if not self.db.status() or self.db.status().get("backup"):
            self.database()
        self.restore_configuration(f"rm -rf {self.db.data_dir}*")

    def unknown_data(self):
        self.database()
        self.restore_configuration(f"[ $(hostname) != node3 ] || rm -r {self.db.data_dir}/global")

    def three_nodes(self):
        if [one["status"] for one in self.db.status().get("instances", [])] != ["OK"] * 3:
            self.database()

    def pooler(self):
        self.three_nodes()
        self.db.command("set", "--pooler", "app2")

    def repository(self):
        self.remove("past")
        self.on_nodes("rm -rf /var/lib/postgresql/cluster/past*")
        if not (status := self.db.status()).get("primary") or not status.get("backup"):
            self.no_database()
            self.shell("rm -rf /shared/backups")
            self.database(*shared_directory(self.db, "backups"), "-pBackup_keep=90d", "-swork_mem=5MB")
        await_sound(self.db)

    def backups(self):
        self.repository()
        self.known_backups = {backup["label"] for backup in backups(self.db)}

    def later_row(self):
        self.repository()
        self.db.sql(self.db.settle(), "delete from rows")
        self.words["moment"] = mark(self.db, 1).text
        mark(self.db, 2)

    def emptied_repository(self):
        self.repository()
        self.rest()
        self.shell("rm -r /shared/backups/*")
        until(lambda: "backup --take-over db" in self.db.story(), self.db.story)
        self.known_backups = set()

    def only_backups(self):
        if self.db.status().get("primary") or self.lab.exec("node1", "ls", "/shared/backups",
                                                            check=False).returncode:
            self.repository()
        self.no_database()

    def old_version(self):
        if self.db.phase():
            self.db.upgrade("--back", "-y")
            until(lambda: not self.db.phase(), self.db.story)
        primary = self.db.status().get("primary")
        if not primary or self.db.status().get("backup") or self.db.server_version(primary) != OLD:
            self.database()
        self.db.install(NEW)
        self.db.await_ready()

    def new_version(self):
        if self.db.phase() != "unconfirmed":
            self.old_version()
            self.db.upgrade("-t", str(NEW))
        self.db.await_ready()


class TestDatabase:
    @pytest.fixture(scope="class")
    def scene(self, lab_name):
        with own_lab(lab_name) as lab:
            yield DatabaseScene(UpgradeDatabase(start_cluster(lab), address=None))

    @for_cases(WITH_DATABASE)
    def test_old_state_or_new(self, scene, case):
        check_kills(scene, case)


class PeerScene(DatabaseScene):
    def __init__(self, db, peer):
        super().__init__(db)
        self.peer = peer
        db.create()
        db.admit_peer()
        peer.create_follower(db.address)
        db.command("set", "-p", f"Peer={peer.address}")

    def state(self):
        return super().state() | {f"the peer follows: {self.peer.status()['follows']}"}

    def turn(self, leader, follower):
        if leader.status()["follows"]:
            leader.settle_following()
            follower.command("handover", "--peer", leader.address)
        elif not follower.status()["follows"]:
            follower.command("follow", "-y", "--peer", leader.address)
        leader.settle()
        follower.settle_following()

    def leads(self):
        self.turn(self.db, self.peer)

    def follows(self):
        if not self.db.status()["follows"]:
            self.leads()
        self.turn(self.peer, self.db)

    def both_write(self):
        self.leads()
        self.peer.command("promote", "-y")


class TestPeer:
    @pytest.fixture(scope="class")
    def scene(self, lab_name):
        with own_lab(lab_name) as lab:
            sides = start_sides(lab, str(BUILD / "stage"), [["node1", "node2"], ["node3", "node4"]], 2000,
                                nodes=4)
            yield PeerScene(*(PeerDatabase(side, address=None) for side in sides))

    @for_cases(WITH_PEER)
    def test_old_state_or_new(self, scene, case):
        check_kills(scene, case)
