"""A package runs on systems whose libraries have other names than where it was built."""

import os
import re
from pathlib import Path

import pytest
from built import ROOT
from commands import must, waggle

NAMES = ("libxml2.so.2", "libxml2.so.16")
MODEL = ROOT / "scenarios/processes/approval.bpmn"


@pytest.fixture
def installed_libxml2(folder):
    """Its path. The dynamic linker finds only an empty file under either name."""
    known = must("/sbin/ldconfig", "-p")
    for name in NAMES:
        Path(name).touch()
    os.environ["LD_LIBRARY_PATH"] = str(folder)
    return re.findall(r"=> (\S+/libxml2\.so\.\d+)", known)[0]


@pytest.mark.parametrize("name", NAMES)
def test_libxml2_is_found_under_either_name(installed_libxml2, name):
    assert "Debian: libxml2" in waggle("check", MODEL, code=2).stderr
    Path(name).unlink()
    Path(name).symlink_to(installed_libxml2)
    waggle("check", MODEL)
