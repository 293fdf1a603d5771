/* The figures that `--show` puts in front. Like --verbose, it applies to every summary of a
 * command, and changes no result. */
#ifndef REPORTS_FIGURES_SHOWN_FIGURES_H
#define REPORTS_FIGURES_SHOWN_FIGURES_H

#include <stdint.h>

#define WG_SHOWN_MAX 16u

/* Keeps the pointer. A repeated name, and any beyond WG_SHOWN_MAX, is left out. */
void wg_show_figure(const char *name);
/* NULL after the last. */
const char *wg_shown_figure(uint32_t index);
/* WG_SHOWN_MAX for the first, less for later ones, and 0 for any other. */
uint32_t wg_shown_rank(const char *name);

#endif
