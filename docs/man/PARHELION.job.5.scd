PARHELION.job(5)

# NAME

PARHELION.job - resource type: runs a command on a schedule, once in the cluster

# DESCRIPTION

A scheduler runs under *pmfd*(1m) on the node of the group. It records each run in the cluster before it starts the command, so no run starts twice.
Of several missed runs it starts one. Runs do not overlap. When the command ends, the processes that it has left are killed.

Stop sends SIGTERM to a run, and SIGKILL after 5 s. That run counts as interrupted, and so does one whose node is lost.

The status message has the last and the next run. After a failed or interrupted run the status is DEGRADED, until a run succeeds. So it is while a run of more than ten minutes holds up the next one. The group does not move for that.

*cluster job add* makes this resource.

# PROPERTIES

All can be changed at any time. A run that is under way keeps the old values.

*Schedule*
	The five fields of *crontab*(5), in the time zone of the node; or @hourly, @daily, @midnight, @weekly, @monthly, @yearly or @annually.
	A new schedule counts from its change on. If the field of hours does not begin with an asterisk, a time that daylight saving time skips is
	due at the end of the gap, and a time that comes twice is due the first time.

*Job_command*
	A command of /bin/sh. Exit status 0 is a success.

*User*, *Working_directory*, *Environment_file*
	As for *SUNW.gds*(5). Default: root, /, and none. If the resource has Resource\_dependencies\_offline\_restart, Validate checks only the user, because
	the files may be on storage that another node has.

*Time_limit*
	Seconds. Then the process group of a run gets SIGTERM, and all its processes SIGKILL 5 s later. The run has failed. Default: 0, no limit.

*Repeat_interrupted*
	If TRUE, an interrupted run starts again, at most twice, unless a later run is due. Default: FALSE.

# EXAMPLES

```
cluster job add report --schedule '30 2 * * *' --run /opt/app/report
clresource set -p Repeat_interrupted=TRUE report
```

# SEE ALSO

*cluster*(1m), *crontab*(5), *SUNW.gds*(5)

Examples: /usr/share/doc/parhelion/jobs.md
