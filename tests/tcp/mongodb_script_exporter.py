"""An exporter that runs a script of mongodb_scripts.py at its first record.

Args: `url`, `script` and `out`, a file for the outcomes."""

import gc
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "kit"))
import host  # type: ignore


class Exporter:
    def configure(self, call):
        self.args = call.given["args"]

    def open(self, call):
        self.is_done = False

    def export(self, call):
        if not self.is_done:
            self.is_done = True
            from mongodb_scripts import Script  # noqa: PLC0415 (PyMongo is slow to load)

            outcomes = Script(self.args["url"]).run(self.args["script"])
            Path(self.args["out"]).write_text(repr(outcomes))
        call.do("ack", position=call.given["record"]["position"])

    def close(self, call):
        pass


if __name__ == "__main__":
    gc.disable()
    host.serve(Exporter)
    gc.freeze()  # otherwise it scans all of PyMongo when it exits
