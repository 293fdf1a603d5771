/* Renders a grid for terminals and as Markdown. */
#include "reports/compare/grid.h"

#include "reports/markdown.h"
#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/base/safe_output.h"
#include "sim/base/safe_text.h"

#include <stdlib.h>
#include <string.h>

#define GAP 2

void wg_grid_add(struct wg_grid *grid, const char *text, const char *detail, enum wg_tone tone) {
    grid->cells = sim_must_realloc(grid->cells, (grid->cell_count + 1) * sizeof *grid->cells);
    grid->cells[grid->cell_count++] =
        (struct wg_cell){wg_safe_copy(text), wg_safe_copy(detail), tone, 0};
}

void wg_grid_add_sample(struct wg_grid *grid, const struct wg_series *series,
                        const struct wg_sample *sample) {
    bool is_broken = sample->broken > 0;
    struct wg_phrase median = wg_median_phrase(series, sample);
    wg_grid_add(grid, wg_phrase("%s%s", is_broken ? "! " : "", median.text).text,
                wg_spread_phrase(series, sample).text, is_broken ? WG_TONE_BAD : WG_TONE_PLAIN);
    grid->cells[grid->cell_count - 1].broken = sample->broken;
}

void wg_grid_done(struct wg_grid *grid) {
    for (uint32_t i = 0; i < grid->cell_count; i++) {
        free(grid->cells[i].text);
        free(grid->cells[i].detail);
    }
    free(grid->cells);
    wg_overview_done(&grid->notes);
}

static struct wg_phrase whole(const struct wg_cell *cell) {
    return cell->detail[0] == '\0' ? wg_phrase("%s", cell->text)
                                   : wg_phrase("%s (%s)", cell->text, cell->detail);
}

static size_t cell_width(const struct wg_cell *cell) {
    struct wg_phrase text = whole(cell);
    return wg_utf8_count(text.text, strlen(text.text));
}

/* Including the gap before each column. */
static size_t width_of(const struct wg_grid *grid, uint32_t first, uint32_t end) {
    size_t total = 0;
    for (uint32_t column = first; column < end; column++) {
        size_t widest = 0;
        for (uint32_t i = column; i < grid->cell_count; i += grid->columns) {
            size_t width = cell_width(&grid->cells[i]);
            widest = width > widest ? width : widest;
        }
        total += GAP + widest;
    }
    return total;
}

size_t wg_grid_width(const struct wg_grid *grid) { return width_of(grid, 0, grid->columns); }

/* The key columns, and those from `first` to before `end`. */
static void print_columns(const struct wg_grid *grid, uint32_t first, uint32_t end, bool color,
                          FILE *out) {
    static const char *const colors[] = {"", "\033[32m", "\033[31m"};
    size_t *widths = sim_must_zeros(end * sizeof *widths);
    for (uint32_t column = 0; column < end; column++) {
        widths[column] = width_of(grid, column, column + 1);
    }
    for (uint32_t row = 0; row < grid->cell_count; row += grid->columns) {
        size_t padding = GAP;
        for (uint32_t column = 0; column < end; column++) {
            const struct wg_cell *cell = &grid->cells[row + column];
            if (column < grid->key_columns || column >= first) {
                fprintf(out, "%*s", (int)padding, "");
                sim_output_put_colored(color ? colors[cell->tone] : "", out);
                fputs(whole(cell).text, out);
                sim_output_put_colored(color ? "\033[0m" : "", out);
                padding = widths[column] - cell_width(cell);
            }
        }
        fputc('\n', out);
    }
    fputc('\n', out);
    free(widths);
}

void wg_grid_print(const struct wg_grid *grid, FILE *out) {
    struct wg_overview_style style = wg_overview_style_for(out, WG_LINES_UNLIMITED);
    wg_overview_print_headline(&grid->notes, grid->label, out);
    fputs(grid->cell_count > 0 ? "\n" : "", out);
    size_t keys = width_of(grid, 0, grid->key_columns);
    for (uint32_t first = grid->key_columns; grid->cell_count > 0 && first < grid->columns;) {
        uint32_t end = first + 1;
        while (end < grid->columns && keys + width_of(grid, first, end + 1) <= style.columns) {
            end++;
        }
        print_columns(grid, first, end, style.color, out);
        first = end;
    }
    wg_overview_print_rows(&grid->notes, out);
}

void wg_grid_markdown(const struct wg_grid *grid, FILE *out) {
    char *headline = wg_overview_headline(&grid->notes);
    fprintf(out, "# %s ", grid->label);
    wg_markdown_text(headline, out);
    free(headline);
    fputs(grid->cell_count > 0 ? "\n\n" : "\n", out);
    for (uint32_t i = 0; i < grid->cell_count; i++) {
        const char *emphasis = grid->cells[i].tone == WG_TONE_BAD ? "**" : "";
        fprintf(out, "| %s", emphasis);
        wg_markdown_text(whole(&grid->cells[i]).text, out);
        fprintf(out, "%s %s", emphasis, (i + 1) % grid->columns == 0 ? "|\n" : "");
        for (uint32_t column = 1; i + 1 == grid->columns && column <= grid->columns; column++) {
            fputs(column < grid->columns ? "|---" : "|---|\n", out);
        }
    }
    wg_overview_markdown_rows(&grid->notes, out);
}
