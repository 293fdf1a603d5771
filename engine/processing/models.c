/* Rows of process models and of flows that wait at a parallel gateway (step 6). */
#include "processing/models.h"

#include "processing/rows.h"

wg_status wg_model_get(const struct wg_state *state, wg_key process_key, bool modelled,
                       struct wg_model *ret_model) {
    struct wg_bytes row;
    if (!modelled) {
        *ret_model = wg_one_task_model();
        return WG_OK;
    }
    if (!wg_row_get(state, WG_CF_PROCESS_MODEL, process_key, &row)) {
        return WG_CORRUPT;
    }
    *ret_model = wg_model_on(row);
    return WG_OK;
}

bool wg_model_is_stored(const struct wg_state *state, wg_key process_key) {
    struct wg_bytes row;
    return wg_row_get(state, WG_CF_PROCESS_MODEL, process_key, &row);
}

void wg_model_put(struct wg_state *state, wg_key process_key, struct wg_bytes model) {
    struct wg_bytes row;
    if (!wg_row_get(state, WG_CF_PROCESS_MODEL, process_key, &row) || !wg_bytes_equal(row, model)) {
        wg_row_put(state, WG_CF_PROCESS_MODEL, process_key, model.ptr, model.len);
    }
}

uint32_t wg_element_number_put(uint8_t *out, uint32_t element) {
    if (element < UINT8_MAX) {
        out[0] = (uint8_t)element;
        return 1;
    }
    out[0] = UINT8_MAX;
    out[1] = (uint8_t)(element >> 8);
    out[2] = (uint8_t)element;
    return WG_ELEMENT_NUMBER_BYTES;
}

bool wg_element_number_take(struct wg_bytes *bytes, uint32_t *ret_element) {
    uint32_t len = bytes->len > 0 && bytes->ptr[0] == UINT8_MAX ? WG_ELEMENT_NUMBER_BYTES : 1;
    if (bytes->len < len) {
        return false;
    }
    *ret_element = len == 1 ? bytes->ptr[0] : (uint32_t)bytes->ptr[1] << 8 | bytes->ptr[2];
    *bytes = wg_bytes_of(bytes->ptr + len, bytes->len - len);
    return true;
}

static struct wg_bytes taken_key(uint8_t *out, wg_key scope, uint32_t flow) {
    wg_state_key_u64(out, (uint64_t)scope);
    return wg_bytes_of(out, 8 + wg_element_number_put(out + 8, flow));
}

uint32_t wg_taken_next(const struct wg_state *state, wg_key scope, uint32_t after) {
    uint8_t from[8 + WG_ELEMENT_NUMBER_BYTES], key[WG_STATE_MAX_KEY];
    uint32_t len, flow;
    struct wg_bytes row;
    if (!wg_state_next(state, WG_CF_TAKEN_FLOW, wg_bytes_of(from, 8), taken_key(from, scope, after),
                       false, key, &len, &row)) {
        return 0;
    }
    struct wg_bytes number = wg_bytes_of(key + 8, len - 8);
    return wg_element_number_take(&number, &flow) ? flow : 0;
}

uint64_t wg_taken_get(const struct wg_state *state, wg_key scope, uint32_t flow) {
    uint8_t key[8 + WG_ELEMENT_NUMBER_BYTES];
    struct wg_bytes row;
    return wg_state_get(state, WG_CF_TAKEN_FLOW, taken_key(key, scope, flow), &row) && row.len == 8
               ? wg_load_le(row.ptr, 8)
               : 0;
}

void wg_taken_set(struct wg_state *state, wg_key scope, uint32_t flow, uint64_t count) {
    uint8_t key[8 + WG_ELEMENT_NUMBER_BYTES];
    uint8_t row[8];
    if (count == 0) {
        wg_state_remove(state, WG_CF_TAKEN_FLOW, taken_key(key, scope, flow));
        return;
    }
    wg_store_le(row, count, 8);
    wg_state_put(state, WG_CF_TAKEN_FLOW, taken_key(key, scope, flow), wg_bytes_of(row, 8));
}
