quorumd(1m)

# NAME

quorumd - accesses the quorum devices of a node

# SYNOPSIS

*/usr/cluster/lib/sc/quorumd*

# DESCRIPTION

quorumd writes the key of its node to quorum devices, reads the keys of other nodes, and removes the keys of nodes that the cluster has
lost. *clusterd*(1m) starts it with a socket as standard input, and sends it requests. Do not start it by hand. It exits
when the socket is closed.

Each device has its own thread, so a device that hangs does not block the others. An operation is never aborted halfway.

# DEVICE TYPES

*shared_disk*
	A block device or a regular file that all nodes can access. It needs only reads and writes, no reservations. The nodes agree
	by Disk Paxos. The device must support direct I/O. quorumd uses 528384 bytes, and does not change the rest.

	*path*
		The device.

	*offset*
		Start of the area in bytes, a multiple of 4096. Default: 0. The area must be free: a device with
		other data there is refused.

*scsi3*
	A disk of this machine that all nodes share and that supports SCSI-3 persistent reservations. It may be a dm-multipath device.

	*path*
		The device.

*iscsi*
	The same over iSCSI, without the initiator of the kernel. The initiator name of a node is iqn.2026-01.org.parhelion:
	followed by cluster id and node id.

	*portal*, *target*, *lun*
		Address and port of the target, name of the target, and logical unit number. Default lun: 0.

	*timeout*
		Seconds for one command. Default: 10.

	*chap_user*, *secret_file*
		For CHAP. The first line of the file is the secret; the file must belong to root and be readable by nobody else.

*quorum_server*
	A quorum server on another machine, *scqsd*(1m).

	*host*, *port*
		Address and port of the server. Default port: 9000.

	*timeout*
		Timeout in seconds for a connection attempt. Default: 10.

	*secret_file*
		A file with the secret that this cluster shares with the server, see *scqsd*(1m). Without it the connection is
		not encrypted or authenticated, and the server must run with *--plain*.

# FILES

Messages go to standard error and to syslog.

# EXAMPLES

Make a disk that both nodes can access a quorum device, and check whether it answers:

```
clquorum add -t shared_disk -p path=/dev/disk/by-id/wwn-0x5000c500a1b2c3d4 d1
clquorum status -v
```

# EXIT STATUS

0: the socket was closed. 1: a request was too long. 2: the command line is wrong.

# SEE ALSO

*clusterd*(1m), *scqsd*(1m)
