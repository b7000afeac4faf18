#!/usr/bin/python3
"""Random faults in a replicated database while clients commit.  README.md has the rounds and the verdict.

    replicas.py BUILD [--engine E] [--faults N] [--minutes M] [--seed S] [--durability D] [--only KIND,...]
                [--sites 2,2,1 [--round-trip-ms MS]]

SIGTERM ends the run after its round.
"""
import argparse
import atexit
import collections
import json
import os
import random
import signal
import sys
import time
from typing import Callable

sys.path.insert(0, os.path.join(sys.argv[1] if len(sys.argv) > 1 else "build", "tools/lab"))

from backup_lab import shared_directory  # noqa: E402
from cluster_lab import Cluster  # noqa: E402
from clusterlab_lib import LabError  # noqa: E402
from database_disks import OUTPUT, Disks  # noqa: E402
from database_lab import until  # noqa: E402
from databases import history  # noqa: E402
from databases.engines import ENGINES, Engine  # noqa: E402
from databases.machines import Machines  # noqa: E402
from databases.operations import Operations  # noqa: E402
from databases.sites import Sites  # noqa: E402
from databases.surroundings import Surroundings  # noqa: E402
from databases.users import USERS  # noqa: E402
from proving_lab import NoEffect, ProvingLab, prove  # noqa: E402

CHECK_EVERY = 10        # rounds
PROBE_TIMEOUT_S = 4
CHECKS_S = 2.5
NOTICE_S = 15           # the status must stop relying on a sick replica
TAKEOVER_S = 40
PROMISES = ("safe", "loses")
WHOLE_S = 180          # MariaDB looks for free space only once a minute
OF_PROCESSES = ("kill_server", "kill_keeper", "stop_server")    # the node is sound, and may win again
OF_MACHINES = ("crash", "power_cut", "partition", "pause", "kill_server", "kill_keeper")
SICK = ("hung_disk", "full_disk", "stop_server")


def lasting(look: Callable[[], str | None]) -> str | None:
    """The status may be older than the last fault, so its answer must outlast a round of the checks."""
    answer, deadline = look(), time.monotonic() + CHECKS_S
    while answer and time.monotonic() < deadline:
        time.sleep(0.3)
        answer = answer if look() == answer else None
    return answer


class Run:
    def __init__(self, engine: Engine, args: argparse.Namespace) -> None:
        self.engine, self.db, self.lab, self.args = engine, engine.db, engine.db.lab, args
        self.rng, self.disks = random.Random(args.seed), Disks(self.db)
        self.machines = Machines(engine, self.disks, self.rng)
        self.sites, self.survived = Sites(self.machines), 0
        self.machines.kinds |= self.sites.kinds if args.sites else {}
        self.users = USERS[args.engine](engine, self.rng)
        self.counts: collections.Counter[str] = collections.Counter()
        self.forecasts: collections.Counter[str] = collections.Counter()
        self.operations, self.missed = Operations(self.machines, self.rng), 0
        self.outcomes: collections.Counter[str] = collections.Counter()
        self.set_up()
        self.surroundings = Surroundings(self.machines, self.rng)
        self.primary = self.mend()
        self.sample = self.db.sql(self.primary, engine.sample)
        self.writers = engine.writers()

    def set_up(self) -> None:
        if not self.args.sites:
            self.lab.variables["LAB_PUBLIC_LINK"] = "yes"
        self.disks.up(self.args.takeover_ms, sites=self.args.sites, round_trip_ms=self.args.round_trip_ms)
        for node in self.db.cluster.nodes():
            self.disks.prove_forgetful(node)
        self.engine.create("-p", f"Durability={self.args.durability}",
                           "-p", f"Probe_timeout={PROBE_TIMEOUT_S}", *shared_directory(self.db, "backups"))
        self.db.cluster.cmd("node1", "clrg", "set", "-p", "Pingpong_interval=1", "db-rg", check=True)

    def replicas(self) -> list[str]:
        return [node for node in self.db.cluster.nodes() if node != self.primary]

    def allowed(self, kinds: list[str]) -> list[str]:
        return [kind for kind in kinds if not self.args.only or kind in self.args.only.split(",")]

    def count(self, kind: str, node: str, shown: bool = True) -> None:
        self.counts[kind] += shown
        self.missed += not shown
        print(f"{kind} {node}{'' if shown else ' (hit nothing)'}", end=", ", flush=True)

    # ---- a round ----

    def let_users_in(self) -> None:
        """One for each replica at most, so that no user waits for another."""
        kinds = self.allowed(list(self.users.kinds))
        chosen = self.rng.sample(kinds, min(len(kinds), self.rng.choice((0, 1, 2, 2))))
        for kind, replica in zip(chosen, self.rng.sample(self.replicas(), 2)):
            self.users.kinds[kind](self.primary, replica)
            self.count(kind, replica)

    def disturb_surroundings(self) -> None:
        kinds = self.allowed(list(self.surroundings.kinds))
        if kinds and self.rng.random() < 0.6:
            kind = self.rng.choice(kinds)
            self.count(kind, self.primary, self.surroundings.kinds[kind](self.primary))

    def fill_pools(self) -> None:
        for node in self.db.cluster.nodes():
            if self.allowed(["full_pool"]) and self.rng.random() < 0.1:
                self.users.full_pool(node)
                self.count("full_pool", node)

    def sicken_a_replica(self) -> None:
        def is_noticed() -> bool:
            status = self.db.status()
            ready = next(i["values"]["ready"] for i in status["instances"] if i["node"] == node)
            return ready != "yes" and (node not in status["election"]["record"]["members"] or
                                       status["forecast"]["code"] not in PROMISES)

        kind = self.rng.choice(self.allowed(list(SICK)) or ["full_disk"])
        node = self.rng.choice(self.replicas())
        shown = self.machines.kinds[kind](node)
        self.count(kind, node, shown)
        if shown:
            until(is_noticed, lambda: f"the status relies on {node}: {self.db.story()}", NOTICE_S)

    def has_taken_over(self, term: int, commits_wait: bool, elsewhere: bool) -> bool:
        """A client commits there, unless the status has said otherwise, or users have all connections."""
        asked = self.replicas()[0]
        done = self.db.cluster.cmd(asked, "cluster", "database", "status", "--json", "db")
        status = json.loads(done.stdout)[0] if done.returncode == 0 else {}
        node = status.get("primary")
        values = next((i.get("values", {}) for i in status.get("instances", []) if i["node"] == node), {})
        if values.get("role") != "primary" or int(values["term"]) <= term:
            return False
        if elsewhere and node == self.primary:
            return False
        has_committed = self.writers[0].commits[-1].timeline >= int(values["timeline"])
        return has_committed or commits_wait or node in self.users.full

    def test_forecast(self) -> None:
        """The primary fails.  Nothing is mended, and the users go on, until the forecast has come true."""
        if self.rng.random() < 0.3:
            self.sicken_a_replica()
        time.sleep(self.rng.choice((0, 0, 1, 3)))
        kind = self.rng.choice(self.allowed([*self.machines.failures, "crash"]) or ["crash"])
        status = self.db.status()
        prove(status["primary"] == self.primary, f"a healthy primary was replaced: {self.db.story()}")
        prove(self.machines.kinds[kind](self.primary), f"{kind} on {self.primary} had no effect")
        forecast = status["forecast"]
        self.count(kind, f"{self.primary} after '{forecast['code']}'")
        self.forecasts[forecast["code"]] += 1
        if forecast["code"] in PROMISES:
            term, elsewhere = status["election"]["term"], kind not in OF_PROCESSES
            until(lambda: self.has_taken_over(term, forecast["commits_wait"], elsewhere),
                  lambda: f"the forecast was: {forecast['text']}\n{self.story()}", TAKEOVER_S)

    def test_large_loss(self) -> None:
        """A site or a minority is lost.  Nothing is mended until a client has committed again."""
        kinds = [*self.sites.kinds, *(self.sites.minorities if self.engine.counts_acks else ())]
        kind = self.rng.choice(self.allowed(kinds) or kinds)
        node = self.primary if self.rng.random() < 0.7 else self.rng.choice(self.replicas())
        prove((self.sites.kinds | self.sites.minorities)[kind](node), f"{kind} on {node} had no effect")
        self.count(kind, node)
        struck = time.monotonic()
        until(lambda: any(writer.commits and writer.commits[-1].began > struck for writer in self.writers),
              lambda: f"a person is needed:\n{self.story()}", TAKEOVER_S)
        self.survived += 1

    def test_cable(self) -> None:
        """Commits go on over the public link, and each replica gets them."""
        node = self.primary if self.rng.random() < 0.7 else self.rng.choice(self.replicas())
        prove(self.machines.cable(node), f"the cable of {node} had no effect")
        self.count("cable", node)
        self.writers[0].commit_after(time.monotonic(), timeout=TAKEOVER_S)
        until(lambda: lasting(self.is_ready), self.db.story, TAKEOVER_S)

    def test_revert(self) -> None:
        """The snapshot is new, or of an earlier round.  MariaDB would need a person after a power cut."""
        node = self.primary if self.rng.random() < 0.7 else self.rng.choice(self.replicas())
        if node not in self.machines.snapshots or self.rng.random() < 0.5:
            self.count("snapshot", node, self.machines.snapshot(node))
            was_primary, self.primary = node == self.primary, self.mend()
            if was_primary and self.primary != node:
                self.db.command("switch", "-n", node)
                self.primary = self.mend()
            self.writers[0].commit_after(time.monotonic())
        if node == self.primary and self.engine.counts_acks and self.rng.random() < 0.6:
            self.count("power_cut", node, self.machines.power_cut(node))
        self.count("revert", node, self.machines.revert(node))

    def strike_at_random(self, wipes: bool) -> None:
        """Only the first fault of a whole database wipes a disk: otherwise the last copy might go."""
        for i in range(self.rng.choice((1, 2, 3, 3))):
            kinds = [k for k in [*self.machines.kinds, "crash", "pause"] if k != "wipe" or (wipes and i == 0)]
            kind = self.rng.choice(self.allowed(kinds) or ["crash"])
            hits_replica = kind in ("wipe", "switch") or self.rng.random() < (0.6 if i else 0.2)
            node = self.rng.choice(self.replicas()) if hits_replica else self.primary
            shown = self.machines.kinds[kind](node)
            prove(shown or i or not wipes, f"{kind} on {node} had no effect")
            self.count(kind, node, shown)
            time.sleep(self.rng.uniform(0.2, 0.45) if self.rng.random() < 0.7 else self.rng.uniform(0, 1.2))

    def operate(self, kind: str, node: str, disturbs: bool = True) -> bool:
        """Returns whether the operation is done.  Nobody helps it."""
        operations, had_fault = self.operations, False
        operations.begin(kind, node)
        self.count(kind, node)
        faults = [name for name in operations.faults
                  if self.rng.random() < (0.25 if name == "cancel" else 0.4)]
        if "cancel" not in faults or self.rng.random() < 0.3:       # a late cancellation is mostly refused
            operations.let_it_run()
        faults += [self.rng.choice(OF_MACHINES)] if self.rng.random() < 0.6 else []
        for fault in faults if disturbs else ():
            victim = self.rng.choice((node, self.primary))
            self.count(fault, victim, (operations.faults | self.machines.kinds)[fault](victim))
            had_fault |= fault in ("cancel", *OF_MACHINES)
        time.sleep(self.rng.choice((0, 4)) * had_fault)
        self.db.cluster.mend(timeout=90)
        state = operations.await_end(had_fault)
        self.outcomes[state] += 1
        print(state, end=", ", flush=True)
        return state == "done"

    def test_operation(self) -> None:
        kind = self.rng.choice(self.allowed([*Operations.KINDS, "restore"]))
        node = self.rng.choice(self.replicas() if kind == "recopy" else self.db.cluster.nodes())
        if kind == "restore":
            until(lambda: (backup := self.db.status()["backup"])["last_backup_at"] and not backup["tasks"],
                  self.db.story, WHOLE_S)
        if self.operate(kind, node) and kind == "remove-node":
            for disturbs in True, False:
                self.primary = self.db.settle([other for other in self.db.cluster.nodes() if other != node])
                if self.operate("add-node", node, disturbs):
                    break

    def story(self) -> str:
        return "".join(self.db.cluster.cmd(self.replicas()[0], *command).stdout for command in (
            ("cluster", "database", "status"), ("clrg", "explain", "db-rg")))

    def is_green(self) -> str | None:
        status = self.db.status()
        forecast = status.get("forecast", {})
        is_exposed = "exposure" in forecast and self.engine.counts_acks
        green = forecast.get("code") == "safe" and not is_exposed and all(
            i["status"] == "OK" and i["values"]["ready"] == "yes" for i in status["instances"])
        return self.db.settled_primary(self.db.cluster.nodes()) if green else None

    def mend(self) -> str:
        """Machines, cables, disks and the repository.  A stopped server is the cluster's business."""
        self.users.end()
        self.surroundings.mend()
        self.disks.mend()
        self.db.cluster.mend(timeout=90)
        self.disks.mend()
        deadline = time.monotonic() + WHOLE_S
        self.users.clean_up(until(lambda: lasting(self.is_ready), self.db.story, WHOLE_S))
        primary = until(lambda: lasting(self.is_green), self.db.story, deadline - time.monotonic())
        for node in self.db.cluster.nodes():
            self.disks.prove_holds(node, f"{self.db.data_dir}/")
        return primary

    def is_ready(self) -> str | None:
        """The status of a server that was stopped a moment ago is still good, so each is asked."""
        nodes, stopped = self.db.cluster.nodes(), f"pgrep -r T -x {self.engine.process}"
        primary = self.db.settled_primary(nodes)
        return primary if primary and not any(self.machines.sh(node, stopped) for node in nodes) else None

    def strike(self) -> None:
        operates = self.allowed(list(Operations.KINDS)) and (self.args.only or self.rng.random() < 0.3)
        if operates:
            self.test_operation()
            return
        if not self.args.sites and self.allowed(["revert"]) and self.rng.random() < 0.15:
            self.test_revert()
            return
        if not self.args.sites and self.allowed(["cable"]) and self.rng.random() < 0.12:
            self.test_cable()
        self.disturb_surroundings()
        before = self.counts.total()
        self.let_users_in()
        if self.args.sites and self.rng.random() < 0.5:
            self.test_large_loss()
            return
        self.fill_pools()
        if self.rng.random() < (0.3 if self.args.sites else 0.6):
            self.test_forecast()
        else:
            self.strike_at_random(wipes=self.counts.total() == before)

    def run_round(self) -> None:
        began = time.monotonic()
        print(f"{self.counts.total():4} primary {self.primary}: ", end="", flush=True)
        self.strike()
        struck = time.monotonic()
        self.primary = self.mend()
        for writer in self.writers[:1] + self.writers[1 + len(self.db.cluster.nodes()):]:
            writer.commit_after(time.monotonic())
        print(f"{struck - began:.1f} s; whole after {time.monotonic() - struck:.1f} s", flush=True)
        self.engine.rotate_log(self.primary)
        prove(all(writer.process.poll() is None for writer in self.writers), "a client has ended")

    # ---- the verdict ----

    def check(self) -> int:
        commits = [commit for writer in self.writers for commit in list(writer.commits)]
        rows = self.engine.read_rows(self.primary)
        found = history.violations(list(filter(self.operations.must_be_kept, commits)), rows)
        found += [f"a restore has not taken back {commit}" for commit in commits
                  if self.operations.must_be_gone(commit) and commit.number in rows][:1]
        found += [f"{node}: {line}" for node in self.db.cluster.nodes() for line in self.lab.sh(
            node, f"grep -qa replica_keeper {OUTPUT} && {{ grep -a 'Assertion .* failed' {OUTPUT} || true; }}"
        ).splitlines()]
        if found:
            raise LabError("; ".join(found))
        self.engine.compare_copies(self.primary, self.sample)
        return len(commits)

    def run(self) -> None:
        rounds, end = 0, time.monotonic() + 60 * self.args.minutes
        signal.signal(signal.SIGTERM, lambda *_: setattr(self.args, "faults", 0))
        for writer in self.writers:
            atexit.register(writer.stop)
        self.writers[1 + self.db.cluster.nodes().index(self.primary)].commit_after(0)
        while self.counts.total() < self.args.faults and time.monotonic() < end:
            self.run_round()
            rounds += 1
            if rounds % CHECK_EVERY == 0:
                self.check()
        commits = self.check()
        self.db.command("compare")
        self.db.command("verify")
        print(", ".join(f"{n} {kind}" for kind, n in sorted(self.counts.items())))
        print(f"{self.missed} more hit nothing, and do not count")
        print("operations:", dict(self.outcomes))
        print("forecasts before a failure of the primary:", dict(self.forecasts))
        if self.args.sites:
            print(f"{self.survived} times a site or a minority was lost, and clients went on by themselves")
        print(f"{self.counts.total()} faults in {rounds} rounds, {commits} commits: none lost, "
              f"all copies equal, {sum(self.forecasts[code] for code in PROMISES)} promised "
              "takeovers came true")


def main() -> int:
    parser = argparse.ArgumentParser(description="Random faults in a replicated database.")
    parser.add_argument("build")
    parser.add_argument("--engine", choices=list(ENGINES), default="postgresql")
    parser.add_argument("--faults", type=int, default=500)
    parser.add_argument("--minutes", type=float, default=600, help="stop after this time, too")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6))
    parser.add_argument("--durability", choices=("AUTO", "WHILE_POSSIBLE", "ALWAYS"), default="AUTO")
    parser.add_argument("--takeover-ms", type=int, help="takeover_time, for a busy host")
    parser.add_argument("--only", help="kinds of faults")
    parser.add_argument("--sites", type=lambda text: tuple(map(int, text.split(","))), default=(),
                        help="nodes in each site")
    parser.add_argument("--round-trip-ms", type=float, default=0, help="between the sites")
    args = parser.parse_args()
    cluster = Cluster(ProvingLab(f"replicas-{os.getpid()}"), os.path.abspath(f"{args.build}/stage"))
    print(f"{args.engine}, {args.durability}, seed {args.seed}", flush=True)
    try:
        Run(ENGINES[args.engine](cluster), args).run()
    except (LabError, NoEffect) as error:
        print(f"\n{error}")
        print(f"The lab stays up for a look.  To remove it: clusterlab --lab {cluster.lab.name} down")
        return 1
    except BaseException:
        cluster.lab.down()
        raise
    cluster.lab.down()
    return 0


if __name__ == "__main__":
    sys.exit(main())
