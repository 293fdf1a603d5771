/* See case_names.h. */
#include "sim/kit/cases/case_names.h"

#include "reports/overview/overview.h"
#include "reports/phrase.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/kit/cases/cases.h"
#include "sim/kit/cases/fault_points.h"
#include "sim/scenario/diagnostics.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const char *kit_case_name_at(uint32_t index, const char **ret_expected) {
    if (index < kit_case_count()) {
        *ret_expected = kit_case_at(index)->expected;
        return kit_case_at(index)->name;
    }
    index -= kit_case_count();
    *ret_expected = index < kit_family_count ? kit_families[index].expected : KIT_LOGS_EXPECTED;
    return index < kit_family_count    ? kit_families[index].name
           : index == kit_family_count ? KIT_LOGS_CASE
                                       : NULL;
}

bool kit_is_case(const char *name) {
    const char *each, *expected;
    for (uint32_t i = 0; (each = kit_case_name_at(i, &expected)) != NULL && strcmp(each, name) != 0;
         i++) {
    }
    return each != NULL;
}

static void print_names(const char *const *names, size_t count) {
    int column = fprintf(stderr, "The cases are:");
    for (size_t i = 0; i < count; i++) {
        if (column + (int)strlen(names[i]) + 2 > WG_OVERVIEW_COLUMNS) {
            column = fprintf(stderr, "\n ") - 1;
        }
        column += fprintf(stderr, " %s%s", names[i], i + 1 < count ? "," : "\n");
    }
}

static bool is_known(text_view wanted) {
    const char **names = sim_must_zeros((kit_case_count() + kit_family_count + 2) * sizeof *names);
    const char *expected;
    size_t count = 0;
    while ((names[count] = kit_case_name_at((uint32_t)count, &expected)) != NULL) {
        count++;
    }
    char *word = sim_must(strndup(wanted.ptr, wanted.len));
    bool is_case = kit_is_case(word);
    const char *nearest = is_case ? NULL : sim_nearest(word, names, count);
    if (!is_case) {
        fprintf(stderr, "waggle: unknown test case '%s'%s\n", word,
                nearest != NULL ? wg_phrase("; did you mean %s?", nearest).text : "");
    }
    if (!is_case && nearest == NULL) {
        print_names(names, count);
    }
    free(word);
    free(names);
    return is_case;
}

bool kit_are_cases(const char *list) {
    for (const char *at = list; at != NULL && *at != '\0'; at += strspn(at, ", ")) {
        size_t len = strcspn(at, ", ");
        if (!is_known(text_between(at, at + len))) {
            return false;
        }
        at += len;
    }
    return true;
}
