"""What the build has produced.

The variable WAGGLE_PRESET chooses the build, and WAGGLE can name another program."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PRESET = os.environ.get("WAGGLE_PRESET") or "check"
BUILD = ROOT / "build" / PRESET
WAGGLE = Path(os.environ.get("WAGGLE") or BUILD / "waggle").resolve()


def file(name):
    """A test's program or shared object, by its path in a build folder.

    The release build has none, because each would take as long to link as Waggle itself."""
    return (ROOT / "build/check" if PRESET == "release" else BUILD) / name
