#!/usr/bin/python3
"""Draws docs/failover.svg: the failover of a web server after a power failure, from the journal of a real run in the lab.

    picture.py STAGE FILE
"""
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", os.environ.get("BUILD", "build"), "tools/lab"))

from clusterlab_lib import Lab
from cluster_lab import Client, Cluster

GROUP = "web-rg"
LEFT, WIDTH, ROW = 110, 700, 58
BEFORE, AFTER = 80, 100                 # ms to show before the crash, and after the first answer

STYLE = """text { font: 13px system-ui, sans-serif; fill: #1f2328 } .small { font-size: 11px; fill: #59636e }
.serves { fill: #2da44e } .dead { fill: #cf222e } .waits { fill: #d4d9de } .works { fill: #0969da } .in { fill: #fff; font-size: 11px }
.axis { stroke: #8c959f; stroke-width: 1 }
@media (prefers-color-scheme: dark) { text { fill: #e6edf3 } .small { fill: #9198a1 } .waits { fill: #3d444d } .in { fill: #fff } }"""


def run(stage):
    """{event: ms after the power cut}, and the methods as (name, begin, length)."""
    cluster = Cluster(Lab(f"picture-{os.getpid()}"), stage)
    try:
        cluster.up(nodes=3)
        cluster.web(GROUP, "app1")
        client = Client(cluster.lab, "app1:80")
        client.wait("first")
        cluster.cmd("node1", "scswitch", "-z", "-g", GROUP, "-h", "node2", check=True)
        time.sleep(2)
        cut = cluster.lab.crash("node2") / 1e6
        gap = client.gap_after(cut / 1000)
        cluster.wait_online(GROUP, on="node1")
        client.stop()
        entries = [e for e in cluster.journal("node1") if e.get("m", 0) >= cut]
    finally:
        cluster.lab.down()
    dead = next(e for e in entries if e["e"] == "msg" and e["msg"].get("t") == "dead")
    clock = dead["w"] - dead["m"]       # offset to the wall clock, which method times use
    runs = [(r["rs"], r["at"] - clock - cut, r["ms"]) for e in entries if e["e"] == "msg" and e["msg"].get("t") == "rgm.rep"
            for r in e["msg"].get("runs", []) if r["method"] == "Start"]
    return {"view": next(e for e in entries if e["e"] == "view")["m"] - cut, "dead": dead["m"] - cut,
            "last": gap["from"] * 1000 - cut, "first": gap["to"] * 1000 - cut}, runs


def draw(at, runs):
    end = at["first"] + AFTER
    scale = WIDTH / (BEFORE + end)

    def x(ms):
        return LEFT + (ms + BEFORE) * scale

    def bar(row, begin, stop, kind, text=""):
        width = max(2.0, (stop - begin) * scale)
        label = f'<text class="in" x="{x(begin) + 6:.0f}" y="{40 + row * ROW + 19}">{text}</text>' if text else ""
        return f'<rect class="{kind}" x="{x(begin):.1f}" y="{40 + row * ROW}" width="{width:.1f}" height="28" rx="3"/>{label}'

    served = f'{at["first"] - at["last"]:.0f} ms'
    parts = [bar(0, -BEFORE, 0, "serves", "serves"), bar(0, 0, end, "dead", "no power"), bar(1, -BEFORE, at["dead"], "waits"),
             bar(1, at["first"], end, "serves", "serves"), bar(2, -BEFORE, at["last"], "serves", "answers"),
             bar(2, at["last"], at["first"], "dead", f"{served} without an answer"), bar(2, at["first"], end, "serves", "answers")]
    parts += [bar(1, begin, begin + length, "works", "server" if name == "web" else "address") for name, begin, length in runs]
    parts += [f'<text x="0" y="{40 + i * ROW + 19}">{name}</text>' for i, name in enumerate(["node2", "node1", "a client"])]
    for ms, text, anchor in ((at["view"], "node2 is missing", "end"), (at["dead"], "certainly dead", "start")):
        parts.append(f'<line class="axis" x1="{x(ms):.1f}" x2="{x(ms):.1f}" y1="{40 + ROW - 8}" y2="{40 + ROW + 34}"/>'
                     f'<text class="small" x="{x(ms):.0f}" y="{40 + ROW - 12}" text-anchor="{anchor}">{text}, {ms:.0f} ms</text>')
    height = 40 + 3 * ROW
    return (f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {LEFT + WIDTH + 10} {height}" role="img" '
            f'aria-label="node2 loses its power; {served} later node1 answers in its place">\n<style>{STYLE}</style>\n'
            f'<text class="small" x="{x(0):.0f}" y="26">power cut</text>\n' + "\n".join(parts) + "\n</svg>\n")


def main():
    at, runs = run(os.path.abspath(sys.argv[1]))
    with open(sys.argv[2], "w") as file:
        file.write(draw(at, runs))
    print(", ".join(f"{name} {ms:.0f} ms" for name, ms in at.items()))


if __name__ == "__main__":
    main()
