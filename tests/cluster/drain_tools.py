"""A web server with a slow download, and clients that do not retry."""
import shlex

from visitors_lab import Visitors

NGINX_CONF = """pid /run/%(name)s.pid; error_log /var/log/%(name)s.log; events {}
http { access_log off; server { listen %(port)s; listen [::]:%(port)s; root /srv;
    location = / { return 200 "here"; } location = /file { limit_rate 256k; } } }"""


def do(cluster, line):
    return cluster.cmd("node1", *shlex.split(line), check=True, timeout=120)


def nginx(cluster, name, port):
    """The download of /file takes about 2 s."""
    for node in cluster.nodes():
        cluster.lab.sh(node, f"mkdir -p /etc/{name}; cat >/etc/{name}/nginx.conf; truncate -s 512k /srv/file",
                       input=NGINX_CONF % {"name": name, "port": port})
    return f"/usr/sbin/nginx -c /etc/{name}/nginx.conf"


def fails_no_request(cluster, commands, host="app1", port=80, hosts=()):
    short = [Visitors(cluster.lab, "http", name, port, 0.02, "/") for name in hosts or [host]]
    with Visitors(cluster.lab, "http", host, port, 0.5, "/file") as downloads:
        for command in commands:
            do(cluster, command)
            for visitors in (downloads, *short):
                visitors.await_answer()
    for visitors in short:
        visitors.stop()
    failures = [visit for visitors in (downloads, *short) for visit in visitors.failures]
    assert not failures, failures
