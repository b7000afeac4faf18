PARHELION.postgresql_replica(5)

# NAME

PARHELION.postgresql_replica - resource type: the instances of a replicated PostgreSQL

# DESCRIPTION

The resource is in a scalable group. On each node a keeper runs the server as a replica, until a resource of the type *PARHELION.primary*(5) promotes it.
The keeper also restarts the server, and starts a probe that replaces a sick primary; so the type has no monitor methods. The output of the server is in /var/cluster/logs/RESOURCE.log.

# PROPERTIES

*Role*
	The resource of the type PARHELION.primary. Required.

*Data_dir*
	Directory of the database, on a disk of each node. It must not be a mount point. Required.

*Bin_dir*
	Directory of the programs. Default: that of Debian, PGDG, SUSE or RHEL for the version of the data, or for the newest version.

*User*
	The server runs as this user, who is also its superuser. Default: postgres.

*Port_list*
	One port; the server listens on all addresses, so each database of a node needs its own. Default: 5432/tcp.

*First_node*, *Adopt*
	Before the first election: the node that creates the database or, with Adopt, has it already.

*Upgrade*
	The state of a major upgrade. Only *cluster database upgrade* sets it.

*Empty_unlogged*, *Drop_slots*
	A planned move of the primary, a restart or an upgrade may empty unlogged tables, or leave behind replication slots and the positions of subscriptions. Default: FALSE.
	Empty_unlogged also lets an adoption empty them; the end of the adoption sets it back.

*Durability*
	AUTO, the default: as ALWAYS with three or more nodes, else as WHILE_POSSIBLE.
	ALWAYS: each commit waits for a replica. WHILE_POSSIBLE: it waits while there is one. ASYNC: it does not wait.

*Backup*
	Where the backups and the archived WAL go: a directory that all nodes share, or s3://BUCKET/PATH. Default: empty; there are none.

*Backup_interval*, *Backup_keep*
	The time from one backup to the next, and how far back a restore can go: a number with s, h or d; the former also with m for minutes. Defaults: 1d and 14d.

*Backup_endpoint*, *Backup_region*, *Backup_key_file*, *Backup_ca_file*
	For S3: HOST[:PORT], which speaks HTTPS; the region, by default us-east-1; a file with the line KEY\_ID:SECRET, which *cluster database set --backup-key* gives to all nodes;
	the certificate of the authority, by default those of the system.

*Backup_passphrase_file*
	A file with the passphrase that encrypts the backups. *cluster database set --backup-passphrase* gives it to all nodes. Default: empty; no encryption.

*Backup_max_backlog*
	MiB of WAL that may wait for a failing archive. Beyond that, or when the disk is almost full, this WAL is given up, and a full backup follows.
	Default: 0; it is never given up, and a full disk stops the database until the archive works again.

*Wait_for*
	Which replicas a commit waits for. ONE_REPLICA, the default of the type: any one. ENOUGH_REPLICAS, which *cluster database create* sets: so many that
	the loss of a site, or of a minority of the copies, needs no person. OWN_SITE: one in the site of the primary, while there is one.

*Max_loss*
	With ASYNC, a replica that lacks more MiB of WAL does not take over. Default: 16.

*Max_reader_lag*
	A replica that has more MiB of WAL to apply gets no new readers. Default: 16.

*Replica_timeout*
	Seconds that commits wait for a silent replica. Default: 2.

*Probe_timeout*
	Seconds after which a server that does not answer is killed, and after which a primary with a hung or full disk is replaced. Default: 30.
	With the default, 10 s are enough if the server does no work and answers no client, or if the disk gives errors.

*Network*
	INTERCONNECT, the default, or PUBLIC: the network of the replication. A change counts from the next connection.
	With TLS, INTERCONNECT includes its public link, while no private one works.

*Peer*
	Hosts outside the cluster, one of which is the primary to follow: HOST, HOST:PORT or [IPV6]:PORT. At most 16.
	If it is empty while another cluster follows, the primary sets it to the address of that one.

*Yield_to_peer*
	The primary stops writing when it sees that its peer was promoted. Default: TRUE.

*Peer_user*, *Peer_password_file*
	The login for the replication from the peer. With the default, parhelion_peer, the peer is another cluster, and this one admits it with the same password.

*Peer_ca_file*, *Peer_encryption*
	A file on each node with the authority of the peer's certificate; without it the login needs SCRAM with channel binding. FALSE allows a peer without TLS.

*Follows*, *Ticket*, *Handover*, *Promotion*
	Whether the database is a read-only copy of its peer, and the state of a handover. *cluster database follow*, *handover* and *promote* set them.

*Clients*
	Networks whose users may log in with a password, after the access rules: 10.0.0.0/8, samenet, all. Default: empty; a new pg_hba.conf then admits samenet.
	An upgrade of the cluster sets unedited, which means samenet while the rules for TCP are those of initdb.

*Pooler*
	The resource of the type *PARHELION.pooler*(5). The servers then admit the users that the access rules name, by password, also from the private addresses of the nodes.
	*cluster database set --pooler* and *--no-pooler* set it. Default: empty.

*Access_rules*
	The lines of pg_hba.conf for all servers, separated by ";". A backslash protects the next character. *cluster database set --access* _FILE_ fills it.
	Default: empty; then the pg_hba.conf in the data directory of each node counts.

*Replication_tls*
	OFF. OFFERED: the servers offer TLS. REQUIRED: replication uses only TLS; *cluster database create* and *encrypt-replication* set it.
	AUTO, the default of the type: each server offers TLS if it can, and the cluster sets REQUIRED when all of them do.

*Setting_files*
	Secret settings, each with the file of its value, as name=file;name=file. *cluster database set --secret-setting* edits them.

*Settings*
	Settings of all servers, as name=value;name=value. A backslash protects the next character. *cluster database set* edits them.

# EXAMPLES

```
cluster database create --address db-rw --readers db-ro -p Durability=ALWAYS shop
```

# SEE ALSO

*PARHELION.primary*(5), *cluster*(1m)

Examples: /usr/share/doc/parhelion/databases.md
