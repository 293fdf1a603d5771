/* Text of users and exporters that neither a terminal nor GitHub's runner acts on. */
#ifndef SIM_BASE_SAFE_TEXT_H
#define SIM_BASE_SAFE_TEXT_H

#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

/* Length of the UTF-8 character at `text` (at most `len` bytes), or 0 if it is not one. */
size_t wg_utf8_length(const char *text, size_t len);
/* A copy in which tabs and line breaks become spaces, and other control characters and bytes that
 * are not UTF-8 become '?'. To be freed. */
char *wg_safe_copy(const char *text);
/* Puts a '?' into each `::name::` that begins a line and each `##[`. Call it after wrapping. */
void sim_defuse_workflow_commands(char *lines);
/* Prints part of a line. All control characters become '?', and workflow commands are defused. */
void wg_print_safe(const char *text, FILE *out);
/* The same for whole lines: tabs and line feeds are kept. */
void sim_print_lines(FILE *out, const char *format, ...) __attribute__((format(printf, 2, 3)));
void sim_vprint_lines(FILE *out, const char *format, va_list args)
    __attribute__((format(printf, 2, 0)));

#endif
