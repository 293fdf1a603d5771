/* The properties that a value has in one version of Zeebe, and the writing of such values. Typed
 * values (values.h) have the properties of 8.6; a draft adds those of later versions. */
#ifndef WG_CODEC_VALUE_LAYOUT_H
#define WG_CODEC_VALUE_LAYOUT_H

#include "waggle/codec/value_tables.h"

enum { WG_LAYOUT_MAX = 32 };

struct wg_layout {
    const struct wg_property *properties[WG_LAYOUT_MAX]; /* in wire order */
    uint32_t count;                                      /* 0: nothing is known of the value */
};

/* `protocol` is that of a version's traits. */
void wg_layout_of_value(uint32_t protocol, uint8_t value_type, struct wg_layout *ret_layout);
/* Of the map, or the maps, in a property that has an `element`. */
void wg_layout_of_element(uint32_t protocol, const struct wg_property *property,
                          struct wg_layout *ret_layout);
/* The place of a property, `count` if there is none. */
uint32_t wg_layout_find(const struct wg_layout *layout, struct wg_bytes name);

/* A value that is put together property by property. It borrows everything that it is given, and
 * ignores properties that its layout does not have. */
struct wg_draft {
    struct wg_layout layout;
    uint32_t protocol;
    struct wg_draft_entry {
        enum { WG_DRAFT_DEFAULT, WG_DRAFT_ENCODED, WG_DRAFT_TEXT, WG_DRAFT_NUMBER } form;
        int64_t number;
        struct wg_bytes bytes;
    } entries[WG_LAYOUT_MAX];
};

void wg_draft_init(struct wg_draft *draft, uint32_t protocol, uint8_t value_type);
/* Takes over the properties of an encoded map. false: it is malformed. */
bool wg_draft_take(struct wg_draft *draft, struct wg_bytes map);
/* The same for encoded names and values without the head of a map. */
bool wg_draft_take_pairs(struct wg_draft *draft, struct wg_bytes pairs);
void wg_draft_set_number(struct wg_draft *draft, const char *name, int64_t number);
void wg_draft_set_text(struct wg_draft *draft, const char *name, struct wg_bytes text);
void wg_draft_set_encoded(struct wg_draft *draft, const char *name, struct wg_bytes encoded);
/* What was set or taken over; `otherwise` or empty if that is nothing, or of another type. */
int64_t wg_draft_number(const struct wg_draft *draft, const char *name, int64_t otherwise);
struct wg_bytes wg_draft_text(const struct wg_draft *draft, const char *name);
/* At least as many bytes as wg_draft_write needs. */
uint32_t wg_draft_room(const struct wg_draft *draft);
/* Writes the map with all properties of the layout; missing ones get their defaults. */
void wg_draft_write(const struct wg_draft *draft, struct wg_writer *out);
/* The same without the head of the map. */
void wg_draft_write_pairs(const struct wg_draft *draft, struct wg_writer *out);

#endif
