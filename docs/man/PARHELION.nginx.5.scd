PARHELION.nginx(5)

# NAME

PARHELION.nginx - resource type: nginx, as a reverse proxy or web server

# DESCRIPTION

Runs nginx 1.19.5 or later. Validate runs nginx -t. The configuration must not have the directive daemon.

nginx -t listens on the configured ports for some milliseconds. While the resource is enabled, all its nodes run that test after a change of the cluster's
configuration. Another server that binds one of these ports at that moment fails, or tries again.

The probe is an HTTP request without a host name, which the server itself answers with the status 400. So it does not depend on
applications or back ends. Keep the file with the process id in /run, not on a shared disk.

Several resources can share a node if each listens only on its own address or port. For nginx -s and logrotate, each also needs its own pid file.

A listener with _http2_ counts as good when it greets. One with _proxy_protocol_ hangs up on the probe, which then asks again with the line PROXY UNKNOWN;
nginx logs a broken header each time. *Monitor_Uri_List* needs a listener for plain HTTP/1.

# PROPERTIES

*Bin_dir*
	Directory of nginx. Default: /usr/sbin.

*Confdir_list*
	One directory, which has nginx.conf. Required.

*Port_list*
	Must agree with the configuration of the server. Default: 80/tcp.

*Monitor_Uri_List*
	Pages that the fault monitor requests, too: http://HOST[:PORT]/PATH, with a host name of the resource. The status 500 is a failure.
	With 501 to 599 the resource is only degraded.

*Scalable*
	TRUE: the server runs on several nodes behind a shared address.

# EXAMPLES

```
clrt register PARHELION.nginx
clrs create -g proxy-rg -t PARHELION.nginx -p Scalable=true -p Resource_dependencies=app2 -p Confdir_list=/etc/proxy nginx
```

# SEE ALSO

*data_services*(5), *clresource*(1m)

Examples: /usr/share/doc/parhelion/applications.md
