"""The processes of web.py or backend.py in a lab.  Each one notes its machine and its pid when it starts."""
import pathlib

from clusterlab_lib import Lab


class Program:
    def __init__(self, lab: Lab, name: str) -> None:
        self.lab, self.name = lab, name
        self.path, self.pids = f"/opt/{name}.py", f"/shared/{name}.pids"

    def install(self) -> None:
        text = pathlib.Path(__file__).with_name(f"{self.name}.py").read_text()
        for machine in self.lab.names():
            self.lab.sh(machine, f"cat >{self.path}; chmod 755 {self.path}; : >{self.pids}", input=text)

    def started(self) -> list[list[str]]:
        return [line.split() for line in self.lab.sh("client1", f"cat {self.pids}").splitlines()]

    def signal(self, name: str, only_on: str = "") -> int:
        """Returns how many processes got the signal."""
        return sum(not self.lab.exec(machine, "kill", f"-{name}", pid, check=False).returncode
                   for machine, pid in self.started() if only_on in ("", machine))

    def count_dead(self) -> int:
        return len(self.started()) - self.signal("0")

    def kill_and_forget(self) -> None:
        self.signal("KILL")
        self.lab.sh("client1", f": >{self.pids}")
