/* See scopes.h. */
#include "sim/judges/models/scopes.h"

#include "sim/base/memory.h"
#include "sim/base/pages.h"

static const struct sim_judge_element unknown = {.id = {(const uint8_t *)"?", 1}};

void *judge_scope_find(const struct judge_scopes *scopes, wg_key key) {
    uint32_t at;
    return key > 0 && judge_key_index_get(&scopes->by_key, (uint64_t)key, &at)
               ? sim_slab_at(&scopes->rows, at)
               : NULL;
}

void *judge_scope_add(struct judge_scopes *scopes, wg_key key, uint32_t bytes) {
    uint32_t at;
    if (judge_key_index_get(&scopes->by_key, (uint64_t)key, &at)) {
        return sim_slab_at(&scopes->rows, at);
    }
    at = sim_slab_take(&scopes->rows, bytes);
    judge_key_index_add(&scopes->by_key, (uint64_t)key, at);
    struct judge_scope *row = sim_slab_at(&scopes->rows, at);
    *row = (struct judge_scope){.key = key, .element = &unknown};
    return row;
}

void judge_scope_drop(struct judge_scopes *scopes, wg_key key) {
    uint32_t at;
    if (judge_key_index_get(&scopes->by_key, (uint64_t)key, &at)) {
        sim_slab_give(&scopes->rows, at);
        judge_key_index_remove(&scopes->by_key, (uint64_t)key);
    }
}

void judge_scopes_each(const struct judge_scopes *scopes, void (*visit)(void *ctx, void *row),
                       void *ctx) {
    for (uint32_t i = 0; i < scopes->rows.count; i++) {
        sim_pages_unpin_all();
        struct judge_scope *row = sim_slab_at(&scopes->rows, i);
        if (row->key != 0) {
            visit(ctx, row);
        }
    }
}

void judge_scopes_free(struct judge_scopes *scopes) {
    sim_slab_free(&scopes->rows);
    judge_key_index_free(&scopes->by_key);
    judge_map_free(&scopes->elements);
}

void *judge_scope_list_push(struct judge_deque *list, uint32_t bytes) {
    constexpr uint32_t FIRST_ROOM = 2; /* a deque would begin with 16 */
    if (list->cap == 0) {
        *list = (struct judge_deque){
            .data = sim_must_alloc((size_t)FIRST_ROOM * bytes), .elem = bytes, .cap = FIRST_ROOM};
    }
    return judge_deque_push(list);
}

static uint64_t name_of(uint64_t process, uint64_t id, bool body) {
    return judge_spread(body, judge_spread(2, process) ^ id);
}

static const struct sim_judge_element *element_in(const struct sim_judges *b,
                                                  struct judge_scopes *scopes,
                                                  const struct judge_detail *detail) {
    uint64_t at;
    for (; scopes->indexed < b->setup->element_count; scopes->indexed++) {
        const struct sim_judge_element *e = &b->setup->elements[scopes->indexed];
        judge_map_put(&scopes->elements,
                      name_of(judge_text_hash(e->process), judge_text_hash(e->id), e->body),
                      scopes->indexed);
    }
    return judge_map_get(&scopes->elements, name_of(detail->process, detail->name, detail->body),
                         &at)
               ? &b->setup->elements[at]
               : &unknown;
}

const struct sim_judge_element *judge_element_of(const struct sim_judges *b,
                                                 struct judge_scopes *scopes,
                                                 const struct judge_record *record) {
    struct judge_detail detail = judge_detail_read(record);
    return element_in(b, scopes, &detail);
}

void *judge_scope_begin(const struct sim_judges *b, struct judge_scopes *scopes,
                        const struct judge_record *record, uint32_t bytes) {
    struct judge_detail detail = judge_detail_read(record);
    struct judge_scope *row = judge_scope_add(scopes, record->key, bytes);
    row->element = element_in(b, scopes, &detail);
    row->around = detail.scope == record->key ? -1 : detail.scope;
    row->caller = detail.scope < 0 ? judge_key_in(record->value, "parentElementInstanceKey") : -1;
    return row;
}

const struct sim_judge_element *judge_element_named(const struct sim_judges *b,
                                                    struct judge_scopes *scopes, uint64_t process,
                                                    uint64_t id, bool body) {
    struct judge_detail detail = {.process = process, .name = id, .body = body};
    const struct sim_judge_element *e = element_in(b, scopes, &detail);
    return e == &unknown ? NULL : e;
}
