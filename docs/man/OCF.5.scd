OCF(5)

# NAME

OCF - resource types that are made from OCF agents

# DESCRIPTION

*clresourcetype register ocf:*_PROVIDER_*:*_AGENT_ reads the metadata of /usr/lib/ocf/resource.d/_PROVIDER_/_AGENT_ on this node, and registers
the type *OCF.*_PROVIDER_*.*_AGENT_. The agent must be installed on each node of the group. The type works in failover groups and in scalable groups.

*Validate*, *Monitor_check*
	Run the action validate-all, if Validate_all is TRUE. Its verdict does not count on a node where a resource is offline that this one depends on,
	because that resource may have the files.

*Start*
	Runs monitor as a probe. A running service is taken over, and a failed one is stopped first. Then runs start, and monitor until that succeeds.

*Stop*
	Runs stop, then ends the processes that are left from start: by SIGTERM, and 5 seconds later by SIGKILL. If stop has failed, or has used 75 % of
	Stop_timeout, they are killed at once, and stop runs again.

*Fault monitor*
	Runs monitor at intervals, and at once when a daemon that start has left ends.

# EXIT CODES OF MONITOR

*0*, *8*
	The status is Online.

*190*, *191*
	The status is Degraded. Nothing is restarted.

*2* to *6*
	The service cannot work on this node. The group fails over at once.

*1*, *7*, other codes, a timeout
	The resource is restarted. After Retry_count restarts within Retry_interval, the group fails over.

If no other node can take the group, the resource is restarted on this one.

Messages contain the text after "ocf-exit-reason:", or else the last error message of the agent.

In a promotable clone the code must fit the role: 8 or 191 for the promoted instance, and 0 or 190 for the others. The code of the other role is a failure, and so is 9.
An instance that is promoted, or says so, is demoted before it is stopped.

# PROPERTIES

Each parameter is an extension property of the same name. You can change it while the resource is disabled. It is an integer, a boolean or an enumeration if the metadata
says so and has a default of that type; otherwise it is a string.

The agent does not get an optional parameter that you have not set, because agents compute their defaults themselves. If you set a parameter to its default
value, the cluster adds its name to the list *Pass_defaults*, and the agent gets it. To undo that, remove the name. In a file for *cluster apply*, write the list
yourself.

A name that is taken or not valid gets the prefix ocf\_: type is *ocf_type*, and stop_timeout is *ocf_stop_timeout*.

The name of a secret gets the suffix \_file: password is *password_file*. The value is the full path of a file that only root can read, on each node. The agent
gets its first line. A secret is a parameter whose name ends with password, passwd, passphrase, \_pass, \_secret, token, apikey, api_key, access_key, secret_key or erlang_cookie.

You can change these properties at any time:

*Start_timeout*, *Stop_timeout*, *Thorough_probe_interval*, *Probe_timeout*
	In seconds. The defaults are the timeouts of start and stop, and the interval and timeout of monitor, in the metadata.

*Outage_limit* (0)
	As for *SUNW.gds*(5), but not for a promotable clone. With 0, one failed monitor is a failure. After a failure, stop gets a fifteenth of the limit before the processes are killed.

*Check_level* (0)
	The depth of monitor, OCF_CHECK_LEVEL.

*Validate_all* (TRUE)
	If FALSE, Validate only checks that the agent and the files with secrets exist. FALSE is the default for agents without validate-all, and for
	nginx and rsyncd, which refuse their own defaults.

*Retry_count* (2), *Retry_interval* (370 or more), *Failover_mode* (SOFT)
	See *r_properties*(5).

# ADDRESSES

A resource of IPaddr, IPaddr2 or IPv6addr is the address of a resource that depends on it, for the types of *data_services*(5), SUNW.gds and other agents on the DSDL.
If that resource also has a logical host name, in its group or among its dependencies, name the address in Network_resources_used, too.

The address of an IPaddr2 falls silent with the lease of its node, so its group does not wait for heartbeat_timeout. That does not hold in a scalable group, or
with network_namespace, lvs_support or lvs_ipv6_addrlabel.

# ENVIRONMENT

The agent gets OCF_ROOT, OCF_RA_VERSION_MAJOR, OCF_RA_VERSION_MINOR, OCF_RESOURCE_INSTANCE, OCF_RESOURCE_PROVIDER, OCF_RESOURCE_TYPE,
OCF_EXIT_REASON_PREFIX, and its parameters.

With the prefix OCF_RESKEY_CRM_meta\_ it gets name, timeout, interval, on_node and globally_unique. In a scalable group it also gets clone (the node id minus 1),
clone_max, clone_node_max and notify.

The agent of a promotable clone also gets promotable, promoted_max, promoted_node_max, master_max, master_node_max, and for the probes of the fault monitor role. It gets
OCF_RESKEY_crm_feature_set, and HA_SBIN_DIR and PATH lead to the tools below.

With Clone_notify, the actions start, stop, promote, demote and notify get notify_LIST_uname and notify_LIST_resource for the lists start, stop, promote,
demote, active, promoted, unpromoted, master and slave; and notify_inactive_resource, notify_all_uname and notify_available_uname. The lists show the state before the
action. The action notify also gets notify_type and notify_operation.

# PROMOTABLE CLONES

The type of an agent that has the action promote has further properties. If a registered type lacks them, register it again.

*Promoted_by*
	The name of a resource of the type *OCF.promoted*. It makes this resource a promotable clone. The group must be scalable, with at most 32 instances.

*Promoted_probe_interval*
	Takes the place of Thorough_probe_interval for the promoted instance.

*Clone_notify* (TRUE), *Clone_notify_timeout*
	If the agent has the action notify: it runs on each running instance before and after each start, stop, promotion and demotion. The method that acts waits
	for that, for a third of its remaining time at most. A notification that fails is only logged.

*clresourcetype register ocf:promoted* registers the type of the role. Its resource names the clone in Resource_dependencies_offline_restart. It is in a failover group
with the affinity ++ to the group of the clone. The timeouts of its methods are 300 seconds.

*Position*
	Answers the election with the promotion score. An instance that does not run, has failed, or has no score or a negative one cannot win. If no instance has seen
	a promoted one since its start, the method first waits until all instances have started.

*Start*
	Runs promote. If that fails, the instance is demoted, and the group fails over.

*Stop*
	Runs demote. If that fails, or has used 60 % of the time, the instance is stopped instead, and its fault monitor starts it again.

The fault monitor of the clone watches both roles. When the promoted instance fails, it restarts the group of the role, which is a new election, and then the instance.
If the Failover_mode of the clone is RESTART_ONLY or LOG_ONLY, the role does not move.

# TOOLS OF PACEMAKER

Only the agent of a promotable clone finds these stand-ins, and they know only its clone. They have the long forms of their options, too. Any other option gives
the exit code 64, and an attribute that is not set gives 105. The code 64 is also the only answer of crm\_resource, crm\_failcount, crm\_standby, crm\_ticket, crmadmin and stonith\_admin.

Most agents discard these errors. So after a refused call the instance is Degraded until its next start, and its status names the tool and the reason.

*crm_attribute* -n _NAME_ | -p [_INSTANCE_] [-G [-d _DEFAULT_] | -v _VALUE_ | -D] [-N _NODE_] [-l reboot|forever] [-t status|nodes|crm_config] [-s _SET_] [-q | -Q]
	With -p it is about the promotion score. The set is a part of the name.

*crm_master*
	The same as *crm_attribute -p*.

*attrd_updater* -n _NAME_ [-Q [-A] | -U _VALUE_ | -v _VALUE_ | -D] [-N _NODE_] [-p]
	For transient attributes, all of which are private.

*crm_node* -n | -i | -l | -p
	The name or the id of this node; all nodes; the members.

*crm_mon* [-1] --output-as=xml | --as-xml
	The nodes, and the role of each instance.

*cibadmin* -Q
	Only the nodes.

*pacemakerd* --version
	2.1.5, the version whose tools these imitate.

The score and other transient attributes (-l reboot) end with their instance, and only its node can change them. A node has at most 6, besides the score.
A clone has at most 4 lasting ones, deleted ones included. They are in /var/cluster/ocf until the resource is deleted or unmanaged. Name and value together may have
about 240 bytes. Every user can read attributes, so a value that contains a secret parameter is refused.

# LIMITS

The actions reload, migrate_to and migrate_from are never run. Agents that need the tools of Pacemaker work only as promotable clones, and only with the tools above.

A node where the resource is offline is probed only when it joins, and by *cluster check*. At a join it stops an active or failed resource, unless that is disabled or
its group is suspended. The check reports a resource that is active beside its owner. Groups that are scalable or have one node are not probed. Make sure that the system does not start the service at boot.

The type keeps the parameters that the agent had at the registration. To use new ones, delete its resources, unregister it, and register it again.

# EXAMPLES

```
clresourcetype register ocf:heartbeat:nginx
clresource create -g web-rg -t OCF.heartbeat.nginx -p configfile=/etc/nginx/nginx.conf www
```

# SEE ALSO

*clresourcetype*(1m), *agentcheck*(1ha), *systemd_types*(5), *SUNW.gds*(5)
