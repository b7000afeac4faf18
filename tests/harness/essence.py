"""The part of a file that decides what it does: no comments, no debugging data, no times."""
import ast
import hashlib
import io
import re
import struct
import subprocess
import tarfile

SHF_ALLOC, SHT_NOBITS = 0x2, 8
ORIGIN_SECTIONS = {b".note.gnu.build-id", b".origin"}       # see src/base/macros.h
# Members of a package that count by their name only, and those that do not count.
PAGES = re.compile(r"/share/man/|\.md(\.gz)?$|/changelog\.gz$")
DERIVED = re.compile(r"/\.build-id/|^\./md5sums$")
UNPACK = {".deb": (["dpkg-deb", "--ctrl-tarfile", "-"], ["dpkg-deb", "--fsys-tarfile", "-"]),
          ".rpm": (["rpm2archive", "--nocompression", "-"],)}


def digest(data):
    return hashlib.sha1(data if isinstance(data, bytes) else repr(data).encode()).hexdigest()[:16]


def of_program(data):
    """The sections that are loaded into memory."""
    table, size, count, names = struct.unpack_from("<40xQ10xHHH", data)
    sections = [struct.unpack_from("<IIQ8xQQ", data, table + n * size) for n in range(count)]
    found = []
    for name, kind, flags, offset, length in sections:
        begin = sections[names][3] + name
        if flags & SHF_ALLOC and data[begin:data.index(0, begin)] not in ORIGIN_SECTIONS:
            found.append(length if kind == SHT_NOBITS else digest(data[offset:offset + length]))
    return found or data


def of_python(data):
    """Docstrings count only in a module that uses them."""
    try:
        module = ast.parse(data)
    except (SyntaxError, ValueError):
        return data
    for node in ast.walk(module) if b"__doc__" not in data else ():
        if isinstance(node, (ast.Module, ast.ClassDef, ast.FunctionDef)) and ast.get_docstring(node):
            del node.body[0]
    return re.match(rb"(#!.*)?", data)[0], ast.dump(module)


def of_shell(data):
    """After the start of a here-document, a line that looks like a comment may be data."""
    code, *rest = data.partition(b"<<")
    return re.sub(rb"(?m)(?<!\\\n)^[ \t]*#( .*)?\n", b"", code), rest


def of_package(data, commands):
    found = []
    for command in commands:
        unpacked = subprocess.run(command, input=data, stdout=subprocess.PIPE, check=True).stdout
        with tarfile.open(fileobj=io.BytesIO(unpacked)) as archive:
            for member in (each for each in archive if not DERIVED.search(each.name)):
                counts = member.isfile() and not PAGES.search(member.name)
                content = archive.extractfile(member).read() if counts else b""
                if member.name == "./control":
                    content = re.sub(rb"Installed-Size: \d+", b"", content)
                found.append((member.name, member.mode, member.uname, member.gname, member.linkname,
                              digest(of(member.name, content))))
    return sorted(found)


def of(name, data):
    if data.startswith(b"\x7fELF\x02\x01"):
        return of_program(data)
    if name.endswith(".py") or re.match(rb"#!.*python", data):
        return of_python(data)
    if re.match(rb"#!\S*/(ba)?sh\b", data):
        return of_shell(data)
    if name[-4:] in UNPACK:
        return of_package(data, UNPACK[name[-4:]])
    return data
