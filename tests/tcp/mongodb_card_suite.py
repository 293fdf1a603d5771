#!/usr/bin/env python3
"""The report card against a real MongoDB: correct exporters with PyMongo and with libmongoc pass,
and defects that need an error from the server are found by it, and by nothing else."""

import json
import os
import sys
from unittest import SkipTest

from tcp_runs import HERE, harness, scenario

# isort: split
import mongodb_server  # type: ignore

case = harness.case
DATABASE_CASES = ("each-db-error", "db-failover", "each-db-shutdown", "each-db-overload")
BROKEN_CONNECTIONS = ("each-reset", "each-lost-response", "each-request-kill")
DEFECTS = {
    "bulk-errors-are-duplicates": "inserts",
    "ignores-write-errors": "upserts",
    "drops-rejected-batch": "upserts",
    "error-means-not-written": "transaction",
}


def sink():
    address = mongodb_server.replica_set().address
    return {"database": f"mongodb://{address}/sink?replicaSet=rs&socketTimeoutMS=2000"}


def with_pymongo(design, **args):
    return {
        "type": "stdio",
        "sink": sink(),
        "command": [sys.executable, "-B", str(HERE / "mongodb_exporter.py")],
        "environment": mongodb_server.environment(),
        "args": {"url": "${sink.url}", "design": design, **args},
    }


def with_libmongoc():
    keys = {"sink": sink(), "args": {"url": "${sink.url}"}}
    if "WAGGLE_MONGOC_EXPORTER" not in os.environ:
        raise SkipTest("tool: libmongoc is missing")
    return {"path": os.environ["WAGGLE_MONGOC_EXPORTER"], **keys}


def card(exporter, *options, only=()):
    """The verdicts by case. Drivers pause after each broken connection, so many runs overlap."""
    options += ("--only", ",".join(only)) if only else ()
    usual = ["-j", 6, "--quiet", "--format", "json", "--out", harness.new_folder()]
    done = harness.execute(harness.WAGGLE, "plugin", "test", scenario(exporter), *usual, *options)
    assert done.returncode in (0, 1), done.stderr
    return {one["name"]: one for one in json.loads(done.stdout)["situations"]}


def passes(cases, required):
    assert not [one for one in cases.values() if one["verdict"] == "failed"], cases
    assert all(cases[name]["verdict"] == "passed" for name in required), cases


@case
def correct_exporters_pass_the_whole_card():
    for exporter in (with_libmongoc(), with_pymongo("transaction")):
        passes(card(exporter), (*DATABASE_CASES, *BROKEN_CONNECTIONS, "each-stall", "long-outage"))
    for seed in harness.FURTHER_SEEDS:
        passes(card(with_libmongoc(), "--seed", seed, only=DATABASE_CASES), DATABASE_CASES)


@case
def pymongo_passes_the_database_cases_with_3_seeds():
    for seed, design in enumerate(("transaction", "inserts", "upserts"), 2):
        passes(card(with_pymongo(design), "--seed", seed, only=DATABASE_CASES), DATABASE_CASES[:3])


@case
def only_errors_from_the_server_reveal_these_defects():
    for bug, design in DEFECTS.items():
        cases = card(with_pymongo(design, bug=bug), only=("each-db-error", *BROKEN_CONNECTIONS))
        assert cases.pop("each-db-error")["verdict"] == "failed", bug
        passes(cases, BROKEN_CONNECTIONS)


if __name__ == "__main__":
    harness.main()
