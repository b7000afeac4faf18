cluster(1m)

# NAME

cluster - manage the cluster as a whole: create, show, change, see what happened

# SYNOPSIS

@synopsis cluster@
# DESCRIPTION

This command creates, changes and shows the cluster as a whole. It also shows past events, and simulates failures.

If you name a _CLUSTER_ as operand, it must be the cluster of this node. _+_ has the same effect as no operand.

@more apply@
_FILE_ is an export of this release or of an earlier one, as text or as XML; you can edit it first. The command shows the changes of each table.
With *--dry-run* it only shows and checks them. A table that is missing in the file stays as it is; *--prune* removes it. With *--json* it prints an
object: _changed_ says whether it changed anything, or with *--dry-run* whether it would; _tables_ has the old and the new value of each key.

The rules are the same as for the other commands. Types must be registered, nodes must exist, values must be valid, and Validate methods must
succeed. A running resource cannot be removed. Everything is checked before anything is changed.

If a table was changed after the export, *apply* does not overwrite it. It reports who changed the table, when and by which command. Export again,
and repeat your change in the new file.

A group that was removed after the export is created again. It is brought online if it is managed in the file and Auto\_start\_on\_new\_cluster does not forbid it.
In such a group, resources that depend on *SUNW.HAStoragePlus*(5) are added after the storage has started, because their Validate methods may need the files.
RG\_dependencies of other groups do not wait for these resources.

If the storage is disabled, the group is not started, or a group that exists already depends on such a resource, its Validate method may refuse. Then use two
steps. Apply a copy of the file without the lines that name the resource, and run *clresourcegroup online -eM*. Then export again, add those lines, and apply
that file.

Types, groups and resources change together or not at all. Votes, quorum devices,
shared disks, global\_fencing, node names and takeover\_time cannot be changed this way. The message names the right command. The id of the cluster and the
reservation keys of the nodes always stay; a note says if the file has another id.

With *--exact* the cluster becomes equal to the file, whatever has changed since the export. The command takes the steps that this needs, and lists
them first (_steps_ with *--json*). It stops and deletes what the file does not have: resources, groups, types, containers, quorum devices and disks. It
disables a resource while it changes a property that needs this. Validate sees the new value before anything stops.
The command deletes a resource and creates it again if its type or a property that is set only at
creation differs. It moves a group off a node that the group loses. If a step fails, it undoes the steps before, and brings the groups online that were
online. It names those that do not start. Groups that others have changed meanwhile stay as they are.

If *--exact* or *restore* changes more than types, groups and resources, it is the operation *cluster.apply*. That goes on without this command, also after
the loss of a node; see *operation wait*. A new president first waits up to 30 s for missing nodes.
A further *--exact* or *restore* waits for its end.

*--exact* does not change nodes, addresses of the interconnect, votes, the level, or where groups run. It refuses a file with other nodes or addresses.
Passwords stay as they are. A file without the table infrastructure changes only types, groups and resources. XML must be an export of the whole
cluster; that of *clresourcegroup export* or *cluster export -t* is refused.

*--exact* ends no maintenance: a node stays on standby, a group suspended, and a device group or a quorum device disabled. A note names each one, and the
command that ends it. A file that was exported during maintenance begins it again.
@more availability@
_NAME_ is a service, a database, or a group that has neither; it may have been removed. The percentage is the time in which it served, divided by
that time and the time lost. Planned interruptions count as lost. Unknown time counts as neither.

All members have the same record, for 400 days. A node that is no member shows the time since it left as unknown.
@more create@
With *--nodes*, run the command once, on one of the machines or on another one with the same release. It logs in to each other machine by *ssh*(1), with
your keys and your configuration; a user other than root needs *sudo*(8) without a password there. If you run the command by sudo, it logs in with your own
keys, and if that fails with those of root; an agent needs *sudo --preserve-env=SSH\_AUTH\_SOCK*. The names become the node names. The cluster is
named _cluster_ unless you give a name. *--sites* names the site of each node, as *clnode set -p site=* does later; with *-i* a node has the member _site_.

The interconnect is up to two private IPv4 networks in which all machines have an address. A network is not private if it has the default route, the
address of a host name, or the ssh connection. With only one private network, the public one becomes a second link, which carries only heartbeats and encrypted
traffic (*clinterconnect*(1m)); the plan marks it. It is left out, with a warning, if a firewall drops the test, and always with *--networks*.
Without a private network the command takes a public one for all traffic; one network gets a warning. If the machines share no
network at all, the interconnect is routed: the command takes up to two private adapters that have the same name on all machines, or else the public one.
*--networks* chooses instead. For a routed network, give a wide one, such as 10.0.0.0/8, or join its subnets: 10.1.0.0/24+10.2.0.0/24. For IPv6 use *-i*.
The private host names get a network that no machine is on or has a route to; the command names it if it is not 172.16.0.0/16.

The command checks the release and the state of all machines, and sends datagrams over each link to UDP port 5404. If their round trip is too long for the default
takeover\_time, it chooses a longer one and says so. Only then it writes the key and the
configuration. After a failure or Ctrl-C up to here, all machines are as they were. Then it disables the units of *--disable*, starts the nodes, and waits
until all are members. If that fails, the machines stay nodes, and the same command continues.

Both forms can be repeated. If the input fits the cluster as it is, or as it was created, the command changes nothing and exits with 0; it does not start a
node that was stopped. Other input is refused, with the differences. With *--json* the command prints an object whose member _changed_ says
whether it changed anything, or with *--dry-run* whether it would.

With *-i*, run the command once on every node, each time with the same _FILE_; *-* is standard input. It writes the infrastructure table of the configuration
repository, the id of the node (_/etc/cluster/nodeid_) and the key of the interconnect (_/etc/corosync/authkey_).

First it checks the machine: programs, addresses of the interconnect, other clusters, host name, clock and firewall. A problem that
prevents the setup is reported as an error, a possible problem as a note. The command never changes the firewall. If systemd is
process 1, it enables _parhelion.target_. If a step fails, it undoes the steps before. It never overwrites a cluster.

If _FILE_ has no key (authkey, authkey\_file) and the machine has none, the first node creates a key. It writes the description with this
key to _/etc/cluster/description.json_, which only root can read. Copy that file to the other nodes by *scp*(1) and use it there. For a
node that is added to a running cluster, use the file that *clnode add* has written.
@more corosync-conf@
The cluster software writes _/etc/corosync/corosync.conf_ at every start, so changes made by hand are lost. If the
infrastructure table is damaged, the file stays as it is, and the node uses it to join.
@more diff@
Shows the old and the new value of each changed key. A change that was reverted in between is not shown. _A_ may be later than _B_.
@more export@
*cluster apply* and *cluster restore* read both forms. The option *-i* of the other commands reads the XML (*clconfiguration*(5cl)). Without
options, an operand that is neither *+* nor the name of the cluster is a file for the text; write _./NAME_ for a file with the name of the cluster.
An export follows symbolic links, and creates missing directories. It replaces a regular file in one step, and writes into a pipe or a device.
*--short* leaves out each shipped resource type that is as its registration made it. *cluster apply* keeps these, and registers those that the file needs.
A comment above the group of a service has the *cluster service add* commands that give the same groups. It is missing if no such command exists; *apply* ignores it.

The text has a section for each table, with its generation and with sorted keys. The same configuration gives the same text on any node, so you can
compare it and keep it under version control. Keep its lines "# export version" and "# end of export": *--exact* and *restore* refuse a file that has
lost its end.

An export has the paths of files with secrets, and no fence password. It has the value of every property of a resource, as *clresource show* has. So a
resource type must take a password from a file, by a property such as Password\_file.
@more force-quorum@
For root, on a node that waits for a quorum because most nodes are gone for good. The command says the risk and asks. Then it restarts the cluster software of this
node, which forms a cluster with its own configuration and the nodes that it reaches. The absent nodes and all quorum devices lose their votes, and the nodes are
not fenced. *clquorum reset* gives the votes back.
@more grow@
Makes the ext4, xfs or btrfs on _PATH_ as large as its device, while programs use it. Run it on any node, as root. It fails if the device has no more room.

Enlarge the device first. Each node with a path must see the new size, or it could not mount the file system any more. A SCSI disk is read again with
*echo 1 >/sys/block/sdb/device/rescan*, a multipath disk then with *multipathd resize map* _NAME_, a partition with *partx -u*. The command refuses while
the members see different sizes of the disk. It does not compare partitions, or the disks below LVM and DRBD.
@more history@
Shows the number, the time, the user and the table of each commit. Below the commits of one command it shows the command line, and the message
if there is one. The cluster keeps the newest 512 commits, at most 1 MiB.
For a command that was run by *sudo*(8), it names the user who ran sudo.
@more import@
Translates the file as described under IMPORT FROM PACEMAKER, and prints two lists with line numbers and reasons. "Different here" has what works in
another way or is not needed. "Left out" has what is lost. If anything is left out, the command changes nothing and exits with 37, unless you give *--partial*.

The command only adds: it refuses a group or a resource that exists already. If a step is refused, it undoes the steps before. It starts nothing: the groups
are unmanaged, and it prints the commands that bring them online. *--dry-run* also works without a cluster; on a cluster it runs the Validate methods.
@more job add@
Creates the group _JOB_-rg with a *PARHELION.job*(5), and brings it online. *--dry-run* checks the steps as that of *service add* does.

With *--with* the group gets the affinity ++ to the group of that resource, or of the primary of that database, and the job gets an offline-restart dependency on that resource. So it follows them, and never moves them.
See /usr/share/doc/parhelion/jobs.md.
@more job list@
Times are local. The outcome of a run is running, ok, failed or interrupted. A job that is offline has no next run.
@more job log@
As *service log*. The lines of the scheduler begin with two dashes.
@more job remove@
Removes the group of the job. A new job with its name knows nothing of its runs. Refuses if that group has other resources.
@more job run@
The run starts within 5 s, on the node of the job, and goes on without this command. It does not replace a run of the schedule. Refused while the job is offline or runs.
The command has no time limit unless *--deadline* is given. The exit code is 0 only if the run succeeds.
@more report@
The archive has the state, the configuration, the history, the journal and the logs of this node. It includes another node if *ssh* logs in there
without a password, as root or as a user with *sudo*(8) without a password. Under sudo, the user who ran it logs in; if that fails, root does. The command reports which nodes are missing. Passwords and keys are left out, but check the archive before you send it to
others.
@more roll@
Write *--* before the command, and use *sh -c* for a line of the shell. For each node the roll checks the stop as *clnode check-stop* does, puts the node on
standby, runs the command, reboots the node with *reboot*(8), ends the standby, and waits until all groups serve and all replicas have caught up. Without a
command and without *--reboot* it only moves the groups, which restarts every service. The node with the fewest groups is first, and groups prefer finished nodes.
If a service is bound to a node by its data, the roll does not begin without *--stop-bound*.

The command runs as root in /, with no input and no time limit. Its output is in _/var/cluster/roll/output_ on that node, which only root can read. It must exit
with 0, and must not reboot the node or stop the cluster software. Every user can read its words. A roll runs it at most once on a node.

The roll is an operation with the name *cluster.roll*, and goes on without this command; see *operation wait*. It needs root or the group cluster-admin.
It stops at the first failure, with the exit code 9, and says how it leaves the node. These are failures, too: a node that is absent for 30 minutes, and a group or a
replica that stays faulted for 60 s, or that is not well for 10 s in a row before its last unchanged node has its turn. A standby that an administrator has set stays; if that node is down, it is left out.

Within a day, the same command line does not begin anew. It watches the roll while that is open, and does the rest of one that has stopped. If the roll is done, and
no command has reported that, it only reports it.
@more rotate-key@
Run it on a member. It logs in to the other members as *create* does. They first accept the new key beside the old one, then sign with it, and after five
seconds refuse the old one. The passwords for the replication of databases, the secrets of DRBD pairs, and the authority and the token of the manager change with it.

If the command is interrupted, the cluster goes on, and the same command finishes that rotation. *cluster status* shows a rotation that has stood still for 30
seconds. A node that *--force* has left out needs *clnode copy-key*.
@more check@
It asks whether each managed group would start on each of its nodes: it runs Validate there, and compares the nodes. *list-checks* lists the checks. It also
runs by itself after a node has joined, and once a day. A node that is not fit comes last in the placement of that group. *clresourcegroup switch* refuses it, and
*simulate* warns of it. Users without the right to operate get the findings of the last check.

It also reports each node that has no watchdog, or one whose timeout is too long for heartbeat\_timeout. With fencing\_policy=required no node needs one.
If nodes have sites, it simulates the loss of each, and reports what would not go on.
It reports a node that cannot reach the port for replication on another one, and a network of this node that overlaps the private one.
It reports servers, replicated databases and OCF resources that cannot share a node with another group, unless RG\_affinities keeps them apart.
It reports if this node cannot park, and exits with 1 if there is a finding. See *failfastd*(1m).
@more check-removal@
Run it on the machine that will lose the device. DEVICE is a network adapter (_eth0_), a disk (_/dev/sdb_), a PCI card (_0000:03:00.0_), a processor (_cpu1_) or a
block of memory (_memory8_). The exit status is 0 if all of them can be removed.
For a disk with a device id, the command asks LVM whether it belongs to a device group. Only root can do that.
@more remove-device@
Refuses a DEVICE that *check-removal* says must stay. Otherwise it deletes the SCSI disk, unbinds the adapter from its driver, removes the PCI card, or takes the
processor or memory offline. Then you can pull the hardware. Linux does not prevent a removal by other means.
@more manager@
The manager is the web page of the cluster; see *webd*(1m). The command changes only this node, at once, and needs no quorum. Give the same *--port* and
*--url* options on all nodes. Wrong settings change nothing.
@more mount@
Creates the group _NAME_-rg with a resource of the type _DCS.filesystem_, and brings it online. _NAME_ is PATH with dashes. DEVICE is a disk (_d4_), a volume of
a device group (_/dev/vg1/web_), or with *-t nfs* and the like what *mount*(8) needs. If the disk has no device group yet, it gets one. PATH is created on
each node. ext4, xfs and btrfs are mounted on one node, which serves the others; when it dies, another one takes over, and programs go on.
*mount.cfs*(1m) lists the types and options. If a step fails, the command deletes the resource group and the device group that it has created.

Each node runs *--all* after its boot. *mount.cfs*(1m) says which lines it takes. The new lines are one change. They are mounted one by one if one of them is refused;
so is a file system without a server, and one above or below another new one. A line that fails does not stop the others.
@more restore@
_FILE_ is an export, as text or as XML. First create the cluster, and install the applications and their resource types on its nodes. The command then puts back
the name and the properties of the cluster, the properties, load limits and fence settings of the nodes, containers, disks, quorum devices, types, device
groups, file systems, groups and resources. Managed groups come online. Groups and types that the file does not have stay.

Nodes are found by their names, and disks by their identities. A disk gets its old name again. The interconnect stays as it is. A node that is
missing is left out of the node lists.

The command goes on after a failure, lists what it could not do, and exits with the code of the first failure. Mend the cause, and run it again. It also
lists the secrets whose files are missing on this node. With *--json* these lists are _failed_ and _secrets_.

A quorum device or a disk may still have the keys of the old cluster. *--force* removes them. Use it only if the old cluster is gone.
@more database add-node@
Adds the node to the groups of the database, and waits until it has its copy. Only then can it become the primary. Install the server there first. If NetIfList
of an address names the same adapter on all nodes, the new node gets that, too. This is an operation; see *operation wait*.
@more database remove-node@
Moves the primary and the address of the readers away, stops the instance, waits until no commit depends on it, and removes the node from the groups. The node may be down.
A primary and a replica must remain. This is an operation; see *operation wait*.
@more database recopy@
Shows the progress, and returns when the node is a replica again. If it is the only replica and Durability is ALWAYS, this needs *--force*.
@more database upgrade@
For PostgreSQL. *--to* checks each node, and changes nothing if one fails. Then the primary converts its data by *pg_upgrade*, while clients wait. One replica keeps its old
data until *--confirm*. *--back* returns to them; it loses all commits since the upgrade, so it asks. If Bin_dir is set, *--to* needs *--bin-dir*.

This is an operation; see *operation wait*. With *--deadline*, a conversion that is not done by then is taken back.
@more database restore@
*cluster restore* does this at its end. Shows the position of each copy, and waits until the newest one is the primary. If no node has a copy, put a backup
into the data directory of one node and give *--adopt*, or give *--empty* and load a dump. Without *--to* it is refused once the database has had a primary in this cluster.

With *--to*, one node recovers a backup beside its data, while the database runs. Only when that has succeeded does the database stop, and go on with the result; the former
data of that node are kept. With *--into* the result becomes a new database instead. _TIME_ is local time, unless it ends with an offset or the name of a zone.
If the newest backup is damaged, an older one is used. This is an operation;
see *operation wait*. See /usr/share/doc/parhelion/databases-backup.md.
@more database backup@
The database needs the property Backup. Its primary takes the backup, and deletes those that are older than Backup_keep needs. The backup goes on if the command is interrupted.
*--list* shows the newest 250 backups; with *--json*, their times are seconds since 1970. It needs root or the group cluster-admin.

Only the cluster that owns a repository writes to it. Use *--take-over* when that cluster is gone for good, or the repository was emptied; never in a drill.
@more database verify@
A node restores the backup beside its data at low priority, replays the archive, and runs the checks of the server. The cluster does this by itself after each full backup.
The command fails if the backup is bad or cannot be tried. *database backup --list* shows the verdicts. This is an operation, under the name of the role of the database.
@more database compare@
Reads each table on the primary and on all replicas, and compares the digests of their rows. It names each table that differs, and each that it could not compare:
all those of a node without a replica, unlogged tables, and tables of the engine MEMORY. It does not look at indexes, views, materialized views, triggers, routines, events, the
sequences and catalogs of PostgreSQL, or the tables and accounts of the cluster itself.

Clients go on, and replication never stops. If a table seems to differ, its writers wait until the replicas have taken a snapshot: at most a second, and at most five times.
A change of a table's definition waits while that table is read; so do writers of MyISAM and Aria tables. PostgreSQL must admit its own user to each database by *peer*.

The exit code is 0 if all is equal, 1 if a table differs, and 9 if something was not compared. With *--json*, _result_ is _equal_, _different_ or _incomplete_. The lists
_differences_ and _not\_compared_ have _why_, and _table_, _database_ and _node_ where they apply.

*--deadline* is the time for each batch of tables; a very large table needs more than the default. The command needs root or the group cluster-admin.
@more database follow@
For the old side after a disaster. Refuses unless the peer is a primary of the same database on a later timeline. Commits that only this side has are taken back;
their WAL is kept. Asks first. This is an operation; see *operation wait*.
@more database handover@
Run it in the cluster of the primary. Refuses unless the other cluster follows, lacks at most 64 MiB of WAL, could serve clients, and admits this one. This is an operation; see *operation wait*.
@more database promote@
Says what is known about the peer and about the loss, and asks. It does not stop the peer. This is an operation; see *operation wait*.
@more database slots@
A slot is _safe_ if each node that may win the next election has a usable copy of it, _syncing_ until then, _stays_ if it cannot follow the primary, and _lost_ if the server
has removed what it needs. Physical slots follow the primary; logical ones do from PostgreSQL 17 on, if they were made with failover = true. The command needs root or the
group cluster-admin.
@more database log@
Shows at most the last 60 kB of /var/cluster/logs/_DATABASE_.log. A log may have statements with data, so this needs root or the group cluster-admin.
@more database create@
Creates the groups _DATABASE_-instances-rg and _DATABASE_-rg, and waits until the replicas have their copies. *PARHELION.postgresql\_replica*(5) has the properties.
*--dry-run* checks the steps as that of *service add* does.

With *--follow* the database is a read-only copy of a PostgreSQL outside the cluster, and needs *--peer-password-file*.

With *--from-backups* it gets the properties that its repository has, but no data; *database restore --to* brings those. It must have its old name.
If the repository cannot be read or has no backup, nothing is created.

Without *--address* it prints the connection strings for the clients, and so does *database status*. *--health-port* and *--routed* are as for *service add*.
*--pooler* is as for *database set*.
@more database set@
*--pooler* creates _DATABASE_-pooler-rg with a *PARHELION.pooler*(5) on port 6432 of _HOST_. Its clients keep their connections when the primary moves. It needs PostgreSQL, the
package pgbouncer on each node. See /usr/share/doc/parhelion/databases-clients.md.

*--access* replaces the pg\_hba.conf of all nodes by the rules in _FILE_. The server of each node checks settings and rules first, also with *--dry-run*.

All roles can read the values of *-s*. *--secret-setting* keeps a value out of the configuration, and so out of exports. Only root may be able to read its _FILE_. A dry run stores no secret.
@more database encrypt-replication@
Lets all servers offer TLS, and then require it for replication. PostgreSQL only reloads; MariaDB restarts as with *database restart*.
This is an operation; see *operation wait*. See /usr/share/doc/parhelion/databases-clients.md.
@more database restart@
Restarts the replicas one by one. Then one of them becomes the primary. The primary restarts on its own node instead if no replica is ready, or if that keeps
what a switch would lose.
@more database switch@
Refuses while it would lose unlogged rows or replication slots, unless the property Empty_unlogged or Drop_slots allows that. Refuses a replica that is not ready, and says why.
A node that *check* has found unfit needs *--force*, unless the primary is unfit, too.
@more operation wait@
*database create*, *add-node*, *remove-node*, *recopy*, *restart*, *encrypt-replication*, *restore*, *upgrade*, *follow*, *promote* and *handover* begin an operation, which the cluster carries out, and watch it.
It goes on without them. They and this subcommand have no time limit unless *--deadline* is given. So may *service add*, *set*, *sync* and *remove*, and so does *clnode remove -F*.
A database, a service or a node has one operation at a time.
For *roll*, give *cluster.roll* in the place of the database; for *apply --exact* and *restore*, give *cluster.apply*.

This prints the output of the last operation from its beginning, and exits with its code. The output needs root or the group cluster-admin.
See /usr/share/doc/parhelion/databases.md.
@more operation cancel@
Returns when the operation is undone. After *--force* the database may be down; *database status* says what is left to do.

A roll first finishes the node that it has begun to change. With *--force* it ends at once; its command runs on, and the node stays on standby.
@more service add@
Registers _TYPE_ or *SUNW.gds*(5) if necessary, creates the group _SERVICE_-rg with the address and the program, and brings it online.
If a step is refused, nothing is changed. If the service is created but does not start, it stays in the configuration, so that you can
fix the cause.

*--user*, *--dir*, *--env-file* and *--reload* set the properties User, Working\_directory, Environment\_file and Reload\_command. *--probe* sets Probe\_command.
Each type that has Outage\_limit gets 45. *--needs* sets Resource\_dependencies with the scope ANY\_NODE; for a database it names the role of the primary. *--address* needs *--port*, except for a unit and with *--probe*.

*--container* sets Start\_command, Stop\_command and Validate\_command for a container with the name parhelion-_SERVICE_. It uses the network of its node and the
cgroup of its resource, so *-p*, *--network*, *--memory* and *--cpus* of podman are refused. No image is pulled.

*--local* adds to the property Local\_files; an empty value clears it. *--files* and *--exclude* set the group properties Compared\_files and Excluded\_files. *--with* creates no group: the resource joins that of the other service,
and depends on its address.

*--data* adds _SERVICE_-fs of the type *SUNW.HAStoragePlus*(5). Without *--disk* or *--size*, the directory must be on a cluster file system, have a line in /etc/fstab, or have a device group
already. With one of them, the command first checks all that does not need the data, and then makes the device group _SERVICE_-data (*cldevicegroup*(1m)). That stays
if a later step is refused. The command refuses a program that still runs in the directory, and a copy that is older than the files on this node. A dry run does not check the disk.
*--size* makes a DRBD pair from free space of two nodes. Several directories share one file system. The owners of the files must have the same ids on all nodes.

Without *--address*, clients use the addresses of the nodes. With *--port* or *--health-port* the group then gets a *PARHELION.public\_network*(5), which moves
it away from a node without network. *--health-port* creates _SERVICE_-health-rg with a *PARHELION.health\_check*(5) for load balancers. *--routed* and
*--route-command* set the properties Routed and Route\_command of *SUNW.LogicalHostname*(5).

*--dry-run* prints the steps, and runs them in a simulation of the cluster. It refuses names, nodes, types and properties with the message and the exit code of
the real run. If the service may run on this node, it also looks for the program and for the subnet of the address here. Then the Validate
methods run on each machine, and find a wrong configuration file or a missing program. They see the planned objects through *scha\_resource\_get* and its
relatives, but not through other commands. Validate is left out for containers, and for users without the role admin.
A dry run starts nothing, so it does not notice that a machine outside the cluster uses the address.
@more service log@
_SERVICE_ may be any resource. Each member sends at most 60 kB: from the files that *pmfd*(1m) keeps, or for a unit from the journal. Times are local. The
types of *data\_services*(5) keep their output without times. A node that is down is named, and the command fails only if no node has answered.
@more service reload@
Runs Reload\_command of *SUNW.gds*(5), or *systemctl reload*. A signal goes to the first process that handles it; if none does, it is not sent. Apache gets SIGUSR1;
nginx, BIND, Samba, PostgreSQL and MariaDB get SIGHUP. Before that, the Validate method of their type checks the configuration. Other types are refused. Without *--local* it is an error if the service runs on no node.
@more service remove@
Its groups are removed with all resources; a device group stays. A start that is under way is killed. Services that have joined it, and its jobs, must be removed first.
For a replicated database, use *database remove*.
@more service restart@
Restarts its group, with draining. If the group has other services, only its resource restarts, with those of the group that depend on it. If it has a port or a probe,
new clients of the whole group wait meanwhile.
With a hot standby it restarts a standby first, watches it for 10 s, and stops there if that fails.
@more service set@
Each option replaces the whole setting, so *--port* and *--files* list the old values, too. Only *--data* adds to the directories that the service has.
*--size* grows a volume that it has made, while the service runs. A new command, container, user, directory or environment file restarts the service.
For another address, for *--data*, or for a property that is tunable only when disabled, the service is disabled meanwhile. Everything else leaves it running.
To take an address or the data away, or to change the type, remove the service and add it again.
*--hot-standby* and *--no-hot-standby* take no other option; see /usr/share/doc/parhelion/hot-standby.md.

A change that restarts the service, or changes its probe or ports, is an operation. It watches a service that was well for 10 s, and goes back if that fails; see /usr/share/doc/parhelion/services.md.
@more service stop@
Disables its resource, without draining. Resources that depend on it must be stopped first.
@more service start@
Enables its resource, and brings its group online if that is offline. Other services of the group that were stopped stay so.
@more service sync@
Copies the compared files of its group with content, mode, owner, links, ACLs and extended attributes, and removes those that this node lacks.
Without *--force* it undoes no change that another node has made since the last common version. Each node keeps what was replaced below
/var/cluster/files, also after *service remove*. _SERVICE_ may be any resource. It copies up to 4 MiB and 2000 files, and fails if larger ones differ.
With *--reload* it watches the service as *service set* does.
@more show@
Shows the cluster, its nodes, quorum devices, shared disks and resource types, and the resource groups with their resources.
@more show-schema@
This needs no running cluster.
@more shutdown@
Asks for confirmation, unless *-y* is given. Does the same as *scshutdown*(1m).
@more simulate@
*--site* is a crash of the nodes of that site, and the loss of its quorum devices.

Nothing is changed in the cluster. The output first shows which side has quorum: the certain votes of each side, and the effect of a quorum device. If two
sides could take the device, the side whose loss would cost more tries first. A group that cannot run on the other side counts most. Then the groups that
would move count: a primary, or a group that would wait for *heartbeat_timeout*, as four. A group that runs on both sides does not count. On a tie,
the side with more nodes that run services is first. A side without a public network is always last. Nodes without quorum stop their services. Then follow the decisions with their reasons,
the methods and the states, step by step, with the time since the event. The end shows where each group is, how long it was interrupted, and the total.
A group also counts as interrupted while a cluster file system that it names has no server. Its applications are assumed to need the files for their start.

The command takes a copy of the cluster state from this node, and runs the decision code of the cluster on it. The simulation makes these assumptions:

The cluster notices a crash after the token and the consensus time. It knows that the node is dead after takeover\_time, or earlier if the node is fenced.
All methods succeed, except that an address does not start on a node that has lost all public networks while another node has one.
A group does not count as online again if it would wait for a dependency, or on a node that is not fit, has its resources disabled, or has no ready replica.
Nodes that are not fit are checked again first.
Each method takes the median time that the journal has for it on that node, or else on any node. "no history" means that there is no such
time, and 0 is used. A method that is running now starts again from the beginning. Messages take no time. Open requests of other users are ignored.

*--json* prints everything: sides, steps, groups, resources\_restarted, seconds, no\_history.
@more status@
On a terminal the output fits one screen. It shows problems first, each with its reason, the words of the application (>), its cure and the command for that (#).
A red ! means that a service is down, a yellow one marks a risk, and ~ something that the cluster is handling. It shows deviations that an administrator has
requested in yellow. Then follow nodes and groups. In a pipe, or with *-t* or *-v*, the output has tables: nodes, transport paths, quorum, device groups,
resource groups, resources, shared disks. The environment variable NO\_COLOR turns the colours off.
@more watch@
On a terminal it keeps the overview of *cluster status* up to date, and shows the latest events below it. In a pipe it prints the overview, and then
one line for each event, also for the steps of single resources. If clusterd stops, it says that its data are old, and waits.
With *--deadline* it ends after that time, with exit code 0. Without it, there is no limit.

*--json* prints one object a line. The first has the kind *state*; the others are events, see *alertd*(1m). Another *state* follows when this node joins or
leaves the cluster, and, with *missed* true, when the reader was too slow and has missed events.
@more timeline@
Shows lost and returned nodes, decisions with their reasons, states, and each method with its node, duration and result. Events that follow each
other within two seconds form one incident. So does the loss of a node with the takeover of all its groups, up to five minutes. The time after the plus sign counts from the first line of the incident.

Methods are timed by the cluster's clock, and other lines by this node's. The two can differ, so a method may appear just before the decision that started it.

*--short* and *--at* also show the interruptions. An interruption begins with the last sign of life of the only node of a group, or with the decision to
stop the group or to restart one of its resources. It ends with the last start method. Its phases are *detection*, *lease*, *stop*, *failed* (starts that
failed), *wait* and *start*. With *--at* and *--json*, the output has the states before the incident, and the changes by each event.

The length is "at least" if the time to notice the fault is not known, as when the monitor of another vendor has found it.

Both also show the interruptions that only the record of *cluster availability* has: pauses, old ones, and those while this node was away. These have no
phases. *--short* leaves out the good runs of jobs.

A node that took part in forming the cluster anew shows that the whole cluster was down, from the loss of the quorum until the first node has joined.
If it did not see that loss, or other nodes may have gone on, the length is "at most" the time since its last event. A node that joined later shows
the outage as an interruption of each service.
@more timers@
Then draws the steps after the crash of a node to scale. Last comes the inequality that prevents a service from running twice, with the actual
numbers. *--takeover-time* needs no running cluster. A value that leaves no safe lease is refused.

Without *--takeover-time*, the delays of the last week follow for each node: round trip, scheduling delay, and what they leave of the present lease.
The advised takeover\_time rests on the present round trip, and on delays that were reached in three different hours; outages do not count.
@more trim@
Does for _PATH_ what *fstrim*(8) does for a local file system: a thin volume or an SSD gets the free blocks back. Run it on any node, as root. The timer of
*fstrim* does not reach a cluster file system. A switch of the file system ends the work early; the command then fails, and can be repeated.
@more undo@
*cluster history* shows the number _COMMIT_. All changes of that command are reverted, by the rules of *apply*. If a later commit has changed the same
keys, *undo* refuses, and names that commit, its user and its time. *--dry-run* shows the changes and whether they would be accepted.
@subcommands cluster@
# OPTIONS

@more -p@
installmode is enabled or disabled. takeover\_time is in ms. global\_fencing is prefer3, pathcount, nofencing or
nofencing-noscrub. fencing\_policy is lease or required. With lease, a lost node counts as dead when it was fenced or when its lease is over; with
required, only when it was fenced, by its agents or, if it has none, from all its shared disks. fencing\_action is reboot (in new clusters) or off.
fencing\_startup\_delay is the time that a node gets to boot when a cluster forms without it, in seconds (default 300). For quarantine\_deaths and quarantine\_minutes see *clnode unquarantine*. heartbeat\_timeout is in ms; see
*heartbeat_timeout_ms* below. udp\_session\_timeout, loghost\_timeout, transition\_timeout and min\_probe\_timeout are in seconds. private\_netaddr is the network of
the private host names, such as 172.16.0.0. heartbeat\_quantum follows from takeover\_time, and cannot be set.
max\_patience is the longest wait for a silent node whose takeover would be costly, in ms: 3000 in new clusters; 0 switches that off. machines\_pause is yes, no,
or auto: yes for 30 days after a pause. *timers* shows the effect of both.
With calm\_ring=enabled, the default, the token timeout of corosync is a second longer than *timers* shows, and missing beats end a ring. With disabled, the
token does; an idle node then needs more processor time.

accept\_unfenced\_data is no (the default) or yes. With yes, data on a disk without reservations or on a file server fail over from a node that has neither a fence agent
nor a watchdog that runs on in a pause; that node may then overwrite them. With accept\_unencrypted\_drbd=yes, a new DRBD volume may use the network of the clients.

restrict\_output is enabled (the default) or disabled. If it is enabled, users
without a role see a fixed text in the place of the output of methods and applications, and of the status message of a faulted or degraded resource. Root and the
members of cluster-read, cluster-operate and cluster-admin have a role; in a container only root has one.
@options cluster@
# THE CONFIGURATION AS TEXT

```
# a comment
[rgm_rg_web-rg] generation 12
rg.managed = TRUE
rg.prop.RG_description = the web

[rgm_rt_ACME.db] new
path = /opt/db/rtr
rtr |
| RESOURCE_TYPE = db;
| VENDOR_ID = ACME;
```

The value begins after " = " and ends at the end of the line. Write \\n, \\t, \\r and \\\\ for these characters, and \\s for a
blank at the end. For a value with several lines, begin each line with "|". To create a table, write *new* instead of the generation.

The file is UTF-8 or UTF-16. A comment needs a line of its own: in a value, # is text. *apply* warns of a new value that has a #, or begins with a blank.

# IMPORT FROM PACEMAKER

*primitive*, *template*
	A resource of a type of *OCF*(5) or *systemd_types*(5), which is registered if necessary. Outside of a group it gets the group _ID_-rg.
	The classes lsb and service become units.

*group*, *clone*
	A group in which each resource depends on the one before. A clone is a scalable group with clone-max primaries.

promotable *clone*, *master*
	The scalable group, and the group _ID_-promoted with the resource _PRIMITIVE_-promoted; see *OCF*(5). Constraints on the role Promoted, and on the actions
	promote and demote, go to these. The timeouts of promote and demote are its Start\_timeout and Stop\_timeout. A location of the role is not added to the
	promotion score. For pgsql, pgsqlms and drbd the report proposes a type of the cluster instead.

*op*, *op_defaults*
	Start\_timeout and Stop\_timeout; from the first monitor Thorough\_probe\_interval, Probe\_timeout and Check\_level. A resource without a monitor is
	not monitored. A timeout that the file does not have is the default of the type, not 20 seconds.

*on-fail*
	For stop, fence is Failover\_mode HARD, and block is SOFT. With fence for start or monitor, the group moves at the first failure (for monitor,
	Retry\_count is 0); the node panics only if the stop fails, too. For monitor, ignore and block are LOG\_ONLY.

*migration-threshold*, *failure-timeout*, *priority*
	Retry\_count is one less than the threshold; without one it is 2, not unlimited. Retry\_interval. Priority is 500 more.

*target-role*, *is-managed*, *maintenance*
	A resource that is stopped or not managed is created disabled, and so are the resources that need it.

*rsc_order*
	Resource\_dependencies\_offline\_restart; if it is not symmetrical, Resource\_dependencies; if it is optional, Resource\_dependencies\_weak.

*rsc_colocation*
	RG\_affinities: strong for an infinite score, otherwise weak. It holds for whole groups.

*rsc_location*, *resource-stickiness*, *symmetric-cluster*
	Nodelist, by falling score and without nodes of a negative score. The scores of groups that must run with this one count for the order. Failback is TRUE
	if the best node leads by more than the stickiness.

*rule*
	A rule of a location is evaluated once, with the attributes under <nodes>, and with #uname, #id, #kind, #cluster-name and #site-name.

*ping*, *pingd*
	A clone of these agents is no resource. A group with a rule on its attribute gets a *PARHELION.public\_network*(5) that pings the hosts. It needs
	as many answers as keep the score of the rule at its best. If no node gets that many, the group keeps running.

*rsc_ticket*
	Is left out. With *--partial*, its resources and their followers are disabled. The status warns of a group _TICKET_-ticket-rg that stands for a ticket,
	because each command that brings all groups online grants it.

*tag*, *template*
	A constraint on one holds for each of its resources.

*standby*
	The node goes on strict standby, if the cluster has no groups yet.

*stonith*, *fencing-topology*
	The fence levels (*clnode*(1m)) of the nodes in pcmk\_host\_list, pcmk\_host\_map or the topology. A device without a list serves all nodes
	if its agent knows machines by name, as fence\_xvm does. external/ipmi becomes fence\_ipmilan. Unless fencing-enabled is false, Failover\_mode is HARD.
	Both names of an option are known, such as stonith-enabled and fencing-enabled; the one of Pacemaker 3 wins. The devices external/sbd, fence\_sbd and
	fence\_watchdog are not needed, because a node that loses its lease stops itself. Give each node a watchdog (*failfastd*(1m)). Nor are ssh,
	external/ssh and suicide, or null and dummy, which fence nothing. A level that mixes these with other devices is left out, and so is one that has only a heuristic.

Times are read as Pacemaker does: "30 s" and "2 minutes" are valid, and "1.5m" and "1m30s" are one minute.

A password is neither copied nor printed. Its property names the file /etc/cluster/secrets/_ID_._PARAMETER_, which you create on each node before the import.
The command knows a secret by the name of the parameter, or by a text such as "password=" in the value. Check the dry run for others.

Left out are unique clones, promotable clones of a group or with promoted-max above 1, constraints on the role Unpromoted,
bundles, remote nodes, rules on the time or on attributes that programs set, live migration, utilization, alerts, access lists, and agents that are not
installed or need Pacemaker. The report names a cure for each. A resource that loses a
parameter, a mandatory constraint or a resource that it needs is created disabled.

# THE DESCRIPTION OF A CLUSTER

```
{
  "name": "demo",
  "takeover_time_ms": 220,
  "cluster_id": "0x3908EE1C",
  "authkey_file": "demo.key",
  "nodes": [
    { "name": "node1", "id": 1, "links": ["10.88.1.1", "10.88.2.1"] },
    { "name": "node2", "id": 2, "links": ["10.88.1.2", "10.88.2.2"] }
  ]
}
```

*takeover_time_ms*
	Within this time after the crash of a node its services may start elsewhere. 220 to 60000; the default is 220, 800 with two nodes,
	and 340 with more than five.
	All other timers derive from it.

*heartbeat_timeout_ms*
	The same for groups with unfenced data; until then a node without a majority parks. At least 2000 more than takeover\_time\_ms, and at most
	120000; the default is 10000, or twice takeover\_time\_ms if that is more. Equal to takeover\_time\_ms: nodes panic instead of parking.

*cluster_id*
	A number of 32 bits that distinguishes this cluster from others. The default is computed from the name and the nodes.

*authkey_file*, *authkey*
	*authkey_file* is a file of 128 secret bytes in the directory of the description (head -c 128 /dev/urandom >demo.key). *authkey* has the bytes
	themselves, as 256 hexadecimal digits. Without both, an existing key on the machine is used.

*nodes*
	*id* is 1 to 64; the default is the position in the list. *links* are the addresses of the node on the interconnect: one to eight, and the same
	number for every node. You can also name the adapter: { "adapter": "eth1", "address": "10.88.1.1" }. With "public": true in it, the last
	link is the one on the public network (*clinterconnect*(1m)). *votes* may be 0.

# EXAMPLES

Create a cluster of three machines. Use the same file on each:

```
cluster create -i cluster.json -n node1
```

Add a web server that survives the crash of its machine, and remove it again:

```
cluster service add web --address app1 --port 80 --run "/usr/sbin/nginx -g 'daemon off;'"
cluster service remove web
```

Show a file system on disk d4 to all members, and end that:

```
cluster mount d4 /global/web
cluster umount /global/web
```

Simulate a crash of node1; show the events of the last ten minutes:

```
cluster simulate --crash node1
cluster timeline --since 600
```

Save the whole configuration to a file; revert a wrong change:

```
cluster create --nodes node1,node2,node3 --disable nginx demo
cluster export --text /root/cluster.txt
cluster apply --exact --dry-run /root/cluster.txt
cluster restore /root/cluster.txt
cluster history -n 5
cluster undo 41
```

# EXIT STATUS

0	CL\_NOERR: done.

1	CL\_ENOMEM: not enough memory.

3	CL\_EINVAL: the command line or an argument is wrong.

5	CL\_ERECONF: this node is not a member of the cluster now, or has lost contact with it. A command that only reads may still show its old copy.

6	CL\_EACCESS: permission denied.

9	CL\_ESTATE: an object is in the wrong state.

10	CL\_EMETHOD: a resource method failed.

15	CL\_EPROP: a property or its value is invalid.

18	CL\_EINTERNAL: internal error.

31	The deadline has passed. The message says whether the request is withdrawn, or may still take effect.

35	CL\_EIO: input or output failed.

36	CL\_ENOENT: the object does not exist.

37	CL\_EOP: refused, or not built yet.

39	CL\_EEXIST: the object exists already.

41	CL\_ETYPE: invalid type.

51	CL\_ENOTCLMODE: clusterd is not running on this node.

If several things fail, the exit status is that of the first failure. Error messages begin with the name of the command and a number in parentheses,
which is 100000 plus the exit status: "cluster:  (C100051) Failed to ...".

# SEE ALSO

*cldevice*(1m), *clnode*(1m), *clquorum*(1m), *scconf*(1m), *scshutdown*(1m), *scstat*(1m), *scrgadm*(1m), *scswitch*(1m)
