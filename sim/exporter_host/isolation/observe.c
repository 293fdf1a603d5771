/* See observe.h. */
#include "sim/exporter_host/isolation/observe.h"

#include <string.h>

text_view sim_observe(struct sim_plugin_tape *tape, enum sim_tape_kind kind, sim_measure *measure,
                      void *ctx) {
    if (sim_plugin_tape_replays(tape)) {
        const uint8_t *bytes = nullptr;
        size_t len = 0;
        bool is_next =
            sim_plugin_tape_next_is(tape, kind) && sim_plugin_tape_take(tape, &kind, &bytes, &len);
        return is_next ? (text_view){(const char *)bytes, len} : SIM_ABSENT;
    }
    text_view entry = measure != nullptr ? measure(ctx) : SIM_ABSENT;
    if (sim_is_present(entry)) {
        sim_plugin_tape_put(tape, kind, entry.ptr, entry.len);
    }
    return entry;
}

static text_view empty_entry(void *) { return text_of(""); }

bool sim_observe_mark(struct sim_plugin_tape *tape, enum sim_tape_kind kind, bool has_happened) {
    return sim_is_present(sim_observe(tape, kind, has_happened ? empty_entry : nullptr, nullptr));
}

bool sim_entry_to_value(text_view entry, void *value, size_t size) {
    return entry.len == size && sim_entry_to_prefix(entry, value, size + 1);
}

bool sim_entry_to_prefix(text_view entry, void *zeroed, size_t size) {
    bool fits = sim_is_present(entry) && entry.len < size;
    if (fits) {
        memmove(zeroed, entry.ptr, entry.len); /* a measured value may be in its place already */
    }
    return fits;
}
