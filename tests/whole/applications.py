"""A real client for each server of docs/recipes.md.  It stores a word, and looks for it."""
import json

from manual import wait_online
from rack import NETWORKS

PROXY = "http://10.88.0.201:8080"


class Application:
    syncs_at_once = True

    def __init__(self, site):
        self.site, self.client = site, site["client"]

    def prepare(self):
        pass


class MariaDB(Application):
    SQL = "mariadb --no-defaults --connect-timeout=40 -h 10.88.0.203 -ublog -pchange-me blog -Ne"

    def prepare(self):
        self.client.sh(f"{self.SQL} 'create table words (word text)'")

    def answers(self):
        return self.client.works(f"{self.SQL} 'select 1'")

    def store(self, word):
        self.client.sh(f"{self.SQL} \"insert into words values ('{word}')\"")

    def has(self, word):
        return word in self.client.sh(f"{self.SQL} 'select word from words'").split()


class WordPress(Application):
    """Through HAProxy.  PHP does not sync an upload."""
    syncs_at_once = False
    MEDIA = f"{PROXY}/?rest_route=/wp/v2/media"

    def prepare(self):
        said = self.client.sh(
            f"curl -sSf '{PROXY}/wp-admin/install.php?step=2' -d 'weblog_title=Blog&user_name=anna&pw_weak=1&"
            "admin_password=change-me&admin_password2=change-me&admin_email=anna@example.org' | grep '<h1'")
        assert "Success" in said, said

    def answers(self):
        return self.client.works(f"curl -sfm 120 {PROXY}/wp-login.php | grep user_login")

    def store(self, word):
        self.client.sh(f"""curl -sSf -c cookies -d 'log=anna&pwd=change-me' {PROXY}/wp-login.php >/dev/null
            nonce=$(curl -sSf -b cookies '{PROXY}/wp-admin/admin-ajax.php?action=rest-nonce')
            printf {word} >{word}.txt
            curl -sSf -b cookies -H "X-WP-Nonce: $nonce" -F file=@{word}.txt '{self.MEDIA}' >/dev/null""")

    def has(self, word):
        links = [item["source_url"] for item in json.loads(self.client.sh(f"curl -sSf '{self.MEDIA}'"))]
        return any(self.client.says(f"curl -sf {link}") == word for link in links if word in link)


class Postfix(Application):
    """Only delivers: there is no server for reading mail, so the test looks into the mailbox."""
    SMTP = "curl -sSm 120 smtp://10.88.0.204/client.example.org"

    def answers(self):
        return self.client.works(f"{self.SMTP} -X NOOP") and self.holder().works(
            "test -z \"$(find /var/spool/postfix/{incoming,active} -type f)\"")

    def holder(self):
        return wait_online(self.site, "mail-rg")

    def store(self, word):
        self.client.sh(f"printf 'Subject: {word}\\r\\n\\r\\n' | "
                       f"{self.SMTP} --mail-from anna@example.com --mail-rcpt root@example.org -T -")

    def has(self, word):
        return self.holder().works(f"grep -rx 'Subject: {word}' /var/mail")


class Mosquitto(Application):
    syncs_at_once = False
    LOGIN = "-h 10.88.0.205 -u sensor -P change-me"

    def answers(self):
        return self.client.works(f"timeout 40 mosquitto_pub {self.LOGIN} -q 1 -t hello -n")

    def store(self, word):
        self.client.sh(f"mosquitto_pub {self.LOGIN} -q 1 -r -t words/{word} -m {word}")

    def has(self, word):
        return self.client.says(f"mosquitto_sub {self.LOGIN} -t words/{word} -C 1 -W 20") == f"{word}\n"


class Redis(Application):
    CLI = "REDISCLI_AUTH=change-me timeout 40 redis-cli -h 10.88.0.206"

    def answers(self):
        return self.client.says(f"{self.CLI} ping") == "PONG\n"

    def store(self, word):
        assert self.client.sh(f"{self.CLI} set {word} yes") == "OK\n"

    def has(self, word):
        return self.client.sh(f"{self.CLI} get {word}") == "yes\n"


class Dnsmasq(Application):
    """A host takes a lease, and so gets a name."""
    DIG = "dig +short +time=10 +tries=1 @10.88.0.207"

    def answers(self):
        return self.client.works(f"{self.DIG} localhost")

    def store(self, word):
        self.client.sh(f"busybox udhcpc -fnqB -t 20 -i {NETWORKS['vlan'][1]} -s /bin/true "
                       f"-x hostname:{word} -C -x 0x3d:00{word.encode().hex()}")

    def has(self, word):
        return self.client.sh(f"{self.DIG} {word}").startswith("10.88.0.1")


class Job(Redis):
    """Each run writes all keys of Redis into its snapshot.  redis-cli does not sync the directory."""
    syncs_at_once = False

    def answers(self):
        return super().answers() and self.holder().works("ls /var/lib/redis/???.rdb")

    def holder(self):
        return wait_online(self.site, "redis-rg")

    def store(self, word):
        super().store(f"job-{word}")
        self.holder().sh("cluster job run snapshot")

    def has(self, word):
        return self.holder().works(f"grep -a job-{word} /var/lib/redis/???.rdb")


APPLICATIONS = MariaDB, WordPress, Postfix, Mosquitto, Redis, Dnsmasq, Job
