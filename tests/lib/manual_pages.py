"""Follows a page of the manual as a reader would, and compares what its commands print.

- A code block after "Save this as `NAME`:" is written to that file.
- A `diff` block after "Apply this change to `NAME`:" edits that file.
- Each `$` line of a `console` block is run. The lines below it must appear in its output, in that
  order; `...` stands for any text, and the amount of white space does not matter.
- The exit code must be what a following `echo $?` shows. Otherwise it must be 1 if the page shows
  a failure, and 0 if not."""

import re
import subprocess
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

INTRODUCTION = r"(?:Save\s+this\s+as|Apply\s+this\s+change\s+to)"
BLOCK = re.compile(rf"(?:{INTRODUCTION}\s+`(\S+)`:\n\n)?^```(\w*)\n(.*?)^```", re.S | re.M)
FAILURE = re.compile(r"^FAILED|\b[1-9]\d* failed, \d+ skipped", re.M)


@dataclass
class File:
    name: str
    text: str
    is_diff: bool = False

    def write(self, folder: Path) -> None:
        path, text = folder / self.name, self.text
        if self.is_diff:
            lines = text.splitlines(keepends=True)
            old, new = ("".join(one[1:] for one in lines if one[0] != sign) for sign in "+-")
            assert path.read_text().count(old) == 1, f"{self.name} does not have this once:\n{old}"
            text = path.read_text().replace(old, new)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


@dataclass
class Command:
    line: str
    shown: str
    code: int


def commands_of(block: str) -> list[Command]:
    commands: list[Command] = []
    for step in re.split(r"(?m)^\$ ", block.replace("\\\n", ""))[1:]:
        line, _, shown = step.partition("\n")
        if line == "echo $?":
            commands[-1].code = int(shown)
        else:
            commands.append(Command(line, shown, 1 if FAILURE.search(shown) else 0))
    return commands


def steps_of(page: str) -> Iterator[File | Command]:
    for name, kind, block in BLOCK.findall(page):
        if name:
            yield File(name, block, kind == "diff")
        elif kind == "console":
            yield from commands_of(block)


def first_missing(shown: str, printed: str) -> str | None:
    """The first quoted text that the output lacks at its place."""
    rest = " ".join(printed.split())
    for part in re.split(r"\.\.\.|\n", shown):
        words = " ".join(part.split())
        # So that "4 passed" is not found in "14 passed", nor "archive 0" in "archive 0,5".
        before = r"(?<![\d,])" if words[:1].isdigit() else ""
        after = r"(?!,?\d)" if words[-1:].isdigit() else ""
        found = re.search(before + re.escape(words) + after, rest)
        if found is None:
            return words
        rest = rest[found.end() :]
    return None


def follow(
    page: str,
    folder: Path,
    environment: Mapping[str, str],
    wanted: Callable[[str], bool] = lambda line: True,
) -> int:
    """Returns how many commands it ran; raises AssertionError at the first difference."""
    exports, count = "", 0
    for step in steps_of(page):
        if isinstance(step, File):
            step.write(folder)
        elif step.line.startswith("export "):
            exports += f"{step.line}; "
        elif wanted(step.line):
            done = subprocess.run(
                ["bash", "-c", exports + step.line],
                cwd=folder,
                env={**environment, "WAGGLE_VERBOSE": "0"},
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                errors="replace",
                check=False,
            )
            transcript = f"\n$ {step.line}\n{done.stdout[-5000:]}"
            assert done.returncode == step.code, f"exit code {done.returncode}{transcript}"
            missing = first_missing(step.shown, done.stdout)
            assert missing is None, f"the page shows {missing!r}{transcript}"
            count += 1
    return count
