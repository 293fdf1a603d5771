/* Keeps the lines of exporters that say most. They are in no hash: a line may hold a real path. */
#include "sim/exporter_host/exporter_log.h"

#include "reports/result.h"
#include "sim/base/memory.h"
#include "sim/base/safe_text.h"
#include "sim/world/spec/scenario.h"

#include <string.h>

#define LAST_WORDS 8u

const char *sim_log_level_name(int32_t level) {
    static const char *const names[] = {"error", "warning", "info", "debug"};
    return names[level < 0 || level > 3 ? 3 : level];
}

void sim_log_line_set_text(struct sim_log_line *line, const char *text, size_t len) {
    static const char mark[] = "...";
    while (len > 0 && (text[len - 1] == '\n' || text[len - 1] == '\r')) {
        len--;
    }
    size_t kept = len < SIM_LOG_TEXT ? len : wg_utf8_cut(text, len, SIM_LOG_TEXT - sizeof mark);
    for (size_t i = 0; i < kept; i++) {
        line->text[i] = (char)((unsigned char)text[i] < ' ' ? ' ' : text[i]);
    }
    line->text[kept] = '\0';
    if (kept < len) {
        memcpy(line->text + kept, mark, sizeof mark);
    }
}

static bool is_same(const struct sim_log_line *a, const struct sim_log_line *b) {
    return a->exporter == b->exporter && a->broker == b->broker && a->partition == b->partition &&
           a->level == b->level && strcmp(a->text, b->text) == 0;
}

static void remove_line(struct sim_exporter_log *log, uint32_t index) {
    log->count--;
    memmove(&log->lines[index], &log->lines[index + 1], (log->count - index) * sizeof *log->lines);
}

static void make_room(struct sim_exporter_log *log) {
    uint32_t least = 0;
    for (uint32_t i = 1; i < log->count - LAST_WORDS; i++) {
        least = log->lines[i].level > log->lines[least].level ? i : least;
    }
    log->dropped += log->lines[least].times;
    remove_line(log, least);
}

void sim_exporter_log_add(struct sim_exporter_log *log, const struct sim_log_line *line) {
    struct sim_log_line merged = *line;
    for (uint32_t i = 0; i < log->count; i++) {
        if (is_same(&log->lines[i], line)) {
            merged.first_at = log->lines[i].first_at;
            merged.times += log->lines[i].times;
            remove_line(log, i);
            break;
        }
    }
    if (log->count == SIM_LOG_LINES) {
        make_room(log);
    }
    log->lines[log->count++] = merged;
}

static char *copy_text(const char *text) {
    size_t len = strnlen(text, SIM_LOG_TEXT - 1);
    return memcpy(sim_must_zeros(len + 1), text, len);
}

void sim_exporter_log_fill(const struct sim_exporter_log *log, const struct sim_scenario *scenario,
                           struct wg_run_result *result) {
    if (log->count == 0 || log->count > SIM_LOG_LINES) {
        return;
    }
    result->logs = sim_must_alloc(log->count * sizeof *result->logs);
    result->logs_dropped = log->dropped;
    for (uint32_t i = 0; i < log->count && log->lines[i].exporter < scenario->exporter_count; i++) {
        const struct sim_log_line *line = &log->lines[i];
        result->logs[result->log_count++] =
            (struct wg_result_log){.exporter = copy_text(scenario->exporters[line->exporter].id),
                                   .level = copy_text(sim_log_level_name(line->level)),
                                   .text = copy_text(line->text),
                                   .broker = line->broker,
                                   .partition = line->partition,
                                   .first_ns = line->first_at - log->t0,
                                   .at_ns = line->last_at - log->t0,
                                   .times = line->times};
    }
}
