/* Reads text in UTF-8 or in UTF-16, which Windows PowerShell writes, as UTF-8. Only a byte-order
 * mark makes a text UTF-16: no encoding and no line end is guessed. */
#ifndef SIM_BASE_UTF16_H
#define SIM_BASE_UTF16_H

#include "sim/base/text.h"

#include <stdio.h>

bool sim_has_utf16_mark(text_view start);
/* The text without the byte-order mark of UTF-8. */
text_view sim_without_mark(text_view text);

/* A sentence with cause and remedy if a text that begins so could be read only by a guess, or
 * else NULL. The first is for formats that say what a lone CR means, such as YAML, XML and JSON. */
const char *sim_encoding_problem(text_view start);
const char *sim_encoding_or_line_problem(text_view start);

/* A stream with the text of `in` as UTF-8, without a byte-order mark. `head` has the few bytes
 * that the caller has already read from `in`. An unpaired surrogate becomes U+FFFD and an odd last
 * byte is dropped; both set *damaged, unless that is NULL. Closing the stream leaves `in` open. */
FILE *sim_utf8_stream(FILE *in, const char *head, size_t head_len, bool *damaged);
/* The same for a file, which is closed with the stream. NULL with errno. */
FILE *sim_utf8_open(const char *path);

/* A copy as UTF-8 without the byte-order mark, with a NUL after it, to be freed. NULL if the text
 * has no such mark, or is damaged. */
char *sim_utf8_copy(text_view text, size_t *ret_len);
/* Replaces the allocated *text with that copy, if there is one. */
void sim_make_utf8(char **text, size_t *len);

#endif
