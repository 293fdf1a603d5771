"""The presets `dev` and `gcc-o3`, and the mutants, compile each source by itself."""

import json
import re
import shlex
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import built
import pytest


def errors_of(entry):
    """In a unity build, a source can use what only an earlier one has included."""
    sources = re.findall(r'#include "(.*\.c)"', Path(entry["file"]).read_text())
    words = shlex.split(entry["command"])
    command = [*words[: words.index("-o")], "-fsyntax-only", "-Wno-error", *sources[1:]]
    if len(sources) < 2:
        return ""
    done = subprocess.run(command, cwd=entry["directory"], capture_output=True, check=False)
    return done.stderr.decode() if done.returncode != 0 else ""


@pytest.mark.slow
def test_each_source_includes_what_it_uses():
    entries = json.loads((built.ROOT / "build/release/compile_commands.json").read_text())
    by_file = {each["file"]: each for each in entries}  # the inner loops are compiled twice
    unities = [each for file, each in by_file.items() if Path(file).parent.name == "unity"]
    assert unities
    with ThreadPoolExecutor(2) as pool:
        assert "".join(pool.map(errors_of, unities)) == ""
