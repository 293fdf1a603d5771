/* Prints, as JSON, everything that is decided from the violations of each run in a result file. */
#include "reports/findings/failure.h"
#include "reports/findings/finding.h"
#include "reports/result_file.h"
#include "sim/kit/target/advice.h"

#include <jansson.h>
#include <stdio.h>

/* The runs that sweeps, retries and shrinking treat as the same failure as `run`. */
static json_t *group_of(const struct wg_result_file *file, const struct wg_run_result *run) {
    json_t *group = json_array();
    for (uint32_t i = 0; i < file->run_count; i++) {
        if (wg_fail_alike(run, &file->runs[i])) {
            json_array_append_new(group, json_string(file->runs[i].scenario));
        }
    }
    return group;
}

static json_t *decisions_of(const struct wg_result_file *file, const struct wg_run_result *run) {
    struct wg_finding finding = wg_finding_of(run);
    if (finding.violation == NULL) {
        return json_null();
    }
    json_int_t violations = 0;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        violations += (json_int_t)wg_violation_times(&run->violations[i]);
    }
    const struct wg_result_violation *main_violation = kit_main_violation(run);
    return json_pack("{so sI sI sI ss? ss? sI sI}", "group", group_of(file, run), "finding",
                     (json_int_t)(finding.violation - run->violations), "position",
                     (json_int_t)finding.position, "index", (json_int_t)finding.index, "loser",
                     finding.loss == NULL ? NULL : finding.loss->exporter, "advice",
                     main_violation == NULL ? NULL : wg_advice(main_violation), "line",
                     (json_int_t)wg_failure_cause(run)->line, "violations", violations);
}

int main(int argc, char **argv) {
    struct wg_result_file file;
    char message[400] = "usage: print_decisions RESULTS";
    if (argc != 2 || !wg_result_file_read(argv[1], &file, message, sizeof message)) {
        fprintf(stderr, "%s\n", message);
        return 2;
    }
    json_t *all = json_object();
    for (uint32_t i = 0; i < file.run_count; i++) {
        json_object_set_new(all, file.runs[i].scenario, decisions_of(&file, &file.runs[i]));
    }
    int status = json_dumpf(all, stdout, 0);
    json_decref(all);
    wg_result_file_done(&file);
    return status == 0 ? 0 : 1;
}
