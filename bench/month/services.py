"""The services of the month, and how their servers fail."""
from typing import NamedTuple

import peers

NGINX_CONF = """worker_processes 1;
pid /run/nginx-web-rg.pid;
error_log /var/log/nginx-web-rg.log;
events { worker_connections 1000; }
http { access_log off; server { listen 80; location / {
    if (-e /run/broken) { return 503 "broken\\n"; }
    return 200 "%s\\n";
} } }
"""
NGINX = "/usr/sbin/nginx -c /etc/nginx-web-rg.conf"
URL = "http://127.0.0.1/"
WAL = "/var/lib/postgresql/patroni/pg_wal /var/lib/postgresql/cluster/db/pg_wal"
MARIADB = "/var/lib/mariadb-cluster/db"

OCF_NGINX = f"""<primitive id="web" class="ocf" provider="heartbeat" type="nginx">
<instance_attributes id="web-parameters"><nvpair id="w1" name="configfile" value="/etc/nginx-web-rg.conf"/>
<nvpair id="w2" name="status10url" value="{URL}"/><nvpair id="w3" name="status10regex" value="node"/>
</instance_attributes><operations><op id="web-monitor" name="monitor" interval="10s" timeout="10s">
<instance_attributes id="web-depth"><nvpair id="w4" name="OCF_CHECK_LEVEL" value="10"/></instance_attributes>
</op></operations></primitive>"""
OCF_ADDRESS = peers.primitive("heartbeat", "IPaddr2", {"ip": peers.ADDRESS, "cidr_netmask": 24}, 10)


class Service(NamedTuple):
    title: str
    peers: tuple[str, ...]
    start_s: float = 0.0
    is_imported: bool = False
    has_standby: bool = False
    protocol: str = "http"
    port: int = 80
    process: str = "nginx"
    break_node: str = "touch /run/broken"
    repair_node: str = "rm -f /run/broken"

    @property
    def command(self) -> str:
        return f"sleep {self.start_s:g}; exec {NGINX}" if self.start_s else NGINX


SERVICES = {
    "nginx": Service("nginx", ("pacemaker", "keepalived")),
    "slow": Service("a program that needs 8 s to start", ("pacemaker", "keepalived"), start_s=8),
    "nginx-standby": Service("nginx with a hot standby", ("keepalived",), has_standby=True),
    "slow-standby": Service("the slow program with a hot standby", ("keepalived",), start_s=8,
                            has_standby=True),
    "imported": Service("IPaddr2 and nginx, from one CIB", ("pacemaker",), is_imported=True),
    "mariadb": Service("MariaDB", (), protocol="mariadb", port=3306, process="mariadbd",
                       break_node=f"chmod 0 {MARIADB}; pkill -KILL -x mariadbd",
                       repair_node=f"chmod 700 {MARIADB}"),
    "postgresql": Service("PostgreSQL", ("patroni",), protocol="sql", port=5432, process="postgres",
                          break_node=f"chmod -f 0 {WAL}; pkill -KILL -x postgres",
                          repair_node=f"chmod -f 700 {WAL} || :"),
}
