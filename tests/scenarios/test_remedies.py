"""Applies the remedies that a summary prints."""

import re

import pytest
from test_gaps import KILL, LOAD, limit, run, write


def test_exceeding_the_budget_with_kills_still_counts_losses(waggle):
    nemesis = {"until": "15s", "every": {"mean": "3s"}, "weights": {"broker.kill": 1}}
    keys = {"cluster": {"brokers": 1, "replicationFactor": 1}, "workload": [LOAD]}
    keys |= {"expect": limit("lost", 0)}
    write(**keys, nemesis=nemesis)
    assert "`budget: exceed`" in run(waggle, code=4)
    write(**keys, nemesis=nemesis, budget="exceed")
    assert "not checked" not in run(waggle)
    write(**keys, nemesis=nemesis | {"weights": {"broker.powerLoss": 1}}, budget="exceed")
    assert "may exceed the fault budget" in run(waggle, "--seed", 1, "--verbose", code=4)


@pytest.mark.parametrize(
    "missed",
    [
        {"after": {"event": "snapshot.received"}, "fault": "broker.kill", "for": "1s"},
        KILL | {"target": {"followerOf": 1}},
    ],
)
def test_tolerating_a_fault_that_never_began(waggle, missed):
    other = {"at": "2s", "fault": "sink.down", "for": "5s"}
    keys = {"cluster": {"brokers": 1, "replicationFactor": 1}, "faults": [missed, other]}
    entry = {"untested": "idle-fault", "reason": "this is rare"}
    write(**keys, tolerate=[entry | {"fault": 2}])
    assert re.findall(r"\[untested: (.*?)\]", run(waggle, code=1)) == ["idle-fault, fault: 1"]
    write(**keys, tolerate=[entry | {"fault": 1}])
    assert "this is rare" in run(waggle)


def test_many_compactions_need_smaller_segments(waggle):
    keys = {"workload": [LOAD | {"rate": "5/s", "until": "2m"}]}
    keys |= {"expect": [{"that": "reached", "event": "log.compacted", "min": 7}]}
    write({"preset": "zeebe"}, **keys)
    assert "each holds 128 MiB: set `cluster.preset: small`" in run(waggle, code=1)
    write({"preset": "small"}, **keys)
    run(waggle)
