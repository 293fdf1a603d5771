"""What users made with release 0.8.0: its C project, and the files in tests/data/release-0.8.0."""

import json
import os
import shutil
from pathlib import Path

import pytest
from built import ROOT, WAGGLE
from commands import execute, must, waggle

pytestmark = pytest.mark.slow

COMMIT = "2e6cbeeb"
SAVED = ROOT / "tests/data/release-0.8.0"
TEMPLATE = ("c/CMakeLists.txt", "c/cluster_test.c", "c/orders.yaml", "exporter.c", "scenario.yaml")


def test_its_project_passes_with_its_corpus_and_its_driven_scenario():
    if execute("git", "-C", ROOT, "cat-file", "-e", COMMIT).returncode != 0:
        pytest.skip("optional: this copy of the repository has no history")
    for name in TEMPLATE:
        text = must("git", "-C", ROOT, "show", f"{COMMIT}:exporters/template/{name}")
        if name == "scenario.yaml":  # the upgrade step for a limit on the size of the log
            text = text.replace("cluster: { ", "cluster: { preset: small, ")
        Path(Path(name).name).write_text(text)
    shutil.copytree(SAVED / "corpus", "corpus")
    os.environ["PATH"] = f"{WAGGLE.parent}:{os.environ['PATH']}"
    must("sh", "-ec", "cmake -B build; cmake --build build")
    assert "0 tests failed out of 3" in must("ctest", "--test-dir", "build")

    shutil.copy(SAVED / "driven.yaml", ".")
    assert "broker.kill" in Path("driven.yaml").read_text()
    assert "1 passed" in waggle("run", "driven.yaml", "--seed", 1, "--require-complete").stdout

    # A search keeps the inputs that this release had saved, under both kinds of name.
    words = ("--args", "batch: 10", "--corpus", "corpus", "--runs", 300, "-j", 1)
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
