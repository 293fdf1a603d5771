/* Metadata is bytes, and a line is text: base64 of RFC 4648, with padding. */
#ifndef WG_EXPORTERS_STDIO_BASE64_H
#define WG_EXPORTERS_STDIO_BASE64_H

#include "waggle/exporter.h"

#include <stdbool.h>

bool stdio_is_base64(struct wg_exporter_str text);
/* The caller frees what these return. `text` has passed stdio_is_base64. */
char *stdio_base64_encode(struct wg_exporter_str bytes);
char *stdio_base64_decode(struct wg_exporter_str text, uint64_t *ret_len);

#endif
