"""The manual's recipe for certbot, with Debian's certbot, and pebble on client1 as the authority."""
import json
import pathlib
import re
import shutil

import pytest
from service_tools import attempt, each, sh, until

pytestmark = pytest.mark.long

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/services.md"
NAME = "shop.example.org"
LIVE = f"/etc/letsencrypt/live/{NAME}"
NGINX = """pid /run/shop.pid; events {} http { access_log off;
    server { listen 80; root /var/www/html; } include /etc/shop/*.site; }"""
SITE = (f"server {{ listen 443 ssl; ssl_certificate {LIVE}/fullchain.pem; "
        f"ssl_certificate_key {LIVE}/privkey.pem; }}")
# A certificate for a day is always due.
PEBBLE = {"pebble": {"listenAddress": "10.88.0.101:14000", "certificate": "/shared/pebble.pem",
                     "privateKey": "/shared/pebble.key", "httpPort": 80, "tlsPort": 443,
                     "certificateValidityPeriod": 86400}}
ACCOUNT = """server = https://client1:14000/dir
no-verify-ssl = true
agree-tos = true
register-unsafely-without-email = true
"""


def recipe():
    section = PAGE.read_text().split("### Certificates from certbot")[1].split("\n#")[0]
    return "\n".join(re.findall(r"^    (.*)", section, re.M))


def start_pebble(lab):
    lab.sh("client1", f"""set -e; cat >/shared/pebble.json; echo 10.88.0.201 {NAME} >>/etc/hosts
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=client1 \
            -out /shared/pebble.pem -keyout /shared/pebble.key""", input=json.dumps(PEBBLE))
    lab.spawn("client1", "env", "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0", "PEBBLE_AUTHZREUSE=0",
              "pebble", "-config", "/shared/pebble.json")


def test_no_renewal_is_lost(make_cluster):
    def stored(node):
        return sh(cluster, f"openssl x509 -noout -serial -in {LIVE}/cert.pem", node)

    def await_served(node):
        until(cluster, "openssl s_client -connect app1:443 </dev/null | openssl x509 -noout -serial",
              stored(node), node)

    def renew(node, code=0):
        """Returns the new certificate, which the job has got on this node."""
        result, said = attempt(cluster, "cluster job run renew", node)
        assert bool(result) == bool(code), said + attempt(cluster, "cluster job log renew", node)[1]
        assert stored(node) not in seen
        seen.append(stored(node))
        return seen[-1]

    assert shutil.which("certbot") and shutil.which("pebble"), "install packaging/long-packages"
    cluster = make_cluster(nodes=3)
    start_pebble(cluster.lab)
    each(cluster, "mkdir -p /etc/shop /var/www/html; cat >/etc/shop/nginx.conf", input=NGINX)
    cluster.lab.sh("node1", "cat >>/etc/letsencrypt/cli.ini", input=ACCOUNT)
    sh(cluster, "cluster service add web -t PARHELION.nginx -p Confdir_list=/etc/shop --address app1 "
                "--port 80 -n node1,node2,node3")
    until(cluster, "curl -sk https://client1:14000/dir", "newOrder")
    sh(cluster, recipe())
    sh(cluster, f"echo '{SITE}' >/etc/shop/tls.site; cluster service sync --reload --keep web")
    seen = [stored("node1")]

    # An edit on a spare node holds up no renewal.
    sh(cluster, "touch /etc/shop/draft", "node2")
    assert renew("node1") == stored("node2") == stored("node3")
    await_served("node1")
    sh(cluster, "rm /etc/shop/draft; cluster check -C files", "node2")

    # The next run delivers a renewal whose sync has failed, also if certbot then has nothing to do.
    sh(cluster, "echo 'typo;' >/etc/shop/bad.site")
    assert renew("node1", code=1) != stored("node2")
    assert "renew" in attempt(cluster, "cluster status --short | sed '/^Nodes/,$d'")[1]
    sh(cluster, f"rm /etc/shop/bad.site; sed -i '1i renew_before_expiry = 1 hour' "
                f"/etc/letsencrypt/renewal/{NAME}.conf; cluster job run renew")
    assert seen[-1] == stored("node1") == stored("node2")
    await_served("node1")

    # The job follows the service, and the old node catches up.
    cluster.lab.crash("node1")
    cluster.wait_for(lambda s: cluster.group_state(s, "renew-rg", "node2") == "ONLINE", "node2")
    await_served("node2")
    sh(cluster, f"sed -i 1d /etc/letsencrypt/renewal/{NAME}.conf", "node2")
    assert renew("node2") == stored("node3")
    cluster.lab.boot("node1")
    cluster.wait_members()
    sh(cluster, "cluster service move web -n node1; cluster check -C files")
    assert stored("node1") == seen[-1]
    await_served("node1")
