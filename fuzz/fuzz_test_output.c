/* What an assertion has printed; a form feed separates its output from its standard error. */
#include "fuzz/fuzz.h"

#include "sim/storage_checks/tap.h"
#include "sim/storage_checks/test_output.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    text_view errors = {size == 0 ? "" : (const char *)data, size};
    text_view output = text_cut(&errors, '\f');
    struct text lines = {0};
    sim_failed_tests(output, errors, &lines);
    const char *problem = sim_unfinished_tests(output, errors);
    FUZZ_CHECK(problem == NULL || size > 0);
    struct sim_tap tap = sim_tap_read(output);
    FUZZ_CHECK(tap.passed + tap.failure_count <= output.len / strlen("ok"));
    FUZZ_CHECK(tap.failure_count == 0 || lines.len > 0);
    FUZZ_CHECK(tap.problem == NULL || problem != NULL);
    FUZZ_CHECK(!sim_all_tests_skipped(output, errors) || !tap.is_tap || tap.passed == 0);
    free(tap.failures);
    text_view rest = text_all(&lines);
    FUZZ_CHECK(rest.len == 0 || text_cut(&rest, '\n').len == 0);
    while (rest.len > 0) {
        text_view line = text_cut(&rest, '\n');
        FUZZ_CHECK(line.len > strlen("FAIL: ") && memcmp(line.ptr, "FAIL: ", 6) == 0);
    }
    text_free(&lines);
    return 0;
}
