"""Runs commands for tests."""

import json
import os
import shlex
import subprocess
import sys

import built

_PEAK = """import resource, subprocess, sys
code = subprocess.call(sys.argv[1:])
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss, file=open("peak-kib", "w"))
sys.exit(code)
"""
# Before a shell command, it writes that command's peak memory to the file peak-kib.
WITH_PEAK = shlex.join([sys.executable, "-Sc", _PEAK])


def execute(*command, code=None, variables=None, **options):
    """Returns the CompletedProcess, with its output as text.

    `code` is the expected exit code, or a tuple of them; None accepts any. `variables` are added to
    the environment. The other options are those of subprocess.run."""
    words = [str(word) for word in command]
    options["env"] = {**options.get("env", os.environ), **(variables or {})}
    if "input" not in options:
        options.setdefault("stdin", subprocess.DEVNULL)
    done = subprocess.run(words, capture_output=True, errors="replace", check=False, **options)
    codes = code if isinstance(code, tuple) else (code,)
    assert code is None or done.returncode in codes, (
        f"{shlex.join(words)}: exit code {done.returncode}, not {code}\n"
        f"{done.stdout[-4000:]}{done.stderr[-4000:]}"
    )
    assert done.returncode != 0 or done.stdout or not _has_verdict(words), "it printed no verdict"
    return done


def _has_verdict(words):
    """A test that only expects the exit code 0 must not pass with a program that does nothing."""
    verbs = ("run", "swarm", "test", "fuzz", "plugin")
    return words[0] == str(built.WAGGLE) and any(verb in words[1:2] for verb in verbs)


def must(*command, **options):
    """The output of a command that must succeed."""
    return execute(*command, code=0, **options).stdout


def waggle(*words, code=0, **options):
    return execute(built.WAGGLE, *words, code=code, **options)


def cases_of(report):
    """The cases of a card's JSON by their names. A pass may have no warning."""
    warnings = [each for each in report["notices"] if each["kind"] == "warning"]
    assert report["failed"] + report["known"] > 0 or not warnings, warnings
    return {case["name"]: case for case in report["situations"]}


def card(*words, code=(0, 1, 4), **options):
    """The cases of a report card by their names. It neither shrinks nor measures code coverage."""
    usual = ["--format", "json", "--shrink", "off", "--no-code-coverage"]
    done = waggle("test", *usual, *words, code=code, **options)
    return cases_of(json.loads(done.stdout))
