"""Report cards against real servers.

One client of each protocol runs the whole card. Further clients run the cases that depend on the
client library. Each names the cases that it may skip; any other skip fails the test."""

import json

import cases
import commands
from tcp_runs import Run, harness

DATABASE_CASES = ("each-db-error", "db-failover", "each-db-shutdown", "each-db-overload")
BROKEN_CONNECTIONS = ("each-reset", "each-lost-response", "each-request-kill")
TIMEOUTS = ("each-stall", "each-late-request", "each-half-open")
OUTAGES = ("sink-down", "sink-down-for-long", "db-rewind")
CLIENT_CASES = ("steady", *OUTAGES, *DATABASE_CASES, *BROKEN_CONNECTIONS, *TIMEOUTS)
SMOKE_CASES = {"steady", "sample-log", "mixed-sink-faults", "mixed-restarts", "mixed-values"}
SMOKE_CASES |= {"mixed-histories", "mixed-operations"}
SMOKE_TYPES = None if cases.CAMPAIGN else ["JOB", "VARIABLE"]


def run_card(path, *options, only=(), secret=None):
    """Returns the results by the names of their cases. It shrinks only if `options` say so."""
    options += () if "--shrink" in options else ("--shrink", "off")
    options += ("--only", ",".join(only)) if only else ()
    usual = ["--quiet", "--format", "json", "--out", harness.new_folder() / "out"]
    done = commands.waggle("test", path, *usual, *options, code=None)
    assert done.stdout, done.stderr
    assert not secret or secret not in done.stdout + done.stderr
    results = commands.cases_of(json.loads(done.stdout))
    is_untested = all(each["verdict"] == "skipped" for each in results.values())
    assert done.returncode in ((0, 4) if is_untested else (0, 1)), done.stdout + done.stderr
    return results


def assert_smoke_test_passes(path):
    results = run_card(path, "--smoke", "-j", 1)
    others = {name: each for name, each in results.items() if each["verdict"] != "passed"}
    assert results.keys() - others.keys() >= SMOKE_CASES, others
    assert all(each["verdict"] == "skipped" for each in others.values()), others


def loses_records(exporter, error, **trigger):
    fault = {"fault": "db.error", "error": error, "times": 1, **(trigger or {"at": "2s"})}
    done = Run(exporter, fault).finds("ack-soundness")
    assert done.count("fault.effect.db.error") > 0, done.result["counters"]


def expect_passes(results, required, skips=()):
    """Only a case that is not `required` may be inapplicable without being listed in `skips`."""
    wrong = [f"{name}: missing" for name in required if name not in (*results, *skips)]
    for name, result in results.items():
        may_skip = name in skips or (result.get("applies") is False and name not in required)
        if result["verdict"] != "passed" and not (result["verdict"] == "skipped" and may_skip):
            wrong.append(f"{name}: {result['verdict']}: {result['happened']}")
    assert not wrong, "\n".join(wrong)


def passes_further_seeds(card, exporter):
    for seed in harness.FURTHER_SEEDS:
        expect_passes(card(exporter, "--seed", seed, only=DATABASE_CASES), DATABASE_CASES)


def passes_whole_card(card, exporter, skips=()):
    expect_passes(card(exporter), CLIENT_CASES, skips)
    passes_further_seeds(card, exporter)


def passes_client_cases(card, exporter, skips=()):
    """Clients differ most in the database cases, so these keep all their fault points."""
    others = [name for name in CLIENT_CASES if name not in DATABASE_CASES]
    results = card(exporter, "--quick", only=others) | card(exporter, only=DATABASE_CASES)
    expect_passes(results, CLIENT_CASES, skips)
    passes_further_seeds(card, exporter)
