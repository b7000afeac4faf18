SUNW.gds(5)

# NAME

SUNW.gds - resource type: any program, made highly available by naming its commands

# DESCRIPTION

Start_command runs under *pmfd*(1m). The start succeeds when the service answers. This is checked by Probe_command or, without one, by a connection
to every address and tcp port of the resource. If the resource has neither, the service counts as started when it has run for 100 ms. If the service dies
Retry_count times during the start, the start has failed. If a port answers on only some of the addresses after half of Start_timeout, the status says so.

An answer counts only while the started processes are alive. If another program already accepts connections on a port of a resource that is
Network_aware, the start fails, and the log names that program.

Start_command can also be the name of a file that is readable but not executable. Then each line of the file is a separate command, with the tags
GROUP,RESOURCE,0.svc, 1.svc and so on. There can be up to 100 lines, none of them empty. When one of these commands dies, only this one is started
again.

The fault monitor probes the service, and notices at once when it dies. A probe result is a number from 0 (good) to 100 (dead); 201 requests an immediate
failover. The results add up over Retry_interval. At 100 the resource is restarted on its node. If that has happened
Retry_count times within the interval, its group fails over instead. A probe that exceeds Probe_timeout counts as 50, the death of the service as 100.
After a result of 50 or more, the status is degraded until a probe succeeds.
If the service keeps dying and no other node can take it, the monitor waits before each restart: 1, 2, 4 ... 60 seconds.

To stop the service, the cluster runs Stop_command or sends Stop_signal to all processes of the service. It kills the remaining processes when
Stop_command has ended, or after 80 % of Stop_timeout.

/bin/sh runs the commands on the node of the service. Before that, the following variables are replaced, also in the lines of
a file. Lists are joined by commas, and booleans are TRUE or FALSE. Unknown names stay as they are.

*%HOSTNAMES*
	The host names of the resource.

*%RS\_* and NAME, CHEAP\_PROBE\_INTERVAL, MONITOR\_START\_TIMEOUT, MONITOR\_STOP\_TIMEOUT, NUM\_RESTARTS, RESOURCE\_DEPENDENCIES,
RESOURCE\_DEPENDENCIES\_WEAK, RETRY\_COUNT, RETRY\_INTERVAL, SCALABLE, START\_TIMEOUT, STOP\_TIMEOUT, THOROUGH\_PROBE\_INTERVAL
	Properties of the resource.

*%RG\_* and NAME, DESIRED\_PRIMARIES, GLOBAL\_RESOURCES\_USED, IMPLICIT\_NETWORK\_DEPENDENCIES, MAXIMUM\_PRIMARIES, NODELIST,
NUM\_RESTARTS, PATHPREFIX, PINGPONG\_INTERVAL, RESOURCE\_LIST
	Properties of its group.

*%RT\_* and NAME, API\_VERSION, BASEDIR, FAILOVER, INSTALLED\_NODES, RT\_VERSION, SINGLE\_INSTANCE
	Properties of its type.

*%SCHA\_STATUS*
	OK, OFFLINE, FAULTED, DEGRADED or UNKNOWN.

While the resource is being created, numbers of restarts and timeouts that only the cluster knows are 0.

# PROPERTIES

After each property, the parentheses show its default and when you can change it.

## Extension properties

*Start_command* (none; when disabled)
	Starts the service. Required.

*Stop_command* (empty; when disabled)
	Stops the service, and returns when it has stopped.

*Probe_command* (empty; when disabled)
	Checks the service. The exit status is the result of the probe.

*Validate_command* (empty; when disabled)
	Checks the configuration when the resource is created or changed, and before a failover. Exit status 0 accepts it. The command must begin with an
	absolute path. It does not run on a node where a storage resource that this resource depends on is not online.

*Probe_timeout* (30; anytime)
	Timeout of a probe in seconds, at least 2.

*Stop_signal* (15; when disabled)
	Signal that stops the service if there is no Stop_command: a signal number of this system, 1 to 64 except 32 and 33.

*Child_mon_level* (-1; at creation)
	Generations of child processes to monitor; -1 for all. The service is dead when all monitored processes are dead.

*Failover_enabled* (TRUE; when disabled)
	FALSE: restart the service on its node, never fail over. A probe result of 201 then counts as 100.

*Network_aware* (TRUE; at creation)
	FALSE: the service needs no Port_list and no address, and is not probed by connections.

*Log_level* (NONE; anytime)
	NONE, INFO or ERR: level of the messages in the log files of the resource.

*Monitor_retry_count* (4; anytime), *Monitor_retry_interval* (2; anytime)
	Allowed restarts of the fault monitor itself, within this number of minutes.

## Standard properties

*Port_list* (empty; at creation)
	A list of port/protocol, where protocol is tcp, tcp6, udp or udp6. port/protocol/hostname limits the port to one
	address. Required when Network_aware is TRUE. Only tcp and tcp6 ports are probed.

*Network_resources_used* (empty; anytime)
	The address resources of the service. If empty: the address resources that it depends on, or else those of its group.

*Retry_count* (2; anytime)
	0 to 10.

*Retry_interval* (370; anytime)
	Seconds, up to 3600.

*Thorough_probe_interval* (60; anytime)
	Seconds between two probes, 1 to 3600.

*Failover_mode* (SOFT; anytime)
	SOFT and HARD: a failed start moves the group to another node. HARD: after a failed stop the node also panics. NONE: neither happens.
	RESTART\_ONLY: the fault monitor requests restarts, but no failover. LOG\_ONLY: it requests neither. Instead of a request it sets
	the status FAULTED.

*Start_timeout*, *Stop_timeout*, *Validate_timeout*, *Update_timeout*, *Monitor_start_timeout*,
*Monitor_stop_timeout*, *Monitor_check_timeout* (300; anytime)
	Timeout of each method in seconds.

*Scalable* (FALSE; at creation), *Load_balancing_policy* (LB\_WEIGHTED; at creation),
*Load_balancing_weights* (empty; anytime)
	For scalable services; see *SUNW.SharedAddress*(5).

# PROPERTIES THAT SUN CLUSTER DOES NOT HAVE

*User*, *Working_directory*, *Environment_file* (empty; when disabled)
	All commands run as this user, with the groups, HOME, USER and LOGNAME of the user; in this directory; with the variables of this file.

	Root reads the file before each command. It has at most 1 MiB, in lines _NAME_=_VALUE_, which may begin with *export*. A value may be in
	single or double quotes; in double quotes, a backslash protects ", $, \` and itself. Nothing is expanded, and no line is continued. A # at the beginning
	of a line, or behind a blank and outside of quotes, begins a comment.

*Reload_command* (empty; anytime)
	For *cluster service reload*. The variable MAINPID has the topmost process of the first start command, apart from a shell that only waits for it.

*Outage_limit* (0; anytime)
	Seconds within which an application that does not answer leaves its node, unless it is busy or waits for another server; at most 3600.
	If it is not 0, results of 50 or more do not add up. They and the time-outs go to the judge of health, which also asks the kernel about clients and processes; see docs/health.md.
	It causes a failover, or a restart if that is refused. If Thorough_probe_interval and Probe_timeout have their defaults, the judge chooses these times, and they count as 10 s each below.
	After a failure, SIGKILL follows Stop_signal within a fifteenth of the limit. A start may take longer than the last ones by what
	one probe interval and Probe_timeout leave of the limit, but at least 8 s. Then it fails, if another node has no failed start, and the application has for
	8 s used less than 5 % of a processor, moved less than 200 kB/s, and not waited for a disk. After the whole limit, a node with one failed start counts, too.

*Local_files* (empty; anytime)
	Files and directories that the application may write, although they do not move. Other data on a disk of its node bind the group to that node.

# FILES

_/usr/cluster/lib/rgm/rtreg/SUNW.gds_
	The registration file.

_/var/cluster/logs/DS/GROUP/RESOURCE/start_stop_log.txt_, _probe_log.txt_
	Log files of the resource, see Log_level.

_/var/cluster/logs/DS/GROUP/RESOURCE/output.txt_
	The output of the application; see *cluster service log*.

# EXAMPLES

Create a web server with its own address:

```
scrgadm -a -t SUNW.gds
scrgadm -a -g web-rg
scrgadm -a -L -g web-rg -l www
scrgadm -a -j web -g web-rg -t SUNW.gds -y Port_list=80/tcp -y Network_resources_used=www \\
    -x Start_command="/usr/sbin/nginx -c /etc/nginx/web.conf"
scswitch -Z -g web-rg
```

Create a service without network that a command probes:

```
scrgadm -a -j job -g job-rg -t SUNW.gds -x Network_aware=FALSE \\
    -x Start_command=/opt/job/run -x Probe_command=/opt/job/check
```

# SEE ALSO

*scrgadm*(1m), *scswitch*(1m), *pmfadm*(1m), *SUNW.LogicalHostname*(5)
