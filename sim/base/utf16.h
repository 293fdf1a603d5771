/* Reads text in UTF-8 or in UTF-16, which Windows PowerShell writes, as UTF-8. */
#ifndef SIM_BASE_UTF16_H
#define SIM_BASE_UTF16_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

struct sim_text_encoding {
    bool is_utf16, is_big_endian;
    size_t mark_len; /* of the byte-order mark, in either encoding */
};

/* UTF-16 begins with a byte-order mark, or has a zero byte in its first character. */
struct sim_text_encoding sim_detect_encoding(const void *start, size_t len);

/* A stream with the text of `in` as UTF-8, without a byte-order mark. `head` has the few bytes
 * that the caller has already read from `in`. An unpaired surrogate becomes U+FFFD and an odd last
 * byte is dropped; both set *damaged, unless that is NULL. Closing the stream leaves `in` open. */
FILE *sim_utf8_stream(FILE *in, const char *head, size_t head_len, bool *damaged);

#endif
