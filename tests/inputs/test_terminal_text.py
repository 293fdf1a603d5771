"""Neither a terminal nor a CI server acts on the text of users and exporters."""

import contextlib
import copy
import json
import os
import pty
import random
import re
import shlex
import subprocess
import sys
from pathlib import Path
from xml.sax.saxutils import quoteattr

import built
import pytest

pytestmark = pytest.mark.no_extra_runs

ACTIVE = re.compile(
    r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]|^\s*::[a-z]|##(?:vso|teamcity)?\[",
    re.MULTILINE,
)
COMMANDS = ["::error::x ", "\n::error::x", "\n\u00a0::add-mask::x", "\n\t::error::x", "###[error]"]
COMMANDS += ["##vso[task.complete]", "##v###teamcity[x]"]
CONTROLS = ["\x1b[2K", "\x1b[8m", "\x1b]0;title\x07", "\r", "\x9b2K", "\x85", "\x7f", "\x08"]
CONTROLS += ["\u202e", "\u2067"]
SEEDS = range(2)
TALKER = """import os, sys
sys.path.append("%s/tests/kit")
from host import loads, serve_calls
text = loads(open(sys.argv[1]).read())
def respond(call):
    answer = {}
    if call["do"] == "open":
        for byte in text.encode() + b"\\xff\\x9b\\n":
            os.write(2, bytes([byte]))
        answer["actions"] = [{"do": "log", "level": "error", "text": text}]
    if call["do"] == sys.argv[2]:
        answer.update(result=sys.argv[3], reason=text)
    return answer
serve_calls(respond)
"""
SCENARIO = {
    "apiVersion": "waggle/v1alpha1",
    "name": "s",
    "question": "Does it hold?",
    "cluster": {"preset": "small", "brokers": 1, "replicationFactor": 1},
    "workload": [{"process": "one-task", "rate": "2/s", "until": "3s"}],
    "exporters": [{"id": "mine", "type": "faulty", "args": {"mode": "acks-early"}}],
    "faults": [{"at": "1s", "fault": "sink.down", "exporter": "mine", "for": "1s"}],
    "expect": [{"that": "figure", "name": "storedTwice", "max": 5}],
    "tolerate": [{"invariant": "retention", "partition": 1, "max": 1, "reason": "Known."}],
    "verify": "brief",
}
MODEL = """<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
  xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"><process id="@" isExecutable="true">
  <startEvent id="start" name="@"/><serviceTask id="task" name="@"><extensionElements>
  <zeebe:taskDefinition type="@" retries="@"/>
  <zeebe:ioMapping><zeebe:input source="@" target="@"/></zeebe:ioMapping>
  </extensionElements></serviceTask><sequenceFlow id="@" sourceRef="start" targetRef="@"/>
  </process></definitions>"""
MODEL_VALUES = ["p", "Start", "Task", "work", "3", "=1", "x", "flow", "task"]


def hostile(seed, pieces=COMMANDS + CONTROLS):
    """Long enough to be wrapped at a different piece for each seed."""
    chosen = pieces + ["::error::x "] * 12
    random.Random(seed).shuffle(chosen)
    return "mark " + "".join(chosen)


def said(*words):
    """Both streams, whose bytes must be UTF-8 and must not act."""
    command = [built.WAGGLE, *map(str, words)]
    done = subprocess.run(command, capture_output=True, stdin=subprocess.DEVNULL, check=False)
    assert done.returncode in (0, 1, 2, 4, 5), (words, done.stderr)
    text = done.stdout.decode() + "\n" + done.stderr.decode()
    assert ACTIVE.findall(text) == [], (words, text)
    return text


def save(name, document):
    Path(name).write_text(json.dumps(document))
    return name


def with_each_string_replaced(document, text):
    """Yields copies in which one value or one key is `text`."""
    keys = document if isinstance(document, dict) else range(len(document))
    for key in keys:
        value = document[key]
        values = [text] if isinstance(value, str) else []
        if isinstance(value, (dict, list)):
            values = with_each_string_replaced(value, text)
        for each in values:
            changed = copy.copy(document)
            changed[key] = each
            yield changed
    if isinstance(document, dict):
        yield {**document, text: text}


def talker(text, call="none", result="ok"):
    Path("talker.py").write_text(TALKER % built.ROOT)
    files = [str(Path(name).resolve()) for name in ("talker.py", save("text.json", text))]
    return [sys.executable, "-S", *files, call, result, text]


def scenario_with(command):
    exporters = [{"id": "mine", "type": "stdio", "command": command}]
    return save("s.yaml", {**SCENARIO, "exporters": exporters})


@pytest.mark.slow
@pytest.mark.shrinks_and_repeats
@pytest.mark.finds_causes
def test_each_field_of_a_scenario():
    assert "FAILED" in said("run", save("s.yaml", SCENARIO), "--seed", 1)
    shown = 0
    for scenario in with_each_string_replaced(SCENARIO, hostile(1)):
        name = save("s.yaml", scenario)
        shown += "mark" in said("run", name, "--seed", 1, "--verbose") + said("list", name)
    assert shown >= 20


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
def test_each_option_and_argument_of_each_command(seed):
    page = (built.ROOT / "docs/reference/cli.md").read_text()
    text, tried = hostile(seed), 0
    for command, section in re.findall(r"(?ms)^#+ waggle ([a-z -]+)\n(.*?)(?=^#|\Z)", page):
        said(*command.split(), text, text)
        with_value = sorted(set(re.findall(r"`(--[a-z-]+)`[^|]*\| `", section)))
        for option in with_value[seed :: len(SEEDS)]:
            said(*command.split(), option, text, text, text)
            tried += 1
    assert tried > 50 and "mark" in said(text) and "mark" in said("run", "--" + text)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("call", "result", "seed"), [("configure", "fatal", 0), ("export", "retry", 1)]
)
def test_what_a_program_prints_logs_and_answers(call, result, seed):
    scenario = scenario_with(talker(hostile(seed), call, result))
    assert said("run", scenario, "--seed", 1).count("mark") >= 2


@pytest.mark.slow
@pytest.mark.parametrize("form", ["text", "ndjson"])
def test_the_trace(form):
    scenario = scenario_with(talker(hostile(0), "export", "retry"))
    said("run", scenario, "--seed", 1, "--out", "out")
    recording = ["--answers", "out/runs/s/1/answers.bin"]
    trace = said("replay", scenario, "--seed", 1, *recording, "--trace-format", form)
    assert trace.count("mark") >= 3


@pytest.mark.slow
def test_each_attribute_of_a_model():
    text = hostile(0, [*COMMANDS, "\r", "\x9b2K", "\x85", "\x7f"])  # XML has no other controls
    workload = [{"process": "p", "rate": "2/s", "until": "3s"}]
    scenario = {**SCENARIO, "processes": [{"bpmn": "m.bpmn"}], "workload": workload}
    scenario, shown = save("s.yaml", scenario), 0
    for values in [*with_each_string_replaced(MODEL_VALUES, text), MODEL_VALUES]:
        Path("m.bpmn").write_text(MODEL.replace('"@"', "{}").format(*map(quoteattr, values)))
        shown += "mark" in said("run", scenario, "--seed", 1, "--verbose") + said("check", "m.bpmn")
    assert shown >= 4 and "FAILED" in said("run", scenario, "--seed", 1)


def test_each_field_of_a_deployment():
    zeebe = {"clusterSize": "3", "pvcSize": "32Gi", "env": [{"name": "ZEEBE_X", "value": "1"}]}
    values, shown = {"global": {"image": {"tag": "8.7.5"}}, "zeebe": zeebe}, 0
    for number, each in enumerate(with_each_string_replaced(values, hostile(0))):
        shown += "mark" in said("init", "--from", save("values.yaml", each), f"s{number}.yaml")
    assert shown >= 3


@pytest.mark.slow
def test_each_field_of_stored_results():
    said("run", save("s.yaml", SCENARIO), "--seed", 1, "--out", "before")
    results, shown = Path("before/results.json").read_text(), 0
    text = json.dumps(hostile(0))[1:-1]
    for key in sorted(set(re.findall(r'"(\w+)": ?"', results))):
        Path("after.json").write_text(re.sub(f'"{key}": ?"', lambda old: old[0] + text, results))
        shown += "mark" in said("diff", "before", "after.json", "--verbose")
        shown += "mark" in said("diff", "before", "after.json", "--format", "md")
        said("report", "after.json", "--out", "-")
    assert shown >= 4


@pytest.mark.parametrize("seed", SEEDS)
def test_json_keeps_its_value(waggle, seed):
    text = hostile(seed) + "\u20ac\u009b" * 5000  # some characters are split between two writes
    value = {"errorMessage": text}
    record = {"valueType": "INCIDENT", "intent": "CREATED", "recordType": "EVENT", "value": value}
    record.update(position=1, key=1, partitionId=1, timestamp=1)
    Path("record.hex").write_text(waggle("record", "encode", save("record.json", record)).stdout)
    assert json.loads(said("record", "decode", "record.hex"))["value"]["errorMessage"] == text
    said("audit", "record.json")


@pytest.mark.slow
def test_ordinary_text_is_not_changed():
    text = "mark \u00e9\u20ac\t[#1] ## [a] std::map\n::1 is down"
    assert text in said("run", scenario_with(talker(text)), "--seed", 1)


@pytest.mark.slow
def test_only_waggles_own_annotations_act(waggle):
    scenario = scenario_with(talker(hostile(0), "export", "retry"))
    done = waggle("run", scenario, "--seed", 1, "--reporter", "github", code=1)
    own = re.findall(r"^::error file=s\.yaml,line=\d+,title=.*mark.*", done.stderr, re.MULTILINE)
    assert len(own) == 1 and ACTIVE.findall(own[0]) == ["::e"]
    others = re.sub(r"^::\w+ (file=s\.yaml|title=waggle)", "own", done.stderr, flags=re.MULTILINE)
    assert ACTIVE.findall(others + done.stdout) == []


@pytest.mark.slow
def test_a_terminal_gets_only_waggles_own_colours():
    scenario = scenario_with(talker(hostile(0), "export", "retry"))
    screen, terminal = pty.openpty()
    options = {"stdout": terminal, "stderr": terminal, "env": os.environ | {"TERM": "xterm"}}
    options["env"].pop("NO_COLOR", None)
    shown = b""
    with subprocess.Popen([built.WAGGLE, "run", scenario, "--seed", "1"], **options):
        os.close(terminal)
        with contextlib.suppress(OSError):  # EIO, once every writer has ended
            while piece := os.read(screen, 1 << 16):
                shown += piece
    os.close(screen)
    assert b"\x1b[1;31mFAILED" in shown and b"mark" in shown
    own = r"\x1b\[(K|0m|(1;)?3[123]m)|\r+(?=\n|\x1b\[K|\[[#.])"
    assert ACTIVE.findall(re.sub(own, "", shown.decode())) == []


@pytest.mark.parametrize("kind", ["junit", "json", "md", "html"])
@pytest.mark.parametrize("stream", ["/dev/stdout", "/dev/fd/2"])
def test_a_report_that_is_sent_to_a_standard_stream(kind, stream):
    scenario = save("##[error]mark.yaml", {**SCENARIO, "question": hostile(0)})
    plain = said("run", scenario, "--seed", 1)
    report = said("run", scenario, "--seed", 1, "--reporter", f"{kind}={stream}")
    assert report.count("error]mark") > plain.count("error]mark")


def test_the_card_and_its_reports_on_standard_output():
    command = talker(hostile(0), "export", "retry")
    reporters = ["--reporter", "junit=/dev/stdout", "--reporter", "html=/dev/stdout"]
    text = said("test", "--only", "steady", "--verbose", *reporters, "--", *command)
    assert "mark" in text and "</testsuites>" in text and "</html>" in text


def logged(*words):
    """Appends standard output to a log, as `>>` does."""
    Path("log").write_text("earlier\n")
    with Path("log").open("a") as log:
        command = [built.WAGGLE, *words]
        done = subprocess.run(command, stdout=log, stderr=subprocess.PIPE, check=False)
    return Path("log").read_bytes().decode(), done


def test_a_report_on_standard_output_keeps_the_log_and_its_line_ends():
    varied = ["--vary", "cluster.distributionInterval=1s,5s", "--reporter", "csv=/dev/stdout"]
    log, _ = logged("run", save("s.yaml", SCENARIO), "--seed", "1", *varied)
    assert log.startswith("earlier\n") and ",notices\r\n" in log and "FAILED" in log


def test_capacity_does_not_replace_the_name_of_a_descriptor():
    log, done = logged("capacity", save("s.yaml", SCENARIO), "--out", "/dev/fd/1")
    assert (log, done.returncode) == ("earlier\n", 2) and b"not a regular file" in done.stderr


def test_the_trace_reaches_the_call_that_crashes():
    exporters = [{"id": "mine", "type": "faulty", "args": {"mode": "crashes"}}]
    scenario = save("s.yaml", {**SCENARIO, "exporters": exporters})
    events = re.findall(r"(?m)^\[ .*", said("replay", scenario, "--seed", 1, "--trace"))
    assert "PLUGIN_CALL" in events[-1]


@pytest.mark.slow
@pytest.mark.finds_causes
@pytest.mark.shrinks_and_repeats
def test_suggested_commands_are_quoted():
    odd = "it's $(a) b"
    scenario, out = save(f"{odd}.yaml", SCENARIO), f"{odd} out"
    values = save(f"{odd} values.yaml", {"zeebe": {"clusterSize": "3"}})
    card = ["faulty", "--args", "mode: acks-early", "--only", "sink-down"]
    text = "".join(
        said(*words)
        for words in [
            ["init", f"{odd} new.yaml"],
            ["init", "--from", values, f"{odd} cluster.yaml"],
            ["run", values],
            ["run", scenario, "--seed", 1, "--out", out, "--set", f"question={odd}"],
            ["run", scenario, "--seed", 1, "--out", f"{out} 2", "--verbose"],
            ["shrink", scenario, "--seed", 1, "--out", f"{odd} small.yaml"],
            ["merge", out, "--out", f"{out} 3"],
            ["test", *card, "--out", f"{out} 4"],
        ]
    )
    text += Path(f"{odd} new.yaml").read_text()
    commands = re.findall(r"waggle (?:run|replay|shrink|report|init|capacity) ([^`\n]*)", text)
    suggested = [shlex.split(each) for each in commands if "$(a)" in each]
    assert len(suggested) >= 8
    assert [word for words in suggested for word in words if "$(" in word and odd not in word] == []


@pytest.mark.slow
def test_the_timeline_keeps_the_characters_of_a_long_reason():
    command = talker('Prüfung "fehlgeschlagen" ' + "\u20ac\\" * 200, "export", "retry")
    said("run", scenario_with(command), "--seed", 1, "--out", "out")
    events = map(json.loads, next(Path("out").rglob("timeline.ndjson")).read_text().splitlines())
    logged = [event["text"] for event in events if event["kind"] == "exporter.log"]
    assert any('Prüfung "fehlgeschlagen" \u20ac\\\u20ac\\' in text for text in logged), logged


def test_a_folder_with_a_line_break_is_rejected(waggle):
    done = waggle("test", "recorder", "--only", "steady", "--out", "a\nb", code=2)
    assert "--out: the path has a line break" in done.stderr
