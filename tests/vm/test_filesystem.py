"""The cluster file system with the FUSE of Debian's kernel: no cache of a node hides the change of another one."""

import pytest

# stat comes first and alone, because reading a file or a directory could refresh the cache.
LOOK = "stat -c '%n %a %s %h' a b c 2>/dev/null || :; echo *; cat a b c 2>/dev/null || :"
# change, what LOOK shows after it
STEPS = [
    ("echo one >a", "a 644 4 1\na\none\n"),
    ("chmod 600 a", "a 600 4 1\na\none\n"),
    ("echo two >>a", "a 600 8 1\na\none\ntwo\n"),
    ("mv a b", "b 600 8 1\nb\none\ntwo\n"),
    ("echo new >c; mv c b", "b 644 4 1\nb\nnew\n"),
    ("ln b c", "b 644 4 2\nc 644 4 2\nb c\nnew\nnew\n"),
    ("rm b", "c 644 4 1\nc\nnew\n"),
]


@pytest.mark.parametrize("number", [0, 1])
@pytest.mark.parametrize("fixture, point", [("global_fs", "/global/x"), ("global_btrfs", "/global/b")])
def test_changes_are_seen_at_once(cluster, request, fixture, point, number):
    request.getfixturevalue(fixture)
    writer, reader = cluster.nodes[number], cluster.nodes[1 - number]
    there = f"umask 022; cd {point}/{number}"
    fill_cache = "ls -l >/dev/null; stat a b c >/dev/null 2>&1 || :"
    writer.sh(f"mkdir {point}/{number}")
    reader.sh(f"{there}; {fill_cache}")
    for change, seen in STEPS:
        writer.sh(f"{there}; {change}")
        assert reader.sh(f"{there}; {LOOK}; {fill_cache}") == seen, change


def test_ext4_grows(cluster, global_fs):
    """The simulated machines may lack the capability for that."""
    one, two = cluster.nodes
    one.sh("clrg switch -n node1 global-x-rg")
    assert "enlarge the device first" in two.sh("! cluster grow /global/x 2>&1")
    one.sh("lvextend -L +8M vg1/data")
    before = int(two.sh("stat -f -c %b /global/x"))
    assert "has grown" in two.sh("cluster grow /global/x")
    two.sh("clrg switch -n node2 global-x-rg")
    assert int(one.sh("stat -f -c %b /global/x")) > before + 1900
    one.sh("clrg switch -n node1 global-x-rg")
