"""Checks that no object file uses a symbol that a higher layer defines. Includes alone do not show
that, because a header of a low layer can declare anything."""

import json
import os
import re
import subprocess
from pathlib import Path

import layers


def objects_of(root, build):
    """The product's source for each object file. Sources that CMake generates are left out."""
    with open(os.path.join(build, "compile_commands.json"), encoding="utf-8") as file:
        units = json.load(file)
    sources = {}
    for unit in units:
        source = os.path.relpath(os.path.realpath(unit["file"]), os.path.realpath(root))
        output = os.path.join(unit["directory"], re.search(r" -o (\S+)", unit["command"])[1])
        is_for_product = os.path.relpath(output, unit["directory"]).startswith(layers.PRODUCT)
        if is_for_product and layers.layer_of(source) and os.path.exists(output):
            sources[output] = source
    return sources


def read_symbols(sources):
    """The sources that define each symbol, and the pairs of a source and a symbol that it needs."""
    command = ["nm", "--portability", "--print-file-name", "--extern-only", *sources]
    listing = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    defined, needed = {}, set()
    for line in listing.splitlines():
        place, _, rest = line.partition(": ")
        name, kind = rest.split()[:2]
        if kind in "Uw":
            needed.add((sources[place], name))
        else:
            defined.setdefault(name, []).append(sources[place])
    return defined, needed


def rank(source):
    return layers.ORDER.index(layers.layer_of(source))


def names_at_seams(root):
    """The engine's stages call each other through the seams, which may be public headers."""
    headers = Path(root, "engine").glob("**/seams/*.h")
    return {name for path in headers for name in re.findall(r"(\w+)\(", path.read_text())}


def check_objects(sources, seams=()):
    if not sources:
        return ["there are no object files whose symbols could be checked"]
    defined, needed = read_symbols(sources)
    findings = []
    for source, name in sorted(needed):
        # Hooks that are loaded in front of an exporter replace functions of the C library.
        owners = [each for each in defined.get(name, []) if not each.startswith(layers.HOOKS)]
        owner = min(owners, key=rank, default=source)
        is_seam = name in seams and source.startswith("engine/")
        if rank(owner) > rank(source) and not is_seam:
            findings.append(f"{source}: it uses {name} of {owner}, which is in a higher layer")
    return findings


def self_test(folder):
    """Whether a call upwards is found, and the same call downwards is not."""
    caller, callee = os.path.join(folder, "caller.o"), os.path.join(folder, "callee.o")
    for path, code in (caller, "int g(void); int f(void) { return g(); }"), (callee, "int g = 1;"):
        subprocess.run(["gcc", "-xc", "-c", "-", "-o", path], input=code, text=True, check=True)
    low, high = "sim/kit/cases/x.c", "sim/kit/card/x.c"
    is_found = len(check_objects({caller: low, callee: high})) == 1
    return is_found and not check_objects({caller: high, callee: low})
