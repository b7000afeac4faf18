#!/usr/bin/python3
"""Makes C structs and their rows (src/base/shape.h) from Varlink descriptions.

    shapes.py FOLDER FILE...

For each FILE it writes NAME.h and NAME.c into FOLDER.  NAME is the last word of the name of the file.
"""
import dataclasses
import pathlib
import re
import sys

SCALARS = {"string": ("SHAPE_TEXT", "const char *"), "int": ("SHAPE_INT", "int64_t "),
           "bool": ("SHAPE_BOOL", "bool "), "float": ("SHAPE_REAL", "double "),
           "[]string": ("SHAPE_TEXTS", "struct strlist "), "[]int": ("SHAPE_INTS", "struct intlist ")}
DECLARATION = re.compile(r"\s*(type|method|error)\s+(\w+)\s*\(([^()]*)\)(?:\s*->\s*\(([^()]*)\))?")
MEMBER = re.compile(r"\s*(\w+)\s*:\s*(\??)((?:\[\]|\[string\])*\w+)\s*")


class Mistake(Exception):
    pass


@dataclasses.dataclass
class Member:
    name: str
    optional: bool
    type: str

    @property
    def in_c(self) -> str:
        return self.name + "_" * (self.name in ("do", "default", "for", "if"))


@dataclasses.dataclass
class Shape:
    name: str                   # of the struct
    file: str
    members: list[Member]
    reply_of: str = ""          # the method


def snake(name: str) -> str:
    return re.sub(r"(?<=.)([A-Z])", r"_\1", name).lower()


def members_of(text: str, where: str) -> list[Member]:
    members = []
    for part in text.split(",") if text.strip() else []:
        found = MEMBER.fullmatch(part)
        if not found or found[1] in ("has", "json"):
            raise Mistake(f'{where}: "{part.strip()}" must be NAME: TYPE, and not be called has or json')
        members.append(Member(found[1], bool(found[2]), found[3]))
    return members


def read(path: pathlib.Path) -> dict[str, Shape]:
    """The shapes of a file, by the names that members use for them.  All but Cluster's begin with the name of
    their interface."""
    file = path.stem.split(".")[-1].lower()
    text, interfaces = re.subn(r"(?m)^interface .*", "", re.sub(r"#.*", "", path.read_text()))
    prefix = f"{file}_" if interfaces and file != "cluster" else ""
    shapes = {}
    at = 0
    while found := DECLARATION.match(text, at):
        kind, name, first, second = found.groups()
        parts = {"type": {"": first}, "error": {"Error": first},
                 "method": {"Params": first, "Reply": second or ""}}[kind]
        for suffix, part in parts.items():
            if members := members_of(part, f"{path}: {name}"):
                shapes[name + suffix] = Shape(prefix + snake(name + suffix), file, members,
                                              name if suffix == "Reply" else "")
        at = found.end()
    if text[at:].strip():
        line = text[at:].strip().splitlines()[0]
        raise Mistake(f'{path}: cannot read "{line}"; a nested type needs a name')
    return shapes


class Writer:
    """Writes the two files for one description.  It may use the types of the descriptions before it."""

    def __init__(self, file: str, known: dict[str, Shape]) -> None:
        self.file = file
        self.known = dict(known)
        self.includes = {"base/shape.h"}
        self.header: list[str] = []
        self.source: list[str] = []

    def item(self, member: Member) -> Shape | None:
        name = re.sub(r"\[\w*\]", "", member.type)
        if name in SCALARS or name == "object":
            return None
        if name not in self.known:
            raise Mistake(f"{self.file}: declare {name}, the type of {member.name}, before its use")
        if self.known[name].file != self.file:
            self.includes.add(f"base/shapes/{self.known[name].file}.h")
        return self.known[name]

    def kind(self, member: Member) -> tuple[str, str]:
        """The SHAPE_ constant and the C type of a member."""
        item = self.item(member)
        if member.type in SCALARS:
            return SCALARS[member.type]
        if item and member.type.isalnum():
            return "SHAPE_RECORD", f"struct {item.name} "
        if item and member.type.removeprefix("[]").isalnum():
            return "SHAPE_LIST", f"struct {item.name}_list "
        return "SHAPE_ARRAY" if member.type.startswith("[]") else "SHAPE_OBJECT", "json_t *"

    def empty(self, shape: Shape) -> str:
        values = ["0"]
        for member in shape.members:
            item = self.item(member)
            if member.type == "string":
                values.append(f'.{member.in_c} = ""')
            elif item and member.type.isalnum():
                values.append(f".{member.in_c} = {self.empty(item)}")
        return "{ " + ", ".join(values) + " }"

    def row(self, shape: Shape, member: Member) -> str:
        item, struct = self.item(member), f"struct {shape.name}"
        return (f'\t{{ "{member.name}", "{member.type}", {self.kind(member)[0]}, {int(member.optional)}, '
                f"offsetof({struct}, {member.in_c}), offsetof({struct}, has.{member.in_c}), "
                f"{f'&{item.name}_shape' if item else 'NULL'} }},")

    def add(self, key: str, shape: Shape) -> None:
        name = shape.name
        self.header += [
            f"\nstruct {name} {{", "\tjson_t *json;",
            *(f"\t{self.kind(m)[1]}{m.in_c};" for m in shape.members),
            f"\tstruct {{ bool {', '.join(m.in_c for m in shape.members)}; }} has;", "};", f"SHAPE({name});"]
        self.source += [
            f"\nconst struct {name} no_{name} = {self.empty(shape)};",
            f"static const struct shape_row {name}_rows[] = {{", *(self.row(shape, m) for m in shape.members),
            "\t{ 0 }\n};",
            f'const struct shape_info {name}_shape = {{ sizeof no_{name}, &no_{name}, {name}_rows }};']
        self.known[key] = shape

    def write(self, folder: pathlib.Path, shapes: dict[str, Shape]) -> None:
        for key, shape in shapes.items():
            self.add(key, shape)
        replies = "".join(f'{{ "{s.reply_of}", &{s.name}_shape }},\n' for s in shapes.values() if s.reply_of)
        if replies:
            self.header.append(f"\nextern const struct shape_reply {self.file}_replies[];")
            self.source.append(f"\nconst struct shape_reply {self.file}_replies[] = {{\n{replies}{{ 0 }} }};")
        includes = [f'#include "{name}"' for name in sorted(self.includes)]
        save(folder / f"{self.file}.h", ["#pragma once", *includes, *self.header])
        save(folder / f"{self.file}.c", [f'#include "base/shapes/{self.file}.h"', *self.source])


def save(path: pathlib.Path, lines: list[str]) -> None:
    """A file that stays the same keeps its time, so that its users are not compiled again."""
    text = "\n".join(["/* Made by tools/shapes.py. */", *lines, ""])
    if not path.exists() or path.read_text() != text:
        path.write_text(text)


def main(folder: str, *paths: str) -> None:
    known: dict[str, Shape] = {}
    for path in map(pathlib.Path, paths):
        shapes = read(path)
        Writer(path.stem.split(".")[-1].lower(), known).write(pathlib.Path(folder), shapes)
        known = shapes | known


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except Mistake as mistake:
        sys.exit(str(mistake))
