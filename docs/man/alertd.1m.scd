alertd(1m)

# NAME

alertd - gives the events of the cluster to alert programs

# SYNOPSIS

*/usr/cluster/lib/sc/alertd*

# DESCRIPTION

alertd runs each program in /etc/cluster/alerts.d for each event of the cluster. *clusterd*(1m) starts it. Do not start it by hand.

Install a program on every node, under the same name. alertd notices it at once, and writes to the system log that it uses the program, or why
not. Programs run as root. So a program and all directories above it must belong to root, and others must not have write permission.
Names that begin with a dot, backups (~, .bak) and leftovers of dpkg and rpm are ignored. There may be 32 programs.

A program gets one event at a time. Exit code 0 means that it has delivered the event, or does not want it. After 10 s its process group is killed.

Only the president runs the program. The other members keep each event until the president confirms it. If the president dies, the new one
delivers the rest; the event that was under way may arrive twice. If no confirmation comes within 15 s, the next member tries. Each node tries three
times, a minute apart, and meanwhile goes on with later events.

Each problem of the status that lasts a minute gives an event of the kind *problem*, and another one when it ends. Work that is under way gives one after 6 hours.

At most 10000 events wait for a program, in memory. If a node drops events or gives them up, the program gets an event of the kind *missed* as soon as it
works again. A cluster that stops as a whole cannot report that: watch it from outside, too.

# INPUT

Standard input has the event as one line of JSON: *kind*, *severity* (info, notice, warning, error), *text*, *at* (ms since 1970), *cluster*, *sender* (the node that
runs the program), and where they apply *n*, *why*, *node*, *group*, *resource*, *name*, *from*, *to*, *ms*. docs/events.md lists the kinds.

# ENVIRONMENT

*ALERT_CLUSTER*, *ALERT_KIND*, *ALERT_SEVERITY*, *ALERT_TEXT*, *ALERT_WHY*
	Members of the event, each as one line.

*CRM_alert_kind*
	For alert agents of Pacemaker. *node*: a node has joined or is down. *fencing*: a node was fenced. *resource*: a method has ended, or a monitor
	reports a fault. *parhelion*: all other events.

*CRM_alert_desc*, *CRM_alert_node*, *CRM_alert_nodeid*, *CRM_alert_node_sequence*, *CRM_alert_version*, *CRM_alert_timestamp*, *CRM_alert_timestamp_epoch*, *CRM_alert_timestamp_usec*
	For all kinds. *CRM_alert_recipient* is not set: set it in a script that calls the agent.

*CRM_alert_rsc*, *CRM_alert_task*, *CRM_alert_rc*, *CRM_alert_target_rc*, *CRM_alert_status*, *CRM_alert_interval*, *CRM_alert_exec_time*
	For the kind *resource*. The task is the method in small letters, or *monitor*. The result is 0 or 1, the interval always 0.

# FILES

/usr/cluster/lib/alerts
	Samples: mail, webhook, snmptrap. Their settings are in their first lines.

# EXAMPLES

Send mail to root. Run this on every node:

```
install /usr/cluster/lib/alerts/mail /etc/cluster/alerts.d
```

# EXIT STATUS

0: clusterd has ended. 2: the command line is wrong.

# SEE ALSO

*cluster*(1m), *clusterd*(1m)
