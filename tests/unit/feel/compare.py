"""Our FEEL against what others made.

usage: compare.py ANSWERS              cases.txt, and seeded arithmetic and patterns against Python
       compare.py ANSWERS JARS COUNT   cases.txt and COUNT seeded expressions against FEEL-Scala

JARS is a folder with org.camunda.feel:feel-engine:1.21.0 and its dependencies."""

import decimal
import random
import re
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "lib"))
import cases  # type: ignore

HERE = Path(__file__).parent
ARROW = "  ==>  "
rng = random.Random(18)

# For each type, ways to make it of others: <n>umber, <s>tring, <b>oolean, <l>ist, <c>ontext,
# <d>ate, <m>oment, d<u>ration, <p>eriod, <a>ny.
FORMS = {
    "n": """<n>+<n>; <n>-<n>; <n>*<n>; <n>/<n>; <n>+<n>*<n>; -<n>; <n>**2; abs(<n>); floor(<n>);
        ceiling(<n>); decimal(<n>,1); round half up(<n>,0); round down(<n>,1); count(<l>); sum(<l>);
        min(<l>); max(<n>,<n>); mean(<l>); median(<l>); <l>[1]; <l>[-2]; string length(<s>); <c>.a;
        <d>.weekday; <m>.hour; <u>.minutes; <p>.years; week of year(<d>); day of year(<m>);
        if <b> then <n> else <n>; get or else(<n>,<n>); number(string(<n>)); get value(<c>,"b")""",
    "s": """<s>+<s>; string(<a>); upper case(<s>); lower case(<s>); substring before(<s>,<s>);
        substring after(<s>,<s>); replace(<s>,"[ab]+","_"); string join(split(<s>,"b"),"-");
        trim(<s>); day of week(<d>); month of year(<m>); to base64(<s>)""",
    "b": """<a>=<a>; <a>!=<a>; <n><<n>; <n>>=<n>; <s><=<s>; <m><<m>; <d>><d>; <u><<u>; not(<b>);
        <b> and <b>; <b> or <b> and <b>; <n> between <n> and <n>; <n> in [1..5); <n> in (1,2,>7);
        <n> in <l>; contains(<s>,<s>); starts with(<s>,<s>); ends with(<s>,<s>); is defined(<a>);
        list contains(<l>,<n>); some i in <l> satisfies i><n>; every i in <l> satisfies i!=<n>;
        all([<b>,<b>]); any([<b>,<b>]); <a> instance of number; is empty(<l>); even(<n>)""",
    "l": """[<n>,<n>]; append(<l>,<n>); concatenate(<l>,<l>); reverse(<l>); <l>[item><n>];
        for i in <l> return i*<n>; sublist(<l>,2,2); remove(<l>,1); insert before(<l>,1,<n>);
        union(<l>,<l>); distinct values(<l>); flatten([<l>,[<l>]]); index of(<l>,<n>);
        [<c>,<c>].a""",
    "c": """{a:<n>,b:a}; context put(<c>,"b",<n>); context merge(<c>,<c>);
        context(get entries(<c>))""",
    "d": "<d>+<p>; <d>-<u>; date(<m>); last day of month(<d>)",
    "m": '<m>+<u>; <m>-<p>; <u>+<m>; date and time(<m>,"America/New_York")',
    "u": "<u>+<u>; <u>-<u>; <m>-<m>; <d>-<d>; <u>*3; abs(<u>)",
    "p": "<p>+<p>; <p>*2; years and months duration(<d>,<d>)",
}
LEAVES = {
    "n": "0; 1; 2; 7; -3; 2.5; 0.10; 1234.567",
    "s": '""; "a"; "ab ba"; " Über "; "b"',
    "b": "true; false",
    "l": "[]; [1]; [3,1,2,1]; [0.5,-7]",
    "c": "{}; {a:1}; {a:2,b:3}",
    "d": '@"2024-02-29"; @"2022-12-31"; @"2027-01-03"',
    "m": """@"2024-03-30T02:30:00@Europe/Berlin"; @"2025-11-02T05:30:00Z";
        @"2023-01-31T23:59:59-08:00"; @"2026-04-04T02:30:00@Australia/Sydney" """,
    "u": '@"P1D"; @"PT90M"; @"-PT1S"; @"P200DT3H"',
    "p": '@"P1M"; @"P1Y6M"; @"-P2M"',
}


def expression(kind, depth):
    if rng.random() < 0.03:
        return "missing"
    kind = rng.choice(list(FORMS)) if kind == "a" else kind
    form = rng.choice((FORMS if depth > 0 else LEAVES)[kind].split(";")).strip()
    return re.sub(r"<(\w)>", lambda m: f"({expression(m[1], rng.randrange(depth))})", form)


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


def answers(command, texts):
    lines = "".join(text + "\n" for text in texts)
    output = subprocess.check_output(command, input=lines, encoding="utf-8")
    return [line.split(ARROW) for line in output.splitlines()]


def differences(command, cases):
    found = zip(cases, answers(command, [text for text, _ in cases]), strict=True)
    wrong = [(text, want, got) for (text, want), (_, got) in found if want != got]
    for text, want, got in sorted(wrong, key=lambda row: len(row[0]))[:40]:
        print(f"{text}: {got}, not {want}")
    print(f"{len(cases) - len(wrong)} passed, {len(wrong)} failed")
    return len(wrong)


def main():
    lines = (HERE / "cases.txt").read_text(encoding="utf-8").splitlines()
    rows = [line.split(ARROW) for line in lines if ARROW in line]
    if len(sys.argv) == 2:
        seeded = [arithmetic() for _ in range(3000)] + [replacement() for _ in range(500)]
        return differences(sys.argv[1:], [(row[0], row[-1]) for row in rows] + seeded)
    peer = ["java", "-XX:TieredStopAtLevel=1", "-cp", f"{sys.argv[2]}/*", str(HERE / "Peer.java")]
    texts = sorted({expression("a", 3) for _ in range(int(sys.argv[3]))})
    recorded = differences(peer, [row[:2] for row in rows])
    return recorded + differences(sys.argv[1:2], answers(peer, texts))


if __name__ == "__main__":
    cases.run_check(main)
