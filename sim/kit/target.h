/* The exporter under test, however it was named. */
#ifndef SIM_KIT_TARGET_H
#define SIM_KIT_TARGET_H

#include "sim/spec/scenario.h"
#include "waggle/node.h"

/* From the command line; NULL = not given. */
struct kit_target_words {
    const char **words; /* a shared object, JAR, scenario or built-in type; else a command */
    uint32_t count;
    const char *args, *contents, *class_name, *exporter;
    bool log_only;
};

/* What the exporter says of itself. */
struct kit_traits {
    char name[128], version[64];
    uint32_t abi_major, abi_minor;
    struct wg_record_filter filter;
};

struct kit_target {
    struct sim_scenario *source;
    const struct sim_exporter_options *exporter; /* one of the source's */
    char *yaml; /* `services:`, then `exporters:` with this one */
    bool checks_leaks;
    bool log_only;            /* it gets no made-up records */
    struct kit_traits traits; /* after kit_probe */
};

/* false after a message on stderr. To be done in both cases. */
bool kit_target_load(const struct kit_target_words *given, struct kit_target *ret_target);
/* Makes the paths in `yaml` relative, for scenarios in `folder`. */
void kit_target_set_folder(struct kit_target *target, const char *folder);
void kit_target_done(struct kit_target *target);
/* Whether it is a shared object in the simulator's own process. */
bool kit_target_is_in_process(const struct kit_target *target);
/* Configures the first exporter of `scenario` for partition 1, in a process of its own that gets
 * `seconds`. false: it did not live through that; the filter then takes everything. */
bool kit_probe(const struct sim_scenario *scenario, unsigned seconds, struct kit_traits *ret);

#endif
