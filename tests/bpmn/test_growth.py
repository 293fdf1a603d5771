"""The work for a process grows with its size, and large processes still take every path."""

import pytest
from bench_growth import SHAPES, flow, mapped_tasks, scenario_of
from commands import run_result


def result_of(folder, elements):
    folder.mkdir()
    path = scenario_of(folder, elements)
    return run_result(path, "--repeat", 0, "--out", folder / "out")


@pytest.mark.slow
@pytest.mark.parametrize("shape", ["exclusive gateways", "inclusive gateways"])
def test_ten_times_the_gateways_write_ten_times_the_records(tmp_path, shape):
    elements, size = SHAPES[shape]
    small, large = (result_of(tmp_path / str(each), elements(each)) for each in (size, 10 * size))
    assert large["records"]["committed"] <= 10 * small["records"]["committed"]


def test_a_response_is_chosen_for_a_gateway_far_behind_its_mapping(tmp_path):
    gateway = '<exclusiveGateway id="fork"/><task id="other"/>' + flow("other", "end")
    gateway += flow("fork", "end", "v0 &gt; 10") + flow("fork", "other", "v0 &lt;= 10")
    counters = result_of(tmp_path / "far", mapped_tasks(40, "fork") + gateway)["counters"]
    assert counters["bpmn.completed"] == counters["client.instancesCreated"] > 0
    assert counters["client.incidentsResolved"] == counters["bpmn.openIncidents"] == 0
