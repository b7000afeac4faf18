webd(1m)

# NAME

webd - the manager: web page, HTTP interface and metrics of a node

# SYNOPSIS

*/usr/cluster/lib/sc/webd* [*--certificate*]

# DESCRIPTION

webd serves the page of the cluster, a JSON interface below /api/v1/, and /metrics. It uses HTTPS on port 3000, and listens only on 127.0.0.1 until
*cluster manager --listen* says otherwise. The unit parhelion-webd starts it on each node. It works without quorum and without *clusterd*(1m). The
cluster does not depend on it, so you can restart it at any time. A restart logs all users out.

webd runs as root and keeps the sessions. Its child *webd-http* talks to the network as the user cluster-web. For each query, request or command webd starts
*webd-job*, which acts as the user who has logged in.

webd reads its files again after SIGHUP, when the nodes change, and once an hour. If they are wrong, it logs why and keeps the previous settings.

# OPTIONS

*--certificate*
	Write the certificates and the token for metrics if that is needed, and exit. *cluster create* runs this. The daemon does the same when it starts.

# USERS

Users log in with their password on the node; the PAM service is *parhelion*. Members of the group _cluster-read_ may look. Members of _cluster-operate_ may
also start, stop and move services. Members of _cluster-admin_ may also change the configuration. Other users and root cannot log in.

# FILES

_/etc/cluster/web/settings.json_
	Written by *cluster manager*. A JSON object with the texts *listen*, *certificate* and *key*, the number *port*, and *urls*, an object with a URL
	for each node. Each of them may be missing.

_/etc/cluster/web/authority.crt_
	The certificate that a browser or Prometheus has to trust. It is the same on all nodes.

_/etc/cluster/web/node.pem_
	Key and certificate of this node. webd renews them 30 days before they expire.

_/etc/cluster/web/metrics-token_
	The bearer token for /metrics. To revoke it, write another text of at least 16 characters into the file. *cluster rotate-key* replaces it, unless you have done that.

_/etc/pam.d/parhelion_
	The rules for logins. Without this file PAM uses those of the service *other*.

_/var/cluster/web/state.json_
	The last state that this node has seen as a member.

_/run/cluster/webd.sock_
	The socket for *cluster manager*.

Messages go to standard error and to syslog.

# EXAMPLES

Let anna use the page from another machine. On each node:

```
usermod -aG cluster-admin anna
cluster manager --listen all
```

# EXIT STATUS

0: *--certificate* has succeeded. 1: it has failed, or the daemon cannot start. 2: the command line is wrong.

# SEE ALSO

*cluster*(1m), *clusterd*(1m), *scdsbuilder*(1ha)
