/* Runs service_files (src/node/files) when this node must install a sync or share its files, and from time
 * to time to look for changed files. */
#pragma once

struct node;
struct files;

struct files *files_new(struct node *node);
/* Call it after each event. */
void files_follow(struct files *files);
/* True: the start of the group must wait, because its files are being installed. */
bool files_hold(const struct files *files, const char *group);
/* True: the stop of the group must wait, because its next node gets the files of this one. */
bool files_hold_stop(struct files *files, const char *group);
/* A service of the group has started or reloaded. */
void files_were_read(struct files *files, const char *group);
