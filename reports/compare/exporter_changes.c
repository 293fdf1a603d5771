/* The exporters that only one of two sweeps has. If one went and one came, it was renamed or
 * replaced, and their figures are compared. */
#include "reports/compare/comparison.h"

#include "reports/result_parts.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

#define IDS_NAMED 3u

static bool has_id(const struct wg_exporter_ids *list, const char *id) {
    bool found = false;
    for (uint32_t i = 0; id != NULL && i < list->count; i++) {
        found |= strcmp(list->ids[i], id) == 0;
    }
    return found;
}

/* The result of a run whose process crashed lists no exporter. */
static bool lists_its_exporters(const struct wg_report *side) {
    bool lists = false;
    WG_FOR_RUNS(run, side->runs, side->run_count) {
        lists |= run->export_count > 0 || run->verdict == WG_PASSED;
    }
    return lists;
}

static struct wg_exporter_ids only_in(const struct wg_report *side, const struct wg_report *other) {
    struct wg_exporter_ids list = {0};
    if (!lists_its_exporters(other)) {
        return list;
    }
    WG_FOR_RUNS(run, side->runs, side->run_count) {
        for (uint32_t i = 0; i < run->export_count; i++) {
            const char *id = run->exports[i].exporter;
            if (!has_id(&list, id) && !wg_group_has_exporter(other, id)) {
                list.ids = (const char **)sim_must_realloc((void *)list.ids,
                                                           (list.count + 1) * sizeof *list.ids);
                list.ids[list.count++] = id;
            }
        }
    }
    return list;
}

static bool is_renaming(const struct wg_scenario_pair *pair) {
    return pair->removed.count == 1 && pair->added.count == 1;
}

void wg_pair_match_exporters(struct wg_scenario_pair *pair) {
    pair->removed = only_in(&pair->sides[0], &pair->sides[1]);
    pair->added = only_in(&pair->sides[1], &pair->sides[0]);
    struct wg_renaming renaming = {0};
    if (is_renaming(pair)) {
        renaming = (struct wg_renaming){pair->removed.ids[0], pair->added.ids[0]};
    }
    pair->series = wg_series_with(pair->sides, 2, renaming);
}

bool wg_is_new_exporter(const struct wg_scenario_pair *pair, const char *id) {
    return !is_renaming(pair) && has_id(&pair->added, id);
}

bool wg_is_removed_exporter(const struct wg_scenario_pair *pair, const char *id) {
    return has_id(&pair->removed, id);
}

bool wg_pair_lost_exporter(const struct wg_scenario_pair *pair) {
    return pair->removed.count > pair->added.count;
}

static struct wg_phrase ids_phrase(const struct wg_exporter_ids *list) {
    struct wg_phrase text = {""};
    for (uint32_t i = 0; i < list->count && i < IDS_NAMED; i++) {
        wg_phrase_add(&text, "%s%s", wg_joint(i, list->count), list->ids[i]);
    }
    if (list->count > IDS_NAMED) {
        wg_phrase_add(&text, " and %u more", list->count - IDS_NAMED);
    }
    return text;
}

struct wg_phrase wg_removal_phrase(const struct wg_scenario_pair *pair) {
    if (pair->removed.count == 0) {
        return (struct wg_phrase){""};
    }
    bool is_one = pair->removed.count == 1;
    struct wg_phrase text = wg_phrase("the exporter%s %s %s ", is_one ? "" : "s",
                                      ids_phrase(&pair->removed).text, is_one ? "was" : "were");
    wg_phrase_add(&text, "%s%s", pair->added.count == 0 ? "removed" : "replaced by ",
                  ids_phrase(&pair->added).text);
    return text;
}
