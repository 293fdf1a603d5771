"""What the build has produced.

The variable WAGGLE_PRESET chooses the build, and WAGGLE can name another program."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PRESET = os.environ.get("WAGGLE_PRESET") or "release"
BUILD = ROOT / "build" / PRESET
WAGGLE = Path(os.environ.get("WAGGLE") or BUILD / "waggle").resolve()


def file(name):
    """A test's program or shared object, by its path in a build folder."""
    return BUILD / name
