/* The part of the server that parses HTTP. */
#pragma once
#include "base/err.h"

/* Gives up all privileges, and answers checks until the channel to facts_serve() is closed. */
int http_serve(int listener, int channel, struct err *err);
