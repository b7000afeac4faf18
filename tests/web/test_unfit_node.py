"""The page and a node that is not fit for a group."""
from harbour import do

NODES = 3
NGINX = "events {} http { access_log off; server { listen 80; return 200; } }\n"


def test_a_move_is_refused_until_the_node_is_mended(cluster, page):
    for node in cluster.nodes():
        cluster.lab.sh(node, "mkdir /etc/web; cat >/etc/web/nginx.conf", input=NGINX)
    for line in ("clrt register PARHELION.nginx", "clrg create -n node1,node2 web-rg",
                 "clrslh create -g web-rg app1",
                 "clrs create -g web-rg -t PARHELION.nginx -p Confdir_list=/etc/web web",
                 "clrg online -eM web-rg"):
        do(cluster, line)
    cluster.lab.sh("node2", "echo listne >>/etc/web/nginx.conf")
    assert cluster.cmd("node1", "cluster", "check", "-C", "validate").returncode == 1
    page.go("groups/web-rg")
    page.click("Move to node2")
    page.see("node2 is not fit for resource group web-rg", "dialog")
    assert "Run it" not in page.text("dialog")
    page.click("Close", "dialog")
    page.click("Move by force")
    page.see("Run it", "dialog")
    page.click("Cancel", "dialog")
    cluster.lab.sh("node2", "cat >/etc/web/nginx.conf", input=NGINX)
    page.click("Move to node2")
    page.confirm()
    page.see("web-rg runs on node2", "h1")
