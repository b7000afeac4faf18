PARHELION.mariadb(5)

# NAME

PARHELION.mariadb - resource type: a MariaDB database on a shared disk

# DESCRIPTION

Runs mariadbd 10.11 or later on the addresses and the port of the resource. Start waits for the crash recovery. Set log-basename in my.cnf, so that the names of
files do not depend on the node.

Several resources can share a node and a port. The first one that starts gets the usual Unix socket, a later one /run/mysqld/mysqld.sock.RESOURCE. So if
local scripts must always reach the same database, set socket in each my.cnf. Beside a replicated MariaDB, a resource needs its own port and socket.

The probe tries to log in as cluster-probe, and expects a refusal. It needs no account and runs no query. The server logs each refusal, unless log_warnings is below 2.

# PROPERTIES

*Confdir_list*
	One directory, which has my.cnf. Required. No other configuration is read.

*Data_dir*
	Directory of the database. Required.

*Bin_dir*
	Directory of mariadbd. Default: /usr/sbin, or else /usr/libexec.

*User*
	The server runs as this user. Default: mysql.

*Port_list*
	One port. Default: 3306/tcp.

# EXAMPLES

```
clrt register PARHELION.mariadb
clrs create -g app-rg -t PARHELION.mariadb -p Resource_dependencies_offline_restart=disk -p Confdir_list=/ha/mariadb -p Data_dir=/ha/mariadb/data mariadb
```

# SEE ALSO

*data_services*(5), *clresource*(1m)

Examples: /usr/share/doc/parhelion/applications.md
