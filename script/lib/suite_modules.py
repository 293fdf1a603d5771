"""Lets a script import the exporters and helpers of the tests."""

import configparser
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def folders() -> list[str]:
    settings = configparser.ConfigParser()
    settings.read(ROOT / "pytest.ini")
    names = [*settings["pytest"]["pythonpath"].split(), "tests/designs"]
    return [str(ROOT / name) for name in names]


def add_to_path() -> None:
    sys.path += [folder for folder in folders() if folder not in sys.path]
