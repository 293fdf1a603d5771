/* Typed values and drafts, derived from the tree of a value, as a reference for the codec. The
 * tables of properties are the codec's own: other tests compare them with Zeebe's records. */
#ifndef FUZZ_ORACLE_PLAIN_VALUE_H
#define FUZZ_ORACLE_PLAIN_VALUE_H

#include "fuzz/oracle/plain_msgpack.h"
#include "waggle/codec/value_layout.h"

struct wg_layout plain_layout(uint32_t protocol, uint8_t type);
struct wg_layout plain_element_layout(uint32_t protocol, const struct wg_property *p);
static inline struct wg_mp_token name_token(const struct wg_property *p) {
    return bytes_token(WG_MP_STR, wg_bytes_str(p->name));
}

/* On any bytes, the codec reads and writes back what the reference does, or both refuse. */
void check_typed_value(uint8_t type, struct wg_bytes bytes);
void check_draft(uint32_t protocol, uint8_t type, struct wg_bytes bytes);

#endif
