"""What a report card says about a case must agree with what happened in its run."""

import json

import python_targets

from bench import Bench, cases


class Card(Bench):
    def case(self, code, name, *target):
        card = self.json(code, "plugin", "test", "--only", name, *target)
        return next(one for one in card["situations"] if one["name"] == name)

    def json(self, code, *words):
        return json.loads(self.waggle(code, *words[:2], "--format", "json", *words[2:]).stdout)


class BrokenResponses(Card):
    def test_a_real_client_notices_a_truncated_body(self):
        case = self.case(1, "response-truncated", python_targets.http(self.folder, "worker-dies"))
        self.assertIn("body truncated", case["fault_hits"][0]["operation"])
        case = self.case(0, "response-truncated", python_targets.http(self.folder))
        self.assertEqual(case["verdict"], "passed")

    def test_each_counted_response_was_received_broken(self):
        fault = {"at": "2s", "for": "6s", "fault": "service.truncated", "probability": "50%"}
        cluster = {"brokers": 1, "replicationFactor": 1}
        target = python_targets.http(self.folder, faults=[fault], cluster=cluster, verify="brief")
        (run,) = self.json(0, "run", target, "--seed", "1")["runs"]
        errors = sum(log["times"] for log in run["logs"] if "IncompleteRead" in log["text"])
        self.assertGreater(errors, 0)
        self.assertEqual(errors, run["counters"]["fault.effect.service.truncated"])


if __name__ == "__main__":
    cases.main()
