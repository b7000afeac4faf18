systemd_types(5)

# NAME

systemd_types - resource types that are made from systemd units

# DESCRIPTION

*clresourcetype register systemd:*_UNIT_ registers the type *systemd.*_UNIT_. You can leave out the suffix .service. The name begins with a letter, and has
letters, digits and the characters "-\_.@". The type can have one resource, in a failover group or a scalable group.

*Validate*, *Monitor_check*
	Refuse a unit that is missing, masked, or started at boot. Also disable sockets and timers that would start the unit; that is not checked.
	Warn about a unit that cannot park, and about a StateDirectory= that does not move.

*Start*
	Starts the unit and waits for the end of the job. The unit must then be active, so a unit of the type oneshot needs RemainAfterExit=yes.
	Then waits until a probe succeeds.

*Stop*
	Stops the unit. After 75 % of Stop_timeout it kills the processes of the unit.

*Fault monitor*
	Waits for the signals of systemd, and probes the unit. A unit that has failed, was stopped or fails its probe is restarted. After Retry_count restarts within Retry_interval, the group
	fails over. *systemctl restart* is not a failure, unless it takes longer than Start_timeout.

The message about a failure has the last three lines that the unit has logged. Every user of the nodes can read them in the status of the resource.

# PARKING

A unit parks with its node (*failfastd*(1m)): it is frozen and sends nothing. If other nodes have taken over, its processes are killed. For that it runs in
a slice of its own, inside its usual slice: nginx.service in system-parhelion_nginx.slice. The timers of systemd go on meanwhile, so WatchdogSec= can end
a unit that was parked for long.

These units cannot park. While one runs, its node reboots at the end of its lease, and *cluster status* on that node names the unit:

- a unit that is not a service;
- a service with RemainAfterExit=yes, such as a script of /etc/init.d, or postgresql.service in place of postgresql@15-main.service;
- a service with PAMName=;
- a service that a socket, timer or path unit can start.

Units that the unit needs are not frozen. Neither is what it asks another daemon to run, such as a container of Docker, nor a process that leaves
the unit, as after *env -i su*. The cluster does not see these.

# PROPERTIES

*Start_timeout*, *Stop_timeout* (300), *Retry_count* (2), *Retry_interval* (370), *Failover_mode* (SOFT)
	See *r_properties*(5). The timeouts of the unit apply, too.

*Probe_command*, *Probe_timeout* (30), *Thorough_probe_interval* (60), *Outage_limit* (0), *Port_list*, *Local_files*
	As for *SUNW.gds*(5), but the command runs as root. Without a command the probe connects to each TCP port; without ports it does nothing.
	A type that release 0.2.0 or an earlier one has registered has no probes, and one of 0.3.0 no Outage_limit, until *cluster service add* uses it.
	Only work in the cgroup of the unit counts as progress of a start.

# FILES

/run/systemd/system/_UNIT_.d/zz-parhelion.conf
	Start writes this file. It sets Restart=no, because the cluster decides about restarts; the slice; and XDG_SESSION_CLASS=none (*pmfd*(1m)). At a shutdown it makes systemd wait until the cluster has
	stopped the unit. It is removed with the resource.

# EXAMPLES

```
clresourcetype register systemd:postgresql@15-main
clresource create -g db-rg -t systemd.postgresql@15-main db
```

# SEE ALSO

*clresourcetype*(1m), *OCF*(5), *SUNW.gds*(5)
