"""Python packages that exporters in tests import, installed under build/ when first needed."""

import functools
import subprocess
import sys
import tempfile
from pathlib import Path

FOLDER = Path(__file__).resolve().parents[2] / "build" / "python-tests"


def _create_once(name: str, *command: str) -> Path:
    """The command gets a new folder as its last argument."""
    target = FOLDER / f"{name}-{sys.implementation.cache_tag}"
    if not target.exists():
        FOLDER.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=FOLDER) as scratch:
            created = Path(scratch, "new")
            subprocess.run([*command, created], check=True)
            try:
                created.rename(target)
            except OSError:
                if not target.exists():  # else another suite has created it meanwhile
                    raise
    return target


@functools.cache
def install(requirement: str) -> Path:
    """Returns a folder for PYTHONPATH. Example: `install("redis==8.2.1")`."""
    python = _create_once("tools", sys.executable, "-m", "venv") / "bin" / "python"
    options = ["--quiet", "--disable-pip-version-check", requirement, "--target"]
    return _create_once(requirement, str(python), "-m", "pip", "install", *options)
