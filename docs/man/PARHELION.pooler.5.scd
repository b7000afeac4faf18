PARHELION.pooler(5)

# NAME

PARHELION.pooler - resource type: PgBouncer in front of a replicated PostgreSQL

# DESCRIPTION

The resource runs PgBouncer in transaction mode, on the addresses of its failover group. *cluster database create* and *cluster database set* make it with
*--pooler*. Each node needs the package pgbouncer.

It sends each transaction to the primary. Before a planned stop of the primary it pauses: open transactions end, and new ones wait. It resumes as soon as
there is a primary again. Its clients keep their connections, unless the pooler itself moves or restarts.

It resets the server connection after each transaction, so no session state reaches the next one. The prepared statements of drivers work from PgBouncer 1.22 on.
With an older one they fail; turn them off in the driver:

- psycopg 3: prepare\_threshold=None
- asyncpg: statement\_cache\_size=0
- JDBC: prepareThreshold=0
- PDO: PDO::PGSQL\_ATTR\_DISABLE\_PREPARES

It takes users, passwords and access rules from the primary, once a second. A client needs a password. A rule with another method, a client certificate, a
host name or a regular expression admits nobody through the pooler.

PgBouncer runs as the user of the database. If it ends or hangs, it is restarted; if it does not start, the group moves.
Every 10 s the role parhelion\_probe logs in through it, and the status reports failures.

# PROPERTIES

All but the first two take effect at once.

*Instances*
	The resource of the type *PARHELION.postgresql\_replica*(5). Its property Pooler must name this one. Required.

*Port_list*
	One TCP port, other than that of the servers. Default: 6432/tcp. To change it, disable the resource.

*Pause_timeout*
	Seconds that a planned stop of the primary or of the pooler waits for open transactions, at most 60. Then they are rolled back, and their clients are disconnected. Default: 3.

*Wait_timeout*
	Seconds that a client waits for the primary, or for a free server connection. Default: 120.

*Pool_size*
	Server connections for each pair of user and database. The pools shrink if together they would take more than four fifths of max\_connections. Default: 20.

*Max_clients*
	Client connections in all. Default: 1000.

*Tls_cert_file*, *Tls_key_file*
	Files on each node with the certificate and the key for clients. The pooler offers TLS if the servers do. It reloads them when they change. Default: a self-signed certificate.

# EXAMPLES

A pooler for a database that exists, with larger pools:

```
cluster database set --pooler db-pool shop
clresource set -p Pool_size=50 shop-pooler
```

# FILES

/var/cluster/logs/_RESOURCE_.log
	The log of PgBouncer.

/run/cluster/replicas/_RESOURCE_/console
	The directory of the socket of its console, for the user of the database: *psql -h* _DIRECTORY_ *-p 6432 -U pgbouncer*.

# SEE ALSO

*PARHELION.postgresql\_replica*(5), *cluster*(1m), *pgbouncer*(1)

Examples: /usr/share/doc/parhelion/databases-clients.md
