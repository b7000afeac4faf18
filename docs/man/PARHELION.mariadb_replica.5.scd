PARHELION.mariadb_replica(5)

# NAME

PARHELION.mariadb_replica - resource type: the instances of a replicated MariaDB

# DESCRIPTION

The resource is in a scalable group. On each node a keeper runs the server as a replica, until a resource of the type *PARHELION.primary*(5) promotes it.
Replication uses GTIDs and is semi-synchronous. The server reads nothing from /etc/mysql. Its output is in /var/cluster/logs/RESOURCE.log.

# PROPERTIES

*Role*, *Data_dir*, *First_node*, *Adopt*, *Max_reader_lag*, *Replica_timeout*, *Probe_timeout*, *Network*
	As in *PARHELION.postgresql_replica*(5).

*Bin_dir*
	Directory of mariadbd, mariadb, mariadb-backup, mbstream, mariadb-install-db and my_print_defaults. Default: those of Debian, RHEL or SUSE.

*User*
	The server runs as this user. The keeper gives the account USER@localhost all privileges, by unix_socket. Default: mysql.

*Port_list*
	One port; the server listens on all addresses, so each database of a node needs its own. Default: 3306/tcp. With another port, the socket is /run/mysqld/mysqld-PORT.sock. A new copy comes to this port of the replica, too.

*Durability*
	AUTO, the default: as ALWAYS with three or more nodes, else as WHILE_POSSIBLE.
	ALWAYS: each commit waits for a replica. WHILE_POSSIBLE: it waits while there is one. ASYNC is refused, and so is a change of *Max_loss*.

*Backup*
	Where the backups and the archived log go: a directory that all nodes share, or s3://BUCKET/PATH. Default: empty; there are none.

*Empty_unlogged*
	A planned move or restart of the primary may empty tables of the engine MEMORY. Default: FALSE.

*Open_accounts*
	The adoption may open accounts to the network that the old server kept from it. Default: FALSE.

*Backup_interval*, *Backup_keep*
	The time from one backup to the next, and how far back a restore can go: a number with s, h or d; the former also with m for minutes. Defaults: 1d and 14d.

*Backup_endpoint*, *Backup_region*, *Backup_key_file*, *Backup_ca_file*
	For S3: HOST[:PORT], which speaks HTTPS; the region, by default us-east-1; a file with the line KEY\_ID:SECRET, which *cluster database set --backup-key* gives to all nodes;
	the certificate of the authority, by default those of the system.

*Backup_passphrase_file*
	A file with the passphrase that encrypts the backups. *cluster database set --backup-passphrase* gives it to all nodes. Default: empty; no encryption.

*Wait_for*
	Which replica a commit waits for; MariaDB cannot wait for several. ONE_REPLICA, the default of the type: any one. ENOUGH_REPLICAS, which *cluster database
	create* sets: one in another site, while there is one. OWN_SITE: one in the site of the primary, while there is one.

*Replication_tls*
	OFF. OFFERED: the servers offer TLS. REQUIRED: replication uses only TLS; *cluster database create* and *encrypt-replication* set it.
	AUTO, the default of the type: each server offers TLS if it can, and the cluster sets REQUIRED when all of them do.

*Setting_files*
	Secret settings, each with the file of its value, as name=file;name=file. *cluster database set --secret-setting* edits them.

*Settings*
	Options of all servers, as name=value;name=value. A backslash protects the next character. *cluster database set* edits them. They count from the next start. The primary runs scheduled events, unless event_scheduler is OFF.

# EXAMPLES

```
cluster database create -t mariadb --address db-rw shop
```

# SEE ALSO

*PARHELION.primary*(5), *cluster*(1m)

Guarantees and examples: /usr/share/doc/parhelion/databases-mariadb.md
