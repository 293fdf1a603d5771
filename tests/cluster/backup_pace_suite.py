"""Backups cost next to nothing.

Clients that send as fast as they are answered get through at least nine tenths of what they do
without backups, also in the very minute in which one is taken, and when the store is slow."""

import pytest
from one_run import expect, run_of

pytestmark = pytest.mark.slow

SCENARIO = """apiVersion: waggle/v1alpha1
name: pace
cluster:
  brokers: 3
  partitions: 2
  replicationFactor: 3
  disk: {{ size: 4GiB }}
  backup: {{ store: simulated, bandwidth: {bandwidth} }}
workload:
  - {{ process: one-task, clients: 8, think: 20ms, until: 15s }}
exporters:
  - {{ id: recorder, type: recorder, args: {{ bulk: {{ size: 100, delay: 1 }} }} }}
steps:
  - {{ at: 3s, do: {first} }}
  - {{ at: 6s, do: {second} }}
  - {{ at: 9s, do: {third} }}
"""


def committed(bandwidth: str, *steps: str) -> tuple[int, int]:
    """Committed records of a run, and how many backups of partitions were completed."""
    first, second, third = steps
    run = run_of(SCENARIO.format(bandwidth=bandwidth, first=first, second=second, third=third))
    expect("the run passes", run["verdict"] == "passed")
    return run["records"]["committed"], run["counters"].get("reached.backup.completed", 0)


def test_the_load_keeps_its_pace_during_backups():
    """Compares three runs of the same load."""
    takes = [f"takeBackup, backup: {number}" for number in (1, 2, 3)]
    alone, none = committed("100MiB", *["listBackups"] * 3)
    expect("there is a load", alone > 10000 and none == 0)
    for bandwidth in ("100MiB", "512KiB"):
        together, taken = committed(bandwidth, *takes)
        print(f"{bandwidth}: {together} of {alone} records, {taken} backups")
        expect(f"{bandwidth}: all backups are completed", taken == 6)
        expect(f"{bandwidth}: the load keeps its pace", together > 0.9 * alone)
