"""Each link of the manual leads to a file, and to a heading of that file."""
import re

from harness.places import SOURCE


def anchors(page):
    headings = re.findall(r"^#+ (.*)", page.read_text(), re.M)
    return {re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-") for heading in headings}


def broken_links(page):
    for name, anchor in re.findall(r"\]\(([^):#]*)(?:#([^)]*))?\)", page.read_text()):
        target = page.parent / name if name else page
        if not target.exists() or (anchor and anchor not in anchors(target)):
            yield f"{page.relative_to(SOURCE)}: {name}#{anchor}"


def test_no_link_is_broken():
    pages = [*SOURCE.glob("*.md"), *SOURCE.glob("docs/**/*.md")]
    assert [link for page in pages for link in broken_links(page)] == []
