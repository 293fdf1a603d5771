"""Rejects the words of retired_words.txt in what users read: Markdown pages, string literals and
the `question:` of scenarios. Comments and identifiers are not checked.

Released names are exempt: a word that is part of a name (mendAfter, --no-foreign-code,
starts-anew) or stands alone in backquotes."""

import re
from collections.abc import Iterator
from pathlib import Path

LIST = Path(__file__).with_name("retired_words.txt")
PRODUCT = ("engine/", "exporters/", "reports/", "sim/", "script/", "packaging/")
C_LIKE = (".c", ".h", ".cpp", ".java", ".go", ".js", ".mjs")
SUFFIXES = (*C_LIKE, ".py", ".md", ".yaml")
# This file recognises the messages of results that earlier versions stored.
EXEMPT = ("reports/findings/stored_violation.c",)

LITERAL = r'"(?:\\.|[^"\\\n])*"'
CHARACTERS = r"'(?:\\.|[^'\\\n])*'"
# Adjacent literals form one string, also across the lines of a macro or a Java `+`.
STRINGS = rf"(?P<text>{LITERAL}(?:[\s\\+]*{LITERAL})*)"
C_TOKENS = re.compile(rf"//[^\n]*|/\*.*?\*/|#include[^\n]*|{CHARACTERS}|{STRINGS}", re.S)
PYTHON_TOKENS = re.compile(rf'#[^\n]*|""".*?"""|{CHARACTERS}|{STRINGS}', re.S)
QUESTION = re.compile(r"^question:(?P<text>.*)", re.M)
NOT_WORDS = re.compile(r'\\[nt"]|"[\s\\+]*"|`[^`\s]+`')


def read_list() -> list[tuple[re.Pattern[str], str]]:
    rules = []
    for line in LIST.read_text(encoding="utf-8").splitlines():
        if line and not line.startswith("#"):
            words, standard = line.split(" => ")
            words = words.replace(" ", r"\s+")
            outside_names = rf"(?<![\w/-])(?<!\w\.)(?:{words})(?![\w/-]|\.\w)"
            rules.append((re.compile(outside_names, re.I), standard))
    return rules


RULES = read_list()
ANY_RULE = re.compile("|".join(pattern.pattern for pattern, _ in RULES), re.I)


def passages(path: str, text: str) -> Iterator[tuple[int, str]]:
    """Yields the offset and the text of each part of a file that users read."""
    if path.endswith(".md"):
        yield 0, text
        return
    if path.startswith("scenarios/") or (path.startswith(PRODUCT) and path.endswith(".yaml")):
        tokens = QUESTION
    elif path.startswith(PRODUCT) and path not in EXEMPT:
        tokens = C_TOKENS if path.endswith(C_LIKE) else PYTHON_TOKENS
    else:
        return
    for token in tokens.finditer(text):
        if token["text"]:
            yield token.start("text"), token["text"]


def blank(match: re.Match[str]) -> str:
    """Replaces a name by a placeholder and other matches by spaces, keeping all offsets."""
    return ("_" if match[0].startswith("`") else " ") * len(match[0])


def check(path: str, text: str) -> list[str]:
    findings = []
    for offset, passage in passages(path, text):
        prose = NOT_WORDS.sub(blank, passage)
        for pattern, standard in RULES if ANY_RULE.search(prose) else ():
            for match in pattern.finditer(prose):
                line = text.count("\n", 0, offset + match.start()) + 1
                words = " ".join(match[0].split())
                findings.append(f'{path}:{line}: retired word "{words}"; write: {standard}')
    return findings
