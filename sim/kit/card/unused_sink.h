/* An exporter that ignores the sink that Waggle gave it may be writing to the user's own. It must
 * get no faults, and no further test cases. */
#ifndef SIM_KIT_UNUSED_SINK_H
#define SIM_KIT_UNUSED_SINK_H

#include "sim/kit/card/trials.h"

/* Whether that run has read something from the sink that depends on the log. */
bool kit_has_stored(const struct kit_target *target, const struct wg_run_result *run);
/* The loads without faults, which together have every kind of record. NULL after the last. */
const struct kit_case *kit_plain_load(size_t index);
/* Whether Waggle has given it a sink, and has seen no use of that so far. `steady` may be NULL. */
bool kit_sink_may_be_unused(const struct kit_target *target, const struct wg_run_result *steady);
/* If so, tries further loads without faults. Returns why the test must stop, which the caller
 * frees, or NULL. `steady`: its run, or NULL if there was none. */
char *kit_find_unused_sink(struct kit_test *test, const struct cli_job *steady);

#endif
