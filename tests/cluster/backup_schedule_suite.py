"""Backups come at the wanted interval, and go when they are as old as they may get."""

import json

from one_run import expect, run_of

SCENARIO = """apiVersion: waggle/v1alpha1
name: schedule
cluster:
  brokers: 3
  partitions: 2
  replicationFactor: 3
  backup: {{ store: simulated, every: {every}, keep: {keep} }}
workload:
  - {{ process: one-task, rate: 5/s, until: 100s }}
exporters: []
steps:
  - {{ at: 95s, do: listBackups }}
duration: 100s
"""


def stored(every: str, keep: str) -> list[int]:
    """IDs of the backups that are there after 95 s."""
    run = run_of(SCENARIO.format(every=every, keep=keep))
    expect("the run passes", run["verdict"] == "passed")
    return sorted(backup["backupId"] for backup in json.loads(run["answers"][0]["body"]))


def test_backups_follow_their_schedule():
    """Compares three schedules."""
    expect("one every 20 s", stored("20s", "10m") == [1, 2, 3, 4])
    expect("one every 40 s", stored("40s", "10m") == [1, 2])
    expect("old ones are gone", stored("20s", "30s") in ([3, 4], [4]))
