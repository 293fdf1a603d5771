/* See time_limit.h. Real time alone blames nobody, because the machine may be busy. An exporter is
 * stuck only if it also owes acknowledgements for a long stretch of fault-free virtual time, and
 * the real time went into single slow calls that gave it no new record; or if it keeps
 * reporting errors in a run without faults. */
#include "sim/sweep/time_limit.h"

#include "reports/phrase.h"
#include "sim/base/memory.h"
#include "sim/base/reasons.h"
#include "sim/os/files.h"
#include "sim/os/real_time.h"
#include "sim/os/secrets/secrets.h"
#include "waggle/node.h"

#include <stdlib.h>
#include <string.h>

#define SLOW_CALL (100 * WG_MS)
#define STALL_LEAST (30 * WG_SECOND) /* of virtual time */
#define STUCK_AFTER_PART 5           /* of the limit */
#define ERRORS_LEAST 5

static void follow_call(struct cli_time_watch *watch, const struct sim_black_box *box,
                        int64_t elapsed) {
    int64_t at = box->sim_ns, position = box->position;
    bool is_export = box->call_kind == WG_PLUGIN_EXPORT;
    bool is_new_record = is_export && position != watch->call_position;
    if (at != watch->call_at || is_new_record) {
        watch->call_at = at;
        watch->call_ns = 0;
        watch->call_position = is_export ? position : watch->call_position;
        watch->is_first_delivery = is_new_record;
        return;
    }
    bool was_slow = watch->call_ns >= SLOW_CALL;
    watch->call_ns += elapsed;
    if (watch->call_ns >= SLOW_CALL && !watch->is_first_delivery) {
        watch->wasted_ns += was_slow ? elapsed : watch->call_ns;
    }
}

/* Measures from the first error to the latest one. A client that connects in the background may
 * fail for `reconnectLimit`. Expectations can be checked only in a complete run. */
static bool keeps_failing(struct cli_time_watch *watch, int64_t allowed_ns,
                          const struct sim_scenario *scenario, struct sim_error_streak streak) {
    if (streak.number != watch->streak) {
        watch->streak = streak.number;
        watch->streak_began_ns = watch->checked_ns;
    }
    bool has_grown = streak.count > watch->errors;
    int64_t lasted = watch->checked_ns - watch->streak_began_ns;
    watch->errors = streak.count;
    if (!has_grown || streak.count < ERRORS_LEAST || scenario->expect_count > 0 ||
        streak.last.exporter >= scenario->exporter_count) {
        return false;
    }
    watch->last_error = streak.last;
    return lasted >= allowed_ns &&
           lasted >= scenario->exporters[streak.last.exporter].reconnect_limit;
}

bool cli_waits_for_sink(const struct sim_black_box *box) {
    return box->waits != 0 && box->sim_ns == 0;
}

enum cli_time_verdict cli_time_check(struct cli_time_watch *watch, int64_t limit_ns,
                                     int64_t run_timeout_ns, const struct sim_scenario *scenario,
                                     const struct sim_black_box *box) {
    int64_t now = cli_monotonic_ns(), mark = box->stall_mark;
    int64_t elapsed = watch->checked_ns == 0 ? 0 : now - watch->checked_ns;
    watch->checked_ns = now;
    watch->used_ns += cli_waits_for_sink(box) ? 0 : elapsed;
    int64_t part = limit_ns / STUCK_AFTER_PART;
    int64_t allowed = limit_ns != 0 && part < run_timeout_ns ? part : run_timeout_ns;
    watch->keeps_failing = keeps_failing(watch, allowed, scenario, box->errors);
    if (watch->keeps_failing || limit_ns == 0) {
        return watch->keeps_failing ? CLI_STUCK : CLI_IN_TIME;
    }
    watch->has_advanced = box->acknowledgements > watch->acknowledgements;
    watch->acknowledgements = box->acknowledgements;
    if (mark == 0 || mark != watch->stall_mark) {
        watch->stall_mark = mark;
        watch->stall_began_at = box->sim_ns;
        watch->wasted_ns = 0;
    } else if (box->in_call != 0 &&
               strncmp(box->exporter, scenario->exporters[0].id, sizeof box->exporter) == 0) {
        follow_call(watch, box, elapsed);
    }
    if (watch->wasted_ns >= part && box->sim_ns - watch->stall_began_at >= STALL_LEAST) {
        return CLI_STUCK;
    }
    return watch->used_ns >= limit_ns ? CLI_TOO_SLOW : CLI_IN_TIME;
}

bool cli_time_is_slow(const struct cli_time_watch *watch, int64_t limit_ns,
                      const struct sim_black_box *box) {
    bool may_show_bug =
        !watch->has_advanced || watch->errors > 0 || box->violations_seen > 0 || box->is_ending;
    return limit_ns != 0 && watch->used_ns >= limit_ns && !may_show_bug;
}

static char *describe_stuck(const struct cli_time_watch *watch, const char *id, int64_t sim_ns) {
    if (watch->keeps_failing) {
        return cli_text("exporter \"%s\" keeps failing without any fault: \"%.*s\"; it reported %u "
                        "errors and acknowledged nothing in %s of real time, so the run was "
                        "stopped early",
                        id, (int)SIM_LOG_TEXT, watch->last_error.text, watch->errors,
                        wg_span(watch->checked_ns - watch->streak_began_ns).text);
    }
    return cli_text("exporter \"%s\" has records but acknowledged none during %s without "
                    "faults, while its calls waited for %s of real time; the run was "
                    "stopped early (a higher --case-timeout waits longer)",
                    id, wg_span(sim_ns - watch->stall_began_at).text,
                    wg_span(watch->wasted_ns).text);
}

static void add_violation(struct wg_run_result *result, struct wg_result_violation violation) {
    result->verdict = WG_FAILED;
    result->violations =
        sim_must_realloc(result->violations, (result->violation_count + 1) * sizeof violation);
    violation.blame = sim_must_copy("plugin");
    result->violations[result->violation_count++] = violation;
}

/* A limit of a simulated service may have caused it. Exporters can overwrite the box. */
static void add_boxed_violation(const struct sim_scenario *scenario,
                                const struct sim_black_box *box, struct wg_run_result *result) {
    const struct sim_boxed_violation *v = &box->violation;
    if (v->invariant[0] == '\0' || v->exporter >= scenario->exporter_count ||
        box->not_simulated[0] != '\0') {
        return;
    }
    char *message = sim_must(strndup(v->message, sizeof v->message));
    sim_secrets_mask_text(scenario->secrets, message);
    add_violation(result, (struct wg_result_violation){
                              .invariant = sim_must(strndup(v->invariant, sizeof v->invariant)),
                              .reason = sim_must(strndup(v->reason, sizeof v->reason)),
                              .exporter = sim_must_copy(scenario->exporters[v->exporter].id),
                              .partition = v->partition,
                              .position = v->position > 0 ? v->position : 0,
                              .at_ns = v->at - box->log.t0,
                              .message = message});
}

static void excuse_if_not_simulated(const struct sim_black_box *box,
                                    struct wg_result_violation *violation) {
    if (box->not_simulated[0] == '\0' ||
        strncmp(box->not_simulated_for, violation->exporter, sizeof box->not_simulated_for) != 0) {
        return;
    }
    char *message = cli_text("%s" SIM_NOT_SIMULATED_NOTE "%.*s", violation->message,
                             (int)sizeof box->not_simulated, box->not_simulated);
    free(violation->message);
    free(violation->blame);
    violation->message = message;
    violation->blame = sim_must_copy("configuration");
}

void cli_time_explain(const struct cli_time_watch *watch, enum cli_time_verdict verdict,
                      const struct sim_scenario *scenario, const struct sim_black_box *box,
                      struct wg_run_result *result) {
    int64_t at = box->sim_ns - box->log.t0;
    result->verdict = WG_SKIPPED;
    add_boxed_violation(scenario, box, result);
    if (verdict == CLI_TOO_SLOW) {
        result->error = cli_text("stopped at the limit of %s of real time, after %s of virtual "
                                 "time: the exporter, its sink or this machine is slow",
                                 wg_span(watch->used_ns).text, wg_span(at).text);
        return;
    }
    const char *id = scenario->exporters[watch->keeps_failing ? watch->last_error.exporter : 0].id;
    const char *reason =
        sim_reason_name(watch->keeps_failing ? REASON_CALL_FAILS : REASON_EXPORTER_LAGS);
    add_violation(result,
                  (struct wg_result_violation){.invariant = sim_must_copy("liveness"),
                                               .reason = sim_must_copy(reason),
                                               .exporter = sim_must_copy(id),
                                               .at_ns = at,
                                               .message = describe_stuck(watch, id, box->sim_ns)});
    excuse_if_not_simulated(box, &result->violations[result->violation_count - 1]);
}
