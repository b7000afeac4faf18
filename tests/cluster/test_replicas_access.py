"""The access rules of a replicated PostgreSQL, and what Validate checks.  Clients admits the writer, unless
a rule rejects it."""
import pytest
from database_lab import Database, until

pytestmark = pytest.mark.long
REJECT = "host all writer all reject"


@pytest.fixture(scope="module")
def made(make_cluster):
    db = Database(make_cluster(nodes=3))
    db.first_dry_run = db.command("create", "--address", "app1", "--port", "5433", "--dry-run",
                                  "-s", "work_mem=64mb", check=False)
    db.create()
    db.file = f"{db.data_dir}/pg_hba.conf"
    return db


@pytest.fixture
def db(made):
    made.primary = made.settle()
    made.replica = next(node for node in made.cluster.nodes() if node != made.primary)
    yield made
    for node in made.cluster.nodes():
        write(made, node, "local all all peer")
    made.command("set", "-p", "Access_rules=", "-p", "Clients=samenet", "-p", "Replica_timeout=2")
    until(lambda: all(admits(made, node) for node in made.cluster.nodes()), made.story)


def write(db, node, text, path=None):
    db.lab.exec(node, "install", "-o", "postgres", "-m", "600", "/dev/stdin", path or db.file, input=text)


def admits(db, node):
    done = db.lab.exec("client1", "env", "PGPASSWORD=secret", "psql", "-h", node, "-U", "writer", "postgres",
                       "-c", "", check=False)
    assert done.returncode == 0 or "pg_hba.conf" in done.stderr, done.stderr
    return done.returncode == 0


def message(db, node):
    return next(instance["message"] for instance in db.status()["instances"] if instance["node"] == node)


def await_problem(db, node, text):
    until(lambda: text in message(db, node), db.story)


def restart(db, node, meanwhile="true"):
    db.cluster.cmd("node1", "clrs", "disable", "-n", node, "db", "db-primary", check=True)
    db.lab.sh(node, meanwhile)
    db.cluster.cmd("node1", "clrs", "enable", "-n", node, "db", "db-primary", check=True)
    db.settle()


def set_access(db, text, *options):
    write(db, "node1", text, "/tmp/rules")
    return db.command("set", "--access", "/tmp/rules", *options, check=False)


@pytest.mark.parametrize("harm, says", [
    ("chmod 0 {}", "Permission denied"),
    ("rm {}", "No such file"),
    ("echo 'host all all all trusty' >{}", 'line 1: invalid authentication method "trusty"'),
])
def test_the_last_good_rules_stay(db, harm, says):
    node = db.replica
    write(db, node, f"{REJECT}\nlocal all all trust")
    until(lambda: not admits(db, node), db.story)
    db.lab.sh(node, harm.format(db.file))
    for _ in range(2):
        await_problem(db, node, says)
        assert "the last good rules stay" in message(db, node) and not admits(db, node)
        until(lambda: db.lab.exec(node, "psql", "-U", "writer", "postgres", "-c", "", check=False)
              .returncode == 0, db.story)
        restart(db, node)


def test_without_good_rules_only_the_cluster_gets_in(db):
    restart(db, db.replica, f"rm {db.file} /var/cluster/replicas/db:access")
    await_problem(db, db.replica, "no client can log in")
    assert not admits(db, db.replica)


def test_the_digest_follows_the_rules_and_their_files_but_not_comments(db):
    def digests():
        return len({db.values(node).get("access") for node in db.cluster.nodes()})
    write(db, db.replica, "nobody", f"{db.data_dir}/banned")
    for node in db.cluster.nodes():
        write(db, node, "# new\nhost  all\t@banned all reject # why\n" if node == db.replica
              else "host all nobody all reject")
    count = "select count(*) from pg_hba_file_rules where user_name = '{nobody}'"
    until(lambda: {db.sql(node, count) for node in db.cluster.nodes()} == {"1"} and digests() == 1, db.story)
    write(db, db.replica, "nobody\nwriter", f"{db.data_dir}/banned")
    until(lambda: digests() == 2, db.story)
    assert not admits(db, db.replica) and admits(db, db.primary)


def test_one_setting_for_all_nodes(db):
    for node in db.cluster.nodes():
        write(db, node, 'ldapbindpasswd="top secret"', "/srv/secret")
    done = set_access(db, f'\ufeff# Ours\r\n{REJECT}  # no\r\nhost "a;b", c \\\r\n all all ldap '
                          "ldapserver=127.0.0.1 ldapbasedn=dc=x ldapbinddn=cn=x @/srv/secret\r\n")
    assert done.returncode == 0 and "Clients=samenet admits" in done.stderr, done.stderr
    for node in db.cluster.nodes():
        assert not admits(db, node)
        assert db.sql(node, "select database from pg_hba_file_rules"
                            " where 'ldapbindpasswd=top secret' = any (options)") == "{a;b,c}"
    exported = db.cluster.cmd("node1", "cluster", "export", "--text").stdout
    assert REJECT in exported and "top secret" not in exported


def test_lines_continue_in_a_file_that_the_setting_names(db):
    for node in db.cluster.nodes():
        write(db, node, "wri\\\nter\n", "/srv/banned")
    assert set_access(db, "host all @/srv/banned all reject").returncode == 0
    assert not admits(db, db.primary)


@pytest.mark.parametrize("options", [[], ["--dry-run"]])
@pytest.mark.parametrize("text, says", [
    (f"{REJECT}\nhost all all 10.0.0.0/33 md5", '"host all all 10.0.0.0/33 md5": invalid CIDR mask'),
    ("host all @/no/such all md5", "cannot open /no/such"),
    ("\nhost all all all ldap ldapbindpasswd=hunter2", "line 2 has a password"),
    ("# nothing", "there is no rule"),
])
def test_wrong_rules_change_nothing(made, text, says, options):
    done = set_access(made, text, *options)
    assert done.returncode != 0 and says in done.stderr and "hunter2" not in done.stdout + done.stderr
    assert "host" not in made.cluster.cmd("node1", "clrs", "show", "-p", "Access_rules", "db").stdout


def test_the_cluster_has_connections_for_logical_replication(db):
    assert set_access(db, "local all all reject\nhost all all all reject").returncode == 0
    db.lab.sh(db.primary, "runuser -u postgres -- psql 'replication=database' -c 'select 1'")
    asked = db.lab.exec(db.replica, "psql", "-w", f"host={db.primary} user=parhelion dbname=postgres "
                        "replication=database", "-c", "", check=False)
    assert "no password supplied" in asked.stderr


def test_a_dry_run_checks_settings(made):
    assert 'invalid value for parameter "work_mem"' in made.first_dry_run.stderr
    create = "cluster database create --address app3 --port 5433 --dry-run new -s".split()
    for run in (lambda s: made.command("set", "--dry-run", "-s", s, check=False),
                lambda s: made.cluster.cmd("node1", *create, s)):
        assert 'invalid value for parameter "work_mem"' in run("work_mem=64mb").stderr
        done = run("synchronous_commit=ON")
        assert done.returncode == 0, done.stdout + done.stderr
    assert "synchronous" not in made.cluster.cmd("node1", "clrs", "show", "-p", "Settings", "db").stdout


def test_a_former_primary_returns_with_its_own_certificate(db):
    old, path = db.primary, f"{db.data_dir}/server.crt"
    for node in db.cluster.nodes():
        write(db, node, node, path)
        db.lab.sh(node, "install -d -o postgres /srv/space")
    db.sql(old, "create tablespace far location '/srv/space'")
    db.sql(old, "create table far tablespace far as select 1 as n")
    db.command("set", "-p", "Replica_timeout=60")  # the replicas stay in the record while they get no log
    others = [node for node in db.cluster.nodes() if node != old]
    for node in others:
        db.lab.sh(node, "kill -STOP $(pgrep -f 'postgres:.* walreceive[r]')")
    db.sql(old, "set synchronous_commit = local; create table lost as select generate_series(1, 300000)")
    db.lab.crash(old)
    for node in others:
        db.lab.sh(node, "kill -CONT $(pgrep -f 'postgres:.* walreceive[r]') || true")
    until(lambda: db.status().get("primary") not in (None, "", old), db.story)
    db.cluster.mend()
    db.settle()
    assert "pg_rewind: Done" in db.lab.sh(old, "cat /var/cluster/logs/db.log")
    assert db.lab.sh(old, f"cat {path}").strip() == old
    restart(db, old, f"find {db.data_dir} -mindepth 1 -delete")
    assert db.sql(old, "table far") == "1"
    await_problem(db, old, ".unused-")
