"""The server of the manager on three nodes: what it does, and the attacks that it must withstand."""

import base64
import concurrent.futures
import contextlib
import gzip
import io
import json
import re
import socket
import ssl
import tarfile
import zlib

import pytest

from conftest import SOURCE, do
from manager_lab import USERS, Session

AGENT = {"RT_VENDOR": "T", "RT_NAME": "web", "RT_LANG": "ksh", "START_CMD": "/usr/bin/touch /tmp/started"}


@pytest.fixture(scope="module")
def users(manager):
    """A session on node1 for each role.  PAM uses the file of the package, without its delay after a wrong password."""
    manager.lab.sh("node1", "cat >/etc/pam.d/parhelion; sed -i 's/pam_unix.so/& nodelay/' /etc/pam.d/common-auth",
                   input=(SOURCE / "debian/parhelion.pam").read_text())
    for node in manager.urls:
        manager.cluster.wait_for(lambda status: status["ready"], node)
    do(manager.cluster, "clrg create rg")
    do(manager.cluster, "clrg online -M rg")
    return {role: manager.login(role) for role in USERS}


@pytest.fixture
def stranger(manager, users):
    return Session(manager, "node1")


def until(manager, condition):
    manager.cluster.wait_for(lambda _: condition())


def events(response):
    """Yields the Server-Sent Events as (kind, id, data)."""
    fields = {}
    for line in response:
        name, _, value = line.decode().rstrip("\n").partition(": ")
        fields[name] = value
        if not name and "data" in fields:
            yield fields["event"], fields.get("id"), json.loads(fields.pop("data"))


def connect(manager, node="node1", name="127.0.0.1"):
    return manager.tls.wrap_socket(socket.create_connection(("127.0.0.1", manager.ports[node]), timeout=60), server_hostname=name)


def send_raw(manager, request):
    """The status of the answer.  0: the server has closed the connection."""
    with connect(manager) as peer, contextlib.suppress(ConnectionError, ssl.SSLError):
        peer.sendall(request)
        return int(peer.recv(12)[9:] or 0)
    return 0


def add_user(manager, name, group):
    manager.lab.sh("node1", f"useradd --system -g {group} {name} && echo {name}:secret | chpasswd -c SHA512")
    return {"user": name, "password": "secret"}


def run(session, line):
    return session.call("POST", "commands", {"argv": line.split()})


# ---- what it does ----

def test_shared_answers(manager, users):
    def ask(role, line):
        return users[role].call("POST", "commands", {"argv": line.split()}, {"X-Shared": "yes"})
    with concurrent.futures.ThreadPoolExecutor(24) as pool:         # more than the jobs of one user
        answers = list(pool.map(lambda _: ask("read", "clrg list"), range(24)))
    assert all(status == 200 and "rg" in answer["stdout"].split() for status, answer in answers), answers
    assert ask("admin", "clrg offline rg")[1]["exit"] == 6 and ask("admin", "clrg create other")[0] == 403
    assert Session(manager, "node1").call("POST", "commands", {"argv": ["clrg", "list"]}, {"X-Shared": "yes"})[0] == 401


def test_queries(manager, users):
    reader = users["read"]
    assert reader.get("session")["peers"] == [{"node": node, "url": manager.urls[node]} for node in ("node2", "node3")]
    assert [users[role].get("session")["role"] for role in USERS] == list(USERS)
    assert len(reader.get("status")["nodes"]) == 3 and reader.get("groups/rg")["name"] == reader.get("config")["groups"][0]["name"]
    assert reader.get("groups/rg/explain") and reader.get("journal?since_ms=0")["entries"] and reader.get("types/SUNW.LogicalHostname")["params"]
    assert len(reader.get("history?limit=1")["entries"]) == 1
    for path, status in ("groups/none", 404), ("resources/none", 404), ("history?limit=x", 400), ("status?zone=z", 400), ("commands", 405):
        assert reader.call("GET", path)[0] == status, path


def test_files_are_compressed_and_cached(stranger):
    page = stranger.open("GET", "/", headers={"Accept-Encoding": "gzip"})
    assert gzip.decompress(page.read()) == stranger.open("GET", "/index.html").read() != b""
    assert stranger.open("GET", "/", headers={"If-None-Match": page.getheader("ETag")}).status == 304


def test_the_history_names_the_user(users):
    admin = users["admin"]
    admin.post("requests/group_add", rg="by-request")
    assert run(admin, "clrg create by-command")[1]["exit"] == 0
    assert [entry["by"] for entry in admin.get("history?limit=2")["entries"]] == ["anna@node1"] * 2
    assert admin.call("POST", "requests/group_add", {"rg": "rg"})[0] == 409
    assert admin.call("POST", "requests/group_add", {"rg": 1})[0] == 400


def test_events_can_be_resumed(users):
    reader = users["read"]
    with reader.open("GET", "events") as response:
        stream = events(response)
        start = next(id for kind, id, data in stream if kind == "state" and data["live"])
        users["operate"].post("requests/group_switch", rg="rg", nodes=["node2"])
        first = next(event for event in stream if event[0] == "change")
    with reader.open("GET", "events", headers={"Last-Event-ID": start}) as response:
        stream = events(response)
        assert next(stream)[0] == "state" and next(event for event in stream if event[0] == "change") == first
    with reader.open("GET", "events", headers={"Last-Event-ID": "1-1"}) as response:
        assert next(events(response))[0] == "reset"


def test_a_ticket_logs_in_once_on_another_node(manager, users):
    ticket, other = users["operate"].post("ticket")["ticket"], Session(manager, "node2")
    assert other.call("GET", "status", headers=users["operate"].headers)[0] == 401
    assert other.call("POST", "session", {"ticket": ticket.replace(b"otto".hex(), b"anna".hex())})[0] == 401
    assert other.post("session", ticket=ticket)["user"] == "otto" and other.get("status")["self"] == "node2"
    assert other.call("POST", "session", {"ticket": ticket})[0] == 401


def test_one_token_reads_the_metrics_of_all_nodes_and_nothing_else(manager, stranger):
    token = {"Authorization": "Bearer " + manager.lab.sh("node2", "cat /etc/cluster/web/metrics-token").strip()}
    assert b"\nparhelion_" in stranger.open("GET", "/metrics", headers=token).read()
    assert stranger.call("GET", "state", headers=token)[0] == 401
    assert stranger.call("GET", "/metrics", headers={"Authorization": token["Authorization"][:-1]})[0] == 401


def test_all_nodes_have_the_same_authority(manager):
    shown = [json.loads(do(manager.cluster, "cluster manager --json", node=node)) for node in manager.urls]
    assert len({one["authority_fingerprint"] for one in shown}) == 1 and len({one["fingerprint"] for one in shown}) == 3
    assert shown[0]["fingerprint"] in do(manager.cluster, "cluster manager")


def test_wrong_settings_change_nothing(manager):
    before = do(manager.cluster, "cluster manager", node="node3")
    for options, code, text in [("--port 6487", 37, "already in use"), ("--port 0", 3, "from 1 to"), ("--listen here", 37, "give loopback"),
                                ("--listen 192.0.2.1", 37, "cannot listen"), ("--url node9=https://a", 37, "no node node9"),
                                ("--url node1=https://a;b", 37, "not a valid URL"), ("--key /a", 3, "needs --certificate"),
                                ("--certificate /etc/passwd", 37, "/etc/passwd"), ("--certificate /etc/cluster/web/metrics-token", 37, "PEM")]:
        assert text in do(manager.cluster, f"cluster manager {options}", code, "node3")
    assert "only root" in do(manager.cluster, "setpriv --reuid anna cluster manager --port 1", 6, "node3")
    assert do(manager.cluster, "cluster manager", node="node3") == before
    manager.wait_alive("node3")


def test_settings_as_people_save_them(manager):
    def save(change):
        manager.lab.sh("node3", f"{change} </tmp/settings >/etc/cluster/web/settings.json")
    manager.lab.sh("node3", "cp /etc/cluster/web/settings.json /tmp/settings")
    save("(echo; sed 's/^/# /')")
    assert "settings.json: it is not a JSON object: line 2" in do(manager.cluster, "cluster manager --port 3000", 37, "node3")
    save(r"sed 's/$/ \r/; 1s/^/\xef\xbb\xbf/'")
    do(manager.cluster, "cluster manager --port 3000", node="node3")
    manager.wait_alive("node3")


def test_it_listens_on_loopback_without_settings(manager):
    def listens_on(address):
        return address in manager.lab.sh("node3", "ss -Hltn sport = 3000")
    manager.lab.sh("node3", "mv /etc/cluster/web/settings.json /tmp; pkill -HUP -x webd")
    until(manager, lambda: listens_on("127.0.0.1:3000"))
    assert "https://node3:3000/" in do(manager.cluster, "cluster manager --listen all", node="node3") and listens_on("*:3000")
    with pytest.raises(ssl.SSLError, match="permitted subtree"):        # the authority that we trust was not made for this name
        connect(manager, "node3", "node3")
    do(manager.cluster, "cluster manager" + "".join(f" --url {node}={url}" for node, url in manager.urls.items()), node="node3")
    manager.wait_alive("node3")


@pytest.mark.long
def test_it_follows_the_infrastructure_table(manager, users):
    def shown_name():
        with contextlib.suppress(OSError):      # webd-http restarts
            return users["read"].get("session")["cluster"]
    do(manager.cluster, "cluster rename -c renamed")
    until(manager, lambda: shown_name() == "renamed")


@pytest.mark.long
def test_a_certificate_of_the_administrator(manager):
    pem = manager.lab.sh("node1", "cat /etc/cluster/web/node.pem")
    manager.lab.sh("node3", "umask 077; cat >/etc/own.pem", input=pem)
    assert "do not match" in do(manager.cluster, "cluster manager -c /etc/cluster/web/authority.crt -k /etc/own.pem", 37, "node3")
    for path, used in ("/etc/own.pem", True), ("", False):
        do(manager.cluster, f"cluster manager --certificate={path}", node="node3")
        with connect(manager, "node3") as peer:
            assert (ssl.DER_cert_to_PEM_cert(peer.getpeercert(True)) in pem) == used


@pytest.mark.parametrize("language", ["ksh", *(pytest.param(name, marks=pytest.mark.long) for name in ("C", "gds"))])
def test_agent_builder(manager, users, language):
    assert set(AGENT) < {field["name"] for field in users["read"].get("builder")["fields"]}
    built = users["admin"].post("builder", values={**AGENT, "RT_LANG": language})
    assert "Tweb/rtconfig" in tarfile.open(fileobj=io.BytesIO(base64.b64decode(built["archive"]))).getnames()
    assert [line.split()[0] for line in built["commands"]] == ["scdscreate", "scdsconfig"] and built["check"]["exit"] == 0, built["check"]
    for wrong in {"RT_NAME": "../x"}, {"START_CMD": ""}, {"OTHER": "1"}, {"RT_VERSION": 1}:
        assert users["admin"].call("POST", "builder", {"values": {**AGENT, **wrong}})[0] == 400, wrong
    assert not re.search("started|builder", manager.lab.sh("node1", "ls /tmp"))


@pytest.mark.long
def test_the_output_of_an_application(manager, users):
    added = users["admin"].post("commands", argv=["cluster", "service", "add", "talk", "-n", "node1,node2", "--run", "echo hello; exec sleep 999"])
    assert added["exit"] == 0, added
    name = next(group for group in users["admin"].get("status")["groups"] if group["name"].startswith("talk"))["resources"][0]["name"]
    until(manager, lambda: "hello" in users["admin"].get(f"resources/{name}/output")["lines"])
    assert manager.login("admin", "node2").get(f"resources/{name}/output") == {"node": "node2", "lines": [], "elsewhere": ["node1"]}


@pytest.mark.long
@pytest.mark.parametrize("name, then", [("ends", "exit 1"), ("hangs", "exec sleep 999")])
def test_the_output_of_an_application_that_did_not_start(manager, users, name, then):
    users["admin"].post("commands", argv=["cluster", "service", "add", name, "-n", "node1", "-p", "Start_timeout=3", "-p", "Probe_command=/bin/false",
                                          "--run", f"echo no licence >&2; {then}"])
    manager.lab.sh("node1", f"/usr/cluster/bin/clrg offline {name}-rg")
    assert "no licence" in users["admin"].get(f"resources/{name}/output")["lines"]


def departures(value, schema, path):
    """Where a value is not as its schema says.  A member that is not described counts, too."""
    kind = {"object": dict, "array": list, "string": str, "integer": int, "boolean": bool}[schema["type"]]
    if type(value) is not kind:
        yield f"{path} is no {schema['type']}"
    elif kind is list:
        for item in value:
            yield from departures(item, schema["items"], f"{path}[]")
    elif kind is dict and len(schema) > 1:
        yield from (f"{path}.{key} is missing" for key in schema.get("required", []) if key not in value)
        for key, member in value.items():
            inner = schema.get("additionalProperties") or schema["properties"].get(key)
            yield from departures(member, inner, f"{path}.{key}") if inner else [f"{path}.{key} is not described"]


@pytest.fixture
def described(manager, users):
    do(manager.cluster, "clrg create described")
    do(manager.cluster, "clreslogicalhostname create -g described app1")
    do(manager.cluster, "clrg online -M described")
    yield users["read"].get("resources/app1")
    do(manager.cluster, "clrg delete -F described")


def test_the_replies_are_as_described(users, described):
    paths = users["read"].get("openapi.json")["paths"]
    found = set()
    for path in ("status", "config", "history", "groups/{group}", "groups/{group}/explain", "resources/{resource}", "types/{type}"):
        schema = paths[f"/api/v1/{path}"]["get"]["responses"]["200"]["content"]["application/json"]["schema"]
        assert schema["properties"]
        found |= set(departures(users["read"].get(path.format(resource="app1", **described)), schema, path))
    assert not found


def test_a_command_says_that_it_has_no_dry_run(users):
    def dry_run(*argv):
        return users["admin"].call("POST", "commands", {"argv": [*argv, "--dry-run"]})[1]

    assert dry_run("clquorum", "reset")["no_dry_run"]
    assert not dry_run("clresourcegroup", "offline", "no-such-group")["no_dry_run"]


# ---- attacks ----

def test_each_operation_checks_session_csrf_token_and_role(users, stranger):
    paths = users["read"].get("openapi.json")["paths"]
    assert paths["/api/v1/requests/group_switch"]["post"]["requestBody"]["content"]["application/json"]["schema"]["required"] == ["rg"]
    public = []
    for path, methods in paths.items():
        for method, operation in ((name.upper(), value) for name, value in methods.items()):
            if not operation["security"]:
                public.append((method, path))
            elif "/requests/" not in path or path.endswith(("/group_offline", "/group_remove")):
                assert stranger.call(method, path)[0] == 401, path
                if method != "GET":
                    assert users["admin"].call(method, path, headers={"X-CSRF-Token": users["read"].headers["X-CSRF-Token"]})[0] == 403, path
                for role in list(USERS)[:list(USERS).index(operation["x-role"])]:
                    assert users[role].call(method, path, {"rg": "rg"})[0] == 403, (role, path)
    assert public == [("GET", "/api/v1/alive"), ("POST", "/api/v1/session")]


def test_commands_give_no_access_to_programs_and_files(manager, users):
    reader = users["read"]
    for line in "sh -c id", "/bin/sh status", "hatimerun -t 1 id", "cluster report", "cluster apply /etc/passwd", "clrt register x", "clrg -o":
        assert run(reader, line)[0] == 403, line
    for line in "cluster export -o /tmp/x", "cluster export --out=/tmp/x", "cluster export --text /tmp/x", "clrg export + -vo/tmp/x":
        assert "does not allow" in run(reader, line)[1]["stderr"], line
    for line in ("clrg create -i /etc/passwd", "cluster apply /etc/passwd", "cluster apply --exact /etc/passwd", "cluster restore ./-",
                 "cluster import --from-pacemaker /etc/passwd"):
        assert "does not allow" in run(users["admin"], line)[1]["stderr"], line
    assert manager.cluster.cmd("node1", "test", "-e", "/tmp/x").returncode == 1
    for line, code in ("cluster export --text", 0), ("cluster timeline --json", 0), ("clrg offline --dry-run rg", 0), ("clrg offline rg", 6):
        assert run(reader, line)[1]["exit"] == code, line
    for argv in [], "clrg list", ["clrg", "list", 1], ["clrg", "list\0"]:
        assert reader.call("POST", "commands", {"argv": argv})[0] == 400, argv


def feed(session, line, data):
    return session.call("POST", "commands", {"argv": line.split(), "stdin_base64": base64.b64encode(data).decode()})


@pytest.mark.parametrize("name, saved", [("plain", str.encode), ("packed", lambda text: gzip.compress(text.encode())),
                                         ("windows", lambda text: gzip.compress(text.replace("\n", "\r\n").encode("utf-16")))])
def test_a_command_reads_the_input_of_the_request(manager, users, name, saved):
    do(manager.cluster, "clrg set -p RG_description=before rg")
    data = saved(do(manager.cluster, "cluster export --text").replace("before", f"Größe-{name}"))
    for line, description in ("cluster apply - --dry-run", "before"), ("cluster apply -", f"Größe-{name}"):
        assert feed(users["admin"], line, data)[1]["exit"] == 0
        assert description in do(manager.cluster, "clrg show -p RG_description rg")
    assert users["read"].get("history?limit=1")["entries"][0]["by"].startswith("anna")


def test_a_group_is_made_from_its_xml(manager, users):
    do(manager.cluster, "clrg create from-xml")
    xml = run(users["admin"], "clrg export -o - from-xml")[1]["stdout"]
    do(manager.cluster, "clrg delete from-xml")
    assert feed(users["admin"], "clrg create -i - from-xml", xml.encode())[1]["exit"] == 0
    do(manager.cluster, "clrg delete from-xml")


def test_bad_input_runs_no_command(manager, users):
    admin, whole = users["admin"], gzip.compress(do(manager.cluster, "cluster export --text").encode())
    for role in "read", "operate":
        assert feed(users[role], "clrg list", b"text")[0] == 403
    assert admin.call("POST", "commands", {"argv": ["clrg", "list"], "stdin_base64": "dGV4dA=="}, {"X-Shared": "yes"})[0] == 403
    for text in "no base64!", "dGV4dA", 7, None:
        assert admin.call("POST", "commands", {"argv": ["cluster", "apply", "-"], "stdin_base64": text})[0] == 400, text
    for data in whole[:len(whole) // 2], whole[:-4], whole[:-8] + bytes(8):
        assert feed(admin, "cluster apply --exact -", data)[0] == 400
    assert feed(admin, "clrg list", gzip.compress(bytes(16 << 20)))[0] == 200
    assert feed(admin, "clrg list", gzip.compress(bytes((16 << 20) + 1)))[0] == 413
    for answer in feed(admin, "cluster apply --exact -", b""), run(admin, "cluster apply --exact -"):
        assert answer[1]["exit"] and "has no table" in answer[1]["stderr"]


SHELL_ONLY = {
    "has its own route": "cluster grow",
    "need root or ssh": "cluster create, cluster force-quorum, cluster manager, cluster remove-device, cluster report, cluster trim, "
                        "cluster rotate-key, clnode add, clnode copy-key, clnode rename, cldevice attach, cldevice detach",
    "reads and writes the files of the node": "cluster corosync-conf, clnode set-address",
    "follows work on the files of the nodes": "cluster database restore",
    "does not end": "cluster watch",
}


@pytest.mark.long
def test_the_manager_runs_each_subcommand_that_needs_no_shell(manager, users):
    refused = set()
    for family in ("cluster clnode clquorum cldevice cldevicegroup clinterconnect clresourcetype clresourcegroup clresource "
                   "clreslogicalhostname clressharedaddress").split():
        for words in re.findall(r"^  ((?:database |job |operation |service )?[a-z-]+) +(?! |\(not built)",
                                do(manager.cluster, f"{family} --help"), re.M):
            if run(users["admin"], f"{family} {words} --help")[0] != 200:
                refused.add(f"{family} {words}")
    assert refused == {name for names in SHELL_ONLY.values() for name in names.split(", ")}


def test_only_an_admin_runs_the_commands_of_root(users):
    for path in "nodes/node2/fence-test", "resources/none/grow":
        assert [users[role].call("POST", path, {})[0] for role in ("read", "operate")] == [403, 403]
    assert users["admin"].call("POST", "resources/none/grow", {})[0] == 404
    assert "it has no fence agent" in users["admin"].post("nodes/node2/fence-test")["stderr"]
    assert users["admin"].post("nodes/--help/fence-test")["exit"] != 0


def test_an_operator_cannot_stop_machines_or_forge_the_history(manager, users):
    operator = users["operate"]
    for op, body in ("cluster_shutdown", {}), ("node_leave", {"node": "node3"}), ("cluster_notice", {"text": "x"}):
        assert operator.call("POST", f"requests/{op}", body)[0] == 403, op
    assert operator.call("POST", "requests/group_suspend", {"rg": "rg", "message": "x" * 2001})[0] == 400
    operator.post("requests/group_suspend", rg="rg", message="\x1b]0;x\n99 root")
    operator.post("requests/group_resume", rg="rg")
    assert r"\x1b]0;x\n99 root" in do(manager.cluster, "cluster history")


def test_compression(users):
    with users["read"].open("GET", "events?encoding=gzip") as stream:
        unpack, text = zlib.decompressobj(zlib.MAX_WBITS + 16), b""
        while b"event: beat" not in text:
            text += unpack.decompress(stream.read1())
    assert json.loads(re.search(rb"event: state\ndata: (.*)", text)[1])["live"]
    with users["read"].open("GET", "openapi.json", headers={"Accept-Encoding": "gzip"}) as answer:
        assert json.loads(zlib.decompress(answer.read(), zlib.MAX_WBITS + 16)) == users["read"].get("openapi.json")


def test_what_only_this_node_knows(manager, users):
    manager.lab.sh("node1", "echo '2026-03-01T10:15:00.000Z the lease has ended' >>/var/cluster/logs/failfast.log")
    assert users["read"].get("node") == {"panic": {"at": 1772360100000, "reason": "the lease has ended"}}
    assert users["read"].get("space") == {}


def test_headers(manager, stranger):
    for path in "/", "/none", "status", "alive":
        headers = stranger.open("GET", path).headers
        policy = headers["Content-Security-Policy"]
        assert "default-src 'none'" in policy and "frame-ancestors 'none'" in policy and "unsafe" not in policy and manager.urls["node2"] in policy
        assert "max-age" in headers["Strict-Transport-Security"] and headers["X-Content-Type-Options"] == "nosniff"
        assert not [name for name in headers if name.startswith(("Access-Control", "Server"))]
    login = stranger.open("POST", "session", {"user": "rita", "password": manager.password})
    assert re.fullmatch("__Host-.*=[0-9a-f]{64}; Path=/; Secure; HttpOnly; SameSite=Strict", login.getheader("Set-Cookie"))
    assert login.getheader("Cache-Control") == "no-store"


def test_other_sites_are_refused(manager, users):
    for header, value, status in [("Origin", manager.urls["node1"], 200), ("Origin", manager.urls["node2"], 403), ("Origin", "null", 403),
                                  ("Host", "evil.example", 421), ("Host", "127.0.0.1.evil.example", 421), ("Host", "localhost:1", 200)]:
        assert users["admin"].call("POST", "ticket", headers={header: value})[0] == status, value


def test_paths_do_not_leave_the_page(stranger):
    for path in "/../../../../etc/passwd", "/%2e%2e/web/index.html", "//etc/passwd", "/..%2fweb%2findex.html", "/index.html%00.js", "/%ff":
        assert stranger.call("GET", path)[0] == 404, path


def test_oversized_and_broken_requests(manager, stranger):
    post = b"POST /api/v1/session HTTP/1.1\r\nHost: localhost\r\n"
    for request, statuses in [(post + b"Content-Length: 65537\r\n\r\n", [413]), (post + b"Transfer-Encoding: chunked\r\n\r\n", [411]),
                              (post + b"Content-Length: -1\r\n\r\n", [400, 0]), (post + b"X: " + b"x" * 40000 + b"\r\n\r\n", [431, 0]),
                              (b"GET /" + b"x" * 40000 + b" HTTP/1.1\r\n\r\n", [414, 0]), (b"GET / HTTP/1.1\r\n\r\n", [400]),
                              (b"\xff\xfe\r\n\r\n", [400, 0])]:
        assert send_raw(manager, request) in statuses, request[:80]
    for body in b"[" * 60000, b"\xff", b"[]", {"user": "a\nb", "password": "x"}, {"user": "a" * 999, "password": "x"}, {"user": "anna"}:
        assert stranger.call("POST", "session", body)[0] == 400
    assert "has ended" not in manager.cluster.log("node1", "webd")


def test_only_users_with_a_role_log_in(manager, stranger):
    manager.lab.sh("node1", "echo root:secret | chpasswd -c SHA512; usermod -aG cluster-read root")
    logins = [add_user(manager, "no-role", "nogroup"), *({"user": name, "password": "secret"} for name in ("root", "unknown", "anna"))]
    answers = [stranger.call("POST", "session", login) for login in logins]
    assert answers == [(401, answers[0][1])] * 4 and "secret" not in manager.cluster.log("node1", "webd")


def test_guessing_passwords_is_limited(manager, stranger):
    login = add_user(manager, "victim", "cluster-read")
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        statuses = pool.map(lambda guess: stranger.call("POST", "session", {**login, "password": str(guess)})[0], range(8))
    assert sorted(statuses) == [401] * 5 + [429] * 3
    assert int(stranger.open("POST", "session", login).getheader("Retry-After")) > 0
    manager.login("read")


@pytest.mark.parametrize("name, change", [("leaves", None), ("demoted", "-g cluster-read"), ("expired", "-e 1")])
def test_the_end_of_a_login_ends_its_events(manager, stranger, name, change):
    stranger.post("session", **add_user(manager, name, "cluster-admin"))
    with stranger.open("GET", "events") as response:
        if change:
            manager.lab.sh("node1", f"usermod {change} {name}")
        else:
            stranger.call("DELETE", "session")
        assert stranger.call("GET", "status")[0] == stranger.call("GET", "state")[0] == 401
        while response.fp.read1():
            pass


@pytest.mark.long
def test_a_revoked_user_cannot_keep_watching(manager, users, stranger):
    stranger.post("session", **add_user(manager, "silent", "cluster-read"))
    with stranger.open("GET", "events") as response:
        manager.lab.sh("node1", "usermod -e 1 silent")
        while response.fp.read1():
            pass
    assert stranger.call("GET", "state")[0] == 401 and users["read"].get("state")


def test_the_http_process_has_no_privileges(manager):
    status = dict(line.split(":", 1) for line in manager.lab.sh("node1", "cat /proc/$(pgrep -x webd-http)/status").splitlines())
    assert set(status["Uid"].split()) == {manager.lab.sh("node1", "id -u cluster-web").strip()}
    assert (status["Groups"].strip(), int(status["CapPrm"], 16), int(status["NoNewPrivs"])) == ("", 0, 1)
    assert manager.lab.sh("node1", "cd /etc/cluster/web; stat -c %U:%a node.pem metrics-token").split() == ["root:600"] * 2


@pytest.mark.long
def test_a_flood_of_requests_is_limited(manager):
    with connect(manager, "node2") as peer, peer.makefile("rb") as answers:
        for _ in range(100000):
            peer.sendall(b"HEAD /none HTTP/1.1\r\nHost: localhost\r\n\r\n")
            if b" 429 " in answers.readline():
                return
            while answers.readline().strip():
                pass
    pytest.fail("no request was refused")


@pytest.mark.long
def test_slow_clients_keep_nobody_out_and_are_closed(manager, users):
    hog = "import socket; held = [socket.create_connection(('node1', 3000)) for _ in range(1000)]; print(flush=True); [s.recv(1) for s in held]"
    with users["read"].open("GET", "events") as response, manager.lab.popen("client1", "/usr/bin/python3", "-c", hog, stdout=-1) as idle:
        idle.stdout.readline()
        assert users["read"].get("status") and idle.poll() is None
        beats = (event for event in events(response) if event[0] == "beat")
        with connect(manager) as slow, pytest.raises(OSError):
            for byte in b"GET /" + b"x" * 30:
                slow.sendall(bytes([byte]))
                next(beats)
        assert idle.wait(60) == 0


# ---- failures ----

@pytest.mark.parametrize("process, status", [("webd-http", 200), pytest.param("webd", 401, marks=pytest.mark.long)])
def test_it_returns_after_a_crash(manager, users, process, status):
    session, before = manager.login("read", "node3"), manager.lab.sh("node3", "pgrep -x webd-http")
    manager.lab.sh("node3", f"pkill -9 -x {process}")
    until(manager, lambda: manager.lab.sh("node3", "pgrep -x webd-http || :") not in ("", before))
    manager.wait_alive("node3")
    assert session.call("GET", "status")[0] == status and manager.cluster.status("node3")["ready"]


@pytest.mark.long
def test_without_quorum_and_without_clusterd_it_shows_the_last_state(manager, users):
    until(manager, lambda: manager.lab.disk_path("node3", "/var/cluster/web/state.json").exists())
    manager.lab.partition("1,2|3")
    manager.lab.crash("node3")
    manager.lab.boot("node3")
    manager.wait_alive("node3")
    session = manager.login("operate", "node3")
    until(manager, lambda: session.get("state")["since"] and session.call("GET", "status")[0] == 200)
    manager.lab.sh("node3", "pkill -o -x clusterd")
    until(manager, lambda: session.call("GET", "status")[0] == 503)
    state = session.get("state")
    assert not state["live"] and state["why_not_live"] and state["status"]["ready"] and "rg" in state["explain"]
    assert session.call("POST", "requests/group_offline", {"rg": "rg"})[0] == 503
