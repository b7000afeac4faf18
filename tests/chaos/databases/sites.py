"""Faults that take several nodes at once.  Each gets one of them, and returns whether it took effect."""
from typing import Callable

from databases.machines import Machines


class Sites:
    def __init__(self, machines: Machines) -> None:
        self.machines, self.lab, self.rng = machines, machines.lab, machines.rng
        self.kinds: dict[str, Callable[[str], bool]] = {"lose_site": self.lose, "cut_site": self.cut}
        self.minorities: dict[str, Callable[[str], bool]] = {
            "lose_minority": self.lose_minority, "cut_minority": self.cut_minority}

    def lose(self, node: str) -> bool:
        site = self.lab.sites()[node]
        was_up = any(self.lab.status(each).pid for each in self.lab.nodes_of(site))
        self.lab.crash_site(site)
        return was_up and not any(self.lab.status(each).pid for each in self.lab.nodes_of(site))

    def cut(self, node: str) -> bool:
        site = self.lab.sites()[node]
        return site not in self.lab.faults().isolated and bool(self.lab.isolate(site))

    def minority_with(self, node: str) -> list[str]:
        others = [each for each in self.lab.sites() if each != node]
        return [node, *self.rng.sample(others, len(others) // 2 - 1)]

    def lose_minority(self, node: str) -> bool:
        nodes = self.minority_with(node)
        self.cut_off(nodes)         # so that the others lose them at one instant
        return all([self.machines.crash(each) for each in nodes])

    def cut_minority(self, node: str) -> bool:
        return self.cut_off(self.minority_with(node))

    def cut_off(self, nodes: list[str]) -> bool:
        rest = [each for each in self.lab.sites() if each not in nodes]
        return bool(self.lab.partition(f"{','.join(nodes)}|{','.join(rest)}"))
