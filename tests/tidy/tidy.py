#!/usr/bin/env python3
"""House rules that a machine can check: who may include whom, banned calls, line and function
length, codes of documents that readers lack, what the engine library may ask of the outside,
files that the product does not use, retired words (retired_words.txt).

usage: tidy.py SOURCE_DIR [--libraries FILE...]    one line per finding; exits 1 if there is any
       tidy.py SOURCE_DIR --prune                  forgets old lines that are gone
       tidy.py --self-test                         proves that each rule still bites

Lines that broke the rules about length and codes before those rules stood are in old_lines.txt, by a
hash of their text: they may move, and whoever changes one fixes it. The list only gets shorter."""
import hashlib
import itertools
import os
import re
import subprocess
import sys
import tempfile

import exemptions
import layers
import symbols
import unused
import vocabulary

BANNED = ["time", "clock_gettime", "gettimeofday", "rand", "random", "srand", "getrandom", "socket",
          "sleep", "usleep", "nanosleep", "pthread_create", "getenv", "secure_getenv", "qsort",
          "setlocale", "strtok", "gmtime", "localtime"]
# where the outside world is the job: the command itself and what it starts
BAN_EXEMPT = ["sim/os/", "sim/sinks/real_sink/", "sim/zeebe/store/", "sim/zeebe/formats/",
              "sim/zeebe/backup/", "sim/sweep/", "sim/kit/", "sim/cli/", "exporters/faulty/",
              "exporters/loader/", "exporters/process/sanitizer_setup.c",
              "exporters/process/signal_stack.c", "bench/", "fuzz/", "tests/", "sim/sinks/tcp_proxy/sockets.c",
              "sim/sinks/database/", "exporters/clock-hook/", "sim/exporter_host/clock/",
              "exporters/fuzz-hook/", "exporters/harness/", "exporters/guard-hook/",
              "sim/exporter_host/sink_access/own_children.c",
              # these read where scratch files go and how much memory a worker gets
              "sim/base/scratch_file.c", "sim/base/limit.c",
              # this reads where observations for tests go
              "sim/storage_checks/experiments/recorder.c",
              # these read settings that change only the text for people
              "sim/base/verbose.c", "sim/base/junit_caller.c"]
BAN_STILL = ("sim/sweep/swarm/", "sim/sweep/capacity/")  # they must be deterministic
ENGINE_BANNED = BANNED + ["malloc", "calloc", "realloc", "free", "fopen", "open", "printf", "fprintf",
                          "snprintf", "abort", "exit"]
DLOPEN_HOME = ("exporters/loader/", "sim/os/", "sim/sinks/database/library.c",
               "sim/base/scratch.c")  # the checkers use the last
# Releases end at the loader, and at the header of a recording (sim/world/spec/old_behaviour.h).
RELEASES = re.compile(r"\b(?:SIM_RELEASE|sim_release_)\w*|\bdefaults_of\b|\bold\.\w+ *[&|]?=(?!=)")
RELEASES_HOME = ("sim/base/release.", "sim/scenario/migration.", "sim/scenario/old_settings.",
                 "sim/scenario/release_evidence.", "sim/sweep/recording_header.",
                 "sim/exporter_host/isolation/plugin_tape.c")
RELEASE_LABEL_USERS = ("sim/world/spec/scenario.h", "sim/run/result.c")  # it only gets printed
MAX_LINE = 100
MAX_FUNCTION = 70

# Sections of notes, numbers of bugs and rules: say the reason in words instead.
CODES = re.compile(r"\breference:|\b(?:engine|protocol|exporters|backup) \d+\.\d|\bDESIGN\b|"
                   r"\bbug[- ][A-Z]\d\d\b|\binv[- ][J\d]\d*\b|\[[1-9]\d?\.\d+\]|[(,] ?[A-Z]\d\d[),;]")
CODES_IN = (".c", ".h", ".py", ".sh", ".md", ".yaml", ".txt")
CODES_EXEMPT = ["tests/conformance/", "tests/mutants/", "tests/tidy/", "fuzz/corpus/"]  # codes with a table
OLD_LINES = os.path.join(os.path.dirname(os.path.abspath(__file__)), "old_lines.txt")

# what the engine may ask of the C library
ENGINE_SYMBOLS = {"memcpy", "memset", "memcmp", "memmove", "strlen", "strcmp", "strncmp", "memchr",
                  "__stack_chk_fail", "__memcpy_chk", "__memset_chk", "__cpu_model",
                  "__cpu_indicator_init", "_GLOBAL_OFFSET_TABLE_", "strchr", "strrchr", "bcmp",
                  "__popcountdi2"}  # what gcc makes of __builtin_popcount

COMMENT = re.compile(r"/\*.*?\*/|//[^\n]*", re.S)
STRING = re.compile(r'"(?:\\.|[^"\\\n])*"')


def check_bans(path, code, out):
    if any(path.startswith(p) for p in BAN_EXEMPT) and not path.startswith(BAN_STILL):
        return
    banned = ENGINE_BANNED if path.startswith("engine/") else BANNED
    pattern = re.compile(r"(?<![\w.>])(" + "|".join(banned) + r")\s*\(")
    for number, line in enumerate(code.split("\n"), 1):
        for m in pattern.finditer(line):
            if path.startswith("engine/") and re.search(r"\(\*\s*$", line[:m.start()]):
                continue  # a function pointer's name
            out.append(f"{path}:{number}: banned call {m.group(1)}()")
    if "dlopen" in code and not path.startswith(DLOPEN_HOME):
        out.append(f"{path}: dlopen belongs to {DLOPEN_HOME[0]}")


def check_releases(path, code, out):
    for found in () if path.startswith(RELEASES_HOME) else RELEASES.finditer(code):
        if found[0] != "defaults_of" or path not in RELEASE_LABEL_USERS:
            number = code.count("\n", 0, found.start()) + 1
            out.append(f"{path}:{number}: {found[0]}: only the loader and recordings know releases")


def hash_of(line):
    return hashlib.sha1(line.strip().encode()).hexdigest()[:12]


def check_lines(path, text, old, out):
    """Length and codes, but for old lines."""
    for number, line in enumerate(text.split("\n"), 1):
        faults = []
        if len(line) > MAX_LINE and path.endswith((".c", ".h")):
            faults.append(f"{path}:{number}: line of {len(line)} characters")
        code = CODES.search(line)
        if code and not any(path.startswith(p) for p in CODES_EXEMPT):
            faults.append(f"{path}:{number}: \"{code.group(0)}\" points to a document that readers lack")
        if faults and hash_of(line) not in old:
            out += faults


def check_functions(path, code, out):
    start = None
    for number, line in enumerate(code.split("\n"), 1):
        if line.endswith("{") and (line[:1].isalpha() or line[:2] == "[[") and "(" in line and start is None:
            start = number
        elif line.startswith("}"):
            if start is not None and number - start + 1 > MAX_FUNCTION:
                out.append(f"{path}:{start}: function of {number - start + 1} lines")
            start = None


def strip(text):
    blank = lambda m: re.sub(r"[^\n]", " ", m.group(0))
    return STRING.sub('""', COMMENT.sub(blank, text))


def check_file(path, text, old=frozenset()):
    out = vocabulary.check(path, text)
    if path.endswith(CODES_IN) or path.startswith("script/"):
        check_lines(path, text, old, out)
    if path.endswith((".c", ".h")):
        code = strip(text)
        check_functions(path, code, out)
        if not path.startswith("tests/"):
            out += layers.check_includes(path, text)
            check_bans(path, code, out)
            check_releases(path, code, out)
    return out


def check_engine_symbols(objects):
    defined, undefined = set(), set()
    for obj in objects:
        listing = subprocess.run(["nm", "--portability", obj], capture_output=True, text=True,
                                 check=True).stdout
        for line in listing.split("\n"):
            parts = line.split()
            if len(parts) < 2 or line.endswith(":"):
                continue
            (undefined if parts[1] in "Uw" else defined).add(parts[0])
    outside = {s for s in undefined - defined
               if s not in ENGINE_SYMBOLS and not s.startswith(("__asan", "__ubsan", "__gcov", "__tsan", "__sanitizer"))}
    return [f"engine library: references {s}, which is not on the short list" for s in sorted(outside)]


def self_test():
    cases = [
        ("engine/raft/x.c", '#include "journal/journal.h"\n', "must not include"),
        ("engine/raft/x.c", "int f(void) {\n    return rand();\n}\n", "banned call rand"),
        ("engine/raft/x.c", "void *f(void) {\n    return malloc(1);\n}\n", "banned call malloc"),
        ("sim/world/x.c", "long f(void) {\n    return time(0);\n}\n", "banned call time"),
        ("sim/judges/x.c", '#include "waggle/codec/frame.h"\n', "independent of engine/codec"),
        ("sim/run/x.c", '#include "raft/raft.h"\n', "not a public header"),
        ("sim/run/x.c", '#include "../cli/cli.h"\n', "higher layer"),
        ("sim/zeebe/backup/x.c", '#include "sim/run/cluster/cluster.h"\n', "group zeebe may not"),
        ("sim/zeebe/formats/x.c", '#include "sim/world/sim_disk.h"\n', "group zeebe may not"),
        ("sim/sweep/x.c", '#include "sim/kit/target/plan.h"\n', "higher layer"),
        ("sim/sinks/search_checks/x.c", '#include "exporters/common/dates.h"\n', "independent of"),
        ("sim/sweep/swarm/x.c", "long f(void) {\n    return time(0);\n}\n", "banned call time"),
        ("sim/run/x.c", "bool old = release < SIM_RELEASE_0_11;\n", "know releases"),
        ("sim/run/x.c", "bool old = scenario->defaults_of[0] != 0;\n", "know releases"),
        ("sim/kit/x.c", "void f(void) {\n    scenario->old.far_guesses = true;\n}\n", "know releases"),
        ("sim/new/x.c", "", "in no layer"),
        ("sim/run/x.c", "void f(void) {\n    dlopen(0, 1);\n}\n", "dlopen belongs"),
        ("sim/run/x.c", "int f(int a) {\n" + "    a++;\n" * 69 + "}\n", "function of 71 lines"),
        ("sim/run/x.c", "[[noreturn]] void f(int a) {\n" + "    a++;\n" * 69 + "}\n", "function of 71 lines"),
        ("sim/run/x.c", "x" * 101 + "\n", "line of 101"),
        ("tests/unit/x.c", "x" * 101 + "\n", "line of 101"),
        ("engine/raft/x.c", "/* cleared by a new term (reference: protocol) */\n", "readers lack"),
        ("engine/raft/x.c", "/* two in flight, engine 1.7 */\n", "readers lack"),
        ("engine/raft/x.c", "/* two in flight [1.7] */\n", "readers lack"),
        ("sim/run/x.h", "/* bug-F03 */\n", "readers lack"),
        ("sim/run/x.h", "/* not after a restart (S05). */\n", "readers lack"),
        ("scenarios/x.yaml", "# as DESIGN D5 says\n", "readers lack"),
        ("docs/x.md", "Run it.\nThen mend the exporter.\n", 'x.md:2: retired word "mend"; write: fix'),
        ("README.md", "When a judge\nspeaks, the run fails.\n", 'retired word "judge speaks"'),
        ("sim/run/x.c", 'char *s = "it starts\\nAnew.";\n', 'retired word "Anew"'),
        ("sim/run/x.c", 'char c = \'"\', *s = "runs foreign "\n    "code";\n', 'x.c:1: retired word "foreign code"'),
        ("exporters/x/X.java", 'String s = "flaky or firm";\n', 'retired word "firm"'),
        ("script/x", 'echo "mended"\n', 'retired word "mended"'),
        ("scenarios/x.yaml", "name: x\nquestion: Is it found out?\n", 'x.yaml:2: retired word "found out"'),
    ]
    bad = 0
    for path, text, want in cases:
        found = check_file(path, text)
        if not any(want in f for f in found):
            print(f"self-test: rule does not bite: {want!r} on {path}: {found}")
            bad += 1
    # Of two layers that include each other, at least one is rejected: no cycle can pass.
    include = lambda a, b: layers.objection(f"{a}/x.c", f"{b}/y.h")
    for a, b in itertools.combinations(layers.ORDER, 2):
        if not include(a, b) and not include(b, a):
            print(f"self-test: a cycle between {a} and {b} passes")
            bad += 1
    old = "x" * 101
    clean = check_file("engine/raft/x.c", '#include "raft/raft.h"\n/* time() */\nint f(void) {\n    return 0;\n}\n')
    clean += check_file("sim/run/x.c", "int f(int a) {\n" + "    a++;\n" * 68 + "}\n" + old + "\n", {hash_of(old)})
    # Released names, comments, identifiers and longer words are not retired words.
    clean += check_file("docs/x.md", "Confirm `mendAfter`, `firm`, --no-foreign-code and starts-anew.\n")
    clean += check_file("sim/run/x.c", '/* "mend" it */\nint anew; // "firm"\nchar *key = "mendAfter";\n')
    if clean:
        print(f"self-test: clean file reported: {clean}")
        bad += 1
    with tempfile.TemporaryDirectory() as d:
        src, obj = os.path.join(d, "a.c"), os.path.join(d, "a.o")
        with open(src, "w", encoding="utf-8") as f:
            f.write("int puts(const char *); int f(void); int f(void) { return puts(\"\"); }\n")
        subprocess.run(["gcc", "-c", src, "-o", obj], check=True)
        if not check_engine_symbols([obj]):
            print("self-test: symbol check does not bite")
            bad += 1
        if not unused.check_unused([obj]):
            print("self-test: an unused file is not found")
            bad += 1
        if not symbols.self_test(d):
            print("self-test: a symbol of a higher layer is not found")
            bad += 1
    print(f"{len(cases) + 5 - bad} passed, {bad} failed")
    return bad


def texts(root):
    """Path and text of all that rules speak of."""
    for name in sorted(os.listdir(root)):
        if name.endswith(".md"):
            with open(os.path.join(root, name), encoding="utf-8") as f:
                yield name, f.read()
    for top in ["engine", "exporters", "sim", "reports", "fuzz", "bench", "tests", "script", "scenarios", "docs",
                "packaging"]:
        for directory, _, names in sorted(os.walk(os.path.join(root, top))):
            for name in sorted(names):
                full = os.path.join(directory, name)
                if name.endswith(CODES_IN + vocabulary.SUFFIXES) or top == "script" and not name.endswith(".pyc"):
                    with open(full, encoding="utf-8", errors="replace") as f:
                        yield os.path.relpath(full, root), f.read()


def read_old():
    with open(OLD_LINES, encoding="utf-8") as f:
        return {line.strip() for line in f if not line.startswith("#")}


def prune(root):
    here = {hash_of(line) for _, text in texts(root) for line in text.split("\n")
            if len(line) > MAX_LINE or CODES.search(line)}
    with open(OLD_LINES, encoding="utf-8") as f:
        lines = f.readlines()
    kept = [line for line in lines if line.startswith("#") or line.strip() in here]
    with open(OLD_LINES, "w", encoding="utf-8") as f:
        f.writelines(kept)
    print(f"{len(lines) - len(kept)} old lines are gone, {len(kept)} are left")


def changed_files(root):
    """Under `script/test --changed`. None means all files, also if the rules have changed."""
    if "WAGGLE_CHANGED_SINCE" not in os.environ:
        return None
    sys.path.append(os.path.join(root, "script", "lib"))
    import changes

    paths = changes.changed_files(os.environ["WAGGLE_CHANGED_SINCE"])
    return None if any(path.startswith("tests/tidy/") for path in paths) else set(paths)


def main():
    if sys.argv[1:] == ["--self-test"]:
        return 1 if self_test() or not exemptions.self_test() else 0
    root = sys.argv[1]
    if sys.argv[2:] == ["--prune"]:
        prune(root)
        return 0
    libs = sys.argv[3:] if len(sys.argv) > 3 and sys.argv[2] == "--libraries" else []
    findings, files, old = layers.check_folders(root), 0, read_old()
    changed = changed_files(root)
    for path, text in texts(root):
        if changed is None or path in changed:
            findings += check_file(path, text, old)
            files += 1
    findings += exemptions.check(exemptions.read_sources(root), exemptions.LIMITS)
    if libs:
        findings += check_engine_symbols([lib for lib in libs if "/engine/" in lib])
        findings += unused.check_unused(libs)
        objects = symbols.objects_of(root, os.path.commonpath(libs))
        findings += symbols.check_objects(objects, symbols.names_at_seams(root))
    for finding in findings:
        print(finding)
    if any(": line of " in finding for finding in findings):
        print("to wrap line N of a file, comments too: clang-format -i --lines=N:N FILE")
    print(f"tidy: {files} files, {len(findings)} findings")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
