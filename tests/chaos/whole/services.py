"""What runs in the cluster, and its timers.  Data only."""
from typing import NamedTuple

NODES = ("node1", "node2", "node3")
CONTAINERS = ("node1:one", "node2:three")       # the first has its own network, the second does not
DISKS = {"files": "global-web-rg", "tables": "db-rg"}
FAILOVER_GROUPS = ("db-rg", "web-sa-rg", "global-web-rg", "ocf-rg", "ledger-rg", "shop-rg")
SCALABLE_GROUP, CONTAINER_GROUP = "web-rg", "box-rg"
GROUPS = (*FAILOVER_GROUPS, SCALABLE_GROUP, CONTAINER_GROUP)

TAKEOVER_MS, HEARTBEAT_MS = 1500, 5000          # for two processors that other programs use, too
PROBE_INTERVAL_S, PROBE_TIMEOUT_S = 2, 3
TWO_PROBES_S = 2 * (PROBE_INTERVAL_S + PROBE_TIMEOUT_S)
MEMORY_S = 30           # Retry_interval and Pingpong_interval: here faults are seconds apart, not months
RECOVERY_S = 120        # a cluster that has not recovered by then needs a person
LOAD_S = 2              # added to each limit of judge.py: three nodes and their clients share two processors
OVERTIME_S = 20         # how long the test waits beyond such a limit

# The replicated database.  Its groups begin with its name, and view.py leaves them out.
REPLICATED, REPLICATED_ADDRESS, REPLICATED_PORT = "books", "10.88.0.208", 5433

# An agent that the cluster has never seen mounts this disk and adds this address.
LEDGER_POINT, LEDGER_ADDRESS, LEDGER_PORT = "/ledger", "10.88.0.207", 7007
START_HOOK, STOP_HOOK = "/run/ledger-start", "/run/ledger-stop"         # the next method begins with that
# What only one node may have at a time: the file in /proc that shows it, and the text there.
EXCLUSIVE = {"the disk of the database": ("mountinfo", " /ha "),
             "the disk of the ledger": ("mountinfo", f" {LEDGER_POINT} "),
             "the address of the ledger": ("net/fib_trie", f"-- {LEDGER_ADDRESS}\n")}

# The shop has the defaults of "cluster service add".  The same program on the client is its backend.
SHOP_ADDRESS, SHOP_PORT, SHOP_CONDITION = "10.88.0.205", 8100, "/run/shop-condition"

# The groups that each client needs.  The writer on node1 is the client "files@node1".
FILES = ("global-web-rg", "disk-d1")
NEEDS = {"database": ("db-rg",), "web": ("web-rg", "web-sa-rg", *FILES), "container": ("box-rg",),
         "ocf": ("ocf-rg",), "ledger": ("ledger-rg",), "shop": ("shop-rg",),
         **{f"files@{node}": FILES for node in NODES}}


class Application(NamedTuple):
    group: str
    resource: str
    program: str        # name of its main process
    word: str           # in the command line of that process


SHOP = Application("shop-rg", "shop", "python3", "/opt/shop.py")
APPLICATIONS = (Application("db-rg", "postgresql", "postgres", "/ha/pg"),
                Application("web-rg", "web", "python3", "/opt/server.py"),
                Application("box-rg", "box", "nginx", "/tmp/nginx.conf"),
                Application("ocf-rg", "www", "nginx", "/etc/nginx-ocf.conf"), SHOP)
