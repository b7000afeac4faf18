"""Patch day: cluster roll reboots each machine, under clients that do not retry."""
import json

from machines import Failure, Site, each, wait
from manual import expect, wait_members

PACKAGES = "./parhelion_*.deb ./parhelion-agents_*.deb nginx"
NGINX = "events {} http { server { listen 80; root /srv; limit_rate 200k; } }\n"
# Each request has one connection, and notes its exit code.  The download takes half a second.
ASK = """while [ ! -e /run/enough ]; do
    curl -sfm30 -o /dev/null http://app1/$1; echo $?; sleep 0.02
done >/run/$1
"""
FILES = {"small": 100, "large": 100_000}
PATCH = "echo $(hostname) $(pgrep -c nginx) >>/shared/patched\n"
ROLL_S = 600


def downloads() -> list[list[str]]:
    return [PACKAGES.split()]


def serve(site: Site) -> None:
    """nginx serves two clients that ask all the time"""
    for node in site.nodes():
        node.write("/etc/web.conf", NGINX)
        node.write("/root/patch", PATCH)
        for name, size in FILES.items():
            node.write(f"/srv/{name}", "x" * size)
    each(site.nodes(), lambda node: node.sh(f"apt install {PACKAGES}; systemctl disable --now nginx"))
    site["node1"].sh("cluster create --nodes node1,node2,node3 demo; cluster set -p takeover_time=2000")
    site["node1"].sh("cluster service add web --address app1 --port 80 "
                     "--run \"/usr/sbin/nginx -c /etc/web.conf -g 'daemon off;'\"")
    site["client"].write("/root/ask", ASK)
    for name in FILES:
        site["client"].sh(f"systemd-run --unit=ask-{name} sh /root/ask {name}")


def roll(site: Site) -> str:
    """the roll patches and reboots each node once, also the one on which it was typed"""
    booted: list[str] = []

    def has_ended() -> bool:
        for name in ("node1", "node2", "node3"):
            if not site[name].is_up():      # systemd-nspawn ends at a reboot
                booted.append(name)
                site[name].boot()
        status, output = site["node2"].attempt("cluster operation list --json 2>/dev/null")
        return not status and any("ended" in one for one in json.loads(output)["operations"])

    site["node1"].sh("systemd-run --unit=terminal /usr/cluster/bin/cluster roll --reboot -- sh /root/patch")
    wait(has_ended, "the roll has ended", ROLL_S)
    wait_members(site)
    expect("The roll is done.", site["node1"].sh("cluster operation wait cluster.roll"))
    patched = site["node1"].sh("cat /shared/patched").splitlines()
    if sorted(booted) != ["node1", "node2", "node3"] or patched != [f"{name} 0" for name in booted]:
        raise Failure(f"booted: {booted}; patched, with the number of nginx processes: {patched}")
    return ", ".join(booted)


def no_request_has_failed(site: Site) -> str:
    """no request has failed"""
    client = site["client"]
    client.sh("touch /run/enough")
    wait(lambda: not client.works("systemctl is-active ask-small ask-large"), "the clients have ended")
    codes = {name: client.sh(f"cat /run/{name}").split() for name in FILES}
    failed = {name: [code for code in codes[name] if code != "0"] for name in FILES}
    if any(failed.values()) or not all(codes.values()):
        raise Failure(f"exit codes of curl: {failed}, of {sum(map(len, codes.values()))} requests")
    return f"{len(codes['small'])} small requests, {len(codes['large'])} downloads"


STEPS = (serve, roll, no_request_has_failed)
