/* A SCSI-2 reservation can keep a booting node from reading the size of a disk.  Linux then records size 0,
 * and does not read the size again. */
#pragma once
#include "base/shapes/daemons.h"
#include "storage/devd/scan.h"

#define RESCAN_MS 2000U

/* Starts a thread that makes the kernel read size and partitions of each SCSI-2 disk of size 0.
 * False: no such disk exists. */
bool rescan_reserved(const struct named_disk_list *disks, const struct scan *scan);
