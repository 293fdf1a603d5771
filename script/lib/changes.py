"""The tests that a change can affect, according to tests/affected.txt.

Run this file to check that the map is complete."""

import functools
import re
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterable
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

import tier_tests
from slow_cases import suite_of
from tier_tests import ROOT, Test, output_of

MAP = "tests/affected.txt"
INCLUDE = re.compile(r'^[ \t]*#\s*include\s+"([^"]+)"', re.M)
IMPORT = re.compile(r"^[ \t]*(?:from|import)\s+(\w+)", re.M)

Rules = dict[str, list[str]]


def git_names(*arguments: str) -> list[str]:
    return [name for name in output_of("git", *arguments).split("\0") if name]


def all_files() -> list[str]:
    return git_names("ls-files", "-zco", "--exclude-standard")


def resolve(*arguments: str) -> str:
    """The output of a git command that names a commit; empty if there is none."""
    done = subprocess.run(
        ["git", *arguments], cwd=ROOT, capture_output=True, text=True, check=False
    )
    return done.stdout.strip() if done.returncode == 0 else ""


def base(commit: str) -> str:
    """Without a commit: where HEAD left its upstream branch, or else main."""
    if commit:
        found = resolve("rev-parse", "--verify", "--end-of-options", f"{commit}^{{commit}}")
        if not found:
            raise ValueError(f"--changed takes a commit, and git does not know {commit}")
        return found
    bases = (resolve("merge-base", "HEAD", branch) for branch in ("@{upstream}", "main"))
    return next(filter(None, bases), "HEAD")


def changed_files(commit: str) -> list[str]:
    """Includes files that are deleted or not yet committed, and both names of a renamed file."""
    changed = git_names("diff", "-z", "--name-only", "--no-renames", base(commit), "--")
    return sorted({*changed, *git_names("ls-files", "-zo", "--exclude-standard")})


@functools.cache
def users_by_name() -> dict[str, set[str]]:
    """For each included path, `*/NAME` of a header, and imported module, the files that use it."""
    users = defaultdict(set)
    for path in all_files():
        is_source = path.endswith((".c", ".h", ".py")) or path.startswith("script/")
        if is_source and (ROOT / path).is_file():
            text = (ROOT / path).read_text(errors="replace")
            headers = INCLUDE.findall(text)
            names = [f"*/{PurePosixPath(header).name}" for header in headers]
            for name in (*headers, *names, *IMPORT.findall(text)):
                users[name].add(path)
    return users


def direct_users(paths: Iterable[str]) -> set[str]:
    """Headers of engine/ and modules are matched by name, which may select too many files."""
    names = []
    for path in map(PurePosixPath, paths):
        if path.suffix == ".h" and path.parts[0] in ("sim", "reports"):
            names += [str(path), path.name]
        elif path.suffix == ".h":
            names.append(f"*/{path.name}")
        elif path.suffix == ".py":
            names.append(path.stem)
    return {user for name in names for user in users_by_name().get(name, ())}


def with_users(paths: Iterable[str]) -> set[str]:
    """Adds each file that includes or imports one of them, directly or not."""
    found: set[str] = set()
    new = set(paths)
    while new:
        found |= new
        new = direct_users(new) - found
    return found


def read_rules() -> Rules:
    rules: Rules = {}
    text = re.sub(r"#.*", "", (ROOT / MAP).read_text())
    for entry in filter(str.strip, re.split(r"\n(?=\S)", text)):
        paths, colon, words = entry.partition(":")
        if not colon:
            raise ValueError(f"{MAP}: a colon is missing after {paths.strip()}")
        for path in paths.split():
            rules.setdefault(path, []).extend(words.split())
    return rules


def covers(pattern: str, path: str) -> bool:
    return fnmatchcase(path, pattern) or fnmatchcase(path, f"{pattern}/*")


def names(word: str, test: Test) -> bool:
    if word.startswith("tests/"):
        return any(covers(word, origin) for origin in test.origins)
    return word == test.subject or fnmatchcase(suite_of(test.name), word)


def is_own(test: Test, path: str) -> bool:
    return any(path == origin or path.startswith(f"{origin}/") for origin in test.origins)


def words_for(rules: Rules, path: str) -> list[str] | None:
    """Those of the most specific rule. None if no rule covers the path."""
    patterns = [pattern for pattern in rules if pattern != "*" and covers(pattern, path)]
    return rules[max(patterns, key=len)] if patterns else None


def affected(tests: list[Test], paths: Iterable[str]) -> list[Test]:
    """A file that nothing covers affects all tests."""
    rules, words, chosen = read_rules(), set(), set()
    for path in with_users(paths):
        mapped = words_for(rules, path)
        words |= {*rules.get("*", []), *(["*"] if mapped is None else mapped)}
        chosen |= {test for test in tests if is_own(test, path)}
    return [test for test in tests if test in chosen or any(names(word, test) for word in words)]


def gaps(rules: Rules, tests: list[Test], files: list[str]) -> Iterable[str]:
    for path in files:
        if words_for(rules, path) is None:
            yield f"no rule covers all files of {PurePosixPath(path).parent}/"
    for pattern in rules:
        if not any(covers(pattern, path) for path in files):
            yield f"{pattern} matches no file"
    words = {word for each in rules.values() for word in each}
    for word in sorted(words):
        if not any(names(word, test) for test in tests):
            yield f"{word} matches no test"
    for test in tests:
        if not any(names(word, test) for word in words - {"*"}):
            yield f"no rule selects {test.name}"


def gaps_for_mutants(tests: list[Test]) -> Iterable[str]:
    """A mutant that names a suite shows that the suite examines the files that it changes."""
    for patch in sorted(ROOT.glob("tests/mutants/*.patch")):
        text = patch.read_text()
        if suite := re.search(r"^Judge: (\S+\.py)$", text, re.M):
            selected = affected(tests, re.findall(r"^\+\+\+ b/(\S+)", text, re.M))
            if not any(f.endswith(f"/{suite[1]}") for test in selected for f in test.origins):
                yield f"the files of the mutant {patch.stem} do not select {suite[1]}"


def main() -> int:
    tests = tier_tests.of_every_tier()
    found = [*gaps(read_rules(), tests, all_files()), *gaps_for_mutants(tests)]
    for gap in dict.fromkeys(found):
        print(f"{MAP}: {gap}")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
