"""Types docs/recipes.md on two machines.  Real clients find what they have stored, whatever happens next."""
import image
from applications import APPLICATIONS
from machines import Failure, each, fresh_system, run, wait
from manual import expect, installs, sections, type_blocks, wait_members, wait_online
from rack import LIMIT_S

PAGE = "docs/recipes.md"
NODES = "node1", "node2"
SERVERS = [package for line in installs(PAGE) for package in line]
CLIENTS = "busybox bind9-dnsutils mosquitto-clients".split()
MOVING = "blog proxy mail mqtt redis dns".split()
SECRET = "/etc/scqsd/secret"
stored = []


def system(packages):
    """Emulated processors need minutes for apt, so the servers are installed."""
    ours = [str(path) for name in ("", "-agents") for path in packages.glob(f"parhelion{name}_*.deb")]
    tree = fresh_system("bookworm", [SERVERS, ours], [*image.BASE, *CLIENTS, *SERVERS])
    return image.System(tree, has_downloads=True)


def store(site, word):
    each(APPLICATIONS, lambda application: application(site).store(word))
    stored.append(word)


def find_all(site, unsynced=None):
    def find(application):
        mine = application(site)
        wanted = [word for word in stored if word != unsynced or mine.syncs_at_once]
        wait(mine.answers, f"{application.__name__} answers", LIMIT_S)
        if missing := [word for word in wanted if not mine.has(word)]:
            raise Failure(f"{application.__name__} has lost {missing}")
        if mine.has("never"):
            raise Failure(f"{application.__name__} finds what was never stored")
    each(APPLICATIONS, find)


def places(site):
    groups = [f"{name}-sa-rg" if name == "proxy" else f"{name}-rg" for name in [*MOVING, "db"]]
    return {wait_online(site, group).name for group in groups}


def create(site):
    """two nodes and a quorum server"""
    each(site.nodes(), lambda node: node.sh("apt install ./parhelion_*.deb ./parhelion-agents_*.deb"))
    run("cp", *site.packages.glob("parhelion-quorum-server_*.deb"), site.root / "root")
    secret = f"mkdir -p /etc/scqsd; install -m 600 /dev/stdin {SECRET} <<<demo:{'5e' * 32}"
    each([*site.nodes(), site["client"]], lambda machine: machine.sh(secret))
    site["client"].sh("apt install -y ./parhelion-quorum-server_*.deb\n"
                      "/usr/cluster/lib/sc/scqsd </dev/null >/var/log/scqsd.log 2>&1 &")
    site["node1"].sh("cluster create --nodes node1,node2 demo\n"
                     f"clquorum add -t quorum_server -p qshost=10.88.0.101 -p secret_file={SECRET} qs1")


def recipes(site):
    """the recipes, as they are printed"""
    for blocks in sections(PAGE).values():
        type_blocks(site, blocks)
    site.wait_well(LIMIT_S)


def first_data(site):
    """a client stores something in each"""
    for application in APPLICATIONS:
        application(site).prepare()
    store(site, "first")
    find_all(site)
    site.wait_well(LIMIT_S)


def move(site):
    """it is there after a move, and nothing stays behind"""
    for name in MOVING:
        if "stay" in (said := site["node2"].sh(f"cluster service move {name} -n node2")):
            raise Failure(said)
    site["node2"].sh("cluster database switch -n node2 db")
    expect("node2", *places(site))
    find_all(site)
    site.wait_well(LIMIT_S)


def power_cut(site):
    """it is there after a power cut, as far as the application has synced it"""
    store(site, "second")
    site["node2"].cut_power()
    find_all(site, unsynced="second")
    expect("node1", *places(site))
    site["node2"].boot()
    wait_members(site)
    site.wait_well(LIMIT_S)
    expect("/dev/watchdog has a time-out", site["node2"].sh("journalctl -b -u parhelion-failfastd"))
    for application in APPLICATIONS:
        if not application.syncs_at_once:
            application(site).store("second")


def reinstall(site):
    """it is there after apt has reinstalled the packages on the spare, and below the running servers"""
    store(site, "third")
    for name in reversed(NODES):
        site[name].sh("apt install --reinstall " + " ".join(SERVERS))
        find_all(site)
        site.wait_well(LIMIT_S)


def roll(site):
    """it is there after a roll that reboots both nodes"""
    store(site, "fourth")
    site.roll(2 * LIMIT_S)
    find_all(site)
    site.wait_well(LIMIT_S)


STEPS = create, recipes, first_data, move, power_cut, reinstall, roll
