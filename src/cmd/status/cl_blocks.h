/* Blocks of the cl* listings, shared by "clnode status", "clquorum show", "cluster status" and others.  Titles, labels and columns are documented and
 * read by scripts. */
#pragma once
#include "cmd/common/view.h"

/* status */
void block_node_status(const struct node_status_list *nodes, bool verbose);
void block_ipmp_status(const struct view *view, const struct node_status_list *nodes);
/* nodes: only their paths and cables; empty: all. */
void block_path_status(const struct view *view, const struct strlist *nodes);
void block_cables(const struct view *view, const struct strlist *nodes);        /* needs the table */
/* nodes, devices: NULL leaves the table out. */
void block_quorum_status(const struct view *view, const struct node_status_list *nodes, const struct device_status_list *devices, bool verbose);
void block_devicegroup_status(const struct view *view, const struct group_status_list *groups, bool verbose);
void block_devicegroups(const struct group_status_list *groups, bool verbose);
void block_group_status(const struct group_status_list *groups);
void block_resource_status(const struct resource_status_list *resources);
/* The rows whose path has one of these states (empty: all). */
void block_disk_status(const struct disk_status_list *disks, const struct strlist *states, bool verbose);
/* show */
void block_cluster(const struct view *view);
void block_netprops(const struct view *view);
void block_nodes(const struct view *view, const struct node_status_list *nodes, bool verbose);
void block_quorum_nodes(const struct view *view, const struct node_status_list *nodes);
void block_quorum_devices(const struct device_status_list *devices, bool verbose);
void block_disks(const struct disk_status_list *disks, bool verbose);
