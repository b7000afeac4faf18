"""A line for each form of a command that changes something.  test_killed_commands.py has the scenes."""

from typing import NamedTuple


def each(command, rest):
    return [f"{command} {line}" for line in rest.split("; ")]


def for_resources(command, on, off):
    """The forms that the three families of resources share."""
    verbs = {"disable": on, "enable": off, "monitor": off, "unmonitor": on}
    return [f"{command} {verb} {nodes}{name}" for verb, name in verbs.items()
            for nodes in ("", "-n node1 ")] + each(
        command, f"delete {off}; delete -F {on}; set -p R_description=x -p Retry_count=1 {on}")


def for_device_ids(command):
    return each(command, "-r; -C; -R d1; -F noscsi d1; -G noscsi")


# Each of these sends at most one changing request.  Sun's commands treat each operand by itself, so the lines
# have one.
ONE_REQUEST = [
    *each("cldevice", "add -t iscsi -p portal=10.0.0.1 -p target=iqn.2000-01.test:a -p lun=1 lun; "
          "clear -n node1 d1; "
          "combine -d d2 d3; monitor d1; unmonitor d1; populate; refresh; remove d3; rename -d d9 d3; "
          "repair d1; "
          "set -p default_fencing=nofencing d1"),
    *each("cldevicegroup", "add-device -d d2 dg; remove-device -d d1 dg; add-node -n node3 dg; "
          "remove-node -n node2 dg; "
          "offline dg; online dg; switch -n node2 dg; "
          "set -p failback=true -p preferenced=true -p numsecondaries=1 dg"),
    *each("clinterconnect", "add node1:eth7=172.16.7.1,switch3; disable node1:priv1; enable node1:priv1; "
          "remove node1:priv1"),
    *each("clnode", "add -e 172.16.0.9,172.16.1.9 node9; add-container node1:box; "
          "remove-container node1:box; clear node3; "
          "confirm-off node3; create-loadlimit -p limitname=b -p softlimit=1 node1; "
          "delete-loadlimit -p limitname=a node1; "
          "set-loadlimit -p limitname=a -p softlimit=2 node1; evacuate node1; remove node3; "
          "set -p site=a -p reboot_on_path_failure=enabled node1; unstandby node1; unquarantine node1"),
    *each("clquorum", "add -t quorum_server -p qshost=10.0.0.1 -p port=9000 qs; disable node3; "
          "enable node3; reset"),
    *for_resources("clresource", "on", "off"),
    *for_resources("clreslogicalhostname", "app2", "app3"),
    *for_resources("clressharedaddress", "app4", "app5"),
    *each("clresource", "clear -n node1 on; create -g on-rg -t SUNW.gds -p Start_command=/bin/true new"),
    *each("clreslogicalhostname", "create -g on-rg app6; reset -n node1 app2"),
    *each("clressharedaddress", "create -g on-rg app6; reset -n node1 app4"),
    *each("clresourcegroup", "add-node -n node3 on-rg; remove-node -n node2 on-rg; "
          "create -p Failback=true new-rg; "
          "delete empty-rg; delete -F on-rg; evacuate -n node1; manage empty-rg; unmanage off-rg; "
          "offline on-rg; "
          "quiesce on-rg; quiesce -k on-rg; remaster on-rg; restart on-rg; resume on-rg; "
          "set -n node1 -p Failback=true on-rg; suspend on-rg; suspend -k on-rg; switch -n node2 on-rg; "
          "online off-rg"),
    *each("clresourcetype", "add-node -n node3 T.some; remove-node -n node2 T.some; register SUNW.nfs; "
          "register -N SUNW.nfs; set -n node1 -p RT_system=true T.some; set -N T.some; unregister T.some"),
    *each("cluster", "rename -c other; restore-netprops; "
          "set -p global_fencing=nofencing -p quarantine_deaths=3; "
          "set-netprops -p private_netaddr=172.20.0.0; undo {commit}"),
    *each("cluster job", "add -s @daily --run /bin/true new; remove job; set -s @hourly -T 60 job; log job"),
    *each("cluster service", "log svc; move -n node2 svc; reload svc"),
    *each("cluster database", "switch db; remove db; set -s work_mem=5MB -p Durability=ALWAYS db"),
    *for_device_ids("didadm"),
    *for_device_ids("scdidadm"),
    *each("scdpm", "-m node1:d1; -u node1:d1; -f /shared/paths; -a node1; -n node1"),
    "scgdevs",
    "pnmset -c nafo7 -o create eth0",
    *each("hactl", "-t -s old -l app7; -g -s old -l app7; -t -s old -p node2; -g -s old -p node1; -r -s old"),
    *each("hareg", "-y old; -n old; -Y; -N"),
    *each("haswitch", "node2 app7; -r"),
    *each("scconf", "-a -T node=node9; -c -C cluster=other; -r -h node=node3; {cluster} -l 200; "
          "{cluster} -T 800"),
    "scha_control -O RESTART -G on-rg -R on",
    "scha_resource_setstatus -R on -G on-rg -s OK",
    "scha_record_set -R db-primary -t 1 -s 1 -a 0",
    *each("scrgadm", "-a -t SUNW.nfs; -a -g new-rg; "
          "-a -j new -t SUNW.gds -g on-rg -x Start_command=/bin/true; "
          "-a -L -g on-rg -l app6; -a -S -g on-rg -l app6; -c -t T.some -h node1; "
          "-c -g on-rg -y Failback=true; "
          "-c -j on -y Retry_count=1; -r -t T.some; -r -g empty-rg; -r -j off"),
    *each("scswitch", "-z -g on-rg -h node2; -Z -g off-rg; -F -g on-rg; -S -h node1; -S -h node1 -K 5; "
          "-R -h node1 -g on-rg; "
          "-e -j off; -n -j on; -e -j off -h node1; -n -j on -h node1; -o -g empty-rg; -u -g off-rg; "
          "-c -h node1 -j on -f STOP_FAILED; -z -D dg -h node2; -F -D dg; -Q -g on-rg; -Q -k -g on-rg; "
          "-s -g on-rg; "
          "-s -k -g on-rg; -r -g on-rg"),
    "scversions -c",
    *each("ccradm", "addkey -v x -k rg.prop.RG_description rgm_rg_on-rg; "
          "changekey -v node1 -k rg.prop.Nodelist rgm_rg_on-rg; "
          "delkey -k rg.prop.Nodelist rgm_rg_on-rg; addtab rgm_rg_new; remtab rgm_rg_empty-rg"),
]

# Each of these begins an operation with its only request, and then watches it.
ONE_OPERATION = [
    "cluster roll -- true",
    *each("cluster database", "add-node -n node3 db; encrypt-replication db; recopy --force -n node2 db; "
          "restart db"),
]


class Killed(NamedTuple):
    line: str
    before: str = ""    # commands that prepare the scene; for a database, the method of the scene that does
    meanwhile: str = ""     # commands that leave something under way
    code: int = 0


SOCKETS = "unix_socket_directories=/run/postgresql"
NEW_GROUP = "clrg create new-rg"
DISABLED = NEW_GROUP + "; clrs create -d -g new-rg -t T.idle new"
NODE4 = "clnode add -e 10.88.1.4,10.88.2.4 node4"
USED_NODE4 = (NODE4 + "; clnode add-container node4:box; clrg add-node -n node4 on-rg off-rg; "
              "clrt add-node -n node4 T.some; "
              "clquorum add -t shared_disk -p path=/shared/small -n node3,node4 q")

KILLED = [
    Killed("clresourcegroup online -eM new-rg", DISABLED),
    Killed("clresourcegroup switch -eM -n node2 new-rg", DISABLED),
    Killed("cldevicegroup disable dg"),
    Killed("scswitch -m -D dg"),
    Killed("cldevicegroup online -e -n node2 dg", "cldg disable dg"),
    Killed("haswitch -m app7"),
    Killed("cluster apply --exact /shared/exact.conf"),
    Killed("cluster restore /shared/exact.conf"),
    Killed("cluster apply --exact /shared/scene.conf", "cluster restore /shared/wide.conf"),
    Killed("cluster restore /shared/wide.conf"),
    Killed("cluster apply --exact /shared/password.conf"),
    Killed("cluster set -p installmode=disabled -p quarantine_deaths=3",
           "cluster set -p installmode=enabled"),
    Killed("cldevicegroup switch -n node2 dsk/d2"),
    Killed("cldevicegroup disable dsk/d2"),
    Killed("scconf {cluster} -L app6 -n node2,node1 -g dg -i eth0,eth0,app6"),
    Killed("cldevicegroup create -t rawdisk -n node1,node2 -d d2 --data /srv/new new"),

    Killed("cldevicegroup create -t rawdisk -n node1,node2 -d d2 new"),
    Killed("cldevicegroup create -i /shared/dg.xml newdg"),
    Killed("cldevicegroup enable dg", "cldg disable dg"),
    Killed("cldevicegroup delete dg"),
    Killed("clresourcegroup delete empty-rg", "clrg manage empty-rg"),
    Killed("cldevice share d2"),
    Killed("cldevice unshare d2", "cldevice share d2"),
    Killed("cluster mount d3 /global/a"),
    Killed("cluster umount /global/a", "cluster mount d3 /global/a"),
    Killed("clnode standby node1"),
    Killed("clquorum add d2"),
    Killed("clquorum add -i /shared/quorum.xml d2"),
    Killed("clquorum remove d2", "clquorum add d2"),
    Killed("clquorum set -p site=a d2", "clquorum add d2"),
    Killed("hareg -r new -m start=/bin/true"),
    Killed("hareg -s -r own"),
    Killed("hareg -u old", "hareg -n old"),
    Killed("scadmin switch {cluster} node2 app7"),
    Killed("scconf {cluster} -L app6 -n node1,node2 -i eth0,eth0,app6"),
    Killed("scconf {cluster} -L app7 -r", "hareg -n old; hareg -u old"),
    Killed("scconf {cluster} -s old app6", "hareg -n old; "
           "scconf {cluster} -L app6 -n node1,node2 -i eth0,eth0,app6"),
    Killed("cluster apply /shared/two.conf"),
    Killed("clresourcegroup create -i /shared/new.xml new-rg"),
    Killed("clresourcetype register -i /shared/type.xml T.new"),
    Killed("clresource create -i /shared/new.xml -a new"),
    Killed("clresource create -i /shared/new.xml new", NEW_GROUP),
    Killed("clreslogicalhostname create -i /shared/new.xml app6", NEW_GROUP),
    Killed("clressharedaddress create -i /shared/new.xml app8", NEW_GROUP),
    Killed("clreslogicalhostname set -i /shared/set.xml app6", NEW_GROUP + "; clrslh create -g new-rg app6"),
    Killed("clressharedaddress set -i /shared/set.xml app8", NEW_GROUP + "; clrssa create -g new-rg app8"),
    Killed("cluster job run job"),
    Killed("cluster service add --run 'sleep 9998' new"),
    Killed("cluster service add --run 'sleep 9998' -w svc new"),
    Killed("cluster service add -t T.idle new"),
    Killed("cluster service set --run 'sleep 9997' svc"),
    Killed("cluster service restart svc"),
    Killed("cluster service stop svc"),
    Killed("cluster service start svc", "cluster service stop svc"),
    Killed("cluster service sync svc", "echo 1 >/srv/files/a; cluster service sync svc; "
           "echo 2 >/srv/files/a"),
    Killed("cluster service set --data /srv/new --disk d2 svc"),
    Killed("cluster service add --run 'sleep 9998' --data /srv/new --disk d2 new"),
    Killed("cluster service add --run 'sleep 9998' --data /srv/new,/srv/more --disk d2 new"),
    Killed("cluster service set --data /srv/more svc", "cluster service set --data /srv/new --disk d2 svc"),
    Killed("cluster service remove svc"),
    Killed("cluster service add -c 'podman run --ulimit=host -v /usr:/usr:ro localhost/idle sleep 9996' "
           "-n node1 new", "podman image exists localhost/idle || sh -e /shared/image.sh"),
    Killed("cluster operation cancel new",
           meanwhile="cluster service add --deadline 1 --run 'sleep 9998' -P /bin/false -w svc new || true"),
    Killed("cluster mount -a", "cp /shared/vfstab /etc/vfstab"),
    Killed("cluster import --from-pacemaker /shared/cib.xml"),
    Killed("ccradm replace -i /shared/table rgm_rg_empty-rg"),
    Killed("clquorum add -a"),
    Killed("clnode add -i /shared/node.xml node4"),
    Killed("clnode set-address -e 10.88.1.5,10.88.2.5 node4", NODE4),
    Killed("clnode remove -F node4", USED_NODE4),
    Killed("clnode clear -F node4", USED_NODE4),
    Killed("scconf {cluster} -F app6", "hareg -n old; "
           "scconf {cluster} -L app6 -n node1,node2 -g /dev/did/dsk/d2 -i eth0,eth0,app6"),
]

# Their first request is a notice to the users.
SHUTDOWNS = ["cluster shutdown -y -g 0 -m bye", "scshutdown -y -g 0 bye"]

ADDED_MACHINE = Killed("clnode add node4")

PAIR = "cldevicegroup create -t drbd -d node1:/dev/own,node2:/dev/own"
APP = "cluster service add -n node1,node2 --run 'sleep 9999'"
SIZED_APP = f"{APP} --data /srv/a --size 64M app"
OUTER = ("echo outer /data tmpfs noauto 0 0 >>/etc/fstab; clrg create -n node1 outer-rg; "
         "clrs create -g outer-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data outer")
# With the stand-in for DRBD, drbd_lab.py.  Those with a code fail half way, and are undone.
WITH_DRBD = [
    Killed(f"{PAIR} --mount /data new"),
    Killed(f"{PAIR} --mount /data/in new", OUTER, code=10),
    Killed(f"{PAIR} --mount /data unconnected", "touch /shared/drbd/firewall", code=37),
    Killed(f"{PAIR} --data /srv/a unconnected", "touch /shared/drbd/firewall", code=37),
    Killed("cldevicegroup create -t drbd -n node1,node2 --size 64M --data /srv/a new"),
    Killed(SIZED_APP),
    Killed("cluster service set --data /srv/a --size 64M app", f"{APP} app"),
    Killed("cluster service set --keep --size 96M --data /srv/b app", SIZED_APP),
]


def of_database(*cases):
    return [case._replace(line=f"cluster database {case.line} db") for case in cases]


WITH_DATABASE = [
    *of_database(
        Killed("create -n node1,node2,node3 -s shared_buffers=32MB -s " + SOCKETS, "no_database"),
        Killed("restore", "no_copy", code=9),
        Killed("restore -E", "no_copy")),
    Killed("clresource accept-loss -y db-primary", "unknown_data"),
    *of_database(
        Killed("set -N", "pooler"),
        Killed("remove-node -n node3", "three_nodes"),
        Killed("backup", "backups"),
        Killed("verify", "backups"),
        Killed("restore -y -T {moment}", "later_row"),
        Killed("restore -T {moment} -I past --single", "later_row"),
        Killed("backup -O -y", "emptied_repository"),
        Killed("create --from-backups /shared/backups", "only_backups"),
        Killed("upgrade -t 17", "old_version"),
        Killed("upgrade --back -y", "new_version"),
        Killed("upgrade --confirm", "new_version")),
]

# The command runs in the first of two clusters.
WITH_PEER = of_database(
    Killed("handover --peer node3,node4", "leads"),
    Killed("promote -y", "follows"),
    Killed("follow -y --peer node3,node4", "both_write"))

# Other arguments give some of these forms further requests, between which a kill leaves a half state:
#   clinterconnect add with two adapters;
#   scconf with several changes;
#   cluster mount of a file system without a server; a device group whose stop has failed;
#   cluster mount -a with a line that is refused, or with one mount point below another: a request for each;
#   a disk that is not claimed yet; the first use of dsk/dN by a resource or by cldevicegroup set, which may
#   leave that group stored and offline.

# The forms that this test does not run, by the reason.
NOT_RUN = {
    "they send no changing request, and change nothing": [
        "clnode fence-test", "cluster check-removal", "scadmin -a"],
    "they send no changing request, but work on the files, devices or daemons of this machine": [
        "ccradm recover -o", "cldevice attach", "cldevice detach", "clnode rename -n", "cluster force-quorum",
        "cluster remove-device", "cluster report", "cluster create -i", "cluster create --serve"],
    "they send no changing request, but work on the files or daemons of other machines, over ssh": [
        "clnode copy-key", "cluster create --nodes", "cluster rotate-key"],
    "it is a dialogue that runs pnmset -c -o for each answer": ["pnmset"],
}
