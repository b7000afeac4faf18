"""No old copy passes for the data: sealed mount points, and databases after the removal."""
import pytest
from database_lab import Database
from service_tools import attempt, each, refused, sh, until

pytestmark = pytest.mark.long
PROGRAM = "/usr/cluster/lib/sc/old_copies"
MODE = "stat -c 'mode %a.' /srv/app"
START = ("runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl -D {} -l /tmp/by-hand.log -o '-p 5999' "
         "-w start")


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    for name in "one", "two":
        cluster.lab.disk_add(name, "32M", kind="scsi")
    each(cluster, "install -d -m 750 -o daemon /srv/app; echo first day >/srv/app/orders")
    sh(cluster, "cldevice populate")
    cluster.lab.popen("node3", "sh", "-c", "exec sleep 9999 </srv/app/orders")
    until(cluster, "ls -l /proc/[0-9]*/fd", "/srv/app/orders", "node3")
    sh(cluster, "cluster service add app --run 'sleep 9999' --data /srv/app --disk d1")
    return cluster


@pytest.mark.quick
def test_a_spare_node_neither_shows_nor_takes_files(cluster):
    sh(cluster, "echo today >/srv/app/orders; cluster service move app -n node2")
    until(cluster, MODE, "mode 0.")
    assert sh(cluster, "ls -A /srv/app; cat /srv/.app.before-cluster/*/orders") == "first day\n"
    assert attempt(cluster, "touch /srv/app/new")[0] and attempt(cluster, "chmod 755 /srv/app")[0]
    assert sh(cluster, f"cat /srv/app/orders; {MODE}", "node2") == "today\nmode 750.\n"


def test_a_directory_in_use_is_sealed_later(cluster):
    until(cluster, "cat /var/log/cluster/*", "uses an old copy of the data in /srv/app", "node3")
    assert sh(cluster, "cat /srv/app/orders", "node3") == "first day\n"
    sh(cluster, "kill $(pgrep -xf 'sleep 9999')", "node3")
    until(cluster, MODE, "mode 0.", "node3", timeout=90)


def test_a_package_can_change_it_meanwhile(cluster):
    said = sh(cluster, f"{PROGRAM} --open; {MODE}; chown bin /srv/app; touch /srv/app/sample; "
                       f"{PROGRAM} --close; {MODE}; ls -A /srv/app")
    assert said == "mode 750.\nmode 0.\n"


def test_a_new_disk_does_not_begin_empty_in_silence(cluster):
    sh(cluster, "cluster service remove app; cldevicegroup delete app-data")
    add = "cluster service add app --run 'sleep 9999' --data /srv/app --disk d2"
    assert "add --data /srv/app" in refused(cluster, "cluster service add app --run true --dir /srv/app")
    assert "disk of an earlier service" in refused(cluster, add)
    sh(cluster, f"chattr -i /srv/app; chmod 755 /srv/app; touch /srv/app/mine; {PROGRAM} --open; "
                f"{PROGRAM} --close; test -e /srv/app/mine")


def test_after_the_removal_only_the_chosen_copy_of_a_database_starts(cluster):
    db = Database(cluster)
    db.create()
    primary = db.settle()
    db.sql(primary, "create table orders ()")
    directory = sh(cluster, "scha_resource_get -O EXTENSION -R db Data_dir | tail -n 1").strip()
    for node in cluster.nodes():
        until(cluster, "cat /var/cluster/databases", f"{primary} {directory}", node)
    sh(cluster, "clrg offline db-rg; clrg offline $(scha_resource_get -O GROUP -R db)")
    said = {node: sh(cluster, f"{PROGRAM} --leave", node) for node in cluster.nodes()}
    for node in cluster.nodes():
        assert f"has known is {primary}." in said[node] and attempt(cluster, START.format(directory), node)[0]
    sh(cluster, f"{said[primary].splitlines()[-1].lstrip('# ')}; {START.format(directory)}", primary)
    psql = "runuser -u postgres -- psql -p 5999 -c"
    sh(cluster, f"cd /; {psql} 'insert into orders default values'; "
                f"{START.format(directory).replace('start', 'stop')}", primary)
    sh(cluster, "clrg online $(scha_resource_get -O GROUP -R db) db-rg")
    db.settle()
