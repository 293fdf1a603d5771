#!/usr/bin/env python3
"""The artifacts of waggle-junit on AArch64 under QEMU, and in a minimal Debian."""

import json
import os
import platform
import shlex
import shutil
from pathlib import Path
from unittest import SkipTest

from junit_projects import LIBRARY, REPOSITORY, Maven, install, template

# isort: split
import harness  # type: ignore
import manual_pages  # type: ignore
import sink_servers  # type: ignore
from java_tools import fetch, host, javac  # type: ignore

case = harness.case
WORK = harness.ROOT / "build/junit"
SCENARIOS = """quickstart leader-killed-during-export follower-gets-snapshot fsync-errors
    torn-write-and-power-loss clock-jumps soft-pause-restart-resume nemesis-elections
    nemesis-storage nemesis-everything nemesis-exporters nemesis-replay old-process-still-runs
    processes/orders processes/loans processes/messages processes/nemesis-events
    processes/nemesis-listeners search/nemesis-search services/nemesis-services"""


def need(*tools):
    for tool in tools:
        if shutil.which(tool) is None:
            raise SkipTest(f"tool: {tool} is missing")


def hashes(*program):
    """Each in the program's own process, because the kernel could not start a worker."""
    found = {}
    for name in SCENARIOS.split():
        scenario = harness.ROOT / f"scenarios/{name}.yaml"
        done = harness.execute(*program, "replay", scenario, "--seed", 1, "--format", "json")
        result = json.loads(done.stdout or "{}")
        assert "hash" in result.get("runs", [result])[0], done.stderr
        found[name] = result.get("runs", [result])[0]["hash"]
    return found


@case
def aarch64_has_the_hashes_of_x86_64():
    if platform.machine() != "x86_64":
        raise SkipTest("tool: an x86-64 machine is missing")
    need("qemu-aarch64", "aarch64-linux-gnu-gcc")
    install("x86_64", "aarch64")
    # That folder has only glibc, so all other libraries must be bundled.
    emulated = ["qemu-aarch64", "-L", "/usr/aarch64-linux-gnu", WORK / "aarch64/runtime/bin/waggle"]
    assert hashes(*emulated) == hashes(WORK / "x86_64/runtime/bin/waggle")


def minimal_debian():
    """With Maven, a JDK 21 and nothing else."""
    root = WORK / "debian"
    jdk = Path.home() / ".cache/waggle/gradle"
    need("debootstrap", "unshare")
    if os.geteuid() != 0 or not jdk.exists():
        raise SkipTest("tool: root, or the JDK 21 of script/bootstrap, is missing")
    if not (root / "opt/maven").exists():
        shutil.rmtree(root, ignore_errors=True)
        harness.must("debootstrap", "--variant=minbase", "bookworm", root)
        shutil.copytree(jdk / "lib/jvm", root / "opt/jdk", ignore_dangling_symlinks=True)
        shutil.copytree(Path(shutil.which("mvn")).resolve().parents[1], root / "opt/maven")
    return root


def commands_inside(root):
    """A folder with `waggle` and `mvn`, which run in that system, in the current folder."""
    folder = harness.new_folder()
    mounts = f"""
        mount --bind "{REPOSITORY}" "$0/root/.m2/repository" && mount --bind . "$0/srv" &&
        mount --bind /proc "$0/proc" && mount --rbind /dev "$0/dev" &&
        exec /usr/sbin/chroot "$0" env -i -C /srv HOME=/root JAVA_HOME=/opt/jdk \\
            PATH=/opt/maven/bin:/opt/jdk/bin:/usr/bin "$@"
    """
    library = Path("/root/.m2/repository") / LIBRARY.relative_to(REPOSITORY)
    (root / "root/.m2/repository").mkdir(parents=True, exist_ok=True)
    shutil.rmtree(root / "root/.cache", ignore_errors=True)
    for name, program in (("waggle", f"java -jar {library}"), ("mvn", "mvn --offline")):
        enter = shlex.join(["unshare", "--mount", "sh", "-c", mounts, str(root)])
        (folder / name).write_text(f'#!/bin/sh\nexec {enter} {program} "$@"\n')
        (folder / name).chmod(0o755)
    return folder


@case
def the_java_tutorial_works_in_a_minimal_debian():
    Maven(template(), "test", "-Dwaggle.options=--only steady")  # these fill the Maven repository
    get = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:get"
    harness.must("mvn", "-B", get, "-Dartifact=org.postgresql:postgresql:42.7.8")
    root, port = minimal_debian(), sink_servers.postgres().port
    assert not list(root.glob("usr/lib/*/libpq.so*")) and not (root / "usr/bin/cc").exists()
    page = (harness.ROOT / "docs/getting-started/java-tutorial.md").read_text()
    environment = os.environ | {"PATH": f"{commands_inside(root)}:{os.environ['PATH']}"}
    page = page.replace("5432", str(port))
    assert manual_pages.follow(page, harness.new_folder(), environment) == 5


@case
def redis_works_in_a_minimal_debian():
    install()
    folder, commands = harness.new_folder(), commands_inside(minimal_debian())
    libraries = shutil.copytree(fetch("jedis"), folder / "lib")
    source = harness.ROOT / "tests/tcp/java/JedisExporter.java"
    javac(f"{host()}:" + ":".join(map(str, libraries.glob("*.jar"))), folder / "classes", source)
    options = ["--class", "example.JedisExporter", "--class-path", "classes:lib/*"]
    options += ["--args", '{ host: "${sink.host}", port: "${sink.port}" }', "--only", "sink-down"]
    options += ["--database", f"redis://{sink_servers.redis().address}"]
    assert "1 passed" in harness.must(commands / "waggle", "plugin", "test", *options, cwd=folder)


if __name__ == "__main__":
    harness.main()
