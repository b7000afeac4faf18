/* The state as text.  Few groups change between two states, so the texts of the others are used again. */
#pragma once
#include <jansson.h>

/* Gives what ju_dump() gives; caller frees.  *known: NULL at first; caller decrefs.  A group or an
 * explanation must not be changed once it was part of a state. */
char *state_text(const json_t *state, json_t **known);
