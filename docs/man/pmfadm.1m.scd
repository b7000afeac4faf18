pmfadm(1m)

# NAME

pmfadm - keep commands alive under the process monitor

# SYNOPSIS

*pmfadm* *-c* _tag_ [*-n* _retries_] [*-t* _period_] [*-a* _action_] [*-e* _VAR=value_ ... | *-E*] [*-C* _level_]
_command_ [_argument_ ...]

*pmfadm* *-m* _tag_ [*-n* _retries_] [*-t* _period_] [*--owner* _user_]

*pmfadm* *-s* _tag_ [*-w* _timeout_] [*--owner* _user_] [*--all-levels*] [_signal_]

*pmfadm* *-k* _tag_ [*-w* _timeout_] [*--owner* _user_] [_signal_]

*pmfadm* *-l* _tag_ [*-h* _host_] [*--owner* _user_] [*--json*]

*pmfadm* *-L* [*-h* _host_] [*--owner* _user_] [*--json*]

*pmfadm* *-q* _tag_ [*-h* _host_] [*--owner* _user_]

# DESCRIPTION

This command starts another command under a name, the tag. *pmfd*(1m) monitors the command with all its descendants. When the last of
these processes has died, pmfd restarts the command, as often as *-n* allows. When no restart is left, pmfd runs the action of *-a*;
without an action it removes the tag.

The command runs as the calling user, also after a restart. It gets the directory, umask, resource limits (*ulimit*), priority (*nice*) and PATH of the
caller. Only this user and root can change a tag or see its environment. Every user can see the rest.

Each user has separate tags, so two users can each have a tag of the same name. _tag_ means your own tag or, if you have none of that name,
the tag of root. For root it may also mean the tag of another user, if only one user has that name. This does not hold in methods and
monitored processes, nor for names of the form _group_,_resource_,0.svc. So no user can block a name that an agent needs. *--owner* always selects the user.

If a command ran for less than 5 seconds, pmfd waits before the restart: 1, 2, 4 ... 60 seconds, but for all retries at most half of the period. After a run of a minute the wait begins at 1 second again.

# OPTIONS

*-c* _tag_
	Start the command under this tag: 1 to 255 characters, no blanks. *pmfadm* returns when the command runs. It fails if you already have a tag
	of that name.

*-m* _tag_
	Change *-n*, *-t* or both. This resets the failure count.

*-s* _tag_
	Do not restart the command any more. If a signal is given, send it to the monitored processes, followed by CONT, so that stopped
	processes receive it, too. When they have ended, the tag is removed.

*-k* _tag_
	Send the signal to the monitored processes; default KILL. If the command dies, that counts as a failure.

*-l* _tag_
	Show the tag: its options and command, counted failures, owner and processes.

*-L*
	List your own tags; for root, all tags.

*-q* _tag_
	Print nothing; the exit status says whether the tag exists.

*-n* _retries_
	Restarts allowed within the period, up to 100; -1 for any number. Default 0.

*-t* _period_
	Minutes after which a failure no longer counts; -1 (the default): never.

*-a* _action_
	Program to run when no restart is left. If it succeeds, the command is started again and the failure count is reset. Otherwise the
	tag is removed.

*-e* _VAR=value_
	Add a variable to the environment, which is otherwise that of the daemon. Can be given several times.

*-E*
	Use the environment of the caller instead.

*-C* _level_
	Monitor only this number of generations of child processes; 0 is the command itself. Default: all descendants.
	Deeper processes get no signals. Those of a resource end after its Stop method (Stop_leftovers in *r_properties*(5)).
	If a process ends within a second, its orphans may count as level 1 or 2 although they are deeper.

*--all-levels*
	With *-s*: also signal the processes below the level of *-C*.

*-w* _timeout_
	Wait this number of seconds until the processes have ended; -1: without limit. Without *-w*, *-s* and *-k* do not wait.

*-h* _host_
	Ask the pmfd of another cluster node (TCP port 6487). Only root can do this, because it needs the key of
	the cluster, _/etc/corosync/authkey_. You cannot see an environment on another node, or change a tag there.

*--owner* _user_
	The tag of this user, given by name or number. With *-L*: the tags of this user.

*--json*
	Print as JSON.

A _signal_ is a number or a name such as TERM.

# EXIT STATUS

0: success. 1: the tag exists already or does not exist. 2: processes are left after the time of *-w*. 3: the command line is
wrong. 4: pmfd cannot be reached. 5: permission denied. 255: the command cannot be started.

# EXAMPLES

```
pmfadm -c web -n 3 -t 10 /usr/sbin/nginx -g "daemon off;"
pmfadm -l web
pmfadm -s web -w 5 TERM
pmfadm -s web --owner alice KILL
```

# SEE ALSO

*pmfd*(1m), *hatimerun*(1m)
