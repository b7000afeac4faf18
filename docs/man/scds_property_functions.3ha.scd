scds_property_functions(3ha)

# NAME

scds_property_functions - read the properties of a resource, its group and its type

# SYNOPSIS

cc -I /usr/cluster/include ... -L /usr/cluster/lib -ldsdev

\#include \<rgm/libdsdev.h\>

# DESCRIPTION

Each function takes the handle of *scds_initialize*(), and returns the value that a property had at that call. In the method _Validate_ that is the new
value, which it must check. Strings and arrays belong to the handle until *scds_close*().

If the handle is invalid, or the type does not declare the property, the result is NULL, -1, B_FALSE, or the first value of the enum.

The lists show the type of the result after each function.

## Of the resource

*scds_get_rs_cheap_probe_interval*(handle): int; seconds++
*scds_get_rs_failover_mode*(handle): scha\_failover\_mode\_t++
*scds_get_rs_global_zone_override*(handle): boolean\_t++
*scds_get_rs_monitor_stop_timeout*(handle): int; seconds++
*scds_get_rs_monitored_switch*(handle): scha\_switch\_t++
*scds_get_rs_network_resources_used*(handle): scha\_str\_array\_t \*++
*scds_get_rs_on_off_switch*(handle): scha\_switch\_t++
*scds_get_rs_resource_dependencies*(handle): scha\_str\_array\_t \*++
*scds_get_rs_resource_dependencies_weak*(handle): scha\_str\_array\_t \*++
*scds_get_rs_resource_dependencies_restart*(handle): scha\_str\_array\_t \*++
*scds_get_rs_resource_dependencies_offline_restart*(handle): scha\_str\_array\_t \*++
*scds_get_rs_resource_dependencies_Q*(handle): scha\_str\_array\_t \*; the same with {qualifiers}++
*scds_get_rs_resource_dependencies_Q_weak*(handle): scha\_str\_array\_t \*++
*scds_get_rs_resource_dependencies_Q_restart*(handle): scha\_str\_array\_t \*++
*scds_get_rs_resource_dependencies_Q_offline_restart*(handle): scha\_str\_array\_t \*++
*scds_get_rs_resource_project_name*(handle): const char \*++
*scds_get_rs_retry_count*(handle): int; -1: no limit++
*scds_get_rs_retry_interval*(handle): int; seconds++
*scds_get_rs_scalable*(handle): boolean\_t++
*scds_get_rs_start_timeout*(handle): int; seconds++
*scds_get_rs_stop_timeout*(handle): int; seconds++
*scds_get_rs_thorough_probe_interval*(handle): int; seconds

## Of its group

*scds_get_rg_desired_primaries*(handle): int++
*scds_get_rg_global_resources_used*(handle): scha\_str\_array\_t \*++
*scds_get_rg_implicit_network_dependencies*(handle): boolean\_t++
*scds_get_rg_maximum_primaries*(handle): int++
*scds_get_rg_nodelist*(handle): scha\_str\_array\_t \*++
*scds_get_rg_pathprefix*(handle): const char \*++
*scds_get_rg_pingpong_interval*(handle): int; seconds++
*scds_get_rg_resource_list*(handle): scha\_str\_array\_t \*++
*scds_get_rg_rg_affinities*(handle): scha\_str\_array\_t \*++
*scds_get_rg_rg_mode*(handle): scha\_rgmode\_t++
*scds_get_rg_rg_project_name*(handle): const char \*++
*scds_get_rg_rg_slm_cpu_shares*(handle): int++
*scds_get_rg_rg_slm_pset_min*(handle): int++
*scds_get_rg_rg_slm_pset_type*(handle): const char \*++
*scds_get_rg_rg_slm_type*(handle): const char \*

## Of its type

*scds_get_rt_api_version*(handle): int++
*scds_get_rt_failover*(handle): boolean\_t++
*scds_get_rt_init_nodes*(handle): scha\_initnodes\_flag\_t++
*scds_get_rt_installed_nodes*(handle): scha\_str\_array\_t \*++
*scds_get_rt_rt_basedir*(handle): const char \*++
*scds_get_rt_rt_version*(handle): const char \*++
*scds_get_rt_single_instance*(handle): boolean\_t++
*scds_get_rt_start_method*(handle): const char \*++
*scds_get_rt_stop_method*(handle): const char \*

## Common extension properties

*scds_get_ext_confdir_list*(handle): scha\_str\_array\_t \*++
*scds_get_ext_monitor_retry_count*(handle): int++
*scds_get_ext_monitor_retry_interval*(handle): int; minutes++
*scds_get_ext_probe_timeout*(handle): int; seconds

If the type does not declare these four, they return NULL, 4, 2 and 30. *scds_get_ext_property*(3ha) reads any extension property.

# EXAMPLES

```
#include <rgm/libdsdev.h>

int probes_in_retry_interval(scds_handle_t handle)
{
	int interval = scds_get_rs_thorough_probe_interval(handle);

	return interval > 0 ? scds_get_rs_retry_interval(handle) / interval : 0;
}
```

# SEE ALSO

*scds_calls*(3ha), *r_properties*(5), *rg_properties*(5), *rt_properties*(5)
