"""Each worker reads the scenario again, so it cannot come from a pipe."""

import os

import pytest
from built import ROOT
from commands import waggle

COMMANDS = [("check",), ("run",), ("swarm",), ("capacity",), ("replay", "--seed", 1)]


@pytest.mark.parametrize("command", COMMANDS, ids=lambda command: command[0])
@pytest.mark.parametrize("path", ["pipe", "/dev/stdin"])
def test_a_scenario_in_a_pipe_is_refused_at_once(folder, command, path):
    os.mkfifo(folder / "pipe")
    with open(ROOT / "scenarios/quickstart.yaml", encoding="utf-8") as scenario:
        done = waggle(*command, path, stdin=scenario, code=2, timeout=20)
    assert "not a regular file" in done.stderr and path in done.stderr
