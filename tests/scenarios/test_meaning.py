"""A scenario means what its keys say, and the files that Waggle writes record their release."""

import json
import random
from pathlib import Path

import pytest
import yaml
from built import ROOT

pytestmark = pytest.mark.no_extra_runs

LOAD = {"process": "one-task", "rate": "2/s", "until": "3s"}
ARGS = {"bulk": {"size": 9}}
KILL = {"fault": "broker.kill", "target": {"leaderOf": 1}, "for": "2s"}
ORDERS = {
    "apiVersion": "waggle/v1alpha1",
    "name": "orders",
    "services": [{"id": "events", "type": "topic"}],
    "exporters": [{"id": "mine", "type": "recorder", "sink": {"service": "events"}, "args": ARGS}],
    "workload": [LOAD],
    "faults": [{"at": "2s", **KILL}],
    "verify": "brief",
}
# Each resembles a file of an earlier release, or has a gap that a shrunk scenario would not have.
SCENARIOS = {
    "service": (ORDERS, 0),
    "latency": (
        ORDERS
        | {"exporters": [{"id": "a", "type": "recorder", "sink": {"latency": {"base": "1ms"}}}]},
        0,
    ),
    "outline": (
        ORDERS | {"duration": "5s", "heal": "coreFirst", "cluster": {"brokers": 3}},
        0,
    ),
    "late-fault": (ORDERS | {"faults": [{"at": "20s", **KILL}]}, 4),
    "idle-setting": (ORDERS | {"workload": [LOAD | {"retryBackoff": "1s"}]}, 4),
}
NAMES = ["orders-shrunk", "swarm", "steady", "target", "ack-soundness-3605ee37"]
COMMENTS = ["# A note.", "# Written by `waggle init --from`.", "# Shrunk by hand."]


def rewritten(value, draw, quoted, indent=0):
    """In YAML, with keys in any order, block or flow style, and strings with or without quotes."""
    if isinstance(value, str):
        return draw.choice(['"{}"', "'{}'", "{}"] if quoted is None else [quoted]).format(value)
    if not isinstance(value, (dict, list)):
        return str(value)
    is_flow = indent < 0 or (indent > 0 and quoted is None and draw.random() < 0.5)
    inner = -1 if is_flow else indent + 2
    if isinstance(value, list):
        items = [rewritten(each, draw, quoted, inner) for each in value]
        lines = [f"- {each.lstrip()}" for each in items]
    else:
        keys = draw.sample(list(value), len(value)) if quoted is None else value
        items = lines = [f"{key}: {rewritten(value[key], draw, quoted, inner)}" for key in keys]
        lines = [line.replace(": \n", ":\n") for line in lines]
    if is_flow:
        return ("[{}]" if isinstance(value, list) else "{{ {} }}").format(", ".join(items))
    return "".join(f"\n{' ' * indent}{line}" for line in lines)


def spellings(scenario, seed):
    draw = random.Random(seed)
    yield rewritten(scenario, draw, '"{}"').replace('"waggle/v1alpha1"', "waggle/v1alpha1")
    for name in NAMES:
        text = rewritten(scenario | {"name": name}, draw, None)
        yield draw.choice(COMMENTS) + text + "\n# Shrunk from another, seed 1\n"


def meaning(waggle, text, code):
    """The settings with which it ran, and the run itself."""
    Path("s.yaml").write_text(text)
    waggle("run", "s.yaml", "--seed", 1, "--out", "out", code=code)
    [run] = json.loads(Path("out/results.json").read_text())["runs"]
    settings = yaml.safe_load(Path(f"out/scenarios/{run['scenario']}.yaml").read_text())
    return settings | {"name": None}, run["hash"]


@pytest.mark.slow
@pytest.mark.parametrize("kind", SCENARIOS)
def test_layout_quotes_and_names_do_not_change_the_meaning(waggle, kind):
    scenario, code = SCENARIOS[kind]
    expected = meaning(waggle, json.dumps(scenario), code)
    assert expected[0]["cluster"]["preset"] == "zeebe"
    for text in spellings(scenario, kind):
        assert yaml.safe_load(text) | {"name": None} == scenario | {"name": None}
        assert meaning(waggle, text, code) == expected, text


def test_the_summary_names_the_version_and_the_preset(waggle):
    Path("a.yaml").write_text(json.dumps(ORDERS))
    small = {"name": "b", "cluster": {"preset": "small", "version": "8.8"}}
    Path("b.yaml").write_text(json.dumps(ORDERS | small))
    assert "Camunda 8.10, preset zeebe\n" in waggle("run", "a.yaml", "--seed", 1).stdout
    said = waggle("run", "a.yaml", "b.yaml", "--seed", 1).stdout
    assert "Camunda 8.8, preset small" in said and "Camunda 8.10, preset zeebe" in said


@pytest.mark.slow
@pytest.mark.shrinks_and_repeats
def test_each_written_scenario_records_its_release(waggle):
    Path("application.yaml").write_text("zeebe.broker.cluster.clusterSize: 3\n")
    waggle("init", "starter.yaml")
    waggle("init", "--from", "application.yaml", "imported.yaml")
    waggle("capacity", "starter.yaml", "--out", "exact.yaml", code=(0, 4))
    Path("drawn.yaml").write_text(waggle("swarm", "--seed", 1, "--print").stdout)
    lossy = ("faulty", "--args", "mode: acks-early")
    waggle("test", *lossy, "--only", "steady", "--out", "card", code=1)
    waggle("fuzz", *lossy, "--runs", 1, "--save", "findings", "--out", "fuzz", code=1)
    waggle("run", "card/steady.yaml", "--seed", 1, "--out", "run", code=1)
    written = [path for path in Path().rglob("*.yaml") if path.name != "application.yaml"]
    assert {"card", "findings", "run", "exact.yaml"} <= {path.parts[0] for path in written}
    releases = set()
    for path in written:
        keys = yaml.safe_load(path.read_text())
        releases.add(keys["writtenFor"])
        assert keys.get("minimalLoad", False) == keys["name"].endswith("-shrunk") or (
            "finding" in keys["seeds"]
        ), path
    assert len(releases) == 1


@pytest.mark.slow
def test_the_templates_have_the_present_defaults(waggle):
    for path in (ROOT / "exporters/template").rglob("*.yaml"):
        [line] = [each for each in path.read_text().splitlines() if each.startswith("writtenFor:")]
        Path("s.yaml").write_text(json.dumps(ORDERS | yaml.safe_load(line)))
        assert "defaults of Waggle" not in waggle("run", "s.yaml", "--seed", 1).stdout, path


@pytest.mark.parametrize(
    ("release", "problem"),
    [("0.9", "expected a release"), ("latest", "expected a release"), ("99.0.0", "update Waggle")],
)
def test_an_unknown_release_is_rejected(waggle, release, problem):
    Path("s.yaml").write_text(json.dumps(ORDERS | {"writtenFor": release}))
    assert problem in waggle("check", "s.yaml", code=2).stderr
