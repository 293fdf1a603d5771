"""Derives from the description of a drawn exporter which failures Waggle should report."""

from fnmatch import fnmatchcase
from typing import Any, NamedTuple

import drawn_settings
from drawn_delivery import HasNoByteLimit

Json = dict[str, Any]

DIFFERENCE = "sink-state/lines-* sink-state/batch-ends sink-state/not-repeatable"
# A row that has lost its last change still has an earlier value.
LOSS = (
    f"{DIFFERENCE} ack-soundness/* export-at-least-once/* sink-state/acked-entity-lost "
    "sink-state/incomplete sink-state/left-open sink-state/wrong-copy"
)
BLOCKED = "liveness/* sink-state/fails-without-faults"
# For each defect or family of defects, the INVARIANT/REASON patterns that describe its effect.
# No defect shares a row, erases a value, refers to a wrong parent or retries recursively, so
# `shared-row`, `erased-value`, `wrong-parent` and `stack-grows` would be wrong reasons.
SYMPTOMS = {
    "drop": LOSS,
    "early": LOSS,
    "twice": f"{DIFFERENCE} sink-state/incomplete sink-state/wrong-copy",
    "throw": BLOCKED,
    "throw/after-acknowledging": f"{BLOCKED} {LOSS}",
    "stall": BLOCKED,
    "size": BLOCKED,
    "order": "sink-state/out-of-order",
    "empty": "sink-state/empty-messages",
    "grow": "sink-state/retry-grows plugin-contract/retry-grows",
    "always/ignores-cancellation": "sink-state/left-open sink-state/wrong-copy",
    "always/rounds-integers": "sink-state/wrong-copy",
    "always/twelve-hour-clock": "sink-state/wrong-copy",
    "always/drops-long-variables": "sink-state/incomplete sink-state/wrong-copy",
    "sometimes/drops-at-random": LOSS,
    "sometimes/drops-once": LOSS,
    "sometimes/crashes-once": "plugin-crash/* sink-state/fails-without-faults",
    "sometimes/stalls-once": BLOCKED,
    drawn_settings.DEFECT: BLOCKED,
}


class Weakness(NamedTuple):
    """A real flaw of a design, with or without a defect. Timing decides whether a case shows it."""

    cases: tuple[str, ...]
    violations: str
    why: str


LATE_WRITES = Weakness(
    ("frozen-leader", "late-overwrite", "chaos"),
    "sink-state/lines-missing,sink-state/lines-extra",
    "a deposed leader can overwrite or recreate a row",
)
LARGE_BATCHES = Weakness(("large-burst",), "liveness", "its batches have no limit in bytes")


def symptoms_of(defect: str) -> list[str]:
    return (SYMPTOMS.get(defect) or SYMPTOMS[defect.partition("/")[0]]).split()


def explains(defect: str, failure: str) -> bool:
    """`failure` is that of a case in the card: CASE INVARIANT/REASON,INVARIANT/REASON..."""
    violations = failure.split()[1].split(",")
    return any(fnmatchcase(each, pattern) for each in violations for pattern in symptoms_of(defect))


def accepts_late_writes(table: Json) -> bool:
    """A position in the row does not protect it after its deletion."""
    is_mutable = table["shape"] in ("entities", "children")
    return is_mutable and (table["deletes"] or "last_position" not in table["columns"])


def weaknesses(description: Json) -> list[Weakness]:
    tables, found = description.get("tables", []), []
    if any(map(accepts_late_writes, tables)) and not description["positions"]:
        found.append(LATE_WRITES)
    has_large_rows = any(HasNoByteLimit.fits(description, table) for table in tables)
    if has_large_rows and "batch_bytes" not in description:
        found.append(LARGE_BATCHES)
    return found


def known_failures(description: Json) -> list[str]:
    """The entries for --known-failure, which concern only cases that the draw runs."""
    return [
        f"{','.join(each.cases)} {each.violations} because {each.why}"
        for each in weaknesses(description)
        if description.get("whole_card") or set(each.cases) & set(description["cases"])
    ]


def is_known_miss(description: Json) -> bool:
    """Whether the defect shows only inside a binary encoding, which the manual calls opaque."""
    defect = description["defect"]
    if defect["name"].split("/")[0] not in ("always", "order", "grow"):
        return False
    is_binary: bool = description["tables"][defect["table"]]["encoding"] == "binary"
    return is_binary and defect["name"] != "always/drops-long-variables"  # its key is readable
