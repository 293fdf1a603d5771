/* References such as ${env.NAME} in the strings of a scenario. */
#ifndef WG_EXPORTERS_REFERENCES_H
#define WG_EXPORTERS_REFERENCES_H

#include <stdbool.h>
#include <stdio.h>

#define WG_ENV_REFERENCE "${env."

/* Writes the value of `name`, or returns false to keep the reference as it is. */
typedef bool wg_reference_writer(void *ctx, const char *name, FILE *out);

/* Replaces each `opening` NAME `}` in `text`. Values are not scanned again. The caller frees the
 * result. */
char *wg_references_expand(const char *text, const char *opening, wg_reference_writer *write_value,
                           void *ctx);

#endif
