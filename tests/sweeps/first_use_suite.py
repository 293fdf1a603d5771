"""What a new user types: short forms, common mistakes, `explain`, and numbers."""

import json
import re

import jsonschema  # type: ignore
import pytest
import yaml
from sweep_case import GREEN, LOAD, ROOT, SMALL, Case

pytestmark = pytest.mark.no_extra_runs

VALUES = """global: { image: { tag: 8.7.2 } }
zeebe: { clusterSize: "1", partitionCount: "1", replicationFactor: "1", pvcSize: 20Gi }
"""
DEPLOYMENTS = {
    "Helm values": VALUES,
    "a Compose file": "services: { zeebe: { image: 'camunda/zeebe:8.6.3' } }\n",
    "an application.yaml": "zeebe: { broker: { data: { snapshotPeriod: 2m } } }\n",
    "Kubernetes manifests": "apiVersion: v1\nkind: Service\n---\n"
    "apiVersion: apps/v1\nkind: StatefulSet\n"
    "spec: { template: { spec: { containers: [{ image: 'camunda/zeebe:8.6.3' }] } } }\n",
}


class Mistakes(Case):
    def errors(self, line):
        return self.waggle(f"{line} 2>&1", 2)

    def test_commands_and_options_are_completed(self):
        for words, wanted in ("fu", "fuzz"), ("test --qui", "--quick"), ("test inf", ""):
            said = self.shell(
                f'eval "$(waggle completion bash)"; COMP_WORDS=(waggle {words}); '
                'COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _waggle || true; echo "${COMPREPLY[0]}"'
            )
            self.assertEqual(said.strip(), wanted)

    def test_a_subcommand_alone_names_its_commands(self):
        self.assertIn("`journal verify` or `backup verify`", self.errors("verify"))
        self.assertIn("did you mean fuzz?", self.errors("fuz"))

    def test_everyday_words_lead_to_a_fault(self):
        for word, fault in (
            ("broker.crash", "broker.kill"),
            ("kill-leader", "broker.kill"),
            ("pod.restart", "broker.kill"),
            ("crash", "broker.kill"),
            ("broker.freeze", "broker.pause"),
            ("broker.shutdown", "broker.stop"),
            ("network.split", "network.partition"),
            ("network.delay", "network.latency"),
            ("disk.corrupt", "disk.bitRot"),
            ("clock.skew", "clock.jump"),
            ("elasticsearch.outage", "sink.down"),
            ("broker.crashAtCal", "broker.crashAtCall"),
        ):
            path = self.scenario("s", GREEN + f"faults: [{{ at: 1s, fault: {word} }}]\n")
            self.assertIn(f"did you mean `{fault}`?", self.errors(f"check {path}"), word)
        self.assertIn("did you mean broker.kill?", self.errors("explain broker.crash"))

    def test_a_missing_api_version_is_printed(self):
        self.write("s.yaml", "name: s\n" + GREEN)
        line = re.search(r"help: write `(.*)`", self.errors("check s.yaml"))[1]
        self.write("s.yaml", f"{line}\nname: s\n" + GREEN)
        self.waggle("check s.yaml")

    def test_a_path_in_place_of_a_backup_id_names_the_option(self):
        self.write("old backups/application.yaml", "")
        for line, advice in (
            ("verify 'old backups'", "verify --store 'old backups'"),
            ("list .", "list --store ."),
            ("status 3 missing", "status --store missing"),
            ("list old*/application.yaml", "list --config 'old backups/application.yaml'"),
        ):
            self.assertIn(f"`waggle backup {advice}`", self.errors(f"backup {line}"))

    def test_a_deployment_in_place_of_a_scenario_gets_one_error(self):
        for form, text in DEPLOYMENTS.items():
            self.write("mine.yaml", text)
            for command in "check", "run", "replay --seed 1", "test":
                said = self.errors(f"{command} mine.yaml")
                self.assertEqual(said.count("error["), 1, said)
                self.assertIn(f"found {form}", said)
                self.assertIn("`waggle init --from mine.yaml`", said)

    def test_a_broken_scenario_is_not_taken_for_a_deployment(self):
        exporter = "exporters: [{ id: a, path: a.so, args: { zeebe: { clusterSize: 3 } } }]\n"
        for text in "name: s\n" + LOAD + exporter, "colour: blue\n":
            self.write("s.yaml", text)
            self.assertIn("`apiVersion` is missing", self.errors("check s.yaml"))


class Capacity(Case):
    @pytest.mark.slow
    def test_helm_values_give_the_answer_of_their_scenario(self):
        self.write("in/values.yaml", VALUES)
        self.write("in/larger.yaml", "zeebe: { pvcSize: 50Gi }\n")
        load = "--rate '3,600/h' --variables '0.5 KiB' --zeebe-version 8.6"
        said = self.shell(
            f"mkdir tmp; cd in; TMPDIR=$PWD/../tmp waggle capacity values.yaml larger.yaml {load} "
            "--reporter html=../page.html"
        )
        self.assertEqual(set(self.tree("in")), {"values.yaml", "larger.yaml"})
        self.assertEqual(list((self.folder / "tmp").iterdir()), [])
        self.assertRegex(said, r"cluster +version 8.6, .* disk 50GiB")
        self.assertRegex(said, r"assumed load +1/s .* 512 B ")
        self.assertRegex(said, r"delivered again +elasticsearch: 0 to \d")
        self.assertRegex(said, r"stored twice +elasticsearch: none")
        self.assertEqual(said.count("a process with one task"), 1)
        self.assertIn("add --out FILE", said)
        self.assertIn("--out FILE", self.read("page.html"))
        self.waggle(f"init --from in/values.yaml --from in/larger.yaml {load} values.yaml")
        figures = re.compile(r"(?ms)^load .*^To confirm")
        self.assertEqual(
            figures.search(self.waggle("capacity values.yaml"))[0], figures.search(said)[0]
        )

    @pytest.mark.slow
    def test_a_deployment_from_a_pipe_and_its_exact_run(self):
        self.write("application.yaml", DEPLOYMENTS["an application.yaml"])
        said = self.shell("cat application.yaml | waggle capacity - --rate 1/m --out exact.yaml")
        self.assertIn("run exact.yaml", said)
        self.waggle("check exact.yaml")

    @pytest.mark.slow
    def test_each_exporter_is_measured_for_second_copies(self):
        exporters = "exporters: [{ id: log, type: ndjson }, { id: es, type: elasticsearch }]\n"
        path = self.scenario("s", "cluster: { exportRate: 150/s }\n" + LOAD + exporters)
        answer = json.loads(self.waggle(f"capacity {path} --format json"))
        stores_twice = {
            one["exporter"]: one["stores_twice"] for one in answer["failover_duplicates"]
        }
        self.assertEqual(stores_twice, {"log": True, "es": False})

    def test_bad_input(self):
        self.write("values.yaml", VALUES)
        self.waggle(f"capacity {self.scenario('s')} --rate 5/s", 2, "apply to a deployment")
        self.waggle("capacity values.yaml --rate 1,5/s", 2, "thousands")
        self.waggle("capacity values.yaml missing.yaml", 2, "missing.yaml: No such file")
        self.waggle("capacity missing.yaml --rate 5/s", 2, "missing.yaml: No such file")


class Explain(Case):
    def names(self, page):
        text = (ROOT / "docs/reference" / page).read_text()
        return re.findall(r"(?m)^\| `([A-Za-z0-9-]+)` \|", text)

    @pytest.mark.slow
    @pytest.mark.details
    def test_every_case_and_figure_is_known(self):
        for page, kind in ("test-cases.md", "test case"), ("figures.md", "figure"):
            names = self.names(page)
            self.assertGreater(len(names), 30)
            said = self.shell(f"for name in {' '.join(names)}; do waggle explain $name; done")
            self.assertEqual([name for name in names if f"{name} ({kind}" not in said], [])

    def test_labels_are_known_as_they_are_printed(self):
        for label, name in (
            ("delivered again", "deliveredAgain"),
            ("'Stored twice'", "storedTwice"),
            ("missed while disabled", "missed"),
            ("time without a leader", "timeWithoutLeader"),
            ("failed requests", "failedRequests"),
        ):
            self.assertTrue(self.waggle(f"explain {label}").startswith(f"{name} (figure)"), label)
        self.waggle("explain stedy", 2, "did you mean steady?")

    def test_the_figure_comes_before_the_invariant(self):
        said = self.waggle("explain duplicates")
        self.assertRegex(said, r"(?s)^deliveredAgain .*\nstoredTwice .*duplicates \(invariant\)")


class Numbers(Case):
    LIMITS = (
        ("processingRecovery", "1.5 min", "90s"),
        ("exportingRecovery", "10 s", "10s"),
        ("catchUp", "2m30s", "150s"),
        ("cleanupDelay", "3.5 days", "84h"),
        ("deliveredAgain", "1,000", "1000"),
        ("committed", "1,234,567", "1234567"),
        ("diskPeak", "768 MiB", "768MiB"),
        ("logPeak", "1,023.9 KiB", "1048474B"),
        ("failedRequestShare", "17.7 %", "17.7%"),
    )

    def as_loaded(self, text):
        """The copy that a run keeps has each value in its canonical form."""
        self.shell("rm -rf out")
        self.waggle(f"run {self.scenario('s', text)} --seed 1 --out out", (0, 1, 4))
        (copy,) = (self.folder / "out").rglob("s*.yaml")
        return yaml.safe_load(copy.read_text())

    def limits(self, entry, column):
        return GREEN + "expect:\n" + "".join(entry % (row[0], row[column]) for row in self.LIMITS)

    @pytest.mark.slow
    def test_printed_forms_mean_the_same_in_both_yaml_styles(self):
        flow = "  - { that: figure, name: %s, max: %s, because: x }\n"
        block = "  - that: figure\n    name: %s\n    max: %s\n    because: x\n"
        expected = self.as_loaded(self.limits(flow, 2))["expect"]
        self.assertEqual(self.as_loaded(self.limits(flow, 1))["expect"], expected)
        self.assertEqual(self.as_loaded(self.limits(block, 1))["expect"], expected)

        validator = jsonschema.Draft202012Validator(json.loads(self.waggle("schema")))
        document = yaml.safe_load(self.read("scenarios/s.yaml")) | {"maxBacklog": "20,000"}
        validator.validate(document | {"duration": "1 min 30 s"})
        self.assertFalse(validator.is_valid(document | {"duration": "1,5 min"}))
        self.assertFalse(validator.is_valid(document | {"maxBacklog": "1,5"}))

    def test_arguments_of_built_in_exporters(self):
        exporter = "exporters: [{ id: a, type: recorder, args: { bulk: { size: 1,500 } } }]\n"
        loaded = self.as_loaded(SMALL + LOAD + exporter)
        self.assertEqual(loaded["exporters"][0]["args"]["bulk"]["size"], 1500)

    def test_a_decimal_comma_is_rejected(self):
        for name, value in (
            ("deliveredAgain", "1,5"),
            ("catchUp", "1,5 min"),
            ("logPeak", "0,500MiB"),
        ):
            path = self.scenario(
                "s", GREEN + f"expect: [{{ that: figure, name: {name}, max: {value} }}]"
            )
            self.waggle(f"check {path}", 2, f"`{value}` is ambiguous")
        self.waggle(f"run {self.scenario('s')} --seeds 1,5", 2, "write decimals as in 1.5")

    def test_times_of_a_timeline(self):
        fault = "faults: [{ at: %s, fault: sink.down, for: %s }]\n"
        self.assertEqual(
            self.as_loaded(GREEN + fault % ("0:01.250", "1:25"))["faults"],
            self.as_loaded(GREEN + fault % ("1250ms", "85s"))["faults"],
        )

    def test_records_are_not_taken_for_instances(self):
        text = "cluster: { exportRate: 200 %s/s }\n"
        text += "workload: [{ process: one-task, rate: 2 %s/s, until: 1s }]\n"
        self.waggle(f"check {self.scenario('s', text % ('records', 'instances'))}")
        for unit in "records", "instances":
            path = self.scenario("s", text % (unit, unit))
            self.waggle(f"check {path}", 2, f"`{unit}/s` is not a unit")

    def test_options(self):
        line = f"run {self.scenario('s')} --seeds 1,000..1,001 --time-budget '1.5 min' -j 1"
        self.assertIn("2 passed", self.waggle(line))
