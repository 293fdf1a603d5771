"""Four shards and their merge by the ready script, with an imitated and a real Slurm."""

import getpass
import os
import re
import shutil
import socket
import subprocess
import time

import pytest
from sweep_case import GREEN, HERE, RED, ROOT, Case

# isort: split
from sink_servers import free_port  # type: ignore

DAEMONS = "/usr/sbin"
# Runs the job at once, and prints its exit code in place of its ID.
SBATCH = """#!/bin/sh
while [ "${1#--}" != "$1" ]; do
    case $1 in
    --array=1-*) export SLURM_ARRAY_TASK_MIN=1 SLURM_ARRAY_TASK_COUNT="${1#*=1-}" ;;
    --output=*) output=${1#*=} ;;
    esac
    shift
done
for task in $(seq "${SLURM_ARRAY_TASK_COUNT:-1}"); do
    SLURM_ARRAY_TASK_ID=$task "$@" >"$(echo "$output" | sed "s/%a/$task/")" 2>&1
    code=$?
done
echo "$code"
"""


def obstacle():
    if not shutil.which("slurmctld", path=DAEMONS):
        return "tool: Slurm is missing"
    # Its daemons listen where the name of the host leads.
    if not socket.gethostbyname(socket.gethostname()).startswith("127."):
        return "platform: the host name does not resolve to loopback"
    return ""


class Sweep(Case):
    """A subclass has `finish(job)`, which waits for the job and returns its exit code."""

    def check_four_shards(self):
        self.scenario("green")
        self.scenario("red", RED)
        job = self.shell(f"'{ROOT}/packaging/sweeps/slurm-sweep' 4 'my out' scenarios --seeds 12")
        self.assertEqual(self.finish(job), 1)
        self.assertIn("12 passed, 12 failed, 0 skipped", self.read("my out/logs/merge.txt"))
        self.assertEqual(sum(len(self.runs(f"my out/shards/{i}")) for i in "1234"), 24)
        self.waggle("run scenarios --seeds 12 --out whole", 1)
        self.assertEqual(self.read("my out/merged/results.json"), self.read("whole/results.json"))
        varied = "scenarios/green.yaml --seeds 4 --vary cluster.partitions=1,2"
        job = self.shell(f"'{ROOT}/packaging/sweeps/slurm-sweep' 2 grid {varied}")
        self.assertEqual(self.finish(job), 0)
        self.assertIn("all 2 values", self.read("grid/logs/merge.txt"))
        self.scenario("idle", GREEN + "faults: [{ at: 1s, fault: sink.down, for: 1ms }]\n")
        job = self.shell(
            f"'{ROOT}/packaging/sweeps/slurm-sweep' 2 idle scenarios/idle.yaml --seeds 2"
        )
        self.assertEqual(self.finish(job), 4)
        self.assertIn("idle-fault", self.read("idle/logs/merge.txt"))


class ImitatedSlurm(Sweep):
    def finish(self, job):
        return int(job)

    @pytest.mark.slow
    def test_four_shards_give_what_one_machine_gives(self):
        self.write("bin/sbatch", SBATCH).chmod(0o755)
        self.env["PATH"] = f"{self.folder}/bin:{self.env['PATH']}"
        self.check_four_shards()


@pytest.mark.campaign  # the real scheduler; CI has ImitatedSlurm
@pytest.mark.skipif(bool(obstacle()), reason=obstacle())
class Slurm(Sweep):
    def start(self, name, *words):
        """The kernel ends it too if this test is killed outright."""
        command = ["setpriv", "--pdeathsig", "TERM", f"{DAEMONS}/{name}", *words]
        with open(self.folder / "log", "a") as log:
            daemon = subprocess.Popen(command, env=self.env, stdout=log, stderr=log)
        self.addCleanup(daemon.wait)
        self.addCleanup(daemon.terminate)

    def wait_for(self, line, pattern):
        deadline = time.monotonic() + 300
        while not re.search(pattern, said := self.shell(line, (0, 1))):
            self.assertLess(time.monotonic(), deadline, said + self.read("log")[-3000:])
            time.sleep(0.5)
        return said

    def setUp(self):
        super().setUp()
        host, user = socket.gethostname().split(".")[0], getpass.getuser()
        text = (HERE / "slurm.conf.in").read_text()
        ports = free_port(), free_port()
        text = text.format(host=host, user=user, ports=ports, folder=self.folder)
        self.env["SLURM_CONF"] = str(self.write("slurm.conf", text))
        self.shell("mkdir controller node")
        self.write("munge.key-file", os.urandom(1024)).chmod(0o400)
        files = ("key-file", "socket", "pid-file", "log-file", "seed-file")
        self.start("munged", "-F", "--force", *(f"--{f}={self.folder}/munge.{f}" for f in files))
        self.wait_for("ls", "munge.pid-file")
        self.start("slurmctld", "-D")
        self.start("slurmd", "-D")
        self.wait_for("sinfo --noheader --format=%T", "^idle$")

    def finish(self, job):
        state = self.wait_for(f"scontrol show job {job}", "JobState=(COMPLETED|FAILED)")
        return int(re.search(r"ExitCode=(\d+):0", state)[1])

    def test_four_shards_give_what_one_machine_gives(self):
        self.check_four_shards()
