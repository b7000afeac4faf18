"""Server and client for test_scalable.py and bench/dispatch.py.  They run on machines of the lab: python3 -c SERVER PORT..., python3 -c HOLD ..."""

# Sends the name of its node to each client, and then echoes.  TCP on each port; UDP, too, on the port after "udp", bound to the address before it.
SERVER = r"""
import asyncio, os, sys
name = os.uname().nodename.encode() + b"\n"
class Datagrams(asyncio.DatagramProtocol):
    def connection_made(self, transport): self.transport = transport
    def datagram_received(self, data, client): self.transport.sendto(name, client)
async def talk(reader, writer):
    try:
        writer.write(name)
        while data := await reader.read(65536):
            writer.write(data)
            await writer.drain()
    except OSError:
        pass
    writer.close()
async def main():
    loop = asyncio.get_running_loop()
    for word in sys.argv[1:]:
        if "@" in word:
            port, address = word.split("@")
            await loop.create_datagram_endpoint(Datagrams, local_addr=(address, int(port)))
        else:
            await asyncio.start_server(talk, None, int(word), backlog=1024)
    await asyncio.Event().wait()
asyncio.run(main())
"""

# HOST PORT COUNT: holds connections, each with 10 messages a second, and opens new ones, until its input ends.  Prints one JSON object:
# opened, broken: connections held, by node; new: those opened later; refused; pause: the longest time until an answer, in seconds.
HOLD = r"""
import asyncio, collections, json, sys, time
host, port, count = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
found = {key: collections.Counter() for key in ("opened", "broken", "new", "refused")}
pause, over = 0, False
async def hold(ready):
    global pause
    reader, writer = await asyncio.open_connection(host, port)
    node = (await reader.readline()).decode().strip()
    found["opened"][node] += 1
    ready.release()
    try:
        while not over:
            start = time.monotonic()
            writer.write(b"x" * 100)
            await asyncio.wait_for(reader.readexactly(100), 10)
            pause = max(pause, time.monotonic() - start)
            await asyncio.sleep(0.1)
    except (OSError, asyncio.IncompleteReadError, asyncio.TimeoutError):
        found["broken"][node] += 1
    writer.close()
async def open_new():
    while not over:
        try:
            reader, writer = await asyncio.wait_for(asyncio.open_connection(host, port), 5)
            found["new"][(await asyncio.wait_for(reader.readline(), 5)).decode().strip()] += 1
            writer.close()
        except (OSError, asyncio.TimeoutError) as error:
            found["refused"][type(error).__name__] += 1
        await asyncio.sleep(0.01)
async def main():
    global over
    ready = asyncio.Semaphore(0)
    tasks = [asyncio.create_task(hold(ready)) for _ in range(count)]
    for _ in range(count):
        await ready.acquire()
    tasks.append(asyncio.create_task(open_new()))
    print("ready", flush=True)
    await asyncio.get_running_loop().run_in_executor(None, sys.stdin.read)
    over = True
    await asyncio.gather(*tasks)
asyncio.run(main())
print(json.dumps({**found, "pause": round(pause, 3)}))
"""

# HOST PORTS COUNT [SOURCES]: opens COUNT connections to each port, from each of the source addresses.  Prints {"source port": {"node": number}}.
ASK = r"""
import collections, json, socket, sys
host, ports, count, sources = sys.argv[1], sys.argv[2].split(","), int(sys.argv[3]), (sys.argv[4:] or [""])
found = collections.defaultdict(collections.Counter)
for _ in range(count):
    for source in sources:
        for port in ports:
            number = int(port.removesuffix("u"))
            if port.endswith("u"):
                s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
                s.bind((source, 0))
                s.connect((host, number))
                s.settimeout(3)
                s.send(b"x")
            else:
                s = socket.create_connection((host, number), 5, (source, 0) if source else None)
            found[f"{source} {port}".strip()][s.recv(100).decode().strip()] += 1
            s.close()
print(json.dumps(found))
"""

# HOST PORT COUNT: opens connections from fixed ports.  For each line of input: "again" closes those that have ended and opens them from the same
# ports; "talk" prints how many answer, by node.
SAME_PORTS = r"""
import collections, json, socket, sys
host, port, count = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
def connect(n):
    s = socket.socket()
    s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    s.bind(("", 20000 + n))
    s.settimeout(5)
    s.connect((host, port))
    return s, s.recv(100).decode().strip()
held = [connect(n) for n in range(count)]
print("ready", flush=True)
for line in sys.stdin:
    found = collections.Counter()
    for n, (s, node) in enumerate(held):
        try:
            s.sendall(b"x")
            alive = s.recv(1) == b"x"
        except OSError:
            alive = False
        if not alive and line == "again\n":
            s.close()
            held[n] = connect(n)
        found[node if alive else "ended"] += 1
    print(json.dumps(found), flush=True)
"""

# PORT: sends 500 kB to each client, and closes the connection at once.
SENDER = r"""
import socket, sys
server = socket.create_server(("", int(sys.argv[1])))
while True:
    c, _ = server.accept()
    c.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1 << 20)
    try:
        c.sendall(b"x" * 500000)
    except ConnectionError:     # the probe of the fault monitor does not read
        pass
    c.close()
"""
# HOST PORT COUNT: reads what SENDER sends, but only when its input ends.  Prints how many clients got everything.
SLOW_READER = r"""
import socket, sys
def connect():
    s = socket.socket()
    s.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    s.settimeout(10)
    s.connect((sys.argv[1], int(sys.argv[2])))
    return s
clients = [connect() for _ in range(int(sys.argv[3]))]
print("ready", flush=True)
sys.stdin.read()
good = 0
for s in clients:
    size = 0
    try:
        while part := s.recv(65536): size += len(part)
    except OSError:
        pass
    good += size == 500000
print(good)
"""

# PORT HOST...: opens one connection to each host, prints how many each node has got, and holds them until the end of its input.
IDLE = r"""
import collections, json, socket, sys
held = [socket.create_connection((host, int(sys.argv[1])), 10) for host in sys.argv[2:]]
print(json.dumps(collections.Counter(peer.makefile().readline().strip() for peer in held)), flush=True)
sys.stdin.read()
"""
