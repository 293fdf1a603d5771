/* Bytes as the output of a plugin's process: a report always has an error, and its rows are single
 * lines. */
#include "fuzz/fuzz.h"

#include "reports/findings/evidence.h"
#include "sim/base/text.h"
#include "sim/exporter_host/evidence/native_report.h"

static bool is_one_line(const char *text) {
    return text == NULL || strchr(text, '\n') == NULL;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct text output = {0};
    text_put(&output, (text_view){(const char *)data, size});
    struct wg_evidence *evidence = sim_must_zeros(sizeof *evidence);
    bool is_found = sim_evidence_add_native(evidence, text_terminate(&output), NULL);
    FUZZ_CHECK(is_found == (sim_native_report_in(output.ptr) != NULL));
    FUZZ_CHECK(is_found == (evidence->error != NULL) && is_found == (evidence->stacks != NULL));
    FUZZ_CHECK(is_one_line(evidence->error) && is_one_line(evidence->place));
    FUZZ_CHECK(is_one_line(evidence->allocated) && is_one_line(evidence->released));
    FUZZ_CHECK(is_one_line(evidence->callers));
    wg_evidence_free(evidence);
    text_free(&output);
    return 0;
}
