"""Routed addresses in a lab with sites: the nodes speak BGP with the router, which runs BIRD.

    bgp = Bgp(lab, "frr")       # the daemon of the nodes: "bird" or "frr"
    bgp.start()                 # returns when all sessions are up
    bgp.start_node("node2")     # after a boot
    bgp.next_hop(ADDRESS)       # the node that the router sends the address to

The nodes have the configurations of docs/networks.md.  All daemons end with the lab.
"""
import json

import clusterlab_switch as switch
from clusterlab_lib import Lab
from database_lab import until

ADDRESS, ADDRESS6 = "192.0.2.7", "2001:db8::7"
ROUTER = """router id 10.88.0.254;
protocol device {}
protocol kernel { ipv4 { export all; }; }
protocol kernel { ipv6 { export all; }; }
template bgp node { local as 65000; passive; graceful restart off; error wait time 1, 1; }
"""
SESSION = "protocol bgp %s_%d from node { neighbor %s as 65001; ipv%d { import all; export none; }; }\n"
BIRD = """router id from "eth*";
ipv4 table routed4;
ipv6 table routed6;
protocol device {}
protocol kernel { kernel table 250; learn; ipv4 { table routed4; import all; export none; }; }
protocol kernel { kernel table 250; learn; ipv6 { table routed6; import all; export none; }; }
filter newest { bgp_med = krt_metric; accept; }
protocol bgp { local as 65001; neighbor 10.0.0.254 as 65000;
    ipv4 { table routed4; import none; export filter newest; }; }
protocol bgp { local as 65001; neighbor fd00::254 as 65000;
    ipv6 { table routed6; import none; export filter newest; }; }
"""
FRR = """ip prefix-list routed permit 192.0.2.0/24 ge 32
ipv6 prefix-list routed permit 2001:db8::/64 ge 128
route-map routed4 permit 10
 match ip address prefix-list routed
route-map routed6 permit 10
 match ipv6 address prefix-list routed
route-map nothing deny 10
router bgp 65001
 no bgp default ipv4-unicast
 neighbor 10.0.0.254 remote-as 65000
 neighbor fd00::254 remote-as 65000
 address-family ipv4 unicast
  redistribute connected route-map routed4
  neighbor 10.0.0.254 activate
  neighbor 10.0.0.254 route-map nothing in
  neighbor 10.0.0.254 route-map routed4 out
 exit-address-family
 address-family ipv6 unicast
  redistribute connected route-map routed6
  neighbor fd00::254 activate
  neighbor fd00::254 route-map nothing in
  neighbor fd00::254 route-map routed6 out
 exit-address-family
"""
CONFIGS = {"bird": BIRD, "frr": FRR}
FRR_DAEMON = "/usr/lib/frr/{0} -d -f /run/frr/{0}.conf -P 0 >/dev/null 2>&1"
STARTS = {"bird": "mkdir -p /run/bird; cat >/run/bird.conf; bird -c /run/bird.conf >/dev/null 2>&1",
          "frr": "install -d -o frr -g frr /run/frr; cat >/run/frr/bgpd.conf; : >/run/frr/zebra.conf; "
                 f"{FRR_DAEMON.format('zebra')} && {FRR_DAEMON.format('bgpd')}"}


class Bgp:
    def __init__(self, lab: Lab, daemon: str = "bird", config: str = "") -> None:
        """config: another one for the nodes; 10.0.0.254 and fd00::254 stand for the router."""
        self.lab, self.daemon, self.config = lab, daemon, config or CONFIGS[daemon]
        self.socket = lab.disks / "router.ctl"

    def addresses(self, name: str, site: int) -> tuple[str, str]:
        return switch.address(name, "pub0", site), switch.address6(name, "pub0", site)

    def start(self) -> None:
        if not self.socket.exists():
            self.start_router()
        for node in self.lab.sites():
            self.start_node(node)
        for node in self.lab.sites():
            self.wait_sessions(node)

    def start_router(self) -> None:
        config = self.lab.disks / "router.conf"
        config.write_text(ROUTER + "".join(
            SESSION % (node, family, address, family) for node, site in self.lab.sites().items()
            for family, address in zip((4, 6), self.addresses(node, site))))
        # `down` finds the processes of a lab by this name.
        self.lab.router("bash", "-c", 'exec -a "$0" bird -c "$1" -s "$2" >/dev/null 2>&1',
                        f"labnode: {self.lab.name} switch", config, self.socket)

    def start_node(self, node: str) -> None:
        router, router6 = self.addresses("router", self.lab.sites()[node])
        config = self.config.replace("10.0.0.254", router).replace("fd00::254", router6)
        config = config.replace("local as 65001;", "local as 65001; connect delay time 1;")
        # The router may still have the session from before a crash.
        self.lab.router("birdc", "-s", self.socket, f'restart "{node}_*"')
        self.lab.exec(node, "sh", "-c", STARTS[self.daemon], input=config, check=True)

    def stop_node(self, node: str) -> None:
        """Kills the daemon."""
        self.lab.sh(node, "p='bird|bgpd|zebra'; pkill -KILL -x $p; while pgrep -x $p; do sleep 0.01; done")

    def sessions(self, node: str) -> str:
        return str(self.lab.router("birdc", "-s", self.socket, f'show protocols "{node}_*"'))

    def wait_sessions(self, node: str) -> None:
        wanted = 2 if "fd00::254" in self.config else 1
        until(lambda: self.sessions(node).count("Established") == wanted, lambda: self.sessions(node))

    def next_hop(self, address: str) -> str | None:
        family = "-6" if ":" in address else "-4"
        routes = json.loads(self.lab.router("ip", family, "-j", "route", "show", address))
        return next((node for node, site in self.lab.sites().items() for route in routes
                     if route.get("gateway") in self.addresses(node, site)), None)
