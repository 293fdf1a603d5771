"""The columns of the table of verdicts. Each function takes a set-up along one path to a verdict.

It gets the set-up, passes no strict option, and returns an Answer."""

import contextlib
import html
import json
import re
import shutil
import subprocess
import urllib.request
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

import built
from commands import execute, waggle, write_scenario
from verdict_rows import VIOLATIONS_OF_LOSS, Row, scenario_of

FILE = "table.yaml"
HEADLINE = re.compile(r"(?m)^[A-Z][A-Z ]{3,}[A-Z]  \S.*(?:\n {5,}\S.*)*")
WRITE_JUNIT = ("run", "merge", "swarm", "test", "fuzz")
PLAIN_PASSES = ("PASSED", "UNCHANGED", "CHANGED", "COMPARED")


@dataclass
class Answer:
    code: int
    printed: str
    is_plain_pass: bool
    junit: set | None = None  # the kinds of problem in its JUnit file, if it can write one


def answer_of(done):
    headlines = [" ".join(text.split()) for text in HEADLINE.findall(done.stdout)]
    says_pass = any(
        text.startswith(PLAIN_PASSES) and "to complete it" not in text for text in headlines
    )
    return Answer(done.returncode, done.stdout + done.stderr, done.returncode == 0 and says_pass)


def answer(command, *words):
    junit = Path("junit.xml")
    junit.unlink(missing_ok=True)
    options = ["--junit", junit] if command in WRITE_JUNIT else []
    result = answer_of(waggle(command, *options, *words, code=None))
    if junit.exists():
        result.junit = {each.tag for each in ElementTree.parse(junit).iter()} & {"failure", "error"}
    assert result.junit is not None or not options or result.code in (2, 4), result.printed
    return result


@dataclass
class SetUp:
    row: Row
    fixture: object  # request.getfixturevalue

    def write(self, name=FILE, build="plugin", design=None):
        code = {"path": str(self.fixture(build))}
        return str(write_scenario(scenario_of(self.row, code, design), name))

    def scenarios(self):
        """A file, or a folder without any."""
        Path("empty").mkdir(exist_ok=True)
        return "empty" if self.row.is_empty else self.write()

    def sweep(self, *words, scenarios=None):
        return ["run", scenarios or self.scenarios(), "--seeds", self.row.seeds, "-j1", *words]

    def stored_sweep(self):
        """Puts the row's sweep into the folder `out`, and returns its Answer. It runs only once."""
        sweeps, key = self.fixture("sweeps"), repr(self.row)
        if key not in sweeps:
            folder = self.fixture("tmp_path_factory").mktemp("sweep")
            with contextlib.chdir(folder):
                sweeps[key] = folder, answer(*self.sweep("--out", "out"))
        folder, result = sweeps[key]
        shutil.copytree(folder, ".", dirs_exist_ok=True)
        return result

    def known_failures(self):
        entry = f"* {','.join(VIOLATIONS_OF_LOSS)},sink-loss because it is known"
        return ["--known-failure", entry] if self.row.expects_failure() else []


def run(setup):
    return setup.stored_sweep()


def merge(setup):
    """A shard leaves its gaps to `merge`."""
    Path("shards").mkdir()
    for shard in 1, 2:
        own = answer(*setup.sweep("--shard", f"{shard}/2", "--out", f"shards/{shard}"))
        assert own.code in (0, 1) or setup.row.is_empty, own.printed
    return answer("merge", "shards")


def resume(setup):
    """The verdict then comes from stored results."""
    setup.stored_sweep()
    return answer(*setup.sweep("--out", "out", "--resume"))


def report(setup):
    setup.stored_sweep()
    done = waggle("report", "out", "--out", "-", code=None)
    text = html.unescape(re.sub(r"<[^>]*>", "", done.stdout)) + done.stderr
    return Answer(done.returncode, text, "<title>PASSED" in done.stdout)


def vary(setup):
    key, *values = setup.row.setting
    return answer(*setup.sweep("--vary", f"{key}={','.join(values)}"))


def diff(setup):
    """Before the change, the exporter was correct, or had the failure that is expected."""
    key, before, after = setup.row.setting
    design = None if setup.row.expects_failure() or setup.row.design == "only-jobs" else "correct"
    earlier = setup.write("before.yaml", design=design)
    answer(*setup.sweep("--set", f"{key}={before}", "--out", "a", scenarios=earlier))
    if setup.row.must_compare:
        answer(*setup.sweep("--set", f"{key}={after}", "--out", "out"))
    else:  # that value is the default
        setup.stored_sweep()
    return answer("diff", "a", "out")


def replay(setup):
    return answer("replay", setup.scenarios(), "--seed", 1)


def swarm(setup):
    return answer("swarm", setup.scenarios(), "--seeds", 2, "-j1")


def is_about_the_scenario(row):
    return bool({"faults", "workload", "steps"} & row.keys.keys())


def card_options(row):
    cases = ["--only", "steady,leaks" if row.design == "leaks" else "steady"]
    nothing = ["--skip", "steady"] if row.is_empty else []
    return ["--shrink", "off", "-j1", *([] if is_about_the_scenario(row) else cases + nothing)]


def card(setup):
    scenario = ["--scenario", FILE] if is_about_the_scenario(setup.row) else []
    options = [*card_options(setup.row), *setup.known_failures(), *scenario]
    return answer("test", setup.write(), *options)


def fuzz(setup):
    target = setup.write(build="fuzzed_plugin")
    options = ["--runs", 300, "-j1", "--shrink", "off", *setup.known_failures()]
    return answer("fuzz", target, *options)


def fuzz_replay(setup):
    Path("corpus").mkdir()
    if not setup.row.is_empty:
        record = {"valueType": "JOB", "intent": "CREATED", "value": {"type": "work"}}
        Path("corpus/input").write_text("waggle-life 1\n" + f"record {json.dumps(record)}\n" * 6)
    options = ["--replay", "corpus", *setup.known_failures()]
    return answer("fuzz", setup.write(), *options)


def seeded_harness(setup):
    return harness(setup, "seeded")


def harness(setup, *words):
    command = [setup.fixture("cmocka_test"), setup.scenarios(), *words]
    done = execute(*command, variables={"WAGGLE": str(built.WAGGLE)})
    printed = done.stdout + done.stderr
    has_only_cmocka_lines = all(line.startswith("[") for line in printed.splitlines())
    return Answer(done.returncode, printed, done.returncode == 0 and has_only_cmocka_lines)


def live_api(setup):
    """The last response must agree with the headline."""
    command = [built.WAGGLE, "live-api", setup.scenarios(), "--seed", "1"]
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen(command, text=True, **pipes) as server:
        printed, verdict = "", None
        while (line := server.stdout.readline()) and not line.startswith("http://127.0.0.1:"):
            printed += line
        if line:
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            with (
                contextlib.suppress(ConnectionError),  # an exporter's crash ends the server
                opener.open(f"{line.strip()}/waggle/finish", b"") as response,
            ):
                verdict = json.load(response)["verdict"]
        printed += server.stdout.read()
    result = answer_of(subprocess.CompletedProcess(command, server.returncode, printed, ""))
    assert (verdict == "passed") == result.is_plain_pass, (verdict, printed)
    return result


def junit(setup):
    project, row = setup.fixture("junit_project").restored(), setup.row
    listing = "find \"${run.folder}\" -name '*.ndjson' -exec cat {} +"
    sink = {} if row.design == "ignores-sink" and not row.exporter else {"contents": listing}
    keys = scenario_of(row, {"jarPath": "exporter.jar", "className": "example.Subject"})
    args = {"design": row.design, "folder": "${run.folder}"}
    keys["exporters"][0] |= {"args": args, "sink": sink}
    keys["seeds"]["demo"] = row.seeds if row.seeds > 2 else 1
    write_scenario(keys, project.folder / FILE)
    method = "scenario" if is_about_the_scenario(row) else "card"
    options = " ".join(["--no-code-coverage", *card_options(row)])
    launch = project.run("knownFailure" if setup.known_failures() else method, options=options)
    return answer_of(subprocess.CompletedProcess([], launch.code, launch.printed, ""))
