"""The events of a month.  The mix is an assumption, and it is fixed: figures compare only with this list."""
from typing import NamedTuple

SERVER, OTHER, LAST = range(3)      # the node that serves at that moment; the other two, by name
KINDS = {"pause": "pauses", "blip": "network blips", "crash": "a crash", "kill": "a killed server",
         "hang": "a hung server", "break": "a broken node", "patch": "patch day"}
PROBE_INTERVAL_S = PROBE_TIMEOUT_S = 10.0
TAKEOVER_S = 0.22


class Event(NamedTuple):
    kind: str
    node: int = SERVER
    seconds: float = 0.0


MONTH = (
    Event("pause", SERVER, 0.3), Event("pause", OTHER, 0.1), Event("blip", LAST, 0.5),
    Event("pause", SERVER, 1.0), Event("pause", LAST, 0.3), Event("kill"),
    Event("blip", OTHER, 0.2), Event("pause", SERVER, 0.1), Event("pause", OTHER, 2.0),
    Event("blip", SERVER, 0.5), Event("pause", LAST, 0.2), Event("crash"),
    Event("pause", OTHER, 0.5), Event("blip", LAST, 3.0), Event("pause", SERVER, 0.5), Event("hang"),
    Event("blip", OTHER, 1.0), Event("pause", LAST, 0.1), Event("patch"),
    Event("blip", SERVER, 2.0), Event("pause", OTHER, 0.3), Event("pause", LAST, 1.0), Event("break"),
    Event("pause", SERVER, 5.0), Event("blip", OTHER, 0.3),
)


def least_seconds(event: Event, start_s: float, breaks_loudly: bool) -> float:
    """For a cluster that knows which silences will end, and whose own work takes no time.
    breaks_loudly: the server of a broken node dies, so no probe is needed."""
    takeover_s = TAKEOVER_S + start_s
    silence_s = min(event.seconds, takeover_s) if event.node == SERVER else 0.0
    return {"pause": silence_s, "blip": silence_s, "crash": takeover_s, "kill": start_s,
            "hang": PROBE_INTERVAL_S / 2 + PROBE_TIMEOUT_S + start_s,
            "break": start_s + (0 if breaks_loudly else PROBE_INTERVAL_S / 2),
            "patch": 2 * start_s}[event.kind]
