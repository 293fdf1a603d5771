"""Our FEEL against recorded results, and seeded arithmetic, patterns and JSON against Python."""

import decimal
import json
import random
import re
import subprocess
from pathlib import Path

import built
import cases

ANSWERS = [built.file("tests/unit/feel/feel_answers")]
HERE = Path(__file__).parent
ARROW = "  ==>  "
rng = random.Random(18)


def number():
    digits = "".join(rng.choices(rng.choice(["0123456789", "09", "05"]), k=rng.randint(1, 34)))
    return f"{rng.choice(['', '-'])}{int(digits) or 1}E{rng.randint(-9, 9) ** rng.randint(1, 2)}"


def arithmetic():
    context = decimal.Context(prec=34)
    operations = context.add, context.subtract, context.multiply, context.divide
    sign, operation = rng.choice(list(zip("+-*/", operations, strict=True)))
    a, b = number(), number()
    answer = operation(decimal.Decimal(a), decimal.Decimal(b))
    return f'number("{a}") {sign} number("{b}")', str(answer)


def pattern(depth):
    def term():
        if depth > 0 and rng.random() < 0.3:
            return f"({pattern(depth - 1)}|{pattern(depth - 1)})"
        return rng.choice(["a", "b", "ä", ".", "[^a]", "[a-b]", r"\d", r"\W"])

    # One term without repetition, since Python and Java go on differently after an empty match.
    repeated = [term() + rng.choice(["*", "+", "?", "*?", "{2}", "{1,2}?"]) for _ in range(2)]
    return "".join(repeated[: rng.randrange(3)]) + term()


def replacement():
    text, regex = "".join(rng.choices("abä1 ", k=8)), f"({pattern(1)})+{rng.choice(['', '$'])}"
    answer = re.sub(regex, r"<\g<0>:\1>", text, flags=re.ASCII)
    return f'replace("{text}", "{regex}", "<$0:$1>")', f'"{answer}"'


def real() -> tuple[str, str]:
    """The double that is nearest to the exact result."""
    context = decimal.Context(prec=60)
    a, b = f"{rng.uniform(0.001, 10 ** rng.uniform(0, 2.8)):.9f}", f"{rng.uniform(-9, 9):.4f}1"
    x, y = decimal.Decimal(float(a)), decimal.Decimal(float(b))
    text, exact = rng.choice(
        [
            (f"sqrt({a})", context.sqrt(x)),
            (f"log({a})", context.ln(x)),
            (f"exp(-{a})", context.exp(x.copy_negate())),
            (f"exp({a})", context.exp(x)),
            (f"{a} ** {b}", context.power(x, y)),
        ]
    )
    return f'{text} = number("{float(exact)!r}")', "true"


def json_value(depth: int) -> object:
    if depth == 0:
        text = "".join(rng.choices('a"/é\t\x01😀', k=3))
        return rng.choice([None, True, False, text, rng.randint(-(10**20), 10**20), 0.25])
    items = [json_value(rng.randrange(depth)) for _ in range(rng.randrange(4))]
    return rng.choice([items, {f"k{i}é": item for i, item in enumerate(items)}])


def json_round_trip() -> tuple[str, str]:
    value = json_value(4)
    source = json.dumps(json.dumps(value).replace('\\"', "\\u0022"))
    compact = json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    return f"to json(from json({source}))", f'"{compact}"'


def answers(command, texts):
    lines = "".join(text + "\n" for text in texts)
    output = subprocess.check_output(command, input=lines, encoding="utf-8")
    return [line.split(ARROW)[:2] for line in output.splitlines()]


def differences(command, cases):
    found = zip(cases, answers(command, [text for text, _ in cases]), strict=True)
    wrong = [(text, want, got) for (text, want), (_, got) in found if want != got]
    for text, want, got in sorted(wrong, key=lambda row: len(row[0]))[:40]:
        print(f"{text}: {got}, not {want}")
    print(f"{len(cases) - len(wrong)} passed, {len(wrong)} failed")
    return len(wrong)


def test_recorded_cases() -> None:
    lines = (HERE / "cases.txt").read_text(encoding="utf-8").splitlines()
    rows = [line.split(ARROW) for line in lines if ARROW in line]
    assert differences(ANSWERS, [(row[0], row[-1]) for row in rows]) == 0


def test_seeded_cases() -> None:
    makers = {arithmetic: 3000, replacement: 500, real: 500, json_round_trip: 500}
    seeded = [make() for make, count in makers.items() for _ in range(count)]
    assert differences(ANSWERS, seeded) == 0


def test_corrected_cases() -> None:
    path = cases.OWN_DATA / "feel.tsv"
    rows = [line.split("\t") for line in path.read_text(encoding="utf-8").splitlines()[1:]]
    found = answers(ANSWERS, [f"to json({row[1]})" for row in rows])
    assert rows
    for (_, text, expected, *_), (_, answer) in zip(rows, found, strict=True):
        with cases.part(text):
            if re.search(r"\(\?<?[=!]|\\[1-9]", text):  # look-around and back references
                assert answer == "rejected"
            else:
                assert json.loads(answer[1:-1]) == json.loads(expected)
