"""A web server with a hot standby, whose faults are files."""
import json

from service_tools import attempt, each, sh

# app VERSION [ADDRESS]: answers with its version and node, on TCP and UDP.
APP = """#!/usr/bin/python3 -Su
import os, signal, socket, sys, threading, time
def load(*_):
    global version
    version = open(sys.argv[1]).read().strip() if "/" in sys.argv[1] else sys.argv[1]
load()
signal.signal(signal.SIGHUP, load)
host, port = (sys.argv[2:] or ["::"])[0], int(os.environ.get("PORT", 8000))
family = socket.AF_INET6 if ":" in host else socket.AF_INET
if version == "exits":
    sys.exit("this version cannot start")
def answer():
    return f"{version} {socket.gethostname()}\\n".encode()
def echo():
    udp = socket.socket(family, socket.SOCK_DGRAM)
    udp.bind((host, port))
    while True:
        udp.sendto(answer(), udp.recvfrom(99)[1])
def serve(client):
    with client:
        try:
            while request := client.recv(999):
                is_ill = os.path.exists("/run/broken") or version == "errs" and time.monotonic() > began + 2
                client.sendall(b"HTTP/1.0 %d X\\r\\n\\r\\n" % (500 if is_ill else 200) + answer())
                if not request.startswith(b"KEEP"):
                    break
        except OSError:
            pass
began = time.monotonic()
threading.Thread(target=echo, daemon=True).start()
server = socket.create_server((host, port), family=family, dualstack_ipv6=host == "::")
while True:
    threading.Thread(target=serve, args=server.accept()[:1], daemon=True).start()
"""
PLAIN = ("cluster service add web --address app1 --port 8000 --probe http://localhost:8000/ "
         "--run '/opt/app v1'")
ADD = f"{PLAIN} --hot-standby"
NODES = ["node1", "node2", "node3"]


def install(cluster):
    each(cluster, "cat >/opt/app; chmod 755 /opt/app", input=APP)


def remove(cluster):
    each(cluster, "rm -f /run/broken")
    for name in ("more", "web"):
        attempt(cluster, f"cluster operation wait {name} || :; cluster service remove {name}")
    assert sh(cluster, "clrg list") == ""


def answer(cluster, url="http://app1:8000/"):
    return cluster.lab.exec("client1", "curl", "-sgm", "2", url, check=False).stdout.strip()


def await_answer(cluster, text, url="http://app1:8000/"):
    cluster.wait_for(lambda _: answer(cluster, url) == text, "node1", 30, f"{text} from {url}")


def listing(cluster, node="node1"):
    return next(one for one in json.loads(sh(cluster, "cluster service list --json", node))
                if one["name"] == "web")


def pids(cluster):
    return {node: cluster.lab.exec(node, "pgrep", "-x", "app", check=False).stdout.strip() for node in NODES}


def await_standbys(cluster):
    cluster.wait_for(lambda _: len(listing(cluster)["standbys"]) == 2 and
                     "of web-rg" not in attempt(cluster, "cluster status --short")[1],
                     "node1", 60, "two standbys that are well")
