/* See bytes_io.h. Text is taken for hexadecimal if it holds nothing but an even number of such
 * digits, plain or as a dump with offsets, else for base64 if it holds nothing but that. What is no
 * text is taken for the bytes themselves. */
#include "sim/zeebe/formats/bytes_io.h"

#include "sim/base/exit_codes.h"
#include "sim/base/utf16.h"
#include "sim/os/files.h"
#include "sim/zeebe/formats/hex_dump.h"
#include "waggle/codec/base64.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define INPUT_MAX ((size_t)1 << 30)

enum cli_form cli_form_of(const char *name) {
    static const char *const names[] = {"auto", "hex", "base64", "binary"};
    int form = 0;
    while (form < CLI_FORM_UNKNOWN && strcmp(names[form], name) != 0) {
        form++;
    }
    return (enum cli_form)form;
}

bool cli_read_input(const char *path, struct cli_bytes *ret_bytes) {
    size_t len;
    char *bytes = strcmp(path, "-") == 0 ? sim_read_stream(stdin, INPUT_MAX, &len)
                                         : sim_read_file(path, INPUT_MAX, &len);
    bool good = bytes != NULL && len < INPUT_MAX;
    if (good) {
        *ret_bytes = (struct cli_bytes){(uint8_t *)bytes, len};
    } else {
        cli_usage_error("%s: %s", path, strerror(bytes == NULL ? errno : EFBIG));
        free(bytes);
    }
    return good;
}

static int hex_digit(uint8_t c) {
    if (c >= '0' && c <= '9') {
        return c - '0';
    }
    c |= 0x20;
    return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

static bool is_space(uint8_t c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; }

/* Both write to `out`, which may be the input itself, unless it is NULL. */
static bool decode_hex(const struct cli_bytes *text, uint8_t *out, size_t *ret_len) {
    size_t digits = 0;
    int high = 0;
    for (size_t i = 0; i < text->len; i++) {
        int value = is_space(text->ptr[i]) ? -2 : hex_digit(text->ptr[i]);
        if (value == -1) {
            return false;
        }
        if (value >= 0 && digits++ % 2 == 0) {
            high = value;
        } else if (value >= 0 && out != NULL) {
            out[digits / 2 - 1] = (uint8_t)(high << 4 | value);
        }
    }
    *ret_len = digits / 2;
    return digits > 0 && digits % 2 == 0;
}

/* Groups of four digits. A group may end in padding wherever it stands: each record is a text of
 * its own, one behind the other. */
static bool decode_base64(const struct cli_bytes *text, uint8_t *out, size_t *ret_len) {
    uint8_t group[4];
    size_t have = 0, len = 0;
    for (size_t i = 0; i < text->len; i++) {
        group[have] = text->ptr[i];
        if (!is_space(text->ptr[i]) && ++have == sizeof group) {
            uint8_t *to = out == NULL ? NULL : out + len;
            int64_t bytes = wg_base64_decode(to, group, have, WG_BASE64_STANDARD);
            if (bytes < 0) {
                return false;
            }
            len += (size_t)bytes;
            have = 0;
        }
    }
    *ret_len = len;
    return len > 0 && have == 0;
}

/* The bytes of a log are never all printable. */
static bool is_text(const struct cli_bytes *bytes) {
    size_t i = 0;
    while (i < bytes->len && (is_space(bytes->ptr[i]) || bytes->ptr[i] >= ' ')) {
        i++;
    }
    return bytes->len > 0 && i == bytes->len;
}

const char *cli_packing_of(const void *bytes, size_t len) {
    static const char *const packings[][2] = {
        {"\x1f\x8b\x08", "this is compressed with gzip; pipe it through zcat"},
        {"\x28\xb5\x2f\xfd", "this is compressed with zstd; pipe it through zstdcat"},
        {"PK\x03\x04", "this is a ZIP archive; unpack it first"}};
    for (size_t i = 0; i < sizeof packings / sizeof packings[0]; i++) {
        size_t magic = strlen(packings[i][0]);
        if (len >= magic && memcmp(bytes, packings[i][0], magic) == 0) {
            return packings[i][1];
        }
    }
    return NULL;
}

/* All of it is looked at, since the length of a log entry may begin like a byte-order mark. */
static void make_plain_text(struct cli_bytes *bytes) {
    struct cli_bytes plain = {0};
    plain.ptr = (uint8_t *)sim_utf8_copy((text_view){(char *)bytes->ptr, bytes->len}, &plain.len);
    if (plain.ptr != NULL && plain.len < bytes->len && is_text(&plain)) {
        memcpy(bytes->ptr, plain.ptr, plain.len);
        bytes->len = plain.len;
    }
    free(plain.ptr);
}

const char *cli_encoding_problem(const struct cli_bytes *bytes) {
    const char *problem = sim_encoding_problem((text_view){(char *)bytes->ptr, bytes->len});
    for (size_t i = 0; problem != NULL && i < bytes->len; i += 2) {
        bool is_character = i + 1 < bytes->len && (bytes->ptr[i] == 0) != (bytes->ptr[i + 1] == 0);
        problem = is_character ? problem : NULL;
    }
    return problem;
}

bool cli_decode_form(struct cli_bytes *bytes, enum cli_form form) {
    size_t len;
    bool hex = form == CLI_FORM_HEX || form == CLI_FORM_AUTO;
    bool base64 = form == CLI_FORM_BASE64 || form == CLI_FORM_AUTO;
    if (hex || base64) {
        make_plain_text(bytes);
    }
    if (hex) {
        cli_strip_hex_dump(bytes);
    }
    if (hex && decode_hex(bytes, NULL, &len)) {
        return decode_hex(bytes, bytes->ptr, &bytes->len);
    }
    if (base64 && decode_base64(bytes, NULL, &len)) {
        return decode_base64(bytes, bytes->ptr, &bytes->len);
    }
    return form == CLI_FORM_BINARY || (form == CLI_FORM_AUTO && !is_text(bytes));
}

static size_t put_hex(const uint8_t *bytes, size_t len, char *out) {
    static const char digits[] = "0123456789abcdef";
    for (size_t i = 0; i < len; i++) {
        out[2 * i] = digits[bytes[i] >> 4];
        out[2 * i + 1] = digits[bytes[i] & 15];
    }
    return 2 * len;
}

void cli_print_form(const uint8_t *bytes, size_t len, enum cli_form form, FILE *out) {
    enum { PIECE = 3 << 10 }; /* of whole groups of three */
    char text[2 * PIECE];
    if (form == CLI_FORM_BINARY) {
        fwrite(bytes, 1, len, out);
        return;
    }
    for (size_t at = 0; at < len; at += PIECE) {
        size_t piece = len - at < PIECE ? len - at : PIECE;
        size_t used = form == CLI_FORM_BASE64
                          ? wg_base64_encode(text, bytes + at, piece, WG_BASE64_STANDARD)
                          : put_hex(bytes + at, piece, text);
        fwrite(text, 1, used, out);
    }
    fputc('\n', out);
}
