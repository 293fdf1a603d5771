"""Our FEEL against FEEL-Scala 1.21.0, on cases.txt, all time zones and seeded expressions.

Every subexpression is compared on its own, and a difference is attributed to the innermost one. It
must be one of DIFFERENCES, which docs/reference/feel.md lists too."""

import math
import os
import re
import subprocess
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path
from unittest import SkipTest

import built
import cases
import java_tools
import pytest

HERE = Path(__file__).resolve().parent
from expressions import FORMS, Expression, Generator, generate  # noqa: E402

pytestmark = pytest.mark.slow

ARROW = "  ==>  "
ZONE_TABLE = HERE.parents[2] / "engine" / "feel" / "zone_table.h"
NUMBER = r"-?\d+(\.\d+)?(E[-+]\d+)?"
UNSUPPORTED = r"\(\?(<?[=!]|[>duUc]|x\))|\\[1-9kXN]|[*+?}]\+|\\p\{In\w+\}"
# Years before 1 or after 9999, before 1969 in a zone, durations of 10,000 years, large exponents.
OUT_OF_RANGE = (
    r"(\d{5}|\B-\d{4}|0000)-\d\d-|(0\d\d|1[0-8]\d|19[0-5])\d-\S+@|196[0-8]-\S+@"
    r"|P\d{5,}Y|P\d{7,}D|E[-+]([6-9]|\d\d+)\d{3}|\d{6000}"
)


@dataclass
class Outcome:
    form: str
    text: str
    arguments: list[str]  # the values of its parts, on which both agree
    theirs: str
    ours: str
    message: str

    def has(self, form: str) -> bool:
        return re.match(form, self.form) is not None

    def are_numbers(self) -> bool:
        return all(re.fullmatch(NUMBER, value) for value in (self.theirs, self.ours))


def is_reordered(o: Outcome) -> bool:
    """The same characters, and five or more keys."""
    keys = max(o.ours.count(":"), o.ours.count("{key:"))
    return keys >= 5 and "{" in o.ours and sorted(o.theirs) == sorted(o.ours)


def is_overflow(o: Outcome) -> bool:
    days = re.match(r"-?P(\d+)D", o.ours)
    return o.has(r"\[?<\w>/<\w>") and days is not None and int(days[1]) >= 24


def is_out_of_range(o: Outcome) -> bool:
    """Their result shows it; or they have none, and the expression shows it."""
    shown = o.text if o.theirs in ("null", "fails") else o.theirs
    return "supported range" in o.message and re.search(OUT_OF_RANGE, shown) is not None


def is_long_product(o: Outcome) -> bool:
    """A duration times a number is above 10,000 years; their result has overflowed."""
    if "supported range" not in o.message or not o.has(r"\[?<\w>\*<\w>"):
        return False
    factor, duration = sorted(o.arguments, key=lambda value: "P" in value)
    units = {"D": 86400, "H": 3600, "M": 60, "S": 1}
    seconds = sum(int(n) * units[unit] for n, unit in re.findall(r"(\d+)([DHMS])", duration))
    return "P" not in factor and seconds * abs(Decimal(factor)) > 10_000 * 365 * 86400


def is_next_double(o: Outcome) -> bool:
    if not o.has(r"log|exp|<n>\*\*") or not o.are_numbers():
        return False
    theirs, ours = float(o.theirs), float(o.ours)
    return theirs != ours and math.nextafter(ours, theirs) == theirs


def has_too_many_digits(o: Outcome) -> bool:
    if "supported range" not in o.message or re.fullmatch(NUMBER, o.theirs) is None:
        return False
    return len(Decimal(o.theirs).as_tuple().digits) > 34


def has_nanoseconds(o: Outcome) -> bool:
    cut = re.sub(r"(:\d\d\.\d{6})\d+", lambda found: found[1].rstrip("0").rstrip("."), o.theirs)
    return o.has(r"time\(") and cut == o.ours


def splits_surrogates(o: Outcome) -> bool:
    if not o.has("replace|split|extract|matches") or "😀" not in o.arguments[0]:
        return False
    if o.has("matches"):
        return "\\B" in o.arguments[1] and o.theirs == "true"
    return any(o.theirs.count(sign) > o.ours.count(sign) for sign in ("?", '""'))


DIFFERENCES: dict[str, Callable[[Outcome], bool]] = {
    "unsupported in a pattern": lambda o: (
        o.has("replace|split|extract|matches")
        and o.ours in ("rejected", "fails")
        and re.search(f"`({UNSUPPORTED})` in a regular expression", o.message) is not None
    ),
    "unknown time zone": lambda o: (
        o.has(r"date and time\(.*,") and o.theirs in ("null", "fails") and "not known" in o.message
    ),
    "outside the supported range": is_out_of_range,
    "product of more than 10,000 years": is_long_product,
    "half of a surrogate pair": lambda o: "\\ud" in o.text and "half of a" in o.message,
    "too much work": lambda o: (
        re.search("000 steps|memory", o.message) is not None and len(o.theirs) > 10_000
    ),
    "too much backtracking in nested repetitions": lambda o: (
        o.has("replace|split|extract|matches")
        and "000 steps" in o.message
        and re.search(r"[*+].*\)[*+]", o.arguments[1]) is not None
    ),
    "modulo of more than 34 digits": lambda o: (
        o.has("modulo")
        and o.ours == "fails"
        and abs(Decimal(o.arguments[0])) >= 10**34 * abs(Decimal(o.arguments[1]))
    ),
    "more than 34 digits": has_too_many_digits,
    "digits outside ASCII": lambda o: o.has(r"number\(") and "outside ASCII" in o.message,
    "space that the flag `x` does not skip": lambda o: "flag `x`, a space" in o.message,
    "repeated group that splits CR LF": lambda o: "splits CR LF" in o.message,
    "overloaded built-in function": lambda o: "function(" in o.text and "overloading" in o.message,
    "function defined twice": lambda o: "is defined twice" in o.message,
    "nanoseconds": has_nanoseconds,
    "last bit of a double": is_next_double,
    "order of five or more keys": is_reordered,
    "`and` or `or` after `in` with a value": lambda o: o.has(r"<n> in (<\w>|\[<n>\]) (and|or) "),
    "order of lists": lambda o: (
        o.has(r"\[?m(in|ax)|<[=n]> (<|>|between|in)")
        and o.ours in ("null", "[null]")
        and all(value[0] == "[" for value in o.arguments[:2])
        and (o.theirs == "fails" or o.arguments == [f"[{o.theirs}]"])
    ),
    "`and` after a range that ends with `[`": lambda o: (
        o.has("<n> in <g> and") and "[ and " in o.text and o.theirs == "rejected"
    ),
    "context in a list": lambda o: (
        o.has(r"list contains|<\w> in ")
        and (o.theirs, o.ours) == ("false", "true")
        and all("{" in value for value in o.arguments[:2])
    ),
    "quotient of 25 days or more": is_overflow,
    "substring outside the string": lambda o: o.has(r"substring\(") and o.theirs == "fails",
    "`finished by` with a named point": lambda o: (
        o.has(r"finished by\(range:") and o.theirs == "fails"
    ),
    "empty match within a surrogate pair": splits_surrogates,
    "notation of a sum that begins with 0": lambda o: (
        o.has("sum")
        and o.are_numbers()
        and "E+" in o.theirs
        and Decimal(o.theirs) == Decimal(o.ours)
    ),
}


def peer() -> list[str]:
    try:
        jars = java_tools.fetch("feel")
    except AssertionError as error:
        raise SkipTest("tool: Maven cannot fetch feel-engine") from error
    return [*java_tools.java(jars / "*"), str(HERE / "Peer.java")]


def output_of(command: list[str], texts: list[str]) -> list[str]:
    lines = "".join(text + "\n" for text in texts).encode()
    output = subprocess.run(command, input=lines, capture_output=True, check=True).stdout
    return output.decode().split("\n")[:-1]


def zone_expressions(generator: Generator) -> list[str]:
    table = ZONE_TABLE.read_text(encoding="ascii").replace('"\n"', "")
    names, region = [], ""
    for word in " ".join(re.findall(r'(?:\n|",)"([\w/+ -]+)!', table)).split():
        names.append(region + word if word[0] == "/" else word)
        region = names[-1].partition("/")[0] if "/" in word else region
    assert len(names) > 590
    return [
        f'to json([@"{time}@{name}", date and time(@"{time}Z","{name}"), @"12:00:00@{name}"])'
        for name in names
        for time in (generator.local_time(1970) for _ in range(3))
    ]


def classify(
    expressions: list[Expression], theirs: dict[str, list[str]], ours: dict[str, list[str]]
) -> Counter[str]:
    def agrees(e: Expression) -> bool:
        return theirs[e.text][0] == ours[e.text][0]

    def parts_agree(e: Expression) -> bool:
        return all(agrees(part) and parts_agree(part) for part in e.parts)

    counts: Counter[str] = Counter()
    for e in sorted(expressions, key=lambda e: len(e.text)):
        if agrees(e):
            counts["equal, null" if ours[e.text][0] == "null" else "equal"] += 1
        elif not parts_agree(e):
            counts["differs in a part"] += 1
        else:
            arguments = [ours[part.text][0] for part in e.parts]
            answer, message = (*ours[e.text], "")[:2]
            o = Outcome(e.form, e.text, arguments, theirs[e.text][0], answer, message)
            kind = next((name for name, fits in DIFFERENCES.items() if fits(o)), "unexplained")
            counts[kind] += 1
            if kind == "unexplained" and counts[kind] <= 40:
                print(f"{e.text}: {answer} {message}, not {o.theirs}")
    return counts


@pytest.mark.costly
def test_agrees_with_feel_scala() -> None:
    seed, rounds = int(os.environ.get("WAGGLE_CAMPAIGN", "1")), 25 if cases.CAMPAIGN else 2
    lines = (HERE / "cases.txt").read_text(encoding="utf-8").splitlines()
    recorded = dict(line.split(ARROW)[:2] for line in lines if ARROW in line)
    expressions, zones = generate(seed, rounds), zone_expressions(Generator(seed))
    texts = [*recorded, *zones, *(e.text for e in expressions)]
    tzdata, functions, *results = output_of(peer(), texts)
    theirs, ours = (
        {text: line.split(ARROW)[1:] for text, line in zip(texts, output, strict=True)}
        for output in (results, output_of([built.file("tests/unit/feel/feel_answers")], texts))
    )
    with cases.part("every function is generated"):
        forms = ";".join(FORMS.values())
        assert [name for name in functions.split(",") if f"{name}(" not in forms] == []
    with cases.part("cases.txt"):
        assert [text for text, value in recorded.items() if theirs[text] != [value]] == []
    with cases.part("time zones"):
        if f"tzdata {tzdata}." not in ZONE_TABLE.read_text(encoding="ascii"):
            raise SkipTest("platform: the JDK has another version of tzdata")
        assert [text for text in zones if theirs[text] != ours[text]] == []
    counts = classify(expressions, theirs, ours)
    print(f"{len(expressions)} expressions:", *(f"{n:7} {k}" for k, n in counts.items()), sep="\n")
    assert counts["unexplained"] == 0
    assert counts["equal"] > len(expressions) / 2
