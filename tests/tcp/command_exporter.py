"""Runs its arguments as a command when partition 1 opens, and crashes if that fails."""

import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "kit"))
import host  # type: ignore


class Command:
    def configure(self, call):
        self.partition = call.given["partition"]

    def open(self, call):
        if self.partition != 1:
            return
        if subprocess.call(sys.argv[1:], stdin=subprocess.DEVNULL, stdout=sys.stderr) != 0:
            sys.exit(1)

    def export(self, call):
        call.do("ack", position=call.given["record"]["position"])

    def close(self, call):
        pass


if __name__ == "__main__":
    host.serve(Command)
