"""The man page, the completion and the CLI reference cover everything that `waggle help` shows."""

import re
import shlex
import tempfile
import unittest
from pathlib import Path

import built
import cases
import pytest
from commands import execute, must

WAGGLE = str(built.WAGGLE)


SHARING = ["test", "fuzz", "plugin"]  # the pages list their options once, under the first
COMMANDS = re.findall(r"(?m)^  waggle (\S+)", must(WAGGLE, "help"))
HELP = {command: must(WAGGLE, "help", command) for command in COMMANDS}
SCRIPT = must(WAGGLE, "completion")


def options(command):
    return re.findall(r"(?m)^  (--?[a-zA-Z][\w-]*)", HELP[command])


def subcommands(command):
    """The lowercase words of the usage line, outside brackets."""
    usage = re.sub(r"\[.*?\]", "", HELP[command].splitlines()[0]).split(f"waggle {command}", 1)[1]
    return [word for word in re.split(r"[ |]+", usage) if re.fullmatch(r"[a-z][a-z-]*", word)]


def complete(*words):
    script = (
        SCRIPT + 'COMP_WORDS=(waggle "$@"); COMP_CWORD=$#; _waggle; printf "%s " "${COMPREPLY[@]}"'
    )
    return must("bash", "-c", script, "bash", *words).split()


def sections(page, heading):
    parts = re.split(rf"(?m)^{heading} waggle (\S+)", page)
    return dict(zip(parts[1::2], parts[2::2], strict=True))


class Pages(unittest.TestCase):
    def check_page(self, page, heading, option_form, subcommand_form, code_form):
        found = sections(page, heading)
        self.assertEqual(list(found), [*COMMANDS, "help"])
        for command in COMMANDS:
            listed = re.findall(option_form, found[command])
            if command == SHARING[0]:
                self.assertCountEqual(listed, {each for name in SHARING for each in options(name)})
            else:
                self.assertEqual(listed, [] if command in SHARING else options(command))
            form = subcommand_form.replace("COMMAND", command)
            self.assertEqual(re.findall(form, found[command]), subcommands(command))
        header = (cases.ROOT / "sim/base/exit_codes.h").read_text()
        self.assertEqual(re.findall(code_form, page), re.findall(r"CLI_\w+ = (\d+)", header))

    def test_the_help_is_understood(self):
        self.assertIn("--seeds", options("run"))
        self.assertLessEqual({"list", "status", "verify"}, set(subcommands("backup")))

    def test_commands_are_grouped_by_task(self):
        self.assertIn("\nTest an exporter:\n  waggle test ", must(WAGGLE, "help"))

    def test_options_for_testing_waggle_come_last(self):
        for command in "run", "swarm", "replay", "shrink", "merge":
            self.assertNotIn("\nOptions:", HELP[command], "an option has no subject")
            self.assertRegex(HELP[command].split("\n\n")[-1], "^Testing Waggle itself:\n")
        self.assertIn("--require-reached", HELP["run"].split("\n\n")[-1])

    def test_commands_that_share_options_show_those_that_they_take(self):
        for name in "test", "fuzz", "plugin info", "plugin approve":
            words = name.split()
            word, text = words[-1], must(WAGGLE, *words, "--help")
            self.assertEqual(text, must(WAGGLE, "help", *words))
            self.assertTrue(text.startswith(f"waggle {name} TARGET\n"))
            for option, owners in (
                ("--args={}", "info test fuzz approve"),
                ("--seed=1", "test fuzz approve"),
                ("--only=x", "test"),
                ("--runs=1", "fuzz"),
            ):
                self.assertEqual(f"  {option.split('=')[0]} " in text, word in owners)
                errors = execute(WAGGLE, *words, "missing.yaml", option).stderr
                self.assertEqual("has no option" not in errors, word in owners)

    def test_the_man_page_is_complete(self):
        page = must(WAGGLE, "__pages", "man").replace("\\-", "-")
        subcommand = r"\.TP\n\\fBwaggle COMMAND ([\w-]+)"
        self.check_page(page, r"\.SS", r"\.TP\n\\fB(-[\w-]+)", subcommand, r"\.TP\n\.B (\d+)")

    def test_the_reference_is_complete(self):
        subcommand = r"(?m)^- `waggle COMMAND ([\w-]+)"
        forms = (r"(?m)^\| `(-[\w-]+)`", subcommand, r"(?m)^\| (\d+) \|")
        self.check_page(must(WAGGLE, "schema", "--format", "cli"), "##", *forms)

    def test_the_reference_in_the_manual_is_current(self):
        self.assertEqual(
            (cases.ROOT / "docs/reference/cli.md").read_text(),
            must(WAGGLE, "schema", "--format", "cli"),
            "run: waggle schema --format cli > docs/reference/cli.md",
        )

    @pytest.mark.slow
    def test_the_completion_is_complete(self):
        self.assertEqual(complete(""), [*COMMANDS, "help"])
        self.assertEqual(complete("help", ""), [*COMMANDS, "help"])
        for command in COMMANDS:
            words = subcommands(command)
            self.assertEqual(complete(command, *words[:1], "-"), [*options(command), "--help"])
            if words:
                self.assertEqual(complete(command, ""), words)
        self.assertEqual(complete("completion", ""), ["bash", "zsh"])
        self.assertEqual(complete("schema", ""), [])

    def test_completion_offers_test_cases(self):
        self.assertEqual(complete("test", "--only", "stea"), ["steady"])
        self.assertEqual(complete("fuzz", "--skip", "kill,stea"), ["kill,steady"])

    def test_completion_knows_two_shells(self):
        self.assertEqual(must(WAGGLE, "completion", "bash"), SCRIPT)
        self.assertRegex(must(WAGGLE, "completion", "zsh").removesuffix(SCRIPT), "bashcompinit\n$")
        for arguments in (["fish"], ["bash", "zsh"]):
            done = execute(WAGGLE, "completion", *arguments)
            self.assertEqual((done.returncode, done.stdout), (2, ""))
            self.assertIn("bash or zsh", done.stderr)


TOPICS = [
    [],
    *([name] for name in COMMANDS),
    *([command, word] for command in COMMANDS for word in subcommands(command)),
]


class Screens(unittest.TestCase):
    def test_short_help_fits_one_screen(self):
        for topic in TOPICS:
            lines = must(WAGGLE, *topic, "-h").splitlines()
            self.assertLessEqual(len(lines), 24, topic)

    @pytest.mark.slow
    def test_no_line_is_wider_than_100_columns(self):
        for topic in TOPICS:
            for line in (must(WAGGLE, *topic, "-h") + must(WAGGLE, *topic, "--help")).splitlines():
                self.assertLessEqual(len(line), 100, topic)

    @pytest.mark.slow
    def test_each_command_has_examples_whose_options_exist(self):
        for topic in TOPICS:
            examples = re.findall(r"(?m)^  waggle (.*?) +# ", must(WAGGLE, *topic, "-h"))
            self.assertIn(len(examples), (2, 3), topic)
            for example in examples:
                words = shlex.split(example.split(" -- ")[0].split(" >")[0])
                described = execute(WAGGLE, *words, "--help")
                self.assertEqual(described.stderr, "", example)
                for option in re.findall(r" (--[\w-]+)", " ".join(words)):
                    self.assertIn(f"  {option} ", described.stdout, example)

    def test_the_options_of_the_card_are_grouped(self):
        for command in "test", "fuzz":
            self.assertNotIn("\nOptions:", must(WAGGLE, command, "--help"))

    def test_the_smoke_test_comes_first(self):
        self.assertEqual(re.findall(r"--[a-z]+", must(WAGGLE, "test", "-h"))[0], "--smoke")


class Spellings(unittest.TestCase):
    def test_one_name_is_accepted_by_all_commands(self):
        for option, commands in (
            ("--time-budget=1s", "run swarm capacity shrink fuzz"),
            ("--reporter=html=page.html", "run swarm capacity merge audit test"),
            ("--reporter=junit=tests.xml", "run swarm merge test fuzz"),
            ("--fail-fast", "run swarm test"),
        ):
            for command in commands.split():
                self.assertIn(f"  {option.split('=')[0]} ", must(WAGGLE, command, option, "--help"))

    def test_reporters_of_the_card_write_their_files(self):
        with tempfile.TemporaryDirectory() as folder:
            reporters = (f"--reporter=html={folder}/a.html", f"--reporter=junit={folder}/a.xml")
            must(WAGGLE, "test", "recorder", "--only", "steady", *reporters)
            self.assertIn("steady", Path(folder, "a.html").read_text())
            self.assertIn("<testcase", Path(folder, "a.xml").read_text())

    def test_a_reporter_that_the_command_lacks_is_rejected(self):
        for command, value, message in (
            ("test", "csv=a.csv", "--reporter takes junit=F|html=F"),
            ("test", "junit=", "--reporter takes junit=F|html=F"),
            ("fuzz", "html=a.html", "its --reporter takes junit=F"),
        ):
            done = execute(WAGGLE, command, "recorder", "--reporter", value)
            self.assertEqual(done.returncode, 2)
            self.assertIn(message, done.stderr)

    def test_a_wrong_name_leads_to_the_right_one(self):
        for line, advice in (
            ("plugin test recorder --quick", "did you mean `waggle test`?"),
            ("plugin fuzz recorder", "did you mean `waggle fuzz`?"),
            ("plugin try recorder", "expected info or approve"),
            ("fuzz recorder --time 1m", "did you mean --time-budget?"),
            ("run --time=1m", "did you mean --time-budget?"),
            ("run --profil ci", "did you mean --profile?"),
            ("run --history", "see `waggle help run`"),
            ("test recorder --runs 3", "see `waggle help test`"),
        ):
            done = execute(WAGGLE, *line.split())
            self.assertEqual(done.returncode, 2, line)
            self.assertIn(advice, done.stderr)

    @pytest.mark.slow
    def test_requests_are_saved_on_request(self):
        with tempfile.TemporaryDirectory() as folder:
            scenario = cases.ROOT / "scenarios/quickstart.yaml"
            must(WAGGLE, "run", scenario, "--seed", "1", "--out", folder, "--save-requests")
            self.assertEqual(len(list(Path(folder).rglob("requests.ndjson"))), 1)

    def test_fail_fast_starts_no_run_after_a_failure(self):
        with tempfile.TemporaryDirectory() as folder:
            scenario = Path(folder, "lossy.yaml")
            scenario.write_text(
                "apiVersion: waggle/v1alpha1\nname: lossy\n"
                "workload: [{ process: one-task, rate: 1/s, until: 5s }]\n"
                "exporters: [{ id: mine, type: faulty, args: { mode: acks-early } }]\n"
            )
            done = execute(
                WAGGLE, "run", scenario, "--seeds", "5", "-j1", "--shrink", "off", "--fail-fast"
            )
        self.assertIn("0 passed, 1 failed, 4 skipped", done.stdout)
