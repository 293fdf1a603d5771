"""Java exporters and the versions of Zeebe: the API, the class path, the contract, the debugger."""

import functools
import json
import os
import re
import shutil
import subprocess
import time
import zipfile
from concurrent.futures import ThreadPoolExecutor

import pytest
from commands import card_report
from harness import HERE, KILL, ONE_BROKER, UNSEEN, WAGGLE, Run, execute, must, new_folder, scenario
from java_tools import HOST, SOURCE, fetch, host, host_jars, javac, jdk, jdk_without_archives

pytestmark = pytest.mark.slow

SHORT = [{"process": "one-task", "rate": "2/s", "until": "3s"}]
FAILOVER = {"faults": [KILL], "workload": [{"process": "one-task", "rate": "30/m", "until": "20s"}]}
CALL_LIMIT_MS = 500  # which --debug must lift
TYPO = {"inner": {"usse": {"a": 1}}}


def listing(name="mine"):
    return f'cd "${{run.folder}}" && touch {name}.records && cat {name}.records'


def pack(folder, *libraries):
    """A JAR of the folder's classes and those of the libraries."""
    path = new_folder() / f"{folder.name}.jar"
    with zipfile.ZipFile(path, "w") as jar:
        for file in folder.rglob("*.class"):
            jar.write(file, file.relative_to(folder))
        for library in libraries:
            with zipfile.ZipFile(library) as source:
                for name in source.namelist():
                    if name.endswith(".class") and "module-info" not in name:
                        jar.writestr(name, source.read(name))
    return str(path)


@functools.cache
def classes():
    """The folders of the exporter's classes and of its library's."""
    own, library = new_folder() / "classes", new_folder() / "library"
    javac(host("8.10"), own, HERE / "java/api/Modern.java", HERE / "java/library/Greeting.java")
    library.mkdir()
    shutil.move(own / "library", library)
    return own, library


@functools.cache
def jar():
    return pack(classes()[0])


def modern(use="", args=None, **keys):
    exporter = {"id": "mine", "className": "api.Modern", "jarPath": jar(), **keys}
    exporter["args"] = {"use": use, **(args or {})}
    exporter["sink"] = {"contents": listing(exporter["id"])}
    return {key: value for key, value in exporter.items() if value is not None}


def under(version, *exporters, **keys):
    usual = {"workload": SHORT, "cluster": {**ONE_BROKER, "version": version}, "verify": "brief"}
    return scenario(*exporters, **usual | keys)


def for_campaigns(*values):
    return [pytest.param(value, marks=pytest.mark.campaign) for value in values]


@functools.cache
def shared_run(version):
    """A passing run with an exporter for each part of the API that is tested with that version."""
    uses = {
        "8.6": "patch intent",
        "8.7": "patch intent",
        "8.8": "patch intent constant getter tries record",
        "8.10": "context record reopen replay strict",
    }
    exporters = [modern(use, id=use) for use in uses[version].split()]
    if version == "8.8":
        exporters.append(modern("strict", TYPO, id="strict-with-typo"))
    if version == "8.10":
        exporters.append(modern("", {"usse": 1}, id="lax-with-typo"))
    return Run(under(version, *exporters)).passes()


def stored(version, use):
    return [json.loads(line) for line in shared_run(version).stored(f"{use}.records")]


def notes(version, use):
    return shared_run(version).stored(f"{use}.notes")


def output_of(version):
    return json.dumps(shared_run(version).result) + shared_run(version).errors


def blames_configuration(run, *words):
    assert run.code == 1 and {one["blame"] for one in run.violations} == {"configuration"}, run
    assert all(word in run.violations[0]["message"] for word in words), run


def card_args(use):
    return ["--args", json.dumps({"use": use, "onlyJobs": True, "folder": "${run.folder}"})]


def card(code, *words):
    return {one["name"]: one for one in card_report(*words, "-j", 1, code=code)["situations"]}


def test_a_jar_runs_with_the_api_of_its_version():
    assert any(note.startswith("path [") for note in notes("8.8", "getter"))
    lack = "exporter API 8.6 has no ProcessInstanceRecordValue.getElementInstancePath()"
    blames_configuration(Run(under("8.6", modern("getter"))), lack, "Modern.java", "has it")


@pytest.mark.costly
def test_a_linkage_error_blames_the_configuration_wherever_it_happens():
    Run(under("8.6", modern("constant"))).refuses(
        2, "configuration", "exporter API 8.6 has no ValueType.RESOURCE", "has it"
    )
    assert "constant RESOURCE" in notes("8.8", "constant")
    for use in ("timer", "executor"):
        words = ("API 8.8 (used for Zeebe 8.9) has no Context.getClusterId()", "8.10 has it")
        blames_configuration(Run(under("8.9", modern(use))), *words)
    words = ("has no ExporterException$Compensation", "8.10 has it")
    blames_configuration(Run(under("8.8", modern("reopen"))), *words)


@pytest.mark.parametrize("version", ["8.6", "8.7", "8.8"])
def test_a_constant_of_a_late_patch_is_known(version):
    assert "MULTI_INSTANCE" in notes(version, "patch")[0]


def test_an_exporter_may_try_out_a_newer_api():
    logs = [log for log in shared_run("8.8").result["logs"] if log["exporter"] == "tries"]
    assert "API 8.8 has no Context.getClusterId()" in logs[0]["text"], logs


@pytest.mark.costly
def test_an_upgrade_brings_the_next_api():
    upgrade = {"at": "5s", "do": "upgrade", "version": "8.10"}
    run = Run(under("8.9", modern("tries"), steps=[upgrade])).passes()
    assert "used for Zeebe 8.9" in str(run.result["logs"]), run
    assert any(not note.startswith(("open", "close")) for note in run.stored("mine.notes"))


def jars_of_two_formats():
    """Builds of Format.java that store the metadata "one" and "two"."""
    folder = new_folder() / "classes"
    javac(host("8.10"), folder, HERE / "java/api/Format.java")
    first, code = pack(folder), folder / "api/Format.class"
    code.write_bytes(code.read_bytes().replace(b"\0\3one", b"\0\3two"))  # the length comes first
    return first, pack(folder)


def test_a_new_jar_must_read_the_metadata_of_its_predecessor():
    old, new = jars_of_two_formats()
    exporter = {"id": "mine", "className": "api.Format", "jarPath": old}

    def upgraded(**args):
        build = {"jarPath": new, "args": args}
        steps = [{"at": "5s", "do": "takeSnapshot"}]
        steps.append({"at": "10s", "do": "upgrade", "exporter": "mine", "build": build})
        workload = [{"process": "one-task", "rate": "10/m", "until": "40s"}]
        path = under("8.8", exporter, steps=steps, workload=workload, tolerate=[UNSEEN])
        return Run(path, "--shrink", "off")

    run = upgraded(readsAnyFormat=True).passes()
    assert "exporter-upgrade" not in str(run.result.get("not_checked")), run
    assert "read old metadata" in str(run.result["logs"]), run
    upgraded().finds("exporter-upgrade", "the metadata that its predecessor stored (`one`)")


# A campaign varies the version; CI has the newest.
@pytest.mark.parametrize("version", [*for_campaigns("8.6", "8.7", "8.8", "8.9"), "8.10"])
def test_a_jar_of_the_oldest_api_runs_under_each_version(version):
    folder = new_folder() / "classes"
    javac(f"{fetch('api-8.0')}/*:{host()}", folder, HERE / "java/old/Early.java")
    exporter = {"id": "mine", "className": "old.Early", "jarPath": pack(folder)}
    run = Run(under(version, exporter, tolerate=[UNSEEN])).passes()
    assert "job with 3 retries" in str(run.result["logs"]), run


@pytest.mark.costly
def test_a_jar_that_bundles_an_api_gets_the_brokers():
    for built, version in (("8.10", "8.6"), ("8.6", "8.10")):
        bundle = pack(classes()[0], *(one for one in host_jars(built) if "jackson" not in one.name))
        Run(under(version, modern("jackson", jarPath=bundle))).passes()


@pytest.mark.costly
def test_the_class_path_adds_libraries_or_holds_all_code():
    own, library = classes()
    Run(under("8.6", modern("library"))).refuses(2, "library.Greeting", "classPath")
    packed = pack(library)
    forms = {
        "jar": {"classPath": [packed]},
        "wildcard": {"classPath": [os.path.dirname(packed) + "/*"]},
        "folders": {"classPath": [str(own), str(library)], "jarPath": None},
    }
    run = Run(under("8.6", *(modern("library", id=name, **forms[name]) for name in forms))).passes()
    assert all("hello from the library" in run.stored(f"{name}.notes") for name in forms)
    Run(under("8.6", modern(classPath=["nowhere"]))).refuses(5, "nowhere: No such file")
    Run(under("8.6", modern(classPath=[__file__]))).refuses(2, "java_api_suite.py", "Zip")
    Run(under("8.6", modern(classPath="a.jar"))).refuses(2, "expected a list")
    usual = ["--class", "api.Modern", *card_args("library"), "--only", "steady"]
    usual += ["--contents", listing()]
    card(0, jar(), "--class-path", packed, *usual)
    card(0, own, "--class-path", library, *usual)
    card(0, "--class-path", f"{own}:{packed}", *usual)


def test_the_scenario_of_a_run_directory_finds_a_relative_class_path():
    folder = new_folder()
    shutil.copytree(classes()[0], folder / "target/classes")
    exporter = modern(jarPath=None, classPath=["target/classes"])
    run = Run(under("8.6", exporter, folder=folder)).passes()
    Run(next(run.out.rglob("*.yaml"))).passes()


@pytest.mark.costly
def test_a_moved_run_directory_finds_the_build_of_an_upgrade():
    folder = new_folder()
    shutil.copy(jar(), folder / "next.jar")
    step = {"at": "2s", "do": "upgrade", "exporter": "mine", "build": {"jarPath": "next.jar"}}
    path = under("8.6", modern(), steps=[step], folder=folder)
    must(WAGGLE, "run", path.name, "--seed", 1, "--out", "out", cwd=folder)
    moved = shutil.move(folder / "out", folder / "archive/today/out")
    must(WAGGLE, "run", next(moved.rglob("*.yaml")), "--seed", 1, cwd=folder)


def test_intents_are_filtered_from_the_version_that_asks():
    for version in "8.7", "8.8":
        kinds = {(record["valueType"], record["intent"]) for record in stored(version, "intent")}
        assert kinds == {("JOB", "CREATED")}, (version, kinds)
    assert len({record["intent"] for record in stored("8.6", "intent")}) > 3
    assert "acceptIntent" in output_of("8.6")


def test_a_bundled_exporter_api_is_a_warning():
    api = [path for path in host_jars("8.10") if "exporter-api" in path.name]
    relocated = pack(classes()[0])
    with zipfile.ZipFile(relocated, "a") as shaded:
        shaded.writestr("shaded/io/camunda/zeebe/exporter/api/Exporter.class", b"")
    for path, warnings in ((pack(classes()[0], *api), 1), (relocated, 0)):
        words = ["--class", "api.Modern", "--zeebe-version", "8.10"]
        errors = execute(WAGGLE, "plugin", "info", path, *words).stderr
        assert errors.count("a real broker can fail with ClassCastException") == warnings, errors


def test_records_are_filtered_from_the_version_that_asks():
    assert {one["value"]["bpmnElementType"] for one in stored("8.10", "record")} == {"PROCESS"}
    assert "JOB" in {record["valueType"] for record in stored("8.8", "record")}
    assert "acceptRecord" in output_of("8.8")


def test_an_exception_reopens_the_exporter_which_may_request_a_replay():
    positions = [record["position"] for record in stored("8.10", "reopen")]
    calls = notes("8.10", "reopen")
    assert calls[calls.index(f"open 2 at {positions[18]}") - 1] == "close", calls
    assert positions == sorted(set(positions))
    assert "replay true" in notes("8.10", "replay")
    assert [record["position"] for record in stored("8.10", "replay")] == positions[:19] + positions


def test_strict_configuration_rejects_unknown_arguments():
    Run(under("8.10", modern("strict", TYPO))).refuses(2, "inner.usse")
    assert stored("8.10", "strict") and stored("8.10", "lax-with-typo")
    assert stored("8.8", "strict-with-typo")


def test_the_context_names_the_cluster():
    tenant, cluster, _ = notes("8.10", "context")[0].split()
    assert tenant == "default" and cluster != "null"


@pytest.mark.costly
def test_purge_must_empty_the_sink():
    target = [jar(), "--class", "api.Modern", "--contents", listing(), "--zeebe-version", "8.8"]
    assert card(0, *target, "--only", "purge", *card_args(""))["purge"]["verdict"] == "passed"
    marks = card(1, *target, "--only", "purge", *card_args("keeps-data"))
    assert marks["purge"]["verdict"] == "failed"


@pytest.mark.costly
def test_the_card_checks_each_part_of_the_contract():
    target = [jar(), "--class", "api.Modern", "--contents", listing(), "--zeebe-version", "8.10"]
    for use, names in (
        ("strict-intent", "accept-intent,strict-configuration"),
        ("record", "accept-record"),
        ("replay", "replay,reopen"),
    ):
        marks = card(0, *target, "--only", names, *card_args(use))
        assert all(marks[name]["verdict"] == "passed" for name in names.split(",")), marks


def debug_until_export(port):
    """With jdb: stops at the first record, waits beyond the time limit, and lets the JVM go on."""
    for _ in range(100):  # until the JVM listens
        command = [jdk() / "bin/jdb", "-J-XX:TieredStopAtLevel=1", "-attach", f"127.0.0.1:{port}"]
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        with subprocess.Popen(command, text=True, bufsize=1, **pipes) as jdb:
            if not any("VM Started" in line for line in jdb.stdout):
                continue
            jdb.stdin.write("stop in api.Modern.export\ncont\n")
            hit = next(line for line in jdb.stdout if "Modern.export()" in line)
            time.sleep(2 * CALL_LIMIT_MS / 1000)  # real time must exceed the limit
            jdb.stdin.write("clear api.Modern.export\nexit\n")
            return hit
    raise AssertionError("no JVM listens")


def debugged(*words):
    """The number of JVMs that waited for the debugger."""
    command = [WAGGLE, *map(str, words), "--debug", "--run-timeout", f"{CALL_LIMIT_MS}ms"]
    pipes = {"stdout": subprocess.DEVNULL, "stderr": subprocess.PIPE}
    waits = 0
    with subprocess.Popen(command, cwd=new_folder(), text=True, **pipes) as waggle:
        try:
            for line in waggle.stderr:
                if found := re.search(r"waits for a Java debugger at 127\.0\.0\.1:(\d+)", line):
                    assert "line=" in debug_until_export(found[1])
                    waits += 1
            assert waggle.wait() == 0
        finally:
            waggle.terminate()
    return waits


@pytest.mark.costly
def test_only_the_jvms_that_export_wait_for_the_debugger():
    assert debugged("run", scenario(modern(), verify="brief", **FAILOVER), "--seed", 1) == 2
    target = [jar(), "--class", "api.Modern", "--contents", listing()]
    assert debugged("test", *target, "--only", "steady", "--no-code-coverage") == 1
    Run(scenario({"id": "other", "type": "recorder"}), "--debug").refuses(2, "a Java exporter")


def test_a_debug_agent_in_the_environment_gets_a_hint():
    agent = "-agentlib:jdwp=transport=dt_socket,address=127.0.0.1:0,server=y,suspend=n"
    exporter = modern(environment={"JAVA_TOOL_OPTIONS": agent})
    Run(under("8.6", exporter)).refuses(5, "use --debug instead")


# A campaign also starts with an empty cache. In CI, the Java tutorial does that.
@pytest.mark.parametrize("state", ["stale", *for_campaigns("missing")])
@pytest.mark.costly
def test_an_installed_host_builds_itself_once(state):
    path, prefix = under("8.8", modern()), new_folder()
    source = shutil.copytree(SOURCE, prefix / "share/waggle/java-host")
    (prefix / "bin").mkdir()
    program = shutil.copy(WAGGLE, prefix / "bin")
    variables = {"WAGGLE_JAVA_HOST": "", "WAGGLE_JAVA_HOME": str(jdk())}
    variables["XDG_CACHE_HOME"] = str(prefix / "cache")
    if state == "stale":
        variables["WAGGLE_JAVA_HOME"] = str(jdk_without_archives())
        shutil.copytree(HOST, prefix / "cache/waggle/java-host")
        with (source / "src/main/java/waggle/host/Host.java").open("a") as file:
            file.write("// changed\n")

    def builds(_=None):
        done = execute(program, "run", path, "--seed", 1, cwd=new_folder(), variables=variables)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stderr.count("waggle: building the Java host")

    assert "will be built" in must(program, "doctor", variables=variables)
    with ThreadPoolExecutor() as pool:
        assert sum(pool.map(builds, range(2))) == 1
    assert "up to date" in must(program, "doctor", variables=variables)


def test_the_build_of_the_host_names_what_is_wrong_with_its_folder():
    build = shutil.copytree(SOURCE, new_folder() / "share/waggle/java-host") / "build"
    folder, variables = new_folder(), {"WAGGLE_JAVA_HOME": str(jdk())}
    (folder / "lib").mkdir()
    (folder / "lib/mine.jar").touch()
    for words, more, said in (
        ([folder], {}, "lib already exists"),
        (["--help"], {}, "usage: build [FOLDER]"),
        ([], {"HOME": "", "XDG_CACHE_HOME": ""}, "HOME is not set"),
    ):
        done = execute(build, *words, cwd=folder, variables=variables | more)
        assert done.returncode != 0 and said in done.stderr, done
    assert [one.name for one in folder.rglob("*")] == ["lib", "mine.jar"]


def test_a_host_without_its_folder_is_named():
    path, old = under("8.6", modern(classPath=[jar()])), new_folder() / "waggle-java-host.jar"
    old.touch()
    done = execute(WAGGLE, "run", path, cwd=new_folder(), variables={"WAGGLE_JAVA_HOST": str(old)})
    assert done.returncode == 5 and "lacks the other files" in done.stderr, done
