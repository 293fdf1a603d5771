"""Sources that are compiled together mean the same as when each is compiled alone."""

import built
import pytest
from commands import must

PROJECT = f"""cmake_minimum_required(VERSION 4.4)
project(sample C)
set(CMAKE_C_STANDARD 23)
add_compile_options(-Wall -Wshadow -Werror)
file(GLOB sources sim/*.c)
add_executable(sample ${{sources}})
set_source_files_properties(sim/option.c PROPERTIES COMPILE_OPTIONS -DOPTION=1)
include({built.ROOT}/packaging/unity.cmake)
wg_unity(sample)
"""
# Each file gets a function with this body, which returns 1 if nothing leaked into the file.
TWINS = {
    "function": ("static int __attribute__((noinline))\none(void) { return 1; }", "return one();"),
    "variable": ("static int calls, first[2]; /* zero */", "return ++calls + first[1]++;"),
    "pointer": ("static int (*hook)(void);", "int was = !hook; hook = NAME; return was;"),
    "constant": ("enum { ZERO = 0,\n    ONE };", "return ONE;"),
    "tag": ("struct pair {\n    int a;\n};", "return (struct pair){1}.a;"),
    "fixed_tag": ("enum kind : unsigned char { NAME_1 = 1 };", "return NAME_1;"),
    "fixed_constant": ("enum NAME : unsigned char {\n    NONE,\n    SOME\n};", "return SOME;"),
    "fixed_unnamed": ("enum : long { LONG_ONE = 1 };", "return LONG_ONE;"),
    "constexpr": ("constexpr int unit = 1;", "return unit;"),
    "thread_local": ("thread_local static int visits;", "return ++visits;"),
    "attribute": ("[[gnu::noinline]] static int uno() { return 1; }", "return uno();"),
    "attribute_line": ("[[maybe_unused]]\nstatic int uses [[gnu::used]];", "return ++uses;"),
    "attribute_tag": ("struct [[gnu::packed]] box {\n    int a;\n};", "return (struct box){1}.a;"),
    "macro": ('#include "shared.h"\n#define LIMIT 1', "return LIMIT;"),
}
SHARED = """#pragma once
void shared(void);
enum small : char { FIXED };
constexpr int width = 2;
[[nodiscard]] int careful(void);
"""
SINGLES = {
    "other_limit": ('#include "limit.h"', "return LIMIT == 7;"),
    "own_pause": ("static int pause(int n) { return n; }", "return pause(1);"),
    "system": ("#include <unistd.h>", "return getpid() > 0;"),
    "own_shared": ("static int shared = 1;", "return shared;"),
    "own_fixed": ("static int FIXED = 1;", "return FIXED;"),
    "own_width": ("static int width = 1;", "return width;"),
    "own_careful": ("static int careful = 1;", "return careful;"),
    "option": ("", "return OPTION;"),
    "shadow": ("", "int one = 1; return one;"),
}


@pytest.mark.slow
@pytest.mark.parametrize("compiler", ["cc", "env cc"])
def test_private_names_and_macros_stay_private(folder, compiler):
    files = SINGLES | {f"{name}_{n}": twin for name, twin in TWINS.items() for n in (1, 2)}
    sources = folder / "sim"
    sources.mkdir()
    (sources / "limit.h").write_text("enum { LIMIT = 7 };\n")
    (sources / "shared.h").write_text(SHARED)
    for name, (declarations, body) in files.items():
        text = f"{declarations}\nint NAME(void) {{\n    {body}\n}}\n"
        (sources / f"{name}.c").write_text(text.replace("NAME", f"in_{name}"))
    declared = "".join(f"int in_{name}(void);\n" for name in files)
    printed = "".join(f'    printf("%d", in_{name}());\n' for name in files)
    main = f"#define _GNU_SOURCE\n#include <stdio.h>\n{declared}int main(void) {{\n{printed}}}\n"
    (sources / "main.c").write_text(main)
    (folder / "CMakeLists.txt").write_text(PROJECT)
    must("cmake", "-S", folder, "-B", "build", "-G", "Ninja", variables={"CC": compiler})
    must("cmake", "--build", "build")
    assert must(folder / "build/sample") == "1" * len(files)
    assert len(list(folder.rglob("*.c.o"))) <= 11
