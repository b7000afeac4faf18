"""The sites of a lab: each has its own three networks, and the switch is the router between all networks.

Pure code, as clusterlab_switch.py.  Sites are 1, 2 ...; the clients are in site 0, which is never lost.
"""
import itertools

import clusterlab_switch as switch

MAX_SITES = 5
MAX_ROUND_TRIP_MS = 1000
SYSCTLS = ("net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1", "net.ipv4.conf.all.rp_filter=0",
           "net.ipv4.conf.default.rp_filter=0")


def of_nodes(sizes: list[int]) -> dict[str, int]:
    """[2, 1] -> {"node1": 1, "node2": 1, "node3": 2}"""
    sites = [site for site, size in enumerate(sizes, 1) for _ in range(size)]
    return {f"node{number}": site for number, site in enumerate(sites, 1)}


def batch_router(sites: int, is_distant: bool) -> tuple[str, str]:
    """For `ip -batch` and `ip -6 -batch` in the switch."""
    lines = []
    distance = ["link set distance up txqueuelen 10000", "route add default dev distance table 100"]
    for site, link in [(0, "pub0"), *itertools.product(range(1, sites + 1), switch.NETWORKS)]:
        bridge = switch.bridge(link, site)
        lines += switch.bridge_lines(bridge) if site else []
        lines += [f"addr add {switch.address('router', link, site)}/24 dev {bridge}",
                  f"addr add {switch.address6('router', link, site)}/64 dev {bridge} nodad",
                  f"addr add fe80::254/64 dev {bridge} nodad"]
        distance.append(f"rule add iif {bridge} table 100")
    both = distance if is_distant else []
    return "\n".join(lines + both) + "\n", "\n".join(both) + "\n"


def batch_routes(name: str, site: int, sites: int) -> str:
    """For the network namespace of a machine."""
    lines = []
    for address, length in ((switch.address, 24), (switch.address6, 64)):
        lines.append(f"route add default via {address('router', 'pub0', site)}")
        for link in set(switch.links_of(name)) & {"priv0", "priv1"}:
            via = address("router", link, site)
            lines += [f"route add {address('network', link, other)}/{length} via {via}"
                      for other in range(1, sites + 1) if other != site]
    return "\n".join(lines) + "\n"


def ruleset(faults: switch.Faults, site_of: dict[str, int]) -> str:
    """Routed frames do not pass the chain of switch.ruleset(): they leave one bridge and enter another."""
    rules = switch.cable_rules(faults)
    for sender, receiver, link in sorted(faults.deaf_paths()):
        site, to = site_of.get(sender, 0), f'oifname "{switch.port(receiver, link)}"'
        if link != switch.SPARE:
            rules += [f"ip saddr {switch.address(sender, link, site)} {to} drop",
                      f"ip6 saddr {switch.address6(sender, link, site)} {to} drop"]
    rules += [f'{side} "{switch.port(name, link)}" drop' for name, site in site_of.items()
              if site in faults.isolated for link in switch.LINKS for side in ("iifname", "oifname")]
    body = "\n".join(rules)
    chains = "".join(f"chain {hook} {{\ntype filter hook {hook} priority 0;\n{body}\n}}\n"
                     for hook in ("input", "output"))
    return f"table bridge faults {{\n{chains}}}\n"
