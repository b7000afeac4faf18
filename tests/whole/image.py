"""The system disk of a whole machine, before Parhelion is installed."""
import pathlib
import shutil
import typing

from machines import HOSTS, ROOT, SYSTEM, run, write_file

BASE = [*SYSTEM, *"linux-image-amd64 udev apparmor libpam-systemd python3 zstd corosync".split()]
BOND_PORTS, INTERCONNECT = ("eth0", "eth1"), ("eth2", "eth3")
AGENT = """[Unit]
After=multi-user.target
[Service]
ExecStart=/usr/local/sbin/agent
"""
# With the default timers, the real-time daemons can take all of an emulated processor.  "cluster create" has
# no option for timers, so this unit changes them before the first start of the node.
TAKEOVER_MS = 4000
SET = "ExecStart=/usr/cluster/lib/sc/ccradm changekey -k cluster.properties.{} -v {} infrastructure"
LONG_TIMERS = f"""[Unit]
Before=parhelion-corosync.service
ConditionPathExists=/etc/cluster/nodeid
ConditionPathExists=!/var/lib/has-long-timers
[Service]
Type=oneshot
{SET.format("takeover_time", TAKEOVER_MS)}
{SET.format("transport_heartbeat_timeout", 30000)}
ExecStart=touch /var/lib/has-long-timers
"""


class System(typing.NamedTuple):
    tree: pathlib.Path
    profiles: tuple = ()        # more files for /etc/apparmor.d
    disabled: tuple = ()        # units
    has_downloads: bool = False


def netdev(name, kind, more=""):
    return {f"/etc/systemd/network/{name}.netdev": f"[NetDev]\nName={name}\nKind={kind}\n{more}\n"}


def network(name, *settings):
    lines = ["[Match]", f"Name={name}", "[Network]", "IPv6AcceptRA=no", *settings, ""]
    return {f"/etc/systemd/network/{name}.network": "\n".join(lines)}


def first_networks(number):
    """The public network is a VLAN on a bond."""
    files = netdev("bond0", "bond", "[Bond]\nMode=active-backup\nMIIMonitorSec=100ms")
    files |= netdev("vlan10", "vlan", "[VLAN]\nId=10") | network("bond0", "VLAN=vlan10")
    files |= network("vlan10", f"Address=10.88.0.{number}/24", "Gateway=10.88.0.101")
    for port in BOND_PORTS:
        files |= network(port, "Bond=bond0")
    for link, adapter in enumerate(INTERCONNECT, 1):
        files |= network(adapter, f"Address=10.88.{link}.{number}/24")
    return files


def more_networks(number):
    """Two more public networks: the bond itself, and a bridge on a second VLAN."""
    return (network("bond0", "VLAN=vlan10", "VLAN=vlan20", f"Address=10.88.9.{number}/24") |
            netdev("vlan20", "vlan", "[VLAN]\nId=20") | network("vlan20", "Bridge=br0") |
            netdev("br0", "bridge") | network("br0", f"Address=10.88.8.{number}/24"))


def write(root, files):
    for path, text in files.items():
        write_file(root, path, text)


def prepare(root, system, packages):
    write(root, {
        "/etc/fstab": "/dev/vda / ext4 defaults 0 0\nshare /mnt/backups 9p trans=virtio 0 0\n",
        "/etc/resolv.conf": "",
        "/etc/hosts": "127.0.0.1 localhost\n" + "".join(f"10.88.0.{n} {name}\n" for name, n in HOSTS.items()),
        "/etc/apt/apt.conf.d/yes": 'APT::Get::Assume-Yes "true";\n',
        "/etc/sysctl.d/all-denials.conf": "kernel.printk_ratelimit = 0\n",
        "/etc/systemd/system/agent.service": AGENT,
        "/etc/systemd/system/long-timers.service": LONG_TIMERS,
        "/etc/systemd/system/parhelion-corosync.service.d/long-timers.conf":
            "[Unit]\nRequires=long-timers.service\n",
        "/root/.ssh/known_hosts": "* " + (root / "etc/ssh/ssh_host_ed25519_key.pub").read_text()})
    if not system.has_downloads:
        write(root, {"/etc/apt/sources.list": ""})
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", root / "root/.ssh/id_ed25519")
    shutil.copy(root / "root/.ssh/id_ed25519.pub", root / "root/.ssh/authorized_keys")
    shutil.copy(ROOT / "tests/vm/agent", root / "usr/local/sbin")
    for profile in system.profiles:
        shutil.copy(profile, root / "etc/apparmor.d")
    for package in [*packages.glob("parhelion_*.deb"), *packages.glob("parhelion-agents_*.deb")]:
        shutil.copy(package, root / "root")
    for words in ("enable systemd-networkd", "add-wants multi-user.target agent.service",
                  *(f"disable {unit}" for unit in system.disabled)):
        run("chroot", root, "systemctl", *words.split())


def overlay(system, name):
    """Returns the root of a copy in memory."""
    root, upper, work = parts = [pathlib.Path("/run", name, part) for part in ("root", "upper", "work")]
    for part in parts:
        part.mkdir(parents=True)
    run("mount", "-t", "overlay", "overlay", root, "-o",
        f"lowerdir={system.tree},upperdir={upper},workdir={work}")
    return root


def make_disks(folder, system, packages, names):
    """Writes the kernel, its initrd, and NAME.disk."""
    root = overlay(system, "image")
    prepare(root, system, packages)
    shutil.copy(root / "vmlinuz", folder / "vmlinux")
    shutil.copy(root / "initrd.img", folder / "initrd")
    for name in names:
        write(root, {"/etc/hostname": f"{name}\n", "/etc/machine-id": f"{HOSTS[name]:032x}\n",
                     **first_networks(HOSTS[name])})
        run("mkfs.ext4", "-qF", "-E", "lazy_itable_init=0", "-d", root, folder / f"{name}.disk", "8G")
    run("umount", root)
