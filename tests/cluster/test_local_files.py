"""The cluster names the directories in which a service writes on the disk of one node."""
import pytest
from service_tools import PODMAN, attempt, each, sh, until

pytestmark = pytest.mark.long
FAST = "-p Thorough_probe_interval=1"
NGINX = """user www-data; pid /run/site.pid; events {}
http { access_log /var/log/site; server { listen 80; root /srv/photos; dav_methods PUT;
                                          create_full_put_path on; } }"""
PROBLEM = "app has files that do not move with it"
FLOOD = """import itertools
for n in itertools.count():
    open(f"/var/cache/flood/{n % 1000}", "w").close()"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=2)
    each(cluster, "useradd --system --uid 800 app")
    return cluster


@pytest.fixture(autouse=True)
def clean(cluster):
    each(cluster, "rm -rf /var/lib/app /srv/other; install -d -o app /var/lib/app /srv/other")
    yield
    cluster.cmd("node1", "cluster", "service", "remove", "app", timeout=120)


def add(cluster, run):
    sh(cluster, f"cluster service add app -n node1,node2 --run '{run}' --user app --dir /var/lib/app {FAST}")


@pytest.mark.quick
def test_an_upload_is_named_by_the_status_and_a_move(cluster):
    each(cluster, "mkdir /etc/site; install -d -o www-data /srv/photos; cat >/etc/site/nginx.conf",
         input=NGINX)
    sh(cluster, "cluster service add app -n node1,node2 --address app1 --port 80 -t PARHELION.nginx "
                f"-p Confdir_list=/etc/site {FAST}")
    sh(cluster, "curl -4sf -X PUT -d picture http://app1/2027/01/a.jpg")
    until(cluster, "cluster status --short", PROBLEM)
    cure = "cluster service set app --data /srv/photos --size"
    assert cure in " ".join(attempt(cluster, "cluster status --short")[1].split())
    code, said = attempt(cluster, "cluster service move app")
    assert code == 0 and "in /srv/photos stays on node1" in said and cure in said


@pytest.mark.parametrize("run", [
    "exec sleep 999 3>>count",
    "sh -c \"echo 1 >count\"; exec sleep 999",
    "echo 1 >/tmp/new$$; sleep 0.5; mv /tmp/new$$ count; exec sleep 999",
], ids=["open", "by-a-short-process", "renamed"])
def test_a_file_that_stays_behind_is_told_until_it_is_allowed(cluster, run):
    add(cluster, run)
    until(cluster, "clrs status app", "online. /var/lib/app does not move")
    assert "no shared data" not in sh(cluster, "clrg explain app-rg")
    sh(cluster, "clrs set -p Local_files=/var/lib/app app")
    until(cluster, "clrg explain app-rg", "no shared data")


def test_scratch_files_and_those_of_others_do_not_count(cluster):
    """The last write shows that the earlier ones have been judged."""
    add(cluster, "echo >app.log; echo >/tmp/app$$; echo >gone; rm gone; "
                 "until test -e /run/go; do sleep 0.1; done; echo >/srv/other/last; exec sleep 999")
    sh(cluster, "runuser -u app -- touch /var/lib/app/by-hand; touch /run/go")
    until(cluster, "clrs status app", "online. /srv/other does not move")


def test_each_directory_is_named_also_after_a_restart(cluster):
    add(cluster, "test -e count || echo | tee count /srv/other/count; exec sleep 999")
    for _ in range(2):
        until(cluster, "clrs status app", " do not move")
        assert all(path in sh(cluster, "clrs status app") for path in ("/var/lib/app", "/srv/other"))
        sh(cluster, "cluster service restart app")
    until(cluster, "cluster status --short", PROBLEM)
    said = " ".join(attempt(cluster, "cluster status --short")[1].split())
    assert any(f"--data {both} --size" in said
               for both in ("/var/lib/app,/srv/other", "/srv/other,/var/lib/app")), said


def test_a_busy_directory_does_not_hide_another_one(cluster):
    add(cluster, "until test -e /run/flooded; do sleep 0.1; done; echo >count; exec sleep 999")
    sh(cluster, "mkdir -p /var/cache/flood")
    flood = cluster.lab.popen("node1", "python3", "-c", FLOOD)
    try:
        marks = "cat /proc/$(pgrep -x write_watcher)/fdinfo/*"
        until(cluster, marks, "fanotify ino:")
        until(cluster, marks, "fanotify sdev:")
        sh(cluster, "touch /run/flooded")
        until(cluster, "clrs status app", "/var/lib/app does not move")
    finally:
        flood.kill()


@pytest.mark.parametrize("write", ["echo row >/data/db", "exec 3>>/data/db"], ids=["closed", "open"])
def test_the_volume_of_a_container_is_named_as_the_node_has_it(cluster, write):
    each(cluster, PODMAN.replace("containers/lab", "containers/storage") + "podman volume rm -af")
    run = f"trap exit TERM; echo >/own; {write}; sleep 999 & wait"
    sh(cluster, f"cluster service add app {FAST} --container \"podman run --ulimit=host -v /usr:/usr:ro "
                f"-v orders:/data localhost/site /bin/sh -c '{run}'\"")
    until(cluster, "clrs status app", "online. /var/lib/containers/storage/volumes/orders/_data does not")
