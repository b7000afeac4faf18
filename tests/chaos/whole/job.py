"""A job that is due each minute.  Its runs last 20 s, so faults interrupt some of them."""
import collections

NAME, RECORD = "minutely", "/shared/minutely"
AFTER_AN_INTERRUPTION = (NAME, "ONLINE", "DEGRADED")    # until the next run, so it is no defect
# A run is named by the minute at which it was due.  A late run may start in the minute of the next one.
PROGRAM = f"""#!/bin/sh
due=$(cluster job list --json | python3 -c 'import json, sys; print(json.load(sys.stdin)[0]["last"]["due"])')
test -z "$due" || echo "$due $(hostname)" >>{RECORD}
sleep 20
"""
COMMAND = f"touch {RECORD}; cluster job add {NAME} --schedule '* * * * *' --run /opt/minutely"


def repeated(lines: list[str]) -> list[str]:
    """The due times that have more than one line."""
    return [due for due, count in collections.Counter(line.split()[0] for line in lines).items() if count > 1]
