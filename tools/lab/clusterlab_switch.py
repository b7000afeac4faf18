"""The networks of a lab: addresses, cables, and the faults of the cables.

Pure code: it only returns texts for `ip -batch` and `nft -f`.  Faults are data (class Faults).  The rule set is generated from them and
replaced atomically after each change.  So a node that reboots has the same faults as before.
"""

import dataclasses
import itertools
import re

NETWORKS = ("pub0", "priv0", "priv1")   # each is a bridge
SPARE = "pub1"                          # a second cable to the public network, whose interface has no address
LINKS = NETWORKS + (SPARE,)
MAX_NODES = 16
MTU_MIN = 68                    # RFC 791
MAX_CLIENTS = 50
MAX_APPS = 8


class NoSuchThing(Exception):
    """The node or link does not exist.  The message is for the user."""


def node_number(name):
    """('node', 3) for node3."""
    match = re.fullmatch(r"(node|client)([1-9][0-9]?)", name)
    if not match:
        raise NoSuchThing(f"{name}: no such node; nodes are node1, node2, ..., clients are client1, ...")
    return match[1], int(match[2])


def host_part(name):
    """Last byte of the IPv4 addresses of the node.  The IPv6 addresses end with the same digits."""
    if name in ("network", "router"):
        return 254 if name == "router" else 0
    kind, number = node_number(name)
    return number if kind == "node" else 100 + number


def links_of(name):
    return LINKS if name.startswith("node") else LINKS[:1]


def expand_links(name, link):
    """The links that a LINK argument means: one link of the node, or all."""
    if link == "all":
        return links_of(name)
    if link not in links_of(name):
        raise NoSuchThing(f"{name} has no link {link}; it has {', '.join(links_of(name))} (or use all)")
    return (link,)


def device(link):
    """Name of the interface inside a node: its public ones are eth0 and eth1."""
    return link.replace("pub", "eth")


def port(name, link):
    """Name of the interface on the switch."""
    return f"{name}-{link}"


def port_index(name, link):
    """Interface index of the port.  It is fixed, so the keeper knows it before the port exists."""
    return 1000 + 10 * host_part(name) + LINKS.index(link)


def address(name, link, site=0):
    return f"10.{88 + site}.{LINKS.index(link)}.{host_part(name)}"


def address6(name, link, site=0):
    net = LINKS.index(link)
    return f"fd{88 + site}::{host_part(name)}" if net == 0 else f"fd{88 + site}:{net}::{host_part(name)}"


def bridge(link, site=0):
    return ("pub0" if link == SPARE else link) + (f"-site{site}" if site else "")


def mac(name, link):
    """The MAC address.  It is the same after each boot, as on a real machine."""
    return f"02:88:00:00:{LINKS.index(link):02x}:{host_part(name):02x}"


def hosts_file(names, site_of):
    """/etc/hosts of all machines of the lab."""
    lines = ["127.0.0.1 localhost", "::1 localhost ip6-localhost ip6-loopback"]
    for name in names:
        for link in [each for each in links_of(name) if each != SPARE]:
            alias = name if link == "pub0" else port(name, link)
            lines += [f"{each(name, link, site_of.get(name, 0))} {alias}" for each in (address, address6)]
    for i in range(1, MAX_APPS + 1):
        lines += [f"10.88.0.{200 + i} app{i}", f"fd88::{200 + i} app{i}"]
    return "\n".join(lines) + "\n"


# ---- texts for `ip -batch` ----

def bridge_lines(name):
    return [f"link add {name} address 02:88:00:00:00:fe type bridge forward_delay 0 stp_state 0 mcast_snooping 0",
            f"link set {name} addrgenmode none",                # without an address the switch answers no pings
            f"link set {name} up"]


def batch_switch():
    return "\n".join(["link set lo up"] + [line for link in NETWORKS for line in bridge_lines(link)]) + "\n"


def batch_plug(name, pid, cut, site):
    """Plugs cables from the switch into the network namespace of PID.  A cable in `cut` has no carrier."""
    lines = []
    for link in links_of(name):
        lines.append(f"link add {port(name, link)} index {port_index(name, link)} type veth "
                     f"peer name {device(link)} address {mac(name, link)} netns {pid}")
        # With an address the port itself would send frames to the node, also through a cable that is silent.
        lines.append(f"link set {port(name, link)} addrgenmode none")
        lines.append(f"link set {port(name, link)} master {bridge(link, site)} " + ("down" if (name, link) in cut else "up"))
    return "\n".join(lines) + "\n"


def batch_addresses(name, site):
    """For the network namespace of the node."""
    lines = ["link set lo up"]
    for link in links_of(name):
        if link != SPARE:
            lines += [f"addr add {address(name, link, site)}/24 brd + dev {device(link)}",
                      f"addr add {address6(name, link, site)}/64 dev {device(link)} nodad"]
        lines.append(f"link set {device(link)} up")
    return "\n".join(lines) + "\n"


# ---- faults ----

@dataclasses.dataclass
class Faults:
    """The faults of the cables.  A cable is (node, link)."""
    cut: set = dataclasses.field(default_factory=set)         # no carrier
    silent: set = dataclasses.field(default_factory=set)      # carrier, but all frames are lost
    drop: set = dataclasses.field(default_factory=set)        # (from, to, link): frames in this direction are lost
    loss: dict = dataclasses.field(default_factory=dict)      # cable: percentage of lost frames, in both directions
    sides: dict = dataclasses.field(default_factory=dict)     # link: [[node, ...], [node, ...]], a partition
    largest: dict = dataclasses.field(default_factory=dict)   # cable: maximum size in bytes of packets to the node; longer ones are lost
    isolated: set = dataclasses.field(default_factory=set)    # sites that the router does not reach

    def to_json(self):
        return {"cut": sorted(self.cut), "silent": sorted(self.silent), "drop": sorted(self.drop),
                "loss": [[*cable, percent] for cable, percent in sorted(self.loss.items())], "sides": self.sides,
                "largest": [[*cable, size] for cable, size in sorted(self.largest.items())], "isolated": sorted(self.isolated)}

    @classmethod
    def from_json(cls, data):
        return cls(cut={tuple(c) for c in data["cut"]}, silent={tuple(c) for c in data["silent"]},
                   drop={tuple(d) for d in data["drop"]}, sides=data["sides"], isolated=set(data.get("isolated", ())),
                   loss={(name, link): percent for name, link, percent in data["loss"]},
                   largest={(name, link): size for name, link, size in data["largest"]})

    def __bool__(self):
        return bool(self.cut or self.silent or self.drop or self.loss or self.sides or self.largest or self.isolated)

    def clear(self):
        for field in dataclasses.fields(self):
            getattr(self, field.name).clear()

    def deaf_paths(self):
        """(from, to, link): no frame passes."""
        paths = set(self.drop)
        for link, sides in self.sides.items():
            for one, other in itertools.permutations(sides, 2):
                paths |= {(a, b, link) for a in one for b in other}
        return paths


def parse_sides(text, names):
    """"1,2|3" -> [["node1", "node2"], ["node3"]].  Nodes that are not listed can reach all others."""
    sides = []
    for part in text.split("|"):
        side = [f"node{word}" if word.isdigit() else word for word in part.replace(",", " ").split()]
        for name in side:
            if name not in names:
                raise NoSuchThing(f"{name}: no such node in this lab")
        sides.append(side)
    flat = [name for side in sides for name in side]
    if len(flat) != len(set(flat)):
        raise NoSuchThing(f"partition {text}: a node is on two sides")
    return [side for side in sides if side]


def cable_rules(faults):
    rules = []
    dead = {cable for cable, percent in faults.loss.items() if percent >= 100} | faults.silent
    if dead:
        elements = ", ".join(f'"{port(*cable)}"' for cable in sorted(dead))
        rules += [f"iifname {{ {elements} }} drop", f"oifname {{ {elements} }} drop"]
    for cable, percent in sorted(faults.loss.items()):
        if percent < 100:
            rules += [f'{side} "{port(*cable)}" numgen random mod 100 < {percent} drop' for side in ("iifname", "oifname")]
    rules += [f'oifname "{port(*cable)}" meta length > {size} drop' for cable, size in sorted(faults.largest.items())]
    return rules


def ruleset(faults):
    """The complete nftables rules of the switch.  They replace the old ones in one transaction."""
    pairs = ", ".join(f'"{port(a, link)}" . "{port(b, link)}"' for a, b, link in sorted(faults.deaf_paths()))
    rules = ([f"iifname . oifname {{ {pairs} }} drop"] if pairs else []) + cable_rules(faults)
    body = "\n".join("    " + rule for rule in rules)
    return ("table bridge faults\ndelete table bridge faults\n"
            f"table bridge faults {{\n  chain forward {{\n    type filter hook forward priority 0;\n{body}\n  }}\n}}\n")
