/* The error and places in the reports of sanitizers and the C library. With seeds: other output
 * around a report changes nothing, and damaged reports satisfy the fuzz target. */
#include "reports/findings/evidence.h"
#include "sim/base/text.h"
#include "sim/exporter_host/evidence/native_report.h"
#include "tests/unit/world/seeded_damage.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define IN_PLUGIN " (/proc/7/fd/5+0x1a40)\n"
#define IN_HOST "    #3 0x55b408dc71c1 in call /src/sim/calls.c:9 (/usr/bin/waggle+0x11c1)\n"
#define IN_LIBC "    #0 0x7f3558a45471 in __GI_abort stdlib/abort.c:79\n"
#define FOUR_TIMES(text) text text text text
#define LONG_TYPE FOUR_TIMES(FOUR_TIMES("std::pair<std::__cxx11::basic_string<char>, int>; "))

static const struct sample {
    const char *report, *error, *place, *allocated, *released;
} samples[] = {
    {"==7==ERROR: AddressSanitizer: heap-use-after-free on address 0x602000000011 at pc 0x7f17\n"
     "READ of size 1 at 0x602000000011 thread T0\n"
     "    #0 0x7f17f21a1a40 in flush /my files/a.c:11:27" IN_PLUGIN IN_HOST
     "\nfreed by thread T0 here:\n"
     "    #0 0x7fc6602d3932 in free (/usr/lib/libclang_rt.asan-x86_64.so+0xd3932) (BuildId: 2c)\n"
     "    #1 0x7f17f21a19bf in drop /src/a.c:5" IN_PLUGIN
     "\npreviously allocated by thread T0 here:\n"
     "    #0 0x7f17f1ab89cf in malloc ../../src/libsanitizer/asan/asan_malloc_linux.cpp:69\n"
     "    #1 0x7f17f21a1992 in keep /src/a.c:3\nSUMMARY: AddressSanitizer: heap-use-after-free\n",
     "AddressSanitizer: heap-use-after-free (read)", "a.c:11, in flush", "a.c:3, in keep",
     "a.c:5, in drop"},
    {"==7==ERROR: AddressSanitizer: attempting double-free on 0x602000000010 in thread T0:\n"
     "    #0 0x7f17f21a1a40 in drop <null>" IN_PLUGIN "freed by thread T0 here:\n" IN_LIBC IN_HOST,
     "AddressSanitizer: attempting double-free",
     "5+0x1a40, in drop (compile with -g to see the line)", NULL, WG_RELEASED_BY_HOST},
    {"==7==ERROR: LeakSanitizer: detected memory leaks\n\n"
     "Direct leak of 80 byte(s) in 1 object(s) allocated from:\n" IN_HOST
     "\nDirect leak of 8 byte(s) in 2 object(s) allocated from:\n"
     "    #1 0x7f66bed74992 in fail /src/a.c:71" IN_PLUGIN,
     "memory leak of 8 byte(s) in 2 object(s)", "a.c:71, in fail", NULL, NULL},
    {"src/a.c:14:9: runtime error: load of misaligned address 0x602000000011 for type 'int'\n"
     "0x602000000011: note: pointer points here\n 00 00\n    ^\n"
     "SUMMARY: UndefinedBehaviorSanitizer: undefined-behavior src/a.c:14:9\n",
     "UndefinedBehaviorSanitizer: load of misaligned address 0x... for type 'int'", "a.c:14", NULL,
     NULL},
    {"a.c:4:2: runtime error: division by zero\n    #0 0x7f17f21a1a40 in mean /src/a.c:4" IN_PLUGIN,
     "UndefinedBehaviorSanitizer: division by zero", "a.c:4, in mean", NULL, NULL},
    {"waggle: a.c:15: flush: Assertion `count > 0' failed.\n==7== ERROR: libFuzzer: deadly "
     "signal\n" IN_LIBC "    #1 0x7f355940db3e in fuzzer::Fuzzer::CrashCallback() <null>" IN_PLUGIN
     "    #2 0x7f355940db3e in flush /src/a.c:15" IN_PLUGIN,
     "assertion `count > 0' failed.", "a.c:15, in flush", NULL, NULL},
    {"terminate called after throwing an instance of 'std::out_of_range'\n  what():  no row\n"
     "==7==ERROR: Waggle: SIGABRT\n" IN_LIBC
     "    #1 0x7f3d01df2588 in std::vector<int>::at(long) /usr/include/c++/12/vector:9" IN_PLUGIN
     "    #2 0x7f3d01df2235 in Batch::row(int, char const*) const /src/a.cc:8" IN_PLUGIN,
     "uncaught std::out_of_range: no row", "a.cc:8, in Batch::row", NULL, NULL},
    {"WARNING: ThreadSanitizer: data race (pid=7)\n  Read of size 4 at 0x7f0a by main thread:\n"
     "    #0 add /src/a.c:18 (a.so+0x37a1)\n\n  Previous write of size 4 at 0x7f0a by thread T1:\n"
     "    #0 <null> <null> (libstdc++.so.6+0xd44a2)\n    #1 work /src/a.c:30 (a.so+0x3630)\n",
     "ThreadSanitizer: data race with a.c:30, in work", "a.c:18, in add", NULL, NULL},
    {"/usr/include/v.h:9: at() [with T = " LONG_TYPE "]: Assertion 'n < size()' failed.\n"
     "==7==ERROR: Waggle: SIGABRT\n" IN_LIBC "    #1 0x7f3d01df2235 in row /src/a.cc:8" IN_PLUGIN,
     "assertion 'n < size()' failed.", "a.cc:8, in row", NULL, NULL},
    {"free(): invalid pointer\n", "free(): invalid pointer", NULL, NULL, NULL},
};
enum { SAMPLES = sizeof samples / sizeof *samples };

static const char *const other_lines[] = {"\n",
                                          "ERROR: the sink is down\n",
                                          "#12\tNEW cov: 5\n",
                                          "runtime error: none\n",
                                          "12:00:01 worker: runtime error: no reply\n",
                                          "rules.lua:3:7: runtime error: no rule\n",
                                          "Assertion holds\n",
                                          "malloc(): Cannot allocate memory\n"};

static void expect_text(const char *actual, const char *expected) {
    assert_string_equal(actual != NULL ? actual : "-", expected != NULL ? expected : "-");
}

static void add_other_lines(struct text *output) {
    for (uint64_t count = draw(4); count > 0; count--) {
        text_add(output, other_lines[draw(sizeof other_lines / sizeof *other_lines)]);
    }
}

static void the_first_report_is_read(void **unused) {
    (void)unused;
    for (int i = 0; i < 50 * SAMPLES; i++) {
        const struct sample *sample = &samples[i % SAMPLES];
        struct wg_evidence *evidence = sim_must_zeros(sizeof *evidence);
        struct text output = {0};
        add_other_lines(&output);
        assert_false(sim_evidence_add_native(evidence, text_terminate(&output), NULL));
        text_add(&output, sample->report);
        add_other_lines(&output);
        text_add(&output, sample->place != NULL && draw(2) == 0 ? samples[0].report : "");
        assert_true(sim_evidence_add_native(evidence, text_terminate(&output), NULL));
        expect_text(evidence->error, sample->error);
        expect_text(evidence->place, sample->place);
        expect_text(evidence->allocated, sample->allocated);
        expect_text(evidence->released, sample->released);
        struct memory_file file = memory_file_of(output.ptr, output.len);
        feed_damaged(&file);
        close(file.fd);
        wg_evidence_free(evidence);
        text_free(&output);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(the_first_report_is_read)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
