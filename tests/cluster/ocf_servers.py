"""The OCF agents that are tried with their real server, and how each is set up on Debian."""
import dataclasses
import glob


@dataclasses.dataclass
class Server:
    needs: str                  # a file of the server's package
    properties: dict
    serves: str                 # a command that succeeds on the node where the service runs
    kill: str
    setup: str = ":"            # on each node
    restarts: bool = True       # False: the agent cannot start again after the kill, so the group fails over
    daemon: bool = True         # False: only a probe can find the fault


def kill(pid_file):
    return f"kill -9 $(head -1 {pid_file})"


PG = max(glob.glob("/usr/lib/postgresql/*/bin"), default="")
GET = "wget -q -t1 -T10 -O/dev/null http://127.0.0.1"
SERVERS = {
    "Dummy": Server("/bin/sh", {"state": "/run/dummy"}, "test -e /run/dummy", "rm /run/dummy", daemon=False),
    "IPaddr2": Server("/bin/ip", {"ip": "10.88.0.201", "nic": "eth0", "cidr_netmask": "24"}, "ip address | grep -q 10.88.0.201",
                      "ip address del 10.88.0.201/24 dev eth0", daemon=False),
    "Filesystem": Server("/bin/fuser", {"directory": "/srv/data", "fstype": "ext4"}, "test -d /srv/data/lost+found",
                         "umount /srv/data", "mkdir -p /srv/data", daemon=False),
    "apache": Server("/usr/sbin/apache2", {"configfile": "/etc/apache2/apache2.conf", "statusurl": "http://127.0.0.1/server-status"}, GET,
                     kill("/run/apache2/apache2.pid")),
    "nginx": Server("/usr/sbin/nginx", {"configfile": "/etc/nginx/nginx.conf"}, GET, kill("/run/nginx.pid")),
    "pgsql": Server(f"{PG}/pg_ctl", {"pgctl": f"{PG}/pg_ctl", "pgdata": "/srv/pg", "socketdir": "/run/postgresql"},
                    "psql -h 127.0.0.1 -U postgres -c 'select 1'", kill("/srv/pg/postmaster.pid"),
                    f"install -d -o postgres /srv/pg; runuser -u postgres -- {PG}/initdb -N -A trust /srv/pg"),
    "mysql": Server("/usr/sbin/mariadbd", {"binary": "/usr/sbin/mariadbd", "datadir": "/srv/my", "log": "/srv/my/log"}, "mariadb -e 'select 1'",
                    kill("/run/mysqld/mysqld.pid"), "mariadb-install-db --user=mysql --datadir=/srv/my"),
    "redis": Server("/usr/bin/redis-server", {}, "redis-cli ping | grep -q PONG", kill("/run/redis/redis-server.pid")),
    "named": Server("/usr/sbin/named", {"named_user": "bind", "named_config": "/etc/bind/named.conf"}, "host -T localhost 127.0.0.1",
                    kill("/run/named/named.pid"),       # Debian 13 has no zone for the name that the agent asks for
                    r"""printf '@ 60 SOA @ root 1 60 60 60 60\n@ 60 NS @\n@ 60 A 127.0.0.1\n' >/etc/bind/db.test
                    echo 'options { directory "/var/cache/bind"; }; zone "localhost" { type primary; file "/etc/bind/db.test"; };' \
                        >/etc/bind/named.conf"""),
    "rsyncd": Server("/usr/bin/rsync", {}, "rsync 127.0.0.1::srv", kill("/run/rsyncd.pid"),
                     r"printf 'pid file = /run/rsyncd.pid\nreverse lookup = no\n[srv]\npath = /srv\n' >/etc/rsyncd.conf", restarts=False),
    "tomcat": Server("/usr/share/tomcat10/bin/catalina.sh",
                     {"java_home": "/usr", "catalina_home": "/usr/share/tomcat10", "catalina_base": "/var/lib/tomcat10",
                      "catalina_pid": "/run/tomcat.pid"}, f"{GET}:8080", kill("/run/tomcat.pid")),
    "Route": Server("/bin/ip", {"destination": "198.51.100.0/24", "device": "eth0"}, "ip route | grep -q 198.51.100.0",
                    "ip route del 198.51.100.0/24", daemon=False),
}
IN_VM = ("exportfs",)     # tests/vm/test_ocf_nfs.py
