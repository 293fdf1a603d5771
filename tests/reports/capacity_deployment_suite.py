"""`waggle capacity` on the whole deployment: search engine, backups, and the user's own files."""

import json
from collections import Counter
from pathlib import Path

import pytest
from commands import waggle, write

pytestmark = pytest.mark.slow

GIB = 1 << 30
DAY_NS = 86400 * 10**9
HEAD = "apiVersion: waggle/v1alpha1\nname: s\nverify: brief\n"
SINGLE = "cluster: { brokers: 1, replicationFactor: 1, exportRate: 200/s }\n"
# It makes the short runs of an estimate smaller.
SLOW = ("--set", "cluster.exportRate=200/s")
VALUES = """global: { image: { tag: 8.7.10 } }
zeebe:
  clusterSize: "1"
  partitionCount: "1"
  replicationFactor: "1"
  retention: { enabled: true, minimumAge: 30d }
"""
VOLUMES = "elasticsearch:\n  master: { replicaCount: 2, persistence: { size: 8Gi } }\n"


def capacity(text, *words, code=0):
    return waggle("capacity", write("given.yaml", text), "--time-budget", "10m", *words, code=code)


def estimate(text, *words, code=0):
    return json.loads(capacity(text, "--format", "json", *words, code=code).stdout)


def test_a_search_engine_that_fills_up_decides_the_verdict():
    printed = capacity(VALUES + VOLUMES, "--rate", "2/s", *SLOW).stdout
    assert "The search engine's 16.0 GiB are full after" in printed, printed
    assert "change services.diskSize" in printed, printed


def test_names_of_the_file_and_the_outage_can_be_varied():
    ages, outages = "zeebe.retention.minimumAge=5d,30d", "outage=1h,2h"
    words = ["--rate", "2/s", *SLOW, "--vary", ages, "--vary", outages]
    rows = estimate(VALUES + VOLUMES, *words)["rows"]
    assert [row["disks_suffice"] for row in rows] == [True, True, False, False]
    assert [row["estimate"]["outage"]["duration_ns"] // 10**9 for row in rows] == [3600, 7200] * 2
    (engine,), (sink,) = rows[2]["estimate"]["search_engines"], rows[2]["estimate"]["sinks"]
    assert engine["disk_bytes"] == 16 * GIB
    days = 16 * GIB / sink["bytes_per_day"]
    assert engine["full_after_ns"] == pytest.approx(days * DAY_NS, rel=0.001)


def test_a_table_shows_the_size_of_the_sink_if_it_differs():
    words = ["--rate", "2/s", *SLOW, "--vary", "exporters.args.retention.minimumAge=7d,30d"]
    assert "sink size" in capacity(VALUES, *words).stdout


def test_an_exporter_keeps_its_column_where_it_is_alone():
    keys = dict.fromkeys(["clusterSize", "partitionCount", "replicationFactor"], 1)
    keys |= {"image": {"tag": "8.8.3"}, "exporters": {"zeebe": {"enabled": True}}}
    values = json.dumps({"orchestration": keys})
    words = ["--rate", "1/s", *SLOW, "--vary", "orchestration.exporters.zeebe.enabled=true,false"]
    printed = capacity(values, *words, "--show", "sinkSteadySize").stdout
    assert "size of camundaexporter" in printed and "sink size" not in printed, printed


def test_a_variable_of_a_compose_file_can_be_set():
    prefix = "ZEEBE_BROKER_EXPORTERS_ELASTICSEARCH"
    variables = [
        f"{prefix}_CLASSNAME=io.camunda.zeebe.exporter.ElasticsearchExporter",
        f"{prefix}_ARGS_RETENTION_ENABLED=true",
        f"{prefix}_ARGS_RETENTION_MINIMUMAGE=30d",
    ]
    broker = {"image": "camunda/zeebe:8.7.0", "environment": variables}
    words = ["--rate", "2/s", *SLOW, "--set", f"{prefix}_ARGS_RETENTION_MINIMUMAGE=9d"]
    printed = capacity(json.dumps({"services": {"zeebe": broker}}), *words).stdout
    assert "after 9 days" in printed, printed


def test_one_more_day_is_offered_before_more_indices():
    changes = estimate(VALUES.replace("30d", "3d"), "--rate", "2/s", *SLOW)["changes"]
    assert [(change["to"]) for change in changes] == ["4d", "yyyy-MM-dd-HH"]
    fix = f"{changes[0]['key']}=4d"
    assert not estimate(VALUES, "--rate", "2/s", *SLOW, "--set", fix)["changes"]


@pytest.mark.parametrize(
    ("text", "words", "message"),
    [
        ("zeebe:\n  client:\n    security: { plaintext: true }\n", [], "configures a client"),
        ("camunda.client.mode: saas\n", ["--rate", "1/s"], "configures a client"),
        (VALUES.replace("tag: ", "tag:\u00a0 "), [], "line 1: found a no-break space"),
        (VALUES.replace("Age: ", "Age: \u00a0"), ["--rate", "1/s"], "line 6: found a no-break"),
        (VALUES.replace("  cluster", "\tcluster"), ["--rate", "1/s"], "line 3: found a tab"),
        (VALUES, ["--vary", "zeebe.retention.minimumAg=1d,2d"], "has no setting"),
        (VALUES, ["--set", "pvcSize=large"], "`large` is not a size"),
    ],
    ids=["client", "flat-client", "space-in-key", "space-in-value", "tab", "name", "value"],
)
def test_errors_name_the_users_file(text, words, message):
    error = capacity(text, *words, code=2).stderr
    assert message in error and "given.yaml" in error and "deployment-" not in error, error


@pytest.mark.parametrize(("crashes", "speeds_up"), [("100%", True), ("20%", False)])
def test_growth_that_speeds_up_gets_no_estimate(crashes, speeds_up):
    workers = f"workers: {{ timeout: 20s, crash: {crashes} }}"
    load = f"workload: [{{ process: one-task, rate: 1000/d, until: 4h, {workers} }}]\n"
    text = HEAD + SINGLE + load + "exporters: [{ id: mine, type: recorder }]\n"
    answer = estimate(text, code=4 if speeds_up else 0)
    assert ("open jobs accumulate" in (answer["growth_speeds_up"] or "")) == speeds_up
    assert (answer["longest_outage_ns"] is None) == speeds_up


@pytest.mark.parametrize(
    ("continuous", "every", "period"), [("true", 180, 1), ("true", 70, 3), ("false", 70, 3)]
)
def test_the_size_of_backups_agrees_with_a_run(continuous, every, period):
    backup = f"{{ store: simulated, continuous: {continuous}, every: {every}s, keep: 6m }}"
    cluster = "brokers: 1, replicationFactor: 1, partitions: 2, disk: { size: 4GiB }"
    cluster += f', version: "8.9", snapshotPeriod: {period}m, backup: {backup}'
    load = "workload: [{ process: one-task, rate: 1/s, until: 1150s, variables: 8KiB }]\n"
    backups = estimate(f"{HEAD}cluster: {{ {cluster} }}\n{load}")["backups"]
    options = ["--seed", 1, "--filter", "kind=OBJECT", "--trace-format", "ndjson"]
    lines = waggle("replay", "given.yaml", *options).stdout.splitlines()
    sizes, deleted, most_kept = Counter(), set(), 0
    for call in (json.loads(line) for line in lines if line.startswith("{")):
        if call["call"] in ("put", "part") and call["name"].startswith("contents/"):
            sizes[call["name"].split("/")[2]] += call["bytes"]
        elif call["call"] == "delete":
            deleted.add(call["name"].split("/")[2])
        most_kept = max(most_kept, len(sizes) - len(deleted))
    steady = list(sizes.values())[360 // every :]
    assert backups["bytes_each"] == pytest.approx(sum(steady) / len(steady), rel=0.25), sizes
    assert backups["kept"] <= most_kept <= backups["kept"] + 1  # while the oldest is deleted
    assert every <= backups["discarded_ns"] / 1e9 <= every + 10


def test_free_text_may_have_a_no_break_space_after_a_colon():
    Path("given.yaml").write_text(VALUES + "  podLabels:\n    note: Contact:\u00a0us\n", "utf-8")
    waggle("init", "--from", "given.yaml")


def test_work_that_follows_a_long_timer_is_no_growth_that_speeds_up():
    task = '<extensionElements><zeebe:taskDefinition type="work"/></extensionElements>'
    timer = "<timerEventDefinition><timeDuration>PT5M</timeDuration></timerEventDefinition>"
    elements = [("startEvent", ""), ("intermediateCatchEvent", timer), *[("serviceTask", task)] * 4]
    body = "".join(f'<{tag} id="e{n}">{inner}</{tag}>' for n, (tag, inner) in enumerate(elements))
    body += "".join(
        f'<sequenceFlow id="f{n}" sourceRef="e{n - 1}" targetRef="e{n}"/>'
        for n in range(1, len(elements))
    )
    Path("late.bpmn").write_text(
        '<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" '
        'xmlns:zeebe="http://camunda.org/schema/zeebe/1.0">'
        f'<process id="late" isExecutable="true">{body}</process></definitions>'
    )
    load = "{ process: late, rate: 20/min, until: 4h, workers: { timeout: 20s, crash: 5% } }"
    parts = "processes: [{ bpmn: late.bpmn }]\nexporters: [{ id: mine, type: recorder }]\n"
    answer = estimate(f"{HEAD}{SINGLE}{parts}workload: [{load}]\n")
    assert answer["growth_speeds_up"] is None
    assert answer["longest_outage_ns"] > 0
