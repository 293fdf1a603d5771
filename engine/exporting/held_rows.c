/* From 8.8, an exporter that is enabled but missing from the configuration has a row without an
 * instance. The row holds the log until the exporter is configured again, disabled or deleted. */
#include "exporting/director_internal.h"

#include <string.h>

static void load_row(struct wg_director *director, uint32_t exporter) {
    struct wg_container *container = &director->containers[exporter];
    struct wg_exporter_setting setting = wg_setting_of(director->options, exporter);
    const char *source =
        setting.source == WG_NO_EXPORTER ? NULL : director->options->exporters[setting.source].id;
    wg_container_renew(container, (*director->next_instance)++);
    wg_container_initialise(container, director->env, director->state, setting.version, source);
    wg_container_load(container, director->env, director->state, director->partition->id);
}

void wg_director_load_held_rows(struct wg_director *director) {
    for (uint32_t i = 0; i < director->options->exporter_count; i++) {
        if (wg_setting_of(director->options, i).held) {
            load_row(director, i);
        }
    }
}

void wg_director_update_held_rows(struct wg_director *director) {
    const struct wg_node_options *options = director->options;
    if (!wg_traits_of(options)->removed_exporter_holds_log) {
        return;
    }
    for (uint32_t i = 0; i < options->exporter_count; i++) {
        struct wg_exporter_setting setting = wg_setting_of(options, i);
        struct wg_exporter_row row;
        if (!options->exporters[i].absent) {
            continue;
        }
        if (!setting.held) {
            wg_director_remove_row(director, &director->containers[i]);
        } else if (!wg_exporter_row_get(director->state, options->exporters[i].id, &row) ||
                   row.metadata_version < setting.version) {
            load_row(director, i);
        }
    }
}

bool wg_director_is_held(const struct wg_director *director, const char *id) {
    for (uint32_t i = 0; i < director->options->exporter_count; i++) {
        if (wg_setting_of(director->options, i).held &&
            strcmp(director->options->exporters[i].id, id) == 0) {
            return true;
        }
    }
    return false;
}

struct lowest {
    const struct wg_director *director;
    wg_position position;
};

static void keep_lowest(void *ctx, const char *id, const struct wg_exporter_row *row) {
    struct lowest *lowest = ctx;
    if (row->position < lowest->position && !wg_director_is_held(lowest->director, id)) {
        lowest->position = row->position;
    }
}

wg_position wg_director_lowest_running(const struct wg_director *director) {
    struct lowest lowest = {director, WG_POSITION_MAX};
    wg_exporter_row_each(director->state, keep_lowest, &lowest);
    return lowest.position;
}
