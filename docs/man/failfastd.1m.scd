failfastd(1m)

# NAME

failfastd - panics the node when it must not continue

# SYNOPSIS

*/usr/cluster/lib/sc/failfastd* [*-f*] [*--watchdog* _DEVICE_] [*--watchdog-timeout* _SECONDS_]

# DESCRIPTION

failfastd guards the daemons that register with it: *clusterd*(1m) and *pmfd*(1m). If one of them dies without signing off, or hangs for
5 seconds, failfastd panics the node. If _takeover\_time_ is long, a daemon may hang for about twice that time. The node reboots at once, without writing buffers to disk, because other nodes may own the disks already.

failfastd also holds the lease. Without a lease the node may not run services. failfastd sends small datagrams to the other nodes on every link of the
interconnect (UDP port 5404), and confirms theirs. When no majority of the cluster has confirmed this node for some hundred milliseconds, failfastd
parks or panics the node, because the other nodes take over its services. *cluster timers* shows the exact time.

failfastd runs with real-time priority and locked memory, and the out-of-memory killer cannot kill it. It starts before all
other cluster software.

# PARKING

With the cluster property *heartbeat\_timeout*, a node parks at the end of its lease. The kernel drops the packets of its services and of its
logical and shared addresses, and failfastd freezes the services. When a majority confirms the node again, it goes on with all its connections.
If the other nodes went on without it, it ends its services and joins again, see *clusterd*(1m).

A node panics instead, and failfastd logs why, when:

- the kernel has no eBPF or no cgroup2;
- an adapter has the qdisc _ingress_ instead of _clsact_, or an egress filter of another kind at priority 1;
- a process of a service is in a cgroup that *pmfd*(1m) cannot freeze;
- a unit (*systemd_types*(5)) or a container cannot be frozen.

Each adapter has a filter with the name gate\_adapter, which *tc filter show dev eth0 egress* shows. Do not remove it.

# WHY A NODE ENDS

The last line of _failfast.log_ has the reason; for seven days *cluster status* on that node shows it.
If clusterd requested the panic, the line begins with _Failfast: Aborting because "clusterd" asked
for it:_

A stall of the system disk does not count against pmfd, or against the 8 seconds of a rejoin. A node without data stays parked until its
disk can be written, and then joins again. Commands on it say so.

[[ *Cause*
:[ *Reason in the log*
:[ *What to check*
|  clusterd or pmfd died
:  Failfast: Aborting because "NAME" died N seconds ago.
:  a crash (core dump), kill, the out-of-memory killer
|  clusterd or pmfd hangs
:  Failfast: Aborting because "NAME" did not renew its lease for N ms.
:  the log of that daemon; a disk or a lock that it waits for
|  no majority of the cluster confirms this node
:  Failfast: Aborting because no majority of the cluster has confirmed this node for N ms.
:  crashes of other nodes, the interconnect, a firewall, a machine that paused, *clquorum*(1m)
|  the same, on a node with a watchdog
:  Failfast: Aborting because no majority of the cluster has confirmed this node, and heartbeat\_timeout is almost over.
:  as above
|  the lease is over and clusterd noticed it first
:  CMM: The lease of this node ran out; aborting.
:  as above
|  the node cannot be parked
:  Failfast: Aborting because the services of this node cannot be frozen or thawed.
:  the kernel log
|  the clean-up before a rejoin failed, or took more than 8 seconds
:  Cannot rejoin: WHY (or: a process of a service does not end; or: "clusterd" has not ended the services of this node in time)
:  a process that waits for a disk; a mount or an address that no start method has made
|  that clean-up was not done by the second deadline
:  Failfast: Aborting because this node has not given up its data within heartbeat\_timeout.
:  a disk that is slow or hangs
|  failfastd died or hangs, and clusterd or pmfd noticed it
:  Failfast: Aborting because "failfastd" died. (or: hangs; or: has not ended it)
:  the kernel log
|  the other nodes continued without this node, and are connected to it again
:  CMM: The cluster went on without this node, whose epoch is A (node N has epoch B); aborting.
:  the interconnect; a machine that paused
|  corosync died, hangs, or excluded this node
:  The interconnect is lost on this node (WHY); aborting.
:  the log of corosync
|  the state of this node differs from the president's
:  RGM: The state of this node differs from the president's (digest A here, B on node N); aborting.
:  a bug: report it with the journals of both nodes
|  a Stop method failed, and Failover\_mode is HARD. This happens only once for a group within Pingpong\_interval, and only if the other nodes have quorum
:  RGM: METHOD of resource NAME in group NAME failed and Failover\_mode is HARD; aborting this node.
:  the log of the method

If clusterd is dead or hangs, too, pmfd panics the node: at once when failfastd dies; when it hangs, after 1.3 s or at the end of the lease, whichever is
later. If all three are dead or hang, only the watchdog resets the node, and nothing is logged. Without a watchdog the kernel still drops the packets of the
services, but they run on and can write to unfenced disks.

# OPTIONS

*-f*
	Stay in the foreground. This is always the case.

*--watchdog* _DEVICE_
	Use this hardware watchdog; *none*: use none. If failfastd or the kernel hangs, the watchdog resets the machine. If _DEVICE_ cannot be
	opened, failfastd does not start.

	Default: /dev/watchdog, if the machine has it; never in a container or with *PARHELION_ROOT*. If it is busy, for example because of
	RuntimeWatchdogSec of systemd, or cannot be stopped (nowayout), failfastd logs a warning and runs without it.

*--watchdog-timeout* _SECONDS_
	The watchdog should fire after this time; default 5. failfastd triggers it three times within its timeout. On a node that holds data and
	has lost its lease, it stops so that the watchdog fires 0.7 s before heartbeat\_timeout. *cluster check* says if the timeout is too
	long for that.

	The watchdog iTCO of Intel chipsets and of q35 guests may fire only when its timeout has passed twice. failfastd assumes that of every driver
	but i6300esb and softdog, and sets half the time, rounded up: 3 s, which count as 6 s. Such a watchdog may also fire after 3 s, so the node
	panics 3.8 s before heartbeat\_timeout.

# ENVIRONMENT

*PARHELION_PANIC*
	How to panic the node:

	*reboot*
		Stop all other processes with SIGSTOP, then call *reboot*(2). The kernel may go on writing to disks until its drivers have shut
		down. The default in a container, and where there is no /proc/sysrq-trigger.

	*sysrq*
		The default. An emergency restart: write to /proc/sysrq-trigger, which must be possible when failfastd starts. With PARHELION\_ROOT failfastd writes to a
		plain file below that directory instead, and then only exits with status 3.

	*crash*
		As *sysrq*, but a panic of the kernel. The sysctl kernel.panic then decides whether the machine reboots or stays halted, as _auto-boot?_ does in Sun Cluster.
		A watchdog still resets it. Set the variable for clusterd and pmfd, too.

	*log*
		Only exit, with status 3. For tests.

	If *reboot* or *sysrq* has no effect, failfastd calls reboot(2). If that is not allowed, it kills all other processes.

*PARHELION_WATCHDOG*
	The same as *--watchdog*. If both are given, the option wins.

*PARHELION_ROOT*, *PARHELION_DEBUG*, *PARHELION_READY_FD*
	See *clusterd*(1m).

# SIGNALS

TERM, INT, HUP: exit if no daemon is registered. Otherwise the signal is logged and ignored.

# FILES

_/var/cluster/logs/failfast.log_
	The reasons of past panics. failfastd also writes the reason to the kernel log, to standard error and to syslog, if that
	takes no longer than 20 ms.

_/run/cluster/failfastd.sock_
	The socket where the guarded daemons register; for root only.

_/run/cluster/gate_, _/run/cluster/service-clock_
	Shared memory: where the kernel has the programs that drop packets, and how long the node was parked.

_/var/cluster/disk-trial_, _/run/cluster/disk-trial_
	failfastd syncs the first file when a daemon, a method or a probe is late. The second one has the result.

# EXAMPLES

Show the reason of the last panic of this node:

```
tail -1 /var/cluster/logs/failfast.log
```

# EXIT STATUS

0: stopped by TERM. 1: failfastd could not start. 2: the command line is wrong.

# SEE ALSO

*clusterd*(1m), *pmfd*(1m)
