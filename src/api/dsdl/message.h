/* Messages of agents.  The debug level is for the whole process, because scds_syslog() has no handle argument. */
#pragma once
/* Sets the log tag to a static copy.  The log keeps only a pointer to the tag, and agents may log after scds_close(). */
void log_tag_keep(const char *tag);
/* Reads the debug level from the file of the resource type on this node. */
void debug_level_read(const char *rt);
int  debug_level(void);                 /* 0: off */
