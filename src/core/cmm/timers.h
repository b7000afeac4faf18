/* Every timer of the cluster is derived from one number, takeover_time: the longest time from the death of a node until its
 * services may start elsewhere.  The table in timers.c has the derivation.  Timers that would let two nodes run one service are
 * refused. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

#define TAKEOVER_TIME_DEFAULT_MS 220u   /* default of up to five nodes without a quorum device */
#define TAKEOVER_TIME_WARY_MS    340u   /* default of more nodes; advised where nodes do not park */
#define TAKEOVER_TIME_PAIR_MS    800u   /* default of two nodes, which need a quorum device */
#define TAKEOVER_TIME_MIN_MS     220u
#define TAKEOVER_TIME_MAX_MS     60000u
/* The minimum with a quorum device, which has to be won before the lease ends.  A shorter takeover_time is raised to this value. */
#define TAKEOVER_TIME_DEVICE_MS  700u

/* The second deadline, heartbeat_timeout.  Nodes park only if it leaves them PARKING_MIN_MS after takeover_time. */
#define HEARTBEAT_TIMEOUT_DEFAULT_MS 10000u     /* of new clusters */
#define HEARTBEAT_TIMEOUT_MAX_MS     120000u
#define PARKING_MIN_MS               2000u

#define MAX_PATIENCE_DEFAULT_MS 3000u   /* of new clusters */
#define MAX_PATIENCE_MAX_MS     60000u

struct cmm_timers {
	uint32_t takeover_ms;   /* the setting, or TAKEOVER_TIME_DEVICE_MS */
	uint32_t token_ms;      /* corosync: silence of the ring until it is declared lost */
	uint32_t consensus_ms;  /* corosync: agreement on the new ring */
	uint32_t join_ms;       /* corosync: interval of join messages */
	uint32_t beat_ms;       /* interval of beats.  A beat says that its sender lives, and confirms beats of the receiver */
	uint32_t head_ms;       /* head start in a race for a quorum device: the side that is not favoured waits this long */
	uint32_t device_ms;     /* for one operation on a quorum device */
	uint32_t lease_ms;      /* a member parks or panics when no majority has confirmed it for this time */
	uint32_t margin_ms;     /* for clock drift and for the time that a panic takes */
	uint32_t slack_ms;      /* rest of the lease after all delays that it must survive; must be positive */
	uint32_t formation_ms;  /* a new cluster waits this long for absent nodes; a view waits takeover_ms longer for members that still beat */
	uint32_t check_ms;      /* interval of checks of the quorum devices */
};

#define LEASE_ROUND_TRIP_MS 10u         /* of a beat and its confirmation, on a busy machine */
#define DETECTION_EXTRA_MS  60u         /* corosync needs this time in addition to token + consensus; measured */
#define BEATS_LOST_MIN      3u          /* this many beats in a row may be lost */

/* with_device: there is a quorum device, which may have to be won before the lease ends.
 * -ERANGE, with the numbers in the text, when takeover_ms is outside its bounds or breaks one of
 *   (2 + 3) x beat + round trip < lease                                          always
 *   3 x beat + token + consensus + 60 ms + head start + device < lease          with a device
 *   lease + margin <= takeover,  token + consensus + 60 ms <= takeover. */
int cmm_timers_derive(uint32_t takeover_ms, bool with_device, struct cmm_timers *ret, struct err *err);
/* The token of a calm ring (hint.h).  token_ms is then the silence of the beats after which corosync gets a hint. */
uint32_t cmm_calm_token_ms(const struct cmm_timers *timers);
/* The default takeover_time of a cluster that parks and has no quorum device. */
uint32_t cmm_default_takeover_ms(size_t nodes);
uint32_t cmm_default_heartbeat_ms(uint32_t takeover_ms);
/* The time from the end of the lease to the second deadline; 0: nodes do not park. */
uint32_t cmm_grace_ms(uint32_t takeover_ms, uint32_t heartbeat_ms);
/* Lease + margin of the longest lease that a node of this cluster may have had, by the current and the longest takeover_time ever. */
uint32_t cmm_longest_promise_ms(uint32_t takeover_ms, uint32_t highest_ms);

/* In a race for a quorum device: when a side without a public network begins, after its last confirmed beat. */
uint32_t cmm_last_turn_ms(const struct cmm_timers *timers, bool parks);
