"""Secret settings, and dry runs with a secret."""
import pytest
from backup_lab import shared_directory
from database_lab import Database, until
from mariadb_lab import ADD_USER, MariaDatabase

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]
FILEKEY = "file_key_management_filekey"
VIEWS = ("cluster export --text", "cluster history", "clrs show -v", "cluster status --json", "ps -ef")


@pytest.fixture(scope="module")
def db(make_cluster):
    db = Database(make_cluster(nodes=3, takeover_ms=2000))
    db.create()
    return db


def secret_file(db, text):
    db.lab.exec("node1", "sh", "-c", "umask 077; cat >/root/value", input=text + "\n")
    return "/root/value"


def report(db):
    return db.lab.sh("node2", "/usr/cluster/lib/sc/report --here | tar -xzOf - | tr -cd '[:print:]\\n'")


def lines_with(secret, *texts):
    return [line for text in texts for line in text.splitlines() if secret in line]


def leaks(db, secret):
    views = [db.lab.sh("node2", f"PATH=$PATH:/usr/cluster/bin; {view}") for view in VIEWS]
    return lines_with(secret, report(db), *views)


def test_only_the_servers_get_a_secret_setting(db):
    db.command("set", "--secret-setting", f"shop.pin={secret_file(db, 'Sesame;41')}")
    for node in db.cluster.nodes():
        until(lambda: db.sql(node, "select current_setting('shop.pin', true)") == "Sesame;41", db.story)
    assert leaks(db, "Sesame") == []
    db.command("set", "-u", "shop.pin")
    until(lambda: db.sql("node2", "select current_setting('shop.pin', true)") == "", db.story)


@pytest.mark.parametrize("options, cure", [
    (("--secret-setting", "work_mem=/root/value"), '"work_mem": "(hidden)"'),
    (("--secret-setting", "Sesame"), "NAME=FILE"),
    (("-s", f"{FILEKEY}=Sesame"), f"--secret-setting {FILEKEY}=FILE"),
    (("-s", "shop.source=user=a password=Sesame"), "--secret-setting shop.source=FILE"),
    (("--secret-setting", "a.b=/etc/passwd"), "mode 0600"),
    (("--secret-setting", "a.b=/root/value", "-s", "a.b=1"), "leave out -s"),
    (("-p", "Setting_files=a.b=/root/value"), "use cluster database set --secret-setting"),
    (("-p", f"Setting_files=a.b=/etc/cluster/secrets/{'0' * 32}"), "--secret-setting a.b=FILE"),
])
def test_a_refusal_does_not_quote_the_secret(db, options, cure):
    secret_file(db, "Sesame40")
    done = db.command("set", *options, check=False)
    assert done.returncode != 0 and cure in done.stderr and "Sesame" not in done.stderr + done.stdout


def test_a_secret_in_an_open_setting_gets_a_warning_and_is_in_no_report(db):
    assert "secret" not in db.command("set", "-s", "password_encryption=md5").stderr
    assert "--secret-setting shop.api_key=FILE" in db.command("set", "-s", "shop.api_key=Barley43").stderr
    text = report(db)
    assert "shop.api_key=(hidden)" in text and lines_with("Barley", text) == []


def test_a_dry_run_stores_no_secret(db):
    path = secret_file(db, "my-id:Poppy_0123456789/abcdefghijklmnop")
    for options in (["--secret-setting", f"work_mem={path}"],
                    ["-p", "Backup=s3://b/p", "-p", "Backup_endpoint=127.0.0.1:8333", "--backup-key", path],
                    [*shared_directory(db, "backups"), "--backup-passphrase", path]):
        done = db.command("set", "--dry-run", *options)
        assert "a dry run stores no secret" in done.stderr + done.stdout
    for node in db.cluster.nodes():
        assert db.lab.sh(node, "grep -rlD skip Poppy /etc/cluster /var/cluster /run/cluster || :") == ""


def test_mariadb_opens_its_keys_with_a_secret_setting_also_after_a_restore(db):
    db.command("remove")
    for node in db.cluster.nodes():
        db.lab.sh(node, ADD_USER)
    db.lab.sh("node1", 'chmod 755 /shared; cd /shared; echo "1;$(openssl rand -hex 32)" |'
                       "openssl enc -aes-256-cbc -md sha1 -k Sesame42 -out keys; chmod 644 keys")
    maria = MariaDatabase(db.cluster, "vault")
    maria.create("-n", "node1,node2", "-s", "plugin_load_add=file_key_management",
                 "-s", "file_key_management_filename=/shared/keys",
                 "--secret-setting", f"{FILEKEY}={secret_file(db, 'Sesame42')}",
                 *shared_directory(maria, "vault"))
    until(lambda: maria.values("node1").get("backup_at"), maria.story)
    maria.sql("node1", "create database d; create table d.t (n int) encrypted = yes; insert d.t values (7)")
    maria.command("restore", "--to", "latest", "--into", "copy", "--single", "-n", "node2", "--port", "3307")
    for socket in ("mysqld.sock", "mysqld-3307.sock"):
        assert db.lab.sh("node2", f"mariadb -S /run/mysqld/{socket} -Ne 'select n from d.t'").strip() == "7"
    assert "(hidden)" in maria.command("set", "--secret-setting", "none=/root/value", check=False).stderr
    assert leaks(db, "Sesame") == []
