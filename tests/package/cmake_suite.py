"""The CMake projects of `waggle init`, and waggle_add_test. The C guide covers the fuzz target."""

import json

import pytest
from commands import shell
from harness import ROOT, WAGGLE, must, new_folder

pytestmark = pytest.mark.slow

FETCH = f"""include(FetchContent)
FetchContent_Declare(waggle SOURCE_DIR "{ROOT}")
FetchContent_MakeAvailable(waggle)
"""
OUTAGE = """apiVersion: waggle/v1alpha1
name: outage
verify: brief
workload: [{ process: one-task, rate: 2/s, until: 5s }]
exporters: [{ id: mine, path: ./libmine.so }]
faults: [{ at: 1s, fault: sink.down, for: 2s }]
seeds: { demo: 1 }
"""
CLIENT = """apiVersion: waggle/v1alpha1
name: client
verify: brief
workload: [{ process: one-task, rate: 2/s, until: 2s }]
services: [{ id: hook, type: receiver }]
exporters: [{ id: mine, path: ./client.so, sink: { service: hook }, args: { url: "${sink.url}" } }]
"""


def project():
    """Returns its folder, and the command that init prints."""
    folder = new_folder() / "my project"
    said = must(WAGGLE, "init", "--language", "c", folder)
    return folder, said.splitlines()[-1].split(": ")[-1]


def change(path, old, new):
    assert old in path.read_text(), old
    path.write_text(path.read_text().replace(old, new))


def append(folder, lines):
    with open(folder / "CMakeLists.txt", "a") as file:
        file.write(lines + "\n")


def test_the_printed_command_passes_and_each_kind_of_test_finds_a_bug():
    folder, command = project()
    (folder / "outage.yaml").write_text(OUTAGE)
    append(folder, "waggle_add_test(own mine SCENARIOS outage.yaml OPTIONS --shrink off)")
    append(folder, "waggle_add_test(search mine-fuzz FUZZ 1m OPTIONS --runs 20 --shrink off)")
    done = shell(command, code=None, cwd=folder)
    assert done.returncode == 0 and "100% tests passed out of 5" in done.stdout, done
    assert 'failures="0"' in (folder / "build/waggle-out/smoke.xml").read_text()
    change(folder / "CMakeLists.txt", '"batch: 10"', '"batch: 10" --shrink off')
    change(
        folder / "exporter.c", "return mine->host->acknowledge(", "return *(volatile int *)8 + ("
    )
    change(folder / "exporter.c", "mine->ctx, mine->last_position, keep);", "int)keep.len;")
    done = shell(command, code=None, cwd=folder)
    assert "5 tests failed out of 5" in done.stdout, done


def test_a_generator_with_several_configurations_tests_the_one_that_was_built():
    folder, _ = project()
    build = "cmake -B build -G 'Ninja Multi-Config' && cmake --build build --config Release"
    done = shell(f"{build} && ctest --test-dir build -C Release -E smoke", code=None, cwd=folder)
    assert done.returncode == 0 and "100% tests passed out of 2" in done.stdout, done
    assert [path.parent.name for path in folder.rglob("libmine-fuzz.so")] == ["Release"]


def test_the_fuzz_target_works_without_clang():
    folder, _ = project()
    change(folder / "CMakeLists.txt", '"batch: 10"', '"batch: 10" --runs 2')
    done = shell(
        "CC=gcc cmake -B build && cmake --build build --target fuzz", code=None, cwd=folder
    )
    assert done.returncode == 0 and "not guided" in done.stdout, done


def test_a_mistake_in_a_test_stops_cmake():
    folder, _ = project()
    original = (folder / "CMakeLists.txt").read_text()
    for arguments, message in (
        ("mine SMOKE QUICK", "SMOKE and QUICK need separate tests"),
        ("mine --smoke", "unknown arguments: --smoke"),
        ("mine REPLAY", "a value is missing after: REPLAY"),
        ("yours SMOKE", "`yours` is no target"),
    ):
        (folder / "CMakeLists.txt").write_text(f"{original}waggle_add_test(t {arguments})\n")
        done = shell("cmake -B build", code=None, cwd=folder)
        assert done.returncode != 0 and message in " ".join(done.stderr.split()), done


def builds_the_program(folder):
    """Without grouping its sources or building it, which fetched_suite.py does."""
    done = shell(
        "cmake -B build -G Ninja -DWG_UNITY=OFF && ninja -C build -t commands all",
        code=None,
        cwd=folder,
    )
    assert done.returncode == 0, done
    return "sim/cli/main.c" in done.stdout


def test_a_project_that_fetches_waggle_builds_it_if_it_has_tests():
    folder, _ = project()
    listing = folder / "CMakeLists.txt"
    change(listing, "find_package(waggle REQUIRED)\n", FETCH)
    assert builds_the_program(folder)
    without_tests = listing.read_text().partition("enable_testing()")[0]
    listing.write_text(without_tests)
    assert not builds_the_program(folder)
    append(folder, "enable_testing()\nadd_test(NAME plain COMMAND waggle::waggle version)")
    assert builds_the_program(folder)


def test_an_own_http_client_gets_a_working_url():
    folder = new_folder()
    source, header = ROOT / "tests/native/with_libcurl.c", ROOT / "engine/include"
    flags = must("pkg-config", "--cflags", "--libs", "libcurl", "jansson").split()
    must("cc", "-shared", "-fPIC", f"-I{header}", source, *flags, "-o", "client.so", cwd=folder)
    (folder / "s.yaml").write_text(CLIENT)
    result = json.loads(must(WAGGLE, "run", "s.yaml", "--seed", 1, "--format", "json", cwd=folder))
    assert result["runs"][0]["counters"]["service.hook.requests"] > 0, result["runs"][0]["counters"]


def test_a_saved_scenario_keeps_isolate_none():
    folder, _ = project()
    must("make", cwd=folder)
    text = CLIENT.replace("./client.so", "./libmine.so, isolate: none")
    (folder / "s.yaml").write_text(text)
    must(WAGGLE, "run", "s.yaml", "--seed", 1, "--out", "out", cwd=folder)
    assert "isolate: none" in (folder / "out/scenarios/client.yaml").read_text()
