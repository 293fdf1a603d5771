/* Which events the readable trace shows, and in which format. */
#ifndef SIM_OBSERVERS_TRACE_FILTER_H
#define SIM_OBSERVERS_TRACE_FILTER_H

#include "sim/run/observers/trace_table.h"
#include "sim/world/spec/scenario.h"

struct sim_trace_filter {
    bool is_ndjson;
    wg_time from, to;   /* since the end of warm-up */
    uint32_t partition; /* 0 = all */
    int32_t exporter;   /* -1 = all */
    bool has_kinds, kinds[SIM_TRACE_KINDS];
    uint32_t followed_partition; /* 0 = no record is followed */
    wg_position followed;
};

/* `text` has KEY=VALUE, separated by commas. The keys are those of --filter, `format` and `follow`.
 * false: `why` says what is wrong. */
bool sim_trace_filter_parse(const char *text, const struct sim_scenario *scenario,
                            struct sim_trace_filter *ret_filter, char *why, size_t size);

#endif
