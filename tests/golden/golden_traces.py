#!/usr/bin/env python3
"""Golden traces of the whole cluster: what the engine claims in a small scenario, line for line.
Only the claims that tell the story are kept (roles, transitions, snapshots, compaction, exporter
starts, the first and last position of each export run). `golden_traces.py WAGGLE` compares,
`--update` rewrites the expected files after a change that was meant."""
import os
import re
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "lib"))
import cases  # type: ignore

HERE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "traces")
STORY = {"ROLE", "VOTE", "TRANSITION", "DIRECTOR", "EXPORTER_START", "SNAPSHOT", "SNAPSHOT_RECEIVED",
         "SNAPSHOT_SEND", "COMPACT", "LOG_RESET", "TRUNCATE", "REPLAY_DONE", "PARTITION_FAILED"}
FACTS = {"BROKER_START", "BROKER_END", "FAULT_BEGIN", "FAULT_END", "PHASE"}
LINE = re.compile(r"\[\s*(\d+\.\d+)\] ([.!]) (?:n(\d+) )?(?:p(\d+) )?([A-Z_]+) (.*)")


def story(trace):
    lines, exported = [], None

    def flush():
        nonlocal exported
        if exported is not None:
            lines.append(f"[{exported[1]}] n{exported[0]} exported {exported[2]} to {exported[3]}")
            exported = None

    for line in trace.split("\n"):
        m = LINE.match(line)
        if not m:
            continue
        at, sort, node, _, kind, rest = m.groups()
        if kind == "PLUGIN_CALL":
            numbers = rest.split()
            if numbers[2] == "3":  # an export call; the last number is the position
                position = int(numbers[3])
                if exported is not None and exported[0] == node and position == exported[3] + 1:
                    exported[3] = position
                else:
                    flush()
                    exported = [node, at, position, position]
        elif (sort == "." and kind in STORY) or (sort == "!" and kind in FACTS):
            flush()
            lines.append(f"[{at}] {'n' + node + ' ' if node else ''}{kind} {rest}")
    flush()
    return "\n".join(lines) + "\n"


def compare(waggle, path):
    done = subprocess.run([waggle, "replay", path, "--seed", "1", "--trace"], capture_output=True,
                          text=True, check=False)
    assert done.returncode == 0, f"exit {done.returncode}: {done.stderr[-400:]}"
    got, expected_path = story(done.stdout), path.with_suffix(".trace")
    if "--update" in sys.argv:
        expected_path.write_text(got, encoding="utf-8")
    expected = expected_path.read_text(encoding="utf-8")
    for i, (a, b) in enumerate(zip(expected.split("\n"), got.split("\n"))):
        assert a == b, f"line {i + 1}:\n  expected {a}\n  got      {b}"
    assert got == expected, f"lengths differ: {len(expected)} and {len(got)} characters"


def traces_are_unchanged():
    waggle = [a for a in sys.argv[1:] if not a.startswith("--")][0]
    paths = sorted(Path(HERE).glob("*.yaml"))
    assert paths, f"no scenarios in {HERE}"
    for path in paths:
        with cases.part(path.name):
            compare(waggle, path)


if __name__ == "__main__":
    cases.run_functions([traces_are_unchanged])
