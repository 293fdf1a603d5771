/* What an assertion has printed; a form feed separates its output from its standard error. */
#include "fuzz/fuzz.h"

#include "sim/storage_checks/test_output.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    text_view errors = {size == 0 ? "" : (const char *)data, size};
    text_view output = text_cut(&errors, '\f');
    struct text lines = {0};
    sim_failed_tests(output, errors, &lines);
    const char *problem = sim_unfinished_tests(output, errors);
    FUZZ_CHECK(problem == NULL || size > 0);
    text_view rest = text_all(&lines);
    FUZZ_CHECK(rest.len == 0 || text_cut(&rest, '\n').len == 0);
    while (rest.len > 0) {
        text_view line = text_cut(&rest, '\n');
        FUZZ_CHECK(line.len > strlen("FAIL: ") && memcmp(line.ptr, "FAIL: ", 6) == 0);
    }
    text_free(&lines);
    return 0;
}
