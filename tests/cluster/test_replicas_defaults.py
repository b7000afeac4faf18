"""What a database refuses, and what its status says, without any option."""
import pytest
from conftest import do
from database_lab import HOST_BIN, Database, client_sql, until

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def made(make_cluster):
    db = Database(make_cluster(nodes=3))
    db.said = db.create()
    return db


@pytest.fixture
def db(made):
    made.cluster.mend(60)
    made.primary = made.settle()
    made.replicas = [node for node in made.cluster.nodes() if node != made.primary]
    until(lambda: made.forecast()["code"] == "safe", made.story)
    return made


def admits(db, user="writer", host="app1", node="client1"):
    return db.lab.exec(node, "env", "PGPASSWORD=secret", "psql", "-h", host, "-U", user, "postgres",
                       "-c", "select", check=False).returncode == 0


def test_the_lack_of_backups_is_named(db):
    assert "It has no backups" in db.said and "It has no backups" in db.story()


@pytest.mark.parametrize("fault", ["--crash", "--leave"])
def test_a_simulation_foresees_the_failover(db, fault):
    until(lambda: db.status()["election"]["record"].get("floor"), db.story)
    assert "stays offline" not in do(db.cluster, f"cluster simulate {fault} {db.primary}")
    assert "may be stopped now" in do(db.cluster, f"clnode check-stop {db.primary}")


@pytest.mark.parametrize("line", ["clrg delete -F db-rg", "clrs delete -F db-primary",
                                  "clrs delete db-primary", "scrgadm -r -j db-primary"])
def test_the_role_alone_cannot_be_deleted(db, line):
    done = db.cluster.cmd("node1", *line.split())
    assert done.returncode and "cluster database remove db" in done.stderr
    assert db.settle() == db.primary


def test_the_rule_for_the_subnet_can_be_removed(db):
    file = f"{db.data_dir}/pg_hba.conf"
    assert admits(db)
    db.lab.sh(db.primary, f"sed -i '/^host all all samenet/s/^/#/' {file}")
    until(lambda: not admits(db) and db.values(db.primary).get("stays") == "rules", db.story)
    assert "--access FILE db" in db.command("switch", check=False).stderr
    db.command("set", "-p", "Clients=unedited")
    until(lambda: admits(db), db.story)
    db.lab.sh(db.primary, f"echo host all other all md5 >>{file}")
    until(lambda: not admits(db), db.story)
    db.lab.sh(db.primary, f"sed -i '$d; /^#host all all samenet/s/#//' {file}")
    db.command("set", "-p", "Clients=")
    until(lambda: admits(db), db.story)


@pytest.mark.parametrize("make, drop, consent", [
    ("create unlogged table cart as select 1 as n", "drop table cart", "Empty_unlogged"),
    ("select pg_create_physical_replication_slot('old', true)", "select pg_drop_replication_slot('old')",
     "Drop_slots")], ids=["unlogged", "slot"])
def test_no_planned_move_loses_what_the_log_lacks(db, make, drop, consent):
    old, other = db.primary, db.replicas[0]
    if consent == "Drop_slots":         # a new copy of a replica lacks the log of the slot
        db.sql(old, make)
        db.sql(old, "insert into rows values (1); select pg_switch_wal(); checkpoint")
        db.command("recopy", "-n", db.replicas[1])
        db.settle()
    else:
        db.sql(old, make)
    until(lambda: db.values(old).get("stays"), db.story)
    for line in (f"cluster database switch -n {other} db", f"clrg switch -n {other} db-rg",
                 f"clrg switch --force -n {other} db-rg", f"clnode standby {old}", f"clnode evacuate {old}",
                 f"clnode check-stop {old}", f"clrg offline -n {old} db-instances-rg",
                 f"clrg restart -n {old} db-instances-rg", "clrs disable db-primary",
                 f"clrs disable -n {old} db db-primary",
                 f"cluster database remove-node --dry-run -n {old} db", "cluster roll true"):
        done = db.cluster.cmd(other, *line.split(), timeout=120)
        assert done.returncode and f"-p {consent}=TRUE db" in done.stdout + done.stderr, (line, done)
    assert db.settle() == old and db.values(old).get("stays")
    db.command("set", "-p", f"{consent}=TRUE")
    db.command("switch", "-n", other)
    assert db.settle() == other
    db.sql(other if consent == "Empty_unlogged" else old, drop)
    for node in db.cluster.nodes():
        db.sql(node, "select pg_drop_replication_slot(slot_name) from pg_replication_slots")
    db.command("set", "-p", f"{consent}=FALSE")


def test_the_primary_keeps_its_unlogged_rows_while_it_is_offline(db):
    db.command("switch", "-n", "node3")
    db.sql(db.settle(), "create unlogged table kept as select 1 as n")
    do(db.cluster, "clrg offline db-rg")
    until(lambda: db.values("node3").get("stays") and db.values("node3")["role"] == "waiting", db.story)
    assert "Empty_unlogged=TRUE" in do(db.cluster, "clrg online -n node1 db-rg", 9)
    do(db.cluster, "clrg online db-rg")
    assert db.sql(db.settle(), "select n from kept; drop table kept") == "1"


def test_alter_system_fails_and_old_values_hold(db):
    done = db.lab.exec(db.primary, "runuser", "-u", "postgres", "--", "psql", "-c",
                       "alter system set work_mem = '9MB'", check=False)
    assert done.returncode and "ERROR" in done.stderr
    db.alter_system(db.primary, "work_mem", "9MB")
    until(lambda: "other values of ALTER SYSTEM" in db.story(), db.story)
    assert "cluster database set -s" in db.command("switch", check=False).stderr
    db.command("restart")
    assert db.settle() == db.primary and db.sql(db.primary, "show work_mem") == "9MB"
    db.command("set", "-s", "work_mem=10MB")
    until(lambda: "ALTER SYSTEM" not in db.story(), db.story)
    assert {db.sql(node, "show work_mem") for node in db.cluster.nodes()} == {"10MB"}


def test_a_replica_that_receives_nothing_has_a_lag(db):
    node = db.replicas[0]
    db.lab.sh(node, "pkill -STOP -f '^postgres.*walreceiver'")
    db.sql(db.primary, "create table large as select generate_series(1, 200000)")
    until(lambda: "receives nothing" in db.values(node).get("obstacle", ""), db.story, 9)
    assert int(db.values(node)["lag_bytes"]) > 5 << 20
    assert "receives nothing" in do(db.cluster, f"clrg switch -n {node} db-rg", 9)
    until(lambda: db.values(node).get("ready") == "yes" and db.values(node).get("lag_bytes") == "0", db.story)
    assert db.settle() == db.primary


def test_a_replica_without_a_library_does_not_take_over(db):
    lacking, sound = db.replicas
    library = f"{HOST_BIN}/../lib/hstore.so"
    db.lab.sh(lacking, f"mv {library} {library}.away")
    db.sql(db.primary, "create extension hstore")
    until(lambda: "(hstore)" in db.values(lacking).get("obstacle", ""), db.story)
    assert "hstore" in db.command("switch", "-n", lacking, check=False).stderr
    db.lab.crash(db.primary)
    until(lambda: db.status().get("primary") in db.replicas, db.story)
    assert db.status()["primary"] == sound
    db.lab.sh(lacking, f"mv {library}.away {library}")
    until(lambda: db.values(lacking).get("ready") == "yes", db.story)


def test_no_commit_has_only_one_copy_of_three(db):
    do(db.cluster, f"clrg offline -n {','.join(db.replicas)} db-instances-rg")
    insert = db.lab.exec("client1", "env", "PGPASSWORD=secret", "timeout", "6", "psql", "-h", "app1",
                         "-U", "writer", "postgres", "-c", "insert into rows values (7)", check=False)
    do(db.cluster, f"clrg online -n {','.join(db.replicas)} db-instances-rg")
    assert insert.returncode == 124
    assert client_sql(db.lab, "app1", "insert into rows values (8) returning n") == "8"


def test_a_wraparound_is_announced(db):
    """A damaged page makes each vacuum of a table fail."""
    old, data, next_id = Database(db.cluster, "old", None), "/var/lib/postgresql/old", 2144482000
    db.lab.exec("node1", "runuser", "-u", "postgres", "--", "env", "-C", "/", f"PATH={HOST_BIN}:/usr/bin",
                "sh", "-e", input=f"""initdb -N -A peer {data}; cd {data}
        echo "shared_buffers = 16MB\nlisten_addresses = '*'\nport = 5440" >>postgresql.conf
        file=$(echo "create table t as select 1 n; select pg_relation_filepath('t')" |
            postgres --single -D . postgres | grep -o 'base/[0-9/]*')
        head -c 8192 /dev/urandom >$file
        pg_resetwal -x {next_id} -u 700 .; head -c 262144 /dev/zero >pg_xact/{next_id >> 20:04X}
        pg_ctl -D . -l log start </dev/null; pg_ctl -D . stop""")
    old.command("create", "--adopt", "node1", "--data-dir", data, "--port", "5440", "-n", "node1,node2")
    try:
        until(lambda: "within 100 million transactions it will refuse all writes" in old.story(), old.story)
        assert old.status()["instances"][0]["status"] == "DEGRADED"
        db.lab.exec("node1", "runuser", "-u", "postgres", "--", "psql", "-p5440",
                    "-c", "set synchronous_commit = off",
                    "-c", "do $$ begin for i in 1..4000 loop perform txid_current(); commit; end loop;"
                    " end $$", check=False)
        until(lambda: "it refuses all writes" in old.story(), old.story)
        assert old.status()["instances"][0]["status"] == "FAULTED"
    finally:
        old.command("remove")
