/* Finds, describes and stores unmet requirements (unmet.h). */
#include "reports/verdict/unmet.h"

#include "reports/fields.h"
#include "reports/verdict/sometimes.h"
#include "sim/base/memory.h"

struct wg_unmet wg_unmet_of(const struct wg_notices *notices, struct wg_requirements requirements) {
    struct wg_unmet unmet = {0};
    for (uint32_t i = 0; requirements.is_complete && i < notices->count; i++) {
        const struct wg_notice *notice = &notices->all[i];
        if (wg_notice_is_any_gap(notice)) {
            unmet.skipped_runs += notice->kind == WG_NOTICE_NOT_RUN ? notice->runs : 0;
            unmet.other_gaps += notice->kind != WG_NOTICE_NOT_RUN;
        }
    }
    unmet.warnings = requirements.has_no_warning ? wg_notices_count_warnings(notices) : 0;
    return unmet;
}

bool wg_is_any_unmet(struct wg_unmet unmet) {
    return (unmet.skipped_runs | unmet.other_gaps | unmet.warnings | unmet.unreached_items |
            unmet.never_met) != 0;
}

static void add(struct wg_unmet_list *list, const char *option, struct wg_phrase reason) {
    list->items[list->count].option = option;
    list->items[list->count++].reason = reason;
}

static struct wg_phrase never_met_reason(uint32_t count, const struct wg_notices *notices) {
    for (uint32_t i = 0; count == 1 && i < notices->count; i++) {
        if (wg_notice_is_never_met(&notices->all[i]) && notices->all[i].brief != NULL) {
            return wg_phrase("%s", notices->all[i].brief);
        }
    }
    return wg_phrase("no run met %s", wg_counted(count, "expectation").text);
}

struct wg_unmet_list wg_unmet_list_of(struct wg_unmet unmet, const struct wg_notices *notices) {
    struct wg_unmet_list list = {0};
    if (unmet.skipped_runs > 0 || unmet.other_gaps > 0) {
        add(&list, "--require-complete", wg_notices_clauses(notices, wg_notice_is_any_gap));
    }
    if (unmet.warnings > 0) {
        add(&list, "--fail-on-warning", wg_notice_count_phrase(WG_NOTICE_WARNING, unmet.warnings));
    }
    if (unmet.unreached_items > 0) {
        add(&list, "--require-reached",
            wg_phrase("%s never reached", wg_counted(unmet.unreached_items, "item").text));
    }
    if (unmet.never_met > 0) {
        add(&list, "`seeds: some`", never_met_reason(unmet.never_met, notices));
    }
    return list;
}

json_t *wg_unmet_to_json(struct wg_unmet unmet) {
    if (!wg_is_any_unmet(unmet)) {
        return NULL;
    }
    json_t *object = sim_must(json_pack(
        "{s:I, s:I, s:I, s:I}", "skipped_runs", (json_int_t)unmet.skipped_runs, "other_gaps",
        (json_int_t)unmet.other_gaps, "warnings", (json_int_t)unmet.warnings, "unreached_items",
        (json_int_t)unmet.unreached_items));
    if (unmet.never_met > 0) {
        json_object_set_new(object, "never_met", json_integer(unmet.never_met));
    }
    return object;
}

struct wg_unmet wg_unmet_from_json(const json_t *object) {
    return (struct wg_unmet){.skipped_runs = (uint32_t)wg_count_field(object, "skipped_runs"),
                             .other_gaps = (uint32_t)wg_count_field(object, "other_gaps"),
                             .warnings = (uint32_t)wg_count_field(object, "warnings"),
                             .never_met = (uint32_t)wg_count_field(object, "never_met"),
                             .unreached_items =
                                 (uint32_t)wg_count_field(object, "unreached_items")};
}
