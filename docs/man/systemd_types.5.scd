systemd_types(5)

# NAME

systemd_types - resource types that are made from systemd units

# DESCRIPTION

*clresourcetype register systemd:*_UNIT_ registers the type *systemd.*_UNIT_. You can leave out the suffix .service. The name begins with a letter, and has
letters, digits and the characters "-\_.@". The type can have one resource, in a failover group or a scalable group.

*Validate*, *Monitor_check*
	Refuse a unit that is missing, masked, or started at boot. Also disable sockets and timers that would start the unit; that is not checked.

*Start*
	Starts the unit and waits for the end of the job. The unit must then be active, so a unit of the type oneshot needs RemainAfterExit=yes.

*Stop*
	Stops the unit. After 75 % of Stop_timeout it kills the processes of the unit.

*Fault monitor*
	Waits for the signals of systemd; it does not poll. A unit that has failed or was stopped is restarted. After Retry_count restarts within Retry_interval, the group
	fails over. *systemctl restart* is not a failure, unless it takes longer than Start_timeout.

The message about a failure has the last three lines that the unit has logged. Every user of the nodes can read them in the status of the resource.

# PROPERTIES

*Start_timeout*, *Stop_timeout* (300), *Retry_count* (2), *Retry_interval* (370), *Failover_mode* (SOFT)
	See *r_properties*(5). The timeouts of the unit apply, too.

# FILES

/run/systemd/system/_UNIT_.d/zz-parhelion.conf
	Start writes this file. It sets Restart=no, because the cluster decides about restarts. At a shutdown it makes systemd wait until the cluster has
	stopped the unit. It is removed with the resource.

# EXAMPLES

```
clresourcetype register systemd:postgresql@15-main
clresource create -g db-rg -t systemd.postgresql@15-main db
```

# SEE ALSO

*clresourcetype*(1m), *OCF*(5), *SUNW.gds*(5)
