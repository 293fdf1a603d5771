/* Prints the summary that `waggle fuzz` would give if its runs had these stored results.
 *
 * usage: summarise_search RESULTS human|json|ndjson [--fail-on-warning]
 *        summarise_search --kinds      lists the kinds of notices */
#include "reports/result_file.h"
#include "sim/kit/summary/card_notices.h"
#include "sim/kit/summary/output.h"
#include "sim/kit/fuzzer/fuzz_summary.h"

#include <stdio.h>
#include <string.h>

enum { SCREENED_INPUTS = 1000 }; /* of libFuzzer: they make up for no run that was not checked */

static int summarise(struct kit_command *command, const struct wg_result_file *file) {
    struct wg_notices notices = {0};
    struct kit_case_result finding = {.name = "chaos"};
    static const struct kit_guided unguided;
    struct kit_search_outcome outcome = {.runs = SCREENED_INPUTS + file->run_count,
                                         .cluster_runs = file->run_count,
                                         .notices = &notices,
                                         .guided = &unguided};
    for (uint32_t i = 0; i < file->run_count && outcome.finding == NULL; i++) {
        kit_notices_add_run(&notices, &file->runs[i], false);
        finding.job.result = file->runs[i];
        outcome.finding = kit_result_outcome(&finding) ? &finding : NULL;
        outcome.unchecked_runs += file->runs[i].verdict == WG_SKIPPED;
        outcome.why_unchecked = "it was skipped";
    }
    finding.job.result.replay = NULL;
    finding.remedy = sim_must_copy("");
    finding.repeat = sim_must_copy("waggle replay");
    struct wg_overview summary = kit_fuzz_summary(command, &outcome);
    kit_output_overview(command, &summary, json_object(), "");
    int status = summary.verdict == WG_OVERVIEW_PASSED ? 0 : 1;
    wg_overview_done(&summary);
    wg_notices_done(&notices);
    finding.job = (struct cli_job){0};
    kit_result_done(&finding);
    return status;
}

int main(int argc, char **argv) {
    struct wg_result_file file;
    char message[400] = "usage: summarise_search RESULTS FORMAT [--fail-on-warning]";
    if (argc == 2 && strcmp(argv[1], "--kinds") == 0) {
        for (uint32_t kind = 0; kind < WG_NOTICE_KINDS; kind++) {
            puts(wg_notice_kind_key(kind));
        }
        return 0;
    }
    if (argc < 3 || !wg_result_file_read(argv[1], &file, message, sizeof message)) {
        fprintf(stderr, "%s\n", message);
        return 2;
    }
    static char id[] = "a";
    static struct sim_exporter_options exporter = {.id = id};
    static struct sim_scenario scenario;
    static const char *words[] = {"recorder", NULL};
    static struct kit_command command = {.given = {.words = words, .count = 1},
                                         .target = {.source = &scenario, .exporter = &exporter}};
    command.json = strcmp(argv[2], "json") == 0;
    command.ndjson = strcmp(argv[2], "ndjson") == 0;
    command.fails_on_warning = argc > 3;
    int status = summarise(&command, &file);
    wg_result_file_done(&file);
    return status;
}
