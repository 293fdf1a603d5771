"""The libraries that waggle-junit bundles come from packages, which have their licences."""

import platform
from pathlib import Path

import built
import pytest
from commands import must


@pytest.fixture
def root(folder, monkeypatch):
    """Of another architecture, with one package, which has a library and the link to it."""
    monkeypatch.syspath_prepend(built.ROOT / "packaging/junit")
    from debian_root import DebianRoot  # type: ignore  # noqa: PLC0415

    architecture = "x86_64" if platform.machine() == "aarch64" else "aarch64"
    libraries = Path(f"package/usr/lib/{architecture}-linux-gnu")
    for path in libraries, Path("package/DEBIAN"), Path("archives"):
        path.mkdir(parents=True)
    (libraries / "libstdc++.so.6.0.30").touch()
    (libraries / "libstdc++.so.6").symlink_to("libstdc++.so.6.0.30")
    control = "Package: libstdc++6\nVersion: 1\nArchitecture: all\n"
    Path("package/DEBIAN/control").write_text(control)
    must("dpkg-deb", "--build", "package", "archives/libstdc++6_1_all.deb")
    Path("unpacked").touch()  # so that it downloads nothing
    unpacked = DebianRoot(architecture, folder)
    unpacked.unpack()
    return unpacked


def test_the_library_of_a_newer_gcc_does_not_hide_that_of_the_package(root):
    packaged = root.library("libstdc++.so.6")
    link, newer = packaged.with_name("libstdc++.so.6"), packaged.with_name("libstdc++.so.6.0.36")
    newer.touch()
    link.unlink()
    link.symlink_to(newer.name)  # as ldconfig does
    assert root.library(link.name).name == "libstdc++.so.6.0.30"
    assert root.package_of(root.library(link.name)) == "libstdc++6"
    packaged.unlink()
    with pytest.raises(SystemExit, match="no package has it"):
        root.library(link.name)
