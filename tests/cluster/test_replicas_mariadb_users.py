"""A replicated MariaDB and its users: copies, writes to replicas, locks, full pools, dumps and events."""
import contextlib
import subprocess
import time

import pytest
import test_replicas_mariadb
from database_lab import until
from mariadb_lab import WRITABLE, MariaDatabase, MariaWriter
from test_replicas_mariadb import WAITING, acknowledging, instances, new_primary

pytestmark = pytest.mark.long
db, made = test_replicas_mariadb.db, test_replicas_mariadb.made
PID = "cat /run/cluster/replicas/*/server/pid"
PLAIN = "--no-defaults --user=mysql --datadir=/tmp/plain --innodb-log-file-size=8M"


@contextlib.contextmanager
def holding(db, node, sql):
    """A session that has run the statements, and stays."""
    client = db.lab.popen(node, "mariadb", "-Nn", "--skip-reconnect", stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    try:
        client.stdin.write(f"{sql}; select 'held', connection_id();\n")
        client.stdin.flush()
        yield next(line for line in client.stdout if line.startswith("held")).split()[1]
    finally:
        client.stdin.close()
        client.wait()


def everywhere(db, sql, value):
    def answers():
        return [db.lab.exec(node, "mariadb", "-Ne", sql, check=False).stdout.strip()
                for node in db.cluster.nodes()]
    until(lambda: set(answers()) == {value}, lambda: f"{answers()}\n{db.story()}")


def mark_files(db):
    """A new copy removes this file, which looks like one of mariadb-backup."""
    for node in db.cluster.nodes():
        db.lab.sh(node, f"install -o mysql /dev/null {db.data_dir}/xtrabackup_mark")


def copied(db):
    return [node for node in db.cluster.nodes()
            if db.lab.exec(node, "test", "-e", f"{db.data_dir}/xtrabackup_mark", check=False).returncode]


def wipe(db, nodes):
    instances(db, "offline", nodes)
    for node in nodes:
        db.lab.sh(node, f"rm -rf {db.data_dir}")


def test_a_copy_is_exact_and_leaves_the_files_of_the_node(db):
    node = db.replicas[0]
    for each in db.cluster.nodes():
        db.lab.sh(each, f"install -d -o mysql /var/lib/far {db.data_dir}/ssl; hostname >/var/lib/far/note;"
                        f"hostname >{db.data_dir}/ssl/key.pem; hostname >{db.data_dir}/cert.pem")
    db.sql(db.primary, "use shop; create table f (x float) data directory '/var/lib/far';"
                       "insert into f values (1234567); create table h (x int) with system versioning;"
                       "insert into h values (1); update h set x = 2; create table gone (x int);"
                       "create view broken as select x from gone; drop table gone")
    everywhere(db, "select count(*) from shop.h", "1")
    mark_files(db)
    db.sql(node, WRITABLE + "insert into shop.numbers values (-1)")
    until(lambda: "written to this replica" in str(db.values(node)), db.story)
    until(lambda: copied(db) == [node], db.story)
    db.settle()
    everywhere(db, "select x + 0e0, (select count(*) from shop.h for system_time all),"
                   " (select count(*) from shop.numbers where n < 0) from shop.f", "1234567\t2\t0")
    own = db.lab.sh(node, f"cat /var/lib/far/note {db.data_dir}/ssl/key.pem {db.data_dir}/cert.pem")
    assert own.split() == [node] * 3
    assert "@1=-1" in db.lab.sh(node, db.lab.sh(node, f"tail -qn1 {db.data_dir}.diverged/*/README | tail -1"))
    db.sql(db.primary, "drop view shop.broken")


def test_a_copy_is_made_while_commits_wait_for_it(db):
    wipe(db, db.replicas)
    until(lambda: db.sql(db.primary, WAITING) == "1", db.story)
    server = db.lab.sh(db.primary, PID)
    stuck = time.monotonic()
    instances(db, "online", db.replicas[:1])
    first = db.writer.commit_after(stuck)
    assert db.sql(db.replicas[0], "select count(*) > 0 from shop.numbers") == "1"
    assert not [commit for commit in db.writer.commits if stuck < commit.ended < first.ended - 3]
    assert db.lab.sh(db.primary, PID) == server
    instances(db, "online", db.replicas[1:])


def test_a_copy_without_room_for_two_shows_its_progress(db):
    node = db.replicas[0]
    wipe(db, [node])
    db.sql(db.primary, "use shop; create table big as select seq, repeat('x', 1000) from seq_1_to_60000")
    size = int(db.lab.sh(db.primary, f"du -sm --exclude='binlog.*' {db.data_dir} | cut -f1"))
    db.lab.sh(node, f"mkdir {db.data_dir}; mount -t tmpfs -o size={size * 3 // 2}m,mode=700,uid=mysql none "
                    f"{db.data_dir}")
    try:
        instances(db, "online", [node])
        db.settle()
        client = db.lab.popen(db.primary, "cluster", "database", "recopy", "-n", node, "db",
                              stdout=subprocess.DEVNULL)
        until(lambda: "copied_percent" in db.values(node), db.story)
        assert client.wait() == 0
        db.settle()
        assert "no room for both" in db.lab.sh(node, "cat /var/cluster/logs/db.log")
        everywhere(db, "select count(*) from shop.big", "60000")
    finally:
        db.sql(db.primary, "drop table shop.big")
        instances(db, "offline", [node])
        db.lab.sh(node, f"umount {db.data_dir}; rmdir {db.data_dir}")
        instances(db, "online", [node])


def test_only_a_node_with_the_key_can_send_a_copy(made):
    said = made.lab.sh("node1", """cd /tmp; echo right >right; echo wrong >wrong
        transfer=/usr/cluster/lib/rgm/types/replicas/mariadb_transfer
        $transfer "" 3399 right /bin/cat &
        timeout 1 $transfer --tls 127.0.0.1 3399 wrong /bin/echo stranger
        $transfer --tls 127.0.0.1 3399 right /bin/echo primary; wait""")
    assert said.strip() == "primary"


def test_a_copy_needs_the_package_on_the_primary(db):
    hide = "mount --bind /dev/null /usr/bin/mbstream"
    db.lab.sh(db.primary, hide)
    try:
        until(lambda: "install mariadb-backup" in db.story(), db.story)
        wipe(db, db.replicas[:1])
        instances(db, "online", db.replicas[:1])
        until(lambda: f"which {db.primary} cannot send" in db.story(), db.story)
    finally:
        db.lab.sh(db.primary, "umount /usr/bin/mbstream")


def test_analyze_on_the_replicas_costs_no_copy_and_no_row(db):
    mark_files(db)
    for node in db.replicas:
        db.sql(node, f"{WRITABLE} analyze table shop.numbers; optimize table shop.numbers")
    everywhere(db, "select @@gtid_binlog_pos like '%2000000001-%'", "0")
    db.writer.commit_after(time.monotonic())
    assert copied(db) == []
    for node in db.replicas:
        db.sql(node, f"{WRITABLE} analyze table shop.numbers")
    db.lab.crash(db.primary)
    assert new_primary(db) in db.replicas


@contextlib.contextmanager
def cannot_connect(db, node):
    db.lab.sh(node, "nft 'table inet cut { chain out { type filter hook output priority 0; "
                    "tcp dport 3306 tcp flags syn reject; }; }'")
    try:
        yield
    finally:
        db.lab.sh(node, "nft delete table inet cut")


@pytest.mark.parametrize("before", ["", "set gtid_domain_id = 0;"],
                         ids=["own domain", "domain of the primary"])
def test_own_writes_do_not_raise_a_position(db, before):
    db.writer.stop()
    everywhere(db, "select @@gtid_binlog_pos", db.sql(db.primary, "select @@gtid_binlog_pos"))
    behind, ahead = db.replicas
    with cannot_connect(db, behind):        # else its keeper would start the receiver again
        db.sql(behind, "stop slave io_thread")
        db.sql(db.primary, "insert into shop.numbers values (7)")
        db.sql(behind, WRITABLE + before +
               "".join(f"insert into shop.numbers values (-{n});" for n in range(1, 5)))
        db.lab.crash(db.primary)
    until(lambda: db.status().get("primary") in db.replicas, db.story)
    db.cluster.mend(60)
    db.settle()
    everywhere(db, "select group_concat(n) from shop.numbers where n < 10", "7")
    db.sql(db.settle(), "delete from shop.numbers where n = 7")
    assert db.lost(db.writer) == set()
    db.writer = MariaWriter(db.lab, db.address)


def test_replicas_that_were_both_written_to_fail_over_and_become_equal(db):
    for number, node in enumerate(db.replicas, 1):
        db.sql(node, f"{WRITABLE} insert into shop.numbers values (-{number})")
    db.lab.crash(db.primary)
    winner = new_primary(db)
    db.cluster.mend(60)
    everywhere(db, "select n from shop.numbers where n < 0", f"-{db.replicas.index(winner) + 1}")
    db.sql(db.settle(), "delete from shop.numbers where n < 0")


@pytest.mark.parametrize("written", [0, 1])
def test_a_replica_that_was_written_to_loses_a_tie(db, written):
    db.writer.stop()
    everywhere(db, "select @@gtid_binlog_pos", db.sql(db.primary, "select @@gtid_binlog_pos"))
    db.sql(db.replicas[written], WRITABLE + "delete from shop.numbers")
    db.lab.crash(db.primary)
    until(lambda: db.status().get("primary") in db.replicas, db.story)
    assert db.status()["primary"] == db.replicas[1 - written]
    db.cluster.mend(60)
    assert db.lost(db.writer) == set()
    db.writer = MariaWriter(db.lab, db.address)


def test_stopped_replication_keeps_what_it_has_acknowledged(db):
    mark_files(db)
    for node in db.replicas:
        db.sql(node, "stop slave sql_thread")
    db.writer.commit_after(time.monotonic())
    db.sql(db.replicas[0], "stop slave")
    db.lab.crash(db.primary)
    new_primary(db)
    db.cluster.mend(60)
    assert not set(copied(db)) & set(db.replicas)


@pytest.mark.parametrize("locks", [
    ("flush tables with read lock", "lock tables shop.numbers read"),
    ("backup stage start; backup stage block_commit",
     "begin; select count(*) from shop.numbers lock in share mode"),
], ids=["tables", "backup and rows"])
def test_locks_on_the_replicas_do_not_stop_a_failover(db, locks):
    servers = [db.lab.sh(node, PID) for node in db.replicas]
    with holding(db, db.replicas[0], locks[0]) as session, holding(db, db.replicas[1], locks[1]):
        db.writer.commit_after(time.monotonic() + 3)
        assert db.sql(db.replicas[0], f"select id from information_schema.processlist where id = {session}")
        db.lab.crash(db.primary)
        db.writer.commit_after(time.monotonic(), db.timeline, timeout=20)
        db.settle(db.replicas)
    assert [db.lab.sh(node, PID) for node in db.replicas] == servers


def test_a_lock_on_the_primary_kills_no_server(db):
    server = db.lab.sh(db.primary, PID)
    with holding(db, db.primary, "flush tables with read lock"):
        instances(db, "offline", db.replicas[:1])
        until(lambda: "a lock blocks a change of the" in db.story(), db.story)
        instances(db, "online", db.replicas[:1])
    assert db.settle() == db.primary and db.lab.sh(db.primary, PID) == server
    for lock in "flush tables with read lock", "lock tables shop.numbers write":
        old = db.settle()
        with holding(db, old, lock):
            db.command("switch")
        assert db.settle() != old
        ends = db.lab.sh(old, "grep -oE 'Shutdown complete|ready for connections' /var/cluster/logs/db.log")
        assert ends.splitlines()[-2] == "Shutdown complete"


@pytest.mark.parametrize("wiped", [False, True])
def test_replicas_return_to_a_primary_whose_connections_are_taken(db, wiped):
    db.sql(db.primary, "set global max_connections = 12")
    if wiped:
        wipe(db, db.replicas)
    instances(db, "offline", db.replicas)
    more = [MariaWriter(db.lab, db.address) for _ in range(3)]
    try:
        until(lambda: "1040" in db.lab.exec("client1", "mariadb", "-h", db.address, "-uwriter", "-psecret",
                                            "-e", "do 0", check=False).stderr, db.story)
        instances(db, "online", db.replicas)
        db.writer.commit_after(time.monotonic())
        assert db.settle() == db.primary
    finally:
        for writer in more:
            writer.stop()
    assert db.lost(*more) == set()
    until(lambda: db.sql(db.primary, "select @@max_connections") == "12", db.story)
    db.sql(db.primary, "set global max_connections = 151")


@pytest.mark.parametrize("source", ["this server", "another server"])
def test_a_dump_of_all_databases_is_loaded(db, source):
    mark_files(db)
    if source == "this server":
        db.lab.sh(db.primary, "mariadb-dump --all-databases --ignore-database=shop "
                              "--single-transaction >/tmp/dump")
        db.command("switch")
        db.settle()
        db.command("switch", "-n", db.primary)
        db.settle()
    else:
        db.lab.sh(db.primary, f"""set -e; mariadb-install-db {PLAIN} --skip-test-db >/dev/null
            mariadbd {PLAIN} --skip-networking --socket=/tmp/plain.sock 2>/dev/null &
            until mariadb -S /tmp/plain.sock -e 'do 0' 2>/dev/null; do sleep 0.1; done
            mariadb -S /tmp/plain.sock -e "drop user mysql@localhost;
                create user writer identified by 'secret'; grant all on shop.* to writer;
                grant select on mysql.* to writer"
            mariadb-dump -S /tmp/plain.sock --all-databases >/tmp/dump; kill $!; wait; rm -r /tmp/plain""")
    terms = db.sql(db.primary, "select * from mysql.parhelion_terms")
    db.lab.sh(db.primary, "mariadb </tmp/dump && mariadb -e 'flush privileges'")
    accounts = "select count(*) from mysql.user where user like 'parhelion%'"
    until(lambda: db.sql(db.primary, accounts) == "3" and
          db.sql(db.primary, "select * from mysql.parhelion_terms") == terms, db.story)
    everywhere(db, "select count(*) from mysql.user where user = 'mysql'", "1")
    db.command("restart")
    db.settle()
    assert copied(db) == []


def test_variables_accounts_and_replication_are_restored(db):
    check = "select @@sync_binlog, @@innodb_flush_log_at_trx_commit, @@binlog_format"
    for node in db.cluster.nodes():
        db.sql(node, "set global sync_binlog = 0, global innodb_flush_log_at_trx_commit = 2")
    db.sql(db.replicas[0], "set global read_only = off; stop slave")
    db.sql(db.primary, "set sql_log_bin = 0; drop user parhelion; drop table mysql.parhelion_replicas;"
                       "set global binlog_format = mixed")
    everywhere(db, check, "1\t1\tROW")
    until(lambda: db.sql(db.replicas[0], "select @@read_only") == "1" and acknowledging(db, db.replicas[0]),
          db.story)


def test_events_run_on_the_primary_wherever_it_is(db):
    db.sql(db.primary, "use shop; create table ticks (what char(3), node char(20));" + "".join(
        f"create definer = writer event `{name}` on schedule every 1 second {how} do "
        f"insert into ticks values ('{name}', @@hostname);"
        for name, how in (("on", ""), ("off", "disable"))))
    until(lambda: db.sql(db.primary, "select * from shop.ticks"), db.story)
    db.command("switch", "-n", db.replicas[0])
    everywhere(db, "select distinct * from shop.ticks order by node = '" + db.replicas[0] + "'",
               f"on\t{db.primary}\non\t{db.replicas[0]}")
    everywhere(db, "select concat(name), status, definer from mysql.event order by 1",
               "off\tDISABLED\twriter@%\non\tENABLED\twriter@%")
    db.sql(db.settle(), "drop event shop.`on`; drop event shop.off")


def test_memory_tables_are_named_and_do_not_stop_replication(db):
    db.sql(db.primary, "use shop; create table m (n int primary key) engine = memory;"
                       "insert into m values (1); create table my (n int) engine = myisam")
    until(lambda: "MEMORY table shop.m" in db.values(db.primary).get("left_behind", "") and
          "MyISAM table shop.my" in db.values(db.primary).get("at_risk", ""), db.story)
    for line in "cluster database switch db", "cluster database restart db", f"clnode standby {db.primary}":
        done = db.cluster.cmd(db.primary, *line.split())
        assert done.returncode and "-p Empty_unlogged=TRUE db" in done.stdout + done.stderr, (line, done)
    db.command("set", "-p", "Empty_unlogged=TRUE")
    until(lambda: db.command("switch", "--dry-run", check=False).returncode == 0, db.story)
    db.command("set", "-p", "Empty_unlogged=FALSE")
    mark_files(db)
    instances(db, "offline", db.replicas)
    instances(db, "online", db.replicas)
    db.settle()
    db.sql(db.replicas[0], "select * from shop.m")
    db.sql(db.primary, "insert into shop.m values (3); update shop.m set n = 2 where n = 1;"
                       "insert into shop.my values (1)")
    everywhere(db, "select n from shop.my", "1")
    db.sql(db.settle(), "drop table shop.m, shop.my")
    assert copied(db) == []


def test_an_adoption_needs_the_settings_that_the_data_depend_on(made):
    node = made.settle()
    made.lab.sh(node, "install -d -o mysql /var/lib/old/mysql; touch /var/lib/old/mysql/global_priv.frm;"
                      "printf '[mariadbd]\\ndatadir=/var/lib/old\\nlower-case-table-names=1\\n'"
                      " >/etc/mysql/mariadb.conf.d/99-old.cnf")
    words = ("cluster", "database", "create", "--dry-run", "-t", "mariadb", "--adopt", node, "--data-dir",
             "/var/lib/old", "--port", "3307", "--address", "app3", "-p", "Open_accounts=TRUE")
    try:
        refused = made.cluster.cmd(node, *words, "old")
        named = made.cluster.cmd(node, *words, "-s", "lower_case_table_names=1", "old")
    finally:
        made.lab.sh(node, "rm -r /var/lib/old /etc/mysql/mariadb.conf.d/99-old.cnf")
    assert refused.returncode != 0 and "settings there: lower_case_table_names;" in refused.stderr
    assert named.returncode == 0


def hold_next_server(db, node, during):
    """Freezes the server as it starts, for as long as the shell command `during` takes.  SIGSTOP would
    make it count as hung."""
    script = f"""set -e
        until pid=$(pgrep -f '^[^ ]*/mariadbd .*/{db.name}-primary/init.sql'); do sleep 0.02; done
        held=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/$pid/cgroup)/held
        mkdir $held; echo 1 >$held/cgroup.freeze; echo $pid >$held/cgroup.procs
        {during}
        echo $pid >$held/../cgroup.procs; rmdir $held"""
    return db.lab.popen(node, "timeout", "120", "sh", "-c", script, stdin=subprocess.PIPE)


def test_create_waits_for_a_server_that_starts_slowly(made):
    slow = MariaDatabase(made.cluster, "slow", "app3")
    with hold_next_server(slow, "node1", "sleep 15") as holder:
        said = slow.create("--port", "3307")
    assert holder.returncode == 0 and "node1: The server is starting" in said
    assert slow.settle() == "node1"
    slow.command("remove")


def test_a_replica_that_starts_slowly_shows_no_past_fault(db):
    """The commands that wait for replicas give up at a fault that lasts."""
    def await_status(text):
        until(lambda: text in db.cluster.cmd(node, "clrs", "status", "-n", node, "db").stdout, db.story, 20)

    node = db.replicas[0]
    instances(db, "offline", [node])
    with hold_next_server(db, node, "cat") as holder:
        with cannot_connect(db, node):
            instances(db, "online", [node])
            await_status("No replica")
        await_status("The server is starting")
    assert holder.returncode == 0


@pytest.mark.parametrize("sql", ["insert into shop.numbers values (-5)", "create table shop.own (n int)",
                                 "create user own", "drop database shop"])
def test_a_write_of_root_on_a_replica_fails(db, sql):
    done = db.lab.exec(db.replicas[0], "mariadb", "-e", sql, check=False)
    assert done.returncode and "READ ONLY" in done.stderr


def test_a_replica_without_the_library_of_a_plugin_is_not_ready(db):
    node, library = db.replicas[0], db.sql(db.primary, "select @@plugin_dir") + "auth_ed25519.so"
    db.sql(node, f"{WRITABLE} set sql_log_bin = 0; insert into mysql.plugin values ('e', 'auth_ed25519.so')")
    db.lab.sh(node, f"[ ! -e {library} ] || mv {library} {library}.away")
    until(lambda: "(auth_ed25519.so)" in db.values(node).get("obstacle", ""), db.story)
    db.sql(node, WRITABLE + "set sql_log_bin = 0; delete from mysql.plugin")
    until(lambda: db.values(node).get("ready") == "yes", db.story)
