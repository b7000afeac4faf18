agentcheck(1ha)

# NAME

agentcheck - test whether a resource type behaves as the cluster expects

# SYNOPSIS

*agentcheck* [*-p* _NAME=VALUE_ ...] [*-g* _NAME=VALUE_ ...] [*-b* _DIRECTORY_] [*-t* _CHECK_,...] [*-j* _FILE_] _TYPE_

*agentcheck* *-n* [*-b* _DIRECTORY_] [*-j* _FILE_] _TYPE_

*agentcheck* *-l*

# DESCRIPTION

agentcheck reads the registration (RTR) file of a resource type as the cluster does, and reports errors with their line and cure. Then it runs the
methods like the cluster: with the same arguments and timeouts, and with the real process monitor. A simulated cluster
answers the agent from the RTR file and records its requests. The methods run in separate namespaces (processes, network,
/run, /etc/hosts), so you need no cluster, and a running cluster is not affected. All other files are those of the machine. The address resource of the
group is the host _check-host_. The disks of /dev/did/dsk are in the device group _check-dg_. You must be root.

_TYPE_ is an RTR file, the name of an installed type, or ocf:_PROVIDER_:_AGENT_.

Methods and OCF agents that are scripts must have no CR LF at the end of a line, and their interpreter must exist. Shell scripts must pass *sh -n*, with their own shell.

# OPTIONS

*-p* _NAME=VALUE_
	A property of the tested resource. The other properties have the defaults of the RTR file. Properties without a default are required.
	To save time, Thorough\_probe\_interval is 1 second. Probe\_timeout is 2 seconds, unless you set it.

*-g* _NAME=VALUE_
	A property of the group of the resource, for example Pathprefix.

*-b* _DIRECTORY_
	Directory of the methods, instead of RT\_basedir. Use it for an agent that is not installed yet.

*-t* _CHECK_,...
	Run only these checks.

*-j* _FILE_
	Also write the results as JUnit XML. A warning is a passed test with the warning as its output.

*-n*
	Only check the RTR file, and the files of the methods. This runs no methods and does not need root.

*-l*
	List the checks.

*--help*
	Print the usage.

# CHECKS

At the start of each check the application is not running. After each Stop no process of the application may be left.

*validate*
	Validate accepts the values, also when it runs twice, and also for an update without changes. It starts no process.

*wrong-values*
	Validate refuses a path that does not exist, or at least one that cannot be created, for each extension property with a path. It also refuses an empty Port\_list.
	For an OCF agent this is only a warning, because the standard does not require it.

*monitor-check*
	Monitor\_check succeeds twice, and starts no process.

*init-twice*, *boot-twice*, *fini-twice*
	These methods can be run twice.

*start-stop*, *stop-first*, *stop-twice*, *start-twice*
	Start and Stop succeed. Stop also succeeds when the application is not running. A second Start may fail, but the application must continue to run.

*monitor-twice*, *update-twice*
	The same for Monitor\_start, Monitor\_stop and Update, with and without a running monitor. Stopping the monitor does not stop the application.

*start-killed*, *stop-killed*
	A method is killed at different moments, as after a timeout. Then Stop must succeed, and a new Start, too.

*stop-frozen*
	Stop succeeds within Stop\_timeout (5 seconds) although the application hangs.

*program-missing*, *start-fails*, *start-hangs*
	The program of the application cannot be executed, exits at once, or never answers. Start must not succeed, and Stop must clean up.
	If Validate and Monitor\_check do not notice a missing program, that is a warning.

*port-taken*
	The same program was started by hand and uses the port. Start must fail, although this program answers.

*output-held*
	A process in the background keeps the output of a start method open. That is a warning.

*stale-pid-file*
	The PID file is left from another start, and names an unrelated process. Start must start the application, and Stop must not kill that process.
	If the file is in /run, which is empty after a boot, this is only a warning. The check looks for files with "pid" in their name in /run, /tmp, /var/tmp, and beside
	the paths in the properties.

*monitor-calm*
	The application is healthy, and the monitor requests nothing.

*monitor-killed*
	The application is killed. It must be restarted, or the monitor must request a restart from the cluster.

*monitor-frozen*, *monitor-garbage*
	The application hangs, or another server on its port sends wrong answers. If the monitor does not notice, that is a warning.

# EXIT STATUS

0: no check failed; there may be warnings. 1: a check failed. 2: the command line is wrong.

# EXAMPLES

```
agentcheck -n etc/ACME.web
agentcheck etc/ACME.web -b bin -p Port_list=80/tcp -j web.xml
agentcheck SUNW.gds -p Port_list=80/tcp -p Start_command="/usr/sbin/nginx -g 'daemon off;'"
```

# SEE ALSO

*scdscreate*(1ha), *scdsconfig*(1ha), *scrgadm*(1m)
