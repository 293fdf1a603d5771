/* A ring of IDs (ids.h). */
#include "sim/sinks/wire/ids.h"

bool sim_wire_ids_have(const struct sim_wire_ids *ids, text_view id) {
    for (size_t i = 0; i < ids->added && i < SIM_WIRE_IDS_MAX; i++) {
        if (text_equal(id, (text_view){ids->items[i].bytes, ids->items[i].len})) {
            return true;
        }
    }
    return false;
}

void sim_wire_ids_add(struct sim_wire_ids *ids, text_view id) {
    if (!sim_wire_ids_have(ids, id)) {
        struct sim_wire_id *item = &ids->items[ids->added++ % SIM_WIRE_IDS_MAX];
        item->len = (uint8_t)id.len;
        memcpy(item->bytes, id.ptr, id.len);
    }
}
