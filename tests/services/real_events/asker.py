"""An exporter that gives a probe one of its `lines` every `period` seconds, and at the last one
writes what the probe has seen to the file `report`. After a restart, it adds the line `later`."""

import functools
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).parents[2] / "kit"))
from host import serve_calls  # type: ignore

args: dict[str, Any] = {}
seen: list[str] = []


@functools.cache
def probe() -> subprocess.Popen[str]:
    return subprocess.Popen(args["probe"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


def ask(line: str) -> str:
    questions, answers = probe().stdin, probe().stdout
    assert questions and answers
    print(line.replace("http://127.0.0.1:", ""), file=questions, flush=True)
    return str(answers.readline().strip())


def note(line: str) -> None:
    seen.append(ask(line))
    Path(args["report"]).write_text(json.dumps(seen))


def respond(call: dict[str, Any]) -> list[dict[str, Any]]:
    actions: list[dict[str, Any]] = []
    if call["do"] == "configure":
        args.update(call["args"])
    elif call["do"] == "export":
        actions = [{"do": "skip", "position": call["record"]["position"]}]
    elif call["do"] == "timer":
        note(args["lines"][call["timer"]])
    elif call["do"] == "open" and "later" in args and Path(args["report"]).exists():
        seen[:] = json.loads(Path(args["report"]).read_text())
        note(args["later"])
    elif call["do"] == "open":
        if "file" in args:
            open(args["file"], "w").close()
        period = args["period"] * 10**9
        count = len(args["lines"])
        actions = [
            {"do": "schedule", "timer": i, "delayNs": period * (i + 1)} for i in range(count)
        ]
    return actions


serve_calls(respond)
