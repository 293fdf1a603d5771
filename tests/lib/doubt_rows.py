"""The table of doubts, and the tests that `tests/verdicts/examples.tsv` names for its rows."""

import re
from pathlib import Path

import built

TABLE = (built.ROOT / "sim/base/doubt_table.h").read_text()
# The macro, constant, name, kind or check, and members of each row.
ROWS = re.findall(r'^(DOUBT|SKIPPED)\((\w+), "([^"]+)", "?([\w-]+)"?,(.*?)\)$', TABLE, re.M | re.S)
REMEDIES = {
    name: found[1]
    for _, _, name, _, members in ROWS
    if ".harmless" not in members
    and (found := re.search(r'\.remedy = "(.*?)"', re.sub(r'"\s+"', "", members)))
}
# The name of a row, a test that raises it, and a test that gets a pass without it.
EXAMPLES = [
    line.split("\t")
    for line in (built.ROOT / "tests/verdicts/examples.tsv").read_text().splitlines()
    if not line.startswith("#")
]


def is_named(test):
    return any(test in tests for _, *tests in EXAMPLES)


def check_log(test, log):
    """Each line of a WAGGLE_DOUBT_LOG is a verdict, followed by its doubts."""
    verdicts = [line.split() for line in Path(log).read_text().splitlines()]
    for name, example, neighbour in EXAMPLES:
        is_raised = any(name in doubts for _, *doubts in verdicts)
        passes_without = any(each[0] == "passed" and name not in each for each in verdicts)
        assert is_raised or test != example, f"examples.tsv: this test no longer raises {name}"
        assert passes_without or test != neighbour, f"examples.tsv: it has no pass without {name}"
