"""Python packages that exporters in tests import, installed under build/ when first needed."""

import functools
import subprocess
import sys
import tempfile
from pathlib import Path

FOLDER = Path(__file__).resolve().parents[2] / "build" / "python-tests"


@functools.cache
def install(requirement: str) -> Path:
    """Returns a folder for PYTHONPATH. Example: `install("redis==8.2.1")`."""
    target = FOLDER / f"{requirement}-{sys.implementation.cache_tag}"
    if not target.exists():
        FOLDER.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=FOLDER) as scratch:
            packages, tools = Path(scratch, "packages"), Path(scratch, "tools")
            subprocess.run([sys.executable, "-m", "venv", tools], check=True)
            options = ["--quiet", "--disable-pip-version-check", "--target", str(packages)]
            subprocess.run([tools / "bin" / "pip", "install", *options, requirement], check=True)
            try:
                packages.rename(target)
            except OSError:
                if not target.exists():  # else another suite has installed it meanwhile
                    raise
    return target
