"""Runs each scenario once, but the longest only in a campaign. Each must pass, and its summary must
fit on a screen.

Together they must reach every fault, coverage point and checker."""

import functools
import json
import os
import sys
import tempfile
from pathlib import Path
from unittest import SkipTest

import built
import cases
import commands
import pytest
import sink_servers
from screens import PASS, screen_lines

pytestmark = [
    pytest.mark.slow,
    pytest.mark.shrinks_and_repeats,
]

TESTS = built.ROOT / "tests"
WAGGLE, RENDER = built.WAGGLE, built.file("tests/reports/render_results")
SCRATCH = tempfile.TemporaryDirectory()
OUT = Path(SCRATCH.name)
WITH_OWN_SINKS = [*TESTS.glob("*/all-faults*.yaml"), TESTS / "storage-checks/reference-run.yaml"]
SEEDS_WITH_OWN_SINKS = "4" if cases.CAMPAIGN else "1"
FURTHER_SEEDS = "2..4"
BATCH = 20


def output_of(*command, code=0):
    """Some scenarios of scenarios/regressions show their bug only if freed memory is changed."""
    return commands.execute(*command, code=code, variables={"MALLOC_PERTURB_": "85"}).stdout


def sweep(name, seeds, *paths):
    """Returns the summary and the results. With few seeds, a fault or step may always miss."""
    options = ["--seeds", seeds, "--repeat", "0", "--quiet", "--out", OUT / name]
    summary = output_of(WAGGLE, "run", *paths, *options, code=(0, 4))
    return summary, json.loads((OUT / name / "results.json").read_text())


@functools.cache
def examples():
    folder = built.ROOT / "scenarios"
    lines = Path(__file__).with_name("long_scenarios.txt").read_text().splitlines()
    long = {folder / line for line in lines if not line.startswith("#")}
    paths = set(folder.rglob("*.yaml"))
    assert long <= paths, "long_scenarios.txt names a missing file"
    return sweep("examples", "1", *sorted(paths if cases.CAMPAIGN else paths - long))


def unreached(results):
    kinds = results["reached"].items()
    return {(kind, name) for kind, rows in kinds for name in rows if not rows[name]["count"]}


def start_servers():
    try:
        redis, postgres = sink_servers.redis(), sink_servers.postgres()
    except SkipTest:
        sys.exit("the proxy's faults need Redis and PostgreSQL, which script/bootstrap installs")
    postgres.query("CREATE TABLE records (run text, part int, pos bigint)")
    os.environ.update(REDIS_PORT=str(redis.port), POSTGRES_PORT=str(postgres.port))


def fits(summary):
    labels = ("PASSED  ", "INCOMPLETE  ", "NOT TESTED  ")
    return screen_lines(summary) <= PASS and summary.startswith(labels)


def test_every_example_passes_and_its_summary_fits():
    summary, results = examples()
    assert len(results["runs"]) > 300 and fits(summary), summary
    with_services = [run for run in results["runs"] if Path(run["path"]).parent.name == "services"]
    assert {run["verdict"] for run in with_services} == {"passed"}
    one = OUT / "results.json"
    for run in results["runs"]:  # the program computes the summary again
        one.write_text(json.dumps(results | {"runs": [run], "summary": []}))
        summary = output_of(RENDER, one, "human", "waggle-out/20260101T000000Z-1")
        cases.expect(run["scenario"], fits(summary), summary)


def test_every_example_is_complete_with_its_own_seeds():
    results = examples()[1]
    paths = {run["scenario"]: run["path"] for run in results["runs"]}
    for each in results["summary"]:
        if each.get("incomplete"):
            output_of(WAGGLE, "run", paths[each["scenario"]], "--repeat", "0", "--quiet")


def test_everything_is_reached(own_servers):
    start_servers()
    results = examples()[1]
    missing = unreached(results)
    assert missing, "only the scenarios with their own sinks have file and TCP faults"
    missing &= unreached(sweep("sinks", SEEDS_WITH_OWN_SINKS, *sorted(WITH_OWN_SINKS))[1])
    paths = [run["path"] for run in sorted(results["runs"], key=lambda run: run["events"])]
    while missing and paths:
        print(f"not reached yet: {sorted(missing)}", flush=True)
        batch, paths = paths[:BATCH], paths[BATCH:]
        missing &= unreached(sweep(f"further-{len(paths)}", FURTHER_SEEDS, *batch)[1])
    assert not missing, f"never reached: {sorted(missing)}"
