/* See verdict.h. */
#include "reports/verdict/verdict.h"

#include "reports/verdict/doubts.h"
#include "sim/base/exit_codes.h"

#include <stdlib.h>
#include <string.h>

#define STEPS_FAVOURED 2u /* a script that polls can leave thousands */

enum {
    LIMIT = WG_ROW_PRIORITY(WG_ROW_NOT_CHECKED),
    GRAVE = LIMIT + 45,
    MINOR = LIMIT - 45,
    FURTHER_STEP = WG_ROW_PRIORITY(WG_ROW_LIMIT_HELD) + 50,
    DELAY = WG_ROW_PRIORITY(WG_ROW_FIGURE) + 20
};

static bool is_step(const struct wg_notice *notice) {
    return notice->kind == WG_NOTICE_FAILED_STEP || notice->kind == WG_NOTICE_UNSIMULATED_STEP;
}

static bool is_delay(const struct wg_notice *notice) { return notice->doubt == DOUBT_DELAYED_STEP; }

/* Whether it says what happened, rather than what the result does not claim. */
static bool is_event(const struct wg_notice *notice) {
    return notice->effect != WG_EFFECT_ROW &&
           (is_step(notice) || is_delay(notice) || notice->kind == WG_NOTICE_IDLE_FAULT ||
            notice->kind == WG_NOTICE_MISSING_LOAD || notice->kind == WG_NOTICE_WARNING);
}

/* `earlier` counts the rows of its kind so far. */
static int priority_of(const struct wg_notice *notice, uint32_t earlier) {
    if (is_delay(notice)) {
        return DELAY;
    }
    if (is_step(notice) && earlier >= STEPS_FAVOURED && !wg_notice_is_gap(notice)) {
        return FURTHER_STEP;
    }
    if (notice->effect == WG_EFFECT_ROW) {
        return MINOR;
    }
    if (wg_notice_is_gap(notice)) {
        return GRAVE + 1;
    }
    return is_event(notice) ? GRAVE : LIMIT;
}

static void move_last_row(struct wg_overview *overview, uint32_t to) {
    struct wg_overview_row row = overview->rows[overview->row_count - 1];
    memmove(&overview->rows[to + 1], &overview->rows[to],
            (overview->row_count - 1 - to) * sizeof row);
    overview->rows[to] = row;
}

static void add_rows_of_kind(struct wg_overview *overview, const struct wg_notices *notices,
                             enum wg_notice_kind kind, uint32_t *next_event) {
    const struct wg_notice *last = NULL;
    uint32_t shown = 0, hidden = 0;
    for (uint32_t i = 0; i < notices->count; i++) {
        const struct wg_notice *notice = &notices->all[i];
        if (notice->kind != kind || notice->text[0] == '\0') {
            continue;
        }
        if (notices->rows_per_kind > 0 && shown == notices->rows_per_kind) {
            last = notice;
            hidden++;
            continue;
        }
        char *sentence = wg_notice_sentence(notices, notice);
        wg_overview_add(overview, is_delay(notice) ? WG_ROW_FIGURE : WG_ROW_NOT_CHECKED,
                        notice->label, "%s", sentence)
            ->priority = priority_of(notice, shown++);
        free(sentence);
        if (is_event(notice)) {
            move_last_row(overview, (*next_event)++);
        }
    }
    if (last != NULL) {
        wg_overview_add(overview, WG_ROW_NOT_CHECKED, last->label, "%u more; add --verbose", hidden)
            ->priority = MINOR;
    }
}

static bool has_failed(enum wg_overview_verdict verdict) {
    return verdict == WG_OVERVIEW_FAILED || verdict == WG_OVERVIEW_ERROR;
}

/* Unless it is a pass, a headline stays with its finding, and with what may have caused it. */
static bool may_explain_failure(const struct wg_notice *notice) {
    return is_step(notice) || notice->kind == WG_NOTICE_IDLE_FAULT;
}

static void continue_answer(struct wg_overview *overview, const char *before, const char *after) {
    const char *answer = overview->answer != NULL ? overview->answer : "";
    wg_overview_set_answer(overview, "%s%s%s%s%s", before,
                           before[0] != '\0' && answer[0] != '\0' ? "; " : "", answer,
                           after[0] != '\0' && answer[0] != '\0' ? "; " : "", after);
}

static void add_unmet(struct wg_overview *overview, const struct wg_notices *notices,
                      struct wg_unmet unmet, bool is_decisive) {
    struct wg_unmet_list list = wg_unmet_list_of(unmet, notices);
    struct wg_phrase options = {""};
    for (uint32_t i = 0; i < list.count; i++) {
        wg_overview_add(overview, WG_ROW_FINDING, "FAIL", "%s: %s", list.items[i].option,
                        list.items[i].reason.text);
        move_last_row(overview, is_decisive ? i : overview->row_count - 1);
        wg_phrase_add(&options, "%s%s", wg_joint(i, list.count), list.items[i].option);
    }
    if (list.count > 0 && is_decisive) {
        wg_phrase_add(&options, " %s not met", list.count == 1 ? "was" : "were");
        continue_answer(overview, options.text, "");
    }
}

static enum wg_overview_verdict weigh(const struct wg_notices *notices, struct wg_unmet unmet) {
    if (wg_notices_count(notices, WG_NOTICE_ERROR) > 0) {
        return WG_OVERVIEW_ERROR;
    }
    if (wg_notices_count(notices, WG_NOTICE_VIOLATION) > 0 || wg_is_any_unmet(unmet)) {
        return WG_OVERVIEW_FAILED;
    }
    return wg_notices_first_gap(notices) != NULL ? WG_OVERVIEW_INCOMPLETE : WG_OVERVIEW_PASSED;
}

static wg_verdict_observer *observer;

void wg_observe_verdicts(wg_verdict_observer *observe) { observer = observe; }

enum wg_overview_verdict wg_verdict_of(const struct wg_notices *notices, struct wg_unmet unmet) {
    enum wg_overview_verdict verdict = weigh(notices, unmet);
    if (observer != NULL) {
        observer(notices, verdict);
    }
    return verdict;
}

enum wg_overview_verdict wg_verdict_of_doubt(enum wg_doubt doubt) {
    struct wg_notice notice = wg_notice_with_row((struct wg_notice){.doubt = doubt});
    return wg_verdict_of(&(struct wg_notices){.all = &notice, .count = doubt != DOUBT_NONE},
                         (struct wg_unmet){0});
}

bool wg_verdict_lacks_evidence(enum wg_overview_verdict verdict) {
    return verdict == WG_OVERVIEW_INCOMPLETE || verdict == WG_OVERVIEW_NOT_TESTED;
}

int wg_exit_code(enum wg_overview_verdict verdict, bool is_shard) {
    if (wg_verdict_lacks_evidence(verdict)) {
        return is_shard ? CLI_OK : CLI_NOTHING;
    }
    return verdict == WG_OVERVIEW_PASSED   ? CLI_OK
           : verdict == WG_OVERVIEW_FAILED ? CLI_FAILED
                                           : CLI_INTERNAL;
}

static void add_remedy(struct wg_overview *overview, const struct wg_notices *notices) {
    for (uint32_t i = 0; i < notices->count; i++) {
        const struct wg_notice *notice = &notices->all[i];
        if (wg_notice_is_gap(notice) && notice->remedy != NULL) {
            continue_answer(overview, "", wg_phrase("to complete it, %s", notice->remedy).text);
            return;
        }
    }
}

void wg_conclude(struct wg_overview *overview, const struct wg_notices *notices,
                 struct wg_unmet unmet, uint32_t first_row) {
    bool has_finding =
        has_failed(overview->verdict) || has_failed(wg_verdict_of(notices, (struct wg_unmet){0}));
    bool is_open = overview->verdict == WG_OVERVIEW_PASSED;
    bool names_all = (is_open && !has_finding) || notices->has_several_results;
    continue_answer(overview, "",
                    wg_notices_clauses(notices, names_all ? NULL : may_explain_failure).text);
    for (uint32_t kind = 0; kind < WG_NOTICE_KINDS; kind++) {
        add_rows_of_kind(overview, notices, kind, &first_row);
    }
    add_unmet(overview, notices, unmet, is_open && !has_finding);
    overview->verdict = is_open ? wg_verdict_of(notices, unmet) : overview->verdict;
    if (overview->verdict == WG_OVERVIEW_INCOMPLETE) {
        add_remedy(overview, notices);
    }
}
