"""The layers of the product. A file may include only from its own layer and from earlier ones.

A folder that is not listed belongs to the listed one that contains it. Public engine headers in
engine/include/waggle/FOLDER/ belong to engine/FOLDER."""

import os
import re

API = "engine/include"
STAGE = [API, "engine/base", "engine/seams", "engine/codec"]
EXPORTER = [API, "sim/base", "exporters/common"]

# Each layer, and the only earlier ones that it may use if that is not all of them.
LAYERS = {
    API: [],
    "engine/base": None,
    "engine/seams": None,
    "engine/codec": [API, "engine/base"],
    "engine/feel": [API, "engine/base", "engine/codec"],
    "engine/journal": STAGE,
    "engine/raft": STAGE,
    "engine/logstream": STAGE,
    "engine/state": STAGE,
    "engine/processing": [*STAGE, "engine/feel"],
    "engine/stream": [*STAGE, "engine/processing"],
    "engine/snapshot": STAGE,
    "engine/exporting": STAGE,
    "engine/backup": STAGE,
    "engine/partition": None,
    "sim/base": [API],
    "exporters/common": EXPORTER,
    "exporters/recorder": EXPORTER,
    "exporters/ndjson": EXPORTER,
    "exporters/faulty": EXPORTER,
    "exporters/elasticsearch": EXPORTER,
    "exporters/camunda": EXPORTER,
    "exporters/webhook": EXPORTER,
    "exporters/rdbms": [*EXPORTER, "engine/base", "engine/codec"],
    "exporters/template": [API],
    "exporters/stdio": [*EXPORTER, "engine/base", "engine/codec"],
    "exporters/clock-hook": [],
    "exporters/guard-hook": ["exporters/clock-hook"],
    "exporters/fuzz-hook": [],
    "exporters/harness": [API],
    "exporters/loader": None,
    "exporters/process": None,
    "reports/dumps": ["sim/base"],
    "reports": ["sim/base", "reports/dumps"],
    "reports/import": [API, "engine/base", "engine/codec", "sim/base", "reports"],
    "reports/html": ["sim/base", "reports"],
    "reports/audit": ["sim/base", "reports", "reports/html", "reports/dumps"],
    "sim/os": None,
    "sim/os/secrets": None,
    "sim/judges": [API, "sim/base"],  # the checkers share no code with what they check
    "sim/world/kernel": None,
    "sim/world/spec": None,
    "sim/world": None,
    "sim/sinks/services": None,
    "sim/sinks/search": None,
    # They read what the search engine holds, and share no code with the exporters that wrote it.
    "sim/sinks/search_checks": [
        API, "engine/base", "engine/codec", "sim/base", "sim/judges", "sim/world/spec",
        "sim/sinks/services", "sim/sinks/search",
    ],
    "sim/sinks/file_faults": [API, "engine/base", "sim/base", "sim/os"],
    "sim/sinks/real_sink": None,
    "sim/sinks/wire": [API, "engine/base", "sim/base"],
    "sim/sinks/tcp_proxy": ["sim/base", "sim/os", "sim/sinks/wire"],
    "sim/sinks/model": [
        API, "engine/base", "engine/codec", "sim/base", "exporters/common", "reports", "sim/os",
        "sim/world/spec",
    ],
    "sim/sinks/database": [
        API, "engine/base", "sim/base", "sim/sinks/model", "sim/os", "sim/os/secrets",
        "sim/sinks/tcp_proxy", "sim/sinks/wire",
    ],
    "sim/exporter_host": None,
    "sim/storage_checks": None,
    "sim/run/workload": None,
    "sim/run/observers": None,
    "sim/run/cluster": None,
    "sim/run/faults": None,
    "sim/run/operator": None,
    "sim/run/growth": None,
    "sim/run/story": None,
    "sim/run": None,
    "sim/zeebe/spring": None,
    "sim/zeebe/deployment": None,
    "sim/zeebe/store": None,
    "sim/zeebe/formats": None,
    "sim/zeebe/backup": None,
    "sim/scenario/bpmn": None,
    "sim/scenario": None,
    "sim/sweep": None,
    "sim/sweep/shrink": None,
    "sim/sweep/swarm": None,
    "sim/sweep/capacity": None,
    "sim/kit/target": None,
    "sim/kit/cases": None,
    "sim/kit/findings": None,
    "sim/kit/summary": None,
    "sim/kit/card": None,
    "sim/kit/fuzzer": None,
    "sim/cli/live": None,
    "sim/cli/reference": None,
    "sim/cli": None,
}
# The groups of sim/, and what each may use of the other groups. `group/` is a whole group; without
# the slash, it is only that layer.
GROUPS = {
    "base": [],
    "os": ["base/"],
    "judges": ["base/"],
    "world": ["base/"],
    "sinks": ["base/", "os/", "judges/", "world/kernel", "world/spec"],
    "exporter_host": ["base/", "os/", "judges/", "world/kernel", "world/spec", "sinks/"],
    "storage_checks": [
        "base/", "os/", "judges/", "world/kernel", "world/spec", "sinks/", "exporter_host/",
    ],
    "run": ["base/", "os/", "judges/", "world/", "sinks/", "exporter_host/", "storage_checks/"],
    "zeebe": ["base/", "os/", "world/spec"],  # real data: nothing of the simulated cluster
    "scenario": [
        "base/", "os/", "judges/", "world/spec", "sinks/tcp_proxy", "sinks/database",
        "run/faults", "zeebe/",
    ],
    "sweep": [
        "base/", "os/", "judges/", "world/", "sinks/database", "exporter_host/", "run/",
        "scenario/", "storage_checks/",
    ],
    "kit": [
        "base/", "os/", "world/spec", "sinks/wire", "exporter_host/", "run/", "scenario/", "sweep/",
        "sinks/database", "sinks/services", "sinks/real_sink", "sinks/tcp_proxy", "world/kernel",
        "zeebe/formats", "storage_checks/", "sinks/search", "sinks/file_faults",
    ],
    "cli": [
        "base/", "os/", "judges/", "world/", "sinks/database", "sinks/services", "exporter_host/",
        "run/", "zeebe/", "scenario/", "sweep/", "kit/", "storage_checks/",
    ],
}
ORDER = list(LAYERS)
PRODUCT = ("engine/", "exporters/", "reports/", "sim/")
HOOKS = ("exporters/clock-hook/", "exporters/guard-hook/", "exporters/fuzz-hook/")
REPORTS_MAX = 50
PUBLIC = "engine/include/waggle/"


def layer_of(path):
    if path.startswith(PUBLIC) and "/" in path[len(PUBLIC) :]:
        path = "engine/" + path[len(PUBLIC) :]
    return max((name for name in LAYERS if path.startswith(name + "/")), key=len, default=None)


def resolve(path, include):
    """The path from the top of the repository."""
    if include.startswith("waggle/"):
        return f"{API}/{include}"
    if "/" not in include or include.startswith("."):
        return os.path.normpath(os.path.join(os.path.dirname(path), include))
    return include if include.startswith(PRODUCT) else f"engine/{include}"


def group_of(layer):
    return layer.split("/")[1] if layer.startswith("sim/") else None


def may_use(own, other):
    """Whether the group of the layer `own` may use the layer `other`."""
    if None in (group_of(own), group_of(other)) or group_of(own) == group_of(other):
        return True
    allowed = GROUPS[group_of(own)]
    return f"{group_of(other)}/" in allowed or other.removeprefix("sim/") in allowed


def objection(path, target):
    own, other = layer_of(path), layer_of(target)
    is_internal = target.startswith("engine/") and not target.startswith(API)
    if is_internal and (path.startswith(API) or not path.startswith("engine/")):
        return "it is not a public header of the engine"
    if other == own:
        return None
    if other is None:
        return "it is in no layer"
    if ORDER.index(other) > ORDER.index(own):
        return f"{other} is a higher layer, so this could close a cycle"
    if LAYERS[own] is not None and other not in LAYERS[own]:
        return f"it is independent of {other}"
    if not may_use(own, other):
        return f"the group {group_of(own)} may not use {other}"
    return None


def check_includes(path, text):
    if not path.startswith(PRODUCT):
        return []
    if layer_of(path) is None:
        return [f"{path}: its folder is in no layer; add it to tests/tidy/layers.py"]
    findings = []
    for number, line in enumerate(text.split("\n"), 1):
        match = re.match(r'\s*#\s*include "([^"]+)"', line)
        why = match and objection(path, resolve(path, match[1]))
        if why:
            findings.append(f"{path}:{number}: {layer_of(path)} must not include {match[1]}: {why}")
    return findings


def check_folders(root):
    """Each layer exists, is described, and outside the engine and the exporters has a library."""
    with open(os.path.join(root, "docs/contributing/architecture.md"), encoding="utf-8") as file:
        table = "".join(line for line in file if line.startswith("|"))
    folders = {entry.name for entry in os.scandir(os.path.join(root, "sim")) if entry.is_dir()}
    findings = [
        f"sim/{name}: the folders of sim/ must be the GROUPS of tests/tidy/layers.py"
        for name in sorted(folders ^ GROUPS.keys())
    ]
    if sum(entry.is_file() for entry in os.scandir(os.path.join(root, "reports"))) > REPORTS_MAX:
        findings.append(f"reports: more than {REPORTS_MAX} files are not in a subfolder")
    for name in LAYERS:
        if not os.path.isdir(os.path.join(root, name)):
            findings.append(f"tests/tidy/layers.py: there is no folder {name}")
        if f"`{name}/`" not in table:
            findings.append(f"docs/contributing/architecture.md: the table lacks `{name}/`")
        has_library = os.path.exists(os.path.join(root, name, "CMakeLists.txt"))
        if name.startswith(("sim/", "reports")) and not has_library:
            findings.append(f"{name}: it has no CMakeLists.txt")
    return findings
