/* See references.h. */
#include "exporters/loader/references.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

char *wg_references_expand(const char *text, const char *opening, wg_reference_writer *write_value,
                           void *ctx) {
    char *expanded = NULL;
    size_t len = 0;
    FILE *out = open_memstream(&expanded, &len);
    const char *start, *end;
    if (out == NULL) {
        abort();
    }
    while ((start = strstr(text, opening)) != NULL && (end = strchr(start, '}')) != NULL) {
        const char *from = start + strlen(opening);
        char *name = sim_must(strndup(from, (size_t)(end - from)));
        fwrite(text, 1, (size_t)(start - text), out);
        if (write_value(ctx, name, out)) {
            text = end + 1;
        } else {
            fputs(opening, out);
            text = from;
        }
        free(name);
    }
    fputs(text, out);
    if (fclose(out) != 0) {
        abort();
    }
    return expanded;
}
