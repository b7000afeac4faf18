"""The metrics of a real cluster, the alert rules and the dashboard, as the tools of Prometheus judge them."""
import json
import re
import subprocess
import time

import pytest

from conftest import SOURCE

RULES = SOURCE / "src/observe/events/monitoring/prometheus-rules.yml"
DASHBOARD = SOURCE / "src/observe/events/monitoring/grafana-dashboard.json"

# alert, metric, its value in each minute while all is well, and with the fault
FAULTS = [
    ("ClusterDown", "member", "1x30", "0x30"),
    ("ClusterDown", "member", "1x30", "1x5 stale"),
    ("GroupDown", 'group_primaries group="web"', "1x30", "0x30"),
    (None, 'group_wanted group="web"', "1x30", "0x30"),
    ("ResourceFaulted", 'resource_state status="FAULTED"', "1 stale", "1x30"),
    ("NodeDown", 'node_up node="c"', "1x30", "0x30"),
    ("NoSpareNode", 'group_spare_nodes group="web"', "1x30", "0x30"),
    ("QuorumDeviceDown", "quorum_device_up", "1x30", "0x30"),
    ("LinkDown", "link_up", "1x30", "0x30"),
    ("PublicAdapterDown", "public_adapter_up", "1x30", "0x30"),
    ("DiskPathDown", "disk_path_up", "1x30", "0x30"),
    ("FilesystemLow", 'filesystem_low path="/data"', "1 stale", "1x30"),
    ("NodeImpaired", 'node_impaired kind="pids"', "1 stale", "1x30"),
    ("NodeOutOfContact", 'stale reason="parked"', "0x30", "1x30"),
    ("LeaseLow", "lease_slack_seconds", "0.27x30", "0.27x15 0.03 0.27x15"),
    (None, "takeover_time_seconds", "0.34x30", "0.3x30"),
    ("GroupFlapping", "group_interruptions_total", "0 1 2x30", "0 1 2 3x30"),
    (None, "group_last_gap_seconds", "1x30", "1 2 1 2x30"),         # planned moves
    ("DatabaseUnprotected", "database_protected", "1x17 0x3 1x10", "0x30"),
    (None, 'database_role node="r",role="replica"', "1x30", "1x30"),
    ("DatabaseInstanceNotReady", 'database_ready node="r"', "1x30", "0x30"),
    ("DatabaseReplicaLags", 'database_lag_seconds node="r"', "9x30", "400x30"),
    (None, 'database_role node="new",role="catching_up"', "1x30", "1x30"),
    (None, 'database_ready node="new"', "1x30", "0x30"),
    (None, 'database_lag_seconds node="new"', "9x30", "400x30"),
    ("DatabasePeerDown", "database_peer_streams", "1x30", "0x30"),
    ("DatabaseSlotUnsafe", "database_slots_unsafe", "0x30", "1x30"),
    ("ArchiveFailing", "database_archive_ok", "1x30", "0x30"),
    ("ArchiveForeign", "database_archive_foreign", "0x30", "1x30"),
    ("BackupOld", "database_backup_timestamp_seconds", "-90000x30", "-180000x30"),
    ("BackupUntried", "database_backup_untried", "1x30", "1x1500"),
    ("Outage", 'problem level="down"', "1 stale", "1x30"),
    ("Risk", 'problem level="risk"', "1 stale", "1x30"),
    ("WorkDoesNotEnd", 'problem level="motion"', "1x30", "1x1500"),
]
SLOW_ALERTS = ("BackupUntried", "WorkDoesNotEnd")


def promtool(*args, text=None):
    done = subprocess.run(["promtool", *args], input=text, text=True, capture_output=True)
    assert done.returncode == 0, done.stdout + done.stderr


def used_metrics():
    return set(re.findall(r"parhelion_\w+", RULES.read_text() + json.dumps(json.loads(DASHBOARD.read_text()))))


def test_rules_and_dashboard_use_metrics_that_exist():
    source = (SOURCE / "src/observe/events/metrics.c").read_text()
    names = re.findall(r'"parhelion_(\w+)"', source)
    buckets = [name + "_bucket" for name in re.findall(r'"parhelion_(\w+)".*"histogram"', source)]
    assert used_metrics() and used_metrics() <= {"parhelion_" + name for name in names + buckets}
    assert [name for name in names if f"`{name}`" not in (SOURCE / "docs/events.md").read_text()] == []


@pytest.mark.long
def test_each_fault_gives_its_alert_and_no_other(tmp_path):
    def case(alert, changed):
        values = {metric: well for _, metric, well, _ in FAULTS} | changed
        series = [{"series": 'parhelion_%s{job="c",instance="%s",%s}' % (metric.partition(" ")[0], node, metric.partition(" ")[2]), "values": value}
                  for metric, value in values.items() for node in "ab"]
        count = 2 if alert in ("LeaseLow", "NodeOutOfContact") else 1         # each node has its own lease
        firing = [{"labels": f'{{alertname="Parhelion{alert}"}}', "value": count}] if alert else []
        return {"name": str(changed), "interval": "1m", "input_series": series,
                "promql_expr_test": [{"expr": 'count by (alertname) (ALERTS{alertstate="firing"})', "eval_time": "25h" if alert in SLOW_ALERTS else "20m",
                                      "exp_samples": firing}]}

    assert {alert for alert, *_ in FAULTS if alert} == set(re.findall(r"alert: Parhelion(\w+)", RULES.read_text()))
    cases = [case(alert, {metric: bad}) for alert, metric, _, bad in FAULTS]
    (tmp_path / "cases.yml").write_text(json.dumps({"rule_files": [str(RULES)], "tests": cases}))
    promtool("check", "rules", RULES)
    promtool("test", "rules", tmp_path / "cases.yml")


@pytest.mark.long
def test_the_queries_of_the_dashboard_are_valid(tmp_path):
    rules = [{"record": f"panel{panel['id']}", "expr": target["expr"]}
             for panel in json.loads(DASHBOARD.read_text())["panels"] for target in panel["targets"]]
    (tmp_path / "queries.yml").write_text(json.dumps({"groups": [{"name": "dashboard", "rules": rules}]}))
    promtool("check", "rules", tmp_path / "queries.yml")


@pytest.mark.long
def test_metrics_after_a_failover(manager):
    manager.cluster.web()
    session = manager.login("read", "node3")
    token = {"Authorization": "Bearer " + manager.lab.sh("node3", "cat /etc/cluster/web/metrics-token").strip()}
    manager.cluster.wait_for(lambda s: all("rtt_us" in path for path in s["paths"]), why="measured links")
    manager.lab.crash("node1")
    deadline, text = time.monotonic() + 30, ""
    while not all(part in text for part in ('parhelion_failover_gap_seconds_count{cause="node_failure"} 1', 'primaries{group="web-rg"} 1',
                                            'parhelion_service_interruptions{service="web"} 1')):
        assert time.monotonic() < deadline, text
        time.sleep(0.1)
        text = session.open("GET", "/metrics", headers=token).read().decode()
    promtool("check", "metrics", text=text)
    value = {series: float(number) for series, number in re.findall(r"(?m)^(\w.*) (\S+)$", text)}
    assert {name for name in used_metrics() if "_database_" not in name} - {series.partition("{")[0] for series in value} == {
        "parhelion_disk_path_up", "parhelion_quorum_device_up", "parhelion_filesystem_low", "parhelion_node_impaired"}
    assert 0 < value["parhelion_lease_slack_seconds"] < value["parhelion_takeover_time_seconds"] < value['parhelion_group_last_gap_seconds{group="web-rg"}']
    assert value['parhelion_group_interruptions_total{group="web-rg"}'] == value['parhelion_problem{group="",level="risk",node="node1"}'] == 1
    assert 0 < value['parhelion_service_availability_ratio{service="web"}'] < 1
    assert value['parhelion_service_lost_seconds{cause="node_failure",service="web"}'] > 0
    assert value['parhelion_method_duration_seconds_count{method="Start"}'] == 4
    assert value['ha_cluster_corosync_quorum_votes{type="total_votes"}'] == 2
