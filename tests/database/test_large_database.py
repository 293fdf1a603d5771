"""A database that is larger than the pieces in which Waggle copies, fetches and lists it."""

import json
from pathlib import Path

import built
import pytest
import small_cluster
from commands import WITH_PEAK, must

pytestmark = pytest.mark.slow
TEMPLATE = built.ROOT / "exporters/template/c-sqlite"
SCENARIO = """apiVersion: waggle/v1alpha1
name: archive
cluster: { brokers: 1, partitions: 1, replicationFactor: 1 }
workload: [{ process: one-task, rate: 10/s, until: %ds }]
verify: brief
exporters:
  - id: mine
    path: ./libmine.so
    args: { database: "${sink.database}", batch: 1000 }
    sink: { database: sqlite, schema: %s/schema.sql }
"""


def peak_and_size(seconds):
    Path("archive.yaml").write_text(small_cluster.stated(SCENARIO % (seconds, TEMPLATE)))
    out = Path(f"out-{seconds}")
    run = f"'{built.WAGGLE}' run archive.yaml --seed 1 -j 1 --keep-storage --out {out}"
    must("sh", "-c", f"{WITH_PEAK} {run}")
    result = json.loads((out / "results.json").read_text())
    assert result["reached"]["judges"]["sink-state"]["count"] == 1
    (database,) = out.rglob("mine.db")
    return 1024 * int(Path("peak-kib").read_text()), database.stat().st_size


def test_memory_grows_by_at_most_three_times_the_database():
    flags = ["-shared", "-fPIC", "-O1", f"-I{built.ROOT}/engine/include"]
    must("cc", *flags, TEMPLATE / "exporter.c", "-lsqlite3", "-o", "libmine.so")
    (small_peak, small), (large_peak, large) = peak_and_size(2), peak_and_size(80)
    assert large - small > 12 << 20
    assert large_peak - small_peak <= 3 * (large - small)
