"""Reports of stored results: golden files, strict readers, what has changed, damaged input."""

import copy
import json
import os
import pty
import random
import re
import shutil
import subprocess
import time
from xml.etree import ElementTree

import cases
import pytest
from report_case import FIRST_SEED, RENDER, STORED, WAGGLE, Case, words

pytestmark = pytest.mark.sanitized

RESULTS = json.loads((STORED / "results.json").read_text())
RUN = next(run for run in RESULTS["runs"] if run["seed"] == FIRST_SEED)
FOLDER = f"runs/search-exporter/{FIRST_SEED}"
HOSTILE = '</title><script>alert(1)</script><img src="x"> [a](b) *c* \x1b[2J\u202e %s'


def seed(number, *invariants):
    violations = [RUN["violations"][0] | {"invariant": name} for name in invariants]
    verdict = "failed" if invariants else "passed"
    return RUN | {"seed": number, "verdict": verdict, "violations": violations}


def damage(value, rng):
    if rng.random() < 0.01:
        return rng.choice([None, -1, 0, 2**63 - 1, -(2**63), "", [], {}, 1.5, HOSTILE])
    if isinstance(value, dict):
        return {key: damage(item, rng) for key, item in value.items()}
    return [damage(item, rng) for item in value] if isinstance(value, list) else value


class Pages(Case):
    def results(self, name, runs):
        self.write(f"{name}/results.json", json.dumps(RESULTS | {"runs": runs}))
        return name

    def report(self, *args, code=1):
        """The stored runs have failed, and `report` exits with their verdict."""
        return self.waggle("report", *args, "--out", "-", codes=(code,))

    def markdown(self, run):
        text = self.call(RENDER, run, "md")
        xml = self.call("cmark-gfm", "-e", "table", "--to", "xml", input=text.encode())
        return ElementTree.fromstring(xml)

    def news(self, *runs):
        found, sort = {}, None
        for item in self.page(self.report(*runs)).find("dl[@class='news']"):
            if item.tag == "dt":
                sort = found.setdefault(item.text, [])
            else:
                sort.append(words(item))
        return found

    @pytest.mark.details
    def test_golden_files(self):
        self.golden("terminal.txt", self.call(RENDER, STORED, "human"))
        self.golden("report.md", self.call(RENDER, STORED, "md"))
        again = json.loads(self.call(RENDER, STORED, "json"))
        self.golden("summary.json", json.dumps(again["summary"], indent=1) + "\n")
        for violation in again["runs"][0]["violations"]:  # derived when the file is read
            for key in ("reason", "position", "index", "count"):
                violation.pop(key, None)
        stored = json.loads(json.dumps(RUN))
        for row in stored["duplicates"]:  # they follow from `count` and `delivered`
            del row["ratio"], row["ratio_per_million"]
        self.assertEqual({key: again["runs"][0][key] for key in RUN}, stored)
        one, sweep = self.report(STORED, "--seed", FIRST_SEED), self.report(STORED)
        self.golden("run.html", one)
        self.golden("sweep.html", re.sub("(?s)<article>.*?</article>", "", sweep))
        self.assertRegex(words(self.page(one)), "first at 1:07.400.*loss found at 1:57.439")
        self.assertIn("Timeline before the violation", words(self.page(sweep)))

    @pytest.mark.details
    def test_markdown_says_what_the_terminal_says(self):
        section = self.call(RENDER, STORED, "human").split("\n\n")[2]
        lines = [line.strip() for line in section.splitlines()[1:]]
        tree = self.markdown(STORED)
        self.assertEqual([words(item) for item in tree.findall("{*}list")[-1]], lines)
        self.assertEqual(len(tree.findall(".//{*}table_cell")), 18)

    def test_new_resolved_and_rare(self):
        green = [seed(i) for i in range(4, 60)]
        before = [seed(1, "keys", "timers"), seed(2, "keys"), seed(99, "retention"), *green]
        now = [seed(1, "keys"), seed(2, "keys", "liveness"), seed(3, "liveness", "once"), *green]
        news = self.news(self.results("before", before), self.results("now", now))
        once = "A command took effect twice or out of order (exporter search): 1 of 59 seeds"
        rest = "The cluster did not converge (exporter search): 2 of 59 seeds"
        self.assertEqual((news["New"], news["Rare"]), ([rest, once], [once]))
        self.assertRegex("\n".join(news["Resolved"]), "^A timer, timeout.*none now$")
        self.assertRegex(
            "\n".join(news["Not retested"]), "^The log was not compacted.*not checked now$"
        )
        self.assertEqual(list(self.news("now")), ["Rare"])
        self.assertRegex(self.news("before", "now", "now")["New"][0], "^No failure")

    def test_every_rule_has_its_sentence(self):
        listed = self.waggle("schema", "--format", "invariants").splitlines()
        names = [line[4:] for line in listed if line.startswith("### ") and line.islower()]
        self.assertGreater(len(names), 50)
        page = self.report(self.results("all", [seed(i, name) for i, name in enumerate(names)]))
        lacking = [name for name in names if f"invariant {name} was violated" in page]
        self.assertEqual(lacking, [], "add them to reports/wording.c")

    def test_a_line_of_an_exporter_does_not_explain_a_failure_of_the_engine(self):
        line = {"exporter": "x", "level": "error", "text": "the sink is slow", "first_ns": 0}
        for blame in "engine", "sink":
            run = seed(1, "liveness") | {"logs": [line]}
            run["violations"][0] |= {"blame": blame, "exporter": None}
            said = self.call(RENDER, self.results(blame, [run]), "human")
            self.assertEqual("x logs: the sink is slow" in said, blame == "sink", said)

    @pytest.mark.details
    def test_texts_stay_texts(self):
        run = json.loads(json.dumps(RUN).replace("search", json.dumps(HOSTILE)[1:-1]))
        run["logs"] = [{"exporter": "x", "level": "error", "text": f"logged {HOSTILE}"}]
        for runs in ([run], [run, RUN]):
            text = words(self.page(self.report(self.results("r", runs))))
            self.assertIn('logged </title><script>alert(1)</script><img src="x">', text)
            self.assertNotRegex(text, "[\x1b\u202e]")
        tree = self.markdown("r")
        tags = {element.tag.split("}")[1] for element in tree.iter()}
        self.assertEqual(tags & {"html_inline", "link", "emph"}, set())
        folds = {"<details><summary>Each scenario</summary>", "</details>"}
        self.assertLessEqual({words(block) for block in tree.findall(".//{*}html_block")}, folds)

    @pytest.mark.details
    def test_results_of_an_earlier_version(self):
        run = copy.deepcopy(RUN)
        for part in (run, *run["retention"], *run["duplicates"]):
            for key in ("latency", "used_bytes", "peak", "lost"):
                part.pop(key, None)
        self.write(
            f"old/{FOLDER}/timeline.ndjson", (STORED / FOLDER / "timeline.ndjson").read_text()
        )
        text = words(self.page(self.report(self.results("old", [run]))))
        self.assertIn("Broker 1 took over", text)
        self.assertNotRegex(text, r"until the next snapshot|0 B\b")

    def test_the_story_of_another_run_is_not_told(self):
        shutil.copytree(STORED, self.folder / "r")
        self.results("r", [RUN | {"hash": "0123456789abcdef"}])
        self.assertIn("There are no charts", self.report("r"))

    @pytest.mark.slow
    def test_damaged_files(self):
        story = json.loads((STORED / FOLDER / "story.json").read_text())
        lines = (STORED / FOLDER / "timeline.ndjson").read_text().splitlines()
        for number in range(80 if cases.CAMPAIGN else 8):
            rng = random.Random(number)
            self.write(f"r/{FOLDER}/story.json", json.dumps(damage(story, rng)))
            events = [json.dumps(damage(json.loads(line), rng) or {}) for line in lines]
            self.write(f"r/{FOLDER}/timeline.ndjson", "\n".join(events))
            self.page(self.report(self.results("r", [RUN])))
            self.results("r", [damage(run, rng) for run in RESULTS["runs"]])
            self.waggle("report", "r", codes=(0, 1, 2, 3, 4))
        self.write(f"r/{FOLDER}/timeline.ndjson", f"{lines[0]}\n{lines[1][:20]}")
        self.page(self.report(self.results("r", [RUN])))
        self.assertIn("timeline.ndjson:2: ", self.stderr)

    def test_without_arguments_the_last_run(self):
        def finish(name, file, at):
            os.utime(self.folder / "waggle-out" / name / file, (at, at))

        for at, name in enumerate(("z-first", "a-second"), 1):
            self.results(f"waggle-out/{name}", [seed(at)])
            finish(name, "results.json", at)
        self.write("waggle-out/fuzzing/finding.yaml", "")
        self.waggle("report", "waggle-out/z-first")  # a new page is not a new run
        self.assertEqual(self.waggle("report"), "waggle-out/a-second/report.html\n")
        self.assertIn("seed 2", (self.folder / "waggle-out/a-second/report.html").read_text())
        self.write("waggle-out/card/card.html", "a card")
        finish("card", "card.html", 3)
        self.assertEqual(self.waggle("report", codes=(4,)), "waggle-out/card/card.html\n")
        self.assertEqual(self.report(code=4), "a card")

    def test_the_page_of_another_tool_is_kept(self):
        self.results("r", [seed(1)])
        for _ in range(2):  # Waggle replaces its own page
            self.waggle("report", "r/results.json")
        self.write("r/report.html", "mine")
        self.waggle("report", "r/results.json", codes=(2,))
        self.assertIn("not written by Waggle", self.stderr)
        self.assertEqual((self.folder / "r/report.html").read_text(), "mine")

    def test_a_browser_starts_only_on_a_terminal_with_a_display(self):
        self.results("waggle-out/r", [seed(1)])
        self.write("bin/xdg-open", '#!/bin/sh\necho "$CASE $1" >> opened\n')
        (self.folder / "bin/xdg-open").chmod(0o755)
        keyboard, terminal = pty.openpty()
        for descriptor in (keyboard, terminal):
            self.addCleanup(os.close, descriptor)
        for case, stdout, display, args in (
            ("pipe", subprocess.PIPE, ":0", []),
            ("ssh", terminal, "", []),
            ("file", terminal, ":0", ["--out", "page.html"]),
            ("ci", terminal, ":0", []),
            ("desktop", terminal, ":0", []),
        ):
            env = {"PATH": str(self.folder / "bin"), "DISPLAY": display, "CASE": case}
            env["CI"] = "true" if case == "ci" else ""
            command = [WAGGLE, "report", *args]
            subprocess.run(command, cwd=self.folder, env=env, stdout=stdout, check=True)
        opened, deadline = self.folder / "opened", time.monotonic() + 30
        while not (opened.exists() and "desktop" in opened.read_text()):
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.01)
        page = self.folder.resolve() / "waggle-out/r/report.html"
        self.assertEqual(opened.read_text(), f"desktop {page}\n")

    def test_refusals(self):
        self.write("file", "")
        for args, code, said in (
            ([], 2, "there is no run in ./waggle-out"),
            (["nowhere", STORED], 2, "nowhere: No such file"),
            ([STORED, "--seed", "5"], 4, "no such run"),
            ([STORED, "--scenario", "other"], 4, "no such run"),
            ([STORED, "--out", "file/page.html"], 2, "cannot write file/page.html"),
        ):
            self.waggle("report", *args, codes=(code,))
            self.assertIn(said, self.stderr)
        empty = self.report(self.results("empty", []), code=4)
        self.assertIn("Not tested", words(self.page(empty)))
