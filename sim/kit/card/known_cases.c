/* See known_cases.h. */
#include "sim/kit/card/known_cases.h"

#include "sim/os/files.h"
#include "sim/kit/cases/case_names.h"

#include <stdlib.h>

#define OWN_SCENARIO "scenario-"

bool kit_known_are_cases(const struct kit_known_failures *known) {
    bool good = true;
    for (size_t i = 0; i < known->count; i++) {
        for (text_view rest = text_of(known->items[i].cases); good && rest.len > 0;) {
            text_view item = text_cut(&rest, ',');
            char *name = sim_must(strndup(item.ptr, item.len));
            good = text_is(item, "*") || strncmp(name, OWN_SCENARIO, strlen(OWN_SCENARIO)) == 0 ||
                   kit_are_cases(name);
            free(name);
        }
    }
    return good;
}

void kit_known_apply(const struct kit_known_failures *known, struct kit_case_result *result) {
    bool has_passed = result->verdict == WG_PASSED;
    for (size_t i = 0; i < known->count && (has_passed || result->verdict == WG_SKIPPED); i++) {
        const struct kit_known_failure *entry = &known->items[i];
        const char *message = json_string_value(json_object_get(entry->messages, result->name));
        if (message != NULL) {
            char *line = cli_text("known failure (%s): %s%s%s", entry->reason, message,
                                  has_passed ? "" : "; the rest was not tested: ",
                                  has_passed ? "" : result->happened);
            kit_result_not_tested(result, line, NULL);
            result->does_not_apply = false;
            result->known_failure = entry->reason;
            free(line);
            return;
        }
    }
}

static bool has_passed(const struct kit_card *card, text_view name) {
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        if (text_is(name, result->name)) {
            return result->verdict == WG_PASSED || result->known_failure != NULL;
        }
    }
    return false;
}

bool kit_known_is_whole(const struct kit_test *test) {
    const struct kit_command *command = test->command;
    return command->scenarios[0] == NULL && command->only == NULL && command->skip == NULL &&
           !command->is_quick && !kit_test_is_over(test);
}

void kit_known_review(const struct kit_test *test, bool is_whole) {
    const struct kit_command *command = test->command;
    is_whole = is_whole && has_passed(&test->card, text_of(kit_case_at(0)->name)) &&
               kit_card_totals(&test->card).failed == 0;
    for (size_t i = 0; i < command->known.count; i++) {
        struct kit_known_failure *entry = &command->known.items[i];
        entry->was_tested = true;
        for (text_view rest = text_of(entry->cases); rest.len > 0;) {
            text_view name = text_cut(&rest, ',');
            entry->was_tested &= text_is(name, "*") ? is_whole : has_passed(&test->card, name);
        }
    }
}
