/* A text that is written with stdio. */
#ifndef SIM_KIT_TEXT_STREAM_H
#define SIM_KIT_TEXT_STREAM_H

#include <stdio.h>
#include <stdlib.h>

#include "sim/base/memory.h"

struct kit_text {
    FILE *stream;
    char *bytes;
    size_t len;
};

static inline FILE *kit_text_open(struct kit_text *text) {
    *text = (struct kit_text){0};
    text->stream = sim_must(open_memstream(&text->bytes, &text->len));
    return text->stream;
}

/* To be freed. */
static inline char *kit_text_close(struct kit_text *text) {
    if (fclose(text->stream) != 0) {
        abort();
    }
    return text->bytes;
}

#endif
