"""The spare node has the same files: the comparison, and cluster service sync."""
import pytest
from drain_tools import nginx
from service_tools import PODMAN, attempt, each, refused, sh, until

pytestmark = pytest.mark.long

APP = """#!/bin/sh
trap 'echo reloaded with $(cat /etc/app/cert)' HUP
echo "starts with $(cat /etc/app/cert)"
while sleep 0.2; do :; done
"""
ADD = "cluster service add app --run /opt/run --reload HUP --env-file /etc/app.env --files /etc/app"
CHECK = "cluster check -C files"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3)


@pytest.fixture(autouse=True)
def service(cluster):
    each(
        cluster,
        "rm -rf /etc/app /var/cluster/logs/DS/app-rg /var/cluster/files/app-rg; "
        "mkdir /etc/app; echo one >/etc/app/cert; "
        "echo A=1 >/etc/app.env; hostname >/etc/app/own.conf; cat >/opt/run; chmod 755 /opt/run; "
        "touch -d 2020-01-01 /etc/app/* /etc/app /etc/app.env /opt/run",
        input=APP,
    )
    sh(cluster, f"{ADD} --exclude '/etc/app/own.*' -n node1,node2,node3")
    yield
    sh(cluster, "cluster service remove app")


def everywhere(cluster, script):
    return {sh(cluster, script, node) for node in cluster.nodes()}


def leave(cluster, node):
    cluster.lab.crash(node)
    cluster.wait_members([n for n in cluster.nodes() if n != node])


def test_files_that_the_server_refuses_are_not_spread(cluster):
    nginx(cluster, "site", 80)
    sh(cluster, "cluster service add web -t PARHELION.nginx -p Confdir_list=/etc/site "
                "--address app1 --port 80")
    sh(cluster, "echo 'typo;' >>/etc/site/nginx.conf")
    assert "would not start with" in refused(cluster, "cluster service sync --reload web >/dev/null")
    assert "typo" not in sh(cluster, "cat /etc/site/nginx.conf", "node2")
    sh(cluster, "cluster service sync --force web")
    assert "No other node can take web-rg" in attempt(cluster, "cluster status --short")[1]
    sh(cluster, "sed -i 's/typo;//' /etc/site/nginx.conf; cluster service sync --reload web")
    assert "No other node" not in attempt(cluster, "cluster status --short")[1]
    sh(cluster, "cluster service remove web")


@pytest.mark.parametrize(
    "change, path",
    [
        ("echo two >/etc/app/cert", "/etc/app"),
        ("chmod 600 /etc/app/cert", "/etc/app"),
        ("chown daemon /etc/app/cert", "/etc/app"),
        ("setfacl -m u:daemon:r /etc/app/cert", "/etc/app"),
        ("setfattr -n user.origin -v here /etc/app", "/etc/app"),
        ("ln -s cert /etc/app/link", "/etc/app"),
        ("rm /etc/app/cert", "/etc/app"),
        ("echo A=2 >/etc/app.env", "/etc/app.env"),
        ("echo : >>/opt/run", "/opt/run"),
    ],
)
def test_a_difference_is_found_and_synced(cluster, change, path):
    listing = ("cd /; find etc/app* opt/run -printf '%p %m %u %l\\n' | sort; cat etc/app.env opt/run; "
               "getfattr -hdm- etc/app etc/app/*")
    sh(cluster, f"{CHECK}; {change}")
    code, said = attempt(cluster, CHECK)
    assert code == 1 and path in said and "node2" in said and "node3" in said, said
    assert f"node2: {path}" in sh(cluster, "cluster service sync --dry-run app")
    assert attempt(cluster, CHECK)[0] == 1
    sh(cluster, "cluster service sync app")
    assert "app-rg" not in attempt(cluster, "cluster status --short | grep -i files")[1]
    sh(cluster, CHECK)
    assert len(everywhere(cluster, listing)) == 1
    assert len(everywhere(cluster, "cat /etc/app/own.conf")) == 3


def test_a_difference_that_lasts_is_a_problem_until_a_switch_takes_it_along(cluster):
    until(cluster, "cat /var/cluster/files/app-rg/installed", "attributes", "node2")
    sh(cluster, "echo A=hunter2 >/etc/app.env")
    until(cluster, "cluster status --short", "/etc/app.env", timeout=120)
    assert "Warning" not in sh(cluster, "cluster service move app -n node2")
    assert sh(cluster, "cat /etc/app.env", "node2") == "A=hunter2\n"
    plain = sh(cluster, "sha256sum </etc/app.env")[:16]
    state = sh(cluster, "cluster status --json; cat /var/cluster/journal/* /var/log/cluster/* || :")
    assert "hunter2" not in state and plain not in state


def test_the_hook_of_a_certificate(cluster):
    sh(cluster, "echo two >/etc/app/cert", "node3")
    said = sh(cluster, "cluster service sync --reload app", "node3")
    until(cluster, "cluster service log app", "node1 reloaded with two")
    kept = next(line for line in said.splitlines() if line.startswith("node1") and "old versions" in line)
    assert sh(cluster, f"cat {kept.split()[-1]}/etc/app/cert") == "one\n"


def test_an_edit_is_not_replaced_in_silence(cluster):
    sh(cluster, "echo two >/etc/app/cert; cluster service sync app")
    sh(cluster, "echo edit >/etc/app/cert", "node2")
    said = refused(cluster, "echo three >/etc/app/cert; cluster service sync app")
    assert "node2: /etc/app/cert gets another content (it was edited there)" in said
    assert everywhere(cluster, "cat /etc/app/cert") == {"three\n", "edit\n", "two\n"}
    sh(cluster, "cluster service sync --force app")
    assert everywhere(cluster, "cat /etc/app/cert") == {"three\n"}


def test_a_node_that_was_away_gets_them_before_it_runs_the_service(cluster):
    leave(cluster, "node3")
    assert "node3: gets the files" in sh(cluster, "echo two >/etc/app/cert; cluster service sync app")
    sh(cluster, "clrg set -p Nodelist=node3,node1,node2 -p Failback=TRUE app-rg")
    cluster.lab.boot("node3")
    cluster.wait_online("app-rg", on="node3")
    until(cluster, "cluster service log -n node3 app", "starts with")
    assert "starts with one" not in sh(cluster, "cluster service log -n node3 app")


def advice(cluster):
    attempt(cluster, CHECK)
    return " ".join(attempt(cluster, "cluster status --short")[1].split())


def miss_a_sync(cluster, edit):
    """node3 makes the edit, and is down while node1 renews cert, adds key and removes the directory old."""
    sh(cluster, "mkdir /etc/app/old; echo old >/etc/app/old/file; cluster service sync app")
    sh(cluster, f"cd /etc/app; {edit}", "node3")
    leave(cluster, "node3")
    sh(cluster, "cd /etc/app; echo two >cert; echo key >key; rm -r old; cluster service sync app")


def test_a_node_that_returns_with_an_edit_gets_the_other_files(cluster):
    miss_a_sync(cluster, "echo mine >extra")
    cluster.lab.boot("node3")
    cluster.wait_members()
    until(cluster, "cat /etc/app/cert", "two", "node3")
    assert "Run cluster service sync app on node3," in advice(cluster)
    assert "run the command on node3" in refused(cluster, "cluster service sync app")
    sh(cluster, "cluster service sync app", "node3")
    assert everywhere(cluster, "cd /etc/app; ls; cat cert key extra") == {
        "cert\nextra\nkey\nown.conf\ntwo\nkey\nmine\n"}


@pytest.mark.parametrize("cure, options, cert", [("echo one >cert", "", "two"), (":", "--force", "mine")])
def test_a_sync_from_a_stale_node_undoes_nothing(cluster, cure, options, cert):
    miss_a_sync(cluster, "echo mine | tee cert extra >old/added")
    cluster.lab.boot("node3")
    cluster.wait_members()
    assert "not reached node3. Run cluster service sync app on node1." in advice(cluster)
    assert "edited on node3" in refused(cluster, "cluster service sync app")
    assert "both have changed /etc/app/cert" in refused(cluster, "cluster service sync app", "node3")
    assert sh(cluster, "cat /etc/app/cert /etc/app/key") == "two\nkey\n"
    said = sh(cluster, f"cd /etc/app; {cure}; cluster service sync {options} app", "node3")
    assert "node3: /etc/app/key is added" in said
    assert everywhere(cluster, "cd /etc/app; cat cert key extra; ls old") == {f"{cert}\nkey\nmine\nadded\n"}
    sh(cluster, CHECK)


def test_edits_of_different_files_are_merged(cluster):
    sh(cluster, "cd /etc/app; mkdir site; touch gone site/a; cluster service sync app")
    sh(cluster, "cd /etc/app; echo A=2 >../app.env; rm -r gone site", "node2")
    said = sh(cluster, "cd /etc/app; echo two >cert; touch site/b; cluster service sync app")
    assert "node2: /etc/app.env stays" in said and "node2: /etc/app/gone stays away" in said
    assert "sync app on node2," in advice(cluster)
    sh(cluster, "cluster service sync app", "node2")
    assert everywhere(cluster, "cd /etc/app; cat cert ../app.env; echo * site/*") == {
        "two\nA=2\ncert own.conf site site/b\n"}
    sh(cluster, "echo A=3 >/etc/app.env; rm /etc/app/cert", "node2")
    sh(cluster, "cluster service sync --force app")
    assert everywhere(cluster, "cat /etc/app/cert /etc/app.env") == {"two\nA=2\n"}


def test_acls_travel_by_name(cluster):
    acls = "cd /etc/app; getfacl . cert plain; getfattr -dm security.capability plain"
    for number, node in enumerate(("node1", "node2")):
        sh(cluster, f"useradd -u {4000 + number} reader", node)
    sh(cluster, "cd /etc/app; touch plain; setcap cap_net_bind_service=p plain; setfacl -dm u:daemon:r .; "
                "chgrp mail cert; chmod 600 cert; setfacl -m u:reader:r,u:www-data:r,g:adm:r cert")
    assert "names the user reader; create it" in refused(cluster, "cluster service sync app")
    sh(cluster, "useradd -u 20 reader", "node3")
    sh(cluster, f"echo two >/etc/app/cert; cluster service sync app; {CHECK}")
    assert len(everywhere(cluster, f"({acls}) | sort")) == 1
    reads = "setpriv --reuid={0} --regid={0} --clear-groups cat /etc/app/cert"
    assert everywhere(cluster, reads.format("reader")) == {"two\n"}
    assert "Permission denied" in refused(cluster, reads.format("mail"), "node2")
    sh(cluster, "setfacl -b /etc/app /etc/app/cert; cluster service sync app")
    assert everywhere(cluster, "getfacl -ps /etc/app /etc/app/cert") == {""}


def test_what_is_not_copied_is_named(cluster):
    said = sh(cluster, "cd /etc/app; mkfifo pipe; ln cert twin; ln -s /etc/hosts out; ln -s cert in; "
                       "setfattr -n security.own -v 1 /opt/run; cluster service sync app; rm /opt/run")
    for text in ("/etc/app/pipe is a socket, pipe", "/etc/app/cert (and 1 more) has hard links",
                 "/etc/app/out is a link whose target", "/opt/run has the attribute security.own"):
        assert text in said


def test_an_exclusion_that_matches_nothing_gets_a_warning(cluster):
    sh(cluster, "touch /etc/app/spare", "node2")
    said = sh(cluster, "cluster service set app --exclude app/cert,spare --exclude /etc/app/typo")
    assert "app/cert matches none" in said and "/etc/app/typo matches none" in said
    assert "spare matches" not in said
    said = sh(cluster, f"cluster service remove app; {ADD} --exclude own.conf,own.cnf")
    assert "own.cnf matches none" in said and "own.conf matches" not in said


def test_the_files_of_an_editor_do_not_count(cluster):
    sh(cluster, f"cd /etc/app; touch .cert.swp .cert.swo cert~ '#cert#'; ln -s root@1 .#cert; {CHECK}")
    assert "have the same files" in sh(cluster, "cluster service sync app")


def test_the_image_and_the_files_of_a_container(cluster):
    each(cluster, PODMAN + """
        mkdir -p /srv/box/data /srv/uploads; cd /srv; echo A=1 | tee box.env 'a b.conf' bound box/page
        hostname | tee box/data/row uploads/file >/var/box.db; touch -d 2020-01-01 box.env *.conf bound box/*
        podman rmi localhost/site""")
    sh(cluster, "cd /root/image; tar -c . | podman import -q - localhost/site; "
                "podman save -q localhost/site >/shared/image")
    each(cluster, "podman load -q </shared/image")
    sh(cluster, """cluster service add box -n node1,node2 -L /var/lib/containers \
        --container "podman run --ulimit=host \
        -v /usr:/usr:ro -v /etc/hostname:/name:ro --env-file /srv/box.env -v '/srv/a b.conf:/conf' \
        --mount=type=bind,src=/srv/bound,dst=/bound --volume=/srv/box:/box:ro -v /srv/box/data:/data \
        -v /srv/uploads:/uploads -v /var/box.db:/db -v orders:/orders localhost/site sleep 9999" """)
    sh(cluster, CHECK)
    paths = ("/srv/box.env", "/srv/a b.conf", "/srv/bound", "/srv/box")
    sh(cluster, "cd /srv; echo A=2 | tee box.env 'a b.conf' bound box/page")
    said = refused(cluster, CHECK)
    assert all(f"{path} differs" in said for path in paths), said
    sh(cluster, f"cluster service sync box; {CHECK}")
    assert sh(cluster, "cd /srv; cat box/data/row uploads/file /var/box.db", "node2") == "node2\n" * 3
    cluster.shorten_timer("files_differ", 1000)
    sh(cluster, "cd /root/image; touch new; tar -c . | podman import -q - localhost/site", "node2")
    until(cluster, "cluster status --short", "Pull the same image", timeout=120)
    assert "the image localhost/site differs between node2 and node1" in refused(cluster, CHECK)
    sh(cluster, "cluster service remove box")


# The lab has no systemd, so this type only has the name of a unit.
UNIT = """printf 'RESOURCE_TYPE = "%s"; VENDOR_ID = systemd; RT_BASEDIR = /bin; START = true; STOP = true;' \
    >/tmp/rtr; clrt register -f /tmp/rtr systemd.%s; clrg create unit-rg
    clrs create -g unit-rg -t systemd.%s unit; clrg online -M unit-rg"""
RPM = """mkdir -p /etc/rpm; echo %_dbpath /var/lib/rpm >/etc/rpm/macros  # Debian has it in the home directory
    cd /root; cat >spec; rpmbuild --quiet -bb --define '_rpmdir /root' spec
    rpm -i --force-debian --nodeps noarch/shop-*.rpm"""
SPEC = """Name: shop\nVersion: 1\nRelease: 1\nSummary: none\nLicense: none\nBuildArch: noarch\n%description
%install
cd %buildroot; mkdir -p etc usr/lib/systemd/system; touch etc/shop.conf usr/lib/systemd/system/shop@.service
%files
%config /etc/shop.conf
/usr/lib/systemd/system/shop@.service
"""
# It has only an init script, and hands one of its files to ucf.
DEB = """cd /root; mkdir -p old/DEBIAN old/etc/init.d old/etc/default; cd old
    printf '%s\\n' 'Package: old' 'Version: 1' 'Architecture: all' 'Maintainer: a' 'Description: b' \
        >DEBIAN/control
    touch etc/init.d/old etc/default/old /etc/old.conf; echo /etc/default/old >DEBIAN/conffiles
    dpkg-deb -b . ../old.deb; dpkg --force-confnew --no-triggers -i ../old.deb; ucfr old /etc/old.conf"""


@pytest.mark.parametrize("unit, path",
                         [("haproxy", "/etc/haproxy/haproxy.cfg"), ("shop@a", "/etc/shop.conf"),
                          ("old", "/etc/default/old"), ("old", "/etc/old.conf")])
def test_the_package_of_a_unit_knows_its_files(cluster, unit, path):
    if unit == "shop@a":
        each(cluster, RPM, input=SPEC)
    if unit == "old":
        each(cluster, DEB)
    sh(cluster, UNIT % (unit, unit, unit) + f"; {CHECK}; echo '# new' >>{path}")
    assert f"{path} differs" in refused(cluster, CHECK)
    sh(cluster, f"cluster service sync unit; {CHECK}; clrg delete -F unit-rg")
    sh(cluster, f"clrt unregister systemd.{unit}")
    assert everywhere(cluster, f"tail -n1 {path}") == {"# new\n"}


def test_a_new_service_does_not_get_the_files_of_an_old_one(cluster):
    leave(cluster, "node3")
    sh(cluster, "echo two >/etc/app/cert; cluster service sync app; cluster service remove app")
    cluster.lab.boot("node3")
    cluster.wait_members()
    sh(cluster, f"{ADD} -n node3,node1")
    until(cluster, "cluster service log -n node3 app", "starts with one")


def test_services_of_one_group_share_their_files(cluster):
    each(cluster, "echo one >/etc/side.conf")
    try:
        sh(cluster, "cluster service add side --with app --run 'sleep 1000' --files /etc/side.conf "
                    "--exclude '*.pid'")
        shown = sh(cluster, "clrg show -p Compared_files,Excluded_files app-rg").split()
        assert "/etc/app,/etc/side.conf" in shown and "/etc/app/own.*,*.pid" in shown
        assert "no longer" not in sh(cluster, "cluster service set side --files /etc/side.conf,/etc/app")
        said = sh(cluster, "cluster service set side --files /etc/side.conf --exclude '*.pid'")
        assert "shares --files with app, which no longer has /etc/app" in said
        assert "shares --exclude with app, which no longer has /etc/app/own.*" in said
    finally:
        attempt(cluster, "cluster service remove side")


def test_limits(cluster):
    assert "each node needs its own" in refused(cluster, "cluster service set app --files /etc")
    assert "full path" in refused(cluster, "cluster service set app --files etc/app")
    assert "too large" in refused(cluster, "head -c 5M /dev/zero >/etc/app/big; cluster service sync app")
    assert "4 MiB" in refused(cluster, "cd /etc/app; touch $(seq 2001); cluster service sync app")
    assert "has no /etc/app" in refused(cluster, "rm -r /etc/app; cluster service sync app")
    sh(cluster, "test -e /etc/app/cert", "node2")


def test_alert_programs_are_compared(cluster):
    cluster.shorten_timer("files_differ", 1000)
    sh(cluster, "mkdir -p /etc/cluster/alerts.d; install /bin/true /etc/cluster/alerts.d/page")
    until(cluster, "cluster check -C alerts", "node1", timeout=120)
    sh(cluster, "rm /etc/cluster/alerts.d/page")
