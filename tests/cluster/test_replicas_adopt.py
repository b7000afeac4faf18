"""Two nodes with a quorum device adopt the database that Debian has made."""
import time

import pytest
from database_lab import HOST_BIN, HOST_VERSION, NO_DEBIAN_SERVER, SCHEMA, Database, Writer

pytestmark = pytest.mark.long
DATA = f"/var/lib/postgresql/{HOST_VERSION}/adopted"
ETC = f"/etc/postgresql/{HOST_VERSION}/adopted"
ADOPT = ("create", "--address", "app1", "--adopt", "node2", "--data-dir", DATA)
START, STOP = (f"pg_ctlcluster {HOST_VERSION} adopted {action}" for action in ("start", "stop"))
# The files at the usual places let everybody in, and are not used.
CONFIGURE = f"""cd {ETC}
    sed -i "s|^data_directory = |data_directory=|" postgresql.conf
    echo 'host all all all trust' | tee pg_hba.conf >{DATA}/pg_hba.conf
    echo 'work_mem = 1MB' >{DATA}/postgresql.conf
    mkdir access
    printf '%s\\n' 'local all postgres peer' 'local all all peer map=staff' 'host all @writers samenet md5' \\
        'host all all 127.0.0.1/32 md5' >access/rules
    printf 'writer, "o ther" # and no more\\n' >access/writers
    echo 'staff root writer' >access/names
    printf '%s\\n' "hba_file='{ETC}/access/rules'" "ident_file = '{ETC}/access/names'" \\
        "listen_addresses '*'" "include_if_exists 'more.conf'" "include_if_exists 'none'" >>postgresql.conf
    printf '%s\\n' "app.Quote = 'it''s \\\\\\\\ #1'" 'work_mem = 7MB' >more.conf
    echo 'lock_timeout = 77s' >conf.d/a.conf
    echo "pg_ctl_options = '-o -N33'" >pg_ctl.conf
    chown -R postgres: . {DATA}"""
SHOW = ("select current_setting('work_mem'), current_setting('app.quote'), current_setting('lock_timeout'),"
        " current_setting('max_connections'), current_setting('temp_buffers')")
SHOWN = r"7MB|it's \ #1|77s|33|9MB"
FILES = f"cd {DATA}; ls; cat *.conf postmaster.opts*"


@pytest.fixture(scope="module")
def db(make_cluster):
    cluster = make_cluster(nodes=2)
    lab, made = cluster.lab, Database(cluster)
    lab.disk_add("q", "16M")
    lab.sh("node1", "clquorum add -p path=/shared/q q")
    for node in cluster.nodes():
        lab.sh(node, NO_DEBIAN_SERVER)
    lab.sh("node2", f"set -e; pg_createcluster {HOST_VERSION} adopted -p 5432; {CONFIGURE}; {START}")
    made.sql("node2", f"{SCHEMA}; insert into rows values (7)")
    made.sql("node2", "create unlogged table cart as select generate_series(1, 1000)")
    made.sql("node2", "alter system set temp_buffers = '9MB'")
    assert STOP in made.command(*ADOPT, check=False).stderr
    lab.sh("node2", f"{STOP}; echo manual >{ETC}/start.conf")
    return made


@pytest.mark.parametrize("file, line, says", [
    (f"{ETC}/more.conf", "listen_addresses = localhost", "access/rules, line 3 would admit clients"),
    (f"{ETC}/more.conf", "wal_level = minimal", "does not work with wal_level=minimal"),
    (f"{ETC}/more.conf", "hba_file = 'access/rules'", "hba_file must be the full path"),
    (f"{ETC}/more.conf", "work_mem = 64mb", 'invalid value for parameter "work_mem"'),
    (f"{ETC}/access/rules", "host all all all trusty", 'line 5: invalid authentication method "trusty"'),
    (f"{DATA}/postgresql.auto.conf", "max_connections = 44", "max_connections would lose its value from the"),
])
def test_a_difference_is_refused_also_in_a_dry_run(db, file, line, says):
    db.lab.sh("node2", f'cp -p {file} /tmp/saved; echo "{line}" >>{file}')
    done = db.command(*ADOPT, "--dry-run", check=False)
    db.lab.sh("node2", f"cp -p /tmp/saved {file}")
    assert done.returncode != 0 and says in done.stderr
    assert db.lab.sh("node2", "find /tmp -name 'parhelion-trial-*'") == ""


def test_an_unknown_version_is_not_called_damaged(db):
    db.lab.sh("node2", "mkdir -p /srv/new/global; cd /srv/new; echo 19 >PG_VERSION;"
                       r"(printf '12345678\154\7'; head -c 8182 /dev/zero) >global/pg_control")
    assert "has data of PostgreSQL 19" in db.command(*ADOPT[:-1], "/srv/new", check=False).stderr
    db.lab.sh("node2", f"mkdir /srv/bin; cd /srv/bin; ln -s {HOST_BIN}/* .; rm postgres;"
                       r"printf '#!/bin/sh\necho postgres 19.1\n' >postgres; chmod 755 postgres")
    db.lab.sh("node1", f"mkdir -p /srv; ln -s {HOST_BIN} /srv/bin")
    said = db.command(*ADOPT[:3], "-p", "Bin_dir=/srv/bin", check=False).stderr
    assert "cannot read the WAL of PostgreSQL 19" in said


def old_server_is_back(db):
    db.lab.sh("node2", START)
    assert db.sql("node2", f"insert into rows values (8); delete from rows where n = 8; {SHOW}") == SHOWN
    assert db.sql("node2", "select count(*) from cart") == "1000"
    assert db.sql("node2", "show hba_file") == f"{ETC}/access/rules"
    db.lab.sh("node2", STOP)


def test_an_adoption_that_fails_leaves_the_old_server_as_it_was(db):
    before = db.lab.sh("node2", FILES)
    failed = db.command(*ADOPT, "-s", "unix_socket_directories=/none", check=False)
    assert "the server has ended" in failed.stderr, "the adoption has come as far as a start"
    assert "its configuration is removed" in failed.stdout and not db.status(), failed
    assert db.lab.sh("node2", FILES) == before
    old_server_is_back(db)


def test_the_old_server_is_a_primary_also_after_a_promotion(db):
    db.lab.sh("node2", f"echo 'wal_log_hints = off' >>{ETC}/more.conf")
    db.command(*ADOPT)
    assert "needs a restart" not in db.command("set", "-s", "app.any=1").stdout
    db.command("remove")
    old_server_is_back(db)
    db.lab.sh("node1", f"rm -r {DATA}")


def set_cart(db, kind):
    db.lab.sh("node2", START)
    db.sql("node2", f"alter table cart set {kind}")
    db.lab.sh("node2", STOP)


def test_a_slow_machine_does_not_end_an_adoption(db):
    """The keeper is silent while it runs initdb for a trial server, for more than half of Start_timeout."""
    # With an unlogged table, or on a former primary, the first start would be part of the promotion.
    set_cart(db, "logged")
    db.lab.sh("node2", "rm -f /var/cluster/replicas/db")
    db.lab.sh("node2", f"cd {HOST_BIN}; mv initdb initdb.real; cat >initdb; chmod 755 initdb",
              input='#!/bin/sh\n! grep -q keeper /proc/$PPID/cmdline || sleep 31\nexec "$0.real" "$@"\n')
    done = db.command(*ADOPT, check=False)
    db.lab.sh("node2", f"cd {HOST_BIN}; mv initdb.real initdb")
    assert done.returncode == 0 and "the start of the server is being prepared" in done.stdout, done
    db.command("remove")
    set_cart(db, "unlogged")
    db.lab.sh("node1", f"rm -r {DATA}")


def test_adopt_fail_over_remove_and_create_again(db):
    cluster, lab = db.cluster, db.lab
    assert "is not empty" in db.command(*ADOPT[:3], *ADOPT[5:], check=False).stderr
    lab.sh("node2", f"echo 'app.late = 1' >>{ETC}/more.conf")
    done = db.command(*ADOPT)
    assert "Only its own pg_hba.conf" in done.stdout
    assert "admits the system user postgres" in done.stderr and "wal_log_hints=on" in done.stderr
    assert db.values("node2")["protected"] == "yes"
    assert db.settle() == "node2"
    assert db.sql("node2", "select count(*) from cart") == "1000"
    for node in cluster.nodes():
        assert db.sql(node, f"{SHOW}, n, current_setting('app.late') from rows") == f"{SHOWN}|7|1"
        assert lab.sh(node, "psql -XAt -U writer postgres -c 'select user'").strip() == "writer"
        refused = lab.exec("client1", "psql", "-w", "-h", node, "-U", "postgres", "-c", "", check=False)
        assert "no pg_hba.conf entry" in refused.stderr

    writer = Writer(lab, "app1", retry_ms=100, pause_ms=10)
    for node in "node2", "node1":
        timeline = writer.commit_after(time.monotonic()).timeline
        lab.crash(node)
        writer.commit_after(time.monotonic(), timeline)
        cluster.mend()
        assert db.settle() != node
    writer.stop()

    db.command("set", "-s", "app.text=it's; so", "-p", "Clients=192.0.2.0/24", "-p", "Durability=ALWAYS",
               "-p", "Max_loss=3")
    said = db.command("remove").stdout
    assert "the last primary was node2" in said and cluster.cmd("node1", "clrg", "list").stdout == ""
    again = ("sh", "-c", f"PATH=/usr/cluster/bin:$PATH; {said.splitlines()[-1]}")
    assert "so that it can get a copy" in cluster.cmd("node1", *again).stderr
    lab.sh("node1", f"mv {DATA} {DATA}.old")
    cluster.cmd("node1", *again, check=True, timeout=120)
    assert db.settle() == "node2" and db.status()["durability"] == "ALWAYS"
    assert db.sql("node1", "show app.text") == "it's; so"
    assert db.sql("node1", "select count(*) from pg_hba_file_rules where address = '192.0.2.0'") == "1"
    assert db.lost(writer) == set()
    assert "3" in cluster.cmd("node1", "clrs", "show", "-p", "Max_loss", "db").stdout.split()

    db.command("set", "-p", "Empty_unlogged=TRUE")
    for line in "clrs disable db-primary", "scrgadm -r -j db-primary":      # as far as a failed removal gets
        cluster.cmd("node1", *line.split(), check=True)
    db.command("remove")
    assert cluster.cmd("node1", "clrg", "list").stdout == ""
