systemd_types(5)

# NAME

systemd_types - resource types that are made from systemd units

# DESCRIPTION

*clresourcetype register systemd:*_UNIT_ registers the type *systemd.*_UNIT_. You can leave out the suffix .service. The name begins with a letter, and has
letters, digits and the characters "-\_.@". The type can have one resource, in a failover group or a scalable group.

*Validate*, *Monitor_check*
	Refuse a unit that is missing, masked, or started at boot. If a generator has linked it to another unit, that one must not start at boot.
	Also disable sockets and timers that would start the unit; that is not checked.
	Refuse a new resource whose StateDirectory= does not move, unless *Local_files* names it. Warn about a unit that cannot park.

*Init*, *Boot*
	Write the files below on each node of the group, and reload systemd, so that a failover does not wait for that.

*Start*
	Starts the unit and waits for the end of the job. The unit must then be active, so a unit of the type oneshot needs RemainAfterExit=yes.
	Then waits until a probe succeeds.

*Stop*
	Stops the unit. After 75 % of Stop_timeout it kills the processes of the unit.

*Fault monitor*
	Waits for the signals of systemd, and probes the unit. A unit that has failed, was stopped or fails its probe is restarted. After Retry_count restarts within Retry_interval, the group
	fails over. *systemctl restart* is not a failure, unless it takes longer than Start_timeout.
	systemd does not know the main process of some forking services. With an Outage_limit, the monitor takes the only process whose parent is outside the unit. If that
	ends and leaves only processes of its session, the unit has failed.

The message about a failure has the last three lines that the unit has logged. Every user of the nodes can read them in the status of the resource.

# SYSTEMCTL ON OTHER NODES

While a failover resource runs on one node, its unit does not start on the other nodes of the group. *systemctl start* and *restart* fail there with
"Assertion failed", and *systemctl status* names the node that runs it. *systemctl try-restart* succeeds on all nodes, so use that in a handler of Ansible.

You can run the unit by hand while the resource is disabled or offline everywhere, while its group is suspended or unmanaged, and while the cluster does not answer
on that node. When the resource runs on another node and is not suspended, the cluster stops such a unit within seconds. So it does with a unit that ran before the
resource was created or managed, or before the node joined.

*cluster check* finds a unit that runs twice anyway, as after *--job-mode=ignore-dependencies*. Nodes outside the Nodelist are not watched.

# PACKAGE UPGRADES

While apt, dpkg or rpm holds its lock:

- A start on another node succeeds and does nothing, so the script of a package goes on.
- A unit that is stopped stays down, and its status says why. It starts when the lock is free, and that is not counted as a restart.
  If that takes longer than Outage_limit, or than Start_timeout without one, the group fails over. If it cannot, the unit is restarted after Start_timeout.

To avoid that outage, upgrade with *cluster roll*, which moves the groups away first.

# WRAPPERS

A wrapper is a service with RemainAfterExit=yes that only runs *true*, and that other units name in PartOf=. If it starts exactly one service, the resource
stands for that one: systemd:postfix monitors and parks postfix@-.service on Debian 12. The wrapper starts and stops with it.

With several parts, the cluster notices no failure of a part except by the probe, and Validate says so. Make a resource of each part. Stop waits for all of them.

# PARKING

A unit parks with its node (*failfastd*(1m)): it is frozen and sends nothing. If other nodes have taken over, its processes are killed. For that it runs in
a slice of its own, inside its usual slice: nginx.service in system-parhelion_nginx.slice. The timers of systemd go on meanwhile, so WatchdogSec= can end
a unit that was parked for long.

These units cannot park. While one runs, its node reboots at the end of its lease, and *cluster status* on that node names the unit:

- a unit that is not a service;
- a service with RemainAfterExit=yes, such as a script of /etc/init.d, or a wrapper with several parts;
- a service with PAMName=;
- a service that a socket, timer or path unit can start.

Units that the unit needs are not frozen. Neither is what it asks another daemon to run, such as a container of Docker, nor a process that leaves
the unit, as after *env -i su*. The cluster does not see these.

# PROPERTIES

*Start_timeout*, *Stop_timeout* (300), *Retry_count* (2), *Retry_interval* (370), *Failover_mode* (SOFT)
	See *r_properties*(5). The timeouts of the unit apply, too.

*Probe_command*, *Probe_timeout* (30), *Thorough_probe_interval* (60), *Outage_limit* (0), *Port_list*, *Local_files*
	As for *SUNW.gds*(5), but the command runs as root. Without a command the probe connects to each TCP port; without ports it does nothing.
	Only work in the cgroup of the unit counts as progress of a start.

# FILES

/run/systemd/system/_UNIT_.d/zz-parhelion.conf
	It sets Restart=no, because the cluster decides about restarts; the slice; and XDG_SESSION_CLASS=none (*pmfd*(1m)). At a shutdown it makes systemd wait until the cluster has
	stopped the unit. It also runs the guard before each start.

/run/systemd/system/parhelion-guard-_RESOURCE_.service
	The guard. It asks the cluster whether the unit may start here, and watches a unit that runs by hand. Its answer is in /run/cluster/units.

Both are removed with the resource, and when its group becomes unmanaged.

# EXAMPLES

```
clresourcetype register systemd:postgresql@15-main
clresource create -g db-rg -t systemd.postgresql@15-main db
```

# SEE ALSO

*clresourcetype*(1m), *OCF*(5), *SUNW.gds*(5)
