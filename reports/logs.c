/* Lines of exporters as people read them. */
#include "reports/logs.h"

#include "reports/findings/failure.h"
#include "reports/phrase.h"
#include "reports/text.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static struct wg_phrase time_of(int64_t ns) {
    struct wg_phrase time = {"the start"};
    if (ns >= 0) {
        wg_format_time(ns, time.text, sizeof time.text);
    }
    return time;
}

static void add_log_line(struct wg_overview *overview, const struct wg_result_log *line) {
    struct wg_phrase place = wg_phrase("%s, broker %u", time_of(line->at_ns).text, line->broker);
    if (line->partition != 0) {
        wg_phrase_add(&place, ", partition %u", line->partition);
    }
    if (line->times > 1) {
        wg_phrase_add(&place, ", %" PRIu64 " times since %s", line->times,
                      time_of(line->first_ns).text);
    }
    wg_overview_add_detail(overview, "log of %s at %s: %s: %s", line->exporter, place.text,
                           line->level, line->text);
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

char *wg_hit_text(const struct wg_result_hit *hit) {
    struct text text = {0};
    text_format(&text, "%s at %s", hit->fault, time_of(hit->at_ns).text);
    if (hit->call[0] != '\0') {
        text_format(&text, " during the exporter's %s%s", hit->call,
                    strchr(hit->call, ' ') == NULL ? " call" : ""); /* not "export of record 7" */
    }
    if (hit->partition != 0) {
        text_format(&text, " in partition %u", hit->partition);
    }
    text_format(&text, ": %s", hit->operation);
    return text_terminate(&text);
}

void wg_add_hits_and_logs(struct wg_overview *overview, const struct wg_run_result *run,
                          uint32_t most) {
    for (uint32_t i = 0; i < run->hit_count; i++) {
        char *hit = wg_hit_text(&run->hits[i]);
        wg_overview_add_detail(overview, "injected: %s", hit);
        free(hit);
    }
    uint64_t hidden = run->logs_dropped;
    for (uint32_t i = 0; i < run->log_count; i++) {
        if (wg_log_is_shown(run, i, most)) {
            add_log_line(overview, &run->logs[i]);
        } else {
            hidden += run->logs[i].times;
        }
    }
    if (hidden > 0) {
        wg_overview_add_detail(overview, "log: %" PRIu64 " more in replay --trace", hidden);
    }
}
