/* See time_limit.h. Real time alone blames nobody, because the machine may be busy. An exporter is
 * stuck only if it also owes acknowledgements for a long stretch of fault-free virtual time, and
 * the real time went into single slow calls that gave it no new record; or if it keeps
 * reporting errors in a run without faults; or if it reports an error that no fault has caused, and
 * only sleeps. */
#include "sim/sweep/time_limit.h"

#include "reports/phrase.h"
#include "sim/base/memory.h"
#include "sim/base/reasons.h"
#include "sim/base/text.h"
#include "sim/os/files.h"
#include "sim/os/own_time.h"
#include "sim/os/real_time.h"
#include "sim/os/secrets/secrets.h"
#include "waggle/node.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define SLOW_CALL (100 * WG_MS)
#define STALL_LEAST (30 * WG_SECOND) /* of virtual time */
#define STUCK_AFTER_PART 5           /* of the limit */
#define ERRORS_LEAST 5
#define REACTION (2 * WG_SECOND) /* an error within this time belongs to the last fault */
#define SAMPLE_PERIOD (250 * WG_MS)
#define IDLE_LEAST (10 * WG_SECOND)
#define STACK_NOTICE (3 * WG_SECOND)

enum { LEVEL_OF_WARNING = 1, ANY_LEVEL = INT32_MAX }; /* as in exporter.h */

/* Of the first exporter, or NULL. Exporters can overwrite the box. */
static const struct sim_log_line *last_line(const struct sim_black_box *box, int32_t level) {
    for (uint32_t i = MIN(box->log.count, SIM_LOG_LINES); i-- > 0;) {
        if (box->log.lines[i].exporter == 0 && box->log.lines[i].level <= level) {
            return &box->log.lines[i];
        }
    }
    return NULL;
}

/* A busy machine only delays this verdict, because a thread that waits for a processor works. */
static bool only_sleeps(struct cli_time_watch *watch, int64_t allowed_ns,
                        const struct sim_black_box *box) {
    struct cli_idle_stretch *stretch = &watch->stretch;
    uint64_t progress = box->acknowledgements + box->fault_hits;
    int64_t now = watch->checked_ns;
    if (stretch->began_ns == 0 || progress != stretch->progress || box->is_stalled != 0 ||
        box->waits != 0 || box->is_ending != 0) {
        *stretch = (struct cli_idle_stretch){progress, .began_ns = now, .sampled_ns = now};
    }
    if (now - stretch->began_ns < REACTION || now - stretch->sampled_ns < SAMPLE_PERIOD) {
        return false;
    }
    stretch->settled_at = stretch->settled_at != 0 ? stretch->settled_at : box->sim_ns;
    if (!sim_process_is_working(watch->worker)) {
        stretch->idle_ns += MIN(now - stretch->sampled_ns, 2 * SAMPLE_PERIOD);
    }
    stretch->sampled_ns = now;
    const struct sim_log_line *error = last_line(box, LEVEL_OF_WARNING);
    return stretch->idle_ns >= MAX(allowed_ns, IDLE_LEAST) && error != NULL &&
           error->last_at > stretch->settled_at;
}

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
    if (streak.number != watch->streak || streak.count == 0) {
        watch->streak = streak.number;
        watch->streak_time = sim_own_time_begin(watch->checked_ns);
    }
    sim_own_time_update(&watch->streak_time, watch->worker, watch->checked_ns);
    bool has_grown = streak.count > watch->errors;
    int64_t lasted = watch->streak_time.had_ns;
    watch->errors = streak.count;
    if (!has_grown || streak.count < ERRORS_LEAST || scenario->expect_count > 0 ||
        streak.last.exporter >= scenario->exporter_count) {
        return false;
    }
    watch->last_error = streak.last;
    return lasted >= allowed_ns &&
           lasted >= scenario->exporters[streak.last.exporter].reconnect_limit;
}

void cli_time_excuse(struct cli_time_watch *watch, int64_t withheld_ns) {
    watch->wasted_ns = MAX(watch->wasted_ns - withheld_ns, 0);
}

bool cli_waits_for_sink(const struct sim_black_box *box) {
    return box->waits != 0 && box->sim_ns == 0;
}

static enum cli_time_verdict judge(struct cli_time_watch *watch, int64_t limit_ns,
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
    watch->is_idle = only_sleeps(watch, part, box);
    return watch->is_idle ? CLI_STUCK : watch->used_ns >= limit_ns ? CLI_TOO_SLOW : CLI_IN_TIME;
}

enum cli_time_verdict cli_time_check(struct cli_time_watch *watch, int64_t limit_ns,
                                     int64_t run_timeout_ns, const struct sim_scenario *scenario,
                                     const struct sim_black_box *box) {
    if (watch->due == CLI_IN_TIME) {
        watch->due = judge(watch, limit_ns, run_timeout_ns, scenario, box);
        watch->due_ns = watch->checked_ns;
    }
    bool awaits_stack = !watch->keeps_failing && box->in_call != 0 &&
                        box->stack_request.response[0] == '\0' &&
                        cli_monotonic_ns() - watch->due_ns < STACK_NOTICE;
    return awaits_stack ? CLI_IN_TIME : watch->due;
}

bool cli_time_is_slow(const struct cli_time_watch *watch, int64_t limit_ns,
                      const struct sim_black_box *box) {
    bool may_show_bug =
        !watch->has_advanced || watch->errors > 0 || box->violations_seen > 0 || box->is_ending;
    return limit_ns != 0 && watch->used_ns >= limit_ns && !may_show_bug;
}

/* Takes `message` over, and adds where the exporter is and what it has last said. */
static char *with_last_signs(char *message, const struct sim_scenario *scenario,
                             const struct sim_black_box *box) {
    const char *stack = box->stack_request.response;
    const struct sim_log_line *line = last_line(box, LEVEL_OF_WARNING);
    struct text text = {0};
    text_add(&text, message);
    free(message);
    if (strncmp(stack, "at ", strlen("at ")) == 0) {
        text_format(&text, "; it waits %.*s", (int)sizeof box->stack_request.response, stack);
    }
    if (line != NULL || (line = last_line(box, ANY_LEVEL)) != NULL) {
        text_view rest = {line->text, strnlen(line->text, SIM_LOG_TEXT)};
        text_view first = text_cut(&rest, '\n');
        text_format(&text, "; it last logged \"%.*s\"", TEXT_ARG(first));
    }
    sim_secrets_mask_text(scenario->secrets, text_terminate(&text));
    return text.ptr;
}

static char *describe_stuck(const struct cli_time_watch *watch, const char *id, int64_t sim_ns) {
    if (watch->keeps_failing) {
        return cli_text("exporter \"%s\" keeps failing without any fault: \"%.*s\"; it reported %u "
                        "errors and acknowledged nothing in %s of real time, so the run was "
                        "stopped early",
                        id, (int)SIM_LOG_TEXT, watch->last_error.text, watch->errors,
                        wg_span(watch->streak_time.had_ns).text);
    }
    if (watch->is_idle) {
        return cli_text("exporter \"%s\" reports errors that no fault causes, acknowledges nothing "
                        "and was idle for %s of real time; the run was stopped early (a higher "
                        "--case-timeout waits longer)",
                        id, wg_span(watch->stretch.idle_ns).text);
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
        result->error = with_last_signs(result->error, scenario, box);
        return;
    }
    const char *id = scenario->exporters[watch->keeps_failing ? watch->last_error.exporter : 0].id;
    /* Either rule may stop an exporter that sleeps between errors. Its reason must not vary. */
    bool fails = watch->keeps_failing || (watch->is_idle && watch->errors >= ERRORS_LEAST);
    const char *reason = sim_reason_name(fails ? REASON_CALL_FAILS : REASON_EXPORTER_LAGS);
    char *message = describe_stuck(watch, id, box->sim_ns);
    message = watch->keeps_failing ? message : with_last_signs(message, scenario, box);
    add_violation(result,
                  (struct wg_result_violation){.invariant = sim_must_copy("liveness"),
                                               .reason = sim_must_copy(reason),
                                               .exporter = sim_must_copy(id),
                                               .at_ns = at,
                                               .message = message});
    excuse_if_not_simulated(box, &result->violations[result->violation_count - 1]);
}
