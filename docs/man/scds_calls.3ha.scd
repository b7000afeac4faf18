scds_calls(3ha)

# NAME

scds_calls - data service development library

# SYNOPSIS

cc -I /usr/cluster/include ... -L /usr/cluster/lib -ldsdev [-lscha]

\#include \<rgm/libdsdev.h\>

# DESCRIPTION

This library has functions for the methods and fault monitors of resource types. The header explains each function: units, ownership of memory, errors. A
program first calls *scds_initialize*() with the arguments of *main*(), then any function below, and last *scds_close*().

_/usr/cluster/lib/pkgconfig_ has the files of *pkg-config*(1) for libdsdev and libscha. Makefiles may link with *-lsocket -lnsl*; these libraries
are empty. A program needs no run path, because _/usr/lib_ has links to the libraries. gcc ignores *-R /usr/cluster/lib*; with clang, leave it out.

*Begin, end, errors*
	*scds_initialize*, *scds_close*, *scds_error_string*, *scds_error_string_i18n*

*Names*
	*scds_get_resource_name*, *scds_get_resource_group_name*, *scds_get_resource_type_name*, *scds_get_current_method_name*,
	*scds_get_zone_name*, *scds_is_zone_cluster*, *scds_get_fullname*, *scds_get_fullname_nodeid*

*Properties*
	*scds_get_rs\_*PROPERTY, *scds_get_rg\_*PROPERTY, *scds_get_rt\_*PROPERTY, *scds_get_ext\_*PROPERTY, *scds_get_ext_property*,
	*scds_free_ext_property*. In the method _Validate_ they return the new values that it must check.

*Addresses and ports*
	*scds_get_rs_hostnames*, *scds_get_rg_hostnames*, *scds_get_rg_hostnames_zone*, *scds_get_port_list*, *scds_get_netaddr_list*; to
	free: *scds_free_net_list*, *scds_free_port_list*, *scds_free_netaddr_list*; to log: *scds_print_net_list*,
	*scds_print_port_list*, *scds_print_netaddr_list*

*Probing*
	*scds_fm_tcp_connect*, *scds_fm_tcp_read*, *scds_fm_tcp_write*, *scds_fm_tcp_disconnect*, *scds_simple_probe*; for IPv4 and IPv6
	in parallel *scds_fm_net_connect*, *scds_fm_net_disconnect*, *scds_simple_net_probe*

*Processes*
	*scds_pmf_start*, *scds_pmf_start_env*, *scds_pmf_stop*, *scds_pmf_stop_monitoring*, *scds_pmf_signal*, *scds_pmf_get_status*,
	*scds_pmf_restart_fm*, *scds_timerun*, *scds_timerun_delay*, *scds_timerun_threshold*,
	*scds_timerun_delay_threshold*. The tags are GROUP,RESOURCE,INSTANCE.EXT, where EXT is svc for
	the application, mon for its monitor, oth for other processes.

*Fault monitor*
	*scds_fm_sleep*, *scds_fm_action*, *scds_fm_print_probes*, *scds_svc_wait*, *scds_restart_resource*, *scds_restart_rg*,
	*scds_failover_rg*, *scds_hasp_check*. Only Parhelion has the following functions: Start calls *scds_svc_check_ports* and *scds_svc_check_trees* to
	check that the answer comes from the application. Validate calls *scds_check_command* to check that the program exists.

*Replicated services*
	Only in Parhelion: *scds_get_election*, *scds_free_election*, *scds_set_record*, *scds_print_position*. See *scha_election_get*(3ha).

*Log*
	*scds_syslog*, *scds_syslog_debug*

# WHEN A PROBE FAILS

A probe result is a number from 0 (good) to 100 (dead). The results add up over _Retry_interval_; a good result does not reduce the sum. At 100 the resource is
restarted. If there were _Retry_count_ restarts within that time, its group moves to another node instead. A result of 201 moves the group
at once. With _Failover_mode_ RESTART_ONLY the group does not move. With LOG_ONLY the resource is not restarted either. If no other node can take the group,
the history is cleared, so that the next failure restarts the resource on this node. The death of the application counts as 100.
If it keeps dying and no other node can take the group, the monitor waits before each restart: 1, 2, 4 ... 60 seconds.

If Start fails in such a restart and another node can take the group, it moves, even with _Failover_mode_ NONE. The types that Parhelion ships need SOFT or HARD for that.

# EXAMPLES

A Start method that starts a server under the process monitor, and waits until it answers:

```
#include <rgm/libdsdev.h>

int main(int argc, char *argv[])
{
	scds_handle_t handle;
	scha_err_t e;

	if (scds_initialize(&handle, argc, argv) != SCHA_ERR_NOERR)
		return 1;
	e = scds_pmf_start(handle, SCDS_PMF_TYPE_SVC, 0, "/opt/db/bin/server --port 5432", -1);
	if (e == SCHA_ERR_NOERR)
		e = scds_svc_wait(handle, 10);
	scds_close(&handle);
	return e != SCHA_ERR_NOERR;
}
```

# FILES

_/var/cluster/rgm/rt/TYPE/loglevel_
	A number from 1 to 9: the highest level of messages that *scds_syslog_debug*() writes on this node. TYPE is the name of the type without its version.

# SEE ALSO

*scds_property_functions*(3ha), *scds_get_ext_property*(3ha), *scha_calls*(3ha), *pmfadm*(1m), *scds_syslog*(1ha), *SUNW.gds*(5)
