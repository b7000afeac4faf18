/* Reads the output of Validate; types/README.md describes it.  Pure.  The caller frees each result. */
#pragma once

#define OUTPUT_SAME    "same: "	   /* begins a line that must be equal on all nodes */
#define OUTPUT_COMPARE "compare: " /* begins a line that only cluster_check compares */
#define OUTPUT_CAUTION "caution: " /* begins a line that the command shows as a warning */

/* The texts after this beginning, one a line; NULL: there are none. */
char *output_lines(const char *output, const char *beginning);
/* The first line in which the output_lines() of two nodes differ, as "on A ..., on B ..."; NULL: none. */
char *output_difference(const char *node_a, const char *a, const char *node_b, const char *b);
/* Without those lines, the prefixes of the system log, and a newline at the end. */
char *output_for_people(const char *output);
