/* The built-in histories (docs/reference/generator.md). Together they have every kind of record
 * that the engine writes. Their clients follow a script, so every seed gives the same kinds. */
#ifndef SIM_SCENARIO_HISTORIES_H
#define SIM_SCENARIO_HISTORIES_H

#include "sim/base/text.h"

/* In the order in which they run. Each but the first has one instance that a client creates. */
enum sim_history_kind {
    SIM_HISTORY_VERSIONS,
    SIM_HISTORY_CANCELLATION,
    SIM_HISTORY_CALLS,
    SIM_HISTORY_PURCHASE,
    SIM_HISTORY_EVENTS,
    SIM_HISTORY_MIGRATION,
    SIM_HISTORY_APPROVAL,
    SIM_HISTORY_AD_HOC,
    SIM_HISTORY_AGENT,
    SIM_HISTORY_LISTENERS,
    SIM_HISTORY_REJECTIONS,
    SIM_HISTORY_BAN,
    SIM_HISTORY_INCIDENTS,
    SIM_HISTORY_NEW_YEAR,
    SIM_HISTORY_COUNT
};

#define SIM_HISTORY(name) (1u << SIM_HISTORY_##name)
#define SIM_ALL_HISTORIES ((1u << SIM_HISTORY_COUNT) - 1)

/* The set of those that a version of Zeebe (enum wg_zeebe_version) can run. */
uint32_t sim_histories_of_version(uint32_t version);
/* Appends the keys `processes` and `workload` for those of the set that the version can run, one
 * after the other. Returns the time at which the last one has ended, in milliseconds; NEW_YEAR
 * goes on after the load, when clocks jump to its timer. */
uint32_t sim_histories_write(uint32_t set, uint32_t version, struct text *yaml);

/* A copy of the file that `builtin:NAME` stands for; NULL for any other path. */
char *sim_history_bpmn(const char *path, size_t *ret_len);

/* The files of the folder `histories`, which the build embeds. */
struct sim_builtin_file {
    const char *extension, *name, *text;
};
extern const struct sim_builtin_file sim_builtin_files[];
extern const size_t sim_builtin_file_count;

#endif
