/* What exporters have logged in a run. Bounded and without pointers: it lies in the black box, so
 * that the last words of an exporter outlive its crash. */
#ifndef SIM_RUN_EXPORTER_LOG_H
#define SIM_RUN_EXPORTER_LOG_H

#include "sim/exporter_host/hit_log.h"

#include <stddef.h>
#include <stdint.h>

#define SIM_LOG_LINES 32u
#define SIM_LOG_TEXT 400u

struct sim_scenario;
struct wg_run_result;

struct sim_log_line {
    int64_t first_at, last_at; /* virtual ns since the cluster was started */
    uint64_t times;
    uint32_t exporter, broker, partition;
    int32_t level; /* as in exporter.h */
    char text[SIM_LOG_TEXT];
};

struct sim_exporter_log {
    int64_t t0; /* end of warm-up; 0 while it lasts */
    uint64_t dropped;
    uint32_t count;
    struct sim_log_line lines[SIM_LOG_LINES]; /* in order of last_at */
    struct sim_hit_log hits;
};

/* Copies `text` without its line end; what is too long is cut between two characters. */
void sim_log_line_set_text(struct sim_log_line *line, const char *text, size_t len);
/* A line that is there already is counted. When there is no room, the oldest of the least severe
 * lines goes, but never one of the last few. */
void sim_exporter_log_add(struct sim_exporter_log *log, const struct sim_log_line *line);
/* Trusts nothing in `log`: a plugin may have written over it. */
void sim_exporter_log_fill(const struct sim_exporter_log *log, const struct sim_scenario *scenario,
                           struct wg_run_result *result);
const char *sim_log_level_name(int32_t level);

#endif
