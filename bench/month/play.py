"""Plays events to one system.  Each begins when the system has recovered from the last one."""
import time

from proving_lab import prove

from .events import Event, least_seconds
from .losses import Loss, Users
from .systems import NODES, System

WARM_UP_S = 25      # so that the first event meets sessions that have lasted
AFTERMATH_S = 4     # a system may react after the event is over
STRAGGLERS_S = 30   # the longest that a request of an outage can still wait
PERSON_S = 360      # after this time without service, a person repairs the node
BOOT_S = 5


class Player:
    def __init__(self, system: System) -> None:
        self.system, self.lab, self.service = system, system.lab, system.service
        self.resets = 0
        system.install()
        system.settle()
        self.users = Users(self.lab, self.service.protocol, system.host, self.service.port)
        time.sleep(WARM_UP_S)
        prove(self.users.are_served(0), "the users are not served")

    def boot(self, node: str) -> None:
        time.sleep(BOOT_S)
        self.lab.boot(node)
        self.system.start(node)

    def await_service(self) -> bool:
        began = time.monotonic()
        time.sleep(AFTERMATH_S)
        while not self.users.are_served(began) and time.monotonic() < began + PERSON_S:
            time.sleep(0.2)
        return self.users.are_served(began)

    def boot_the_dead(self) -> None:
        for node in NODES:
            if (state := self.lab.status(node).state) != "up":
                self.resets += state == "panicked"
                self.boot(node)

    def silence(self, event: Event, node: str) -> None:
        """A frozen machine of the lab still acknowledges TCP; one without cables does not."""
        if event.kind == "pause":
            self.lab.freeze(node)
            time.sleep(event.seconds)
            prove(self.lab.status(node).state == "frozen", f"{node} is not frozen")
            self.lab.thaw(node)
        else:
            end = time.monotonic() + event.seconds
            prove(self.lab.cut(node, silent=True), f"{node} is not cut off")
            time.sleep(max(0, end - time.monotonic()))
            self.lab.heal(node)

    def patch(self, nodes: list[str]) -> None:
        for node in nodes:
            self.system.stop(node)
            self.lab.crash(node)
            self.await_service()
            self.boot(node)
            self.system.settle()

    def strike(self, event: Event, nodes: list[str]) -> None:
        node, process = nodes[event.node], self.service.process
        if event.seconds:
            self.silence(event, node)
        elif event.kind == "crash":
            self.lab.crash(node)
        elif event.kind == "patch":
            self.patch(nodes)
        else:
            self.lab.sh(node, {"kill": f"pkill -KILL -x {process}", "hang": f"pkill -STOP -x {process}",
                               "break": self.service.break_node}[event.kind])

    def repair(self, event: Event, node: str) -> None:
        if event.kind == "hang":
            self.lab.sh(node, f"pkill -KILL -r T -x {self.service.process} || :")
        if event.kind == "break":
            self.lab.sh(node, self.service.repair_node)
        if event.kind in ("kill", "hang", "break"):
            self.system.tidy()

    def play(self, event: Event) -> Loss:
        server = self.system.settle()
        began, self.resets = time.monotonic(), 0
        self.strike(event, [server, *sorted(set(NODES) - {server})])
        has_recovered = self.await_service()
        self.boot_the_dead()
        self.repair(event, server)
        self.system.settle()
        time.sleep(min(self.users.loss(began, time.monotonic()).seconds, STRAGGLERS_S))
        prove(self.users.are_served(began) or self.await_service(), "the service has not come back")
        loss = self.users.loss(began, time.monotonic())
        prove(event.seconds or loss.seconds or loss.failed or loss.broken, f"{event} has had no effect")
        least = least_seconds(event, 0 if self.service.has_standby else self.service.start_s,
                              self.service.protocol != "http")
        return loss._replace(resets=self.resets, least_seconds=least, repairs=not has_recovered)
