"""`waggle init --from` and `exportersFrom` with Helm values, manifests and Compose files."""

import calendar
import datetime
import itertools
import json
import random
import resource
import select
import socket
import sys

import cases
import pytest
import yaml
from deployment_tools import BRIEF, Made, attempt, written
from harness import HERE, WAGGLE, Run, execute, must, new_folder, scenario, stand_in_for_java

pytestmark = pytest.mark.no_extra_runs

FILES = HERE / "deployments"
SEARCH = "io.camunda.zeebe.exporter.ElasticsearchExporter"


def refused(*words, told):
    path, done = attempt(*words)
    assert done.returncode == 2 and told in done.stderr, done.stderr
    assert "sesame" not in done.stderr and not list(path.parent.iterdir())


def test_values_of_an_old_chart_get_its_defaults_and_its_exporter():
    made = Made(FILES / "values-8.6.yaml").runs()
    assert (made.cluster["version"], made.shape) == ("8.6", [4, 2, 3])
    free = {"processing": "3GiB", "replication": "2GiB"}
    assert made.cluster["disk"] == {"size": "48GiB", "freeSpace": free}
    retention = {"enabled": True, "minimumAge": "7d"}
    assert made.args == {"elasticsearch": {"index": {"prefix": "shop"}, "retention": retention}}
    made.says("the chart's defaults: replicationFactor 3", "values: zeebe.resources", "operate")
    assert "replicationFactor 3" in made.path.read_text()


def test_values_of_a_new_chart_give_both_exporters():
    made = Made(FILES / "values-8.10.yaml").runs()
    assert (made.cluster["version"], made.shape) == ("8.10", [3, 2, 3])
    assert made.types == {"opensearch": "elasticsearch", "camundaexporter": "camunda"}
    assert made.keys["services"] == [
        {"id": "search", "type": "search", "flavor": "opensearch", "indexPrefix": "eu"}
    ]
    assert made.cluster["snapshotPeriod"] == "10m"
    assert made.cluster["disk"]["size"] == "1319413953331B"  # 1.2Ti
    throttling = {"enabled": True, "minimumLimit": 100, "resolution": "30s"}
    write = {"enabled": True, "limit": 4000, "throttling": throttling}
    assert made.cluster["flowControl"] == {"write": write}
    assert made.args["opensearch"] == {"bulk": {"memoryLimit": "4MB"}}
    history = {"rolloverBatchSize": 50, "retention": {"enabled": True, "minimumAge": "90d"}}
    assert made.args["camundaexporter"] == {
        "connect": {"indexPrefix": "eu"},
        "index": {"numberOfReplicas": 2},
        "history": {**history, "rolloverInterval": "1M"},
        "bulk": {"size": 250},
    }
    made.says(
        "ZEEBE_BROKER_CLUSTER_PARTITIONSCOUNT, because camunda.cluster.partition-count overrides",
        "AUTHENTICATION_PASSWORD, which comes from `valueFrom`",
    )


def test_later_values_override_earlier_ones_as_in_helm():
    variable = "ZEEBE_BROKER_EXPORTERS_ELASTICSEARCH_ARGS_BULK_"
    first = written({"zeebe": {"env": [{"name": variable + "SIZE", "value": "5"}]}})
    env = [{"name": variable + "DELAY", "value": "9"}]
    last = written({"zeebe": {"clusterSize": None, "retention": {"enabled": False}, "env": env}})
    made = Made(FILES / "values-8.6.yaml", first, written(""), last)
    assert made.shape == [3, 2, 3] and made.cluster["disk"]["size"] == "48GiB"
    assert made.args["elasticsearch"] == {"index": {"prefix": "shop"}, "bulk": {"delay": 9}}


def test_configuration_replaces_the_charts_file():
    text = """camunda.cluster.size: {{ .Values.orchestration.clusterSize | quote }}
{{- include "more" . }}
camunda.data.secondary-storage.type: none
zeebe.broker.cluster.partitionsCount: 8
"""
    extra = {"a.yaml": "camunda.data.snapshot-period: 2m", "log4j2.xml": "<a/>"}
    section = {"clusterSize": "5", "configuration": text, "extraConfiguration": extra}
    made = Made(written({"orchestration": section})).says("template actions", "reads a.yaml")
    assert (made.shape, made.types, made.cluster["snapshotPeriod"]) == ([5, 8, 1], {}, "2m")


def test_manifests_are_followed_from_the_stateful_set():
    made = Made("--from=-", input=(FILES / "manifests.yaml").read_text()).runs()
    assert (made.cluster["version"], made.shape) == ("8.7", [3, 2, 3])
    free = {"processing": "25%", "replication": "1GiB"}
    assert made.cluster["disk"] == {"size": "16GiB", "freeSpace": free}
    assert (made.cluster["snapshotPeriod"], made.cluster["logSegmentSize"]) == ("15m", "64MiB")
    assert made.args["east"] == {"bulk": {"size": 300, "delay": 2}}
    assert [one["sink"]["service"] for one in made.keys["exporters"]] == ["search", "search-2"]
    made.says("Secret, Deployment zeebe-gateway")


def test_a_compose_file_brings_its_anchors_and_configs():
    made = Made(FILES / "compose.yaml").runs()
    assert (made.cluster["version"], made.shape) == ("8.8", [2, 2, 2])
    assert made.types == {"CamundaExporter": "camunda", "kafka": "recorder"}
    assert made.args["CamundaExporter"] == {"bulk": {"size": 20, "delay": "3s"}}
    made.says("services other than first", "createSchema", "stands in for the exporter kafka")


def test_compose_reads_the_files_beside_it():
    folder = new_folder()
    broker = {"image": "camunda/zeebe:${RELEASE}", "env_file": "broker.env"}
    broker["volumes"] = ["data:/data", "./settings/:/usr/local/zeebe/config/:ro", "./b.yml:/b.yml"]
    path = written({"services": {"zeebe": broker}}, folder=folder)
    written("\ufeff# a comment\r\nexport RELEASE='8.5.9'\r\nN=4 # four\r\n", ".env", folder)
    written(
        'ZEEBE_BROKER_CLUSTER_CLUSTERSIZE="${N}"\nSPRING_PROFILES_ACTIVE=broker,big',
        "broker.env",
        folder,
    )
    written("zeebe.broker.cluster.partitionsCount: 12", "settings/application-big.yaml", folder)
    factor = ["ZEEBE_BROKER_CLUSTER_REPLICATIONFACTOR"]
    override = written({"services": {"zeebe": {"environment": factor}}})
    made = Made(path, override, variables={factor[0]: "2"})
    assert made.shape == [4, 12, 2]
    made.says("version 8.6 instead of 8.5", "./b.yml, which was not found")
    assert Made(path, variables={"N": "6"}).shape == [6, 12, 1]
    assert Made("--from=-", input=path.read_text(), cwd=folder).shape == [4, 12, 1]


def random_word(rng, depth=0):
    name = rng.choice(["SET", "EMPTY", "UNSET"])
    forms = ["x", "y.", f"${name}.", f"${{{name}}}"]
    if depth < 3:
        inner = random_word(rng, depth + 1)
        forms += [f"${{{name}{sign}{inner}}}" for sign in ("-", ":-", "+", ":+")]
    return "".join(rng.choices(forms, k=rng.randint(1, 2)))


def test_random_interpolation_agrees_with_the_shell():
    rng, variables = random.Random(1), {"SET": "set", "EMPTY": ""}
    for _ in range(5):
        words, environment = [f"p{random_word(rng)}" for _ in range(16)], {}
        for i, word in enumerate(words):
            environment[f"ZEEBE_BROKER_EXPORTERS_E{i}_CLASSNAME"] = SEARCH
            environment[f"ZEEBE_BROKER_EXPORTERS_E{i}_ARGS_RETENTION_POLICYNAME"] = word
        path = written({"services": {"a": {"image": "zeebe", "environment": environment}}})
        found = Made(path, variables=variables).args.values()
        expected = must("sh", "-c", "echo " + " ".join(words), variables=variables).split()
        assert [args["retention"]["policyName"] for args in found] == expected


def forms_of(settings, rng):
    """One broker's settings in every form."""
    names = {key: key.upper().replace(".", "_").replace("-", "") for key in settings}
    variables = {names[key]: str(value) for key, value in settings.items()}
    env = [{"name": name, "value": value} for name, value in variables.items()]
    rng.shuffle(env)
    text = yaml.safe_dump(settings)
    yield settings
    yield {"zeebe": {"env": env}}
    yield {"zeebe": {"configuration": text, "env": []}}
    yield {"kind": "HelmRelease", "spec": {"values": {"zeebe": {"env": env}}}}
    yield {"kind": "ConfigMap", "data": {"application.yaml": text}}
    yield {"kind": "List", "items": [{"kind": "ConfigMap", "data": variables}]}
    yield {"kind": "Pod", "spec": {"containers": [{"image": "zeebe", "env": env}]}}
    lines = [f"{one['name']}={one['value']}" for one in env]
    for environment in (variables, lines):
        yield {"services": {"a": {"image": "camunda/zeebe", "environment": environment}}}


@pytest.mark.slow
def test_random_clusters_are_the_same_in_every_form_and_encoding():
    rng = random.Random(2)
    for _ in range(8):
        brokers, minutes, bulk = rng.randint(1, 9), rng.randint(1, 59), rng.randint(1, 5000)
        shape = [brokers, rng.randint(1, 12), rng.randint(1, min(brokers, 5))]
        old = ["cluster.clusterSize", "cluster.partitionsCount", "cluster.replicationFactor"]
        new = ["cluster.size", "cluster.partition-count", "cluster.replication-factor"]
        keys = [
            rng.choice([f"zeebe.broker.{a}", f"camunda.{b}"]) for a, b in zip(old, new, strict=True)
        ]
        settings = {key: rng.choice([n, str(n)]) for key, n in zip(keys, shape, strict=True)}
        period = rng.choice([f"{minutes}m", f"PT{minutes}M", f"{minutes * 60}s", minutes * 60000])
        settings["zeebe.broker.data.snapshot-period"] = period
        settings["zeebe.broker.exporters.elasticsearch.class-name"] = SEARCH
        settings["zeebe.broker.exporters.elasticsearch.args.bulk.size"] = bulk
        for form in forms_of(settings, rng):
            path = new_folder() / "input.yaml"
            encoding = rng.choice(["utf-8", "utf-8-sig", "utf-16"])
            text = rng.choice([yaml.safe_dump, json.dumps])(form)
            path.write_bytes(text.replace("\n", rng.choice(["\n", "\r\n"])).encode(encoding))
            made = Made(path)
            assert (made.shape, made.cluster["snapshotPeriod"]) == (shape, f"{minutes}m"), form
            assert made.args == {"elasticsearch": {"bulk": {"size": bulk}}}, form


@pytest.mark.slow
@pytest.mark.details
def test_damaged_files_give_a_valid_scenario_or_none():
    rng, made = random.Random(3), []
    words = ["0", "-1", "999999", "1Mi", "PT1S", "$X", "[]", "{}", "null", "é", '""']
    for source in sorted(FILES.iterdir()) * 30:
        lines = source.read_text().split("\n")
        for at in rng.sample(range(len(lines)), 2):
            lines[at] = rng.choice(["", f"{lines[at].partition(':')[0]}: {rng.choice(words)}"])
        path, done = attempt(written("\n".join(lines)))
        assert done.returncode == (0 if path.exists() else 2), done.stderr
        assert "would be invalid" not in done.stderr and "sesame" not in done.stdout + done.stderr
        if path.exists():
            made.append(path.read_text().replace('name: "made"', f"name: n{len(made)}"))
    assert len(made) > 40
    must(WAGGLE, "check", *map(written, made))


def test_settings_that_cannot_be_simulated_are_adjusted_with_a_note():
    section = {"clusterSize": "1", "pvcSize": "3Gi", "data": {"snapshotPeriod": "10s"}}
    section |= {"partitionCount": "$COUNT", "exporters": {"rdbms": {"enabled": True}}}
    made = Made(written({"orchestration": section}), "--rate=86400/d", "--variables=2KB").runs()
    made.says("replicationFactor 1 instead of 3", "1m instead of 10s")
    made.says("orchestration.partitionCount, which is empty or depends on a variable")
    assert made.types == {"rdbms": "rdbms"} and made.keys["workload"][0]["rate"] == "86400/d"


def test_mistakes_are_named_and_nothing_is_written():
    values = FILES / "values-8.6.yaml"
    refused(new_folder() / "nowhere.yaml", told="nowhere.yaml: No such file")
    refused(written("a: 1\n\tb: 2"), told="input.yaml, line 2")
    refused(written("zeebe:\n  clusterSize: {{ .n }}"), told="render it first")
    refused(written({"zeebe": {"configuration": "a: 1\n\tb: 2"}}), told="application.yaml:2")
    refused(written("title: notes"), told="no broker settings")
    refused(written("services: { db: { image: postgres } }"), told="no service")
    refused(written("kind: Service"), told="neither a StatefulSet")
    refused(written("zeebe: { enabled: false }"), told="deploy no brokers")
    refused(written("zeebe: { clusterSize: [1] }"), told="line 1: zeebe.clusterSize: expected")
    refused(written("zeebe: { pvcSize: big }"), told="pvcSize: expected a size")
    refused(values, FILES / "compose.yaml", told="cannot be combined")
    refused(values, "--rate=99999999/s", told="workload[0].rate")
    refused("--rate=5/s", told="need --from")


def test_no_file_is_overwritten_or_left_in_part():
    values = written((FILES / "values-8.6.yaml").read_text())
    link = values.with_name("link.yaml")
    link.symlink_to("nowhere.yaml")
    for path in (values, link):
        done = execute(WAGGLE, "init", "--from", values, path)
        assert done.returncode == 2 and "already exists" in done.stderr
    assert values.read_text() == (FILES / "values-8.6.yaml").read_text() and not link.exists()
    path, done = attempt(
        values, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (100, 100))
    )
    assert "cannot write" in done.stderr and not list(path.parent.iterdir())


def flushed(run, exporter):
    counters = run.result["counters"]
    return [counters[f"metric.{exporter}.{name}"] for name in ("flushes", "flushedItems")]


@pytest.mark.slow
def test_built_in_exporters_never_reach_the_address_in_the_file():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
        args = {"url": url, "bulk": {"size": "1"}, "authentication": {"password": "sesame"}}
        storage = {"type": "elasticsearch", "elasticsearch": {"url": url, "index-prefix": "eu"}}
        exporters = {"es": {"class-name": SEARCH, "args": args}}
        path = written({"camunda.data": {"exporters": exporters, "secondary-storage": storage}})
        assert url not in Made(path).runs().path.read_text()
        path = scenario(exportersFrom=str(path), **BRIEF)
        for _ in ("as written", "as the run directory has it"):
            run = Run(path).passes()
            flushes, items = flushed(run, "es")
            assert flushes == items > 0 and flushed(run, "camundaexporter")[1] > 0
            for file in (one for one in run.out.rglob("*") if one.is_file()):
                assert b"sesame" not in file.read_bytes() and url.encode() not in file.read_bytes()
            path = next(run.out.rglob("*.yaml"))
        assert not select.select([listener], [], [], 0)[0]


@pytest.mark.slow
def test_an_entry_adds_to_a_built_in_exporter():
    keys = {"exportersFrom": str(FILES / "manifests.yaml"), **BRIEF}
    for entry in ({}, {"type": "elasticsearch"}):
        run = Run(scenario({"id": "east", "args": {"bulk": {"Size": 2}}, **entry}, **keys)).passes()
        flushes, items = flushed(run, "east")
        assert items / 2 <= flushes < items
        copy = yaml.safe_load(next(run.out.rglob("*.yaml")).read_text())
        assert copy["exporters"][0]["args"] == {"bulk": {"size": 2, "delay": 2}}
        assert len(copy["services"]) == 2
        assert "cluster settings are not taken" in run.errors and "partitions: 2" in run.errors
    done = execute(WAGGLE, "check", scenario({"id": "east", "environment": {"A": "b"}}, **keys))
    assert done.returncode == 2 and "becomes the built-in `elasticsearch`" in done.stderr


@pytest.mark.slow
def test_a_config_map_may_have_nothing_but_exporters():
    exporters = {"exporters": {"east": {"className": SEARCH}}}
    for settings in (
        {"camunda": {"data": exporters}},
        {"zeebe": {"broker": exporters}},
        {"zeebe": {"broker.exporters": exporters["exporters"]}},
    ):
        for text in yaml.safe_dump(settings), json.dumps(settings):
            path = written({"kind": "ConfigMap", "data": {"application.yaml": text}})
            must(WAGGLE, "check", scenario(exportersFrom=str(path), **BRIEF))
            assert Made(path).types == {"east": "elasticsearch"}, text
    other = {"application.yaml": "spring: { a: b }\ncamunda: { operate: { userId: demo } }"}
    refused(written({"kind": "ConfigMap", "data": other}), told="nor a ConfigMap")


def test_other_keys_do_not_change_the_form_of_an_application_yaml():
    start = f"camunda.data.exporters.east.class-name: {SEARCH}\n"
    for other in ("services: {a: {b: 1}}", "kind: test", "---\nzeebe: {log: {level: info}}"):
        made = Made(written(start + other))
        assert made.shape == [1, 1, 1] and made.types == {"east": "elasticsearch"}, other


@pytest.mark.slow
def test_a_jar_is_found_through_its_mount_and_keeps_its_arguments():
    folder = new_folder()
    text = (FILES / "compose.yaml").read_text()
    written(
        text.replace("  configs: [", "  volumes: [./lib:/exporters]\n  configs: ["),
        "compose.yaml",
        folder,
    )
    written("", "lib/kafka.jar", folder)
    path = scenario(folder=folder, exportersFrom="compose.yaml", **BRIEF)
    run = Run(path, variables=stand_in_for_java()).passes()
    configured = json.loads(run.stored("configure")[0])
    assert configured["jarPath"] == str(folder / "lib/kafka.jar")
    assert run.probed_args() == {"login": "user zeebe with sesame-compose"}
    assert "warning" in run.errors and "index.shouldWaitForImporters" in run.errors
    ours = [one for one in run.out.rglob("*") if one.is_file()]
    assert not [one for one in ours if b"sesame" in one.read_bytes()]


@pytest.mark.slow
def test_the_operators_examples_give_their_results():
    config = cases.OWN_DATA / "deployments"
    made = Made(config / "values.yaml").runs()
    assert made.shape == [6, 6, 3] and made.cluster["disk"]["size"] == "64GiB"
    assert made.args["elasticsearch"]["bulk"] == {"size": 500}
    made = Made(config / "docker-compose.yaml").runs()
    assert (made.shape, made.args) == ([1, 2, 1], {"search": {"bulk": {"size": 1}}})
    Run(scenario(exportersFrom=str(config / "application-8.9.yaml"), **BRIEF)).passes()
    flushes, items = flushed(Run(config / "from-8.6.yaml").passes(), "elasticsearch")
    assert flushes == items > 900
    must(WAGGLE, "check", config / "units.yaml")
    for name, expected in (
        ("restore-fixed-partitioning", ["data/3"]),
        ("restore-mixed-keys", ["volume/3"]),
        ("application-8.9", ["data/1", "data/2"]),
    ):
        folder = new_folder()
        must(sys.executable, config / "make_store.py", WAGGLE, "store", 3, cwd=folder)
        must(WAGGLE, "restore", "--backupId=7", "--config", config / f"{name}.yaml", cwd=folder)
        found = sorted(folder.glob("*/*/partitions/*"))
        assert [f"{one.parts[-4]}/{one.name}" for one in found] == expected


def with_variables(prefix, variables, tag="8.9.1"):
    env = [{"name": prefix + name, "value": value} for name, value in variables.items()]
    return written({"orchestration": {"image": {"tag": tag}, "env": env}})


def with_backups(tag="8.9.1", **more):
    variables = {"STORE": "S3", "CONTINUOUS": "true", **more}
    return with_variables("CAMUNDA_DATA_PRIMARYSTORAGE_BACKUP_", variables, tag)


@pytest.mark.slow
def test_backups_keep_their_schedule():
    made = Made(with_backups(SCHEDULE="PT12H", RETENTION_WINDOW="P7D")).runs()
    backup = {"store": "simulated", "continuous": True}
    assert made.cluster["backup"] == {**backup, "every": "12h", "keep": "7d"}
    for schedule, gap in {
        "P1DT6H": "30h",
        "@weekly": "7d",
        "*/25 * * * *": "25m",
        "0 0 9-17 ? * MON-FRI": "64h",
        "0 0 0 * * SAT-SUN": "6d",
        "0 0 0 LW * *": "33d",
    }.items():
        assert Made(with_backups(SCHEDULE=schedule)).cluster["backup"]["every"] == gap, schedule
    made = Made(with_backups(SCHEDULE="none", RETENTION_WINDOW="P7D"))
    assert made.cluster["backup"] == backup and made.caveat("never compacted")["disk"] == "lower"
    assert Made(with_backups("8.8.0")).caveat("need version 8.9")["disk"] == "higher"
    for wrong in ("0 0 25 * * *", "0 0 0 30 2 *", "0 */0 * * * *", "daily"):
        refused(with_backups(SCHEDULE=wrong), told=f"cron expression or none, but found `{wrong}`")


def test_only_real_backup_stores_are_accepted():
    for store in ("gcs", "Azure", "FILESYSTEM", "file-system"):
        assert Made(with_backups(STORE=store)).cluster["backup"]["store"] == "simulated"
    refused(with_backups(STORE="minio"), told="FILESYSTEM or NONE, but found `minio`")


@pytest.mark.slow
def test_random_cron_schedules_agree_with_the_calendar():
    rng = random.Random(4)
    dates = [datetime.date(2001, 1, 1) + datetime.timedelta(n) for n in range(30 * 365)]
    left = {day: calendar.monthrange(day.year, day.month)[1] - day.day for day in dates}
    for pattern, matches in {
        "* * *": lambda day: True,
        "2/9 * ?": lambda day: day.day % 9 == 2,
        "31 * *": lambda day: day.day == 31,
        "L-2 jan-oct *": lambda day: left[day] == 2 and day.month <= 10,
        "? * 2,7": lambda day: day.isoweekday() in (2, 7),
        "? * FRI#5": lambda day: day.isoweekday() == 5 and day.day > 28,
        "? */2 3L": lambda day: day.isoweekday() == 3 and left[day] < 7 and day.month % 2,
        "1-4 * MON": lambda day: day.isoweekday() == 1 and day.day <= 4,
    }.items():
        hours = sorted(rng.sample(range(24), rng.randint(1, 4)))
        times = [24 * day.toordinal() + hour for day in dates if matches(day) for hour in hours]
        gap = max(b - a for a, b in itertools.pairwise(times))
        made = Made(with_backups(SCHEDULE=f"0 7 {','.join(map(str, hours))} {pattern}"))
        assert made.cluster["backup"]["every"] == (f"{gap}h" if gap % 24 else f"{gap // 24}d")


@pytest.mark.slow
@pytest.mark.details
def test_a_small_volume_keeps_its_free_space_and_gets_a_warning():
    """Besides 2 GiB, three replicas need two segments each to start, and three to compact."""
    for size, rejects in (("1Gi", True), ("2700Mi", True), ("3300Mi", False), ("4e9", False)):
        made = Made(written({"orchestration": {"pvcSize": size}}))
        assert made.cluster["disk"]["freeSpace"] == {"processing": "2GiB", "replication": "1GiB"}
        assert made.cluster["logSegmentSize"] == "128MiB"
        assert ("reject every command" in execute(WAGGLE, "check", made.path).stderr) == rejects
        if not rejects:
            made.runs()
        else:
            done = execute(WAGGLE, "run", made.path, "--seed=1", cwd=made.path.parent)
            assert "liveness (blame: configuration)" in done.stdout, done.stdout
    tight = Made(written({"orchestration": {"pvcSize": "2900Mi"}}))
    assert "reject every command" not in execute(WAGGLE, "check", tight.path).stderr
    crowded = written({"orchestration": {"pvcSize": "10Gi", "partitionCount": 36}})
    assert "reject every command" in attempt(crowded)[1].stderr


@pytest.mark.slow
def test_a_relational_database_keeps_its_settings():
    history = {"defaultHistoryTTL": "P7D", "historyCleanupBatchSize": 50}
    replication = {"enabled": True, "type": "DELAY", "delay": "PT3S"}
    args = {"flushInterval": "250ms", "history": history, "asyncReplication": replication}
    storage = {"type": "rdbms", "rdbms": {**args, "password": "sesame"}}
    variables = {
        "TYPE": "rdbms",
        "RDBMS_FLUSHINTERVAL": "250",
        "RDBMS_HISTORY_DEFAULT_HISTORY_TTL": "P7D",
        "RDBMS_HISTORY_HISTORYCLEANUPBATCHSIZE": "50",
        "RDBMS_ASYNCREPLICATION_ENABLED": "true",
        "RDBMS_ASYNCREPLICATION_TYPE": "delay",
        "RDBMS_ASYNCREPLICATION_DELAY": "PT3S",
    }
    exporter = {"className": "io.camunda.exporter.rdbms.RdbmsExporter", "args": args}
    for path in (
        with_variables("CAMUNDA_DATA_SECONDARYSTORAGE_", variables),
        written({"zeebe.broker.exporters.rdbms": exporter}),
        written({"camunda.data.secondary-storage": storage}),
    ):
        made = Made(path)
        assert (made.types["rdbms"], made.args["rdbms"]) == ("rdbms", args), made.said
    run = Run(scenario(exportersFrom=str(path), **BRIEF)).passes()
    assert yaml.safe_load(next(run.out.rglob("*.yaml")).read_text())["exporters"][0]["args"] == args
    replication["type"] = "LOG_SEQ"
    made = Made(written({"camunda.data.secondary-storage": storage})).runs()
    assert made.caveat("replicationLag")["disk"] == "higher"


def test_filters_and_archiver_settings_reach_the_scenario():
    index = "EXPORTERS_ELASTICSEARCH_ARGS_INDEX_"
    variables = {
        index + "VARIABLENAMEINCLUSIONSTARTWITH_0": "customer",
        index + "BPMNPROCESSIDEXCLUSION_0": "${UNSET}",
        "SECONDARYSTORAGE_RETENTION_MINIMUMAGE": "7d",
        "SECONDARYSTORAGE_ELASTICSEARCH_HISTORY_DELAYBETWEENRUNS": "PT4S",
    }
    made = Made(with_variables("CAMUNDA_DATA_", variables, tag="latest")).says("version 8.9")
    assert made.args["elasticsearch"] == {"index": {"variableNameInclusionStartWith": ["customer"]}}
    assert made.caveat("bpmnProcessIdExclusion") == {"sink": "unknown"}
    history = {"delayBetweenRuns": 4000, "retention": {"minimumAge": "7d"}}
    assert made.args["camundaexporter"] == {"history": history}


def test_durations_may_be_given_in_weeks():
    for window, keep in ("P1W", "7d"), ("p2w1dT24h", "16d"):
        backup = {"store": "S3", "schedule": "PT1H", "retention": {"window": window}}
        made = Made(written({"camunda.data.primary-storage.backup": backup}))
        assert made.cluster["backup"]["keep"] == keep, made.cluster


def test_broker_settings_beside_keys_of_the_chart_are_not_lost():
    settings = {"zeebe": {"broker": {"cluster": {"clusterSize": 5, "partitionsCount": 7}}}}
    made = Made(written({**settings, "operate": {"enabled": True}}))
    assert made.shape == [5, 7, 1]
    made.says("in part", "taken for an application.yaml")
    made = Made(written({**settings, "global": {"image": {"tag": "8.7.9"}}}))
    assert made.shape == [3, 3, 3]
    assert made.caveat("application.yaml settings")["disk"] == "unknown"


def carriers_of(values):
    text, chart = yaml.safe_dump(values), {"chart": "camunda-platform"}
    section = values["zeebe"].items()
    parameters = [{"name": f"c8.zeebe.{key}", "value": value} for key, value in section]
    other = {"chart": "redis", "helm": {"values": "global: { image: { tag: 8.9.0 } }"}}
    yield {"global": {"elasticsearch": {"enabled": True}}, "camunda": values}
    yield {"connectors": {"enabled": True}, "shop": {"engine": values}}
    yield {"camunda-platform": values}
    yield {"spring": {"a": 1}, "services": {"web": {}}, "c8": values}
    larger = {"zeebe": {"clusterSize": 9}}
    yield {"x-base": larger, "old": {"enabled": False, **larger}, "c8": values}
    yield {"releases": [{"set": parameters[:1], "setString": parameters[1:]}]}
    yield {"zeebe": values}
    yield {"zeebe": {**values["zeebe"], "broker": {"replicas": 3}}, "spring": {"a": 1}}
    for helm in ({"values": text}, {"valuesObject": values}):
        yield {"kind": "Application", "spec": {"sources": [other, {**chart, "helm": helm}]}}
    yield {"kind": "Application", "spec": {"source": {"helm": {"parameters": parameters}}}}
    yield {"kind": "HelmChart", "spec": {**chart, "valuesContent": text}}
    yield {"kind": "ConfigMap", "data": {"values.yaml": text}}
    yield {"kind": "Unknown", "spec": {"settings": json.dumps(values)}}
    yield {"helmCharts": [{"name": "camunda-platform", "repo": "a", "valuesInline": values}]}
    yield {"releases": [{**chart, "values": [{"zeebe": {"pvcSize": "9Gi"}}, values]}]}
    yield [{"tasks": [{"kubernetes.core.helm": {"values": values}}]}]


@pytest.mark.slow
def test_values_are_found_in_whatever_carries_them():
    values = {"zeebe": {"clusterSize": 5, "partitionCount": 2, "pvcSize": "6Gi"}}
    plain = Made(written(values))
    assert plain.shape == [5, 2, 3]
    for carrier in carriers_of(values):
        made = Made(written(carrier))
        assert (made.cluster, made.types) == (plain.cluster, plain.types), carrier
        assert made.said.startswith("created"), made.said
    spec = {"chart": {"spec": {"chart": "camunda-platform", "version": "12.x"}}, "values": values}
    shared = {"values.yaml": "zeebe: { clusterSize: 9, replicationFactor: 2 }"}
    objects = [{"kind": "HelmRelease", "spec": spec}, {"kind": "ConfigMap", "data": shared}]
    made = Made(written(yaml.safe_dump_all(objects)))
    assert (made.cluster["version"], made.shape) == ("8.7", [5, 2, 2])
    later = written({"c8": {"zeebe": {"retention": {"enabled": True}}}})
    assert Made(written({"c8": values}), later).args["elasticsearch"]["retention"]["enabled"]


def test_a_file_that_is_read_in_part_says_so_first():
    values = {"zeebe": {"clusterSize": 5}}
    source = {"chart": "camunda-platform", "helm": {"valueFiles": ["big.yaml"]}}
    config_map = {"kind": "ConfigMap", "data": {"a": "global: { image: { tag: 8.7.1 } }"}}
    for phrase, *files in (
        ("second cluster, at west", {"east": values, "west": values}),
        ("further values", {"kind": "Application", "spec": {"source": source}}),
        ("global values at data.a", yaml.safe_dump_all([values, config_map])),
        ("global values at items[1]", {"kind": "List", "items": [values, config_map]}),
        ("places: zeebe.clusterSize", {**values, "orchestration": {"pvcSize": "9Gi"}}),
        ("zeebe.pvcSize", {"zeebe": {"pvcSize": "${SIZE}"}}),
        ("mounted at", {"zeebe": {"extraVolumeMounts": [{"mountPath": "/a/application.yml"}]}}),
        ("_JSON", {"zeebe": {"env": [{"name": "SPRING_APPLICATION_JSON", "valueFrom": {}}]}}),
        ("command line", {"services": {"a": {"image": "zeebe", "command": "--zeebe.broker.a=1"}}}),
        ("no broker settings", values, {"zebe": {"clusterSize": 1}}),
        ("secondary storage", {"camunda.data.secondary-storage.type": "postgres"}),
    ):
        made = Made(*map(written, files))
        assert made.said.startswith("warning: the deployment was read only in part"), made.said
        assert made.caveat(phrase)["outage"] == "unknown"


def test_caveats_give_the_direction_and_stay_in_copies():
    variables = {"SNAPSHOTPERIOD": "10s", "PRIMARYSTORAGE_RUNTIMEDIRECTORY": "/a", "NOVELTY": "1"}
    variables |= {"SECONDARYSTORAGE_RETENTION_MINIMUMAGE": "${AGE}", "BACKUP_S3_REGION": "a"}
    made = Made(with_variables("CAMUNDA_DATA_", variables)).says("S3_REGION")
    less = {"disk": "lower", "outage": "higher"}
    assert made.caveat("1m instead of 10s") == {**less, "duplicates": "lower"}
    assert made.caveat("RUNTIMEDIRECTORY") == less
    assert made.caveat("MINIMUMAGE") == {"sink": "unknown"}
    assert list(made.caveat("NOVELTY").values()) == ["unknown"] * 5
    assert made.caveat("the chart's defaults") == {} and "REGION" not in str(made.keys["caveats"])
    run = Run(written({**made.keys, **BRIEF})).passes()
    copy = yaml.safe_load(next(run.out.rglob("*.yaml")).read_text())
    assert copy["caveats"] == made.keys["caveats"]


def test_the_charts_of_8_6_and_8_7_differ():
    data = {"data": {"snapshotPeriod": "20m"}}
    configuration = {"configuration": json.dumps({"zeebe.broker": data}), "partitionCount": 6}
    for section in (data, configuration):
        for tag, expected in (("8.6.9", ("5m", "3GiB")), ("8.7.9", ("20m", "2GiB"))):
            made = Made(written({"zeebe": {"image": {"tag": tag}, **section}}))
            free = made.cluster["disk"]["freeSpace"]["processing"]
            assert (made.cluster["snapshotPeriod"], free) == expected
    assert made.shape == [3, 1, 1] and made.caveat("partitions 1")["disk"] == "unknown"


def test_an_alias_refers_to_the_latest_anchor():
    text = "a: &n 1\nzeebe:\n  replicationFactor: *n\n  clusterSize: &n 4\n  partitionCount: *n\n"
    assert Made(written(text)).shape == [4, 4, 1]
    refused(written(text + "---\nb: *n"), told="line 7: found undefined alias")
    refused(written("zeebe: &z { env: *z }"), told="too deeply nested")


def test_an_invalid_value_is_shown_with_its_line():
    told = "input.yaml, line 2: zeebe.clusterSize: expected a whole number, but found `<N>`"
    text = "zeebe:\n  clusterSize: <N>\n  # clusterSize: <N>\n  partitionCount: <N>"
    refused(written(text), written("zeebe: { pvcSize: 9Gi }", "later.yaml"), told=told)
    text = "zeebe:\n  env:\n  - name: ZEEBE_BROKER_DATA_SNAPSHOTPERIOD\n    value: soon"
    refused(written(text), told="line 4: ZEEBE_BROKER_DATA_SNAPSHOTPERIOD")
    refused(written("key: sesame\ncamunda.cluster.size: ${key}"), told="found `${key}`")
    broken = {"kind": "HelmChart", "spec": {"valuesContent": "zeebe:\n\tpvcSize: 1Gi"}}
    refused(written(broken), told="values at spec.valuesContent, line 2")


@pytest.mark.details
def test_compose_follows_profiles_tags_and_env_files():
    folder, prefix = new_folder(), "ZEEBE_BROKER_CLUSTER_"
    environment = {prefix + "CLUSTERSIZE": 5, "SPRING_CONFIG_IMPORT": "/a/application.yml"}
    broker = {"image": "zeebe:8.7.1", "env_file": "a.env", "environment": environment}
    broker["volumes"] = ["./b.yml:/a/application.yml"]
    old = {"image": "zeebe:8.6.1", "profiles": ["old"]}
    path = written({"services": {"old": old, "new": broker}}, folder=folder)
    count = prefix + "PARTITIONSCOUNT"
    written(f'N=8\n{count}: ${{N:-2}}\nTEXT="a \\"\n{count}=3\n"\n', "a.env", folder)
    written("zeebe.broker.cluster: { clusterSize: 2, replicationFactor: 2 }", "b.yml", folder)
    made = Made(path)
    assert made.shape == [5, 8, 2] and "Not read" not in made.said
    written("", "input.override.yml", folder)
    Made(path).says("Not read: - input.override.yml")
    for change, shape in (
        ("environment: !override [A=b]", [2, 8, 2]),
        (f"environment: {{ {prefix}CLUSTERSIZE: !reset null }}", [2, 8, 2]),
        ("env_file: !reset []", [5, 1, 2]),
    ):
        assert Made(path, written(f"services:\n  new:\n    {change}")).shape == shape, change
    later = written({"services": {"new": {"profiles": ["new"]}}})
    for profiles, version in (("a,old", "8.6"), ("new", "8.7")):
        made = Made(path, later, variables={"COMPOSE_PROFILES": profiles})
        assert made.cluster["version"] == version


def test_characters_from_a_web_page_are_named():
    for text, told in (
        ("global: {}\nzeebe:\n\u00a0 clusterSize: 1", "line 3: found a no-break space"),
        ("zeebe:\n  pvcSize:\u00a09Gi\n  clusterSize: 1", "line 2: found a no-break space"),
        ("```yaml\nzeebe: {}\n```", "line 1: found a Markdown fence"),
        ("\ufeffzeebe:\n\tclusterSize: 1", "line 2: found a tab; replace it with spaces"),
    ):
        refused(written(text), told=told)


def test_a_release_says_what_else_changes_its_brokers():
    for phrase, more in (
        ("further values", {"values": ["env/{{ .Environment.Name }}.yaml"]}),
        ("further values", {"set": [{"name": "zeebe.pvcSize", "valueFrom": {}}]}),
        ("patches", {"postRenderers": [{"kustomize": {}}]}),
    ):
        Made(written({"releases": [{"chart": "camunda-platform", **more}]})).says("in part", phrase)
    umbrella = {"worker": {"zeebe": {"env": []}}, "c8": {"zeebe": {"clusterSize": 5}}}
    assert Made(written(umbrella)).shape == [5, 3, 3]


@pytest.mark.slow
@pytest.mark.details
def test_no_helm_value_that_matters_is_dropped_without_a_caveat():
    backups = {"camunda.data.primary-storage.backup.continuous": True}
    extra = {"extraConfiguration": [{"file": "b.yaml", "content": json.dumps(backups)}]}
    for phrase, section in (
        ("orchestration.env", {"env": ["CAMUNDA_CLUSTER_SIZE=5"]}),
        ("orchestration.env", {"env": "- { name: CAMUNDA_CLUSTER_SIZE, value: 5 }"}),
        ("DATABASE_TYPE", {"env": [{"name": "CAMUNDA_DATABASE_TYPE", "valueFrom": {}}]}),
        ("extraConfiguration", {"extraConfiguration": [{"file": "b.yaml", "content": backups}]}),
        ("b.yaml", {"configuration": "camunda.cluster.size: 3", **extra}),
        ("application-b.yaml", {"extraConfiguration": {"application-b.yaml": json.dumps(backups)}}),
        ("neither true nor false", {"exporters": {"rdbms": {"enabled": "${RDBMS}"}}}),
        ("data.primaryStorage", {"data": {"primaryStorage": {"backup": {"continuous": True}}}}),
        ("data.disk.freespace", {"data": {"disk": {"freespace": {"processing": "9GB"}}}}),
        ("orchestration.pvcsize", {"pvcsize": "5Gi"}),
    ):
        assert Made(written({"orchestration": section})).caveat(phrase)["outage"] == "unknown"
    imports = {"configuration": "spring.config.import: file:/usr/local/camunda/config/b.yaml"}
    for section in (extra, {**extra, **imports}):
        made = Made(written({"orchestration": section}))
        assert made.cluster["backup"]["continuous"] and "b.yaml" not in made.said, made.said
    old = {"zeebe": {"clusterSize": 5}}
    release = {"chart": "camunda-platform", "version": "14.0.0", "values": old}
    assert Made(written(release)).caveat("expects `orchestration`")["disk"] == "unknown"
    assert Made(written({**old, "orchestration": {"enabled": False}})).shape == [5, 3, 3]


def test_a_relational_database_is_recognised_in_any_spelling():
    storage = {"type": "RDBMS", "rdbms": {"queueSize": 5}}
    for keys in (
        {"camunda.data.secondary-storage": storage},
        {"camunda.database.type": "rdbms", "camunda.data.secondary-storage.rdbms.queue-size": 5},
    ):
        made = Made(written(keys))
        assert (made.cluster["version"], made.args) == ("8.9", {"rdbms": {"queueSize": 5}})


@pytest.mark.details
def test_values_that_the_chart_does_not_pass_on_get_a_warning():
    database = {"url": "jdbc:h2:mem", "queueSize": 5, "history": {"defaultHistoryTTL": "P7D"}}
    data = {
        "backup": {"continuous": True},
        "secondaryStorage": {"type": "RDBMS", "rdbms": database},
    }
    made = Made(written({"orchestration": {"data": data}}))
    assert made.args == {"rdbms": {}} and "backup" not in made.cluster
    made.says("warning: the chart", "backup.continuous", "queueSize", "history.defaultHistoryTTL")
    assert "rdbms.url" not in made.said


def test_only_the_chart_for_8_10_leaves_the_camunda_exporter_to_the_broker():
    for tag, automatic, ids in (
        ("8.9.1", "false", {"camundaexporter", "west"}),
        ("8.10.0", "false", {"west"}),
        ("8.10.0", "true", {"camundaexporter", "west"}),
    ):
        variables = {
            "SECONDARYSTORAGE_AUTOCONFIGURECAMUNDAEXPORTER": automatic,
            "EXPORTERS_WEST_CLASSNAME": "io.camunda.exporter.CamundaExporter",
        }
        assert set(Made(with_variables("CAMUNDA_DATA_", variables, tag)).types) == ids


def test_optimize_gets_an_exporter_in_8_10_only_with_a_search_engine():
    section = {"image": {"tag": "8.10.0"}, "exporters": {"rdbms": {"enabled": True}}}
    for is_on in (False, True):
        optimize = {"enabled": True, "database": {"elasticsearch": {"enabled": is_on}}}
        made = Made(written({"orchestration": section, "optimize": optimize}))
        assert ("elasticsearch" in made.types) == is_on


def test_continuous_backups_with_a_search_engine_get_a_warning():
    for storage in ("elasticsearch", "opensearch", "rdbms", "none"):
        variables = {"SECONDARYSTORAGE_TYPE": storage, "PRIMARYSTORAGE_BACKUP_CONTINUOUS": "true"}
        made = Made(with_variables("CAMUNDA_DATA_", variables))
        assert ("warning: continuous backups" in made.said) == ("search" in storage)


def test_a_template_for_envsubst_gets_a_note():
    for name, matters in (("EXPORTERS_CAMUNDAEXPORTER_ARGS_CONNECT_URL", 0), ("SNAPSHOTPERIOD", 1)):
        made = Made(with_variables("CAMUNDA_DATA_", {name: f"${{CAMUNDA_DATA_{name}}}"}))
        made.says(f"CAMUNDA_DATA_{name}, which refers to itself")
        assert ("read only in part" in made.said) == matters
