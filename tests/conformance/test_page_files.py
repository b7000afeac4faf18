"""Checks of the files of the manager's page that need no browser.  tests/web has the tests with Chromium."""
import pathlib
import re

PAGE = pathlib.Path(__file__).resolve().parents[2] / "src/observe/web/page"
OWN_MODULES = [path for path in PAGE.rglob("*.js") if path.parent.name != "vendor"]
FIRST_VIEW_MAX = 200_000        # bytes, even without compression

STATIC = r"^import (?:.* from )?'(.+)';"


def reachable():
    found, left = set(), [PAGE / "main.js"]
    while left:
        module = left.pop().resolve()
        if module not in found:
            found.add(module)
            left += [module.parent / name for name in re.findall(STATIC, module.read_text(), re.M)]
    return found


def test_each_module_is_used():
    assert reachable() == set(PAGE.rglob("*.js"))


def test_each_imported_name_is_exported_and_used():
    for module in OWN_MODULES:
        text = module.read_text()
        for names, source in re.findall(r"^import .*\{ (.+) \} from '(.+)';", text, re.M):
            for name in names.split(", "):
                exported = rf"(export (const|function|async function)|\bas) {name}\b"
                assert re.search(exported, (module.parent / source).read_text()), f"{module}: {source} has no {name}"
                assert re.search(rf"\b{name}\b", re.sub(STATIC, "", text, flags=re.M)), f"{module}: {name} is not used"


def test_the_first_view_is_small():
    assert sum(path.stat().st_size for path in PAGE.rglob("*") if path.suffix in (".js", ".css", ".html", ".svg")) <= FIRST_VIEW_MAX


def test_nothing_needs_a_weaker_content_security_policy():
    for path in OWN_MODULES + [PAGE / "index.html"]:
        assert not re.search(r"\sstyle=|<style|<script(?![^>]* src=)|\son[a-z]+=|innerHTML|\beval\(", path.read_text()), path
