#!/usr/bin/env python3
"""Appends records to a Redis stream, and trims it to `keepMs` by the exporter's clock."""

import to_database


class Stream(to_database.Redis):
    def store(self, records, partition, position):
        writes = [["XADD", "records", "*", "record", to_database.dumps(each)] for each in records]
        trim = ["XTRIM", "records", "MINID", self.args["now"] - self.args["keepMs"]]
        self.ask(["MULTI"], *writes, trim, ["SET", f"position:{partition}", position], ["EXEC"])


class Exporter(to_database.Exporter):
    def answer(self, call):
        self.args["now"] = call["now"]
        return super().answer(call)


if __name__ == "__main__":
    to_database.Redis, to_database.Exporter = Stream, Exporter  # type: ignore
    to_database.main()
