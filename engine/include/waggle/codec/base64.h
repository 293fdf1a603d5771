/* Base64 (RFC 4648). */
#ifndef WG_CODEC_BASE64_H
#define WG_CODEC_BASE64_H

#include <stddef.h>
#include <stdint.h>

enum wg_base64_form {
    WG_BASE64_STANDARD, /* with + and /, padded with = */
    WG_BASE64_URL       /* with - and _, not padded */
};

/* The number of characters that encode `len` bytes. */
static inline size_t wg_base64_length(size_t len, enum wg_base64_form form) {
    return form == WG_BASE64_URL ? (4 * len + 2) / 3 : (len + 2) / 3 * 4;
}
/* Writes wg_base64_length characters and no NUL, and returns that number. */
size_t wg_base64_encode(char *out, const void *bytes, size_t len, enum wg_base64_form form);
/* Returns the number of decoded bytes, at most `len`, or -1 if the text is invalid. `out` may be
 * the text itself, or NULL to only validate and count. */
int64_t wg_base64_decode(uint8_t *out, const void *text, size_t len, enum wg_base64_form form);

#endif
