"""Real drivers, direct and through the pooler: the table in docs/databases-clients.md."""
import contextlib
import itertools
import os
import pathlib
import platform
import subprocess

import pytest
from conftest import BUILD
from database_lab import Database, client_sql
from pooler_lab import PORT, await_login, await_serving, pgbouncer_version

pytestmark = [pytest.mark.long, pytest.mark.timeout(300)]
DRIVERS = {
    **{name: ["/usr/bin/python3", "/tmp/client.py", name] for name in ("psycopg2", "psycopg", "asyncpg")},
    "jdbc": ["java", "-XX:TieredStopAtLevel=1", "-cp", "/usr/share/java/postgresql.jar", "/tmp/Client.java"],
    "pdo": ["php", "/tmp/client.php"],
    "node": ["env", "NODE_PATH=/tmp/node_modules", "node", "/tmp/client.cjs"]}
KINDS = ("auto", "transaction")
# With a PgBouncer that keeps no prepared statements.  Outside a transaction, JDBC prepares them again.
FAILS = {"psycopg": KINDS, "asyncpg": KINDS, "jdbc": ("transaction",), "pdo": ("auto",)}
numbers = itertools.count(1)


def node_modules():
    """Debian's node-pg cannot be installed beside another build of node."""
    tree = "" if os.path.exists("/usr/share/nodejs/pg") else subprocess.check_output(
        [BUILD.parent / "packaging/unpack-debian", platform.freedesktop_os_release()["VERSION_CODENAME"],
         "node-pg", "node-split2", "node-xtend"], text=True).strip()
    return f"{tree}/usr/share/nodejs"


@pytest.fixture(scope="module")
def db(make_cluster):
    db = Database(make_cluster(nodes=2), version=int(os.environ.get("POSTGRESQL", 0)))
    db.create("--pooler", "app2")
    await_login(db)
    for file in (pathlib.Path(__file__).parent / "drivers").glob("[cC]lient.*"):
        db.lab.sh("client1", f"cat >/tmp/{file.name}", input=file.read_text())
    db.lab.sh("client1", f"ln -s {node_modules()} /tmp/node_modules")
    return db


@contextlib.contextmanager
def client(db, driver, *arguments):
    def ask(kind, number, sql):
        print(kind, number, sql, sep="|", file=process.stdin, flush=True)
        return process.stdout.readline().strip()
    process = db.lab.popen("client1", *DRIVERS[driver], *map(str, arguments), text=True,
                           stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    try:
        yield ask
    finally:
        process.terminate()
        process.communicate()


def work(writer, reader, written):
    """Returns the kind of each failed request.  Both clients give their statements the same names."""
    failed = []
    for kind in KINDS:
        for n in itertools.islice(numbers, 12):     # drivers prepare a statement at its fifth or sixth use
            for ask, sql, right in ((writer, "insert into rows values (?::int8) returning n", n),
                                    (reader, "select -(?::int8)", -n)):
                answer = ask(kind, n, sql)
                assert answer == str(right) or answer.startswith("error: "), f"{sql} with {n}"
                if answer != str(right):
                    print(answer)
                    failed.append(kind)
                elif ask is writer:
                    written.add(n)
    return failed


@pytest.mark.parametrize("driver", DRIVERS)
def test_each_answer_is_right_or_an_error(db, driver):
    ways = {"direct": ("app1", 5432), "pooled": ("app2", PORT), "unprepared": ("app2", PORT, "unprepared")}
    written = set()
    client_sql(db.lab, "app1", "truncate rows")
    with contextlib.ExitStack() as stack:
        pairs = {way: [stack.enter_context(client(db, driver, *arguments)) for _ in range(2)]
                 for way, arguments in ways.items()}
        before = {way: work(*pair, written) for way, pair in pairs.items()}
        db.settle()
        db.command("switch")
        await_serving(db)
        after = {way: work(*pair, written) for way, pair in pairs.items()}
    assert set(map(int, client_sql(db.lab, "app1", "table rows").split())) == written
    assert (len(before["direct"]), len(after["direct"])) == (0, 2)      # each client connects anew once
    for failed in before, after:
        assert set(failed["pooled"]) == set(FAILS.get(driver, ()) if pgbouncer_version(db) < (1, 22) else ())
        assert failed["unprepared"] == []


def test_the_schema_of_jdbc_is_kept_or_refused(db):
    primary, sql = db.settle(), "select current_schema() where ? = 1"
    db.sql(primary, "create schema sales authorization writer")
    is_reported = int(db.sql(primary, "show server_version_num")) >= 180000
    with client(db, "jdbc", "app2", PORT, "unprepared&currentSchema=sales") as own, \
            client(db, "psycopg2", "app2", PORT) as other:
        answers = [ask("auto", 1, sql) for ask in (other, own, own, own, other)]
    if pgbouncer_version(db) >= ((1, 20) if is_reported else (1, 26)):
        assert answers == ["public", "sales", "sales", "sales", "public"]
    else:
        assert all("unsupported startup parameter" in answer for answer in answers[1:4])
