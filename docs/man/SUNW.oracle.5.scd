SUNW.oracle(5)

# NAME

SUNW.oracle, SUNW.oracle\_server, SUNW.oracle\_listener, SUNW.sybase, SUNW.informix - resource types for Oracle, Sybase ASE and Informix

# DESCRIPTION

These types have the property names of Sun Cluster, and run the OCF agents oracle, oralsnr, sybaseASE and ids of the package resource-agents.
Start, stop and probe work as in *OCF*(5). SUNW.oracle is another name for SUNW.oracle\_server.

*None of them was tried with the real server.* The tests have the real agents, and scripts in place of the vendors' programs.

Servers can share a node only if their names differ. So give each listener its own LISTENER\_NAME. No ORACLE\_SID may be the end of another one: when
the agent stops shop, it also kills workshop. The creation of a resource and *cluster check* warn of such names in different groups, except for the 2.x service.

# PROPERTIES

All types have *Probe_timeout*, *Validate_all* and *Debug_level*; above 1 the agent also writes its debug messages.

## SUNW.oracle_server

*ORACLE_SID*, *ORACLE_HOME*
	Required. The server runs as the owner of ORACLE\_HOME.

*Connect_string*, *Password_file*
	The user of the probe, and a file with its password that only root can read. Both are required. Every user can read the configuration, so
	USER/PASSWORD is refused. The agent creates the user if it is missing, and gives it the profile OCFMONPROFILE, so use one that serves no other purpose.

*Alert_log_file*
	After a failure, the status shows the number of the last error in this file. An alert alone causes no restart.

*Auto_End_Bkp*
	TRUE: Start ends a hot backup that was interrupted. Default: FALSE.

*Parameter_file*
	Start fails unless this is the file that Oracle finds in ORACLE\_HOME/dbs, for example by a link.

## SUNW.oracle_listener

*ORACLE_HOME*, *LISTENER_NAME*
	The first is required. The default of the second is LISTENER.

*ORACLE_SID*
	The name that the probe gives to tnsping. Default: LISTENER\_NAME, which must then be in tnsnames.ora.

*User_env*
	A file with the line TNS\_ADMIN=_directory_. Other variables are refused.

## SUNW.sybase

*Adaptive_Server_Name*, *Environment_File*
	Required. The file is SYBASE.sh of the installation; the server runs as its owner.

*Connect_string*, *Password_file*
	As for Oracle. This user also stops the server. The agent needs ksh, and puts the password on the command line of isql.

*Adaptive_Server_Log_File*
	Default: _name_.log beside the RUN file of the server.

## SUNW.informix

*INFORMIXDIR*, *INFORMIXSERVER*, *ONCONFIG*
	Required.

## Not built

These properties exist, and any value but the default is refused: Connect\_cycle (1), Wait\_for\_online (TRUE), Restart\_type (RESOURCE\_RESTART),
Custom\_action\_file, User\_env of the server, Stop\_File, Backup\_Server\_Name, Monitor\_Server\_Name and Text\_Server\_Name.

# THE 2.X SERVICE

*hareg -s -r oracle* registers Oracle as a service of the 2.x API, on which others can depend with *-d oracle*. A logical host has a database if its
administrative file system has the file oracle/oracle.conf, which belongs to root. Its lines _name_=_value_ set ORACLE\_SID, ORACLE\_HOME,
Connect\_string and Password\_file, and may set Alert\_log\_file. With LISTENER\_NAME, that listener runs, too.

The probe runs every 10 s. The fifth failure within an hour moves the logical host. The start method waits about 30 s for the database to open.
After that the recovery goes on, and the next service starts.

# EXAMPLES

```
clrt register SUNW.oracle_server SUNW.oracle_listener
clrs create -g db-rg -t SUNW.oracle_server -p ORACLE_SID=shop -p ORACLE_HOME=/opt/oracle \\
    -p Connect_string=probe -p Password_file=/etc/oracle.password -p Resource_dependencies_offline_restart=disk db
clrs create -g db-rg -t SUNW.oracle_listener -p ORACLE_SID=shop -p ORACLE_HOME=/opt/oracle listener
```

# SEE ALSO

*OCF*(5), *clresource*(1m), *hareg*(1m)
