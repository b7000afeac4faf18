/* The OpenAPI 3.0 description, made from the table of routes and the table of requests.  Pure. */
#pragma once
#include "base/json.h"

/* cookie: the name of the session cookie.  Caller decrefs. */
json_t *openapi_describe(const char *cookie);
