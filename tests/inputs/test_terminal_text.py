"""Neither a terminal nor GitHub's runner acts on the text of users and exporters."""

import json
import random
import re
import shlex
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.usefixtures("only_the_summary")

ACTIVE = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]|^\s*::error::|##\[", re.MULTILINE)
PIECES = ["::error::x ", "\n::error::x", "\n\u00a0::error::x", "##[error]", "\x1b[2K", "\r", "\x9b"]
REFUSER = """import json, sys
for line in sys.stdin:
    call = json.loads(line)
    answer = {"call": call["call"], "result": "ok"}
    if call["do"] == sys.argv[1]:
        answer.update(result=sys.argv[2], reason=open("reason", newline="").read())
    print(json.dumps(answer), flush=True)
"""


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize(
    ("call", "result", "code"), [("configure", "fatal", 2), ("export", "retry", 1)]
)
def test_a_reason_and_a_command_stay_text(waggle, call, result, code, seed):
    pieces = PIECES + ["::error::x "] * 12
    random.Random(seed).shuffle(pieces)
    Path("reason").write_text("refused " + "".join(pieces), newline="")
    Path("refuser.py").write_text(REFUSER.replace('"reason"', repr(str(Path("reason").resolve()))))
    command = [sys.executable, "refuser.py", call, result, "\r\x1b[2K##[error]"]
    scenario = {
        "apiVersion": "waggle/v1alpha1",
        "name": "s",
        "cluster": {"preset": "small", "brokers": 1, "replicationFactor": 1},
        "workload": [{"process": "one-task", "rate": "2/s", "until": "3s"}],
        "exporters": [{"id": "mine", "type": "stdio", "command": command}],
        "verify": "brief",
    }
    Path("s.yaml").write_text(json.dumps(scenario))
    done = waggle("run", "s.yaml", "--seed", 1, code=code)
    said = done.stdout + done.stderr
    assert "refused" in said and "refuser.py" in said
    assert ACTIVE.findall(said) == []


def test_the_next_step_of_init_is_quoted(waggle):
    said = waggle("init", "my outage.yaml").stdout
    assert shlex.split(said.partition("next: ")[2]) == ["waggle", "run", "my outage.yaml"]
