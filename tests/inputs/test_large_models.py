"""BPMN files of up to 4 MiB, with thousands of elements, run at a cost that is linear."""

import json
import re
import shutil
from pathlib import Path

import bench_instructions
import built
import commands
import large_models
import memory_cap
import pytest

pytestmark = pytest.mark.slow

LIMIT = 4 << 20
PADDING = "".join(f'<task xmlns="{large_models.BPMN}" id="padding{i}"/>' for i in range(300))


def scenario_of(model, load=None, **cluster):
    """One instance, with time to complete."""
    Path("large.bpmn").write_text(model)
    scenario = {
        "cluster": {"brokers": 1, "replicationFactor": 1, **cluster},
        "processes": [{"bpmn": "large.bpmn"}],
        "workload": [{"process": "large", "burst": {"size": 1, "every": "5m"}, "until": "9m"}],
        "exporters": [{"id": "archive", "type": "recorder"}],
        "verify": "brief",
    }
    scenario["workload"][0].update(load or {})
    return commands.write_scenario(scenario, small=False)


@pytest.mark.parametrize(
    ("shape", "size"),
    [
        ("chain", 2000),
        ("instant", 5000),
        ("parallel", 2000),
        ("exclusive", 2000),
        ("inclusive", 500),
        ("nested", 200),
        ("events", 500),
        ("diagram", LIMIT),
        ("form", LIMIT),
    ],
)
def test_an_instance_of_a_large_model_completes(waggle, shape, size):
    scenario = scenario_of(getattr(large_models, shape)(size))
    waggle("run", scenario, "--seed", 1, "--out", "out")
    (run,) = json.loads(Path("out/results.json").read_text())["runs"]
    counters = run["counters"]
    assert counters["client.instancesCreated"] == 1
    assert counters["client.jobsCompleted" if shape == "diagram" else "bpmn.completed"] == 1


@pytest.mark.parametrize(
    ("model", "reason"),
    [
        (lambda: large_models.diagram(LIMIT + 2000), "larger than 4 MiB"),
        (lambda: large_models.instant(33_000), "more than 65,000 nodes and flows"),
        (
            lambda: large_models.document(
                "<task " + " ".join(f'a{i}="="' for i in range(45_000)) + "/>"
            ),
            "more than 1000 attributes",
        ),
    ],
)
def test_a_model_beyond_a_limit_is_rejected(waggle, model, reason):
    assert reason in waggle("check", scenario_of(model()), code=2).stderr


def test_signs_in_values_and_comments_are_no_attributes(waggle):
    signs = "a=1 " * 2000
    text = f'<!-- <a {signs} --><documentation id="{signs}"><![CDATA[<a {signs}]]></documentation>'
    waggle("check", scenario_of(large_models.chain(1).replace("<startEvent", text + "<startEvent")))


@pytest.mark.parametrize("shape", ["diagram", "form"])
def test_small_segments_are_rejected_with_a_size_that_works(waggle, shape):
    model = getattr(large_models, shape)(1 << 20)
    said = waggle("check", scenario_of(model, logSegmentSize="1MiB"), code=2).stderr
    (size,) = re.findall(r"`logSegmentSize: (\w+)`", said)
    waggle("run", scenario_of(model, logSegmentSize=size), "--seed", 1)


def test_a_large_file_runs_without_a_scenario(waggle):
    Path("large.bpmn").write_text(large_models.form(600_000))
    waggle("run", "--bpmn", "large.bpmn", "--seed", 1)


def test_the_card_takes_a_large_file_as_its_workload(card):
    Path("large.bpmn").write_text(large_models.diagram(LIMIT))
    card("ndjson", "--workload", "large.bpmn", "--only", "steady", code=0)


@pytest.mark.parametrize(
    "name",
    [
        "ad-hoc-sub-processes",
        "claims",
        "compensation",
        "migrations-at-joins",
        "nemesis-events",
        "nemesis-loops",
        "task-listeners",
    ],
)
def test_every_kind_of_element_works_with_a_number_above_255(waggle, name):
    """The checkers follow these scenarios through failovers, with unreachable tasks in front."""
    shutil.copytree(built.ROOT / "scenarios/processes", "padded")
    for model in Path("padded").glob("*.bpmn"):
        text, count = re.subn(r"<(\w+:)?process [^>]*>", rf"\g<0>{PADDING}", model.read_text())
        assert count > 0
        model.write_text(text)
    waggle("run", f"padded/{name}.yaml", "--seed", 1, "--set", "verify=brief")


@pytest.mark.parametrize(
    ("shape", "size", "most"),
    [
        pytest.param("chain", 130, 1.25, marks=pytest.mark.costly),
        pytest.param("parallel", 200, 1.25, marks=pytest.mark.costly),
        pytest.param("exclusive", 200, 1.25, marks=pytest.mark.costly),
        pytest.param("inclusive", 100, 1.25, marks=pytest.mark.costly),
        pytest.param("nested", 30, 1.25, marks=pytest.mark.costly),
        pytest.param("events", 100, 1.25, marks=pytest.mark.costly),
        pytest.param("migrated", 260, 1.25, marks=pytest.mark.campaign),
        # FEEL's contexts and the checkers search an element's variables, of which there are 200.
        pytest.param("mappings", 20, 2, marks=pytest.mark.slow),
    ],
)
def test_the_work_for_a_model_is_linear(shape, size, most):
    """A further part costs about as many instructions in a large model as in a small one."""
    if memory_cap.is_sanitized():
        pytest.skip("platform: Valgrind cannot run a sanitized build")
    # Valgrind 3.19 cannot read clang's debug information.
    commands.must("objcopy", "--strip-debug", built.WAGGLE, "stripped")

    def cost(count):
        load = {"migrations": "100%"} if shape == "migrated" else None
        scenario = Path(scenario_of(getattr(large_models, shape)(count), load)).resolve()
        return bench_instructions.count(str(Path("stripped").resolve()), {1: scenario})[0]

    small, double, large = cost(size), cost(2 * size), cost(10 * size)
    assert 0.5 < (large - double) / 8 / (double - small) < most
