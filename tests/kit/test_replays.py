"""A search or a replay passes only with evidence, runs every input, and spares the user's data."""

import contextlib
import json
import os
import shutil
import sqlite3
import subprocess
import time
from pathlib import Path

import pytest
import toolchain
from bench import ROOT, WAGGLE, built
from commands import execute
from correct_exporters import compile_plugin, libfuzzer_flags

pytestmark = pytest.mark.slow

BRIEF = ("-j", 1, "--shrink", "off")
STRICT = ("--require-complete", "--fail-on-warning")
SQLITE = ("--database", "sqlite", "--args", 'path: "${sink.database}"')
KNOWN = ("--known-failure", "chaos plugin-crash signal 6 because it is known")


@pytest.fixture
def plugin():
    return built(ROOT / "tests/native/with_mishaps.c", "-lsqlite3")


@pytest.fixture
def replay(waggle, plugin):
    def run(inputs, *words, code=0, **variables):
        words = ("fuzz", plugin, "--replay", inputs, *BRIEF, *words)
        return waggle(*words, code=code, variables=variables)

    return run


def life(path, job="plain", header="waggle-life 1\n"):
    record = {"valueType": "JOB", "intent": "CREATED", "value": {"type": job}}
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(f"{header}record {json.dumps(record)}\n", encoding="utf-8")
    return path


def own_database():
    with contextlib.closing(sqlite3.connect("own.db")) as database:
        database.executescript("CREATE TABLE orders (id); INSERT INTO orders VALUES (1)")
    return Path("own.db").resolve()


def state_of(query):
    """The options for a sink whose state is the result of that query."""
    script = "import sqlite3, sys; print(*sqlite3.connect(sys.argv[1]).execute(sys.argv[2]))"
    command = f"python3 -Sc '{script}' ${{run.folder}}/x.db '{query}'"
    return "--args", 'path: "${run.folder}/x.db"', "--state", command


@pytest.mark.parametrize("way", ["system-call", "stream", "rename", "child", "no-journal"])
def test_the_users_database_is_guarded_as_in_a_scenario(replay, way):
    own = own_database()
    before = own.read_bytes()
    said = replay(life("a.life", "own"), *SQLITE, code=2, MISHAP=way, OWN=str(own)).stdout
    assert own.read_bytes() == before
    assert f"tried to change {own}" in " ".join(said.split())


def test_a_search_guards_the_users_database_too(waggle):
    """No generated scenario has a job of this type, so only libFuzzer's process meets it."""
    source, own = str(ROOT / "tests/native/with_mishaps.c"), own_database()
    flags = (*libfuzzer_flags(), "-lsqlite3")
    fuzzed = compile_plugin(toolchain.CLANG, source, Path("fuzzed.so").resolve(), *flags)
    before = own.read_bytes()
    life("corpus/a.life", "own")
    words = ("fuzz", fuzzed, *SQLITE, "--corpus", "corpus", "--runs", 300, "--out", "out", *BRIEF)
    said = waggle(*words, code=2, variables={"MISHAP": "no-journal", "OWN": str(own)}).stdout
    assert own.read_bytes() == before
    assert f"tried to change {own}" in " ".join(said.split())
    assert '"own"' in Path("out/finding.life").read_text()


def test_the_users_database_may_be_read(replay):
    said = replay(life("a.life", "own"), *SQLITE, *STRICT, OWN=str(own_database())).stdout
    assert said.startswith("PASSED")


@pytest.mark.parametrize("name", ["user.life", "user.txt"])
def test_an_input_runs_whatever_precedes_its_header(replay, name):
    life("corpus/good.life")
    life(f"corpus/{name}", "abort", "\ufeff# from a bug report\n\nwaggle-life 1\n")
    assert name in replay("corpus", code=1).stdout


@pytest.mark.parametrize("header", ["", " waggle-life 1\n"])
def test_a_damaged_input_is_not_taken_for_one_of_an_old_release(replay, header):
    said = replay(life("finding", "abort", header), code=2).stderr
    assert "finding: line 1: expected `waggle-life 1`" in said


def test_an_input_that_cannot_be_read_is_named(replay):
    life("corpus/good.life")
    with open("corpus/huge", "wb") as huge:
        huge.truncate(3 << 30)
    assert "corpus/huge: an input has at most 512 KiB" in replay("corpus", code=2).stderr
    os.remove("corpus/huge")
    os.symlink("gone", "corpus/link.life")
    assert "cannot read corpus/link.life" in replay("corpus", code=2).stderr


def test_a_replay_says_what_it_has_converted_or_left_out(replay):
    life("corpus/good.life")
    Path("corpus/old").write_bytes(bytes(range(200)))
    words = (*STRICT, "--out", "corpus/out")
    assert "such as corpus/old" in replay("corpus", *words).stdout
    life("corpus/more/bad.life", "abort")
    assert "such as corpus/more" in replay("corpus", *words, code=1).stdout


def test_a_replay_of_nothing_does_not_succeed(replay):
    os.mkdir("corpus")
    said = replay("corpus", code=4).stdout
    assert said.startswith("NOT TESTED") and "corpus has no inputs" in said
    said = replay("corpus", "--require-complete", code=1).stdout
    assert said.startswith("FAILED") and "--require-complete: the replay is incomplete" in said


def test_a_replay_continues_after_a_known_failure(replay):
    for name, job in ("a", "abort"), ("b", "plain"), ("c", "abort"):
        life(f"corpus/{name}.life", job)
    said = replay("corpus", *KNOWN, *STRICT).stdout
    assert said.startswith("PASSED") and "3 replayed inputs" in said
    life("corpus/d.life", "segfault")
    assert "d.life" in replay("corpus", *KNOWN, code=1).stdout


def test_an_exporter_that_loses_everything_does_not_pass(waggle, plugin, replay):
    search = ("fuzz", plugin, *SQLITE, "--runs", 1, *BRIEF)
    os.environ["MISHAP"] = "rollback"
    for done in waggle(*search, code=4), replay(life("a.life"), *SQLITE, code=4):
        assert done.stdout.startswith("NOT TESTED")
        assert "stores none of these records" in " ".join(done.stdout.split())


@pytest.mark.details
def test_a_sink_that_is_not_seen_gives_no_plain_pass(waggle, plugin, replay):
    unseen = ("--args", 'path: "${run.folder}/x.db"')
    assert replay(life("a.life"), *unseen, code=4).stdout.startswith("INCOMPLETE")
    replay("a.life", *unseen, *STRICT, code=1)
    done = waggle("test", plugin, *unseen, "--only", "close-without-open", code=4)
    assert "\nINCOMPLETE" in done.stdout


def test_a_constant_state_is_no_evidence(card, plugin):
    steady = (plugin, "--only", "steady", "--require-complete")
    card(*steady, *state_of("SELECT count(*) FROM jobs"), code=0)
    os.environ["MISHAP"] = "rollback"
    case = card(*steady, *state_of("PRAGMA user_version"), code=(1, 4))["steady"]
    assert "after one record as after all" in case["happened"]


def test_a_table_of_housekeeping_is_no_evidence(card, plugin):
    meta = "CREATE TABLE IF NOT EXISTS meta (k PRIMARY KEY, v); REPLACE INTO meta VALUES (1, 3);"
    os.environ.update(MISHAP="rollback", SET_UP=meta)
    case = card(plugin, *SQLITE, "--only", "steady", code=4)["steady"]
    assert "after one record as after all" in case["happened"]


def test_options_of_the_sanitizer_do_not_hide_leaks(card, plugin, replay):
    if card(plugin, "--only", "leaks")["leaks"]["verdict"] != "passed":
        pytest.skip("platform: LeakSanitizer does not work here")
    os.environ.update(MISHAP="leak", LSAN_OPTIONS="detect_leaks=0:malloc_context_size=0")
    card(plugin, "--only", "leaks", code=1)
    assert "leak" in replay(life("a.life"), code=1).stdout


def test_a_second_command_cannot_use_the_folder(waggle, plugin):
    words = [WAGGLE, "fuzz", plugin, "--replay", life("a.life", "abort"), "--out", "out"]
    words += ["--run-timeout", "5m"]
    first = subprocess.Popen(words, env={**os.environ, "MISHAP": "wait"}, stdout=subprocess.PIPE)
    try:
        while first.poll() is None and not Path("waiting").exists():
            time.sleep(0.01)
        shutil.copy("out/target.yaml", "s.yaml")
        for second in ("fuzz", "recorder"), ("test", "recorder"), ("run", "s.yaml"), ("swarm",):
            assert "is in use by another" in waggle(*second, "--out", "out", code=2).stderr
    finally:
        Path("continue").touch()
        first.communicate()
    assert first.returncode == 1


@pytest.mark.parametrize("name", ["replay.txt", "unreached.txt", "finding.txt"])
def test_the_users_files_stay(replay, name):
    replay(life("a.life", "abort"), "--out", "out", code=1)
    for each in name, "candidate.life":
        Path("out", each).write_text("mine")
    assert f"out/{name}, which" in replay("a.life", "--out", "out", code=2).stderr
    Path("out", name).rename("moved")
    replay("a.life", "--out", "out", code=1)
    assert Path("moved").read_text() == Path("out/candidate.life").read_text() == "mine"


def test_a_crash_while_loading_leaves_no_earlier_report(waggle, plugin):
    words = ("test", plugin, "--only", "steady", "--out", "out", "--junit", "card.xml")
    reports = [Path("card.xml"), Path("out/card.html"), Path("out/card-summary.txt")]
    waggle(*words)
    assert all(map(Path.exists, reports))
    waggle(*words, code=5, variables={"MISHAP": "load"})
    assert not any(map(Path.exists, reports))


@pytest.mark.details
def test_a_full_disk_is_named_and_makes_no_crash_flaky(plugin):
    os.mkdir("small")
    script = 'mount -t tmpfs -o size="$0" none small && exec "$@"'
    if execute("unshare", "-rm", "sh", "-c", script, "4k", "true").returncode != 0:
        pytest.skip("platform: no mount namespace")
    words = (WAGGLE, "fuzz", plugin, "--replay", life("a.life", "abort"), "--out", "small/out")
    findings = 0
    for size in ("4k", "12k", "16k", "20k"):
        done = execute("unshare", "-rm", "sh", "-c", script, size, *words, code=(1, 2, 3))
        assert "flaky" not in done.stdout
        assert done.returncode == 1 or "is full" in done.stderr or "No space" in done.stderr
        findings += "happened: plugin-crash" in done.stdout and done.returncode == 3
    assert findings > 0
