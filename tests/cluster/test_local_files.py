"""A service that keeps data on the disk of one node is bound to that node."""
import pytest
from service_tools import PODMAN, UNSEAL, attempt, each, refused, sh, until

pytestmark = pytest.mark.long
FAST = "-p Thorough_probe_interval=1"
NGINX = """user www-data; pid /run/site.pid; events {}
http { access_log /var/log/site; server { listen 80; root /srv/photos; dav_methods PUT;
                                          create_full_put_path on; } }"""
FLOOD = """import itertools
for n in itertools.count():
    open(f"/var/cache/flood/{n % 1000}", "w").close()"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    each(cluster, "useradd --system --uid 800 app")
    return cluster


@pytest.fixture(autouse=True)
def clean(cluster):
    each(cluster, f"{UNSEAL}; rm -rf /var/lib/app /srv/other; install -d -o app /var/lib/app /srv/other")
    yield
    cluster.cmd("node1", "cluster", "service", "remove", "app", timeout=120)


def add(cluster, run):
    sh(cluster, f"cluster service add app -n node1,node2 --run '{run}' --user app --dir /var/lib/app {FAST}")


def binding(status):
    return next(group for group in status["groups"] if group["name"] == "app-rg").get("bound", {})


def places(cluster, count=1):
    def read(status):
        return set(filter(None, binding(status).get("places", "").replace(" ", "").split(",")))

    cluster.wait_for(lambda status: len(read(status)) >= count, why="a binding")
    return read(cluster.status())


@pytest.mark.quick
def test_an_upload_binds_the_server_until_each_node_may_have_its_own(cluster):
    each(cluster, "mkdir /etc/site; install -d -o www-data /srv/photos; cat >/etc/site/nginx.conf",
         input=NGINX)
    sh(cluster, "cluster service add app -n node1,node2 --address app1 --port 80 -t PARHELION.nginx "
                f"-p Confdir_list=/etc/site {FAST}")
    sh(cluster, "curl -4sf -X PUT -d picture http://app1/2027/01/a.jpg")
    assert places(cluster) == {"/srv/photos"}
    cure = "cluster service set app --data /srv/photos --size"
    assert cure in " ".join(attempt(cluster, "cluster status --short")[1].split())
    for command in "cluster service move app", "clrg switch --force -n node2 app-rg", "clnode standby node1":
        assert cure in refused(cluster, command)
    sh(cluster, "cluster service set app --local /srv/photos; cluster service move app")
    cluster.wait_online("app-rg", on="node2")


def test_forecasts_and_a_roll_know_the_binding(cluster):
    add(cluster, "echo 1 >count; exec sleep 999")
    places(cluster)
    assert "app-rg" in refused(cluster, "clnode check-stop node1")
    assert "app-rg: online on no node" in sh(cluster, "cluster simulate --crash node1")
    assert "bound to node1" in refused(cluster, "clrg set -p Nodelist=node2,node3 app-rg")
    assert "--stop-bound" in refused(cluster, "cluster roll -- true")
    assert "app will be down" in sh(cluster, "cluster roll --stop-bound -- true")
    cluster.wait_online("app-rg", on="node1")


def test_it_waits_for_its_node_also_after_a_cold_start(cluster):
    def waits(status):
        group = next((group for group in status.get("groups", []) if group["name"] == "app-rg"), {})
        return group.get("reason", {}).get("offline") and binding(status)["node"] == "node1"

    add(cluster, "echo 1 >>count; exec sleep 999")
    places(cluster)
    cluster.lab.crash("node1")
    cluster.wait_for(waits, "node2")
    for node in "node2", "node3":
        cluster.lab.crash(node)
    for node in "node2", "node3":
        cluster.lab.boot(node)
    cluster.wait_for(waits, "node2", timeout=120)
    cluster.lab.boot("node1")
    cluster.wait_online("app-rg", on="node1")
    until(cluster, "wc -l </var/lib/app/count", "2")
    assert sh(cluster, "ls /var/lib/app", "node2") == ""


def test_an_accepted_loss_binds_it_to_its_next_node(cluster):
    add(cluster, "echo 1 >>count; exec sleep 999")
    places(cluster)
    assert "node1 is a member" in refused(cluster, "clrs accept-loss -y app")
    cluster.lab.crash("node1")
    until(cluster, "cluster status --short | xargs", "clresource accept-loss app", "node2")
    sh(cluster, "clrs accept-loss -y app", "node2")
    cluster.wait_for(lambda status: binding(status).get("node") == "node2", "node2")
    cluster.mend()
    assert "bound to node2" in refused(cluster, "cluster service move app -n node1")
    assert "stay in /var/lib/app on node2" in sh(cluster, "cluster service remove app")


def test_a_move_does_not_overtake_the_finding(cluster):
    add(cluster, "trap \"echo saved >count; exit\" TERM; sleep 999 & wait")
    assert "its stop has shown that app is bound" in refused(cluster, "cluster service move app")
    cluster.wait_online("app-rg", on="node1")
    assert places(cluster) == {"/var/lib/app"}


@pytest.mark.parametrize("run", [
    "exec sleep 999 3>>count",
    "sh -c \"echo 1 >count\"; exec sleep 999",
    "echo 1 >/tmp/new$$; sleep 0.5; mv /tmp/new$$ count; exec sleep 999",
    "mkdir tmp new; echo 1 >tmp/mail; ln tmp/mail new/mail; rm tmp/mail; exec sleep 999",
    "echo 1 >000003.log; exec sleep 999",
    "while :; do echo 1 >count.tmp; mv count.tmp count; sleep 0.3; done",
], ids=["open", "by-a-short-process", "renamed", "linked", "numbered-log", "replaced-all-the-time"])
def test_data_are_found_however_the_file_is_made(cluster, run):
    add(cluster, run)
    assert places(cluster) == {"/var/lib/app"}


def test_scratch_files_and_those_of_others_do_not_count(cluster):
    """The last write shows that the earlier ones have been judged."""
    sh(cluster, "install -o app /dev/null /var/lib/dpkg/mine")
    add(cluster, "echo >app.log; echo >/tmp/app$$; echo >gone; rm gone; mkdir cache; echo >cache/page; "
                 "echo >/var/lib/dpkg/mine; "
                 "until test -e /run/go; do sleep 0.1; done; echo >/srv/other/last; exec sleep 999")
    sh(cluster, "runuser -u app -- touch /var/lib/app/by-hand; touch /run/go")
    assert places(cluster) == {"/srv/other"}


def test_the_data_of_two_directories_move_to_a_disk(cluster):
    cluster.lab.disk_add("one", "32M", kind="scsi")
    add(cluster, "test -e count || echo 5 | tee count /srv/other/count; exec sleep 999")
    assert places(cluster, 2) == {"/var/lib/app", "/srv/other"}
    until(cluster, "cldevice list -v d1 | grep -c node | sed s/3/ready/", "ready")
    sh(cluster, "cluster service set app --data /var/lib/app,/srv/other --disk d1; cluster service move app")
    assert sh(cluster, "cat /var/lib/app/count /srv/other/count", "node2") == "5\n5\n"
    sh(cluster, "cluster service restart app")
    sh(cluster, "cluster service remove app; cldevicegroup delete app-data; wipefs -aq /dev/did/dsk/d1")


def test_a_directory_with_the_name_of_the_host_binds_on_a_disk_too(cluster):
    cluster.lab.disk_add("two", "32M", kind="scsi")
    disk = "$(cldevice list | tail -n 1)"
    sh(cluster, "cldevice populate")
    sh(cluster, f"cluster service add app --data /var/lib/app --disk {disk} --dir /var/lib/app {FAST} "
                "--run 'mkdir -p rabbit@$(hostname); exec sleep 999 3>>rabbit@$(hostname)/queue'")
    assert places(cluster) == {"/var/lib/app/rabbit@node1"}
    assert "the same on all nodes" in refused(cluster, "cluster service move app")
    sh(cluster, "cluster service remove app; cldevicegroup delete app-data")


def test_a_busy_directory_does_not_hide_another_one(cluster):
    add(cluster, "until test -e /run/flooded; do sleep 0.1; done; echo >count; exec sleep 999")
    sh(cluster, "mkdir -p /var/cache/flood")
    flood = cluster.lab.popen("node1", "python3", "-c", FLOOD)
    try:
        marks = "cat /proc/$(pgrep -x write_watcher)/fdinfo/*"
        until(cluster, marks, "fanotify ino:")
        until(cluster, marks, "fanotify sdev:")
        sh(cluster, "touch /run/flooded")
        assert places(cluster) == {"/var/lib/app"}
    finally:
        flood.kill()


@pytest.mark.parametrize("write", ["echo row >/data/db", "exec 3>>/data/db"], ids=["closed", "open"])
def test_the_directory_of_a_container_is_named_as_the_node_has_it(cluster, write):
    each(cluster, PODMAN.replace("containers/lab", "containers/storage"))
    run = f"trap exit TERM; echo >/own; {write}; sleep 999 & wait"
    line = (f"cluster service add app {FAST} --container \"podman run --ulimit=host -v /usr:/usr:ro "
            f"-v SOURCE:/data localhost/site /bin/sh -c '{run}'\"")
    assert "the volume orders would not move" in refused(cluster, line.replace("SOURCE", "orders"))
    sh(cluster, line.replace("SOURCE", "/srv/other"))
    assert places(cluster) == {"/srv/other"}
