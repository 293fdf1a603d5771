"""A page drops no result, and its headings, rows and charts give the figures of the results."""

import html
import json
import re
import shlex
from pathlib import Path

import pytest
from commands import waggle
from report_case import write_usual

pytestmark = pytest.mark.no_extra_runs

KILL = {"at": "8s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "5s"}
OUTAGE = {"at": "2s", "fault": "sink.down", "for": "5s"}
TOO_SLOW = [{"that": "figure", "name": "timeUntilStored", "max": "1s"}]
TWO_EXPORTERS = [{"id": name, "type": "recorder"} for name in ("archive", "audit")]
UNITS = {"B": 1, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30}


def write(name="s", rate="2/s", until="15s", **keys):
    load = [{"process": "one-task", "rate": rate, "until": until}]
    return write_usual(path=f"{name}.yaml", **{"workload": load} | keys)


def words(markup):
    return " ".join(html.unescape(re.sub("<[^>]+>", " ", markup)).split())


def read(path):
    return re.sub(r"(?s)<(style|script).*?</\1>", "", Path(path).read_text())


def run_once(*more, code=0):
    """The page and the result of one seed."""
    options = "--seed", 1, "--out", "out", "--reporter", "html=page.html"
    waggle("run", "s.yaml", *options, *more, code=code)
    return read("page.html"), json.loads(Path("out/results.json").read_text())["runs"][0]


def size(count):
    unit = [name for name, factor in UNITS.items() if factor <= count][-1]
    return f"{count * 10 // UNITS[unit] / 10:.1f} {unit}"


def rows_of(markup):
    """The label of each row of a chart, the figure below it, and the label of its scale."""
    rows = re.findall('<div class="row"><div class="label">([^<]*)<small>(.*?)</small>(.*)', markup)
    return [
        (label, words(figure), "".join(re.findall('class="top halo"[^>]*>([^<]*)', plot)))
        for label, figure, plot in rows
    ]


def section(page, heading):
    return re.search(f"(?s)<h3>{heading}.*?(?=<h3>|</details>)", page)[0]


@pytest.fixture
def sweep():
    """Five seeds that fail, in a folder whose name needs quotes."""
    write(until="8s", faults=[OUTAGE], expect=TOO_SLOW)
    waggle("run", "s.yaml", "--seeds", 5, "--out", "my out", code=1)
    return Path("my out/report.html")


def test_three_seeds_have_details_and_the_others_a_command(sweep):
    before = sweep.read_text()
    shown = re.findall(r'<details[^>]* id="s-(\d+)"', before)
    commands = re.findall('<code class="soft">(waggle report [^<]+)', before)
    assert (len(set(shown)), len(commands)) == (3, 2)
    for command in commands:
        _, *arguments = shlex.split(html.unescape(command))
        seed = arguments[-1]
        assert seed not in shown
        assert waggle(*arguments, code=1).stdout == f"my out/report-s-seed-{seed}.html\n"
        assert f"seed {seed}" in words(read(f"my out/report-s-seed-{seed}.html"))
    assert waggle("report", "my out", "--scenario", "s", code=1).stdout == "my out/report-s.html\n"
    assert sweep.read_text() == before


def test_a_page_beside_its_results_names_no_absolute_path():
    write(until="8s", faults=[OUTAGE], expect=TOO_SLOW)
    folder = Path("out").resolve()
    waggle("run", "s.yaml", "--seeds", 4, "--out", folder, code=1)
    page = read("out/report.html")
    assert str(folder) not in page
    assert "waggle report . --scenario s --seed" in page and "in the folder of this page" in page


def test_the_commands_of_a_page_name_its_file_of_results():
    write(until="8s", faults=[OUTAGE], expect=TOO_SLOW)
    file = Path("nightly.json").resolve()
    file.write_text(waggle("run", "s.yaml", "--seeds", 4, "--format", "json", code=1).stdout)
    page = read(waggle("report", file, code=1).stdout.strip())
    assert f"waggle report {file} --scenario s --seed" in page


def test_the_next_sweep_removes_only_the_pages_that_waggle_wrote(sweep):
    own = Path(waggle("report", "my out", "--scenario", "s", code=1).stdout.strip())
    mine = sweep.with_name("report-mine.html")
    mine.write_text("mine")
    waggle("run", "s.yaml", "--seed", 1, "--out", "my out", code=1)
    assert (own.exists(), mine.read_text()) == (False, "mine")


def test_each_earlier_sweep_is_named_and_compared():
    write(until="5s")
    for name, interval in ("a", "2s"), ("b", "3s"), ("c", "4s"):
        setting = f"cluster.distributionInterval={interval}"
        waggle("run", "s.yaml", "--seed", 1, "--set", setting, "--out", name)
    page = waggle("report", "a", "b", "c", "--out", "-").stdout
    pairs = re.findall(
        r"Before: (\w) \. After: (\w) .*?distributionInterval (\ds) (\ds)", words(page)
    )
    assert pairs == [("b", "c", "3s", "4s"), ("a", "c", "2s", "4s")]
    assert 'href="#earlier.1"' in page and 'id="earlier.1"' in page


SHORT_OUTAGE = {"rate": "1/s", "until": "50s", "faults": [OUTAGE | {"for": "40s"}]}
KINDS_OF_RUNS = {
    "the checks write more than the scenario": SHORT_OUTAGE | {"verify": "full"},
    "an exporter holds the log": {"until": "100s", "faults": [OUTAGE | {"for": "90s"}]},
    "followers hold the log": {
        "cluster": {"distributionInterval": "100s"},
        "until": "150s",
        "faults": [KILL | {"at": "140s"}],
    },
    "a failover": {"cluster": {"partitions": 3}, "exporters": TWO_EXPORTERS, "faults": [KILL]},
}


def check_logs(markup, logs):
    peak = max(log["log_bytes"]["peak"] for log in logs)
    used = max(log["used_bytes"]["peak"] for log in logs)
    assert f"The log grew to {size(peak)}, of which entries used {size(used)}" in words(markup)
    has_segments = "allocated, still empty" in markup
    own = {f"Broker {log['broker']}": log for log in logs}
    rows = rows_of(markup)
    assert len(rows) == len(logs)
    for label, figure, scale in rows:
        value = (
            own[label]["log_bytes"]["peak"] if has_segments else own[label]["used_bytes"]["peak"]
        )
        assert figure == f"up to {size(value)}"
        assert scale == (size(value) if value == (peak if has_segments else used) else "")


def check_lag(markup):
    most = re.search(r"at most ([\d,]+) record", markup)[1]
    rows = [(figure.split()[2], scale) for _, figure, scale in rows_of(markup)[1:]]
    assert max(int(figure.replace(",", "")) for figure, _ in rows) == int(most.replace(",", ""))
    assert all(scale == (most if figure == most else "") for figure, scale in rows)


@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS_OF_RUNS)
def test_headings_rows_and_charts_have_the_figures_of_the_result(kind):
    write(**KINDS_OF_RUNS[kind])
    page, run = run_once()
    charts = re.findall(r"(?s)log size in partition (\d+)(.*?</details>)", page)
    assert len(charts) == len({log["partition"] for log in run["retention"]})
    for number, markup in charts:
        logs, exports = (
            [each for each in run[key] if each["partition"] == int(number)]
            for key in ("retention", "duplicates")
        )
        check_logs(section(markup, "The log grew"), logs)
        check_lag(section(markup, "(The exporter was|Exporters were)"))
        if again := sum(each["count"] for each in exports):
            rows = rows_of(section(markup, f"{again:,} records were delivered again"))
            assert [row[1] for row in rows] == [f"{e['count']:,} delivered again" for e in exports]
    summary = words(page[: page.index("</dl>")])
    held = re.search(r"up to [\d.]+ .iB held by (archive|outdated exporter positions)", summary)
    assert held or "hold" not in kind
    if held:
        assert held[0] in words(section(page, "The log grew"))
        assert "No exporter delayed" not in page
    else:
        assert "held by" not in words(section(page, "The log grew"))
    if "checks" in kind:
        assert "Waggle's own load, which figures leave out" in section(page, "The log grew")
        assert 'class="veil"' in section(page, "The log grew")


def test_the_disks_have_the_figures_of_the_result():
    write(**SHORT_OUTAGE, cluster={"disk": {"size": "8MiB"}, "brokers": 4, "partitions": 2})
    page, run = run_once()
    peaks = [each["used_bytes"]["peak"] for each in run["usage"]["brokers"]]
    markup = section(page, "[^<]*Brokers used")
    assert f"used up to {size(max(peaks))} of {size(run['usage']['disk_bytes'])}" in words(markup)
    assert len(set(peaks)) > 1
    assert [row for row in rows_of(markup) if row[0].startswith("Disk")] == [
        (f"Disk {number}", f"up to {size(peak)}", size(peak) if peak == max(peaks) else "")
        for number, peak in enumerate(peaks)
    ]


def test_the_heading_is_about_the_same_log_as_the_summary():
    write(until="5s")
    run_once()
    results = json.loads(Path("out/results.json").read_text())
    largest, smaller, _ = results["runs"][0]["retention"]
    largest["log_bytes"]["peak"] *= 2
    smaller["peak"]["outdated_positions_bytes"] = smaller["used_bytes"]["peak"]
    Path("out/results.json").write_text(json.dumps(results))
    page = waggle("report", "out", "--out", "-").stdout
    assert "held by outdated" in re.search("Broker 1, partition 1.*", page)[0]
    assert not re.search("held by|No exporter delayed", section(page, "The log grew"))


def test_a_fault_without_effect_is_marked_with_its_line_and_the_reason():
    first = KILL | {"at": "3s", "target": {"broker": 0}, "for": "8s"}
    write(faults=[first, first | {"at": "5s"}])
    line = Path("s.yaml").read_text().splitlines().index('   "at": "5s",')  # that of its brace
    page, _ = run_once(code=4)
    said = words(page)
    assert f"broker.kill at 0:05 had no effect (line {line}): its broker was already down" in said
    assert f"hit nothing (line {line}): its broker was already down" in said
    assert "at 0:05: no effect" in said and "no interruption" not in said
    bars = re.findall(r'<rect class="(\w+)"[^>]*><title>broker 0 killed', page)
    assert bars == ["soft", "hollow"]
    assert "0:05 8 s no effect no effect" in said
    waggle("run", "s.yaml", write("fine"), "--seed", 1, "--reporter", "html=both.html", code=4)
    both = read("both.html")
    table = words(re.search("(?s)Results by scenario.*?</table>", both)[0])
    assert re.search("fine 1 passed .* s incomplete .* No effect: .*already down", table)
    assert re.findall(r'<dt class="good">(\w+)', both) == ["passed"]


def test_each_repetition_of_a_fault_without_effect_is_marked():
    first = KILL | {"at": "2s", "target": {"broker": 0}, "for": "12s"}
    second = {"at": "4s", "fault": "broker.stop", "for": "1s", "target": {"broker": 0}}
    write(faults=[first, second | {"repeat": {"count": 2, "every": "3s"}}])
    page, _ = run_once(code=4)
    assert re.findall(r'<rect class="(\w+)"[^>]*><title>broker 0 stop', page) == ["hollow"] * 2


@pytest.mark.slow
def test_of_twelve_partitions_damaged_ones_are_drawn():
    faults = [KILL | {"target": {"leaderOf": 11}}]
    write(rate="12/s", cluster={"partitions": 12}, exporters=TWO_EXPORTERS, faults=faults)
    page, run = run_once()
    again = {each["partition"]: each["count"] for each in run["duplicates"]}
    drawn = [int(number) for number in re.findall(r"log size in partition (\d+)", page)]
    assert len(drawn) == 3 and 11 in drawn and all(again[number] for number in drawn)
    assert again[drawn[0]] == max(again.values())
    assert f"twice: {again[drawn[0]]:,} for each exporter in partition {drawn[0]}" in words(page)


@pytest.mark.finds_causes
def test_an_empty_plot_has_no_label_of_its_scale():
    write(faults=[KILL])
    page, run = run_once("--why")
    again = f"{run['figures']['delivered_again']:,}"
    assert rows_of(section(page, "Records delivered again, so far"))[:2] == [
        ("As it ran", f"up to {again}", again),
        ("Without broker.kill", "none", ""),
    ]


def test_a_plot_of_moments_has_a_vertical_scale():
    limit = {"that": "figure", "name": "storedTwice", "max": 900}
    write(faults=[KILL | {"at": "3s..9s"}], expect=[limit])
    waggle("run", "s.yaml", "--seeds", 3, "--reporter", "html=page.html")
    plot = re.search("(?s)<figure>.*?</figure>", read("page.html"))[0]
    assert re.findall('<text class="top"[^>]*>([^<]+)', plot) == ["900", "0"]


@pytest.mark.slow
@pytest.mark.shrinks_and_repeats
def test_a_card_follows_one_record():
    options = "--args", "mode: acks-early", "--only", "sink-down", "--out", "card"
    said = waggle("test", "faulty", *options, "--verbose", "--junit", "j.xml", code=1).stdout
    record = re.search(r"--follow 1:(\d+)", said)[1]
    stored = json.loads(waggle("test", "faulty", *options, "--format", "json", code=1).stdout)
    for text in said, Path("j.xml").read_text(), stored["situations"][0]["happened"]:
        assert set(re.findall(r"record (\d+)", text)) == {record}
    page = read("card/card.html")
    happened = re.search("<dt>Happened</dt>.*", page)[0]
    case = re.search('<a href="#sink-down">.*', page)[0]
    assert record != "1"
    assert re.findall(r"record (\d+)", happened + case) == [record, record]


@pytest.mark.slow
def test_a_case_names_the_followed_record_if_no_violation_does():
    command = "test", "faulty", "--args", "mode: acks-early", "--quick", "--only", "long-outage"
    record = re.search(r"--follow 1:(\d+)", waggle(*command, code=1).stdout)[1]
    stored = json.loads(waggle(*command, "--format", "json", code=1).stdout)
    assert f"first damaged record is {record} of partition 1" in stored["situations"][0]["happened"]
