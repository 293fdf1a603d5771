"""Pages in Chromium, at the width of a desktop and of a phone, light and dark."""

import json
import re
import shutil

import cases
import pytest
from browser import Browser
from dumps import lines, record
from report_case import ROOT, STORED, Case

pytestmark = pytest.mark.slow

CHROMIUM = shutil.which("chromium")
LOOK = """(() => {
  const all = selector => [...document.querySelectorAll(selector)];
  const box = element => element.getBoundingClientRect();
  all('details').forEach(details => details.open = true);
  const labels = all('svg text').map(text => [text.textContent, box(text)]).filter(l => l[1].width);
  const meet = (a, b) => a.left < b.right && b.left < a.right && Math.abs(a.top - b.top) < 10;
  const colour = (element, key) => getComputedStyle(element)[key].match(/\\d+/g).map(Number);
  return {
    charts: all('svg[role=img]').length,
    empty: all('svg[role=img]').filter(svg => box(svg).width < 200 || !svg.getBBox().width).length,
    sideways: all(innerWidth > 640 ? 'html, .table' : 'html')
      .filter(e => e.scrollWidth > e.clientWidth).map(e => e.innerText),
    unreachable: all('.table').filter(e => e.getAttribute('tabindex') !== '0').length,
    hidden: all('td').filter(cell => cell.innerText && !box(cell).width).map(e => e.innerText),
    cut: labels.filter(l => l[1].left < 0 || l[1].right > innerWidth).map(l => l[0]),
    crowded: labels.filter(a => labels.some(b => a !== b && meet(a[1], b[1]))).map(l => l[0]),
    paper: colour(document.body, 'backgroundColor'),
    inks: all('h1, h1 span, .meta').map(e => colour(e, 'color'))
      .concat(all('svg text').map(e => colour(e, 'fill'))),
  };
})()"""
IS_IN_VIEW = "e => Math.abs(e.getBoundingClientRect().top - innerHeight / 2) <= innerHeight / 2"


def contrast(*colours):
    """As WCAG defines it."""
    linear = [[((value / 255 + 0.055) / 1.055) ** 2.4 for value in colour] for colour in colours]
    dark, light = sorted(0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05 for r, g, b in linear)
    return light / dark


@pytest.mark.skipif(not CHROMIUM, reason="tool: Chromium is missing")
class InChromium(Case):
    def look_at(self, browser, name, charts):
        browser.open(self.folder / name)
        for width, scheme in ((1280, "light"), (375, "dark")):
            with self.subTest(name, width=width):
                browser.show(width, scheme)
                seen = browser.value(LOOK)
                self.assertGreaterEqual(seen["charts"], charts)
                flaws = ("empty", "sideways", "unreachable", "hidden", "cut", "crowded")
                self.assertEqual({key: seen[key] for key in flaws if seen[key]}, {})
                self.assertEqual(seen["paper"][0] < 128, scheme == "dark")
                self.assertGreater(min(contrast(ink, seen["paper"]) for ink in seen["inks"]), 4.5)
        console = "Log.entryAdded", "Runtime.exceptionThrown", "Runtime.consoleAPICalled"
        self.assertEqual(browser.heard(*console), [])
        self.assertEqual(len(browser.heard("Network.requestWillBeSent")), 1)

    def test_variation_and_comparison(self):
        run = "run", ROOT / "docs/examples/failover.yaml", "--seeds", 3, "--out"
        self.waggle(*run, "v", "--vary", "cluster.distributionInterval=1s,60s", codes=(1,))
        self.waggle(*run, "a", "--set", "cluster.distributionInterval=1s")
        self.waggle(*run, "b", "--set", "cluster.distributionInterval=3s")
        self.waggle("report", "a", "b", "--out", "diff.html")
        self.waggle("report", "b", "--out", "moments.html")
        with Browser(CHROMIUM) as browser:
            self.look_at(browser, "v/report.html", 4)
            self.look_at(browser, "diff.html", 4)
            self.look_at(browser, "moments.html", 2)

    def test_eight_partitions_and_six_exporters(self):
        names = ("es", "kafka", "s3", "metrics", "search", "audit")
        outage = {"at": "20s", "fault": "sink.down", "exporter": "audit", "for": "30s"}
        scenario = {
            "apiVersion": "waggle/v1alpha1",
            "name": "wide",
            "cluster": {"brokers": 8, "partitions": 8, "replicationFactor": 1},
            "workload": [{"process": "one-task", "rate": "4/s", "until": "100s"}],
            "exporters": [{"id": name, "type": "recorder"} for name in names],
            "faults": [outage, {"at": "70s", "fault": "broker.kill", "target": {"leaderOf": 8}}],
            "verify": "brief",
        }
        path = self.write("wide.yaml", json.dumps(scenario))
        self.waggle("run", path, "--seed", "1", "--reporter", "html=wide.html")
        with Browser(CHROMIUM) as browser:
            self.look_at(browser, "wide.html", 12)
            keys = "[...document.querySelector('.key:has(.e0.stroke)').querySelectorAll('path')]"
            colours = browser.value(f"{keys}.map(path => getComputedStyle(path).stroke)")
            self.assertEqual(len(set(colours)), len(names))
            self.assertGreater(browser.value("document.querySelectorAll('text.top').length"), 6)

    def test_long_names_links_and_the_way_back(self):
        name = "n" * 64
        for number in range(2):
            scenario = {
                "apiVersion": "waggle/v1alpha1",
                "name": f"{name}{number}",
                "workload": [{"process": "one-task", "rate": "1/s", "until": "10s"}],
                "exporters": [{"id": name, "type": "recorder"}],
                "faults": [{"at": "2s", "fault": "sink.down", "for": "5s"}],
                "expect": [{"that": "figure", "name": "timeUntilStored", "max": "1s"}],
                "verify": "brief",
            }
            self.write(f"all/{number}.yaml", json.dumps(scenario))
        self.waggle("run", "all", "--seeds", 2, "--out", "out", codes=(1,))
        with Browser(CHROMIUM) as browser:
            browser.show(390, "dark")
            browser.open(self.folder / "out/report.html")
            browser.value(
                "link = document.querySelector('.seeds a'); link.closest('details').open = true;"
                "run = document.querySelector(link.hash); link.scrollIntoView()"
            )
            self.assertTrue(browser.value("link.click(); run.open"))
            self.assertTrue(browser.value("run.open = false; link.click(); run.open"))
            browser.wait_for("link.getBoundingClientRect().top > innerHeight")
            browser.value("history.back()")
            browser.wait_for(f"!location.hash && ({IS_IN_VIEW})(link)")
            seen = browser.value(LOOK)
            self.assertEqual((seen["sideways"], seen["unreachable"]), ([], 0))
            band = browser.value("getComputedStyle(document.querySelector('rect.band')).fill")
            self.assertGreater(contrast(map(int, re.findall(r"\d+", band)), seen["paper"]), 1.5)

    def test_estimates_of_several_values_on_a_phone(self):
        estimate = "capacity", ROOT / "docs/examples/failover.yaml", "--outage", "10m"
        vary = "--vary", "cluster.disk.size=1GiB,2GiB"
        self.waggle(*estimate, *vary, "--reporter", "html=page.html")
        with Browser(CHROMIUM) as browser:
            browser.show(390, "light")
            browser.open(self.folder / "page.html")
            cells = "[...document.querySelectorAll('[data-label=\"disk size needed\"]')]"
            edges = browser.value(f"{cells}.map(cell => cell.getBoundingClientRect().right)")
            self.assertEqual([0 < edge <= 390 for edge in edges], [True, True])
            notes = browser.value("document.querySelector('.notes').innerText")
            self.assertEqual(notes.count("The export rate is a typical one"), 1)

    @pytest.mark.costly
    def test_pages(self):
        self.waggle("report", STORED, "--out", "sweep.html", codes=(1,))
        dump = self.write("dump", lines(map(record, [*range(1, 50), *range(40, 90, 2)])))
        self.waggle("audit", dump, "--reporter", "html=audit.html")
        with Browser(CHROMIUM) as browser:
            browser.open(self.folder / "sweep.html")
            self.assertLess(browser.value("document.documentElement.scrollHeight"), 2500)
            self.look_at(browser, "sweep.html", 15)
            self.assertEqual(browser.value("document.querySelectorAll('.ruler').length"), 1)
            self.look_at(browser, "audit.html", 3)
            for scenario in sorted(ROOT.glob("scenarios/*.yaml"))[:: 5 if cases.CAMPAIGN else 40]:
                name = f"{scenario.stem}.html"
                self.waggle(
                    "run",
                    scenario,
                    "--timelines",
                    "all",
                    "--reporter",
                    f"html={name}",
                )
                self.page((self.folder / name).read_text())
                self.look_at(browser, name, 2)
            browser.call("Emulation.setScriptExecutionDisabled", value=True)
            self.look_at(browser, "sweep.html", 15)
            self.assertEqual(browser.value("document.querySelectorAll('.ruler').length"), 0)
