/* Results as one object or as lines: refused with a reason, or runs that can be written as JUnit
 * and as lines, which read back as that many runs. */
#include "fuzz/fuzz.h"

#include "reports/report.h"
#include "reports/result_file.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct wg_result_file file, again;
    char why[300] = "";
    if (!wg_result_file_parse((const char *)data, size, "f", &file, why, sizeof why)) {
        FUZZ_CHECK(why[0] == 'f' && file.run_count == 0);
        return 0;
    }
    struct wg_report report = {.runs = file.runs, .run_count = file.run_count};
    char *text = NULL;
    size_t len = 0;
    FILE *out = open_memstream(&text, &len);
    wg_report_ndjson(&report, out);
    fflush(out);
    wg_result_file_parse(text, len, "f", &again, why, sizeof why);
    FUZZ_CHECK(again.run_count == file.run_count);
    wg_report_junit(&report, out);
    wg_report_github(&report, out);
    fclose(out);
    free(text);
    wg_result_file_done(&again);
    wg_result_file_done(&file);
    return 0;
}
