"""A web server with four workers.  Files in /run and /shared make it ill, or only busy."""
import http.server
import os
import pathlib
import random
import socket
import ssl
import sys
import threading
import time
import urllib.request

LOCAL, SHARED = pathlib.Path("/run/mood"), pathlib.Path("/shared/mood")


def mood():
    return "".join(file.read_text().strip() for file in (LOCAL, SHARED) if file.exists())


class Handler(http.server.BaseHTTPRequestHandler):
    def is_well(self):
        name, _, argument = mood().partition(" ")
        if name == "deadlock":
            threading.Event().wait()
        if name == "spin":
            while mood() == "spin":
                sum(range(100000))
        if name == "slow":
            time.sleep(float(argument))
        if name == "once":
            LOCAL.unlink(missing_ok=True)
        if name == "backend":
            try:
                urllib.request.build_opener(urllib.request.ProxyHandler({})).open(argument).close()
            except OSError:
                return False
        return name not in ("broken", "once") and (name != "shed" or random.random() > 0.4)

    def do_GET(self):
        self.send_response(200 if self.is_well() else 503)
        self.end_headers()
        self.wfile.write(socket.gethostname().encode())

    def log_message(self, *args):
        pass


class Server(http.server.HTTPServer):
    request_queue_size = 1000


def work():
    while True:
        connection, client = server.socket.accept()
        try:
            server.process_request(connection, client)
        except OSError:
            connection.close()


with open(f"/shared/starts-{sys.argv[1]}", "a") as starts:
    print(socket.gethostname(), file=starts)
os.chdir("/")
server = Server(("", int(sys.argv[1])), Handler)
if sys.argv[2:]:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(sys.argv[2])
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
for _ in range(3):
    threading.Thread(target=work, daemon=True).start()
work()
