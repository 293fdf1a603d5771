/* Chooses between the two kinds of pages, and finds runs among sorted ones. */
#include "reports/html/page.h"

#include "reports/html/compare_page.h"
#include "reports/html/run_page.h"
#include "reports/html/sweep_page.h"
#include "reports/text.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

void wg_page_write(const struct wg_page *page, FILE *out) {
    if (page->variation != NULL && page->runs.count > 0) {
        wg_variation_page(page, out);
    } else if (page->runs.count == 1) {
        wg_run_page(page, out);
    } else {
        wg_sweep_page(page, out);
    }
    wg_html_end(out, wg_phrase("Waggle %s · times are virtual, counted from the end of warm-up",
                               page->version)
                         .text);
}

char *wg_page_command(const struct wg_page *page, const char *scenario, const uint64_t *seed) {
    char *source = wg_shell_word(page->source != NULL ? page->source : ".");
    char *name = wg_shell_word(scenario);
    struct text command = {0};
    text_format(&command, "waggle report %s --scenario %s", source, name);
    if (seed != NULL) {
        text_format(&command, " --seed %" PRIu64, *seed);
    }
    free(name);
    free(source);
    return text_terminate(&command);
}

const char *wg_page_command_place(const struct wg_page *page) {
    return page->source != NULL ? "" : " in the folder of this page";
}

static uint32_t runs_before(struct wg_runs runs, const char *scenario, uint64_t seed) {
    uint32_t low = 0, high = runs.count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        int order = strcmp(runs.all[middle].scenario, scenario);
        if (order < 0 || (order == 0 && runs.all[middle].seed < seed)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

struct wg_runs wg_runs_of(struct wg_runs runs, const char *scenario) {
    uint32_t first = runs_before(runs, scenario, 0), end = runs_before(runs, scenario, UINT64_MAX);
    end += end < runs.count && strcmp(runs.all[end].scenario, scenario) == 0;
    return (struct wg_runs){first == end ? NULL : runs.all + first, end - first};
}

const struct wg_run_result *wg_runs_find(struct wg_runs runs, const struct wg_run_result *like) {
    uint32_t i = runs_before(runs, like->scenario, like->seed);
    bool found = i < runs.count && runs.all[i].seed == like->seed &&
                 strcmp(runs.all[i].scenario, like->scenario) == 0;
    return found && runs.all[i].verdict != WG_SKIPPED ? &runs.all[i] : NULL;
}

uint32_t wg_runs_made(struct wg_runs runs) {
    uint32_t made = 0;
    for (uint32_t i = 0; i < runs.count; i++) {
        made += runs.all[i].verdict != WG_SKIPPED;
    }
    return made;
}
