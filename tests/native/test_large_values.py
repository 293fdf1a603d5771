"""A large value does not compress to nothing, so a defect in large compressed batches is found."""

import json
from pathlib import Path

import pytest
from native_evidence_suite import built

pytestmark = pytest.mark.slow

CONTENTS = 'gzip -dc "${run.folder}"/*.gz'


def scenario(bug, contents=CONTENTS):
    plugin = built("with_gzip.c", f"-DBUG={bug}", "-ljansson", "-lz")
    exporter = {"id": "mine", "path": str(plugin), "args": {"url": "${run.folder}"}}
    content = {
        "apiVersion": "waggle/v1alpha1",
        "name": "large",
        "cluster": {"brokers": 1, "partitions": 1, "replicationFactor": 1},
        "workload": [{"process": "one-task", "rate": "1/s", "until": "3s", "variables": "200KiB"}],
        "exporters": [{**exporter, "sink": {"contents": contents}}],
        "verify": "brief",
    }
    Path("large.yaml").write_text(json.dumps(content))
    return "large.yaml"


def screen(waggle, *words, code):
    return " ".join(waggle(*words, "--seed", 1, code=code).stdout.split())


def test_a_scenario_finds_the_damaged_file_and_quotes_its_reader(waggle):
    screen(waggle, "run", scenario("none"), code=0)
    said = screen(waggle, "run", scenario("one_buffer"), "--out", "out", code=1)
    assert "the listing breaks off" in said and "unexpected end of file" in said
    (answers,) = Path("out").glob("runs/*/1/answers*")
    replay = screen(waggle, "replay", "large.yaml", "--answers", answers, code=1)
    assert "unexpected end of file" in replay


def test_the_card_finds_it(card):
    words = ["--quick", "--only", "mixed-values", "--shrink", "off", "-j", 1]
    card(scenario("none"), *words, code=0)
    found = card(scenario("one_buffer"), *words, code=1)["mixed-values"]
    assert (found["verdict"], found["invariant"]) == ("failed", "ack-soundness")


@pytest.mark.parametrize(
    "more",
    ['; test $(cat "${run.folder}"/*.gz | wc -c) -lt 100000', " | head -n 5; false"],
    ids=["nothing is missing", "it has never worked"],
)
def test_otherwise_a_command_that_fails_is_an_error(waggle, more):
    assert "ended with code 1" in screen(waggle, "run", scenario("none", CONTENTS + more), code=2)
