"""Every word of the scenario language must be met by faults at random.

nemesis_words.txt says for each key, and each word that a key can have, which scenario with a
nemesis uses it, or why none does."""

import os
import re
from pathlib import Path

import built
import pytest
import yaml

TOP = {"cluster", "processes", "workload", "exporters", "nemesis", "steps"}
ARGS = {"recorder", "ndjson", "faulty"}
ROW = re.compile(r"\| `([A-Za-z]+)` \| (.*?) \| (.*?) \| ")


def language(page):
    """Keys as paths, and `path=word` for words but the default; faults: nemesis.weights.NAME."""
    words, section, chapter = [], "", ""
    for line in page.split("\n"):
        if line.startswith("# "):
            chapter, section = line[2:], ""
        elif line.startswith("## ") and line != "## Top-level keys":
            section = line[3:].strip("`")
            if chapter == "Fault types":
                words.append(f"nemesis.weights.{section}")
        row = ROW.match(line)
        top = (section or (row[1] if row else "")).split(".")[0]
        if row and (
            top in TOP
            if chapter == "Scenario keys"
            else top in ARGS and chapter == "Built-in exporters"
        ):
            path = f"{section}.{row[1]}".lstrip(".")
            if top in ARGS:
                path = "exporters.args" + path.removeprefix(top)
            words.append(path)
            values = re.sub(r", or .*|^a list of ", "", row[2])
            if re.fullmatch(r"`[^`]+`(, `[^`]+`)+", values):
                words += [
                    f"{path}={value}"
                    for value in re.findall(r"`([^`]+)`", values)
                    if not row[3].startswith(f"`{value}")
                ]
    return list(dict.fromkeys(words))


def used(value, path, found):
    """What a scenario says; steps of processes hold steps, which are all `processes.steps`."""
    if isinstance(value, list):
        for item in value:
            used(item, path, found)
    elif isinstance(value, dict):
        for key, item in value.items():
            inner = (
                "processes.steps"
                if path == "processes.steps"
                and key in ("steps", "branches", "cases", "otherwise", "boundary")
                else f"{path}.{key}".lstrip(".")
            )
            found |= {f"{path}.{key}".lstrip("."), inner}
            used(item, inner, found)
    else:
        text = str(value).lower() if isinstance(value, bool) else str(value)
        found.add(f"{path}={text}")


def scenarios(source):
    """What each scenario with a nemesis uses, by path."""
    result = {}
    for folder, _, names in os.walk(os.path.join(source, "scenarios")):
        for name in names:
            if not name.endswith(".yaml"):
                continue
            with open(os.path.join(folder, name), encoding="utf-8") as file:
                scenario = yaml.load(file, yaml.CSafeLoader)
            if "nemesis" in scenario:
                found = set()
                used(scenario, "", found)
                result[
                    os.path.relpath(os.path.join(folder, name), os.path.join(source, "scenarios"))
                ] = found
    return result


def wrong(word, entry, using):
    """What is wrong with the entry of a word, or None."""
    users = sorted(name for name, found in using.items() if word in found)
    if entry is None:
        return f"not in nemesis_words.txt; used by {users or 'no scenario with a nemesis'}"
    if entry.startswith("none: "):
        return f"has a reason to be left out, but {users[0]} uses it" if users else None
    return (
        None
        if entry in users
        else f"{entry} does not use it; {users or 'no scenario with a nemesis'} does"
    )


@pytest.mark.slow
def test_a_nemesis_scenario_uses_every_word():
    source = str(built.ROOT)
    pages = ("scenarios.md", "fault-types.md", "built-in-exporters.md")
    words = language("".join(Path(source, "docs/reference", p).read_text("utf-8") for p in pages))
    with open(
        os.path.join(source, "tests", "scenarios", "nemesis_words.txt"), encoding="utf-8"
    ) as file:
        table = dict(line.rstrip("\n").split(" | ", 1) for line in file if not line.startswith("#"))
    using = scenarios(source)
    for word in words:  # a reason goes for all words that the key can have
        if table.get(word.split("=")[0], "").startswith("none: "):
            table.setdefault(word, table[word.split("=")[0]])
    bad = [f"{word}: {why}" for word in words if (why := wrong(word, table.get(word), using))]
    bad += [f"{word}: no such word" for word in table if word not in words]
    assert not bad and len(words) >= 150
