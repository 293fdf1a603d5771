/* A compiled process in any of its stored forms, as it stands in a deployed resource. It is
 * refused, or every element is found by its ID and every list stays in bounds and ends. */
#include "fuzz/fuzz.h"

#include "waggle/codec/process_model.h"

static void check_inside(struct wg_bytes part, struct wg_bytes whole) {
    FUZZ_CHECK(part.len == 0 ||
               (part.ptr >= whole.ptr && part.ptr + part.len <= whole.ptr + whole.len));
}

static void check_lists(const struct wg_model *model, uint32_t element) {
    uint32_t next;
    for (uint32_t at = 0; (next = wg_model_next_in(model, element, at)) != 0; at = next) {
        FUZZ_CHECK(next > at && next < model->count);
    }
    for (uint32_t at = 0; (next = wg_model_next_attached(model, element, at)) != 0; at = next) {
        FUZZ_CHECK(next > at && next < model->count);
    }
    FUZZ_CHECK(wg_model_compensation_of(model, element) < model->count);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct wg_bytes input = wg_bytes_of(data, size);
    struct wg_model model;
    if (wg_model_read(input, &model) != WG_OK) {
        return 0;
    }
    for (uint32_t i = 0; i < model.count; i++) {
        struct wg_model_element e = wg_model_at(&model, i);
        struct wg_bytes id = wg_model_id(&model, i);
        check_inside(id, input);
        check_inside(wg_model_text(&model, i), input);
        FUZZ_CHECK(wg_model_find(&model, id) == (e.kind == WG_MODEL_MULTI ? e.target : i));
        check_lists(&model, i);
    }
    return 0;
}
