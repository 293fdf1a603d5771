/* See known_failures.h. */
#include "sim/kit/target/known_failures.h"

#include "reports/findings/assertion.h"
#include "reports/findings/evidence.h"
#include "reports/findings/failure.h"
#include "reports/findings/traits.h"
#include "reports/result_json.h"
#include "sim/base/text.h"
#include "sim/kit/target/advice.h"
#include "sim/os/files.h"

#include <stdlib.h>

#define BECAUSE " because "
#define NAME "abcdefghijklmnopqrstuvwxyz0123456789-"

static char *trimmed(const char *from, const char *to) {
    while (from < to && *from == ' ') {
        from++;
    }
    while (to > from && to[-1] == ' ') {
        to--;
    }
    return sim_must(strndup(from, (size_t)(to - from)));
}

/* A space may follow a comma. */
static char *take_list(const char **rest) {
    struct text list = {0};
    for (; **rest != '\0' && (**rest != ' ' || list.len == 0 || list.ptr[list.len - 1] == ',');
         ++*rest) {
        text_put(&list, (text_view){*rest, **rest != ' '});
    }
    return text_terminate(&list);
}

bool kit_known_add(struct kit_known_failures *known, const char *given) {
    const char *because = strstr(given, BECAUSE);
    if (because == NULL) {
        return false;
    }
    struct kit_known_failure new = {.entry = trimmed(given, because)};
    const char *rest = new.entry;
    new.cases = take_list(&rest);
    new.failures = take_list(&rest);
    new.text = trimmed(rest, strchr(rest, '\0'));
    new.reason = trimmed(because + strlen(BECAUSE), strchr(because, '\0'));
    new.messages = sim_must(json_object());
    known->items = sim_must_realloc(known->items, (known->count + 1) * sizeof new);
    known->items[known->count++] = new;
    return new.reason[0] != '\0' && new.failures[0] != '\0' &&
           new.failures[strspn(new.failures, NAME "/,")] == '\0';
}

void kit_known_done(struct kit_known_failures *known) {
    for (size_t i = 0; i < known->count; i++) {
        struct kit_known_failure *each = &known->items[i];
        free(each->entry);
        free(each->cases);
        free(each->failures);
        free(each->text);
        free(each->reason);
        json_decref(each->messages);
    }
    free(known->items);
}

/* --- matching --------------------------------------------------------------------------------- */

bool kit_has_item(const char *list, const char *item) {
    bool is_found = false;
    for (text_view rest = text_of(list); rest.len > 0 && !is_found;) {
        is_found = text_is(text_cut(&rest, ','), item);
    }
    return is_found;
}

bool kit_known_covers(const struct kit_known_failure *entry, const char *case_name) {
    return kit_has_item(entry->cases, "*") || kit_has_item(entry->cases, case_name);
}

bool kit_is_unlisted(const struct wg_result_violation *violation) {
    return wg_has_reason(violation, REASON_UNLISTED);
}

/* An assertion has an entry of its own, because one without its label would accept them all. */
char *kit_known_entry_for(const char *case_name, const struct wg_run_result *run) {
    const struct wg_result_violation *cause = kit_main_violation(run);
    struct text list = {0};
    if (cause != NULL && wg_is_user_assertion(cause)) {
        text_view label = wg_assertion_label(cause);
        return cli_text("%s %s/%s %.*s", case_name, cause->invariant, cause->reason,
                        TEXT_ARG(label));
    }
    for (uint32_t i = 0; i < run->violation_count; i++) {
        const struct wg_result_violation *each = &run->violations[i];
        char *name = cli_text("%s/%s", each->invariant, each->reason);
        if (wg_violation_counts(each) && (!kit_is_unlisted(each) || list.len == 0) &&
            !wg_violates(each, INVARIANT_FAULT_TARGET) && !wg_is_user_assertion(each) &&
            !kit_has_item(text_terminate(&list), name)) {
            text_format(&list, "%s%s", list.len > 0 ? "," : "", name);
        }
        free(name);
    }
    char *entry = cli_text("%s %s", case_name, text_terminate(&list));
    text_free(&list);
    return entry;
}

/* --- reporting -------------------------------------------------------------------------------- */

static const struct status {
    const char *name, *words;
} statuses[] = {{"occurred", "still occurs"},
                {"gone", "no longer occurs, so remove its entry"},
                {"not-tested", "did not occur, but not all of its cases were tested"}};

static const struct status *status_of(const struct kit_known_failure *entry) {
    return &statuses[json_object_size(entry->messages) > 0 ? 0 : entry->was_tested ? 1 : 2];
}

char *kit_known_describe(const struct kit_known_failure *entry) {
    return cli_text("`%s` %s: %s", entry->entry, status_of(entry)->words,
                    entry->reason);
}

json_t *kit_known_json(const struct kit_known_failures *known) {
    json_t *list = known->count == 0 ? NULL : sim_must(json_array());
    for (size_t i = 0; i < known->count; i++) {
        const struct kit_known_failure *each = &known->items[i];
        json_array_append_new(list, json_pack("{sososs}", "entry", wg_json_text(each->entry),
                                              "reason", wg_json_text(each->reason), "status",
                                              status_of(each)->name));
    }
    return list;
}
