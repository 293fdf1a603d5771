"""Large inputs: a page stays under its limit, an audit within its memory. Prints speeds."""

import json
import resource

import cases
import pytest
from dumps import STREAMS, hit, lines
from report_case import Case, words

pytestmark = pytest.mark.slow

MEMORY = 48 << 20
TIMES = 200 if cases.CAMPAIGN else 40


def cpu_seconds():
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


def limit_memory():
    resource.setrlimit(resource.RLIMIT_DATA, (MEMORY, MEMORY))


class Large(Case):
    def test_page_of_a_long_run(self):
        exporters = ", ".join(f"{{ id: exporter-{i}, type: recorder }}" for i in range(9))
        self.run_scenario(
            "cluster: { brokers: 5, partitions: 4, replicationFactor: 5 }\n"
            "workload: [{ process: one-task, rate: 10/m, until: 70m }]\n"
            f"exporters: [{exporters}]\n"
            "nemesis: { until: 70m, every: { mean: 10s },\n"
            "  weights: { broker.kill: 3, sink.down: 1 } }\n",
            *("--seed", 1, "--out", "out", "--timelines", "all"),
        )
        page = self.waggle("report", "out", "--out", "-")
        print(f"{len(page.encode()):,} bytes")
        self.assertRegex(words(self.page(page)), "were not recorded.* of 4 partitions are shown")

    @pytest.mark.costly
    def test_audit_of_a_large_dump(self):
        self.run_scenario(
            "workload: [{ process: one-task, rate: 2/s, until: 10s }]\n"
            "exporters: [{ id: file, type: ndjson }]\n"
        )
        exported = next(self.folder.glob("out/**/partition-1.ndjson")).read_text().splitlines()
        # The same records in partition after partition, which are numbered where the sevens stand.
        records = [json.loads(line) | {"partitionId": 7777777} for line in exported]
        shapes = {name: STREAMS[name](records) for name in ("ndjson", "bulk", "kcat")}
        mixed = sorted(records, key=lambda one: one["position"] * 7919 % 10007)
        shapes["hits"] = lines(hit(one | {"sequence": one["position"]}) for one in mixed)
        for name, text in shapes.items():
            with open(self.folder / "dump", "w", encoding="utf-8") as file:
                size = sum(
                    file.write(text.replace("7777777", str(TIMES - i))) for i in range(TIMES)
                )
            before = cpu_seconds()
            said = self.waggle("audit", "dump", preexec_fn=limit_memory)
            print(f"{name}: {size / 1e6:.0f} MB, {size / 1e6 / (cpu_seconds() - before):.0f} MB/s")
            self.assertIn(f"\n{TIMES * len(records):,} records: no defect found", said)
