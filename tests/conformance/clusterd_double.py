"""A stand-in for clusterd: implements the protocol, returns prepared answers, and records the requests."""

import json
import pathlib
import re
import socket
import threading

INTERFACE = "org.parhelion.Cluster."
DESCRIPTION = pathlib.Path(__file__).parents[2] / "docs/api/org.parhelion.Cluster.varlink"


def described_requests():
    """The requests that clusterd accepts: name -> (needed arguments, all arguments)."""
    found = {}
    for name, words in re.findall(r"^#   (\w+)((?: [\w?]+)*)(?:  \(.*\))?$", DESCRIPTION.read_text().split("# Requests:")[1], re.M):
        found[name] = ({w for w in words.split() if "?" not in w}, {w.rstrip("?") for w in words.split()} | {"op", "message"})
    return found


REQUESTS = described_requests() if DESCRIPTION.exists() else {}         # agentcheck is installed without it


NEWEST_LEVEL = {"table": "infrastructure", "generation": 1, "data": {"cluster.properties.level": "6"}}


class Error(Exception):
    def __init__(self, name, **parameters):
        super().__init__(name)
        self.name = name if "." in name else INTERFACE + name
        self.parameters = parameters


class ClusterdDouble:
    """answers: method -> reply, Error, or a function of the parameters that returns one of them.  None: never answer."""

    def __init__(self, root, answers=None):
        self.path = pathlib.Path(root) / "run/cluster/clusterd.sock"
        self.answers = {"Request": {}, "GetTable": NEWEST_LEVEL, "Availability": {"until": 0, "services": []}, **(answers or {})}
        self.calls = []                 # the steps of a config_change stand here as requests of their own
        self.changes = []               # the requests config_change
        self.refused = []
        self.lock = threading.Lock()
        self.connections = []

    def __enter__(self):
        self.path.parent.mkdir(parents=True, exist_ok=True)
        self.listener = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.listener.bind(str(self.path))
        self.listener.listen(600)
        threading.Thread(target=self._accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()
        for connection in self.connections:
            connection.close()
        self.path.unlink()
        assert not self.refused, f"clusterd would refuse {self.refused}"

    @property
    def requests(self):
        """The calls of Request, sorted, because they arrive in parallel."""
        found = [p["request"] for method, p in self.calls if method == "Request"]
        return sorted(found, key=json.dumps)

    def _accept(self):
        while True:
            try:
                connection, _ = self.listener.accept()
            except OSError:
                return
            self.connections.append(connection)
            threading.Thread(target=self._serve, args=(connection,), daemon=True).start()

    def _serve(self, connection):
        data = b""
        try:
            while chunk := connection.recv(65536):
                data += chunk
                while b"\0" in data:
                    text, data = data.split(b"\0", 1)
                    self._call(connection, json.loads(text))
        except OSError:
            pass

    def _check(self, request):
        """clusterd refuses a request with a missing or unknown argument."""
        needed, known = REQUESTS.get(request["op"], (set(), set()))
        if REQUESTS and not needed <= set(request) <= known:
            self.refused.append(request)

    def _answer(self, method, parameters):
        with self.lock:
            self.calls.append((method, parameters))
        if method == "Request":
            self._check(parameters["request"])
        answer = self.answers.get(method, Error("org.varlink.service.MethodNotFound", method=method))
        return answer(parameters) if callable(answer) else answer

    def _steps(self, parameters):
        """All steps take effect, or none."""
        before = len(self.calls)
        for step in parameters["request"]["steps"]:
            answer = self._answer("Request", {**parameters, "request": step})
            if answer is None or isinstance(answer, Error):
                del self.calls[before:]
                break
        return answer

    def _call(self, connection, message):
        method = message["method"].removeprefix(INTERFACE)
        parameters = message.get("parameters", {})
        request = parameters["request"] if method == "Request" else {}
        if request.get("op") == "config_change":
            self._check(request)
            self.changes.append(request)
        answer = self._steps(parameters) if request.get("steps") else self._answer(method, parameters)
        if answer is None:
            return
        if isinstance(answer, Error):
            reply = {"error": answer.name, "parameters": answer.parameters}
        else:
            reply = {"parameters": answer}
        text = json.dumps(reply).encode() + b"\0"
        connection.sendall(text[:7])            # in two parts, as a socket may deliver it
        connection.sendall(text[7:])
