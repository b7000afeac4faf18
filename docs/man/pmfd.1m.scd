pmfd(1m)

# NAME

pmfd, rpc.pmfd - the process monitor daemon

# SYNOPSIS

*/usr/cluster/lib/sc/pmfd* [*-f*]

# DESCRIPTION

pmfd has two tasks. It runs methods for *clusterd*(1m) with a time limit: after a timeout the whole process
tree gets the signal ABRT and, 5 seconds later, KILL. It also monitors the commands that were started with *pmfadm*(1m), and restarts them when they die.

Before it aborts a method, pmfd finds out which process waits, and in which kernel function. The status of the resource and *cluster timeline*
show this. The log also has the state, the system call and the kernel stack of the processes, and the pressure on the machine.

While the group of a method is frozen, its time limit stands still, for at most 10 minutes; see *rg_properties*(5).

*rpc.pmfd*, the name in Sun Cluster, is a link to pmfd. The node runs the daemon as pmfd, and it speaks Varlink, not ONC RPC.

pmfd tracks all descendants of a process, even if they detach themselves or move to another cgroup.

On a machine with systemd, methods, monitored commands and OCF agents get *XDG_SESSION_CLASS=none*. So *su*(1), *runuser -l* and *sudo -i* open no login session, and their
processes stay in the cgroup of pmfd. They have no *XDG_RUNTIME_DIR*. pam_systemd may log "Failed to create session" each time; that is harmless.

pmfd registers with *failfastd*(1m), so the node panics when pmfd dies. pmfd panics the node itself when failfastd dies or hangs. On a node that is not in
the cluster, it only exits when failfastd dies.

While the node is parked, all methods and monitored commands are frozen, and their time limits stand still. So are the units and containers that run
resources. Before the node joins again without a reboot, pmfd kills all these processes, and forgets all tags.

A process can leave the cgroup of pmfd: after *env -i su* or *systemd-run --scope*. The signals for its tag or method reach it there, too.
If it is in a scope of systemd without other processes, that scope parks, too. pmfd needs 0.25 s to notice the scope; until then the process is neither
frozen nor silenced. In any other cgroup it keeps the node from parking, from when pmfd sees it: within 0.25 s after a start, later within 64 s.
*cluster status* on the node then names it.

# OPTIONS

*-f*
	Stay in the foreground. This is always the case; the option is accepted for compatibility.

# SIGNALS

TERM, INT: exit in order. Monitored processes continue to run. The next pmfd takes them over with their failure counts, and handles
deaths that happened in between. (systemd kills the processes when it stops the service.)

HUP: restart with the currently installed program as soon as no method is running. Tags stay.

# ENVIRONMENT

*PMF_OUTPUT*
	Where the output and the error messages of monitored commands go: the name of a file, or _journal_ for the journal of
	systemd, where the tag is the identifier. Default: /dev/null.

*PMF_LISTEN*
	The numeric address on which TCP port 6487 is open for *pmfadm -h* of other nodes. Default: all addresses. With _none_ no port is
	opened. pmfd tells other nodes only its tags and their commands, and only if they have the key of the cluster.
	The manager needs the port, too: without it a logout on another node does not end a ticket here.

*PARHELION_NO_FAILFAST*
	If set, do not register with failfastd (for tests).

*PARHELION_PANIC*
	See *failfastd*(1m).

*PARHELION_NO_CGROUP*
	If set, do not use cgroups.

*PARHELION_ROOT*, *PARHELION_DEBUG*, *PARHELION_READY_FD*
	See *clusterd*(1m).

# FILES

_/run/cluster/pmfd.sock_
	The socket for clients, with the interface org.parhelion.Pmf. Every user can connect, but not run methods.

_/run/cluster/pmfd.sock.root_
	The same for root only, so that other users cannot delay the cluster.

_/etc/corosync/authkey_
	The key of the cluster, which pmfd reads for each question. Without a key at the start no port is opened.

_/run/cluster/pmf_
	The state of each tag, for the next pmfd. If the file of a tag that still runs is damaged or has an unknown version, pmfd names it and does not start.

_/etc/cluster/secrets_
	Fence passwords. pmfd gives them, encrypted, to other nodes that have the key of the cluster.

Messages go to standard error and to syslog.

# LIMITS

There can be 4096 tags; above 2048 only root can add more. Each other user can have 256 tags. pmfd runs up to 1024 methods at a time, and keeps 64 KB of the
output of each. A node can park 255 units, containers and scopes.

The limits for connections of users other than root are the same as for *clusterd*(1m).

# EXAMPLES

List the monitored commands on this node, and show the failures of one of them:

```
pmfadm -L
pmfadm -l web-rg,web,0.svc
```

# EXIT STATUS

0: orderly stop. 1: pmfd could not start. 2: the command line is wrong.

# SEE ALSO

*pmfadm*(1m), *clusterd*(1m), *failfastd*(1m)
