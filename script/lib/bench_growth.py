"""The rows of `script/bench --growth`: what ten times the size of a process costs."""

import itertools
import json
import statistics
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path

from bench_realistic import Cpu


def flow(source: str, target: str, condition: str = "") -> str:
    inside = condition and f"<conditionExpression>={condition}</conditionExpression>"
    ends = f'sourceRef="{source}" targetRef="{target}"'
    return f'<sequenceFlow id="{source}_{target}" {ends}>{inside}</sequenceFlow>'


def chain(*ids: str) -> str:
    return "".join(flow(*pair) for pair in itertools.pairwise(ids))


def task(name: str, extensions: str = "", loop: str = "") -> str:
    definition = f'<zeebe:taskDefinition type="{name}"/>'
    inside = f"<extensionElements>{definition}{extensions}</extensionElements>{loop}"
    return f'<serviceTask id="{name}">{inside}</serviceTask>'


def gateways(kind: str, count: int) -> str:
    """Each has its own variable, and a service task on one of its two paths."""
    body = flow("start", "fork0")
    for n in range(count):
        body += f'<{kind}Gateway id="fork{n}"/><{kind}Gateway id="join{n}"/>'
        body += f'{task(f"high{n}")}<task id="low{n}"/>'
        body += flow(f"fork{n}", f"high{n}", f"amount{n} &gt; 10")
        body += flow(f"fork{n}", f"low{n}", f"amount{n} &lt;= 10")
        body += flow(f"high{n}", f"join{n}")
        body += chain(f"low{n}", f"join{n}", f"fork{n + 1}" if n + 1 < count else "end")
    return body


def sequential_items(count: int) -> str:
    loop = (
        '<multiInstanceLoopCharacteristics isSequential="true"><extensionElements>'
        '<zeebe:loopCharacteristics inputElement="item" '
        f'inputCollection="=for i in 1..{count} return i"/>'
        "</extensionElements></multiInstanceLoopCharacteristics>"
    )
    return task("work", loop=loop) + chain("start", "work", "end")


def mapped_tasks(count: int, *after: str) -> str:
    """Each adds a variable. The last one leads to `after`, or to the end."""
    mapping = '<zeebe:ioMapping><zeebe:output source="=result" target="v{}"/></zeebe:ioMapping>'
    tasks = "".join(task(f"t{n}", mapping.format(n)) for n in range(count))
    return tasks + chain("start", *(f"t{n}" for n in range(count)), *(after or ["end"]))


# What grows, the elements of a process with so many, and the usual size.
SHAPES: dict[str, tuple[Callable[[int], str], int]] = {
    "exclusive gateways": (partial(gateways, "exclusive"), 20),
    "inclusive gateways": (partial(gateways, "inclusive"), 6),
    "sequential items": (sequential_items, 100),
    "variables": (mapped_tasks, 30),
}


def scenario_of(folder: Path, elements: str) -> Path:
    """Writes a process with the events `start` and `end`, and a scenario without faults for it."""
    (folder / "p.bpmn").write_text(
        '<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" id="d" '
        'xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" targetNamespace="urn:example">'
        '<process id="p" isExecutable="true"><startEvent id="start"/><endEvent id="end"/>'
        f"{elements}</process></definitions>"
    )
    scenario = {
        "apiVersion": "waggle/v1alpha1",
        "name": "growth",
        "processes": [{"bpmn": "p.bpmn"}],
        "workload": [{"process": "p", "rate": "1/s", "until": "5s"}],
        "exporters": [{"id": "a", "type": "recorder"}],
        "verify": "brief",
    }
    (folder / "s.yaml").write_text(json.dumps(scenario))
    return folder / "s.yaml"


def measure(programs: dict[str, str], row: Callable[..., None], cpu: Cpu, is_quick: bool) -> None:
    def cost(waggle: str, elements: str) -> float:
        with tempfile.TemporaryDirectory() as folder:
            run = [waggle, "run", str(scenario_of(Path(folder), elements)), "--seed", "1"]
            options = ["--repeat", "0", "--format", "json", "--quiet", "--out", f"{folder}/out"]
            spent, text = cpu(["env", "WAGGLE_WHY=off", *run, *options])
        if json.loads(text)["runs"][0]["verdict"] != "passed":
            raise SystemExit("a process did not pass; the figure would mean nothing")
        return spent

    for what, (elements, size) in SHAPES.items():
        for name, waggle in programs.items():
            ratios = [
                cost(waggle, elements(10 * size)) / cost(waggle, elements(size))
                for _ in range(1 if is_quick else 5)
            ]
            title = f"{10 * size} {what} against {size}, {name} program"
            row(title, statistics.median(ratios), "x", 13, True)
