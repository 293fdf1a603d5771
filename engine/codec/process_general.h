/* What process_model.c needs for general processes. */
#ifndef WG_CODEC_PROCESS_GENERAL_H
#define WG_CODEC_PROCESS_GENERAL_H

#include "waggle/codec/process_model.h"

/* `behind_texts`: how many bytes there are. */
bool wg_general_is_right(const struct wg_model *model, uint32_t behind_texts);
/* Whether every property has a length that a small process can store. */
bool wg_general_fits_small(const struct wg_model_builder *builder);
/* The builder's properties, by element. */
void wg_general_write(const struct wg_model_builder *builder, bool is_large, struct wg_writer *out);

#endif
