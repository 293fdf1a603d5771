"""The man page, the completion and the CLI reference cover everything that `waggle help` shows."""

import re
import subprocess
import tempfile
import unittest

import built
import cases

WAGGLE = str(built.WAGGLE)


def run(*arguments):
    with tempfile.TemporaryDirectory() as folder:
        command = [WAGGLE, *arguments]
        return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)


def waggle(*arguments):
    done = run(*arguments)
    assert done.returncode == 0, done.stderr
    return done.stdout


COMMANDS = re.findall(r"(?m)^  waggle (\S+)", waggle("help"))
HELP = {command: waggle("help", command) for command in COMMANDS}
SCRIPT = waggle("completion")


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
    return subprocess.check_output(["bash", "-c", script, "bash", *words], text=True).split()


def sections(page, heading):
    parts = re.split(rf"(?m)^{heading} waggle (\S+)", page)
    return dict(zip(parts[1::2], parts[2::2], strict=True))


class Pages(unittest.TestCase):
    def check_page(self, page, heading, option_form, subcommand_form, code_form):
        found = sections(page, heading)
        self.assertEqual(list(found), [*COMMANDS, "help"])
        for command in COMMANDS:
            self.assertEqual(re.findall(option_form, found[command]), options(command))
            self.assertEqual(re.findall(subcommand_form, found[command]), subcommands(command))
        header = (cases.ROOT / "sim/base/exit_codes.h").read_text()
        self.assertEqual(re.findall(code_form, page), re.findall(r"CLI_\w+ = (\d+)", header))

    def test_the_help_is_understood(self):
        self.assertIn("--seeds", options("run"))
        self.assertLessEqual({"list", "status", "verify"}, set(subcommands("backup")))

    def test_commands_are_grouped_by_task(self):
        self.assertIn("\nTest an exporter:\n  waggle plugin ", waggle("help"))

    def test_options_for_testing_waggle_come_last(self):
        for command in "run", "swarm", "replay", "shrink", "merge":
            self.assertNotIn("\nOptions:", HELP[command], "an option has no subject")
            self.assertRegex(HELP[command].split("\n\n")[-1], "^Testing Waggle itself:\n")
        self.assertIn("--require-reached", HELP["run"].split("\n\n")[-1])

    def test_a_plugin_subcommand_shows_the_options_that_it_takes(self):
        for word in subcommands("plugin"):
            text = waggle("plugin", word, "--help")
            self.assertEqual(text, waggle("help", "plugin", word))
            self.assertTrue(text.startswith(f"waggle plugin {word} TARGET\n"))
            for option, owners in (
                ("--args={}", "info test fuzz approve"),
                ("--seed=1", "test fuzz approve"),
                ("--only=x", "test"),
                ("--runs=1", "fuzz"),
            ):
                self.assertEqual(f"  {option.split('=')[0]} " in text, word in owners)
                errors = run("plugin", word, "missing.yaml", option).stderr
                self.assertEqual("has no option" not in errors, word in owners)

    def test_the_man_page_is_complete(self):
        page = waggle("__pages", "man").replace("\\-", "-")
        forms = (r"\.TP\n\\fB(-[\w-]+)", r"\.TP\n\\fBwaggle \S+ ([\w-]+)", r"\.TP\n\.B (\d+)")
        self.check_page(page, r"\.SS", *forms)

    def test_the_reference_is_complete(self):
        forms = (r"(?m)^\| `(-[\w-]+)`", r"(?m)^- `waggle \S+ ([\w-]+)", r"(?m)^\| (\d+) \|")
        self.check_page(waggle("schema", "--format", "cli"), "##", *forms)

    def test_the_reference_in_the_manual_is_current(self):
        self.assertEqual(
            (cases.ROOT / "docs/reference/cli.md").read_text(),
            waggle("schema", "--format", "cli"),
            "run: waggle schema --format cli > docs/reference/cli.md",
        )

    def test_the_completion_is_complete(self):
        self.assertEqual(complete(""), [*COMMANDS, "help", "test", "fuzz"])
        self.assertEqual(complete("help", ""), [*COMMANDS, "help", "test", "fuzz"])
        for command in COMMANDS:
            words = subcommands(command)
            self.assertEqual(complete(command, *words[:1], "-"), [*options(command), "--help"])
            if words:
                self.assertEqual(complete(command, ""), words)
        self.assertEqual(complete("completion", ""), ["bash", "zsh"])
        self.assertEqual(complete("schema", ""), [])

    def test_completion_knows_two_shells(self):
        self.assertEqual(waggle("completion", "bash"), SCRIPT)
        self.assertRegex(waggle("completion", "zsh").removesuffix(SCRIPT), "bashcompinit\n$")
        for arguments in (["fish"], ["bash", "zsh"]):
            done = run("completion", *arguments)
            self.assertEqual((done.returncode, done.stdout), (2, ""))
            self.assertIn("bash or zsh", done.stderr)
