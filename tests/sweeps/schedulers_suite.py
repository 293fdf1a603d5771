"""`--shard auto`, and the commands in the ready files with what their schedulers would set."""

import json
import shlex

import yaml
from sweep_case import FAKE, GREEN, ROOT, Case


def ready(name):
    return yaml.safe_load((ROOT / "packaging/sweeps" / name).read_text())


def array(*numbers):
    names = ("ID", "MIN", "MAX", "STEP", "COUNT")
    return {f"SLURM_ARRAY_TASK_{k}": str(n) for k, n in zip(names, numbers, strict=True)}


class Schedulers(Case):
    program = FAKE

    def setUp(self):
        super().setUp()
        self.scenario("fails", GREEN + "seeds: { ci: 9, nightly: 9 }\n")
        (self.folder / "waggle").symlink_to(FAKE)
        self.env["PATH"] = f"{self.folder}:{self.env['PATH']}"

    def test_variables(self):
        gitlab = {"CI_NODE_INDEX": "2", "CI_NODE_TOTAL": "3"}
        for word, variables, wanted in [
            ("auto", array(0, 0, 3, 1, 4), [1, 4]),
            ("auto", array(30, 10, 40, 10, 4) | gitlab, [3, 4]),
            ("auto/8", array(5, 1, 7, 1, 3), [5, 8]),
            ("auto", array(2, 1, 7, 1, 3), "has gaps"),
            ("auto", gitlab, [2, 3]),
            ("auto", gitlab | {"CI_NODE_TOTAL": "x"}, "CI_NODE_TOTAL is x"),
            ("auto", {"JOB_COMPLETION_INDEX": "0"}, "use --shard auto/N"),
            ("auto/4", {"JOB_COMPLETION_INDEX": "4"}, "shard 5 of 1 to 4"),
            ("auto", {}, "write --shard I/N"),
        ]:
            line = f"run scenarios --out o --shard {word}"
            if isinstance(wanted, str):
                self.waggle(line, 2, wanted, **variables)
            else:
                self.waggle(line, (0, 1), **variables)
                self.assertEqual(json.loads(self.read("o/waggle-run.json"))["shard"], wanted)

    def merge(self, line):
        self.assertTrue(self.shell(line, 1).endswith("0 passed, 9 failed, 0 skipped\n"))

    def test_gitlab(self):
        _, shard, merge = ready("gitlab.yml").values()
        total = shard["parallel"]
        for i in range(1, total + 1):
            self.shell(*shard["script"], CI_NODE_INDEX=str(i), CI_NODE_TOTAL=str(total))
        self.merge(*merge["script"])
        self.assertIn("<failure", self.read(merge["artifacts"]["reports"]["junit"]))

    def test_github(self):
        jobs = ready("github.yml")["jobs"]
        shard, merge = (s["run"] for job in jobs.values() for s in job["steps"] if "run" in s)
        numbers = jobs["shard"]["strategy"]["matrix"]["shard"]
        shard = shard.replace("${{ strategy.job-total }}", str(len(numbers)))
        for i in numbers:
            self.shell(shard.replace("${{ matrix.shard }}", str(i)))
        self.merge(merge)

    def test_kubernetes(self):
        def line(job):
            [container] = job["spec"]["template"]["spec"]["containers"]
            volume = container["volumeMounts"][0]["mountPath"]
            return shlex.join(container["command"] + container["args"]).replace(volume, "volume")

        job = ready("kubernetes-shards.yaml")
        for i in map(str, range(job["spec"]["completions"])):
            own = line(job).replace("$(JOB_COMPLETION_INDEX)", i)
            self.shell(own, (0, 1), JOB_COMPLETION_INDEX=i)
        self.merge(line(ready("kubernetes-merge.yaml")))
