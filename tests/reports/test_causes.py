"""Reports find causes by running the worst seed again without each fault and step."""

import json
import random
import re
from pathlib import Path

import built
import cases
import pytest
import small_cluster
from commands import waggle
from report_case import write_usual

pytestmark = pytest.mark.finds_causes
KILL = {"at": "20s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "10s"}
BLIP = {"at": "3s", "fault": "network.duplicate", "for": "2s"}
OUTAGE = {"at": "5s", "fault": "sink.down", "for": "20s"}


def load(until="40s", rate="1/s"):
    return [{"process": "one-task", "rate": rate, **({"until": until} if until else {})}]


def limit(name, **bounds):
    return [{"that": "figure", "name": name, **bounds}]


def answers(folder="out"):
    return json.loads(Path(folder, "why.json").read_text())["why"]


def values(answer):
    return [(trial["name"], trial["value"]) for trial in answer["without"]]


def causes(answer):
    return [trial["name"] for trial in answer["without"] if trial["is_cause"]]


def run(*words, code=0, out="out", **keys):
    """Runs a scenario, by default with seed 1, and returns the output on one line."""
    write_usual(**{"workload": load()} | keys)
    seeds = () if {"--seed", "--seeds"} & set(words) else ("--seed", 1)
    done = waggle("run", "s.yaml", *seeds, "--out", out, *words, code=code)
    return " ".join(done.stdout.split())


@pytest.mark.slow
def test_a_forgotten_soft_pause_is_named_and_drawn():
    steps = [{"at": "40s", "do": "softPauseExporting"}, {"at": "200s", "do": "resumeExporting"}]
    said = run(
        workload=load("4m", "4/s"), steps=steps, faults=[{**KILL, "at": "190s", "for": "5s"}]
    )
    [answer] = answers()
    (_, unpaused), *others = values(answer)
    assert others == [("broker.kill", 0), ("resumeExporting", answer["value"])]
    assert 0 < unpaused < answer["value"] / 8
    row = (
        f"{answer['value']:,} stored twice: {unpaused:,} without softPauseExporting, "
        "and 0 without broker.kill"
    )
    assert f"why {row} " in said
    assert answer["without"][0]["curves"]["delivered_again"][-1] == unpaused
    page = waggle("report", "out", "--out", "-").stdout
    assert row in page
    assert f'aria-label="Without softPauseExporting: up to {unpaused:,}"' in page
    assert f'aria-label="As it ran: up to {answer["value"]:,}"' in page


def test_two_faults_are_needed_together():
    kills = [{**KILL, "at": "5s", "target": {"broker": n}, "for": "40s"} for n in (0, 1)]
    cluster = {"brokers": 4, "partitions": 3, "replicationFactor": 3}
    said = run(cluster=cluster, workload=load("50s"), faults=kills)
    without = r"\d(\.\d)? s without broker.kill \(fault \d\)"
    assert re.search(rf"why partition 1 had no leader for 4\d s: {without}, and {without}", said)
    assert max(answers()[0]["without"][0]["curves"]["without_leader"]) <= 1


@pytest.mark.slow
def test_each_figure_has_its_own_cause():
    expect = json.dumps(limit("logPeak", max="20MiB") + limit("storedTwice", max=9))
    outage = (built.ROOT / "docs/examples/outage.yaml").read_text()
    Path("s.yaml").write_text(
        small_cluster.stated(re.sub(r"expect: .*", f"expect: {expect}", outage))
    )
    waggle("run", "s.yaml", "--seed", 1, "--out", "out", code=1)
    log, twice = answers()
    assert causes(log) == ["sink.down"]
    assert [value / log["value"] for _, value in values(log)] == pytest.approx([1, 0.6], abs=0.1)
    assert values(twice) == [("broker.kill", 0), ("sink.down", twice["value"])]


def test_a_figure_that_was_asked_for_is_explained_first():
    said = run("--show", "timeUntilStored", faults=[OUTAGE, {**KILL, "at": "35s"}])
    assert [causes(answer) for answer in answers()] == [["sink.down"], ["broker.kill"]]
    assert re.search(r"why time until stored .* why [\d,]+ stored twice", said)


@pytest.mark.slow
def test_two_faults_that_are_each_enough_are_both_named():
    said = run(code=1, faults=[OUTAGE, OUTAGE], expect=limit("timeUntilStored", max="5s"))
    assert " s: sink.down (fault 1) and sink.down (fault 2) are each enough; " in said


@pytest.mark.slow
def test_an_experiment_compares_the_partition_that_its_row_names():
    kills = [{**KILL, "at": "5s", "target": {"broker": 0}, "for": "20s"}]
    kills += [{**KILL, "at": "40s", "target": {"broker": 2}, "for": "17s"}]
    cluster = {"brokers": 3, "partitions": 3, "replicationFactor": 1}
    expect = limit("timeWithoutLeader", max="10s")
    said = run("--why", code=1, cluster=cluster, workload=load("70s"), faults=kills, expect=expect)
    assert re.search(
        r"why partition 1 had no leader for \d+ s: .* 0 s without broker.kill at 5", said
    )


def outage(start, length, fault="sink.down"):
    return {"at": f"{start}s", "fault": fault, "for": f"{length}s"}


def with_known_cause(kind, draw):
    """Returns the keys of a scenario that misses its limit, and the conclusion that is true."""
    start, length = draw.randint(5, 15), draw.randint(20, 30)
    late = {"workload": load("70s"), "expect": limit("timeUntilStored", max=f"{length - 2}s")}
    blip = {**BLIP, "at": f"{draw.randint(1, 60)}s"}
    if kind == "each":
        faults = [outage(start, length), outage(start, length, "exporting.pause")]
        return {**late, "faults": faults}, "sink.down and exporting.pause are each enough; "
    if kind == "several":
        faults = [outage(start, length), outage(start, length, "exporting.pause"), blip]
        return {**late, "faults": faults}, r"several of .*sink.down.* cause it, and removing one"
    if kind == "load":
        slow = {"cluster": {"exportRate": "10/s"}, "faults": [blip, {**blip, "at": "2s"}]}
        return {
            **late,
            **slow,
        }, r".* with the default cluster.exportRate \(instead of 10/s\) (?!and)"
    if kind == "narrow":  # the shorter outage alone is better by less than a third
        faults = [outage(start, length), outage(start + length + 10, length - 5, "exporting.pause")]
        return {**late, "faults": faults}, r"[\d.]+ s without sink.down (?!and)"
    busy = {"workload": load("60s", "4/s"), "expect": limit("committed", min=7700)}
    faults = [outage(start + 10, 24, "processing.pause"), blip]
    return {**busy, "faults": faults}, r"[\d,]+ without processing.pause (?!and)"


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["each", "several", "load", "narrow", "minimum"])
def test_the_conclusion_names_the_cause_that_was_built_in(kind):
    for seed in range(1, 4 if cases.CAMPAIGN else 2):
        keys, conclusion = with_known_cause(kind, random.Random(seed))
        said = run("--seed", seed, "--why", code=1, **keys)
        assert re.search(rf" why [^:]+: {conclusion}", said), said


@pytest.mark.slow
def test_a_missed_minimum_has_a_cause_too():
    steps = [{"at": "5s", "do": "pauseProcessing"}, {"at": "39s", "do": "resumeProcessing"}]
    faults = [BLIP, {**KILL, "at": "10s", "target": "all", "for": "29s"}]
    run(code=1, faults=faults, expect=limit("committed", min=1000))
    assert causes(answers()[0]) == ["broker.kill"]
    run(code=1, faults=[BLIP], steps=steps, expect=limit("longestDisruption", max="5s"))
    assert causes(answers()[0]) == ["pauseProcessing"]


@pytest.mark.slow
def test_results_stay_the_same_and_json_has_the_causes(monkeypatch):
    keys = {"code": 1, "faults": [BLIP, KILL], "expect": limit("longestDisruption", max="1s")}
    report = json.loads(run("--seeds", 3, "--format", "json", **keys))
    [answer] = report["why"]
    assert [answer] == answers() and causes(answer) == ["broker.kill"]
    worst = max(report["runs"], key=lambda one: one["violations"][0]["value"])
    assert (worst["seed"], worst["violations"][0]["value"]) == (answer["seed"], answer["value"])
    assert worst["violations"][0]["leading_cause"] == "broker.kill"
    results = Path("out/results.json").read_bytes()
    monkeypatch.setenv("WAGGLE_WHY", "off")
    assert " why " not in run("--seeds", 3, **keys)
    assert Path("out/results.json").read_bytes() == results
    assert not Path("out/why.json").exists()


@pytest.mark.slow
def test_a_fault_keeps_its_moment_without_its_event():
    follower = {"after": {"event": "role.leader"}, "fault": "sink.down", "for": "20s"}
    run(code=1, faults=[{**KILL, "at": "5s"}, follower], expect=limit("timeUntilStored", max="9s"))
    [answer] = answers()
    assert causes(answer) == ["sink.down"] and answer["without"][0]["value"] > 19e9


@pytest.mark.slow
def test_an_open_load_keeps_its_end():
    faults = [{**OUTAGE, "at": "60s", "for": "5s"}]
    steps = [{"at": "100s", "do": "takeSnapshot"}]
    run(code=1, workload=load(None), faults=faults, steps=steps, expect=limit("committed", max=9))
    [answer] = answers()
    assert [value for _, value in values(answer)] == [pytest.approx(answer["value"], 0.02)] * 2


def test_each_kind_of_a_nemesis_is_left_out():
    weights = {"network.duplicate": 2, "broker.kill": 1, "disk.slow": 2}
    nemesis = {"from": "2s", "until": "38s", "every": {"mean": "3s"}, "weights": weights}
    said = run(nemesis=nemesis)
    [answer] = answers()
    counters = json.loads(Path("out/results.json").read_text())["runs"][0]["counters"]
    fired = {name for name in weights if counters.get(f"fault.fired.{name}")}
    assert {name for name, _ in values(answer)} == fired and len(fired) > 1
    assert causes(answer) == ["broker.kill"] and ": 0 without any random broker.kill" in said


def test_a_backup_is_not_blamed_for_its_restore():
    steps = [
        {"at": "5s", "do": "takeBackup", "backup": 1},
        {"at": "30s", "do": "restoreBackup", "backup": 1},
    ]
    run(cluster={"backup": {"store": "simulated"}}, steps=steps)
    assert answers()[0]["figure"] == "discardedRecords"
    assert causes(answers()[0]) == ["restoreBackup"]


@pytest.mark.slow
def test_the_worst_moment_is_that_of_the_cause(monkeypatch):
    keys = {"cluster": {"snapshotPeriod": "1m"}, "faults": [BLIP, KILL]}
    said = run("--any-moment", "--seeds", 4, **keys)
    blip, kill = answers()[0]["without"]
    assert kill["at_ns"] - blip["at_ns"] == 17e9 and blip["at_ns"] > 3e9
    named = re.search(r"worst stored twice: [\d,]+ with broker.kill at ([\d.]+) s;", said)
    assert float(named[1]) == pytest.approx(kill["at_ns"] / 1e9, abs=0.1)
    monkeypatch.setenv("WAGGLE_WHY", "off")
    said = run("--any-moment", "--seeds", 4, **keys)
    assert re.search(rf"with network.duplicate at [^;]+ and broker.kill at {named[1]} s;", said)


def test_user_code_runs_again_only_on_request():
    Path("check.sh").write_text(f"echo x >> {Path.cwd()}/calls\n")
    exporters = [{"id": "archive", "type": "recorder", "sink": {"assert": "sh check.sh"}}]
    keys = {"exporters": exporters, "faults": [BLIP, KILL]}
    said = run("--set", "faults[1].for=11s", **keys)
    calls = Path("calls").read_text()
    command = re.search(r"why to find the causes: `\S+ (run .* --why)`", said)[1]
    assert "faults[1].for=11s" in command and "without" not in answers()[0]
    said = waggle(*command.replace("'", "").split()).stdout
    assert "0 without broker.kill" in said
    assert Path("calls").read_text() == calls * 4


@pytest.mark.slow
def test_costly_experiments_wait_for_the_option():
    blips = [{**BLIP, "at": f"{100 * n}ms"} for n in range(1, 100)]
    assert "run s.yaml --seed 1 --why`" in run(faults=[*blips, KILL])


def test_shards_and_variations_make_no_experiments():
    for shard in (1, 2):
        run("--seeds", 2, "--shard", f"{shard}/2", out=f"shards/{shard}", faults=[KILL])
    run("--vary", "faults.for=9s,10s", faults=[KILL])
    assert not list(Path().rglob("why.json"))
    assert re.search(r"run s.yaml --seed \d+ --why`", waggle("merge", "shards").stdout)
    done = waggle("run", "s.yaml", "--vary", "faults.for=9s,10s", "--why", code=2)
    assert "choose a value with --set" in done.stderr
    done = waggle("run", "s.yaml", variables={"WAGGLE_WHY": "no"}, code=2)
    assert "WAGGLE_WHY takes auto or off" in done.stderr


def test_a_page_survives_damaged_causes():
    run(faults=[KILL])
    [answer] = answers()
    draw = random.Random(1)
    odd = [None, -1, 2**63 - 1, "<b>x", [], {}, [None]]
    damaged = [
        {**answer, key: draw.choice(odd)}
        if key in answer
        else {**answer, "without": [{**answer["without"][0], key: draw.choice(odd)}]}
        for key in [*answer, *answer["without"][0]] * 2
    ]
    Path("out/why.json").write_text(json.dumps({"why": damaged}))
    page = waggle("report", "out", "--out", "-").stdout
    assert "Without broker.kill" in page and "<b>x" not in page


def test_following_a_record_shows_an_earlier_pause():
    run(steps=[{"at": "2s", "do": "softPauseExporting"}, {"at": "30s", "do": "resumeExporting"}])
    said = waggle("replay", "s.yaml", "--seed", 1, "--follow", "1:500").stdout
    assert re.search(r"=softPauseExporting.* written .* stored .*=resumeExporting", said, re.S)


# --- drawn scenarios: one harmful fault or step among harmless ones

LEADER, FOLLOWER = {"target": {"leaderOf": 1}}, {"target": {"followerOf": 1}}
HARMFUL = [  # the entry, the step that ends it, and the figure that it raises
    ({"fault": "broker.kill", **LEADER}, None, "storedTwice"),
    ({"fault": "broker.powerLoss", **LEADER}, None, "timeWithoutLeader"),
    ({"fault": "network.partition", **LEADER}, None, "longestDisruption"),
    ({"fault": "cluster.powerLoss"}, None, "failedRequests"),
    ({"fault": "sink.down"}, None, "timeUntilStored"),
    ({"fault": "exporter.error"}, None, "backlog"),
    ({"do": "pauseExporting"}, "resumeExporting", "timeUntilStored"),
    ({"do": "pauseProcessing"}, "resumeProcessing", "longestDisruption"),
]
HARMLESS = [
    {"fault": "broker.stop", **FOLLOWER},
    {"fault": "broker.pause", **FOLLOWER},
    {"fault": "network.duplicate"},
    {"fault": "network.reorder"},
    {"fault": "network.latency", "latency": "5ms"},
    {"fault": "disk.slow", "latency": "2ms", "target": "random"},
    {"fault": "sink.slow", "latency": "20ms"},
    {"do": "takeSnapshot"},
]


def draw_scenario(seed):
    """Returns its keys, and the name of the harmful entry."""
    draw = random.Random(seed)
    harmful, end, figure = HARMFUL[seed % len(HARMFUL)]
    start, length = draw.randint(15, 50), draw.randint(15, 30)
    entries = [{**harmful, "at": f"{start}s", **({} if end else {"for": f"{length}s"})}]
    entries += [{"do": end, "at": f"{start + length}s"}] if end else []
    for harmless in draw.sample(HARMLESS, draw.randint(2, 4)):
        # Beside the harmful fault, one that takes a follower away would cost the majority.
        times = range(1, start - 8) if "followerOf" in str(harmless) else range(1, 80)
        duration = {"for": f"{draw.randint(1, 3)}s"} if "fault" in harmless else {}
        entries.append({**harmless, "at": f"{draw.choice(times)}s", **duration})
    draw.shuffle(entries)
    return {
        "cluster": {"partitions": draw.choice([1, 1, 2])},
        "workload": load(draw.choice(["85s", None]), f"{draw.randint(1, 3)}/s"),
        "faults": [entry for entry in entries if "fault" in entry],
        "steps": [entry for entry in entries if "do" in entry],
        "expect": limit(figure, max="1ms" if re.match("time|longest", figure) else 0),
    }, harmful.get("fault") or harmful["do"]


@pytest.mark.slow
@pytest.mark.parametrize("count", [2, pytest.param(30, marks=pytest.mark.campaign)])
def test_the_harmful_entry_is_named_among_harmless_ones(count):
    missed, blamed = [], []
    for seed in range(count) if count == 30 else (0, 7):
        keys, harmful = draw_scenario(seed)
        run("--seed", seed + 1, "--why", code=1, **keys)
        named = causes(answers()[0])
        missed += [(seed, answers()[0]["value"], values(answers()[0]))] * (harmful not in named)
        blamed += [(seed, named)] * bool(set(named) - {harmful})
    print(f"named in {count - len(missed)} of {count}, a harmless one in {len(blamed)}")
    assert max(len(missed), len(blamed)) <= count // 30, (missed, blamed)
