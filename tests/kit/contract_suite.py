"""The exporter contract of each version of Zeebe, and --zeebe-version."""

from bench import ROOT, Bench, cases

LOAN = ROOT / "scenarios/processes/loan.bpmn"


class VersionOption(Bench):
    def card_version(self, *words):
        card = self.json(0, "plugin", "test", *words, "--only", "steady", "--out", "out")
        written = (self.folder / "out/steady.yaml").read_text()
        return card["zeebe_version"], f'version: "{card["zeebe_version"]}"' in written

    def test_the_option_wins_over_the_scenario_which_wins_over_the_default(self):
        scenario = self.scenario("type: recorder", cluster='version: "8.8"')
        self.assertEqual(self.card_version("recorder"), ("8.6", False))
        self.assertEqual(self.card_version(scenario), ("8.8", True))
        self.assertEqual(self.card_version(scenario, "--zeebe-version", "8.10"), ("8.10", True))

    def test_a_bpmn_file_runs_and_replays_with_the_version(self):
        words = ("--bpmn", LOAN, "--seed", 1, "--out", "out", "--zeebe-version", "8.10")
        run = self.json(0, "run", *words)["runs"][0]
        self.assertIn('version: "8.10"', (self.folder / "out/scenarios/bpmn-loan.yaml").read_text())
        self.assertTrue(run["replay"].endswith(" --zeebe-version 8.10"))
        self.assertIn(run["hash"], self.waggle(0, *run["replay"].split()[1:], "--format", "json").stdout)

    def test_unknown_versions_and_scenarios_of_another_version_are_rejected(self):
        done = self.waggle(2, "plugin", "info", "recorder", "--zeebe-version", "8.1")
        self.assertIn("8.6|8.7|8.8|8.9|8.10", done.stderr)
        done = self.waggle(2, "run", self.scenario("type: recorder"), "--zeebe-version", "8.8")
        self.assertIn("cluster.version", done.stderr)


if __name__ == "__main__":
    cases.main()
