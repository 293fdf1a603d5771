"""`extends`: merging, paths, errors and saved copies."""

import json
import os
import random
import re
from pathlib import Path

import cases
import commands
import pytest
import yaml

pytestmark = pytest.mark.no_extra_runs

HEAD = {"apiVersion": "waggle/v1alpha1", "name": "child"}
BASE = {
    "workload": [{"process": "one-task", "rate": "2/s", "until": "3s"}],
    "exporters": [{"id": "a", "type": "recorder"}],
    "verify": "brief",
}


def write_yaml(path, document):
    text = document if isinstance(document, str) else yaml.safe_dump(document, sort_keys=False)
    commands.write(path, text)


def merged(lower, upper):
    if not isinstance(lower, dict) or not isinstance(upper, dict):
        return upper
    return {**lower, **{key: merged(lower.get(key), value) for key, value in upper.items()}}


def some_keys(rng, choices):
    return {key: value for key, value in choices.items() if rng.random() < 0.5}


def drawn_layer(rng):
    cluster = {"partitions": rng.randint(1, 3), "brokers": rng.randint(3, 4)}
    fault = {"fault": "broker.kill", "target": {"broker": 1}, "for": "1s"}
    faults = [fault | {"at": f"{at}s"} for at in (1, 4)[: rng.randint(0, 2)]]
    return some_keys(
        rng,
        {
            "cluster": some_keys(rng, cluster),
            "seeds": some_keys(rng, {"demo": rng.randint(1, 9), "ci": rng.randint(1, 9)}),
            "faults": faults,
            "exporters": [{"id": rng.choice("abc"), "type": "recorder"}],
            "duration": f"{rng.randint(1, 4)}s",
        },
    )


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(100 if cases.CAMPAIGN else 8))
def test_a_chain_of_files_is_saved_like_their_merge(waggle, seed):
    rng = random.Random(seed)
    whole, last = BASE, "base.yaml"
    write_yaml(last, {**BASE, "name": "other", "question": "Not inherited?"})
    count = rng.randint(1, 8)
    for number in range(1, count + 1):
        path = os.path.join(rng.choice([".", "x", "x/y", "z"]), f"{number}.yaml")
        layer = {**(HEAD if number == count else {}), **drawn_layer(rng)}
        write_yaml(path, {**layer, "extends": os.path.relpath(last, os.path.dirname(path))})
        whole, last = merged(whole, layer), path
    write_yaml("whole.yaml", whole)
    waggle("run", last, "--seed", 1, "--out", "a")
    waggle("run", "whole.yaml", "--seed", 1, "--out", "b")
    first, second = (Path(out, "scenarios/child.yaml").read_text("utf-8") for out in "ab")
    assert yaml.safe_load(first) == yaml.safe_load(second)


@pytest.mark.parametrize(
    ("base", "place", "message"),
    [
        ("verify: brief\ncluster: { brokerz: 3 }\n", "team/base.yaml:2:12", "brokerz: 3 }"),
        ("verify: brief\nverify: full\n", "team/base.yaml:2:1", "verify"),
        ("- 1\n", "team/base.yaml:1:1", "expected a mapping"),
        ("apiVersion: waggle/v9\n", "team/base.yaml:1:13", "unsupported format version"),
        ("\nextends: ../child.yaml\n", "team/base.yaml:2:10", "a cycle"),
        ("extends: none.yaml\n", "team/base.yaml:1:10", "team/none.yaml: the file cannot be read"),
        ("extends: [a.yaml]\n", "team/base.yaml:1:10", "expected the path of one file"),
    ],
)
def test_an_error_names_the_file_and_line_that_have_it(waggle, base, place, message):
    write_yaml("team/base.yaml", base)
    write_yaml("team/middle.yaml", "extends: base.yaml\ncluster: { partitions: 2 }\n")
    write_yaml("child.yaml", {**HEAD, "extends": "team/middle.yaml", **BASE})
    errors = waggle("check", "child.yaml", code=2).stderr
    assert errors.startswith(f"{place}: error")
    assert message in errors


def test_a_chain_of_nine_base_files_is_rejected(waggle):
    for number in range(9):
        write_yaml(f"{number}.yaml", {**HEAD, "extends": f"{number + 1}.yaml"})
    write_yaml("9.yaml", BASE)
    waggle("check", "1.yaml")
    assert "at most 8 base files" in waggle("check", "0.yaml", code=2).stderr
    assert "only be written" in waggle("run", "1.yaml", "--set", "extends=9.yaml", code=2).stderr


@pytest.mark.slow
def test_a_shrunk_copy_needs_no_base_file(waggle):
    limit = {"that": "reached", "event": "exporter.export", "max": 1}
    write_yaml("team/base.yaml", {**BASE, "expect": [limit]})
    write_yaml("child.yaml", {**HEAD, "extends": "team/base.yaml"})
    waggle("run", "child.yaml", "--seed", 1, "--out", "out", "--shrink", "20s", "-j", 1, code=1)
    Path("team/base.yaml").unlink()
    for copy in ("out/scenarios/child.yaml", "out/runs/child/1/shrunk.yaml"):
        done = waggle("replay", copy, "--seed", 1, "--format", "json", code=1)
        assert json.loads(done.stdout)["runs"][0]["violations"][0]["reason"] == "event-count"


@pytest.mark.details
def test_shards_with_different_base_files_are_not_merged(waggle):
    write_yaml("child.yaml", {**HEAD, "extends": "base.yaml"})
    for shard in (1, 2):
        write_yaml("base.yaml", {**BASE, "duration": f"{shard}s"})
        waggle("run", "child.yaml", "--seeds", 2, "--shard", f"{shard}/2", "--out", f"s/{shard}")
    said = [
        waggle("merge", "s", "--out", "merged", code=2).stderr,
        waggle("diff", "s/1", "s/2", code=1).stdout,
        waggle("run", "child.yaml", "--seeds", 2, "--shard", "1/2", "--out", "s/1", "--resume",
               code=2).stderr,
    ]  # fmt: skip
    assert all("base.yaml" in text and "exporter code" not in text for text in said), said


def test_a_run_names_the_lines_of_inherited_entries(waggle):
    write_yaml(
        "team/base.yaml",
        "expect:\n"
        "  - { that: reached, event: exporter.export, min: 1 }\n"
        "  - { that: reached, event: exporter.export, max: 1 }\n"
        "faults: [{ at: 1s, fault: broker.kill, target: { leaderOf: 1 }, for: 1s }]\n",
    )
    write_yaml("team/middle.yaml", "extends: base.yaml\n")
    write_yaml("own/child.yaml", {**HEAD, "extends": "../team/middle.yaml", **BASE})
    words = ["own/child.yaml", "--seed", 1, "--out", "out", "--shrink", "20s", "-j", 1]
    done = waggle("run", *words, "--reporter", "github", code=1)
    assert "(base.yaml:3)" in done.stdout
    assert re.search(r"::error file=\S*team/base.yaml,line=3,", done.stderr)
    run = json.loads(Path("out/results.json").read_text("utf-8"))["runs"][0]
    entries = [*run["violations"], *run["limits"], *run["availability"]["recoveries"]]
    assert [each["line"] for each in entries] == [3, 2, 3, 4]
    assert {each["base_file"] for each in entries} == {"../team/base.yaml"}
    assert "in line 3 of ../team/base.yaml" in run["violations"][0]["message"]
    assert "(base.yaml:3)" in Path("out/report.html").read_text("utf-8")
    # The minimum in the other line must not prevent shrinking.
    assert Path("out/runs/child/1/shrunk.yaml").exists()


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_base_file_as_an_editor_saves_it(waggle, encoding):
    write_yaml("child.yaml", {**HEAD, "extends": "base.yaml", **BASE})
    Path("base.yaml").write_bytes("cluster:\r\n  brokers: 3\r\n".encode(encoding))
    waggle("check", "child.yaml")
    Path("base.yaml").write_bytes("cluster:\r\n  brokers: 3\u200b\r\n".encode(encoding))
    errors = waggle("check", "child.yaml", code=2).stderr
    assert errors.startswith("base.yaml:2:12: error")
    assert "column 13 has" in errors


FOREIGN = [
    "hunter2\n",
    "machine example.org login me password hunter2\n",
    "db:5432:*:me:hunter2\n",
    '{"name": "me", "token": "hunter2"}',
    "hunter2: a\nhunter2: b\n",
    "password: *hunter2\n",
    "password: !hunter2 x\n",
    "password: hunter2: [\n",
    "path: waggle/vault\npin: hunter2\n",
    "name: me\n\tpin: hunter2\n",
    "{ apiVersion: v1, kind: Secret, data: hunter2 }",
    "services: { db: { password: hunter2 } }",
]


@pytest.mark.parametrize("text", FOREIGN)
@pytest.mark.details
def test_an_error_does_not_quote_a_file_that_is_no_scenario(waggle, text):
    write_yaml("private", text)
    write_yaml("child.yaml", {**HEAD, "extends": "private", **BASE})
    history = {"id": "a", "type": "recorder", "sink": {"history": "private"}}
    write_yaml("history.yaml", {**HEAD, **BASE, "exporters": [history]})
    for words in (
        ["check", "child.yaml"],
        ["check", "private"],
        ["run", "history.yaml", "--seed", 1],
        ["diff", "private", "private"],
    ):
        done = waggle(*words, code=2)
        assert "private:" in done.stdout + done.stderr
        assert "hunter2" not in done.stdout + done.stderr


def test_a_database_does_not_quote_a_schema_that_is_no_sql(waggle):
    write_yaml("private", FOREIGN[0])
    sink = {"database": "sqlite", "schema": "private"}
    exporter = {"id": "a", "type": "stdio", "command": ["true"], "sink": sink}
    exporter["args"] = {"file": "${sink.database}"}
    write_yaml("child.yaml", {**HEAD, **BASE, "exporters": [exporter]})
    errors = waggle("run", "child.yaml", "--seed", 1, code=2).stderr
    assert "no SQL statement" in errors
    assert "hunter2" not in errors


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("apiversion: waggle/v1alpha1\nname: s\n", "apiversion: unknown key"),
        ("apiVersion:waggle/v1alpha1\nname: s\n", "  name: s\n"),
        ("apiVersion: v1\nname: s\nworkload: []\n", "unsupported format version `v1`"),
        ("name: s\nload: 1\nworkload: []\n", "load: unknown key"),
        ("name: s\nworklod: []\n", "did you mean `workload`?"),
        ("name: s\nworklod: []\n", "the key `apiVersion` is missing"),
    ],
)
def test_a_scenario_with_a_mistake_keeps_its_helpful_error(waggle, text, said):
    write_yaml("own.yaml", text)
    assert said in waggle("check", "own.yaml", code=2).stderr


def test_a_base_file_with_a_typo_needs_no_version(waggle):
    write_yaml("base.yaml", "worklod: []\n")
    write_yaml("child.yaml", {**HEAD, "extends": "base.yaml"})
    errors = waggle("check", "child.yaml", code=2).stderr
    assert "did you mean `workload`?" in errors
    assert "apiVersion" not in errors


@pytest.mark.parametrize("path", ["pipe", "/dev/zero"])
def test_a_pipe_or_device_is_refused_at_once(waggle, path):
    os.mkfifo("pipe")
    history = {"id": "a", "type": "recorder", "sink": {"history": path}}
    for keys in ({"extends": path}, {"exportersFrom": path}, {"exporters": [history]}):
        write_yaml("child.yaml", {**HEAD, **BASE, **keys})
        assert "not a regular file" in waggle("check", "child.yaml", code=2).stderr


AT_LEAST_ONE = {"name": "exported", "min": 1}


def write_limits(figure="lost", **keys):
    """The inherited limit cannot be met."""
    write_yaml("base.yaml", {**BASE, "expect": [{"that": "figure", "name": "exported", "max": 1}]})
    own = [{"that": "figure", "name": figure, "max": 10**6}]
    write_yaml("middle.yaml", {"extends": "base.yaml", "expect": own, **keys})
    write_yaml("child.yaml", {**HEAD, "extends": "middle.yaml"})


def test_limits_are_inherited_through_several_files(waggle):
    write_limits()
    assert "base.yaml" in waggle("run", "child.yaml", "--seed", 1, code=1).stdout


@pytest.mark.parametrize(
    ("keys", "code"),
    [
        ({"inheritedExpect": "keep"}, 1),
        ({"inheritedExpect": "keep", "figure": "exported"}, 0),
        ({"inheritedExpect": "keep", "expect": [{"that": "figure", **AT_LEAST_ONE}]}, 1),
        ({"inheritedExpect": "drop"}, 0),
        ({"inheritedExpect": "both"}, 2),
        ({"figure": "exported"}, 0),
        ({"expect": []}, 0),
    ],
)
def test_inherited_limits_are_kept_or_dropped_on_purpose(waggle, keys, code):
    write_limits(**keys)
    waggle("run", "child.yaml", "--seed", 1, code=code)
