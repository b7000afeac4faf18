/* Messages: requests, their answers, and work on devices for them. */
#pragma once
#include "base/message.h"

enum ops_message_type { OPS_REQUEST, OPS_RESPONSE, OPS_PREPARE, OPS_PREPARED, OPS_NOTICE, OPS_WITHDRAW, OPS_MESSAGE_COUNT };
extern const struct message_kind ops_messages[OPS_MESSAGE_COUNT + 1];

/* A request of a client, for the president `to`.  Its arguments are in the same object (struct op_args). */
struct ops_request { const char *id, *op, *by; uint32_t to; };
struct ops_withdraw { const char *id; };        /* the client of this request has gone */
/* From the president: the result of a request, for the node `to`, which has sent the request.  code: scha_err_t. */
struct ops_response { const char *id, *op; uint32_t to; int64_t code; const char *text, *outcome; const json_t *tool_output, *results; };

/* From the president: `node` prepares a device for use, or removes all keys from it ("scrub"). */
struct ops_prepare { const char *id, *op, *name; uint32_t node; bool force; };          /* name: of the device */
struct ops_prepared { const char *id, *op, *name; uint32_t node; const char *error; };         /* error NULL: success */

struct ops_notice { const char *text, *by; };                   /* shown to all users who are logged in */
