"""Debian's servers, moved to where RHEL, SUSE and the packages of postgresql.org have them."""
import shutil

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import HOST_VERSION, Database
from manager_lab import USERS, Session
from mariadb_lab import MariaDatabase

from conftest import BUILD, SOURCE, do

pytestmark = [pytest.mark.long, pytest.mark.timeout(600), pytest.mark.skipif(
    not all(shutil.which(name, path="/usr/sbin") for name in ("apache2", "mariadbd")),
    reason="needs packaging/check-packages")]

MOVE_POSTGRESQL = """set -e; old=/usr/lib/postgresql/{version}
    mkdir -p {top}/bin {top}/lib
    rm -f /usr/bin/psql /usr/bin/pg_*
    cp $old/bin/* {top}/bin/
    ln -sf $old/lib/*.so {top}/lib/
    [ -e /usr/bin/psql ] || ln -s {top}/bin/psql /usr/bin/
    rm -r /usr/lib/postgresql/*/bin /etc/postgresql /var/lib/postgresql
    install -d -o postgres -m 700 /var/lib/pgsql; usermod -d /var/lib/pgsql postgres"""
HTTPD_CONF = """LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
Listen 80
ServerName app1
User www-data
Group www-data
ErrorLog /var/log/site.log
DefaultRuntimeDir /run
DocumentRoot /etc/site
"""
NAMED_CONF = 'options { directory "/var/tmp"; recursion no; dnssec-validation no; };'
NO_OPTIONS = "printf '#!/bin/sh\\nexit 1\\n' >/usr/sbin/apachectl"


@pytest.fixture
def cluster(lab_name, monkeypatch):
    monkeypatch.setattr("database_images.folder", None)     # initdb moves, too, and must be found
    made = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        made.up(nodes=3)
        yield made
    finally:
        made.lab.down()


def everywhere(cluster, script):
    for node in cluster.nodes():
        cluster.lab.sh(node, script)


def write(cluster, path, text):
    for node in cluster.nodes():
        cluster.lab.exec(node, "install", "-D", "-m", "644", "/dev/stdin", path, input=text)


def fails_over(db):
    old = db.settle()
    db.lab.crash(old)
    return db.settle([node for node in db.cluster.nodes() if node != old])


@pytest.mark.parametrize("top", [f"/usr/pgsql-{HOST_VERSION}", f"/usr/lib/postgresql{HOST_VERSION}",
                                 "/usr"], ids=["PGDG", "SUSE", "RHEL"])
def test_replicated_postgresql(cluster, top):
    everywhere(cluster, MOVE_POSTGRESQL.format(version=HOST_VERSION, top=top))
    db = Database(cluster)
    db.create()
    assert db.sql(fails_over(db), "select setting from pg_config where name = 'BINDIR' union all "
                  "select current_setting('data_directory')").split() == [
        f"{top}/bin", "/var/lib/pgsql/cluster/db"]


def test_replicated_mariadb_of_rhel(cluster):
    everywhere(cluster, "mv /usr/sbin/mariadbd /usr/libexec/; rm -f /usr/sbin/mysqld; "
                        "sed -i s,/usr/sbin/,/usr/libexec/,g /usr/bin/mariadb-install-db")
    db = MariaDatabase(cluster)
    db.create()
    assert "/usr/libexec/mariadbd" in cluster.lab.sh(fails_over(db), "pgrep -ax mariadbd")


@pytest.mark.parametrize("program", [pytest.param("httpd", marks=pytest.mark.quick), "start_apache2"],
                         ids=["RHEL", "SUSE"])
def test_apache_and_bind(cluster, program):
    everywhere(cluster, f"set -e; mv /usr/sbin/apache2 /usr/sbin/{program}; rm /usr/sbin/apachectl; "
                        f"{NO_OPTIONS}; chmod 755 /usr/sbin/apachectl; usermod -l named bind")
    write(cluster, "/etc/site/httpd.conf", HTTPD_CONF)
    write(cluster, "/etc/site/named.conf", NAMED_CONF)
    write(cluster, "/etc/site/page", "hello")
    for line in ("clrt register SUNW.apache SUNW.dns", "clrg create g", "clrslh create -g g app1",
                 "clrs create -g g -t SUNW.apache -p Confdir_list=/etc/site web",
                 "clrs create -g g -t SUNW.dns -p Confdir_list=/etc/site dns", "clrg online -eM g",
                 "clrg switch -n node2 g"):
        do(cluster, line)
    assert cluster.lab.sh("client1", "curl -4s http://app1/page") == "hello"
    assert cluster.lab.sh("node2", "ps -o user= -C named").split() == ["named"]


@pytest.mark.parametrize("system, change", [
    ("rhel", "cat common-auth common-account >password-auth; rm common-*"), ("suse", ":")])
def test_pam_stack(manager, system, change):
    """No other file of PAM lets anybody in."""
    node = {"rhel": "node2", "suse": "node3"}[system]
    manager.lab.sh(node, f"cd /etc/pam.d; {change}; echo auth required pam_deny.so >other")
    manager.lab.exec(node, "install", "-m", "644", "/dev/stdin", "/etc/pam.d/parhelion",
                     input=(SOURCE / "packaging/pam" / system).read_text())
    manager.login("read", node)
    status, _ = Session(manager, node).call("POST", "session", {"user": USERS["read"], "password": "wrong"})
    assert status == 401
