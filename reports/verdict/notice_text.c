/* Gives notices as clauses of a headline, as sentences and as JSON (notices.h). */
#include "reports/verdict/notices.h"

#include "reports/result_json.h"
#include "sim/base/text.h"

#include <jansson.h>
#include <stdlib.h>

#define MOST_CLAUSES 16u
#define GAPS_NAMED 2u

/* A remark is in the headline only with a `brief` of its own. */
static const struct {
    const char *of_one, *before_many, *after_many;
    bool counts_runs; /* and not notices */
} counts[WG_NOTICE_KINDS] = {
    [WG_NOTICE_ERROR] = {"1 run ended in an error", "", " runs ended in an error", true},
    [WG_NOTICE_VIOLATION] = {"1 run failed", "", " runs failed", true},
    [WG_NOTICE_NOT_RUN] = {"1 run was skipped", "", " runs were skipped", true},
    [WG_NOTICE_UNSIMULATED_STEP] = {"1 step was not simulated", "", " steps were not simulated",
                                    false},
    [WG_NOTICE_FAILED_STEP] = {"1 step failed", "", " steps failed", false},
    [WG_NOTICE_IDLE_FAULT] = {"faults had no effect", "faults had no effect in ", " runs", true},
    [WG_NOTICE_IDLE_EXPORTER] = {"1 exporter stored nothing", "", " exporters stored nothing",
                                 false},
    [WG_NOTICE_SPENT_BUDGET] = {"1 check ran out of budget", "", " checks ran out of budget",
                                false},
    [WG_NOTICE_MISSING_LOAD] = {"1 fault or step lacked load", "", " faults or steps lacked load",
                                false},
    [WG_NOTICE_WARNING] = {"there is 1 warning", "there are ", " warnings", false},
    [WG_NOTICE_SKIPPED_CHECK] = {"1 check was incomplete", "", " checks were incomplete", false},
    [WG_NOTICE_UNKNOWN_FIGURE] = {"1 figure is unknown", "", " figures are unknown", false}};

struct wg_phrase wg_notice_count_phrase(enum wg_notice_kind kind, uint32_t count) {
    if (counts[kind].of_one == NULL) {
        return (struct wg_phrase){""};
    }
    return count == 1 ? wg_phrase("%s", counts[kind].of_one)
                      : wg_phrase("%s%s%s", counts[kind].before_many, wg_count(count).text,
                                  counts[kind].after_many);
}

/* "with 1m, 3m and 2 more"; empty if it has no places. */
static struct wg_phrase places_of(const struct wg_notices *notices,
                                  const struct wg_notice *notice) {
    uint32_t count = notices->places_named == 0 ? notice->place_count > 0 : notice->place_count;
    uint32_t named = count > notices->places_named + 1 ? notices->places_named : count;
    struct wg_phrase text = {""};
    if (count > 0) {
        text = wg_phrase("%s ", notices->preposition != NULL ? notices->preposition : "in");
    }
    for (uint32_t i = 0; i < named; i++) {
        wg_phrase_add(&text, "%s%s", wg_joint(i, named + (named < count)), notice->places[i]);
    }
    if (named < count) {
        wg_phrase_add(&text, " and %u more", count - named);
    }
    return text;
}

/* --- the headline ----------------------------------------------------------------------------- */

struct clauses {
    struct wg_phrase all[MOST_CLAUSES];
    uint32_t count;
};

static void add_clause(struct clauses *clauses, struct wg_phrase clause) {
    bool is_new = clause.text[0] != '\0' && clauses->count < MOST_CLAUSES;
    for (uint32_t i = 0; is_new && i < clauses->count; i++) {
        is_new = strcmp(clauses->all[i].text, clause.text) != 0;
    }
    if (is_new) {
        clauses->all[clauses->count++] = clause;
    }
}

static bool is_in_headline(const struct wg_notice *notice) {
    bool is_finding = notice->kind == WG_NOTICE_ERROR || notice->kind == WG_NOTICE_VIOLATION;
    return notice->effect == WG_EFFECT_HEADLINE ||
           (notice->effect == WG_EFFECT_VERDICT && !is_finding);
}

/* It keeps its words among several results. The rows have all of them. */
static void add_with_places(struct clauses *clauses, const struct wg_notices *notices,
                            const struct wg_notice *notice, uint32_t earlier) {
    struct wg_phrase places = places_of(notices, notice);
    if (earlier < GAPS_NAMED) {
        add_clause(clauses, wg_phrase("%s%s%s", notice->brief, places.text[0] != '\0' ? " " : "",
                                      places.text));
    }
}

static void add_clauses_of_kind(struct clauses *clauses, const struct wg_notices *notices,
                                enum wg_notice_kind kind,
                                bool (*is_wanted)(const struct wg_notice *notice)) {
    const struct wg_notice *last = NULL;
    uint32_t counted = 0, runs = 0, named = 0;
    for (uint32_t i = 0; i < notices->count; i++) {
        const struct wg_notice *own = &notices->all[i];
        if (own->kind != kind || !is_in_headline(own) || (is_wanted != NULL && !is_wanted(own))) {
            continue;
        }
        if (own->brief != NULL && wg_notice_keeps_brief(own)) {
            add_with_places(clauses, notices, own, named++);
        } else if (own->brief != NULL) {
            add_clause(clauses, wg_phrase("%s", own->brief));
        } else {
            last = own;
            counted++;
            runs += own->runs;
        }
    }
    if (last == NULL) {
        return;
    }
    struct wg_phrase places = places_of(notices, last);
    bool names_places = counted == 1 && places.text[0] != '\0' && kind != WG_NOTICE_NOT_RUN &&
                        wg_notice_is_gap(last);
    struct wg_phrase clause =
        wg_notice_count_phrase(kind, counts[kind].counts_runs && !names_places ? runs : counted);
    if (names_places) {
        wg_phrase_add(&clause, " %s", places.text);
    }
    add_clause(clauses, clause);
}

struct wg_phrase wg_notices_clauses(const struct wg_notices *notices,
                                    bool (*is_wanted)(const struct wg_notice *notice)) {
    struct clauses clauses = {.count = 0};
    struct wg_phrase text = {""};
    for (uint32_t kind = 0; kind < WG_NOTICE_KINDS; kind++) {
        add_clauses_of_kind(&clauses, notices, kind, is_wanted);
    }
    for (uint32_t i = 0; i < clauses.count; i++) {
        wg_phrase_add(&text, "%s%s", wg_joint(i, clauses.count), clauses.all[i].text);
    }
    return text;
}

/* --- single notices --------------------------------------------------------------------------- */

char *wg_notice_sentence(const struct wg_notices *notices, const struct wg_notice *notice) {
    struct text text = {0};
    struct wg_notice first = *notice, others = {0};
    if (notice->has_other_texts && notice->place_count > 1 && notices->places_named > 0) {
        first.place_count = 1;
        others = (struct wg_notice){.places = notice->places + 1,
                                    .place_count = notice->place_count - 1};
    }
    struct wg_phrase places = places_of(notices, &first);
    struct wg_phrase count = wg_notice_count_phrase(notice->kind, notice->runs);
    const char *own = notice->text[0] != '\0' ? notice->text
                      : notice->brief != NULL ? notice->brief
                                              : count.text;
    bool has_places = places.text[0] != '\0' && own[0] != '\0';
    if (notice->subject[0] != '\0') {
        text_format(&text, "%s%s%s: %s", notice->subject, has_places ? " " : "", places.text, own);
    } else if (has_places && notices->has_several_results) {
        text_format(&text, "%s: %s", places.text, own);
    } else if (has_places) {
        text_format(&text, "%s (%s)", own, places.text);
    } else {
        text_add(&text, own);
    }
    if (others.place_count > 0) {
        text_format(&text, ". Similar %s", places_of(notices, &others).text);
    }
    return text_terminate(&text);
}

json_t *wg_notices_json(const struct wg_notices *notices) {
    json_t *list = sim_must(json_array());
    for (uint32_t i = 0; i < notices->count; i++) {
        const struct wg_notice *own = &notices->all[i];
        char *text = wg_notice_sentence(notices, own);
        if (text[0] != '\0') {
            json_array_append_new(list, json_pack("{s:s, s:o}", "kind",
                                                  wg_notice_kind_key(own->kind), "text",
                                                  wg_json_text(text)));
        }
        free(text);
    }
    return list;
}
