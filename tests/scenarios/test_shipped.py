"""Shipped scenarios under a behaviour profile, and the calibration of the costs.

tests/cluster/reach_everything_suite.py runs all scenarios as they are."""

import runpy
import sys

import built
import cases
import commands
import pytest

pytestmark = pytest.mark.slow


@pytest.mark.costly
def test_the_behaviour_profiles():
    """A campaign runs all scenarios under the profile, and CI a sample."""
    script = built.ROOT / "tests/scenarios/behaviour_suite.py"
    sample = [] if cases.CAMPAIGN else ["--sample"]
    commands.must(sys.executable, script, built.WAGGLE, built.ROOT, *sample)


@pytest.mark.costly
def test_the_costs_agree_with_published_measurements(monkeypatch):
    """The script also prints the figures of the default costs, which it does not check."""
    script = built.ROOT / "script/calibration"
    if cases.CAMPAIGN:
        commands.must(sys.executable, script, built.WAGGLE)
    monkeypatch.setattr(sys, "argv", [str(script), str(built.WAGGLE)])
    for figure in runpy.run_path(str(script))["FIGURES"]:
        assert figure.high / 2 <= figure.measure("production") <= figure.low * 2, figure.name
