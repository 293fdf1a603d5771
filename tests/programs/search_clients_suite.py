"""The official Java clients against the simulated search engine, through an exporter's port."""

import sys

import pytest
from harness import HERE, ONE_BROKER, ROOT, Run, new_folder, scenario
from java_tools import fetch, java, javac

pytestmark = pytest.mark.slow

SOURCE = HERE / "java" / "SearchCalls.java.in"
LIFECYCLE = """
    expect("put policy", true, () -> c.ilm().putLifecycle(b -> b.name("p").policy(p ->
        p.phases(h -> h.delete(d -> d.minAge(t -> t.time("30d")))))).acknowledged());
    expect("get policy", 1, () -> c.ilm().getLifecycle(b -> b.name("p")).get("p").version());
"""
# An exporter that runs its arguments when it is opened, and stores no records.
LAUNCHER = f"""
import os, subprocess, sys
sys.path.append("{ROOT}/tests/kit")
from host import serve_calls
def respond(call):
    if call["do"] == "open":
        with open(os.environ["RESULTS"], "w") as results:
            subprocess.run([*sys.argv[1:], os.environ["SINK"]], stdout=results, check=True)
    elif call["do"] == "configure":
        return [dict(do="filter", recordTypes=None, valueTypes=["DEPLOYMENT"])]
    elif call["do"] == "export":
        return [dict(do="ack", position=call["record"]["position"])]
serve_calls(respond)
"""


def check(flavor, **names):
    folder, libraries = new_folder(), fetch("search-clients") / "*"
    source = SOURCE.read_text(encoding="utf-8")
    for name, value in names.items():
        source = source.replace(f"@{name}@", value)
    (folder / "Calls.java").write_text(source, encoding="utf-8")
    javac(libraries, folder, folder / "Calls.java")
    calls = [*map(str, java(libraries, folder)), "-Xmx200m", "Calls"]
    exporter = {
        "id": "calls",
        "type": "stdio",
        "command": [sys.executable, "-c", LAUNCHER, *calls],
        "environment": {"SINK": "${sink.url}", "RESULTS": str(folder / "results")},
        "sink": {"service": "search"},
    }
    services = [{"id": "search", "type": "search", "flavor": flavor}]
    Run(scenario(exporter, cluster=ONE_BROKER, services=services, verify="brief")).passes()
    lines = (folder / "results").read_text(encoding="utf-8").splitlines()
    assert [line for line in lines if not line.startswith("ok ")] == [], lines
    assert len(lines) == source.count('expect("'), lines


@pytest.mark.costly
def test_the_client_of_elasticsearch():
    check(
        "elasticsearch",
        ROOT="co.elastic.clients",
        PACKAGE="co.elastic.clients.elasticsearch",
        PRODUCT="Elasticsearch",
        ERROR="ElasticsearchException",
        REST="org.elasticsearch.client",
        HTTP="org.apache.http",
        COUNT="String",
        MORE=LIFECYCLE,
    )


@pytest.mark.campaign  # another client; CI has test_the_client_of_elasticsearch
@pytest.mark.details
def test_the_client_of_opensearch():
    check(
        "opensearch",
        ROOT="org.opensearch.client",
        PACKAGE="org.opensearch.client.opensearch",
        PRODUCT="OpenSearch",
        ERROR="OpenSearchException",
        REST="org.opensearch.client",
        HTTP="org.apache.hc.core5.http",
        COUNT="Integer",
        MORE="",
    )
