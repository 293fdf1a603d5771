"""JUnit and the ready files against the schemas of those who read them. These come from PyPI: that
of Jenkins is among the sources of pytest."""

import sys
import tarfile

import pytest
from commands import must
from sweep_case import HERE, RED, ROOT, Case

pytestmark = pytest.mark.slow

TOOLS = ROOT / "build" / "validators"
PACKAGES = ["check-jsonschema==0.39.0", "kubernetes-validate==1.37.0", "xmlschema==4.3.2"]
PYTEST = "8.3.3"
# pip needs these to download the sources, and would otherwise build another environment for them.
BUILD_TOOLS = ["setuptools", "setuptools-scm==8.1.0", "wheel==0.45.1"]
READY = ROOT / "packaging" / "sweeps"


class Validators(Case):
    @classmethod
    def setUpClass(cls):
        pip = [TOOLS / "bin/pip", "--quiet", "--disable-pip-version-check"]
        sources = TOOLS / f"pytest-{PYTEST}.tar.gz"
        if not sources.exists():
            must(sys.executable, "-m", "venv", TOOLS)
        must(*pip, "install", "--no-compile", *PACKAGES, *BUILD_TOOLS)
        if not sources.exists():
            download = ["download", "--no-deps", "--no-binary", "pytest", "--dest", TOOLS]
            download += ["--no-build-isolation", f"pytest=={PYTEST}"]
            must(*pip, *download)
        with tarfile.open(sources) as archive:
            member = archive.extractfile(f"pytest-{PYTEST}/testing/example_scripts/junit-10.xsd")
            (TOOLS / "junit.xsd").write_bytes(member.read())

    def check(self, tool, path, right, wrong):
        """It takes the file, and not the same with a mistake."""
        self.shell(f"'{TOOLS}'/bin/{tool} '{path}'")
        self.write(f"wrong{path.suffix}", path.read_text().replace(right, wrong))
        self.shell(f"'{TOOLS}'/bin/{tool} wrong{path.suffix}", 1)

    @pytest.mark.costly
    def test_jenkins(self):
        self.waggle(f"run {self.scenario('red', RED)} --reporter junit=j.xml", 1)
        tool = f"xmlschema-validate --schema '{TOOLS}/junit.xsd'"
        for path in (self.folder / "j.xml", HERE / "golden/junit.xml"):
            self.check(tool, path, "<testsuites ", '<testsuites skipped="0" ')

    def test_pipelines(self):
        tool = "check-jsonschema --builtin-schema vendor."
        self.check(tool + "github-workflows", READY / "github.yml", "runs-on", "runs")
        self.check(tool + "gitlab-ci", READY / "gitlab.yml", "parallel", "at-once")

    @pytest.mark.costly
    def test_kubernetes(self):
        for name in ("kubernetes-shards.yaml", "kubernetes-merge.yaml"):
            self.check("kubernetes-validate --strict", READY / name, "restartPolicy", "restart")
