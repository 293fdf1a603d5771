"""The JDK, the Java host and what java/pom.xml fetches, each made ready when first needed."""

import functools
import os
import shutil
from pathlib import Path
from unittest import SkipTest

from harness import HERE, ROOT, execute, must

SOURCE = ROOT / "exporters" / "java-host"
HOST = ROOT / "build" / "java-host"
QUICK = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "--sun-misc-unsafe-memory-access=allow"]


@functools.cache
def jdk():
    found = execute(SOURCE / "build", "--jdk")
    if found.returncode != 0:
        raise SkipTest("tool: JDK 24 or later is missing")
    if shutil.which("mvn") is None:
        raise SkipTest("tool: Maven is missing")
    return Path(found.stdout.strip())


def java(*class_path):
    return [jdk() / "bin" / "java", *QUICK, "-cp", ":".join(map(str, class_path))]


def is_fresh(made, *sources):
    return made.exists() and all(one.stat().st_mtime <= made.stat().st_mtime for one in sources)


@functools.cache
def host():
    """The class path of its libraries."""
    jdk()
    if not is_fresh(HOST / "waggle-java-host.jar.jsa", *SOURCE.rglob("*")):
        must(SOURCE / "build")
    os.environ["WAGGLE_JAVA_HOST"] = str(HOST / "waggle-java-host.jar")
    return HOST / "lib" / "*"


def fetch(profile):
    """The folder with the JARs of that profile."""
    pom, folder = HERE / "java" / "pom.xml", ROOT / "build" / "java-tests" / profile
    variables = {"JAVA_HOME": str(jdk()), "MAVEN_OPTS": " ".join(QUICK)}
    if not is_fresh(folder / "fetched", pom):
        shutil.rmtree(folder, ignore_errors=True)
        goal = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies"
        options = ["-B", "-q", "-f", pom, "-P", profile, f"-DoutputDirectory={folder}"]
        must("mvn", *options, goal, variables=variables)
        (folder / "fetched").touch()
    return folder
