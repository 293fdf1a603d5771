"""Writes files and runs commands for tests. Each test starts in an empty folder (conftest.py)."""

import json
import os
import shlex
import subprocess
import sys
from pathlib import Path

import built
import small_cluster

_PEAK = """import resource, subprocess, sys
code = subprocess.call(sys.argv[1:])
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss, file=open("peak-kib", "w"))
sys.exit(code)
"""
# Before a shell command, it writes that command's peak memory to the file peak-kib.
WITH_PEAK = shlex.join([sys.executable, "-Sc", _PEAK])

ONE_BROKER = {"brokers": 1, "replicationFactor": 1}


def write(name, content, mode=None):
    """Writes a string or bytes, creates the folders above it, and returns the path."""
    path = Path(name)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content if isinstance(content, bytes) else content.encode())
    if mode is not None:
        path.chmod(mode)
    return path


def write_scenario(body=None, path="s.yaml", *, small=True, **keys):
    """A scenario named after its file, from YAML without a header, or from a dict and `keys`.

    With `small`, it has the settings of small_cluster.py; otherwise the defaults."""
    head = {"apiVersion": "waggle/v1alpha1", "name": Path(path).stem}
    if isinstance(body, str):
        text = "".join(f"{key}: {value}\n" for key, value in (head | keys).items()) + body
    else:
        text = json.dumps(head | (body or {}) | keys, indent=1, default=os.fspath)
    return write(path, small_cluster.stated(text) if small else text)


def execute(*command, code=None, variables=None, **options):
    """Returns the CompletedProcess, with its output as text.

    `code` is the expected exit code, or a tuple of them; None accepts any. `variables` are added to
    the environment. The other options are those of subprocess.run."""
    words = [str(word) for word in command]
    options["env"] = {**options.get("env", os.environ), **(variables or {})}
    if "input" not in options:
        options.setdefault("stdin", subprocess.DEVNULL)
    errors = None if isinstance(options.get("input"), bytes) else "replace"
    done = subprocess.run(words, capture_output=True, errors=errors, check=False, **options)
    if errors is None:
        done.stdout, done.stderr = (str(it, errors="replace") for it in (done.stdout, done.stderr))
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


def shell(line, code=0, **options):
    """Runs a line of bash, in which `waggle` is the program under test."""
    path = options.get("env", os.environ)["PATH"]
    variables = {"PATH": f"{built.WAGGLE.parent}:{path}"} | options.pop("variables", {})
    return execute("bash", "-ec", line, code=code, variables=variables, **options)


def said(*words, **options):
    """Both outputs of a command as one line, so that a test does not depend on line breaks."""
    done = waggle(*words, **options)
    return " ".join((done.stdout + done.stderr).split())


def report(*words, **options):
    """What a command prints with `--format json`."""
    end = words.index("--") if "--" in words else len(words)  # a program's own words come last
    return json.loads(waggle(*words[:end], "--format", "json", *words[end:], **options).stdout)


def run_result(scenario, *words, seed=1, **options):
    """The result of one run."""
    return report("run", scenario, "--seed", seed, *words, **options)["runs"][0]


def cases_of(report):
    """The cases of a card's JSON by their names. A pass may have no warning."""
    warnings = [each for each in report["notices"] if each["kind"] == "warning"]
    assert report["failed"] + report["known"] > 0 or not warnings, warnings
    return {case["name"]: case for case in report["situations"]}


def card_report(*words, code=(0, 1, 4), **options):
    """The JSON of a report card that neither shrinks nor measures code coverage."""
    return report("test", "--shrink", "off", "--no-code-coverage", *words, code=code, **options)


def card(*words, **options):
    """The cases of such a card by their names."""
    return cases_of(card_report(*words, **options))
