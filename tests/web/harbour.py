"""The cluster that the browser looks at: three services, each with an address and real nginx servers."""

NGINX = """daemon off; pid /run/%(name)s.pid; error_log stderr notice;
events {}
http { access_log off; server { listen %(port)d; return 200; } }
"""


def do(cluster, line, *more):
    return cluster.cmd("node1", *line.split(), *more, check=True).stdout


def server(cluster, name, port):
    """Writes the configuration of an nginx on all nodes, and returns the command that starts it."""
    for node in cluster.nodes():
        cluster.lab.sh(node, f"cat >/etc/{name}.conf", input=NGINX % {"name": name, "port": port})
    return f"/usr/sbin/nginx -c /etc/{name}.conf"


def add_services(cluster):
    """web-rg runs on node1, shop-rg on node2, wiki-rg on node3.  shop-rg has four resources."""
    for name, address, port, nodes in (("web", "app1", 80, "node1,node3,node2"), ("shop", "app2", 81, "node2,node3,node1"),
                                       ("wiki", "app3", 82, "node3,node2")):
        do(cluster, f"cluster service add {name} --address {address} --port {port} -n {nodes} --run", server(cluster, name, port))
    for name, port, needs in (("shop-cache", 6379, "shop-ip"), ("shop-api", 8080, "shop-ip,shop-cache")):
        do(cluster, f"clresource create -g shop-rg -t SUNW.gds -p Port_list={port}/tcp -p Resource_dependencies={needs} -p",
           f"Start_command={server(cluster, name, port)}", name)
    do(cluster, "clresource set -p Resource_dependencies+=shop-api shop")
