#!/usr/bin/python3
"""Runs twenty servers of Debian under real clients.  Each one with data must be bound, and none without.

    servers.py STAGE [SECONDS]

The packages are installed in the simulated machine, not on the host.
"""
import os
import pathlib
import shlex
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(sys.argv[1]).resolve().parent / "tools/lab"))
from cluster_lab import Cluster     # noqa: E402
from clusterlab_lib import Lab      # noqa: E402

ARCHIVES = pathlib.Path(os.environ.get("PARHELION_CACHE", "/var/cache/parhelion-tests")) / "servers"
APT = f"apt-get install -yq --no-install-recommends -o Dir::Cache::archives={ARCHIVES}"
CLIENTS = "curl ldap-utils amqp-tools etcd-client bind9-dnsutils libmemcached-tools default-jre-headless"
GET = "curl -sf --noproxy '*' -o /dev/null"
# package: its command as in its unit, and one request of a client
WITH_DATA = {
    "redis-server": ("runuser -u redis -- redis-server /etc/redis/redis.conf --daemonize no",
                     "redis-benchmark -q -n 500 -t incr"),
    "slapd": ("slapd -d0 -u openldap -g openldap -F /etc/ldap/slapd.d",
              "printf 'dn: ou=u%s,dc=lab\\nobjectClass: organizationalUnit\\n' $RANDOM$RANDOM | "
              "ldapadd -x -D cn=admin,dc=lab -w secret"),
    "dovecot-imapd": ("dovecot -F", f"{GET} -T /srv/mail -u ann:secret imap://localhost/INBOX"),
    "postfix": ("postfix start-fg", f"{GET} -T /srv/mail --mail-rcpt bob@localhost smtp://localhost"),
    "rabbitmq-server": ("runuser -u rabbitmq -- /usr/lib/rabbitmq/bin/rabbitmq-server",
                        "amqp-declare-queue -d -q orders && amqp-publish -p -r orders -b one"),
    "mariadb-server": ("mariadbd --user=mysql", "mariadb -e 'create or replace table mysql.t (n int)'"),
    "postgresql": ("runuser -u postgres -- /usr/lib/postgresql/15/bin/postgres -D /etc/postgresql/15/lab",
                   "runuser -u postgres -- psql -p 5440 -c 'create table t (); drop table t'"),
    "etcd-server": ("runuser -u etcd -- etcd --data-dir /var/lib/etcd/default", "etcdctl put a b"),
    "prometheus": ("runuser -u prometheus -- prometheus", f"{GET} 'localhost:9090/api/v1/query?query=up'"),
    "influxdb": ("runuser -u influxdb -- influxd -config /etc/influxdb/influxdb.conf",
                 f"{GET} -d 'q=create database d' localhost:8086/query && "
                 f"{GET} -d 'load value=1' 'localhost:8086/write?db=d'"),
}
WITHOUT_DATA = {
    "nginx": ("nginx", f"{GET} localhost:80/"),
    "apache2": ("apache2ctl start", f"{GET} localhost:81/"),
    "lighttpd": ("lighttpd -D -f /etc/lighttpd/lighttpd.conf", f"{GET} localhost:82/"),
    "haproxy": ("haproxy -db -f /etc/haproxy/haproxy.cfg", f"{GET} localhost:83/"),
    "varnish": ("varnishd -j unix,user=vcache -F -a :6081 -b localhost:80 -s malloc,16m",
                f"{GET} localhost:6081/"),
    "squid": ("squid --foreground -sYC", "curl -sf --noproxy '' -x localhost:3128 http://node1/"),
    "memcached": ("memcached -u memcache", "memccp --servers=localhost /srv/mail"),
    "bind9": ("named -f -u bind", "dig @127.0.0.1 localhost"),
    "unbound": ("sh -c '/usr/libexec/unbound-helper root_trust_anchor_update; exec unbound -d -p'",
                "dig -p 5353 @127.0.0.1 localhost"),
    "tomcat10": ("runuser -u tomcat -- env CATALINA_HOME=/usr/share/tomcat10 CATALINA_BASE=/var/lib/tomcat10 "
                 "CATALINA_TMPDIR=/tmp sh /usr/libexec/tomcat10/tomcat-start.sh", f"{GET} localhost:8080/"),
}
SERVERS = WITH_DATA | WITHOUT_DATA
PACKAGES = f"{' '.join(SERVERS)} {CLIENTS}"
SET_UP = f"""set -e
printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
debconf-set-selections <<END
slapd slapd/password1 password secret
slapd slapd/password2 password secret
slapd slapd/domain string lab
postfix postfix/main_mailer_type select Local only
END
DEBIAN_FRONTEND=noninteractive {APT} --no-download {PACKAGES}
useradd -m ann; useradd -m bob; echo ann:secret | chpasswd; printf 'Subject: a\\r\\n\\r\\nb\\r\\n' >/srv/mail
echo 'ssl = no' >/etc/dovecot/conf.d/10-ssl.conf
pg_createcluster -p 5440 15 lab
install -d -o mysql /run/mysqld; install -d -o postgres /run/postgresql; install -d -o redis /run/redis
install -d -o openldap /run/slapd; install -d -o bind /run/named; mkdir -p /run/haproxy /run/lighttpd
test -d /var/lib/mysql/mysql || mariadb-install-db --user=mysql
sed -i 's/^Listen 80/Listen 81/' /etc/apache2/ports.conf
sed -i '/^server.port/s/80/82/' /etc/lighttpd/lighttpd.conf
printf 'listen web\\n bind :83\\n server one 127.0.0.1:80\\n' >>/etc/haproxy/haproxy.cfg
printf 'server:\\n port: 5353\\n' >/etc/unbound/unbound.conf.d/port.conf
"""


def ask(lab: Lab, seconds: int) -> dict[str, int]:
    """How many requests each server has answered."""
    rounds = "\n".join(f"timeout 10 bash -c {shlex.quote(request)} >/dev/null 2>&1 && echo {name}"
                       for name, (_, request) in SERVERS.items())
    script = f"cd /; while [ $SECONDS -lt {seconds} ]; do {rounds}\nsleep 1; done"
    answers = lab.exec("node1", "bash", "-c", script, timeout=seconds + 300).stdout.split()
    return {name: answers.count(name) for name in SERVERS}


def main() -> int:
    (ARCHIVES / "partial").mkdir(parents=True, exist_ok=True)
    subprocess.run(f"{APT} --download-only {PACKAGES}".split(), check=True, stdout=subprocess.DEVNULL)
    cluster = Cluster(Lab(f"servers-{os.getpid()}"), sys.argv[1])
    try:
        cluster.up(nodes=1, clients=0, takeover_ms=8000)
        cluster.lab.sh("node1", SET_UP, timeout=1200)
        for name, (command, _) in SERVERS.items():
            added = cluster.cmd("node1", "cluster", "service", "add", name, "--run", command, timeout=120)
            if added.returncode:
                print(added.stderr, cluster.cmd("node1", "cluster", "service", "log", name).stdout)
        answered = ask(cluster.lab, int(sys.argv[2]) if len(sys.argv) > 2 else 300)
        bound = {group["name"].removesuffix("-rg"): group.get("bound", {}).get("places", "")
                 for group in cluster.status()["groups"]}
    finally:
        cluster.lab.down()
    wrong = [name for name in SERVERS if not answered[name] or bool(bound[name]) != (name in WITH_DATA)]
    for name in SERVERS:
        print(f"{'FAILED' if name in wrong else 'ok':<8}{name:<18}{answered[name]:>4} answers  {bound[name]}")
    print(f"{len(SERVERS) - len(wrong)} passed, {len(wrong)} failed")
    return bool(wrong)


if __name__ == "__main__":
    sys.exit(main())
