#!/usr/bin/env python3
"""Counts skipped tests by reason.

Tests append one line for each skip, KIND<TAB>REASON<TAB>TEST, to the file that the environment
variable WAGGLE_SKIP_LOG names. The kinds are:

  data      a file or folder of ../shared is missing
  tool      a program or library is missing
  platform  the kernel or the permissions do not allow the test
  optional  a program is missing that nobody has to install, because Debian has no usable package"""

import argparse
import os
import sys
from collections import Counter
from pathlib import Path

KINDS = ("data", "tool", "platform", "optional")
SHARED = Path(__file__).resolve().parents[2].parent / "shared"
# A plain clone cannot have other people's files.
EXPECTS_DATA = "WAGGLE_REAL_DATA" in os.environ or SHARED.exists()
FAIL_WHEN_STRICT = ("data", "tool") if EXPECTS_DATA else ("tool",)


def record(kind: str, reason: str, test: str) -> None:
    """Appends the line in a single write, because suites run in parallel."""
    log = os.environ.get("WAGGLE_SKIP_LOG")
    if log:
        line = "\t".join(" ".join(field.split()) for field in (kind, reason, test))
        with open(log, "ab", buffering=0) as file:
            file.write(f"{line}\n".encode())


def record_reason(reason: str, test: str) -> None:
    """A reason without a kind counts as `tool`, so that it cannot go unnoticed in CI."""
    kind, _, phrase = reason.partition(": ")
    if kind not in KINDS:
        kind, phrase = "tool", reason
    record(kind, phrase, test)


def count(log: Path) -> Counter[tuple[str, str]]:
    """Skips by kind and reason. The first skip creates the log, so it may not exist."""
    text = log.read_text(encoding="utf-8-sig", errors="replace") if log.exists() else ""
    counts: Counter[tuple[str, str]] = Counter()
    for number, line in enumerate(text.splitlines(), 1):
        fields = line.split("\t")
        if len(fields) == 3 and fields[0] in KINDS:
            counts[fields[0], fields[1]] += 1
        elif line.strip():
            expected = f"KIND<TAB>REASON<TAB>TEST, where KIND is one of {', '.join(KINDS)}"
            raise ValueError(f"{log}:{number}: expected {expected}")
    return counts


def print_counts(counts: Counter[tuple[str, str]]) -> None:
    for kind, reason in sorted(counts, key=lambda key: (KINDS.index(key[0]), key[1])):
        print(f"{counts[kind, reason]:4} skipped ({kind}): {reason}")


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("log", metavar="LOG", type=Path)
    parser.add_argument(
        "--strict", action="store_true", help="exit with 1 if a tool or expected data was missing"
    )
    options = parser.parse_args()
    try:
        counts = count(options.log)
    except (OSError, ValueError) as error:
        print(f"skips.py: {error}", file=sys.stderr)
        return 2
    print_counts(counts)
    return int(options.strict and any(kind in FAIL_WHEN_STRICT for kind, _ in counts))


if __name__ == "__main__":
    sys.exit(main())
