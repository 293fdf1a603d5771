"""For tests that let Waggle start the server. Those that inspect or configure it, or whose exporter
cannot log in, use sink_servers.py."""

import os
import shutil
from pathlib import Path
from unittest import SkipTest

import mongodb_server
import mysql_servers
import sink_servers


def named(name: str) -> str:
    """The value for `sink.database`. Skips the test if that server is not installed."""
    if name == "postgresql":
        sink_servers.postgres_program("postgres")
    elif name == "mariadb":
        mysql_servers._program("mariadbd")
    elif name == "mongodb" and shutil.which("mongod") is None:
        os.environ["PATH"] += f":{Path(mongodb_server._program()).parent}"
    elif name == "redis" and shutil.which("redis-server") is None:
        raise SkipTest("tool: Redis is missing")
    return name
