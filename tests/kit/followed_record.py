"""Checks that the record which a finding follows is damaged. It reads the files of the failed run,
and not the figures from which Waggle chooses that record."""

import contextlib
import json
import re
from pathlib import Path

import commands

NO_RECORD = ("liveness/call-fails",)  # the exporter does not open


def record_in(line):
    """The partition and position in a line of a listing. A damaged line has none."""
    if numbers := re.fullmatch(r"(\d+)\W(\d+)", line):
        return int(numbers[1]), int(numbers[2])
    with contextlib.suppress(ValueError, KeyError):  # threads can garble a key and leave valid JSON
        record = json.loads(line)
        return record.get("partitionId", record.get("partition")), record["position"]
    return None


class Run:
    def __init__(self, mark, folder, sink):
        scenario = Path(re.search(r"\S+\.yaml", mark["repeat"].replace("'", " "))[0])
        (self.files,) = folder.glob(f"waggle-out/*/runs/{scenario.stem}/*")
        self.mark, self.sink = mark, sink
        self.record = mark["record"]["partition"], mark["record"]["position"]
        self.partition, self.position = self.record

    def positions(self, kind):
        """Of the records that were delivered (r), acknowledged (a) or stored (q)."""
        lines = (self.files / "sequence.tsv").read_text(errors="replace").splitlines()
        steps = (line.split("\t") for line in lines)
        wanted = kind, self.partition
        return [int(at) for it, _, part, at, *_ in steps if (it, int(part)) == wanted]

    def is_named(self):
        return re.search(rf"\b(record|position) {self.position}\b", self.mark["happened"])

    def is_listed(self):
        listing = self.sink["contents"].replace("${run.folder}", str(self.files / "storage"))
        for line in commands.execute("sh", "-c", listing).stdout.splitlines():
            if re.search(rf"\b{self.position}\b", line) and record_in(line) == self.record:
                return True
        return False

    def is_lost(self):
        """If a later write has repaired every loss, the checker's record is the damaged one."""
        if not re.search(r"(was|were) lost", self.mark["headline"]):
            return self.is_named()
        if self.position not in self.positions("r") or self.position > max(self.positions("a")):
            return False
        if "contents" not in self.sink and "database" not in self.sink:
            return any(self.positions("q")) and self.position not in self.positions("q")
        if "${run.folder}" in self.sink.get("contents", "") and (self.files / "storage").exists():
            return not self.is_listed()
        # The sink is gone. The checker has listed it, but a new instance may have got its record.
        named = int(re.search(r"\brecord (\d+)", self.mark["happened"])[1])
        return self.position == named or self.positions("r").count(named) > 1

    def is_first_unacknowledged(self):
        """By the position that the broker has, which a restart may have set back."""
        pattern = rf"has acknowledged position (\d+) in partition {self.partition}\b"
        acknowledged = int((re.findall(pattern, self.mark["happened"]) or [0])[0])
        return self.position == min(at for at in self.positions("r") if at > acknowledged)

    def is_stored_twice(self):
        return self.positions("q").count(self.position) > 1

    def has_wrong_row(self):
        """Rows have the record's position, or only the key of its entity."""
        differences = (each.read_text() for each in self.files.glob("state-*.diff"))
        difference = next(differences, self.mark["happened"])
        return self.position in self.positions("r") and re.search(
            rf"\b({self.position}|\d{{16}})\b", difference
        )


CHECKS = {
    "ack-soundness": Run.is_lost,
    "export-at-least-once": Run.is_lost,
    "sink-loss": Run.is_named,
    "liveness": Run.is_first_unacknowledged,
    "sink-duplicates": Run.is_stored_twice,
    "sink-content": Run.is_named,
    "sink-state": Run.has_wrong_row,
}


def doubt(mark, folder, sink):
    """None if the case's record is damaged, or if its violation may be about no single record."""
    invariant = mark["invariant"]
    if mark["record"] is None:
        needs_one = invariant in CHECKS and invariant != "sink-state"
        is_excused = mark["failure"].split()[-1].startswith(NO_RECORD)
        return "it follows no record" if needs_one and not is_excused else None
    check = CHECKS.get(invariant, Run.is_named)
    return None if check(Run(mark, folder, sink)) else f"not {check.__name__}"
