"""Real servers that are busy, but not ill.  The cluster must kill none of them, and must cure each one when
its processes are stopped afterwards.

Each case has a lab of its own, so all can run at once.  -rP prints the times of the cures:

    BUSY_MINUTES=10 LONG=1 pytest -n 8 -rP tests/cluster/test_busy_servers.py
"""
import contextlib
import os
import pathlib
import re
import statistics
import threading
import time
from typing import NamedTuple

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab, LabError
from conftest import BUILD
from database_disks import Disks
from database_lab import NO_DEBIAN_SERVER, SCHEMA, Database
from polling import poll
from service_tools import each, sh

BUSY_S = 60 * float(os.environ.get("BUSY_MINUTES", "1"))
pytestmark = [pytest.mark.long, pytest.mark.timeout(BUSY_S + 600)]
OUTAGE_LIMIT_S = 45                             # the default
QUEUE_S = 10                                    # the least wait of a request in an overload
CURE_S = 2 * OUTAGE_LIMIT_S                     # so that a late cure is measured, too
SCRIPT_S, POLL_S, COLLECTION_S, DISK_S = 20, OUTAGE_LIMIT_S + 5, 5, 4

WSGI = """import time

def application(environ, start_response):
    if environ["PATH_INFO"] == "/slow":
        time.sleep(0.5)
    start_response("200 OK", [])
    return [b"served"]
"""
PHP_SITE = r"""server {
    listen 80 default_server;
    root /var/www/html;
    location ~ \.php$ { include snippets/fastcgi-php.conf; fastcgi_pass unix:/run/php/fpm.sock; }
}
"""
# The links between the objects are in random order, so the collector waits for memory at each one.
JAVA = """import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.util.*;

public class Heap {
    static class Link { Link next; }
    static final List<Link[]> chains = new ArrayList<>();
    static long pauseMs;

    static Link[] makeChain() {
        Link[] links = new Link[1 << 22];
        Arrays.setAll(links, i -> new Link());
        for (int i = 0; i < links.length; i++)
            links[i].next = links[(i * 1664525 + 1013904223) & (links.length - 1)];
        return links;
    }

    /* The heap grows until a collection is long enough on this host. */
    static void collect(long wantedMs) {
        if (pauseMs < wantedMs)
            chains.add(makeChain());
        long began = System.currentTimeMillis();
        System.gc();
        pauseMs = System.currentTimeMillis() - began;
    }

    public static void main(String[] arguments) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(8000), 0);
        server.createContext("/", exchange -> {
            if (exchange.getRequestURI().getPath().equals("/collect"))
                collect(Long.parseLong(exchange.getRequestURI().getQuery()));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
    }
}
"""
LUA = f"local stop = redis.call('time')[1] + {SCRIPT_S} while redis.call('time')[1] + 0 <= stop do end"
LONG_POLL = f"""require("http").createServer((request, response) => {{
    setTimeout(() => response.end("served"), request.url == "/poll" ? {POLL_S * 1000} : 0);
}}).listen(8000);
"""
RECEIVER = """module(load="imudp")
input(type="imudp" port="514")
module(load="imtcp")
input(type="imtcp" port="514")
"""
INSERT = ("PGPASSWORD=secret {} psql -Xq -h app1 -U writer postgres "
          "-c 'insert into rows values (random() * 1e18)'")


class Request(NamedTuple):
    seconds: float
    code: int
    output: str


class Scene:
    """A cluster with one service, and its clients."""

    def __init__(self, cluster):
        self.cluster, self.lab = cluster, cluster.lab
        self.over, self.threads, self.requests = threading.Event(), [], []
        self.group = self.node = self.programs = self.processes = None

    def watch(self, group, *programs):
        """Notes the state that must last.  cure() stops the first program."""
        self.group, self.programs = group, programs
        self.node, self.processes = self.cluster.wait_online(group), self.main_processes()
        assert all(self.processes[self.node, program] for program in programs)

    def main_processes(self):
        """The pid and the start time of the oldest process of each program."""
        script = "! pid=$(pgrep -ox '{}') || cut -d' ' -f1,22 /proc/$pid/stat"
        return {(node, program): self.lab.sh(node, script.format(program))
                for node in self.cluster.nodes() for program in self.programs}

    def repeat(self, action, pause_s):
        def loop():
            with contextlib.suppress(LabError):         # the lab is gone
                while not self.over.is_set():
                    action()
                    self.over.wait(pause_s)
        self.threads.append(threading.Thread(target=loop, daemon=True))
        self.threads[-1].start()

    def ask(self, command):
        began = time.monotonic()
        done = self.lab.exec("client1", "sh", "-c", command, check=False)
        return Request(time.monotonic() - began, done.returncode, done.stdout + done.stderr)

    def clients(self, count, command, pause_s=0.1):
        """Each client repeats the command.  Returns the growing list of their finished requests."""
        requests = []
        self.requests.append(requests)
        for _ in range(count):
            self.repeat(lambda: requests.append(self.ask(command)), pause_s)
        return requests

    def complaints(self):
        return {f"{resource['name']} is {on['status']}: {re.sub(r'[0-9]+ s', 'N s', on['message'])}"
                for group in self.cluster.ask_status(self.node).get("groups", [])
                for resource in group["resources"] for on in resource["nodes"]
                if on["node"] == self.node and on["status"] != "OK"}

    def story(self):
        return sh(self.cluster, f"clrg explain {self.group}; cluster timeline --short")

    def assert_unharmed(self):
        assert self.main_processes() == self.processes, self.story()
        assert self.cluster.wait_online(self.group) == self.node, self.story()
        assert not [request for requests in self.requests for request in requests if request.code]

    def endure(self):
        """Gives the condition its length."""
        end, said = time.monotonic() + BUSY_S, set()
        while time.monotonic() < end:
            time.sleep(3)
            for complaint in self.complaints() - said:
                print(f"status: {complaint}")
                said.add(complaint)
            self.assert_unharmed()

    def cure(self, is_served):
        """The clients send no new requests, but those that wait stay connected."""
        self.assert_unharmed()
        self.over.set()
        self.lab.exec(self.node, "pkill", "-STOP", "-x", self.programs[0])
        began = time.monotonic()
        assert poll(is_served, CURE_S), self.story()
        seconds = time.monotonic() - began
        print(f"served again {seconds:.1f} s after SIGSTOP")
        assert seconds < OUTAGE_LIMIT_S, self.story()
        main = self.node, self.programs[0]
        assert poll(lambda: self.main_processes()[main] != self.processes[main], CURE_S), self.story()

    def cure_for(self, command):
        self.cure(lambda: self.ask(command).code == 0)


@pytest.fixture
def bare(lab_name):
    scene = Scene(Cluster(Lab(lab_name), str(BUILD / "stage")))
    yield scene
    scene.over.set()
    scene.lab.down()
    for thread in scene.threads:
        thread.join()


@pytest.fixture
def scene(bare):
    bare.cluster.up(nodes=3)
    return bare


@pytest.fixture
def db(bare):
    """Without the small settings of Database.create()."""
    db = Database(bare.cluster)
    db.disks = Disks(db)
    db.disks.up()
    each(bare.cluster, NO_DEBIAN_SERVER)
    db.command("create", "--address", "app1")
    db.sql(db.settle(), SCHEMA)
    bare.watch("db-rg", "postgres")
    yield db
    bare.over.set()
    db.disks.mend()


def prove_slow(requests, seconds):
    assert requests, "no request has ended"
    median = statistics.median(request.seconds for request in requests)
    print(f"{len(requests)} requests, with a median of {median:.1f} s")
    assert median > seconds


def test_gunicorn_under_overload(scene):
    """Its one worker serves two requests a second."""
    each(scene.cluster, "cat >/opt/shop.py", input=WSGI)
    sh(scene.cluster, "cluster service add shop --address app1 --port 8000 --user www-data --dir /opt "
                      "--run 'gunicorn --bind :8000 shop' --probe http://localhost:8000/health")
    scene.watch("shop-rg", "gunicorn")
    requests = scene.clients(30, "curl -fsS http://app1:8000/slow")
    scene.endure()
    prove_slow(requests, QUEUE_S)
    scene.cure_for("curl -fsSm2 http://app1:8000/")


def test_php_fpm_under_overload(scene):
    """Its five workers serve two requests a second.  They get them from nginx, by a Unix socket."""
    version = sh(scene.cluster, "php -r 'echo PHP_MAJOR_VERSION, \".\", PHP_MINOR_VERSION;'")
    each(scene.cluster, "cat >/etc/nginx/sites-available/default; cd /var/www/html; "
                        "echo '<?php usleep(2500000);' >slow.php; echo '<?php echo 1;' >health.php",
         input=PHP_SITE.replace("fpm.sock", f"php{version}-fpm.sock"))
    sh(scene.cluster, "cluster service add web --address app1 --port 80 -t PARHELION.nginx "
                      "-p Confdir_list=/etc/nginx; "
                      "cluster service add php --with web --probe http://localhost/health.php "
                      f"--run 'mkdir -p /run/php; exec php-fpm{version} --nodaemonize'")
    scene.watch("web-rg", f"php-fpm{version}", "nginx")
    requests = scene.clients(30, "curl -fsS http://app1/slow.php")
    scene.endure()
    prove_slow(requests, QUEUE_S)
    assert "reached pm.max_children" in sh(scene.cluster, f"cat /var/log/php{version}-fpm.log", scene.node)
    scene.cure_for("curl -fsSm2 http://app1/health.php")


def test_a_jvm_with_long_collections(scene):
    """With one processor, the JVM chooses the serial collector."""
    scene.lab.sh("node1", "cd /shared; cat >Heap.java; javac Heap.java", input=JAVA)
    each(scene.cluster, "cp /shared/Heap*.class /opt")
    sh(scene.cluster, "cluster service add heap --address app1 --port 8000 --probe http://localhost:8000/ "
                      "--run 'java -XX:ActiveProcessorCount=1 -Xlog:gc:/var/log/gc.log -cp /opt Heap'")
    scene.watch("heap-rg", "java")
    scene.clients(1, f"curl -fsS http://app1:8000/collect?{COLLECTION_S * 1000}", pause_s=5)
    scene.clients(1, "curl -fsS http://app1:8000/", pause_s=1)

    def long_pauses():
        log = scene.lab.sh(scene.node, "cat /var/log/gc.log")
        pauses = [int(ms) / 1000 for ms in re.findall(r"Pause Full .* (\d+)\.\d+ms", log)]
        return [seconds for seconds in pauses if seconds >= COLLECTION_S]
    assert poll(long_pauses, 180, longest_s=2), "the heap does not grow large enough"
    scene.endure()
    pauses = long_pauses()
    print(f"{len(pauses)} pauses of {min(pauses):.1f} to {max(pauses):.1f} s")
    assert sum(pauses) > BUSY_S / 5
    scene.cure_for("curl -fsSm2 http://app1:8000/")


def test_redis_in_long_scripts(scene):
    """Redis is silent for the first 5 s of a script.  Then it answers BUSY."""
    sh(scene.cluster, "cluster service add cache --address app1 --port 6379 --user redis "
                      "--run 'redis-server /etc/redis/redis.conf --daemonize no --bind 0.0.0.0 "
                      "--protected-mode no' --probe 'redis-cli ping'")
    scene.watch("cache-rg", "redis-server")
    scripts = scene.clients(1, f'redis-cli -e -h app1 eval "{LUA}" 0', pause_s=5)
    pings = scene.clients(1, "redis-cli -h app1 ping", pause_s=1)
    scene.endure()
    prove_slow(scripts, SCRIPT_S)
    assert any("BUSY" in ping.output for ping in pings)
    scene.cure_for("timeout 2 redis-cli -e -h app1 ping")


def test_a_long_poll(scene):
    """For longer than Outage_limit, the server has read all requests, answers none, and sleeps."""
    each(scene.cluster, "cat >/opt/poll.js", input=LONG_POLL)
    sh(scene.cluster, "cluster service add chat --address app1 --port 8000 --run 'node /opt/poll.js'")
    scene.watch("chat-rg", "node")
    requests = scene.clients(5, "curl -fsS http://app1:8000/poll")
    scene.endure()
    poll(lambda: requests, POLL_S)
    prove_slow(requests, OUTAGE_LIMIT_S)
    scene.cure_for("curl -fsSm2 http://app1:8000/")


def test_rsyslog_as_a_receiver(scene):
    """It never answers.  After the stop only datagrams arrive, so they alone must lead to the cure."""
    each(scene.cluster, "cat >/etc/rsyslog.d/receiver.conf; "
                        "sed -i /imklog/d /etc/rsyslog.conf", input=RECEIVER)   # the kernel is the host's
    sh(scene.cluster, "cluster service add logs --address app1 --port 514/tcp,514/udp "
                      "--run 'rsyslogd -n -iNONE'")
    scene.watch("logs-rg", "rsyslogd")

    def received(text):
        logs = [pathlib.Path(scene.lab.disk_path(node, "/var/log/syslog")) for node in scene.cluster.nodes()]
        return sum(log.read_text().count(text) for log in logs if log.exists())

    def is_logged(protocol):
        scene.ask(f"logger -n app1 -P 514 --{protocol} late-{protocol}; sleep 0.3")
        return received(f"late-{protocol}")
    for protocol in ("tcp", "udp"):     # one connection for all lines, as a forwarder has
        scene.clients(1, f"while test ! -e /run/over; do echo early-{protocol}; sleep 0.5; done | "
                         f"logger -n app1 -P 514 --{protocol}")
    scene.endure()
    assert min(received("early-tcp"), received("early-udp")) > BUSY_S
    scene.over.set()
    scene.ask("touch /run/over")
    for thread in scene.threads:
        thread.join()
    scene.cure(lambda: is_logged("udp"))
    assert poll(lambda: is_logged("tcp"), CURE_S)


def test_postgresql_in_a_lock_queue(bare, db):
    """No client commits, and all their server processes sleep."""
    waiting = ("select count(*) from pg_stat_activity where wait_event_type = 'Lock' "
               "and query_start <= now() - interval '{} s'")
    bare.clients(1, "PGPASSWORD=secret psql -Xq -h app1 -U writer postgres "
                    f"-c 'begin; lock rows; select pg_sleep({BUSY_S + 600})'")
    assert poll(lambda: db.sql(bare.node, "select 1 from pg_stat_activity where wait_event = 'PgSleep'"), 30)
    bare.clients(20, INSERT.format(""))
    assert poll(lambda: db.sql(bare.node, waiting.format(0)) == "20", 60)
    bare.endure()
    assert db.sql(bare.node, waiting.format(BUSY_S)) == "20"
    bare.cure_for(INSERT.format("timeout 3"))


def test_postgresql_on_a_slow_disk(bare, db):
    """The disk of the primary answers only for a moment, every few seconds."""
    def stall():
        bare.lab.disk_cable(bare.node, bare.node, "hung")
        bare.over.wait(DISK_S)
        bare.lab.disk_cable(bare.node, bare.node, "ok")
    db.disks.prove_holds(bare.node, db.data_dir)
    bare.repeat(stall, pause_s=0.2)
    requests = bare.clients(4, INSERT.format(""), pause_s=0.5)
    bare.endure()
    prove_slow(requests, DISK_S / 2)
    bare.cure_for(INSERT.format("timeout 3"))
