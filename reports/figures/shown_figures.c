/* See shown_figures.h. */
#include "reports/figures/shown_figures.h"

#include <string.h>

static const char *shown[WG_SHOWN_MAX];
static uint32_t count;

void wg_show_figure(const char *name) {
    if (count < WG_SHOWN_MAX && wg_shown_rank(name) == 0) {
        shown[count++] = name;
    }
}

const char *wg_shown_figure(uint32_t index) {
    return index < count ? shown[index] : NULL;
}

uint32_t wg_shown_rank(const char *name) {
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(shown[i], name) == 0) {
            return WG_SHOWN_MAX - i;
        }
    }
    return 0;
}
