/* Keeps, merges and stores notices. */
#include "reports/verdict/notices.h"

#include "reports/result_json.h"
#include "reports/verdict/doubts.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define STORED_FIELDS 7 /* of a notice; an object with further ones may follow */

static const struct {
    const char *key, *label;
    bool is_gap;
} kinds[WG_NOTICE_KINDS] = {
    [WG_NOTICE_ERROR] = {"error", "error", false},
    [WG_NOTICE_VIOLATION] = {"violation", "violation", false},
    [WG_NOTICE_NOT_RUN] = {"not_run", "not run", true},
    [WG_NOTICE_UNSIMULATED_STEP] = {"unsimulated_step", "not tested", true},
    [WG_NOTICE_FAILED_STEP] = {"failed_step", "step", true},
    [WG_NOTICE_IDLE_FAULT] = {"idle_fault", "not injected", true},
    [WG_NOTICE_IDLE_EXPORTER] = {"idle_exporter", "not tested", true},
    [WG_NOTICE_SPENT_BUDGET] = {"spent_budget", "not checked", true},
    [WG_NOTICE_MISSING_LOAD] = {"missing_load", "warning", true},
    [WG_NOTICE_REMARK] = {"remark", "note", false},
    [WG_NOTICE_WARNING] = {"warning", "warning", false},
    [WG_NOTICE_SKIPPED_CHECK] = {"skipped_check", "not checked", false},
    [WG_NOTICE_UNKNOWN_FIGURE] = {"unknown_figure", "unknown", false}};

const char *wg_notice_kind_key(enum wg_notice_kind kind) { return kinds[kind].key; }

const char *wg_notice_kind_label(enum wg_notice_kind kind) { return kinds[kind].label; }

bool wg_notice_kind_is_gap(enum wg_notice_kind kind) { return kinds[kind].is_gap; }

static uint32_t index_of(const struct wg_notices *notices, enum wg_notice_kind kind,
                         const char *topic) {
    uint32_t at = 0;
    while (at < notices->count &&
           (notices->all[at].kind != kind || strcmp(notices->all[at].topic, topic) != 0)) {
        at++;
    }
    return at;
}

const struct wg_notice *wg_notices_find(const struct wg_notices *notices, enum wg_notice_kind kind,
                                        const char *topic) {
    uint32_t at = index_of(notices, kind, topic);
    return at < notices->count ? &notices->all[at] : NULL;
}

static const char *copy_or(const char *text, const char *otherwise) {
    return sim_must_copy(text != NULL ? text : otherwise);
}

static const char *copy_if_any(const char *text) {
    return text != NULL ? sim_must_copy(text) : NULL;
}

static void add_place(struct wg_notice *notice, const char *place) {
    uint32_t count = notice->place_count;
    if (place != NULL && (count == 0 || strcmp(notice->places[count - 1], place) != 0)) {
        notice->places = sim_must_realloc((void *)notice->places, (count + 1) * sizeof place);
        notice->places[notice->place_count++] = sim_must_copy(place);
    }
}

struct wg_notice wg_notice_with_row(struct wg_notice notice) {
    const struct wg_doubt_row *row = wg_doubt_row(notice.doubt);
    notice.kind = row->kind;
    notice.effect = notice.effect > row->effect ? notice.effect : row->effect;
    notice.label = notice.label != NULL ? notice.label : row->label;
    notice.brief = notice.brief != NULL ? notice.brief : row->brief;
    notice.remedy = notice.remedy != NULL ? notice.remedy : row->remedy;
    notice.gap.name = row->untested;
    return notice;
}

static void free_text(const char *text) { free((void *)text); }

static void replace_text(const char **text, const char *other) {
    free_text(*text);
    *text = copy_if_any(other);
}

/* A topic can be harmless in one run, and a gap in the next. */
static void turn_into_gap(struct wg_notice *kept, const struct wg_notice *gap) {
    const char *exporter = kept->gap.exporter;
    replace_text(&exporter, gap->gap.exporter);
    replace_text(&kept->text, gap->text != NULL ? gap->text : "");
    replace_text(&kept->brief, gap->brief);
    replace_text(&kept->remedy, gap->remedy);
    kept->doubt = gap->doubt;
    kept->gap = gap->gap;
    kept->gap.exporter = exporter;
}

void wg_notices_copy(struct wg_notices *notices, struct wg_notice notice, const char *place) {
    assert(notice.doubt != DOUBT_NONE);
    const char *text = notice.text != NULL ? notice.text : "";
    uint32_t at = index_of(notices, notice.kind, notice.topic != NULL ? notice.topic : text);
    if (at == notices->count) {
        notices->all = sim_must_realloc(notices->all, ++notices->count * sizeof notice);
        notices->all[at] =
            (struct wg_notice){.doubt = notice.doubt,
                               .kind = notice.kind,
                               .effect = notice.effect,
                               .topic = copy_or(notice.topic, text),
                               .label = copy_or(notice.label, kinds[notice.kind].label),
                               .subject = copy_or(notice.subject, ""),
                               .text = sim_must_copy(text),
                               .brief = copy_if_any(notice.brief),
                               .remedy = copy_if_any(notice.remedy),
                               .is_accepted = true,
                               .gap = notice.gap};
        notices->all[at].gap.exporter = copy_if_any(notice.gap.exporter);
    }
    struct wg_notice *kept = &notices->all[at];
    if (wg_doubt_is_gap(notice.doubt) && !wg_doubt_is_gap(kept->doubt)) {
        turn_into_gap(kept, &notice);
    }
    kept->effect = notice.effect < kept->effect ? notice.effect : kept->effect;
    kept->is_accepted &= notice.is_accepted;
    kept->runs += notice.runs > 0 ? notice.runs : 1;
    kept->has_other_texts |= strcmp(kept->text, text) != 0;
    add_place(kept, place);
}

void wg_notices_add(struct wg_notices *notices, struct wg_notice notice) {
    wg_notices_copy(notices, wg_notice_with_row(notice), NULL);
}

bool wg_notice_keeps_brief(const struct wg_notice *notice) {
    return notice->kind == WG_NOTICE_MISSING_LOAD ||
           ((notice->kind == WG_NOTICE_WARNING || notice->kind == WG_NOTICE_UNKNOWN_FIGURE) &&
            wg_doubt_is_gap(notice->doubt));
}

void wg_notices_merge(struct wg_notices *notices, struct wg_notices from, const char *place) {
    for (uint32_t i = 0; i < from.count; i++) {
        struct wg_notice notice = from.all[i];
        if (notice.kind == WG_NOTICE_UNKNOWN_FIGURE && notice.text[0] == '\0') {
            notice.text = notice.brief; /* only its name, which holds for all places */
        }
        notice.brief = wg_notice_keeps_brief(&notice) ? notice.brief : NULL;
        wg_notices_copy(notices, notice, place);
    }
    wg_notices_done(&from);
}

void wg_notices_done(struct wg_notices *notices) {
    for (uint32_t i = 0; i < notices->count; i++) {
        struct wg_notice *notice = &notices->all[i];
        for (uint32_t k = 0; k < notice->place_count; k++) {
            free_text(notice->places[k]);
        }
        free((void *)notice->places);
        free_text(notice->topic);
        free_text(notice->label);
        free_text(notice->subject);
        free_text(notice->text);
        free_text(notice->brief);
        free_text(notice->remedy);
        free_text(notice->gap.exporter);
    }
    free(notices->all);
    *notices = (struct wg_notices){0};
}

uint32_t wg_notices_count(const struct wg_notices *notices, enum wg_notice_kind kind) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < notices->count; i++) {
        count += notices->all[i].kind == kind && notices->all[i].effect == WG_EFFECT_VERDICT;
    }
    return count;
}

uint32_t wg_notices_count_warnings(const struct wg_notices *notices) {
    return wg_notices_count(notices, WG_NOTICE_WARNING) +
           wg_notices_count(notices, WG_NOTICE_MISSING_LOAD);
}

bool wg_notice_outweighs_kind(const struct wg_notice *notice) {
    return wg_doubt_is_gap(notice->doubt) && !kinds[notice->kind].is_gap;
}

bool wg_notice_is_any_gap(const struct wg_notice *notice) {
    return wg_doubt_is_gap(notice->doubt) && notice->effect == WG_EFFECT_VERDICT;
}

bool wg_notice_is_gap(const struct wg_notice *notice) {
    return wg_notice_is_any_gap(notice) && !notice->is_accepted;
}

void wg_notices_waive(struct wg_notices *notices, uint32_t waived_kinds) {
    for (uint32_t i = 0; i < notices->count; i++) {
        struct wg_notice *notice = &notices->all[i];
        if (wg_notice_is_any_gap(notice) && (waived_kinds >> notice->kind & 1) != 0) {
            notice->effect = WG_EFFECT_HEADLINE;
        }
    }
}

const struct wg_notice *wg_notices_first_gap(const struct wg_notices *notices) {
    for (uint32_t i = 0; i < notices->count; i++) {
        if (wg_notice_is_gap(&notices->all[i])) {
            return &notices->all[i];
        }
    }
    return NULL;
}

json_t *wg_notices_store(const struct wg_notices *notices) {
    json_t *list = sim_must(json_array());
    for (uint32_t i = 0; i < notices->count; i++) {
        const struct wg_notice *own = &notices->all[i];
        json_array_append_new(list, json_pack("[s i i o o o o]", kinds[own->kind].key,
                                              (int)own->effect, (int)own->runs,
                                              wg_json_text(own->topic), wg_json_text(own->label),
                                              wg_json_text(own->subject), wg_json_text(own->text)));
        json_array_append_new(json_array_get(list, i),
                              json_pack("{s:s, s:o, s:o, s:b}", "name",
                                        wg_doubt_row(own->doubt)->name, "brief",
                                        wg_json_text(own->brief), "remedy",
                                        wg_json_text(own->remedy), "accepted", own->is_accepted));
    }
    return list;
}

/* Shards of 0.10.0 and earlier have no names. */
static enum wg_doubt stored_doubt(const struct wg_notice *notice, const json_t *more) {
    enum wg_doubt doubt = wg_doubt_named(json_string_value(json_object_get(more, "name")));
    bool is_gap = kinds[notice->kind].is_gap || json_is_true(json_object_get(more, "gap"));
    bool is_delay = strcmp(notice->label, wg_doubt_row(DOUBT_DELAYED_STEP)->label) == 0;
    return doubt != DOUBT_NONE ? doubt
           : is_gap            ? DOUBT_STORED_GAP
           : is_delay          ? DOUBT_DELAYED_STEP
                               : DOUBT_STORED_NOTICE;
}

bool wg_notices_load(json_t *list, struct wg_notices *notices) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        struct wg_notice notice = {0};
        const char *key;
        int effect, runs;
        if (json_unpack(json_array_get(list, i), "[s i i s s s s]", &key, &effect, &runs,
                        &notice.topic, &notice.label, &notice.subject, &notice.text) != 0) {
            return false;
        }
        while (notice.kind < WG_NOTICE_KINDS && strcmp(kinds[notice.kind].key, key) != 0) {
            notice.kind++;
        }
        if (notice.kind == WG_NOTICE_KINDS || effect < 0 || effect >= WG_EFFECTS || runs < 0) {
            return false;
        }
        notice.effect = (enum wg_notice_effect)effect;
        notice.runs = (uint32_t)runs;
        const json_t *more = json_array_get(json_array_get(list, i), STORED_FIELDS);
        notice.brief = json_string_value(json_object_get(more, "brief"));
        notice.remedy = json_string_value(json_object_get(more, "remedy"));
        notice.doubt = stored_doubt(&notice, more);
        notice.is_accepted = json_is_true(json_object_get(more, "accepted"));
        wg_notices_copy(notices, notice, NULL);
    }
    return list == NULL || json_is_array(list);
}
