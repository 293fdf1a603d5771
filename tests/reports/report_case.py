"""What the suites about reports share.

WAGGLE_UPDATE=1 writes golden files anew: read the diff."""

import json
import os
import re
import unittest
from pathlib import Path

import built
import cases
import commands
import html5lib  # type: ignore
import small_cluster

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
DATA = cases.DATA
WAGGLE, RENDER = str(built.WAGGLE), str(built.file("tests/reports/render_results"))
STORED = HERE / "stored"  # a sweep of search-exporter.yaml, with the folder of its first seed
FIRST_SEED = 2179308137307410
# The start of a program in Python that uses kit/host.py.
WITH_HOST = f"import sys\nsys.path.append({str(ROOT / 'tests/kit')!r})\nimport host\n"
ONLY_ACKNOWLEDGES = (
    WITH_HOST
    + """
def respond(call):
    return [{"do": "ack", "position": call["record"]["position"]}] if "record" in call else []
host.serve_calls(respond)
"""
)


def write_usual(workload, path="s.yaml", **keys):
    """A brief scenario with one recorder, unless `keys` say otherwise. Returns the file's name."""
    usual = {"workload": workload, "exporters": [{"id": "archive", "type": "recorder"}]}
    return str(commands.write_scenario(usual | {"verify": "brief"} | keys, path))


def words(element):
    return " ".join("".join(element.itertext()).split())


class Case(unittest.TestCase):
    """Its commands return their output, and leave the rest in `stderr`."""

    maxDiff = 3000

    def setUp(self):
        self.folder = Path.cwd()

    def call(self, *args, codes=(0,), **more):
        done = commands.execute(*args, code=tuple(codes), cwd=self.folder, **more)
        self.stderr = done.stderr
        self.assertNotRegex(self.stderr, "Sanitizer|runtime error")
        return done.stdout

    def waggle(self, *args, **more):
        return self.call(WAGGLE, *args, **more)

    def write(self, name, content):
        stated = content if isinstance(content, bytes) else small_cluster.stated(content)
        commands.write(self.folder / name, stated)
        return name

    def read_json(self, name):
        return json.loads((self.folder / name).read_text())

    def run_scenario(self, text, *args, code=0):
        self.write("s.yaml", f"apiVersion: waggle/v1alpha1\nname: s\n{text}")
        args = args or ("--seed", 1, "--out", "out")
        return self.waggle("run", "s.yaml", "-j", 1, "--shrink", "off", *args, codes=(code,))

    def page(self, text):
        """The <main> of a page in which html5lib finds no error, and which asks for nothing."""
        self.assertLess(len(text.encode()), 1 << 20)
        tree = html5lib.HTMLParser(strict=True, namespaceHTMLElements=False).parse(text)
        self.assertEqual(len(tree.findall(".//script")), 1)
        for element in tree.iter():
            self.assertNotIn("src", element.attrib)
            self.assertRegex(element.get("href", "#"), "^#")
        self.assertNotRegex(text, r'="-?(nan|inf)')
        return tree.find(".//main")

    def golden(self, name, text):
        text = re.sub(r"<(style|script)>.*?</\1>", "", text, flags=re.S)
        text = re.sub(r'(Waggle |"version": ")\d[\d.]*', r"\1VERSION", text)
        if os.environ.get("WAGGLE_UPDATE"):
            (HERE / "golden" / name).write_text(text)
        self.assertEqual(text.splitlines(), (HERE / "golden" / name).read_text().splitlines())
