"""Only its sources identify a build, so shards of one commit can be merged."""

import re
import shutil
from pathlib import Path

import built
import pytest
from commands import must, waggle

pytestmark = pytest.mark.no_extra_runs

SCENARIO = "{ apiVersion: waggle/v1alpha1, name: s, duration: 1s, verify: brief }"


def test_shards_of_two_programs_from_the_same_sources_are_merged():
    """Another folder or compiler gives another ID of the linker."""
    must("objcopy", "--remove-section=.note.gnu.build-id", built.WAGGLE, "other")
    Path("s.yaml").write_text(SCENARIO)
    for number, program in enumerate((built.WAGGLE, "./other"), 1):
        shard = ("--shard", f"{number}/2", "--out", f"s/{number}")
        must(program, "run", "s.yaml", "--seeds", 4, *shard)
    assert "4 passed" in waggle("merge", "s", "--out", "all").stdout


@pytest.mark.slow
def test_the_fingerprint_follows_the_sources_and_not_their_folder():
    listed = built.BUILD / "sim/sweep/sources.txt"
    names = listed.read_text().strip().split(";")
    for name in names:
        Path("copy", name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(built.ROOT / name, Path("copy", name))

    def fingerprint():
        script = built.ROOT / "sim/sweep/source_hash.cmake"
        must("cmake", f"-DROOT={Path.cwd()}/copy", f"-DLIST={listed}", "-DOUT=out.c", "-P", script)
        return re.search("0x([0-9a-f]{16})", Path("out.c").read_text())[1]

    first = fingerprint()
    assert first in waggle("version").stdout
    assert {name.split("/")[0] for name in names} == {"engine", "exporters", "reports", "sim"}
    with Path("copy/engine/include/waggle/node.h").open("a") as header:
        header.write("\n")
    assert fingerprint() != first
