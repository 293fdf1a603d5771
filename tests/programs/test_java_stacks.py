"""Which thread the Java host shows when Waggle asks where an exporter waits."""

import pytest
from harness import HERE, must
from java_tools import host, host_jar, java, javac


@pytest.mark.slow
def test_between_calls_no_idle_thread_of_the_jdk_is_shown(folder):
    class_path = f"{host_jar()}:{host()}"
    javac(class_path, folder, HERE / "java/waiter/AskForStack.java")
    variables = {"WAGGLE_STACK_FILE": str(folder / "stack")}
    said = must(*java(folder, class_path), "waggle.host.AskForStack", variables=variables)
    assert said.splitlines() == ["No thread", 'Thread "reader":']
