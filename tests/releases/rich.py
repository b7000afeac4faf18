"""A cluster of two nodes with one of everything: the machines around it, its configuration, and its answers.

record.py builds it with a release.  The tests put the files of that release into the same surroundings.
"""
import json

GDS = "/usr/sbin/nginx -c /etc/nginx-web-rg.conf -g 'daemon off;'"
STORAGE_HOST = "10.88.0.101"            # client1 has the quorum server and the iSCSI target
TARGET = "iqn.2026-11.test:data"
FENCE_PASSWORD = "pw-of-the-switch"
SERVER_SECRET = "release:" + "5a" * 32 + "\n"

# Checks the password on "status", too, so that "clnode fence-test" shows whether the agent has got it.
FENCE_AGENT = f"""#!/bin/sh
while read -r line; do
    case $line in
    action=*) action=${{line#action=}} ;;
    passwd=*) passwd=${{line#passwd=}} ;;
    esac
done
[ "$action" != metadata ] || {{ echo '<action name="off"/><action name="status"/>'; exit 0; }}
[ "$passwd" = {FENCE_PASSWORD} ] || {{ echo "wrong password"; exit 1; }}
[ "$action" = status ] || {{ echo "this switch cannot cut the power"; exit 1; }}
"""
RTR = """RESOURCE_TYPE = app; VENDOR_ID = ACME; RT_BASEDIR = /usr/bin; START = true; STOP = true;
{ PROPERTY = Token_lifetime; EXTENSION; INT; DEFAULT = 60; TUNABLE = ANYTIME; }
{ PROPERTY = Greeting; EXTENSION; STRING; DEFAULT = ""; TUNABLE = ANYTIME; }
{ PROPERTY = Workers; EXTENSION; PER_NODE; INT; DEFAULT = 2; TUNABLE = ANYTIME; }
"""
NGINX = """pid /run/nginx-web-rg.pid; error_log /var/log/nginx-web-rg.log; events { }
http { access_log off; server { listen 80; return 200 "web\\n"; } }
"""
FILES = {
    "/opt/cluster/lib/fence/fence_lab": (FENCE_AGENT, "755"),
    "/etc/fence.secret": (FENCE_PASSWORD + "\n", "600"),
    "/etc/scqsd/secret": (SERVER_SECRET, "600"),
    "/etc/ACME.app": (RTR, "644"),
    "/etc/nginx-web-rg.conf": (NGINX, "644"),
}

CONFIGURATION = [
    "clquorum add -t shared_disk -p path=/shared/quorum qd",
    f"clquorum add -t quorum_server -p qshost={STORAGE_HOST} -p secret_file=/etc/scqsd/secret qs",
    f"cldevice add -t iscsi -p portal={STORAGE_HOST}:3260 -p target={TARGET} -p lun=1 d1",
    "cluster set -p quarantine_deaths=7 -p quarantine_minutes=20",
    "cluster set -p takeover_time=2000",
    "clnode set -p privatehostname=second-priv node2",
    "clnode set -p fence.1.agent=fence_lab -p fence.1.port=1 -p fence.1.{password} node1",
    "clnode set -p fence.1.agent=fence_lab -p fence.1.port=2 -p fence.1.{password} node2",
    "clnode create-loadlimit -p limitname=mem -p softlimit=8 -p hardlimit=16 node1",
    "clrt register SUNW.gds",
    "clrt register -f /etc/ACME.app ACME.app",
    "clrg create -n node1,node2 -p Failback=TRUE -p 'RG_description=books & <more>' web-rg",
    "clrslh create -g web-rg app1",
    f"clrs create -g web-rg -t SUNW.gds -p Port_list=80/tcp -p Resource_dependencies=app1 "
    f"-p \"Start_command={GDS}\" web",
    "clrg online -eM web-rg",
    "clrg create -n node2,node1 -p RG_affinities=+web-rg -p Load_factors=mem@2 app-rg",
    "clrs create -g app-rg -t ACME.app -p Token_lifetime=3600 -p 'Greeting=two  blanks\\and more' "
    "-p 'Workers{node2}=8' -p Resource_dependencies_weak=web app",
    "clrs create -d -g app-rg -t ACME.app spare",
    "clrg manage app-rg",
    "clrg online app-rg",
    "clrg create --message 'for later' idle-rg",
]
# Only for releases that have cldevicegroup.  The disk of the lab has no reservations.
STORAGE = [
    "cldevice populate",
    "cldevicegroup create -t rawdisk -n node1,node2 -d d2 files",
    "cluster mount -g files /dev/did/dsk/d2 /global/files",
]

# Calls of clusterd whose replies are recorded: name -> (method, parameters).
CALLS = {
    "Status": ("Status", {}), "Config": ("Config", {}), "ListTables": ("ListTables", {}),
    "History": ("History", {}), "GetCluster": ("GetCluster", {}),
    "GetGroup": ("GetGroup", {"group": "web-rg"}), "GetResource": ("GetResource", {"resource": "app"}),
    "GetType": ("GetType", {"type": "ACME.app"}), "Explain": ("Explain", {"group": "web-rg"}),
}
# Commands whose JSON is recorded.
LISTINGS = [
    "scstat", "cluster status", "cluster show", "cluster list", "cluster history", "cluster timers",
    "cluster timeline", "cluster show-schema", "cluster simulate --crash node2", "clnode show",
    "clnode status", "clquorum show", "clquorum status", "cldevice show", "cldevice status", "clrt show",
    "clrg show", "clrg status", "clrg explain web-rg", "clrs show", "clrs status", "pmfadm -l keeper",
]
CALLER = """import json, socket, sys
s = socket.socket(socket.AF_UNIX)
s.connect("/run/cluster/clusterd.sock")
replies = []
for method, parameters in json.load(sys.stdin):
    call = {"method": "org.parhelion.Cluster." + method, "parameters": parameters}
    s.sendall(json.dumps(call).encode() + bytes(1))
    text = b""
    while not text.endswith(bytes(1)):
        text += s.recv(1 << 20) or sys.exit("clusterd has closed the connection")
    replies.append(json.loads(text[:-1]))
json.dump(replies, sys.stdout)
"""


def put(lab, machine, path, text, mode="644"):
    lab.exec(machine, "sh", "-c", 'mkdir -p "${0%/*}" && cat >"$0" && chmod "$1" "$0"', path, mode,
             input=text)


def put_files(lab):
    for machine in lab.names():
        for path, (text, mode) in FILES.items():
            put(lab, machine, path, text, mode)


def start_servers(lab):
    """The quorum server and the iSCSI target."""
    lab.spawn("client1", "/usr/cluster/lib/sc/scqsd")
    lab.spawn("client1", "env", "TGT_IPC_SOCKET=/tmp/tgtd", "tgtd", "-f", "--iscsi",
              f"portal={STORAGE_HOST}:3260")
    lab.sh("client1", f"""set -e
        export TGT_IPC_SOCKET=/tmp/tgtd
        truncate -s 16M /var/lun
        until tgtadm --lld iscsi --op show --mode sys >/dev/null 2>&1; do sleep 0.02; done
        tgtadm --lld iscsi --op new --mode target --tid 1 -T {TARGET}
        tgtadm --lld iscsi --op new --mode logicalunit --tid 1 --lun 1 -b /var/lun
        tgtadm --lld iscsi --op bind --mode target --tid 1 -I ALL
        until ss -ltn | grep -q :9000; do sleep 0.02; done""", timeout=60)


def add_disk(lab):
    """The disk for STORAGE, with an empty file system."""
    lab.disk_add("files", "32M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
    lab.exec("node1", "mkfs.ext4", "-q", "-b", "4096", lab.disk_device("node1", "files"))


def call(lab, calls, node="node1"):
    """The parameters of the replies to a list of (method, parameters)."""
    replies = json.loads(lab.exec(node, "python3", "-c", CALLER, input=json.dumps(calls)).stdout)
    assert not [reply for reply in replies if "error" in reply], replies
    return [reply["parameters"] for reply in replies]


def tables(lab, node="node1"):
    names = [table["table"] for table in call(lab, [("ListTables", {})], node)[0]["tables"]]
    replies = call(lab, [("GetTable", {"table": name}) for name in names], node)
    return {name: reply["data"] for name, reply in zip(names, replies) if reply.get("data") is not None}


def answers(lab):
    """What the cluster says about itself: name -> JSON."""
    said = dict(zip(CALLS, call(lab, list(CALLS.values()))))
    for line in LISTINGS:
        said[line] = json.loads(lab.exec("node1", *line.split(), "--json").stdout)
    return said


def start_tag(lab):
    lab.sh("node1", "pmfadm -c keeper -n 3 -t 5 -e COLOUR=blue sleep 1000")
