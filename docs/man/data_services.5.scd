data_services(5)

# NAME

data_services - what the resource types for databases, file servers, web servers and DNS have in common

# DESCRIPTION

The server runs under *pmfd*(1m). The init system must not start it. The resource needs an address: a logical host name in its group, a shared address,
or the address of an OCF agent; see *OCF*(5).

The server must listen on each address that the resource names in Resource_dependencies or Network_resources_used. If it names none, each port must be open
on at least one address of the group. Name the addresses if two servers of a group have the same port.

Servers of different groups with the same port can share a node only if each listens on its own addresses. If NFS, Samba, BIND, nginx, Apache or a replicated database
is in the way, the creation of a resource and *cluster check* warn of it. For the web servers they see only IPv4; for Apache only ports.conf and httpd.conf.

Validate checks programs, users and values on every node. The user of a server must have the same id on all nodes. If the resource depends on a
SUNW.HAStoragePlus resource of its group, files are checked only where that is online.

Start succeeds when the server answers the probe. It fails if another program has the port, if the server ends, or after
90 % of Start_timeout. *clresource status* then shows the reason. The output of the server is in /var/cluster/logs/DS/GROUP/RESOURCE/server_log.txt.
Each start begins a new file, and so does the fault monitor after 16 MB; one old file is kept.

Stop asks the server to end, and kills it before Stop_timeout is over. So Stop_timeout decides how long the restart of a hung server takes.

The fault monitor notices at once when the main process dies. It also probes the server every Thorough_probe_interval (60 seconds). It restarts the resource
after a death, a refused connection, a wrong answer, or two probes without an answer. After Retry_count (2) restarts in Retry_interval (1330 seconds)
the group fails over. A server that answers that it has too many connections gets the status Degraded, and is not restarted.

# PROPERTIES

*Port_list*
	The ports to probe. With tcp6 and udp6, the IPv6 addresses are probed, too.

*Probe_timeout*
	Seconds for one probe of all addresses and ports. Default: 30.

*Outage_limit*
	Seconds within which a server that does not answer leaves its node; see *SUNW.gds*(5).
	Default: 0, no limit. *cluster service add* sets 45.

*Local_files*
	Files and directories that the server may write, although they do not move. Other data on a disk of its node bind the group to that node.

*Monitor_retry_count*, *Monitor_retry_interval*
	A fault monitor that dies is restarted this often (4) in this many minutes (2).

# EXAMPLES

Restart a hung server sooner:

```
clrs set -p Thorough_probe_interval=10 -p Probe_timeout=10 -p Stop_timeout=30 apache
```

# SEE ALSO

*SUNW.apache*(5), *SUNW.dns*(5), *SUNW.nfs*(5), *PARHELION.mariadb*(5),
*PARHELION.nginx*(5), *PARHELION.postgresql*(5), *PARHELION.samba*(5), *r_properties*(5)

Examples: /usr/share/doc/parhelion/applications.md
