/* See fuzz_report.h. */
#include "sim/kit/fuzzer/fuzz_report.h"

#include "reports/findings/advice.h"
#include "reports/result_json.h"
#include "reports/text.h"
#include "reports/verdict/verdict.h"
#include "sim/base/memory.h"
#include "sim/base/verbose.h"
#include "sim/exporter_host/evidence/native_report.h"
#include "sim/exporter_host/evidence/printed.h"
#include "sim/kit/fuzzer/guided_summary.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/findings/confirmation.h"
#include "sim/kit/findings/saved.h"
#include "sim/kit/fuzzer/libfuzzer/corpus.h"
#include "sim/kit/summary/output.h"
#include "sim/kit/summary/story.h"
#include "sim/kit/target/run_timeout.h"
#include "sim/kit/fuzzer/fuzz_summary.h"
#include "sim/os/files.h"
#include "sim/os/whole_file.h"
#include "sim/scenario/load_rewrite.h"
#include "sim/scenario/writer.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#define PRINTED_SHOWN 12u
#define ADVICE_ON_CORRUPTION                                                                       \
    "The exporter may have corrupted memory: build it with AddressSanitizer."

/* --- the finding ------------------------------------------------------------------------------ */

/* Keeps what the last runs have printed: from the beginning of a native report, if there is one;
 * else the last lines. */
static void keep_printed(struct kit_fuzz *fuzz) {
    char path[PATH_MAX];
    kit_command_path(fuzz->command, KIT_COMMAND_OUTPUT, path);
    char *output = sim_read_tail(path);
    const char *report = sim_native_report_in(output);
    text_view rest = text_of(report != NULL ? report : output);
    uint64_t count = 0;
    for (text_view each = rest; each.len > 0; text_cut(&each, '\n')) {
        count++;
    }
    for (; report == NULL && count > PRINTED_SHOWN; count--) {
        text_cut(&rest, '\n');
    }
    fuzz->printed.len = 0;
    for (uint32_t i = 0; i < PRINTED_SHOWN && rest.len > 0; i++) {
        text_view line = text_cut(&rest, '\n');
        text_format(&fuzz->printed, "%.*s\n", TEXT_ARG(line));
    }
    free(output);
}

/* The shrinker leaves an exporter's args alone, because they may say where it writes. */
static void try_without_variant(struct kit_fuzz *fuzz) {
    struct kit_plan plain = fuzz->plan;
    struct cli_job job;
    plain.variant = NULL;
    if (kit_command_job(fuzz->command, &plain, "trial-with-usual-args", false, &job)) {
        job = kit_repeat_job(fuzz->command, &job);
    }
    if (wg_fail_alike(&fuzz->finding.job.result, &job.result)) {
        fuzz->finding.variant = NULL;
        kit_result_take(&fuzz->finding, &job);
        keep_printed(fuzz);
    }
    kit_command_job_done(&job, false);
}

static void put_word(const char *before, const char *text, FILE *out) {
    char *word = wg_shell_word(text);
    fprintf(out, "%s%s", before, word);
    free(word);
}

/* Those that the target's file lacks, and that affect an input or the run that precedes it. */
static void put_replay_options(const struct kit_command *command, FILE *out) {
    static const char *const names[] = {"leaks", "known-failure", "records", "skip", "seed"};
    if (command->run_timeout_ns != kit_usual_run_timeout(command->target.exporter)) {
        fputs(" --run-timeout ", out);
        sim_write_duration(command->run_timeout_ns, out);
    }
    for (size_t i = 0; i < KIT_COUNT(names); i++) {
        const json_t *values = json_object_get(command->deciding_options, names[i]);
        for (size_t k = 0; k < json_array_size(values); k++) {
            fprintf(out, " --%s", names[i]);
            put_word(" ", json_string_value(json_array_get(values, k)), out);
        }
    }
}

/* It has no scenario. The target's file has the exporter's args and sink. */
static void explain_life_finding(struct kit_fuzz *fuzz) {
    const struct kit_command *command = fuzz->command;
    struct kit_case_result *result = &fuzz->finding;
    char target[PATH_MAX];
    bool has_fate = kit_result_evidence(result)->fate != WG_FATE_UNKNOWN;
    result->remedy = sim_must_copy(
        has_fate ? wg_finding_advice(&result->job.result, kit_result_violation(result)) : "");
    if (result->verdict != WG_FAILED) {
        return;
    }
    result->failure = kit_known_entry_for(result->name, &result->job.result);
    if (fuzz->guided.finding.path == NULL) {
        return;
    }
    kit_command_path(command, KIT_COMMAND_TARGET ".yaml", target);
    size_t len;
    FILE *out = sim_must(open_memstream(&result->repeat, &len));
    put_word("", command->cli->program, out);
    put_word(" fuzz ", target, out);
    put_word(" --replay ", fuzz->guided.finding.path, out);
    put_replay_options(command, out);
    fclose(out);
}

void kit_fuzz_explain(struct kit_fuzz *fuzz) {
    struct kit_case_result *result = &fuzz->finding;
    if (result->job.scenario == NULL) {
        explain_life_finding(fuzz);
        return;
    }
    result->variant = fuzz->plan.variant;
    if (!wg_is_flaky(&result->job.result)) { /* else the last run was one that passed */
        keep_printed(fuzz);
        if (result->variant != NULL && result->verdict == WG_FAILED &&
            fuzz->command->shrink_ns > 0) {
            try_without_variant(fuzz);
        }
    }
    kit_test_explain(&fuzz->test, result);
    if (result->repetition.scenario != NULL) { /* a smaller scenario has replaced it */
        keep_printed(fuzz);
    }
    if (result->verdict == WG_ERROR) { /* it has no evidence */
        const char *report = sim_native_report_in(text_terminate(&fuzz->printed));
        if (report != NULL) {
            free(result->printed);
            result->printed = sim_must(strndup(report, strcspn(report, "\n")));
        }
        /* The C library has reported corruption, or a signal has ended Waggle's own code. */
        const char *error = result->job.result.error;
        bool has_crashed = report != NULL || (error != NULL && strstr(error, "signal") != NULL);
        result->remedy = sim_must_copy(has_crashed ? ADVICE_ON_CORRUPTION : "");
    }
}

static char *save_finding(const struct kit_fuzz *fuzz, const char *invariant) {
    const char *folder = fuzz->command->save;
    if (fuzz->finding.job.scenario != NULL) {
        return kit_save_finding(fuzz->command, &fuzz->finding.job, invariant);
    }
    const struct kit_life_finding *found = &fuzz->guided.finding;
    char *path = kit_store_life(folder, invariant, &found->life, found->replays);
    if (path == NULL) {
        fprintf(stderr, "waggle: cannot save the finding in %s: %s\n", folder, strerror(errno));
    }
    return path;
}

/* --- the report ------------------------------------------------------------------------------- */

static json_t *text_or_null(const char *text) {
    return text != NULL ? wg_json_text(text) : json_null();
}

static json_t *describe_finding(const struct kit_fuzz *fuzz) {
    const struct kit_case_result *result = &fuzz->finding;
    const struct wg_result_violation *v = kit_result_violation(result);
    const char *scenario = result->job.scenario != NULL ? result->job.scenario->path : NULL;
    json_t *finding = json_pack(
        "{sssssosssosIsoso*soso*}", "invariant", v == NULL ? "error" : v->invariant, "blame",
        v == NULL ? "unknown" : v->blame, "happened",
        wg_json_text(v == NULL ? result->job.result.error : v->message), "advice", result->remedy,
        "scenario", text_or_null(scenario), "seed", (json_int_t)result->job.seed, "repeat",
        text_or_null(result->repeat), "args", json_deep_copy(result->variant), "failure",
        wg_json_text(result->failure), "flaky", kit_flaky_json(result));
    json_object_set_new(finding, "evidence", wg_evidence_to_json(kit_result_evidence(result)));
    json_object_set_new(finding, "input", text_or_null(fuzz->guided.finding.path));
    if (v != NULL && fuzz->command->save != NULL) {
        char *path = save_finding(fuzz, v->invariant);
        json_object_set_new(finding, "saved", text_or_null(path));
        free(path);
    }
    return finding;
}

static void add_details_of_finding(struct wg_overview *summary, const struct kit_fuzz *fuzz) {
    const struct sim_scenario *scenario = fuzz->finding.job.scenario;
    const struct sim_rewrites *rewrites = scenario != NULL ? scenario->rewrites : NULL;
    kit_story_add_details(summary, &fuzz->finding);
    for (uint32_t i = 0; rewrites != NULL && i < rewrites->count; i++) {
        char *change = sim_rewrite_describe(&rewrites->items[i]);
        wg_overview_add_detail(summary, "with: %s", change);
        free(change);
    }
    for (text_view rest = text_all(&fuzz->printed); rest.len > 0;) {
        text_view line = text_cut(&rest, '\n');
        wg_overview_add_detail(summary, "| %s", wg_phrase("%.*s", TEXT_ARG(line)).text);
    }
}

static struct wg_phrase closing_line_of(const struct kit_fuzz *fuzz) {
    const char *without = fuzz->command->stopped != 0 ? "stopped after " : "nothing found in ";
    struct wg_phrase line = wg_phrase("%s", fuzz->found ? "found after " : without);
    if (fuzz->command->has_libfuzzer || fuzz->command->replay != NULL) {
        wg_phrase_add(&line, "%" PRIu64 " %s and ", fuzz->guided.inputs,
                      fuzz->command->replay != NULL ? "replayed inputs" : "libFuzzer runs");
    }
    wg_phrase_add(&line, "%" PRIu64 " seeded runs", kit_fuzz_cluster_runs(fuzz));
    if (fuzz->unfit_runs > 0) {
        wg_phrase_add(&line, "; %" PRIu64 " of them failed with blame: configuration",
                      fuzz->unfit_runs);
    }
    bool checks_leaks = kit_search_checks_leaks(fuzz->command, &fuzz->guided);
    wg_phrase_add(&line, "%s", checks_leaks ? "" : "; small leaks were not checked");
    return line;
}

static json_t *search_json(const struct kit_fuzz *fuzz, json_t *finding) {
    const struct kit_guided *guided = &fuzz->guided;
    json_t *coverage = json_pack("{sisi}", "reached_lines", (int)guided->lines.reached, "lines",
                                 (int)guided->lines.count);
    json_t *fields = json_pack(
        "{sssIsIsIsIsIsIsbsbsO?sIso*}", "schema", "waggle.plugin-fuzz/1", "unchecked_runs",
        (json_int_t)fuzz->unchecked_runs, "libfuzzer_runs", (json_int_t)guided->inputs,
        "screened_runs", (json_int_t)(guided->inputs - guided->inputs_in_cluster), "seeded_runs",
        (json_int_t)kit_fuzz_cluster_runs(fuzz), "unfit_runs", (json_int_t)fuzz->unfit_runs,
        "records", (json_int_t)fuzz->records, "sink_seen", !fuzz->sink_unseen, "leaks_checked",
        kit_search_checks_leaks(fuzz->command, guided), "finding", finding, "asserted_runs",
        (json_int_t)fuzz->asserted_runs, "known_failures", kit_known_json(&fuzz->command->known));
    json_object_set_new(fields, "inputs_with_failures",
                        json_integer((json_int_t)guided->counts.with_failures));
    json_object_set_new(fields, "delivery",
                        json_pack("{sIsIsI}", "acknowledged", (json_int_t)guided->counts.caught_up,
                                  "compared", (json_int_t)guided->counts.compared, "undecided",
                                  (json_int_t)guided->counts.undecided));
    json_object_set_new(fields, "libfuzzer_records", json_integer((json_int_t)guided->exports));
    json_object_set_new(fields, "coverage", coverage);
    if (guided->inputs > 0) {
        json_object_set_new(fields, "timing",
                            json_pack("{sIsI}", "libfuzzer_cpu_ms",
                                      (json_int_t)(guided->keepers.cpu_ns / WG_MS),
                                      "libfuzzer_peak_bytes", (json_int_t)guided->peak_bytes));
    }
    return fields;
}

/* One test, which has the summary. false after a message. */
static bool write_junit(const struct kit_fuzz *fuzz, const struct wg_overview *summary) {
    const char *path = fuzz->command->junit;
    FILE *out = sim_open_report(path);
    if (out != NULL) {
        const struct wg_result_violation *violation = kit_result_violation(&fuzz->finding);
        struct kit_naming naming = kit_naming_of(&fuzz->command->given, &fuzz->command->target);
        kit_search_junit(summary, &naming, fuzz->command->replay != NULL ? "replay" : "fuzz",
                         fuzz->command->seed, violation != NULL ? violation->invariant : NULL, out);
    }
    bool is_written = sim_close_or_remove(out, path);
    if (!is_written) {
        fprintf(stderr, "waggle: cannot write %s: %s\n", path, strerror(errno));
    }
    return is_written;
}

int kit_fuzz_report(const struct kit_fuzz *fuzz) {
    json_t *finding = fuzz->found ? describe_finding(fuzz) : NULL;
    struct kit_search_outcome outcome = {.finding = fuzz->found ? &fuzz->finding : NULL,
                                         .saved =
                                             json_string_value(json_object_get(finding, "saved")),
                                         .why_untested = fuzz->why_untested,
                                         .is_sink_unseen = fuzz->sink_unseen,
                                         .runs = fuzz->guided.inputs + kit_fuzz_cluster_runs(fuzz),
                                         .cluster_runs =
                                             kit_fuzz_cluster_runs(fuzz) - fuzz->unfit_runs,
                                         .guided = &fuzz->guided,
                                         .why_unguided = fuzz->why_unguided,
                                         .asserted_runs = fuzz->asserted_runs,
                                         .unchecked_runs = fuzz->unchecked_runs - fuzz->empty_runs,
                                         .empty_runs = fuzz->empty_runs,
                                         .no_evidence = fuzz->no_evidence,
                                         .census = &fuzz->census,
                                         .notices = &fuzz->test.notices,
                                         .why_unchecked = fuzz->why_unchecked};
    struct wg_overview summary = kit_fuzz_summary(fuzz->command, &outcome);
    if (fuzz->found && sim_is_verbose()) {
        add_details_of_finding(&summary, fuzz);
    }
    struct wg_notices notices = kit_search_notices(fuzz->command, &outcome);
    json_t *fields = search_json(fuzz, finding);
    json_object_set_new(fields, "notices", wg_notices_json(&notices));
    kit_output_overview(fuzz->command, &summary, fields, closing_line_of(fuzz).text);
    bool is_rejected = fuzz->found && kit_result_is_rejected(&fuzz->finding); /* no verdict */
    int status = is_rejected ? CLI_USAGE : wg_exit_code(summary.verdict, false);
    if (fuzz->command->junit != NULL && !write_junit(fuzz, &summary)) {
        status = CLI_INTERNAL;
    }
    wg_notices_done(&notices);
    wg_overview_done(&summary);
    json_decref(finding);
    return status;
}
