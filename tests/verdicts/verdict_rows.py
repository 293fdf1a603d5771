"""The rows of the table of verdicts: set-ups whose right result is known."""

from dataclasses import dataclass, field

PASSES, INCOMPLETE, FAILS = "passes", "is incomplete", "fails"
SQLITE = {"args": {"file": "${sink.database}"}, "sink": {"database": "sqlite"}}
ONE_BROKER = {"brokers": 1, "replicationFactor": 1}
KILL = {"at": "1s", "fault": "broker.kill", "target": "all", "for": "1s"}
OUTAGE = {"at": "1s", "fault": "sink.down", "for": "2s"}
# With the default watermarks, the brokers do not notice this.
LESS_SPACE = {
    "cluster": ONE_BROKER | {"disk": {"size": "100GiB"}},
    "faults": [{"at": "1s", "fault": "disk.full", "target": "all", "free": "10GiB", "for": "2s"}],
}
VIOLATIONS_OF_LOSS = ["ack-soundness", "export-at-least-once", "liveness"]
NOTHING_GIVEN = "no scenario|no case|no inputs|single scenario|contains none|out: No such file"
NOTHING_STORED = "stayed empty|stored nothing|stores none|was not checked|not in its sink"
DISK_LIMIT = [{"that": "figure", "name": "logPeak", "max": "32MiB"}]
STEADY_LOAD = {"process": "one-task", "rate": "2/s", "until": "4s"}


def known_loss(**scope):
    entry = {"that": "violation", "because": "it is known"} | scope
    return [entry | {"invariant": name} for name in VIOLATIONS_OF_LOSS]


@dataclass
class Row:
    result: str
    says: str = ""  # a pattern for the cause, so that no cell is right for another reason
    design: str = "correct"  # of the exporter
    exporter: dict = field(default_factory=dict)  # further keys of its entry
    neighbour: dict = field(default_factory=dict)  # a second exporter, of the same build
    keys: dict = field(default_factory=dict)  # of the scenario; None removes one
    # What `--vary` and `diff` compare: a key, and its values.
    setting: tuple = ("cluster.distributionInterval", "5s", "15s")
    seeds: int = 2
    is_empty: bool = False  # the command gets nothing to run
    must_compare: bool = False  # only the comparison shows that it is correct

    def expects_failure(self):
        return any(entry["that"] == "violation" for entry in self.keys.get("expect", []))


ROWS = {
    "loses-everything": Row(INCOMPLETE, NOTHING_STORED, "loses-everything", SQLITE),
    "loses-one": Row(FAILS, "not in its sink", "loses-one"),
    "stalls": Row(FAILS, "liveness|stuck", "stalls"),
    "crashes": Row(FAILS, "plugin-crash|SIGABRT", "crashes"),
    "leaks": Row(FAILS, "leaked|left threads", "leaks", keys={"leaks": "check", "close": "check"}),
    "unused-sink": Row(INCOMPLETE, "not seen|not visible|set `sink.database`", "ignores-sink"),
    "unused-database": Row(INCOMPLETE, NOTHING_STORED, "ignores-sink", SQLITE),
    "idle-fault": Row(INCOMPLETE, "disk.full", keys=LESS_SPACE),
    "no-load": Row(INCOMPLETE, "no record|no workload", keys={"workload": None, "duration": "3s"}),
    "only-set-up-records": Row(
        INCOMPLETE,
        "no workload",
        keys={
            "cluster": ONE_BROKER | {"version": "8.8"},
            "workload": None,
            "steps": [{"at": "1s", "do": "takeSnapshot"}],
            "duration": "3s",
        },
    ),
    "endless-pause": Row(
        INCOMPLETE,
        "pauseExporting",
        keys={
            "steps": [{"at": "1s", "do": "pauseExporting"}],
            "duration": "1m",
            "expect": DISK_LIMIT,
        },
    ),
    "endless-upgrade-pause": Row(
        INCOMPLETE,
        "prepareUpgrade",
        keys={
            "steps": [
                {"at": "1s", "do": "prepareUpgrade", "target": {"broker": 0}},
                {"at": "2s", "do": "resumeProcessing"},
            ],
            "duration": "1m",
            "expect": DISK_LIMIT,
        },
    ),
    "token-load": Row(
        INCOMPLETE,
        r"without\s+load",
        keys={
            "workload": [STEADY_LOAD, {"process": "one-task", "rate": "1/h"}],
            "faults": [KILL | {"at": "20s"}],
            "expect": DISK_LIMIT,
        },
    ),
    "fault-hits-only-neighbour": Row(
        INCOMPLETE,
        r"fault\s+1",
        exporter=SQLITE,
        neighbour={"args": {"design": "correct"}},
        keys={"faults": [OUTAGE | {"exporter": name} for name in ("mine", "neighbour")]},
    ),
    "late-nemesis": Row(
        INCOMPLETE,
        "nemesis",
        keys={
            "workload": [STEADY_LOAD | {"until": "1s"}],
            "nemesis": {"until": "3m", "every": {"mean": "40s"}, "weights": {"broker.kill": 1}},
            "budget": "exceed",
            "expect": [{"that": "figure", "name": "deliveredAgain", "max": 1000}],
        },
    ),
    "burst-never-due": Row(
        INCOMPLETE,
        r"first\s+burst",
        keys={
            "workload": [
                STEADY_LOAD,
                {"process": "one-task", "burst": {"size": 500, "every": "1m"}, "until": "4s"},
            ]
        },
    ),
    "only-neighbour-asserted": Row(
        INCOMPLETE, "what mine stored", "ignores-sink", neighbour={"sink": {"assert": "true"}}
    ),
    "only-neighbour-may-fail": Row(
        INCOMPLETE,
        "what mine stored",
        "ignores-sink",
        neighbour={"args": {"design": "loses-one"}},
        keys={"expect": known_loss(exporter="neighbour")},
    ),
    "loses-beside-idle-neighbour": Row(
        INCOMPLETE,
        r"stayed\s+empty",
        "loses-everything",
        SQLITE,
        neighbour={"args": {"design": "correct"}},
        keys={"steps": [{"at": "0s", "do": "disableExporter", "exporter": "neighbour"}]},
    ),
    "nothing-to-run": Row(INCOMPLETE, NOTHING_GIVEN, is_empty=True),
    "correct": Row(PASSES, keys={"faults": [KILL]}),
    "narrow-filter": Row(PASSES, design="only-jobs"),
    "shared-outage": Row(
        PASSES,
        neighbour={"args": {"design": "correct"}},
        keys={"faults": [OUTAGE | {"exporter": name} for name in ("mine", "neighbour")]},
        seeds=1,
    ),
    "fault-hits-sometimes": Row(
        PASSES,
        keys={
            "cluster": {"brokers": 7, "replicationFactor": 3},
            "faults": [{"at": "1s", "fault": "network.partition", "target": "random", "for": "1s"}],
        },
        seeds=8,
    ),
    "avoided-fault": Row(
        PASSES,
        keys={
            "cluster": {"brokers": 5, "replicationFactor": 5},
            "faults": [
                {"at": "1s", "fault": "network.partition", "target": {"broker": 4}, "for": "1s"}
            ],
        },
        setting=("cluster.replicationFactor", "5", "3"),
        seeds=10,  # with fewer, `diff` is inconclusive
        must_compare=True,
    ),
    "expected-failure": Row(PASSES, design="loses-one", keys={"expect": known_loss()}),
    "renamed-exporter": Row(
        PASSES, setting=("exporters[0].id", "mine", "renamed"), must_compare=True
    ),
}


def scenario_of(row, code, design=None):
    """`code` has the keys that name the exporter's build."""
    exporter = {"id": "mine"} | code | row.exporter
    exporter["args"] = exporter.get("args", {}) | {"design": design or row.design}
    neighbours = [{"id": "neighbour"} | code | row.neighbour] if row.neighbour else []
    keys = {
        "apiVersion": "waggle/v1alpha1",
        "name": "table",
        "cluster": ONE_BROKER,
        "workload": [STEADY_LOAD],
        "exporters": [exporter, *neighbours],
        "verify": "brief",
        "seeds": {"demo": row.seeds, "ci": row.seeds, "nightly": row.seeds},
    }
    return {key: value for key, value in (keys | row.keys).items() if value is not None}
