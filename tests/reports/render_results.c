/* Stored results in a format that only `waggle run` writes, so that golden files do not change with
 * the engine. usage: render_results RUN human|md|json [RUN_DIRECTORY_TO_NAME] */
#include "reports/report.h"
#include "reports/result_file.h"

#include <string.h>

int main(int argc, char **argv) {
    struct wg_result_file file;
    char message[1000] = "usage: render_results RUN human|md|json";
    if (argc < 3 || !wg_result_file_read(argv[1], &file, message, sizeof message)) {
        fprintf(stderr, "%s\n", message);
        return 2;
    }
    struct wg_report report = {.version = file.version,
                               .program = "waggle",
                               .run_dir = argv[3],
                               .runs = file.runs,
                               .run_count = file.run_count};
    if (strcmp(argv[2], "json") == 0) {
        wg_report_json(&report, false, stdout);
    } else {
        (strcmp(argv[2], "md") == 0 ? wg_report_markdown : wg_report_human)(&report, stdout);
    }
    wg_result_file_done(&file);
    return 0;
}
