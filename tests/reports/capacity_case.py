"""Compares the answer of `waggle capacity` with the exact run that it writes."""

import json
import re

from report_case import Case

HEAD = "apiVersion: waggle/v1alpha1\nname: s\n"
WAIT = """<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="urn:x">
<process id="wait" isExecutable="true"><startEvent id="s"/><endEvent id="e"/>
<intermediateCatchEvent id="t"><timerEventDefinition><timeDuration>P3D</timeDuration>
</timerEventDefinition></intermediateCatchEvent><sequenceFlow id="a" sourceRef="s" targetRef="t"/>
<sequenceFlow id="b" sourceRef="t" targetRef="e"/></process></definitions>"""


def peak(usage):
    return max(broker["used_bytes"]["peak"] for broker in usage["brokers"])


def catch_up(usage):
    return max(backlog["catch_up_ns"] for backlog in usage["backlogs"])


class CapacityCase(Case):
    def capacity(self, text, *args, codes=(0,)):
        self.write("s.yaml", HEAD + text)
        return self.waggle("capacity", "s.yaml", "--time-budget", "10m", *args, codes=codes)

    def answer(self, text, *args):
        return json.loads(self.capacity(text, "--format", "json", *args))

    def exact_run(self, name):
        """Its result and its timeline."""
        options = ("-j", 1, "--timelines", "all", "--shrink", "off", "--quiet", "--out", "out")
        self.waggle("run", name, *options)
        run = self.read_json("out/results.json")["runs"][0]
        lines = (self.folder / f"out/runs/s-exact/{run['seed']}/timeline.ndjson").read_text()
        return run, [json.loads(line) for line in lines.splitlines()]

    def usage_before_outage(self, seed):
        options = ("--seed", seed, "--until", "event:fault.begin", "--format", "json")
        return json.loads(self.waggle("replay", "s-exact.yaml", *options))["runs"][0]["usage"]

    def usage_with_disks_of(self, size):
        text = (self.folder / "s-exact.yaml").read_text()
        self.write("large.yaml", re.sub(r"(?m)^    size: .*", f"    size: {size}B", text))
        return self.exact_run("large.yaml")[0]["usage"]

    def ratios(self, text, outage):
        """Each estimate over its exact value. The outage must fill the scenario's disks."""
        answer = self.answer(text, "--outage", outage)
        self.assertTrue(answer["outage"]["fills_disk"])
        start = answer["exact_run"]["outage_at_ns"]
        run, timeline = self.exact_run("s-exact.yaml")
        small, steady = run["usage"], self.usage_before_outage(run["seed"])
        large = self.usage_with_disks_of(answer["needed_disk_bytes"])
        self.assertIsNone(large["full"])
        self.assertEqual(large["requests"]["reasons"]["disk_full"], 0)
        rejected = next(event for event in timeline if event.get("reason") == "disk_full")
        kept_free = answer["needed_disk_bytes"] - answer["peak_bytes"]
        return {
            "steady": answer["steady_bytes"] / peak(steady),
            "longest outage": answer["longest_outage_ns"] / (rejected["from_ns"] - start),
            "catch-up": answer["outage"]["catch_up_ns"] / catch_up(small),
            "with room": answer["outage"]["catch_up_with_needed_disk_ns"] / catch_up(large),
            "needed": answer["needed_disk_bytes"] / (peak(large) + kept_free),
        }

    def assert_within_a_tenth(self, text, outage):
        ratios = self.ratios(text, outage)
        print({name: round(ratio, 3) for name, ratio in ratios.items()})
        for name, ratio in ratios.items():
            with self.subTest(name):
                self.assertAlmostEqual(ratio, 1, delta=0.1)
