/* Reads, measures and cuts UTF-8, and makes the text of users and exporters fit within a line. */
#ifndef SIM_BASE_SAFE_TEXT_H
#define SIM_BASE_SAFE_TEXT_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

/* Whether the byte belongs to a character that began before it. */
static inline bool wg_utf8_continues(char byte) { return (byte & 0xc0) == 0x80; }
/* The number of characters in `len` bytes. */
size_t wg_utf8_count(const char *text, size_t len);
/* The length of the longest prefix that has at most `most` bytes and splits no character. */
size_t wg_utf8_cut(const char *text, size_t len, size_t most);
/* Writes up to four bytes, and returns their number. */
size_t wg_utf8_encode(uint32_t code, char *out);
/* The code point of a character of `n` bytes. A single byte stands for itself. */
uint32_t wg_utf8_decode(const char *character, size_t n);
/* Length of the UTF-8 character at `text` (at most `len` bytes), or 0 if it is not one. */
size_t wg_utf8_length(const char *text, size_t len);
/* `n` is the result of that function. Also true for a byte that is not UTF-8, and for a character
 * that changes the direction of the following text. */
bool wg_is_control(const char *character, size_t n);
/* Whether GitHub Actions, Azure Pipelines or TeamCity would obey it, anywhere in a line. */
bool wg_begins_log_command(const char *text);
/* A copy in which tabs and line breaks become spaces, and other control characters and bytes that
 * are not UTF-8 become '?'. To be freed. */
char *wg_safe_copy(const char *text);
/* Prints part of a line. All control characters become '?'. */
void wg_print_safe(const char *text, FILE *out);

#endif
