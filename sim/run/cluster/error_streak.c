/* Decides which log lines belong to a streak of errors (error_streak.h). */
#include "sim/run/cluster/error_streak.h"

#include "sim/judges/stored.h"

enum { LOG_ERROR, LOG_WARNING }; /* as in exporter.h */

bool sim_run_is_undisturbed(const struct sim_cluster *c) {
    const struct sim_scenario *s = c->scenario;
    return s->fault_count == 0 && s->step_count == 0 && !s->nemesis.on && !c->visited;
}

/* A timer must not throw, so a failed flush is often only a warning. A warning in `export` may just
 * be a remark on the record. */
static bool is_error(const struct sim_black_box *box, const struct sim_log_line *line) {
    return line->level == LOG_ERROR ||
           (line->level == LOG_WARNING && box->call_kind == WG_PLUGIN_TIMER);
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
