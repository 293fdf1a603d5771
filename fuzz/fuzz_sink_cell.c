/* Bytes as a cell of a sink. Its nested values lie within it, in order, which masking relies on. */
#include "fuzz/fuzz.h"
#include "sim/sinks/model/decode.h"
#include "sim/sinks/model/values.h"

struct reading {
    const char *done, *end;
    json_t *values;
};

static void check_leaf(void *ctx, const struct sim_leaf *leaf) {
    struct reading *reading = ctx;
    sim_values_add(reading->values, leaf);
    if (sim_nth_number(leaf->value, 1) < 0 || !sim_set_has(reading->values, leaf->column)) {
        __builtin_trap();
    }
    if (leaf->is_nested && leaf->value.ptr != NULL) {
        if (leaf->value.ptr < reading->done || leaf->value.ptr + leaf->value.len > reading->end) {
            __builtin_trap();
        }
        reading->done = leaf->value.ptr + leaf->value.len;
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct text buffer = {0};
    text_view cell = sim_decode((text_view){size > 0 ? (const char *)data : "", size}, &buffer);
    struct reading reading = {cell.ptr, cell.ptr + cell.len, json_object()};
    sim_leaves_visit("cell", cell, check_leaf, &reading);
    json_decref(reading.values);
    text_free(&buffer);
    return 0;
}
