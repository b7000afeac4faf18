"""The files that a service runs with reach its spare nodes without a sync."""
import pytest
from service_tools import attempt, each, refused, sh, until

pytestmark = pytest.mark.long
SITE = """rm -rf /etc/site /srv/www /srv/*.pem /etc/logins /var/cluster/files/web-rg; mkdir /etc/site /srv/www
echo 'pid /run/site.pid; events {} http { access_log off; include site.conf; }' >/etc/site/nginx.conf
echo 'server { listen 80; root "/srv/www/";  # root /srv/no;
      location /staff { auth_basic x; auth_basic_user_file /etc/logins; } }' >/etc/site/site.conf
echo old >/srv/www/index.html; echo 'a:{PLAIN}one' >/etc/logins
touch -d 2020-01-01 /etc/site/* /etc/site /srv/www/* /srv/www /etc/logins"""
ADD = ("cluster service add web -t PARHELION.nginx -p Confdir_list=/etc/site --address app1 --port 80 "
       "-n node1,node2")


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    cluster.shorten_timer("files_differ", 1)
    return cluster


@pytest.fixture(autouse=True)
def site(cluster):
    each(cluster, SITE)
    yield
    cluster.mend()
    sh(cluster, "cluster service remove web")


def add(cluster):
    """Returns when both nodes have a common version."""
    sh(cluster, ADD)
    until(cluster, "cat /var/cluster/files/web-rg/installed", "attributes", "node2")


def test_what_a_reload_has_loaded_outlasts_a_crash(cluster):
    add(cluster)
    sh(cluster, "echo 'b:{PLAIN}two' >/etc/logins; echo '# new' >>/etc/site/site.conf; "
                "cluster service reload web")
    until(cluster, "cat /etc/logins", "b:", "node2")
    cluster.lab.crash("node1")
    cluster.wait_online("web-rg", on="node2", node="node2")
    assert "# new" in sh(cluster, "cat /etc/site/site.conf", "node2")


def test_pages_spread_but_an_edit_that_was_never_loaded_does_not(cluster):
    add(cluster)
    sh(cluster, "echo new >/srv/www/index.html")
    until(cluster, "cat /srv/www/index.html", "new", "node2")
    sh(cluster, "echo '# draft' >>/etc/site/site.conf")
    until(cluster, "cluster status --short", "/etc/site")
    assert "draft" not in sh(cluster, "cat /etc/site/site.conf", "node2")


@pytest.mark.parametrize("move", ["cluster service move web", "clnode evacuate -T 0 node1"])
def test_a_planned_move_takes_the_files_along(cluster, move):
    sh(cluster, f"{ADD}; echo new >/srv/www/index.html; : >/etc/logins; {move}")
    assert sh(cluster, "curl -4s http://app1/; cat /etc/logins", "node2") == "new\n"


def test_files_that_the_server_refuses_stay_behind_but_not_pages_and_logins(cluster):
    add(cluster)
    sh(cluster, "echo 'typo;' >>/etc/site/site.conf; echo new >/srv/www/index.html; : >/etc/logins; "
                "cluster service move web")
    said = sh(cluster, "curl -4s http://app1/; cat /etc/logins; ! grep typo /etc/site/site.conf", "node2")
    assert said == "new\n" and "typo" in sh(cluster, "cat /etc/site/site.conf")


def test_a_spare_that_has_kept_its_files_is_the_last_choice(cluster):
    sh(cluster, f"{ADD},node3")
    until(cluster, "cat /var/cluster/files/web-rg/installed", "attributes", "node2")
    sh(cluster, "echo stray >/srv/www/index.html", "node2")
    sh(cluster, "echo new >/srv/www/index.html; : >/etc/logins; cluster service reload web")
    until(cluster, "cluster simulate --crash node1", "web-rg: online on node3", timeout=30)
    assert "edits of its own" in refused(cluster, "cluster service move web -n node2")
    assert "--force" in attempt(cluster, "cluster status --short")[1]


def test_an_edit_of_the_spare_is_kept_and_an_older_one_refuses_the_move(cluster):
    add(cluster)
    sh(cluster, "echo '# spare' >>/etc/site/site.conf; touch -d 2021-01-01 /etc/site/site.conf", "node2")
    sh(cluster, "echo '# serving' >>/etc/site/site.conf; cluster service reload web")
    assert "older /etc/site/site.conf" in refused(cluster, "cluster service move web")
    assert "# spare" in sh(cluster, "cat /etc/site/site.conf", "node2")
    sh(cluster, "cluster service sync --force web; cluster service move web")


def test_the_first_common_version_removes_no_file_and_no_newer_one(cluster):
    sh(cluster, "echo report >/srv/www/report; touch -d 2019-01-01 /srv/www/report", "node2")
    sh(cluster, f"{ADD},node3")
    until(cluster, "cat /var/cluster/files/web-rg/installed", "attributes", "node3")
    until(cluster, "cat /var/log/cluster/*", "/srv/www/report was edited on this node", "node2")
    assert sh(cluster, "cat /srv/www/report", "node2") == "report\n"


def test_a_page_that_names_its_node_stays(cluster):
    each(cluster, 'echo "hello from $(hostname)" >/srv/www/index.html')
    add(cluster)
    for node in "node2", "node1":
        sh(cluster, f"cluster service move web -n {node}; cluster check -C files")
        assert sh(cluster, "curl -4s http://app1/") == f"hello from {node}\n"


@pytest.mark.parametrize("large, named", [("truncate -s 6M film", "/srv/www/film"),
                                          ("touch $(seq 2100) film", "/srv/www")], ids=["file", "tree"])
def test_size_ends_no_comparison(cluster, large, named):
    each(cluster, f"cd /srv/www; {large}")
    add(cluster)
    sh(cluster, "cluster check -C files; echo more >>/srv/www/film; echo '# new' >>/etc/site/site.conf")
    assert "/srv/www" in attempt(cluster, "cluster check -C files")[1]
    assert f"older {named}, which is too large" in refused(cluster, "cluster service move web")
    assert f"{named} differs, but is too large" in refused(cluster, "cluster service sync web")
    sh(cluster, "grep -q new /etc/site/site.conf; echo more >>/srv/www/film; cluster service move web",
       "node2")


def test_a_new_node_keeps_what_a_tool_has_deployed(cluster):
    add(cluster)
    each(cluster, "echo 'c:{PLAIN}three' >/etc/logins")
    sh(cluster, "clrg add-node -n node3 web-rg")
    until(cluster, "cat /var/cluster/files/web-rg/installed", "attributes", "node3")
    assert "c:" in sh(cluster, "cat /etc/logins", "node3")


def test_apache_names_its_files_too(cluster):
    each(cluster, "echo x >/srv/ca.pem; printf 'DocumentRoot /srv/www\\n<IfModule none>\\n"
                  " SSLCertificateFile \\\\\\n /srv/ca.pem\\n</IfModule>\\n' "
                  ">/etc/apache2/sites-enabled/000-default.conf")
    sh(cluster, "cluster service add web -t SUNW.apache -p Confdir_list=/etc/apache2 --address app1 "
                "--port 80 -n node1,node2")
    sh(cluster, "echo y >/srv/ca.pem; echo new >/srv/www/index.html; cluster service move web")
    assert sh(cluster, "cat /srv/ca.pem /srv/www/index.html", "node2") == "y\nnew\n"
