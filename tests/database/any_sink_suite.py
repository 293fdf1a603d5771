"""Sinks without `sink.database` in the scenario: `sink.rows`, and the option `--database`."""

import json
import re
import shlex
import sys
from pathlib import Path

import pytest
from commands import waggle
from tcp_runs import NAMES, Run, harness, scenario, sink_servers

HERE = Path(__file__).resolve().parent

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]

TABLES = """CREATE TABLE exporter_position (partition_id int PRIMARY KEY, position bigint);
CREATE TABLE jobs (key bigint PRIMARY KEY, process_instance_key bigint,
    element_instance_key bigint, state text, worker text, assignee text, trace text)"""
ROWS = "SELECT json_build_object('table', 'jobs', 'row', jobs, 'key', ARRAY['key']) FROM jobs"


def exporter(sink=None, **args):
    server, name = sink_servers.postgres(), next(NAMES)
    server.query(f"CREATE DATABASE {name}")
    server.query(TABLES, "-d", name)
    queries = {"rows": ROWS, "clear": "TRUNCATE jobs, exporter_position"}
    keys = {key: shlex.join([*server.client, sql, "-d", name]) for key, sql in queries.items()}
    keys |= {"proxy": server.address, **(sink or {})}
    url = "postgresql://postgres@${sink.host}:${sink.port}/" + name
    return {
        "type": "stdio",
        "command": [sys.executable, "-BS", str(HERE / "projection.py")],
        "args": {"url": url, "replays": False, "types": ["JOB"], **args},
        "sink": {key: value for key, value in keys.items() if value},
    }


@pytest.mark.costly
def test_listed_rows_get_the_model():
    done = Run(exporter()).passes()
    for part in "jobs: one row for each JOB key", "assignee always null; trace generated":
        assert part in "".join(done.result["sink_model"]), done.result["sink_model"]
    wrong = Run(exporter(defect="swaps-columns"))
    assert wrong.finds("sink-state").violations[0]["reason"] == "swapped-columns", wrong
    wrong.replays()


@pytest.mark.parametrize(
    "words",
    [["run", "--seed", 7], ["test", "--only", "steady", "--workload", "own", "-j", 1]],
    ids=["run", "test"],
)
def test_a_database_option_gives_a_scenario_its_sink(words):
    command = [sys.executable, "-BS", str(HERE / "to_database.py")]
    args = {"url": "${sink.url}", "types": ["JOB"], "batch": 2}
    path = scenario({"type": "stdio", "command": command, "args": args})
    url = f"redis://{sink_servers.redis().address}"
    options = ["--database", url, "--args", "defect: loses-one", "--shrink", "off"]
    done = waggle(*words, path, *options, code=1)
    assert "ack-soundness" in done.stdout, done
    repeat = re.search(r"waggle ((run|replay) .*)", done.stdout)[1]
    again = waggle(*shlex.split(repeat), code=1)
    assert "ack-soundness" in again.stdout, again


@pytest.mark.costly
@pytest.mark.details
def test_a_scenario_says_if_its_assertions_did_not_run():
    target = scenario(exporter({"assert": "true"}))
    cluster = harness.ONE_BROKER | {"skipRecords": [1]}
    own = harness.scenario({"id": "mine"}, cluster=cluster, seeds={"demo": 1}, verify="brief")
    card = waggle("test", target, "--scenario", own).stdout
    assert "1 of 1 seeds checked, without assertions" in card, card


@pytest.mark.costly
def test_a_wrong_listing_is_an_error_and_blames_no_exporter():
    row = {"table": "jobs", "row": {"id": "x"}}
    lines = [
        ([1], "line 1 of sink.rows"),
        (row | {"keys": ["id"]}, "keys"),
        (row | {"key": ["other", 1]}, "lists of the row's columns"),
        (row | {"hex": ["id"]}, "hexadecimal"),
    ]
    commands = [(shlex.join(["echo", json.dumps(line)]), why) for line, why in lines]
    commands += [("exit 7", "code 7"), ("echo no such table >&2; exit 1", "no such table")]
    mine = exporter()
    for command, why in commands:
        done = Run(mine | {"sink": mine["sink"] | {"rows": command}})
        assert done.code == 2 and why in done.errors, done
        assert not done.violations, done


def test_rows_of_a_server_need_its_address_and_a_way_to_empty_them():
    for sink, why in [
        ({"clear": None}, "`rows` needs `clear`"),
        ({"proxy": None}, "`${sink.port}` needs `proxy`"),
        ({"database": "${env.URL}"}, "mutually exclusive"),
        ({"rows": "cat ${run.folder}/rows"}, "cannot refer to the run"),
    ]:
        keys = {"proxy": "127.0.0.1:1", "rows": "true", "clear": "true"} | sink
        mine = {"type": "stdio", "command": ["true"], "args": {"port": "${sink.port}"}}
        mine["sink"] = {key: value for key, value in keys.items() if value}
        assert why in waggle("check", scenario(mine), code=2).stderr
