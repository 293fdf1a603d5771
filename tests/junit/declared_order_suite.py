"""`anyOrder()` and `strictOrder()`. The library is compiled with the test, and not installed."""

import shutil
from xml.etree import ElementTree

import pytest
from junit_projects import HERE, outcome

# isort: split
import harness  # type: ignore
from java_tools import fetch, host, java, javac  # type: ignore

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("shrinks_and_repeats")]


def test_the_declared_order_changes_the_verdict() -> None:
    folder = harness.new_folder()
    shutil.copy(HERE / "order/topic.yaml", folder)
    libraries = ":".join([host(), *map(str, fetch("junit-console").glob("*.jar"))])
    sources = harness.ROOT.glob("exporters/junit/src/main/java/waggle/junit/*.java")
    javac(libraries, folder / "classes", *sources, HERE / "order/OrderTest.java")
    launcher = [*java(folder / "classes", libraries), "org.junit.platform.console.ConsoleLauncher"]
    words = ["execute", "--select-class=example.OrderTest", "--reports-dir=."]
    variables = {"WAGGLE_PROGRAM": harness.WAGGLE}
    done = harness.execute(*launcher, *words, cwd=folder, variables=variables)
    tests = list(ElementTree.parse(folder / "TEST-junit-jupiter.xml").iter("testcase"))
    for method, fails in (
        ("reversed", True),
        ("reversedWithAnyOrder", False),
        ("retried", False),
        ("retriedWithStrictOrder", True),
    ):
        own = [test for test in tests if test.get("name", "").startswith(f"{method}()")]
        if fails:
            assert any("order" in test.findtext("failure", "") for test in own), done.stdout
        else:
            assert set(map(outcome, own)) == {"passed"}, done.stdout
    assert "sink-down sink-state/out-of-order" in done.stdout, done.stdout
