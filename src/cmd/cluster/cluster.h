/* The handlers of the subcommands of "cluster", which cluster.c lists. */
#pragma once
#include "cmd/common/view.h"

int cluster_create(const struct cmdline *line);
int cluster_corosync_conf(const struct cmdline *line);
int cluster_timeline(const struct cmdline *line);
int cluster_availability(const struct cmdline *line);
int cluster_watch(const struct cmdline *line);
int cluster_timers(const struct cmdline *line);
int cluster_list(const struct cmdline *line);
int cluster_list_cmds(const struct cmdline *line);
int cluster_show(const struct cmdline *line);
int cluster_set_netprops(const struct cmdline *line);
int cluster_restore_netprops(const struct cmdline *line);
int cluster_show_netprops(const struct cmdline *line);
int cluster_status(const struct cmdline *line);
int cluster_set(const struct cmdline *line);
int cluster_rename(const struct cmdline *line);
#define OPT_REBOOT '4'
#define OPT_STOP_BOUND '6'
int cluster_roll(const struct cmdline *line);
int cluster_simulate(const struct cmdline *line);
int cluster_shutdown(const struct cmdline *line);
bool cluster_ask_to_continue(void);     /* true: the user answers yes */
int cluster_report(const struct cmdline *line);
int cluster_check(const struct cmdline *line);
int cluster_list_checks(const struct cmdline *line);
int cluster_check_removal(const struct cmdline *line);
int cluster_remove_device(const struct cmdline *line);
int cluster_service_add(const struct cmdline *line);
int cluster_service_log(const struct cmdline *line);
int cluster_service_reload(const struct cmdline *line);
int cluster_service_remove(const struct cmdline *line);
int cluster_manager_show(const struct cmdline *line);
int cluster_manager_set(const struct cmdline *line);
int cluster_mount(const struct cmdline *line);
int cluster_umount(const struct cmdline *line);
/* filesystem_tables.c */
int cluster_mount_all(const struct cmdline *line);
/* filesystem_space.c */
int cluster_grow(const struct cmdline *line);
int cluster_trim(const struct cmdline *line);
