"""The history checker of chaos-replicas finds what it is there for."""
import sys

import pytest
from conftest import SOURCE
from database_lab import Commit

sys.path.insert(0, str(SOURCE / "tests/chaos/databases"))
from history import violations  # noqa: E402

GOOD = [Commit(1, 2, 0.0, 0.1, 0), Commit(2, 2, 0.2, 0.9, 1), Commit(3, 3, 0.5, 0.6, 1)]


def test_a_late_answer_of_the_old_primary_is_no_violation():
    assert violations(GOOD, {1, 2, 3, 4}) == []


@pytest.mark.parametrize("more, rows, says", [
    ([], {1, 3}, "1 acknowledged commits are lost"),
    ([Commit(4, 2, 1.0, 1.1, 3)], {1, 2, 3, 4}, "1 commits were acknowledged by a replaced primary"),
    ([Commit(4, 3, 1.0, 1.1, 2)], {1, 2, 3, 4}, "1 commits have missed rows"),
])
def test_a_violation_is_found(more, rows, says):
    assert [text.startswith(says) for text in violations(GOOD + more, rows)] == [True]
