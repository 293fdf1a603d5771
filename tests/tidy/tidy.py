#!/usr/bin/env python3
"""House rules that a machine can check: who may include whom, banned calls, line and function
length, codes of documents that readers lack, what the engine library may ask of the outside.

usage: tidy.py SOURCE_DIR [--engine-lib FILE...]   one line per finding; exits 1 if there is any
       tidy.py SOURCE_DIR --prune                  forgets old lines that are gone
       tidy.py --self-test                         proves that each rule still bites

Lines that broke the rules about length and codes before those rules stood are in old_lines.txt, by a
hash of their text: they may move, and whoever changes one mends it. The list only gets shorter."""
import hashlib
import os
import re
import subprocess
import sys
import tempfile

STAGES = ["logstream", "raft", "journal", "stream", "processing", "state", "snapshot", "exporting",
          "backup"]

# folder -> prefixes of quoted includes it may use (besides its own folder)
MAY_INCLUDE = {
    "engine/include": ["waggle/"],
    "engine/base": ["waggle/", "base/"],
    "engine/seams": ["waggle/", "base/", "seams/"],
    "engine/codec": ["waggle/", "base/", "codec/"],
    "engine/feel": ["waggle/", "base/", "codec/", "feel/"],
    **{f"engine/{s}": ["waggle/", "base/", "seams/", "codec/", f"{s}/"] for s in STAGES},
    "engine/processing": ["waggle/", "base/", "seams/", "codec/", "processing/", "feel/feel.h"],
    # the stream processor drives processing: the one pair of stages that meet directly
    "engine/stream": ["waggle/", "base/", "seams/", "codec/", "stream/", "processing/"],
    "engine/partition": ["waggle/", "base/", "seams/", "partition/", "raft/raft.h",
                         "stream/processor.h", "exporting/director.h",
                         "snapshot/snapshot_director.h", "backup/service.h", "codec/json_instant.h", "codec/json_reader.h"],
    "exporters": ["waggle/", "exporters/"],
    "reports": ["reports/"],
    # importers turn foreign dumps into our records
    "reports/import*": ["reports/", "codec/", "waggle/", "base/bytes.h"],
    "sim/os": [],
    "sim/secrets": ["sim/secrets/"],
    "sim/kernel": ["base/hash.h", "waggle/ids.h", "waggle/spare_blocks.h", "sim/kernel/"],
    "sim/world": ["base/", "waggle/", "sim/kernel/", "sim/world/", "exporters/loader/", "exporters/stdio/",
                  "exporters/process/", "codec/record_json.h", "codec/values.h", "sim/spec/scenario.h"],
    # stores for real use: no simulated run sees them
    "sim/store": ["waggle/", "sim/store/", "backup/backup_task.h"],
    "sim/store/setting.*": ["sim/store/", "sim/spring/spring_config.h"],
    "sim/store/selection.*": ["sim/store/", "backup/restore.h"],
    "sim/services": ["base/", "waggle/", "codec/", "sim/kernel/", "sim/services/",
                     "sim/base/facts.h", "sim/base/epoch.h", "sim/spec/scenario.h",
                     "sim/judges/"],
    # the search engine reads and writes JSON as its exporters do, but knows none of their rules
    "sim/services/search": ["base/hash.h", "codec/record_json.h", "sim/services/", "exporters/common/text.h",
                            "exporters/common/json_scan.h", "exporters/common/dates.h"],
    "sim/world/plugin_http*": ["waggle/", "sim/world/", "sim/services/", "sim/base/grow.h"],
    "sim/world/plugin_door*": ["waggle/", "sim/world/", "sim/services/", "sim/base/grow.h",
                               "sim/os/http_door.h", "exporters/process/"],
    "sim/store/real_sink*": ["sim/store/", "sim/services/services.h", "sim/base/grow.h"],
    "sim/live": ["waggle/", "sim/"],
    "sim/faults": ["waggle/", "sim/"],
    "sim/workload": ["feel/feel.h", "waggle/", "base/", "codec/", "sim/kernel/", "sim/world/", "sim/workload/",
                     "sim/spec/scenario.h"],
    # judges share no code with the engine
    "sim/judges": ["waggle/", "sim/base/facts.h", "sim/base/epoch.h", "sim/judges/"],
    "sim/scenario": ["waggle/node.h", "waggle/ids.h", "sim/faults/fault.h",
                     "sim/kernel/node_set.h", "sim/scenario/",
                     "sim/judges/judge.h", "sim/judges/invariants.h"],
    # a BPMN file is compiled where it is read, so that errors can name its lines
    "sim/scenario/bpmn*": ["sim/scenario/", "codec/process_model.h", "feel/feel.h"],
    "sim/cluster/general_processes*": ["sim/", "codec/process_model.h"],
    "sim/kit": ["waggle/", "base/", "codec/", "sim/", "reports/"],
    "sim/scenario/load_records*": ["sim/scenario/", "codec/", "reports/import_"],
    "sim/run/expectations*": ["sim/", "reports/result.h", "reports/figures.h", "reports/text.h"],
    "sim/run": ["waggle/", "reports/text.h", "base/hash.h", "codec/values.h", "seams/log_writer.h", "sim/",
                "reports/result.h"],
    "sim/cluster": ["waggle/", "base/hash.h", "codec/values.h", "seams/log_writer.h", "sim/",
                    "reports/result.h"],
    "sim/operator": ["waggle/", "base/hash.h", "codec/values.h", "seams/log_writer.h", "sim/",
                     "reports/result.h"],
    "sim/operator/restore*": ["sim/", "waggle/", "backup/restore.h"],
    "sim/operator/points*": ["sim/", "waggle/", "codec/backup_manifest.h"],
    "sim/story": ["waggle/", "codec/values.h", "sim/", "reports/"],
    "sim/shrink": ["sim/shrink/", "sim/scenario/", "sim/faults/fault.h", "reports/"],
    "sim/cli": ["sim/", "reports/", "waggle/"],
    "sim/cli/preload*": ["sim/", "reports/", "exporters/loader/private_copy.h"],
    "sim/cli/cmd_plugin_libfuzzer*": ["sim/", "reports/", "exporters/loader/private_copy.h"],
    "sim/scenario/stand_in*": ["waggle/record.h"],
    "sim/cli/cmd_exporters*": ["sim/cli/", "exporters/process/"],
    # `record` and `journal` are tools over the formats themselves
    "sim/cli/cmd_record*": ["sim/", "reports/", "waggle/", "codec/", "base/"],
    "sim/cli/cmd_journal*": ["sim/", "reports/", "waggle/", "codec/", "base/", "seams/", "journal/"],
    "sim/cli/journal_*": ["sim/", "reports/", "waggle/", "codec/", "base/", "seams/", "journal/"],
    "sim/cli/cmd_backup*": ["sim/", "reports/", "waggle/", "codec/", "base/", "backup/backup_task.h"],
    "sim/cli/restore_*": ["sim/", "reports/text.h", "waggle/", "seams/"],
    "sim/cli/cmd_restore*": ["sim/", "reports/", "waggle/", "codec/", "base/", "backup/"],
    "sim/cli/backup_*": ["sim/", "reports/", "waggle/", "codec/", "base/", "journal/",
                         "backup/backup_task.h"],
    "sim/cli/record_*": ["sim/", "reports/", "waggle/", "codec/", "base/"],
}

OS_USERS = ("sim/cli/", "sim/kit/", "sim/run/", "sim/scenario/", "sim/store/")

# low enough for every folder of the simulator
SIM_MAY_INCLUDE = ("sim/secrets/", "exporters/loader/references.h")

BANNED = ["time", "clock_gettime", "gettimeofday", "rand", "random", "srand", "getrandom", "socket",
          "sleep", "usleep", "nanosleep", "pthread_create", "getenv", "secure_getenv", "qsort",
          "setlocale", "strtok", "gmtime", "localtime"]
# where the outside world is the job: the command itself and what it starts
BAN_EXEMPT = ["sim/cli/", "sim/os/",
              "sim/store/", "sim/live/", "exporters/faulty/", "exporters/loader/", "bench/", "fuzz/", "tests/",
              "sim/secrets/environment.c"]
ENGINE_BANNED = BANNED + ["malloc", "calloc", "realloc", "free", "fopen", "open", "printf", "fprintf",
                          "snprintf", "abort", "exit"]
DLOPEN_HOME = ("exporters/loader/", "sim/os/late.c", "sim/os/http_door.c")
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
                  "__cpu_indicator_init", "_GLOBAL_OFFSET_TABLE_", "strchr", "bcmp"}

COMMENT = re.compile(r"/\*.*?\*/|//[^\n]*", re.S)
STRING = re.compile(r'"(?:\\.|[^"\\\n])*"')


def folder_rule(path):
    best = None
    for folder in MAY_INCLUDE:
        prefix = folder[:-1] if folder.endswith("*") else folder + "/"
        if path.startswith(prefix) and (best is None or len(folder) > len(best)):
            best = folder
    return best


def check_includes(path, text, out):
    rule = folder_rule(path)
    if rule is None:
        return
    own = os.path.dirname(path)
    for number, line in enumerate(text.split("\n"), 1):
        m = re.match(r'\s*#include "([^"]+)"', line)
        if not m:
            continue
        inc = m.group(1)
        if "/" not in inc or os.path.dirname(inc) == own:
            continue
        if path.startswith("sim/") and inc.startswith(SIM_MAY_INCLUDE):
            continue
        if inc.startswith("sim/os/") and path.startswith(OS_USERS):
            continue
        if not any(inc.startswith(p) for p in MAY_INCLUDE[rule]):
            out.append(f"{path}:{number}: {rule} must not include {inc}")


def check_bans(path, code, out):
    if any(path.startswith(p) for p in BAN_EXEMPT):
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
        if line.endswith("{") and line[:1].isalpha() and "(" in line and start is None:
            start = number
        elif line.startswith("}"):
            if start is not None and number - start + 1 > MAX_FUNCTION:
                out.append(f"{path}:{start}: function of {number - start + 1} lines")
            start = None


def strip(text):
    blank = lambda m: re.sub(r"[^\n]", " ", m.group(0))
    return STRING.sub('""', COMMENT.sub(blank, text))


def check_file(path, text, old=frozenset()):
    out = []
    check_lines(path, text, old, out)
    if path.endswith((".c", ".h")):
        code = strip(text)
        check_functions(path, code, out)
        if not path.startswith("tests/"):
            check_includes(path, text, out)
            check_bans(path, code, out)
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
        ("sim/judges/x.c", '#include "waggle/codec/frame.h"\n', "must not include"),
        ("sim/run/x.c", "void f(void) {\n    dlopen(0, 1);\n}\n", "dlopen belongs"),
        ("sim/run/x.c", "int f(int a) {\n" + "    a++;\n" * 69 + "}\n", "function of 71 lines"),
        ("sim/run/x.c", "x" * 101 + "\n", "line of 101"),
        ("tests/unit/x.c", "x" * 101 + "\n", "line of 101"),
        ("engine/raft/x.c", "/* cleared by a new term (reference: protocol) */\n", "readers lack"),
        ("engine/raft/x.c", "/* two in flight, engine 1.7 */\n", "readers lack"),
        ("engine/raft/x.c", "/* two in flight [1.7] */\n", "readers lack"),
        ("sim/run/x.h", "/* bug-F03 */\n", "readers lack"),
        ("sim/run/x.h", "/* not after a restart (S05). */\n", "readers lack"),
        ("scenarios/x.yaml", "# as DESIGN D5 says\n", "readers lack"),
    ]
    bad = 0
    for path, text, want in cases:
        found = check_file(path, text)
        if not any(want in f for f in found):
            print(f"self-test: rule does not bite: {want!r} on {path}: {found}")
            bad += 1
    old = "x" * 101
    clean = check_file("engine/raft/x.c", '#include "raft/raft.h"\n/* time() */\nint f(void) {\n    return 0;\n}\n')
    clean += check_file("sim/run/x.c", "int f(int a) {\n" + "    a++;\n" * 68 + "}\n" + old + "\n", {hash_of(old)})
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
    print(f"{len(cases) + 2 - bad} passed, {bad} failed")
    return bad


def texts(root):
    """Path and text of all that rules speak of."""
    for top in ["engine", "exporters", "sim", "reports", "fuzz", "bench", "tests", "script", "scenarios", "docs"]:
        for directory, _, names in sorted(os.walk(os.path.join(root, top))):
            for name in sorted(names):
                full = os.path.join(directory, name)
                if name.endswith(CODES_IN) or top == "script" and not name.endswith(".pyc"):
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


def main():
    if sys.argv[1:] == ["--self-test"]:
        return 1 if self_test() else 0
    root = sys.argv[1]
    if sys.argv[2:] == ["--prune"]:
        prune(root)
        return 0
    libs = sys.argv[3:] if len(sys.argv) > 3 and sys.argv[2] == "--engine-lib" else []
    findings, files, old = [], 0, read_old()
    for path, text in texts(root):
        findings += check_file(path, text, old)
        files += 1
    if libs:
        findings += check_engine_symbols(libs)
    for finding in findings:
        print(finding)
    if any(": line of " in finding for finding in findings):
        print("to wrap line N of a file, comments too: clang-format-14 -i --lines=N:N FILE")
    print(f"tidy: {files} files, {len(findings)} findings")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
