"""What `init` and `capacity` say about ignored settings, the chart's rules, and two regions."""

import json

import pytest
import yaml
from deployment_tools import Made, attempt, written
from harness import WAGGLE, execute, new_folder

pytestmark = pytest.mark.no_extra_runs

CAMUNDA = "io.camunda.exporter.CamundaExporter"
SEARCH = "io.camunda.zeebe.exporter.ElasticsearchExporter"
DEBUG = "io.camunda.zeebe.broker.exporter.debug.DebugLogExporter"
URLS = {CAMUNDA: "ARGS_CONNECT_URL", SEARCH: "ARGS_URL"}
RETENTION = {"enabled": True, "minimumAge": "7d"}
HOME, DATA = "/usr/local/zeebe", "/usr/local/zeebe/data"


def compose(**keys):
    return written({"services": {"broker": {"image": "camunda/zeebe:8.7.12", **keys}}})


def values(tag="8.8.9", others=None, **keys):
    return written({"orchestration": {"image": {"tag": tag}, **keys}, **(others or {})})


def application(database=None, exporter=None):
    keys = {"camunda": {"cluster": {"size": 1}, "database": {"retention": database or {}}}}
    keys["camunda"]["data"] = {"secondary-storage": {"type": "elasticsearch"}}
    if exporter:
        own = {"className": CAMUNDA, "args": {"history": {"retention": exporter}}}
        keys["zeebe"] = {"broker": {"exporters": {"camundaexporter": own}}}
    return written(keys)


def stateful_set(volume, replicas=1, env=()):
    container = {"name": "zeebe", "image": "camunda/zeebe:8.7.12", "env": list(env)}
    pod = {"containers": [container], "volumes": [{"name": "data", **volume}]}
    spec = {"replicas": replicas, "template": {"spec": pod}}
    return written({"kind": "StatefulSet", "metadata": {"name": "zeebe"}, "spec": spec})


def mounted(mounts, volumes=(), env=()):
    """A StatefulSet with the claims `data` and `other`, unless `volumes` has these names."""
    mounts = [{"name": name, "mountPath": path} for name, path in mounts.items()]
    container = {"image": "camunda/zeebe:8.7.12", "volumeMounts": mounts, "env": list(env)}
    claims = [
        {"metadata": {"name": name}, "spec": {"resources": {"requests": {"storage": size}}}}
        for name, size in (("data", "10Gi"), ("other", "20Gi"))
        if name not in [one["name"] for one in volumes]
    ]
    pod = {"containers": [container], "volumes": list(volumes)}
    spec = {"template": {"spec": pod}, "volumeClaimTemplates": claims}
    return written({"kind": "StatefulSet", "metadata": {"name": "zeebe"}, "spec": spec})


def retention_with(**variables):
    env = [{"name": name, "value": value} for name, value in variables.items()]
    return values(history={"retention": RETENTION}, env=env)


def ignored(made):
    return " ".join(one["text"] for one in made.keys["caveats"] if one.get("ignored"))


def capacity(made, *options, code=0):
    """The text, the page and the JSON."""
    folder = made.path.parent
    words = (WAGGLE, "capacity", made.path, "--out", folder / "exact.yaml", *options)
    done = execute(*words, "--reporter", f"html={folder}/page.html")
    assert done.returncode == code, done.stderr
    answer = json.loads(execute(*words, "--format", "json").stdout)
    return done.stdout, (folder / "page.html").read_text(), answer


@pytest.mark.slow
def test_settings_that_keep_more_data_are_marked_as_ignored():
    exporter_flag = "ZEEBE_BROKER_EXPORTERS_CAMUNDAEXPORTER_ARGS_HISTORY_RETENTION_ENABLED"
    for file, phrase in (
        (compose(tmpfs=["/usr/local/zeebe/data:size=1g"]), "no volume"),
        (values(persistenceType="memory"), "no volume"),
        (values(persistenceType="local", pvcSize="1Ti"), "no volume"),
        (values(envFrom=[{"secretRef": {"name": "more"}}]), "envFrom"),
        (stateful_set({"emptyDir": {}}), "no volume"),
        (stateful_set({}), "no volume"),
        (mounted({"data": DATA, "other": "/logs"}, [{"name": "data"}]), "no volume"),
        (mounted({"data": HOME, "log": DATA}, [{"name": "log", "emptyDir": {}}]), "no volume"),
        (mounted({"data": DATA + "base"}), "no volume"),
        (compose(tmpfs=HOME), "no volume"),
        (compose(volumes=[{"type": "tmpfs", "target": DATA + "/"}]), "no volume"),
        (compose(tmpfs="/tmp", environment=["ZEEBE_BROKER_DATA_DIRECTORY=/tmp/a"]), "no volume"),
        (retention_with(CAMUNDA_DATABASE_RETENTION_ENABLED="false"), "off in the first"),
        (retention_with(CAMUNDA_DATABASE_RETENTION_MINIMUMAGE="9d"), "minimumAge differs"),
        (retention_with(**{exporter_flag: "false"}), "off in the second"),
        (application(database=RETENTION), "off in the second"),
        (application(exporter=RETENTION), "off in the first"),
        (application(RETENTION, {"enabled": True}), "minimumAge differs"),
    ):
        assert phrase in ignored(Made(file)), phrase


@pytest.mark.details
def test_their_correct_forms_are_not():
    for words in (
        [compose(environment=["ZEEBE_DEBUG=false"], tmpfs="/tmp")],
        [values(persistenceType="disk", history={"retention": RETENTION})],
        [stateful_set({"persistentVolumeClaim": {"claimName": "data"}})],
        [compose(tmpfs=DATA + "/scratch")],
        [compose(tmpfs=HOME, volumes=[f"log:{DATA}"])],
        [retention_with(CAMUNDA_DATABASE_RETENTION_MINIMUMAGE="7d")],
        [application(RETENTION, RETENTION)],
        [application(database=RETENTION), "--zeebe-version=8.9"],
    ):
        made = Made(*words)
        assert not ignored(made) and "warning" not in made.said, made.said
    Made(compose(environment=["ZEEBE_UNHEARD_OF=1"])).says("ZEEBE_UNHEARD_*")


@pytest.mark.slow
def test_a_debug_exporter_fills_any_disk():
    made = Made(compose(environment=["ZEEBE_DEBUG=true"])).says("ZEEBE_DEBUG loads a debug")
    assert made.args == {"debug": {"mode": "never-acks"}}
    env = [{"name": "ZEEBE_BROKER_EXPORTERS_D_CLASSNAME", "value": DEBUG}]
    made = Made(
        values(env=env, clusterSize=1, partitionCount=1, replicationFactor=1), "--rate=20/m"
    )
    done = execute(WAGGLE, "capacity", made.path, "--out", made.path.with_name("exact.yaml"))
    said = " ".join(done.stdout.split())
    assert done.returncode == 0 and "disks are full after" in said, said
    assert "because the exporter d never acknowledges" in said and "violated" not in said, said


def test_a_key_that_lacks_a_section_gets_a_suggestion():
    key = "zeebe.broker.data.disk.free-space.processing"
    for file in (
        written({"zeebe.broker.data.freeSpace.processing": "4GB"}),
        compose(environment=["ZEEBE_BROKER_DATA_FREESPACE_PROCESSING=4GB"]),
    ):
        assert f"may be meant as {key}" in ignored(Made(file))
    assert "may be meant" not in Made(written({key: "4GB", "zeebe.broker.data.novelty": 1})).said


def test_an_image_with_an_exporter_is_a_broker_and_others_get_a_remedy():
    made = Made(compose(image="hub/zeebe-with-redis-exporter:8.7.2"))
    assert made.cluster["version"] == "8.7" and "zeebe-with-redis-exporter" in ignored(made)
    variable = "ZEEBE_BROKER_CLUSTER_NODEID=0"
    _, done = attempt(compose(image="shop/engine:1"))
    assert done.returncode == 2 and variable in done.stderr
    Made(compose(image="shop/engine:1", environment=[variable]))


def flux(*references, namespace="shop"):
    data = {"values.yaml": "zeebe: { clusterSize: 9, partitionCount: 4, replicationFactor: 1 }"}
    data |= {"more": "zeebe: { clusterSize: 5 }", "tag": "global: { image: { tag: 8.7.1 } }"}
    spec = {"chart": {"spec": {"chart": "camunda-platform"}}}
    spec["values"] = {"zeebe": {"replicationFactor": 2}}
    spec["valuesFrom"] = [{"kind": "ConfigMap", "name": "own", **each} for each in references]
    objects = [
        {"kind": "HelmRelease", "metadata": {"name": "a", "namespace": "shop"}, "spec": spec},
        {"kind": "ConfigMap", "metadata": {"name": "own", "namespace": namespace}, "data": data},
    ]
    return Made(written(yaml.safe_dump_all(objects)))


def test_the_config_maps_of_a_helm_release_are_read_in_its_order():
    references = [{}, {"valuesKey": "more"}, {"valuesKey": "tag"}]
    made = flux(*references)
    assert (made.shape, made.cluster["version"], ignored(made)) == ([5, 4, 2], "8.7", "")
    for unread in {"name": "other"}, {"kind": "Secret"}, {"valuesKey": "b"}, {"targetPath": "a"}:
        assert "further values" in ignored(flux(*references, unread)), unread
    assert not ignored(flux(*references, namespace="replaced-later"))


def test_the_disk_has_the_size_of_the_claim_around_the_data_folder():
    mounts = {"data": HOME, "other": "/mnt"}
    moved = [{"name": "ZEEBE_BROKER_DATA_DIRECTORY", "value": "/mnt/zeebe"}]
    for file, size in ((mounted(mounts), "10GiB"), (mounted(mounts, env=moved), "20GiB")):
        assert Made(file).cluster["disk"]["size"] == size


@pytest.mark.slow
@pytest.mark.details
def test_an_ignored_setting_withholds_the_verdict_until_its_caveat_is_deleted():
    made = Made(compose(environment=["ZEEBE_BROKER_DATA_NOVELTY=1"]), "--rate=20/m")
    text, page, answer = capacity(made, code=4)
    assert "large enough" not in text + page and "DATA_NOVELTY" in text.splitlines()[3], text
    assert answer["steady_bytes"] is None and len(answer["ignored_settings"]) == 1
    assert "unknown because of note 5\n" in text and "steady_bytes" not in answer["ranges"], text
    made.keys["caveats"] = [one for one in made.keys["caveats"] if not one.get("ignored")]
    made.path.write_text(json.dumps(made.keys))
    text, page, answer = capacity(made)
    assert "large enough" in text and "large enough" in page and answer["steady_bytes"] > 0


@pytest.mark.slow
@pytest.mark.details
def test_brokers_without_a_volume_get_a_steady_size_but_no_verdict():
    single = {"clusterSize": "1", "partitionCount": "1", "replicationFactor": "1"}
    made = Made(values(persistenceType="memory", **single), "--rate=2/s", "--variables=2KiB")
    text, page, answer = capacity(made, "--outage", "14d", code=4)
    assert "It is unknown whether the disks suffice" in text and answer["steady_bytes"] > 0
    assert answer["needed_disk_bytes"] > answer["disk_bytes"], text
    for phrase in ("pvcSize", "32.0 GiB", "are full", "fills the disks"):
        assert phrase not in text + page.replace("\xa0", " "), phrase
    assert answer["outage"]["fills_disk"] is None and answer["longest_outage_ns"] is None


@pytest.mark.slow
def test_half_of_the_retention_gives_no_steady_size_of_the_sink():
    for exporter, size in ((None, "unknown (see note 1)"), (RETENTION, "after 7 days")):
        made = Made(application(RETENTION, exporter), "--rate=20/m")
        text, page, answer = capacity(made)
        assert size in text and size in page.replace("\xa0", " ") and "large enough" in text, text
        assert (answer["sinks"][0].get("steady_bytes") is None) == (exporter is None), answer


@pytest.mark.details
def test_the_chart_for_8_8_reads_the_old_key_only_if_it_is_enabled():
    old = {"clusterSize": "5", "partitionCount": "5", "pvcSize": "50Gi"}
    enabled = {"zeebe": {**old, "enabled": True}}
    tag = {"image": {"tag": "8.8.9"}}
    for file in (values(others=enabled, clusterSize="7"), written({**enabled, "global": tag})):
        made = Made(file)
        assert made.shape == [5, 5, 3] and made.cluster["disk"]["size"] == "50GiB"
        assert list(made.types) == ["camundaexporter"] and "warning" not in made.said
    off = {**enabled, "global": {"compatibility": {"orchestration": {"enabled": False}}}}
    for file in (values(others={"zeebe": old}), values(others=off), written({"zeebe": old | tag})):
        made = Made(file).says("the values under `zeebe` have no effect")
        assert (made.shape, list(made.types)) == ([3, 3, 3], ["camundaexporter"])


def test_the_chart_for_8_9_needs_a_global_engine_for_the_record_exporter():
    wanted = {"exporters": {"zeebe": {"enabled": True}}}
    made = Made(values("8.9.3", **wanted)).says("has no effect without global.elasticsearch")
    assert list(made.types) == ["camundaexporter"]
    engine = {"global": {"elasticsearch": {"enabled": True}}}
    for file in (values("8.9.3", engine, **wanted), values("8.8.9", **wanted)):
        assert set(Made(file).types) == {"camundaexporter", "elasticsearch"}


def test_the_election_timeout_is_read_under_both_names():
    old, new = "ZEEBE_BROKER_CLUSTER_ELECTIONTIMEOUT", "CAMUNDA_CLUSTER_RAFT_ELECTIONTIMEOUT"
    for variables, expected in (
        ({}, None),
        ({old: "5000"}, "5s"),
        ({old: "5s", new: "PT8S"}, "8s"),
        ({old: "1m"}, "15s"),
    ):
        made = Made(compose(environment=variables))
        assert made.cluster.get("electionTimeout") == expected and not ignored(made), made.said
    made.says("electionTimeout 15s instead of 1m")


def two_regions(region=0, classes=(CAMUNDA,), **keys):
    env = [
        {"name": f"ZEEBE_BROKER_EXPORTERS_E{kind}REGION{i}_{key}", "value": value}
        for kind, name in enumerate(classes)
        for i in (1, 0)
        for key, value in (("CLASSNAME", name), (URLS[name], f"http://region{i}.invalid"))
    ]
    keys = {"clusterSize": "4", "partitionCount": "1", "replicationFactor": "4", **keys}
    regions = {"global": {"multiregion": {"regions": 2, "regionId": region}}}
    return values("8.9.3", regions, env=env, **keys)


def failover_of(path):
    return path.with_name("made-failover.yaml")


@pytest.mark.slow
@pytest.mark.details
def test_two_regions_get_their_failover_and_failback():
    made = Made(two_regions(1, (CAMUNDA, SEARCH)), "--rate=10/m")
    assert "steps" not in made.keys and "is twice" not in made.said
    keys = yaml.safe_load(failover_of(made.path).read_text())
    targets = [(one["fault"], one["target"]["broker"]) for one in keys["faults"] if "target" in one]
    assert targets == [
        ("broker.wipe", 0),
        ("broker.wipe", 2),
        ("broker.stop", 3),
        ("broker.stop", 1),
    ]
    assert [one["at"] for one in keys["steps"] if "at" in one] == ["30s"]
    assert keys["faults"][-2]["after"] == {"previous": "recovered", "step": 3}
    assert keys["steps"][3]["after"] == {"previous": "recovered", "fault": len(keys["faults"])}
    disabled = [one["exporter"] for one in keys["steps"] if one["do"] == "disableExporter"]
    assert disabled == ["e0region0", "e1region0"], disabled
    words = ("--seed", "1", "--format", "json", "--out", new_folder() / "out")
    done = execute(WAGGLE, "run", failover_of(made.path), *words)
    assert done.returncode == 0, done.stdout[:3000]
    (run,) = json.loads(done.stdout)["runs"]
    assert run["cluster_changes"][-1]["sinks_equal"] and "warnings" not in run


def test_unsafe_or_impossible_regions_cause_a_warning():
    path, done = attempt(two_regions(replicationFactor="3", partitionCount="2"))
    assert "can lose committed records" in done.stderr and failover_of(path).exists()
    path, done = attempt(two_regions(clusterSize="5"))
    assert "an even clusterSize" in done.stderr and list(path.parent.iterdir()) == [path]
    assert not failover_of(Made(values()).path).exists()
    size = [{"name": "ZEEBE_BROKER_CLUSTER_CLUSTERSIZE", "value": "4"}]
    made = Made(stateful_set({"hostPath": {}}, 2, size))
    assert "two regions" in made.said.split("Assumed:")[1] and failover_of(made.path).exists()


def test_an_existing_failover_is_not_replaced():
    existing = written("mine", "made-failover.yaml")
    done = execute(WAGGLE, "init", f"--from={two_regions()}", existing.with_name("made.yaml"))
    assert done.returncode == 2 and "nothing was written" in done.stderr
    assert list(existing.parent.iterdir()) == [existing] and existing.read_text() == "mine"
