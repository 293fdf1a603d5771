/* See packed_values.h. A packed document is the number of its layout, which is an array of the
 * numbers of columns, and then the number of the value for each of these columns. */
#include "sim/sinks/model/packed_values.h"

#include "sim/sinks/model/values.h"

#include <stdlib.h>

struct sim_packed_column {
    size_t document, index; /* the last one that had a value for it, and its place there */
};

struct packing {
    struct sim_value_packer *packer;
    struct text layout, packed; /* arrays of uint32_t */
};

static void put_packed_number(struct text *array, uint32_t number) {
    text_put(array, (text_view){(const char *)&number, sizeof number});
}

static uint32_t pool_leaf(struct sim_string_pool *values, const struct sim_leaf *leaf) {
    if (sim_leaf_is_normal(leaf)) {
        return sim_string_pool_add(values, leaf->value);
    }
    json_t *normal = sim_leaf_normal_form(leaf);
    uint32_t number = sim_string_pool_add(values, sim_view(normal));
    json_decref(normal);
    return number;
}

static void pack_leaf(void *ctx, const struct sim_leaf *leaf) {
    struct packing *packing = ctx;
    struct sim_value_packer *packer = packing->packer;
    if (leaf->value.ptr == NULL) {
        return;
    }
    size_t known = packer->columns.count;
    uint32_t column = sim_string_pool_add(&packer->columns, text_of(leaf->column));
    packer->places =
        sim_must_grow(packer->places, &packer->place_capacity, column + 1, sizeof *packer->places);
    struct sim_packed_column *place = &packer->places[column];
    if (column < known && place->document == packer->documents) { /* it has several values */
        memcpy(packing->packed.ptr + place->index, &(uint32_t){SIM_NO_STRING}, sizeof(uint32_t));
        return;
    }
    *place = (struct sim_packed_column){packer->documents, packing->packed.len};
    put_packed_number(&packing->layout, column);
    put_packed_number(&packing->packed, pool_leaf(&packer->values, leaf));
}

uint32_t *sim_pack_values(struct sim_value_packer *packer, text_view json) {
    struct packing packing = {.packer = packer};
    packer->documents++;
    put_packed_number(&packing.packed, 0);
    sim_leaves_visit("", json, pack_leaf, &packing);
    uint32_t *packed = sim_must_alloc(packing.packed.len);
    memcpy(packed, packing.packed.ptr, packing.packed.len);
    packed[0] = sim_string_pool_add(&packer->layouts, text_all(&packing.layout));
    text_free(&packing.layout);
    text_free(&packing.packed);
    return packed;
}

text_view sim_packed_value(const struct sim_value_packer *packer, const uint32_t *packed,
                           const char *column) {
    uint32_t wanted = sim_string_pool_find(&packer->columns, text_of(column));
    text_view layout = sim_string_pool_get(&packer->layouts, packed[0]);
    const uint32_t *columns = (const void *)layout.ptr;
    for (size_t i = 0; i < layout.len / sizeof *columns; i++) {
        if (columns[i] == wanted && packed[i + 1] != SIM_NO_STRING) {
            return sim_string_pool_get(&packer->values, packed[i + 1]);
        }
    }
    return TEXT_NONE;
}

void sim_value_packer_done(struct sim_value_packer *packer) {
    sim_string_pool_done(&packer->columns);
    sim_string_pool_done(&packer->layouts);
    sim_string_pool_done(&packer->values);
    free(packer->places);
    *packer = (struct sim_value_packer){0};
}
