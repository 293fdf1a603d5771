/* Writes arbitrary text into Markdown, so that it can form neither links nor HTML. */
#ifndef WG_REPORTS_MARKDOWN_H
#define WG_REPORTS_MARKDOWN_H

#include <stdio.h>

/* Control characters become spaces, and very long text is truncated. */
void wg_markdown_text(const char *text, FILE *out);
/* The same for Waggle's own sentences: what is between backticks is set as code. Not for tables. */
void wg_markdown_prose(const char *text, FILE *out);
/* A shell command, in a fence that it cannot close. */
void wg_markdown_code(const char *text, FILE *out);

#endif
