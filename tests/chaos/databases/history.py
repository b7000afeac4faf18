"""The history checker: what the clients have seen must fit one database that loses nothing.

Each client numbers its rows upwards, and with each commit reads how many of the 100 numbers before it exist.
"""
import bisect

from database_lab import Commit

WINDOW = 100


def two_histories(commits: list[Commit]) -> list[Commit]:
    """Commits of a primary that began after a later primary had acknowledged one."""
    first: dict[int, float] = {}
    for commit in commits:
        first[commit.timeline] = min(commit.ended, first.get(commit.timeline, commit.ended))
    over = {t: min((at for later, at in first.items() if later > t), default=float("inf")) for t in first}
    return [commit for commit in commits if commit.began > over[commit.timeline]]


def in_window(numbers: list[int], number: int) -> slice:
    return slice(bisect.bisect_left(numbers, number - WINDOW), bisect.bisect_left(numbers, number))


def stale_reads(commits: list[Commit]) -> list[Commit]:
    """Commits that have not seen all rows that were acknowledged before they began."""
    ordered = sorted(commits)
    numbers = [commit.number for commit in ordered]
    return [commit for commit in ordered if commit.seen <
            sum(earlier.ended < commit.began for earlier in ordered[in_window(numbers, commit.number)])]


def violations(commits: list[Commit], rows: set[int]) -> list[str]:
    """rows: what the database has now."""
    found = {"acknowledged commits are lost": [c for c in commits if c.number not in rows],
             "commits were acknowledged by a replaced primary": two_histories(commits),
             "commits have missed rows that were acknowledged before": stale_reads(commits)}
    return [f"{len(cases)} {what}, such as {cases[0]}" for what, cases in found.items() if cases]
