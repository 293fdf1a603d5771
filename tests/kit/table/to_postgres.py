"""Inserts each batch into the table `records` of PostgreSQL, in one transaction."""

import contextlib
import sys
from pathlib import Path

from batching import Batching, host

sys.path.append(str(Path(__file__).resolve().parents[2] / "lib"))
from postgres_client import SYNC, Connection, ServerError, checked, execute  # type: ignore

READ_ONLY, SHUTDOWN, TOO_MANY_CLIENTS = "25006", "57P01", "53300"
IGNORE = " ON CONFLICT DO NOTHING"
# The errors after which a defect treats the batch as finished.
DROPS_ON = {"drops-batch-on-shutdown": SHUTDOWN, "drops-batch-on-overload": TOO_MANY_CLIENTS}


class Rows(Batching):
    connection = None

    def disconnect(self):
        if self.connection:
            self.connection.close()
            self.connection = None

    def send(self, *statements):
        checked(self.connection.exchange(b"".join(map(execute, statements)) + SYNC))

    def write_alone(self, record):
        """The deletion of a process has a statement of its own, whose errors are ignored."""
        if (record["valueType"], record["intent"]) != ("PROCESS", "DELETED"):
            return False
        values = f"'{self.args['run']}', {self.partition}, {record['position']}"
        with contextlib.suppress(ServerError):
            self.send(f"INSERT INTO records (run, part, pos) VALUES ({values}){IGNORE}")
        return True

    def write(self, records):
        if not self.connection:
            self.connection = Connection((self.args["host"], int(self.args["port"])), 2)
            checked(self.connection.login())
        if self.defect == "ignores-error-of-rare-statement":
            records = [record for record in records if not self.write_alone(record)]
        row = f"INSERT INTO records VALUES ('{self.args['run']}', {self.partition}, "
        inserts = [f"{row}{record['position']}){IGNORE}" for record in records]
        self.send("BEGIN", *inserts)
        self.send("COMMIT")

    def store(self, records):
        try:
            self.write(records)
        except ServerError as error:
            self.recover(error)
            if error.code != DROPS_ON.get(self.defect):
                raise
        except OSError:
            self.disconnect()
            raise

    def recover(self, error):
        if error.severity != "FATAL" and error.code != READ_ONLY:
            with contextlib.suppress(OSError):
                self.send("ROLLBACK")
                return
        self.disconnect()


host.serve(Rows)
