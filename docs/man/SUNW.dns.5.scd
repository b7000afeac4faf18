SUNW.dns(5)

# NAME

SUNW.dns - resource type: the name server BIND

# DESCRIPTION

Runs named. Validate runs named-checkconf. The probe asks for version.bind, and accepts every answer except SERVFAIL. It does not check zones.
named writes its messages to the system log.

Several servers can share a node if each names only its own addresses, or none, in both listen-on and listen-on-v6. The default of both is any: two such
servers start without an error, and each answers a part of the queries for the other. For rndc, each also needs its own address or port in controls.

# PROPERTIES

*Confdir_list*
	One directory, which has named.conf. Required.

*DNS_mode*
	conf, the default. boot is refused, because BIND 9 cannot read named.boot.

*Bin_dir*
	Directory of named. Default: /usr/sbin.

*User*
	The server runs as this user. Default: bind, or named on a system without that user.

*Port_list*
	Must agree with the configuration of the server. Default: 53/udp.

# EXAMPLES

```
clrt register SUNW.dns
clrs create -g app-rg -t SUNW.dns -p Resource_dependencies_offline_restart=disk -p Confdir_list=/ha/dns -p Port_list=53/udp,53/tcp dns
```

# SEE ALSO

*data_services*(5), *clresource*(1m)

Examples: /usr/share/doc/parhelion/applications.md
