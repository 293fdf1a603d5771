/* See order.h. */
#include "sim/kit/cases/order.h"

#include "sim/base/memory.h"
#include "sim/kit/cases/first_pass.h"

bool kit_is_quick(uint32_t rank) { return rank != 0 && rank != KIT_RANK_ALONE; }

struct wg_phrase kit_quick_text(const struct kit_case *single, uint32_t rank) {
    if (single != NULL && (single == kit_case_at(0) || single->is_in_first_pass)) {
        return wg_phrase("Yes, and `--smoke`");
    }
    if (single != NULL && kit_replacement_of(single->name) != NULL) {
        return wg_phrase("Within `%s`", kit_replacement_of(single->name)->name);
    }
    bool is_slow = single != NULL && single->is_slow_with_jar;
    return wg_phrase("%s", is_slow ? "Yes, except in Java" : kit_is_quick(rank) ? "Yes" : "No");
}

bool kit_is_listed(const char *list, const char *name) {
    for (const char *at = list; *at != '\0'; at += strspn(at, ", ")) {
        size_t len = strcspn(at, ", ");
        if (len == strlen(name) && memcmp(at, name, len) == 0) {
            return true;
        }
        at += len;
    }
    return false;
}

static uint32_t sort_key(struct kit_entry entry) {
    return entry.rank == 0 ? KIT_RANK_LAST - 1 : entry.rank;
}

/* After the entries with the same rank. */
static void insert(struct kit_entry *sorted, uint32_t count, struct kit_entry entry) {
    for (; count > 0 && sort_key(sorted[count - 1]) > sort_key(entry); count--) {
        sorted[count] = sorted[count - 1];
    }
    sorted[count] = entry;
}

struct kit_entry *kit_order(void) {
    struct kit_entry *all = sim_must_zeros((kit_case_count() + kit_family_count) * sizeof *all);
    uint32_t count = 0;
    for (uint32_t i = 1; i < kit_case_count(); i++) {
        const struct kit_case *single = kit_case_at(i);
        insert(all, count++, (struct kit_entry){single, NULL, single->rank, i});
    }
    for (uint32_t i = 0; i < kit_family_count; i++) {
        const struct kit_family *family = &kit_families[i];
        insert(all, count++, (struct kit_entry){NULL, family, family->rank, i});
    }
    return all;
}
