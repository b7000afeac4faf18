"""What stands between a client and its service breaks on one node.  The status says so, and the cluster
acts.  The methods keep their timeouts of 300 s, so a test fails if the cluster waits for one."""
import json

import pytest
from mariadb_lab import ADD_USER
from test_service_program import each, sh, until

pytestmark = pytest.mark.long
APP = """trap 'test -e /run/deaf || exit' TERM
while test -e /run/recovers; do head -c 1M /dev/zero >/dev/null; sleep 0.5; done
while :; do sleep 0.2; done
"""
SMB = """[global]
netbios name = app{0}
private dir = /srv/smb{0}
state directory = /srv/smb{0}
interfaces = 10.88.0.20{0}/24
bind interfaces only = yes
map to guest = bad user
load printers = no
[share{0}]
path = /tmp
guest ok = yes
"""
NGINX = "events {}\nhttp { access_log off; server { listen 80; return 200; } }\n"
MARIADB_SETUP = (f"cat >my.cnf; {ADD_USER}; "
                 "mariadb-install-db --defaults-file=$PWD/my.cnf --user=mysql --datadir=$PWD/data")
# By type: its daemon, its options, a script that stores the configuration, that configuration, and
# a command of sed after which the server runs but does not answer
SITES = {
    "nginx": ("nginx", "--port 80", "cat >nginx.conf", NGINX, "s/listen 80/listen 81/"),
    "samba": ("smbd", "--port 445 --local /etc/site/state", "cat >smb.conf; mkdir -m 700 state",
              SMB.format(1).replace("/srv/smb1", "/etc/site/state"), "s,10.88.0.201/24,127.0.0.1/8,"),
    "mariadb": ("mariadbd", "--port 3306 -p Data_dir=/etc/site/data --local /etc/site/data", MARIADB_SETUP,
                "[mariadbd]\nlog-basename = site\ninnodb_log_file_size = 16M\n", "$a skip-networking"),
}
STATUS = "cluster status --short | tr -s ' \\n' ' '"
KILL = "pkill -KILL -f '^sh /opt/[a]pp'"
RESPONDER = "-f 'health_check_[s]erver'"
STALLED_S = 12      # after this time, a start without progress is given up


@pytest.fixture(scope="module")
def made(make_cluster):
    cluster = make_cluster(nodes=3)
    each(cluster, "cat >/opt/app", input=APP)
    return cluster


@pytest.fixture
def cluster(made):
    each(made, "echo A=1 >/etc/app.env")
    sh(made, "cluster service add app --run 'exec sh /opt/app' --env-file /etc/app.env --health-port 8009 "
             "--probe 'test ! -e /run/broken' -p Thorough_probe_interval=1")
    yield made
    for node in made.status()["nodes"]:
        sh(made, "rm -f /run/broken /run/deaf /run/recovers", node["name"])
    sh(made, "clnode unstandby node1; cluster service remove app")


def await_code(cluster, node, code):
    until(cluster, f"curl -sm2 -o /dev/null -w %{{http_code}} http://{node}:8009/", str(code))


def crash_into(cluster, files):
    """The restart on node1 finds these files."""
    sh(cluster, f"clrs set -p Thorough_probe_interval=3600 app; cd /run; touch {files}; {KILL}")
    until(cluster, STATUS, "not serve on node1 The cluster waits for its start. That times out in 2")
    assert "another node is healthy, it moves within" in sh(cluster, STATUS)


def stays_starting(cluster):
    until(cluster, "ps -o etimes= -p $(pgrep -of '^sh /opt/[a]pp') | "
                   f"awk '$1 > {STALLED_S} {{ print \"waited\" }}'", "waited")
    sh(cluster, "rm /run/broken")
    await_code(cluster, "node1", 200)


@pytest.mark.quick
def test_a_failed_probe_moves_a_program_that_ignores_sigterm(cluster):
    sh(cluster, "touch /run/deaf /run/broken")
    cluster.wait_online("app-rg", "node2")


def test_half_a_failure_is_a_problem_before_anything_restarts(cluster):
    sh(cluster, "clrs disable app; clrs set -p Outage_limit=0 -p Thorough_probe_interval=5 "
                "-p Probe_command='rm /run/broken || exit 0; exit 50' app; clrs enable app")
    before = sh(cluster, "pgrep -of '^sh /opt/[a]pp'; touch /run/broken")
    until(cluster, STATUS, "degraded")
    until(cluster, "clrs status app", "Service is online")
    assert sh(cluster, "pgrep -of '^sh /opt/[a]pp'") == before


def test_a_start_that_stalls_is_given_up(cluster):
    crash_into(cluster, "broken deaf")
    cluster.wait_online("app-rg", "node2")
    assert "is idle and does not answer" in sh(cluster, "clrg explain app-rg")


def test_two_broken_nodes_are_tried_once_each(cluster):
    sh(cluster, "clrs set -p Outage_limit=15 app; touch /run/broken", "node2")
    sh(cluster, "touch /run/broken")
    cluster.wait_online("app-rg", "node3")
    nodes = json.loads(sh(cluster, "clrg explain --json app-rg"))[0]["nodes"]
    assert [node["gave_over"] for node in nodes] == [True, True, False]


def test_the_group_leaves_the_last_node_when_the_others_may_have_recovered(cluster):
    sh(cluster, "clrs set -p Outage_limit=15 app; clrg set -n node1,node2 app-rg; touch /run/broken", "node2")
    crash_into(cluster, "broken")
    until(cluster, STATUS, "app-rg is starting on node2")
    sh(cluster, "rm /run/broken")
    cluster.wait_online("app-rg", "node1")


def test_a_limit_that_the_probes_cannot_keep_gets_a_warning(cluster):
    assert "unnoticed for 11 s" in sh(cluster, "clrs set -p Outage_limit=5 -p Probe_timeout=10 app")
    assert "unnoticed" not in sh(cluster, "clrs set -p Outage_limit=45 app")


def test_a_recovery_keeps_its_time(cluster):
    crash_into(cluster, "broken recovers")
    stays_starting(cluster)


def test_the_last_node_keeps_its_time(cluster):
    sh(cluster, "clrg set -n node1 app-rg")
    crash_into(cluster, "broken")
    stays_starting(cluster)


def test_a_switch_does_not_wait_for_a_restart(cluster):
    crash_into(cluster, "broken deaf recovers")
    sh(cluster, "clrg switch -n node3 app-rg")
    await_code(cluster, "node3", 200)


def test_a_quiesce_prevents_no_later_failover(cluster):
    sh(cluster, f"clrg quiesce app-rg; echo nonsense >/etc/app.env; {KILL}")
    cluster.wait_online("app-rg", "node2")


def test_a_probe_that_cannot_run_stops_nothing(cluster):
    pid = sh(cluster, "pgrep -of '^sh /opt/[a]pp'; echo log.level=debug >>/etc/app.env")
    until(cluster, STATUS, "It is not known whether app of app-rg serves")
    await_code(cluster, "node1", 200)
    until(cluster, "cluster check", "/etc/app.env: line 2")
    sh(cluster, "echo A=1 >/etc/app.env")
    until(cluster, "clrs status app", "Service is online")
    sh(cluster, f"kill -0 {pid}")


def test_a_dead_program_of_a_suspended_group_gets_no_clients(cluster):
    await_code(cluster, "node1", 200)
    sh(cluster, f"clrg suspend app-rg; {KILL}")
    await_code(cluster, "node1", 503)
    sh(cluster, "clrg resume app-rg")
    await_code(cluster, "node1", 200)


def test_health_checks_stay_with_a_service_on_standby(cluster):
    sh(cluster, "clrg set -n node1 app-rg; clnode standby node1")
    await_code(cluster, "node1", 200)
    sh(cluster, "clrg add-node -n node2 app-rg")
    cluster.wait_for(lambda s: cluster.group_state(s, "app-health-rg", "node1") == "OFFLINE")


def test_a_responder_that_hangs_is_restarted(cluster):
    await_code(cluster, "node1", 200)
    sh(cluster, f"pkill -STOP {RESPONDER}")
    await_code(cluster, "node1", 200)
    assert "the server hangs" in cluster.log("node1")


def test_a_service_avoids_nodes_whose_responder_has_no_port(cluster):
    for node in ("node2", "node1"):
        sh(cluster, f"clrs disable -n {node} app-health; pmfadm -c rival python3 -m http.server 8009; "
                    "until ss -Hltn | grep -q 8009; do sleep 0.1; done; "
                    f"clrs enable -n {node} app-health", node)
    await_code(cluster, "node3", 200)
    assert "online on node2" not in sh(cluster, "clrg explain app-rg | grep 'gave over'")
    for node in ("node2", "node1"):
        sh(cluster, "pmfadm -s rival -w 9 KILL", node)


def test_a_standby_is_one_incident_with_its_own_cause(cluster):
    sh(cluster, "clrs set -p Stop_timeout=10 app; touch /run/deaf; clnode standby node1")
    incident = json.loads(sh(cluster, "cluster timeline --short --json"))["incidents"][-1]
    gap = [gap for gap in incident["interruptions"] if gap["group"] == "app-rg"][-1]
    assert gap["cause"].startswith("node1 was put on standby") and gap["ms"] > 7000


@pytest.mark.parametrize("slow_change", ["", "s/sleep 666/sleep 667/"], ids=["alone", "ahead"])
def test_an_apply_reports_a_start_that_fails(made, slow_change):
    sh(made, "cluster service add slow --run 'sleep 666' -p 'Stop_command=sleep 8'; "
             "cluster service add web -n node1 --port 81 --run 'python3 -m http.server 81'; "
             f"cluster export --text | sed 's/http.server 81/nosuch/; {slow_change}' >/run/new")
    assert "No module named nosuch" in sh(made, "! cluster apply --exact /run/new")
    sh(made, "cluster service remove web; cluster service remove slow")


@pytest.mark.parametrize("kind", SITES)
def test_a_server_of_a_shipped_type_that_hangs_moves(made, kind):
    daemon, options, setup, config, deafen = SITES[kind]
    each(made, f"rm -rf /etc/site; mkdir /etc/site; cd /etc/site; {setup}", input=config)
    try:
        sh(made, f"cluster service add site --address app1 -t PARHELION.{kind} -p Confdir_list=/etc/site "
                 f"{options} -n node1,node2,node3; pkill -STOP -x {daemon}")
        made.wait_online("site-rg", "node2", timeout=45)
        sh(made, f"sed -i '{deafen}' /etc/site/*.c*nf; pkill -KILL -x {daemon}", "node2")
        made.wait_online("site-rg", "node3", timeout=45)
        assert "is idle and does not answer" in sh(made, "clrg explain site-rg")
    finally:
        sh(made, "cluster service remove site")


def test_two_sambas_share_a_node(made):
    sh(made, "clrt list PARHELION.samba || clrt register PARHELION.samba")
    for n in (1, 2):
        made.lab.sh("node1", f"mkdir -m 700 /srv/smb{n}; cat >/srv/smb{n}/smb.conf", input=SMB.format(n))
        sh(made, f"clrg create -n node1 smb{n}-rg; clrslh create -g smb{n}-rg -h 10.88.0.20{n} ip{n}; "
                 f"clrs create -g smb{n}-rg -t PARHELION.samba -p Confdir_list=/srv/smb{n} smb{n}")
    sh(made, "clrg online -eM smb1-rg smb2-rg")
    for n in (1, 2):
        assert f"share{n}" in sh(made, f"smbclient -U guest% -L //10.88.0.20{n}", "client1")
    sh(made, "clrg delete -F smb1-rg smb2-rg")


def test_an_outsider_does_not_judge_the_links_of_others(made):
    made.lab.cut("node3")
    made.wait_for(lambda s: {(p["b"][:5], p["status"]) for p in s["paths"]}
                  == {("node2", "Path unknown"), ("node3", "Path faulted")}, "node3")
    made.mend()


def test_a_slow_stop_in_a_change_holds_up_nothing_else(cluster):
    """The last test, because it removes a node."""
    sh(cluster, "cluster service add quick -n node1,node3 --run 'sleep 777'; touch /run/deaf; "
                "cluster export --text | sed 's/exec sh/exec  sh/; s/sleep 777/sleep 778/' >/run/new; "
                "! cluster apply --exact --deadline 3 /run/new")
    until(cluster, "pgrep -ax sleep", "sleep 778")
    cluster.lab.crash("node3")
    until(cluster, STATUS, "node3 is down")
    sh(cluster, "clnode remove -F node3")
    assert "root@node1 is changing app-rg" in sh(cluster, STATUS)
    sh(cluster, KILL)
    cluster.wait_for(lambda s: "open_change" not in s)
    assert "node3" not in sh(cluster, "cluster export --text | grep Nodelist")
