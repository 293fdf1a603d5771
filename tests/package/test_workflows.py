"""actionlint on Waggle's own workflows, and on those that users copy."""

import os
import re
import shutil
from pathlib import Path

import pytest
from built import ROOT
from commands import execute, must

pytestmark = pytest.mark.slow


def actionlint():
    cache = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache"))
    found = shutil.which("actionlint") or shutil.which(cache / "waggle/actionlint/bin/actionlint")
    return found or pytest.skip("optional: actionlint is missing")


def test_every_workflow_is_valid():
    must("git", "init", "--quiet")
    workflows = shutil.copytree(ROOT / ".github/workflows", Path(".github/workflows"))
    shipped = (ROOT / "packaging/sweeps/github.yml").read_text()
    (workflows / "shipped.yml").write_text(shipped)
    # With a local path, actionlint also reads the action.
    shutil.copy(ROOT / "action.yml", ".")
    local = shipped.replace("your-org/waggle@VERSION", "./\n        with: { releases: a }")
    (workflows / "local.yml").write_text(local)
    page = (ROOT / "docs/reference/junit.md").read_text()
    (workflows / "junit.yml").write_text(re.findall(r"(?s)```yaml\n(name: .*?)```", page)[0])
    must(actionlint())
    (workflows / "local.yml").write_text(local.replace("releases:", "release:"))
    assert 'input "release" is not defined' in execute(actionlint(), code=1).stdout
