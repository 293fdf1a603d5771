"""Lets a script import the exporters and helpers of the tests."""

import configparser
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def add_to_path() -> None:
    settings = configparser.ConfigParser()
    settings.read(ROOT / "pytest.ini")
    folders = [*settings["pytest"]["pythonpath"].split(), "tests/designs"]
    sys.path += [str(ROOT / folder) for folder in folders if str(ROOT / folder) not in sys.path]
