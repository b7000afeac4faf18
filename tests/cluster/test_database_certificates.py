"""The certificates of both databases, the pooler and the manager are renewed, or run out."""
import time

import pytest
from database_lab import Database, until
from mariadb_lab import MariaDatabase
from pooler_lab import PORT, Session, await_login

pytestmark = [pytest.mark.long, pytest.mark.timeout(300)]
DAY = 86400
# The owner of its key, how openssl reaches it on node2, and its labels in the metrics.
SERVERS = {"db": ("postgres", "-starttls postgres node2:5432", 'node="node2",resource="db"'),
           "maria": ("mysql", "-starttls mysql node2:3306", 'node="node2",resource="maria"'),
           "pool": ("postgres", f"-starttls postgres app2:{PORT}", 'node="node2",resource="db-pooler"'),
           "web": ("root", "node2:3000", 'node="node2"')}
AUTHORITY = "\n".join(("[ca]", "default_ca=ca", "database=index", "new_certs_dir=.", "rand_serial=yes",
                       "default_md=sha256", "policy=names", "[names]", "CN=supplied"))
NEW_KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"


def issue(lab, node, name, days_left, with_key=True):
    """Returns when it expires.  Like certbot, it replaces a link."""
    ends = int(time.time()) + days_left * DAY
    begin, end = (time.strftime("%Y%m%d%H%M%SZ", time.gmtime(moment)) for moment in (ends - 90 * DAY, ends))
    lab.sh(node, f"""set -e; cd $(mktemp -d /etc/issued.XXXXXX); chmod 755 .; cat >conf; touch index
        openssl req {NEW_KEY} -keyout key -out request -subj /CN={ends}
        openssl ca -batch -config conf -selfsign -keyfile key -in request -out crt -notext \\
            -startdate {begin} -enddate {end}
        chmod 644 crt; chown {SERVERS[name][0]} key; ln -sf $PWD/crt /etc/{name}.crt
        {'' if with_key else ':'} ln -sf $PWD/key /etc/{name}.key""", input=AUTHORITY)
    return ends


@pytest.fixture(scope="module")
def db(manager):
    db, maria = Database(manager.cluster), MariaDatabase(manager.cluster, "maria", "app3")
    for name in SERVERS:
        for node in "node1", "node2":
            issue(db.lab, node, name, 80)
    maria.create("-n", "node1,node2", "-sssl_cert=/etc/maria.crt", "-sssl_key=/etc/maria.key")
    issue(db.lab, "node3", "db", 80)
    issue(db.lab, "node3", "pool", 80)
    db.create("--pooler", "app2", "-sssl=on", "-sssl_cert_file=/etc/db.crt", "-sssl_key_file=/etc/db.key")
    db.lab.sh("node2", "clrs set -p Tls_cert_file=/etc/pool.crt -p Tls_key_file=/etc/pool.key db-pooler")
    db.lab.sh("node2", "cluster manager --certificate /etc/web.crt --key /etc/web.key")
    await_login(db)
    return db


def status(db):
    return " ".join(db.lab.sh("node1", "cluster status --short; true").split())


def seen(db, name):
    """The subject that a client gets, the metrics, and the status."""
    subject = db.lab.sh("client1", f"openssl s_client {SERVERS[name][1]} </dev/null 2>&1 | grep ^subj; true")
    metrics = db.lab.sh("node1", "curl -sk --noproxy '*' https://localhost:3000/metrics"
                                 " --oauth2-bearer $(cat /etc/cluster/web/metrics-token) | grep expiry; true")
    return subject.replace(" ", "") + metrics + status(db)


@pytest.mark.parametrize("name", SERVERS)
def test_each_change_is_loaded_and_the_status_knows_the_end(db, name):
    def expect(ends, *texts):
        def lacking():
            said = seen(db, name)
            return [text for text in texts if text not in said]
        texts += f"CN={ends}", f"expiry_timestamp_seconds{{{SERVERS[name][2]}}} {ends}\n"
        until(lambda: not lacking(), lambda: f"{lacking()} in {seen(db, name)}", 30)
    with Session(db) as session:
        assert session.ask("select 1") == "1"
        ends = issue(db.lab, "node2", name, 3)
        day = time.strftime("%F", time.gmtime(ends))
        expect(ends, f"expires on {day}", f"/etc/{name}.crt")
        issue(db.lab, "node2", name, 80, with_key=False)
        expect(ends, f"expires on {day}", " keeps ")
        expect(issue(db.lab, "node2", name, -1), "expired on")
        if name in ("db", "maria"):
            forecast = Database(db.cluster, name).forecast()
            assert forecast["code"] == "unknown" and "certificate of node2 expired" in forecast["text"]
        expect(issue(db.lab, "node2", name, 80))
        until(lambda: "certificate " not in status(db), lambda: status(db))
        assert session.ask("select 2") == "2"


@pytest.mark.parametrize("days_left, with_key, cause", [(-1, True, "expired"), (80, False, "is not the key")])
def test_a_spare_node_of_the_pooler_with_a_bad_certificate_is_unfit(db, days_left, with_key, cause):
    issue(db.lab, "node3", "pool", days_left, with_key)
    said = " ".join(db.lab.sh("node1", "cluster check 2>&1; true").split())
    issue(db.lab, "node3", "pool", 80)
    assert "node3 is not fit for db-pooler-rg" in said and cause in said


def test_the_pooler_admits_a_client_with_a_password_and_a_certificate(db):
    def logs_in(host, port):
        login = (f"host={host} port={port} user=writer password=secret dbname=postgres "
                 "sslmode=require sslcert=/shared/crt sslkey=/root/key")
        return db.lab.exec("client1", "psql", "-c", "select", login, check=False).returncode == 0
    db.lab.sh("client1", f"openssl req -x509 {NEW_KEY} -keyout /root/key -out /shared/crt -subj /CN=writer;"
                         "chmod a+rX /shared /shared/crt")
    db.command("set", "-s", "ssl_ca_file=/shared/crt")
    until(lambda: logs_in("app1", 5432) and logs_in("app2", PORT), db.story, 20)
