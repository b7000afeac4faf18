"""tests/stories.txt and tests/parts.txt fit the tree."""
import re

import pytest

from harness import jobs, parts, stories
from harness.outcomes import Outcomes
from harness.places import SOURCE


def linked_pages(index):
    links = re.findall(r"\]\(([^)#]+\.md)", index.read_text())
    return {str((index.parent / link).resolve().relative_to(SOURCE)) for link in links}


def test_each_page_of_the_readme_and_the_index_has_a_row():
    pages = linked_pages(SOURCE / "README.md") | linked_pages(SOURCE / "docs/README.md")
    assert {story.page for story in stories.table()} == pages


def test_a_story_that_was_skipped_is_missing():
    first, *others = dict.fromkeys(story.test for story in stories.table() if story.test)
    assert stories.missing(Outcomes(passed=[first, *others])) == []
    assert first in stories.missing(Outcomes(passed=others, skipped=[first]))[0]


@pytest.fixture(scope="module")
def all_jobs():
    return [job for suite in jobs.SUITES for job in jobs.jobs_of(suite)]


def test_each_pattern_of_the_parts_finds_something(all_jobs):
    rows = parts.table()
    assert [place for places, _ in rows for place in places if not any(SOURCE.glob(place))] == []
    assert [name for _, names in rows for name in names
            if not any(parts.selects(name, job) for job in all_jobs)] == []


@pytest.mark.parametrize("file, chosen, left", [
    ("src/databases/shell/loop.c", "agents tests/cluster/test_replicas.py", "long tests/cluster/test_cfs.py"),
    ("src/core/cmm/timers.c", "sim-core", "deb"),
    ("tests/cluster/test_cfs.py", "long tests/cluster/test_cfs.py", "long tests/cluster/test_net.py"),
    ("tools/lab/peer_lab.py", "long tests/cluster/test_replicas_peer.py", "long tests/cluster/test_cfs.py"),
    ("tools/lab/cluster_lab.py", "long tests/cluster/test_projects.py", "deb"),
    ("src/cmd/cluster/scversions.c", "upgrade tests/upgrade/test_rolling.py", "deb"),
    ("tests/long_suites.py", "long tests/harness/test_long_suites.py", "deb"),
    ("README.md", "long tests/harness/test_manual_links.py", "deb"),
    ("src/new/unknown.c", "deb", None),
])
def test_a_change_chooses_its_jobs(all_jobs, file, chosen, left):
    names = [job.name for job in parts.touched(all_jobs, [file])]
    assert chosen in names and left not in names
