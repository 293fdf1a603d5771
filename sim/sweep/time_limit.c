/* See time_limit.h. Real time alone blames nobody, because the machine may be busy. An exporter is
 * stuck only if it also owes acknowledgements for a long stretch of fault-free virtual time, and
 * the real time went into single slow calls that gave it no new record. */
#include "sim/sweep/time_limit.h"

#include "reports/phrase.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/os/real_time.h"
#include "waggle/node.h"

#include <string.h>

#define SLOW_CALL (100 * WG_MS)
#define STALL_LEAST (30 * WG_SECOND) /* of virtual time */
#define STUCK_AFTER_PART 5           /* of the limit */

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

enum cli_time_verdict cli_time_check(struct cli_time_watch *watch, int64_t limit_ns,
                                     const struct sim_scenario *scenario,
                                     const struct sim_black_box *box) {
    int64_t now = cli_monotonic_ns(), mark = box->stall_mark;
    int64_t elapsed = watch->checked_ns == 0 ? 0 : now - watch->checked_ns;
    bool waits_for_sink = box->waits != 0 && box->sim_ns == 0; /* which another run is using */
    watch->checked_ns = now;
    watch->used_ns += waits_for_sink ? 0 : elapsed;
    if (mark == 0 || mark != watch->stall_mark) {
        watch->stall_mark = mark;
        watch->stall_began_at = box->sim_ns;
        watch->wasted_ns = 0;
    } else if (box->in_call != 0 &&
               strncmp(box->exporter, scenario->exporters[0].id, sizeof box->exporter) == 0) {
        follow_call(watch, box, elapsed);
    }
    if (watch->wasted_ns >= limit_ns / STUCK_AFTER_PART &&
        box->sim_ns - watch->stall_began_at >= STALL_LEAST) {
        return CLI_STUCK;
    }
    return watch->used_ns >= limit_ns ? CLI_TOO_SLOW : CLI_IN_TIME;
}

void cli_time_explain(const struct cli_time_watch *watch, enum cli_time_verdict verdict,
                      const struct sim_scenario *scenario, const struct sim_black_box *box,
                      struct wg_run_result *result) {
    int64_t at = box->sim_ns - box->log.t0;
    if (verdict == CLI_TOO_SLOW) {
        result->verdict = WG_SKIPPED;
        result->error = cli_text("stopped at the limit of %s of real time, after %s of virtual "
                                 "time: the exporter, its sink or this machine is slow",
                                 wg_span(watch->used_ns).text, wg_span(at).text);
        return;
    }
    const char *id = scenario->exporters[0].id;
    result->verdict = WG_FAILED;
    result->violations = sim_must_zeros(sizeof *result->violations);
    result->violation_count = 1;
    *result->violations = (struct wg_result_violation){
        .invariant = sim_must_copy("liveness"),
        .reason = sim_must_copy("exporter-lags"),
        .blame = sim_must_copy("plugin"),
        .exporter = sim_must_copy(id),
        .at_ns = at,
        .message = cli_text("exporter \"%s\" has records but acknowledged none during %s without "
                            "faults, while its calls waited for %s of real time; the run was "
                            "stopped early (a higher --case-timeout waits longer)",
                            id, wg_span(box->sim_ns - watch->stall_began_at).text,
                            wg_span(watch->wasted_ns).text)};
}
