"""`faulty` withholds acknowledgements only between `from` and `mendAfter`."""

import json

import pytest
from commands import write

SECOND = 10**9


@pytest.mark.no_extra_runs
@pytest.mark.parametrize("mode", ["never-acks", "acks-in-close", "acks-late, delay: 1m"])
def test_it_acknowledges_before_and_after(waggle, mode):
    write(
        "s.yaml",
        "apiVersion: waggle/v1alpha1\nname: s\nverify: brief\nanyMoment: off\n"
        "cluster: { preset: small, brokers: 1, partitions: 1, replicationFactor: 1 }\n"
        "workload: [{ process: one-task, rate: 2/s, until: 30s }]\n"
        "exporters:\n"
        f"  - {{ id: f, type: faulty, args: {{ mode: {mode}, from: 10s, mendAfter: 20s }} }}\n",
    )
    done = waggle("replay", "s.yaml", "--seed", 1, "--trace-format", "ndjson")
    events = [json.loads(line) for line in done.stdout.splitlines()]
    seconds = {each["at_ns"] // SECOND for each in events if each["kind"] == "PLUGIN_ACK"}
    assert seconds >= {5, 25} and not seconds & set(range(11, 17))
