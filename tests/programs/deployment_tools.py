"""Runs `waggle init --from`, for the suites about deployments."""

import json

import yaml
from harness import WAGGLE, Run, execute, must, new_folder

BRIEF = {"verify": "brief", "workload": [{"process": "one-task", "rate": "5/s", "until": "2s"}]}


def written(text, name="input.yaml", folder=None):
    path = (folder or new_folder()) / name
    path.parent.mkdir(exist_ok=True)
    path.write_text(text if isinstance(text, str) else json.dumps(text, indent=1))
    return path


def attempt(*words, **options):
    path = new_folder() / "made.yaml"
    flags = [word if isinstance(word, str) else f"--from={word}" for word in words]
    return path, execute(WAGGLE, "init", *flags, path, **options)


class Made:
    """The scenario that `init` writes. Paths among `words` are files for --from."""

    def __init__(self, *words, **options):
        self.path, done = attempt(*words, **options)
        assert done.returncode == 0, done.stderr
        self.said = " ".join(done.stdout.split())
        assert "sesame" not in self.said + done.stderr + self.path.read_text()
        assert ".invalid" not in self.path.read_text()
        self.keys = yaml.safe_load(self.path.read_text())
        self.cluster = self.keys["cluster"]
        assert self.cluster["costs"] == "production"
        self.shape = [self.cluster[key] for key in ("brokers", "partitions", "replicationFactor")]
        self.types = {one["id"]: one["type"] for one in self.keys.get("exporters", [])}
        self.args = {one["id"]: one.get("args", {}) for one in self.keys.get("exporters", [])}

    def says(self, *phrases):
        assert all(phrase in self.said for phrase in phrases), self.said
        return self

    def caveat(self, phrase):
        """The effects of the only caveat with that phrase."""
        (found,) = (one for one in self.keys["caveats"] if phrase in one["text"])
        return {key: value for key, value in found.items() if key not in ("text", "ignored")}

    def runs(self):
        must(WAGGLE, "check", self.path)
        Run(written({**self.keys, **BRIEF})).passes()
        return self
