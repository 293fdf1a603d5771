"""What users made with release 0.8.0: the files in tests/data/release-0.8.0."""

import json
import os
import shutil
from pathlib import Path

import cases
import pytest
from built import ROOT, WAGGLE
from commands import must, waggle

pytestmark = pytest.mark.slow

SAVED = ROOT / "tests/data/release-0.8.0"


def test_the_template_passes_with_its_corpus_and_its_driven_scenario():
    waggle("init", "--language", "c", "mine")
    os.chdir("mine")
    shutil.copytree(SAVED / "corpus", "corpus", dirs_exist_ok=True)
    os.environ["PATH"] = f"{WAGGLE.parent}:{os.environ['PATH']}"
    must("sh", "-ec", "cmake -B build; cmake --build build")
    left_out, count = ((), 3) if cases.CAMPAIGN else (("-E", "smoke"), 2)
    assert f"100% tests passed out of {count}" in must("ctest", "--test-dir", "build", *left_out)

    shutil.copy(SAVED / "driven.yaml", ".")
    shutil.copy("build/libmine.so", ".")  # where that scenario expects it
    assert "broker.kill" in Path("driven.yaml").read_text()
    assert "1 passed" in waggle("run", "driven.yaml", "--seed", 1, "--require-complete").stdout

    # A search keeps the inputs that this release had saved, under both kinds of name.
    words = ("--args", "batch: 10", "--corpus", "corpus", "--runs", 60, "-j", 1)
    waggle("fuzz", "build/libmine-fuzz.so", *words)
    for saved in (SAVED / "corpus").iterdir():
        assert Path("corpus", saved.name).read_bytes() == saved.read_bytes()


def test_its_run_directory_opens():
    shutil.copytree(SAVED / "run", "old")
    assert "2 passed" in waggle("merge", "old", "--out", "merged").stdout
    waggle("run", "old/scenarios", "--seeds", 2, "--out", "new")
    compared = json.loads(waggle("diff", "old", "new", "--format", "json").stdout)
    assert "failover" in json.dumps(compared)
    waggle("report", "old", "--out", "page.html")
    assert "failover" in Path("page.html").read_text()
    waggle("run", "new/scenarios", "--seeds", 1, "--out", "old")
