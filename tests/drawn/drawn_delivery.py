"""Defects in the order and content of messages, and in retries. See drawn_defects.py."""

from __future__ import annotations

from drawn_defects import Defect, OnFailure

TYPE_CHECKING = False
if TYPE_CHECKING:
    from drawn_shapes import Change, Json


class DeliveryDefect(Defect):
    one_in = 2  # of the draws that it fits
    batches: tuple[int, ...] = (10, 25, 100)

    @staticmethod
    def fits(exporter: Json, table: Json) -> bool:
        """By default, a stream or a list in which a consumer can read the positions."""
        return table.get("layout") in ("stream", "list") and table["encoding"] != "binary"


class ReversesBatch(DeliveryDefect):
    """The last change stays where it is, because it has the batch's position."""

    cases = ("burst",)

    def unstored(self) -> list[Change]:
        changes = super().unstored()
        own = self.final(changes[:-1])
        if len(own) > 1:
            self.witness("damage", f"sent position {own[-1].position} before {own[0].position}")
        return own[::-1] + [change for change in changes if change not in own]


class SendsEmptyMessages(DeliveryDefect):
    """Its converter does not know one kind of record."""

    cases = ("two-partitions",)

    @staticmethod
    def fits(exporter: Json, table: Json) -> bool:
        has_documents = table["shape"] == "queue" and table["encoding"] in ("json", "gzip")
        return has_documents and exporter["read_by"] in ("database", "rows")

    def changes_for(self, record: Json) -> list[Change]:
        changes = super().changes_for(record)
        for change in self.final(changes):
            if (record["valueType"], record["intent"]) == ("JOB", "CREATED"):
                self.witness("damage", f"converted position {change.position} to an empty message")
                change.row["record"] = {}
        return changes


class GrowsWithRetries(DeliveryDefect):
    """Each retry of a call adds a message to the batch again."""

    cases = ("many-retries",)
    batches = (2, 5)

    def export(self, call: Json) -> None:
        if call["record"]["position"] == self.received and self.pending:
            self.occasions += 1
            if self.occasions == 6 and self.final(self.pending):
                self.witness("damage", f"repeated its batch for position {self.received}")
            self.pending[-1:-1] = self.final(self.pending)[:1]
        else:
            self.occasions = 0
        super().export(call)


class RetriesOnlyWithRecord(DeliveryDefect, OnFailure):
    """After a failure, the timer does nothing until another record has arrived."""

    cases = ("each-lost-response",)
    one_in = 32

    @staticmethod
    def fits(exporter: Json, table: Json) -> bool:
        return exporter["read_by"] in ("database", "rows")

    def act(self) -> None:
        self.is_broken, self.occasions = True, 0

    def receive(self, record: Json) -> None:
        self.is_broken = False
        super().receive(record)

    def timer(self, call: Json) -> None:
        if not self.is_broken:
            super().timer(call)
            return
        self.has_timer = False
        self.occasions += 1
        if self.occasions * self.description["flush_ms"] == 60_000:
            self.witness("damage", "has waited for a record for a minute")


DELIVERY_DEFECTS: dict[str, type[DeliveryDefect]] = {
    "order/reversed-batch": ReversesBatch,
    "empty/one-kind": SendsEmptyMessages,
    "grow/retried-record": GrowsWithRetries,
    "stall/until-next-record": RetriesOnlyWithRecord,
}
