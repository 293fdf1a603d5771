"""Finds source files of the product that the command does not need, from the symbols of its
libraries: only tests use them, or nobody does."""

import os
import subprocess

ROOT_SYMBOL = "cli_main"


def read_objects(libraries):
    """For each object file, the symbols that it defines and those that it needs."""
    listing = subprocess.run(
        ["nm", "--portability", "--print-file-name", "--extern-only", *libraries],
        capture_output=True,
        text=True,
        check=True,
    ).stdout
    objects = {}
    for line in listing.splitlines():
        place, _, rest = line.partition(": ")
        if rest:
            name, kind = rest.split()[:2]
            defines, needs = objects.setdefault(os.path.basename(place), (set(), set()))
            (needs if kind in "Uw" else defines).add(name)
    return objects


def check_unused(libraries):
    unused, needed = read_objects(libraries), {ROOT_SYMBOL}
    while used := [name for name, (defines, _) in unused.items() if defines & needed]:
        for name in used:
            needed |= unused.pop(name)[1]
    return [f"{name}: nothing in the product uses this file" for name in sorted(unused)]
