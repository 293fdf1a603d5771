/* Text in UTF-16, as Windows PowerShell writes it, read as UTF-8. */
#ifndef SIM_CLI_UTF16_H
#define SIM_CLI_UTF16_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

struct cli_utf16 {
    bool on, big;      /* whether the text is UTF-16, and its byte order */
    uint32_t high;     /* first half of a pair that is not complete yet */
    uint8_t *kept;     /* bytes that were read before it was found out */
    size_t kept_at, kept_len;
};

/* By the first bytes of a file: a byte-order mark, or a zero beside the first character. Returns
 * how many bytes a mark takes; those of UTF-8 count as well. */
size_t cli_utf16_detect(struct cli_utf16 *utf16, const char *text, size_t len);
/* What was read already and has to be converted first. */
void cli_utf16_push_back(struct cli_utf16 *utf16, const char *bytes, size_t len);
/* Like fread, in UTF-8; `most` is at least 4. */
size_t cli_utf16_read(struct cli_utf16 *utf16, FILE *in, char *out, size_t most);

#endif
