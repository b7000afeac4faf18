"""A stand-in for DRBD and for loop devices on node1 and node2, for one pair at a time.

The methods of the device group are the real ones.  The mirror is a shared disk that only the primary can
name, and always has its full size.  So nothing here shows how DRBD copies or grows; tests/vm does."""
from service_tools import UNSEAL

NODES = ("node1", "node2")
SPACE = "/var/lib/cluster-data"
STATE = "/shared/drbd"

# Files in STATE: hold.WORD makes a call with that word wait, and add its node to "held".
# "firewall" parts the nodes.
PROGRAM = r"""#!/bin/sh
state=/shared/drbd self=$(hostname) peer=$(hostname | tr 12 21) started=/sys/block/drbd100
. /etc/lab-drbd
is_connected() { test ! -e $state/firewall && ping -qc1 -W1 $peer >/dev/null; }
primary() { cat $state/primary 2>/dev/null; }
demote() { rm -f /dev/drbd100; test "$(primary)" != $self || rm $state/primary; }
for word; do
    while test -e "$state/hold.${word##*/}"; do echo $self >>$state/held; sleep 0.1; done
done
case "${0##*/} $*" in
modprobe*)
    exec 9>/run/modprobe.lock; flock 9
    test -e /sys/block/lab || { mount -t tmpfs none /sys/block; mkdir /sys/block/lab; }
    mountpoint -q /var/lib/cluster-data || mount $space /var/lib/cluster-data ;;
"losetup --find"*)
    mkdir -p /run/loop "/sys/block/${4##*/}/queue"; : >"/sys/block/${4##*/}/queue/discard_max_bytes"
    ln -sf "$4" /run/loop; echo "/run/loop/${4##*/}" ;;
"losetup --noheadings"*) ls "/run/loop/${5##*/}" 2>/dev/null || : ;;
"losetup --detach"*) rm -f "$2" $state/has_data ;;
"drbdadm create-md"*) rm -f $state/has_data ;;
# The method connects by netlink, which fails here.  So the "down" after that does not count.
"drbdadm attach"*) mkdir -p $started; touch $started/connects; test "$(primary)" != $self || demote ;;
"drbdsetup down"*)
    if test -e $started/connects; then rm $started/connects; else demote; rm -rf $started; fi ;;
"drbdsetup events2"*) echo exists; exec sleep 99999 ;;
"drbdadm wait-connect"*) is_connected ;;
"drbdadm new-current-uuid"*)
    dd if=/dev/zero of=$mirror bs=1M count=1 oflag=direct status=none; touch $state/has_data ;;
"drbdadm dstate"*)
    test -e $state/has_data && own=UpToDate || own=Inconsistent
    is_connected && echo $own/$own || echo $own/Outdated ;;
"drbdadm primary"*)
    test -e $state/has_data || { echo "Need access to UpToDate data"; exit 17; }
    test "$(primary)" != $peer || ! is_connected || { echo "Multiple primaries not allowed"; exit 11; }
    blockdev --flushbufs $mirror; echo $self >$state/primary; ln -sf $mirror /dev/drbd100 ;;
"drbdadm secondary"*) test ! -e /dev/drbd100 || ! findmnt -S $mirror >/dev/null || exit 11; demote ;;
"drbdadm role"*)
    test "$(primary)" = $self && own=Primary || own=Secondary
    test "$(primary)" = $peer && other=Primary || other=Secondary
    is_connected && echo $own/$other || echo $own/Unknown ;;
"drbdadm -- --assume-clean resize"*) stat -c %s "/var/lib/cluster-data/$4.img" >$state/size ;;
esac
"""

INSTALL = f"""set -e
    path() {{ ls /dev/disk/by-path/* | while read -r link; do
        test "$(cat /sys/class/block/$(basename $(realpath $link))/device/wwid)" != $1 || echo $link; done; }}
    echo "mirror=$(path naa.60010) space=$(path naa.6002$N)" >/etc/lab-drbd
    . /etc/lab-drbd
    ln -s $(path naa.6003$N) /dev/own
    mkdir -p {SPACE} {STATE}
    mkfs.ext4 -q $space
    for name in drbdadm drbdsetup losetup modprobe resize2fs; do
        rm -f /usr/sbin/$name /sbin/$name; install /run/stand-in /usr/sbin/$name
    done
    rm -f /sbin/lvm
    modprobe drbd"""

TRACES = f"""grep -o ' /[ds][ar][tv][a/][^ ]*' /proc/mounts; grep drbd /etc/fstab
    ls -d /etc/drbd.d/*.res /etc/drbd.d/*.disk /sys/block/drbd*; stat -c '%n %s' {SPACE}/*.*
    grep -r . /srv/?; true"""


def set_up_drbd(lab):
    """Each of the two gets the blank disk /dev/own, and 200 MiB at SPACE."""
    lab.disk_add("mirror", "128M", nodes="1,2", wwid="naa.60010")
    for n, node in enumerate(NODES, 1):
        lab.disk_add(f"space{n}", "200M", nodes=str(n), wwid=f"naa.6002{n}")
        lab.disk_add(f"own{n}", "32M", nodes=str(n), wwid=f"naa.6003{n}")
        lab.exec(node, "sh", "-c", "cat >/run/stand-in", input=PROGRAM)
        lab.sh(node, f"N={n}\n{INSTALL}")


def traces(lab):
    """What the nodes have of a pair, and in /srv."""
    return {f"{node}: {line}" for node in NODES for line in lab.sh(node, TRACES).splitlines()}


def clean_up(lab):
    lab.sh("node1", f"""set -e; rm -f {STATE}/firewall {STATE}/hold.* {STATE}/held {STATE}/size
        for group in $(clrg list); do clrg delete -F $group; done
        for group in $(cldg list | grep -v dsk/); do cldg delete $group; done""", timeout=120)
    for node in NODES:
        lab.sh(node, f"""{UNSEAL}; rm -rf /srv/? {SPACE}/*.* /etc/drbd.d/app-data.*; sync -f {SPACE}
            sed -i '/outer/d; /app-data/d' /etc/fstab""")
