"""The files that have changed, for the linters."""

import functools
import re
import subprocess
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path, PurePosixPath

ROOT = Path(__file__).resolve().parents[2]
INCLUDE = re.compile(r'^[ \t]*#\s*include\s+"([^"]+)"', re.M)


def git_names(*arguments: str) -> list[str]:
    output = subprocess.check_output(["git", *arguments], cwd=ROOT, text=True)
    return [name for name in output.split("\0") if name]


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
    """For each included path, and `*/NAME` of a header, the files that use it."""
    users = defaultdict(set)
    for path in all_files():
        if path.endswith((".c", ".h")) and (ROOT / path).is_file():
            text = (ROOT / path).read_text(errors="replace")
            headers = INCLUDE.findall(text)
            names = [f"*/{PurePosixPath(header).name}" for header in headers]
            for name in (*headers, *names):
                users[name].add(path)
    return users


def direct_users(paths: Iterable[str]) -> set[str]:
    """Headers of engine/ are matched by name, which may select too many files."""
    names = []
    for path in map(PurePosixPath, paths):
        if path.suffix == ".h" and path.parts[0] in ("sim", "reports"):
            names += [str(path), path.name]
        elif path.suffix == ".h":
            names.append(f"*/{path.name}")
    return {user for name in names for user in users_by_name().get(name, ())}


def with_users(paths: Iterable[str]) -> set[str]:
    """Adds each file that includes one of them, directly or not."""
    found: set[str] = set()
    new = set(paths)
    while new:
        found |= new
        new = direct_users(new) - found
    return found
