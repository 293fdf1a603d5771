/* See percent.h. */
#include "sim/base/percent.h"

#include <ctype.h>
#include <stdlib.h>

/* Negative unless two hexadecimal digits follow the `%` at `at`. */
static int escaped_byte(const char *at, size_t left) {
    if (left < 3 || !isxdigit((unsigned char)at[1]) || !isxdigit((unsigned char)at[2])) {
        return -1;
    }
    return (int)strtol((char[]){at[1], at[2], '\0'}, nullptr, 16);
}

bool sim_percent_decode(struct text *out, text_view encoded, bool allows_nul) {
    bool is_valid = true;
    text_room(out, encoded.len);
    for (size_t i = 0; i < encoded.len; i++) {
        char byte = encoded.ptr[i];
        int escaped = byte == '%' ? escaped_byte(encoded.ptr + i, encoded.len - i) : -1;
        if (escaped > 0 || (escaped == 0 && allows_nul)) {
            byte = (char)escaped;
            i += 2;
        } else if (byte == '%') {
            is_valid = false;
        }
        out->ptr[out->len++] = byte;
    }
    return is_valid;
}
