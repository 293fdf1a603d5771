/* Lines of exporters as people read them. */
#include "reports/logs.h"

#include "reports/findings/failure.h"
#include "reports/text.h"

#include <inttypes.h>
#include <string.h>

static void print_time(const char *word, int64_t ns, FILE *out) {
    char time[32] = "the start";
    if (ns >= 0) {
        wg_format_time(ns, time, sizeof time);
    }
    fprintf(out, " %s %s", word, time);
}

static void print_line(const struct wg_result_log *line, int indent, FILE *out) {
    fprintf(out, "%*slog of ", indent, "");
    wg_print_safe(line->exporter, out);
    print_time("at", line->at_ns, out);
    fprintf(out, ", broker %u", line->broker);
    if (line->partition != 0) {
        fprintf(out, ", partition %u", line->partition);
    }
    if (line->times > 1) {
        fprintf(out, ", %" PRIu64 " times", line->times);
        print_time("since", line->first_ns, out);
    }
    fputs(": ", out);
    wg_print_safe(line->level, out);
    fputs(": ", out);
    wg_print_safe(line->text, out);
    fputc('\n', out);
}

/* Errors come first. What was first logged after the violation cannot explain it. */
static int weight_of(const struct wg_result_log *line, const struct wg_result_violation *cause) {
    bool is_error = strcmp(line->level, "error") == 0;
    bool is_in_time = cause == NULL || line->first_ns <= cause->at_ns;
    return (is_error ? 2 : 0) + (is_in_time ? 1 : 0);
}

bool wg_log_is_shown(const struct wg_run_result *run, uint32_t index, uint32_t most) {
    const struct wg_result_violation *cause = wg_failure_cause(run);
    int own = weight_of(&run->logs[index], cause);
    uint32_t preferred = 0;
    for (uint32_t i = 0; i < run->log_count; i++) {
        int weight = weight_of(&run->logs[i], cause);
        preferred += weight == own ? i > index : weight > own;
    }
    return preferred < most;
}

void wg_hit_print(const struct wg_result_hit *hit, FILE *out) {
    wg_print_safe(hit->fault, out);
    print_time("at", hit->at_ns, out);
    if (hit->call[0] != '\0') {
        fputs(" during the exporter's ", out);
        wg_print_safe(hit->call, out);
        fputs(strchr(hit->call, ' ') == NULL ? " call" : "", out); /* not "export of record 7" */
    }
    if (hit->partition != 0) {
        fprintf(out, " in partition %u", hit->partition);
    }
    fputs(": ", out);
    wg_print_safe(hit->operation, out);
}

void wg_hits_print(const struct wg_run_result *run, int indent, FILE *out) {
    for (uint32_t i = 0; i < run->hit_count; i++) {
        fprintf(out, "%*sinjected: ", indent, "");
        wg_hit_print(&run->hits[i], out);
        fputc('\n', out);
    }
}

void wg_logs_print(const struct wg_run_result *run, uint32_t most, int indent, FILE *out) {
    uint64_t hidden = run->logs_dropped;
    for (uint32_t i = 0; i < run->log_count; i++) {
        if (wg_log_is_shown(run, i, most)) {
            print_line(&run->logs[i], indent, out);
        } else {
            hidden += run->logs[i].times;
        }
    }
    if (hidden > 0) {
        fprintf(out, "%*slog: %" PRIu64 " more in replay --trace\n", indent, "", hidden);
    }
}
