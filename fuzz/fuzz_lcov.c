/* Bytes as an LCOV tracefile: it has no more lines of code than records. */
#include "fuzz/fuzz.h"

#include "sim/kit/target/coverage/lcov.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct kit_lcov lcov = {0};
    kit_lcov_read(&lcov, (text_view){(const char *)data, size});
    struct kit_line_totals totals = kit_lcov_totals(lcov.files, lcov.count);
    FUZZ_CHECK(totals.unreached <= totals.all && totals.all <= size / (sizeof "DA:1" - 1));
    kit_lcov_done(&lcov);
    return 0;
}
