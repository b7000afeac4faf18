"""The checks, in the order of the table CHECKS.  A check returns None (good) or a text (a warning).  It raises Failed with the error, or
Skip with the reason why it does not apply.  Before each check nothing runs, and after it leftover processes are cleaned up."""
import contextlib
import os
import signal
import socket
import subprocess
import threading
import time

SHELLS = ("sh", "dash", "bash", "ksh", "ksh93", "mksh", "busybox", "perl", "env", "su", "runuser")
PROBE_S = 1                             # Thorough_probe_interval in the checks
PROBE_TIMEOUT_S = 2
STOP_S = 5                              # Stop_timeout, for applications that do not stop at once
QUIET_S = 3.5                           # three probes without a fault
HELPER_S = 4                            # time for helper processes of a method to end
HANG_S = 3                              # timeout for a Start that must not succeed
ENDED = "processes that it had started still run: "


class Failed(Exception):
    pass


class Skip(Exception):
    pass


class Checker:
    def __init__(self, box):
        self.box = box
        given = box.given.get("probe_timeout", "")
        probe_timeout = int(given) if given.isdigit() else PROBE_TIMEOUT_S
        self.notice_s = 2 * (PROBE_S + probe_timeout) + 4               # two probes that time out, and some reserve
        box.set(Thorough_probe_interval=str(PROBE_S), Probe_timeout=str(probe_timeout), Retry_interval="300", Retry_count="2")

    # ---- steps ----

    def must(self, method, **how):
        """Runs a method that must succeed, if the type has it."""
        if not self.box.has(method):
            return None
        done = self.box.call(method, **how)
        if done.code != 0:
            raise Failed(str(done))
        return done

    def need(self, *methods):
        for method in methods:
            if not self.box.has(method):
                raise Skip(f"the type has no {method}")

    def up(self):
        """Starts the application, and returns its processes."""
        self.must("Prenet_start")
        self.must("Start")
        if self.box.is_address() and not self.box.address_is_here():
            raise Failed("Start succeeded, but the address is not up")
        return {pid for pid, program in self.box.processes().items() if program not in self.box.methods()}

    def down(self):
        self.must("Stop")
        self.must("Postnet_stop")
        if self.box.is_address() and self.box.address_is_here():
            raise Failed("Stop succeeded, but the address is still up")
        self.nothing_left()

    def nothing_left(self, what=ENDED):
        """Fails if the application still runs.  Helper processes of a method may run a little longer."""
        def others():
            return set(self.box.processes().values()) - self.box.methods()
        if self.box.wait(lambda: not others(), 1) and self.box.wait(lambda: not self.box.processes(), HELPER_S):
            return
        left = self.box.processes()
        raise Failed(what + ", ".join(f"{program} ({pid})" for pid, program in sorted(left.items())))

    def monitored(self):
        """Starts the application and its fault monitor, and returns the processes of the application."""
        self.need("Start", "Monitor_start")
        app = self.up()
        if not app:
            raise Skip("Start leaves no process to monitor")
        self.must("Monitor_start")
        return app

    def served(self):
        return self.box.has("Start") and self.box.value("Port_list") != ""

    def program(self):
        """The program of the application, for checks that replace it.  Never a shell or another common program."""
        app = self.up()
        names = [p for pid, p in sorted(self.box.processes().items()) if pid in app and os.path.basename(p) not in SHELLS
                 and not os.path.basename(p).startswith("python")]
        self.down()
        if not names:
            raise Skip("the application has no program of its own that could be replaced")
        return names[0]

    def noticed(self, app, fault):
        """Waits until the monitor requests a restart or a failover, or the process monitor has restarted the application."""
        def seen():
            return self.box.controls() or (set(self.box.processes().values()) & fault and not app & set(self.box.processes()))
        return self.box.wait(seen, self.notice_s)


# ---- configuration ----

def validate(c):
    c.need("Validate")
    c.must("Validate")
    c.must("Validate")                                  # must give the same result again, because it changes nothing
    c.must("Validate", create={})
    c.nothing_left("Validate must not start anything: ")


def wrong_values(c):
    """Validate must refuse a missing path and an empty Port_list."""
    c.need("Validate")
    wrong = {p["name"]: "/nonexistent/agentcheck" for p in c.box.rtr.type["params"]
             if p["extension"] and c.box.value(p["name"]).startswith("/") and p["type"] in ("STRING", "STRINGARRAY")}
    if c.served():
        wrong["Port_list"] = ""
    if not wrong:
        raise Skip("no property contains a path or ports")

    def accepts(name, value):
        before = c.box.value(name)
        c.box.set(**{name: value})
        code = c.box.call("Validate").code
        c.box.set(**{name: before})
        return code == 0
    # An agent that creates a missing directory must still refuse one that cannot be created.
    taken = [f"{name}={value}" for name, value in wrong.items() if accepts(name, value) and (not value or accepts(name, "/dev/null/agentcheck"))]
    if taken and not c.box.rtr.ocf_agent:               # the OCF standard does not require this of validate-all
        raise Failed("Validate accepts " + ", ".join(taken))
    return "validate-all accepts " + ", ".join(taken) if taken else None


def monitor_check(c):
    c.need("Monitor_check")
    c.must("Monitor_check")
    c.must("Monitor_check")
    c.nothing_left("Monitor_check must not start anything: ")


# ---- each method twice ----

def once_more(method):
    def check(c):
        c.need(method)
        c.must(method)
        c.must(method)
    return check


def start_and_stop(c):
    c.up()
    c.down()


def start_twice(c):
    """A second Start may fail, but the application must continue."""
    c.need("Start", "Stop")
    app = c.up()
    done = c.box.call("Start")
    if done.timed_out:
        raise Failed(f"Start was called while the application runs: {done}")
    gone = app - set(c.box.processes())
    if app and gone == app:
        raise Failed(f"a second Start has ended the application: {done}")
    c.down()


def stop_twice(c):
    c.up()
    c.down()
    c.down()


def stop_first(c):
    c.down()


def monitor_twice(c):
    c.need("Monitor_start", "Monitor_stop")
    app = c.up() & c.box.roots()
    before = set(c.box.processes())                     # includes helper processes of the agent
    c.must("Monitor_stop")                              # not started yet
    c.must("Monitor_start")
    c.must("Monitor_start")
    c.must("Monitor_stop")
    left = c.box.roots() - before
    if left and not c.box.wait(lambda: not c.box.roots() - before, 1):
        raise Failed(f"still running after Monitor_stop: {', '.join(p for pid, p in c.box.processes().items() if pid in left)}")
    c.must("Monitor_stop")
    if not app <= set(c.box.processes()):
        raise Failed("Monitor_stop has ended the application")
    c.down()


def update_twice(c):
    c.need("Update")
    c.up()
    c.must("Update")                                    # without a monitor
    c.must("Monitor_start")
    c.must("Update")
    c.must("Update")
    c.must("Monitor_stop")
    c.down()


# ---- killed, hung, missing ----

def start_killed(c):
    """Kills Start at several points in time, as after a timeout.  Then Stop and a new Start must succeed."""
    c.need("Start", "Stop")
    c.must("Prenet_start")
    took = c.must("Start").seconds
    c.down()
    for part in (0.1, 0.3, 0.6, 0.9):
        c.must("Prenet_start")
        c.box.call("Start", kill_after=took * part)
        c.down()
    c.up()
    c.down()


def stop_killed(c):
    c.need("Start", "Stop")
    c.up()
    took = c.must("Stop").seconds
    c.must("Postnet_stop")
    for part in (0.2, 0.5, 0.8):
        c.up()
        c.box.call("Stop", kill_after=took * part)
        c.down()


def start_fails(c):
    """If the application dies during Start, Start must fail, and Stop must clean up after it."""
    c.need("Start", "Stop")
    program = c.program()
    c.box.replace(program, "#!/bin/sh\nexit 1\n")
    c.must("Prenet_start")
    done = c.box.call("Start")
    if done.code == 0:
        raise Failed(f"Start succeeded, although the application exits at once with status 1: {program}")
    c.down()
    return "Start does not give up by itself when the application keeps dying" if done.timed_out else None


def start_hangs(c):
    """If the application never accepts connections, Start must not succeed.  It is killed after its timeout."""
    c.need("Start", "Stop")
    if not c.served() and not c.box.value("Probe_command"):
        raise Skip("there are no ports, so nothing shows whether the application serves")
    program = c.program()
    c.box.replace(program, "#!/bin/sh\nexec sleep 1000\n")
    c.must("Prenet_start")
    done = c.box.call("Start", limit=HANG_S)
    if done.code == 0:
        raise Failed(f"Start succeeded, although the application does not serve: {program}")
    c.box.set(Stop_timeout=str(STOP_S))
    c.down()


def port_taken(c):
    """The same program, started manually, already uses the port.  Start must notice that the answers do not come from its own application."""
    c.need("Start", "Stop")
    if not c.served():
        raise Skip("there are no ports")
    c.up()
    trees = c.box.trees()
    c.down()
    with c.box.by_hand(trees) as serves:
        if not trees or not serves:
            raise Skip("the application has no program under the process monitor that also serves when it is started manually")
        c.must("Prenet_start")
        done = c.box.call("Start", limit=HANG_S)
    if done.code == 0:
        raise Failed("Start succeeded, although a manually started copy of the program uses the port and has answered the probe")
    c.down()


def program_missing(c):
    c.need("Start", "Stop")
    program = c.program()
    c.box.replace(program)
    blind = [m for m in ("Validate", "Monitor_check") if c.box.has(m) and c.box.call(m).code == 0]
    c.must("Prenet_start")
    done = c.box.call("Start")
    if done.code == 0:
        raise Failed(f"Start succeeded, although {program} cannot be executed")
    c.down()
    return f"{' and '.join(blind)} did not detect that {program} cannot be executed" if blind else None


def stop_frozen(c):
    """A stopped process (SIGSTOP) handles no signal but SIGKILL.  Stop must end it in time."""
    c.need("Start", "Stop")
    app = c.up()
    if not app:
        raise Skip("Start leaves no process")
    c.box.set(Stop_timeout=str(STOP_S))
    c.box.signal(app, signal.SIGSTOP)
    done = c.box.call("Stop", limit=STOP_S)             # exactly the timeout of the cluster
    if done.code != 0:
        raise Failed(f"the application hangs (SIGSTOP), and Stop_timeout is {STOP_S} s: {done}")
    c.must("Postnet_stop")
    c.nothing_left()


# ---- what a start leaves behind ----

def output_held(c):
    """A process in the background must not keep the output of a method open."""
    ran = [done for method in ("Prenet_start", "Start", "Monitor_start") if (done := c.must(method))]

    def held():
        # A child that redirects its output may do so only after the method has ended.
        holders = {done: done.holders & c.box.holders(done.file) for done in ran if done.holders}
        return [f"{program} ({pid}) keeps the output of {done.method} open" for done, pids in holders.items()
                for pid, program in c.box.processes().items() if pid in pids and program not in c.box.methods()]
    c.box.wait(lambda: not held(), HELPER_S)
    found = held()
    c.must("Monitor_stop")
    c.down()
    return "; ".join(found) + (": what it writes is lost, and a caller that reads the output to its end, such as $(...), hangs; start it "
                               "with pmfadm, or with >FILE 2>&1") if found else None


@contextlib.contextmanager
def stranger_in(files):
    """Writes the id of an unrelated process into the PID files.  files: path -> (the other lines, result of stat)."""
    with subprocess.Popen(["sleep", "1000"], start_new_session=True) as stranger:
        try:
            for path, (rest, stat) in files.items():
                with contextlib.suppress(FileNotFoundError):
                    os.unlink(path)
                with contextlib.suppress(FileNotFoundError), open(path, "x", encoding="utf-8") as file:        # Stop may have removed the directory
                    os.fchown(file.fileno(), stat.st_uid, stat.st_gid)
                    file.write(f"{stranger.pid}\n{rest}")
            yield stranger
        finally:
            stranger.kill()


def stale_pid_file(c):
    """After a crash, the PID file of the last start names another process.  Start must not believe it, and Stop must not kill that process."""
    c.need("Start", "Stop")
    began = time.time() - 1                             # the times of files are coarse
    files = {path: (rest, os.stat(path)) for path, rest in c.box.pid_files(c.up(), began).items()}
    c.down()
    if not files:
        raise Skip("no PID file was found")
    faults = []
    for method in ("Start", "Stop"):
        c.must("Prenet_start")
        with stranger_in(files) as stranger:
            done = c.box.call(method)
            if c.box.wait(lambda p=stranger: p.poll() is not None, 0.2):
                faults.append(f"{method} kills that process")
            elif done.code != 0:
                faults.append(str(done))
            elif method == "Start" and set(c.box.processes()) == {stranger.pid}:
                faults.append("Start succeeds and starts nothing")
        c.box.call_off()
        for path in filter(os.path.exists, files):
            os.unlink(path)
    text = f"{', '.join(files)} is left from another start and names an unrelated process: " + "; ".join(faults)
    if faults and not all(path.startswith("/run/") for path in files):
        raise Failed(text + "\ncheck the program of that process, use pmfadm, or keep the file in /run, which is empty after a boot")
    return text if faults else None


# ---- fault monitor ----

def monitor_calm(c):
    c.monitored()
    asked = c.box.wait(c.box.controls, QUIET_S)
    if asked:
        raise Failed(f"the application works, but the monitor requests {', '.join(asked)}")
    c.must("Monitor_stop")
    c.down()


def monitor_killed(c):
    app = c.monitored()
    programs = {c.box.processes()[pid] for pid in app if pid in c.box.processes()}
    if c.box.trees():
        c.box.wait_for_watcher(QUIET_S)         # only in a cluster does pmfd report an earlier death to the monitor
    c.box.signal(app, signal.SIGKILL)
    c.box.wait(lambda: not any(os.path.exists(f"/proc/{pid}") for pid in app), 60)      # its end may unmount a file system, which waits for a disk
    if not c.noticed(app, programs):
        raise Failed(f"the application was killed, and the monitor did not restart it or request a restart within {c.notice_s} s")
    c.must("Monitor_stop")
    c.down()


def monitor_frozen(c):
    app = c.monitored()
    c.box.signal(app, signal.SIGSTOP)
    noticed = c.noticed(app, set())
    c.must("Monitor_stop")
    c.box.signal(app, signal.SIGCONT)
    c.down()
    return None if noticed else ("the application hangs, and the monitor does not detect it: the kernel answers a probe that only connects; "
                                 "let the probe send a request and check the answer")


class Garbage:
    """A server on its own port that sends random bytes."""

    def __enter__(self):
        self.listener = socket.create_server(("", 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self._serve, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.listener.close()

    def _serve(self):
        while True:
            try:
                peer, _ = self.listener.accept()
                peer.sendall(bytes(range(255, 0, -1)) + b"\n")
                peer.close()
            except OSError:
                if self.listener.fileno() < 0:
                    return


def monitor_garbage(c):
    if not c.served():
        raise Skip("there are no ports")
    c.need("Start", "Monitor_start", "Monitor_stop")
    c.up()
    with Garbage() as server:
        port, _, protocol = c.box.value("Port_list").split(",")[0].rpartition("/")
        c.box.set(Port_list=f"{server.port}/{protocol}" if port else str(server.port))
        c.must("Monitor_start")
        noticed = c.box.wait(c.box.controls, c.notice_s)
        c.must("Monitor_stop")
    c.down()
    return None if noticed else ("the monitor accepts a server that sends random bytes: the probe does not check the answer, or does not "
                                 "use Port_list")


CHECKS = [
    ("validate", validate), ("wrong-values", wrong_values), ("monitor-check", monitor_check), ("init-twice", once_more("Init")),
    ("boot-twice", once_more("Boot")), ("stop-first", stop_first), ("start-stop", start_and_stop), ("start-twice", start_twice),
    ("stop-twice", stop_twice), ("monitor-twice", monitor_twice), ("update-twice", update_twice), ("start-killed", start_killed),
    ("stop-killed", stop_killed), ("stop-frozen", stop_frozen), ("program-missing", program_missing), ("start-fails", start_fails),
    ("start-hangs", start_hangs), ("port-taken", port_taken), ("output-held", output_held), ("stale-pid-file", stale_pid_file),
    ("monitor-calm", monitor_calm), ("monitor-killed", monitor_killed), ("monitor-frozen", monitor_frozen),
    ("monitor-garbage", monitor_garbage), ("fini-twice", once_more("Fini")),
]
