PARHELION.samba(5)

# NAME

PARHELION.samba - resource type: the file server of Samba

# DESCRIPTION

Runs smbd, but not nmbd or winbindd. Validate runs testparm, and requires "netbios name" and "private dir", because the accounts must move with the server.
The probe negotiates SMB 2. After a failover clients connect again; their open files and locks are lost.

Several servers can share a node if each has "bind interfaces only = yes" and its own address, with the prefix length, in "interfaces". All but the first
get their own directories for PID file, locks and caches; use *smbstatus -s /run/cluster/samba/*_RESOURCE_*/smb.conf* for them.

# PROPERTIES

*Confdir_list*
	One directory, which has smb.conf. Required.

*Bin_dir*
	Directory of smbd. Default: /usr/sbin.

*Port_list*
	Must agree with the configuration of the server. Default: 445/tcp.

# EXAMPLES

```
clrt register PARHELION.samba
clrs create -g app-rg -t PARHELION.samba -p Resource_dependencies_offline_restart=disk -p Confdir_list=/ha/samba samba
```

# SEE ALSO

*data_services*(5), *clresource*(1m)

Examples: /usr/share/doc/parhelion/applications.md
