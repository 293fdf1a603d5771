/* Upper and lower case for all of Unicode, as Java's strings have it without a locale. */
#ifndef WG_FEEL_LETTER_CASE_H
#define WG_FEEL_LETTER_CASE_H

#include "feel/value.h"

/* Every `stride`-th character from `first` to `first + span` maps to itself plus `offset`. */
struct feel_case_range {
    uint32_t first;
    uint8_t span, stride;
    int32_t offset;
};

/* A character that maps to two or three, as the sharp s does to SS. */
struct feel_case_expansion {
    uint32_t first;
    uint16_t to[3];
};

void feel_append_upper_case(struct feel_buffer *out, struct wg_bytes text);
void feel_append_lower_case(struct feel_buffer *out, struct wg_bytes text);

#endif
