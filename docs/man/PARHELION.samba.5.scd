PARHELION.samba(5)

# NAME

PARHELION.samba - resource type: the file server of Samba

# DESCRIPTION

Runs smbd, but not nmbd or winbindd. Validate runs testparm, and requires "netbios name" and "private dir", because the accounts must move with the server.
The probe negotiates SMB 2. After a failover clients connect again; their open files and locks are lost.

With its default settings, smbd runs once on a node. Keep several Samba groups apart with RG_affinities.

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
