/* Disks and device groups as XML, for xml_export.c.  The results are exit codes. */
#pragma once
#include <libxml/tree.h>

#include "cmd/common/options.h"

int xml_export_devices(const struct cmdline *line, xmlNode *root);
int xml_export_device_groups(const struct cmdline *line, xmlNode *root);
