/* One search tree for all lookups by name, so that no element causes a scan of the file. */
#include "sim/base/memory.h"
#include "sim/scenario/bpmn/bpmn_reader.h"

#include <search.h>
#include <stdlib.h>

static int compare_entries(const void *first, const void *second) {
    const struct bpmn_entry *a = first, *b = second;
    if (a->table != b->table) {
        return a->table < b->table ? -1 : 1;
    }
    if (a->owner != b->owner) {
        return a->owner < b->owner ? -1 : 1;
    }
    return strcmp(a->name, b->name);
}

struct bpmn_entry *bpmn_entry_of(struct bpmn_reader *r, enum bpmn_table table, uint32_t owner,
                                 const char *name) {
    struct bpmn_entry key = {.table = table, .owner = owner, .name = name};
    struct bpmn_entry **found = sim_must(tsearch(&key, &r->index, compare_entries));
    if (*found == &key) {
        *found = memcpy(sim_must_alloc(sizeof key), &key, sizeof key);
    }
    return *found;
}

void bpmn_index_free(struct bpmn_reader *r) {
    tdestroy(r->index, free);
}
