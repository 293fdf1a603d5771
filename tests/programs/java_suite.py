"""The Java host, with the exporters of java/probe; and Spring itself on the files of spring/."""

import functools
import gzip
import itertools
import json
import shutil
import zipfile
from pathlib import Path
from unittest import SkipTest

import cases
import pytest
from harness import HERE, KILL, ONE_BROKER, UNSEEN, WAGGLE, Run, execute, must, new_folder, scenario
from java_tools import QUICK, fetch, host, host_jar, host_jars, java, javac, jdk

pytestmark = pytest.mark.slow


def add_class(jar, library, name):
    with zipfile.ZipFile(next(one for one in host_jars() if one.match(library))) as source:
        jar.writestr(name, source.read(name))


@functools.cache
def probe_jar():
    folder = new_folder()
    sources = (HERE / "java" / "probe").glob("*.java")
    javac(host(), folder, *sources)
    with zipfile.ZipFile(folder / "probe.jar", "w") as jar:
        for path in folder.rglob("*.class"):
            jar.write(path, path.relative_to(folder))
        add_class(jar, "agrona*", "org/agrona/Strings.class")  # the host has it too
    return str(folder / "probe.jar")


def batching(means):
    sink = {"contents": f'cd "${{run.folder}}" && touch {means} && cat {means}'}
    return {"id": means, "jarPath": probe_jar(), "className": "probe.Batching", "sink": sink}


def load(until):
    return [{"process": "one-task", "rate": "1/s", "until": until}]


def briefly(*exporters, **keys):
    """One broker, and no load after the workload."""
    usual = {"cluster": ONE_BROKER, "workload": load("8s"), "verify": "brief"}
    return scenario(*exporters, **usual | keys)


def looking(**keys):
    return {"id": "looking", "jarPath": probe_jar(), "className": "probe.Looking", **keys}


@pytest.mark.costly
def test_timers_of_every_kind_run_in_virtual_time():
    means = ["controller", "executor", "pool", "timer", "thread", "narrowing"]
    faults = [{**KILL, "at": "50s"}, {**KILL, "at": "100s", "fault": "broker.stop"}]
    keys = {
        "workload": [{"process": "one-task", "rate": "6/m", "until": "240s"}],
        "verify": "brief",
    }
    run = Run(scenario(*map(batching, means), faults=faults, **keys)).passes()
    for name in means:
        times = [int(line) for line in run.stored(f"{name}.times")][-4:]
        assert [round(b - a, -3) for a, b in itertools.pairwise(times)] == [30000] * 3, name
        assert f"1 {run.stored(f'{name}.metadata')[0]}" in run.stored(name)


def test_a_scheduled_task_that_throws_fails_the_run():
    run = Run(briefly(batching("throwing")))
    run.finds("plugin-contract", "timer call", "NoSuchFileException")


def steady(name, *options):
    words = ["--class", f"probe.{name}", "--only", "steady", "--out", new_folder(), *options]
    words += ["--no-code-coverage", "--shrink", "off", "-j", 1]
    return execute(WAGGLE, "test", probe_jar(), *words)


def test_a_jar_needs_no_class_if_it_has_one_exporter():
    def describe(*names):
        path = new_folder() / "some.jar"
        with zipfile.ZipFile(probe_jar()) as whole, zipfile.ZipFile(path, "w") as jar:
            for entry in whole.namelist():
                if any(name in entry for name in names):
                    jar.writestr(entry, whole.read(entry))
        return execute(WAGGLE, "plugin", "info", path)

    one, several, none = describe("Poisoned"), describe("Poisoned", "Posting"), describe("Strings")
    assert one.returncode == 0 and "Poisoned" in one.stdout + one.stderr, one
    assert several.returncode == 2, several
    assert "--class:\n  probe.Poisoned\n  probe.Posting\n" in several.stderr
    assert none.returncode == 2 and "no public class that implements" in none.stderr, none


@pytest.mark.costly
def test_an_exporter_that_keeps_printing_an_exception_fails_the_card_with_it():
    done = steady("Poisoned", "--case-timeout", "60s")
    cause = "IOException: The first record of the batch is too large (Poisoned.java:"
    assert done.returncode == 1 and f'"{cause}' in " ".join(done.stdout.split()), done
    assert "liveness/call-fails" in done.stdout, done


def test_a_constructor_that_blocks_is_named():
    done = steady("NeverStarting", "--run-timeout", "2s")
    assert "constructor or `configure` has not returned" in done.stdout + done.stderr, done


def test_the_start_of_a_jvm_is_not_the_time_of_its_exporter():
    exporter, home = looking(), new_folder()
    shutil.copy(jdk() / "release", home)
    (home / "bin").mkdir()
    late = f'case "$*" in *java-host*) mkdir "{home}/was-late" 2> /dev/null && sleep 6 ;; esac'
    (home / "bin/java").write_text(f'#!/bin/sh\n{late}\nexec "{jdk()}/bin/java" "$@"\n')
    (home / "bin/java").chmod(0o755)
    variables = {"WAGGLE_JAVA_HOME": str(home)}
    Run(briefly(exporter, tolerate=[UNSEEN]), "--run-timeout", "5s", variables=variables).passes()
    assert (home / "was-late").exists()


def test_executors_give_the_same_run_twice():
    path = briefly(batching("executor"), batching("timer"))
    assert Run(path).passes().result["hash"] == Run(path).passes().result["hash"]


def test_threads_in_real_time_are_waited_for():
    Run(briefly(batching("library"))).passes()


def virtual(mode):
    return batching("virtual") | {"className": "probe.Virtual", "args": {"mode": mode}}


def test_virtual_threads_are_waited_for():
    Run(briefly(virtual("slow"))).passes()


@pytest.mark.costly
def test_a_virtual_thread_that_outlives_close_is_a_leak():
    def leaks(mode):
        words = ["--only", "leaks", "--no-code-coverage", "--shrink", "off", "-j", 1]
        return execute(WAGGLE, "test", scenario(virtual(mode)), *words)

    done = leaks("leaks")
    assert done.returncode == 1 and "leaks a thread `virtual thread`" in done.stdout, done
    done = leaks("stops")
    assert done.returncode == 0, done


def test_a_kill_kills():
    Run(briefly(batching("hasty"), faults=[{**KILL, "at": "2500ms"}])).finds("ack-soundness")


def test_a_simulated_service_is_reached_and_its_outage_logged():
    exporter = {"id": "mine", "jarPath": probe_jar(), "className": "probe.Posting"}
    exporter |= {"args": {"url": "${sink.url}/records"}, "sink": {"service": "topic"}}
    outage = {"at": "2s", "fault": "sink.down", "exporter": "mine", "for": "5s"}
    keys = {"services": [{"id": "topic", "type": "topic"}], "faults": [outage, KILL]}
    run = Run(briefly(exporter, workload=load("11s"), **keys)).passes()
    assert run.result["duplicates"][0]["sink"] == "simulated", run.result
    assert "not posted up to" in str(run.result["logs"]), run


def test_the_jdks_client_gets_past_a_failing_gateway():
    exporter = {"id": "mine", "jarPath": probe_jar(), "className": "probe.Posting"}
    exporter |= {"args": {"url": "${sink.url}/records"}, "sink": {"service": "topic"}}
    kinds = [{"fault": "service.redirect"}]
    kinds.append({"fault": "service.gatewayError", "interim": "continue"})
    for damage in ("lastChunk", "chunkSize", "garbage"):
        kinds.append({"fault": "service.malformed", "damage": damage, "probability": "100%"})
    faults = [
        {"after": {"event": "http.sent", "nth": nth}, "times": 1, **kind}
        for nth, kind in enumerate(kinds, 1)
    ]
    keys = {"services": [{"id": "topic", "type": "topic"}], "faults": faults}
    keys["workload"] = load("25s")
    run = Run(briefly(exporter, **keys)).passes()
    assert run.result["counters"]["reached.sink.fault"] == len(faults), run
    assert sum(log["times"] for log in run.result["logs"] if "not posted" in log["text"]) == 3, run


def differences(given, seen, path):
    """Of what the JSON has and getters tell."""
    if isinstance(given, dict) and isinstance(seen, dict):
        pairs = [(given[key], seen[key], f"{path}.{key}") for key in given.keys() & seen.keys()]
    elif isinstance(given, list) and isinstance(seen, list) and len(given) == len(seen):
        pairs = [(a, b, path) for a, b in zip(given, seen, strict=True)]
    else:
        return set() if given == seen else {f"{path}: {given!r} is {seen!r}"}
    return set().union(*(differences(*pair) for pair in pairs))


# Patches of 8.8 added these getters. For a record of 8.8.0, they are empty or false.
ADDED_BY_PATCHES = {
    ("8.8", "IDENTITY_SETUP"): {"groupMembers", "groups", "tenants"},
    ("8.8", "JOB"): {"jobToUserTaskMigration"},
}


def check_getters(lines, api="8.6"):
    """Returns the value types."""
    wrong, kinds = set(), set()
    for text, seen in map(json.loads, lines):
        given = json.loads(text)
        kinds.add(given["valueType"])
        if given["brokerVersion"] == f"{api}.0":  # no getter has to make its answer up
            lacking = seen["value"].keys() - given["value"].keys()
            added = ADDED_BY_PATCHES.get((api, given["valueType"]), set())
            lacking = {key for key in lacking if key not in added or seen["value"][key]}
            wrong |= {f"{given['valueType']} lacks {key}" for key in lacking}
        wrong |= differences(given, seen, given["valueType"])
    assert not wrong and len(kinds) >= 7, (sorted(wrong)[:30], kinds)
    return kinds


def test_an_exporter_of_a_brokers_file_sees_what_a_broker_shows():
    folder = new_folder()
    (folder / "config").mkdir()
    shutil.copy(probe_jar(), folder)
    (folder / "config" / "application.yaml").write_text(
        "zeebe.broker.exporters.looking: { className: probe.Looking, jarPath: probe.jar, args:\n"
        "  { maxSize: 1, unit: days, names: [a, b], lone: c, inner: [{ MAXSIZE: 2 }], x: 3 } }\n"
    )
    more = {"id": "looking", "environment": {"DECLARED": 1}}
    cluster = {**ONE_BROKER, "partitions": 2, "deployments": "distributed"}
    keys = {"cluster": cluster, "exportersFrom": "config/application.yaml", "tolerate": [UNSEEN]}
    path = briefly(more, folder=folder, **keys)
    variable = "ZEEBE_BROKER_EXPORTERS_LOOKING_ARGS_MAXSIZE"
    run = Run(path, variables={variable: "9"}).passes()
    seen = json.loads(run.stored("configured")[-1])
    settings = seen["settings"]
    assert (settings["maxSize"], settings["unit"], settings["lone"]) == (9, "DAYS", ["c"])
    assert settings["names"] == ["a", "b"] and seen["args"]["names"] == {"0": "a", "1": "b"}
    assert settings["inner"][0]["maxSize"] == 2
    assert "DECLARED" in seen["variables"] and variable not in seen["variables"]
    assert seen["ownLoader"] and seen["library"] and seen["instances"] >= 3, seen
    first = json.loads(run.stored("records")[0])[1]
    assert len(set(seen["clocks"])) == 1 and abs(seen["clocks"][0] - first["timestamp"]) < 60000
    assert seen["slept"] == 10**9
    check_getters(run.stored("records"))


def card_of_looking(*options):
    """Each case must pass. Returns the lines that the exporter has written in all its runs."""
    folder = new_folder()
    options += ("--args", json.dumps({"folder": str(folder)}), "--no-code-coverage", "-j", 1)
    words = ["test", probe_jar(), "--class", "probe.Looking", *options]
    said = execute(WAGGLE, *words, code=4).stdout  # Waggle does not see the folder
    assert "0 failed, 0 skipped" in said, said
    return (folder / "records").read_text().split("\n")[:-1]


@pytest.mark.costly
def test_the_odd_records_of_the_kit_reach_every_getter():
    card_of_looking("--only", "every-type,unknown-type,odd-texts,odd-numbers,huge-record")


def converse(args, records, suffix=""):
    """With the host alone; the folder in which the exporter has written."""
    folder = new_folder()
    calls = [{"do": "configure", **looking(args=args)}, {"do": "open", "position": -1}]
    calls += [{"do": "export", "record": record} for record in records]
    lines = "".join(json.dumps(call) + "\n" for call in calls)
    launcher = host_jar().replace(".jar", suffix + ".jar")
    command = [jdk() / "bin" / "java", *QUICK[:2], "-jar", launcher]
    answers = must(*command, input=lines, variables={"WAGGLE_RUN_FOLDER": str(folder)})
    assert [json.loads(line).get("reason") for line in answers.splitlines()] == [None] * len(calls)
    return folder


def real_records(versions):
    records = []
    for path in sorted(cases.DATA.glob(f"zeebe-real/v{versions}/*.log.gz")):
        journal = new_folder()
        (journal / path.stem).write_bytes(gzip.decompress(path.read_bytes()))
        records += map(json.loads, must(WAGGLE, "journal", "dump", journal).splitlines())
    if not records:
        raise SkipTest(cases.missing_data("zeebe-real"))
    return records


@pytest.mark.costly
def test_records_of_real_brokers_are_read():
    for versions, suffix in (("8.[1-7]", ""), ("8.8", "-8.8"), ("8.[1-8]", "-8.10")):
        folder = converse({}, real_records(versions), suffix)
        check_getters((folder / "records").read_text().splitlines(), suffix[1:] or "8.6")


@pytest.mark.costly
def test_every_value_type_of_the_new_versions_has_typed_values():
    for version, types in (("8.8", 55), ("8.10", 73)):
        lines = card_of_looking("--zeebe-version", version, "--only", "every-type", "--seed", 7)
        kinds = check_getters(lines, version)
        assert len(kinds) == types, (version, len(kinds), sorted(kinds))


def test_a_call_that_waits_for_a_virtual_timer_returns():
    assert (converse({"blocks": True}, []) / "configured").exists()


def test_what_a_broker_would_not_load_is_named():
    Run(scenario(looking(className="probe.Nobody"))).refuses(2, "ClassNotFound", "probe.Nobody")
    Run(scenario(looking(className="java.lang.String"))).refuses(2, "does not implement")
    Run(scenario(looking(args={"unit": "weeks"}))).refuses(2, "weeks", "Looking.java")
    other = shutil.copy(probe_jar(), new_folder())
    Path(other).write_text("<html>")
    Run(scenario(looking(jarPath=other))).refuses(2, "ZipException")


@pytest.mark.costly
def test_spring_binds_what_the_unit_test_expects():
    """It checks the fixtures of test_spring.c."""
    libraries, classes = f"{host()}:{fetch('spring')}/*", new_folder()
    javac(libraries, classes, HERE / "java" / "spring" / "Bind.java")
    bind = [*java(libraries, classes), "Bind"]
    for folder in (HERE / "spring").iterdir():
        lines = (folder / "variables").read_text().splitlines()
        bound = must(*bind, cwd=folder, variables=dict(line.split("=", 1) for line in lines))
        assert json.loads(bound) == json.loads((folder / "bound.json").read_text()), folder
