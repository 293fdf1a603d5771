/* Frees results. */
#include "reports/result.h"

#include "reports/figures/accounting.h"
#include "reports/figures/availability.h"
#include "reports/findings/evidence.h"
#include "reports/verdict/actions.h"
#include "reports/verdict/limits.h"
#include "reports/moment.h"
#include "reports/figures/step_times.h"
#include "reports/verdict/steps.h"
#include "reports/figures/usage.h"
#include "reports/verdict/untested.h"
#include "reports/verdict/warnings.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

bool wg_violation_counts(const struct wg_result_violation *violation) {
    return !violation->expected && violation->tolerated == NULL;
}

void wg_result_answer_done(struct wg_result_answer *answer) {
    free(answer->action);
    free(answer->request);
    free(answer->body);
}

static void free_hits(struct wg_run_result *result) {
    for (uint32_t i = 0; i < result->hit_count; i++) {
        free(result->hits[i].fault);
        free(result->hits[i].exporter);
        free(result->hits[i].call);
        free(result->hits[i].operation);
    }
    free(result->hits);
}

static void free_not_checked(struct wg_result_not_checked *list, uint32_t count) {
    for (uint32_t i = 0; i < count; i++) {
        free(list[i].check);
        free(list[i].reason);
        free(list[i].exporter);
    }
    free(list);
}

static void free_violations(struct wg_run_result *result) {
    for (uint32_t i = 0; i < result->violation_count; i++) {
        free(result->violations[i].invariant);
        free(result->violations[i].blame);
        free(result->violations[i].message);
        free(result->violations[i].exporter);
        free(result->violations[i].tolerated);
        free(result->violations[i].reason);
        free(result->violations[i].cause);
        free(result->violations[i].defect_of);
        free(result->violations[i].record_type);
        free(result->violations[i].location);
        free(result->violations[i].table);
        free(result->violations[i].key);
        free(result->violations[i].column);
        free(result->violations[i].field);
        free(result->violations[i].role);
        free(result->violations[i].row);
        free(result->violations[i].bound.subject);
        free(result->violations[i].bound.unit);
        free(result->violations[i].bound.leading_cause);
    }
    free(result->violations);
}

static void free_caveats(struct wg_run_result *result) {
    for (uint32_t i = 0; i < result->caveat_count; i++) {
        free(result->caveats[i]);
    }
    free(result->caveats);
}

void wg_run_result_done(struct wg_run_result *result) {
    free_violations(result);
    free_not_checked(result->not_checked, result->not_checked_count);
    free_not_checked(result->excused, result->excused_count);
    for (uint32_t i = 0; i < result->export_count; i++) {
        free(result->exports[i].exporter);
    }
    for (uint32_t i = 0; i < result->retention_count; i++) {
        free(result->retention[i].held_by);
        free(result->retention[i].peak.held_by);
    }
    for (uint32_t i = 0; i < result->latency_count; i++) {
        free(result->latencies[i].exporter);
        free(result->latencies[i].histogram);
    }
    for (uint32_t i = 0; i < result->counter_count; i++) {
        free(result->counters[i].name);
    }
    for (uint32_t i = 0; i < result->metric_count; i++) {
        free(result->metrics[i].name);
    }
    for (uint32_t i = 0; i < result->answer_count; i++) {
        wg_result_answer_done(&result->answers[i]);
    }
    free(result->answers);
    wg_step_issues_free(result);
    wg_step_times_free(result);
    wg_limits_free(result);
    wg_actions_free(result);
    wg_warnings_done(&result->warnings);
    wg_untested_free(result);
    free_caveats(result);
    free(result->cluster_changes);
    for (uint32_t i = 0; i < result->log_count; i++) {
        free(result->logs[i].exporter);
        free(result->logs[i].level);
        free(result->logs[i].text);
    }
    free(result->logs);
    free_hits(result);
    wg_evidence_free(result->evidence);
    free(result->stopped);
    free(result->metrics);
    free(result->exports);
    free(result->export_figures);
    free(result->latencies);
    free(result->retention);
    wg_usage_free(result->usage);
    wg_accounting_free(result->accounting);
    wg_availability_free(result->availability);
    for (uint32_t i = 0; i < result->coverage_count; i++) {
        free(result->coverage[i].name);
    }
    free(result->counters);
    free(result->coverage);
    free(result->situations);
    free(result->judged);
    free(result->scenario);
    free(result->scenario_path);
    free(result->question);
    wg_moments_free(result);
    json_decref(result->why);
    free(result->error);
    free(result->sink_model);
    wg_sink_tables_done(&result->sink_tables);
    free(result->replay);
    memset(result, 0, sizeof *result);
}
