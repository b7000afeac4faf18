/* The simulated world around the cores of the cluster file system.  See README.md. */
#pragma once
#include <stdio.h>

#include "storage/cfs/inflight.h"
#include "storage/cfs/server.h"
#include "storage/cfs/stream.h"

enum {
	NODES_MAX = 4, PROCESSES = 2,   /* per node */
	CELLS = 3,                      /* numbers in a file, 8 bytes each */
	NAMES = 3,                      /* in the directory */
	LOG_MAX = 64,                   /* numbers in the log file */
	FILES_MAX = 64,
};
/* Inode numbers */
enum { FILE_A = 1, FILE_B, FILE_LOG, DIRECTORY, FILE_FIRST_NEW };

/* ---- random numbers and failures (sim.c) ---- */

uint64_t sim_random(void);
static inline uint32_t below(uint32_t n) { return (uint32_t)(sim_random() % n); }
static inline bool chance(uint32_t percent) { return below(100) < percent; }
[[noreturn]] void sim_fail(const char *fmt, ...) _printf_(1, 2);
void sim_trace(const char *fmt, ...) _printf_(1, 2);
/* The time of an operation in the history: rises with each call. */
uint64_t sim_stamp(void);

/* ---- the model of a file system with a disk (disk.c) ---- */

enum change { CREATE, UNLINK, RENAME };
struct change_request { uint8_t change, name, to, file; };      /* file: the inode number for CREATE */

/* is_touched: the file was written after its attributes were set, and so has a new modification time. */
struct attributes { uint16_t mode; bool is_touched; };
/* `offset` of a CFS_LOOK */
enum { LOOK_AT_NAMES, LOOK_AT_ATTRIBUTES, LOOK_UP /* + the name */ };

void disk_new(void);
/* Carries out one item of the server. */
struct cfs_message disk_execute(uint32_t node, const struct cfs_message *request);
/* A power cut: what is not on the disk is lost, or a part of it. */
void disk_crash(void);
/* Mounts the file system: what the next server starts with. */
struct server *disk_mount(uint32_t epoch, nodeset members);
void disk_check_drained(void);
void disk_check_end(void);
/* The contents as programs see them. */
void disk_cells(uint64_t file, uint64_t ret_cells[CELLS]);
size_t disk_log(uint64_t ret_log[LOG_MAX]);
bool disk_exists(uint64_t file);
bool disk_is_orphan(uint64_t file);
struct attributes disk_attributes(uint64_t file);
void disk_names(uint64_t ret_names[NAMES]);

/* ---- what the programs have seen (history.c) ---- */

enum what { READ_CELL, WRITE_CELL, TRUNCATE_ALL, READ_LOG, APPEND_LOG, LOOK_NAMES, CHANGE_NAMES, SYNC_FILE, FLUSH_FILE, CHMOD_FILE,
	    STAT_FILE };
struct event {
	enum what what;
	uint32_t node, life;
	uint64_t file;
	uint64_t begin, end;            /* end 0: no answer */
	uint64_t cell, value;
	struct change_request change;
	int      error;
	uint64_t seen[LOG_MAX];
	size_t   n_seen;
	bool     is_touched;            /* STAT_FILE; the mode is `value` */
	bool     is_exact;              /* STAT_FILE of a new file: no server has died since its last write, so it must show that */
	bool     early;                 /* a write or chmod that its node has answered itself */
	bool     stored;                /* a write into a mapping */
	bool     dirty;                 /* that is not written back yet */
	uint64_t written;               /* when it was */
	bool     optional;              /* it may be lost */
	bool     ignored;
};
void history_new(void);
struct event *history_add(const struct event *event);
/* This life of a node has ended, and after that the server, too: its writes that nobody has synced may be lost. */
void history_crash(uint32_t node, uint32_t life);
/* This life of a node has ended: its early writes may be lost, unless another operation on the file has followed them. */
void history_node_died(uint32_t node, uint32_t life);
/* The stores of this node into a page, up to this moment, have reached the server; or they are lost. */
void history_written_back(uint32_t node, uint64_t file, uint64_t cell, uint64_t moment);
void history_lose_stores(uint32_t node, uint32_t life);
void history_check(void);

/* ---- nodes: programs, the caches of the kernel, the core (node.c) ---- */

/* What most operations are about. */
enum focus { FOCUS_NOTHING, FOCUS_CELL, FOCUS_LOG, FOCUS_NAMES, FOCUS_WRITER, FOCUS_MAPPING, FOCUS_NEW_FILES, FOCUS_COUNT };
void nodes_new(enum focus focus);
void node_boot(uint32_t node);
void node_crash(uint32_t node);
void node_unmount(uint32_t node);       /* umount -f: the programs of the node end, and new ones start */
bool node_is_up(uint32_t node);
uint32_t node_life(uint32_t node);      /* counts the starts */
struct inflight *node_inflight(uint32_t node);
void node_run(uint32_t node, uint32_t process);         /* the next step of a program */
void node_signal(uint32_t node, uint32_t process);      /* interrupts a program that waits for a lock */
void node_answer(uint32_t node, uint64_t tag, const struct cfs_message *answer);
bool node_is_reading(uint32_t node, const struct cfs_message *drop);
void node_drop(uint32_t node, const struct cfs_message *drop);          /* the kernel drops its copies */
bool node_writes_back(uint32_t node, const struct cfs_message *drop);  /* it has to do so first, and has begun if it can */
bool node_has_open(uint64_t file);
void node_check_end(uint32_t node);

/* ---- events, network, the server (sim.c) ---- */

void sim_run_later(uint32_t node, uint32_t process, uint32_t delay);
void sim_signal_later(uint32_t node, uint32_t process, uint32_t delay);
void sim_carry_out(uint32_t node, struct cfs_output *out);      /* of a node; empties it */
bool sim_keeps_names(uint32_t node);                            /* the kernel is in a drop that leaves it its names */
bool sim_is_calm(void);                                         /* programs come to an end */
