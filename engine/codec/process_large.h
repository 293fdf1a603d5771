/* The stored form of a large process, up to its texts. */
#ifndef WG_CODEC_PROCESS_LARGE_H
#define WG_CODEC_PROCESS_LARGE_H

#include "waggle/codec/process_model.h"

#define WG_LARGE_MAGIC "WGM3"

static inline struct wg_large_element wg_large_at(const struct wg_model *model, uint32_t element) {
    struct wg_large_element e;
    memcpy(&e, model->elements + (size_t)element * sizeof e, sizeof e);
    return e;
}

/* As wg_model_on, wg_model_read and wg_model_find. */
struct wg_model wg_large_on(struct wg_bytes checked);
bool wg_large_read(struct wg_bytes bytes, struct wg_model *ret_model);
uint32_t wg_large_find(const struct wg_model *model, struct wg_bytes id);

/* Everything before the texts: its size, and its bytes. */
uint32_t wg_large_head_size(uint32_t count);
void wg_large_write(const struct wg_model_builder *builder, struct wg_writer *out);

#endif
