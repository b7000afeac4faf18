"""docs/stack.md: a whole stack, a new certificate, a power cut and a new machine."""
from machines import Failure, Machine, Site, each, wait
from manual import expect, installs, sections, type_blocks, wait_members, wait_online

PAGE = "docs/stack.md"
COMMANDS_MOST = 25
APP = """import http.server
http.server.test(http.server.SimpleHTTPRequestHandler, port=8000)
"""
# The machines are containers themselves: they have no overlay file system and no keyring for podman, and may
# not raise limits.
STORAGE = '[storage]\ndriver="vfs"\nrunroot="/run/containers"\ngraphroot="/var/lib/containers/storage"\n'
CONTAINERS = """[containers]
default_ulimits=["nofile=1024:1024", "nproc=1024:1024"]
keyring=false
volumes=["/usr:/usr:ro"]
"""
# Each import gives an image another id, so the nodes load one that node1 has made.
MAKE_IMAGE = """mkdir -p image/usr; ln -sf usr/bin usr/lib usr/lib64 image/
tar -C image -c . | podman import -q -c 'CMD ["/bin/python3", "-m", "http.server", "9200"]' - localhost/search
podman save -q -o /shared/search.tar localhost/search
"""
LOAD_IMAGE = "podman load -q -i /shared/search.tar"
CERTIFICATE = ("openssl req -x509 -newkey ed25519 -nodes -subj /CN={} -out /shared/cert.pem "
               "-keyout /shared/key.pem")
ASK = ("curl -ksfm2 https://app1/ && curl -sfm2 http://app4:9200/ && redis-cli -h app3 ping | grep PONG && "
       "pg_isready -h app2")
SUBJECT = "curl -kvsm5 https://app1/ 2>&1 | grep subject:"


def downloads() -> list[list[str]]:
    return [*installs(PAGE), ["openssl"]]


def prepare(node: Machine) -> None:
    node.write("/opt/shop/app.py", APP)
    node.sh("mkdir /etc/shop; cp /shared/first/*.pem /etc/shop")
    for kind, argument, text in sections(PAGE)["Prepare each machine"]:
        if kind == "conf":
            node.write(argument, text)
        else:
            node.sh(text)
    node.write("/etc/containers/storage.conf", STORAGE)
    node.write("/etc/containers/containers.conf", CONTAINERS)


def all_answer(site: Site) -> None:
    wait(lambda: site.nodes()[0].works(ASK), "all services answer")


def set_up(site: Site) -> str:
    """the stack runs, and the whole page has few commands"""
    site["node1"].sh("apt install openssl")
    site["node1"].sh(f"{CERTIFICATE.format('first')}; mkdir /shared/first; mv /shared/*.pem /shared/first")
    each(site.nodes(), prepare)
    site["node1"].sh(MAKE_IMAGE)
    each(site.nodes(), lambda node: node.sh(LOAD_IMAGE))
    create, services = sections(PAGE)["Make the cluster and its services"]
    type_blocks(site, [create])
    site["node1"].sh("cluster set -p takeover_time=2000")
    type_blocks(site, [services])
    all_answer(site)
    expect("vacuum", site["node1"].sh("cluster job list"))
    commands = sum(text.count("\n") for blocks in sections(PAGE).values() for kind, _, text in blocks
                   if kind == "text")
    if commands > COMMANDS_MOST:
        raise Failure(f"the page has {commands} commands")
    return f"{commands} commands"


def renew(site: Site) -> None:
    """a new certificate reaches nginx and the spare nodes"""
    site["node2"].sh(f"{CERTIFICATE.format('second')}; cp /shared/*.pem /etc/shop")
    type_blocks(site, sections(PAGE)["Renew the certificate"])
    wait(lambda: "second" in site["client"].says(SUBJECT), "nginx has the new certificate")


def cut_power(site: Site) -> None:
    """all services and the job leave a machine without power, with the new certificate"""
    groups = ["shop-rg", "web-rg", "cache-rg", "search-rg"]
    site["node1"].sh("cluster database switch -n node3 shop; "
                     f"clrg switch -n node3 {' '.join(groups[1:])}; cluster check -C files")
    site["node3"].cut_power()
    wait_members(site)
    all_answer(site)
    expect("second", site["client"].sh(SUBJECT))
    wait(lambda: wait_online(site, "vacuum-rg") is wait_online(site, "shop-rg"), "the job has followed")


def replace(site: Site) -> None:
    """a new machine serves with the new certificate"""
    prepare(site.add("node4"))
    site["node4"].sh(LOAD_IMAGE)
    type_blocks(site, sections(PAGE)["Replace a machine"])
    all_answer(site)
    if wait_online(site, "web-rg").name != "node4":
        raise Failure("nginx is not on node4")
    expect("second", site["client"].sh(SUBJECT))


STEPS = (set_up, renew, cut_power, replace)
