"""Lists what a program can rely on in a build: one fact a line, so that a later build can be checked."""
import functools
import json
import os
import re
import subprocess
import tempfile

PREFIX = "build/stage/usr/cluster"


def output(*command, **options):
    return subprocess.run(command, capture_output=True, text=True, check=True, **options).stdout


def symbols(_tree, prefix):
    for library in sorted((prefix / "lib").glob("lib*.so.?")):
        for line in output("nm", "-D", "--defined-only", library).splitlines():
            _, kind, name = line.split()
            if kind != "A":
                yield f"{library.name} {name}"


# ---- headers ----

def own_declarations(source, include):
    """The nodes of clang's syntax tree that come from our headers."""
    tree = json.loads(output("clang", f"-I{include}", "-fsyntax-only", "-Xclang", "-ast-dump=json", source))
    words = set(re.findall(r"\w+", " ".join(header.read_text() for header in include.rglob("*.h"))))
    system = output("gcc", "-E", "-P", "-x", "c", "-", input=system_includes(include))
    foreign = set(re.findall(r"\w+", system))

    def is_own(node):
        if node["kind"] in ("EnumDecl", "RecordDecl") and "name" not in node:
            return True         # the name of its typedef or of its constants decides
        return node.get("name") in words - foreign and not node.get("isImplicit")
    return [node for node in tree["inner"] if is_own(node)], words - foreign


def system_includes(include):
    lines = re.findall(r"^#\s*include <(.*?)>", "".join(h.read_text() for h in include.rglob("*.h")), re.M)
    return "".join(f"#include <{name}>\n" for name in lines if not (include / name).exists())


def layout(name, record):
    yield f'printf("struct {name} %zu\\n", sizeof({name}));'
    for field in record.get("inner", []):
        if field["kind"] == "FieldDecl" and "name" in field:
            member = field["name"]
            yield (f'printf("member {name}.{member} %zu %zu\\n", offsetof({name}, {member}), '
                   f"sizeof((({name} *)0)->{member}));")


def statements(nodes, own):
    """C statements that print the facts about these declarations."""
    for before, node in zip([{}] + nodes, nodes):
        kind, name = node["kind"], node.get("name")
        if kind == "FunctionDecl":
            yield f'puts("function {name} {node["type"]["qualType"]}");'
        elif kind == "EnumDecl":
            for constant in (c["name"] for c in node["inner"] if c.get("name") in own):
                yield f'printf("constant {constant} %lld\\n", (long long){constant});'
        elif kind == "RecordDecl" and name and node.get("completeDefinition"):
            yield from layout(f"{node['tagUsed']} {name}", node)
        elif kind == "TypedefDecl":
            yield f'puts("type {name}");'
            if before.get("completeDefinition") and "ownedTagDecl" in node["inner"][0]:
                yield from layout(name, before)


def macros(source, include):
    def defined(*arguments, **options):
        return set(output("gcc", f"-I{include}", "-dM", "-E", *arguments, **options).splitlines())
    for line in defined(source) - defined("-x", "c", "-", input=system_includes(include)):
        yield "macro " + line.removeprefix("#define ").strip()


def headers(_tree, prefix):
    include = prefix / "include"
    names = sorted(str(header.relative_to(include)) for header in include.rglob("*.h"))
    head = "".join(f"#include <{name}>\n" for name in names)
    yield from (f"header {name}" for name in names)
    with tempfile.TemporaryDirectory() as folder:
        source, program = f"{folder}/facts.c", f"{folder}/facts"
        with open(source, "w") as file:
            file.write(head)
        yield from macros(source, include)
        body = "\n".join(statements(*own_declarations(source, include)))
        with open(source, "w") as file:
            file.write(f"{head}#include <stddef.h>\n#include <stdio.h>\nint main(void) {{\n{body}\n}}\n")
        output("gcc", f"-I{include}", "-o", program, source)
        yield from output(program).splitlines()


# ---- commands ----

@functools.cache
def help_of(prefix, *words):
    with tempfile.TemporaryDirectory() as root:
        done = subprocess.run([prefix / "bin" / words[0], *words[1:], "--help"], capture_output=True,
                              text=True, stdin=subprocess.DEVNULL, env={**os.environ, "PARHELION_ROOT": root})
    return done.stdout + done.stderr


def command_facts(prefix, words):
    """The command, its subcommands, and each option that --help shows."""
    name, text = " ".join(words), help_of(prefix, *words)
    yield name
    if "SUBCOMMAND --help" in text:
        for line in re.findall(r"^  [a-z].*", text, re.M):
            first, second = line.split()[:2]
            if "not built yet" not in line:
                has_two_words = help_of(prefix, *words, first).startswith("usage:")      # "service add"
                yield from command_facts(prefix, [*words, first] + [second] * has_two_words)
        return
    rows = re.findall(r"^  (-[^\s,]+(?:, --\S+)?)( [^ a-z]| \S+ (?= )|)", text, re.M)
    for names, argument in rows:
        yield from (f"{name} {option}{' ARGUMENT' * bool(argument)}" for option in names.split(", "))
    if not rows:
        usage = text.partition("usage:")[2]
        yield from (f"{name} {option}" for option in re.findall(r"(?<![\w-])--?\w[\w-]*", usage))


def commands(_tree, prefix):
    for program in sorted((prefix / "bin").iterdir()):
        if program.resolve().name == "parhelion" and program.name != "parhelion":
            yield from command_facts(prefix, [program.name])
        else:
            yield program.name


# ---- Varlink, HTTP, JSON ----

def members(text, types):
    """From "a: int, b: [](c: int)" come "a: int", "b: []" and "b.c: int".  A type may have got a name."""
    for name, kind, inner in re.findall(r"(\w+)(?::([^,()]*)(?:\(([^()]*)\))?)?", text):
        yield f"{name}: {kind.strip()}".strip()
        before, named = re.fullmatch(r"(.*?)(\w*)", kind.strip()).groups()
        if named in types:
            yield f"{name}: {before}".strip()
        yield from (f"{name}.{member}" for member in members(types.get(named, inner), types))


def varlink(tree, _prefix):
    inside = r"((?:[^()]|\([^()]*\))*)"
    for file in sorted((tree / "docs/api").glob("*.varlink")):
        text = file.read_text()
        for request, arguments in re.findall(r"^#   (\w+)((?: [\w?]+)*)(?:  \(.*\))?$",
                                             text.partition("# Requests:")[2], re.M):
            yield f"request {request}"
            yield from (f"request {request} {argument.rstrip('?')}" for argument in arguments.split())
        text = re.sub(r"#.*", "", text)
        types = dict(re.findall(rf"\btype (\w+)\s*\({inside}\)", text))
        for kind, name, first, second in re.findall(
                rf"\b(method|type|error) (\w+)\s*\({inside}\)(?:\s*->\s*\({inside}\))?", text):
            head = f"{file.stem} {kind} {name}"
            yield head
            yield from (f"{head} has {member}" for member in members(first, types))
            yield from (f"{head} returns {member}" for member in members(second, types))


def routes(tree, _prefix):
    table = next(tree.glob("src/**/web/routes.c"), None)
    text = table.read_text() if table else ""
    api = re.search(r'#define WEB_API\s+"(.*?)"', table.with_name("web.h").read_text())[1] if text else ""
    for method, below, path, role in re.findall(r'\{ "([A-Z]+)",\s+(WEB_API )?"(.*?)",\s+ROLE_(\w+)', text):
        yield f"{method} {api * bool(below)}{path} {role.lower()}"
    for path in re.findall(r'QUERY\("(.*?)"', text):
        yield f"GET {api}{path} read"


def fields(value, path):
    """The members of a JSON value with their types.  null has no type."""
    if isinstance(value, dict):
        for key, member in value.items():
            yield from fields(member, f"{path}.{key}")
    elif isinstance(value, list):
        for item in value:
            yield from fields(item, f"{path}[]")
    if value is not None:
        yield f"{path} {'number' if type(value) in (int, float) else type(value).__name__}"


LISTS = {"symbols": symbols, "headers": headers, "commands": commands, "varlink": varlink, "routes": routes}


def facts(name, tree, prefix):
    return sorted(set(LISTS[name](tree, prefix)))
