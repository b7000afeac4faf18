"""A node names the commit that it was built from."""
import os
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]


@pytest.mark.skipif(not (ROOT / ".git").exists(), reason="this tree is not a clone")
def test_a_clone_knows_its_commit():
    head = subprocess.check_output(["git", "-C", ROOT, "rev-parse", "--short", "HEAD"])
    env = {**os.environ, "PARHELION_COMMIT": ""}
    assert subprocess.check_output([ROOT / "src/node/clusterd/commit-id"], env=env) == head
