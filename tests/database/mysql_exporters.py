"""The two exporters for MySQL as entries of a scenario. The suites import tcp_runs first."""

import os
import sys
from pathlib import Path
from unittest import SkipTest

import python_packages  # type: ignore

PASSWORD = "quiet-Lantern-42"
ARGS = {key: f"${{sink.{key}}}" for key in ("host", "port", "user", "password", "database")}


def pymysql(url, sink=None, **args):
    path = f"PYTHONPATH={python_packages.install('PyMySQL==1.1.2')}"
    program = Path(__file__).with_name("mysql_exporter.py").resolve()
    return {
        "type": "stdio",
        "command": ["env", path, sys.executable, "-BS", str(program)],
        "args": ARGS | args,
        "sink": {"database": url, **(sink or {})},
    }


def libmariadb(url):
    if "WAGGLE_MARIADB_EXPORTER" not in os.environ:
        raise SkipTest("tool: libmariadb is not installed")
    return {"path": os.environ["WAGGLE_MARIADB_EXPORTER"], "args": ARGS, "sink": {"database": url}}
