"""The report card at its limits: backlogs, failed reference runs, real time and interruptions."""

import json
import sys

from bench import ROOT, Bench, cases, full_tier

import sink_servers  # isort: skip

PROGRAM = [sys.executable, "-BS", str(ROOT / "tests/kit/limits_program.py")]


class Card(Bench):
    def marks(self, code, *words):
        card = self.json(code, "plugin", "test", "--out", "out", *words, "--", *PROGRAM)
        return {one["name"]: one for one in card["situations"]}


class Backlog(Card):
    def stall(self, code, mode):
        server = sink_servers.redis()
        client = "redis-cli -h {} -p {} ".format(*server.address.split(":"))
        args = {"host": "${sink.host}", "port": "${sink.port}", "mode": mode}
        return self.marks(
            code,
            *("--args", json.dumps(args), "--proxy", server.address, "--only", "each-stall"),
            *("--contents", client + "smembers records", "--clear", client + "del records"),
        )["each-stall"]

    def test_the_first_request_after_a_backlog_is_stalled(self):
        mark = self.stall(1, "reads-ahead")
        self.assertIn("records missing: 1)", mark["happened"])
        self.assertEqual(mark["fault_points"]["tried"], 1)

    @full_tier
    def test_an_exporter_that_keeps_its_backlog_passes(self):
        mark = self.stall(0, "")
        self.assertEqual((mark["verdict"], mark["fault_points"]["tried"]), ("passed", 6))


if __name__ == "__main__":
    cases.main()
