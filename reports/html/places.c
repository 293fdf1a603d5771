/* A row for each exporter and partition that has a figure above 0, the worst first. Columns that
 * are 0 everywhere are left out, so that the others fit on a phone. */
#include "reports/html/places.h"

#include "reports/figures/figures.h"
#include "reports/figures/place.h"
#include "reports/figures/usage.h"
#include "reports/html/html.h"
#include "sim/base/memory.h"
#include "sim/base/sort.h"

#include <stdlib.h>
#include <string.h>

#define ROWS_SHOWN 64u
#define ROWS_UNFOLDED 8u

/* In the order in which they rank the rows. */
static const struct {
    const char *figure, *heading;
} columns[] = {{"lost", "Lost"},
               {"missed", "Missed"},
               {"storedTwice", "Stored twice"},
               {"backlog", "Largest backlog"},
               {"deliveredAgain", "Delivered again"},
               {"skipped", "Skipped"},
               {"timeWithoutLeader", "Without a leader"},
               {"logPeak", "Log peak"}};
#define COLUMNS ((uint32_t)(sizeof columns / sizeof *columns))
#define DAMAGE_COLUMNS (COLUMNS - 1) /* every log has a peak */

struct row {
    struct wg_place place;
    bool has_waited; /* its exporter was only held up by another one */
    struct wg_figure values[COLUMNS];
};

static bool is_backlog(uint32_t column) { return strcmp(columns[column].figure, "backlog") == 0; }

static struct row row_of(const struct wg_run_result *run, struct wg_place place,
                         uint64_t backlog) {
    struct row row = {.place = place,
                      .has_waited = place.exporter != NULL && wg_only_waited(run, place.exporter)};
    for (uint32_t k = 0; k < COLUMNS; k++) {
        const struct wg_named_figure *figure = wg_figure_named(columns[k].figure);
        row.values[k] =
            is_backlog(k) ? (struct wg_figure){backlog, true} : wg_figure_at(figure, run, place);
    }
    return row;
}

static bool has_damage(const struct row *row) {
    bool found = false;
    for (uint32_t k = 0; k < DAMAGE_COLUMNS; k++) {
        found = found || row->values[k].value > 0;
    }
    return found;
}

static bool is_worse(const void *left, const void *right) {
    const struct row *a = left, *b = right;
    for (uint32_t k = 0; k < COLUMNS; k++) {
        if (is_backlog(k) && a->has_waited != b->has_waited) {
            return b->has_waited;
        }
        if (a->values[k].value != b->values[k].value) {
            return a->values[k].value > b->values[k].value;
        }
    }
    return false;
}

static void put_table(const struct row *rows, uint32_t count, FILE *out) {
    bool is_used[COLUMNS] = {false};
    struct wg_phrase headings = wg_phrase("Partition|Exporter");
    for (uint32_t k = 0; k < COLUMNS; k++) {
        for (uint32_t i = 0; i < count; i++) {
            is_used[k] = is_used[k] || rows[i].values[k].value > 0;
        }
        if (is_used[k]) {
            wg_phrase_add(&headings, "|>%s", columns[k].heading);
        }
    }
    struct wg_html_table table = wg_html_table(out, headings.text);
    for (const struct row *row = rows; row < rows + count && row < rows + ROWS_SHOWN; row++) {
        struct wg_phrase cells[2 + COLUMNS] = {
            wg_count(row->place.partition),
            wg_phrase("%s", row->place.exporter != NULL ? row->place.exporter : "none")};
        for (uint32_t k = 0, at = 2; k < COLUMNS; k++) {
            if (is_used[k]) {
                cells[at++] =
                    wg_amount_phrase(wg_figure_named(columns[k].figure)->unit, row->values[k]);
            }
        }
        wg_html_row(&table, cells, NULL);
    }
    wg_html_table_end(&table, count > ROWS_SHOWN ? count - ROWS_SHOWN : 0);
}

/* The results of earlier releases have an exporter's backlog, but not that of each partition. */
static bool knows_backlogs(const struct wg_run_result *run) {
    bool is_known = run->usage != NULL && run->usage->backlog_count == 0;
    for (uint32_t i = 0; i < run->export_count; i++) {
        is_known = is_known || run->exports[i].largest_backlog > 0;
    }
    return is_known;
}

void wg_put_places(const struct wg_run_result *run, FILE *out) {
    uint32_t places = run->export_count > 0 ? run->export_count : wg_partition_count(run);
    uint32_t count = 0;
    struct row *rows = sim_must_alloc((places + 1) * sizeof *rows);
    for (uint32_t i = 0; i < places && places > 1; i++) {
        const struct wg_result_export *own = run->export_count > 0 ? &run->exports[i] : NULL;
        rows[count] = own == NULL
                          ? row_of(run, (struct wg_place){i + 1, -1, NULL}, 0)
                          : row_of(run, (struct wg_place){own->partition, -1, own->exporter},
                                   own->largest_backlog);
        count += has_damage(&rows[count]);
    }
    if (count > 0) {
        sim_sort(rows, count, sizeof *rows, is_worse);
        wg_html_fold_or_open(out, "Figures by partition and exporter", true);
        put_table(rows, count < ROWS_UNFOLDED ? count : ROWS_UNFOLDED, out);
        if (count > ROWS_UNFOLDED) {
            wg_html_fold(out, wg_counted(count - ROWS_UNFOLDED, "further row").text);
            put_table(rows + ROWS_UNFOLDED, count - ROWS_UNFOLDED, out);
            wg_html_fold_end(out);
        }
        if (count < places) {
            wg_html(out,
                    "<p><small>%u of %u rows are left out: no loss, duplicate%s or time "
                    "without a leader was found there.</small></p>\n",
                    places - count, places, knows_backlogs(run) ? ", backlog" : "");
        }
        wg_html_fold_end(out);
    }
    free(rows);
}
