#!/usr/bin/env python3
"""The artifacts of waggle-junit on AArch64 under QEMU, and in a minimal Debian."""

import json
import os
import platform
import shutil
import subprocess
from pathlib import Path
from unittest import SkipTest

from junit_projects import LIBRARY, REPOSITORY, Maven, install, outcomes, template

# isort: split
import harness  # type: ignore
import sink_servers  # type: ignore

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


def inside(root, project, command, **variables):
    """The mounts exist only for this command."""
    script = """
        mount --bind "$1" "$0/root/.m2/repository" && mount --bind "$2" "$0/srv" &&
        mount --bind /proc "$0/proc" && mount --rbind /dev "$0/dev" &&
        exec /usr/sbin/chroot "$0" sh -c "cd /srv && $3"
    """
    (root / "root/.m2/repository").mkdir(parents=True, exist_ok=True)
    path = "/opt/maven/bin:/opt/jdk/bin:/usr/bin"
    return subprocess.run(
        ["unshare", "--mount", "sh", "-c", script, root, REPOSITORY, project, command],
        env={"PATH": path, "HOME": "/root", "JAVA_HOME": "/opt/jdk", **variables},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )


if __name__ == "__main__":
    harness.main()
