"""What an administrator does with whole machines, and what happens to them."""
import collections
import contextlib
import functools
import http.client
import json
import re
import threading
import time

import image
from machines import Failure, each, tree_of, wait
from manual import expect, sections, type_blocks, wait_online
from rack import NETWORKS, SLOWDOWN

NODES = "node1", "node2", "node3"
# Emulated processors need minutes for apt, so the servers and the dependencies of our packages are there.
PACKAGES = [*image.BASE, *"""chrony nginx postgresql mariadb-server mariadb-backup libfuse3-4 libiscsi7
    libjansson4 libmicrohttpd12t64 libuv1t64""".split()]
NGINX = """daemon off; pid /run/{0}.pid; events {{}}
http {{ server {{ listen {1}; return 200 $hostname; }} }}
"""
# The address and the port of a service on each kind of network.
FAILOVER = {kind: (f"{prefix}.210", 8010 + n) for n, (kind, (prefix, _)) in enumerate(NETWORKS.items())}
SCALABLE = {kind: (f"{prefix}.220", 8020 + n) for n, (kind, (prefix, _)) in enumerate(NETWORKS.items())}
SERVICES = [*FAILOVER.values(), *SCALABLE.values()]
SQL = {"db": "PGPASSWORD=change-me PGCONNECT_TIMEOUT=10 psql -h 10.88.0.202 -U anna shop -qAtc",
       "maria": "mariadb --no-defaults --connect-timeout=10 -h 10.88.0.203 -uanna -pchange-me shop -Ne"}
FORBIDDEN = "/srv/forbidden"


def system(_):
    """With the profile of mariadbd from Debian testing, because Debian 13 has an empty one."""
    profile = tree_of("unpack-debian", "forky", "mariadb-server") / "etc/apparmor.d/mariadbd"
    return image.System(tree_of("fresh-debian", "trixie", *PACKAGES), (profile,), ("mariadb",))


def ask(service):
    """The node that has answered, or the error."""
    with contextlib.closing(http.client.HTTPConnection(*service, timeout=15 * SLOWDOWN)) as connection:
        try:
            connection.request("GET", "/")
            return connection.getresponse().read().decode()
        except (OSError, http.client.HTTPException) as error:
            return f"{service[0]}: {error!r}"


class Clients:
    """One for each service.  They ask all the time and do not retry; no request may fail."""

    def __init__(self):
        self.answers, self.waits, self.enough = [], [], threading.Event()
        self.threads = [threading.Thread(target=self.visit, args=[service]) for service in SERVICES]

    def visit(self, service):
        while not self.enough.wait(0.1):
            began = time.monotonic()
            self.answers.append(ask(service))
            self.waits.append(time.monotonic() - began)

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, error, *_):
        self.enough.set()
        for thread in self.threads:
            thread.join()
        if not error and set(self.answers) - set(NODES):
            raise Failure(f"requests have failed: {collections.Counter(self.answers)}")

    def __str__(self):
        return f"{len(self.answers)} requests, the slowest {max(self.waits):.1f} s"


def status(node):
    return " ".join(node.says("cluster status --short").split())


def all_nodes_answer(kind):
    answers = set()
    for _ in range(60):
        answers.add(ask(SCALABLE[kind]))
        if answers - set(NODES):
            break
    if answers != set(NODES):
        raise Failure(f"the scalable service on the {kind} must answer from each node, but gave: {answers}")


def add_service(site, name, service, option=""):
    address, port = service
    each(site.nodes(), lambda node: node.write(f"/etc/{name}.conf", NGINX.format(name, port)))
    site["node1"].sh(f"cluster service add {name} {option} --address {address} --port {port} "
                     f"--run '/usr/sbin/nginx -c /etc/{name}.conf'")


def commit_to_both(site, number):
    for name, sql in SQL.items():
        wait(lambda: site["client"].works(f"{sql} 'insert into t values ({number})'"), f"{name} commits", 300)


def both_have(site, number):
    for sql in SQL.values():
        expect(str(number), site["client"].sh(f"{sql} 'select x from t'"))


def quickstart(site):
    """the quickstart, with longer timers"""
    for node in site.nodes():
        expect("/usr/sbin/chronyd (enforce)\nmariadbd (enforce)",
               node.sh("cat /sys/kernel/security/apparmor/profiles"))
    for blocks in sections("docs/quickstart.md").values():
        type_blocks(site, blocks)
    expect(f"takeover_time {image.TAKEOVER_MS}", site["node1"].sh("cluster timers"))


def time_peers(site):
    """chronyd finds its peers by their private names"""
    each(site.nodes(), lambda node: node.sh("systemctl restart chrony"))
    for node in site.nodes():
        wait(lambda: len(re.findall(r"^=. 172\.16\.", node.says("chronyc -n sources"), re.M)) == 2,
             f"{node.name} has two peers")


def mariadb(site):
    """a replicated MariaDB under its profile: a setting, copies, a switchover"""
    site["node1"].sh("cluster database create -t mariadb -s max_connections=50 --address 10.88.0.203 maria")
    wait_online(site, "maria-rg").sh("mariadb -e \"create database shop; create table shop.t(x int); "
                                     "grant all on shop.* to anna identified by 'change-me'\"")
    commit_to_both(site, 1001)
    site["node1"].sh("cluster database switch -n node2 maria")
    both_have(site, 1001)


def backup(site):
    """a backup of MariaDB and its restore test work under AppArmor"""
    each(site.nodes(), lambda node: node.sh("chown mysql /mnt/backups"))     # 9p caches the owner
    site["node1"].sh("""cluster database set -p Backup=/mnt/backups maria
        cluster database backup --full maria
        cluster database verify maria""")


def scalable_service(site):
    """a scalable service on the VLAN answers from each node"""
    add_service(site, "all-vlan", SCALABLE["vlan"], "--scalable")
    all_nodes_answer("vlan")


def more_networks(site):
    """scalable services on the bond, a bridge and the VLAN answer from each node"""
    for node in site.nodes():
        for path, text in image.more_networks(node.number).items():
            node.write(path, text)
        node.sh("networkctl reload; "
                "/usr/lib/systemd/systemd-networkd-wait-online -i br0:routable -i bond0:routable")
    for kind in "bond", "bridge":
        add_service(site, f"all-{kind}", SCALABLE[kind], "--scalable")
    for kind in NETWORKS:
        all_nodes_answer(kind)


def switchovers(site):
    """on each kind of network, a switchover holds new clients back, and fails no request"""
    for kind in NETWORKS:
        add_service(site, kind, FAILOVER[kind])
    with Clients() as clients:
        for node in "node2", "node1":
            site[node].sh(f"clrg switch -n {node} " + " ".join(f"{kind}-rg" for kind in NETWORKS))
    return str(clients)


def gate(site):
    """on each kind of network, the gate silences the addresses of a node that has lost the interconnect"""
    one, client = site["node1"], site["client"]

    def pings(host):
        return [client.works(f"ping -c1 -W2 {prefix}.{host}") for prefix, _ in NETWORKS.values()]

    def check(floating):
        if (answers := [pings(1), pings(210)]) != [[True] * 3, [floating] * 3]:
            raise Failure(f"answers of the own and the floating addresses of node1: {answers}")

    check(floating=True)
    for prefix, adapter in NETWORKS.values():       # the client goes on sending to node1
        mac = json.loads(client.sh(f"ip -j neighbour show {prefix}.1"))[0]["lladdr"]
        client.sh(f"ip neighbour replace {prefix}.210 dev {adapter} lladdr {mac}")
    check(floating=True)
    one.plug(image.INTERCONNECT, False)
    wait(lambda: any(".210/" in site[name].says("ip address") for name in NODES[1:]), "a takeover has begun")
    check(floating=False)
    expect("\n".join(address for address, _ in FAILOVER.values()), one.sh("ip address"))
    one.plug(image.INTERCONNECT, True)
    client.sh("ip neighbour flush all nud permanent")
    site.wait_well()


def pulled_cable(site):
    """a pulled cable of the bond is a problem of the status, moves nothing, and fails no request"""
    holder = wait_online(site, "vlan-rg")
    other = next(node for node in site.nodes() if node is not holder)
    port = holder.sh("cat /sys/class/net/bond0/bonding/active_slave").strip()
    with Clients() as clients:
        holder.plug([port], False)
        wait(lambda: f"Bond bond0 of {holder.name} has lost its port {port}" in status(other),
             "the status reports the lost port")
        for kind in NETWORKS:
            all_nodes_answer(kind)
        holder.plug([port], True)
        site.wait_well()
    expect(holder.name, ask(FAILOVER["vlan"]))
    return str(clients)


def restart_of_networkd(site):
    """a restart of networkd on all nodes moves nothing, and fails no request"""
    before = [ask(service) for service in FAILOVER.values()]
    with Clients() as clients:
        each(site.nodes(), lambda node: node.sh("systemctl restart systemd-networkd; "
                                                "/usr/lib/systemd/systemd-networkd-wait-online"))
        commit_to_both(site, 1002)
        site.wait_well()
        for kind in NETWORKS:
            all_nodes_answer(kind)
    expect(" ".join(before), " ".join(map(ask, FAILOVER.values())))
    return str(clients)


def power_cut(site):
    """a power cut of the primary of both databases loses no commit"""
    victim = wait_online(site, "db-rg")
    victim.sh(f"cluster database switch -n {victim.name} maria")
    site.wait_well()
    commit_to_both(site, 1003)
    victim.cut_power()
    commit_to_both(site, 1004)
    both_have(site, 1003)
    for service in SERVICES:
        wait(lambda: ask(service) in NODES, f"{service} answers")
    victim.boot()
    site.wait_well()


def roll(site):
    """cluster roll --reboot reboots each node once, and fails no request"""
    with Clients() as clients:
        site.roll()
    both_have(site, 1004)
    site.wait_well()
    return str(clients)


def denied_starts(site):
    """when AppArmor denies the start of a service or a database, the status or the command says so"""
    one = site["node1"]
    each(site.nodes(), lambda node: node.sh(f"install -d -o mysql {FORBIDDEN}; touch {FORBIDDEN}/time.conf"))
    one.sh("clrt register SUNW.gds || :; clrg create -n node1 time-rg; clrs create -g time-rg -t SUNW.gds "
           "-p Network_aware=false -p Probe_command=/bin/false "
           f"-p Start_command='/usr/sbin/chronyd -dxf {FORBIDDEN}/time.conf' time; ! clrg online -eM time-rg")
    expect(f'profile /usr/sbin/chronyd has denied "open {FORBIDDEN}/time.conf"', status(site["node2"]))
    expect(f"profile mariadbd has denied\n{FORBIDDEN}", one.sh(
        f"! cluster database create -t mariadb --port 3307 --data-dir {FORBIDDEN}/data other"))
    expect(FORBIDDEN, "".join(site.denials()))      # so the other steps would have seen theirs


def local_rule(site):
    """the local rule of the manual admits another data directory"""
    each(site.nodes(), lambda node: node.sh(
        f"echo '{FORBIDDEN}*/{{,**}} rwk,' >>/etc/apparmor.d/local/mariadbd\n"
        "apparmor_parser -r /etc/apparmor.d/mariadbd"))
    site["node1"].sh("! clrg list other-rg || cluster database remove other\n"
                     "cluster database create -t mariadb -n node1,node2 --port 3307 "
                     f"--data-dir {FORBIDDEN}/data other")


def without_denials(step):
    @functools.wraps(step)
    def checked(site):
        remark = step(site)
        if denials := [line for line in site.denials() if FORBIDDEN not in line]:
            raise Failure("\n".join(["AppArmor has denied:", *denials]))
        if len(site.nodes()) < len(NODES):
            raise Failure("a machine has ended; see its console")
        return remark
    return checked


STEPS = [without_denials(step) for step in (
    quickstart, time_peers, mariadb, backup, scalable_service, more_networks, switchovers, gate,
    pulled_cable, restart_of_networkd, power_cut, roll, denied_starts, local_rule)]
