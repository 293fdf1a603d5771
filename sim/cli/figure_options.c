/* See figure_options.h. */
#include "sim/cli/figure_options.h"

#include "reports/figures/figure_table.h"
#include "reports/figures/shown_figures.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/scenario/diagnostics.h"

#include <stdlib.h>

int cli_reject_figure(const char *option, const char *name) {
    const char **names = (const char **)sim_must_alloc(wg_named_figure_count * sizeof *names);
    for (uint32_t i = 0; i < wg_named_figure_count; i++) {
        names[i] = wg_named_figures[i].name;
    }
    const char *nearest = sim_nearest(name, names, wg_named_figure_count);
    free((void *)names);
    return cli_usage_error("%s: unknown figure `%s`; %s", option, name,
                           nearest != NULL ? wg_phrase("did you mean `%s`?", nearest).text
                                           : "`waggle list --figures` shows their names");
}

static const char *find_figure(const char *name) {
    const struct wg_named_figure *figure = wg_figure_named(name);
    if (figure == NULL) {
        cli_reject_figure("--show", name);
    }
    return figure != NULL ? figure->name : NULL;
}

bool cli_take_show(const char *list, const char *(*find)(const char *name)) {
    text_view rest = text_of(list);
    do {
        text_view word = text_cut(&rest, ',');
        const char *name =
            (find != NULL ? find : find_figure)(wg_phrase("%.*s", TEXT_ARG(word)).text);
        if (name == NULL) {
            return false;
        }
        wg_show_figure(name);
        if (wg_shown_rank(name) == 0) {
            cli_usage_error("--show takes at most %u figures", WG_SHOWN_MAX);
            return false;
        }
    } while (rest.len > 0);
    return true;
}
