"""Commands, extension properties and the history need a role."""
import pytest
from service_tools import attempt, each, sh, until

pytestmark = pytest.mark.long
SECRET = "Swordfish7"
READERS = ["clrs show -v", "scrgadm -pvv", "cluster export --text", "cluster export",
           "cluster history -n 100", "cluster service list", "cluster service status worker",
           "cluster job list", "cluster status --json", "ps -eww -o args",
           "scha_resource_get -O EXTENSION -R worker Start_command", "pmfadm -l worker-rg,worker,0.svc",
           f"grep -rsh {SECRET} /etc/cluster /var/cluster /run/cluster /var/log"]
OWN = "scha_resource_get -O EXTENSION -R $1 Start_command >/tmp/$1.seen 2>&1"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=2)
    each(cluster, "useradd -G cluster-read reader")
    sh(cluster, f"cluster job add dump --schedule '30 2 * * *' --run 'PGPASSWORD={SECRET} pg_dump shop'; "
                f"cluster service add worker --run 'export API_TOKEN={SECRET}; exec sleep 9999'")
    return cluster


def seen_by(cluster, user, command):
    return SECRET in attempt(cluster, f"runuser -u {user} -- {command} 2>/dev/null | grep -v 'grep -rsh'")[1]


@pytest.mark.quick
def test_a_user_without_a_role_sees_no_secret(cluster):
    assert [command for command in READERS if attempt(cluster, command)[0] != 0] == []
    assert [command for command in READERS if seen_by(cluster, "www-data", command)] == []
    assert [command for command in READERS[:3] if not seen_by(cluster, "reader", command)] == []
    assert attempt(cluster, "runuser -u www-data -- clrs export worker")[0] == 6
    assert sh(cluster, "cluster export -o /root/x; stat -c %a /root/x") == "600\n"
    assert "Online" in sh(cluster, "runuser -u www-data -- clrs status worker")


def test_a_process_reads_the_properties_of_its_own_group_only(cluster):
    each(cluster, "cat >/opt/ask", input=f"PATH=$PATH:/usr/cluster/bin; ask() {{ {OWN}; }}\n"
                                         "ask worker; ask own; exec sleep 9999\n")
    sh(cluster, "cluster service add own --user www-data --run 'sh /opt/ask' -n node1")
    until(cluster, "cat /tmp/own.seen", "sh /opt/ask")
    assert SECRET not in sh(cluster, "cat /tmp/worker.seen")


def test_neither_a_report_nor_the_history_after_the_removal_has_it(cluster):
    assert SECRET not in sh(cluster, "cd /root; cluster report r.tar.gz >/dev/null 2>&1 || :; "
                                     "tar -xOzf r.tar.gz | grep -a 'TOKEN\\|PGPASS' | tr -cd ' -~'")
    sh(cluster, "cluster job remove dump; cluster service remove worker")
    assert not seen_by(cluster, "www-data", "cluster history -n 100")
