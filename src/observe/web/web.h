/* Names and limits that the three programs of the manager share. */
#pragma once

#define WEB_DIR         "/etc/cluster/web"
#define WEB_SETTINGS    WEB_DIR "/settings.json"
#define WEB_AUTHORITY   WEB_DIR "/authority.crt"
#define WEB_NODE_PEM    WEB_DIR "/node.pem"
#define WEB_TOKEN       WEB_DIR "/metrics-token"
#define WEB_STATE_DIR   "/var/cluster/web"      /* the only directory that WEB_USER owns */
#define WEB_USER        "cluster-web"
#define WEB_LOG_TAG     "Cluster.Manager.webd"
#define WEB_API         "/api/v1/"

#define WEB_LISTEN_FD   3                       /* webd-http inherits the listening socket here */
#define WEB_BODY_MAX    (64u << 10)             /* bytes of a request; a larger one gets 413 */
#define WEB_INPUT_MAX   (16u << 20)             /* bytes of the standard input of a command, unpacked */
#define WEB_ANSWER_MAX  (32u << 20)             /* bytes of the answer of a job; a larger one gives 502 */
#define WEB_WAIT_S      300                     /* the longest wait for clusterd, as in the commands */
