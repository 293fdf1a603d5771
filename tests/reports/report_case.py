"""What the suites about reports share.

WAGGLE_UPDATE=1 writes golden files anew: read the diff."""

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

import built
import cases
import html5lib  # type: ignore
import small_cluster

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
DATA = cases.DATA
WAGGLE, RENDER = str(built.WAGGLE), str(built.file("tests/reports/render_results"))
STORED = HERE / "stored"  # a sweep of search-exporter.yaml, with the folder of its first seed
FIRST_SEED = 2179308137307410


def words(element):
    return " ".join("".join(element.itertext()).split())


class Case(unittest.TestCase):
    maxDiff = 3000

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, *args, codes=(0,), **more):
        args = [str(arg) for arg in args]
        done = subprocess.run(args, cwd=self.folder, capture_output=True, check=False, **more)
        self.stderr = done.stderr.decode(errors="replace")
        self.assertIn(done.returncode, codes, f"{args}: {self.stderr}{done.stdout[-1500:]!r}")
        self.assertNotRegex(self.stderr, "Sanitizer|runtime error")
        return done.stdout.decode()

    def waggle(self, *args, **more):
        return self.call(WAGGLE, *args, **more)

    def write(self, name, content):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(
            content if isinstance(content, bytes) else small_cluster.stated(content).encode()
        )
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
