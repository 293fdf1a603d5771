/* Decides which log lines belong to a streak of errors (error_streak.h). */
#include "sim/run/cluster/error_streak.h"

#include "sim/base/reasons.h"
#include "sim/exporter_host/isolation/stack_trace.h"
#include "sim/judges/stored.h"
#include "sim/world/spec/verdict_rules.h"

enum { LOG_ERROR, LOG_WARNING }; /* as in exporter.h */

bool sim_run_is_undisturbed(const struct sim_cluster *c) {
    const struct sim_scenario *s = c->scenario;
    return s->fault_count == 0 && s->step_count == 0 && !s->nemesis.on && !c->visited;
}

/* A timer must not throw, so a failed flush is often only a warning. A warning in `export` may just
 * be a remark on the record, unless it names an exception. */
static bool is_error(const struct sim_black_box *box, const struct sim_log_line *line) {
    return line->level == LOG_ERROR ||
           (line->level == LOG_WARNING &&
            (box->call_kind == WG_PLUGIN_TIMER || sim_names_exception(text_of(line->text))));
}

void sim_error_streak_add(const struct sim_cluster *c, const struct sim_log_line *line) {
    struct sim_error_streak *streak = &c->run->black_box->errors;
    if (line->partition == 0 || c->scenario->exporters[line->exporter].path == NULL ||
        !is_error(c->run->black_box, line) || !sim_run_is_undisturbed(c)) {
        return;
    }
    wg_time progress_at = sim_judges_stalled_since(c->judges, line->exporter);
    if (progress_at < 0) {
        return;
    }
    if (streak->count == 0 ||
        sim_judges_stalled_since(c->judges, streak->last.exporter) != streak->progress_at) {
        *streak = (struct sim_error_streak){streak->number + 1, 1, progress_at, *line};
    } else if (streak->last.exporter == line->exporter) {
        streak->last = *line;
        streak->count++;
    }
}

static bool is_accepted(const struct sim_cluster *c, const struct sim_violation *v) {
    const struct sim_scenario *s = c->scenario;
    struct sim_seen_violation seen = {v->invariant, "plugin", s->exporters[v->exporter].id,
                                      v->partition, v->reason.id};
    bool is_found = false;
    for (uint32_t i = 0; i < s->expect_count; i++) {
        is_found |= sim_expects_violation(s, &s->expects[i], &seen);
    }
    for (uint32_t i = 0; i < s->tolerate_count; i++) {
        is_found |= sim_tolerates_violation(s, &s->tolerates[i], &seen);
    }
    return is_found;
}

/* A reference run at the end may show that the exporter omits a missing record on purpose. */
static bool may_be_withdrawn(const struct sim_cluster *c, const struct sim_violation *v) {
    const struct sim_exporter_options *exporter = &c->scenario->exporters[v->exporter];
    bool is_missing = sim_reason_is(REASON_ACKED_RECORD_LOST, v->invariant, v->reason.id) ||
                      sim_reason_is(REASON_STORED_RECORD_DISAPPEARED, v->invariant, v->reason.id);
    return is_missing && (exporter->sink.lists_records || exporter->service != 0);
}

void sim_publish_violation(const struct sim_cluster *c) {
    struct sim_black_box *box = c->run->black_box;
    struct sim_boxed_violation *boxed = &box->violation;
    box->violations_seen = sim_judges_violation_count(c->judges);
    for (uint32_t i = 0; i < box->violations_seen && boxed->invariant[0] == '\0'; i++) {
        const struct sim_violation *v = sim_judges_violation(c->judges, i);
        if (v->blame == SIM_BLAME_PLUGIN && v->exporter >= 0 && !may_be_withdrawn(c, v) &&
            !is_accepted(c, v)) {
            *boxed = (struct sim_boxed_violation){.at = v->at,
                                                  .position = v->reason.position,
                                                  .exporter = (uint32_t)v->exporter,
                                                  .partition = v->partition};
            snprintf(boxed->message, sizeof boxed->message, "%s", v->message);
            snprintf(boxed->reason, sizeof boxed->reason, "%s", v->reason.id);
            snprintf(boxed->invariant, sizeof boxed->invariant, "%s", v->invariant);
        }
    }
}
