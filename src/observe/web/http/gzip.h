/* Compression of answers. */
#pragma once
#include "base/json.h"

char *gzip_whole(const char *text, size_t size, bool thorough, size_t *ret_size);

/* Pieces of a stream that never ends.  No piece refers to an earlier one, so all streams can share it.
 * These JSON strings hold bytes, not UTF-8. */
json_t *gzip_start(const json_t *text);
json_t *gzip_piece(const json_t *text);
