"""Shipped scenarios pass. tests/cluster/reach_everything_suite.py runs all of them."""

import re
import sys

import built
import commands
import pytest

pytestmark = pytest.mark.slow

SCENARIOS = built.ROOT / "scenarios"
FOLDERS = ["regressions", "membership", "chaos-days", "rdbms"]


@pytest.mark.parametrize("name", FOLDERS)
def test_a_folder_passes(waggle, name):
    """Some regression scenarios show their bug only if freed memory is changed."""
    waggle("run", SCENARIOS / name, "--seeds", 1, variables={"MALLOC_PERTURB_": "85"})


def test_the_bodies_of_responses_still_match(waggle):
    """Users' scenarios match on them too, so rewording a response breaks those."""
    matches = re.compile(r"that: answer.*(body|json):")
    paths = [path for path in sorted(SCENARIOS.rglob("*.yaml")) if matches.search(path.read_text())]
    paths = [path for path in paths if path.parent.name not in FOLDERS]  # those run above
    assert len(paths) > 5
    waggle("run", *paths, "--seeds", 1)


@pytest.mark.campaign  # too slow for CI
def test_the_behaviour_profiles():
    script = built.ROOT / "tests/scenarios/behaviour_suite.py"
    commands.must(sys.executable, script, built.WAGGLE, built.ROOT)


@pytest.mark.campaign  # too slow for CI
def test_the_costs_agree_with_published_measurements():
    commands.must(sys.executable, built.ROOT / "script/calibration", built.WAGGLE)
