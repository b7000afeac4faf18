"""A web server with one worker.  Runs on a machine of the lab: python3 FILE PORT CONDITION_FILE BACKEND_URL.

The word in the file says how it treats its requests.  Without the file it is well.
"""
import http.server
import os
import random
import sys
import threading
import time
import urllib.request

PORT, CONDITION_FILE, BACKEND_URL = sys.argv[1:]
SLOW_S, SHED_SHARE = 0.5, 0.4


def read_condition() -> str:
    try:
        with open(CONDITION_FILE, encoding="utf-8") as file:
            return file.read().strip()
    except FileNotFoundError:
        return ""


def serve(path: str) -> int:
    condition = read_condition()
    if path.startswith("/slow"):
        time.sleep(SLOW_S)
    elif condition == "shed" and random.random() < SHED_SHARE:
        return 503
    elif condition == "fail-probe" and path == "/health":
        os.remove(CONDITION_FILE)
        return 503
    elif condition == "use-backend":
        urllib.request.urlopen(BACKEND_URL).close()
    elif condition == "deadlock":
        os.remove(CONDITION_FILE)       # a new process is well
        threading.Event().wait()
    return 200


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(serve(self.path))
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass


class Server(http.server.HTTPServer):
    request_queue_size = 128

    def handle_error(self, *_: object) -> None:
        """Clients and probes that have waited too long are gone."""


Server(("", int(PORT)), Handler).serve_forever()
