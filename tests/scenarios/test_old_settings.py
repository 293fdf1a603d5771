"""A scenario for an earlier release keeps its settings, which Waggle's copy of it states."""

from pathlib import Path

import pytest
import yaml
from commands import ONE_BROKER, said, waggle, write_scenario

pytestmark = pytest.mark.no_extra_runs

LOAD = {"process": "one-task", "rate": "1/s", "until": "1s"}
FIXED = {"flowControl": {"request": {"algorithm": "fixed"}}}
UPGRADED = {"steps": [{"at": "1s", "do": "upgrade", "version": "8.10"}]}
CAMUNDA = [{"id": "c", "type": "camunda", "args": {"history": {"rollover-interval": "2d"}}}]


def scenario(release, cluster=None, **keys):
    usual = {"writtenFor": release, "verify": "brief", "workload": [LOAD], "exporters": []}
    return write_scenario(usual | keys, small=False, cluster=ONE_BROKER | (cluster or {}))


def setting(path, key, *words):
    waggle("run", path, "--seed", 1, "--out", "out", *words)
    value = yaml.safe_load(Path("out/scenarios/s.yaml").read_text())
    for part in key.split("."):
        value = value[int(part)] if isinstance(value, list) else value.get(part)
    return value


@pytest.mark.parametrize(
    ("keys", "key", "old", "new"),
    [
        ({}, "cluster.snapshotChunkSize", "1GiB", "8MiB"),
        ({}, "cluster.includeVariablesInJobCompletedEvent", True, None),
        (UPGRADED, "cluster.includeVariablesInJobCompletedEvent", True, None),
        ({}, "cluster.flowControl.write.throttling.resolution", "15s", "100s"),
        ({"cluster": FIXED}, "cluster.flowControl.request.fixed.limit", 1000, 20),
        ({"cluster": {"preset": "small"}}, "cluster.snapshotChunkSize", "64KiB", "64KiB"),
        ({"cluster": {"snapshotChunkSize": "2MiB"}}, "cluster.snapshotChunkSize", "2MiB", "2MiB"),
        ({"exporters": CAMUNDA}, "exporters.0.args.history.rolloverBatchSize", 100, 500),
        ({"exporters": CAMUNDA}, "exporters.0.args.index.numberOfReplicas", 0, 1),
    ],
)
def test_a_setting_that_changed_with_0_11(keys, key, old, new):
    assert setting(scenario("0.10.0", **keys), key) == old
    assert setting(scenario("0.11.0", **keys), key) == new


@pytest.mark.parametrize(("size", "kept_free"), [("8GiB", "12.5000%"), ("20GiB", "2GiB")])
def test_the_free_space_follows_the_disk_of_an_option(size, kept_free):
    path = scenario("0.10.0", {"disk": {"size": "4GiB"}})
    option = ("--set", f"cluster.disk.size={size}")
    assert setting(path, "cluster.disk.freeSpace.processing", *option) == kept_free


@pytest.mark.parametrize(
    "keys",
    [
        {"cluster": {"flowControl": {"write": {"limit": 50, "throttling": {"minimumLimit": 3}}}}},
        {"cluster": {"flowControl": {"request": {"fixed": {"limit": 5}, "aimd": {"minLimit": 2}}}}},
        {"cluster": {"preset": "small", "flowControl": {"request": {"useWindowed": False}}}},
        {"cluster": {"backup": {"latency": "1s"}}},
        {"workload": [LOAD, LOAD | {"retryBackoff": "1s"}]},
        {"workload": [LOAD | {"workers": {"slowBy": "3s", "restartAfter": "3s"}}]},
    ],
)
def test_a_setting_without_its_switch_is_no_gap_in_an_old_file(keys):
    assert "has no effect" in said("check", scenario("0.11.0", **keys))
    assert "has no effect" not in said("check", scenario("0.10.0", **keys))


def test_the_earlier_name_of_the_fast_costs_is_converted_only_in_a_file():
    path = scenario("0.11.0", {"costs": "default"})
    assert "read as `costs: fast`" in said("check", path)
    assert setting(path, "cluster.costs") == "fast"
    waggle("check", scenario("0.11.0"), "--set", "cluster.costs=default", code=2)
