SUNW.apache(5)

# NAME

SUNW.apache - resource type: the Apache HTTP server

# DESCRIPTION

Runs Apache by its script apachectl. Validate runs apachectl -t.

The probe is an HTTP request without a host name, which the server itself answers with the status 400. So it does not depend on
applications or back ends.

Several resources can run on one node if each listens only on its own address or port. The process id is in /run/cluster/apache/RESOURCE.pid. The
PidFile of the configuration becomes a link to that file, unless it names another running Apache. So give each configuration its own PidFile if you
use apachectl or logrotate with it; on Debian that is APACHE_PID_FILE in envvars.

# PROPERTIES

*Bin_dir*
	Directory of apachectl. Default: /usr/sbin; there httpd takes its place on RHEL, and start_apache2 on SUSE.

*Confdir_list*
	One directory, which has httpd.conf or is a copy of Debian's /etc/apache2. Default: the configuration that apachectl uses.

*Port_list*
	Must agree with the configuration of the server. Default: 80/tcp.

*Monitor_Uri_List*
	Pages that the fault monitor requests, too: http://HOST[:PORT]/PATH, with a host name of the resource. The status 500 is a failure.
	With 501 to 599 the resource is only degraded.

*Scalable*
	TRUE: the server runs on several nodes behind a shared address.

# EXAMPLES

```
clrt register SUNW.apache
clrs create -g app-rg -t SUNW.apache -p Resource_dependencies_offline_restart=disk -p Confdir_list=/ha/apache -p Monitor_Uri_List=http://app1/index.html apache
```

# SEE ALSO

*data_services*(5), *clresource*(1m)

Examples: /usr/share/doc/parhelion/applications.md
