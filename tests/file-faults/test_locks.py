"""`file.locked` with an exporter that has its own busy handler."""

from pathlib import Path

import built
import commands
import pytest


@pytest.mark.slow
@pytest.mark.parametrize(
    ("attempts", "sleep_us", "code"),
    [(1000, 1000, 1), pytest.param(5, 500_000, 1, marks=pytest.mark.campaign), (10**9, 100_000, 0)],
)
def test_one_hit_of_a_lock_outlasts_a_handler_that_gives_up(waggle, attempts, sleep_us, code):
    source = Path(__file__).with_name("busy_handler.c")
    flags = f"-I{built.ROOT / 'engine/include'}", f"-DATTEMPTS={attempts}", f"-DSLEEP_US={sleep_us}"
    commands.must("cc", "-shared", "-fPIC", *flags, source, "-lsqlite3", "-o", "mine.so")
    Path("schema.sql").write_text(
        "CREATE TABLE records (partition_id INT, position INT PRIMARY KEY);", encoding="utf-8"
    )
    exporter = {"id": "mine", "path": "./mine.so", "args": {"file": "${sink.database}"}}
    scenario = {
        "cluster": {"brokers": 1, "replicationFactor": 1},
        "workload": [{"process": "one-task", "rate": "1/s", "until": "3s"}],
        "exporters": [{**exporter, "sink": {"database": "sqlite", "schema": "schema.sql"}}],
        "faults": [{"at": "1s", "fault": "file.locked", "times": 1}],
        "verify": "brief",
    }
    done = waggle(
        "run", commands.write_scenario(scenario), "--seed", 1, "--require-complete", code=code
    )
    assert ("file.locked hits mine" in done.stdout) == (code == 1)
