/* The paths of incidents and, since 8.8, of activating elements. */
#include "processing/paths.h"

#include "waggle/codec/msgpack.h"

/* The instance that is `up` scopes above an element's; none beyond the process instance. */
static wg_key scope_above(const struct wg_state *state, wg_key key, uint32_t up) {
    struct wg_element_row row;
    while (up > 0 && key >= 0) {
        key = wg_element_get(state, key, &row) ? row.flow_scope_key : WG_KEY_NONE;
        up--;
    }
    return key;
}

struct writers {
    struct wg_writer elements, processes, calls;
};

/* The place of a call activity among those of its process, by their ids. */
static int64_t call_index(const struct wg_state *state, const struct wg_element_row *call) {
    struct wg_model model;
    int64_t index = 0;
    if (wg_model_get(state, call->process_key, true, &model) != WG_OK) {
        return 0;
    }
    struct wg_bytes own = wg_model_id(&model, call->element);
    for (uint32_t i = 0; i < model.count; i++) {
        struct wg_bytes id = wg_model_id(&model, i);
        int order = memcmp(id.ptr, own.ptr, id.len < own.len ? id.len : own.len);
        index += wg_model_at(&model, i).kind == WG_MODEL_CALL &&
                 (order < 0 || (order == 0 && id.len < own.len));
    }
    return index;
}

/* The callers first, then the element's scopes from its process instance inwards. `levels`: this
 * instance and those that it has called. */
static void write_level(struct wg_step *step, wg_key key, uint32_t levels, struct writers *paths) {
    enum { ITEM_BYTES = 9 };
    struct wg_element_row row = {0};
    if (wg_element_get(step->state, key, &row) && row.parent_element_key > 0) {
        write_level(step, row.parent_element_key, levels + 1, paths);
    } else {
        paths->elements = wg_step_writer(step, levels * (WG_MODEL_DEPTH_MAX + 2) * ITEM_BYTES);
        paths->processes = wg_step_writer(step, (levels + 1) * ITEM_BYTES);
        paths->calls = wg_step_writer(step, levels * ITEM_BYTES);
        wg_mp_write_array(&paths->elements, levels);
        wg_mp_write_array(&paths->processes, levels);
        wg_mp_write_array(&paths->calls, levels - 1);
    }
    uint32_t depth = 1;
    while (scope_above(step->state, key, depth) >= 0) {
        depth++;
    }
    wg_mp_write_array(&paths->elements, depth);
    for (uint32_t up = depth; up > 0; up--) {
        wg_mp_write_int(&paths->elements, scope_above(step->state, key, up - 1));
    }
    wg_mp_write_int(&paths->processes, row.process_key);
    if (levels > 1) {
        wg_mp_write_int(&paths->calls, call_index(step->state, &row));
    }
}

struct wg_paths wg_element_paths(struct wg_step *step, wg_key element) {
    struct writers paths;
    write_level(step, element, 1, &paths);
    return (struct wg_paths){wg_writer_bytes(&paths.elements), wg_writer_bytes(&paths.processes),
                             wg_writer_bytes(&paths.calls)};
}
