/* Short, printable pieces of stored data for messages. */
#ifndef SIM_STORAGE_CHECKS_EXCERPT_H
#define SIM_STORAGE_CHECKS_EXCERPT_H

#include "sim/base/text.h"

/* Appends about `width` bytes of `text` as valid UTF-8. If the text is longer, the piece includes
 * the first place where it differs from `other`, and dots mark what is left out. */
void sim_excerpt(struct text *out, text_view text, text_view other, size_t width);
size_t sim_common_prefix(text_view one, text_view other);

#endif
