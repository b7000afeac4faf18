#!/usr/bin/python3
"""The demo: three simulated machines with real daemons run nginx behind a logical host name.  A client sends a request every 5 ms.
The server is moved, then killed, then its machine loses power, and the next one its network cable.  Then a database loses its primary.

    demo.py STAGE [--keep] [--log]       STAGE: staged installation (DESTDIR); --keep: the lab stays up; --log: shows how long each step
                                         took, and what the cluster logged

On a terminal, an animation shows the machines, the node that runs the service, and whether the client gets answers.  At the end the lab
stays up for a look at the manager, until you press Enter.
"""
import argparse
import contextlib
import os
import select
import sys
import threading
import time

from clusterlab_lib import Lab, LabError
from cluster_lab import Client, Cluster
from demo_database import play_database
from manager_lab import USERS, Manager

GROUP, ADDRESS, NODES = "web-rg", "app1", 3
RUN = f"/usr/sbin/nginx -c /etc/nginx-{GROUP}.conf -g 'daemon off;'"
CELLS, CELL_S = 64, 0.05        # width of the client's line, and time per cell
GAP_SHOWN_S = 0.05
VISIT_S = 120                   # the demo ends by itself when no browser has been connected for this time

TTY = sys.stdout.isatty()


def colour(code, text):
    return f"\033[{code}m{text}\033[0m" if TTY else text


class Picture(threading.Thread):
    """Redraws the animation ten times a second, below the printed text.  Without a terminal, only the text is printed."""

    def __init__(self):
        super().__init__(daemon=True)
        self.lock, self.lines, self.client, self.dark, self.over = threading.Lock(), 0, None, set(), False

    def run(self):
        while TTY and not self.over:
            with self.lock:
                self.draw()
            time.sleep(0.1)

    def say(self, text=""):
        with self.lock:
            self.wipe()
            print(text, flush=True)
            self.draw()

    def wipe(self):
        if self.lines:
            print(f"\033[{self.lines}A\033[J", end="")
        self.lines = 0

    def draw(self):
        if not TTY or not self.client:
            return
        frame = [*self.machines(), "", self.answers()]
        self.wipe()
        print("\n".join(frame), flush=True)
        self.lines = len(frame)

    def machines(self):
        where = self.where()
        inside = {n: colour("31", "  no power  ") if n in self.dark else colour("1;32", "  \u25cf nginx   ") if n == where else " " * 12
                  for n in (f"node{i + 1}" for i in range(NODES))}
        return ["", "   " + "   ".join(f" {n:<13}" for n in inside), "   " + "   ".join("\u256d" + "\u2500" * 12 + "\u256e" for _ in inside),
                "   " + "   ".join(f"\u2502{text}\u2502" for text in inside.values()),
                "   " + "   ".join("\u2570" + "\u2500" * 12 + "\u256f" for _ in inside)]

    def where(self):
        """The node that answered last."""
        with self.client.changed:
            told = [e.get("after") or e.get("body") for e in self.client.events if e["event"] in ("first", "gap")]
        return told[-1] if told else None

    def answers(self):
        """One cell per 50 ms, which shows whether the client had to wait."""
        now = time.monotonic()
        with self.client.changed:
            gaps = [(e["from"], e["to"]) for e in self.client.events if e["event"] == "gap" and e["to"] - e["from"] > GAP_SHOWN_S]
        cells = ""
        for i in range(CELLS):
            begin = now - (CELLS - i) * CELL_S
            waits = any(a < begin + CELL_S and b > begin for a, b in gaps)
            cells += colour("31", "\u2591") if waits else colour("32", "\u2588")
        return f"   a client  {cells}  http://{ADDRESS}/"

    def end(self):
        with self.lock:
            self.over, self.lines = True, 0
            if self.client:
                self.client.stop()
            self.client = None


class Demo(Cluster):
    """A cluster that prints its commands."""

    def __init__(self, lab, stage, picture, log):
        super().__init__(lab, stage)
        self.say, self.log_wanted, self.manager = picture.say, log, Manager(self)

    def head(self, text):
        self.say("\n" + colour("1;36", text))

    def detail(self, text):
        if self.log_wanted:
            self.say(text.rstrip())

    def run(self, node, *command):
        self.say(colour("2", f"   {node}# ") + " ".join(f"\"{c}\"" if " " in c else c for c in command))
        done = self.cmd(node, *command)
        if done.returncode:
            raise LabError((done.stderr or done.stdout).strip())
        return done.stdout


def method_runs(entries, since_ms):
    """(method, resource, begin ms, duration ms) of the group's methods since a wall-clock time."""
    for entry in entries:
        message = entry.get("msg", {})
        if entry.get("e") == "msg" and message.get("t") == "rgm.rep" and message.get("rg") == GROUP:
            for run in message.get("runs", []):
                if run["at"] >= since_ms:
                    yield run["method"], run["rs"], run["at"], run["ms"]


def explain_crash(entries, crash_ms, gap):
    """Splits the gap into detection by corosync, the rest of the lease, the methods of the agent, and the remaining time of Parhelion."""
    view = dead = None
    for entry in entries:
        if entry.get("m", 0) < crash_ms:
            continue
        if entry["e"] == "view" and view is None:
            view = entry["m"]
        if entry["e"] == "msg" and entry["msg"].get("t") == "dead" and dead is None:
            dead = entry["m"]
            since = entry["w"]
    if view is None or dead is None:
        return []
    agent = sum(r[3] for r in method_runs(entries, since - 5) if "Monitor" not in r[0])
    detection, lease = view - crash_ms, dead - view
    before = max(0.0, crash_ms - gap["from"] * 1000)
    return [("detection (corosync: token + consensus)", detection),
            ("rest of the lease: until the lost node is certainly dead", lease),
            ("methods of the agent (bring the address up, start and probe nginx)", agent),
            ("Parhelion", max(0.0, gap["ms"] - before - detection - lease - agent))]


def longest_gap(client, since):
    """The longest gap that ended after this time.  One action may cause several gaps."""
    time.sleep(0.3)                     # wait for gaps that end late
    with client.changed:
        gaps = [e for e in client.events if e["event"] == "gap" and e["to"] > since]
    return max(gaps, key=lambda gap: gap["ms"], default=None)


def tell_gap(demo, gap, parts):
    """Prints the gap, and returns the text for the result table.  labprobe reports only gaps of at least 25 ms."""
    shown = f"{gap['ms']:.0f} ms" if gap else "below 25 ms"
    demo.say(f"   the client had no answer for {colour('1;33', shown)}")
    for label, value in parts if gap else []:
        demo.detail(f"      {value:7.0f} ms  {label}")
    return shown


def agent_ms(demo, since_ms):
    return sum(run[3] for run in method_runs(demo.journal("node1"), since_ms - 5) if "Monitor" not in run[0])


def act(demo, client, node, *command):
    """Runs a command that interrupts the service.  Returns the gap; the log also shows the time of the agent's methods."""
    wall, began = time.time() * 1000, time.monotonic()
    demo.run(node, *command)
    demo.wait_online(GROUP)
    gap = longest_gap(client, began)
    agent = agent_ms(demo, wall)
    return tell_gap(demo, gap, [("methods of the agent (Stop, Start of address and server)", agent),
                                ("Parhelion", max(0.0, (gap["ms"] if gap else 0) - agent))])


def lose_power(demo, client, picture):
    crash_ms = demo.lab.crash("node2") / 1e6
    picture.dark.add("node2")
    gap = client.gap_after(crash_ms / 1000)
    if not gap:
        raise LabError("the service did not come back")
    shown = tell_gap(demo, gap, explain_crash(demo.journal("node1"), crash_ms, gap))
    demo.say(f"   {demo.wait_online(GROUP)} has taken over and answers")
    return shown


def pull_cable(demo, client):
    """The machine still runs and is a member, but no client can reach it."""
    node, began = demo.wait_online(GROUP), time.monotonic()
    demo.lab.cut(node, "pub0")
    gap = client.gap_after(began)
    if not gap:
        raise LabError("the service did not move to a machine that clients can reach")
    shown = tell_gap(demo, gap, [])
    demo.say(f"   {node} has lost its public network, so {demo.wait_online(GROUP, node='node2')} serves the clients")
    demo.lab.heal(node)
    return shown


def play(demo, picture, lab):
    demo.say("Three simulated machines on this host run nginx. A client sends a request every 5 ms.")
    demo.manager.up(nodes=NODES)
    demo.web_files(GROUP)
    demo.head("Make an ordinary nginx highly available")
    demo.detail(demo.run("node1", "cluster", "service", "add", "web", "--address", ADDRESS, "--port", "80", "--run", RUN))
    client = picture.client = Client(lab, f"{ADDRESS}:80")
    if not client.wait("first"):
        raise LabError("the client got no answer")
    time.sleep(2)
    demo.head("Move it to another machine, under load")
    results = [("moved to another machine", act(demo, client, "node1", "clrg", "switch", "-n", "node2", GROUP))]
    time.sleep(2)
    demo.head("Kill the server")
    results.append(("server killed", act(demo, client, "node2", "pkill", "-9", "-x", "nginx")))
    time.sleep(2)
    demo.head("Cut the power of its machine")
    results.append(("machine lost", lose_power(demo, client, picture)))
    time.sleep(2)
    demo.head("Switch the power on again")
    lab.boot("node2")
    demo.wait_members()
    picture.dark.clear()
    demo.say("   node2 is a member again, and ready to take over")
    time.sleep(1)
    demo.head("Pull the public network cable of the machine that serves")
    results.append(("network cable pulled", pull_cable(demo, client)))
    demo.detail("\n" + demo.cmd("node1", "cluster", "timeline", "-g", GROUP, "--since", "60").stdout)
    demo.head("Time without an answer")
    for name, shown in results:
        demo.say(f"   {name:<28} {shown:>12}")
    return client


def farewell(demo, args):
    if not args.keep:
        demo.say("\n   make demo LOG=1 shows how long each step took. KEEP=1 leaves the machines running, so that you can try commands.")
        return
    demo.say(f"""
   The lab is still up.  Try:
      clusterlab --lab {args.lab} exec node1 cluster status --short
      clusterlab --lab {args.lab} exec node1 clrg switch -n node3 {GROUP}
      clusterlab --lab {args.lab} crash node1            (then: boot node1)
      clusterlab --lab {args.lab} partition '1|2,3'      (then: heal)
      clusterlab --lab {args.lab} shell node2
      clusterlab --lab {args.lab} down
   clusterlab is {os.path.join(os.path.dirname(os.path.abspath(__file__)), 'clusterlab')}""")


def wait_for_visit(demo):
    """Returns after Enter or Ctrl-C, or when nobody looks at the page."""
    deadline = time.monotonic() + VISIT_S
    with contextlib.suppress(KeyboardInterrupt):
        while time.monotonic() < deadline:
            if select.select([sys.stdin], [], [], 1)[0]:
                sys.stdin.readline()
                return
            if demo.manager.has_visitors():
                deadline = time.monotonic() + VISIT_S


def show_manager(demo, keep):
    manager = demo.manager
    manager.wait_alive("node1")
    status = manager.login("read").get("status")
    waits = not keep and TTY and sys.stdin.isatty() and os.tcgetpgrp(0) == os.getpgrp()
    demo.head("See the cluster in your browser")
    demo.say(f"   The manager shows {len(status['nodes'])} nodes and {status['groups'][0]['name']}. "
             "Your browser will warn, because the lab has made its own certificate.")
    demo.say(f"   Users, only inside the lab: {', '.join(f'{user} ({role})' for role, user in reversed(USERS.items()))}. Password: {manager.password}")
    if waits:
        demo.say("   Press Enter to remove the lab. Without a browser it is removed after two minutes.")
    elif not keep:
        demo.say("   There is no terminal, so the lab is removed now, and this address with it. To keep both: make demo KEEP=1")
    demo.say(f"\n   {colour('1;4', manager.urls['node1'] + '/')}")
    if waits:
        wait_for_visit(demo)


def main():
    parser = argparse.ArgumentParser(description="The demo of Parhelion.")
    parser.add_argument("stage")
    parser.add_argument("--keep", action="store_true")
    parser.add_argument("--log", action="store_true")
    parser.add_argument("--lab", default="demo")
    args = parser.parse_args()
    lab, picture = Lab(args.lab), Picture()
    lab.down()
    demo, client = Demo(lab, os.path.abspath(args.stage), picture, args.log), None
    picture.start()
    try:
        client = play(demo, picture, lab)
        picture.end()
        play_database(demo)
        farewell(demo, args)
        show_manager(demo, args.keep)
    except LabError as error:
        demo.say(colour("31", f"\ndemo: {error}"))
        for node in demo.nodes() if lab.names() else []:
            demo.say("\n".join(f"   {node}: {line}" for line in demo.log(node).splitlines()[-10:]))
        return 1
    finally:
        picture.end()
        if not args.keep:
            lab.down()
    return 0


if __name__ == "__main__":
    sys.exit(main())
