"""cluster service for a program of the user: who runs it, its probe, output, reload and data."""
import json
import re

import pytest
from service_tools import UNSEAL, attempt, each, refused, sh, until

pytestmark = pytest.mark.long

APP = """#!/bin/sh
trap 'echo reloaded' HUP
echo "runs as $(id -un) in $PWD with $SECRET_LENGTH"
while sleep 0.2; do :; done
"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    each(
        cluster,
        "useradd --system --uid 800 app; mkdir -p /opt/app; cat >/opt/app/run; chmod +x /opt/app/run",
        input=APP,
    )
    return cluster


@pytest.fixture(autouse=True)
def no_service_left(cluster):
    yield
    cluster.cmd("node1", "cluster", "service", "remove", "app", timeout=120)
    cluster.cmd("node1", "cldevicegroup", "delete", "app-data", timeout=120)


def new_disk(cluster, name):
    cluster.lab.disk_add(name, "32M", kind="scsi", wwid=f"naa.6001405{name.encode().hex():0<9.9}")
    known = len(set(sh(cluster, "ls /dev/sd?").split()))
    until(cluster, f"cldevice list -v d{known} | grep -c node | sed s/3/ready/", "ready")
    return f"d{known}"


@pytest.mark.quick
def test_user_directory_and_variables_as_people_save_them(cluster):
    text = '\ufeff# keys\r\nexport SECRET = "hunter 2"  # old\r\n\r\nSECRET_LENGTH=8 \r\n'
    each(cluster, "umask 077; cat >/etc/app.env", input=text)
    sh(cluster, "cluster service add app --run ./run --user app --dir /opt/app --env-file /etc/app.env")
    until(cluster, "cluster service log app", "node1 runs as app in /opt/app with 8\n", node="node3")
    assert "SECRET=hunter 2\n" in sh(cluster, "tr '\\0' '\\n' </proc/$(pgrep -ou app)/environ")
    assert "hunter" not in sh(
        cluster,
        "ps axww; pmfadm -l app-rg,app,0.svc; cluster export --text; "
        "cat /var/cluster/journal/* /var/log/cluster/*",
    )


@pytest.mark.parametrize(
    "options, told",
    [
        ("--user nobody-here", "has no user nobody-here"),
        ("--dir /no/such", "cannot enter the directory /no/such"),
        ("--user app --dir /opt/closed", "app cannot enter the directory"),
        ("--env-file /no/such", "Environment_file must be on each node"),
        ("--env-file /etc/bad.env", "/etc/bad.env: line 2: write NAME=VALUE"),
        ("--probe /no/such/check", "/no/such/check cannot be executed"),
        ("--probe http://me:pw@localhost/", "a password in the URL"),
        ("--probe localhost:80/health", "begins with http://"),
        ("--data /srv/app", "/srv/app needs a disk"),
        ("--data srv", "the full path"),
        ("--data /srv/app --disk d77", "--disk takes a disk"),
        ("--disk d1", "--disk needs --data"),
    ],
)
def test_mistakes(cluster, options, told):
    each(cluster, "install -d -m 700 /opt/closed; printf 'A=1\\nhunter2\\n' >/etc/bad.env")
    said = refused(cluster, f"cluster service add app --run /opt/app/run {options}")
    assert told in said and "hunter2" not in said


def test_a_probe_that_exits_with_1_restarts_the_program(cluster):
    sh(
        cluster,
        "cluster service add app --run 'rm -f /run/sick; exec /opt/app/run' --probe 'test ! -e /run/sick' "
        "-p Thorough_probe_interval=1 -n node1",
    )
    sh(cluster, "touch /run/sick")
    until(cluster, "cluster service log app | grep -c 'runs as'", "2")


def test_a_server_that_hangs_is_restarted(cluster):
    sh(
        cluster,
        "cluster service add app --address app1 --run 'python3 -m http.server 8000' "
        "--probe http://localhost:8000/ -p Thorough_probe_interval=1 -p Probe_timeout=2",
    )
    hung = sh(cluster, "pkill -STOP -f '^python3 -m http'; pgrep -f '^python3 -m http'").strip()
    until(cluster, f"test ! -e /proc/{hung} && curl -sm1 http://app1:8000/", "Directory listing")


def test_a_wrong_port_is_told_and_does_not_delay_the_removal(cluster):
    assert attempt(cluster, "cluster service add app --run /opt/app/run --port 8003 --deadline 5")[0]
    until(cluster, "cluster status --short", "waits until the program listens on port 8003")
    sh(cluster, "cluster service remove app --deadline 30")
    each(cluster, "! pgrep -f '[/]opt/app/run'")


def test_reload(cluster):
    assert "there is no resource" in refused(cluster, "cluster service reload app")
    sh(cluster, "cluster service add app --run /opt/app/run --user app")
    cure = re.search(r"clresource set .* app", refused(cluster, "cluster service reload app"))[0]
    sh(cluster, cure)
    assert sh(cluster, "cluster service reload --local app", node="node2") == ""
    assert sh(cluster, "cluster service reload app", node="node2") == ""
    until(cluster, "cluster service log app", "node1 reloaded")
    assert sh(cluster, "cluster service log app").count("reloaded") == 1
    sh(cluster, "clrs set -p 'Reload_command=echo bad line 7; exit 3' app")
    assert "bad line 7" in refused(cluster, "cluster service reload app")
    sh(cluster, "clrg offline app-rg; cluster service reload --local app")
    assert "it runs on no node" in refused(cluster, "cluster service reload app")


def test_reload_of_a_server_type(cluster):
    each(
        cluster,
        "mkdir -p /etc/app; echo 'pid /run/app.pid; events {} http { server { listen 81; return 200 old; }}' "
        ">/etc/app/nginx.conf",
    )
    sh(
        cluster,
        "cluster service add app --address app1 --port 81 -t PARHELION.nginx -p Confdir_list=/etc/app",
    )
    sh(cluster, "sed -i s/old/new/ /etc/app/nginx.conf")
    assert "got SIGHUP" in sh(cluster, "cluster service reload -v app", node="node2")
    until(cluster, "curl -s http://app1:81/", "new")
    sh(cluster, "sed -i s/return/retrun/ /etc/app/nginx.conf")
    assert 'unknown directive "retrun"' in refused(cluster, "cluster service reload app")


def test_a_reload_reaches_the_process_that_handles_the_signal(cluster):
    each(cluster, "cat >/opt/app/start; chmod +x /opt/app/start", input="#!/bin/sh\n/opt/app/run\necho end\n")
    sh(cluster, "cluster service add app --run /opt/app/start --reload HUP")
    until(cluster, "cluster service log app", "runs as")
    sh(cluster, "cluster service reload app")
    until(cluster, "cluster service log app", "reloaded")
    sh(cluster, "cluster service set app --run 'sleep 999'")
    assert "none of its processes handles SIGHUP" in refused(cluster, "cluster service reload app")


def test_what_ordinary_programs_expect(cluster):
    each(
        cluster,
        "echo 'A=  # none' >/etc/app.env; cat >/usr/local/bin/hello; chmod +x /usr/local/bin/hello",
        input='#!/bin/sh\necho "A is <$A>" >/dev/stdout; exec sleep 999\n',
    )
    sh(cluster, "cluster service add app --run hello --user app --env-file /etc/app.env")
    until(cluster, "cluster service log app", "A is <>")
    assert "choose shorter ones" in refused(cluster, f"cluster service add {'a' * 125} --run hello")


def test_output_is_bounded_and_stays_text(cluster):
    sh(
        cluster,
        """cluster service add app --run 'seq 900000; sleep 1; printf "\\033[2J\\0end\\n"; exec sleep 999'""",
    )
    until(cluster, "cluster service log -l 1 app", "node1 \\x1b[2J?end\n")
    sizes = sh(cluster, "stat -c '%a %s' /var/cluster/logs/DS/app-rg/app/output*").split()
    assert set(sizes[::2]) == {"600"} and sum(map(int, sizes[1::2])) < 2.2 * 2**20
    assert len(sh(cluster, "cluster service log -l 1000 app").splitlines()) == 1000
    assert "end" in sh(
        cluster, "cluster report /root/r.tar.gz 2>/dev/null; tar -xOzf /root/r.tar.gz ./node1/output/app.txt"
    )
    sh(cluster, "rm /var/cluster/logs/DS/app-rg/app/output*")


def test_output_of_a_failed_start_and_of_a_node_that_is_down(cluster):
    """Without a probe, the start would succeed whenever a loaded host lets the program live for 0.1 s."""
    run = "echo no licence on $(hostname); exit 1"
    code, said = attempt(cluster, f"cluster service add app --run '{run}' --probe /bin/false")
    assert code and "cluster service log app" in said
    cluster.lab.crash("node3")
    cluster.wait_for(lambda s: not s["nodes"][2]["member"], "node1")
    said = sh(cluster, "cluster service log app", node="node2")
    assert "node1 no licence on node1" in said and "The output on node3 is missing" in said
    cluster.lab.boot("node3")
    cluster.wait_members(node="node1")


@pytest.mark.parametrize(
    "run, file", [("/opt/app/nap 999", "/opt/app/nap"), ("/opt/app/run", "/opt/app/run")]
)
def test_a_replaced_program_is_told_until_the_restart(cluster, run, file):
    each(cluster, "cp /bin/sleep /opt/app/nap")
    sh(cluster, f"cluster service add app --run '{run}' -p Thorough_probe_interval=1")
    until(cluster, "clrs status app", "Service is online.")
    assert "replaced" not in sh(cluster, "clrs status app")
    sh(cluster, f"cp {file} {file}.new; mv {file}.new {file}")
    until(cluster, "clrs status app", f"{file} was replaced on disk.")
    sh(cluster, re.search(r"clresourcegroup restart.*", attempt(cluster, "cluster status --short")[1])[0])
    until(cluster, "clrs status app", "Service is online.")
    assert "replaced" not in attempt(cluster, "clrs status app; cluster status --short")[1]


@pytest.mark.quick
def test_data_moves_to_a_disk_and_survives_a_crash(cluster):
    disk = new_disk(cluster, "one")
    add = (
        "cluster service add app --run './run 3>>open' --user app --dir /srv/app --data /srv/app/ "
        f"-p Thorough_probe_interval=1 --disk {disk}"
    )
    sh(cluster, "install -d -m 750 /srv/app; cp /opt/app/run /srv/app; echo 41 >/srv/app/count", node="node2")
    sh(cluster, "mkdir -p /srv/app; echo 1 >/srv/app/count", node="node3")
    blank = f'test -z "$(wipefs /dev/did/dsk/{disk})"'
    assert "--data /srv/app --owner app app-data" in sh(cluster, f"{add} --dry-run; {blank}", node="node2")
    assert "Retry_count" in refused(cluster, f"{add} -p Retry_count=99", node="node2")
    assert "writes to /srv/app/count" in refused(cluster, f"exec 4>>/srv/app/count; {add}", node="node2")
    assert "the files that node3 has in /srv/app are not copied" in sh(
        cluster, f"{blank}; {add}", node="node2"
    )
    there = cluster.wait_online("app-rg")
    assert sh(
        cluster, "cd /srv/app; stat -c '%U %a' .; cat count; ls; echo 42 >count; sync count", there
    ).split() == ["app", "750", "41", "count", "open", "run"]
    until(cluster, "clrs status app", "Service is online.")
    assert "is bound" not in attempt(cluster, "cluster status --short")[1]
    assert "--user app --dir /srv/app --data /srv/app -n " in sh(cluster, "cluster export --short")
    other = next(n for n in cluster.nodes() if n != there)
    cluster.lab.crash(there)
    cluster.wait_for(
        lambda s: any(cluster.group_state(s, "app-rg", n) == "ONLINE" for n in cluster.nodes() if n != there),
        other,
        90,
    )
    assert sh(cluster, "cat /srv/app/count", cluster.wait_online("app-rg", node=other)) == "42\n"
    cluster.lab.boot(there)
    cluster.wait_members(node=other)
    until(cluster, "cat /var/cluster/sealed", "/srv/app", "node2")
    assert "stay in the device group app-data" in sh(cluster, "cluster service remove app")
    sh(cluster, add)
    assert sh(cluster, "cat /srv/app/count", cluster.wait_online("app-rg")) == "42\n"
    sh(cluster, "cluster service remove app")
    other_use = add.replace("add app", "add other").replace("/srv/app", "/srv/other")
    assert "belongs to device group app-data" in refused(cluster, other_use)  # no advice to wipe it
    sh(cluster, "cldevicegroup delete app-data")
    each(cluster, "! grep /srv/app /etc/fstab")
    assert "holds data (ext4)" in refused(cluster, add)
    assert sh(cluster, "cat /srv/.app.before-cluster/*/count", node="node2") == "41\n"


def test_data_that_must_not_be_copied(cluster):
    disk = new_disk(cluster, "two")
    add = f"cluster service add app --run /opt/app/run --disk {disk} --data"
    sh(cluster, "mkdir -p /srv/big; head -c 30M /dev/urandom >/srv/big/file; ln -s big /srv/link")
    assert "do not fit" in refused(cluster, f"{add} /srv/big")
    assert "give the directory itself, /srv/big" in refused(cluster, f"{add} /srv/link")
    assert "the system needs /var" in refused(cluster, f"{add} /var")
    sh(cluster, "useradd --system --uid 801 odd")
    for node in ("node2", "node3"):
        sh(cluster, "useradd --system --uid 802 odd", node)
    assert "user odd has the id 801" in refused(cluster, f"{add} /srv/new --user odd")


def test_a_copy_misses_nothing(cluster):
    disk = new_disk(cluster, "four")
    add = f"cluster service add app --user app --data /srv/c --disk {disk} --run"
    sh(cluster, "install -d -o app -g staff /srv/c; cp /opt/app/run /srv/c; touch -d 2040-01-02 /srv/c/late")
    assert "has no program /srv/c/rum" in refused(cluster, f"{add} /srv/c/rum")
    running = "/srv/c/run >/dev/null 2>&1 & trap 'kill $!' EXIT; until pgrep -P $! >/dev/null; do :; done"
    assert "still uses /srv/c" in refused(cluster, f"{running}; {add} /srv/c/run")
    sh(cluster, f"{add} /srv/c/run")
    assert sh(cluster, "stat -c %G /srv/c; date -r /srv/c/late +%F") == "staff\n2040-01-02\n"
    until(cluster, "cat /var/cluster/sealed", "/srv/c")
    sh(cluster, "cluster service remove app")
    until(cluster, "mountpoint /srv/c", "is not a mountpoint")
    sh(cluster, f"{UNSEAL}; echo 99 >/srv/c/count")
    assert "/srv/c/count has changed since it was copied" in refused(cluster, f"{add} /srv/c/run")


def test_data_on_a_cluster_file_system(cluster):
    disk = new_disk(cluster, "three")
    sh(cluster, f"cldevice populate {disk}")
    sh(
        cluster,
        f"mkfs.ext4 -q -b 4096 /dev/did/dsk/{disk}; cluster mount {disk} /global/all; mkdir /global/all/app",
    )
    sh(cluster, "cluster service add app --run /opt/app/run --dir /global/all/app --data /global/all/app")
    shown = json.loads(sh(cluster, "clrs show --json app-fs"))
    assert "/global/all" in json.dumps(shown)
    until(cluster, "cluster service log app", "in /global/all/app")
