PARHELION.postgresql(5)

# NAME

PARHELION.postgresql - resource type: a PostgreSQL database on a shared disk

# DESCRIPTION

Runs postgres on the addresses and the port of the resource.

Several resources can share a node and a port. The first one that starts gets the usual Unix socket. A later one gets it in a subdirectory that is
named after Data_dir: *psql -h /run/postgresql/ha-pg* for /ha/pg. So if local scripts must always reach the same database, give each resource its own port or
unix_socket_directories.

Stop is a fast shutdown. When the database is shut down, archive_command gets 5 more seconds. Then it is ended, and the server archives the rest after its
next start. So the command must cope with a file that it has copied in part.

After the crash of a node, the database must recover on another one. So:

- Validate refuses a configuration that turns off fsync or full_page_writes.
- Validate and Start refuse a damaged pg_control, a standby, and a log or tablespace that this node does not have.
- Start removes the old postmaster.pid, unless a server on this node still uses the directory.
- Start waits for the end of the recovery. It fails only if the recovery reads and writes nothing for most of Start_timeout.
- When a running server recovers from the crash of a session, the fault monitor waits in the same way.

To restart the server, use *clresource disable* and *enable*. If you run pg_ctl restart instead, run *clresource unmonitor* before it. *clresource monitor* then takes
the new server over. A server that does not listen on the address of the resource is shut down and started again.

The probe begins a login as postgres. A request for a password or a refusal is a good answer. It runs no query.

# PROPERTIES

*Bin_dir*
	Directory of postgres, pg_ctl and pg_controldata. Required.

*Data_dir*
	Directory of the database. Required.

*Confdir_list*
	One directory, which has postgresql.conf. Default: Data_dir.

*User*
	The server runs as this user. Default: postgres.

*Port_list*
	One port. Default: 5432/tcp.

# EXAMPLES

```
clrt register PARHELION.postgresql
clrs create -g app-rg -t PARHELION.postgresql -p Resource_dependencies_offline_restart=disk -p Bin_dir=/usr/lib/postgresql/15/bin -p Data_dir=/ha/pg postgresql
```

# SEE ALSO

*data_services*(5), *clresource*(1m)

Examples: /usr/share/doc/parhelion/applications.md
