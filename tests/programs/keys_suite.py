"""What a scenario may say of programs and JARs, and what `exportersFrom` makes of a broker's file.
A program stands in for Java here."""

import json

import pytest
from deployment_tools import BRIEF
from harness import ONE_BROKER, WAGGLE, Run, execute, new_folder, scenario, stand_in_for_java

pytestmark = pytest.mark.no_extra_runs

BROKER = """zeebe.broker.exporters:
  mine: { className: A, jarPath: a.jar, args: { password: "${SECRET}", maxSize: 1 } }
  second: { className: B, jarPath: a.jar }
  search: { className: ComesWithTheBroker }
"""
SEARCH = {"id": "search", "type": "recorder"}


def refused(path, *words):
    done = execute(WAGGLE, "check", path)
    told = done.stdout + done.stderr
    assert done.returncode == 2 and all(word in told for word in words), told


def with_broker(text, *exporters, encoding="utf-8"):
    folder = new_folder()
    (folder / "config").mkdir()
    (folder / "config" / "broker.yaml").write_text(text, encoding=encoding)
    keys = {"cluster": ONE_BROKER, "exportersFrom": "config/broker.yaml", **BRIEF}
    return scenario(*exporters, folder=folder, **keys)


def test_mistakes_in_an_entry_are_named():
    program = {"type": "stdio", "command": ["x"]}
    mistakes = {
        "`command` is missing": {"type": "stdio"},
        "needs `type: stdio`": {"command": ["x"]},
        "a list: the program and its arguments": {**program, "command": "python3 x.py"},
        "`path` does not apply to a program": {**program, "path": "x.so"},
        "always isolated": {**program, "isolate": "none"},
        "unknown placeholder `${run.dir}`": {**program, "command": ["${run.dir}"]},
        "`A=B` is not a valid variable name": {**program, "environment": {"A=B": ""}},
        "`environment` does not apply to built-in": {"type": "recorder", "environment": {}},
        "`className` is missing": {"jarPath": "x.jar"},
        "to end in .jar": {"jarPath": "x.zip", "className": "X"},
    }
    refused(scenario(*({"id": "mine", **keys} for keys in mistakes.values())), *mistakes)


def test_mistakes_in_a_brokers_file_are_named():
    refused(scenario(exportersFrom="nowhere.yaml"), "No such file")
    refused(with_broker(""), "no exporters under zeebe.broker.exporters")
    refused(with_broker("a: 1\n\tb: 2"), "broker.yaml, line 2")
    refused(with_broker(BROKER, {"id": "mien"}), "`search` has no jarPath", "no exporter `mien`")
    refused(with_broker(BROKER + "  a/b: {}", SEARCH), "`a/b` is not a valid name")
    many = "".join(f"  n{i}: {{ className: A, jarPath: a.jar }}\n" for i in range(14))
    refused(with_broker(BROKER + many, SEARCH), "more than 16 exporters")


@pytest.mark.slow
def test_a_scenario_adds_to_a_brokers_file_whose_secrets_stay_out_of_the_run_directory():
    mine = {"id": "mine", "args": {"maxSize": 2, "a.b": [3]}}
    path = with_broker(BROKER, mine, SEARCH, encoding="utf-16")
    jar = path.parent / "a.jar"
    jar.touch()
    variables = {**stand_in_for_java(), "SECRET": "sesame", "PROBE": "not declared"}
    for _ in ("as written", "as the run directory has it"):
        run = Run(path, variables=variables).passes()
        first, second = map(json.loads, run.stored("configure")[:2])
        assert run.probed_args() == {"password": "sesame", "maxSize": 2, "a": {"b": {"0": 3}}}
        assert (second["className"], second["jarPath"]) == ("B", str(jar))
        assert first["pid"] == second["pid"] and first["variable"] is None
        ours = [one for one in run.out.rglob("*") if one.is_file()]
        assert not [one for one in ours if b"sesame" in one.read_bytes()]
        path = next(run.out.rglob("*.yaml"))


@pytest.mark.slow
def test_exporters_under_the_keys_of_8_8_join_the_old_ones():
    new = "camunda.data.exporters.third: { class-name: C, jar-path: a.jar, args: { a: 1 } }\n"
    path = with_broker(BROKER + new + "camunda.data.secondary-storage.type: rdbms", SEARCH)
    (path.parent / "a.jar").touch()
    variables = {
        **stand_in_for_java(),
        "CAMUNDA_DATA_EXPORTERS_THIRD_ARGS_A": "2",
        "SPRING_CONFIG_IMPORT": "configserver:",
    }
    configured = map(json.loads, Run(path, variables=variables).passes().stored("configure"))
    assert {one["className"]: one["args"] for one in configured}["C"] == {"a": "2"}
    checked = execute(WAGGLE, "check", path, variables=variables)
    assert checked.returncode == 0
    assert "`configserver:` is not read" in checked.stdout + checked.stderr, checked


def test_features_out_of_scope_are_named():
    path = with_broker(BROKER + "camunda.physical-tenants.a.cluster.partition-count: 3\n", SEARCH)
    checked = execute(WAGGLE, "check", path, variables=stand_in_for_java())
    assert checked.returncode == 0 and "physical tenants are not simulated" in checked.stderr
