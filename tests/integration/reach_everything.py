#!/usr/bin/env python3
"""Fails if no scenario reaches some fault, coverage point or checker.

usage: reach_everything.py WAGGLE OUTPUT_FOLDER"""

import os
import subprocess
import sys
from pathlib import Path
from unittest import SkipTest

TESTS = Path(__file__).resolve().parents[1]
sys.path.append(str(TESTS / "lib"))
import sink_servers  # type: ignore  # noqa: E402


def main():
    waggle, out = sys.argv[1:]
    scenarios = [
        TESTS.parent / "scenarios",
        *sorted(TESTS.glob("*/all-faults*.yaml")),
        TESTS / "storage-checks" / "reference-run.yaml",
    ]
    options = ["--seeds", "4", "--repeat", "0", "--quiet", "--require-reached", "--out", out]
    try:
        variables = {**os.environ, "REDIS_PORT": str(sink_servers.redis().port)}
        postgres = sink_servers.postgres()
    except SkipTest:
        sys.exit("the proxy's faults need Redis and PostgreSQL, which script/bootstrap installs")
    postgres.query("CREATE TABLE records (run text, part int, pos bigint)")
    variables["POSTGRES_PORT"] = str(postgres.port)
    command = [waggle, "run", *scenarios, *options]
    return subprocess.run(command, env=variables, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
