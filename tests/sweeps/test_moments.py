"""Faults and steps at a moment that the seed chooses (docs/reference/moments.md)."""

import json
import random
import re
import sys
from pathlib import Path

import built
import pytest
from commands import must, write_scenario

pytestmark = pytest.mark.no_extra_runs

SECOND = 10**9
KILL = "fault: broker.kill, target: { leaderOf: 1 }, for: 6s"
INTERVAL = "cluster.distributionInterval"
DELAY = "exporters.args.bulk.delay"
IDLE_DELAY = "tolerate: [{ untested: idle-setting, reason: the load is too short }]"
BACKUPS = "cluster: { backup: { store: simulated, every: 10s } }"


def scenario(*lines, rate=1, until=20, exporter="type: recorder"):
    write_scenario(
        "verify: brief\n"
        f"workload: [{{ process: one-task, rate: {rate}/s, until: {until}s }}]\n"
        f"exporters: [{{ id: archive, {exporter} }}]\n" + "\n".join(lines) + "\n"
    )


def limit(figure, most):
    return f"expect: [{{ that: figure, name: {figure}, max: {most} }}]"


def results(folder):
    return json.loads(Path(folder, "results.json").read_text())


def times(run):
    return [moment["at_ns"] for moment in run["moments"]]


def widest_gap(moments, period):
    phases = sorted(moment % period for moment in moments)
    return max(b - a for a, b in zip(phases, [*phases[1:], phases[0] + period], strict=True))


@pytest.fixture
def said(waggle):
    """Runs a command line, and returns its output on one line."""

    def run(line, code=0):
        done = waggle(*line.split(), code=code)
        return " ".join((done.stdout + done.stderr).split())

    return run


@pytest.mark.slow
def test_a_run_equals_the_scenario_with_the_chosen_times(said):
    def write(kill, pause):
        scenario(
            f"faults: [{{ at: {kill}, {KILL} }}]",
            f"steps: [{{ at: {pause}, do: takeSnapshot }}]",
            "tolerate: [{ untested: failed-step, reason: a broker may be down }]",
        )

    write("2s..12s", "1s .. 19s")
    said("run s.yaml --seeds 3 --out a")
    runs = results("a")["runs"]
    assert len({tuple(times(run)) for run in runs}) == 3
    for run in runs:
        kill, step = times(run)
        assert 2 * SECOND <= kill <= 12 * SECOND and SECOND <= step <= 19 * SECOND
        write(f"{kill}ns", f"{step}ns")
        said(f"run s.yaml --seed {run['seed']} --out b")
        assert results("b")["runs"][0]["hash"] == run["hash"]
        assert run["hash"] in said(f"replay a/scenarios/s.yaml --seed {run['seed']} --verbose")


@pytest.mark.slow
def test_seeds_cover_the_range_evenly_and_shards_agree(said):
    scenario("faults: [{ at: 0s..10s, fault: sink.down, for: 1s }]", until=1)
    said("run s.yaml --seeds 20 --out whole")
    runs = results("whole")["runs"]
    assert widest_gap([times(run)[0] for run in runs], 10 * SECOND) < SECOND
    for shard in 1, 2:
        said(f"run s.yaml --seeds 20 --shard {shard}/2 --out shards/{shard}")
    said("merge shards --out merged")
    assert results("merged")["summary"] == results("whole")["summary"]


@pytest.mark.parametrize("minutes", [4, 6])
def test_a_long_range_meets_a_short_period_in_many_phases(said, minutes):
    """Even steps alone would have three phases in 4 minutes, and two in 6."""
    write_scenario(
        "verify: brief\n"
        "cluster: { brokers: 1, replicationFactor: 1 }\nduration: 1s\n"
        f"steps: [{{ at: 0s..{minutes}m, do: takeSnapshot }}]\n"
    )
    said("run s.yaml --seeds 20 --out a")
    moments = [times(run)[0] for run in results("a")["runs"]]
    assert widest_gap(moments, 5 * SECOND) < 1.25 * SECOND
    assert widest_gap(moments, minutes * 60 * SECOND) < minutes * 6 * SECOND


def test_any_moment_moves_everything_together_and_extends_the_load(said):
    def write(delay):
        write_scenario(
            "verify: brief\nworkload:\n"
            f"  - {{ process: one-task, rate: 1/s, until: {10_000 + delay}ms }}\n"
            "  - { process: one-task, rate: 2/s,"
            f" from: {2000 + delay}ms, until: {4000 + delay}ms }}\n"
            f"faults: [{{ at: {5000 + delay}ms, {KILL} }}]\n"
            f"steps: [{{ at: {3000 + delay}ms, do: takeSnapshot }}]\n"
        )

    write(0)
    said("run s.yaml --any-moment --seed 2 --out a")
    [run] = results("a")["runs"]
    [moment] = run["moments"]
    assert (moment["name"], moment["latest_ns"]) == ("takeSnapshot", 63 * SECOND)
    assert moment["at_ns"] > 10 * SECOND
    assert run["hash"] in said("replay s.yaml --any-moment --seed 2 --verbose")
    write(moment["at_ns"] // 10**6 - 3000)
    said("run s.yaml --seed 2 --out b")
    assert results("b")["runs"][0]["hash"] == run["hash"]


@pytest.mark.parametrize(
    ("exporter", "options", "window"),
    [
        ("type: recorder", "", "1m"),
        ("type: recorder", f"--vary {INTERVAL}=5s,70s", "70s"),
        ("type: recorder, args: { bulk: { delay: 65 } }", "", "65s"),
        ("type: camunda, args: { history: { rolloverInterval: 2m } }", "", "2m"),
        ("type: camunda, args: { history: { rolloverInterval: 1d } }", "", "1m"),
        ("type: recorder", "--set anyMoment=3s", "3s"),
    ],
)
def test_the_window_is_the_longest_period_of_any_row(said, exporter, options, window):
    scenario(f"faults: [{{ at: 1s, {KILL} }}]", until=2, exporter=exporter)
    said(f"run s.yaml --any-moment --seed 0 --out a {options}")
    assert {run["replay"].split("anyMoment=")[1] for run in results("a")["runs"]} == {window}


@pytest.mark.slow
def test_the_worst_moment_is_named_plotted_and_replayed(said):
    scenario(f"faults: [{{ at: 1s..16s, {KILL} }}]", limit("storedTwice", 300))
    text = said("run s.yaml --seeds 8 --out a", 1)
    counts = {run["seed"]: run["figures"]["stored_twice"] for run in results("a")["runs"]}
    [worst] = [
        one for one in results("a")["summary"][0]["worst_moments"] if one["figure"] == "storedTwice"
    ]
    assert worst["worst"] == counts[worst["seed"]] == max(counts.values()) > worst["typical"]
    at = f"{times(worst)[0] // 10**8 / 10:g} s"
    assert f"twice: {worst['worst']} with broker.kill at {at}; typically {worst['typical']}" in text
    command = worst["replay"].removeprefix("waggle ")
    assert text.count(command) == 1
    assert f"{worst['worst']} records stored twice" in said(command, 1)
    plot = Path("a/report.html").read_text().split('class="plots moments"')[1].split("</figure>")[0]
    points = re.findall(r'<circle class="(\w+)".*?<title>(\d+) at', plot)
    assert sorted(points) == sorted(("bad" if n > 300 else "e0", str(n)) for n in counts.values())
    assert f">{worst['worst']} at {at}</text>" in plot


@pytest.mark.slow
def test_a_shrunk_scenario_has_the_moment_of_its_seed(said):
    scenario(f"faults: [{{ at: 8s..14s, {KILL} }}]", limit("storedTwice", 50))
    said("run s.yaml --seed 1 --out a --shrink 20s", 1)
    shrunk = Path("a/runs/s/1/shrunk.yaml").read_text()
    assert re.search(r"\bat: \d+m?s\b(?!\.)", shrunk)
    seed = re.search(r"--seed (\d+)", shrunk)[1]
    assert "stored twice" in said(f"replay a/runs/s/1/shrunk.yaml --seed {seed}", 1)
    assert "also needs --seed" in said("replay s.yaml --choices a/runs/s/1/choices.txt", 2)


@pytest.mark.parametrize(
    ("at", "error"),
    [
        ("9s..3s", "`9s..3s` ends before it begins"),
        ("3..9s", "`3` has no unit"),
        ("3s..", "`3s..` is not a range"),
        ("1s..2s..3s", "`1s..2s..3s` is not a range"),
        ("1s..31d", "`31d` is not between"),
    ],
)
def test_a_wrong_range_is_rejected_with_its_place(said, at, error):
    scenario(f"faults: [{{ at: {at}, {KILL} }}]")
    text = said("check s.yaml", 2)
    assert "s.yaml:6:16" in text and f"faults[0].at: {error}" in text


@pytest.mark.slow
def test_random_ranges_are_read_exactly_or_rejected(waggle):
    draw = random.Random(1)
    for _ in range(25):
        first, last = draw.randrange(3000), draw.randrange(3000)
        at = f"{first}ms{draw.choice(['..', ' .. '])}{last / 1000}s"
        scenario(f"steps: [{{ at: {at}, do: takeSnapshot }}]", until=1)
        done = waggle(
            "replay", "s.yaml", "--seed", "7", "--format", "json", code=2 * (last < first)
        )
        if last > first:
            [moment] = json.loads(done.stdout)["runs"][0]["moments"]
            assert first * 10**6 == moment["earliest_ns"] <= moment["at_ns"]
            assert last * 10**6 == moment["latest_ns"] > moment["at_ns"]


def test_upgrades_keep_their_order(said):
    steps = '{ at: 2s..9s, do: upgrade, version: "8.7" }, { at: 8s, do: upgrade, version: "8.8" }'
    scenario(f"steps: [{steps}]")
    assert "ranges must not overlap" in said("check s.yaml", 2)


# --- answers that hold only for one moment


@pytest.mark.slow
def test_a_lucky_backup_interval_is_not_recommended(said):
    scenario(
        BACKUPS, "steps: [{ at: 26s, do: restoreBackup }]", limit("discardedTime", "6s"), until=30
    )
    vary = "run s.yaml --vary cluster.backup.every=4s,18s,24s"
    assert "namely 4s and 24s" in said(f"{vary} --seed 1", 1)
    text = said(f"{vary} --seeds 6 --set anyMoment=timers", 1)
    assert "1 of 3 values" in text and "namely 4s" in text and "caveat" not in text


@pytest.mark.slow
def test_varied_times_must_span_the_period_of_an_exporter(said):
    scenario(f"faults: [{{ at: 1s, {KILL} }}]", IDLE_DELAY, until=3)
    vary = f"run s.yaml --seed 1 --vary {DELAY}=2s,4s --vary"
    assert "holds only with broker.kill at 2 s" in said(f"{vary} faults.at=2s")
    assert "holds only with broker.kill between 1 s and 2 s" in said(f"{vary} faults.at=2s,1s")
    assert "holds only" not in said(f"{vary} faults.at=5s,1s")
    assert "between 1 s and 2 s, so run with `--set anyMoment=4s`" in said(
        f"{vary} anyMoment=9s,1s"
    )


def test_varied_times_are_not_taken_for_the_moments_that_the_seed_chose(said):
    scenario(f"faults: [{{ at: 1s, {KILL} }}]", "anyMoment: 9s", until=3)
    text = said(f"run s.yaml --seed 1 --vary {INTERVAL}=2s,4s --vary faults.at=1s,2s")
    assert "all 4 combinations" in text and "moments broker.kill between" in text


def test_a_fault_after_an_event_has_a_fixed_moment(said):
    fault = f"faults: [{{ after: {{ event: exporter.flush, nth: 2 }}, {KILL} }}]"
    scenario(fault, IDLE_DELAY, until=3)
    caveat = "this holds only with broker.kill after its event"
    text = said(f"run s.yaml --seed 1 --any-moment --vary {DELAY}=2s,4s")
    assert caveat in text and "moves nothing" in text
    said("run s.yaml --seed 1 --out a")
    said(f"run s.yaml --seed 1 --out b --set {DELAY}=4s")
    assert caveat in said("diff a b")
    assert "holds only" not in said("run s.yaml --seed 1 --vary cluster.electionTimeout=1s,2s")


def test_a_comparison_of_fixed_times_with_ranges_says_which_sweep_to_repeat(said):
    scenario("steps: [{ at: 1s, do: takeSnapshot }]", until=2)
    said("run s.yaml --seeds 2 --out a")
    said("run s.yaml --seeds 2 --out b --set steps.at=0s..2s")
    assert "only the second sweep lets the seed choose the moments" in said("diff a b", 1)
    assert "so repeat the second with the same ranges" in said("diff b a", 1)


@pytest.mark.slow
def test_a_comparison_of_periods_names_its_fixed_moment(said):
    scenario(f"faults: [{{ at: 16s, {KILL} }}]")

    def compared(change, options=""):
        said(f"run s.yaml --seed 1 --out a {options}")
        said(f"run s.yaml --seed 1 --out b --set {change} {options}")
        return said("diff a b")

    assert "this holds only with broker.kill at 16 s" in compared(f"{DELAY}=9s")
    assert "holds only" not in compared(f"{DELAY}=9s", "--any-moment")
    assert "holds only" not in compared(f"{INTERVAL}=9s")


@pytest.mark.slow
def test_a_comparison_over_all_moments_shows_that_a_shorter_interval_helps(said):
    scenario(f"faults: [{{ at: 1s..16s, {KILL} }}]", until=16)
    said("run s.yaml --seeds 10 --out a")
    said(f"run s.yaml --seeds 10 --out b --set {INTERVAL}=7s")
    before, after = (
        max(run["figures"]["stored_twice"] for run in results(name)["runs"]) for name in "ab"
    )
    text = said("diff a b --fail-if-worse storedTwice=10%")
    assert text.startswith("CHANGED") and f"stored twice went from {before} to {after}" in text
    assert re.search(rf"before, {before} with broker.kill at [\d.]+ s; after, {after} with", text)
    said("run s.yaml --seeds 10 --out b --set cluster.snapshotPeriod=2m")
    assert "at the worst moment" not in said("diff a b")


@pytest.mark.slow
def test_a_grid_of_times_gives_the_worst_moment_of_each_interval(said):
    scenario(f"faults: [{{ at: 1s, {KILL} }}]", rate=2)
    grid = f"--vary faults.at=5s,7s,9s,14s,16s --vary {INTERVAL}=8s,15s"
    text = said(f"run s.yaml --seed 1 --out a {grid}")
    rows = results("a")["variation"]["rows"]
    assert len(rows) == 10
    worst = {}
    for row in rows:
        [count] = [one["max"] for one in row["figures"] if one["figure"] == "storedTwice"]
        worst[row["values"][1]] = max(worst.get(row["values"][1], 0), count)
    worst = {interval: f"{count:,}" for interval, count in worst.items()}
    assert "5 moments and 1 seed each" in text
    assert (
        f"moment, stored twice goes from {worst['8s']} with 8s to {worst['15s']} with 15s" in text
    )
    assert re.search(
        rf" 8s ok .*? to {worst['8s']}\) \d+ s .*15s ok .*? to {worst['15s']}\) 14 s", text
    )


# --- questions whose answer follows from arithmetic; an instance has 38 records

QUESTIONS = {
    "a restore discards up to one backup interval": (
        [BACKUPS, "steps: [{ at: 21s..41s, do: restoreBackup }]", limit("discardedTime", "10s")],
        {"until": 41},
        "cluster.backup.every=9s,20s",
    ),
    "a failover repeats up to one distribution interval, here 38 * 4 and 38 * 20 records": (
        [f"faults: [{{ at: 1s..21s, {KILL} }}]", limit("storedTwice", 450)],
        {"until": 21},
        f"{INTERVAL}=4s,20s",
    ),
    "a power loss repeats up to one snapshot period, here 3.8 * 60 and 3.8 * 400 records": (
        [
            "faults: [{ at: 1s..401s, fault: cluster.powerLoss, for: 1s }]",
            limit("storedTwice", 750),
        ],
        {"until": 401, "rate": 0.1},
        "cluster.snapshotPeriod=1m,400s",
    ),
    "an election takes from one to about two timeouts": (
        [f"faults: [{{ at: 1s..5s, {KILL} }}]", limit("timeWithoutLeader", "4s")],
        {"until": 12},
        "cluster.electionTimeout=1s,5s",
    ),
    "a record waits for up to one flush delay": (
        ["steps: [{ at: 1s..7s, do: takeSnapshot }]", limit("timeUntilStored", "3s")],
        {"until": 12, "exporter": "type: recorder, args: { bulk: { size: 10000 } }"},
        "exporters.args.bulk.delay=2s,6s",
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("question", QUESTIONS)
def test_the_recommendation_is_the_arithmetic_answer(said, question):
    lines, load, varied = QUESTIONS[question]
    scenario(*lines, **load)
    right = varied.split("=")[1].split(",")[0]
    text = said(f"run s.yaml --seeds 10 --vary {varied}", 1)
    assert re.search(rf"1 of 2 values of \S+ meets the limit on .*?, namely {right} \w", text)


@pytest.mark.slow
def test_twenty_seeds_come_close_to_a_grid_of_64_moments():
    script = built.ROOT / "script/lib/moment_grid.py"
    must(sys.executable, script, built.WAGGLE, "discardedTime", "1")


@pytest.mark.slow
@pytest.mark.parametrize("start", [0, 1])
def test_the_window_includes_the_period_of_bursts(said, start):
    write_scenario(
        "verify: brief\n"
        "cluster: { snapshotPeriod: 1m }\nexporters: [{ id: archive, type: recorder }]\n"
        f"workload: [{{ process: one-task, burst: {{ size: 20, every: 2m }}, from: {start}s, "
        f"until: 5m }}]\nfaults: [{{ at: 160s, {KILL} }}]\n"
    )
    headline = said(f"run s.yaml --any-moment --seeds 12 --vary {INTERVAL}=15s,30s --out out")
    assert "12 moments may miss the worst, just after a burst" in headline
    runs = results("out")["runs"]
    assert widest_gap([times(run)[0] for run in runs], 120 * SECOND) < 20 * SECOND
    duplicates = [run["figures"]["stored_twice"] for run in runs]
    assert min(duplicates) < 20
    assert max(duplicates) > 200


@pytest.mark.slow
def test_a_gate_compares_the_worst_moments(said):
    scenario(BACKUPS, "steps: [{ at: 40s, do: restoreBackup }]", until=45)
    for out, every in ("a", 20), ("b", 30):
        said(f"run s.yaml --any-moment --set anyMoment=1m --set cluster.backup.every={every}s "
             f"--seeds 20 --out {out}")  # fmt: skip
    gate = "--fail-if-worse discardedTime=20% --require-complete"
    assert re.search("discarded time went from .* at the worst moment", said(f"diff a b {gate}", 1))
    assert " ok --fail-if-worse" in said(f"diff b a {gate}")
