"""The settings under which most tests run their scenarios.

Small segments fill within a short run. The other settings keep counts and times independent of the
newest version of Camunda, and of the phase that a seed chooses."""

import json
import re

CLUSTER = {"preset": "small", "costs": "fast", "version": "generic"}


def stated(text):
    """The scenario in YAML or JSON, with each of these settings that it lacks.

    Any other text is returned as it is."""
    if not re.search(r"""apiVersion"?: "?waggle/v1alpha1""", text):
        return text
    if text.lstrip().startswith('{"') or text.startswith('{\n "'):
        return _in_json(text)
    text = _with_cluster(text if text.endswith("\n") else text + "\n")
    if not re.search(r"(?m)^anyMoment:", text):
        text += "anyMoment: off\n"
    if re.search(r"(?m)^expect:", text) and not re.search(r"(?m)^seeds:", text):
        text += "seeds: { demo: 3 }\n"
    return text


def _in_json(text):
    scenario = json.loads(text)
    for key, value in CLUSTER.items():
        scenario.setdefault("cluster", {}).setdefault(key, value)
    scenario.setdefault("anyMoment", "off")
    if "expect" in scenario:
        scenario.setdefault("seeds", {}).setdefault("demo", 3)
    return json.dumps(scenario, indent=1 if "\n" in text else None)


def _with_cluster(text):
    found = re.search(r"(?m)^cluster:(.*\n(?:[ \t].*\n)*)", text)
    own = re.sub(r"#.*", "", found[1]) if found else ""
    own = own.replace('"', "")
    missing = [f"{key}: {value}" for key, value in CLUSTER.items() if f"{key}:" not in own]
    if not missing:
        return text
    if not found:
        return f"{text}cluster: {{ {', '.join(missing)} }}\n"
    if own.lstrip().startswith("{"):
        at = text.index("{", found.start()) + 1
        return f"{text[:at]} {', '.join(missing)},{text[at:]}"
    at = text.index("\n", found.start()) + 1
    indent = re.search(r"(?m)^ +", own[own.index("\n") :])[0]
    return text[:at] + "".join(f"{indent}{each}\n" for each in missing) + text[at:]
