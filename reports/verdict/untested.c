/* Stores the gaps that a scenario tolerates, and applies them to its notices (untested.h). */
#include "reports/verdict/untested.h"

#include "reports/result_parts.h"
#include "reports/stored/members.h"
#include "reports/verdict/doubts.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"

#include <stdlib.h>
#include <string.h>

const char *const wg_gap_names[WG_GAP_NAMES] = {
    [WG_GAP_FAILED_STEP] = "failed-step",
    [WG_GAP_UNSIMULATED_STEP] = "unsimulated-step",
    [WG_GAP_IDLE_FAULT] = "idle-fault",
    [WG_GAP_IDLE_EXPORTER] = "idle-exporter",
    [WG_GAP_MISSING_LOAD] = "missing-load",
    [WG_GAP_GROWING_BACKLOG] = "growing-backlog",
    [WG_GAP_IDLE_LIMIT] = "idle-limit",
    [WG_GAP_UNREALISTIC_FIGURE] = "unrealistic-figure",
    [WG_GAP_KNOWN_DEFECT] = "known-defect",
    [WG_GAP_UNCHECKED_OUTPUT] = "unchecked-output",
    [WG_GAP_UNSAFE_REMOVAL] = "unsafe-removal",
    [WG_GAP_SKIPPED_CHECK] = "skipped-check",
    [WG_GAP_DOUBTFUL_VALUE] = "doubtful-value",
    [WG_GAP_SPENT_BUDGET] = "spent-budget",
    [WG_GAP_IDLE_SETTING] = "idle-setting",
    [WG_GAP_UNKNOWN_FIGURE] = "unknown-figure"};

void wg_untested_add(struct wg_run_result *run, struct wg_untested entry) {
    entry.reason = sim_must_copy(entry.reason);
    if (entry.scope.exporter != NULL) {
        entry.scope.exporter = sim_must_copy(entry.scope.exporter);
    }
    run->untested = sim_must_realloc(run->untested, (run->untested_count + 1) * sizeof entry);
    run->untested[run->untested_count++] = entry;
}

#define OWNER struct wg_untested
const struct wg_shape wg_untested_shape = SHAPE(
    {CHOICE("name", scope.name), NAMES(wg_gap_names), REQUIRED},
    {NAMED("exporter", scope.exporter), OPTIONAL},
    {NAMED("step", scope.step), OPTIONAL},
    {NAMED("fault", scope.fault), OPTIONAL},
    {FIELD(reason), OR_EMPTY});
#undef OWNER

static bool covers(const struct wg_gap_scope *entry, const struct wg_gap_scope *gap) {
    return entry->name == gap->name && (entry->step == 0 || entry->step == gap->step) &&
           (entry->fault == 0 || entry->fault == gap->fault) &&
           (entry->exporter == NULL ||
            (gap->exporter != NULL && strcmp(entry->exporter, gap->exporter) == 0));
}

/* NULL if it is not tolerated. Skipped and crashed runs have no entries. */
static const char *reason_for(const struct wg_report *part, const struct wg_gap_scope *gap) {
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; i < run->untested_count; i++) {
            if (covers(&run->untested[i].scope, gap)) {
                return run->untested[i].reason;
            }
        }
    }
    return NULL;
}

/* As after `untested` in an entry: "idle-fault, fault: 2". */
static struct wg_phrase keys_of(const struct wg_gap_scope *gap) {
    struct wg_phrase keys = wg_phrase("%s", wg_gap_names[gap->name]);
    if (gap->step != 0) {
        wg_phrase_add(&keys, ", step: %u", gap->step);
    } else if (gap->fault != 0) {
        wg_phrase_add(&keys, ", fault: %u", gap->fault);
    } else if (gap->exporter != NULL) {
        wg_phrase_add(&keys, ", exporter: %s", gap->exporter);
    }
    return keys;
}

static void replace(const char **member, const char *text) {
    free((void *)*member);
    *member = text != NULL ? sim_must_copy(text) : NULL;
}

static void tolerate(struct wg_notice *notice, const char *reason) {
    struct text text = {0};
    text_format(&text, "%s (%s): %s", notice->brief != NULL ? notice->brief : notice->text,
                wg_gap_names[notice->gap.name], reason);
    replace(&notice->text, text_terminate(&text));
    replace(&notice->label, "tolerated");
    replace(&notice->subject, "");
    replace(&notice->brief, "something untested is tolerated");
    replace(&notice->remedy, NULL);
    notice->kind = WG_NOTICE_REMARK;
    notice->doubt = DOUBT_TOLERATED;
    text_free(&text);
}

static void name_gap(struct wg_notice *notice) {
    struct text text = {0};
    text_format(&text, "%s" WG_UNTESTED_MARK "%s]", notice->text, keys_of(&notice->gap).text);
    replace(&notice->text, text_terminate(&text));
    text_free(&text);
}

void wg_notices_accept_untested(struct wg_notices *notices, const struct wg_report *part) {
    for (uint32_t i = 0; i < notices->count; i++) {
        struct wg_notice *notice = &notices->all[i];
        if (wg_notice_is_gap(notice) && notice->gap.name != WG_GAP_NONE) {
            const char *reason = reason_for(part, &notice->gap);
            if (reason != NULL) {
                tolerate(notice, reason);
            } else {
                name_gap(notice);
            }
        }
    }
}
