/* A table of text with a headline and notes: what --vary and `diff` show in every format. */
#ifndef WG_REPORTS_COMPARE_GRID_H
#define WG_REPORTS_COMPARE_GRID_H

#include "reports/compare/series.h"
#include "reports/overview/overview.h"

enum wg_tone { WG_TONE_PLAIN, WG_TONE_GOOD, WG_TONE_BAD };

struct wg_cell {
    char *text, *detail; /* the detail may be empty */
    enum wg_tone tone;
    uint32_t broken; /* runs that missed the figure's limit */
};

struct wg_grid {
    const char *label;        /* before the headline: "PASSED", "CHANGED" */
    struct wg_overview notes; /* the headline, and the lines below the table */
    struct wg_cell *cells;    /* row by row, beginning with the headings; may be none */
    uint32_t cell_count, columns;
    uint32_t key_columns; /* the first ones, which are repeated if the table must be split */
};

void wg_grid_add(struct wg_grid *grid, const char *text, const char *detail, enum wg_tone tone);
/* The median and spread, marked if a run did not meet a limit. */
void wg_grid_add_sample(struct wg_grid *grid, const struct wg_series *series,
                        const struct wg_sample *sample);
/* In a terminal. */
size_t wg_grid_width(const struct wg_grid *grid);
void wg_grid_print(const struct wg_grid *grid, FILE *out);
void wg_grid_markdown(const struct wg_grid *grid, FILE *out);
void wg_grid_done(struct wg_grid *grid);

#endif
