/* The totals of a report card, and its JSON. */
#include "sim/kit/summary/card.h"

#include "reports/figures/figure_table.h"
#include "reports/findings/traits.h"
#include "reports/logs.h"
#include "reports/result_json.h"
#include "reports/text.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/summary/card_notices.h"
#include "sim/kit/cases/fault_points.h"
#include "sim/kit/summary/story.h"
#include "sim/os/files.h"
#include "sim/run/run.h"

#include <stdlib.h>

bool kit_result_is_not_tested(const struct kit_case_result *result) {
    return result->verdict == WG_SKIPPED && !result->does_not_apply &&
           result->known_failure == NULL;
}

bool kit_result_is_rejected(const struct kit_case_result *result) {
    return result->verdict == WG_ERROR && result->job.status == SIM_RUN_BAD_INPUT;
}

bool kit_results_read_alike(const struct kit_case_result *a, const struct kit_case_result *b) {
    for (const char *one = a->happened, *other = b->happened;; one++, other++) {
        one += strspn(one, "0123456789");
        other += strspn(other, "0123456789");
        if (*one != *other || *one == '\0') {
            return *one == *other;
        }
    }
}

/* After a leak in `steady`, other runs may reach the limit of the whole run first. */
static bool is_effect_of_leak(const struct kit_case_result *first,
                              const struct kit_case_result *later) {
    return first->name == kit_case_at(0)->name && first->verdict == WG_FAILED &&
           wg_violates(kit_result_violation(first), INVARIANT_PLUGIN_MEMORY) &&
           later->verdict == WG_ERROR && later->job.has_reached_limit;
}

static bool has_same_cause(const struct kit_case_result *first,
                           const struct kit_case_result *later) {
    return later->cause.first == first || is_effect_of_leak(first, later) ||
           (first->verdict == WG_ERROR && later->verdict == WG_ERROR &&
            kit_results_read_alike(first, later));
}

bool kit_result_is_finding(const struct kit_card *card, const struct kit_case_result *result) {
    bool is_first = result->verdict == WG_FAILED || result->verdict == WG_ERROR;
    for (const struct kit_case_result *each = card->results; is_first && each < result; each++) {
        is_first = !has_same_cause(each, result);
    }
    return is_first;
}

const struct kit_case_result *kit_finding_of(const struct kit_card *card,
                                             const struct kit_case_result *result) {
    if (result->verdict != WG_FAILED && result->verdict != WG_ERROR) {
        return NULL;
    }
    for (const struct kit_case_result *each = card->results; each < result; each++) {
        if (has_same_cause(each, result) && kit_result_is_finding(card, each)) {
            return each;
        }
    }
    return kit_result_is_finding(card, result) ? result : NULL;
}

struct kit_card_totals kit_card_totals(const struct kit_card *card) {
    struct kit_card_totals totals = {0};
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        totals.passed += result->verdict == WG_PASSED;
        totals.failed += result->verdict == WG_FAILED || result->verdict == WG_ERROR;
        totals.skipped += result->verdict == WG_SKIPPED;
        totals.not_tested += kit_result_is_not_tested(result);
        totals.known += result->known_failure != NULL;
        totals.errors += result->verdict == WG_ERROR;
        totals.rejected += kit_result_is_rejected(result);
        totals.induced +=
            !kit_result_is_rejected(result) && is_effect_of_leak(card->results, result);
        totals.findings += kit_result_is_finding(card, result);
    }
    totals.not_applicable = totals.skipped - totals.not_tested - totals.known;
    for (size_t i = 0; i < card->left_out.len; i++) {
        totals.left_out += card->left_out.ptr[i] == ',';
    }
    return totals;
}

/* NULL if `steady` has passed, or the card shows its failure. */
static char *describe_unchecked_sink(const struct kit_card *card,
                                     const struct kit_case_result *steady) {
    bool has_failed = steady->verdict == WG_FAILED;
    if (steady->verdict == WG_PASSED || (has_failed && steady == card->results)) {
        return NULL;
    }
    char *line = cli_text("%s: %s%s%s",
                          has_failed ? "`steady`, which checks the sink, is not selected but fails"
                                     : "`steady` could not check the sink",
                          steady->happened, steady->option == NULL ? "" : "; use ",
                          steady->option == NULL ? "" : steady->option);
    char *worded = kit_word_options(line, card->is_scenario);
    free(line);
    return worded;
}

void kit_card_note_steady(struct kit_card *card, const struct kit_case_result *steady,
                          const struct kit_target *target) {
    const struct wg_result_violation *violation = kit_result_violation(steady);
    card->steady_sees_sink = kit_sink_is_seen(&steady->job.result);
    snprintf(card->steady_invariant, sizeof card->steady_invariant, "%s",
             violation == NULL ? "" : violation->invariant);
    struct wg_figure latency =
        wg_figure_read(wg_figure_named("timeUntilStored"), &steady->job.result, card->naming.id);
    card->steady_latency_ns = latency.known ? (int64_t)latency.value : 0;
    wg_sink_tables_merge(&card->sink_tables, &steady->job.result.sink_tables);
    if (steady->job.result.sink_model != NULL) {
        card->sink_model = sim_must_copy(steady->job.result.sink_model);
    }
    /* The selected cases may all be ones in which assertions do not run. */
    bool fails_assertion = wg_has_reason(violation, REASON_ASSERTION);
    if (kit_target_names_sink(target) || fails_assertion) {
        card->unchecked_sink = describe_unchecked_sink(card, steady);
    }
}

static bool counts_sink_fault(const struct wg_run_result *run, const char *prefix) {
    static const char *const groups[] = {"sink.", "service.", "file.", "tcp.", "db."};
    bool counts = false;
    for (size_t k = 0; k < KIT_COUNT(groups); k++) {
        struct wg_phrase start = wg_phrase("%s%s", prefix, groups[k]);
        for (uint32_t i = 0; i < run->counter_count; i++) {
            counts |= run->counters[i].value > 0 &&
                      strncmp(run->counters[i].name, start.text, strlen(start.text)) == 0;
        }
    }
    return counts;
}

/* An enumerated case that passes keeps none of its runs. */
static bool has_tried_sink_points(const struct kit_case_result *result) {
    for (uint32_t i = 0; i < kit_family_count && result->tried > 0; i++) {
        if (strcmp(kit_families[i].name, result->name) == 0) {
            const char *fault = kit_injection_fault(kit_families[i].injections);
            return strncmp(fault, "broker.", strlen("broker.")) != 0;
        }
    }
    return false;
}

bool kit_card_missed_all_writes(const struct kit_card *card) {
    bool has_missed = false, has_hit = false;
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        const struct wg_run_result *run = &result->job.result;
        has_missed |= kit_result_is_not_tested(result) && counts_sink_fault(run, "fault.fired.");
        has_hit |= counts_sink_fault(run, KIT_EFFECT) || has_tried_sink_points(result);
    }
    return has_missed && !has_hit;
}

bool kit_card_sees_sink(const struct kit_card *card) {
    bool is_unseen = false, is_seen = card->steady_sees_sink;
    for (uint32_t i = 0; i < card->count; i++) {
        is_unseen = is_unseen || kit_sink_is_unseen(&card->results[i].job.result);
        is_seen = is_seen || kit_sink_is_seen(&card->results[i].job.result);
    }
    return !is_unseen || is_seen;
}

/* The output of a `state` command gets its model in a later case. */
json_t *kit_card_model(const struct kit_card *card) {
    const char *model = card->sink_model;
    json_t *lines = sim_must(json_array());
    for (uint32_t i = 0; model == NULL && i < card->count; i++) {
        model = card->results[i].job.result.sink_model;
    }
    for (text_view rest = model != NULL ? text_of(model) : TEXT_NONE; rest.len > 0;) {
        text_view line = text_cut(&rest, '\n');
        json_array_append_new(lines, json_stringn(line.ptr, line.len));
    }
    return lines;
}

struct wg_sink_tables kit_card_tables(const struct kit_card *card) {
    struct wg_sink_tables tables = {0};
    wg_sink_tables_merge(&tables, &card->sink_tables);
    for (uint32_t i = 0; i < card->count; i++) {
        wg_sink_tables_merge(&tables, &card->results[i].job.result.sink_tables);
    }
    return tables;
}

const char *kit_result_word(const struct kit_case_result *result) {
    static const char *const words[] = {"passed", "FAILED", "ERROR", "not tested"};
    return result->known_failure != NULL ? "known"
           : result->does_not_apply      ? "n/a"
                                         : words[result->verdict];
}

char *kit_result_group(const struct kit_card *card, const struct kit_case_result *result,
                       uint32_t *ret_count) {
    struct text names = {0};
    text_add(&names, result->name);
    *ret_count = 1;
    for (const struct kit_case_result *each = result + 1; each < card->results + card->count;
         each++) {
        if (has_same_cause(result, each)) {
            text_format(&names, ", %s", each->name);
            ++*ret_count;
        }
    }
    return text_terminate(&names);
}

/* --- JSON ------------------------------------------------------------------------------------- */

static json_t *points_json(uint64_t points, uint64_t tried) {
    return json_pack("{sIsI}", "total", (json_int_t)points, "tried", (json_int_t)tried);
}

static json_t *logged_json(const struct wg_run_result *run) {
    json_t *lines = json_array();
    for (uint32_t i = 0; i < run->log_count; i++) {
        if (wg_log_is_shown(run, i, KIT_LOGS_SHOWN)) {
            json_array_append_new(lines, wg_json_text(run->logs[i].text));
        }
    }
    return lines;
}

static json_t *cause_json(const struct kit_cause *cause) {
    return json_pack("{sosbsoss?}", "inputs", wg_json_text(cause->needs), "needs_all_inputs",
                     cause->is_minimal, "handler", wg_json_text(cause->steps.handler),
                     "same_cause_as", cause->first != NULL ? cause->first->name : NULL);
}

static json_t *record_json(struct wg_damaged_record record) {
    return record.position == 0 ? json_null()
                                : json_pack("{sIsI}", "partition", (json_int_t)record.partition,
                                            "position", (json_int_t)record.position);
}

json_t *kit_flaky_json(const struct kit_case_result *result) {
    const struct wg_run_result *run = &result->job.result;
    return result->verdict != WG_FAILED || !wg_is_flaky(run)
               ? NULL
               : json_pack("{sisiso}", "failed", (int)run->retries_alike + 1, "runs",
                           (int)run->retries + 1, "replay", wg_json_text(result->replay));
}

json_t *kit_result_json(const struct kit_card *card, const struct kit_case_result *result) {
    const struct wg_run_result *run = &result->job.result;
    json_t *one =
        json_pack("{sssssssoso}", "name", result->name, "verdict", wg_verdict_name(result->verdict),
                  "expected", result->expected, "happened", wg_json_text(result->happened),
                  "repeat", wg_json_text(result->repeat));
    if (result->verdict == WG_FAILED) {
        json_object_update_new(one, json_pack("{sssssoso}", "invariant",
                                              kit_result_violation(result)->invariant, "advice",
                                              result->remedy, "fault_hits", wg_hits_to_json(run),
                                              "logged", logged_json(run)));
        json_object_update_new(one, cause_json(&result->cause));
        json_object_set_new(one, "failure", wg_json_text(result->failure));
        json_object_set_new(one, "evidence", wg_evidence_to_json(kit_result_evidence(result)));
        json_object_set_new(one, "record", record_json(kit_result_record(result)));
        json_object_set_new(one, "unconfirmed", json_boolean(result->is_unconfirmed));
        json_object_set_new(one, "flaky", kit_flaky_json(result));
        char *headline = kit_story_headline(&card->naming, result);
        json_object_set_new(one, "headline", wg_json_text(wg_phrase("%s.", headline).text));
        free(headline);
    } else if (result->verdict == WG_SKIPPED) {
        json_object_update_new(one, json_pack("{sbss?}", "applies", !result->does_not_apply,
                                              "option", result->option));
    }
    if (result->printed != NULL) {
        json_object_set_new(one, "printed", wg_json_text(result->printed));
    }
    if (result->known_failure != NULL) {
        json_object_set_new(one, "known_failure", wg_json_text(result->known_failure));
    }
    if (result->points > 0) {
        json_object_set_new(one, "fault_points", points_json(result->points, result->tried));
    }
    return one;
}

json_t *kit_card_json(const struct kit_card *card) {
    json_t *list = json_array();
    for (uint32_t i = 0; i < card->count; i++) {
        json_array_append_new(list, kit_result_json(card, &card->results[i]));
    }
    struct wg_notices notices = kit_card_notices(card);
    bool is_complete = wg_notices_first_gap(&notices) == NULL && card->left_out.len == 0 &&
                       !card->has_reduced_load && card->unchecked_sink == NULL &&
                       card->shard.text[0] == '\0';
    json_t *listed = wg_notices_json(&notices);
    wg_notices_done(&notices);
    struct wg_sink_tables tables = kit_card_tables(card);
    json_t *roles = wg_sink_tables_to_json(&tables);
    wg_sink_tables_done(&tables);
    return json_pack("{sssososssbsbso?soso*sososO*so*sbsO*}", "schema", "waggle.plugin-test/1",
                     "notices", listed, "unchecked_sink", wg_json_text(card->unchecked_sink),
                     "zeebe_version", card->zeebe_version, "sink_seen", kit_card_sees_sink(card),
                     "complete", is_complete, "fault_points",
                     card->is_enumerated ? points_json(card->points, card->tried) : NULL,
                     "situations", list, "code_coverage", kit_coverage_json(card->coverage),
                     "sink_model", kit_card_model(card), "sink_tables", roles, "unvaried_settings",
                     card->unvaried, "known_failures", kit_known_json(card->known), "reduced_load",
                     card->has_reduced_load, "work", card->work);
}
