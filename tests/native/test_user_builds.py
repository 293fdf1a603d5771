"""Plugins as their authors build them: with their own symbols, libraries, sanitizers and flags."""

import json
import os
import re
import signal
from pathlib import Path

import pytest
import toolchain
from built import ROOT
from commands import ONE_BROKER, must, waggle, write_scenario

pytestmark = pytest.mark.slow

SNIPPET = ROOT / "tests/native/with_snippet.c"
ASAN = "-fsanitize=address"
NOTHING = "void on_record(void) {}"
BRIEF = ("-j", 1, "--shrink", "off", "--quiet")
JOB = 'waggle-life 1\nrecord {"valueType":"JOB","intent":"CREATED","value":{}}\n'


def library(name, code, *flags, compiler="gcc", suffix=".c"):
    Path(name + suffix).write_text("#include <stdio.h>\n#include <stdlib.h>\n" + code + "\n")
    words = ["-g", "-w", "-fPIC", "-shared", f"-I{ROOT}/engine/include", name + suffix, *flags]
    must(compiler, *words, "-L.", f"-Wl,-rpath,{Path.cwd()}", "-o", f"lib{name}.so")
    return f"./lib{name}.so"


def plugin(code, *flags, **options):
    return library("mine", code, SNIPPET, *flags, **options)


def fuzzable(code, *flags, **options):
    builtins = must(toolchain.CLANG, "--rtlib=compiler-rt", "-print-libgcc-file-name").strip()
    more = ["-fsanitize=fuzzer-no-link,address,undefined", "-shared-libasan", "-lstdc++", "-lm"]
    more += [f"-Wl,-rpath,{Path(builtins).parent},-u,LLVMFuzzerRunDriver"]
    archive = builtins.replace("clang_rt.builtins", "clang_rt.fuzzer_no_main")
    return plugin(code, archive, *more, *flags, compiler=toolchain.CLANG, **options)


def run(path, code=0, **keys):
    scenario = write_scenario(
        cluster=ONE_BROKER,
        workload=[{"process": "one-task", "rate": "2/s", "until": "2s"}],
        exporters=[{"id": "mine", "path": path, **keys}],
        verify="brief",
    )
    return waggle("run", scenario, "--seed", 1, *BRIEF, code=code)


def replay(path, *words, code=0):
    Path("job.life").write_text(JOB)
    return waggle("fuzz", path, "--replay", "job.life", *BRIEF, *words, code=code)


def passes_in_every_process(path):
    run(path)
    run(path, isolate="process")
    replay(path)


def joined(done):
    return " ".join(done.stdout.split())


# --- symbols

# Of Jansson, libyaml, libxml2 and zlib. Waggle itself calls the first three.
NAMES = ("json_string", "yaml_parser_parse", "xmlReadMemory", "crc32", "comment")
OWN = "\n".join(f"int {name}(void) {{ return {n}; }}" for n, name in enumerate(NAMES, 70))
USES = " ".join(f"if ({name}() != {n}) abort();" for n, name in enumerate(NAMES, 70))


def test_a_plugin_calls_its_own_functions():
    passes_in_every_process(plugin(f"{OWN}\nvoid on_record(void) {{ {USES} }}"))


def test_a_plugin_calls_the_functions_of_its_library():
    library("json", OWN)
    declared = "".join(f"int {name}(void);" for name in NAMES)
    passes_in_every_process(plugin(f"{declared} void on_record(void) {{ {USES} }}", "-ljson"))


def test_a_plugin_must_link_a_library_that_waggle_uses_too():
    code = '#include <jansson.h>\nvoid on_record(void) { json_decref(json_string("a")); }'
    said = waggle("plugin", "info", plugin(code), code=5).stderr
    assert "undefined symbol: json_" in said and "link the plugin with the library" in said
    passes_in_every_process(plugin(code, "-ljansson"))


# --- commands


@pytest.mark.parametrize("flags", [(), (ASAN,)])
def test_a_command_gets_the_users_variables_and_limits(flags):
    os.environ["UBSAN_OPTIONS"] = "print_summary=0"
    shows = "(env | grep -E 'SAN_OPT|PRELOAD|TUNABLES|WAGGLE_(SAVED|PLUGIN)'; ulimit -v)"
    Path("check.c").write_text("int main(void) { return 0; }\n")
    must(toolchain.CLANG, ASAN, "check.c", "-o", "check")
    run(plugin(NOTHING, *flags), sink={"assert": f"{shows} >{Path.cwd()}/seen && ./check"})
    assert Path("seen").read_text() == must("sh", "-c", shows)


# --- sanitizers


def test_the_minimal_runtime_stops_at_its_first_report():
    runtimes = must(toolchain.CLANG, "-print-runtime-dir").strip()
    flags = ["-fsanitize=undefined", "-fsanitize-minimal-runtime", "-shared-libsan"]
    flags += [f"-Wl,-rpath,{runtimes}"]
    code = "volatile int n = %d; void on_record(void) { volatile int sum = n + 1; }"
    passes_in_every_process(plugin(code % 1, *flags, compiler=toolchain.CLANG))
    path = plugin(code % (2**31 - 1), *flags, compiler=toolchain.CLANG)
    for failed in run(path, code=1), run(path, code=1, isolate="process"), replay(path, code=1):
        assert "mine.c:3" in failed.stdout


def test_the_minimal_runtime_need_not_be_linked():
    flags = ["-fsanitize=undefined", "-fsanitize-minimal-runtime"]
    code = "volatile int n = %d; void on_record(void) { volatile int sum = n + 1; }"
    run(plugin(code % 1, *flags, "-fno-sanitize-recover=all", compiler=toolchain.CLANG))
    path = plugin(code % (2**31 - 1), *flags, compiler=toolchain.CLANG)
    assert "mine.c:3" in run(path, code=1).stdout


def test_the_fuzzer_saves_no_finding_for_what_the_machine_does():
    code = """#include <signal.h>
    #include <string.h>
    void on_record(void) {
        char words[32] = "";
        FILE *command = fopen("/proc/self/cmdline", "r");
        fread(words, 1, sizeof words - 1, command);
        fclose(command);
        if (strcmp(words + sizeof "waggle", "__libfuzzer") == 0) raise(atoi(getenv("SIGNAL")));
    }"""
    path = fuzzable(code)
    os.environ["SIGNAL"] = str(signal.SIGKILL.value)
    killed = replay(path, code=3)
    assert "its process was ended by signal 9" in killed.stdout
    os.environ["SIGNAL"] = str(signal.SIGSTOP.value)
    stopped = replay(path, "--run-timeout", "1s", code=3)
    assert "the machine is too busy, or a process was stopped" in stopped.stdout
    assert not list(Path().rglob("finding.*"))


def test_options_cannot_switch_off_the_checks_of_the_heap():
    os.environ["ASAN_OPTIONS"] = "poison_heap=0"
    code = "void on_record(void) { volatile char *bytes = malloc(8); bytes[8] = 1; free(bytes); }"
    assert "heap-buffer-overflow" in run(plugin(code, ASAN), code=1).stdout


def test_a_sanitized_library_of_a_plain_plugin_is_checked():
    code = "int read_at(int i) { int *n = calloc(1, 4), v = n[i]; free(n); return v; }"
    library("core", code, ASAN)
    reads = "int read_at(int); void on_record(void) { read_at(%d); }"
    passes_in_every_process(plugin(reads % 0, "-lcore"))
    failed = run(plugin(reads % 1, "-lcore"), code=1)
    assert re.search(r"heap-buffer-overflow.* at core.c:3, in read_at", joined(failed))


def test_a_suppression_may_name_any_function_of_the_stack():
    code = "void touch(volatile char *lost) { if (lost) *lost = 1; }\n"
    code += "void lose(int n) { if (n > 0) lose(n - 1); else touch(malloc(9)); }"
    path = fuzzable(code + "\nvoid on_record(void) { lose(8); }")
    assert "memory leak" in replay(path, code=1).stdout
    Path("lsan.supp").write_text("leak:on_record\n")
    os.environ["LSAN_OPTIONS"] = f"suppressions={Path.cwd()}/lsan.supp"
    replay(path)
    assert "libFuzzer" in waggle("fuzz", path, "--runs", 20, *BRIEF).stdout


def test_memory_sanitizer_is_refused_with_a_remedy():
    done = run(plugin(NOTHING, "-fsanitize=memory", compiler=toolchain.CLANG), code=5)
    assert re.fullmatch(r"waggle: .*MemorySanitizer.*-fsanitize=address,undefined\n", done.stderr)


def test_a_runtime_that_lacks_a_function_is_named():
    code = (
        "void __asan_of_a_later_version(void);\nvoid on_record() { __asan_of_a_later_version(); }"
    )
    said = run(plugin(code, ASAN), code=5).stderr
    assert re.search(
        r"libasan.* another compiler .*__asan_of_a_later_version.*-shared-libsan", said
    )


def test_the_runtimes_of_two_compilers_are_named():
    library("core", "int read_at(int *n) { return *n; }", ASAN)
    code = "int read_at(int *); void on_record(void) { read_at(&(int){1}); }"
    said = run(fuzzable(code, "-lcore"), code=5).stderr
    assert re.search(r"both libasan\S* and libclang_rt.asan.* one compiler", said)


def test_a_runtime_that_crashes_every_program_is_named():
    crashes = "__attribute__((constructor)) static void start(void) { *(volatile int *)0 = 1; }"
    library("tsan", crashes + "\nvoid __tsan_init(void) {}")
    code = "void __tsan_init(void); void on_record(void) { __tsan_init(); }"
    said = run(plugin(code, "-ltsan"), code=5).stderr
    assert re.search(r"ThreadSanitizer, but no program can start .*libtsan.so.* compiler", said)


@pytest.mark.parametrize("flags", [(), ("-s", "-Wl,--gc-sections")])
def test_a_version_script_is_named_before_a_search_and_allows_a_replay(flags):
    Path("exports.map").write_text("{ global: waggle_exporter; local: *; };\n")
    path = fuzzable(NOTHING, "-Wl,--version-script=exports.map", *flags)
    done = waggle("fuzz", path, "--runs", 20, *BRIEF, code=2)
    assert "without a version script" in done.stderr and not done.stdout
    replay(path)


# --- findings


def test_a_finding_shows_the_calling_frames():
    path = plugin("void inner(void) { abort(); }\nvoid on_record(void) { inner(); }")
    lines = SNIPPET.read_text().splitlines()
    caller = next(n for n, line in enumerate(lines, 1) if "/* caller */" in line)
    frames = (
        f"at mine.c:3, in inner called by mine.c:4, in on_record, from {SNIPPET.name}:{caller},"
    )
    assert frames in joined(run(path, code=1))
    assert frames in joined(replay(path, code=1))


RUST = (
    "thread '<unnamed>' panicked at src/lib.rs:3:9:\nan error that was caught\n"
    "thread '<unnamed>' (77) panicked at src/lib.rs:7:5:\nindex out of bounds\n"
    "thread '<unnamed>' (77) panicked at core/src/panicking.rs:225:5:\n"
    "panic in a function that cannot unwind\n"
)
LIBCXX = "libc++abi: terminating due to uncaught exception of type std::range_error: too far\n"


@pytest.mark.parametrize(
    ("printed", "ending", "error"),
    [
        (RUST, "abort()", "panic at src/lib.rs:7:5: index out of bounds"),
        (RUST, "*(volatile int *)0 = 1", "SIGSEGV: null pointer dereference"),
        ("panic: send on closed channel\n", "abort()", "panic: send on closed channel"),
        (LIBCXX, "abort()", "uncaught std::range_error: too far"),
    ],
)
def test_a_finding_shows_the_message_of_a_panic(printed, ending, error):
    path = plugin(f"void on_record(void) {{ fputs({json.dumps(printed)}, stderr); {ending}; }}")
    assert f"error {error} at" in joined(run(path, code=1))
    assert f"error {error} at" in joined(run(path, code=1, isolate="process"))
    assert f"error {error} at" in joined(replay(path, code=1))


# --- coverage and the corpus

IN_CPP = """#include <regex>
#include <string>
template <typename T> bool is_huge(const T &text) {
    if (text.size() > 100000) {
        return std::regex_match(text.begin(), text.end(), std::regex("a+"));
    }
    return false;
}
extern "C" void on_record() {
    if (is_huge(std::string("a")) || is_huge(std::string_view("b"))) {
        puts("huge");
    }
}"""


@pytest.mark.costly
def test_the_coverage_of_cpp_has_each_line_once_and_in_order():
    must(toolchain.CLANG, "-c", "-fPIC", f"-I{ROOT}/engine/include", SNIPPET)
    builtins = Path(must(toolchain.CLANG, "--rtlib=compiler-rt", "-print-libgcc-file-name").strip())
    flags = ["-fsanitize=fuzzer-no-link,address,undefined", "-shared-libasan", "-std=c++17"]
    flags += [f"-Wl,-rpath,{builtins.parent},-u,LLVMFuzzerRunDriver", "with_snippet.o"]
    flags += [str(builtins).replace("clang_rt.builtins", "clang_rt.fuzzer_no_main")]
    path = library("mine", IN_CPP, *flags, compiler=toolchain.CLANGXX, suffix=".cpp")
    done = waggle("fuzz", path, "--runs", 20, "--out", "out", "--format", "json", *BRIEF)
    lines = [int(n) for n in re.findall(r"mine.cpp:(\d+)", Path("out/unreached.txt").read_text())]
    assert {7, 13} <= set(lines) and lines == sorted(set(lines)), lines
    coverage = json.loads(done.stdout)["coverage"]
    assert 0 < coverage["reached_lines"] == coverage["lines"] - len(lines)


def test_the_corpus_gets_inputs_that_add_coverage_and_loses_none():
    def search(path, code=0):
        words = ("--corpus", "kept", "--save", "kept", "--runs", 100, "--out", "out", *BRIEF)
        done = waggle("fuzz", path, "--format", "json", *words, code=code)
        return json.loads(done.stdout), {path.name for path in Path("kept").iterdir()}

    first, own = search(fuzzable(NOTHING))
    assert 2 <= len(own) <= 6 and not Path("out/new-coverage").exists()
    replayed = waggle("fuzz", "./libmine.so", "--replay", "kept", "--format", "json", *BRIEF)
    assert json.loads(replayed.stdout)["coverage"] == first["coverage"]

    # A build that crashes adds its finding, and removes nothing.
    in_fuzzer = 'void on_record(void) { if (getenv("WAGGLE_RUN_FOLDER")) abort(); }'
    _, with_finding = search(fuzzable(in_fuzzer), code=1)
    (finding,) = (name for name in with_finding - own if not name.startswith("covers-"))
    assert own <= with_finding

    # Without coverage of the failures, fewer inputs add some. The others stay.
    Path("ignored.txt").write_text("src:*with_snippet.c\n")
    _, last = search(fuzzable(NOTHING, "-fsanitize-coverage-ignorelist=ignored.txt"))
    assert last >= with_finding > {finding}
