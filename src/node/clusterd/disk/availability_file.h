/* The record of availability on the disk of this node, and the time until which it is known to be right.  A
 * worker writes them; while the disk stalls or fails, the record in memory goes on. */
#pragma once
#include <uv.h>

#include "observe/availability/transitions.h"

struct availability_file;
/* Loads the record, which stays borrowed.  *ret_known_ms 0: that time is not stored. */
struct availability_file *availability_file_open(uv_loop_t *loop, struct transitions *record,
						 int64_t *ret_known_ms);
/* Takes record->added.  known_ms 0: the stored one stays. */
void availability_file_save(struct availability_file *file, int64_t known_ms);
