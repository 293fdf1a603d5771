/* The one way in which a run learns something from outside: from a process, a server or a real
 * clock. A live run measures and records it, and a replay takes it from the recording. */
#ifndef SIM_EXPORTER_HOST_ISOLATION_OBSERVE_H
#define SIM_EXPORTER_HOST_ISOLATION_OBSERVE_H

#include "sim/base/text.h"
#include "sim/exporter_host/isolation/plugin_tape.h"

/* There was nothing to record, or the recording is too old to have such an entry. */
#define SIM_ABSENT ((text_view){})
#define SIM_BYTES_OF(value) ((text_view){(const char *)&(value), sizeof(value)})

/* Returns the bytes to record, which must outlive the call, or SIM_ABSENT. */
typedef text_view sim_measure(void *ctx);

/* What `measure` returns, or in a replay the next entry if it has that kind. An entry is valid
 * until the next call. `tape` may be NULL.
 *
 * An event that arrives by itself is recorded with sim_plugin_tape_put. Where a replay polls for
 * it, `measure` is nullptr. */
text_view sim_observe(struct sim_plugin_tape *tape, enum sim_tape_kind kind, sim_measure *measure,
                      void *ctx);
/* For an empty entry: whether it `has_happened`, or in a replay whether it is next. */
bool sim_observe_mark(struct sim_plugin_tape *tape, enum sim_tape_kind kind, bool has_happened);

static inline bool sim_is_present(text_view entry) { return entry.ptr != nullptr; }

/* Leaves the value alone, and returns false, if the entry is absent or has another size. */
bool sim_entry_to_value(text_view entry, void *value, size_t size);
/* For a struct that ends in a string, of which only the characters were recorded. */
bool sim_entry_to_prefix(text_view entry, void *zeroed, size_t size);

#endif
