"""docs/from-keepalived.md, with Debian's keepalived and the units of Debian's servers."""
from machines import Failure, Machine, Site, each, wait
from manual import expect, sections, type_blocks, wait_members

PAGE = "docs/from-keepalived.md"
PACKAGES = "./parhelion_*.deb ./parhelion-agents_*.deb keepalived haproxy nginx dnsmasq"
HAPROXY = """frontend web
    bind :80
    http-request return status 200 content-type text/plain string {}
"""


def downloads() -> list[list[str]]:
    return [PACKAGES.split(), ["curl", "bind9-host"]]


def prepare(node: Machine) -> None:
    node.sh(f"apt install {PACKAGES}; systemctl disable --now nginx dnsmasq")
    node.sh(f"echo '{HAPROXY.format(node.name)}' >>/etc/haproxy/haproxy.cfg; systemctl restart haproxy")
    node.write("/etc/dnsmasq.d/test", f"no-resolv\ntxt-record=node.test,{node.name}\n")
    node.write("/var/www/html/index.html", node.name)


def await_answer(site: Site, text: str, ask: str = "curl -sm1 http://10.88.0.201/") -> None:
    wait(lambda: text in site["client"].says(ask), f"{ask} says {text}", 60)


def before(site: Site) -> None:
    """keepalived serves with the configuration of the page, and follows its check"""
    each(site.nodes(), prepare)
    site["client"].sh("apt install curl bind9-host")
    type_blocks(site, sections(PAGE)["An address in front of HAProxy or nginx"][:1])
    for name in ("node1", "node2"):
        site[name].sh("systemctl restart keepalived")
        await_answer(site, "node1")
    site["node1"].sh("systemctl stop haproxy")
    await_answer(site, "node2")
    site["node1"].sh("cluster create --nodes node1,node2,node3 demo; cluster set -p takeover_time=2000")


def front(site: Site) -> None:
    """the cluster takes its place; the address leaves a killed HAProxy, and a node without power"""
    type_blocks(site, sections(PAGE)["An address in front of HAProxy or nginx"][1:])
    await_answer(site, "node1")
    look = "systemctl show -P MainPID haproxy"
    standby = site["node2"].sh(look)
    site["node1"].sh("systemctl kill -s KILL haproxy")
    await_answer(site, "node2")
    expect(standby, site["node2"].sh(look))
    wait(lambda: site["node1"].works("cluster service status web | grep 'Hot standby *node1'"), "a cure")
    site["node2"].cut_power()
    await_answer(site, "node1")
    site["node2"].boot()
    wait_members(site)


def keywords(site: Site) -> None:
    """the commands of the table: a probe's times, a node that is taken out, and preemption"""
    one, other = site["node1"], site["node3"]
    other.sh("cluster service set web -p Thorough_probe_interval=2 -p Probe_timeout=5")
    wait(lambda: other.works("cluster service status web | grep 'Hot standby *node2'"), "the standby")
    other.sh("clnode standby node1")
    await_answer(site, "node2")
    other.sh("clnode unstandby node1; clrg set -p Failback=true web-sa-rg")
    one.cut_power()
    one.boot()
    wait_members(site)
    await_answer(site, "node1")
    other.sh("cluster service remove web")


def scripts(site: Site) -> None:
    """dnsmasq runs on one node, and moves"""
    type_blocks(site, sections(PAGE)["Scripts that start and stop the server"])
    for name in ("node1", "node2"):
        await_answer(site, name, "host -W1 -t txt node.test 10.88.0.202")
        active = [node.name for node in site.nodes() if node.works("systemctl is-active dnsmasq")]
        if active != [name]:
            raise Failure(f"dnsmasq runs on {active}")
        site["node3"].sh("cluster service move dns")


def balancer(site: Site) -> None:
    """each nginx gets clients"""
    type_blocks(site, sections(PAGE)["A load balancer by `virtual_server`"])
    said = site["client"].sh("for n in $(seq 60); do curl -sSm5 http://10.88.0.201/; echo; done")
    if set(said.split()) != {"node1", "node2", "node3"}:
        raise Failure(f"the answers came from {set(said.split())}")


STEPS = [before, front, keywords, scripts, balancer]
