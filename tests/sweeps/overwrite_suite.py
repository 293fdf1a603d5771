"""No command overwrites its input, or a file of the user's in the way of a run directory."""

import os

import pytest
from sweep_case import GREEN, LOAD, RED, SMALL, Case

PROGRAM = SMALL + LOAD + "exporters: [{ id: mine, type: stdio, command: [python3, mine.py] }]\n"
MODEL = """<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL">
<process id="p" isExecutable="true"><startEvent id="s"/></process></definitions>"""


class Inputs(Case):
    def rejected(self, line, says="would be overwritten"):
        before = self.tree(".")
        self.waggle(line, 2, says)
        self.assertEqual(self.tree("."), before, line)

    def test_run_directory_around_the_scenario(self):
        self.scenario("mine", GREEN + "# my comment\n")
        (self.folder / "link").symlink_to(self.folder / "scenarios")
        self.rejected("run scenarios/mine.yaml --out .", "an input of this command")
        self.rejected(f"run link --out {self.folder}/scenarios/..", "an input of this command")

    def test_run_directory_among_files_of_the_user(self):
        self.scenario("mine").rename(self.folder / "mine.yaml")
        for name in ("scenarios/mine.yaml", "report.html", "results.json"):
            self.write(f"o/{name}", "mine")
            self.rejected("run mine.yaml --out o", "not part of a run directory")
            (self.folder / "o" / name).unlink()
        self.waggle("run mine.yaml --seed 1 --out o --format json > o/results.json")
        self.waggle("run mine.yaml --seed 1 --out o")
        self.rejected("run o/scenarios/mine.yaml --out o", "an input of this command")

    def test_reporters(self):
        self.write("scenarios/mine.py", "import helper\n")
        self.write("scenarios/helper.py", "")
        self.write("model.bpmn", MODEL)
        os.link(self.scenario("mine", PROGRAM), self.folder / "hard-link")
        for name in ("scenarios/mine.yaml", "hard-link", "scenarios/mine.py"):
            self.rejected(f"run scenarios --reporter junit={name}")
            self.rejected(f"test scenarios/mine.yaml --junit {name}")
        self.rejected("run scenarios --reporter html=scenarios/helper.py")
        self.rejected("run --bpmn model.bpmn --reporter md=model.bpmn")

    def test_files_of_exporters_from(self):
        exporter = "zeebe.broker.exporters.mine.className: A\n"
        self.scenario("mine", GREEN + "exportersFrom: ../config/application.yaml\n")
        self.write("config/application.yaml", "spring.config.import: more.yaml\n")
        self.write("config/more.yaml", exporter)
        self.write("config/application-broker.yaml", exporter)
        line = "run scenarios --seed 1 --out o --resume"
        self.waggle(line)
        for name in ("application.yaml", "more.yaml", "application-broker.yaml"):
            self.rejected(f"run scenarios --reporter md=config/{name}")
            before = self.read(f"config/{name}")
            self.write(f"config/{name}", before + "zeebe.broker.exporters.mine.args.size: 2\n")
            self.waggle(line, 2, "cannot resume")
            self.write(f"config/{name}", before)
        self.waggle(line)

    def test_paths_through_a_folder_that_would_be_created(self):
        self.scenario("mine", GREEN + "# my comment\n")
        self.rejected("run scenarios --reporter md=new/../scenarios/mine.yaml")
        self.rejected("run scenarios --out new/..", "an input of this command")

    def test_reports_spare_the_data_of_the_run_directory(self):
        self.scenario("mine")
        self.waggle("run scenarios --seed 1 --out o --reporter json=o/results.json")
        for name in ("results.json", "ledger.ndjson", "waggle-run.json"):
            line = f"run scenarios --seed 1 --out o --resume --reporter md=./o/{name}"
            self.rejected(line, "a file of the run directory")

    def test_reports_may_lie_in_new_folders(self):
        self.scenario("mine")
        self.waggle("run scenarios --seed 1 --out o --reporter junit=o/x.xml --reporter md=a/b/c")
        self.assertIn("<testsuites", self.read("o/x.xml"))
        self.assertIn("1 passed", self.read("a/b/c"))

    def test_commands_that_read_a_run_directory(self):
        self.scenario("mine", RED)
        self.waggle("run scenarios --seed 1 --out o", 1)
        for name in ("results.json", "ledger.ndjson", "scenarios/mine.yaml"):
            self.rejected(f"report o --out o/{name}")
            self.rejected(f"merge o --out m --reporter json=o/{name}")
        self.rejected("report o/results.json --out o/results.json")
        self.rejected("merge o --out .", "not part of a run directory")
        self.rejected("shrink scenarios/mine.yaml --seed 1 --out scenarios/mine.yaml")
        self.waggle("report o --out o/report.html", 1)

    def test_audit(self):
        self.write("dump/a.ndjson", '{"partitionId":1,"position":1}\n')
        for given in ("dump", "dump/a.ndjson", "- < dump/a.ndjson"):
            self.rejected(f"audit --reporter json=dump/a.ndjson {given}")

    def test_two_reporters_cannot_share_a_file(self):
        self.scenario("mine")
        self.write("a.ndjson", '{"partitionId":1,"position":1}\n')
        self.shell("echo kept > old; ln old hard; ln -s old soft")
        run = "run scenarios --seed 1 --out o"
        for first, second in (("new", "./sub/../new"), ("old", "hard"), ("soft", "old")):
            for command in (run, "audit a.ndjson"):
                line = f"{command} --reporter json={first} --reporter html={second}"
                self.waggle(line, 2, "two reporters would write to")
        self.assertEqual(self.read("old"), "kept\n")
        self.assertFalse((self.folder / "new").exists())
        self.waggle(f"{run} --reporter json=/dev/null --reporter junit=/dev/null")

    def test_scenarios_that_plugin_test_generates(self):
        for name in ("target", "re-delivery"):
            path = self.scenario(name)
            before = path.read_bytes()
            self.waggle(f"test {path} --out scenarios --only re-delivery", 2, "an input")
            self.assertEqual(path.read_bytes(), before)
            path.unlink()

    def test_a_report_does_not_replace_an_unrelated_file(self):
        self.scenario("a", GREEN + "# my comment\n")
        self.scenario("b")
        self.write("my.db", b"SQLite format 3\0")
        self.write("a.ndjson", '{"partitionId":1,"position":1}\n')
        self.waggle("run scenarios/b.yaml --seed 1 --out o")
        self.rejected("run --junit scenarios/*.yaml", "scenarios/a.yaml is not a JUnit report")
        for kind in ("json", "md", "csv", "html"):
            self.rejected(f"run scenarios/b.yaml --reporter {kind}=scenarios/a.yaml")
        for command in (
            "run scenarios --reporter json=a.ndjson",
            "run scenarios --junit new/../my.db",
            "test recorder --junit my.db",
            "test recorder --html my.db",
            "fuzz recorder --junit my.db",
            "merge o --junit my.db",
            "report o --out my.db",
            "audit a.ndjson --reporter json=my.db",
            "capacity scenarios/b.yaml --reporter html=my.db",
        ):
            self.rejected(command, "or delete the file")

    @pytest.mark.slow
    @pytest.mark.finds_causes
    @pytest.mark.shrinks_and_repeats
    def test_a_report_replaces_an_earlier_one(self):
        self.scenario("mine")
        self.write("a.ndjson", '{"partitionId":1,"position":1}\n')
        self.shell("touch junit; echo old | tee old.xml > log")
        run = "run scenarios --seed 1 --out o"
        reporters = [f"--reporter {kind}={kind}" for kind in ("junit", "json", "md", "csv", "html")]
        for _ in range(2):
            self.waggle(f"{run} {' '.join(reporters)}")
            self.waggle("audit a.ndjson --reporter json=j --reporter html=h --reporter human=t")
        self.waggle(f"{run} --junit old.xml --reporter md=/dev/stdout >> log")
        self.assertIn("<testsuites", self.read("old.xml"))

    def test_generated_scenarios_among_files_of_the_user(self):
        self.write("failover.yaml", "mine")
        self.write("f/target.yaml", "mine")
        self.rejected("fuzz recorder --runs 1 --out f", "f/target.yaml, which is not part")
        for _ in range(2):
            self.waggle("test recorder --only steady --out .")
            self.waggle("test recorder --only failover --out .", 2, "failover.yaml, which is not")
            self.assertEqual(self.read("failover.yaml"), "mine")

    def test_a_folder_of_which_only_the_reports_were_kept_is_used_again(self):
        self.waggle("test recorder --only steady --out o")
        for path in self.folder.glob("o/*.yaml"):
            path.unlink()
        self.waggle("test recorder --only steady --out o")
        self.assertTrue((self.folder / "o/target.yaml").exists())

    def test_copied_reports_do_not_make_a_folder_waggles(self):
        for name in ("card.html", "card-summary.txt", "steady.yaml"):
            (self.folder / name).write_text("mine")
        self.waggle("test recorder --only steady --out .", 2)
        self.assertEqual((self.folder / "steady.yaml").read_text(), "mine")

    def test_generated_scenarios_replace_earlier_ones(self):
        for _ in range(2):
            self.waggle("test recorder --only steady --out o")
            self.waggle("fuzz recorder --runs 1 --out o")
