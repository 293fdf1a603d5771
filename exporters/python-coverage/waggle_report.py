"""Turns the log of sitecustomize.py into lcov.info and handlers.json, in this folder."""

from __future__ import annotations

import ast
import json
import os
import sys
from collections import defaultdict
from pathlib import Path

FOLDER = Path(__file__).resolve().parent

Arrivals = dict[tuple[str, int], set[str]]


def read_log() -> tuple[dict[str, set[int]], Arrivals]:
    lines: dict[str, set[int]] = {}
    arrivals: Arrivals = defaultdict(set)
    for entry in os.fsdecode((FOLDER / "python.log").read_bytes()).split("\n"):
        kind, _, rest = entry.partition("\t")
        if kind == "file":
            lines.setdefault(rest, set())
        elif kind == "line":
            line, path = rest.split("\t", 1)
            lines.setdefault(path, set()).add(int(line))
        elif kind == "caught":
            line, name, path = rest.split("\t", 2)
            arrivals[path, int(line)].add(name)
    return lines, arrivals


def handlers_in(path: str, arrivals: Arrivals) -> list[dict[str, object]]:
    nodes = ast.walk(ast.parse(Path(path).read_bytes()))
    handlers = [node for node in nodes if isinstance(node, ast.ExceptHandler)]
    return [
        {
            "file": path,
            "line": handler.lineno,
            "catches": ast.unparse(handler.type).strip("()") if handler.type else "BaseException",
            "caught": sorted(arrivals[path, handler.lineno]),
        }
        for handler in sorted(handlers, key=lambda handler: handler.lineno)
    ]


def write_lines(lines: dict[str, set[int]]) -> None:
    try:
        import coverage  # type: ignore  # noqa: PLC0415
    except ImportError:
        sys.exit(f"coverage.py is missing: {sys.executable} -m pip install coverage")
    os.chdir(FOLDER)  # so that all paths in the report are absolute
    measured = coverage.Coverage(data_file="lines.db", config_file=False)
    measured.get_data().add_lines(lines)
    measured.lcov_report(outfile="lcov.info")


def main() -> None:
    lines, arrivals = read_log()
    if not lines:
        sys.exit("the program loaded no Python file of its own; name its folder with --own-code")
    write_lines(lines)
    handlers = [one for path in sorted(lines) for one in handlers_in(path, arrivals)]
    (FOLDER / "handlers.json").write_text(json.dumps({"handlers": handlers}))


if __name__ == "__main__":
    main()
