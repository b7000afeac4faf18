"""What the reference pages of Sun Cluster 3.1 say of RTR files, queries, the DSDL and the process monitor.

Each test has a type of its own, whose methods are lines of shell.  "calls" in them is agent/calls.c."""
import itertools

import pytest
from conftest import SOURCE
from test_pmf import until

pytestmark = pytest.mark.long
NUMBERS = itertools.count()
RETRIES = "{ PROPERTY = Retry_count; DEFAULT = 2; } { PROPERTY = Retry_interval; DEFAULT = 300; }"
SERVER = "echo $$ >pid; trap 'touch clean; exit' TERM; touch ready; while :; do sleep 0.1; done"
HEAD = """#!/bin/sh
cd /opt/{0}
get() {{ tag=$1; shift; scha_resource_get -O $tag -R {0} -G {0}-rg "$@" || echo error $?; }}
calls() {{ CALLS=$1 /opt/calls -R {0} -G {0}-rg -T {0}; }}
N={0}
"""


@pytest.fixture(scope="module")
def lab(make_cluster):
    made = make_cluster(nodes=2).lab
    made.sh("node1", "gcc -x c - -o /opt/calls -I/usr/cluster/include -L/usr/cluster/lib -ldsdev",
            input=(SOURCE / "tests/cluster/agent/calls.c").read_text())
    made.sh("node1", "clrt register SUNW.gds")
    return made


class Agent:
    """A resource $N that is online on node1.  Scripts with names in capitals are its methods."""

    def __init__(self, lab, rtr="", options="", **scripts):
        self.lab, self.name = lab, f"a{next(NUMBERS)}"
        scripts = {"START": "", "STOP": "", **scripts}
        lab.sh("node1", f"mkdir /opt/{self.name}")
        for name, text in scripts.items():
            self.sh(f"cat >{name}; chmod +x {name}", input=f"{HEAD.format(self.name)}{text}\n")
        methods = "".join(f"{name} = {name};\n" for name in scripts if name.isupper())
        self.sh(f"cat >rtr; clrt register -f $PWD/rtr $N; clrg create -n node1 $N-rg;"
                f"clrs create -g $N-rg -t $N {options} $N; clrg online -M $N-rg",
                input=f"RESOURCE_TYPE = {self.name}; RT_BASEDIR = /opt/{self.name};\n{methods}{rtr}\n")

    def sh(self, script, **options):
        whole = f"{HEAD.format(self.name)}set -e\n{script}"
        return self.lab.sh("node1", whole, timeout=60, **options).strip()

    def holds(self, condition):
        return self.sh(f"if {condition}; then echo yes; fi").endswith("yes")

    def wait_until(self, condition):
        self.sh(f"until {condition}; do sleep 0.05; done")


def start_says(lab, script, rtr="", options="", **scripts):
    return Agent(lab, rtr, options, START=f"{{ {script}; }} >said", **scripts).sh("cat said").splitlines()


def extension(attributes):
    return f"{{ PROPERTY = P; EXTENSION; {attributes} }}"


# ---- RTR files ----

def test_empty_type_properties_take_their_defaults(lab):
    names = "API_VERSION FAILOVER SINGLE_INSTANCE RT_SYSTEM INIT_NODES"
    script = f"for each in {names}; do get $each; done"
    for empty in "", '""':
        rtr = "".join(f"{name} = {empty};" for name in names.split())
        assert start_says(lab, script, rtr) == ["2", "FALSE", "FALSE", "FALSE", "RG_PRIMARIES"]


def test_the_version_is_part_of_the_name_of_a_newer_type(lab):
    assert start_says(lab, "get TYPE", "RT_VERSION = 7;\n#$upgrade")[0].endswith(":7")
    assert ":" not in start_says(lab, "get TYPE", "RT_VERSION = 7;")[0]


VALUES = {
    "limits": ("INT; MIN = ; MAX; DEFAULT = -7;", "-7"),
    "lengths": ("STRINGARRAY; MINLENGTH=; MAXLENGTH=; ARRAY_MINSIZE=; ARRAY_MAXSIZE=; DEFAULT = a;", "a"),
    "lines": ('STRING; DEFAULT = "one\ntwo";', "one two"),
    "backslash": (r'STRING; DEFAULT = "a\\b\";', "a\\\\b\\"),
    "bare": ("STRING; DEFAULT = a=${b}#c;", "a=${b}#c"),
    "false": ("PER_NODE = FALSE; INT; DEFAULT = 1; } { PROPERTY = Failover_mode; EXTENSION = FALSE;", "1"),
    "enum": ('ENUM { 9.2, 10g, "a b" }; DEFAULT = 10g;', "10g"),
}


@pytest.mark.parametrize("case", VALUES)
def test_values(lab, case):
    attributes, value = VALUES[case]
    agent = Agent(lab, extension(attributes), START="get EXTENSION P | sed 1d >said")
    assert agent.sh("cat said") == value
    agent.sh("clrt set -p RT_system=TRUE $N")       # writes the RTR text anew
    assert agent.sh("get EXTENSION P | sed 1d") == value


@pytest.mark.parametrize("tunable", ["", "TUNABLE;", "TUNABLE = ;"], ids=["absent", "alone", "empty"])
def test_tunable_means_any_time(lab, tunable):
    agent = Agent(lab, extension(f"INT; DEFAULT = 1; {tunable}"), UPDATE="get EXTENSION P >said")
    assert agent.sh("clrs set -p P=2 $N; cat said").split() == ["INT", "2"]


def test_limits_of_method_timeouts(lab):
    agent = Agent(lab, "{ PROPERTY = Boot_timeout; MIN = 1; DEFAULT = 9; }", START="get BOOT_TIMEOUT >said")
    assert agent.sh("cat said") == "9"
    for limit in "MIN = 0", "MAX = 99":
        said = agent.sh(f"sed 's/MIN = 1/{limit}/; s/= a/= b/' rtr >b;"
                        "! clrt register -f $PWD/b b${N#a} 2>&1")
        assert limit[:3] in said


# ---- methods and their queries ----

def test_methods_have_the_library_path(lab):
    assert start_says(lab, "echo $LD_LIBRARY_PATH") == ["/usr/cluster/lib"]


def test_counts_of_restarts_need_retry_interval(lab):
    script = "get NUM_RESOURCE_RESTARTS; get NUM_RG_RESTARTS"
    assert start_says(lab, script) == ["error 13"] * 2
    assert start_says(lab, script, RETRIES) == ["0"] * 2


def test_a_type_without_a_monitor(lab):
    script = ("get MONITORED_SWITCH; get RESOURCE_STATE;"
              "get MONITORED_SWITCH_NODE node1; get RESOURCE_STATE_NODE node1")
    assert Agent(lab).sh(script).split() == ["DISABLED", "ONLINE_NOT_MONITORED"] * 2
    monitored = Agent(lab, MONITOR_START="", MONITOR_STOP="")
    until(lambda: monitored.sh(script).split() == ["ENABLED", "ONLINE"] * 2)


def test_a_node_outside_the_nodelist(lab):
    script = "for node in node2 node9; do get RESOURCE_STATE_NODE $node; get STATUS_NODE $node | sed 1q; done"
    assert start_says(lab, script) == ["OFFLINE", "OFFLINE", "error 11", "error 11"]


def test_the_list_of_all_has_no_array(lab):
    assert start_says(lab, "calls all_is_null") == ["1"]


def test_storage_without_file_systems_does_not_count(lab):
    """Without Validate the storage needs no disk."""
    lab.sh("node1", "grep -v ^VALIDATE /usr/cluster/lib/rgm/rtreg/SUNW.HAStoragePlus |"
                    "grep -v Validate_timeout >/tmp/rtr; clrt register -f /tmp/rtr SUNW.HAStoragePlus")
    lab.sh("node1", "clrg create -n node1 raw-rg && clrs create -g raw-rg -t SUNW.HAStoragePlus raw")
    weak = "-p Resource_dependencies_weak=raw"
    agent = Agent(lab, options=weak, START="calls hasp >said")
    assert agent.sh("cat said") == "0"
    agent.sh(f"clrs create -d -g $N-rg -t gds {weak} -p Network_aware=FALSE -p Start_command=/bin/true user")


# ---- DSDL ----

def test_a_partial_failure_sets_the_status_to_ok(lab):
    agent = Agent(lab, RETRIES)
    assert agent.sh("scha_resource_setstatus -R $N -G $N-rg -s DEGRADED; calls 'action 60'") == "0"
    until(lambda: agent.sh("get STATUS").startswith("OK"))


def breakable(lab, nodes):
    """An agent whose Start fails on node1 once the file "broken" exists."""
    agent = Agent(lab, RETRIES, START="[ ! -e broken ] && echo >>starts")
    lab.sh("node2", f"mkdir /opt/{agent.name}; cd /opt/{agent.name}; cp /bin/true START; cp START STOP")
    assert agent.sh(f"clrg set -n {nodes} $N-rg; get FAILOVER_MODE") == "NONE"
    return agent


def test_a_failed_restart_moves_the_group(lab):
    agent = breakable(lab, "node1,node2")
    agent.sh("touch broken; calls 'action 100'")
    until(lambda: agent.sh("get RESOURCE_STATE_NODE node2") == "ONLINE_NOT_MONITORED")


@pytest.mark.parametrize("nodes, restart", [
    ("node1", "calls 'action 100'"), ("node1,node2", "clrg restart $N-rg"),
    ("node1,node2", "scha_control -O RESOURCE_RESTART -R $N -G $N-rg")], ids=["alone", "clrg", "scha"])
def test_other_failed_starts_leave_the_group(lab, nodes, restart):
    agent = breakable(lab, nodes)
    assert agent.sh("calls 'action 100'; wc -l <starts").split() == ["0", "2"]
    agent.sh(f"touch broken; {restart} || :")
    assert agent.sh("get RESOURCE_STATE").split() == ["START_FAILED"]


def test_a_refused_action_gives_32(lab):
    assert Agent(lab, RETRIES).sh("clrg suspend $N-rg; calls 'action 100,action 201'").split() == ["32"] * 2


@pytest.mark.parametrize("command", ["$PWD/server", "cd $PWD && ./server", "cd $PWD && exec ./server"])
def test_the_command_is_level_0(lab, command):
    """The stop signal reaches the server, but not its child."""
    agent = Agent(lab, START=f'calls "svc 0 {command}"', server=f"sleep 999 & echo $! >child; {SERVER}")
    agent.wait_until("[ -e ready ]")
    assert agent.sh("calls 'stop 0'") == "0"
    assert agent.holds("[ -e clean ] && kill $(cat child)")


@pytest.mark.parametrize("level, command", [(1, "daemon"), (2, "script")])
def test_the_level_of_a_daemon(lab, level, command):
    agent = Agent(lab, START=f'calls "svc {level} $PWD/{command}"', server=SERVER,
                  daemon="./server & until [ -e go ]; do sleep 0.05; done", script="./daemon; exit")
    agent.wait_until("[ -e ready ]")
    agent.sh("pmfadm -k $N-rg,$N,0.svc CONT; touch go")
    agent.wait_until(f"! pgrep -f $PWD/{command}")
    assert agent.holds("calls 'stop 0' && [ -e clean ]")


def test_restart_fm(lab):
    agent = Agent(lab, MONITOR_START="calls 'monitor 0 probe'", MONITOR_STOP="calls 'stop 1'",
                  UPDATE="calls restart_fm", probe="echo $$ >>pids; exec sleep 999")
    agent.wait_until("[ -s pids ]")
    agent.sh("clrs set -p Stop_timeout=99 $N")
    agent.wait_until("[ $(wc -l <pids) = 2 ]")
    assert agent.holds("! kill -0 $(head -1 pids) && kill -0 $(tail -1 pids)")


def test_a_hanging_probe_ends_with_its_monitor(lab):
    agent = Agent(lab, MONITOR_START="calls 'monitor -1 probe'", MONITOR_STOP="calls 'stop 1'", server=SERVER,
                  probe='echo $$ >>pids; CALLS="timerun 999 ./server" exec /opt/calls "$@"')
    agent.wait_until("[ -e ready ]")
    agent.sh("kill -9 $(cat pids)")
    until(lambda: agent.sh("wc -l <pids") == "2")


def test_svc_wait_restarts_other_programs(lab):
    assert start_says(lab, 'calls "other -1 $PWD/helper,wait 3"; cat runs', RETRIES,
                      helper="echo run >>runs; mkdir once || exec sleep 999") == ["0", "0", "run", "run"]


def test_svc_wait_without_the_process_monitor(lab):
    assert start_says(lab, "calls 'lose_daemons,wait 1'") == ["0", "9"]


# ---- pmfadm ----

def with_restarted_server(lab, level, stop):
    """Its monitor has started the server."""
    agent = Agent(lab, STOP=stop, server=SERVER, launch="setsid ./server &",
                  probe="hatimerun -t 30 ./launch; touch launched; exec sleep 999",
                  MONITOR_START=f"pmfadm -c $N.mon -C {level} $PWD/probe",
                  MONITOR_STOP="pmfadm -s $N.mon -w 30 KILL")
    agent.wait_until("[ -e ready -a -e launched ]")
    return agent


@pytest.mark.parametrize("level", [0, 1])
def test_a_server_outlives_the_monitor_that_has_started_it(lab, level):
    agent = with_restarted_server(lab, level, "while kill $(cat pid); do sleep 0.2; done")
    assert agent.holds("clrs unmonitor $N && ! pmfadm -q $N.mon && kill -0 $(cat pid)")
    assert f"/left-{agent.name}-rg," in agent.sh("cat /proc/$(cat pid)/cgroup"), "it would not park"
    assert agent.holds("clrg offline $N-rg && [ -e clean ]")


def test_such_a_server_ends_after_stop(lab):
    agent = with_restarted_server(lab, 1, "! kill -0 $(cat pid) || touch seen")
    assert agent.holds("clrg offline $N-rg && [ -e seen ] && ! kill -0 $(cat pid)")


def test_a_tag_that_ends_after_stop_leaves_nothing(lab):
    agent = Agent(lab, START="pmfadm -c $N.svc -C 0 $PWD/slow", STOP="pmfadm -s $N.svc TERM", server=SERVER,
                  slow="trap 'sleep 2; exit' TERM; (trap '' TERM; exec ./server) & wait")
    agent.wait_until("[ -e ready ]")
    assert agent.holds("clrg offline $N-rg && ! kill -0 $(cat pid)")


def test_exit_1_of_pmfadm_is_about_the_tag(lab):
    script = "for each in /none sleep sleep; do pmfadm -c $N $each 999; echo $?; done; pmfadm -k no; echo $?"
    assert start_says(lab, script) == ["255", "0", "1", "1"]


def test_the_shell_does_not_use_up_a_level(lab):
    agent = Agent(lab, START='calls "svc 1 cd $PWD && sleep 999"')
    assert agent.sh("pmfadm -l $N-rg,$N,0.svc | grep children").split()[-1] == "2"


# ---- SUNW.gds, paths and options ----

def test_gds_stops_all_levels(lab):
    agent = Agent(lab, server=SERVER, parent="./server & wait")
    agent.sh("clrs create -g $N-rg -t gds -p Network_aware=FALSE -p Child_mon_level=0 "
             "-p Start_command=$PWD/parent deep")
    agent.wait_until("[ -e ready ]")
    assert agent.holds("clrs disable deep && [ -e clean ]")


def test_paths_of_solaris(lab):
    script = ("zonename; /usr/sbin/clinfo -n; /usr/xpg4/bin/id -u; cd /opt/SUNWscgds;"
              "ls -L bin/gds_svc_start etc/SUNW.gds")
    assert start_says(lab, script) == ["global", "1", "0", "bin/gds_svc_start", "etc/SUNW.gds"]


def test_the_global_cluster_can_be_named(lab):
    for command in "clrg list", "clrs list", "clrt list", "clnode status":
        for option in "-Z global", "-Z all", "--zoneclustername=global":
            assert lab.sh("node1", f"{command} {option}") == lab.sh("node1", command)
    assert "zone clusters are not built" in lab.sh("node1", "! clrg list -Z other 2>&1")
    assert lab.sh("node1", "/usr/cluster/lib/sc/ccradm showkey -Z global -k cluster.name infrastructure")
