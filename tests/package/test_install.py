"""script/install, the action and script/release, in a small repository with these scripts. Its
build is a stand-in, which writes a program that says how it came about."""

import functools
import hashlib
import http.server
import os
import platform
import re
import shutil
import threading
from pathlib import Path

import pytest
import yaml
from built import ROOT
from commands import execute, must, write

COPIED = ["script/install", "script/release", "script/lib/source.sh", "script/lib/progress.sh"]
COPIED += [".gitattributes", ".gitignore", "packaging/commit"]
COPIED += ["script/lib/toolchain.sh", "toolchain.env", ".python-version"]
NAME = f"waggle-1.2.3-linux-{platform.machine()}"
BUILD = r"""#!/bin/sh
echo build >>"$BUILDS"
[ ! -e "$BUILDS.fails" ] || exit 1
mkdir -p build/release
printf '#!/bin/sh\necho built\n' >build/release/waggle
echo 'file(INSTALL build/release/waggle DESTINATION ${CMAKE_INSTALL_PREFIX}/bin TYPE PROGRAM)' \
    >build/release/cmake_install.cmake
"""


def commit():
    author = ("-c", "user.name=test", "-c", "user.email=test@example.com")
    must("git", "-C", "origin", "add", "--all")
    must("git", "-C", "origin", *author, "commit", "--quiet", "--allow-empty", "-m", "test")
    return must("git", "-C", "origin", "rev-parse", "HEAD")


@pytest.fixture(autouse=True)
def origin(folder):
    for name in COPIED:
        Path("origin", name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, f"origin/{name}")
    write("origin/packaging/commit", "$Format:%H$\n")
    write("origin/script/run", BUILD, 0o755)
    write("origin/CMakeLists.txt", "project(waggle VERSION 1.2.3 LANGUAGES C\n")
    write("origin/CHANGELOG.md", "# Changelog\n\n## 1.2.3 (2027-01-01)\n")
    must("git", "init", "--quiet", "origin")
    commit()
    os.environ.update(BUILDS=str(folder / "builds"), no_proxy="127.0.0.1")
    os.environ.pop("GITHUB_PATH", None)


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


@pytest.fixture
def releases(folder):
    """The URL of the folder that `publish` fills."""
    handler = functools.partial(Quiet, directory=folder / "server")
    with http.server.HTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/org/waggle/releases/download"
        server.shutdown()


def publish(program="echo released"):
    files = Path("server/org/waggle/releases/download/v1.2.3")
    write(files / "COMMIT", must("git", "-C", "origin", "rev-parse", "HEAD"))
    write(f"{NAME}/bin/waggle", f"#!/bin/sh\n{program}\n", 0o755)
    archive = files / f"{NAME}.tar.gz"
    must("tar", "-czf", archive, NAME)
    digest = hashlib.sha256(archive.read_bytes()).hexdigest()
    write(files / "SHA256SUMS", f"{digest}  {archive.name}\n{'0' * 64}  waggle.deb\n")
    return archive


def install(*options, code=0):
    return execute("origin/script/install", "--cache", "my cache", *options, code=code)


def installed(*options):
    return must(f"{install(*options).stdout.strip()}/bin/waggle").strip()


def builds():
    return Path("builds").read_text().count("\n") if Path("builds").exists() else 0


def test_a_released_commit_is_downloaded_once(releases):
    archive = publish()
    assert installed("--releases", releases) == "released"
    archive.unlink()
    assert (installed("--releases", releases), builds()) == ("released", 0)


def test_the_releases_are_those_of_the_clones_origin(releases):
    publish()
    url = releases.replace("/releases/download", ".git").replace("//", "//ci:secret@")
    must("git", "-C", "origin", "remote", "add", "origin", url)
    assert "secret" not in install().stderr
    assert (installed(), builds()) == ("released", 0)


def test_each_other_commit_is_built_once(releases):
    publish()
    for count in (1, 2):
        commit()
        assert [installed("--releases", releases) for _ in "ab"] == ["built", "built"]
        assert builds() == count


@pytest.mark.parametrize("lacks", ["release", "archive", "system"])
def test_it_builds_without_a_usable_archive(releases, lacks):
    if lacks != "release":
        archive = publish("exit 127")
        if lacks == "archive":
            archive.unlink()
    assert installed("--releases", releases) == "built"


def test_a_wrong_checksum_installs_nothing(releases):
    with publish().open("ab") as archive:
        archive.write(b"\0")
    assert "checksum" in install("--releases", releases, code=1).stderr
    assert (os.listdir("my cache"), builds()) == ([], 0)


def test_a_failed_build_is_not_cached():
    write("builds.fails", "")
    assert not install(code=1).stdout and os.listdir("my cache") == []


def test_a_build_is_not_shared_between_systems():
    system = platform.freedesktop_os_release()
    key = install("--key").stdout.strip()
    assert key.endswith(f"-{platform.machine()}") and system["ID"].partition("-")[0] in key


def test_another_job_may_fill_the_cache_first():
    """That job runs during this one's build."""
    other_job = '[ -n "$OTHER" ] || OTHER=1 script/install --cache "${BUILDS%/*}/my cache"\n'
    write("origin/script/run", BUILD + other_job, 0o755)
    commit()
    assert (installed(), builds(), len(os.listdir("my cache"))) == ("built", 2, 1)


def test_changed_sources_are_not_taken_for_the_commit():
    write("origin/new.c", "")
    assert "has changes" in install(code=2).stderr
    assert "usage" in install("--cache", code=2).stderr


def test_the_gitlab_job_installs_from_a_git_url(folder):
    job = yaml.safe_load((ROOT / "packaging/sweeps/gitlab.yml").read_text())[".waggle"]
    version = must("git", "-C", "origin", "rev-parse", "HEAD").strip()
    variables = {"WAGGLE_REPOSITORY": f"file://{folder}/origin", "WAGGLE_VERSION": version}
    assert variables.keys() == job["variables"].keys()
    finds_header = 'test "${PKG_CONFIG_PATH%%:*}" = "$prefix/lib/pkgconfig"'
    script = "\n".join([*job["before_script"], finds_header, "waggle"])
    for _ in range(2):
        assert must("sh", "-ec", script, variables={**variables, "TMPDIR": folder}) == "built\n"
    assert builds() == 1 and os.listdir(job["cache"]["paths"][0])


def test_the_action_puts_the_release_on_the_path(folder, releases):
    """GitHub gives an action its repository as an archive."""
    publish()
    must("sh", "-ec", "mkdir action; git -C origin archive HEAD | tar -x -C action")
    action = yaml.safe_load((ROOT / "action.yml").read_text())
    first, restore, _, second, save = action["runs"]["steps"]
    names = ("GITHUB_PATH", "GITHUB_ENV", "GITHUB_OUTPUT", "RUNNER_TEMP")
    os.environ.update({name: str(folder / name) for name in names})
    os.environ.update(GITHUB_ACTION_PATH=str(folder / "action"), REPOSITORY="org/waggle")
    os.environ.update(GITHUB_SERVER_URL=releases.partition("/org")[0], RELEASES="")
    must("sh", "-ec", first["run"])
    outputs = dict(line.split("=") for line in Path("GITHUB_OUTPUT").read_text().splitlines())
    must("sh", "-ec", second["run"], variables={"RELEASES": outputs["releases"]})
    path = Path(Path("GITHUB_PATH").read_text().strip())
    assert must(path / "waggle") == "released\n"
    cached = restore["with"]["path"].replace("${{ runner.temp }}", os.environ["RUNNER_TEMP"])
    assert path == Path(cached, outputs["key"], "bin") and save["with"] == restore["with"]
    assert f"PKG_CONFIG_PATH={path.parent}/lib/pkgconfig" in Path("GITHUB_ENV").read_text()


@pytest.mark.parametrize(
    ("heading", "words", "reason"),
    [
        ("## Unreleased\n\n## 1.2.3 (2027-01-01)", [], "the changelog begins with '## Unreleased'"),
        ("## 1.2.4 (2027-01-01)", [], "the version is 1.2.3, but the changelog"),
        ("## 1.2.3", [], "the version is 1.2.3, but the changelog"),
        ("## 1.2.3 (2027-01-01)", ["v1.2.4"], "the tag is v1.2.4"),
        (None, [], "a clone without changes"),
    ],
)
def test_a_release_is_refused(heading, words, reason):
    write("origin/CHANGELOG.md", f"{heading}\n")
    if heading is not None:
        commit()
    assert reason in execute("origin/script/release", *words, code=2).stderr
    assert not Path("origin/build").exists()


def test_a_package_whose_program_fails_does_not_pass_the_trial():
    done = execute("origin/script/release", "--try", publish("exit 3").resolve(), code=1)
    assert "+ waggle run" in done.stderr and "+ waggle init" not in done.stderr


def test_the_trial_is_outside_the_clone_and_without_root():
    archive = publish('echo "user $(id -u) in $PWD, $(ls -A)${BUILDS:-}."; exit 3').resolve()
    said = execute("script/release", "--try", archive, cwd="origin", code=1).stderr
    assert re.search(r"user [1-9]\d* in \S+/home, \.", said), said
