/* See references.h. */
#include "sim/base/references.h"

#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

char *wg_references_expand(const char *text, const char *opening, wg_reference_writer *write_value,
                           void *ctx) {
    char *expanded = NULL;
    size_t len = 0;
    FILE *out = sim_must(open_memstream(&expanded, &len));
    const char *start, *end;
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
        sim_out_of_memory();
    }
    return expanded;
}

struct replacement {
    const char *reference, *value;
};

static bool write_replacement(void *ctx, const char *name, FILE *out) {
    const struct replacement *replacement = ctx;
    const char *wanted = replacement->reference + strlen("${");
    size_t len = strlen(name);
    return strncmp(wanted, name, len) == 0 && wanted[len] == '}' &&
           fputs(replacement->value, out) >= 0;
}

char *wg_references_replace(const char *text, const char *reference, const char *value) {
    return wg_references_expand(text, "${", write_replacement,
                                &(struct replacement){reference, value});
}
